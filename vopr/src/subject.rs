//! The parts of a checkout of Kimberlite that vopr tests, and which scenarios each of them runs.

use std::path::{Path, PathBuf};

use scenarios::Scenario;

use engine::base::project::Project;
use engine::base::system_file;
use engine::systems::SystemEntry;

const REPLICA: &str = "kimberlite";
const KERNEL: &str = "kimberlite+kernel";
const MODULES: &str = "kimberlite+parts";
const CLUSTER: &str = "vopr/server/gate.toml";
const TENANTS: &str = "multi_tenant_isolation";

/// The scenarios that are about files or tenants. The replica has no files, and cannot be queried.
const OF_THE_SERVER: [&str; 5] = [
    "corruption_bit_flip",
    "corruption_checksum_validation",
    "gray_failure_slow_disk",
    TENANTS,
    "recovery_corrupt_log",
];
/// What `all` means for the server, besides those.
const MORE_OF_THE_SERVER: [&str; 4] = ["baseline", "power_loss", "kill", "mixed"];
/// The same for the kernel: replicas apply its commands as leaders, as backups, in new views and after repairs.
const MORE_OF_THE_KERNEL: [&str; 3] = ["baseline", "swizzle_clogging", "crash_during_commit"];

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Subject {
    Replica,
    Kernel,
    Modules,
    Server,
}

impl Subject {
    pub fn words(self) -> &'static str {
        match self {
            Subject::Replica => "replica",
            Subject::Kernel => "kernel",
            Subject::Modules => "modules",
            Subject::Server => "server",
        }
    }

    /// What a pass does not show.
    pub fn limit(self) -> &'static str {
        match self {
            Subject::Replica => "which has no disk",
            Subject::Kernel => "behind the replica",
            Subject::Modules => "inside vopr's reference protocol, since Kimberlite's replica does not offer this",
            Subject::Server => "as one node, which has to notice damage and has no peer to repair it",
        }
    }

    /// The subject of a system's name, as a failure file has it.
    pub fn of_system(name: &str) -> Subject {
        match name {
            KERNEL => Subject::Kernel,
            MODULES => Subject::Modules,
            system_file::SYSTEM => Subject::Server,
            _ => Subject::Replica,
        }
    }

    /// A scenario that applies nowhere goes to the replica, whose report says why.
    pub fn of_scenario(name: &str) -> Subject {
        let applies = |system| {
            let both = SystemEntry::find(system).ok().zip(Scenario::find(name));
            both.is_some_and(|(system, scenario)| system.not_applicable(&system.scenario(scenario)).is_none())
        };
        if OF_THE_SERVER.contains(&name) || MORE_OF_THE_SERVER.contains(&name) && !applies(REPLICA) {
            Subject::Server
        } else if !applies(REPLICA) && applies(MODULES) {
            Subject::Modules
        } else {
            Subject::Replica
        }
    }

    /// The runs besides one subject for each of these scenarios.
    pub fn more(selection: &[Scenario], is_all: bool) -> Vec<(Subject, &'static str)> {
        let mut more =
            Vec::from_iter(selection.iter().any(|it| it.name == TENANTS).then_some((Subject::Kernel, TENANTS)));
        if is_all {
            more.push((Subject::Replica, TENANTS));
            more.extend(MORE_OF_THE_KERNEL.map(|name| (Subject::Kernel, name)));
            more.extend(MORE_OF_THE_SERVER.map(|name| (Subject::Server, name)));
        }
        more
    }

    /// Whether it has a list of known causes other than the replica's.
    pub fn has_own_list(self) -> bool {
        matches!(self, Subject::Modules | Subject::Server)
    }
}

/// Whether a project's known causes, which are for `own`, also apply to this system.
pub(crate) fn shares_list(own: &str, system: &str) -> bool {
    own == system || (own, system) == (REPLICA, KERNEL)
}

/// A checkout in which `vopr init` has set all subjects up.
#[derive(Default)]
pub(crate) struct Checkout {
    /// Relative to the current directory.
    root: PathBuf,
}

impl Checkout {
    pub fn of(project: &Project) -> Option<Checkout> {
        let checkout = Checkout { root: project.file.parent()?.to_path_buf() };
        (project.system.as_deref() == Some(REPLICA) && checkout.cluster().is_file()).then_some(checkout)
    }

    pub fn here() -> Option<Checkout> {
        Checkout::of(&Project::find().ok()??)
    }

    pub fn cluster(&self) -> PathBuf {
        self.root.join(CLUSTER)
    }

    /// The value of `--system`.
    pub fn system(&self, subject: Subject) -> PathBuf {
        match subject {
            Subject::Replica => REPLICA.into(),
            Subject::Kernel => KERNEL.into(),
            Subject::Modules => MODULES.into(),
            Subject::Server => self.cluster(),
        }
    }

    /// The option that selects a scenario.
    pub fn scenario(&self, subject: Subject, name: &str) -> String {
        if (subject, name) == (Subject::Server, TENANTS) {
            return format!("--scenario-file={}", self.cluster().with_file_name("tenants.toml").display());
        }
        format!("--scenario={name}")
    }

    pub fn is_its_cluster(&self, file: &Path) -> bool {
        file.canonicalize().is_ok_and(|file| self.cluster().canonicalize().is_ok_and(|own| own == file))
    }

    /// Whether the command is about the checkout's server.
    pub fn is_server_named(&self) -> bool {
        system_file::named().is_some_and(|file| self.is_its_cluster(&file))
    }

    /// The known causes of the modules or of the server. `vopr.toml` names those of the replica.
    pub fn known(&self, system: &str) -> Option<PathBuf> {
        let file = match Subject::of_system(system) {
            Subject::Modules => "vopr/known-parts.toml",
            Subject::Server if self.is_server_named() => "vopr/server/known.toml",
            _ => return None,
        };
        Some(self.root.join(file)).filter(|file| file.is_file())
    }
}

#[cfg(all(test, feature = "kimberlite", target_os = "linux"))]
mod tests {
    use super::*;

    #[test]
    fn each_scenario_goes_to_a_subject_that_runs_it() {
        let replica = SystemEntry::find(REPLICA).unwrap();
        let mut counts = [0; 4];
        for scenario in Scenario::all() {
            let (name, subject) = (scenario.name, Subject::of_scenario(scenario.name));
            assert!(
                subject != Subject::Replica || replica.not_applicable(&replica.scenario(scenario)).is_none(),
                "{name}"
            );
            counts[subject as usize] += 1;
        }
        assert_eq!(counts, [34, 0, 7, 5]);
    }
}
