//! A folder as a store, usually on a network file system. Links below it are not followed.

use std::fs::{self, File};
use std::io::{self, ErrorKind, Read};
use std::path::PathBuf;

use super::{Backend, Got, Listed};
use crate::base::files::{self, Existing};

pub(super) struct Folder(pub(super) PathBuf);

impl Folder {
    /// The path of a folder of the store, which is made if `make` is set.
    ///
    /// The topmost one is never made here. Without it the file system is probably not mounted, and what is written there
    /// would reach nobody.
    fn enter(&self, folder: &str, make: bool) -> io::Result<PathBuf> {
        let mut path = self.0.clone();
        for (depth, name) in folder.split('/').enumerate() {
            path.push(name);
            if make && depth > 0 {
                or_else(fs::create_dir(&path), ErrorKind::AlreadyExists, ())?;
            }
            match path.symlink_metadata() {
                Ok(metadata) if metadata.is_dir() => {}
                Ok(_) => return Err(io::Error::other(format!("{} is no folder", path.display()))),
                Err(error) if error.kind() == ErrorKind::NotFound && depth > 0 => {}
                Err(error) => return Err(io::Error::new(error.kind(), format!("{}: {error}", path.display()))),
            }
        }
        Ok(path)
    }

    fn path(&self, key: &str, make: bool) -> io::Result<PathBuf> {
        let (folder, name) = key.rsplit_once('/').expect("each object is in a folder");
        Ok(self.enter(folder, make)?.join(name))
    }
}

/// Turns one kind of error into a value.
fn or_else<T>(result: io::Result<T>, kind: ErrorKind, value: T) -> io::Result<T> {
    result.or_else(|error| if error.kind() == kind { Ok(value) } else { Err(error) })
}

impl Backend for Folder {
    fn prepare(&self, folder: &str) -> io::Result<()> {
        // A folder that cannot be made is a wrong path, not an outage.
        let made = fs::create_dir_all(self.0.join(folder)).and_then(|()| files::try_to_write(&self.0.join(folder)));
        made.map_err(|error| io::Error::new(ErrorKind::PermissionDenied, error))
    }

    fn list(&self, folder: &str, count_max: usize) -> io::Result<Vec<Listed>> {
        let entries = or_else(self.enter(folder, false)?.read_dir().map(Some), ErrorKind::NotFound, None)?;
        let mut listed = Vec::new();
        for entry in entries.into_iter().flatten().take(count_max) {
            let entry = entry?;
            let name = entry.file_name().to_string_lossy().into_owned();
            // Hidden files are still being written.
            if !name.starts_with('.')
                && let Some(metadata) = or_else(entry.metadata().map(Some), ErrorKind::NotFound, None)?
            {
                listed.push(Listed { name, size: metadata.len(), modified: metadata.modified()? });
            }
        }
        Ok(listed)
    }

    fn get(&self, key: &str, bytes_max: u64) -> io::Result<Got> {
        let file = match files::open_regular(&self.path(key, false)?, File::options().read(true)) {
            Ok(file) => file,
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Got::Gone),
            Err(error) if matches!(error.kind(), ErrorKind::Other | ErrorKind::PermissionDenied) => {
                return Ok(Got::Unreadable(error.to_string()));
            }
            Err(error) => return Err(error),
        };
        if file.metadata()?.len() > bytes_max {
            return Ok(Got::too_large(bytes_max));
        }
        let mut bytes = Vec::new();
        file.take(bytes_max).read_to_end(&mut bytes)?;
        Ok(Got::Bytes(bytes))
    }

    fn create(&self, key: &str, bytes: &[u8]) -> io::Result<bool> {
        files::is_new(files::write(&self.path(key, true)?, Existing::Keep, bytes))
    }

    fn put(&self, key: &str, bytes: &[u8]) -> io::Result<()> {
        files::write(&self.path(key, true)?, Existing::Own, bytes)
    }

    fn delete(&self, key: &str) -> io::Result<()> {
        or_else(fs::remove_file(self.path(key, false)?), ErrorKind::NotFound, ())
    }
}
