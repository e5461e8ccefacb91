//! The files that the model makes up in `/proc`, `/sys`, `/dev` and `/etc`. They are the same on every host.
//!
//! Only what runtimes and servers ask for is here. Any other path below `/proc`, `/sys` and `/dev` does not exist.

use std::fmt::Write;
use std::fs::File;
use std::path::Path;

use sim::base::time::SECOND;

use crate::kernel::clocks::{CALL_TIME, TICK};
use crate::kernel::identity::{MEMORY_BYTES, PROCESSORS, RESIDENT_BYTES};
use crate::kernel::signal::signals::set_of;
use crate::kernel::{Id, Kind, Machine, Task, Thread};
use crate::model::network::Protocol;
use crate::process::{Object, PAGE, preloaded_library};
use crate::root::{Metadata, RootFile};

const PRELOADED: &str = "/dev/vopr-preload.so";
const MOUNTS: &str = "/dev/vda / ext4 rw,relatime 0 0\nproc /proc proc rw 0 0\ntmpfs /dev/shm tmpfs rw 0 0\n";
const MOUNT_INFO: &str = "1 1 254:0 / / rw,relatime - ext4 /dev/vda rw\n2 1 0:2 / /proc rw - proc proc rw\n\
                          3 1 0:3 / /dev/shm rw - tmpfs tmpfs rw\n";

/// The files whose content never changes.
const FIXED: &[(&str, &str)] = &[
    ("/proc/loadavg", "0.00 0.00 0.00 1/1 1\n"),
    ("/proc/mounts", MOUNTS),
    ("/proc/version", "Linux version 6.1.0 (vopr)\n"),
    ("/proc/sys/fs/pipe-max-size", "1048576\n"),
    ("/proc/sys/kernel/osrelease", "6.1.0\n"),
    ("/proc/sys/kernel/pid_max", "4194304\n"),
    ("/proc/sys/net/core/somaxconn", "4096\n"),
    ("/proc/sys/vm/max_map_count", "65530\n"),
    ("/proc/sys/vm/overcommit_memory", "1\n"),
    ("/sys/devices/system/cpu/online", "0-1\n"),
    ("/sys/devices/system/cpu/possible", "0-1\n"),
    ("/sys/devices/system/cpu/present", "0-1\n"),
    ("/sys/devices/system/cpu/cpu0/topology/core_id", "0\n"),
    ("/sys/devices/system/cpu/cpu1/topology/core_id", "1\n"),
    ("/etc/nsswitch.conf", "hosts: files dns\n"),
    (
        "/etc/passwd",
        "root:x:0:0::/root:/bin/sh\nvopr:x:1000:1000::/vopr/data:/bin/sh\nnobody:x:65534:65534::/:/bin/false\n",
    ),
    ("/etc/group", "root:x:0:\nvopr:x:1000:\nnogroup:x:65534:\n"),
];
const OF_MACHINE: [&str; 6] = ["cpuinfo", "meminfo", "net", "self", "stat", "uptime"];
const OF_PROCESS: [&str; 13] = [
    "cmdline",
    "comm",
    "cwd",
    "environ",
    "exe",
    "fd",
    "limits",
    "maps",
    "mountinfo",
    "mounts",
    "stat",
    "statm",
    "status",
];
const DEVICES: [&str; 10] = ["fd", "full", "null", "random", "shm", "stderr", "stdin", "stdout", "urandom", "zero"];

#[allow(clippy::large_enum_variant, reason = "it lives only during one call")]
pub(in crate::kernel) enum Entry {
    File(Kind),
    Directory(Vec<String>),
    Link(Vec<u8>),
    /// A link in `/proc/self/fd` to something without a path, such as a pipe. Opening it copies the descriptor.
    Descriptor(i32),
}

fn text(content: impl Into<Vec<u8>>) -> Entry {
    Entry::File(Kind::Text(content.into()))
}

fn directory<Name: ToString>(names: impl IntoIterator<Item = Name>) -> Entry {
    Entry::Directory(names.into_iter().map(|name| name.to_string()).collect())
}

/// A fixed file, or a directory on the way to some.
fn fixed(names: &[&str]) -> Option<Entry> {
    let path = format!("/{}", names.join("/"));
    if let Some((_, content)) = FIXED.iter().find(|(known, _)| *known == path) {
        return Some(text(*content));
    }
    let mut below = fixed_below(&path);
    below.dedup();
    (!below.is_empty() && names[0] != "etc").then(|| directory(below))
}

fn fixed_below(path: &str) -> Vec<&'static str> {
    FIXED.iter().filter_map(|(known, _)| known.strip_prefix(path)?.strip_prefix('/')?.split('/').next()).collect()
}

impl Machine {
    pub(in crate::kernel) fn made_up(&self, names: &[&[u8]]) -> Option<Entry> {
        if let Some(file) = self.file_of_steps(names) {
            return Some(Entry::File(file));
        } else if !matches!(names.first().copied()?, b"proc" | b"sys" | b"dev" | b"etc") {
            return None;
        }
        let names: Vec<&str> = names.iter().map(|name| str::from_utf8(name).ok()).collect::<Option<_>>()?;
        let (own, uptime) = (self.threads[&self.current].process, self.clocks[0] / SECOND);
        Some(match names[..] {
            ["etc", "ld.so.preload"] => text(PRELOADED),
            ["dev", "vopr-preload.so"] => {
                let real = preloaded_library().ok()?;
                let file = File::open(&real).ok()?;
                let metadata =
                    Metadata { mode: libc::S_IFREG | 0o555, size: file.metadata().ok()?.len(), ..Metadata::default() };
                Entry::File(Kind::Host(RootFile { file: file.into(), path: PRELOADED.into(), metadata, real }.into()))
            }
            ["etc", "passwd" | "group"]
                if self.settings.account.is_some() && self.root.metadata(b"/etc/passwd").is_ok() =>
            {
                return None;
            }
            ["etc", "hosts"] => {
                let lines = (0..self.machines).map(|machine| format!("{} n{machine}\n", self.network.address(machine)));
                let others = self
                    .host_names
                    .iter()
                    .map(|(machine, name)| format!("{} {name}\n", self.network.address(*machine)));
                text(lines.chain(["127.0.0.1 localhost\n".into()]).chain(others).collect::<String>())
            }
            ["etc", "hostname"] | ["proc", "sys", "kernel", "hostname"] => text(format!("n{}\n", self.number)),
            ["dev", "null"] => Entry::File(Kind::Null),
            ["dev", name @ ("zero" | "full")] => Entry::File(Kind::Zero { is_full: name == "full" }),
            ["dev", "random" | "urandom"] => Entry::File(Kind::Random),
            ["dev"] => directory(DEVICES),
            ["dev", "fd"] => Entry::Link("/proc/self/fd".into()),
            ["dev", "stdin"] => Entry::Link("/proc/self/fd/0".into()),
            ["dev", "stdout"] => Entry::Link("/proc/self/fd/1".into()),
            ["dev", "stderr"] => Entry::Link("/proc/self/fd/2".into()),
            ["proc"] => {
                let mut others = fixed_below("/proc");
                others.dedup();
                let files = OF_MACHINE.into_iter().chain(others).map(String::from);
                directory(files.chain(self.tasks.keys().map(Id::to_string)))
            }
            ["proc", "self"] => Entry::Link(own.to_string().into()),
            ["proc", "net"] => Entry::Link("self/net".into()),
            ["proc", "uptime"] => text(format!("{uptime}.00 0.00\n")),
            ["proc", "cpuinfo"] => text((0..PROCESSORS).map(processor).collect::<String>()),
            ["proc", "meminfo"] => {
                let (total, free) = (MEMORY_BYTES >> 10, MEMORY_BYTES >> 11);
                let rest = "Buffers: 0 kB\nCached: 0 kB\nSwapTotal: 0 kB\nSwapFree: 0 kB\nHugepagesize: 2048 kB\n";
                text(format!("MemTotal: {total} kB\nMemFree: {free} kB\nMemAvailable: {free} kB\n{rest}"))
            }
            ["proc", "stat"] => {
                let lines = ["cpu ", "cpu0", "cpu1"].map(|name| format!("{name} 0 0 0 {} 0 0 0 0 0 0\n", 100 * uptime));
                let booted = (self.clocks[1] / SECOND).saturating_sub(uptime);
                text(format!("{}ctxt 0\nbtime {booted}\nprocesses {}\n", lines.concat(), self.last_id))
            }
            ["proc", id, ref rest @ ..] if let Ok(id) = id.parse() => self.of_process(id, rest)?,
            _ => fixed(&names)?,
        })
    }

    /// `id` may also be that of a thread.
    fn of_process(&self, id: Id, names: &[&str]) -> Option<Entry> {
        let process = self.threads.get(&id).map_or(id, |thread| thread.process);
        let (task, threads) = (self.tasks.get(&process)?, self.threads_of(process));
        let name = self.threads.get(&id).map_or_default(Thread::name);
        let (state, family, count) = (if task.is_stopped { 'T' } else { 'S' }, task.family, threads.len());
        Some(match *names {
            [] => directory(OF_PROCESS.into_iter().chain(["task"])),
            ["task"] => directory(threads),
            ["task", thread, ref rest @ ..] => {
                self.of_process(thread.parse().ok().filter(|it| threads.contains(it))?, rest)?
            }
            ["exe"] => Entry::Link(task.program.clone()),
            ["cwd"] => Entry::Link(task.directory.clone()),
            ["fd"] => directory(task.descriptors.keys()),
            ["fd", fd] => self.link_to(process, fd.parse().ok()?)?,
            ["comm"] => Entry::File(Kind::ThreadName(id)),
            ["cmdline"] => text([task.arguments.join(&0), vec![0]].concat()),
            ["environ"] => text(task.environment.clone()),
            ["maps"] => text(self.maps(task)?),
            ["net"] | ["net", "tcp6" | "udp6"] if self.settings.lacks_ipv6 => {
                (names.len() == 1).then(|| directory(["tcp", "udp"]))?
            }
            ["net"] => directory(["tcp", "tcp6", "udp", "udp6"]),
            ["net", name @ ("tcp" | "tcp6")] => text(self.socket_table(Protocol::Tcp, name == "tcp6")),
            ["net", name @ ("udp" | "udp6")] => text(self.socket_table(Protocol::Udp, name == "udp6")),
            ["mounts"] => text(MOUNTS),
            ["mountinfo"] => text(MOUNT_INFO),
            ["limits"] => {
                let [soft, hard] = task.limit(libc::RLIMIT_NOFILE);
                text(format!(
                    "{:26}{:21}{:21}Units\n{:26}{soft:<21}{hard:<21}files\n",
                    "Limit", "Soft Limit", "Hard Limit", "Max open files"
                ))
            }
            ["statm"] => text(format!("{0} {0} 0 0 0 {0} 0\n", RESIDENT_BYTES / PAGE)),
            ["stat"] => {
                let (used, pages) = (task.calls * CALL_TIME / TICK, RESIDENT_BYTES / PAGE);
                let stack = self.images.get(&task.image)?.space.stack_end - PAGE;
                let ids = format!("{id} ({name}) {state} {} {} {}", family.parent, family.group, family.session);
                let times = format!("{used} 0 0 0 {} {} {count} 0 0", 20 + task.niceness, task.niceness);
                text(format!(
                    "{ids} 0 -1 0 0 0 0 0 {times} {RESIDENT_BYTES} {pages} {} 0 0 {stack}{}\n",
                    u64::MAX,
                    " 0".repeat(24)
                ))
            }
            ["status"] => {
                let (user, group) = (task.credentials.user.columns(), task.credentials.group.columns());
                let size = RESIDENT_BYTES >> 10;
                let ids = format!(
                    "Tgid:\t{process}\nPid:\t{id}\nPPid:\t{}\nTracerPid:\t0\nUid:{user}\nGid:{group}",
                    family.parent
                );
                let ignored: u64 = (1..=64).filter(|signal| task.actions.of(*signal).is_ignore()).map(set_of).sum();
                let memory = format!("VmSize:\t{size} kB\nVmHWM:\t{size} kB\nVmRSS:\t{size} kB");
                text(format!(
                    "Name:\t{name}\nState:\t{state}\n{ids}\n{memory}\nThreads:\t{count}\nSigIgn:\t{ignored:016x}\nCpus_allowed_list:\t0-1\n"
                ))
            }
            _ => return None,
        })
    }

    fn link_to(&self, process: Id, fd: i32) -> Option<Entry> {
        let (id, _) = *self.tasks[&process].descriptors.get(&fd)?;
        let path = match self.opens[&id].kind {
            Kind::File(inode) | Kind::Directory { inode: Some(inode), .. } => self.files.path_of(inode),
            Kind::Directory { ref path, .. } => Some(path.clone()),
            Kind::Null => Some("/dev/null".into()),
            Kind::Host(ref file) => Some(file.path.clone()),
            _ => None,
        };
        Some(match path {
            Some(path) => Entry::Link(path),
            None if process == self.threads[&self.current].process => Entry::Descriptor(fd),
            None => Entry::Link(self.status_of_open(id).ok()?.link_target()),
        })
    }

    /// Linux knows the protections. Its own mappings, which have random addresses, are left out.
    fn maps(&self, task: &Task) -> Option<String> {
        let (space, mut text) = (&self.images[&task.image].space, String::new());
        let mut mappings = space.process.mappings().ok()?;
        mappings.retain(|mapping| space.is_mapped(mapping.range.clone()));
        // Whether Linux has joined two neighbours depends on its version.
        mappings.dedup_by(|next, first| {
            let joins = first.range.end == next.range.start && first.permissions == next.permissions;
            let joins = joins && first.file.is_empty() && next.file.is_empty();
            first.range.end = if joins { next.range.end } else { first.range.end };
            joins
        });
        for mapping in mappings {
            let (start, end) = (mapping.range.start, mapping.range.end);
            let name = match space.source_at(start).map(|source| source.object) {
                Some(Object::File(inode)) => {
                    String::from_utf8_lossy(&self.files.path_of(inode).unwrap_or_default()).into()
                }
                _ if end == space.stack_end => "[stack]".into(),
                _ => self
                    .host_files
                    .get(Path::new(&mapping.file))
                    .map_or_default(|it| String::from_utf8_lossy(it).into_owned()),
            };
            writeln!(text, "{start:08x}-{end:08x} {} {:08x} 00:00 0 {name}", mapping.permissions, mapping.offset)
                .ok()?;
        }
        Some(text)
    }
}

fn processor(number: u32) -> String {
    let place = format!("physical id\t: 0\nsiblings\t: {PROCESSORS}\ncore id\t\t: {number}\ncpu cores\t: {PROCESSORS}");
    let flags = "fpu tsc cx8 cmov mmx fxsr sse sse2 rdtscp lm constant_tsc nonstop_tsc";
    format!("processor\t: {number}\nmodel name\t: vopr\ncpu MHz\t\t: 1000.000\n{place}\nflags\t\t: {flags}\n\n")
}
