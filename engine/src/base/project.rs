//! `vopr.toml`: the system, the known causes and the data directory of a project. An option outranks its variable, and the
//! variable outranks this file.

use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use serde::Deserialize;
use toml::{Spanned, Value};

use crate::base::error::{Error, suggestion};
use crate::base::{files, system_file, text};

/// The name of the file.
pub const FILE: &str = "vopr.toml";

/// What stands for vopr's own list of known causes, wherever a file of them is named.
pub const BUILT_IN: &str = "built-in";

/// The keys of the file.
const KEYS: [&str; 4] = ["system", "known", "data-dir", "command"];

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
    /// The files with the known causes of that system.
    pub known: Vec<PathBuf>,
    /// Where findings, the log and the corpora go.
    pub data_dir: Option<PathBuf>,
    /// How to start the program that contains the project's code. It is only ever printed.
    pub command: Option<String>,
}

#[derive(Deserialize)]
struct Written(std::collections::BTreeMap<String, Spanned<Value>>);

impl Project {
    /// The nearest file, from the current directory upwards.
    pub fn find() -> Result<Option<Project>, Error> {
        // A directory that was removed is in no project.
        let Ok(here) = std::env::current_dir() else { return Ok(None) };
        let Some(levels) = here.ancestors().position(|folder| folder.join(FILE).is_file()) else { return Ok(None) };
        let file = std::iter::repeat_n("..", levels).collect::<PathBuf>().join(FILE);
        Project::parse(&files::read_toml(&file, FILE)?, &file).map(Some)
    }

    /// Reads the text of this file.
    pub fn parse(text: &str, file: &Path) -> Result<Project, Error> {
        let text = text.strip_prefix('\u{FEFF}').unwrap_or(text);
        let line = |at: usize| text.bytes().take(at).filter(|byte| *byte == b'\n').count() + 1;
        let wrong = |at, message: &str| {
            Error::usage(format!("{}: line {}: {}", text::path(file), line(at), text::printable(message)))
        };
        let Written(table) = toml::from_str(text)
            .map_err(|error| wrong(error.span().map_or(0, |span| span.start), &error.message().replace('\n', " ")))?;
        let folder = file.parent().unwrap_or(Path::new(""));
        let mut project = Project { file: file.to_path_buf(), ..Project::default() };
        for (key, value) in table {
            let at = value.span().start;
            let word = |value: &Value| match value.as_str() {
                Some(word) if !word.is_empty() => Ok(word.to_string()),
                _ => Err(wrong(at, &format!("`{key}` needs a text in quotes, and not an empty one"))),
            };
            let list = |value| word(value).map(|name| if name == BUILT_IN { name.into() } else { folder.join(name) });
            match (key.as_str(), value.get_ref()) {
                ("system", value) => (project.system, project.system_line) = (Some(word(value)?), line(at)),
                ("known", Value::Array(all)) => project.known = all.iter().map(list).collect::<Result<_, _>>()?,
                ("known", value) => project.known = vec![list(value)?],
                ("data-dir", value) => project.data_dir = Some(folder.join(word(value)?)),
                ("command", value) => project.command = Some(word(value)?),
                _ => {
                    let next = suggestion(&key, KEYS, &format!("the keys are {}", KEYS.join(", ")));
                    return Err(wrong(at, &format!("there is no key `{key}`; {next}")));
                }
            }
        }
        Ok(project)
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
