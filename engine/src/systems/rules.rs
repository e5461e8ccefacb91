//! Checks the spelling of a rule that selects what runs check. A misspelt rule would check nothing, and every run would pass.

use sim::invariants::{diagnosis, linearizability, property};
use sim::protocol::property::declared;

use super::SystemEntry;
use crate::base::error::suggestion;
use crate::base::format;
use crate::migrate::revision;

/// The rules of the simulator's invariants, a line `invariant: rule` for each.
const BUILT_IN: &str = include_str!("rules.txt");
/// Where the rules are not all listed: the share of equal letters from which a text counts as a misspelling of a listed rule.
const ALIKE: f64 = 0.9;

/// What is known about a rule that is not misspelt for certain.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Spelling {
    Right,
    /// Its invariant has no list of all its rules. Those of panics, for example, arise during a run.
    Unchecked,
}

fn rules_in(lines: impl Iterator<Item = &'static str>, invariant: &str) -> Vec<&'static str> {
    lines.filter_map(|line| line.strip_prefix(invariant)?.strip_prefix(": ")).collect()
}

impl SystemEntry {
    /// Checks an invariant or `invariant: rule`, in the words of stored files. The invariant has to exist.
    pub(crate) fn check_spelling(&self, entry: &str) -> Result<Spelling, String> {
        let entry = diagnosis::split(entry).0;
        let Some((invariant, rule)) = entry.split_once(": ") else { return Ok(Spelling::Right) };
        let (rules, is_complete) = self.rules_of(invariant);
        if rules.contains(&rule) || !revision::successors(entry).is_empty() {
            return Ok(Spelling::Right);
        }
        if !is_complete && !rules.iter().any(|listed| strsim::normalized_levenshtein(listed, rule) >= ALIKE) {
            return Ok(Spelling::Unchecked);
        }
        let wording = self.wording();
        let rule = wording.of(invariant, rule);
        let shown: Vec<_> = rules.iter().map(|listed| wording.of(invariant, listed)).collect();
        let next = suggestion(&rule, shown.iter().map(String::as_str), "copy the rule from the report of a violation");
        Err(format!("`{}` has no rule `{}`; {next}", wording.name(invariant), format::printable(&rule)))
    }

    /// The listed rules of an invariant, and whether it has no others.
    fn rules_of(&self, invariant: &str) -> (Vec<&'static str>, bool) {
        if let Some(own) = self.own_invariants.iter().find(|own| own.name == invariant) {
            let rules = [own.rules, &rules_in(own.rules.iter().copied(), invariant)].concat();
            return (rules, !own.rules.is_empty());
        }
        if invariant == property::NAME {
            // Servers and code in C name their properties during a run.
            return (declared().map(|property| property.message).collect(), false);
        }
        let of_system = self.own_invariants.iter().flat_map(|own| own.rules).copied();
        let rules = rules_in(BUILT_IN.lines().chain(of_system), invariant);
        // A workload, or an invariant of the system, may report its violations under this name.
        let may_have_more = self.own_invariants.iter().any(|own| own.rules.is_empty())
            || self.workload_invariant() == Some(invariant)
            || self.workload.is_some() && invariant == linearizability::NAME;
        let is_complete = !rules.is_empty() && !may_have_more;
        (rules, is_complete)
    }
}
