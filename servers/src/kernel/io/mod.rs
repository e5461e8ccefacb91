//! What all kinds of open files share: descriptors, transfers and polling.

pub(super) mod copying;
pub(super) mod descriptors;
pub(super) mod polling;
pub(super) mod socket_data;
pub(super) mod transfer;
