//! Reading a file of the root, and copying it to the disk before its first change.

use std::os::unix::fs::FileExt;

use libc::S_IFREG;
use rustix::io::Errno;

use super::paths::{Place, join};
use crate::kernel::{Answer, Kind, Machine, refused};
use crate::model::files::{Attributes, Inode, ROOT};
use crate::root::{OpenError, RootFile, host_error};

impl Machine {
    pub(in crate::kernel) fn open_in_root(&mut self, origin: &[u8]) -> Answer<RootFile> {
        match self.root.open(origin) {
            Ok(file) => {
                self.host_files.insert(file.real.clone(), origin.into());
                Ok(file)
            }
            Err(OpenError::Failed(error)) => Err(error.into()),
            Err(OpenError::NotPacked) => {
                refused(format!(" (the packed root lacks the content of {})", origin.escape_ascii()))
            }
            Err(OpenError::NotSupplied) => refused(format!(
                " (the report has left out {}; its README says where to put it)",
                origin.escape_ascii()
            )),
        }
    }

    /// Brings a place to the disk, with the directories above it. No program can tell, and no fault can come in between.
    pub(in crate::kernel) fn copy_up(&mut self, place: Place) -> Answer<Place> {
        let Place::Host { names, origin } = place else { return Ok(place) };
        // Python would write this cache anew on each machine, and not start again once a power failure has torn it.
        if names.iter().any(|name| name == b"__pycache__") && self.root.metadata(&origin).is_err() {
            return Err(Errno::ROFS.into());
        }
        self.has_seen_disk.set(true);
        let mut directory = ROOT;
        for depth in 1..=names.len() {
            directory = match self.files.in_root(&names[..depth]) {
                Some(origin) if self.root.metadata(&origin).is_err() => break,
                Some(origin) => self.copy_one(directory, &names[..depth], &origin)?,
                None => self.files.find(&names[..depth])?,
            };
        }
        Ok(Place::Disk(names))
    }

    fn copy_one(&mut self, directory: Inode, names: &[Vec<u8>], origin: &[u8]) -> Answer<Inode> {
        let it = self.root.metadata(origin)?;
        let mut bytes = Vec::new();
        if it.kind() == S_IFREG {
            self.reserve(it.size as usize)?;
            bytes.resize(it.size as usize, 0);
            self.open_in_root(origin)?.file.read_exact_at(&mut bytes, 0).map_err(|error| host_error(&error))?;
        }
        let time = i128::from(it.modified) * 1_000_000_000;
        let attributes = Attributes {
            mode: it.mode,
            owner: it.owner,
            accessed: time,
            modified: time,
            changed: time,
            target: it.target,
            is_in_memory: false,
            origin: Some(origin.into()),
        };
        let copy = self.files.adopt((directory, names[names.len() - 1].clone()), attributes, &bytes);
        // What is open already has to see the changes, and to sync them.
        let own_path = join(names);
        for open in self.opens.values_mut() {
            match &mut open.kind {
                Kind::Host(file) if file.path == origin => open.kind = Kind::File(copy),
                Kind::Directory { path, inode: inode @ None, .. } if *path == own_path => *inode = Some(copy),
                _ => {}
            }
        }
        Ok(copy)
    }

    /// The names of the root that a directory of the disk still shows.
    pub(in crate::kernel) fn names_in_root(&self, directory: Inode) -> Vec<Vec<u8>> {
        let origin = self.files.attributes(directory).origin.iter().filter(|_| self.files.is_directory(directory));
        origin
            .flat_map(|origin| self.root.list(origin))
            .filter(|name| !self.files.covers(&(directory, name.clone())))
            .collect()
    }
}
