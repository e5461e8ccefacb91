//! Readers of the observations other than invariants: cluster view, coverage, marks, triggers, trace,
//! outcomes, and the service that the clients get.

pub mod cluster_view;
pub mod coverage;
pub mod cut_off;
pub(crate) mod exercised;
pub(crate) mod facts;
pub(crate) mod journal;
pub mod lies_in_transit;
pub mod mark;
pub mod marks;
pub(crate) mod notes;
pub mod outcomes;
pub mod service;
pub(crate) mod sites;
pub(crate) mod timing;
pub mod trace;
pub mod triggers;
