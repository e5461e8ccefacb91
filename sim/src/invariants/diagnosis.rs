//! A diagnosis names what is behind a violation. It follows the rule: `requests are not answered; diagnosis: …`.
//!
//! The rule that a run breaks is often only a symptom. One bug that stalls a cluster breaks any of a dozen rules, and a dozen bugs break
//! the same one. An entry `diagnosis: …` in a list of known bugs covers one bug under all of its symptoms, and no other bug with
//! those symptoms. A diagnosis changes neither the trace of a run nor whether the run fails. It has three sources:
//!
//! 1. A broken property with a detail named `duty` has that duty as its diagnosis.
//! 2. The system has called `properties::suspect` earlier in the run, or has marked a wrong step (`wrong_steps.rs`).
//! 3. A Raft has stalled in a state that `evidence/stalls.rs` recognizes, or a Paxos in that of `evidence/ballots.rs`.

use crate::base::name::Name;

/// The word with which an entry begins that names a diagnosis alone.
pub const NAME: &str = "diagnosis";
/// What stands between a rule and its diagnosis.
const SEPARATOR: &str = "; diagnosis: ";

/// A rule without its diagnosis, and the diagnosis.
pub fn split(rule: &str) -> (&str, Option<&str>) {
    rule.split_once(SEPARATOR).map_or((rule, None), |(rule, diagnosis)| (rule, Some(diagnosis)))
}

/// The rule with a diagnosis, unless it has one already.
pub(crate) fn add(rule: &'static str, diagnosis: &str) -> &'static str {
    if split(rule).1.is_some() {
        return rule;
    }
    Name::untrusted(&format!("{rule}{SEPARATOR}{diagnosis}")).map_or(rule, Name::as_str)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::invariants::ignored::covers;

    #[test]
    fn an_entry_names_a_symptom_or_a_diagnosis_or_both() {
        let rule = add("stalls", "no leader");
        assert_eq!((rule, add(rule, "another")), ("stalls; diagnosis: no leader", rule));
        for entry in ["liveness", "liveness: stalls", "diagnosis: no leader", "liveness: stalls; diagnosis: no leader"]
        {
            assert!(covers(entry, "liveness", rule), "{entry}");
        }
        assert!(covers("diagnosis: no leader", "keeping_up", add("lags", "no leader")));
        for other in ["stalls", add("stalls", "no quorum")] {
            assert!(!covers("diagnosis: no leader", "liveness", other), "{other}");
            assert!(!covers("liveness: stalls; diagnosis: no leader", "liveness", other), "{other}");
        }
    }
}
