//! The system that the pages are about, and the options with which a command tests it again.

use std::collections::BTreeSet;
use std::path::Path;

use sim::Bug;

use engine::base::project::{self, BUILT_IN};
use engine::base::{format, text};
use engine::campaigns::data_dir::Data;
use engine::stored::known::Known;
use engine::systems::{SystemEntry, default_system, system_option};

/// The system of the directory; `None` if this program lacks it, or nobody has named its cluster file.
pub fn system(data: &Data) -> Option<&'static SystemEntry> {
    data.system.as_deref().map_or(Some(default_system()), |name| SystemEntry::find(name).ok())
}

/// Whether the latest search had just the built-in list of known bugs. No other list is taken from the untrusted log.
pub fn has_built_in_list(data: &Data) -> bool {
    let (Some(system), Some(latest)) = (system(data), data.searches().max_by_key(|past| past.at)) else { return false };
    let Ok(list) = Known::read(system, Path::new(BUILT_IN)) else { return false };
    let names: BTreeSet<_> = list.entries().iter().map(ToString::to_string).collect();
    let has_own = project::Project::find().is_ok_and(|project| project.is_some_and(|it| !it.known.is_empty()));
    !has_own && !names.is_empty() && names.iter().eq(latest.known_bugs.keys())
}

/// The options of `run` and `fuzz` for this system, each with a space before it.
pub fn options(data: &Data) -> String {
    let system = match system(data) {
        Some(system) => system_option(system.name),
        None => text::system_file_option().unwrap_or_else(|| " --system SYSTEM".into()),
    };
    format::printable(&system) + if has_built_in_list(data) { " --known built-in" } else { "" }
}

/// The planted bugs that name a scenario as one that catches them.
pub fn planted_in(system: &'static SystemEntry, scenario: &str) -> Vec<&'static Bug> {
    system.bugs.iter().filter(|bug| bug.scenarios.contains(&scenario)).collect()
}
