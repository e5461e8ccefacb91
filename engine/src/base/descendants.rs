//! What a process takes together with the nodes that it has started. Linux tells that in `/proc`.

use std::collections::BTreeMap;
use std::fs::DirEntry;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use crate::base::stopwatch::Stopwatch;
use crate::base::{checking, system_file};

/// A worker may have a hundred children, so a reading is used for this long.
const FRESH: Duration = Duration::from_millis(200);
const PAGE_BYTES: u64 = 4096;
/// The name of the processes in a snapshot. Snapshots have a memory limit of their own.
const IN_SNAPSHOT: &str = "vopr-copy";

/// Some fields of `proc_pid_stat(5)`.
struct Stat {
    id: u32,
    name: String,
    parent: u32,
    /// With the children that have ended.
    ticks: u64,
    pages: u64,
}

/// The resources of a process and its descendants.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Usage {
    /// The processor time of all of them, in hundredths of a second.
    pub ticks: u64,
    /// The memory of the descendants alone.
    pub megabytes: u64,
}

impl Stat {
    fn read(id: u32) -> Option<Stat> {
        let text = std::fs::read_to_string(format!("/proc/{id}/stat")).ok()?;
        // The name is in brackets, and may contain anything.
        let (name, fields) = text.split_once('(')?.1.rsplit_once(") ")?;
        let fields: Vec<u64> = fields.split(' ').take(22).map(|field| field.parse().unwrap_or(0)).collect();
        let (parent, pages) = (*fields.get(1)? as u32, *fields.get(21)?);
        Some(Stat { id, name: name.into(), parent, ticks: fields[11..15].iter().sum(), pages })
    }
}

/// The usage of a process with its descendants. Further processes of vopr are left out: they have limits of their own.
/// Returns `None` unless a file describes the system, since no other system starts processes.
pub(crate) fn usage(process: u32) -> Option<Usage> {
    static LATEST: Mutex<BTreeMap<u32, (Stopwatch, Usage)>> = Mutex::new(BTreeMap::new());
    system_file::named()?;
    let mut latest = LATEST.lock().unwrap_or_else(PoisonError::into_inner);
    latest.retain(|_, (age, _)| age.elapsed() <= FRESH);
    Some(latest.entry(process).or_insert_with(|| (Stopwatch::start(), add_up(&family(process), process))).1)
}

/// The process and its children. All processes of nodes are children of the process that simulates them.
fn family(process: u32) -> Vec<Stat> {
    let entries = |folder: &str| std::fs::read_dir(folder).into_iter().flatten().flatten();
    let children = |thread: DirEntry| std::fs::read_to_string(thread.path().join("children")).ok();
    let lists: Vec<String> = entries(&format!("/proc/{process}/task")).filter_map(children).collect();
    // Only a Linux with CONFIG_PROC_CHILDREN has these lists.
    let ids: Vec<u32> = if lists.is_empty() {
        entries("/proc").filter_map(|entry| entry.file_name().to_str()?.parse().ok()).collect()
    } else {
        lists
            .iter()
            .flat_map(|list| list.split_whitespace())
            .filter_map(|id| id.parse().ok())
            .chain([process])
            .collect()
    };
    ids.into_iter().filter_map(Stat::read).collect()
}

fn add_up(all: &[Stat], process: u32) -> Usage {
    let Some(root) = all.iter().find(|stat| stat.id == process) else { return Usage::default() };
    let (mut ticks, mut pages, mut parents) = (root.ticks, 0, vec![process]);
    let is_vopr = |stat: &Stat| stat.name == root.name || stat.name == checking::THREAD_NAME;
    while let Some(parent) = parents.pop() {
        for child in all.iter().filter(|stat| stat.parent == parent && !is_vopr(stat)) {
            ticks += child.ticks;
            pages += if child.name == IN_SNAPSHOT { 0 } else { child.pages };
            parents.push(child.id);
        }
    }
    Usage { ticks, megabytes: (pages * PAGE_BYTES) >> 20 }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[cfg(target_os = "linux")]
    fn the_family_of_a_process_has_its_child() {
        let mut child = std::process::Command::new("sleep").arg("60").spawn().unwrap();
        let ids: Vec<_> = family(std::process::id()).iter().map(|stat| stat.id).collect();
        child.kill().unwrap();
        child.wait().unwrap();
        assert!(ids.contains(&child.id()) && ids.contains(&std::process::id()), "{ids:?}");
    }

    #[test]
    fn a_copy_counts_with_its_time_but_not_its_memory_and_another_worker_not_at_all() {
        let processes =
            [(1, "vopr", 0), (2, "vopr-node", 1), (4, IN_SNAPSHOT, 1), (8, "vopr", 1), (16, "vopr-node", 8)];
        let stat = |(id, name, parent): (u32, &str, u32)| Stat {
            id,
            name: name.into(),
            parent,
            ticks: id.into(),
            pages: (u64::from(id) << 20) / PAGE_BYTES,
        };
        let usage = add_up(&processes.map(stat), 1);
        assert_eq!((usage.ticks, usage.megabytes), (1 + 2 + 4, 2));
    }
}
