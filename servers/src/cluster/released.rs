//! The paths of 0.3.0, in which a program chose one cluster for all of its worlds.

use std::path::Path;
use std::sync::OnceLock;

use sim::{Case, Invariant, Runner};

use super::deployment::Site;
use super::invariants::{OneLeader, OneLog};
use super::runner::ClusterRunner;
use super::{file, trial};

static CHOSEN: OnceLock<file::Cluster> = OnceLock::new();

/// A cluster whose programs were checked.
#[derive(Debug)]
pub struct Cluster(file::Cluster);

impl Cluster {
    /// Reads the text of the cluster file at this absolute path.
    ///
    /// # Errors
    /// One line that says what is wrong.
    pub fn parse(text: &str, file: &Path) -> Result<Cluster, String> {
        file::Cluster::parse(text, file).map(Cluster)
    }
}

/// Makes this the cluster of [`world`], [`difference`] and [`is_blind`]. Only the first call counts.
pub fn choose(cluster: Cluster) {
    let _ = CHOSEN.set(cluster.0);
}

fn chosen() -> &'static file::Cluster {
    CHOSEN.get().expect("a cluster is chosen before its first world")
}

/// A world of the chosen cluster. `refused` is told in one line why a run could not go on.
pub fn world(refused: fn(&str)) -> Box<dyn Runner> {
    Box::new(ClusterRunner::new(Site::new(chosen()), refused))
}

/// The first system call at which two runs of a case differ, in words.
pub fn difference(case: &Case) -> Option<String> {
    trial::difference(chosen(), case)
}

/// Whether this invariant needs something that the chosen cluster's file does not name.
pub fn is_blind(invariant: &str) -> bool {
    CHOSEN.get().map_or([OneLeader::NAME, OneLog::NAME].contains(&invariant), |cluster| cluster.is_blind_to(invariant))
}
