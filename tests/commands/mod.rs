//! Tests of the commands.

mod bench;
mod corpus;
mod errors;
mod failures;
mod fuzzing;
mod ignoring;
mod lists;
mod matrix;
mod outside;
mod packing;
mod projects;
mod reports;
mod running;
mod scenario_files;
mod timeline;
