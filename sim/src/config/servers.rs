//! The settings of a case that only servers have.

use serde::{Deserialize, Serialize};

use crate::config::symptoms::Symptoms;

/// What the times and the faults of a case mean for servers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[allow(clippy::struct_excessive_bools, reason = "independent settings")]
pub struct ServerSettings {
    /// Whether the machines' clocks run so fast that the faults outlast a failover.
    pub paced: bool,
    /// Whether some crashes only kill the processes. The others are power failures.
    pub kills: bool,
    /// Whether each power failure is only a kill, at the same time and of the same length.
    pub only_kills: bool,
    /// Whether the phases of a run follow its test, driver or program. Otherwise they have fixed times.
    pub has_phases: bool,
    /// What programs see of long faults.
    pub symptoms: Symptoms,
    /// The seed of the random bytes that processes get in the set-up.
    pub setup_seed: u8,
    /// Whether a workload moves on to new keys.
    pub new_keys: bool,
    /// Whether a command of `[admin]` may begin while another one runs. Otherwise it waits.
    pub overlaps: bool,
    /// The second at which the wall clocks begin, unless the cluster file names a day; 0 for the default.
    pub date: u32,
}

impl ServerSettings {
    /// Those of the neutral scenarios.
    pub fn neutral() -> Self {
        ServerSettings { paced: true, kills: false, ..ServerSettings::default() }
    }
}

impl Default for ServerSettings {
    fn default() -> Self {
        ServerSettings {
            paced: false,
            kills: true,
            only_kills: false,
            has_phases: false,
            symptoms: Symptoms::default(),
            setup_seed: 0,
            new_keys: false,
            overlaps: false,
            date: 0,
        }
    }
}
