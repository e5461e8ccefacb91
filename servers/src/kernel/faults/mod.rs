//! The sites of servers, and the faults that aim at them.

pub(super) mod breakpoints;
pub(super) mod edges;
pub(super) mod entries;
pub(super) mod exact;
pub(super) mod holding;
mod lookups;
pub(super) mod preemption;
pub(super) mod random_names;
mod read_only;
pub(super) mod site_names;
pub(super) mod sites;
mod unlike_ext4;
