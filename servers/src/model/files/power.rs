//! What a power failure leaves of the changes that were not synced, and a report of what it has dropped.
//!
//! The journal is kept up to a random point, and so are the changes of each file. The first lost write may be torn. In half of
//! the failures, the blocks of a file also reach the disk out of order: each page or sector is as it was at some moment since
//! the last sync. On ext4 that holds for blocks that are overwritten and for whole new pages, which then read as zeros. It
//! holds for all blocks of a file whose length has reached the disk with a commit for another file, or by the timer.
//!
//! Under POSIX it holds for all blocks, names are kept or lost one by one, and no order holds between names and content.

use std::collections::BTreeSet;
use std::ops::Range;

use super::journal::Operation;
use super::{Change, FileSystem, Files, Inode, Name, Node, PAGE, ROOT, SECTOR};

/// The most lines of a report, and the most ranges in a line.
const LINES_MAX: usize = 24;
const RANGES_MAX: usize = 6;

/// What a power failure has dropped.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Losses {
    /// A sentence for each file that has lost bytes, and for each change of a name that was undone.
    pub lines: Vec<String>,
    /// Whether it has done something that POSIX allows and ext4 does not do.
    pub needs_posix: bool,
}

impl Losses {
    fn add(&mut self, what: &str, needs_posix: bool) {
        let is_first = needs_posix && !self.needs_posix;
        self.needs_posix |= needs_posix;
        let remark = if needs_posix { " (POSIX allows this, and ext4 does not do it)" } else { "" };
        if self.lines.len() < LINES_MAX || is_first {
            self.lines.push(format!("the power failure {what}{remark}"));
        } else if self.lines.len() == LINES_MAX {
            self.lines.push("the power failure dropped more, which is not listed".into());
        }
    }
}

/// The purposes of draws.
#[derive(Clone, Copy)]
pub(super) enum Draw {
    Journal,
    Name,
    Changes,
    Tears,
    Tear,
    AtPage,
    Blocks,
    /// Followed by two more for each block.
    Block,
}

/// Draws a number below a bound, for a subject and a purpose.
type Below<'a> = &'a dyn Fn([u64; 2], usize) -> usize;

/// What has become of one file.
#[derive(Default)]
struct Fate {
    lost: Vec<Range<usize>>,
    needs_posix: bool,
}

impl Files {
    /// What the last power failure has dropped. A second call returns nothing.
    pub fn take_losses(&mut self) -> Losses {
        std::mem::take(&mut self.losses)
    }

    /// The power fails. `below(what, n)` draws a number below `n`.
    pub(crate) fn crash(&mut self, below: impl Fn([u64; 2], usize) -> usize) {
        self.assert_invariants();
        let is_posix = self.file_system == FileSystem::Posix;
        let cut = below([0, Draw::Journal as u64], self.journal.len() + 1);
        let first_lost = self.journal.get(cut).map_or(u64::MAX, |entry| entry.number);
        let is_name = |operation: &Operation| !matches!(operation, Operation::Resize(_));
        let names: Vec<u64> = self.journal.iter().filter(|it| is_name(&it.operation)).map(|it| it.number).collect();
        self.commit(|it| it.number < first_lost || is_posix && below([it.number, Draw::Name as u64], 4) == 0);

        let mut undone = std::mem::take(&mut self.journal);
        undone.retain(|entry| is_name(&entry.operation));
        let last_kept = names.iter().rfind(|number| undone.binary_search_by_key(*number, |it| it.number).is_err());
        // ext4 would have kept all entries up to this number.
        let committed = self.committed_by_ext4.max(last_kept.copied().unwrap_or(0));
        let first_undone = undone.first().map_or(u64::MAX, |entry| entry.number);
        let last_commit = self.last_commit.max(committed);
        let mut losses = Losses::default();
        for entry in &undone {
            losses.add(&format!("undid {}", self.in_words(&entry.operation)), entry.number <= committed);
        }

        self.keep_durable_names();
        for inode in self.nodes.keys().copied().collect::<Vec<_>>() {
            let journal = committed..if is_posix { first_undone } else { first_lost };
            let node = self.node(inode);
            let (before, fate) = (node.cached.len(), node.lose_power(inode, journal, last_commit, is_posix, &below));
            let after = node.durable.len();
            node.cached.clone_from(&node.durable);
            if !fate.lost.is_empty() || before != after {
                let path = self.path_of(inode).unwrap_or_default();
                losses.add(&in_words(&path.escape_ascii().to_string(), fate.lost, before, after), fate.needs_posix);
            }
        }
        (self.losses, self.has_failed_commit) = (losses, false);
        self.assert_invariants();
    }

    /// Goes back to the durable names, and forgets all that cannot be reached by them.
    fn keep_durable_names(&mut self) {
        self.names = std::mem::take(&mut self.durable_names);

        let (mut reached, mut next) = (BTreeSet::from([ROOT]), vec![ROOT]);
        while let Some(directory) = next.pop() {
            next.extend(self.list(directory).map(|(_, inode)| inode).filter(|inode| reached.insert(*inode)));
        }
        self.names.retain(|(directory, _), _| reached.contains(directory));
        self.nodes.retain(|inode, _| reached.contains(inode));
        self.durable_names.clone_from(&self.names);
    }

    fn in_words(&self, operation: &Operation) -> String {
        let path = |(directory, name): &Name| {
            let directory = self.path_of(*directory).unwrap_or_else(|| "(a removed directory)".into());
            crate::root::join(&directory, name).escape_ascii().to_string()
        };
        match operation {
            Operation::Link(name, _) => format!("the creation of {}", path(name)),
            Operation::Remove(name) => format!("the removal of {}", path(name)),
            Operation::Rename { source, target, .. } => format!("the rename of {} to {}", path(source), path(target)),
            Operation::Exchange([one, other]) => format!("the exchange of {} and {}", path(&one.0), path(&other.0)),
            Operation::Resize(_) => "a change of a length".into(),
        }
    }
}

impl Node {
    /// Brings some of the pending changes to the disk. ext4 has committed its journal up to the start of `journal`, and nothing
    /// from its end on. It may have committed the lengths that the writes up to `last_commit` have given the file.
    fn lose_power(
        &mut self,
        inode: Inode,
        journal: Range<u64>,
        last_commit: u64,
        is_posix: bool,
        below: Below<'_>,
    ) -> Fate {
        let mut fate = Fate { lost: std::mem::take(&mut self.dropped), needs_posix: false };
        // Only a commit brings the length of a dropped append to the disk.
        let bare_lengths = std::mem::take(&mut self.bare_lengths);
        self.pending.retain(|(number, _)| *number <= last_commit || !bare_lengths.contains(number));
        let (pending, flushed) = (std::mem::take(&mut self.pending), std::mem::take(&mut self.flushed_by_ext4));
        let draw = |purpose: Draw, bound| below([inode, purpose as u64], bound);
        // A new length is in the journal, too, so it cannot overtake an entry that was lost.
        let changes_length = |change: &Change| match change {
            Change::Write(start, bytes) => start + bytes.len() > self.durable.len(),
            Change::Resize(_) => true,
        };
        let overtakes = pending.iter().position(|(number, change)| *number >= journal.end && changes_length(change));
        let most = overtakes.filter(|_| !is_posix).unwrap_or(pending.len());
        let kept = draw(Draw::Changes, most + 1);
        let tears = kept < most && draw(Draw::Tears, 2) == 0;

        // How far each write gets if blocks are written in order. The old bytes below `floor` are overwritten in place.
        let (mut floor, mut length, mut reaches) = (self.durable.len(), self.durable.len(), Vec::new());
        for (place, (_, change)) in pending.iter().enumerate() {
            let reach = match *change {
                Change::Resize(new) if place < kept => {
                    (floor, length) = (floor.min(new), new);
                    0
                }
                Change::Write(start, ref bytes) if place < kept => start + bytes.len(),
                Change::Write(start, ref bytes) if place == kept && tears => {
                    let end = start + draw(Draw::Tear, bytes.len().max(1));
                    match () {
                        () if end <= length => end / SECTOR * SECTOR,
                        // Any later record of a log may lie across the end of a page, but the first write always lies here.
                        () if start == 0 && !is_posix => end / PAGE * PAGE,
                        () if draw(Draw::AtPage, 2) == 0 && end.next_multiple_of(PAGE) < start + bytes.len() => {
                            end.next_multiple_of(PAGE)
                        }
                        () if is_posix => end,
                        // Later records of this size lie across the end of a page only at these places.
                        () => end - end % (1 << (bytes.len() | PAGE).trailing_zeros()),
                    }
                }
                _ => 0,
            };
            let reach = Some(reach).filter(|reach| matches!(change, Change::Write(start, _) if reach > start));
            length = length.max(reach.unwrap_or(0));
            reaches.push(reach.unwrap_or(0));
        }
        fate.needs_posix |= overtakes.is_some_and(|place| place < kept || reaches[place] > 0);

        let is_sized_ahead =
            pending.iter().zip(&reaches).any(|((number, _), reach)| *reach == length && *number <= last_commit);
        let block_size = [None, None, Some(PAGE), Some(SECTOR)][draw(Draw::Blocks, 4)];
        // Behind a lost change of the length, the writes from here on went to blocks that the file does not have.
        let mut cut = usize::MAX;
        for (place, (number, change)) in pending.iter().enumerate() {
            let (start, bytes) = match change {
                Change::Write(start, bytes) => (start, &bytes[..]),
                Change::Resize(_) if place < kept => {
                    change.apply(&mut self.durable);
                    continue;
                }
                Change::Resize(new) => {
                    fate.needs_posix |= *number <= journal.start.max(flushed);
                    cut = cut.min(new.next_multiple_of(PAGE));
                    // A truncation clears the rest of its last page, which may reach the disk without the length.
                    (new, &[0; PAGE][..cut.min(self.durable.len()).saturating_sub(*new)])
                }
            };
            self.durable.resize(self.durable.len().max(reaches[place]));
            let (end, size) = (start + bytes.len(), block_size.unwrap_or(PAGE));
            for block in start / size..end.div_ceil(size) {
                let part = (*start).max(block * size)..end.min((block + 1) * size);
                let page = part.start / PAGE * PAGE;
                let is_overwritten = (block + 1) * size <= floor || length == floor;
                let is_free_on_ext4 =
                    is_overwritten || is_sized_ahead || size == PAGE && page >= floor && page + PAGE <= length;
                let in_order = reaches[place].clamp(part.start, part.end);
                let reach = if block_size.is_some() && page < cut && (is_free_on_ext4 || is_posix) {
                    // The block has the changes before this place.
                    let draw = |step, bound| below([inode, Draw::Block as u64 + 2 * block as u64 + step], bound);
                    let moment = [0, pending.len(), draw(0, pending.len() + 1)][draw(1, 3)];
                    if place < moment { self.durable.len().clamp(part.start, part.end) } else { part.start }
                } else {
                    in_order
                };
                self.durable.write(part.start, &bytes[part.start - start..reach - start]);
                fate.needs_posix |=
                    reach != in_order && !is_free_on_ext4 || self.durable.len() < part.end && *number <= flushed;
                fate.lost.extend(Some(reach..part.end).filter(|lost| !lost.is_empty()));
            }
        }
        fate
    }
}

fn in_words(path: &str, mut lost: Vec<Range<usize>>, length_before: usize, length: usize) -> String {
    lost.sort_by_key(|range| range.start);
    lost.dedup_by(|next, joined| {
        let touches = next.start <= joined.end;
        if touches {
            joined.end = joined.end.max(next.end);
        }
        touches
    });
    let mut ranges: Vec<_> = lost.iter().take(RANGES_MAX).map(|it| format!("{} to {}", it.start, it.end - 1)).collect();
    if lost.len() > RANGES_MAX {
        ranges.push(format!("and {} more ranges", lost.len() - RANGES_MAX));
    }
    let new_length = format!("a length of {length} instead of {length_before}");
    match ranges.join(", ") {
        _ if lost.is_empty() => format!("left {path} with {new_length}"),
        ranges if length == length_before => format!("dropped the unsynced bytes {ranges} of {path}"),
        ranges => format!("dropped the unsynced bytes {ranges} of {path}, and left it with {new_length}"),
    }
}

#[cfg(test)]
mod tests {
    use libc::S_IFREG;
    use sim::base::random::{below, prf};

    use super::super::{Scope, WRITEBACK};
    use super::*;

    fn name(text: &str) -> Name {
        (ROOT, text.into())
    }

    fn sync(files: &mut Files, inode: Inode) {
        files.end_sync(files.begin_sync(inode, Scope::All), true);
    }

    /// A disk with the durable file `a`.
    fn synced(file_system: FileSystem, content: &[u8]) -> (Files, Inode) {
        let mut files = Files::default();
        files.set_file_system(file_system);
        let inode = files.create(name("a"), S_IFREG).unwrap();
        files.write(inode, 0, content.into());
        files.settle();
        (files, inode)
    }

    fn crashes(files: &Files) -> impl Iterator<Item = Files> {
        (0..1000).map(|seed| {
            let mut files = files.clone();
            files.crash(|[a, b], bound| below(prf(seed, a, b, 0), bound as u64) as usize);
            files
        })
    }

    /// The content of a file, with `0` for a zero.
    fn text(files: &Files, file: &str) -> String {
        let content = |inode| String::from_utf8_lossy(&files.content(inode).read(0, 99_999)).replace('\0', "0");
        files.get(&name(file)).map_or("none".into(), content)
    }

    /// All that the file `a` holds after some crash.
    fn fates(files: &Files) -> Vec<String> {
        Vec::from_iter(crashes(files).map(|files| text(&files, "a")).collect::<BTreeSet<_>>())
    }

    /// The first byte of each block, in all fates that have whole blocks.
    fn blocks(files: &Files, size: usize) -> Vec<String> {
        let whole = fates(files).into_iter().filter(|fate| fate.len() % size == 0);
        Vec::from_iter(whole.map(|fate| fate.chars().step_by(size).collect()).collect::<BTreeSet<String>>())
    }

    #[test]
    fn a_crash_keeps_what_is_synced_and_a_prefix_of_what_is_appended() {
        let (mut files, inode) = synced(FileSystem::Ext4, b"x");
        assert_eq!(fates(&files), ["x"]);
        files.write(inode, 1, b"ab".into());
        let early = files.begin_sync(inode, Scope::All);
        files.write(inode, 3, b"c".into());
        assert_eq!(fates(&files), ["x", "xa", "xab", "xabc"], "a page may end behind any even number of bytes");
        files.end_sync(early, true);
        assert_eq!(fates(&files), ["xab", "xabc"]);
        files.set_file_system(FileSystem::Posix);
        assert_eq!(fates(&files), ["xab", "xab0", "xabc"]);
    }

    #[test]
    fn only_under_posix_a_small_file_that_is_written_in_one_call_is_torn() {
        for (file_system, is_torn) in [(FileSystem::Ext4, false), (FileSystem::Posix, true)] {
            let (mut files, inode) = synced(file_system, b"");
            files.write(inode, 0, b"ab".into());
            assert_eq!(fates(&files).contains(&"a".into()), is_torn);
        }
    }

    #[test]
    fn only_under_posix_a_record_is_torn_where_no_page_can_end() {
        for (file_system, size, lengths) in [
            (FileSystem::Ext4, 4, &[4, 8][..]),
            (FileSystem::Ext4, 6, &[6, 8, 10, 12]),
            (FileSystem::Posix, 4, &[4, 5, 6, 7, 8]),
        ] {
            let (mut files, inode) = synced(file_system, &vec![b'.'; size]);
            files.write(inode, size, vec![b'n'; size]);
            assert_eq!(Vec::from_iter(fates(&files).iter().map(String::len).collect::<BTreeSet<_>>()), lengths);
        }
    }

    #[test]
    fn sectors_are_overwritten_in_any_order_and_each_as_a_whole() {
        let (mut files, inode) = synced(FileSystem::Ext4, b"..");
        files.write(inode, 0, b"a".into());
        files.write(inode, 1, b"b".into());
        assert_eq!(fates(&files), ["..", "a.", "ab"]);
        let (mut files, inode) = synced(FileSystem::Ext4, &[b'.'; 1024]);
        files.write(inode, 0, vec![b'n'; 1024]);
        assert_eq!((blocks(&files, 512), fates(&files).len()), (["..", ".n", "n.", "nn"].map(String::from).into(), 4));
    }

    #[test]
    fn the_second_page_of_an_append_may_be_durable_without_the_first() {
        let (mut files, inode) = synced(FileSystem::Ext4, b"");
        files.write(inode, 0, vec![b'n'; 2 * PAGE]);
        assert!(blocks(&files, PAGE).contains(&"0n".into()));
        let torn = crashes(&files).find(|files| text(files, "a").starts_with('0') && text(files, "a").ends_with("nn"));
        let line = torn.unwrap().take_losses().lines.remove(0);
        assert!(line.starts_with("the power failure dropped the unsynced bytes 0 to 4095"), "{line}");
    }

    #[test]
    fn only_under_posix_a_new_file_needs_the_sync_of_its_directory() {
        for (file_system, expected) in [(FileSystem::Ext4, &[""][..]), (FileSystem::Posix, &["", "none"])] {
            let mut files = Files::default();
            files.set_file_system(file_system);
            let inode = files.create(name("a"), S_IFREG).unwrap();
            sync(&mut files, inode);
            assert_eq!(fates(&files), expected);
            assert!(crashes(&files).all(|it| it.losses.needs_posix == (text(&it, "a") == "none")));
            sync(&mut files, ROOT);
            assert_eq!(fates(&files), [""]);
        }
    }

    #[test]
    fn a_file_that_replaces_another_without_a_sync_may_have_zeros_and_only_under_posix_be_empty() {
        for (file_system, expected) in [(FileSystem::Ext4, &["0", "n"][..]), (FileSystem::Posix, &["", "0", "n"])] {
            let (mut files, _) = synced(file_system, b"old");
            let new = files.create(name("b"), S_IFREG).unwrap();
            files.write(new, 0, b"n".into());
            files.rename(name("b"), name("a")).unwrap();
            assert_eq!(fates(&files), [expected, &["old"]].concat());
            sync(&mut files, ROOT);
            assert_eq!(fates(&files), expected);
            assert!(crashes(&files).all(|it| it.losses.needs_posix == text(&it, "a").is_empty()));
        }
    }

    #[test]
    fn fdatasync_commits_an_earlier_rename_only_after_an_append() {
        for (start, expected) in [(0, &["none", "old"][..]), (1, &["none"])] {
            let (mut files, _) = synced(FileSystem::Ext4, b"old");
            let mark = files.create(name("mark"), S_IFREG).unwrap();
            files.write(mark, 0, b"0".into());
            files.settle();
            files.rename(name("a"), name("b")).unwrap();
            files.write(mark, start, b"1".into());
            files.end_sync(files.begin_sync(mark, Scope::Data), true);
            assert_eq!(fates(&files), expected);
        }
    }

    #[test]
    fn only_what_linux_has_long_written_back_is_durable() {
        let (mut files, inode) = synced(FileSystem::Ext4, b"x");
        files.write(inode, 1, b"a".into());
        files.age(0, WRITEBACK - 1);
        files.write(inode, 2, b"b".into());
        assert_eq!(fates(&files), ["x", "x0", "xa", "xab"]);
        files.age(WRITEBACK - 1, WRITEBACK);
        assert_eq!(fates(&files), ["xa", "xab"]);
    }

    #[test]
    fn a_failed_sync_loses_its_writes_although_the_cache_shows_them() {
        let (mut files, inode) = synced(FileSystem::Ext4, b"x");
        files.write(inode, 1, b"y".into());
        files.end_sync(files.begin_sync(inode, Scope::All), false);
        assert_eq!(fates(&files), ["x"]);
        sync(&mut files, inode);
        assert_eq!((text(&files, "a"), fates(&files)), ("xy".into(), vec!["x0".into()]));
        let mut uncached = files.clone();
        uncached.drop_cache(inode);
        assert_eq!(text(&uncached, "a"), "x0");
        // A later write to the same page takes them along.
        files.write(inode, 2, b"z".into());
        sync(&mut files, inode);
        assert_eq!(fates(&files), ["xyz"]);
    }

    #[test]
    fn after_random_changes_ext4_never_needs_posix_and_a_loss_is_always_reported() {
        for seed in 0..60 {
            let (mut files, _) = synced(FileSystem::Ext4, &[b'.'; 5000]);
            for step in 0..12 {
                let draw = |what, bound: usize| below(prf(seed, step, what, 1), bound as u64) as usize;
                let [one, other] = [0, 1].map(|what| name(["a", "b"][draw(what, 2)]));
                let inode = files.get(&one).or_else(|_| files.create(one.clone(), S_IFREG)).unwrap();
                match draw(2, 8) {
                    0 => files.rename(one, other).unwrap(),
                    1 => files.resize(inode, draw(3, 9000)),
                    2 => sync(&mut files, inode),
                    _ => files.write(inode, draw(3, 9000), vec![b'a' + step as u8; draw(4, 9000)]),
                }
            }
            let state =
                |files: &Files| ["a", "b"].map(|it| files.get(&name(it)).map(|it| files.content(it).read(0, 99_999)));
            for crashed in crashes(&files).take(30) {
                assert!(!crashed.losses.needs_posix, "seed {seed}: {:?}", crashed.losses);
                assert!(state(&crashed) == state(&files) || !crashed.losses.lines.is_empty(), "seed {seed}");
            }
        }
    }
}
