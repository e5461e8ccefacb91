//! What a fuzz target is about. A variable outranks what is compiled in, and that outranks `vopr.toml`.

use std::path::{self, Path, PathBuf};

use sim::System;

use crate::base::error::Error;
use crate::base::project::{self, Project};
use crate::base::{format, text};
use crate::stored::known::Known;
use crate::systems::{SystemEntry, default_system};

/// The system and the known bugs that are compiled into a fuzz target, since ClusterFuzz sets no variables.
#[derive(Clone, Copy, Default)]
pub struct Setup {
    system: Option<Compiled>,
    /// The name of a file, and its text.
    known: Option<(&'static str, &'static str)>,
    /// The text of `vopr.toml`.
    project: Option<&'static str>,
}

#[derive(Clone, Copy)]
enum Compiled {
    BuiltIn(&'static str),
    Own(&'static SystemEntry),
}

/// A setup, after the variables and `vopr.toml` were read.
pub(super) struct Settings {
    pub system: &'static SystemEntry,
    /// Whether anything named the system.
    pub is_named: bool,
    pub bugs: Vec<String>,
    pub known: Known,
    pub directory: PathBuf,
    pub project: Project,
}

impl Settings {
    /// What starts the program that has the code of this target.
    fn command(&self) -> String {
        text::printable(self.project.command.as_deref().unwrap_or("vopr"))
    }

    /// The command that replays an input of a target.
    pub(super) fn replay_of_input(&self, target: &str) -> String {
        let (command, bugs) = (self.command(), format::bug_options(&self.bugs));
        format!("{command} repro INPUT --target {target} --system {}{bugs}", self.system.name)
    }

    /// The lines that say how to explain and to replay a failure file.
    pub(super) fn replay_of_file(&self, file: &Path) -> String {
        let (place, file) = match self.project.file.parent().filter(|_| self.project.command.is_some()) {
            None => ("", file.into()),
            Some(folder) => {
                let whole = |_| path::absolute(file).unwrap_or(file.into());
                (", in the project's folder", file.strip_prefix(folder).map_or_else(whole, PathBuf::from))
            }
        };
        let (command, file) = (self.command(), text::path_argument(&file));
        format!(
            "to explain the failure{place}: {command} explain {file}\nto replay the failure{place}: {command} repro {file}"
        )
    }
}

impl Setup {
    /// A system of one's own.
    pub fn of<S: System>() -> Self {
        Setup { system: Some(Compiled::Own(const { &SystemEntry::of::<S>() })), ..Setup::default() }
    }

    /// A system that is built in, by its feature of this crate.
    pub fn built_in(name: &'static str) -> Self {
        Setup { system: Some(Compiled::BuiltIn(name)), ..Setup::default() }
    }

    /// With the known bugs of that system: the text of their file (`include_str!`), and its name for errors.
    #[must_use]
    pub fn known(self, name: &'static str, text: &'static str) -> Self {
        Setup { known: Some((name, text)), ..self }
    }

    /// With the text of the project's `vopr.toml`. A crash then names the project's `command`, wherever the target runs.
    #[must_use]
    pub fn project(self, text: &'static str) -> Self {
        Setup { project: Some(text), ..self }
    }

    pub(super) fn settings(self) -> Result<Settings, Error> {
        let mut project = Project::find()?.unwrap_or_default();
        if let Some(text) = self.project {
            project.command = Project::parse(text.trim_start_matches('\u{FEFF}'), Path::new(project::FILE))?.command;
        }
        let compiled = self.system.map(|system| match system {
            Compiled::BuiltIn(name) => name,
            Compiled::Own(system) => system.name,
        });
        let variable = project::system_variable();
        let name = variable.as_deref().or(compiled).or(project.system.as_deref());
        let system = match (name, self.system) {
            (Some(name), Some(Compiled::Own(own))) if name == own.name => own,
            (Some(name), _) => SystemEntry::find(name)?,
            (None, _) => default_system(),
        };
        // The known bugs of one system would hide the bugs of another.
        let is_about = |name: Option<&str>| name.or(compiled).unwrap_or(default_system().name) == system.name;
        let known = match (std::env::var_os("VOPR_KNOWN"), self.known) {
            (Some(file), _) if file.is_empty() => Known::default(),
            (Some(file), _) => Known::read(system, file.as_ref())?,
            (None, Some((name, text))) if is_about(compiled) => Known::parse(system, text, name)?,
            _ if is_about(project.system.as_deref()) => Known::read_all(system, &project.known)?,
            _ => Known::default(),
        };
        let bugs = std::env::var("VOPR_BUGS").unwrap_or_default();
        let bugs: Vec<_> = bugs.split(',').map(str::trim).filter(|name| !name.is_empty()).map(String::from).collect();
        let is_named = name.is_some();
        let directory = std::env::var_os("VOPR_DATA_DIR").map(PathBuf::from).or(project.data_dir.clone());
        let directory = directory.unwrap_or_else(|| "./failures/".into());
        Ok(Settings { system, is_named, bugs: system.normalized_bugs(&bugs)?, known, directory, project })
    }
}
