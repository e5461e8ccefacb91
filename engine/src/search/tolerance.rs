//! What a search tolerates: known bugs, and the time and memory of a run.

use serde::{Deserialize, Serialize};

use crate::process::subprocess::Limits;
use crate::stored::known::Known;

/// What is no failure of a run, and what is too much for one.
#[derive(Clone, Serialize, Deserialize)]
pub struct Tolerance {
    /// The causes at which a run ends without being a failure.
    pub known: Known,
    /// The time for each run, and the memory for each job.
    pub limits: Limits,
}

impl Default for Tolerance {
    fn default() -> Self {
        Tolerance { known: Known::default(), limits: Limits::usual() }
    }
}
