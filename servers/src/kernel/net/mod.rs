//! Sockets and network interfaces.

pub(super) mod error_queue;
pub(super) mod families;
pub(super) mod interfaces;
pub(super) mod local;
pub(super) mod messages;
pub(super) mod options;
pub(super) mod sockets;
