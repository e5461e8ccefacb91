//! What the runs that passed have examined. A green summary prints these totals.

use serde::{Deserialize, Serialize};

use crate::base::format;
use crate::base::terminal::count;
use crate::campaigns::counts::{self, Counts};
use crate::systems::Engine;

/// The totals over the runs that passed.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Evidence {
    runs: u64,
    /// The faults that were injected.
    faults: u64,
    /// How many things of each kind were checked, such as commits or reads.
    examined: Counts,
}

impl Evidence {
    /// Adds the last run of an engine, which has passed.
    pub(crate) fn add(&mut self, engine: &Engine) {
        self.runs += 1;
        self.faults += engine.faults();
        for (number, things) in &engine.exercised().examined {
            *self.examined.entry((*things).to_string()).or_default() += number;
        }
    }

    pub(crate) fn merge(&mut self, other: &Evidence) {
        self.runs += other.runs;
        self.faults += other.faults;
        counts::add(&mut self.examined, &other.examined);
    }

    /// Whether no run passed.
    pub fn is_empty(&self) -> bool {
        self.runs == 0
    }

    /// The totals in one line.
    pub fn words(&self) -> String {
        if self.is_empty() {
            return "no run was checked to its end".to_string();
        }
        let things = |(things, number): (&String, &u64)| count(*number as usize, &singular(things), things);
        let examined: Vec<String> = self.examined.iter().map(things).map(|it| format::printable(&it)).collect();
        let runs = count(self.runs as usize, "passing run", "passing runs");
        let faults = count(self.faults as usize, "injected fault", "injected faults");
        format!("checked: {} in {runs} with {faults}", examined.join(" and "))
    }
}

/// One of the things that checks examine. JSON has their plurals as keys, whose noun is the first word that ends in an s.
fn singular(things: &str) -> String {
    let one = |things: &str| match format!("{things} ").split_once("s ") {
        Some((noun, rest)) if let Some(stem) = noun.strip_suffix("ie") => format!("{stem}y {rest}").trim_end().into(),
        Some((noun, rest)) => format!("{noun} {rest}").trim_end().into(),
        None => things.to_string(),
    };
    things.split(" and ").map(one).collect::<Vec<_>>().join(" or ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_thing_is_named_in_the_singular() {
        for (things, number, words) in [
            ("assertions and test results", 1, "1 assertion or test result"),
            ("results of the system's own invariants", 1, "1 result of the system's own invariants"),
            ("replies", 1, "1 reply"),
            ("replies", 1_000, "1,000 replies"),
        ] {
            let evidence = Evidence { runs: 1, faults: 0, examined: [(things.into(), number)].into() };
            assert_eq!(evidence.words(), format!("checked: {words} in 1 passing run with 0 injected faults"));
        }
    }
}
