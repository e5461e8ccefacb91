//! Tests of the repository: layers, dependencies, documentation.

mod crates;
mod dependencies;
mod examples;
mod findings;
mod fuzzing_page;
mod layers;
mod links;
mod pages;
mod rules;
pub(crate) mod tidy;
mod transcripts;
mod version;
mod walks;
#[cfg(unix)]
mod wrapper;
