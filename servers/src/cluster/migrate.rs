//! A stored case may ignore a violation by its name in an earlier release. Its runs then have to report that name.

use sim::invariants::check_filter::CheckFilter;
use sim::invariants::ignored;
use sim::invariants::process::no_panic;

use super::ending::rule_of;

/// The rule for the end of a process with the letters of its ids, if the case names it so.
pub(super) fn ending(filter: &CheckFilter, invariant: &str, words: &str) -> Option<&'static str> {
    let former = no_panic::message(words);
    let is_named = filter.entries.iter().any(|entry| {
        let covers = |rule| ignored::covers(&entry.name, invariant, rule);
        covers(&former) && !covers(rule_of(words))
    });
    is_named.then(|| no_panic::kept(former))
}

/// Whether the case names a failed comparison with the values that were compared.
pub(super) fn has_operands(filter: &CheckFilter, invariant: &str, whole: &str) -> bool {
    filter.entries.iter().any(|entry| entry.name == format!("{invariant}: {whole}"))
}
