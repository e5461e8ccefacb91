//! Waypoints: numbers that say how far a run went. Each step of one is a slot of the coverage map, so that a search goes on from
//! the runs that got furthest, and each has a name, for searches toward a goal.

macro_rules! waypoints {
    ($($variant:ident $name:literal: $meaning:literal;)*) => {
        /// A waypoint. Its number is its place in [`WAYPOINTS`].
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum Waypoint {
            $(#[doc = $meaning] $variant,)*
        }

        /// The name of each waypoint, and what it counts. Each is the highest value of a run.
        pub const WAYPOINTS: &[(&str, &str)] = &[$(($name, $meaning)),*];
    };
}

waypoints! {
    Views "views": "the highest view";
    ViewChanges "view_changes": "view changes that replicas started";
    Log "log": "the length of a log in entries";
    Committed "committed": "committed ops";
    Lag "lag": "committed ops that a running replica does not know to be committed";
    Crashes "crashes": "crashes";
    Recoveries "recoveries": "recoveries of replicas after a crash";
    Truncations "truncations": "logs whose end was discarded";
    Truncated "truncated": "the distance from the end of the committed log back to where a log was cut off";
    Repairs "repairs": "entries that were repaired";
    RepairRange "repair_range": "entries that were requested at once";
    Damaged "damaged": "records that replicas found damaged";
    Retries "retries": "requests that clients sent again";
    Rejections "rejections": "messages that correct replicas rejected";
    CrashesInARow "crashes_in_a_row": "crashes of a replica without being normal in between";
    ViewsWithoutCommit "views_without_commit": "views since the last committed op";
    MissingCopies "missing_copies": "replicas that lack the last committed op, after one of them lost entries";
    Lies "lies": "Byzantine messages that were sent";
    Checkpoints "checkpoints": "checkpoints";
    Transfers "transfers": "states that replicas installed from others";
    Reconfigurations "reconfigurations": "changes of the members that replicas saw completed";
    Evictions "evictions": "client sessions that replicas evicted";
    Availability "availability": "the share of the time that `availability` allows until clients are served, in sixteenths";
    KeepingUp "keeping_up": "the share of the time that `keeping_up` allows until a replica follows, in sixteenths";
    PrimaryAbdication "primary_abdication": "the share of the time that `primary_abdication` allows until a primary steps down, in sixteenths";
    ScrubCompleteness "scrub_completeness": "the share of the time that `scrub_completeness` allows for a tour, in sixteenths";
}
