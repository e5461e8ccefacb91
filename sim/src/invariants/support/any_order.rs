//! Searches for an order of the operations that explains the answers, where these have no position in a log.
//!
//! Each possible past is a state of the model, with the operations that have taken effect in it although their clients still
//! wait. When an answer arrives, the pasts remain in which its operation has taken effect by now, with this result. There
//! are at most as many as orders of the operations that are open at once, and equal ones count once. Beyond a bound the search
//! ends, and nothing is decided. Independent keys are searched one by one. Source: Wing and Gong, "Testing and Verifying Concurrent Objects" (1993); Lowe, "Testing for
//! Linearizability" (2017), section 4. `porcupine_tests.rs` compares it with another checker.
//!
//! `history/linearizable.rs` needs a whole history. This search decides at each answer, which is the event that the failure
//! files of such systems have stored.
//!
//! A request that was given up stays open for ever, and never has to take effect. So a past is dropped if an otherwise equal one
//! has spent only some of the same such requests: that one explains whatever it does.

use std::collections::{BTreeMap, VecDeque};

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
    /// The same for those that were given up, whose results nobody will hear.
    spent: Vec<usize>,
}

impl Past {
    fn has(&self, index: usize) -> bool {
        self.spent.contains(&index) || self.early.iter().any(|(early, _)| *early == index)
    }
}

/// The pasts that were looked at: for each state and its early operations, what was spent on the ways to it.
#[derive(Default)]
struct Visited {
    ways: BTreeMap<String, Vec<Vec<usize>>>,
    count: usize,
}

impl Visited {
    /// Adds a past, unless an earlier one explains as much.
    fn insert(&mut self, past: &Past) -> bool {
        let ways = self.ways.entry(format!("{:?} {:?}", past.early, past.model)).or_default();
        let is_new = !ways.iter().any(|spent| spent.iter().all(|index| past.spent.contains(index)));
        if is_new {
            ways.push(past.spent.clone());
            self.count += 1;
        }
        is_new
    }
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
    /// How many operations it has executed on the model.
    pub steps: usize,
    pub undecided: bool,
}

impl AnyOrder {
    /// Begins with this state of the model.
    pub(crate) fn reset(&mut self, model: &Model) {
        *self = AnyOrder { initial: Past { model: model.clone(), ..Past::default() }, ..AnyOrder::default() };
    }

    /// The request `asked` of the history has got this answer.
    pub(crate) fn answered(&mut self, history: &History, asked: usize, value: u64) -> Explained {
        let new = history.asked[self.known..].iter().enumerate();
        self.open.extend(new.map(|(place, request)| (self.known + place, request.operation)));
        self.known = history.asked.len();
        if self.undecided || history.asked[asked].answered {
            return if self.undecided { Explained::Undecided } else { Explained::Yes };
        }
        let own = self.initial.model.part(&history.asked[asked].operation);
        let is_given_up = |index: usize| !history.asked[index].live && index != asked;
        let open: Vec<_> = self.open.iter().filter(|(_, it)| self.initial.model.part(it) == own).collect();
        let mut pasts = self.pasts.remove(&own).unwrap_or_else(|| vec![self.initial.clone()]);
        for Past { early, spent, .. } in &mut pasts {
            spent.extend(early.extract_if(.., |(index, _)| is_given_up(*index)).map(|(index, _)| index));
        }
        let (mut visited, mut kept) = (Visited::default(), Vec::new());
        // Breadth first, so that the ways that spend little come before those that they make needless.
        let mut to_go_on = VecDeque::from(needed(pasts, &mut visited));
        while let Some(mut past) = to_go_on.pop_front() {
            if let Some(place) = past.early.iter().position(|(index, _)| *index == asked) {
                if past.early.remove(place).1 == value {
                    kept.push(past);
                }
                continue;
            }
            let mut tried = Vec::new();
            for (index, operation) in open.iter().filter(|(index, _)| !past.has(*index)) {
                // Of equal requests that were given up, the first is as good as any.
                if is_given_up(*index) && tried.contains(&operation) {
                    continue;
                }
                self.steps += 1;
                let mut next = past.clone();
                let result = next.model.execute(0, operation).value;
                if is_given_up(*index) {
                    tried.push(operation);
                    next.spent.push(*index);
                } else {
                    // Where it is the answered one, a later turn compares the result.
                    let place = next.early.partition_point(|(early, _)| early < index);
                    next.early.insert(place, (*index, result));
                }
                if visited.insert(&next) {
                    to_go_on.push_back(next);
                }
            }
            if visited.count > PASTS_MAX {
                self.undecided = true;
                return Explained::Undecided;
            }
        }
        self.open.retain(|(index, _)| *index != asked);
        self.explained += 1;
        let explained = if kept.is_empty() { Explained::No } else { Explained::Yes };
        self.pasts.insert(own, needed(kept, &mut Visited::default()));
        explained
    }
}

/// The pasts that no other makes needless.
fn needed(mut pasts: Vec<Past>, visited: &mut Visited) -> Vec<Past> {
    pasts.sort_by_key(|past| past.spent.len());
    pasts.retain(|past| visited.insert(past));
    pasts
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
    fn each_of_many_writes_that_were_given_up_takes_effect_at_most_once() {
        let (mut history, mut search) = (History::default(), AnyOrder::default());
        search.reset(&Model::new(Some(OwnWorkload::of::<Register>())));
        let operation = |code, value| Operation { tenant: 0, kind: OperationKind::Own { code, key: 0, value } };
        // Each value is written twice.
        for session in 0..60 {
            history.invoked(ClientId(0), session, 1, operation(SWAP, u64::from(1 + session / 2)));
            history.client_gave_up(ClientId(0));
        }
        for (number, value) in (1..).zip([0, 7, 30, 7, 7, 2, 7]) {
            history.invoked(ClientId(1), 1, number, operation(READ, 0));
            let asked = history.asked.len() - 1;
            let expected = if number < 7 { Explained::Yes } else { Explained::No };
            assert_eq!(search.answered(&history, asked, value), expected, "read {number}");
            history.answered(Some(asked), 0);
        }
    }

    #[test]
    fn too_many_orders_decide_nothing() {
        let mut steps: Vec<_> = (1..=20).map(Ok).collect();
        steps.push(Err((0, 0)));
        assert_eq!(last(&steps), Explained::Undecided);
    }
}
