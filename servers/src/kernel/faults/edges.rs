//! The edges of a program that was compiled with LLVM's sancov pass: a byte each, which its code sets when it takes the edge.

use crate::kernel::{Answer, Id, Machine, refused};

/// The number of the call with which the preloaded library passes on where they are.
pub(in crate::kernel) const ANNOUNCEMENT: i64 = 0x7670;
const EDGES_MAX: u64 = 16 << 20;
/// So many are compared at once.
const BLOCK: usize = 512;

/// Those of one executable file or library.
#[derive(Clone)]
pub(in crate::kernel) struct Flags {
    address: u64,
    /// What they were when they were last read.
    known: Vec<u8>,
}

impl Machine {
    pub(in crate::kernel) fn announce_edges(&mut self, address: u64, end: u64) -> Answer {
        let edges = &mut self.image().edges;
        if edges.iter().all(|flags| flags.address != address) {
            let count = end.saturating_sub(address);
            if count.saturating_add(edges.iter().map(|flags| flags.known.len() as u64).sum()) > EDGES_MAX {
                return refused(format!(" for more than {EDGES_MAX} edges"));
            }
            edges.push(Flags { address, known: vec![0; count as usize] });
        }
        Ok(0)
    }

    /// The numbers of the edges that a process has first taken since the last call.
    pub fn new_edges(&mut self, process: Id) -> Vec<u64> {
        let image = self.tasks.get(&process).and_then(|task| self.images.get_mut(&task.image));
        let (mut taken, Some(image)) = (Vec::new(), image) else { return Vec::new() };
        for (file, Flags { address, known }) in (0_u64..).zip(&mut image.edges) {
            let flags = image.space.process.read(*address, known.len()).unwrap_or_default();
            for (block, (flags, known)) in flags.chunks(BLOCK).zip(known.chunks_mut(BLOCK)).enumerate() {
                if flags != known {
                    let is_new = |index: &usize| flags[*index] != 0 && known[*index] == 0;
                    taken.extend(
                        (0..flags.len()).filter(is_new).map(|index| file << 32 | (block * BLOCK + index) as u64),
                    );
                    known.copy_from_slice(flags);
                }
            }
        }
        taken
    }
}
