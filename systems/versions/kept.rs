//! The test of the kept failure files that the workspaces in this folder share.

use std::path::Path;

use engine::stored::kmb::Failure;
use sim::{RunOptions, System, Verdict, World};

/// Asserts that a folder of results/findings has so many failure files, and that each replays to its violation and its digest.
pub fn replay<S: System>(folder: &str, count: usize) {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../results/findings").join(folder);
    let files = folder.read_dir().expect("a folder").map(|entry| entry.expect("an entry").path());
    let files: Vec<_> = files.filter(|file| file.extension().is_some_and(|ending| ending == "kmb")).collect();
    assert_eq!(files.len(), count);
    for file in files {
        let (name, kmb) = (file.display(), Failure::read(&file).expect("a failure file"));
        let outcome = World::of::<S>().run(&kmb.case, RunOptions::PLAIN);
        let expected = kmb.expected.as_ref().expect("a violation");
        let is_same = matches!(&outcome.verdict, Verdict::Violated(violation) if expected.matches(violation));
        assert!(is_same, "{name}: {:?}", outcome.verdict);
        assert_eq!(kmb.digest, Some(outcome.digest), "{name}: after a deliberate change, run `just renew`");
    }
}
