//! The layout of the coverage map: a region for each class of states, and the slots of the waypoints.

/// The number of slots of the map.
pub const MAP_SIZE: usize = 65_536;

/// The region of a class in the map.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Region {
    /// The name of the class, as printed.
    pub name: &'static str,
    /// The first slot.
    pub start: u32,
    /// The number of slots.
    pub size: u32,
    /// Whether keys are hashed into it, so that two may share a slot.
    pub hashed: bool,
}

const fn region(name: &'static str, start: u32, end: u32) -> Region {
    Region { name, start, size: end - start, hashed: true }
}

pub(super) const CLUSTERS: Region = Region { hashed: false, ..region("cluster states", 0, 12_288) };
pub(super) const TRANSITIONS: Region = region("replica transitions", 12_288, 23_552);
pub(super) const REPLICAS: Region = region("replica states", 23_552, 31_744);
pub(super) const OUTCOMES: Region = Region { hashed: false, ..region("message outcomes", 31_744, 35_840) };
pub(super) const FAULTS: Region = region("faults by phase", 35_840, 39_936);
pub(super) const LIES: Region = region("lies told", 39_936, 41_984);
pub(super) const EFFECTS: Region = region("cause and effect", 41_984, 52_992);
pub(super) const HOW_FAR: Region = Region { hashed: false, ..region("how far", 52_992, 55_040) };
pub(super) const PROPERTIES: Region = region("properties", 55_040, 56_064);
pub(super) const LOGS: Region = region("relations of logs", 56_064, 60_160);
pub(super) const LATE: Region = Region { hashed: false, ..region("late messages", 60_160, 61_440) };
/// The region of what replicas do within one event.
pub const STEPS: Region = region("steps", 61_440, 65_536);

/// The regions of the map, in order and without gaps. Reports list their numbers in this order, so new ones go to the end.
pub const REGIONS: [Region; 12] =
    [CLUSTERS, TRANSITIONS, REPLICAS, OUTCOMES, FAULTS, LIES, EFFECTS, HOW_FAR, PROPERTIES, LOGS, LATE, STEPS];

/// The slots of each waypoint.
pub const WAYPOINT_SLOTS: u32 = 64;
/// How many waypoints there may be.
pub const WAYPOINTS_MAX: usize = (HOW_FAR.size / WAYPOINT_SLOTS) as usize;
/// The progress toward the goal of a search counts as the last waypoint.
pub const GOAL: usize = WAYPOINTS_MAX - 1;

/// The waypoint that a slot belongs to, as its place in [`WAYPOINTS`](super::WAYPOINTS), and the step of it that the slot stands for.
pub fn waypoint(slot: u32) -> Option<(usize, u32)> {
    let place = slot.checked_sub(HOW_FAR.start)?;
    (place < HOW_FAR.size).then_some(((place / WAYPOINT_SLOTS) as usize, place % WAYPOINT_SLOTS))
}

/// The slot of a step of the waypoint at this place.
pub fn slot_of_waypoint(place: usize, step: u32) -> u32 {
    HOW_FAR.start + place as u32 * WAYPOINT_SLOTS + step.min(WAYPOINT_SLOTS - 1)
}
