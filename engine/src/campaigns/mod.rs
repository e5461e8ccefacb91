//! What campaigns leave behind: findings, the log, the states that were reached, and the directory that holds all of it.

pub mod campaign_log;
pub mod causes;
pub mod compared;
pub mod counts;
mod damaged_log;
pub mod data_dir;
pub mod evidence;
pub mod finding;
pub mod functions;
pub mod pairs;
pub mod reached;
pub mod rows;
pub mod totals;
pub mod unchecked;
