//! Derived lies for the messages that a checkout has added. Those of the published crate have the lies of `tamper.rs`,
//! which know what the crate promises to survive.

use std::rc::Rc;
use std::sync::LazyLock;

use kimberlite_vsr::{Message, MessagePayload};
use sim::base::random::{below, prf};
use sim::{Action, ActionKind, Case, DerivedLie, DerivedLies, MessageKind, Path, Shape, Way};

use crate::{members, shapes};

const PUBLISHED_MESSAGES: usize = 17;

/// A false claim suspends most invariants, so only one run in so many has these lies.
const ONE_RUN_IN: u64 = 4;

pub const LIES: DerivedLies<Rc<Message>> = DerivedLies::through(shape, build).signed(|message, liar| {
    *message = Rc::new(Message::clone(message).sign(&members::key(liar.id.0)));
});

fn is_new(payload: &MessagePayload) -> bool {
    shapes::kind(payload) == MessageKind::Other && !matches!(payload, MessagePayload::Hello(_))
}

fn shape(message: &Rc<Message>) -> Shape {
    if is_new(&message.payload) { Shape::of(&message.payload) } else { Shape::of(&()) }
}

fn build(message: &Rc<Message>, shape: Shape) -> Result<Rc<Message>, String> {
    let mut lied = Message::clone(message);
    lied.payload = Some(shape.build()?).filter(is_new).ok_or("it is no new message")?;
    Ok(Rc::new(lied))
}

/// The number of variants of the payload. Serde lists them when it meets an unknown one.
fn messages() -> usize {
    let error = Shape::of(&Ok::<(), ()>(())).build::<MessagePayload>().err().unwrap_or_default();
    error.split_once("expected").map_or(0, |(_, names)| names.split(',').count())
}

pub fn exist() -> bool {
    static MESSAGES: LazyLock<usize> = LazyLock::new(messages);
    *MESSAGES != PUBLISHED_MESSAGES
}

/// Adds a derived lie beside each lie of the plan, so that the search and the minimizer change both.
pub fn add_lies(case: &mut Case) {
    if !exist() || below(prf(case.seed, 0, 0, 0), ONE_RUN_IN) != 0 {
        return;
    }
    let ways: Vec<_> = Way::ALL.into_iter().filter(|way| way.changes()).collect();
    let beside = |action: &Action| {
        let ActionKind::Lie(lie) = action.what else { return None };
        let random = prf(case.seed, lie.field as u64, lie.how as u64, lie.amount.into());
        let way = ways[below(random, ways.len() as u64) as usize];
        let derived = DerivedLie::new(Some(MessageKind::Other), Path::Hashed(random as u16), way);
        let what = ActionKind::Falsify(DerivedLie { amount: lie.amount, count: lie.count, ..derived });
        Some(Action { what, ..*action })
    };
    let added: Vec<_> = case.actions.iter().filter_map(beside).collect();
    case.actions.extend(added);
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_messages_of_the_published_crate_are_counted() {
        assert_eq!(super::messages(), super::PUBLISHED_MESSAGES);
    }
}
