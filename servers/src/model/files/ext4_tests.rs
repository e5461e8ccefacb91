//! The model has to allow each outcome that real ext4 has shown. `scripts/ext4-outcomes` records those.

use libc::S_IFREG;
use sim::base::random::{below, prf};

use super::{Files, Name, PAGE, ROOT, Scope};

fn name(text: &str) -> Name {
    (ROOT, text.into())
}

fn after(calls: &str) -> Files {
    let mut files = Files::default();
    for (file, length) in [("a", 2), ("b", PAGE)] {
        let inode = files.create(name(file), S_IFREG).unwrap();
        files.write(inode, 0, file.repeat(length).into());
    }
    files.settle();
    for (letter, call) in (b'A'..).zip(calls.split(", ")) {
        let words: Vec<_> = call.split(' ').collect();
        let inode = files.get(&name(words[1])).unwrap_or(ROOT);
        match words[..] {
            ["create", file] => drop(files.create(name(file), S_IFREG).unwrap()),
            ["write", _, start, count] => {
                files.write(inode, start.parse().unwrap(), vec![letter; count.parse().unwrap()]);
            }
            ["truncate", _, length] => files.resize(inode, length.parse().unwrap()),
            ["rename", source, target] => files.rename(name(source), name(target)).unwrap(),
            ["remove", file] => files.remove(name(file), false).unwrap(),
            ["fsync", _] => files.end_sync(files.begin_sync(inode, Scope::All), true),
            ["fdatasync", _] => files.end_sync(files.begin_sync(inode, Scope::Data), true),
            _ => panic!("{call} is no call"),
        }
    }
    files
}

fn outcome(mut files: Files, seed: u64) -> String {
    files.crash(|[a, b], bound| below(prf(seed, a, b, 0), bound as u64) as usize);
    let run = |run: &[u8]| format!("{}{}", if run[0] == 0 { '_' } else { run[0].into() }, run.len());
    let file = |(name, inode): (&[u8], _)| {
        let runs: Vec<_> = files.content(inode).read(0, usize::MAX).chunk_by(u8::eq).map(run).collect();
        format!("{}:{}", name.escape_ascii(), runs.concat())
    };
    files.list(ROOT).map(file).collect::<Vec<_>>().join(" ")
}

/// `EXT4_OUTCOMES` names another record than the kept one.
#[test]
fn the_model_allows_each_outcome_of_real_ext4() {
    let kept = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/ext4-outcomes.txt");
    let record = std::fs::read_to_string(std::env::var("EXT4_OUTCOMES").unwrap_or(kept.into())).unwrap();
    let is_ruled_out = |line: &&str| {
        let (calls, real) = line.split_once(" =>").unwrap();
        let files = after(calls);
        (0..100_000).all(|seed| outcome(files.clone(), seed) != real.trim())
    };
    let ruled_out: Vec<_> = record.lines().filter(is_ruled_out).take(10).collect();
    assert!(ruled_out.is_empty(), "{ruled_out:#?}");
    assert!(record.lines().count() > 100);
}
