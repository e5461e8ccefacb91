//! The sites of servers: their log lines, their calls on files, and their sends. A machine names each, and ends its
//! event at one that an action waits for. `entries.rs` adds the entries of their functions.
//!
//! Naming a site changes nothing in a run.

use std::collections::BTreeSet;
use std::net::SocketAddrV4;
use std::ops::Range;

use sim::observers::sites::{Site, SiteKind};
use sim::plan::label::Label;
use syscalls::Sysno as S;

use super::random_names;
use super::site_names::{self, kind_of_file};
use crate::kernel::fs::paths::Place;
use crate::kernel::io::transfer::Transfer;
use crate::kernel::operands::{Buffer, Fd, Operands, PathAt};
use crate::kernel::{Id, Kind, Machine};
use crate::model::files::Inode;
use crate::model::network::{EPHEMERAL, End};
use crate::root::names_of;

/// So many bytes of a message are searched for its type.
const PEEKED: usize = 1024;
/// The first word of a send is shorter, but may be the start of a credential.
const PEEKED_OF_SEND: usize = 128;
/// So many steps of a thread after a log line count as parts of what the line announces, unless the thread waits in between.
const STEPS_OF_A_LINE: u8 = 3;

/// A call of a server that is a site.
#[derive(Clone, Debug)]
pub(in crate::kernel) struct NodeStep {
    pub site_kind: SiteKind,
    /// Such as "the write to `log`".
    pub words: String,
    pub object: Object,
}

/// A log line of a thread.
#[derive(Clone)]
pub(in crate::kernel) struct Line {
    site: Label,
    /// Its [two names](site_names::of_line).
    words: [String; 2],
    /// How many more steps belong to it.
    steps: u8,
}

/// What a step is done to, as far as a fault has to know.
#[derive(Clone, Copy, Debug)]
pub(in crate::kernel) enum Object {
    File(Inode),
    Connection(End),
    /// A file that the call opens.
    Opened {
        writes: bool,
    },
    Other,
}

#[derive(Clone, Default)]
pub(crate) struct Sites {
    /// The commands of the servers.
    pub servers: Vec<Id>,
    /// Whether their standard output has the messages of Maelstrom's protocol.
    pub speaks_maelstrom: bool,
    /// The sites at which the machine stops, each with the number of the visit.
    pub stops: Vec<(Label, u8)>,
    /// The visits that the world has not taken yet.
    pub visits: Vec<Site>,
    /// The commands that look names up as the C library does.
    pub(super) resolvers: BTreeSet<Id>,
    /// The file that was named last, and the same with `*` for its random words, if it has any.
    random_file: Option<(String, String)>,
    /// The thread that has stopped at a site. It is the first to go on.
    pub(in crate::kernel) stopped: Option<Id>,
}

/// The name in a line `vopr cue NAME`, which is a site in any process. A test prints the line without a name to say
/// that it has cues.
pub(crate) fn cue_in(line: &str) -> Option<&str> {
    line.strip_prefix("vopr cue").filter(|name| name.is_empty() || name.starts_with(' ')).map(str::trim)
}

impl Sites {
    /// A thread comes to a site. Returns whether the machine has to stop there.
    pub(in crate::kernel) fn arrive(&mut self, site: Site) -> bool {
        self.visits.push(site);
        let is_over = |(awaited, left): &mut (Label, u8)| {
            *left -= u8::from(site.is_named(*awaited));
            *left == 0
        };
        self.stops.extract_if(.., is_over).count() > 0
    }
}

impl Machine {
    pub(crate) fn sites(&mut self) -> &mut Sites {
        &mut self.sites
    }

    pub(in crate::kernel) fn is_server(&mut self) -> bool {
        let command = self.task().command;
        self.sites.servers.contains(&command)
    }

    /// The current thread is about to carry out its call. Returns whether the machine stops before that.
    pub(in crate::kernel) fn stops_before_call(&mut self) -> bool {
        // A call that has to wait is carried out anew.
        if self.thread().step.is_some() || !self.is_server() {
            return false;
        }
        self.sites.random_file = None;
        let Some(mut step) = self.step_of_call() else { return false };
        if let Some((own, general)) = self.sites.random_file.take().filter(|_| !self.is_awaited(&step.words)) {
            step.words = step.words.replace(&own, &general);
        }
        let stops = self.visit(step.site_kind, true, &step.words);
        self.thread().step = Some(step);
        stops
    }

    /// Whether an action waits for this step. A stored one may name a random file without a `*`.
    fn is_awaited(&self, words: &str) -> bool {
        let lines = self.threads[&self.current].line.iter().flat_map(|line| &line.words);
        let mut ends = lines.map(|line| format!(" that follows {line}")).chain([String::new()]);
        ends.any(|end| ["before", "after"].iter().any(|side| self.awaits(&format!("{side} {words}{end}"))))
    }

    fn awaits(&self, site: &str) -> bool {
        self.entries.awaited.iter().any(|(awaited, _)| *awaited == Label::without_text(site))
    }

    fn name_file(&mut self, path: &[u8]) -> Option<String> {
        let path = &self.masked(path);
        let (own, call) = (kind_of_file(path)?, self.thread().call);
        let is_exclusive = call.number == libc::SYS_openat && call.arguments[2] as i32 & libc::O_EXCL != 0;
        let general = random_names::kind_of(path, is_exclusive, &mut self.files.random_names);
        self.sites.random_file = general.map(|general| (own.clone(), general));
        Some(own)
    }

    /// The call of the current thread has this result. Returns whether the machine stops before the thread learns of it.
    pub(in crate::kernel) fn stops_after_call(&mut self, result: i64) -> bool {
        let Some(step) = self.thread().step.take().filter(|_| result >= 0) else { return false };
        self.note_success(step.site_kind);
        !matches!(step.site_kind, SiteKind::Open | SiteKind::Read | SiteKind::Lookup)
            && self.visit(step.site_kind, false, &step.words)
    }

    /// The current thread has printed a line.
    pub(in crate::kernel) fn visit_line(&mut self, stream: u8, line: &str) {
        // A stated property is no step of the server.
        let is_log = !(stream == 1 && self.sites.speaks_maelstrom || line.starts_with("vopr "));
        if let Some(cue) = cue_in(line).filter(|cue| !cue.is_empty()) {
            self.visit(SiteKind::Line, false, &format!("the cue `{cue}`"));
        } else if is_log
            && self.is_server()
            && let Some([words, with_prefix]) = site_names::of_line(line)
        {
            let is_stored = words != with_prefix && self.awaits(&format!("after {with_prefix}"));
            self.visit(SiteKind::Line, false, if is_stored { &with_prefix } else { &words });
            self.thread().line.iter_mut().for_each(|line| line.words = [words.clone(), with_prefix.clone()]);
        }
    }

    fn visit(&mut self, site_kind: SiteKind, is_before: bool, words: &str) -> bool {
        let name = format!("{} {words}", if is_before { "before" } else { "after" });
        let mut site = Site::new(Label::of(&name), site_kind, is_before);
        if site_kind == SiteKind::Line {
            let words = [words.into(), words.into()];
            self.thread().line = Some(Line { site: site.name, words, steps: STEPS_OF_A_LINE });
        } else if let Some(line) = self.thread().line.as_mut().filter(|line| line.steps > 0) {
            let [own, with_prefix] = line.words.each_ref().map(|words| format!("{name} that follows {words}"));
            site.line = Some(line.site);
            line.steps -= u8::from(!is_before);
            site.name_with_line = Some(Label::of(if self.awaits(&with_prefix) { &with_prefix } else { &own }));
        }
        let stops = self.sites.arrive(site);
        if stops {
            self.stop_at_site();
        }
        stops
    }

    pub(in crate::kernel) fn stop_at_site(&mut self) {
        (self.pace.is_midway, self.sites.stopped) = (true, Some(self.current));
    }

    fn step_of_call(&mut self) -> Option<NodeStep> {
        let call = self.thread().call;
        let (name, it) = (S::new(call.number as usize)?, &mut Operands::new(call.arguments));
        let fd = call.arguments[0] as Fd;
        match name {
            S::write | S::pwrite64 | S::sendto => {
                let (fd, buffer) = (it.get().ok()?, it.get().ok()?);
                self.output(fd, &Transfer::of(buffer))
            }
            S::writev | S::pwritev | S::pwritev2 => {
                let (fd, array) = (it.get().ok()?, it.get().ok()?);
                self.output(fd, &self.vector(array).ok()?)
            }
            S::sendmsg | S::sendmmsg | S::sendfile => self.output(fd, &Transfer::default()),
            S::read | S::pread64 | S::readv | S::preadv | S::preadv2 => self.reading(fd),
            S::getdents64 => self.on_open_file(fd, SiteKind::Read, "the listing of"),
            S::fsync | S::fdatasync => self.on_open_file(fd, SiteKind::Sync, "the sync of"),
            S::fallocate => self.on_open_file(fd, SiteKind::Create, "the allocation of"),
            S::ftruncate => self.on_open_file(fd, SiteKind::Change, "the truncation of"),
            S::open => self.opening(it.path().ok()?, it.get().ok()?),
            S::openat => self.opening(it.get().ok()?, it.get().ok()?),
            S::openat2 => self.opening(it.get().ok()?, self.memory().integer(it.get().ok()?).ok()? as i32),
            S::creat => self.opening(it.path().ok()?, libc::O_CREAT | libc::O_TRUNC),
            S::mkdir => self.new_folder(it.path().ok()?),
            S::mkdirat => self.new_folder(it.get().ok()?),
            S::unlink | S::rmdir => self.on_existing(it.path().ok()?, "the removal of"),
            S::unlinkat => self.on_existing(it.get().ok()?, "the removal of"),
            S::rename => self.on_existing(it.path().ok()?, "the rename of"),
            S::renameat | S::renameat2 => self.on_existing(it.get().ok()?, "the rename of"),
            _ => None,
        }
    }

    /// The bytes of its file that the current thread reads, writes or allocates.
    pub(super) fn range_of_call(&mut self, inode: Inode) -> Option<Range<usize>> {
        let (call, end) = (self.thread().call, self.files.content(inode).len());
        let (name, [fd, address, count, offset, ..]) = (S::new(call.number as usize)?, call.arguments);
        let length = match name {
            S::fallocate => return Some(count as usize..count.checked_add(offset)? as usize),
            S::read | S::write | S::pread64 | S::pwrite64 => count as usize,
            S::readv | S::writev | S::preadv | S::pwritev | S::preadv2 | S::pwritev2 => {
                self.vector(Buffer { address, length: count as usize }).ok()?.length()
            }
            _ => return None,
        };
        let open = self.open_of(fd as Fd).ok()?;
        let start = match name {
            S::write | S::writev | S::pwrite64 | S::pwritev | S::pwritev2 if open.flags & libc::O_APPEND != 0 => end,
            S::pread64 | S::pwrite64 | S::preadv | S::pwritev => offset as usize,
            S::preadv2 | S::pwritev2 if offset != u64::MAX => offset as usize,
            _ => open.position as usize,
        };
        Some(start..start.checked_add(length)?)
    }

    /// A read at the end of a file does not ask the disk.
    fn reading(&mut self, fd: Fd) -> Option<NodeStep> {
        let Kind::File(inode) = self.open_of(fd).ok()?.kind else { return None };
        self.range_of_call(inode).filter(|range| range.start < range.end.min(self.files.content(inode).len()))?;
        self.on_open_file(fd, SiteKind::Read, "the read of")
    }

    pub(super) fn on_open_file(&mut self, fd: Fd, site_kind: SiteKind, words: &str) -> Option<NodeStep> {
        let (Kind::File(inode) | Kind::Directory { inode: Some(inode), .. }) = self.open_of(fd).ok()?.kind else {
            return None;
        };
        Some(NodeStep {
            site_kind,
            words: format!("{words} {}", self.kind_of_inode(inode)?),
            object: Object::File(inode),
        })
    }

    pub(super) fn kind_of_inode(&mut self, inode: Inode) -> Option<String> {
        if self.files.attributes(inode).is_in_memory {
            return None;
        }
        self.files.path_of(inode).map_or(Some("a removed file".into()), |path| self.name_file(&path))
    }

    /// The kind of the file at a path of the disk, and whether the file exists.
    pub(super) fn file_at(&mut self, at: PathAt, changes: bool) -> Option<(String, bool)> {
        let path = self.absolute(at.directory, at.address).ok()?;
        self.file_of(&path, changes)
    }

    fn file_of(&mut self, path: &[u8], changes: bool) -> Option<(String, bool)> {
        // Programs open many files of the host, and each lookup there takes real system calls.
        let place =
            (changes || self.files.in_root(&names_of(path)).is_none()).then(|| self.locate(path, false))?.ok()?;
        let exists = match &place {
            Place::Disk(names) => self.files.find(names).is_ok(),
            Place::Host { origin, .. } => self.root.metadata(origin).is_ok(),
            _ => return None,
        };
        Some((self.name_file(&place.path()?)?, exists))
    }

    fn on_existing(&mut self, at: PathAt, words: &str) -> Option<NodeStep> {
        let (file, _) = self.file_at(at, true).filter(|(_, exists)| *exists)?;
        Some(NodeStep { site_kind: SiteKind::Change, words: format!("{words} {file}"), object: Object::Other })
    }

    fn new_folder(&mut self, at: PathAt) -> Option<NodeStep> {
        let step = self.opening(at, libc::O_CREAT).filter(|step| step.site_kind == SiteKind::Create)?;
        Some(NodeStep { object: Object::Other, ..step })
    }

    fn opening(&mut self, at: PathAt, flags: i32) -> Option<NodeStep> {
        let path = self.absolute(at.directory, at.address).ok()?;
        if self.is_lookup(&path, flags) {
            return Some(NodeStep {
                site_kind: SiteKind::Lookup,
                words: "the lookup of a name".into(),
                object: Object::Other,
            });
        }
        let (site_kind, words) = match self.file_of(&path, flags & (libc::O_CREAT | libc::O_TRUNC) != 0)? {
            (file, false) if flags & libc::O_CREAT != 0 => (SiteKind::Create, format!("the creation of {file}")),
            (file, true) if flags & libc::O_TRUNC != 0 => (SiteKind::Change, format!("the truncation of {file}")),
            (file, true) => (SiteKind::Open, format!("the opening of {file}")),
            _ => return None,
        };
        Some(NodeStep {
            site_kind,
            words,
            object: Object::Opened { writes: flags & libc::O_ACCMODE != libc::O_RDONLY },
        })
    }

    fn output(&mut self, fd: Fd, transfer: &Transfer) -> Option<NodeStep> {
        let (end, port) = match &self.open_of(fd).ok()?.kind {
            Kind::File(_) => return self.on_open_file(fd, SiteKind::Write, "the write to"),
            Kind::Socket(socket) => (socket.end, socket.port),
            Kind::Output(1) => {
                let (kind, is_to_node) = self
                    .sites
                    .speaks_maelstrom
                    .then(|| self.peek(transfer, PEEKED))
                    .and_then(|it| site_names::of_maelstrom(&it))?;
                let site_kind = if is_to_node { SiteKind::Message } else { SiteKind::Local };
                return Some(NodeStep { site_kind, words: format!("the send of `{kind}`"), object: Object::Other });
            }
            _ => return None,
        };
        let send = site_names::of_send(&self.masked(&self.peek(transfer, PEEKED_OF_SEND)));
        let Some(end) = end else {
            let port = port.map(|(_, port, _)| port).filter(|port| !EPHEMERAL.contains(port));
            let from = port.map_or("in a datagram".into(), |port| format!("from UDP port {port}"));
            return Some(NodeStep {
                site_kind: SiteKind::Message,
                words: format!("{send} {from}"),
                object: Object::Other,
            });
        };
        let connection = self.network.connection(end);
        let of = |address: SocketAddrV4| match address.port() {
            port if EPHEMERAL.contains(&port) => "a free port".into(),
            port => format!("port {port}"),
        };
        let link = if end.1 { format!("to {}", of(connection.peer)) } else { format!("from {}", of(connection.local)) };
        let (site_kind, place) = if self.network.is_own(*connection.peer.ip()) {
            (SiteKind::Local, " within the machine")
        } else {
            (SiteKind::Stream, "")
        };
        Some(NodeStep { site_kind, words: format!("{send} {link}{place}"), object: Object::Connection(end) })
    }

    /// The first bytes of a write.
    fn peek(&self, transfer: &Transfer, most: usize) -> Vec<u8> {
        transfer
            .window(0, most)
            .flat_map(|part| self.memory().read(part.address, part.length).unwrap_or_default())
            .collect()
    }
}
