//! Writes files so that no data is lost: each file is written completely or not at all, and never replaces another
//! finding.

use std::fs::{File, OpenOptions};
use std::io::{self, BufRead, BufReader, Read, Write};
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use tempfile::{Builder, NamedTempFile};

use crate::base::error::Error;

/// The maximum size of a text that a user has written, in bytes.
const TEXT_BYTES_MAX: u64 = 1 << 20;

/// Reads a TOML file that a user has written, with LF at the end of each line. `what` it is goes into errors.
pub fn read_toml(path: &Path, what: &str) -> Result<String, Error> {
    Ok(read_to_edit(path, what)?.replace("\r\n", "\n"))
}

/// The same with the line endings that the file has.
pub fn read_to_edit(path: &Path, what: &str) -> Result<String, Error> {
    let mut bytes = Vec::new();
    let read = File::open(path).and_then(|file| file.take(TEXT_BYTES_MAX + 1).read_to_end(&mut bytes));
    read.map_err(|error| Error::io("read", path, &error, "check the path"))?;
    if bytes.len() as u64 > TEXT_BYTES_MAX {
        return Err(Error::usage(format!("{} is larger than {TEXT_BYTES_MAX} bytes", path.display())));
    }
    decode(&bytes).map_err(|line| {
        Error::usage(format!("{} is no text in UTF-8 from line {line} on; {what} is TOML", path.display()))
    })
}

/// A text in UTF-8, or in UTF-16 with its byte order mark, as the redirection of PowerShell writes it. Otherwise the first line
/// that is neither.
fn decode(bytes: &[u8]) -> Result<String, usize> {
    let utf16 = |rest: &[u8], unit: fn([u8; 2]) -> u16| {
        let (pairs, []) = rest.as_chunks() else { return Err(1) };
        char::decode_utf16(pairs.iter().copied().map(unit)).collect::<Result<_, _>>().map_err(|_| 1)
    };
    match bytes {
        [0xFF, 0xFE, rest @ ..] => utf16(rest, u16::from_le_bytes),
        [0xFE, 0xFF, rest @ ..] => utf16(rest, u16::from_be_bytes),
        _ => str::from_utf8(bytes)
            .map(str::to_string)
            .map_err(|error| bytes[..error.valid_up_to()].split(|byte| *byte == b'\n').count()),
    }
}

/// Writes `stem.extension` into `directory`, or the first free name of `stem-2.extension`, `stem-3.extension` and so
/// on. Several processes may do so concurrently. The file is synced to the disk before this function returns.
pub fn write_new(directory: &Path, stem: &str, extension: &str, bytes: &[u8]) -> io::Result<PathBuf> {
    std::fs::create_dir_all(directory)?;
    let mut file = write_temporary(directory, |to| to.write_all(bytes))?;
    for number in 1_u32.. {
        let name = match number {
            1 => format!("{stem}.{extension}"),
            _ => format!("{stem}-{number}.{extension}"),
        };
        let path = directory.join(name);
        match file.persist_noclobber(&path) {
            Ok(_) => {
                sync_directory(directory);
                return Ok(path);
            }
            Err(error) if error.error.kind() == io::ErrorKind::AlreadyExists => file = error.file,
            Err(error) => return Err(error.error),
        }
    }
    Err(io::Error::new(io::ErrorKind::AlreadyExists, "every name is taken"))
}

/// What [`write`] may do to a file that exists.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Existing {
    /// Nothing. The error is [`io::ErrorKind::AlreadyExists`].
    Keep,
    /// The user has named it for a command's output. It is replaced, unless it is a failure file.
    Output,
    /// The command's job is to change this file of the user.
    Edit,
    /// It is vopr's own, in a folder that may come from somebody else. Even a link or a pipe is replaced.
    Own,
}

/// The first bytes of every failure file.
pub const FAILURE_MAGIC: [u8; 8] = *b"VOPRKMB\0";

/// Writes a file completely or not at all. A file of the user keeps its permissions, a link stays a link, and a pipe or
/// a device is written to.
pub fn write(path: &Path, existing: Existing, bytes: &[u8]) -> io::Result<()> {
    stream(path, existing, |to| to.write_all(bytes))
}

/// The same for content that is written piece by piece.
pub fn stream(
    path: &Path,
    existing: Existing,
    content: impl FnOnce(&mut dyn Write) -> io::Result<()>,
) -> io::Result<()> {
    let of_user = match existing {
        Existing::Keep | Existing::Own => None,
        Existing::Output => check_output(path).map(|()| path.metadata().ok())?,
        Existing::Edit => path.metadata().ok(),
    };
    let path = match &of_user {
        Some(metadata) if !metadata.is_file() => return buffered(File::options().write(true).open(path)?, content),
        Some(_) => &path.canonicalize()?,
        None => path,
    };
    let file = write_temporary(folder_of(path), content)?;
    if let Some(metadata) = of_user {
        file.as_file().set_permissions(metadata.permissions())?;
    }
    let persisted = if existing == Existing::Keep { file.persist_noclobber(path) } else { file.persist(path) };
    persisted.map_err(|error| error.error)?;
    sync_directory(folder_of(path));
    Ok(())
}

/// Whether a write with [`Existing::Keep`] has made the file, and has not found one.
pub fn is_new(written: io::Result<()>) -> io::Result<bool> {
    match written {
        Err(error) if error.kind() == io::ErrorKind::AlreadyExists => Ok(false),
        other => other.map(|()| true),
    }
}

/// Fails if [`Existing::Output`] would refuse this path, so that a command can say so before hours of work.
pub fn check_output(path: &Path) -> io::Result<()> {
    let mut start = [0; FAILURE_MAGIC.len()];
    if path.is_file()
        && File::open(path).and_then(|mut file| file.read_exact(&mut start)).is_ok()
        && start == FAILURE_MAGIC
    {
        return Err(io::Error::new(io::ErrorKind::AlreadyExists, "it is a failure file, which would be lost"));
    }
    Ok(())
}

fn folder_of(path: &Path) -> &Path {
    path.parent().filter(|parent| !parent.as_os_str().is_empty()).unwrap_or(Path::new("."))
}

/// Waits for the exclusive right to read and then replace a file, which lasts until the result is dropped. The lock is on the
/// folder, since a lock on the file would be lost when the file is replaced. Only Unix can lock a folder.
pub fn lock_folder_of(path: &Path) -> io::Result<Option<File>> {
    let folder = cfg!(unix).then(|| File::open(folder_of(path))).transpose()?;
    folder.iter().try_for_each(File::lock).map(|()| folder)
}

fn buffered(file: impl Write, content: impl FnOnce(&mut dyn Write) -> io::Result<()>) -> io::Result<()> {
    let mut to = io::BufWriter::new(file);
    content(&mut to).and_then(|()| to.flush())
}

/// Creates a folder if it is missing, and checks that it is writable. Otherwise the error ends with `next`.
pub fn prepare(folder: &Path, next: &str) -> Result<(), Error> {
    let tried = std::fs::create_dir_all(folder).and_then(|()| try_to_write(folder));
    tried.map_err(|error| Error::io("write to the directory", folder, &error, next))?;
    clear_leftovers(folder);
    Ok(())
}

/// What the names of temporary files begin and end with. Between them is the process that owns the file.
const TEMPORARY: (&str, &str) = (".vopr-", ".tmp");

/// Creates temporary files and folders that [`clear_leftovers`] knows.
pub fn temporary() -> Builder<'static, 'static> {
    // The name lives as long as the process, like the process's number in it.
    static PREFIX: OnceLock<String> = OnceLock::new();
    let prefix = PREFIX.get_or_init(|| format!("{}{}-", TEMPORARY.0, std::process::id()));
    let mut builder = Builder::new();
    builder.prefix(prefix).suffix(TEMPORARY.1);
    builder
}

/// Removes the temporary files and folders that killed processes left in a folder. Those of running processes stay.
pub fn clear_leftovers(folder: &Path) {
    let Ok(entries) = folder.read_dir() else { return };
    for entry in entries.map_while(Result::ok) {
        let name = entry.file_name();
        let owner = name.to_str().and_then(|name| name.strip_prefix(TEMPORARY.0)?.strip_suffix(TEMPORARY.1));
        let Some(owner) = owner.map(|owner| owner.split('-').next().unwrap_or_default()) else { continue };
        if owner.parse().is_ok_and(is_running) {
            continue;
        }
        // An error means that the file belongs to somebody else, or that another process was faster.
        let _ = match entry.file_type() {
            Ok(kind) if kind.is_dir() => std::fs::remove_dir_all(entry.path()),
            _ => std::fs::remove_file(entry.path()),
        };
    }
}

/// Whether there is a process of this number. Where the system does not tell, there may be one.
fn is_running(process: u32) -> bool {
    let processes = Path::new("/proc");
    !processes.join("self").exists() || processes.join(process.to_string()).exists()
}

/// Opens a file of a data directory. A link, a pipe or a device is refused without opening it: the directory may come from
/// somebody else, a link may lead anywhere, and a pipe may never end.
pub fn open_regular(path: &Path, options: &OpenOptions) -> io::Result<File> {
    match path.symlink_metadata() {
        Ok(metadata) if !metadata.is_file() => Err(io::Error::other("it is no regular file")),
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
        _ => options.open(path),
    }
}

/// A longer line of a log is none of ours.
pub(crate) const LINE_BYTES_MAX: u64 = 1 << 16;

/// The lines of a log that are understood; none if there is no such file.
pub(crate) fn json_lines<T: serde::de::DeserializeOwned>(path: &Path) -> io::Result<impl Iterator<Item = T> + use<T>> {
    Ok(each_json_line(path)?.filter_map(|(_, line)| line))
}

/// The same with their numbers, and with `None` for the other lines. A last line without an end is still being written.
pub(crate) fn each_json_line<T: serde::de::DeserializeOwned>(
    path: &Path,
) -> io::Result<impl Iterator<Item = (usize, Option<T>)> + use<T>> {
    let file = match open_regular(path, File::options().read(true)) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => None,
        other => Some(other?),
    };
    // What is appended from now on is left out, so that reading ends.
    let mut reader =
        file.map(|file| file.metadata().map(|metadata| BufReader::new(file.take(metadata.len())))).transpose()?;
    let (mut bytes, mut number) = (Vec::new(), 1);
    let parts = std::iter::from_fn(move || {
        bytes.clear();
        let read = reader.as_mut()?.by_ref().take(LINE_BYTES_MAX).read_until(b'\n', &mut bytes);
        read.ok().filter(|length| *length > 0)?;
        let (line, has_end) = (serde_json::from_slice::<T>(&bytes).ok(), bytes.ends_with(b"\n"));
        let numbered = (line.is_some() || has_end && bytes.len() > 1).then_some((number, line));
        number += usize::from(has_end);
        Some(numbered)
    });
    Ok(parts.flatten())
}

/// Opens a log of a data directory to append to it, and creates it if it is missing.
pub fn append_to(path: &Path) -> io::Result<File> {
    open_regular(path, File::options().read(true).append(true).create(true))
}

/// Tests whether a non-empty file can be created in a folder. On a full disk, empty files can still be created.
pub fn try_to_write(folder: &Path) -> io::Result<()> {
    tempfile::tempfile_in(folder)?.write_all(&[0])
}

/// The result of a write that a search can do without. A full disk must not keep it from finding a bug.
pub(crate) fn unless_full<T: Default>(result: io::Result<T>) -> io::Result<T> {
    use io::ErrorKind::{FileTooLarge, QuotaExceeded, StorageFull};
    match result {
        Err(error) if matches!(error.kind(), StorageFull | QuotaExceeded | FileTooLarge) => Ok(T::default()),
        other => other,
    }
}

fn write_temporary(
    directory: &Path,
    content: impl FnOnce(&mut dyn Write) -> io::Result<()>,
) -> io::Result<NamedTempFile> {
    let mut builder = temporary();
    #[cfg(unix)]
    {
        // Findings must be readable by other users. Temporary files are not by default. The umask still applies.
        use std::os::unix::fs::PermissionsExt;
        builder.permissions(std::fs::Permissions::from_mode(0o666));
    }
    let mut file = builder.tempfile_in(directory).map_err(|error| {
        // The end of the message names the temporary file, which nobody has asked for.
        let message = error.to_string();
        io::Error::new(error.kind(), message.split(" at path ").next().unwrap_or_default())
    })?;
    write_synced(file.as_file_mut(), content)?;
    Ok(file)
}

/// A file that can be made durable. The tests use an implementation that runs out of space.
trait Durable: Write {
    fn make_durable(&mut self) -> io::Result<()>;
}

impl Durable for File {
    fn make_durable(&mut self) -> io::Result<()> {
        self.sync_all()
    }
}

fn write_synced(file: &mut impl Durable, content: impl FnOnce(&mut dyn Write) -> io::Result<()>) -> io::Result<()> {
    buffered(&mut *file, content)?;
    file.make_durable()
}

/// Makes a new name in `directory` durable, where the system can sync directories.
fn sync_directory(directory: &Path) {
    if let Ok(directory) = File::open(directory) {
        let _ = directory.sync_all();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A disk with space for this number of bytes.
    struct SmallDisk(usize);

    impl Write for SmallDisk {
        fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
            let fitting = bytes.len().min(self.0);
            self.0 -= fitting;
            if fitting == 0 { Err(io::ErrorKind::StorageFull.into()) } else { Ok(fitting) }
        }
        fn flush(&mut self) -> io::Result<()> {
            Ok(())
        }
    }

    impl Durable for SmallDisk {
        fn make_durable(&mut self) -> io::Result<()> {
            Err(io::ErrorKind::StorageFull.into())
        }
    }

    #[test]
    fn a_full_disk_is_an_error_at_the_write_or_at_the_sync() {
        for room in [0, 2, 3, 100] {
            let error = write_synced(&mut SmallDisk(room), |to| to.write_all(b"abc")).unwrap_err();
            assert_eq!(error.kind(), io::ErrorKind::StorageFull, "with room for {room} bytes");
        }
    }

    #[test]
    fn parallel_writers_get_different_names() {
        let directory = tempfile::tempdir().unwrap();
        let mut paths: Vec<PathBuf> = std::thread::scope(|scope| {
            let writers: Vec<_> = (0..8_u8)
                .map(|writer| {
                    let directory = directory.path();
                    scope.spawn(move || write_new(directory, "failure", "kmb", &[writer]).unwrap())
                })
                .collect();
            writers.into_iter().map(|writer| writer.join().unwrap()).collect()
        });
        paths.sort();
        paths.dedup();
        assert_eq!(paths.len(), 8, "no two writers share a file");
        let mut contents: Vec<_> = paths.iter().map(|path| std::fs::read(path).unwrap()).collect();
        contents.sort();
        assert_eq!(contents, (0..8_u8).map(|writer| vec![writer]).collect::<Vec<_>>());
        assert!(directory.path().join("failure.kmb").exists() && directory.path().join("failure-8.kmb").exists());
        assert_eq!(std::fs::read_dir(&directory).unwrap().count(), 8, "no temporary file is left");
    }

    #[test]
    fn leftovers_of_killed_processes_are_cleared_and_nothing_else() {
        let here = tempfile::tempdir().unwrap();
        let mut child = std::process::Command::new("true").spawn().unwrap();
        child.wait().unwrap();
        let (gone, other) = (child.id(), std::process::id());
        for name in [format!(".vopr-{gone}-aBc123.tmp"), ".vopr-aBc123.tmp".to_string()] {
            std::fs::write(here.path().join(name), "cut off").unwrap();
        }
        let folder = here.path().join(format!(".vopr-{gone}-folder.tmp"));
        std::fs::create_dir(&folder).unwrap();
        std::fs::write(folder.join("last-0"), "input").unwrap();
        let mut kept = vec![format!(".vopr-{other}-aBc123.tmp"), "failure.kmb".to_string(), "x.tmp".to_string()];
        for name in &kept {
            std::fs::write(here.path().join(name), "kept").unwrap();
        }
        clear_leftovers(here.path());
        let mut names: Vec<_> =
            here.path().read_dir().unwrap().map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect();
        names.sort();
        kept.sort();
        assert_eq!(names, kept);
    }

    #[cfg(unix)]
    #[test]
    fn links_are_refused_and_missing_logs_are_created() {
        let here = tempfile::tempdir().unwrap();
        let log = here.path().join("log");
        append_to(&log).unwrap().write_all(b"a").unwrap();
        std::os::unix::fs::symlink(&log, here.path().join("link")).unwrap();
        assert!(append_to(&here.path().join("link")).unwrap_err().to_string().contains("no regular file"));
    }

    #[test]
    fn what_is_there_stays_where_only_an_absent_file_may_be_written() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("input");
        assert!(is_new(write(&path, Existing::Keep, b"one")).unwrap());
        assert!(!is_new(write(&path, Existing::Keep, b"two")).unwrap());
        assert_eq!(std::fs::read(&path).unwrap(), b"one");
        assert_eq!(std::fs::read_dir(&directory).unwrap().count(), 1, "no temporary file is left");
    }

    #[cfg(unix)]
    #[test]
    fn an_edited_file_keeps_its_link_and_its_permissions() {
        use std::os::unix::fs::PermissionsExt;
        let here = tempfile::tempdir().unwrap();
        let (file, link) = (here.path().join("file"), here.path().join("link"));
        std::fs::write(&file, "one").unwrap();
        std::fs::set_permissions(&file, std::fs::Permissions::from_mode(0o640)).unwrap();
        std::os::unix::fs::symlink(&file, &link).unwrap();
        write(&link, Existing::Edit, b"two").unwrap();
        assert!(link.is_symlink() && file.metadata().unwrap().permissions().mode() & 0o777 == 0o640);
        write(&link, Existing::Own, b"three").unwrap();
        assert_eq!((link.is_symlink(), std::fs::read(&file).unwrap()), (false, b"two".to_vec()));
    }

    #[test]
    fn a_named_file_is_replaced_and_a_device_is_not() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("report.xml");
        write(&path, Existing::Output, b"one").unwrap();
        write(&path, Existing::Output, b"two").unwrap();
        assert_eq!(std::fs::read(&path).unwrap(), b"two");
        let error = write(&directory.path().join("none/report.xml"), Existing::Output, b"one").unwrap_err().to_string();
        assert!(!error.contains("none"), "the caller says where: {error}");
        if cfg!(target_os = "linux") {
            let error = write(Path::new("/dev/full"), Existing::Output, b"x").unwrap_err();
            assert_eq!(error.kind(), io::ErrorKind::StorageFull);
            write(Path::new("/dev/null"), Existing::Output, b"x").unwrap();
            assert!(!Path::new("/dev/null").metadata().unwrap().is_file());
        }
    }
}
