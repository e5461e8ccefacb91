//! The files that a machine starts with: those of the host, of a folder or of an archive. Nothing here changes a real file.
//!
//! Paths are those that programs see. They are absolute and, except for [`Root::resolve`], lead through no symbolic link.

mod accounts;
mod archive;
mod pack;
mod programs;
mod search_path;

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsStr;
use std::fs::File;
use std::os::unix::ffi::{OsStrExt, OsStringExt};
use std::os::unix::fs::{FileExt, MetadataExt};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

pub(crate) use accounts::Account;
use archive::Archive;
use libc::{S_IFDIR, S_IFLNK, S_IFMT, S_IFREG};
pub(crate) use pack::Packed;
use rustix::io::Errno;

use crate::secrets::{EXAMINED_MAX, FileKind, Moment, Secrets};

/// Where programs see the folder of the cluster file. The folders above it stand for its parents, so that `..` works.
pub(crate) const HERE: &str = "/vopr-host/_/_/_/_/here";
/// How many parents that are.
pub(crate) const PARENTS: usize = 5;
/// The most symbolic links in one path.
pub(crate) const LINKS_MAX: u32 = 40;
/// Other programs of the host change these folders all the time, so their entries are not listed. Every root has them.
const SHARED: [&[u8]; 4] = [b"/run", b"/run/lock", b"/tmp", b"/var/tmp"];

/// The ids of a user and of a group.
pub(crate) type Owner = [u32; 2];

/// What a program can learn of a file without reading it.
#[derive(Clone, Debug, Default)]
pub(crate) struct Metadata {
    /// The type and the permissions.
    pub mode: u32,
    pub size: u64,
    /// In seconds. Python compares it with the time in its compiled files.
    pub modified: u64,
    /// Where a symbolic link leads.
    pub target: Vec<u8>,
    /// `None` stands for the user as whom the commands of a machine start.
    pub owner: Option<Owner>,
}

impl Metadata {
    /// The real size and time of a directory would depend on the host's file system.
    fn directory(mode: u32) -> Metadata {
        Metadata { mode: S_IFDIR | mode & 0o7777, size: 4096, ..Metadata::default() }
    }

    fn link(target: Vec<u8>) -> Metadata {
        Metadata { mode: S_IFLNK | 0o777, size: target.len() as u64, modified: 0, target, owner: None }
    }

    /// `S_IFDIR`, `S_IFLNK` or `S_IFREG`.
    pub(crate) fn kind(&self) -> u32 {
        self.mode & S_IFMT
    }
}

/// A regular file that is open for reading. It may be shared, so its position means nothing.
pub(crate) struct RootFile {
    pub file: Arc<File>,
    pub path: Vec<u8>,
    pub metadata: Metadata,
    /// Its name in the real `/proc/PID/maps`.
    pub real: PathBuf,
}

impl RootFile {
    /// Learns its credentials, and returns what kind of file it is.
    pub(crate) fn examine(&self, secrets: &Secrets, moment: Moment) -> FileKind {
        let path = String::from_utf8_lossy(&self.path);
        if FileKind::is_installed(&path, self.metadata.mode) {
            return FileKind::default();
        }
        let start = self.start();
        let kind = FileKind::of(&path, self.metadata.mode, &start);
        secrets.learn_file(kind, &path, &start, moment);
        kind
    }

    /// The bytes that are searched for credentials.
    pub(crate) fn start(&self) -> Vec<u8> {
        let mut start = vec![0; EXAMINED_MAX.min(self.metadata.size as usize)];
        let length = self.file.read_at(&mut start, 0).unwrap_or(0);
        start.truncate(length);
        start
    }
}

pub(crate) enum OpenError {
    Failed(Errno),
    /// The root was packed for a run that did not read this file.
    NotPacked,
    /// A report has left it out of its packed root, and its reader has not supplied it.
    NotSupplied,
}

#[derive(Clone, Debug)]
enum Base {
    Folder(PathBuf),
    Archive(Arc<Archive>),
}

/// What was asked of a root. No run depends on it.
#[derive(Debug, Default)]
struct Used {
    /// Each path that was looked up, with whether it was read.
    paths: BTreeMap<Vec<u8>, bool>,
    /// The names that each listed directory had.
    listed: BTreeMap<Vec<u8>, BTreeSet<Vec<u8>>>,
    /// The programs that were looked up by name.
    programs: BTreeMap<String, Vec<u8>>,
    search_path: Option<String>,
}

#[derive(Debug)]
pub(crate) struct Root {
    base: Base,
    /// The real folder of the cluster file. A packed root has its own copy instead.
    here: Option<PathBuf>,
    /// For a packed root: the host, on which its reader supplies the files that the report has left out.
    supplier: Option<Arc<Root>>,
    /// Those of the whole cluster. Each file that is opened adds to them.
    pub secrets: Arc<Secrets>,
    used: Mutex<Used>,
}

pub(crate) fn join(directory: &[u8], name: &[u8]) -> Vec<u8> {
    [directory.strip_suffix(b"/").unwrap_or(directory), b"/", name].concat()
}

pub(crate) fn names_of(path: &[u8]) -> Vec<Vec<u8>> {
    path.split(|byte| *byte == b'/').filter(|name| !name.is_empty()).map(<[u8]>::to_vec).collect()
}

fn as_path(path: &[u8]) -> &Path {
    Path::new(OsStr::from_bytes(path))
}

pub(crate) fn host_error(error: &std::io::Error) -> Errno {
    Errno::from_io_error(error).unwrap_or(Errno::IO)
}

impl Root {
    /// The files of the host, with the folder of a cluster file if there is one.
    pub(crate) fn of_host(here: Option<&Path>) -> Root {
        let here = here.map(|here| here.canonicalize().unwrap_or_else(|_| here.into()));
        Root { base: Base::Folder("/".into()), here, supplier: None, secrets: Arc::default(), used: Mutex::default() }
    }

    /// The files of a folder or of a tar archive, whose path is relative to `here`.
    pub(crate) fn of(path: &str, here: &Path) -> Result<Root, String> {
        let wrong = |why: String| format!("the root {path} {why}");
        let real = here.join(path).canonicalize().map_err(|error| wrong(format!("cannot be read: {error}")))?;
        if real.is_dir() {
            return Ok(Root { base: Base::Folder(real), ..Root::of_host(Some(here)) });
        }
        let archive = Archive::read(real).map_err(wrong)?;
        let is_packed = archive.metadata(pack::PROGRAMS).is_some();
        let (base, host) = (Base::Archive(archive.into()), Root::of_host(Some(here)));
        Ok(if is_packed {
            Root { base, supplier: Some(host.into()), ..Root::of_host(None) }
        } else {
            Root { base, ..host }
        })
    }

    pub(crate) fn with_secrets(self, secrets: &Arc<Secrets>) -> Root {
        Root { secrets: secrets.clone(), ..self }
    }

    fn is_host(&self) -> bool {
        matches!(&self.base, Base::Folder(folder) if folder == Path::new("/"))
    }

    pub(crate) fn archive(&self) -> Option<&Path> {
        if let Base::Archive(archive) = &self.base { Some(&archive.path) } else { None }
    }

    fn used(&self) -> MutexGuard<'_, Used> {
        self.used.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn note(&self, path: &[u8], is_read: bool) {
        *self.used().paths.entry(path.into()).or_default() |= is_read;
    }

    /// Calls `work` with an equal root. Also returns the paths that it has looked up there.
    pub(crate) fn watch<T>(&self, work: impl FnOnce(Arc<Root>) -> T) -> (T, Vec<Vec<u8>>) {
        let own = Arc::new(Root {
            base: self.base.clone(),
            here: self.here.clone(),
            supplier: self.supplier.clone(),
            secrets: self.secrets.clone(),
            used: Mutex::default(),
        });
        let result = work(own.clone());
        let Used { paths, listed, .. } = std::mem::take(&mut *own.used());
        self.used().listed.extend(listed);
        for (path, is_read) in &paths {
            self.note(path, *is_read);
        }
        (result, paths.into_keys().collect())
    }

    /// Where the host has a path. `None` if it is in an archive, or is hidden.
    fn real(&self, path: &[u8]) -> Option<PathBuf> {
        let path = as_path(path);
        if let Some(here) = &self.here {
            let mut folders = Path::new(HERE).ancestors().take(PARENTS + 1).enumerate();
            if let Some((up, rest)) = folders.find_map(|(up, it)| Some((up, path.strip_prefix(it).ok()?))) {
                let folder = here.ancestors().nth(up).unwrap_or(Path::new("/"));
                let is_hidden =
                    folder.parent().is_none() && ["proc", "sys", "dev"].iter().any(|it| rest.starts_with(it));
                return (!is_hidden).then(|| folder.iter().chain(rest).collect());
            }
        }
        let Base::Folder(folder) = &self.base else { return None };
        Some(folder.join(path.strip_prefix("/").ok()?))
    }

    /// The real file that holds the regular file at a path, which may have links. That may be the archive.
    pub(crate) fn holder_of(&self, path: &[u8]) -> Option<PathBuf> {
        let (resolved, _) = self.resolve(path).filter(|(_, it)| it.kind() == S_IFREG)?;
        self.real(if self.is_host() { path } else { &resolved }).or_else(|| self.archive().map(Into::into))
    }

    /// Sockets, pipes and devices do not exist, and neither does what the real user cannot look up.
    pub(crate) fn metadata(&self, path: &[u8]) -> Result<Metadata, Errno> {
        self.note(path, false);
        let found = match (self.real(path), &self.base) {
            // A run must not depend on where the project is, or on who has checked it out.
            (Some(_), _) if self.here.is_some() && Path::new(HERE).starts_with(as_path(path)) => {
                Some(Metadata::directory(0o755))
            }
            (Some(real), _) if path.starts_with(b"/vopr-host/") => {
                of_real(&real).map(|it| Metadata { owner: None, ..it })
            }
            (Some(real), _) => of_real(&real),
            (None, Base::Archive(archive)) => match self.supplier_of(path) {
                Some(host) => host.metadata(path).ok().or_else(|| archive.metadata(path)),
                None => archive.metadata(path),
            },
            (None, Base::Folder(_)) => None,
        };
        let usual = || match path {
            b"/var" | b"/run" => Some(0o755),
            _ => SHARED.contains(&path).then_some(0o1777),
        };
        found.or_else(|| usual().map(Metadata::directory)).ok_or(Errno::NOENT)
    }

    pub(crate) fn open(&self, path: &[u8]) -> Result<RootFile, OpenError> {
        let metadata = self.metadata(path).map_err(OpenError::Failed)?;
        let (file, real) = match (self.real(path), &self.base) {
            (Some(real), _) if metadata.kind() == S_IFREG => {
                (File::open(&real).map_err(|error| OpenError::Failed(host_error(&error)))?.into(), real)
            }
            (None, Base::Archive(archive)) if metadata.kind() == S_IFREG => match self.supplier_of(path) {
                Some(host) => host.open(path).map(|it| (it.file, it.real)).map_err(|_| OpenError::NotSupplied)?,
                None => archive.open(path)?,
            },
            _ => return Err(OpenError::Failed(Errno::ACCESS)),
        };
        let file = RootFile { file, path: path.into(), metadata, real };
        if self.used().paths.insert(path.into(), true) != Some(true) {
            file.examine(&self.secrets, Moment::InRun);
        }
        Ok(file)
    }

    /// The host, if this is the path of a file that a report has left out of its packed root.
    fn supplier_of(&self, path: &[u8]) -> Option<&Root> {
        self.supplier.as_deref().filter(|_| matches!(&self.base, Base::Archive(archive) if archive.withholds(path)))
    }

    /// The names in a directory.
    pub(crate) fn list(&self, path: &[u8]) -> BTreeSet<Vec<u8>> {
        let is_stored = |kind: std::fs::FileType| kind.is_dir() || kind.is_file() || kind.is_symlink();
        let mut names = match (self.real(path), &self.base) {
            (Some(real), _) => {
                let entries = real.read_dir().into_iter().flatten().flatten();
                entries.filter(|it| it.file_type().is_ok_and(is_stored)).map(|it| it.file_name().into_vec()).collect()
            }
            (None, Base::Archive(archive)) => archive.list(path),
            (None, Base::Folder(_)) => BTreeSet::new(),
        };
        if let Ok(rest) = Path::new(HERE).strip_prefix(as_path(path))
            && self.here.is_some()
        {
            names.extend(rest.iter().next().map(|name| name.as_bytes().into()));
        }
        names.retain(|name| !SHARED.contains(&path) && join(path, name) != pack::PROGRAMS);
        self.used().listed.entry(path.into()).or_insert_with(|| names.clone());
        names
    }

    /// Follows the links of a path, as a machine would that has changed nothing.
    fn resolve(&self, path: &[u8]) -> Option<(Vec<u8>, Metadata)> {
        let mut rest: Vec<_> = names_of(path).into_iter().rev().collect();
        let mut done = PathBuf::from("/");
        let mut links = 0;
        while let Some(name) = rest.pop() {
            match &name[..] {
                b"." => {}
                b".." => drop(done.pop()),
                name => done.push(as_path(name)),
            }
            let Metadata { target, .. } = self.metadata(done.as_os_str().as_bytes()).ok()?;
            if !target.is_empty() {
                links = Some(links + 1).filter(|links| *links <= LINKS_MAX)?;
                done = if target.starts_with(b"/") { "/".into() } else { done.parent()?.into() };
                rest.extend(names_of(&target).into_iter().rev());
            }
        }
        let path = done.into_os_string().into_vec();
        self.metadata(&path).ok().map(|metadata| (path, metadata))
    }
}

fn of_real(path: &Path) -> Option<Metadata> {
    let it = path.symlink_metadata().ok()?;
    let found = match it.mode() & S_IFMT {
        S_IFDIR => Metadata::directory(it.mode()),
        S_IFLNK => Metadata::link(path.read_link().ok()?.into_os_string().into_vec()),
        S_IFREG => {
            Metadata { mode: it.mode(), size: it.size(), modified: it.mtime().max(0) as u64, ..Metadata::default() }
        }
        _ => return None,
    };
    let is_own = it.uid() != 0 && it.uid() == rustix::process::geteuid().as_raw();
    Some(Metadata { owner: (!is_own).then(|| [it.uid(), it.gid()]), ..found })
}
