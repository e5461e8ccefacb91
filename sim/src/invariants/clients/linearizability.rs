//! Linearizability: the committed log is a sequential history of the store that explains every reply, in real time.
//!
//! 1. The operation that is executed at an op is the one that a client sent.
//! 2. Its result is that of the model (`config/model.rs`, or a system's own), which executes each op once, in order.
//! 3. The reply to a client is the result of its own request, at the position where it was executed.
//! 4. That position is higher than every position that clients had received when the request was sent.
//! 5. Where reads need no entry in the log (`Cluster::reads_past_log`), the reply is the model's state after some op. No
//!    client had received a higher position when the read was sent.
//!
//! The log determines the order, so no search is needed: each rule is one comparison. A system without one log answers with
//! position 0, and brings its own model. Then some order of the operations has to explain all answers (`support/any_order.rs`).
//! Source: Herlihy and Wing, "Linearizability" (1990); "Viewstamped Replication Revisited", section 4.1. An honest reply of a
//! liar may be ahead of every correct replica: rule 3 is then checked when the op is executed. Not checked: requests without a
//! reply.

use educe::Educe;

use crate::base::ids::ReplicaSet;
use crate::config::own_workload::Model;
use crate::config::spec::Config;
use crate::config::workload::{Answer, OperationKind};
use crate::invariants::support::any_order::{AnyOrder, Explained};
use crate::invariants::support::{Answered, Context, Invariant, Violation, kinds, set};
use crate::protocol::observation::{Observation, Seen};

/// The invariant's name.
pub const NAME: &str = "linearizability";
/// The rule for answers that have no position in a log.
pub const NO_ORDER: &str = crate::history::essential::NO_ORDER;
const INTERESTS: u128 = kinds::EXECUTED | kinds::ANSWERED;

#[derive(Debug, Default, Educe)]
#[educe(Clone)]
pub(in crate::invariants) struct Linearizability {
    pub(in crate::invariants) model: Model,
    /// Per op, the index of the request that took effect, and the model's answer; op 1 is at index 0.
    results: Vec<Option<(usize, Answer)>>,
    /// Requests whose reply came before a correct replica had executed their op.
    early: Vec<(usize, Answer)>,
    /// Whether reads may take place without an entry in the log.
    past_log: bool,
    /// Whether the checker of a workload judges the results.
    pub(in crate::invariants) leaves_outputs: bool,
    /// The search for an order, if answers have no positions.
    pub(in crate::invariants) any_order: AnyOrder,
}

impl Invariant for Linearizability {
    const NAME: &'static str = NAME;
    const SENTENCE: &'static str = "Linearizability: the committed log is a sequential history of the store that explains every reply, in real time.";
    const INTERESTS: u128 = INTERESTS;

    fn reset(&mut self, config: &Config, _: ReplicaSet) {
        self.past_log = config.cluster.reads_past_log > 0;
        self.model.reset();
        if self.model.is_own() {
            self.any_order.reset(&self.model);
        }
        self.results.clear();
        self.early.clear();
    }

    fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        let Observation::Executed { op, client, session, number, operation, answer } = context.seen.what else {
            return None;
        };
        // Later executions of the op are compared with the first (see `exactly_once`).
        if op != context.history.next() {
            return None;
        }
        let asked = context.history.find(client, session, number);
        let mut violation = None;
        let mut result = None;
        if let Some(executed) = operation {
            let wanted = asked.map(|asked| context.history.asked[asked].operation);
            // The model executes what the replica executed. So it still matches the log after a violation beyond the
            // promise. A system's own model knows only what clients ask for.
            let known = (wanted == Some(executed) || !self.model.is_own()) && !self.leaves_outputs;
            let expected = if known { self.model.execute(op, &executed) } else { answer };
            result = asked.map(|asked| (asked, expected));
            if wanted != Some(executed) {
                violation = context.violation(
                    NAME,
                    "executed what nobody asked for",
                    match wanted {
                        Some(wanted) => {
                            format!("{} executes {wanted:?} at op {op}, as the client requested", context.id)
                        }
                        None => format!("{} executes a request that a client sent at op {op}", context.id),
                    },
                    format!("it executed {executed:?} for request {number} of client {}", client.0),
                );
            } else if expected != answer {
                violation = context.violation(
                    NAME,
                    "a wrong result",
                    format!("{} executes {executed:?} at op {op} with the result {expected:?}", context.id),
                    format!("the result was {answer:?}"),
                );
            }
        }
        self.results.push(result);
        violation.or_else(|| self.heal_when_quiescent(context, op))
    }
}

impl Linearizability {
    /// Checks the replies that were waiting for `op`.
    fn heal_when_quiescent(&mut self, context: &Context<'_>, op: u64) -> Option<Box<Violation>> {
        while let Some(place) = self.early.iter().position(|early| early.1.position == op) {
            let (asked, answer) = self.early.swap_remove(place);
            let replicas = set([context.id]);
            let violation = self.told(context.seen, replicas, asked, answer);
            if violation.is_some() {
                return violation;
            }
        }
        None
    }

    pub(crate) fn answered(&mut self, answered: &Answered<'_>) -> Option<Box<Violation>> {
        let Answered { seen, cluster_view, history, asked, answer } = *answered;
        let Some(asked) = asked else {
            return answered.violation(
                NAME,
                "an answer to no request",
                "a client accepts replies to its own requests".to_owned(),
                format!("it accepted {answer:?}"),
            );
        };
        if answer.position == 0 && self.model.is_own() {
            let explained = self.any_order.answered(history, asked, answer.value);
            return if explained == Explained::No { none_explains(answered, asked) } else { None };
        }
        let floor = history.asked[asked].floor;
        if let Some(expected) = self.read_past_log(answered, asked) {
            return match answer {
                _ if answer.position < floor => answered.violation(
                    NAME,
                    "a read from the past",
                    format!(
                        "a read sent after a reply with position {floor} sees the state after that op, or a later one"
                    ),
                    format!("the state after op {}", answer.position),
                ),
                _ if answer == expected => None,
                _ => answered.violation(
                    NAME,
                    "a client was told another result",
                    format!("the reply is {expected:?}"),
                    format!("the reply was {answer:?}"),
                ),
            };
        }
        if answer.position <= floor {
            return answered.violation(
                NAME,
                "an answer from the past",
                format!("a request sent after a reply with position {floor} is executed at a higher one"),
                format!("it was executed at position {}", answer.position),
            );
        }
        if answer.position <= self.results.len() as u64 {
            return self.told(seen, ReplicaSet::default(), asked, answer);
        }
        if cluster_view.liars.is_empty() {
            return answered.violation(
                NAME,
                "an answer before the execution",
                format!("a reply has a position of at most {}, the last executed op", self.results.len()),
                format!("it has position {}", answer.position),
            );
        }
        self.early.push((asked, answer));
        None
    }

    /// The answer to a read that has no entry in the log, as the model knows it. `None` if the answer is that of an entry,
    /// or of a state that no correct replica has reached.
    fn read_past_log(&self, answered: &Answered<'_>, asked: usize) -> Option<Answer> {
        let position = answered.answer.position;
        let own = |result: &Option<(usize, Answer)>| result.is_some_and(|(taker, _)| taker == asked);
        let at = position.checked_sub(1).and_then(|index| self.results.get(index as usize));
        if !self.past_log || position > self.results.len() as u64 || at.is_some_and(own) {
            return None;
        }
        self.model.read_after(position, &answered.history.asked[asked].operation)
    }

    /// Rule 3, for a position that the model has executed.
    fn told(&self, seen: &Seen, replicas: ReplicaSet, asked: usize, answer: Answer) -> Option<Box<Violation>> {
        let result = *self.results.get(usize::try_from(answer.position.checked_sub(1)?).ok()?)?;
        if result == Some((asked, answer)) {
            return None;
        }
        let (rule, expected) = match result {
            Some((own, expected)) if own == asked => {
                ("a client was told another result", format!("the reply is {expected:?}"))
            }
            _ => (
                "a client was told the result of another request",
                format!("the client's request took effect at position {}", answer.position),
            ),
        };
        let seen_answer = format!("the reply was {answer:?}");
        let Seen { at, event, .. } = *seen;
        Some(Box::new(Violation { invariant: NAME, rule, at, event, replicas, expected, seen: seen_answer }))
    }
}

#[cold]
fn none_explains(answered: &Answered<'_>, asked: usize) -> Option<Box<Violation>> {
    let Answered { history, answer, .. } = *answered;
    let operation = match history.asked[asked].operation.kind {
        OperationKind::Own { code, key, value } => format!("{code}({key}, {value})"),
        other => format!("{other:?}"),
    };
    answered.violation(
        NAME,
        NO_ORDER,
        "the operations take effect one after the other, each between its request and its answer".to_owned(),
        format!("the answer {} to {operation} fits into no such order", answer.value),
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::ids::ClientId;
    use crate::config::own_workload::{OwnWorkload, Workload};
    use crate::config::spec::Cluster;
    use crate::config::workload::{Code, Operation, OperationKind, value};
    use crate::invariants::Checkers;
    use crate::invariants::harness::{Script, found, get, put};

    /// Clients sent two writes, both ops are committed, and the first is executed.
    fn executed(mut script: Script) -> Script {
        script.invoke(1, put(1));
        script.invoke(2, put(2));
        script.committed(&[1], 1..=2);
        script.ok(1, Script::executed(1, 1, put(1), found(1, 1, 1)));
        script
    }

    #[test]
    fn answers_that_the_log_explains_pass() {
        let mut script = executed(Script::new());
        assert_eq!(script.answer(1, found(1, 1, 1)), None);
        script.ok(1, Script::executed(2, 2, put(2), found(2, 2, 2)));
        assert_eq!(script.answer(2, found(2, 2, 2)), None);
    }

    #[test]
    fn an_operation_that_nobody_asked_for_is_caught() {
        let rule = "executed what nobody asked for";
        let other = Operation { tenant: 1, kind: OperationKind::Put { key: 2, value: value(1, ClientId(0), 2) } };
        executed(Script::new()).caught(1, Script::executed(2, 2, other, found(2, 2, 2)), NAME, rule);
        executed(Script::new()).caught(1, Script::executed(2, 7, put(7), found(2, 2, 7)), NAME, rule);
    }

    #[test]
    fn a_wrong_result_is_caught_at_the_execution() {
        let mut script = executed(Script::new());
        script.caught(1, Script::executed(2, 2, put(2), found(2, 1, 2)), NAME, "a wrong result");
    }

    /// Adds up. It knows no other operation.
    #[derive(Clone, Debug, Default)]
    struct Sum(u64);

    impl Workload for Sum {
        fn operation(_: ClientId, below: &mut dyn FnMut(u64) -> u64) -> OperationKind {
            OperationKind::Own { code: Code(*b"plus"), key: 0, value: below(9) }
        }

        fn execute(&mut self, operation: &OperationKind) -> u64 {
            let OperationKind::Own { value, .. } = *operation else { panic!("no client asks for {operation:?}") };
            self.0 += value;
            self.0
        }
    }

    #[test]
    fn a_systems_own_model_judges_what_its_clients_ask_for() {
        let sum = |position, value| Answer { position, version: 0, value };
        let script = || {
            let mut script = Script::new();
            script.checkers = Checkers::new(&[], Some(OwnWorkload::of::<Sum>()));
            script.reset();
            let plus = Operation { tenant: 1, kind: Sum::operation(ClientId(0), &mut |_| 5) };
            (1..=2).for_each(|number| script.invoke(number, plus));
            script.committed(&[1], 1..=2);
            script.ok(1, Script::executed(1, 1, plus, sum(1, 5)));
            (script, plus)
        };
        let (mut right, plus) = script();
        right.ok(1, Script::executed(2, 2, plus, sum(2, 10)));
        script().0.caught(1, Script::executed(2, 2, plus, sum(2, 5)), NAME, "a wrong result");
        script().0.caught(1, Script::executed(2, 2, put(2), found(2, 2, 2)), NAME, "executed what nobody asked for");
    }

    #[test]
    fn a_wrong_answer_is_caught_at_the_client() {
        let rule = "a client was told another result";
        executed(Script::new()).answer_caught(1, found(1, 1, 2), NAME, rule);
        let rule = "a client was told the result of another request";
        executed(Script::new()).answer_caught(2, found(1, 1, 1), NAME, rule);
        executed(Script::new()).answer_caught(2, found(2, 2, 2), NAME, "an answer before the execution");
        executed(Script::new()).answer_caught(9, found(1, 1, 1), NAME, "an answer to no request");
    }

    #[test]
    fn an_answer_from_the_past_is_caught() {
        let mut script = executed(Script::new());
        assert_eq!(script.answer(1, found(1, 1, 1)), None);
        script.invoke(3, put(3));
        script.answer_caught(3, found(1, 1, 1), NAME, "an answer from the past");
    }

    #[test]
    fn a_read_past_the_log_sees_a_state_that_is_not_too_old() {
        let config = Script::config();
        let past_log = Config { cluster: Cluster { reads_past_log: 1, ..config.cluster }, ..config };
        let script = || {
            let mut script = executed(Script::with_config(&past_log));
            script.ok(1, Script::executed(2, 2, put(2), found(2, 2, 2)));
            script.invoke(3, get());
            script
        };
        assert_eq!(script().answer(3, found(1, 1, 1)), None, "the second write may not have ended");
        assert_eq!(script().answer(3, found(2, 2, 2)), None);
        script().answer_caught(3, found(2, 1, 1), NAME, "a client was told another result");
        let mut script = script();
        assert_eq!(script.answer(2, found(2, 2, 2)), None);
        script.invoke(4, get());
        assert_eq!(script.answer(3, found(1, 1, 1)), None, "this read was sent before that reply");
        script.answer_caught(4, found(1, 1, 1), NAME, "a read from the past");
    }

    #[test]
    fn an_early_answer_of_a_liar_is_judged_when_the_op_is_executed() {
        let execution = Script::executed(2, 2, put(2), found(2, 2, 2));
        let mut script = executed(Script::with_liar(0));
        assert_eq!(script.answer(2, found(2, 2, 2)), None);
        script.ok(1, execution);

        let mut script = executed(Script::with_liar(0));
        assert_eq!(script.answer(2, found(2, 1, 2)), None);
        script.caught(1, execution, NAME, "a client was told another result");
    }
}
