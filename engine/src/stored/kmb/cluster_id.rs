//! Which cluster of servers a failure belongs to.

use std::collections::BTreeMap;
use std::path::Path;

use serde::{Deserialize, Serialize};

use crate::base::system_file;

/// The last argument of each command that `vopr-test` writes begins so.
const JOB: &str = "vopr-job:";

/// A cluster is known by the path of its file. It stays the same when that file is edited, or its project moved.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct ClusterId {
    /// The path of its file within the project.
    pub file: String,
    /// A digest of the absolute path.
    pub place: String,
    /// The Rust test that has written the file, if one has.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub test: Option<RustTest>,
}

/// A test with the crate `vopr-test`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RustTest {
    /// The crate of the test program.
    pub program: String,
    /// The name of the test, with its modules.
    pub name: String,
    /// How many clusters the test runs before this one.
    pub cluster: usize,
    /// Its hosts and groups, each with its number of machines.
    pub hosts: BTreeMap<String, u8>,
}

impl ClusterId {
    /// That of the cluster file at this absolute path.
    pub(crate) fn of(file: &Path) -> ClusterId {
        ClusterId { file: system_file::in_project(file), place: system_file::place(file), test: None }
    }

    /// That of the cluster file that this process runs.
    pub(crate) fn named() -> Option<ClusterId> {
        Some(ClusterId::of(&system_file::named()?.canonicalize().ok()?))
    }

    /// Whether both are of one cluster.
    pub(crate) fn is(&self, other: &ClusterId) -> bool {
        self.place == other.place || self.file == other.file || self.test.is_some() && self.test == other.test
    }

    /// How many parts its path has in common with this absolute one, from their ends. The project may have been moved.
    pub fn likeness(&self, file: &Path) -> usize {
        let parts = Path::new(&self.file).iter().rev().zip(file.iter().rev());
        let is_there = self.place == system_file::place(file);
        if is_there { usize::MAX } else { parts.take_while(|(one, other)| one == other).count() }
    }
}

impl RustTest {
    /// The test that has written a cluster file. `keys` has the JSON of its values.
    pub(super) fn of(keys: &BTreeMap<String, String>) -> Option<RustTest> {
        let words: Vec<String> = serde_json::from_str(keys.get("test")?).ok()?;
        let [program, exact, name, .., job] = &words[..] else { return None };
        let cluster = job.strip_prefix(JOB).filter(|_| exact == "--exact")?.split(':').next()?.parse().ok()?;
        let file = program.rsplit('/').next()?;
        let host = |(key, count): (&String, &String)| {
            Some((key.strip_prefix("roles.")?.strip_suffix(".nodes")?.to_string(), count.parse().ok()?))
        };
        let program = file.rsplit_once('-').map_or(file, |(name, _)| name).into();
        Some(RustTest { program, name: name.clone(), cluster, hosts: keys.iter().filter_map(host).collect() })
    }
}
