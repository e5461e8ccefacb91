//! The credentials that are known before the first run: those of the cluster file, and of the files beside it.

use std::path::Path;

use super::Cluster;
use crate::root::{HERE, Root, RootFile};
use crate::secrets::{CREDENTIALS, FileKind, Moment, Secrets};

/// An error about a file that cannot be used. It may quote a command or a value.
pub(super) fn masked_error(text: &str, error: &str) -> String {
    let secrets = Secrets::default();
    secrets.learn_script(text);
    secrets.text(error.as_bytes())
}

impl Cluster {
    pub(super) fn learn_credentials(&self) {
        // A copy of the file has each value as it is written, and a node has it with its placeholders filled in.
        for role in &self.roles {
            self.learn_tables(role.environment.clone(), role.files.clone());
        }
        for (command, place) in self.commands() {
            self.secrets.learn_command(&command.words);
            self.secrets.learn_command(&self.words(command, place).unwrap_or_default());
            self.learn_tables(self.environment(place).unwrap_or_default(), self.files(place).unwrap_or_default());
        }
        // An earlier password may have stayed as a comment.
        let comments = self.text.lines().filter_map(|line| Some(line.split_once('#')?.1));
        comments.for_each(|comment| self.secrets.learn_script(comment));

        let words = self.text.split(|symbol: char| symbol.is_whitespace() || "\"'=,;()".contains(symbol));
        for name in words.filter_map(|word| word.strip_prefix("./").or(word.strip_prefix("{here}/"))) {
            self.examine(name);
        }
        // A script may read these, and a run would not learn a password that is a plain word.
        for entry in Path::new(&self.here).read_dir().into_iter().flatten().flatten() {
            let name = entry.file_name().to_string_lossy().into_owned();
            let kind = FileKind::of(&format!("{HERE}/{name}"), 0o644, b"");
            if let Some(file) = kind.withheld.and_then(|_| self.open_beside(&name)) {
                let kind = if kind.withheld == Some(CREDENTIALS) { kind } else { kind.in_passing() };
                self.secrets.learn_file(kind, &name, &file.start(), Moment::OutsideOfRuns);
            }
        }
    }

    fn learn_tables<T: IntoIterator<Item = (String, String)>>(&self, environment: T, files: T) {
        for (name, value) in environment {
            self.secrets.learn_variable(&name, &value);
        }
        for (name, content) in files {
            let kind = FileKind::of(&format!("{HERE}/{name}"), 0o644, content.as_bytes());
            self.secrets.learn_file(kind, &name, content.as_bytes(), Moment::OutsideOfRuns);
        }
    }

    /// Learns from the file at this path from the cluster file's folder. Returns why no report may have it, if so.
    pub(crate) fn examine(&self, name: &str) -> Option<&'static str> {
        self.open_beside(name)?.examine(&self.secrets, Moment::OutsideOfRuns).withheld
    }

    /// It has a root of its own, since a packed report has all that was opened in the machines' roots.
    fn open_beside(&self, name: &str) -> Option<RootFile> {
        Root::of_host(Some(Path::new(&self.here))).open_behind_links(&Path::new(HERE).join(name))
    }
}
