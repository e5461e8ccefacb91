//! The findings of a campaign by [cause](crate::cases::cause), and the kinds of actions that lead to one.

use std::collections::BTreeSet;

use sim::{Action, ActionKind};

use crate::campaigns::finding::Finding;
use crate::stored::kmb::Failure;

/// Findings with one cause, as numbers of the list that they are from. The first is the one with the fewest actions.
pub type Group = Vec<usize>;

/// The kinds of actions of a plan, each once, whatever their order.
pub fn shape(actions: &[Action]) -> String {
    let kinds: BTreeSet<String> = actions.iter().map(|action| kind(&action.what)).collect();
    if kinds.is_empty() { "no action".to_string() } else { kinds.into_iter().collect::<Vec<_>>().join(" + ") }
}

fn kind(what: &ActionKind) -> String {
    if let ActionKind::Lie(lie) = what {
        return format!("lie about {:?}.{:?}", lie.kind, lie.field);
    }
    what.name().to_string()
}

/// Says of each finding what its plan looks like, by the smallest file that there is of it.
pub fn add_shapes(findings: &mut [Finding]) {
    for finding in findings {
        let file = finding.minimized.as_ref().map_or(&finding.file, |smaller| &smaller.file);
        finding.shape = Failure::read_stored(file).ok().map(|kmb| shape(&kmb.case.actions));
    }
}

/// The findings by what they have in common, such as their cause.
pub fn groups_by<K: PartialEq>(findings: &[Finding], common: impl Fn(&Finding) -> K) -> Vec<Group> {
    let mut groups: Vec<Group> = Vec::new();
    for (number, finding) in findings.iter().enumerate() {
        let own = common(finding);
        match groups.iter_mut().find(|group| common(&findings[group[0]]) == own) {
            Some(group) => group.push(number),
            None => groups.push(vec![number]),
        }
    }
    let actions = |number: &usize| findings[*number].minimized.as_ref().map_or(usize::MAX, |smaller| smaller.actions);
    for group in &mut groups {
        group.sort_by_key(actions);
    }
    groups
}
