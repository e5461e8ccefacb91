//! The executable file of a process. Its functions are read only when a run needs them, and once in a process.

use std::collections::BTreeMap;
use std::fs::{File, Metadata};
use std::os::fd::AsRawFd;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use super::bodies::Bodies;
use super::sections;
use super::table::Table;
use crate::root::HERE;

/// Interpreters, shells, and the tools that a script runs before it starts a server. Their functions are not the server's.
#[rustfmt::skip]
const FOREIGN: &[&str] = &[
    "bb", "beam.smp", "bun", "deno", "dotnet", "epmd", "erl_child_setup", "erlexec", "escript", "inet_gethost", "java",
    "jspawnhelper", "lua", "luajit", "mono", "mono-sgen", "node", "nodejs", "perl", "php", "pypy", "python", "ruby", "tclsh",
    "ash", "bash", "busybox", "dash", "fish", "ksh", "mksh", "sh", "zsh",
    "awk", "basename", "cat", "chmod", "chown", "coreutils", "cp", "curl", "cut", "date", "dd", "dirname", "echo", "env", "expr",
    "find", "flock", "gawk", "getconf", "getopt", "grep", "head", "hostname", "id", "ln", "ls", "mawk", "mkdir", "mktemp", "mv",
    "nice", "nohup", "nproc", "printf", "readlink", "realpath", "rm", "rmdir", "sed", "seq", "setsid", "sleep", "sort", "stat",
    "stdbuf", "sync", "tail", "tar", "tee", "test", "timeout", "touch", "tr", "true", "uname", "wc", "which", "xargs",
];

/// Parts of the paths of the libraries in which no thread is held: runtimes, allocators, and those that only compute.
/// Those for cryptography also check their own code, and have data within it.
#[rustfmt::skip]
const BASIC: &[&str] = &[
    "/ld-", "/libc.", "/libc-", "/libm.", "/libm-", "/libpthread", "/libdl", "/librt.", "/libutil", "/libresolv", "/libnss",
    "/libgcc", "/libstdc++", "/libc++", "san.so", "/libffi", "malloc", "/gconv/", "/lib-dynload/", "/libjvm", "/libjli",
    "/libjava", "/libjimage", "/libnode", "/libruby", "/libperl", "/libcoreclr", "/libclrjit", "/libLLVM", "/libz3", "/libicu",
    "/libz.", "/libzstd", "/liblz", "/libbz2", "/libbrotli", "/libpcre", "/libselinux", "blas", "crypt", "/libssl", "/fips.",
    "/libgnutls", "/libnettle", "/libhogweed", "/libgmp", "/libsodium", "/libfreebl", "preload",
];

type Version = [u64; 5];

/// A file of the root, as it was when a process executed it.
#[derive(Clone, Debug)]
pub(crate) struct Executable {
    path: PathBuf,
    file: Arc<File>,
    version: Version,
}

fn version_of(file: &Metadata) -> Version {
    [file.dev(), file.ino(), file.len(), file.mtime() as u64, file.mtime_nsec() as u64]
}

fn is_foreign(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    FOREIGN.contains(&name.trim_end_matches(|it: char| it.is_ascii_digit() || it == '.' || it == '-'))
}

/// A path near `{here}` exists only in the simulation, so it is shown relative to the cluster file.
fn as_written(path: &Path) -> PathBuf {
    let folders = Path::new(HERE).ancestors().filter(|folder| folder.parent().is_some());
    let relative = |(up, folder)| {
        let start = if up == 0 { "./".into() } else { "../".repeat(up) };
        Some(Path::new(&start).join(path.strip_prefix(folder).ok()?))
    };
    folders.enumerate().find_map(relative).unwrap_or(path.into())
}

impl Executable {
    /// `None` if the functions of this program are no sites.
    pub(crate) fn of(path: &Path, file: &File) -> Option<Executable> {
        let version = version_of(&file.metadata().ok()?);
        let file = (!is_foreign(path)).then(|| file.try_clone().ok())??.into();
        Some(Executable { path: path.into(), file, version })
    }

    /// The same for a program or a library in whose code threads can be held.
    pub(crate) fn with_points(path: &[u8], file: impl FnOnce() -> Option<Arc<File>>) -> Option<Executable> {
        let text = String::from_utf8_lossy(path);
        let path = Path::new(&*text);
        let name = path.file_name()?.to_str()?;
        let has = |part: &&str| if part.starts_with('/') { text.contains(part) } else { name.contains(part) };
        let is_left_out =
            if name.contains(".so") { BASIC.iter().any(has) } else { is_foreign(path) && !name.starts_with("python") };
        let file = (!is_left_out).then(file)??;
        Some(Executable { path: path.into(), version: version_of(&file.metadata().ok()?), file })
    }

    pub(crate) fn name(&self) -> String {
        self.path.file_name().unwrap_or_default().to_string_lossy().into()
    }

    /// Its functions with their points. It has none if it cannot be read.
    pub(crate) fn bodies(&self) -> Arc<Bodies> {
        static ALL: Mutex<BTreeMap<(Version, String), Arc<Bodies>>> = Mutex::new(BTreeMap::new());
        let read = || {
            // Reading seeks, and others share the position of the file.
            let file = File::open(format!("/proc/self/fd/{}", self.file.as_raw_fd())).ok()?;
            (version_of(&file.metadata().ok()?) == self.version).then(|| Bodies::read(file, &self.name()))?
        };
        let mut all = ALL.lock().unwrap_or_else(PoisonError::into_inner);
        all.entry((self.version, self.name())).or_insert_with(|| read().unwrap_or_default().into()).clone()
    }

    /// Its functions. If it cannot be read, the table is empty and says why.
    pub(crate) fn table(&self) -> Arc<Table> {
        static TABLES: Mutex<BTreeMap<Version, Arc<Table>>> = Mutex::new(BTreeMap::new());
        let mut tables = TABLES.lock().unwrap_or_else(PoisonError::into_inner);
        tables.entry(self.version).or_insert_with(|| Arc::new(Table::new(&as_written(&self.path), self.read()))).clone()
    }

    fn read(&self) -> Result<sections::Code, String> {
        let file = self.file.try_clone().map_err(|error| format!("it cannot be opened: {error}"))?;
        // A breakpoint at an address of another build would corrupt an instruction.
        if !file.metadata().is_ok_and(|now| version_of(&now) == self.version) {
            return Err("it was replaced while it ran".into());
        }
        sections::read(file, &self.path.file_name().unwrap_or_default().to_string_lossy())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_program_near_the_cluster_file_has_a_relative_path() {
        let paths = [Path::new(HERE).join("bin/a"), Path::new(HERE).with_file_name("b"), "/usr/c".into()];
        assert_eq!(paths.map(|path| as_written(&path)), ["./bin/a", "../b", "/usr/c"].map(PathBuf::from));
    }

    #[test]
    fn an_interpreter_is_foreign_in_every_version() {
        let foreign = |name: &str| is_foreign(&Path::new("/usr/bin").join(name));
        assert_eq!(["python3.11", "dash", "java", "perl5.36.0", "mkdir"].map(foreign), [true; 5]);
        assert_eq!(["etcd", "redis-server", "node-store"].map(foreign), [false; 3]);
    }
}
