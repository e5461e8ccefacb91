//! Calls a handler with the operands of a system call, each decoded by the type of its parameter.

use crate::kernel::operands::{Operand, Operands};
use crate::kernel::{Answer, Machine};

/// A method of [`Machine`] whose parameters are the arguments of a system call, in their order.
pub(in crate::kernel) trait Handler<Parameters> {
    fn apply(self, machine: &mut Machine, operands: &mut Operands) -> Answer;
}

macro_rules! handler {
    ($($parameter:ident),*) => {
        impl<Method, $($parameter: Operand),*> Handler<($($parameter,)*)> for Method
        where
            Method: FnOnce(&mut Machine, $($parameter),*) -> Answer,
        {
            fn apply(self, machine: &mut Machine, operands: &mut Operands) -> Answer {
                self(machine, $(operands.get::<$parameter>()?),*)
            }
        }
    };
}
handler!(A);
handler!(A, B);
handler!(A, B, C);
handler!(A, B, C, D);
handler!(A, B, C, D, E);
handler!(A, B, C, D, E, F);

impl Operands {
    pub(crate) fn pass<Parameters>(&mut self, machine: &mut Machine, handler: impl Handler<Parameters>) -> Answer {
        handler.apply(machine, self)
    }
}
