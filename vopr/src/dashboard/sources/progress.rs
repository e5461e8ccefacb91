//! How far the replay of servers is. Its process keeps the percentage as the first byte of a file, since its output is being
//! recorded.

use std::fs::File;
use std::io::{Seek, Write};
use std::path::Path;
use std::time::Duration;

use engine::stored::kmb::Failure;
use engine::systems::SystemEntry;

/// Names the file to the process.
pub(super) const VARIABLE: &str = "VOPR_REPLAY_PROGRESS";
const EVERY: Duration = Duration::from_millis(200);

/// Keeps the file up to date until this process ends.
pub(super) fn report(system: &SystemEntry, kmb: &Failure) {
    let file = std::env::var_os(VARIABLE).and_then(|path| File::options().write(true).open(path).ok());
    let (Some(mut file), Some(cluster)) = (file, system.description()) else { return };
    let end = kmb.expected.as_ref().map_or(kmb.case.config.heal_at, |violation| violation.at).max(1);
    std::thread::spawn(move || {
        // Similar runs begin at 0 again.
        let mut now = 0;
        loop {
            std::thread::sleep(EVERY);
            now = cluster.time_recorded().max(now);
            if now > 0 {
                let _ = file.rewind().and_then(|()| file.write_all(&[(now.min(end) * 100 / end) as u8]));
            }
        }
    });
}

pub(super) fn read(file: &Path) -> Option<u64> {
    std::fs::read(file).ok()?.first().map(|percent| u64::from(*percent))
}
