//! The shared memory of System V. A segment outlives its processes, but not a restart of its machine.

use libc::{IPC_CREAT, IPC_EXCL, IPC_PRIVATE, MAP_FIXED_NOREPLACE, MAP_SHARED, PROT_READ, PROT_WRITE, SHM_RDONLY};
use rustix::io::Errno;

use crate::kernel::operands::{Address, Flags};
use crate::kernel::{Answer, Id, Machine};
use crate::process::{Object, Request, Source};

/// The most segments of a machine.
const SEGMENTS_MAX: usize = 256;

#[derive(Clone)]
pub(in crate::kernel) struct Segment {
    /// `IPC_PRIVATE` if no process can find it.
    key: i32,
    mode: i32,
    length: u64,
    creator: Id,
    owner: crate::root::Owner,
    pub object: Object,
    /// A removed segment stays while it is attached.
    is_removed: bool,
}

impl Segment {
    fn is_in(&self, source: Option<&Source>) -> bool {
        matches!((&self.object, source), (Object::Memory(own, _), Some(Source { object: Object::Memory(number, _), .. })) if own == number)
    }
}

impl Machine {
    fn attachments(&self, segment: &Segment) -> usize {
        let regions = self.images.values().flat_map(|image| image.space.regions());
        regions.filter(|(_, source)| segment.is_in(*source) && source.is_some_and(|it| it.offset == 0)).count()
    }

    fn forget_removed_segments(&mut self) {
        let mut segments = std::mem::take(&mut self.segments);
        segments.retain(|_, segment| !segment.is_removed || self.attachments(segment) > 0);
        self.segments = segments;
    }

    fn segment(&mut self, id: i32) -> Answer<Segment> {
        self.forget_removed_segments();
        Ok(self.segments.get(&id).ok_or(Errno::INVAL)?.clone())
    }

    pub(in crate::kernel) fn shmget(&mut self, key: i32, length: u64, flags: i32) -> Answer {
        self.forget_removed_segments();
        match self.segments.iter().find(|(_, segment)| key != IPC_PRIVATE && segment.key == key) {
            Some(_) if flags & (IPC_CREAT | IPC_EXCL) == IPC_CREAT | IPC_EXCL => Err(Errno::EXIST.into()),
            Some((id, segment)) if length <= segment.length => Ok((*id).into()),
            None if key != IPC_PRIVATE && flags & IPC_CREAT == 0 => Err(Errno::NOENT.into()),
            None if flags & libc::SHM_HUGETLB != 0 => Err(Errno::NOMEM.into()),
            None if self.segments.len() >= SEGMENTS_MAX => Err(Errno::NOSPC.into()),
            None if length > 0 => {
                let (object, creator) = (self.new_shared_memory(length)?, self.thread().process);
                let id = self.last_object as i32;
                let owner = [self.credentials().user.effective, self.credentials().group.effective];
                self.segments.insert(
                    id,
                    Segment { key, mode: flags & 0o777, length, creator, owner, object, is_removed: false },
                );
                Ok(id.into())
            }
            _ => Err(Errno::INVAL.into()),
        }
    }

    pub(in crate::kernel) fn shmat(&mut self, id: i32, address: Address, flags: Flags<SHM_RDONLY>) -> Answer {
        let Segment { length, object, .. } = self.segment(id)?;
        let protection = if flags.has(SHM_RDONLY) { PROT_READ } else { PROT_READ | PROT_WRITE };
        let flags = if address == 0 { MAP_SHARED } else { MAP_SHARED | MAP_FIXED_NOREPLACE };
        self.map_shared_memory(Request { address, length, protection, flags, offset: 0 }, &object)
    }

    pub(in crate::kernel) fn shmdt(&mut self, address: Address) -> Answer {
        let source = self.image().space.source_at(address).filter(|source| source.offset == 0);
        let length = self.segments.values().find(|segment| segment.is_in(source.as_ref())).ok_or(Errno::INVAL)?.length;
        self.munmap(address, length)
    }

    pub(in crate::kernel) fn shmctl(&mut self, id: i32, command: i32, into: Address) -> Answer {
        let segment = self.segment(id)?;
        match command {
            libc::IPC_RMID => {
                self.segments.insert(id, Segment { key: IPC_PRIVATE, is_removed: true, ..segment });
                Ok(0)
            }
            libc::IPC_STAT => {
                let pair = |low: u32, high: u32| u64::from(low) | u64::from(high) << 32;
                let [user, group] = segment.owner;
                let owners =
                    [pair(segment.key as u32, user), pair(group, user), pair(group, segment.mode as u32), 0, 0, 0];
                let state = [segment.length, 0, 0, 0, segment.creator.into(), self.attachments(&segment) as u64, 0, 0];
                self.report(into, &[&owners[..], &state].concat())
            }
            _ => self.lacks(&format!("`shmctl` with command {command}"), Errno::INVAL, "EINVAL"),
        }
    }
}
