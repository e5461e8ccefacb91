//! The systems of a project: its `[[suite]]` tables, or else its one system.

pub(crate) mod build;
pub(crate) mod kimberlite;
mod migrate;
mod renames;
pub(crate) mod rows;
pub(crate) mod server_files;
pub(crate) mod share;
pub(crate) mod supplied;

use std::path::{Path, PathBuf};

use scenarios::{Scenario, TARGETS, swarm};

use engine::base::error::Error;
use engine::base::project::Project;
use engine::base::suite::Suite;
use engine::base::system_file;
use engine::search::targets;
use engine::stored::kmb::Failure;
use engine::systems::default_system;

pub(crate) struct Suites {
    pub project: Project,
    /// The first is for commands that are about one system.
    pub all: Vec<Suite>,
    pub has_tables: bool,
}

impl Suites {
    pub fn here() -> Result<Suites, Error> {
        Suites::of(Project::find()?.unwrap_or_default())
    }

    fn of(project: Project) -> Result<Suites, Error> {
        let mut all = project.suites.clone();
        if all.is_empty() {
            all = migrate::of_earlier_checkout(&project)?;
        }
        all.iter_mut().try_for_each(list_own_scenarios)?;
        for suite in &all {
            let names = suite.scenarios.iter().chain(suite.lacks.values()).flatten().chain(&suite.extra);
            for name in names.filter(|name| !all.iter().flat_map(own_scenarios).any(|own| own == *name)) {
                targets::scenario(name).map_err(|error| Error::usage(format!("{}: {error}", suite.place)))?;
            }
        }
        let has_tables = !all.is_empty();
        if !has_tables {
            let system = project.system.clone().unwrap_or_else(|| default_system().name.into());
            all.push(Suite { name: system.clone(), system, is_searched: true, ..Suite::default() });
        }
        Ok(Suites { project, all, has_tables })
    }

    /// The suite of a system of this process.
    pub fn of_system(&self, system: &str) -> Option<&Suite> {
        let cluster = system_file::named().filter(|_| system == system_file::SYSTEM);
        let is_cluster = |suite: &Suite| cluster.as_ref().is_some_and(|it| is_same_file(it, suite.system.as_ref()));
        self.all.iter().find(|suite| suite.system == system || is_cluster(suite))
    }

    /// The lists of a system's known bugs. Those of another system would hide its bugs.
    pub fn known(&self, system: &str) -> &[PathBuf] {
        let (first, suite) = (&self.all[0], self.of_system(system));
        let has_projects = suite == Some(first) || (&*first.system, system) == (kimberlite::SYSTEM, kimberlite::KERNEL);
        suite.and_then(|it| it.known.as_deref()).unwrap_or(if has_projects { &self.project.known } else { &[] })
    }

    /// The place of the suite that gets a file. `None` for a failure of servers that fits no cluster of the project, or
    /// two alike. The file only chooses among the project's own systems.
    pub fn of_file(&self, file: &Path) -> Option<usize> {
        // A pipe can be read only once.
        let regular = file.canonicalize().ok().filter(|it| it.is_file());
        let Some(Failure { case, cluster, .. }) = regular.and_then(|it| Failure::read_stored(&it).ok()) else {
            return Some(0);
        };
        if case.system != system_file::SYSTEM {
            return self.all.iter().position(|suite| suite.system == case.system).or(Some(0));
        }
        let likeness = |suite: &Suite| {
            let own = Path::new(&suite.system).canonicalize().ok().filter(|_| system_file::is_one(&suite.system))?;
            Some(cluster.as_ref().map_or(1, |it| it.id.likeness(&own)))
        };
        let best = self.all.iter().filter_map(likeness).max().filter(|best| *best > 0)?;
        let mut places = (0..self.all.len()).filter(|place| likeness(&self.all[*place]) == Some(best));
        places.next().filter(|_| places.next().is_none())
    }

    /// Tells whether this process has to deal with a file of the command line, and not that of another suite.
    pub fn own_files() -> Result<impl Fn(&Path) -> bool, Error> {
        let share = share::own().filter(|share| share.is_divided);
        let both = share.zip(share.map(|_| Suites::here()).transpose()?);
        Ok(move |file: &Path| both.as_ref().is_none_or(|(share, suites)| suites.of_file(file) == share.place))
    }
}

/// The scenarios that a suite adds to those of vopr: each of its `files` that replaces none.
pub(crate) fn own_scenarios(suite: &Suite) -> impl Iterator<Item = &String> {
    suite.files.keys().filter(|name| Scenario::find(name).is_none())
}

/// Makes them a part of `all`.
fn list_own_scenarios(suite: &mut Suite) -> Result<(), Error> {
    let is_listed = |name| suite.scenarios.iter().flatten().chain(&suite.extra).any(|it| it == name);
    for name in suite.files.keys() {
        let is_target = name == "all" || name == swarm::NAME || TARGETS.iter().any(|target| target.name == name);
        let mistake = match Scenario::find(name) {
            Some(_) if suite.scenarios.is_none() || !is_listed(name) => {
                "`files` can replace only a scenario that `scenarios` lists"
            }
            None if is_target => "a scenario of `files` cannot have the name of a group of scenarios",
            _ => continue,
        };
        return Err(Error::usage(format!("{}: {mistake}", suite.place)));
    }
    let unlisted: Vec<_> = own_scenarios(suite).filter(|name| !is_listed(name)).cloned().collect();
    suite.scenarios.as_mut().unwrap_or(&mut suite.extra).extend(unlisted);
    Ok(())
}

fn is_same_file(one: &Path, other: &Path) -> bool {
    one.canonicalize().is_ok_and(|one| other.canonicalize().is_ok_and(|other| one == other))
}

/// The suites of the published Kimberlite.
pub(crate) fn published() -> Result<Suites, Error> {
    Suites::of(Project::parse(include_str!("published.toml"), Path::new("published.toml"))?)
}
