//! Searches for an order of the operations that explains the answers, where these have no position in a log.
//!
//! Each possible past is a state of the model, with the operations that have taken effect in it although their clients still
//! wait. When an answer arrives, the pasts remain in which its operation has taken effect by now, with this result. There
//! are at most as many as orders of the operations that are open at once, and equal ones count once. Beyond a bound the search
//! ends, and nothing is decided. Independent keys are searched one by one. Source: Wing and Gong, "Testing and Verifying Concurrent Objects" (1993); Lowe, "Testing for
//! Linearizability" (2017), section 4. `second_opinion.rs` compares it with another checker.

use std::collections::{BTreeMap, BTreeSet};

use crate::config::own_workload::Model;
use crate::config::workload::Operation;
use crate::invariants::support::history::History;

/// The most pasts that the search looks at for an answer.
const PASTS_MAX: usize = 1 << 14;

/// What the search says about an answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::invariants) enum Explained {
    /// Some order explains it, and all before it.
    Yes,
    /// No order does.
    No,
    /// There are too many orders.
    Undecided,
}

#[derive(Clone, Debug, Default)]
struct Past {
    model: Model,
    /// The operations without an answer that have taken effect, by their index in the history, with their results.
    early: Vec<(usize, u64)>,
}

#[derive(Clone, Debug, Default)]
pub(in crate::invariants) struct AnyOrder {
    initial: Past,
    /// The possible pasts of each part of the state.
    pasts: BTreeMap<u16, Vec<Past>>,
    /// The operations without an answer.
    open: Vec<(usize, Operation)>,
    /// The requests of the history that it knows.
    known: usize,
    /// How many answers it has explained.
    pub explained: u64,
    pub undecided: bool,
}

impl AnyOrder {
    /// Begins with this state of the model.
    pub fn reset(&mut self, model: &Model) {
        *self = AnyOrder { initial: Past { model: model.clone(), early: Vec::new() }, ..AnyOrder::default() };
    }

    /// The request `asked` of the history has got this answer.
    pub fn answered(&mut self, history: &History, asked: usize, value: u64) -> Explained {
        let new = history.asked[self.known..].iter().enumerate();
        self.open.extend(new.map(|(place, request)| (self.known + place, request.operation)));
        self.known = history.asked.len();
        if self.undecided || history.asked[asked].answered {
            return if self.undecided { Explained::Undecided } else { Explained::Yes };
        }
        let own = self.initial.model.part(&history.asked[asked].operation);
        let (mut seen, mut kept) = (BTreeSet::new(), Vec::new());
        let mut to_go_on = self.pasts.remove(&own).unwrap_or_else(|| vec![self.initial.clone()]);
        while let Some(past) = to_go_on.pop() {
            if let Some(place) = past.early.iter().position(|(index, _)| *index == asked) {
                if past.early[place].1 == value {
                    let mut past = past;
                    past.early.remove(place);
                    if seen.insert(format!("kept {}", key(&past))) {
                        kept.push(past);
                    }
                }
                continue;
            }
            for (index, operation) in &self.open {
                if past.model.part(operation) != own || past.early.iter().any(|(early, _)| early == index) {
                    continue;
                }
                let mut next = past.clone();
                let mut result = next.model.execute(0, operation).value;
                // Nobody will hear the result of a request that was given up, so only its effect matters.
                if !history.asked[*index].live && *index != asked {
                    if key(&next) == key(&past) {
                        continue;
                    }
                    result = 0;
                }
                let place = next.early.partition_point(|(early, _)| early < index);
                next.early.insert(place, (*index, result));
                // Where it is the answered one, the next turn compares the result.
                if seen.insert(key(&next)) {
                    to_go_on.push(next);
                }
            }
            if seen.len() > PASTS_MAX {
                self.undecided = true;
                return Explained::Undecided;
            }
        }
        self.open.retain(|(index, _)| *index != asked);
        self.explained += 1;
        let explained = if kept.is_empty() { Explained::No } else { Explained::Yes };
        self.pasts.insert(own, kept);
        explained
    }
}

/// Equal pasts have equal keys.
fn key(past: &Past) -> String {
    format!("{:?} {:?}", past.early, past.model)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::ids::ClientId;
    use crate::config::own_workload::{OwnWorkload, Workload};
    use crate::config::workload::{Code, OperationKind};

    /// A register: writes answer with the value before, reads with the value.
    #[derive(Clone, Debug, Default)]
    struct Register(u64);

    const READ: Code = Code(*b"read");
    const SWAP: Code = Code(*b"swap");

    impl Workload for Register {
        fn operation(_: ClientId, _: &mut dyn FnMut(u64) -> u64) -> OperationKind {
            OperationKind::Own { code: READ, key: 0, value: 0 }
        }
        fn execute(&mut self, operation: &OperationKind) -> u64 {
            let OperationKind::Own { code, value, .. } = *operation else { return 0 };
            if code == SWAP { std::mem::replace(&mut self.0, value) } else { self.0 }
        }
    }

    /// Each step is a request (`Ok`: swap in this value, or read for 0), or the answer to the request with this index.
    fn last(steps: &[Result<u64, (usize, u64)>]) -> Explained {
        let (mut history, mut search) = (History::default(), AnyOrder::default());
        search.reset(&Model::new(Some(OwnWorkload::of::<Register>())));
        let mut said = Explained::Yes;
        for step in steps {
            match *step {
                Ok(value) => {
                    let code = if value == 0 { READ } else { SWAP };
                    let kind = OperationKind::Own { code, key: 0, value };
                    let client = ClientId(history.asked.len() as u16);
                    history.invoked(client, 1, 1, Operation { tenant: 0, kind });
                }
                Err((asked, value)) => {
                    assert_eq!(said, Explained::Yes);
                    said = search.answered(&history, asked, value);
                    history.answered(Some(asked), 0);
                }
            }
        }
        said
    }

    #[test]
    fn answers_are_explained_by_some_order_or_by_none() {
        // One after the other.
        assert_eq!(last(&[Ok(5), Err((0, 0)), Ok(0), Err((1, 5))]), Explained::Yes);
        assert_eq!(last(&[Ok(5), Err((0, 0)), Ok(0), Err((1, 0))]), Explained::No, "a read from the past");
        // At once: the read may come first or last, but the later read not before it.
        assert_eq!(last(&[Ok(5), Ok(0), Err((1, 0)), Err((0, 0))]), Explained::Yes);
        assert_eq!(last(&[Ok(5), Ok(0), Err((1, 5)), Ok(0), Err((2, 5))]), Explained::Yes);
        assert_eq!(last(&[Ok(5), Ok(0), Err((1, 5)), Ok(0), Err((2, 0))]), Explained::No, "the second read is older");
        // The first one to swap is told so by the answer of the second, long afterwards.
        assert_eq!(last(&[Ok(5), Ok(6), Err((1, 5)), Ok(0), Err((2, 6)), Err((0, 0))]), Explained::Yes);
        assert_eq!(last(&[Ok(5), Ok(6), Err((1, 5)), Ok(0), Err((2, 6)), Err((0, 6))]), Explained::No);
        // What is never answered may have taken effect, also late.
        assert_eq!(last(&[Ok(5), Ok(0), Err((1, 0)), Ok(0), Err((2, 5)), Ok(0), Err((3, 5))]), Explained::Yes);
        assert_eq!(last(&[Ok(5), Ok(0), Err((1, 0)), Ok(0), Err((2, 5)), Ok(0), Err((3, 0))]), Explained::No);
    }

    #[test]
    fn too_many_orders_decide_nothing() {
        let mut steps: Vec<_> = (1..=20).map(Ok).collect();
        steps.push(Err((0, 0)));
        assert_eq!(last(&steps), Explained::Undecided);
    }
}
