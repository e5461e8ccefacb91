//! A copy of a whole machine, with its processes. The copy behaves exactly as the original would have.

use std::collections::BTreeMap;
use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt;
use std::sync::Arc;

use rustix::fs::{SeekFrom, seek};

use crate::kernel::mem::mapping::Mirror;
use crate::kernel::mem::segments::Segment;
use crate::kernel::{Image, Machine};
use crate::process::{Object, file_in_memory};

/// Copies a file in memory. Most of a large one is a hole, which stays a hole.
fn copy_file(file: &File) -> io::Result<File> {
    let (copy, mut next) = (file_in_memory("vopr-copy", &[])?, 0);
    copy.set_len(file.metadata()?.len())?;
    while let Ok(start) = seek(file, SeekFrom::Data(next)) {
        next = seek(file, SeekFrom::Hole(start))?.min(start + (1 << 20));
        let mut bytes = vec![0; (next - start) as usize];
        file.read_exact_at(&mut bytes, start)?;
        copy.write_all_at(&bytes, start)?;
    }
    Ok(copy)
}

/// The copies of a machine's shared memory, by their numbers.
#[derive(Default)]
struct SharedMemory(BTreeMap<u64, Arc<File>>);

impl SharedMemory {
    fn copy(&mut self, object: &Object) -> io::Result<Object> {
        let Object::Memory(number, file) = object else { return Ok(object.clone()) };
        let copy = self.0.get(number).cloned().map_or_else(|| copy_file(file).map(Arc::new), Ok)?;
        self.0.insert(*number, copy.clone());
        Ok(Object::Memory(*number, copy))
    }
}

impl Image {
    pub(in crate::kernel) fn fork(&self) -> Result<Image, String> {
        let (threads, edges, breakpoints) = (self.threads.clone(), self.edges.clone(), self.breakpoints.clone());
        let (points, tracing) = (self.points.clone(), self.tracing.clone());
        Ok(Image { space: self.space.fork()?, threads, edges, breakpoints, points, tracing })
    }
}

impl Machine {
    /// The most memory that a copy keeps in use. It is less while the copy and the original share pages.
    pub(crate) fn bytes(&self) -> usize {
        self.resident_bytes() as usize + self.stored
    }

    /// Copies the machine. Nothing that one of the two does later shows in the other.
    ///
    /// # Errors
    /// The host has no room for more processes or memory.
    pub fn snapshot(&self) -> Result<Machine, String> {
        let cannot = |error: io::Error| format!("the memory of a node cannot be copied: {error}");
        let (mut shared, mut mirrors, mut images) = (SharedMemory::default(), BTreeMap::new(), BTreeMap::new());
        for (inode, Mirror { file, is_writable }) in &self.mirrors {
            mirrors.insert(*inode, Mirror { file: copy_file(file).map_err(cannot)?, is_writable: *is_writable });
        }
        for (key, image) in &self.images {
            // After `fork`, both processes still map the same files and the same shared memory.
            let mut copy = image.fork()?;
            let file_of = |inode: u64| mirrors.get(&inode).map(|mirror: &Mirror| &mirror.file);
            copy.space.replace_objects(|object| shared.copy(object), file_of).map_err(cannot)?;
            images.insert(*key, copy);
        }
        let mut segments = self.segments.clone();
        for Segment { object, .. } in segments.values_mut() {
            *object = shared.copy(object).map_err(cannot)?;
        }
        Ok(Machine {
            images,
            mirrors,
            segments,
            commands: self.commands.clone(),
            tasks: self.tasks.clone(),
            changes: self.changes.clone(),
            pending: self.pending.clone(),
            signal_readers: self.signal_readers.clone(),
            missing: self.missing.clone(),
            threads: self.threads.clone(),
            opens: self.opens.clone(),
            pipes: self.pipes.clone(),
            files: self.files.clone(),
            has_seen_disk: self.has_seen_disk.clone(),
            pace: self.pace.clone(),
            effort: self.effort.clone(),
            holding: self.holding.clone(),
            preemption: self.preemption.clone(),
            races: self.races.clone(),
            long_timers: self.long_timers.clone(),
            sites: self.sites.clone(),
            entries: self.entries.clone(),
            exact: self.exact.clone(),
            root: self.root.clone(),
            settings: self.settings.clone(),
            signal_owners: self.signal_owners.clone(),
            host_names: self.host_names.clone(),
            host_files: self.host_files.clone(),
            locks: self.locks.clone(),
            aio: self.aio.clone(),
            network: self.network.clone(),
            steps: self.steps.clone(),
            effects: self.effects.clone(),
            ..*self
        })
    }
}
