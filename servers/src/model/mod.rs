//! The devices of a machine, each by itself and without any process: files, TCP, and the ports of its network.

pub(crate) mod addresses;
pub(crate) mod calls;
pub(crate) mod files;
pub(crate) mod locks;
mod neighbours;
pub(crate) mod network;
pub(crate) mod tcp;
pub(crate) mod timer;

/// Bits of `poll` and `epoll`.
pub(crate) mod ready {
    pub(crate) const IN: u32 = libc::EPOLLIN as u32;
    pub(crate) const OUT: u32 = libc::EPOLLOUT as u32;
    pub(crate) const ERROR: u32 = libc::EPOLLERR as u32;
    pub(crate) const HUNG_UP: u32 = libc::EPOLLHUP as u32;
    pub(crate) const PEER_DONE: u32 = libc::EPOLLRDHUP as u32;
    /// No program sees the bits from here on. This one says that the peer has acknowledged all that was written.
    pub(crate) const DRAINED: u32 = 1 << 20;
    /// Never holds. A thread that waits for it is woken when something that is no file changes: a lock, a sync, a queue.
    pub(crate) const RETRY: u32 = 1 << 21;

    /// The bits whose conditions hold.
    pub(crate) fn of<const N: usize>(conditions: [(bool, u32); N]) -> u32 {
        conditions.into_iter().filter(|(holds, _)| *holds).fold(0, |all, (_, bits)| all | bits)
    }
}

/// A map for the entries that each poll of an epoll looks up. They stay in the order in which they were added.
pub(crate) type Table<K, V> = indexmap::IndexMap<K, V, rustc_hash::FxBuildHasher>;
