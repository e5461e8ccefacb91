//! Describes the observations of a recorded run. An observation of a call gets the words of its workload, since its own fields
//! only have digests of the operation and of the output.

use std::collections::BTreeMap;

use sim::history::{Described, Transcript};
use sim::invariants::RequestId;
use sim::{Observation, Seen, Who};

use crate::base::format;
use crate::systems::Wording;

/// The words for the observations of one run.
pub struct Narrator<'a> {
    pub(crate) wording: Wording,
    requests: BTreeMap<RequestId, &'a Described>,
    /// The calls by their client and the event in which they ended.
    ends: BTreeMap<(u32, u64), &'a Described>,
}

impl<'a> Narrator<'a> {
    pub(crate) fn new(wording: Wording, recorded: &[Seen], transcript: Option<&'a Transcript>) -> Self {
        let calls = transcript.map_or(&[][..], |transcript| &transcript.calls);
        // Each call is observed once as it begins.
        let requests = recorded.iter().filter_map(|seen| match seen.what {
            Observation::Invoked { client, session, number, .. } => Some((client, session, number)),
            _ => None,
        });
        let ends = calls.iter().filter_map(|call| Some(((call.client, call.ended?.event), call))).collect();
        Narrator { wording, requests: requests.zip(calls).collect(), ends }
    }

    /// The call that an observation is about.
    pub(crate) fn call(&self, seen: &Seen) -> Option<&'a Described> {
        match (seen.who, seen.what) {
            (
                _,
                Observation::Invoked { client, session, number, .. }
                | Observation::Answered { client, session, number, .. }
                | Observation::Executed { client, session, number, .. },
            ) => self.requests.get(&(client, session, number)).copied(),
            (Who::Client(client), Observation::Custom { .. }) => self.ends.get(&(client.0.into(), seen.event)).copied(),
            _ => None,
        }
    }

    /// What an observation says.
    pub fn happening(&self, seen: &Seen) -> String {
        if let Some(away) = sim::world::failover::staying_away(seen) {
            let names: Vec<_> = away.iter().map(|id| self.wording.node(id.0)).collect();
            let but = if names.is_empty() { "" } else { ", but the others have to serve without " };
            return format!("the faults end{but}{}", names.join(" and "));
        }
        let Some(call) = self.call(seen) else { return self.wording.happening(&seen.what) };
        let (index, asked, words) = (call.index, format::clipped(&call.asked), format::clipped(&call.words));
        let node = |word| call.node.map_or_else(String::new, |node| format!(" {word} {}", self.wording.node(node)));
        match (seen.what, call.outcome) {
            (Observation::Invoked { .. }, _) => format!("invoked #{index}: {asked}"),
            (Observation::Executed { op, .. }, _) => {
                format!("{} #{index}: {asked}", self.wording.text(&format!("executed at op {op}")))
            }
            (Observation::Answered { .. }, _) => format!("answered #{index}{}: {words}", node("by")),
            (_, "fail") => format!("failed #{index}{}: {asked}", node("at")),
            _ => format!("outcome unknown #{index}: {asked}"),
        }
    }

    /// An observation as a line: when, who, what.
    pub fn line(&self, seen: &Seen) -> String {
        self.wording.columns(seen.at, seen.event, seen.who) + &self.happening(seen)
    }
}
