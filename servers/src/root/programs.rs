//! Finds the program of a command in a root, and checks that it can start.

use std::os::unix::ffi::{OsStrExt, OsStringExt};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use super::pack::PROGRAMS;
use super::search_path::{FOLDERS, folder_of};
use super::{HERE, Root, RootFile, as_path, join};
use crate::process::{Format, Program};

const SCRIPT_BYTES_MAX: u64 = 1 << 16;

impl Root {
    /// Looks a name up in vopr's own `PATH` on the host, and in these folders or the usual ones in another root.
    pub(crate) fn find_program(&self, name: &str, folders: Option<&str>) -> Result<PathBuf, String> {
        let path = if self.is_host() {
            let folders = std::env::var_os("PATH").unwrap_or_default();
            let missing =
                || format!("there is no `{name}` in PATH; install it, or write ./{name} for one beside the file");
            folder_of(name, &folders).ok_or_else(missing)?.join(name).into_os_string().into_vec()
        } else {
            let packed = self.metadata(&join(PROGRAMS, name.as_bytes())).map(|link| link.target);
            let candidates = folders.unwrap_or(FOLDERS).split(':').map(|it| join(it.as_bytes(), name.as_bytes()));
            let missing = || format!("the root has no `{name}`; write its whole path, or set `environment.PATH`");
            packed.into_iter().chain(candidates).find(|path| self.holder_of(path).is_some()).ok_or_else(missing)?
        };
        self.used().programs.insert(name.into(), path.clone());
        Ok(as_path(&path).into())
    }

    /// The names in a folder whose path may have links.
    pub(crate) fn list_behind_links(&self, path: &Path) -> Vec<Vec<u8>> {
        let folder = self.resolve(path.as_os_str().as_bytes()).filter(|(_, it)| it.kind() == libc::S_IFDIR);
        folder.into_iter().flat_map(|(path, _)| self.list(&path)).collect()
    }

    pub(crate) fn is_executable(&self, path: &Path) -> bool {
        self.resolve(path.as_os_str().as_bytes())
            .is_some_and(|(_, it)| it.kind() == libc::S_IFREG && it.mode & 0o111 != 0)
    }

    /// The regular file at a path that may have links.
    pub(crate) fn open_behind_links(&self, path: &Path) -> Option<RootFile> {
        self.open(&self.resolve(path.as_os_str().as_bytes())?.0).ok()
    }

    /// The text of a file, if it is a script for a shell.
    pub(crate) fn shell_script(&self, path: &Path) -> Option<String> {
        let file = self.open_behind_links(path)?;
        let mut bytes = vec![0; file.metadata.size.min(SCRIPT_BYTES_MAX) as usize];
        file.file.read_exact_at(&mut bytes, 0).ok()?;
        let text = String::from_utf8_lossy(&bytes);
        let mut words = text.lines().next()?.strip_prefix("#!")?.split([' ', '/']);
        words.any(|word| ["sh", "bash", "dash"].contains(&word)).then(|| text.to_string())
    }

    /// The program that `env` has to find for a script, as in `#!/usr/bin/env python3`. The script has a path, or a
    /// name in vopr's own `PATH`.
    pub(crate) fn program_behind_env(&self, script: &Path) -> Option<String> {
        let on_host = || Some(folder_of(script.to_str()?, &std::env::var_os("PATH")?)?.join(script));
        let path = if script.is_absolute() { script.into() } else { on_host().filter(|_| self.is_host())? };
        let file = self.open_behind_links(&path)?.file.try_clone().ok()?;
        let Format::Script(interpreter, Some(rest)) = Format::of(file).ok()? else { return None };
        let words = String::from_utf8(rest).ok().filter(|_| interpreter.ends_with(b"/env"))?;
        words.split_whitespace().find(|word| !word.starts_with('-') && !word.contains('=')).map(String::from)
    }

    /// Only on the host does that include the libraries, since their linker has to run outside of a machine.
    pub(crate) fn check_program(&self, path: &Path, environment: &[(String, String)]) -> Result<Program, String> {
        let bytes = path.as_os_str().as_bytes();
        if let Some((real, here)) = self.real(bytes).zip(self.here.as_ref()).filter(|_| self.is_host()) {
            let on_host =
                |(name, value): &(String, String)| (name.clone(), value.replace(HERE, &here.to_string_lossy()));
            Program::check(&real, &environment.iter().map(on_host).collect::<Vec<_>>())?;
        }
        self.check_format(bytes, Format::SCRIPTS_MAX + 1).map(|()| Program { path: path.into() })
    }

    fn check_format(&self, path: &[u8], interpreters_left: u32) -> Result<(), String> {
        let wrong = |why: &str| format!("{} {why}", path.escape_ascii());
        let found = self.open_behind_links(as_path(path));
        let file = found.and_then(|it| it.file.try_clone().ok()).ok_or_else(|| wrong("is no file of the root"))?;
        let interpreter = match Format::of(file).map_err(wrong)? {
            _ if !self.is_executable(as_path(path)) => return Err(wrong("is not executable")),
            Format::Script(interpreter, _) => Some(interpreter),
            Format::Elf(elf) => elf.interpreter,
        };
        let Some(interpreter) = interpreter else { return Ok(()) };
        let left = interpreters_left.checked_sub(1).ok_or_else(|| wrong("is the last of too many nested scripts"))?;
        self.check_format(&interpreter, left).map_err(|why| wrong(&format!("cannot start: its interpreter {why}")))
    }
}
