//! A first look at the command line, before the project has given the options their defaults.

use std::ffi::{OsStr, OsString};

use clap::parser::ValueSource;
use clap::{ArgMatches, Command};

pub(crate) struct Line {
    /// Such as `run`, or `known` for `known add`.
    pub name: String,
    pub matches: ArgMatches,
    /// Whether the command has a default for `--system`, which it would test.
    pub needs_system: bool,
}

impl Line {
    /// `None` for a line with a mistake, which is reported when the line is read again.
    pub fn of(mut command: &Command, words: &[OsString]) -> Option<Line> {
        let mut matches = command.clone().try_get_matches_from(words).ok()?;
        let name = matches.subcommand_name()?.to_string();
        while let Some((name, inner)) = matches.remove_subcommand() {
            (command, matches) = (command.find_subcommand(name)?, inner);
        }
        let needs_system = command.get_arguments().any(|it| it.get_id() == "system" && !it.is_global_set());
        Some(Line { name, matches, needs_system })
    }

    pub fn is(&self, names: &[&str]) -> bool {
        names.contains(&&*self.name)
    }

    /// Whether the user has typed this argument.
    pub fn has(&self, id: &str) -> bool {
        self.matches.ids().any(|it| it == id) && self.matches.value_source(id) == Some(ValueSource::CommandLine)
    }

    pub fn values(&self, id: &str) -> Vec<&OsStr> {
        self.matches.try_get_raw(id).ok().flatten().into_iter().flatten().collect()
    }

    pub fn get<T: Clone + Send + Sync + 'static>(&self, id: &str) -> Option<T> {
        self.matches.try_get_one(id).ok()?.cloned()
    }
}
