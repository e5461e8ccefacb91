//! A message between replicas, without its type.

use std::any::Any;
use std::fmt;
use std::rc::Rc;

use crate::protocol::lie::{Liar, Lie, LieClass};
use crate::protocol::observation::MessageKind;

/// A `System::Message`. Its copies share the content until one of them is delivered.
#[derive(Clone)]
pub(crate) struct Message(pub(super) Rc<dyn Content>);

/// The functions of `System` that take a message.
pub(crate) trait Content: Any {
    fn kind(&self) -> MessageKind;
    fn size(&self) -> u64;
    fn describe(&self) -> Option<String>;
    fn encode(&self, into: &mut Vec<u8>);
    fn tamper(&self, lie: Lie, liar: &mut Liar) -> Option<(Message, LieClass)>;
    fn agree(&self, said: &Message, liar: &Liar) -> Option<Message>;
}

impl std::ops::Deref for Message {
    type Target = dyn Content;

    fn deref(&self) -> &dyn Content {
        &*self.0
    }
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.kind().fmt(f)
    }
}
