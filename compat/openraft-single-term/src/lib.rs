//! The adapter of `systems/openraft` with the crate's feature `single-term-leader`: a term has one leader, as in the Raft paper.
#![forbid(unsafe_code)]

#[path = "../../../systems/openraft/src/content.rs"]
mod content;
#[path = "../../../systems/openraft/src/members.rs"]
mod members;
#[path = "../../../systems/openraft/src/moment.rs"]
mod moment;
#[path = "../../../systems/openraft/src/network.rs"]
pub mod network;
#[path = "../../../systems/openraft/src/node.rs"]
pub mod node;
#[path = "../../../systems/openraft/src/runtime.rs"]
pub mod runtime;
#[path = "../../../systems/openraft/src/storage.rs"]
pub mod storage;
#[path = "../../../systems/openraft/src/store.rs"]
mod store;
mod types;

const NAME: &str = "openraft-single-term";

/// The crate with that feature as a system under test.
pub type OpenRaft = vopr::async_host::Host<node::Node>;
