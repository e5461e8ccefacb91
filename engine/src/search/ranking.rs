//! The head of a corpus: the inputs that a short job should run, the most useful first.
//!
//! A rare branch belongs to one exact run, and its bug mostly shows within the first few runs that take it. So the head has
//! several inputs for each rare edge, or for each rare state if the build has no edges.

use std::cmp::Reverse;
use std::collections::{BTreeSet, BinaryHeap};
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};
use sim::observers::coverage::{EDGES, MAP_SIZE};

use crate::base::error::Error;
use crate::base::files::{self, Existing};
use crate::stored::packed::{INPUT_BYTES_MAX, Packed};

/// The number of inputs in a head.
const HEAD_MAX: usize = 1_000;

/// The best of the runs that it was offered.
#[derive(Default, Serialize, Deserialize)]
pub struct Ranking {
    /// Each input with the slots that count.
    runs: Vec<(Vec<u8>, Vec<u32>)>,
    /// How many of these have each slot.
    #[serde(skip)]
    counts: Vec<u16>,
    /// What the last input of a full head was worth.
    floor: u64,
}

impl Ranking {
    /// Offers a run that has ended without a violation.
    pub fn offer(&mut self, input: &[u8], reached: &[u32]) {
        let edges: Vec<u32> = reached.iter().copied().filter(|slot| *slot >= EDGES.start).collect();
        let slots = if edges.is_empty() { reached } else { &edges };
        self.counts.resize(MAP_SIZE, 0);
        if self.worth(slots) > self.floor && input.len() <= INPUT_BYTES_MAX {
            self.keep((input.to_vec(), slots.to_vec()));
            if self.runs.len() >= 2 * HEAD_MAX {
                self.rank();
            }
        }
    }

    pub(crate) fn merge(&mut self, other: Ranking) {
        self.runs.extend(other.runs);
    }

    /// A slot that n kept inputs have is worth 1 / (n + 1)².
    fn worth(&self, slots: &[u32]) -> u64 {
        slots.iter().map(|slot| u64::from(u32::MAX / (u32::from(self.counts[*slot as usize]) + 1).pow(2))).sum()
    }

    fn keep(&mut self, run: (Vec<u8>, Vec<u32>)) {
        run.1.iter().for_each(|slot| self.counts[*slot as usize] += 1);
        self.runs.push(run);
    }

    /// Takes the input of the highest worth again and again, and drops the rest.
    fn rank(&mut self) {
        let mut left = std::mem::take(&mut self.runs);
        left.sort_unstable();
        left.dedup_by(|one, other| one.0 == other.0);
        self.counts = vec![0; MAP_SIZE];
        let mut heap: BinaryHeap<_> = (0..left.len()).map(|index| (u64::MAX, Reverse(index))).collect();
        while self.runs.len() < HEAD_MAX
            && let Some((_, Reverse(index))) = heap.pop()
        {
            // Worths only shrink. Insisting on the very best would compute all of them again for each choice.
            let worth = self.worth(&left[index].1);
            if heap.peek().is_some_and(|(next, _)| worth < next - next / 8) {
                heap.push((worth, Reverse(index)));
            } else {
                self.floor = worth;
                self.keep(std::mem::take(&mut left[index]));
            }
        }
    }

    /// Replaces a head by `first`, followed by the best inputs.
    pub fn write(mut self, file: &Path, first: Vec<Vec<u8>>) -> std::io::Result<()> {
        self.rank();
        let mut seen = BTreeSet::new();
        let all = first.into_iter().chain(self.runs.into_iter().map(|run| run.0)).filter(|it| seen.insert(it.clone()));
        let head = Packed { inputs: (1..=HEAD_MAX).map(|rank| format!("{rank:04}")).zip(all).collect() };
        if head.inputs.is_empty() {
            return Ok(());
        }
        file.parent().map_or(Ok(()), std::fs::create_dir_all)?;
        files::write(file, Existing::Own, &head.encode().map_err(std::io::Error::other)?)
    }
}

/// The file of a target's head. `folder` is that of its system in a data directory.
pub fn head_file(folder: &Path, target: &str) -> PathBuf {
    folder.join("heads").join(format!("{target}.corpus"))
}

/// The inputs of a head; none if there is no such file.
pub fn read_head(file: &Path) -> Result<Vec<Vec<u8>>, Error> {
    Ok(if file.is_file() { Packed::read(file)?.inputs.into_values().collect() } else { Vec::new() })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn several_runs_of_a_rare_slot_lead_the_head_of_a_long_campaign() {
        let (mut ranking, folder) = (Ranking::default(), tempfile::tempdir().unwrap());
        let rare = [700_u32, 5_000, 9_000];
        for run in 0..10_000_u32 {
            ranking.offer(&run.to_le_bytes(), if rare.contains(&run) { &[1, 2, 9] } else { &[1, 2, 3] });
        }
        let file = head_file(folder.path(), "swarm");
        ranking.write(&file, vec![vec![7]]).unwrap();
        let head = read_head(&file).unwrap();
        assert_eq!((head.len(), &head[0]), (HEAD_MAX, &vec![7]));
        assert!(rare.iter().all(|run| head[..9].contains(&run.to_le_bytes().to_vec())), "{:?}", &head[..9]);
    }
}
