//! Programs as they were written against the releases.

mod api;
mod paths;
mod shapes;
