//! The administrative operations of a cluster file: the table `[admin]`.

use sim::plan::label::Label;
use toml::Value;

use super::keys::{Keys, line_of};
use super::values::Command;

#[derive(Debug, Default)]
pub(crate) struct Admin {
    pub add: Option<Command>,
    pub remove: Option<Command>,
    pub transfer: Option<Command>,
    /// Whether a node may get an empty disk, and the command that tells the cluster.
    pub replaces: bool,
    pub replace: Option<Command>,
    /// The other commands with their names, such as `compact`, in the order of the file.
    pub custom: Vec<(String, Command)>,
}

impl Admin {
    pub(super) fn read(keys: &Keys, text: &str) -> Result<Admin, String> {
        let (mut admin, mut entries) = (Admin::default(), keys.admin.iter().collect::<Vec<_>>());
        entries.sort_by_key(|(name, _)| name.span().start);
        for (name, value) in entries {
            let wrong = |why: String| format!("line {}: {why}", line_of(text, value.span().start));
            let command = || Command::of(value.get_ref()).map_err(wrong);
            match (name.get_ref().as_str(), value.get_ref()) {
                ("add", _) => admin.add = Some(command()?),
                ("remove", _) => admin.remove = Some(command()?),
                ("transfer", _) => admin.transfer = Some(command()?),
                ("replace", Value::Boolean(replaces)) => admin.replaces = *replaces,
                ("replace", _) => (admin.replaces, admin.replace) = (true, Some(command()?)),
                ("upgrade", _) => {
                    return Err(wrong("`upgrade` is the new command of a node; put it next to `node`".into()));
                }
                (name, _) => admin.custom.push((name.into(), command()?)),
            }
        }
        if admin.add.is_some() != admin.remove.is_some() {
            return Err("`[admin]` needs both `add` and `remove`, or neither".into());
        }
        Ok(admin)
    }

    pub(super) fn commands(&self) -> impl Iterator<Item = &Command> {
        let custom = self.custom.iter().map(|(_, command)| command);
        [&self.add, &self.remove, &self.transfer, &self.replace].into_iter().flatten().chain(custom)
    }

    /// The command with this name.
    pub(crate) fn command(&self, name: Label) -> Option<&(String, Command)> {
        self.custom.iter().find(|(own, _)| Label::of(own) == name)
    }
}
