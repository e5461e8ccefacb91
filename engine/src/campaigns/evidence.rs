//! What the runs that passed have examined. A green summary prints these totals.

use serde::{Deserialize, Serialize};
use sim::base::time::MILLISECOND;
use sim::base::words::time;

use crate::base::format;
use crate::base::terminal::count;
use crate::base::verdict::{Check, Doubt};
use crate::campaigns::counts::{self, Counts};
use crate::systems::{Engine, SystemEntry};

const SURVIVES: &str = "survives";

/// The totals over the runs that passed.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Evidence {
    runs: u64,
    /// The faults that were injected and had an effect, and those that had none.
    faults: u64,
    #[serde(default)]
    faults_without_effect: u64,
    /// How many things of each kind were checked, such as commits or reads.
    examined: Counts,
    #[serde(default)]
    failovers: Failovers,
    /// Those in which the leader stayed away; `None` if none of them knew its leader.
    #[serde(default)]
    failovers_of_leaders: Option<Failovers>,
    /// The runs of a library that recovered only after its usual deadline.
    #[serde(default)]
    slow: u64,
    /// For keys of a cluster file, the runs that have tested what the key states, and those that could not.
    #[serde(default)]
    tested_keys: Counts,
    #[serde(default)]
    untested_keys: Counts,
}

/// The runs in which a core served without the other replicas, and how long that took.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
struct Failovers {
    runs: u64,
    total_milliseconds: u64,
    longest_milliseconds: u64,
}

impl Failovers {
    fn merge(&mut self, other: Failovers) {
        self.runs += other.runs;
        self.total_milliseconds += other.total_milliseconds;
        self.longest_milliseconds = self.longest_milliseconds.max(other.longest_milliseconds);
    }

    fn times(self) -> String {
        let [mean, longest] = [self.total_milliseconds / self.runs, self.longest_milliseconds];
        format!("{} on average and {} at most", time(mean * MILLISECOND), time(longest * MILLISECOND))
    }
}

impl Evidence {
    /// Adds the last run of an engine, which has passed.
    pub(crate) fn add(&mut self, engine: &Engine, is_slow: bool) {
        let roster = engine.system().description().and_then(|it| it.roster());
        let exercised = engine.exercised();
        self.slow += u64::from(is_slow);
        let has_failover = exercised.failover.is_some();
        let of_failover =
            (roster.is_some() && (has_failover || exercised.has_idle_failover)).then_some((SURVIVES, has_failover));
        for (key, is_tested) in exercised.patterns.iter().map(|(key, is_met)| (*key, *is_met)).chain(of_failover) {
            let runs = if is_tested { &mut self.tested_keys } else { &mut self.untested_keys };
            *runs.entry(key.into()).or_default() += 1;
        }
        if let Some(waited) = engine.exercised().failover.map(|waited| waited.div_ceil(MILLISECOND)) {
            let this = Failovers { runs: 1, total_milliseconds: waited, longest_milliseconds: waited };
            self.failovers.merge(this);
            if let Some(is_away) = engine.exercised().is_leader_away {
                self.failovers_of_leaders.get_or_insert_default().merge(if is_away {
                    this
                } else {
                    Failovers::default()
                });
            }
        }
        self.runs += 1;
        let (faults, idle) = engine.faults();
        self.faults += faults;
        self.faults_without_effect += idle;
        for (number, things) in &engine.exercised().examined {
            *self.examined.entry((*things).to_string()).or_default() += number;
        }
    }

    pub(crate) fn merge(&mut self, other: &Evidence) {
        self.runs += other.runs;
        self.faults += other.faults;
        self.faults_without_effect += other.faults_without_effect;
        self.slow += other.slow;
        self.failovers.merge(other.failovers);
        if let Some(other) = other.failovers_of_leaders {
            self.failovers_of_leaders.get_or_insert_default().merge(other);
        }
        counts::add(&mut self.examined, &other.examined);
        counts::add(&mut self.tested_keys, &other.tested_keys);
        counts::add(&mut self.untested_keys, &other.untested_keys);
    }

    /// A sentence for each key of the cluster file whose statement no run could test. A command fails for these.
    pub fn untested_keys(&self) -> Vec<String> {
        let why = |key: &String| match &**key {
            SURVIVES => format!(
                "`{key}` was not tested: nothing asked the other nodes while some stayed away; \
                 add a `final`, list `expected_errors` so that the test runs again, or remove the key"
            ),
            _ => {
                format!("`{key}` was not tested: no line of a node matched it; correct the pattern, or remove the key")
            }
        };
        self.untested_keys.keys().filter(|key| !self.tested_keys.contains_key(*key)).map(why).collect()
    }

    /// Whether no run passed.
    pub fn is_empty(&self) -> bool {
        self.runs == 0
    }

    /// The faults that had an effect.
    pub(crate) fn faults(&self) -> u64 {
        self.faults
    }

    /// The result of the runs, unless they have left a statement of the cluster file untested.
    pub fn with_keys(&self, check: Check) -> Check {
        let is_untested = check.is_green() && !self.untested_keys().is_empty();
        if is_untested { Check::Undecided(Doubt::Vacuous) } else { check }
    }

    /// A line on failovers, unless the system has no replicas, and one each on slow runs and idle faults, if any.
    pub fn recoveries(&self, system: &str) -> String {
        let roster = SystemEntry::find(system).ok().and_then(|system| system.description()?.roster());
        let runs = |runs: u64| count(runs as usize, "run", "runs");
        let failovers = match (self.failovers, roster) {
            (all @ Failovers { runs: tested @ 1.., .. }, _) => {
                let leader = match self.failovers_of_leaders {
                    None => roster.map_or("", |it| unknown_leader(it.has_leader)).into(),
                    Some(Failovers { runs: 0, .. }) => "\n    the leader was never one of those nodes".into(),
                    Some(some) => format!("\n    without the leader, in {}: after {}", runs(some.runs), some.times()),
                };
                let (tested, times) = (runs(tested), all.times());
                Some(format!("failover: in {tested}, nodes stayed away, and the others served after {times}{leader}"))
            }
            _ if self.is_empty() => None,
            (_, Some(roster)) if !roster.has_replicas => None,
            (_, Some(roster)) if !roster.has_failover => {
                Some("failover was not tested: if the cluster survives the loss of a node, write `survives = 1` beside `nodes`".into())
            }
            _ => Some("failover was not tested: no passing run had a failover phase".into()),
        };
        let slow = (self.slow > 0).then(|| {
            let runs = runs(self.slow);
            format!("slow: {runs} recovered only after the usual deadline; to fail such runs, set `heal_max` in a scenario file")
        });
        let idle = (self.faults_without_effect > 0).then(|| {
            let faults = count(self.faults_without_effect as usize, "fault", "faults");
            format!("not counted: {faults} had no effect, since no packet, call or thread met them")
        });
        failovers.into_iter().chain(slow).chain(idle).map(|line| line + "\n").collect()
    }

    /// The totals in one line.
    pub fn words(&self) -> String {
        if self.is_empty() {
            return "no run was checked to its end".to_string();
        }
        let things = |(things, number): (&String, &u64)| count(*number as usize, &singular(things), things);
        // Servers that have assertions get their own invariants from vopr, so those mean nothing to the user.
        let has_assertions = self.examined.contains_key("assertions and test results");
        let told = self.examined.iter().filter(|(things, _)| !has_assertions || !things.ends_with("own invariants"));
        let examined: Vec<String> = told.map(things).map(|it| format::printable(&it)).collect();
        let runs = count(self.runs as usize, "passing run", "passing runs");
        let faults = count(self.faults as usize, "injected fault", "injected faults");
        format!("checked: {} in {runs} with {faults}", examined.join(" and "))
    }
}

/// The line for servers that have served without some nodes, none of which is known to have led.
fn unknown_leader(is_named: bool) -> &'static str {
    if is_named {
        "\n    the loss of the leader was not tested: no line matched `observations.leads`"
    } else {
        "\n    if the cluster has a leader, its loss may not have been tested: set `observations.leads`"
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
            let evidence =
                Evidence { runs: 1, faults: 0, examined: [(things.into(), number)].into(), ..Evidence::default() };
            assert_eq!(evidence.words(), format!("checked: {words} in 1 passing run with 0 injected faults"));
        }
    }
}
