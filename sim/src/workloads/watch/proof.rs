//! The proof of watches: a put and a deletion take effect, and reach each stream that was open before them.

use std::collections::{BTreeMap, BTreeSet};

use super::{KEYS, Operation, Output};
use crate::history::Call;
use crate::history::proof::{Halt, Proof, Proven};

type Calls<'a> = Proof<'a, Operation, Output>;

/// `latest` is the highest acknowledged revision.
pub(super) fn prove(proof: &mut Calls<'_>, latest: u64) -> Proven {
    // The streams of the clients may all have broken, and a stream that is opened later may deliver only the past.
    let client = u32::from(proof.progress.place.0.0);
    let own = last_watches(proof).get(&client).and_then(|call| stream(call));
    let (watcher, after) = own.unwrap_or_else(|| (proof.fresh(), latest));
    proof.ask(|_| Operation::Watch { watcher, after, catch_up: false })?;

    let key = proof.pick(KEYS);
    let revision = proof.until(|proof| {
        proof.ask(|value| Operation::Put { keys: [key].into(), value })?;
        let deleted = proof.offer(|_| Operation::Delete { key })?.ok_or(Halt::Again)?;
        let revision = if let Output::Deleted { revision } = deleted { *revision } else { None };
        proof.require(revision.is_some(), "a deletion never finds its key").map(|()| revision.unwrap_or(0))
    })?;

    let final_watches = proof.calls().iter().filter(|call| call.is_final && call.output().is_some());
    let up_to_date: BTreeSet<_> = final_watches.map(|call| call.node).collect();
    for call in last_watches(proof).into_values() {
        let Some((watcher, mut after)) = stream(call) else { continue };
        proof.as_client_of(call);
        while after < revision {
            proof.until(|proof| {
                // At another node, the client would open a new stream.
                if up_to_date.contains(&call.node) {
                    proof.at_node_of(call);
                }
                let before = after;
                if let Output::Watched(batch) = proof.ask(|_| Operation::Watch { watcher, after, catch_up: false })? {
                    after = batch.position(after);
                }
                proof.require(after > before, "an open stream does not catch up")
            })?;
        }
    }
    proof.ask(|_| Operation::Compact { revision }).map(drop)
}

/// The last successful watch of each client, besides the final ones.
fn last_watches<'a>(proof: &Calls<'a>) -> BTreeMap<u32, &'a Call<Operation, Output>> {
    let watches = proof.calls().iter().filter(|it| !it.is_final && matches!(it.output(), Some(Output::Watched(_))));
    watches.map(|call| (call.client, call)).collect()
}

/// The watcher of a watch, and its position afterwards.
fn stream(call: &Call<Operation, Output>) -> Option<(u64, u64)> {
    match (&call.operation, call.output()?) {
        (Operation::Watch { watcher, after, .. }, Output::Watched(batch)) => Some((*watcher, batch.position(*after))),
        _ => None,
    }
}
