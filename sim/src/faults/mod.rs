//! The active faults of a run: their combined effects, the lies, and the damage budget.

pub mod active;
mod cuts;
pub mod damage_budget;
pub mod derived;
pub mod liars;
