//! Writes what runs have used of a root as an archive, on which they take the same course.
//!
//! A file that was only looked up or listed keeps its name, its size and its time. Its content is left out. So is
//! that of a file with credentials, which the reader of the archive has to supply.

use std::io::{self, Write};
use std::os::unix::fs::FileExt;

use libc::{S_IFDIR, S_IFLNK};
use scenarios::described::Omission;
use tar::{Builder, EntryType, Header};

use super::archive::{NO_OWNER, NOT_READ, WITHHELD};
use super::{Metadata, Root, as_path, join};
use crate::secrets::{FileKind, Moment};

/// Only a packed root has this directory. It has a link for each program that was found in `PATH`.
pub(super) const PROGRAMS: &[u8] = b"/.vopr-programs";
/// A link whose target is the `PATH` of the machines.
pub(super) const SEARCH_PATH: &[u8] = b"/.vopr-programs/$PATH";

/// A file that a run has read.
pub(crate) struct Packed {
    pub path: Vec<u8>,
    pub size: u64,
    pub omission: Option<Omission>,
}

/// In the place of the content, a regular file may have the start of a comment that says why it has none.
fn append(
    archive: &mut Builder<impl Write>,
    path: &[u8],
    it: &Metadata,
    content: Result<&[u8], &str>,
) -> io::Result<()> {
    let mut header = Header::new_ustar();
    header.set_mode(it.mode & 0o7777);
    header.set_mtime(it.modified);
    let [user, group] = it.owner.unwrap_or_default();
    header.set_uid(user.into());
    header.set_gid(group.into());
    if it.owner.is_none() {
        header.set_username(NO_OWNER)?;
    }
    header.set_size(content.unwrap_or_default().len() as u64);
    match it.kind() {
        S_IFDIR => header.set_entry_type(EntryType::Directory),
        S_IFLNK => {
            // `Builder::append_link` would normalize the target.
            archive.append_pax_extensions([("linkpath", &it.target[..])])?;
            header.set_entry_type(EntryType::Symlink);
        }
        _ if let Err(why) = content => {
            archive.append_pax_extensions([("comment", format!("{why}{}", it.size).as_bytes())])?;
        }
        _ => {}
    }
    archive.append_data(&mut header, as_path(&path[1..]), content.unwrap_or_default())
}

impl Root {
    /// Returns the files that runs have read.
    pub(crate) fn pack(&self, into: impl Write) -> io::Result<Vec<Packed>> {
        let mut paths = self.used().paths.clone();
        for (directory, names) in &self.used().listed {
            for name in names {
                paths.entry(join(directory, name)).or_default();
            }
        }
        let mut archive = Builder::new(into);
        append(&mut archive, PROGRAMS, &Metadata::directory(0o755), Err(NOT_READ))?;
        for (name, path) in &self.used().programs {
            append(&mut archive, &join(PROGRAMS, name.as_bytes()), &Metadata::link(path.clone()), Err(NOT_READ))?;
        }
        if let Some(path) = &self.used().search_path {
            append(&mut archive, SEARCH_PATH, &Metadata::link(path.clone().into()), Err(NOT_READ))?;
        }
        let mut packed = Vec::new();
        for (path, is_read) in paths.into_iter().filter(|(path, _)| path != b"/" && path != SEARCH_PATH) {
            let Ok(metadata) = self.metadata(&path) else { continue };
            if is_read && metadata.kind() == libc::S_IFREG {
                let gone = |_| io::Error::other(format!("{} can no longer be read", path.escape_ascii()));
                let file = self.open(&path).map_err(gone)?;
                let omission = if let Some(why) = file.examine(&self.secrets, Moment::OutsideOfRuns).withheld {
                    append(&mut archive, &path, &metadata, Err(WITHHELD))?;
                    Some(Omission::File(why))
                } else {
                    let mut content = vec![0; metadata.size as usize];
                    file.file.read_exact_at(&mut content, 0)?;
                    let is_installed = FileKind::is_installed(&String::from_utf8_lossy(&path), metadata.mode);
                    let omission = if is_installed { None } else { self.secrets.blank(&mut content) };
                    append(&mut archive, &path, &metadata, Ok(&content))?;
                    omission
                };
                packed.push(Packed { path, size: metadata.size, omission });
            } else {
                append(&mut archive, &path, &metadata, Err(NOT_READ))?;
            }
        }
        archive.into_inner()?.flush().map(|()| packed)
    }
}
