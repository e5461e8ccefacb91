//! A new signature leaves a replica only when the replica would remember it after a crash (`double_signing`).
//!
//! The replica may store the signature, or the inputs that lead to it. In both cases a sync has to begin after the last of these inputs:
//! the start of the round, the proposal for a prevote, and a quorum's prevotes for a precommit.
//!
//! Owed by a system that keeps its state on the simulated disk. A design that stores a round in advance, and stays silent in that round
//! after a restart, is safe without this rule and lists it in `System::EXEMPT`.

use crate::base::ids::ReplicaId;
use crate::invariants::support::{Context, Syncs};
use crate::protocol::bft::Vote;

use super::{DOUBLE_SIGNING, Found};

/// The signatures that depend on an input.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Leads {
    /// All of this height and round.
    Round(u64, u32),
    Vote(Vote),
}

#[derive(Clone, Debug, Default)]
pub(super) struct Records {
    /// The inputs that may not be durable, each with its replica and its moment.
    inputs: Vec<(ReplicaId, Leads, u64)>,
}

impl Records {
    pub(super) fn input(&mut self, context: &Context<'_>, syncs: &Syncs, leads: Leads) {
        self.inputs.push((context.id, leads, syncs.moment(context.id, context.seen.event)));
        self.inputs.retain(|(id, _, moment)| !syncs.covers(*id, *moment));
    }

    pub(super) fn signs(&self, context: &Context<'_>, syncs: &Syncs, vote: Vote) -> Found {
        let (id, needed) = (context.id, [Leads::Round(vote.height, vote.round), Leads::Vote(vote)]);
        self.inputs
            .iter()
            .find(|(at, leads, moment)| *at == id && needed.contains(leads) && !syncs.covers(id, *moment))?;
        context.violation(
            DOUBLE_SIGNING,
            "a signature leaves before it is durable",
            format!("{id} sends its {vote} only when a sync has made that signature, or its inputs, durable"),
            "no such sync has ended".to_owned(),
        )
    }
}
