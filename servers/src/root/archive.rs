//! A tar archive as a root. It is never unpacked, so none of its entries can name a real file.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom};
use std::os::fd::AsRawFd;
use std::os::unix::fs::FileExt;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError};

use tar::EntryType;

use super::{Metadata, OpenError, Owner, host_error, join, names_of};
use crate::process::file_in_memory;

/// The comment of a file whose content was left out. Its size follows.
pub(super) const NOT_READ: &str = "not read; bytes: ";
/// The same for a file that no report may have.
pub(super) const WITHHELD: &str = "withheld; bytes: ";
/// The name of the owner of a packed file that belongs to whoever starts the commands.
pub(super) const NO_OWNER: &str = "vopr-node";
/// The most bytes that the index of an archive may take.
const INDEX_BYTES_MAX: usize = 1 << 30;
/// The beginnings of files in the formats of gzip, xz, zstd and bzip2.
const COMPRESSED: [&[u8]; 4] = [b"\x1F\x8B", b"\xFD7zX", b"\x28\xB5\x2F\xFD", b"BZh"];

#[derive(Clone, Debug)]
struct ArchiveEntry {
    metadata: Metadata,
    /// Where its content begins, if the archive has that.
    position: Option<u64>,
    is_withheld: bool,
}

#[derive(Debug)]
pub(super) struct Archive {
    pub path: PathBuf,
    entries: BTreeMap<Vec<u8>, ArchiveEntry>,
    contents: Mutex<Contents>,
}

#[derive(Debug)]
struct Contents {
    archive: File,
    /// The files that were opened, by their positions. Only a file of its own can be mapped.
    in_memory: BTreeMap<u64, Arc<File>>,
}

/// The path of an entry, after those of the directories above it.
fn paths_to(name: &[u8]) -> io::Result<Vec<Vec<u8>>> {
    let mut paths = vec![b"/".to_vec()];
    for part in names_of(name).into_iter().filter(|part| part != b".") {
        if part == b".." || name.len() > libc::PATH_MAX as usize {
            let name = name.escape_ascii().to_string();
            return Err(io::Error::other(format!("the name {name:.200} has `..` or is too long")));
        }
        paths.push(join(&paths[paths.len() - 1], &part));
    }
    Ok(paths)
}

fn regular(entry: &mut tar::Entry<'_, &File>) -> io::Result<ArchiveEntry> {
    let notes: Vec<_> = entry.pax_extensions()?.into_iter().flatten().flatten().flat_map(|note| note.value()).collect();
    let size_after = |start| notes.iter().find_map(|note| note.strip_prefix(start)?.parse::<u64>().ok());
    let withheld = size_after(WITHHELD);
    let left_out = size_after(NOT_READ).or(withheld);
    let metadata = Metadata {
        mode: libc::S_IFREG | entry.header().mode()? & 0o7777,
        size: left_out.unwrap_or(entry.size()).min(i64::MAX as u64),
        modified: entry.header().mtime()?,
        ..Metadata::default()
    };
    Ok(ArchiveEntry {
        metadata,
        position: left_out.is_none().then(|| entry.raw_file_position()),
        is_withheld: withheld.is_some(),
    })
}

fn owner(header: &tar::Header) -> Option<Owner> {
    let ids = [header.uid().ok()?.try_into().ok()?, header.gid().ok()?.try_into().ok()?];
    (header.username_bytes() != Some(NO_OWNER.as_bytes())).then_some(ids)
}

fn index(file: &File) -> io::Result<BTreeMap<Vec<u8>, ArchiveEntry>> {
    let plain = |metadata| ArchiveEntry { metadata, position: None, is_withheld: false };
    let length = file.metadata()?.len();
    let mut entries = BTreeMap::<_, ArchiveEntry>::new();
    let mut bytes = 0;
    for entry in tar::Archive::new(file).entries_with_seek()? {
        let mut entry = entry?;
        let mut paths = paths_to(&entry.path_bytes())?;
        let target = entry.link_name_bytes().unwrap_or_default().into_owned();
        bytes += paths.iter().map(Vec::len).sum::<usize>() + size_of::<ArchiveEntry>();
        let Some(path) = paths.pop().filter(|_| !paths.is_empty()) else { continue };
        let wrong = |why| io::Error::other(format!("{} {why}", path.escape_ascii()));
        let mut found = match entry.header().entry_type() {
            EntryType::GNUSparse => return Err(wrong("is stored as a sparse file; leave out `--sparse`")),
            _ if entry.raw_file_position().saturating_add(entry.size()) > length => return Err(wrong("is cut off")),
            _ if bytes > INDEX_BYTES_MAX => return Err(wrong("is one of too many entries")),
            EntryType::Regular | EntryType::Continuous => regular(&mut entry)?,
            EntryType::Directory => plain(Metadata::directory(entry.header().mode().unwrap_or(0o755))),
            EntryType::Symlink => plain(Metadata::link(target)),
            EntryType::Link => {
                let linked = paths_to(&target)?.pop().and_then(|target| entries.get(&target).cloned());
                linked.ok_or_else(|| wrong("is a hard link to no earlier entry"))?
            }
            // No root shows its devices and pipes.
            _ => continue,
        };
        found.metadata.owner = owner(entry.header());
        bytes += found.metadata.target.len();
        for directory in paths {
            entries.entry(directory).or_insert_with(|| plain(Metadata::directory(0o755)));
        }
        entries.insert(path, found);
    }
    Ok(entries)
}

impl Archive {
    /// The error completes a sentence that begins with the archive's name.
    pub(super) fn read(path: PathBuf) -> Result<Archive, String> {
        if !path.is_file() {
            return Err("is neither a folder nor a file".into());
        }
        let archive = File::open(&path).map_err(|error| format!("cannot be read: {error}"))?;
        let mut start = [0; 4];
        if archive.read_exact_at(&mut start, 0).is_ok() && COMPRESSED.iter().any(|it| start.starts_with(it)) {
            return Err("is compressed; decompress it first".into());
        }
        let unusable = |error: io::Error| {
            format!("is no usable tar archive: {:.300}", error.to_string().escape_debug().to_string())
        };
        let entries = index(&archive).map_err(unusable)?;
        let has = |name: &str| entries.contains_key(name.as_bytes());
        if entries.is_empty() {
            return Err("is empty".into());
        } else if has("/oci-layout") || has("/manifest.json") && has("/repositories") {
            return Err("has the layers of an image; use `docker export` instead of `docker save`".into());
        }
        Ok(Archive { path, entries, contents: Mutex::new(Contents { archive, in_memory: BTreeMap::new() }) })
    }

    pub(super) fn metadata(&self, path: &[u8]) -> Option<Metadata> {
        self.entries.get(path).map(|entry| entry.metadata.clone())
    }

    pub(super) fn withholds(&self, path: &[u8]) -> bool {
        self.entries.get(path).is_some_and(|entry| entry.is_withheld)
    }

    pub(super) fn list(&self, path: &[u8]) -> BTreeSet<Vec<u8>> {
        let prefix = join(path, b"");
        let below = self.entries.range(prefix.clone()..).map_while(|(path, _)| path.strip_prefix(&prefix[..]));
        below.filter(|name| !name.is_empty() && !name.contains(&b'/')).map(<[u8]>::to_vec).collect()
    }

    /// A regular file, with the name that Linux gives it.
    pub(super) fn open(&self, path: &[u8]) -> Result<(Arc<File>, PathBuf), OpenError> {
        let Some(&ArchiveEntry { position: Some(position), ref metadata, .. }) = self.entries.get(path) else {
            return Err(OpenError::NotPacked);
        };
        let Contents { archive, in_memory } = &mut *self.contents.lock().unwrap_or_else(PoisonError::into_inner);
        let mut open = || {
            if let std::collections::btree_map::Entry::Vacant(place) = in_memory.entry(position) {
                let mut file = file_in_memory(&format!("vopr-root-{position}"), &[])?;
                archive.seek(SeekFrom::Start(position))?;
                io::copy(&mut archive.take(metadata.size), &mut file)?;
                place.insert(file.into());
            }
            let file = in_memory[&position].clone();
            std::fs::read_link(format!("/proc/self/fd/{}", file.as_raw_fd())).map(|name| (file, name))
        };
        open().map_err(|error| OpenError::Failed(host_error(&error)))
    }
}
