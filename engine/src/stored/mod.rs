//! The files that outlive a command: failure files, packed corpora, and lists of known and ignored violations.

pub mod built_in;
pub mod by_system;
pub mod comparison;
pub mod description;
pub mod ignored;
pub mod kmb;
pub mod known;
pub mod named;
pub mod only;
pub mod packed;
pub(crate) mod remedy;
mod reworded;
pub mod stalls;
