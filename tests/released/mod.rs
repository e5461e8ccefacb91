//! Programs as they were written against the releases.

mod paths;
mod shapes;
