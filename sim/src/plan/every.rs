//! The moments of a repeating fault: an action that repeats, such as "at about every third start of a view".
//!
//! Only a plan has rules. A scenario turns each into single actions when it builds the case (`scenarios/src/repeating.rs`).

use crate::plan::slots::{frozen, number, pick};
use crate::plan::{Trigger, When};

/// When the action of a rule is carried out. Rules with equal values fire together, and roam to the same replicas.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Every {
    /// What is counted: the observations of any replica, or with `None` quarters of the view-change timeout.
    pub watch: Option<Trigger>,
    /// The mean count from one firing to the next, from 1 to 32.
    pub gap: u8,
    /// The most firings, from 1 to 32.
    pub times: u8,
    /// The order of magnitude of the time from an observation to the action, up to 3. With 0, no time passes.
    pub lag: u8,
    /// Stands for other random decisions, up to 7.
    pub draws: u8,
    /// Whether each firing hits a random replica instead of the action's target.
    pub roams: bool,
    /// Whether each firing draws another fault of the same kind, such as other members or another lie.
    pub varies: bool,
}

impl Every {
    pub(super) fn decode([watch, gap, times]: [u8; 3]) -> Every {
        Every {
            watch: (watch & 63).checked_sub(1).map(|slot| pick(&Trigger::ALL, frozen::WATCHES, slot)),
            lag: watch >> 6,
            gap: 1 + (gap & 31),
            draws: gap >> 5,
            times: 1 + (times & 31),
            roams: times & 32 != 0,
            varies: times & 64 != 0,
        }
    }

    pub(super) fn encode(self) -> [u8; 3] {
        [
            self.watch.map_or(0, |watch| 1 + number(&Trigger::ALL, &watch)) | self.lag.min(3) << 6,
            (self.gap.clamp(1, 32) - 1) | self.draws.min(7) << 5,
            (self.times.clamp(1, 32) - 1) | u8::from(self.roams) << 5 | u8::from(self.varies) << 6,
        ]
    }

    /// All of its values in 24 bits.
    pub fn bits(self) -> u64 {
        let [watch, gap, times] = self.encode();
        u32::from_le_bytes([watch, gap, times, 0]).into()
    }
}

/// With the nearest values that an input can have.
impl From<Every> for When {
    fn from(every: Every) -> Self {
        When::Every(Every::decode(every.encode()))
    }
}
