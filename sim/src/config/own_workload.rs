//! Operations on a state machine of the user's own, in place of those on the store.
//!
//! A system states them as its [`System::WORKLOAD`](crate::System::WORKLOAD). Its clients then ask for them, and the
//! invariants compare every answer with the model: first of all `linearizability`, and the rules about sessions.

use std::fmt::{self, Debug, Formatter};

use educe::Educe;

use crate::base::ids::ClientId;
use crate::config::model::Store;
use crate::config::workload::{Answer, Operation, OperationKind};

/// What clients ask of a state machine, and a sequential model of it: the simplest code that gives the right answers.
pub trait Workload: Clone + Debug + Default + Send + 'static {
    /// Whether an operation concerns only its own key. Answers without a position in a log are then checked key by key, which
    /// is far cheaper.
    const INDEPENDENT_KEYS: bool = false;

    /// A client's next operation, an [`OperationKind::Own`]. `below(n)` draws a number below `n`.
    fn operation(client: ClientId, below: &mut dyn FnMut(u64) -> u64) -> OperationKind;
    /// Executes an operation. Returns its answer, the `value` of an [`Answer`].
    fn execute(&mut self, operation: &OperationKind) -> u64;
}

/// A [`Workload`] as a system states it.
#[derive(Clone, Copy)]
pub struct OwnWorkload {
    pub(crate) operation: fn(ClientId, &mut dyn FnMut(u64) -> u64) -> OperationKind,
    model: fn() -> Box<dyn Execute>,
    independent_keys: bool,
}

impl OwnWorkload {
    /// The entry of this workload.
    pub const fn of<W: Workload>() -> Self {
        OwnWorkload { operation: W::operation, model: || Box::new(W::default()), independent_keys: W::INDEPENDENT_KEYS }
    }

    /// The part of the state that an operation concerns. Operations on different parts do not affect each other.
    pub(crate) fn part(&self, operation: &Operation) -> u16 {
        match operation.kind {
            OperationKind::Own { key, .. } if self.independent_keys => key,
            _ => 0,
        }
    }
}

impl Debug for OwnWorkload {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}", (self.model)())
    }
}

/// The model of a workload, its type forgotten.
trait Execute: Debug + Send {
    fn execute(&mut self, operation: &OperationKind) -> u64;
    fn copy(&self) -> Box<dyn Execute>;
}

impl Clone for Box<dyn Execute> {
    fn clone(&self) -> Self {
        (**self).copy()
    }
}

impl<W: Workload> Execute for W {
    fn copy(&self) -> Box<dyn Execute> {
        Box::new(self.clone())
    }

    fn execute(&mut self, operation: &OperationKind) -> u64 {
        Workload::execute(self, operation)
    }
}

/// The model of the state machine that clients use in a run.
#[derive(Debug, Default, Educe)]
#[educe(Clone)]
pub struct Model {
    store: Store,
    own: Option<(OwnWorkload, Box<dyn Execute>)>,
}

impl Model {
    /// The model of an own workload, or the store.
    pub fn new(own: Option<OwnWorkload>) -> Self {
        Model { store: Store::default(), own: own.map(|own| (own, (own.model)())) }
    }

    /// Begins again.
    pub fn reset(&mut self) {
        self.store.reset();
        if let Some((own, model)) = &mut self.own {
            *model = (own.model)();
        }
    }

    /// Whether it is that of an own workload.
    pub fn is_own(&self) -> bool {
        self.own.is_some()
    }

    pub(crate) fn part(&self, operation: &Operation) -> u16 {
        self.own.as_ref().map_or(0, |(own, _)| own.part(operation))
    }

    /// Reads a key of the store in the state after `position`. `None` for any other operation.
    pub fn read_after(&self, position: u64, operation: &Operation) -> Option<Answer> {
        self.store.read_after(position, operation)
    }

    /// Executes an operation at a position. Positions must increase.
    pub fn execute(&mut self, position: u64, operation: &Operation) -> Answer {
        match &mut self.own {
            Some((_, model)) => Answer { position, version: 0, value: model.execute(&operation.kind) },
            None => self.store.execute(position, operation),
        }
    }
}
