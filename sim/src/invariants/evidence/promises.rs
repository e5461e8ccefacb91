//! A replica makes a promise only when the state behind it is durable.
//!
//! 1. It votes or acknowledges in a view only after a sync of that view (`vsr_recovery_safety`).
//! 2. It grants a vote only after a sync that began when it could know of the candidate (`vsr_recovery_safety`). This covers a vote
//!    in a view that the replica had entered before.
//! 3. It acknowledges an entry only after a sync of that entry (`vsr_recovery_safety`).
//! 4. It relies on a snapshot, its own or a received one, only after a sync of that snapshot (`state_transfer`).
//!
//! A crash just after such a promise would break another rule. These rules need no crash. Source: Ongaro's thesis, section 3.8.
//! Owed by a system that keeps its state on the simulated disk. Not checked: whether the sync covers the right bytes; requests for
//! votes and a primary's entries, which may leave while they are written.

use std::collections::VecDeque;

use crate::base::ids::{REPLICAS_MAX, ReplicaId};
use crate::invariants::replication::{state_transfer, vsr_recovery_safety};
use crate::invariants::support::{Context, Syncs, Violation};
use crate::protocol::observation::Observation;

use super::knowledge::Sender;

/// Ops that may not be durable: the first op of each moment, with that moment.
#[derive(Clone, Debug, Default)]
struct Unsynced(VecDeque<(u64, u64)>);

impl Unsynced {
    fn push(&mut self, op: u64, moment: u64, is_durable: impl Fn(u64) -> bool) {
        self.forget(&is_durable);
        if !is_durable(moment) && self.0.back().is_none_or(|(_, last)| *last != moment) {
            self.0.push_back((op, moment));
        }
    }

    /// The first op up to `op` that is not durable.
    fn first_up_to(&mut self, op: u64, is_durable: impl Fn(u64) -> bool) -> Option<u64> {
        self.forget(is_durable);
        self.0.front().map(|(first, _)| *first).filter(|first| *first <= op)
    }

    fn forget(&mut self, is_durable: impl Fn(u64) -> bool) {
        while self.0.pop_front_if(|(_, moment)| is_durable(*moment)).is_some() {}
    }
}

#[derive(Clone, Debug, Default)]
struct Replica {
    /// The last view that it has entered, and the moment.
    entered: (u64, u64),
    /// The last view in which it has voted for itself.
    stood: Option<u64>,
    /// By sender: the highest view from which a message has arrived, and the moment of the first such message.
    heard: [(u64, u64); REPLICAS_MAX],
    entries: Unsynced,
    commits: Unsynced,
    /// The moment at which it began to receive a snapshot.
    transfer: Option<u64>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Promises {
    replicas: [Replica; REPLICAS_MAX],
}

impl Promises {
    pub(super) fn delivered(&mut self, sender: Sender, to: ReplicaId, event: u64, senders_view: u64) {
        let heard = &mut self.replicas[to.index()].heard[sender.id.index()];
        if sender.view == u64::MAX {
            // The message is too old to know its view.
            *heard = (senders_view.max(heard.0), 0);
        } else if sender.view > heard.0 {
            *heard = (sender.view, event);
        }
    }

    pub(super) fn observe(&mut self, context: &Context<'_>, syncs: &Syncs) -> Option<Box<Violation>> {
        let Context { id, me, seen, .. } = *context;
        let (now, is_durable) = (syncs.moment(id, seen.event), |moment| syncs.covers(id, moment));
        let state = &mut self.replicas[id.index()];
        let is_unsynced = |view| state.entered.0 == view && !is_durable(state.entered.1);
        let (invariant, rule, promise, what) = match seen.what {
            _ if me.loading => return None,
            Observation::Voted { view, .. } if is_unsynced(view) => {
                (vsr_recovery_safety::NAME, EARLY_VOTE, format!("votes in view {view}"), "that view".to_owned())
            }
            Observation::VotedFor { view, candidate } if candidate != id => {
                self.heard_of(id, candidate, view).filter(|moment| !is_durable(*moment))?;
                let promise = format!("votes for {candidate} in view {view}");
                (vsr_recovery_safety::NAME, EARLY_VOTE, promise, "that vote".to_owned())
            }
            Observation::Acknowledged { view, op, .. } => {
                let (rule, what) = if is_unsynced(view) {
                    ("acknowledged in a view before that view was durable", "that view".to_owned())
                } else {
                    let first = state.entries.first_up_to(op, is_durable)?;
                    ("acknowledged an entry before it was durable", format!("op {first}"))
                };
                (vsr_recovery_safety::NAME, rule, format!("acknowledges op {op} in view {view}"), what)
            }
            Observation::Checkpointed { op, .. } => {
                state.commits.first_up_to(op, is_durable)?;
                (state_transfer::NAME, EARLY_STATE, format!("relies on its state after op {op}"), "it".to_owned())
            }
            Observation::StateInstalled { op, .. } => {
                state.entries.0.clear();
                state.transfer.take().filter(|moment| !is_durable(*moment))?;
                (state_transfer::NAME, EARLY_STATE, format!("installs the state after op {op}"), "it".to_owned())
            }
            what => {
                state.note(what, now, is_durable);
                return None;
            }
        };
        let expected = format!("{id} {promise} only when a sync has made {what} durable");
        context.violation(invariant, rule, expected, "no such sync has ended".to_owned())
    }

    /// The first moment at which a voter could know of a candidate. Any replica but a rival may have passed the candidacy on.
    fn heard_of(&self, voter: ReplicaId, candidate: ReplicaId, view: u64) -> Option<u64> {
        let heard = &self.replicas[voter.index()].heard;
        heard.get(candidate.index()).filter(|(from, _)| *from == view)?;
        let is_rival = |sender: usize| sender != candidate.index() && self.replicas[sender].stood == Some(view);
        let senders = (0..REPLICAS_MAX).filter(|sender| !is_rival(*sender) && heard[*sender].0 >= view);
        senders.map(|sender| if heard[sender].0 == view { heard[sender].1 } else { 0 }).min()
    }
}

const EARLY_VOTE: &str = "voted before the vote was durable";
const EARLY_STATE: &str = "relied on a state before it was durable";

impl Replica {
    fn note(&mut self, what: Observation, now: u64, is_durable: impl Fn(u64) -> bool) {
        match what {
            Observation::ViewChangeStarted { view } if view != self.entered.0 => self.entered = (view, now),
            Observation::VotedFor { view, .. } => self.stood = Some(view),
            Observation::Appended { op, .. } => self.entries.push(op, now, is_durable),
            Observation::Truncated { op } => self.entries.0.retain(|(first, _)| *first <= op),
            Observation::Committed { op, .. } => self.commits.push(op, now, is_durable),
            Observation::StateTransferStarted { .. } => self.transfer = self.transfer.or(Some(now)),
            _ => {}
        }
    }
}
