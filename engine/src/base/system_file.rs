//! The file that describes the system under test, if the user has named one: `--system cluster.toml`.
//!
//! A failure file names only a kind of system. So it never decides which programs are started: whoever replays it does.

use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use scenarios::call_trace;

/// The name of the system that such a file describes.
pub const SYSTEM: &str = "servers";
/// The variable that names the file. `VOPR_SYSTEM` can, too.
pub const VARIABLE: &str = "VOPR_SERVERS";

static OF_COMMAND_LINE: OnceLock<PathBuf> = OnceLock::new();
/// The system whose results this process keeps, and whether it hides those of other systems.
pub(crate) static TESTED: OnceLock<(String, bool)> = OnceLock::new();
/// Names that system to workers.
const TESTED_VARIABLE: &str = "VOPR_TESTED";

/// Records the system that this process tests. With `hides_others`, a data directory shows only its results.
pub fn name_tested(system: &str, hides_others: bool) {
    TESTED.get_or_init(|| (system.into(), hides_others));
}

pub(crate) fn tested() -> Option<String> {
    TESTED.get().map(|(system, _)| system.clone()).or_else(|| std::env::var(TESTED_VARIABLE).ok())
}

/// Whether the name of a system is the path of a file.
pub fn is_one(name: impl AsRef<OsStr>) -> bool {
    Path::new(&name).extension().is_some_and(|extension| extension.eq_ignore_ascii_case("toml"))
}

/// Records the file that the command line names. It takes the place of `VOPR_SYSTEM`.
pub fn name(file: PathBuf) {
    let _ = OF_COMMAND_LINE.set(file);
}

/// Whether the command line has named one.
pub(super) fn is_on_command_line() -> bool {
    OF_COMMAND_LINE.get().is_some()
}

/// The file, from the command line or from a variable.
pub fn named() -> Option<PathBuf> {
    let of_variables = || [VARIABLE, "VOPR_SYSTEM"].into_iter().filter_map(std::env::var_os).find(|it| is_one(it));
    OF_COMMAND_LINE.get().cloned().or_else(|| of_variables().map(PathBuf::from))
}

/// An absolute path as all machines of a project name it: from the top of its Git checkout, or else from its
/// `vopr.toml`, or else from the current directory. Outside of those, only the file's own name is left.
pub(crate) fn in_project(file: &Path) -> String {
    let beside = |name| file.ancestors().skip(1).find(|folder| folder.join(name).exists()).map(PathBuf::from);
    let top = beside(".git").or_else(|| beside("vopr.toml")).or_else(|| std::env::current_dir().ok());
    let relative = top.filter(|top| top.parent().is_some()).and_then(|top| file.strip_prefix(top).ok());
    relative.map_or(file.file_name().unwrap_or_default(), Path::as_os_str).to_string_lossy().into()
}

/// A digest of an absolute path, which a file may have in its place.
pub(crate) fn place(file: &Path) -> String {
    format!("{:.8}", blake3::hash(file.as_os_str().as_encoded_bytes()).to_hex())
}

/// The variables that tell another process of vopr what the command line has named.
pub fn variables() -> impl Iterator<Item = (&'static str, &'static OsStr)> {
    let trace = call_trace::OF_COMMAND_LINE.get().map(|file| (call_trace::VARIABLE, file.as_os_str()));
    OF_COMMAND_LINE
        .get()
        .into_iter()
        .flat_map(|file| [("VOPR_SYSTEM", SYSTEM.as_ref()), (VARIABLE, file.as_ref())])
        .chain(trace)
        .chain(TESTED.get().map(|(system, _)| (TESTED_VARIABLE, system.as_ref())))
}
