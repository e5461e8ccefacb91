//! Readers of the observations other than invariants: cluster view, coverage, marks, triggers, trace,
//! outcomes, and the service that the clients get.

pub mod cluster_view;
pub mod coverage;
pub mod cut_off;
pub mod exercised;
pub mod facts;
pub mod journal;
pub mod lies_in_transit;
pub mod mark;
pub mod marks;
pub mod notes;
pub mod outcomes;
pub mod service;
pub mod sites;
pub mod timing;
pub mod trace;
pub mod triggers;
