//! What the runs of a search report about the functions of servers.

use std::sync::Arc;

/// The functions of a program that are sites.
#[derive(Debug, Default)]
pub struct Functions {
    /// The path of the program.
    pub program: String,
    /// A hash of its code and of `names`.
    pub digest: String,
    /// The package and the name of each function, sorted.
    pub names: Vec<(String, String)>,
    /// Why there are none.
    pub problem: Option<String>,
}

/// A run has started a program, or has entered one of its functions for the first time.
#[derive(Debug)]
pub struct Entered {
    /// The program.
    pub functions: Arc<Functions>,
    /// The place of the function in its list.
    pub function: Option<usize>,
}
