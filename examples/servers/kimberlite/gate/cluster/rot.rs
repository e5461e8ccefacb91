//! Damages the files of a running node. vopr's own damage shows only after a power failure, which ends the event loops
//! of the other nodes (finding 5).

use std::fs::{self, File};
use std::io;
use std::os::unix::fs::FileExt;
use std::path::Path;

const MARK: &str = "damaged";

pub fn has_struck() -> bool {
    Path::new(MARK).exists()
}

/// Flips a bit in every sector of each file with this extension. Returns the number of bits.
fn flip(path: &Path, extension: &str) -> io::Result<usize> {
    if path.is_dir() {
        return fs::read_dir(path)?.map(|entry| flip(&entry?.path(), extension)).sum();
    }
    if path.extension().is_none_or(|it| it != extension) {
        return Ok(0);
    }
    let file = File::options().write(true).open(path)?;
    (0..).zip(fs::read(path)?).skip(20).step_by(512).map(|(place, byte)| file.write_at(&[byte ^ 1], place)).sum()
}

pub fn run(extension: &str) -> io::Result<()> {
    fs::write(MARK, "")?;
    if flip(Path::new("data"), extension)? == 0 {
        return Err(io::Error::other(format!("the node has no data in a file *.{extension}")));
    }
    Ok(())
}
