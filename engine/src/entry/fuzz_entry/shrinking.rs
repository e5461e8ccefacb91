//! libFuzzer's `-minimize_crash`, which is `cargo fuzz tmin`. It starts a process for each step, which mutates one input
//! until a shorter one crashes. The mutations of a search would lead away from that input, and to other causes.

use std::ffi::OsString;
use std::path::PathBuf;

use scenarios::Draw;
use sim::plan::RECORD_BYTES;

/// The file to be made shorter, if these are the arguments of such a step.
pub(super) fn file(arguments: &[OsString]) -> Option<PathBuf> {
    arguments.iter().find(|argument| *argument == "-minimize_crash_internal_step=1")?;
    arguments.iter().find(|argument| !argument.as_encoded_bytes().starts_with(b"-")).map(PathBuf::from)
}

/// Writes `input` without a range of its actions to `data`, and returns the length. libFuzzer demands one byte at least.
pub(super) fn shorter(input: &[u8], data: &mut [u8], max_size: usize, seed: u32) -> usize {
    let mut draw = Draw::new(seed.into(), "shorter");
    let mut input = input.to_vec();
    let actions = input.len().div_ceil(RECORD_BYTES).saturating_sub(1) as u64;
    if actions > 0 {
        // Long ranges save steps, and single actions end the work.
        let count = (actions >> draw.below(u64::from(actions.ilog2()) + 1)) as usize;
        let start = (1 + draw.below(actions - count as u64 + 1) as usize) * RECORD_BYTES;
        input.drain(start..input.len().min(start + count * RECORD_BYTES));
    }
    let length = input.len().min(max_size);
    data[..length].copy_from_slice(&input[..length]);
    length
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
    fn only_a_step_of_minimizing_has_a_file() {
        let of = |line: &str| file(&line.split(' ').map(OsString::from).collect::<Vec<_>>());
        assert_eq!(of("-runs=9 crash-1 -minimize_crash_internal_step=1"), Some("crash-1".into()));
        assert_eq!(of("-runs=9 crash-1 -minimize_crash=1"), None);
    }
}
