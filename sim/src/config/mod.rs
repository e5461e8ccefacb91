//! The configuration of a run and the operations of clients: plain data, checked before a run is built from it.

mod feasible;
pub mod membership;
pub mod model;
pub mod own_workload;
pub mod part;
pub mod servers;
pub mod settings;
pub mod spec;
pub mod symptoms;
pub mod workload;
