//! Checks that the numbers of nodes in a scenario file still mean what its author meant.
//!
//! All runs of a cluster begin with the same leader, and any change of a program or of vopr may make that another node. A fault
//! for "node 2, a follower" then hits the leader in every run, and the runs pass without testing what the file describes.

use toml::Value;

use crate::Scenario;
use crate::rule::Rule;

/// The node that a file expects to lead when its runs begin.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FirstLeader {
    Any,
    Node(u8),
}

impl FirstLeader {
    pub(super) fn read(value: &Value) -> Result<FirstLeader, String> {
        match value {
            Value::String(text) if text == "any" => Ok(FirstLeader::Any),
            Value::Integer(node @ 0..=255) => Ok(FirstLeader::Node(*node as u8)),
            _ => Err(format!("first_leader is {value}; \"any\" or the number of a node is needed")),
        }
    }
}

/// Compares a scenario with the first leader of a cluster with so many machines. Returns a warning if its file should state its first leader.
///
/// # Errors
/// The stated node does not lead, or vopr cannot tell.
pub fn check_first_leader(
    scenario: &Scenario,
    leader_of: impl Fn(u8) -> Result<Option<u8>, String>,
) -> Result<Option<String>, String> {
    let machines = || scenario.random_case("", &[], 0).config.cluster.replicas;
    let actual = || leader_of(machines());
    match scenario.first_leader {
        Some(FirstLeader::Node(stated)) => match actual()? {
            Some(node) if node == stated => Ok(None),
            Some(node) => Err(format!(
                "first_leader is {stated}, but node {node} leads after the set-up, so the runs would not test what the \
                 file describes; exchange the two nodes in the file"
            )),
            None => Err("first_leader cannot be checked, because no leader is known after the set-up; it needs a \
                         cluster file with `leader` or `observations.leads`"
                .into()),
        },
        None if scenario.nodes() > 1 && scenario.own.rules.iter().any(Rule::names_a_node) => {
            // The runs report a set-up that fails.
            Ok(actual().ok().flatten().map(|node| {
                format!(
                    "the actions name nodes by number, and node {node} leads after the set-up, which can change with \
                     any program; if the file is written for that, add `first_leader = {node}`, or \"any\" if the leader \
                     does not matter"
                )
            }))
        }
        _ => Ok(None),
    }
}
