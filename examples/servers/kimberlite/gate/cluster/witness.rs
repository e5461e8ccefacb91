//! The threads in a node that report to the driver. They only read, and go on when the server hangs.

use std::collections::BTreeMap;
use std::fs::File;
use std::hash::{BuildHasher, RandomState};
use std::io::{self, Write};
use std::net::UdpSocket;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, mpsc};
use std::thread;
use std::time::{Duration, Instant};

use kimberlite_kernel::Effect;
use kimberlite_server::CommandSubmitter;
use kimberlite_vsr::{AppliedCommit, Superblock};
use serde::{Deserialize, Serialize};

use super::{Hosts, NODES, history, rot};
use crate::node::SIDE_PORT;

const BEACON: Duration = Duration::from_millis(100);
/// A shorter pause is no cause for an election.
pub const SILENCE: Duration = Duration::from_millis(450);
/// How long a report waits for the replica.
pub const WAIT: Duration = Duration::from_millis(50);

static WAS_RESET: AtomicBool = AtomicBool::new(false);

#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Report {
    pub round: u32,
    pub incarnation: u64,
    /// The nodes whose beacons arrive, and how many beacons were lost.
    pub hears: [bool; NODES],
    pub losses: u32,
    /// `None` while a write holds the lock of the replica.
    pub replica: Option<Replica>,
    /// The numbers of the writes that the replica has executed.
    pub executed: Vec<u32>,
    /// Whether one step has committed several ops.
    pub has_batched: bool,
    pub was_reset: bool,
    pub is_damaged: bool,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Replica {
    pub view: u64,
    pub is_normal: bool,
    pub leads: bool,
    pub commit: u64,
    /// The op number in its superblock.
    pub recorded: Option<u64>,
    /// The length of each stream in its kernel. `None` if the event loop does not answer.
    pub lengths: Option<BTreeMap<u64, u64>>,
}

/// Prints the server's log. It looks only for the words of the operating system, since Kimberlite's may change.
pub struct Log;

impl Write for Log {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        WAS_RESET.fetch_or(String::from_utf8_lossy(line).contains("reset by peer"), Ordering::Relaxed);
        io::stdout().write(line)
    }

    fn flush(&mut self) -> io::Result<()> {
        io::stdout().flush()
    }
}

fn look_at(id: usize, submitter: &CommandSubmitter) -> Replica {
    let kernel = submitter.kernel_state_snapshot(WAIT * 2 / 3).ok();
    let status = submitter.status();
    let superblock = File::open(format!("data/superblock-{id}.vsr")).and_then(Superblock::open);
    Replica {
        view: status.view.unwrap_or(0),
        is_normal: status.replica_status == Some("normal"),
        leads: status.is_leader,
        commit: status.commit_number.unwrap_or(0),
        recorded: superblock.ok().map(|it| it.op_number().as_u64()),
        lengths: kernel
            .map(|it| it.streams().iter().map(|(id, it)| ((*id).into(), it.current_offset.as_u64())).collect()),
    }
}

fn send_beacons(id: usize, hosts: Hosts, socket: &UdpSocket, folder: &File) {
    for number in 1..u32::MAX {
        // A node whose disk stalls or fails is not sound.
        if folder.sync_all().is_ok() {
            for host in hosts.into_iter().filter(|host| *host != hosts[id]) {
                let _ = socket.send_to(&number.to_le_bytes(), (host, SIDE_PORT));
            }
        }
        thread::sleep(BEACON);
    }
}

/// Each datagram is a number: that of a peer's beacon, or that of the driver's round.
fn answer(
    hosts: Hosts,
    socket: &UdpSocket,
    commits: &mpsc::Receiver<AppliedCommit>,
    look: impl Fn() -> Option<Replica>,
) {
    let mut report = Report { incarnation: RandomState::new().hash_one(0), ..Report::default() };
    let (mut beacons, mut last_op, mut bytes) = ([None::<(u32, Instant)>; NODES], 0, [0; 4]);
    loop {
        let Ok((_, sender)) = socket.recv_from(&mut bytes) else { continue };
        let number = u32::from_le_bytes(bytes);
        if let Some(peer) = hosts.iter().position(|host| *host == sender.ip()).filter(|_| sender.port() == SIDE_PORT) {
            let last = beacons[peer].replace((number, Instant::now()));
            report.losses += u32::from(last.is_some_and(|(last, _)| last + 1 != number));
            continue;
        }
        report.round = number;
        report.hears = beacons.map(|last| last.is_some_and(|(_, time)| time.elapsed() < SILENCE));
        report.replica = look();
        report.was_reset = WAS_RESET.load(Ordering::Relaxed);
        report.is_damaged = rot::has_struck();
        for commit in commits.try_iter() {
            report.has_batched |= commit.op.as_u64() > std::mem::replace(&mut last_op, commit.op.as_u64()) + 1;
            report.executed.extend(commit.effects.iter().filter_map(|effect| match effect {
                Effect::StorageAppend { events, .. } => history::number_of(events.first()?),
                _ => None,
            }));
        }
        let _ = socket.send_to(&serde_json::to_vec(&report).expect("a report is plain data"), sender);
    }
}

pub fn start(id: usize, hosts: Hosts, submitter: Arc<CommandSubmitter>) -> io::Result<()> {
    let commits = submitter.subscribe_applied_commits(4096).ok_or(io::Error::other("the server is in no cluster"))?;
    let socket = UdpSocket::bind((hosts[id], SIDE_PORT))?;
    let (copy, folder) = (socket.try_clone()?, File::open(".")?);
    let (ask, questions) = mpsc::sync_channel::<mpsc::Sender<Replica>>(1);
    let look = move || {
        let (sender, replica) = mpsc::channel();
        ask.try_send(sender).ok()?;
        replica.recv_timeout(WAIT).ok()
    };
    thread::spawn(move || questions.iter().for_each(|sender| drop(sender.send(look_at(id, &submitter)))));
    thread::spawn(move || send_beacons(id, hosts, &copy, &folder));
    thread::spawn(move || answer(hosts, &socket, &commits, look));
    Ok(())
}
