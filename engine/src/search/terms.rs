//! The terms under which a search judges its runs.

use serde::{Deserialize, Serialize};

use crate::process::subprocess::Limits;
use crate::stored::known::Known;

/// What is no failure of a run, and what is too much for one.
#[derive(Clone, Serialize, Deserialize)]
pub struct Terms {
    /// The causes at which a run ends without being a failure.
    pub known: Known,
    /// The time for each run, and the memory for each job.
    pub limits: Limits,
}

impl Default for Terms {
    fn default() -> Self {
        Terms { known: Known::default(), limits: Limits::OF_A_RUN }
    }
}
