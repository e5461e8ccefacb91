//! Commands about one failure file.

pub(crate) mod bisect;
pub(crate) mod explain;
pub(crate) mod export;
pub(crate) mod guard;
pub(crate) mod hunt;
pub(crate) mod minimize;
pub(crate) mod report;
pub(crate) mod repro;
pub(crate) mod show;
pub(crate) mod timeline;

pub(crate) use crate::commands::named_files::{kmb_files, read_kmb};
