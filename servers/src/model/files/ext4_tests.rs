//! Compares the model with real ext4, in both directions. `scripts/ext4-outcomes` records what ext4 does.

use std::collections::{BTreeMap, BTreeSet};

use libc::S_IFREG;
use sim::base::random::{below, prf};
use sim::base::time::SECOND;

use super::power::Draw;
use super::{Files, Name, PAGE, ROOT, Scope};

/// The programs after which ext4 may leave a length that the model lacks. The manual states this limit.
const OTHER_LENGTHS: [&str; 3] = [
    "fsync a, fsync b, create c, write c 4096 4096, write c 0 4096",
    "create c, write a 0 4096, fdatasync a, fsync b, write c 0 4096, allocate c 0 2",
    "fsync b, create c, write b 4096 2, fdatasync! b=EIO, write b 4096 4096, rename b a, fsync ., create b",
];

/// The files by their names.
type Outcome = BTreeMap<Vec<u8>, Vec<u8>>;

/// A line of the record. One without a kind stands for a single trial.
struct Program {
    kind: String,
    calls: String,
    outcomes: Vec<Outcome>,
}

/// `EXT4_OUTCOMES` names another record than the kept one.
fn programs() -> Vec<Program> {
    let kept = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/ext4-outcomes.txt");
    let record = std::fs::read_to_string(std::env::var("EXT4_OUTCOMES").unwrap_or(kept.into())).unwrap();
    assert!(record.lines().count() > 100);
    let file = |text: &str| {
        let (name, runs) = text.split_once(':').unwrap();
        let letters = runs.bytes().filter(|it| !it.is_ascii_digit()).map(|it| if it == b'_' { 0 } else { it });
        let counts = runs.split(|it: char| !it.is_ascii_digit()).skip(1).map(|it| it.parse().unwrap());
        (name.into(), letters.zip(counts).map(|(letter, count)| vec![letter; count]).collect::<Vec<_>>().concat())
    };
    let program = |line: &str| {
        let (head, outcomes) = line.split_once(" =>").unwrap();
        let (kind, calls) = head.split_once(": ").unwrap_or(("", head));
        let outcomes = outcomes.split('|').map(|it| it.split_whitespace().map(file).collect()).collect();
        Program { kind: kind.into(), calls: calls.into(), outcomes }
    };
    record.lines().map(program).collect()
}

fn in_words(outcome: &Outcome) -> String {
    let run = |run: &[u8]| format!("{}{}", if run[0] == 0 { '_' } else { run[0].into() }, run.len());
    let file = |(name, bytes): (&Vec<u8>, &Vec<u8>)| {
        format!("{}:{}", name.escape_ascii(), bytes.chunk_by(u8::eq).map(run).collect::<String>())
    };
    outcome.iter().map(file).collect::<Vec<_>>().join(" ")
}

fn name(text: &str) -> Name {
    (ROOT, text.into())
}

impl Program {
    /// The model after the calls, and the calls to which it would have given another result.
    fn run(&self) -> (Files, Vec<&str>) {
        let mut files = Files::default();
        for (file, length) in [("a", 2), ("b", PAGE)] {
            let inode = files.create(name(file), S_IFREG).unwrap();
            files.write(inode, 0, file.repeat(length).into());
        }
        files.settle();
        if !self.kind.is_empty() {
            files.set_time(0);
            files.set_time(SECOND);
        }
        let (mut is_full, mut differing) = (false, Vec::new());
        for (letter, call) in (b'A'..).zip(self.calls.split(", ")) {
            is_full |= call == "fill .";
            if !carry_out(&mut files, call, letter, is_full) {
                differing.push(call);
            }
        }
        if self.kind == "power" {
            // The trials have commits that the program has not asked for.
            files.age(0, SECOND);
        }
        (files, differing)
    }
}

/// Does what ext4 has done with a call. Returns whether the model expects that result.
fn carry_out(files: &mut Files, call: &str, letter: u8, is_full: bool) -> bool {
    let (call, result) = call.split_once('=').unwrap_or((call, ""));
    let words: Vec<_> = call.split(' ').collect();
    let (inode, number) = (files.get(&name(words[1])).unwrap_or(ROOT), |at: usize| words[at].parse::<usize>().unwrap());
    match words[0].trim_end_matches('!') {
        _ if result == "EROFS" => return files.has_failed_commit,
        "fill" => files.settle(),
        "create" => drop(files.create(name(words[1]), S_IFREG).unwrap()),
        "truncate" => files.resize(inode, number(2)),
        "rename" => files.rename(name(words[1]), name(words[2])).unwrap(),
        "remove" => files.remove(name(words[1]), false).unwrap(),
        kind @ ("write" | "allocate") => {
            let range = number(2)..number(2) + number(3);
            let room = if is_full { files.room(inode, &range) } else { range.len() };
            if kind == "write" {
                files.write(inode, range.start, vec![letter; room]);
                return room == if result.is_empty() { range.len() } else { result.parse().unwrap_or(0) };
            } else if room < range.len() {
                return result == "ENOSPC";
            }
            files.resize(inode, files.content(inode).len().max(range.end));
            files.allocate(inode, range);
        }
        // ext4 commits nothing more, whatever the call returns. Here the model goes on, and a violation says so.
        "fsync" | "fdatasync" if files.has_failed_commit => return true,
        kind @ ("fsync" | "fdatasync") => {
            // A limit: ext4 commits its whole journal for a folder, and the model only up to the folder's last change.
            if inode == ROOT {
                files.touch(ROOT);
            }
            let scope = if kind == "fsync" { Scope::All } else { Scope::Data };
            files.end_sync(files.begin_sync(inode, scope), result.is_empty());
            return result.is_empty() || words[0].ends_with('!');
        }
        _ => panic!("{call} is no call"),
    }
    result.is_empty() && !files.has_failed_commit
}

fn crashed(files: &Files, draw: impl Fn([u64; 2], usize) -> usize) -> Outcome {
    let mut files = files.clone();
    files.crash(draw);
    files.list(ROOT).map(|(name, inode)| (name.into(), files.content(inode).read(0, usize::MAX))).collect()
}

fn draws(seed: u64) -> impl Fn([u64; 2], usize) -> usize {
    move |[a, b], bound| below(prf(seed, a, b, 0), bound as u64) as usize
}

fn assert_none(disagreements: &[String]) {
    assert!(disagreements.is_empty(), "{} disagreements:\n{}", disagreements.len(), disagreements.join("\n"));
}

#[test]
fn calls_fail_as_on_real_ext4() {
    let differing = |it: &Program| {
        // A limit: after these calls, ext4 may have only its journal to write although the model does not know that.
        let is_unknown =
            |call: &str| call.starts_with("allocate") || call.starts_with("truncate") && call.ends_with(" 0");
        let may_abort = it.calls.split(", ").take_while(|call| !call.contains('!')).any(is_unknown);
        let call =
            it.run().1.into_iter().find(|call| !(may_abort && (call.ends_with("EROFS") || call.ends_with("EIO"))));
        call.map(|call| format!("{}: at {call}", it.calls))
    };
    assert_none(&programs().iter().filter_map(differing).collect::<Vec<_>>());
}

#[test]
fn the_model_allows_each_outcome_of_real_ext4() {
    let (mut ruled_out, mut tries) = (Vec::new(), Vec::new());
    for program in programs().into_iter().filter(|it| !OTHER_LENGTHS.contains(&&*it.calls)) {
        let (files, mut missing) = (program.run().0, program.outcomes.clone());
        for seed in 1..=100_000 {
            let outcome = crashed(&files, draws(seed));
            tries.extend(missing.extract_if(.., |real| *real == outcome).map(|_| seed));
            if missing.is_empty() {
                break;
            }
        }
        ruled_out.extend(missing.iter().map(|real| format!("{} => {}", program.calls, in_words(real))));
        if ruled_out.len() >= 10 {
            break;
        }
    }
    let soon = tries.iter().filter(|tries| **tries <= 100).count();
    println!("{soon} of {} outcomes came within 100 power failures", tries.len());
    assert_none(&ruled_out);
    assert!(soon * 10 >= tries.len() * 9, "the model has to reach them in practice");
}

/// The trials do not have every order of writebacks, and ext4 starts some early. So a few programs may differ in their bytes.
#[test]
fn real_ext4_has_the_losses_of_the_model() {
    let programs: Vec<_> = programs().into_iter().filter(|it| it.kind == "power").collect();
    let mut unseen = Vec::new();
    for program in &programs {
        let files = program.run().0;
        // A loop device tears no page.
        let whole_pages = |seed| {
            crashed(&files, |what, bound| match what[1] {
                purpose if purpose == Draw::Tears as u64 => 1,
                purpose if purpose == Draw::Blocks as u64 => draws(seed)(what, bound).min(2),
                _ => draws(seed)(what, bound),
            })
        };
        let outcomes: BTreeSet<_> = (0..50).map(whole_pages).collect();
        let line = |outcome| format!("{} => {}", program.calls, in_words(outcome));
        for outcome in &outcomes {
            assert!(program.outcomes.iter().any(|real| real.keys().eq(outcome.keys())), "{}", line(outcome));
        }
        let real: BTreeSet<_> = program.outcomes.iter().flat_map(samples).collect();
        unseen.extend(outcomes.iter().find(|outcome| samples(outcome).any(|it| !real.contains(&it))).map(line));
    }
    println!("in {} of {} programs, a byte came that no trial has shown", unseen.len(), programs.len());
    assert!(unseen.len() * 20 < programs.len(), "{unseen:#?}");
}

/// Bytes at the ends of pages, each with its file and its position. A missing byte is as lost as a zero.
fn samples(outcome: &Outcome) -> impl Iterator<Item = (&[u8], usize, u8)> {
    outcome.iter().flat_map(|(name, bytes)| {
        let positions = (0..4).flat_map(|page| [0, 1, 2, PAGE - 1].map(|offset| page * PAGE + offset));
        positions.map(|at| (&name[..], at, bytes.get(at).copied().unwrap_or(0)))
    })
}
