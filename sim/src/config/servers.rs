//! The settings of a case that only servers have.
//!
//! [`Config`] is a released struct, so it gets no further field. In memory, these settings travel in the high bits of
//! `cluster.batching`, which servers do not read. Files and reports have their names.

use crate::config::spec::{BATCHING_BITS, Config};

pub(super) const CARRIER: &str = "cluster.batching";
const STATED: u8 = 0x80;
const PACED: u8 = 0x40;
const KILLS: u8 = 0x20;
const PHASES: u8 = 0x10;
const PHASES_NAME: &str = "servers.phases";
const NAMES: [(&str, u8); 2] = [("servers.paced", PACED), ("servers.kills", KILLS)];

/// What the times and the crashes of a case mean for servers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ServerSettings {
    /// Whether the machines' clocks run so fast that the faults outlast a failover.
    pub paced: bool,
    /// Whether some crashes only kill the processes. The others are power failures.
    pub kills: bool,
}

impl ServerSettings {
    /// Those of the neutral scenarios.
    pub const NEUTRAL: Self = ServerSettings { paced: true, kills: false };
    /// Those of all others.
    pub const USUAL: Self = ServerSettings { paced: false, kills: true };

    /// Those that a configuration states.
    pub fn stated_in(config: &Config) -> Option<Self> {
        let has = |bit: u8| config.cluster.batching & bit != 0;
        has(STATED).then(|| ServerSettings { paced: has(PACED), kills: has(KILLS) })
    }

    /// Lets a configuration state them.
    pub fn state_in(self, config: &mut Config) {
        state(config, PACED, self.paced);
        state(config, KILLS, self.kills);
    }
}

/// Whether the phases of a run follow its test, driver or program. The cases of earlier releases keep their fixed times.
pub fn has_phases(config: &Config) -> bool {
    config.cluster.batching & PHASES != 0
}

/// Lets a configuration [have phases](has_phases).
pub fn add_phases(config: &mut Config) {
    config.cluster.batching |= PHASES;
}

fn state(config: &mut Config, bit: u8, is_on: bool) {
    config.cluster.batching = config.cluster.batching & !bit | STATED | if is_on { bit } else { 0 };
}

/// The stated settings by name.
pub(super) fn settings(config: &Config) -> impl Iterator<Item = (&'static str, u64)> {
    let bits = config.cluster.batching;
    let setting = move |(name, bit)| (name, u64::from(bits & bit != 0));
    NAMES
        .into_iter()
        .filter(move |_| bits & STATED != 0)
        .map(setting)
        .chain(has_phases(config).then_some((PHASES_NAME, 1)))
}

/// Changes one of these settings or their carrier, and returns whether the value fits. `None` for any other name.
pub(super) fn set(config: &mut Config, name: &str, value: u64) -> Option<bool> {
    match NAMES.iter().find(|it| it.0 == name) {
        Some((_, bit)) if value <= 1 => state(config, *bit, value == 1),
        None if (name, value) == (PHASES_NAME, 1) => add_phases(config),
        None if name != CARRIER => return None,
        None if value <= BATCHING_BITS.into() => {
            config.cluster.batching = config.cluster.batching & !BATCHING_BITS | value as u8;
        }
        _ => return Some(false),
    }
    Some(true)
}
