//! The registry of the systems under test, which gives all of them one type.

pub mod described;
#[cfg(vopr_edges)]
pub mod edges;
mod isolation;
pub mod lines;
pub mod names;
mod narrator;
pub(crate) mod rules;
mod running;
mod with_data;
mod wording;

pub use narrator::Narrator;
pub use running::{Engine, runs_ended};
pub use with_data::WithData;
pub use wording::Wording;

use std::cell::Cell;
use std::path::Path;
use std::sync::OnceLock;

use scenarios::Scenario;
use scenarios::described::Description;
use sim::invariants::guarantees::HARDENING;
use sim::invariants::{linearizability, mvcc_visibility, tenant_isolation};
use sim::protocol::property::declared;
use sim::protocol::terms::stored_name;
use sim::{Bug, Feature, Observation, OwnInvariant, OwnWorkload, Profile, Property, Runner, Seen, System};

use crate::base::error::{Error, suggestion};
use crate::base::{format, project, system_file, text};

/// A system under test that is built in.
pub struct SystemEntry {
    /// Its name on the command line and in `.kmb` files.
    pub name: &'static str,
    /// Its version.
    pub version: &'static str,
    /// The planted bugs that can be switched on in it.
    pub bugs: &'static [Bug],
    /// What it reports, does and promises.
    pub profile: &'static Profile,
    certain_profile: fn() -> &'static Profile,
    /// The operations of its clients, if they are its own.
    pub workload: Option<OwnWorkload>,
    clients: fn() -> Option<sim::history::Clients>,
    exempt: &'static [(&'static str, &'static str)],
    own_invariants: &'static [OwnInvariant],
    local_rules: &'static [&'static str],
    /// The type of its replicas, with the crates that it is made of.
    replica: fn() -> &'static str,
    scenario: fn(Scenario) -> Scenario,
    not_applicable: fn(&Scenario) -> Option<&'static str>,
    /// Whether its runs can be deterministic on this machine; if not, why.
    supported: fn() -> Result<(), &'static str>,
    create: fn() -> Box<dyn Runner>,
    /// Reads the file that describes the system, if there has to be one.
    read: Option<described::Read>,
}

impl SystemEntry {
    /// A system.
    pub const fn of<S: System>() -> Self {
        if S::PROFILE.has(Feature::Hermetic) { SystemEntry::hermetic::<S>() } else { SystemEntry::plain::<S>() }
    }

    /// A system whose runs take over clocks and random numbers, whether or not it declares [`Feature::Hermetic`].
    pub const fn hermetic<S: System>() -> Self {
        let create = sim::runner::isolated::<S, isolation::Hermetic>;
        SystemEntry { supported: hermetic::supported, create, ..SystemEntry::plain::<S>() }
    }

    const fn plain<S: System>() -> Self {
        SystemEntry {
            name: S::NAME,
            version: S::VERSION,
            bugs: S::BUGS,
            profile: const { &S::PROFILE },
            certain_profile: S::certain_profile,
            workload: S::WORKLOAD,
            clients: S::clients,
            exempt: S::EXEMPT,
            own_invariants: S::INVARIANTS,
            local_rules: S::LOCAL_RULES,
            replica: std::any::type_name::<S>,
            scenario: Scenario::of_system::<S>,
            not_applicable: Scenario::not_applicable::<S>,
            supported: || Ok(()),
            create: sim::runner::<S>,
            read: None,
        }
    }

    /// A system whose crate makes its worlds, so that its generic code is compiled there, at that crate's level.
    #[doc(hidden)]
    pub const fn built_in<S: System>(create: fn() -> Box<dyn Runner>) -> Self {
        SystemEntry { create, ..SystemEntry::plain::<S>() }
    }

    /// The same system, which runs only where `supported` says so.
    #[doc(hidden)]
    #[must_use]
    pub const fn only_if(self, supported: fn() -> Result<(), &'static str>) -> Self {
        SystemEntry { supported, ..self }
    }

    /// A variant of the system, with its own name and local rules.
    #[doc(hidden)]
    #[must_use]
    pub const fn variant(self, name: &'static str, local_rules: &'static [&'static str]) -> Self {
        SystemEntry { name, local_rules, ..self }
    }

    /// The scenario as it is for this system, see [`Scenario::of_system`].
    pub fn scenario(&self, scenario: Scenario) -> Scenario {
        let scenario = (self.scenario)(scenario);
        match self.description() {
            Some(it) => scenarios::roster::with_roster(scenario.in_layout(it.layout()), it.roster()),
            None => scenario,
        }
    }

    /// Why the scenario makes no sense for the system; `None` where it does.
    pub fn not_applicable(&self, scenario: &Scenario) -> Option<&'static str> {
        let fitted = self.is_described().then(|| self.scenario(scenario.clone()));
        (self.not_applicable)(fitted.as_ref().unwrap_or(scenario))
    }

    /// The scenarios of phase 11, if they are among all of its scenarios.
    pub fn attacks(&self) -> impl Iterator<Item = Scenario> {
        Scenario::attacks().filter(|_| self.profile.has(Feature::Bft))
    }

    /// The system with this name.
    pub fn find(name: &str) -> Result<&'static SystemEntry, Error> {
        let is_named_file = system_file::named().is_some_and(|file| file == Path::new(name));
        let name = if is_named_file { system_file::SYSTEM } else { name };
        let found = systems().find(|system| system.name == name).ok_or_else(|| {
            let names: Vec<_> = systems().map(|system| system.name).collect();
            // A variant has the name of its system, a `+`, and its own.
            let base = name.split('+').next().unwrap_or(name);
            let next = match FEATURES.iter().find(|feature| **feature == base && !names.contains(feature)) {
                _ if name == system_file::SYSTEM => {
                    "it takes Linux on x86-64, and a build with the feature `servers`".into()
                }
                _ if system_file::is_one(name) => {
                    "only --system, VOPR_SYSTEM and vopr.toml can name the file of a cluster".into()
                }
                Some(feature) => format!("this build lacks it; `cargo build --release --features {feature}` has it"),
                None => suggestion(name, names.iter().copied(), &format!("there is {}", names.join(", "))),
            };
            Error::usage(format!("unknown system `{}`; {next}", name.escape_debug()))
        })?;
        let supported = found.read.map_or_else(found.supported, |read| described::load(read).map(drop));
        supported.map_err(|why| Error::usage(format!("system {name} cannot be run here: {why}")))?;
        found.check_local_rules()?;
        Ok(found)
    }

    /// The names of the invariants that judge its runs, its own last.
    pub fn invariants(&self) -> impl Iterator<Item = &'static str> + Clone {
        let has =
            |name: &&str| self.profile.has(Feature::Bft) || *name == HARDENING && self.profile.misses(Feature::Liars);
        sim::invariants::NAMES
            .iter()
            .copied()
            .chain(sim::invariants::under_lies().filter(has))
            .chain(self.workload_invariant().filter(|name| !sim::invariants::NAMES.contains(name)))
            .chain(self.own_invariants.iter().map(|own| own.name))
    }

    /// The invariant of the workload that it names in [`System::clients`].
    pub fn workload_invariant(&self) -> Option<&'static str> {
        self.clients()?.invariant()
    }

    fn clients(&self) -> Option<sim::history::Clients> {
        if self.is_described() { self.description().map(Description::clients) } else { (self.clients)() }
    }

    /// See [`System::certain_profile`].
    #[doc(hidden)]
    pub fn certain_profile(&self) -> &'static Profile {
        (self.certain_profile)()
    }

    /// Whether every run that serves requests reports commits.
    pub(crate) fn always_reports_commits(&self) -> bool {
        !self.certain_profile().misses(Feature::Commits)
    }

    /// Whether the system has reported commits in this run, or would have.
    pub(crate) fn reports_commits(&self, recorded: &[Seen]) -> bool {
        let is_commit = |seen: &Seen| matches!(seen.what, Observation::Committed { .. } | Observation::Executed { .. });
        self.always_reports_commits() || self.profile.has(Feature::Commits) && recorded.iter().any(is_commit)
    }

    /// Those of them that are checked.
    pub fn judged_by(&self) -> impl Iterator<Item = &'static str> + '_ {
        self.judged_with(self.profile)
    }

    fn judged_with(&self, profile: &'static Profile) -> impl Iterator<Item = &'static str> + '_ {
        let is_exempt = |name| self.exempt.iter().any(|(exempt, _)| stored_name(exempt) == name);
        // Without a log, `linearizability` has nothing to check under a workload with another promise.
        let is_replaced = profile.misses(Feature::Commits)
            && self.clients().is_some_and(|clients| clients.invariant() != Some(linearizability::NAME));
        self.invariants()
            .filter(|name| self.fits_its_clients(name))
            .filter(move |name| !is_replaced || *name != linearizability::NAME)
            .filter(move |name| profile.is_judged_by(name) && !is_exempt(*name))
            .filter(|name| *name != HARDENING && !self.description().is_some_and(|it| it.is_blind_to(name)))
    }

    /// Whether the invariant applies to its clients. Two invariants are about the operations of the simulator's store.
    pub fn fits_its_clients(&self, invariant: &str) -> bool {
        ![tenant_isolation::NAME, mvcc_visibility::NAME].contains(&invariant) || self.clients().is_none()
    }

    /// The rules that runs still check after a known bug, see [`System::LOCAL_RULES`]; in the words of stored files.
    pub fn local_rules(&self) -> Vec<String> {
        self.local_rules.iter().map(|rule| self.wording().stored_rule(rule)).collect()
    }

    /// Fails if a local rule names an unknown invariant or is misspelt. Such a rule would never be checked.
    #[doc(hidden)]
    pub fn check_local_rules(&self) -> Result<(), Error> {
        for rule in self.local_rules {
            let name = rule.split_once(": ").map_or(*rule, |(invariant, _)| invariant);
            if !self.invariants().any(|known| known == stored_name(name)) {
                let next = suggestion(name, self.invariants(), "write each entry as `invariant: rule`");
                let (system, name) = (self.name, format::printable(name));
                return Err(Error::usage(format!("LOCAL_RULES of {system}: there is no invariant `{name}`; {next}")));
            }
            let spelling = self.check_spelling(&self.wording().stored_rule(rule));
            spelling.map_err(|why| Error::usage(format!("LOCAL_RULES of {}: {why}", self.name)))?;
        }
        Ok(())
    }

    /// Whether it runs on the async host, where an event polls tasks and takes about ten times as long.
    pub(crate) fn is_async(&self) -> bool {
        names_crate((self.replica)(), "async_host")
    }

    /// Its name and its version, for a heading.
    pub fn title(&self) -> String {
        names::system_title(self.name, self.version)
    }

    /// Its words.
    pub fn wording(&self) -> Wording {
        Wording::new(self.profile, self.description())
    }

    /// The properties in the source of the system that some run has to reach: all in this program, except for those in the
    /// crates of other systems.
    pub fn properties(&self) -> impl Iterator<Item = &'static Property> {
        declared().filter(|property| {
            let krate = property.module.split("::").next().unwrap_or_default();
            let is_in = |system: &SystemEntry| names_crate((system.replica)(), krate);
            property.is_to_be_reached() && (is_in(self) || !systems().any(is_in))
        })
    }

    /// The bug with this name.
    pub fn find_bug(&self, name: &str) -> Result<&'static Bug, Error> {
        self.bugs.iter().find(|bug| bug.name == name).ok_or_else(|| {
            let next = format!("{} lists them", format::command("bugs"));
            let next = suggestion(name, self.bugs.iter().map(|bug| bug.name), &next);
            Error::usage(format!("unknown bug `{}` of system {}; {next}", name.escape_debug(), self.name))
        })
    }

    /// The bugs in the order of the system's list, each once: however they were named, the cases are the same.
    pub fn normalized_bugs(&self, names: &[String]) -> Result<Vec<String>, Error> {
        for name in names {
            self.find_bug(name)?;
        }
        let switched_on = |bug: &&Bug| names.iter().any(|name| name == bug.name);
        Ok(self.bugs.iter().filter(switched_on).map(|bug| bug.name.to_string()).collect())
    }
}

/// The reference protocol, which every build has.
pub static REFERENCE: SystemEntry = SystemEntry::built_in::<vsr::Vsr>(vsr::world);

/// The system of a cluster file.
#[cfg(all(feature = "servers", target_os = "linux", target_arch = "x86_64"))]
pub const SERVERS: SystemEntry = SystemEntry {
    read: Some(servers::describe),
    ..SystemEntry::built_in::<servers::Servers>(|| unreachable!("the file of the system makes its worlds"))
};

/// The other systems that are built in. `vopr` lists them, so that an edit of one does not rebuild this crate.
static BUILT_IN: OnceLock<&'static [SystemEntry]> = OnceLock::new();

/// Makes the systems that are built in known. Only the first call counts.
pub fn set_built_in(systems: &'static [SystemEntry]) {
    BUILT_IN.get_or_init(|| systems);
}

/// The Cargo features that add systems. The names of a feature's systems begin with its own, so one that begins with another
/// one's name comes first.
const FEATURES: [&str; 11] = [
    "kimberlite",
    "primary-backup",
    "textbook-raft",
    "raftbare",
    "raft",
    "omnipaxos",
    "c-library",
    "c-raft",
    "openraft",
    "noraft",
    "malachite",
];

/// The system that a command is about if none is named: the first one of a program that has its own, or else the first one
/// that is built in.
pub fn default_system() -> &'static SystemEntry {
    ADDED.get().and_then(|added| added.first()).unwrap_or(&REFERENCE)
}

/// The option that names a system other than the default, with a space before it.
pub fn system_option(name: &str) -> String {
    if let Some(option) = text::system_file_option().filter(|_| name == system_file::SYSTEM) {
        return option;
    }
    let is_implied = name == default_system().name && project::named_system().is_none_or(|named| named == name);
    if is_implied { String::new() } else { format!(" --system {}", format::printable(name)) }
}

/// The words of the system with this name; those of the simulator if this program lacks it.
pub fn wording(system: &str) -> Wording {
    systems().find(|entry| entry.name == system).map_or_else(Wording::default, SystemEntry::wording)
}

/// Systems that are built in elsewhere.
static ADDED: OnceLock<&'static [SystemEntry]> = OnceLock::new();

/// Adds systems that are no part of this repository's `vopr`: a program of its own calls this before [`vopr::main`], once.
pub fn add(systems: &'static [SystemEntry]) {
    assert!(ADDED.set(systems).is_ok(), "systems are added once");
}

/// The built-in systems and the added ones.
pub fn systems() -> impl Iterator<Item = &'static SystemEntry> {
    let [built_in, added] = [&BUILT_IN, &ADDED].map(|list| list.get().copied().unwrap_or_default());
    OF_THREAD.get().into_iter().chain([&REFERENCE]).chain(built_in).chain(added)
}

thread_local!(static OF_THREAD: Cell<Option<&'static SystemEntry>> = const { Cell::new(None) });

/// Lets `work` find this system by its name. Tests add no systems, and several of them may have one name.
pub(crate) fn with_system<T>(system: &'static SystemEntry, work: impl FnOnce() -> T) -> T {
    let before = OF_THREAD.replace(Some(system));
    let result = work();
    OF_THREAD.set(before);
    result
}

/// Whether a path in the name of a type begins with this crate.
fn names_crate(name: &str, krate: &str) -> bool {
    let paths = name.split(|symbol: char| !symbol.is_alphanumeric() && !"_:".contains(symbol));
    paths.filter_map(|path| path.split_once("::")).any(|(first, _)| first == krate)
}

#[cfg(test)]
mod tests {
    use super::{SystemEntry, names_crate};
    use crate::stored::known::Known;

    #[test]
    fn a_local_rule_of_an_unknown_invariant_is_an_error() {
        let with = |local_rules| SystemEntry { local_rules, ..SystemEntry::built_in::<vsr::Vsr>(vsr::world) };
        assert!(with(&["view_monotonic", "view_monotonic: a view was left for itself"]).check_local_rules().is_ok());
        let misspelt = with(&["view_monotonik: a view was left for itself"]);
        let error = Known::parse(&misspelt, "", "known.toml").unwrap_err().to_string();
        assert!(error.contains("LOCAL_RULES of vsr: there is no invariant `view_monotonik`"), "{error}");
        assert!(error.contains("view_monotonic"), "{error}");
        let error = with(&["view_monotonic: a view was left"]).check_local_rules().unwrap_err().to_string();
        assert!(
            error.ends_with("has no rule `a view was left`; did you mean `a view was left for itself`?"),
            "{error}"
        );
    }

    #[test]
    fn a_crate_is_not_taken_for_a_module_or_a_longer_name() {
        let name = "c_host::replica::Replica<c_host::raft::Raft, log::Log>";
        assert!(names_crate(name, "c_host") && names_crate(name, "log"));
        assert!(!names_crate(name, "host") && !names_crate(name, "raft") && !names_crate(name, "Log"));
    }
}
