//! The `PATH` of a machine.
//!
//! On the host, it finds the programs that commands name where the user's `PATH` does. It is made from those programs
//! alone, so that two users with the same programs get the same runs.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsStr;
use std::path::{Path, PathBuf};

use super::Root;
use super::pack::SEARCH_PATH;

/// The `PATH` that Docker gives an image which states none.
pub(super) const FOLDERS: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

impl Root {
    /// The `PATH` for commands that name these programs. A root that an earlier release has packed has none.
    pub(crate) fn search_path(&self, programs: &BTreeSet<String>) -> Option<String> {
        let path = if self.is_host() {
            of_host(programs, &std::env::var_os("PATH").unwrap_or_default())
        } else if self.here.is_none() {
            String::from_utf8(self.metadata(SEARCH_PATH).ok()?.target).ok()?
        } else {
            FOLDERS.into()
        };
        self.used().search_path = Some(path.clone());
        Some(path)
    }
}

/// The first of these folders of the host that has a program.
pub(super) fn folder_of(name: &str, folders: &OsStr) -> Option<PathBuf> {
    std::env::split_paths(folders).find(|folder| folder.is_absolute() && folder.join(name).is_file())
}

fn of_host(programs: &BTreeSet<String>, users: &OsStr) -> String {
    let mut left: BTreeMap<_, _> = programs.iter().filter_map(|it| Some((it, folder_of(it, users)?))).collect();
    // `/bin` is often a link to `/usr/bin`.
    let real = |folder: &Path| folder.canonicalize().ok();
    let is_usual = |(name, folder): (&&String, &PathBuf)| {
        folder_of(name, FOLDERS.as_ref()).is_some_and(|usual| real(&usual) == real(folder))
    };
    let mut path = String::new();
    while !left.iter().all(is_usual) {
        // One of them hides no other's program: the first in the user's order.
        let hides_none =
            |folder: &PathBuf| left.iter().all(|(name, own)| own == folder || !folder.join(name).is_file());
        let candidates = left.iter().filter(|(_, folder)| hides_none(folder));
        let Some((_, next)) = candidates.map(|it| (is_usual(it), it.1.clone())).min() else { break };
        left.retain(|_, folder| *folder != next);
        path.extend([&next.to_string_lossy(), ":"]);
    }
    path + FOLDERS
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_depends_only_on_the_programs_that_are_found() {
        let here = tempfile::tempdir().unwrap();
        for file in ["a/one", "a/two", "b/two", "b/sh", "c/three", "d/other"].map(|it| here.path().join(it)) {
            std::fs::create_dir_all(file.parent().unwrap()).unwrap();
            std::fs::write(file, "").unwrap();
        }
        let start = format!("{}/", here.path().display());
        let path = |programs: &str, users: &str| {
            let path = of_host(&programs.split(' ').map(String::from).collect(), users.replace('@', &start).as_ref());
            path.strip_suffix(FOLDERS).unwrap().replace(&start, "@")
        };
        assert_eq!([path("sh missing", "@d:/bin"), path("sh", "/usr/bin:/bin:@b"), path("sh", "")], [""; 3]);
        assert_eq!([path("one three sh", "@c:@d:@a:/bin"), path("one three sh", "/bin:@a:@c")], ["@a:@c:"; 2]);
        assert_eq!([path("one two", "@b:@a"), path("one two", "@a:@b")], ["@b:@a:", "@a:"]);
        assert_eq!([path("two sh", "@b:/bin"), path("two sh", "/bin:@b")], ["@b:", "/bin:@b:"]);
    }
}
