//! `vopr.toml`: the systems, the known bugs and the data directory of a project. An option outranks its variable, and the
//! variable outranks this file.

use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use toml::Spanned;
use toml::de::{DeTable, DeValue};

use crate::base::error::{Error, suggestion};
use crate::base::suite::Suite;
use crate::base::{files, system_file, text};

/// The name of the file.
pub const FILE: &str = "vopr.toml";

/// What stands for vopr's own list of known bugs, wherever a file of them is named.
pub const BUILT_IN: &str = "built-in";

/// Names a folder below which the file may belong to another user.
#[cfg(unix)]
const TRUSTED_VARIABLE: &str = "VOPR_TRUSTED_DIR";

/// The keys of the file.
const KEYS: [&str; 5] = ["system", "known", "data-dir", "command", "suite"];
const SUITE_KEYS: [&str; 11] =
    ["name", "system", "known", "scenarios", "extra", "files", "runs", "build", "about", "search", "lacks"];

/// What a `vopr.toml` says. Paths are relative to the current directory, or absolute.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Project {
    /// The file itself.
    pub file: PathBuf,
    /// The system under test.
    pub system: Option<String>,
    /// The line that names it.
    pub system_line: usize,
    /// The files with the known bugs of that system.
    pub known: Vec<PathBuf>,
    /// Where findings, the log and the corpora go.
    pub data_dir: Option<PathBuf>,
    /// How to start the program that contains the project's code. It is only ever printed.
    pub command: Option<String>,
    /// The systems of the project.
    pub suites: Vec<Suite>,
}

impl Project {
    /// The nearest file, from the current directory upwards.
    pub fn find() -> Result<Option<Project>, Error> {
        // A directory that was removed is in no project.
        let Ok(here) = std::env::current_dir() else { return Ok(None) };
        let Some(levels) = here.ancestors().position(|folder| folder.join(FILE).is_file()) else { return Ok(None) };
        let file = std::iter::repeat_n("..", levels).collect::<PathBuf>().join(FILE);
        #[cfg(unix)]
        check_owner(&file)?;
        Project::parse(&files::read_toml(&file, FILE)?, &file).map(Some)
    }

    /// Reads the text of this file.
    pub fn parse(text: &str, file: &Path) -> Result<Project, Error> {
        let source = Source { text: text.strip_prefix('\u{FEFF}').unwrap_or(text), file };
        let table = DeTable::parse(source.text).map_err(|error| {
            source.wrong(&Spanned::new(error.span().unwrap_or(0..0), ()), &error.message().replace('\n', " "))
        })?;
        let mut project = Project { file: file.to_path_buf(), ..Project::default() };
        for (key, value) in table.get_ref() {
            match &**key.get_ref() {
                "system" => (project.system, project.system_line) = (Some(source.system(value)?), source.line(value)),
                "known" => project.known = source.known(value)?,
                key @ "data-dir" => project.data_dir = Some(file.with_file_name(source.word(key, value)?)),
                key @ "command" => project.command = Some(source.word(key, value)?),
                "suite" => {
                    for table in items(value) {
                        project.suites.push(source.suite(table, &project.suites)?);
                    }
                }
                key => return Err(source.unknown(key, value, &KEYS)),
            }
        }
        if let Some(Suite { place, system, .. }) = project.suites.first()
            && project.system.get_or_insert_with(|| system.clone()) != system
        {
            return Err(Error::usage(format!("{place}: the first suite needs the same `system` as the project")));
        }
        Ok(project)
    }
}

/// Refuses the file of another user, since it can run commands and anybody can put one into a folder such as `/tmp`.
#[cfg(unix)]
fn check_owner(file: &Path) -> Result<(), Error> {
    use std::os::unix::fs::MetadataExt;
    let user = rustix::process::geteuid().as_raw();
    let behind_sudo = std::env::var("SUDO_UID").ok().and_then(|id| id.parse().ok());
    let is_trusted = |owner: u32| owner == user || owner == 0 || user == 0 && Some(owner) == behind_sudo;
    let owners = [file.symlink_metadata(), file.metadata()].into_iter().flatten().map(|metadata| metadata.uid());
    let Some(owner) = owners.into_iter().find(|owner| !is_trusted(*owner)) else { return Ok(()) };
    // In a container, the checkout of a job belongs to the user of the runner.
    let folder = file.with_file_name(".").canonicalize().unwrap_or_default();
    let trusted = [TRUSTED_VARIABLE, "GITHUB_WORKSPACE", "CI_PROJECT_DIR"].into_iter().filter_map(std::env::var_os);
    if trusted.flat_map(std::fs::canonicalize).any(|trusted| folder.starts_with(trusted)) {
        return Ok(());
    }
    Err(Error::usage(format!(
        "{} belongs to the user {owner}, and could run commands as you; if you trust it, set {TRUSTED_VARIABLE}={}",
        text::path(&folder.join(FILE)),
        text::quoted(&folder.to_string_lossy())
    )))
}

type Value<'a> = Spanned<DeValue<'a>>;

/// One value stands for a list with only that one.
fn items<'a>(value: &'a Value<'a>) -> &'a [Value<'a>] {
    value.get_ref().as_array().map_or(std::slice::from_ref(value), |all| all)
}

/// Reads the values of a file, and names the line of a mistake.
struct Source<'a> {
    text: &'a str,
    file: &'a Path,
}

impl Source<'_> {
    fn line<T>(&self, value: &Spanned<T>) -> usize {
        self.text.bytes().take(value.span().start).filter(|byte| *byte == b'\n').count() + 1
    }

    fn place<T>(&self, value: &Spanned<T>) -> String {
        format!("{}: line {}", text::path(self.file), self.line(value))
    }

    fn wrong<T>(&self, value: &Spanned<T>, message: &str) -> Error {
        Error::usage(format!("{}: {}", self.place(value), text::printable(message)))
    }

    fn unknown(&self, key: &str, value: &Value, keys: &[&str]) -> Error {
        let next = suggestion(key, keys.iter().copied(), &format!("the keys are {}", keys.join(", ")));
        self.wrong(value, &format!("there is no key `{key}`; {next}"))
    }

    fn word(&self, key: &str, value: &Value) -> Result<String, Error> {
        let word = value.get_ref().as_str().filter(|word| !word.is_empty()).map(String::from);
        word.ok_or_else(|| self.wrong(value, &format!("`{key}` needs a text in quotes, and not an empty one")))
    }

    fn words(&self, key: &str, value: &Value) -> Result<Vec<String>, Error> {
        items(value).iter().map(|item| self.word(key, item)).collect()
    }

    fn table<'a>(&self, key: &str, value: &'a Value<'a>) -> Result<&'a DeTable<'a>, Error> {
        value.get_ref().as_table().ok_or_else(|| self.wrong(value, &format!("`{key}` needs a table")))
    }

    fn system(&self, value: &Value) -> Result<String, Error> {
        let name = self.word("system", value)?;
        Ok(if system_file::is_one(&name) { self.file.with_file_name(name).to_string_lossy().into() } else { name })
    }

    fn known(&self, value: &Value) -> Result<Vec<PathBuf>, Error> {
        let list = |name: String| if name == BUILT_IN { name.into() } else { self.file.with_file_name(name) };
        Ok(self.words("known", value)?.into_iter().map(list).collect())
    }

    fn suite(&self, table: &Value, earlier: &[Suite]) -> Result<Suite, Error> {
        let mut suite = Suite { place: self.place(table), percent: 100, is_searched: true, ..Suite::default() };
        for (key, value) in self.table("suite", table)? {
            let key = &**key.get_ref();
            match key {
                "name" => suite.name = self.word(key, value)?,
                "about" => suite.about = Some(self.word(key, value)?),
                "build" => suite.build = Some(self.word(key, value)?),
                "system" => suite.system = self.system(value)?,
                "known" => suite.known = Some(self.known(value)?),
                "scenarios" => suite.scenarios = Some(self.words(key, value)?),
                "extra" => suite.extra = self.words(key, value)?,
                "runs" => {
                    let percent = value.get_ref().as_str().and_then(|it| it.strip_suffix('%')?.parse().ok());
                    let wrong = || self.wrong(value, "`runs` needs a share from \"1%\" to \"100%\"");
                    suite.percent = percent.filter(|it| (1..=100).contains(it)).ok_or_else(wrong)?;
                }
                "search" => {
                    let wrong = || self.wrong(value, "`search` needs `true` or `false`");
                    suite.is_searched = value.get_ref().as_bool().ok_or_else(wrong)?;
                }
                "lacks" => {
                    for (mechanism, names) in self.table(key, value)? {
                        suite.lacks.insert(mechanism.get_ref().to_string(), self.words(key, names)?);
                    }
                }
                "files" => {
                    for (name, file) in self.table(key, value)? {
                        suite.files.insert(name.get_ref().to_string(), self.file.with_file_name(self.word(key, file)?));
                    }
                }
                _ => return Err(self.unknown(key, value, &SUITE_KEYS)),
            }
        }
        let mistake = if suite.name.is_empty() || suite.system.is_empty() {
            "a suite needs a `name` and a `system`"
        } else if !suite.name.chars().all(|it| it.is_ascii_alphanumeric() || "-_".contains(it)) {
            "the name of a suite can have only letters, digits, `-` and `_`"
        } else if earlier.iter().any(|other| other.name == suite.name || other.system == suite.system) {
            "an earlier suite has the same name or the same system"
        } else if earlier.is_empty() && !suite.is_searched {
            "the first suite cannot have `search = false`"
        } else if suite.scenarios.as_ref().is_some_and(Vec::is_empty)
            && suite.extra.is_empty()
            && suite.files.is_empty()
        {
            "this suite runs no scenario; leave out `scenarios` for all that apply"
        } else {
            return Ok(suite);
        };
        Err(self.wrong(table, mistake))
    }
}

/// The system that `VOPR_SYSTEM` names. An empty variable counts as not set, and the file of a cluster overrides it.
pub fn system_variable() -> Option<String> {
    if system_file::is_on_command_line() {
        return Some(system_file::SYSTEM.into());
    }
    std::env::var_os("VOPR_SYSTEM").filter(|name| !name.is_empty()).map(|name| name.to_string_lossy().into_owned())
}

static NAMED: OnceLock<String> = OnceLock::new();

/// Records the system that a command without `--system` is about, where the variable or the file names one.
pub fn name_system(name: &str) {
    let _ = NAMED.set(name.to_string());
}

/// The system that was [recorded](name_system).
pub fn named_system() -> Option<&'static str> {
    NAMED.get().map(String::as_str)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(text: &str) -> Result<Project, String> {
        Project::parse(text, Path::new("../vopr.toml")).map_err(|error| error.to_string())
    }

    #[test]
    fn paths_are_relative_to_the_file_which_may_come_from_windows() {
        let project = parse("\u{FEFF}# ours\r\nsystem = 'a'\r\nknown = ['k.toml', '/l.toml']\r\ndata-dir = 'out'\r\n");
        let project = project.unwrap();
        assert_eq!((project.system.as_deref(), project.system_line), (Some("a"), 2));
        assert_eq!(project.known, [Path::new("../k.toml"), Path::new("/l.toml")]);
        assert_eq!(project.data_dir.as_deref(), Some(Path::new("../out")));
    }

    #[test]
    fn the_built_in_list_is_no_path() {
        assert_eq!(parse("known = 'built-in'").unwrap().known, [Path::new(BUILT_IN)]);
        assert_eq!(parse("known = ['built-in', 'k']").unwrap().known, [BUILT_IN, "../k"].map(Path::new));
    }

    #[test]
    fn a_mistake_is_named_with_its_line() {
        for (text, message) in [
            ("\ndata_dir = 'x'", "line 2: there is no key `data_dir`; did you mean `data-dir`?"),
            ("\n\n[vopr]\nsystem = 'x'", "line 3: there is no key `vopr`"),
            ("system = 7", "line 1: `system` needs a text"),
            ("\nknown = ['a', '']", "line 2: `known` needs a text"),
            ("system = 'a'\nsystem = 'b'", "line 2: duplicate key"),
            ("\nsystem = a", "line 2: "),
        ] {
            let error = parse(text).unwrap_err();
            assert!(error.starts_with(&format!("../vopr.toml: {message}")), "{error}");
        }
    }
}
