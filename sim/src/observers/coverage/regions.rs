//! The layout of the coverage map: a region for each class of states, and the slots of the waypoints.

/// The number of slots of the map.
pub const MAP_SIZE: usize = 131_072 + if cfg!(vopr_edges) { EDGES.size as usize } else { 0 };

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

impl Region {
    /// The region behind this one, into which keys are hashed.
    const fn next(self, name: &'static str, size: u32) -> Region {
        Region { name, start: self.start + self.size, size, hashed: true }
    }
}

pub(super) const CLUSTERS: Region = Region { name: "cluster states", start: 0, size: 12_288, hashed: false };
pub(super) const TRANSITIONS: Region = CLUSTERS.next("replica transitions", 24_576);
pub(super) const REPLICAS: Region = TRANSITIONS.next("replica states", 16_384);
pub(super) const OUTCOMES: Region = Region { hashed: false, ..REPLICAS.next("message outcomes", 4_096) };
pub(super) const FAULTS: Region = OUTCOMES.next("faults by phase", 6_144);
pub(super) const LIES: Region = FAULTS.next("lies told", 2_048);
pub(super) const EFFECTS: Region = LIES.next("cause and effect", 16_384);
pub(super) const HOW_FAR: Region = Region { hashed: false, ..EFFECTS.next("how far", 2_048) };
/// The region of the properties that a system states.
pub const PROPERTIES: Region = HOW_FAR.next("properties", 1_024);
pub(super) const LOGS: Region = PROPERTIES.next("relations of logs", 22_400);
pub(super) const LATE: Region = Region { hashed: false, ..LOGS.next("late messages", 1_280) };
/// The region of what replicas do within one event.
pub const STEPS: Region = LATE.next("steps", 22_400);
/// The edges of the system's code. Only a build with `--vopr-edges` has this region, behind all others.
pub const EDGES: Region = Region { hashed: false, ..STEPS.next("edges", 32_768) };

/// The regions of the map, in order and without gaps. Reports list their numbers in this order, so new ones go to the end.
#[cfg(not(vopr_edges))]
pub const REGIONS: [Region; 12] =
    [CLUSTERS, TRANSITIONS, REPLICAS, OUTCOMES, FAULTS, LIES, EFFECTS, HOW_FAR, PROPERTIES, LOGS, LATE, STEPS];
/// The regions of the map, with that of edges.
#[cfg(vopr_edges)]
pub const REGIONS: [Region; 13] =
    [CLUSTERS, TRANSITIONS, REPLICAS, OUTCOMES, FAULTS, LIES, EFFECTS, HOW_FAR, PROPERTIES, LOGS, LATE, STEPS, EDGES];

/// Whether a slot stands for a combination of states. There are so many of those that most runs have a new one.
pub fn is_combination(slot: u32, has_log: bool) -> bool {
    let is_in = |region: &Region| slot.wrapping_sub(region.start) < region.size;
    [CLUSTERS, TRANSITIONS, REPLICAS, FAULTS, EFFECTS].iter().any(is_in) || has_log && is_in(&LOGS)
}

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
pub const fn slot_of_waypoint(place: usize, step: u32) -> u32 {
    HOW_FAR.start + place as u32 * WAYPOINT_SLOTS + if step < WAYPOINT_SLOTS { step } else { WAYPOINT_SLOTS - 1 }
}
