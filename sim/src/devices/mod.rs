//! The simulated devices: network, disks, clocks, clients. They do not depend on the world or a protocol.

pub mod client;
pub mod clock;
pub mod device;
pub mod disk;
pub mod network;
pub(crate) mod workload_clients;
