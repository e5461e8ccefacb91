//! libFuzzer's `-minimize_crash`, which is `cargo fuzz tmin`. It starts a process for each step, which mutates one input
//! until a shorter one crashes. The mutations of a search would lead away from that input, and to other causes.

use std::ffi::OsString;
use std::ops::Range;
use std::path::PathBuf;

use scenarios::Draw;
use sim::plan::RECORD_BYTES;
use sim::plan::codec::steps::{join_input, split_input};

/// The file to be made shorter, if these are the arguments of such a step.
pub(super) fn file(arguments: &[OsString]) -> Option<PathBuf> {
    arguments.iter().find(|argument| *argument == "-minimize_crash_internal_step=1")?;
    arguments.iter().find(|argument| !argument.as_encoded_bytes().starts_with(b"-")).map(PathBuf::from)
}

/// Writes `input` without a range of its actions or steps to `data`, and returns the length. libFuzzer demands one byte
/// at least.
pub(super) fn shorter(input: &[u8], data: &mut [u8], max_size: usize, seed: u32) -> usize {
    let mut draw = Draw::new(seed.into(), "shorter");
    let (plan, mut steps) = split_input(input);
    let (mut plan, actions) = (plan.to_vec(), plan.len().div_ceil(RECORD_BYTES).saturating_sub(1));
    if let Some(steps) = steps.as_mut().filter(|steps| !steps.is_empty() && (actions == 0 || draw.chance(50))) {
        steps.drain(part_of(steps.len(), &mut draw));
    } else if actions > 0 {
        let part = part_of(actions, &mut draw);
        plan.drain((1 + part.start) * RECORD_BYTES..plan.len().min((1 + part.end) * RECORD_BYTES));
    }
    let input = join_input(plan, steps.as_deref());
    let length = input.len().min(max_size);
    data[..length].copy_from_slice(&input[..length]);
    length
}

/// Long ranges save processes, and single records end the work.
fn part_of(all: usize, draw: &mut Draw) -> Range<usize> {
    let count = all >> draw.below(u64::from(all.ilog2()) + 1);
    let start = draw.below((all - count + 1) as u64) as usize;
    start..start + count
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn whole_actions_are_left_out_and_the_header_stays() {
        let input: Vec<u8> = (0..4).flat_map(|record| [record; RECORD_BYTES]).collect();
        let records = |seed| {
            let mut data = vec![9; input.len()];
            let length = shorter(&input, &mut data, input.len() - 1, seed);
            assert_eq!(length % RECORD_BYTES, 0);
            data[..length].iter().step_by(RECORD_BYTES).copied().collect::<Vec<u8>>()
        };
        let all: BTreeSet<_> = (0..100).map(records).collect();
        assert_eq!(all, BTreeSet::from([vec![0], vec![0, 1, 2], vec![0, 1, 3], vec![0, 2, 3]]));
    }

    #[test]
    fn whole_steps_are_left_out() {
        let steps = sim::base::steps::InputStep::drawn(1, 5);
        let input = join_input(Vec::new(), Some(&steps));
        for seed in 0..20 {
            let mut data = input.clone();
            let length = shorter(&input, &mut data, input.len() - 1, seed);
            let left = split_input(&data[..length]).1.unwrap();
            assert!(left.len() < 5 && left.iter().all(|step| steps.contains(step)));
        }
    }

    #[test]
    fn only_a_step_of_minimizing_has_a_file() {
        let of = |line: &str| file(&line.split(' ').map(OsString::from).collect::<Vec<_>>());
        assert_eq!(of("-runs=9 crash-1 -minimize_crash_internal_step=1"), Some("crash-1".into()));
        assert_eq!(of("-runs=9 crash-1 -minimize_crash=1"), None);
    }
}
