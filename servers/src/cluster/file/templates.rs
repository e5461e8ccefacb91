//! The key `templates`: folders of Antithesis's test commands, whose names say when each runs.

use std::collections::BTreeSet;
use std::path::Path;

use super::{Cluster, Command, Place};

/// Where a container has its templates. Commands name their helpers by this path.
const USUAL: &str = "/opt/antithesis/test/v1";
const IGNORED: [&str; 3] = ["helper_", ".", "__pycache__"];

/// When a command runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Prefix {
    First,
    Parallel,
    Serial,
    Singleton,
    Anytime,
    Eventually,
    Finally,
}

const PREFIXES: [(&str, Prefix); 7] = [
    ("first_", Prefix::First),
    ("parallel_driver_", Prefix::Parallel),
    ("serial_driver_", Prefix::Serial),
    ("singleton_driver_", Prefix::Singleton),
    ("anytime_", Prefix::Anytime),
    ("eventually_", Prefix::Eventually),
    ("finally_", Prefix::Finally),
];

impl Prefix {
    fn of(name: &str) -> Option<Prefix> {
        PREFIXES.iter().find(|(text, _)| name.starts_with(text)).map(|(_, prefix)| *prefix)
    }

    pub(crate) fn is_driver(self) -> bool {
        matches!(self, Prefix::Parallel | Prefix::Serial | Prefix::Singleton)
    }
}

#[derive(Debug)]
pub(crate) struct TestCommand {
    pub template: String,
    pub name: String,
    pub prefix: Prefix,
    /// The node whose root has it; `None` for the driver's machine.
    pub node: Option<u8>,
    pub command: Command,
    folder: String,
}

#[derive(Debug, Default)]
pub(crate) struct Templates(pub Vec<TestCommand>);

impl Templates {
    pub(crate) fn names(&self) -> BTreeSet<&str> {
        self.0.iter().map(|it| &*it.template).collect()
    }

    /// The symbolic links by which the driver's machine has its templates at their usual paths, too.
    pub(crate) fn links(&self) -> BTreeSet<(String, &str)> {
        let elsewhere = self.0.iter().filter(|it| it.node.is_none() && !it.folder.starts_with(USUAL));
        elsewhere.map(|it| (format!("{USUAL}/{}", it.template), &*it.folder)).collect()
    }
}

impl Cluster {
    /// An absolute path is also looked up in the root of each role that has one.
    pub(super) fn read_templates(&self) -> Result<Templates, String> {
        let Some(given) = &self.keys.templates else { return Ok(Templates::default()) };
        let nodes = self.usual_nodes();
        let path = given.strip_prefix("{here}/").unwrap_or(given);
        let own_roots = (0..nodes).filter(|id| path.starts_with('/') && self.role(*id, nodes).root.is_some());
        let folder = Path::new(self.here_before(path)).join(path);
        let mut all = Templates::default();
        for id in own_roots.chain([nodes]) {
            let place = Place::of(id, nodes);
            let names = self.entries(&folder, place);
            if names.iter().any(|name| Prefix::of(name).is_some() && self.entries(&folder.join(name), place).is_empty())
            {
                self.read_template(&folder, place, &mut all)?;
            } else {
                names.iter().try_for_each(|name| self.read_template(&folder.join(name), place, &mut all))?;
            }
        }
        let runs_under_faults = |it: &TestCommand| it.prefix.is_driver() || it.prefix == Prefix::Anytime;
        let is_idle = |name: &&str| !all.0.iter().any(|it| it.template == *name && runs_under_faults(it));
        let idle = all.names().into_iter().find(is_idle).map(String::from);
        match idle {
            Some(name) => {
                Err(format!("the template `{name}` has no driver and no command that begins with `anytime_`"))
            }
            None if all.0.is_empty() => {
                Err(format!("`templates`: {given} has no command such as `serial_driver_NAME`"))
            }
            None => Ok(all),
        }
    }

    fn entries(&self, folder: &Path, place: Place) -> Vec<String> {
        let names = self.root(place).list_behind_links(folder).into_iter();
        let names = names.map(|name| String::from_utf8_lossy(&name).into_owned());
        names.filter(|name| !IGNORED.iter().any(|start| name.starts_with(start))).collect()
    }

    fn read_template(&self, folder: &Path, place: Place, all: &mut Templates) -> Result<(), String> {
        let template = folder.file_name().map_or("main".into(), |name| name.to_string_lossy());
        for name in self.entries(folder, place) {
            let path = folder.join(&name);
            match (Prefix::of(&name), self.root(place).is_executable(&path)) {
                (Some(prefix), true) => all.0.push(TestCommand {
                    template: template.to_string(),
                    name,
                    prefix,
                    node: (place.id < place.nodes).then_some(place.id),
                    command: Command { words: vec![path.to_string_lossy().into()], joined: Vec::new() },
                    folder: folder.to_string_lossy().into(),
                }),
                (Some(_), false) => {
                    return Err(format!("`{template}/{name}` is not executable, so it would never run"));
                }
                (None, true) => {
                    let known = PREFIXES.map(|(text, _)| text).join(", ");
                    return Err(format!("`{template}/{name}` would never run; begin its name with {known} or helper_"));
                }
                (None, false) => {}
            }
        }
        Ok(())
    }
}
