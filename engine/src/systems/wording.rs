//! Describes runs and violations in the words of their system. What the system itself wrote stays as it is: the message of a
//! panic, a property, an invariant of its own.

use scenarios::described::Description;
use scenarios::roster::{Roster, has_clients};
use sim::invariants::diagnosis;
use sim::invariants::process::{no_panic, property};
use sim::protocol::terms::stored_name;
use sim::{Action, ActionKind, Case, Feature, MessageKind, Observation, Profile, Seen, Target, Terms, Time, When, Who};

use super::Engine;
use crate::base::clock::Clock;
use crate::base::format;
use crate::cases::cause::Cause;
use crate::cases::violation::Violation;

/// The rules of the simulator that have a word of Raft or Paxos. Translating them back would give a rule that does not exist.
const UNTRANSLATED: &[&str] = &[
    "takes no snapshot",
    "a replica that is no member stands for election",
    "a member of a joint configuration does not stand for election",
];

/// The words of a system.
#[derive(Clone, Copy, Debug)]
pub struct Wording {
    terms: &'static Terms,
    /// Whether the system need not report a status. The simulator then stores its steps as [`SILENT`].
    may_be_silent: bool,
    /// It has words of its own for some actions.
    description: Option<&'static dyn Description>,
    /// The clock of the run that is described.
    pub(crate) clock: Clock,
}

impl Clock {
    /// That of the engine's last run.
    pub fn of_run(engine: &Engine) -> Clock {
        Clock(engine.timing().speed)
    }

    /// That of a case whose run has ended in another process. This may start the servers, to time a failover.
    pub fn of_case(case: &Case) -> Clock {
        let description = super::wording(&case.system).description;
        Clock(description.map_or(1, |it| it.facts(case, Some(("", ""))).speed.into()))
    }

    /// The words of a system, with times on this clock.
    pub fn wording(self, system: &str) -> Wording {
        Wording { clock: self, ..super::wording(system) }
    }
}

impl Engine {
    /// The words for its last run.
    pub(crate) fn wording(&self) -> Wording {
        Wording { clock: Clock::of_run(self), ..self.system.wording() }
    }
}

/// The end of a stored step of a replica that has reported no status.
const SILENT: &str = " while recovering";

impl Default for Wording {
    fn default() -> Self {
        Wording { terms: &Terms::VSR, may_be_silent: false, description: None, clock: Clock(1) }
    }
}

impl Wording {
    pub(super) fn new(profile: &'static Profile, description: Option<&'static dyn Description>) -> Self {
        Wording {
            terms: profile.terms(),
            may_be_silent: profile.misses(Feature::Log) && profile.misses(Feature::Elections),
            description,
            clock: Clock(1),
        }
    }

    /// A text of the simulator, or the name of an invariant.
    pub fn text(self, text: &str) -> String {
        self.terms.translate(self.without_status(text))
    }

    /// A text that may end in a step, without the status that the replica never reported.
    fn without_status(self, text: &str) -> &str {
        let step = text.rsplit(", on ").next().unwrap_or(text);
        text.strip_suffix(SILENT).filter(|_| self.may_be_silent && is_step(step)).unwrap_or(text)
    }

    fn roster(self) -> Option<&'static Roster> {
        self.description?.roster()
    }

    /// A text of the simulator with the names of the machines, if the system consists of servers.
    pub fn named(self, text: &str) -> String {
        self.roster().map_or_else(|| text.into(), |roster| super::names::insert(roster, text))
    }

    /// What a replica is called, such as `replica 1` or `db`.
    pub fn machine(self, id: u8) -> String {
        self.named(&format!("replica {id}"))
    }

    /// The same from the view of a client, which knows no replicas.
    pub fn node(self, id: u8) -> String {
        self.roster().map_or_else(|| format!("node {id}"), |roster| roster.name(id))
    }

    /// The size of a cluster, with the names of its machines if they have any.
    pub fn cluster(self, machines: u8) -> String {
        if self.roster().is_some_and(|roster| !roster.names.is_empty()) {
            return (0..machines).map(|id| self.machine(id)).collect::<Vec<_>>().join(", ");
        }
        self.named(&crate::base::terminal::count(machines.into(), "replica", "replicas"))
    }

    /// What a violation has expected or seen.
    pub(crate) fn detail(self, invariant: &str, text: &str) -> String {
        let text = self.of(invariant, text);
        if is_worded_here(invariant) || ["one_leader", "one_log"].contains(&invariant) {
            self.named(&text)
        } else {
            text
        }
    }

    /// The name of a kind of message.
    pub fn message(self, kind: MessageKind) -> String {
        self.text(&format!("{kind:?}"))
    }

    /// A view in as few letters as possible: `v3`, or `t3` for a term.
    pub fn short_view(self, view: u64) -> String {
        self.text("view").chars().take(1).chain(view.to_string().chars()).collect()
    }

    /// Whether the simulator writes the texts of this invariant, so that they are translated.
    pub(crate) fn translates(invariant: &str) -> bool {
        is_worded_here(invariant)
    }

    /// A rule of this invariant, or a text about its violation.
    pub fn of(self, invariant: &str, text: &str) -> String {
        // The simulator writes the step, whoever has written the rule.
        if let Some((rule, step)) = text.rsplit_once(", on ").filter(|(_, step)| is_step(step)) {
            return format!("{}, on {}", self.of(invariant, rule), self.text(step));
        }
        // Lists of known bugs have a diagnosis as it is shown.
        let (own, diagnosis) = text.split_at(diagnosis::split(text).0.len());
        if is_worded_here(invariant) { self.text(own) + diagnosis } else { self.without_status(text).to_string() }
    }

    /// The name of an invariant.
    pub fn name(self, invariant: &str) -> String {
        self.of(invariant, invariant)
    }

    /// An action of a plan.
    pub fn action(self, action: &Action) -> String {
        let when = format::when(action.when, self.clock);
        let mut what = action.what;
        // A time is about no replica, so "that replica" would refer to nothing.
        let is_timed = matches!(action.when, When::At(_));
        if let Some(target @ Target::Subject) = what.target_mut().filter(|_| is_timed) {
            *target = Target::Primary;
        }
        let what = self.clock.fault(what);
        let words = self.named(&match self.own_words(&what) {
            Some(own) => format!("{when}: {own}"),
            None => self.text(&format!("{when}: {what}")),
        });
        let Some(description) = self.description else { return words };
        let primary = match self.roster() {
            Some(roster) if roster.has_leader => "the leader".into(),
            _ if has_clients(description.layout()) => "the node that replied last".into(),
            // Without a reply, the simulator aims at the first node.
            _ => self.machine(0),
        };
        let reworded = |(index, part): (usize, &str)| match index % 2 {
            0 => part.replace("'s Delivered Other ", "'s incoming packet ").replace("the primary", &primary),
            // Quoted text is the user's.
            _ => part.into(),
        };
        words.split('`').enumerate().map(reworded).collect::<Vec<_>>().join("`")
    }

    /// The system's own words for an action that has a meaning of its own there.
    pub(crate) fn own_words(self, what: &ActionKind) -> Option<String> {
        self.description?.describe(what).map(|own| format::printable(&own))
    }

    /// A violation, for people only.
    pub fn violation(self, violation: &Violation) -> Violation {
        let of = |text| self.of(&violation.invariant, text);
        Violation {
            invariant: of(&violation.invariant),
            rule: of(&violation.rule),
            expected: self.detail(&violation.invariant, &violation.expected),
            seen: self.detail(&violation.invariant, &violation.seen),
            ..*violation
        }
    }

    /// A cause, for people only.
    pub fn cause(self, Cause { invariant, rule, step }: &Cause) -> Cause {
        let step = step.as_deref().map(|step| self.text(step));
        Cause { invariant: self.name(invariant), rule: self.of(invariant, rule), step }
    }

    /// An observation as a line.
    pub fn observation(self, seen: &Seen) -> String {
        self.columns(seen.at, seen.event, seen.who) + &self.happening(&seen.what)
    }

    /// What comes before the text of a line.
    pub(super) fn columns(self, at: Time, event: u64, who: Who) -> String {
        format::columns(self.clock.of(at), event, who, |id| self.machine(id.0))
    }

    /// What an observation says. The packets of servers have no kind.
    pub(super) fn happening(self, what: &Observation) -> String {
        match (self.roster(), *what) {
            (Some(roster), Observation::Sent { to, .. }) => format!("sent to {}", roster.name(to.0)),
            (Some(roster), Observation::Delivered { from, .. }) => format!("received from {}", roster.name(from.0)),
            (Some(roster), Observation::Dropped { to, why, .. }) => {
                let why = format::spaced(&format!("{why:?}"));
                format!("dropped ({why}) on the way to {}", roster.name(to.0))
            }
            _ => self.about(what, format::happening(what)),
        }
    }

    /// A text about an observation.
    pub fn about(self, what: &Observation, text: String) -> String {
        if matches!(what, Observation::Custom { .. }) { text } else { self.text(&text) }
    }

    /// An invariant or `invariant: rule` as files store it, whether it is written so or as it is shown.
    pub fn stored_rule(self, entry: &str) -> String {
        match entry.split_once(": ") {
            Some((invariant, rule)) if is_worded_here(stored_name(invariant)) => {
                let (rule, diagnosis) = rule.split_at(diagnosis::split(rule).0.len());
                let untranslated = UNTRANSLATED.iter().find(|it| **it == rule || self.text(it) == rule);
                let rule = untranslated.map_or_else(|| self.terms.stored(rule), ToString::to_string);
                format!("{}: {rule}{diagnosis}", stored_name(invariant))
            }
            _ => stored_name(entry).to_string(),
        }
    }

    /// A step as files store it.
    pub fn stored_step(self, step: &str) -> String {
        if is_step(step) {
            return step.to_string();
        }
        let stored = self.terms.stored(step);
        let silent = format!("{stored}{SILENT}");
        if self.may_be_silent && is_step(&silent) { silent } else { stored }
    }
}

/// Whether a text is a step as files store it.
fn is_step(text: &str) -> bool {
    sim::Step::all().any(|step| step.to_string() == text)
}

/// Whether the simulator writes the texts of this invariant.
fn is_worded_here(invariant: &str) -> bool {
    sim::invariants::NAMES.contains(&invariant) && ![no_panic::NAME, property::NAME].contains(&invariant)
}

#[cfg(test)]
mod tests {
    use super::*;

    const RAFT: Wording = Wording { terms: &Terms::RAFT, may_be_silent: false, description: None, clock: Clock(1) };

    #[test]
    fn what_the_system_wrote_stays() {
        assert_eq!(RAFT.of("no_panic", "no view for this op"), "no view for this op");
        assert_eq!(RAFT.of("mine", "no view, on a timer while changing views"), "no view, on a timer while electing");
        assert_eq!(RAFT.stored_rule("no_panic: no term for this index"), "no_panic: no term for this index");
    }

    #[test]
    fn an_action_at_a_time_names_its_target() {
        let what = ActionKind::Crash { target: Target::Subject, down: 1_000 };
        assert_eq!(RAFT.action(&Action { when: sim::When::At(5), what }), "at 5 ns: crash the leader for 1 us");
    }

    #[test]
    fn a_diagnosis_is_never_translated() {
        let (stored, shown) =
            ("a view has no primary; diagnosis: a leader's view", "a term has no leader; diagnosis: a leader's view");
        assert_eq!(RAFT.of("liveness", stored), shown);
        assert_eq!(RAFT.stored_rule(&format!("liveness: {shown}")), format!("liveness: {stored}"));
    }

    #[test]
    fn a_step_of_a_black_box_has_no_status_that_it_never_reported() {
        let silent = Wording::new(&Profile::BLACK_BOX, None);
        assert_eq!(silent.text("a timer while recovering"), "a timer");
        for step in sim::Step::all().map(|step| step.to_string()) {
            assert_eq!((silent.stored_step(&silent.text(&step)), silent.stored_step(&step)), (step.clone(), step));
        }
        assert_ne!(RAFT.text("a timer while recovering"), "a timer");
    }

    #[test]
    fn a_rule_with_a_word_of_raft_stays() {
        assert_eq!(RAFT.stored_rule("state_transfer: takes no snapshot"), "state_transfer: takes no snapshot");
    }

    #[test]
    fn a_cause_is_accepted_as_it_is_shown_and_as_it_is_stored() {
        let cause = Cause::new("view_monotonic", "a view decreased", Some("Prepare while normal".into()));
        let shown = RAFT.cause(&cause);
        assert_eq!(shown.to_string(), "leadership_monotonic: a term decreased, on AppendEntries while active");
        for Cause { invariant, rule, step } in [shown, cause] {
            assert_eq!(RAFT.stored_rule(&format!("{invariant}: {rule}")), "view_monotonic: a view decreased");
            assert_eq!(RAFT.stored_step(&step.unwrap()), "Prepare while normal");
        }
    }
}
