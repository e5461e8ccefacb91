//! The steps of an input. They follow its plan, behind a marked record, and each has a record of a fixed width.

use super::{NAMED_MARK, has_mark, put_named};
use crate::base::steps::{InputStep, STEPS_MAX};
use crate::plan::RECORD_BYTES;
use crate::plan::detail::Record;
use crate::plan::label::Label;

const SLOT: u8 = 254;
/// The most bytes that steps add to an input.
pub const STEPS_BYTES_MAX: usize = RECORD_BYTES + STEPS_MAX * InputStep::RECORD_BYTES;

pub(super) fn ends_plan(record: &Record) -> bool {
    record[1] == SLOT && has_mark(record, NAMED_MARK)
}

/// The plan of an input, and its steps if it has any. Those past [`STEPS_MAX`] are ignored.
pub fn split_input(input: &[u8]) -> (&[u8], Option<Vec<InputStep>>) {
    let Some(actions) = input.as_chunks().0.iter().skip(1).position(ends_plan) else { return (input, None) };
    let (plan, rest) = input.split_at((1 + actions) * RECORD_BYTES);
    let records = rest[RECORD_BYTES..].chunks(InputStep::RECORD_BYTES);
    (plan, Some(records.take(STEPS_MAX).map(InputStep::of_record).collect()))
}

/// The input that has this plan and these steps.
pub fn join_input(mut plan: Vec<u8>, steps: Option<&[InputStep]>) -> Vec<u8> {
    if let Some(steps) = steps {
        let mut end = [0; RECORD_BYTES];
        put_named(&mut end, SLOT, Label(0));
        plan.resize(plan.len().max(1).next_multiple_of(RECORD_BYTES), 0);
        plan.extend(end.into_iter().chain(steps.iter().flat_map(InputStep::record)));
    }
    plan
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::plan::codec::decode;

    #[test]
    fn steps_come_back_and_leave_the_plan_as_it_was() {
        let steps = InputStep::drawn(1, STEPS_MAX + 1);
        for plan in [&b""[..], b"any bytes at all: a header, and an action"] {
            assert_eq!(split_input(plan), (plan, None));
            for count in [0, 3, STEPS_MAX + 1] {
                let input = join_input(plan.into(), Some(&steps[..count]));
                assert_eq!(decode(&input), decode(plan));
                assert_eq!(split_input(&input).1.unwrap(), steps[..count.min(STEPS_MAX)]);
            }
        }
    }
}
