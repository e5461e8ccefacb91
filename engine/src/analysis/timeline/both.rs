//! The two drawings of a run: the history of its clients, and the lanes of its replicas. Decides which of them a format shows.

use maud::{Html, html};
use sim::Outcome;

use crate::analysis::picture::{self, Picture};
use crate::analysis::story::Labels;
use crate::analysis::timeline::machines::Machines;
use crate::analysis::timeline::model::{MarkKind, State, Timeline};
use crate::analysis::timeline::text::Show;
use crate::analysis::timeline::{build, clients, page, svg, text};
use crate::base::format;
use crate::stored::kmb::Failure;
use crate::systems::Engine;

/// The drawings of a run.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Drawings {
    /// What the replicas did.
    pub timeline: Timeline,
    /// What the clients saw.
    pub history: Picture,
    /// Whether the lanes of the replicas have more to tell than the history's lanes of nodes.
    replicas_tell_more: bool,
    /// What servers sent and logged, or the replicas of a black box that describes its messages.
    servers: Option<Machines>,
    labels: Labels,
}

impl Drawings {
    /// The drawings of the engine's last run, which was recorded.
    pub fn of(kmb: &Failure, engine: &Engine, outcome: &Outcome) -> Self {
        let mut timeline = build::timeline(kmb, engine, outcome);
        if let (Some(finding), Some(witness)) = (&mut timeline.finding, engine.witness()) {
            (finding.expected, finding.seen) = (format::printable(&witness.expected), format::printable(&witness.seen));
        }
        let replicas_tell_more = timeline.messages.iter().any(super::model::Message::is_relevant)
            || timeline.lanes.iter().any(|lane| {
                lane.spans.iter().any(|span| !span.is_up() && !matches!(span.state, State::Down | State::Paused))
                    || lane.marks.iter().any(|mark| !matches!(mark.kind, MarkKind::Crash | MarkKind::Other))
                    || !lane.commits.is_empty()
            });
        let has_content = engine.system().is_described() || !replicas_tell_more && engine.packets().next().is_some();
        let servers = has_content.then(|| Machines::of(&kmb.case, engine, outcome));
        let labels = Labels::of(engine, has_content);
        Drawings { history: clients::picture(&timeline, engine), timeline, replicas_tell_more, servers, labels }
    }

    /// Whether the history is the first thing to look at. It is, unless the violation is about the replicas' own reports.
    fn history_leads(&self) -> bool {
        self.history.witness.is_some() || !self.replicas_tell_more
    }

    /// The timeline on the clock of the machines.
    fn shown(&self) -> Timeline {
        self.timeline.on(self.history.wording.clock)
    }

    /// The drawings for a terminal.
    pub fn text(&self, width: usize, show: Show) -> String {
        if let Some(servers) = &self.servers {
            return servers.text(&self.shown(), &self.history, width, show);
        }
        if !self.history_leads() {
            return text::render(&self.timeline, width, show);
        }
        let (history, replicas) =
            (picture::text::render(&self.history, width), text::without_heading(&self.timeline, width, show));
        format!("{}{history}\n{replicas}", text::heading(&self.timeline))
    }

    /// The drawings as an SVG file.
    pub fn svg(&self) -> String {
        if let Some(servers) = &self.servers {
            return servers.svg(&self.shown(), &self.history);
        }
        match (self.history_leads(), self.replicas_tell_more) {
            (false, _) => svg::file(&self.timeline),
            (true, false) => picture::svg::file(&self.history),
            (true, true) => svg::below(&picture::svg::standalone(&self.history), &self.timeline),
        }
    }

    /// The drawings as a standalone page.
    pub fn page(&self) -> String {
        page::with_figures(&self.shown(), &self.figures("t"))
    }

    /// The drawings for a page that includes the styles and the script. `id` is unique in the page.
    pub fn figures(&self, id: &str) -> Html {
        if let Some(servers) = &self.servers {
            return servers.figures(&self.shown(), &self.history, id, &self.labels);
        }
        let history = picture::page::figure(&self.history, &format!("{id}-history"));
        let replicas = page::labelled_figure(&self.timeline, id, &self.labels);
        html! {
            @if self.history_leads() {
                h3 { "What the clients saw" } (history)
                h3 { "The replicas and their messages, to scale" } (replicas)
            } @else {
                (replicas)
                h3 { "What the clients saw" } (history)
            }
        }
    }
}
