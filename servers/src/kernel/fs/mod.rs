//! Paths, and the files of the disk, of the root and of `/proc`.

pub(super) mod aio;
pub(super) mod attributes;
pub(super) mod copy_up;
pub(super) mod locks;
pub(super) mod metadata;
pub(super) mod names;
pub(super) mod opening;
pub(super) mod paths;
pub(super) mod permissions;
pub(super) mod procfs;
pub(super) mod storage;
