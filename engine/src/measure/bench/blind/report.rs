//! The report of the blind benchmark: the median for each bug and command, and how the commands compare over all bugs.

use std::fmt::Write;

use serde::Serialize;
use serde_json::json;

use crate::base::table::Table;
use crate::base::terminal;
use crate::measure::bench::blind::{Blind, Search, Trial};
use crate::measure::bench::statistics::median;

/// The results of one command for one bug.
#[derive(Clone, Copy, Debug, Serialize)]
struct Cell {
    search: Search,
    trials: usize,
    found: usize,
    /// `None` if it is beyond the limit.
    median_seconds: Option<f64>,
}

#[derive(Clone, Debug, Serialize)]
struct Line {
    system: &'static str,
    bug: &'static str,
    set_aside: bool,
    searches: Vec<Cell>,
}

/// How `vopr fuzz` compares with another command.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
struct Ratio {
    with: Search,
    /// Whether only the held-out bugs count.
    set_aside: bool,
    /// The bugs for which at least one of the two has a median. The limit stands for a missing one.
    bugs: usize,
    /// The geometric mean of the median of `vopr fuzz` over the other one, and the largest of these quotients.
    mean: f64,
    most: f64,
}

/// The report on all bugs.
pub struct Report<'a> {
    blind: &'a Blind,
    lines: Vec<Line>,
    seconds: f64,
    unplanted: usize,
}

impl<'a> Report<'a> {
    /// Creates the report of these trials.
    pub fn new(blind: &'a Blind, trials: &[Trial]) -> Self {
        let cell = |bug: &str, search: Search| {
            let own = trials.iter().filter(|trial| trial.bug == bug && trial.search == search);
            let times: Vec<_> = own.map(|trial| (trial.found.seconds, trial.found.invariant.is_some())).collect();
            let found = times.iter().filter(|(_, found)| *found).count();
            (!times.is_empty()).then(|| Cell { search, trials: times.len(), found, median_seconds: median(&times) })
        };
        let lines = blind.bugs.iter().map(|bug| Line {
            system: bug.system,
            bug: bug.name,
            set_aside: bug.is_aside,
            searches: blind.searches.iter().filter_map(|search| cell(bug.name, *search)).collect(),
        });
        let seconds = trials.iter().map(|trial| trial.found.seconds).sum();
        let unplanted = trials.iter().filter(|trial| trial.found.unplanted > 0).count();
        Report { blind, lines: lines.collect(), seconds, unplanted }
    }

    fn limit(&self) -> f64 {
        self.blind.settings.cpu_milliseconds as f64 / 1000.0
    }

    fn ratios(&self) -> Vec<Ratio> {
        let others = self.blind.searches.iter().filter(|search| **search != Search::Fuzz);
        let pairs = others.flat_map(|with| [(*with, false), (*with, true)]);
        pairs.filter_map(|(with, set_aside)| ratio(&self.lines, with, set_aside, self.limit())).collect()
    }

    /// The table for people.
    pub fn human(&self) -> String {
        let searches = &self.blind.searches;
        let mut table = Table::new(["bug", "system"].into_iter().chain(searches.iter().map(|search| search.name())));
        for line in &self.lines {
            let name = format!("{}{}", line.bug, if line.set_aside { " *" } else { "" });
            let cells = searches.iter().map(|search| match line.cell(*search) {
                Some(Cell { median_seconds: Some(seconds), found, trials, .. }) => {
                    format!("{seconds:.1} s ({found}/{trials})")
                }
                Some(Cell { found, trials, .. }) => format!("> {} s ({found}/{trials})", self.limit()),
                None => "-".to_string(),
            });
            table.add_row([name, line.system.to_string()].into_iter().chain(cells));
        }
        let mut text = format!("{table}\nmedian CPU time, and how many trials found the bug; * held out\n");
        for Ratio { with, set_aside, bugs, mean, most } in self.ratios() {
            let (with, which) = (with.name(), if set_aside { " held out" } else { "" });
            let _ =
                writeln!(text, "fuzz takes {mean:.2} times the time of {with}, at most {most:.2} ({bugs} bugs{which})");
        }
        if self.unplanted > 0 {
            let (count, folder) = (self.unplanted, self.blind.failures());
            let has_clusters = self.blind.bugs.iter().any(|bug| bug.is_cluster());
            let what = if has_clusters {
                "other violations, or inconclusive runs,"
            } else {
                "violations without a planted bug"
            };
            let _ = writeln!(text, "{what} in {count} of the trials: see {}", folder.display());
        }
        format!("{text}{:.0} s of CPU time\n", self.seconds)
    }

    /// A line for each bug and command: bug, command, trials, how many found it, median seconds.
    pub fn compact(&self) -> String {
        let mut text = String::new();
        for (line, cell) in self.lines.iter().flat_map(|line| line.searches.iter().map(move |cell| (line, cell))) {
            let seconds = cell.median_seconds.map_or("-".to_string(), |seconds| format!("{seconds:.2}"));
            let _ = writeln!(text, "{} {} {} {} {seconds}", line.bug, cell.search.name(), cell.trials, cell.found);
        }
        text
    }

    /// The report as JSON.
    pub fn json(&self) -> serde_json::Value {
        json!({
            "version": terminal::JSON_VERSION, "command": "bench", "settings": self.blind.settings,
            "trials": self.blind.trials, "bugs": self.lines, "ratios": self.ratios(), "seconds": self.seconds,
        })
    }
}

impl Line {
    fn cell(&self, search: Search) -> Option<Cell> {
        self.searches.iter().copied().find(|cell| cell.search == search)
    }
}

fn ratio(lines: &[Line], with: Search, set_aside: bool, limit: f64) -> Option<Ratio> {
    let quotient = |line: &Line| {
        let (ours, theirs) = (line.cell(Search::Fuzz)?.median_seconds, line.cell(with)?.median_seconds);
        ours.or(theirs).map(|_| ours.unwrap_or(limit) / theirs.unwrap_or(limit))
    };
    let quotients: Vec<f64> = lines.iter().filter(|line| line.set_aside || !set_aside).filter_map(quotient).collect();
    let most = quotients.iter().copied().reduce(f64::max)?;
    let mean = (quotients.iter().map(|quotient| quotient.ln()).sum::<f64>() / quotients.len() as f64).exp();
    Some(Ratio { with, set_aside, bugs: quotients.len(), mean, most })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_miss_counts_as_the_limit_unless_both_commands_miss() {
        let line = |set_aside, fuzz, run| {
            let cell = |search, median_seconds| Cell { search, trials: 1, found: 0, median_seconds };
            Line { system: "", bug: "", set_aside, searches: vec![cell(Search::Fuzz, fuzz), cell(Search::Run, run)] }
        };
        let lines = [line(false, Some(1.0), None), line(true, Some(8.0), Some(2.0)), line(true, None, None)];
        let rounded = |set_aside| {
            ratio(&lines, Search::Run, set_aside, 64.0).map(|it| (it.bugs, format!("{:.2} {:.2}", it.mean, it.most)))
        };
        assert_eq!(rounded(false), Some((2, "0.25 4.00".to_string())));
        assert_eq!(rounded(true), Some((1, "4.00 4.00".to_string())));
        assert_eq!(ratio(&lines, Search::Earlier, false, 64.0), None);
    }
}
