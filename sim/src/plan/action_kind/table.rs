//! The table of all actions. A new entry goes to the end, with the next slot.
//!
//! An entry is `slot lasts Variant { field: Type = Kind } => Fault, words;`.
//!
//! | part | meaning |
//! |---|---|
//! | slot | its number in a fuzzer's input. Failure files have the place of the entry instead, so no entry moves |
//! | `lasts` or `once` | whether `faults/active.rs` applies its effect for a while |
//! | `Kind` | the [`Detail`] that gives the field its bytes. One field may lack it, and is then a [`Word`] |
//! | `Fault` | the fault that a palette or a cluster file has to allow, and as which the action is observed |
//! | words | the arguments of a `format!` |

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::base::ids::{ClientId, ReplicaSet};
use crate::base::time::{MICROSECOND, Time};
use crate::base::words::{replicas, time};
use crate::plan::Target;
use crate::plan::detail::{Detail, Record, Word, decode};
use crate::plan::label::Label;
use crate::plan::round::PackedRound;
use crate::protocol::bft::Weights;
use crate::protocol::derived_lie::DerivedLie;
use crate::protocol::lie::Lie;
use crate::protocol::observation::Fault;

action_kinds! {
    /// Cuts the replicas of `side` off from the others, both ways.
    1 lasts Partition {
        /// One side of the partition; bits of replicas that do not exist are ignored.
        side: ReplicaSet = Replicas,
        duration: Time = Duration,
    } => Partition, "cut {} off from the others for {}", replicas(side), time(duration);
    /// Cuts the target off from all others, both ways.
    2 lasts Isolate { target: Target = Target, duration: Time = Duration }
        => Partition, "isolate {target} for {}", time(duration);
    /// Cuts the links from the target (`outgoing`) or to it, in one direction.
    3 lasts Cut {
        target: Target = Target,
        /// Whether messages from the target are cut; otherwise those to it.
        outgoing: bool = Outgoing,
        duration: Time = Duration,
    } => Cut, "lose all that {target} {} for {}", sends(outgoing), time(duration);
    /// Holds all messages from the target (`outgoing`) or to it until the clog ends.
    4 lasts Clog {
        target: Target = Target,
        /// Whether messages from the target are held; otherwise those to it.
        outgoing: bool = Outgoing,
        duration: Time = Duration,
    } => Clog, "hold back all that {target} {} for {}", sends(outgoing), time(duration);
    /// Loses messages.
    5 lasts Loss {
        /// The share of messages, per thousand.
        per_mille: u16 = PerMille,
        duration: Time = Duration,
    } => Loss, "lose {per_mille} in 1000 messages for {}", time(duration);
    /// Adds up to `extra` to the delay of each message of the target, both ways.
    6 lasts Delay {
        target: Target = Target,
        /// The longest additional delay.
        extra: Time = Extra,
        duration: Time = Duration,
    } => Delay, "delay the messages of {target} by up to {} for {}", time(extra), time(duration);
    /// Delivers messages twice, the second time up to a second later.
    #[serde(alias = "Duplication")]
    7 lasts Duplicate {
        /// The share of messages, per thousand.
        per_mille: u16 = PerMille,
        duration: Time = Duration,
    } => Duplication, "deliver {per_mille} in 1000 messages twice for {}", time(duration);
    /// Lets messages overtake earlier ones, and adds up to 20 ms to the delays.
    #[serde(alias = "Reordering")]
    8 lasts Reorder {
        /// The share of messages, per thousand.
        per_mille: u16 = PerMille,
        duration: Time = Duration,
    } => Reordering, "reorder {per_mille} in 1000 messages for {}", time(duration);
    /// Crashes the target.
    9 once Crash {
        target: Target = Target,
        /// The time until it restarts.
        down: Time = Duration,
    } => Crash, "crash {target} for {}", time(down);
    /// Crashes all replicas.
    10 once PowerLoss {
        /// The time until they restart; each replica takes up to 50 ms longer.
        down: Time = Duration,
    } => PowerLoss, "crash all replicas for at least {}", time(down);
    /// Pauses the target; its messages and timers wait.
    11 lasts Pause { target: Target = Target, duration: Time = Duration }
        => Pause, "pause {target} for {}", time(duration);
    /// Flips a bit of a durable record on the target's disk.
    12 once BitFlip {
        target: Target = Target,
        /// The zone of the disk (modulo the number of zones).
        zone: u8 = Zone,
        /// The record of the zone, counted back from the last written one (modulo the number of records).
        record: u16 = Record,
        /// The bit of the record (modulo the number of bits).
        bit: u16 = Offset,
    } => BitFlip, "flip bit {bit} of record {record} from the last in zone {zone} of {target}'s disk";
    /// Undoes the last write of a record, as if the disk had reported a write that it never made.
    13 once LostWrite {
        target: Target = Target,
        /// The zone of the disk.
        zone: u8 = Zone,
        /// The record, counted back from the last written one.
        record: u16 = Record,
    } => LostWrite, "undo the last write of record {record} from the last in zone {zone} of {target}'s disk";
    /// Writes the record's content over another record, and restores its own earlier content: a misdirected write.
    14 once MisdirectedWrite {
        target: Target = Target,
        /// The zone of the disk.
        zone: u8 = Zone,
        /// The record, counted back from the last written one.
        record: u16 = Record,
        /// The record that is overwritten: this many before it (modulo the number of records).
        away: u16 = Offset,
    } => MisdirectedWrite, "put record {record} from the last in zone {zone} of {target}'s disk {away} records before its place";
    /// Makes syncs and reads of the target fail.
    15 lasts DiskError {
        target: Target = Target,
        /// The share of syncs and reads, per thousand.
        per_mille: u16 = PerMille,
        duration: Time = Duration,
    } => DiskError, "fail {per_mille} in 1000 syncs and reads of {target} for {}", time(duration);
    /// Adds up to `extra` to each sync and read of the target.
    16 lasts DiskSlow {
        target: Target = Target,
        /// The longest additional time.
        extra: Time = Extra,
        duration: Time = Duration,
    } => DiskSlow, "slow the disk of {target} by up to {} for {}", time(extra), time(duration);
    /// Makes the target's disk full: syncs after writes fail.
    17 lasts DiskFull { target: Target = Target, duration: Time = Duration }
        => DiskFull, "fill the disk of {target} for {}", time(duration);
    /// Sets the target's wall clock forward or back.
    18 once ClockStep {
        target: Target = Target,
        /// The step in microseconds.
        micros: i32 = Step,
    } => ClockStep, "set the wall clock of {target} {} by {}", side_of(micros, "back", "forward"), microseconds(micros);
    /// Makes the target's clocks run too slow or too fast.
    19 lasts ClockDrift {
        target: Target = Target,
        /// The additional drift in parts per million.
        ppm: i32 = Drift,
        duration: Time = Duration,
    } => ClockDrift, "let the clocks of {target} drift by {ppm} ppm for {}", time(duration);
    /// Stops the target's clocks: its timers wait.
    20 lasts ClockFreeze { target: Target = Target, duration: Time = Duration }
        => ClockFreeze, "freeze the clocks of {target} for {}", time(duration);
    /// Makes a client send its next requests without a pause.
    0 once Burst {
        /// The client (modulo the number of clients).
        client: ClientId = Client,
        /// The number of requests.
        requests: u8 = Requests,
    } => Burst, "let client {} send {requests} {} at once", client.0, if requests == 1 { "request" } else { "requests" };
    /// Crashes a client. It forgets its request and starts a new session at once.
    21 once ClientCrash {
        /// The client.
        client: ClientId = Client,
    } => ClientCrash, "crash client {}", client.0;
    /// Makes a client send its current request again, to every replica.
    22 once DuplicateRequest {
        /// The client.
        client: ClientId = Client,
    } => DuplicateRequest, "let client {} send its request twice", client.0;
    /// Arms a lie for the liar.
    23 once Lie (lie: Lie = Lie) => Lie, "{lie}";
    /// Cuts the replicas of `side` off from the time service; all replicas, if `side` contains none that exists.
    24 lasts NoNtp {
        /// The replicas concerned.
        side: ReplicaSet = Replicas,
        duration: Time = Duration,
    } => NoNtp, "keep the time service from {} for {}", replicas_or_all(side), time(duration);
    /// Makes the time service send the target a wrong time.
    25 lasts WrongNtp {
        target: Target = Target,
        /// The error in microseconds.
        micros: i32 = Step,
        duration: Time = Duration,
    } => WrongNtp, "tell {target} a time that is {} {} for {}", microseconds(micros), side_of(micros, "behind", "ahead"), time(duration);
    /// Flips several bits of one durable record.
    26 once FlippedBits {
        target: Target = Target,
        /// The zone of the disk.
        zone: u8 = Zone,
        /// The record, counted back from the last written one.
        record: u16 = Record,
        /// The first bit (modulo the number of bits).
        bit: u16 = Offset,
        /// The number of bits; at least 1.
        count: u8 = Bits,
    } => FlippedBits, "flip {count} bits from {bit} on of record {record} from the last in zone {zone} of {target}'s disk";
    /// Truncates a durable record.
    27 once TruncatedRecord {
        target: Target = Target,
        /// The zone of the disk.
        zone: u8 = Zone,
        /// The record, counted back from the last written one.
        record: u16 = Record,
        /// The number of bytes that are kept (modulo the length).
        keep: u16 = Offset,
    } => TruncatedRecord, "cut record {record} from the last in zone {zone} of {target}'s disk off at byte {keep}";
    /// Inserts bytes into a durable record, so that the bytes after them are shifted.
    28 once ShiftedRecord {
        target: Target = Target,
        /// The zone of the disk.
        zone: u8 = Zone,
        /// The record, counted back from the last written one.
        record: u16 = Record,
        /// The position of the inserted bytes (modulo the length).
        from: u16 = Offset,
        /// The number of bytes; at least 1.
        by: u8 = Bytes,
    } => ShiftedRecord, "push {by} bytes in at byte {from} of record {record} from the last in zone {zone} of {target}'s disk";
    /// Makes some reads of the target return older content or another record. The disk itself stays correct.
    29 lasts StaleRead {
        target: Target = Target,
        /// The zone of the disk.
        zone: u8 = Zone,
        /// The content that is returned: 0 for the record's own from before its last write, otherwise that of the
        /// record this many before it.
        away: u8 = Away,
        /// The share of records that are read, per thousand.
        per_mille: u16 = PerMille,
        duration: Time = Duration,
    } => StaleRead, "let reads in zone {zone} of {target}'s disk bring {} for {per_mille} in 1000 records for {}", older(away), time(duration);
    /// Asks for a change of the membership. The administrator repeats the request to the primary until the members are
    /// in force or refused.
    #[serde(alias = "Reconfiguration")]
    30 once Reconfigure {
        /// The wanted members; bits of replicas that do not exist are ignored.
        members: ReplicaSet = Replicas,
    } => Reconfiguration, "ask for {} as the members", replicas(members);
    /// Flips bits in messages from and to the target: up to 32 adjacent bits in each damaged message.
    #[serde(alias = "Garbling")]
    31 lasts Garble {
        target: Target = Target,
        /// The share of messages, per thousand.
        per_mille: u16 = PerMille,
        duration: Time = Duration,
    } => Garbling, "damage {per_mille} in 1000 messages of {target} for {}", time(duration);
    /// Crashes the target while it handles its next event: after a number of effects (messages, replies, writes),
    /// the rest of the event does not happen. If a trigger without a delay observes the target while it handles an
    /// event, this is the event.
    32 once CrashMidway {
        target: Target = Target,
        /// The number of effects that still happen.
        effects: u8 = Effects,
        /// The time until it restarts.
        down: Time = Duration,
    } => CrashMidway, "crash {target} for {}, after {effects} {} of an event", time(down), if effects == 1 { "effect" } else { "effects" };
    /// Limits how many bytes the links of the target carry. What does not fit into their queues is lost.
    #[serde(alias = "Throttling")]
    33 lasts Throttle {
        target: Target = Target,
        /// The limit for each link and direction, in bytes per second.
        bandwidth: u64 = Bandwidth,
        duration: Time = Duration,
    } => Throttling, "limit the links of {target} to {} kB/s for {}", bandwidth / 1000, time(duration);
    /// Runs the first liar twice under one identity, and in a BFT system each liar (`world/twins.rs`).
    34 lasts Twins {
        /// The replicas that exchange messages with the second instance only.
        side: ReplicaSet = Replicas,
        duration: Time = Duration,
    } => Twins, "run the Byzantine replica twice, once for {} only, for {}", replicas(side), time(duration);
    /// Asks the primary once to hand its leadership over to the target. Only for systems that can (`System::FAULTS`).
    35 once Transfer {
        /// The replica that is to lead.
        target: Target = Target,
    } => Transfer, "ask the primary to make {target} its successor";
    /// Stops the target, if it runs, and replaces its disk by an empty one. Only for systems that survive it
    /// (`System::FAULTS`).
    36 once Wipe {
        target: Target = Target,
        /// The time until it starts with the new disk.
        down: Time = Duration,
    } => Wipe, "give {target} an empty disk, {} later", time(down);
    /// One of the target's tasks gets no processor time. Only for systems that have tasks (`System::FAULTS`).
    37 lasts Starve { target: Target = Target, duration: Time = Duration }
        => Starvation, "starve a task of {target} for {}", time(duration);
    /// Begins the next part of the plan. The actions behind this one wait for it: their triggers count from here, and none of
    /// them happens earlier. All random decisions from here on are drawn anew, so that plans which are the same up to here are
    /// the same run up to here (`world/branch.rs`).
    38 once Branch {
        /// Selects the new random decisions; 0 keeps the old ones.
        draws: u16 = Draws,
    } => Branch, "begin the next part of the schedule{}", anew(draws);
    /// Ends all faults now, and clients send no new requests. The run ends as soon as the cluster has converged.
    39 once Heal => Heal, "end all faults and the workload";
    /// Cuts one link, in one direction.
    40 lasts Link {
        /// The sender.
        from: Target = Target,
        /// The receiver.
        to: Target = Peer,
        duration: Time = Duration,
    } => Link, "lose all that {from} sends to {to} for {}", time(duration);
    /// Cuts all links but those of the target.
    41 lasts Star {
        /// The center.
        target: Target = Target,
        duration: Time = Duration,
    } => Link, "cut all links but those of {target} for {}", time(duration);
    /// Cuts the replicas of `side` off from the others, but none from the target.
    42 lasts Bridge {
        /// The replica that reaches both sides.
        target: Target = Target,
        /// One side.
        side: ReplicaSet = Replicas,
        duration: Time = Duration,
    } => Link, "cut {} off from all others but {target} for {}", replicas(side), time(duration);
    /// Puts the replicas in a row, by their ids from the target on, and cuts all links but those between neighbours.
    43 lasts Chain {
        /// The first of the row.
        target: Target = Target,
        duration: Time = Duration,
    } => Link, "link the replicas in a chain that begins at {target} for {}", time(duration);
    /// Crashes the target for good. The others have to be a quorum, and to serve without it. Servers restart at once.
    44 once Kill { target: Target = Target }
        => Stranding, "crash {target} for good";
    /// Cuts links of the target for good. The others have to be a quorum, and to serve whatever it does.
    45 lasts Strand {
        target: Target = Target,
        /// The replicas whose messages still reach it.
        hears: ReplicaSet = Replicas,
        /// The replicas that its messages still reach.
        reaches: ReplicaSet = Receivers,
    } => Stranding, "let {target} hear {} and reach {} for good", only(hears), only(reaches);
    /// Chooses the [options](crate::Options) of the replicas that start from now on.
    46 once Tune {
        /// Selects the options; 0 for the defaults.
        draws: u16 = Draws,
    } => Tuning, "start replicas with other options ({draws})";
    /// Arms a derived lie for the liars. Only for systems with `System::DERIVED_LIES`.
    47 once Falsify (lie: DerivedLie = Derived) => Falsification, "{lie}";
    /// Makes the liars of a BFT system forget their votes and locks (`System::forget`).
    48 once Amnesia => Amnesia, "let the Byzantine replicas forget what they have signed";
    /// Changes the validators of a BFT system, from the first height on that no replica has begun.
    49 once Weigh {
        /// The weight of each replica.
        weights: Weights = Weights,
    } => Weighing, "give the validators the weights {weights:?}";

    // The named actions.
    /// Kills the processes of the target, and starts them again. The machine keeps running.
    50 once Restart { target: Target = Target } => Crash, "kill the processes of {target}, and restart them";
    /// Holds random threads of the target between their system calls.
    51 once HoldThreads { target: Target = Target, duration: Time = Duration }
        => Starvation, "hold threads of {target} between their system calls, for {}", time(duration);
    /// Runs the command of `[admin]` with this name.
    52 once Admin { name: Label, target: Target = Target } => Tuning, "run `{name}` on {target}";
    /// Restarts the target with its command `upgrade`. With `upgrade_after`, use `RollingUpgrade` instead.
    53 once Upgrade { target: Target = Target } => Tuning, "upgrade {target}";
    /// Asks the processes of the target to end, by `SIGTERM` or the key `stop`, and starts them again when they have.
    54 once Terminate { target: Target = Target }
        => Crash, "stop the processes of {target} with SIGTERM, and restart them";
    /// The target's next write or creation of a file fails with `ENOSPC`.
    55 once NoSpace { target: Target = Target } => DiskFull, "fail the next write of {target} with ENOSPC";
    /// The target's next write, sync or other change of a file fails with `EIO`.
    56 once IoError { target: Target = Target } => DiskError, "fail the next call of {target} on a file with EIO";
    /// The target's next write to a file takes half of its bytes. Within a file, it ends at a page boundary, if it has one.
    57 once ShortWrite { target: Target = Target } => DiskFull, "cut the next write of {target} short";
    /// Each call of the target that creates a file, appends to one or fills a hole fails with `ENOSPC`.
    58 once FillDisk { target: Target = Target, duration: Time = Duration }
        => DiskFull, "fill the disk of {target} for {}", time(duration);
    /// Holds the thread that is at a site, or comes to the next one. The other threads go on.
    59 once HoldThread { target: Target = Target, duration: Time = Duration }
        => Starvation, "hold one thread of {target} for {}", time(duration);
    /// Loses the target's next packet or message to another machine.
    60 once DropMessage { target: Target = Target } => Loss, "lose the next message of {target}";
    /// Delays the target's next packet or message to another machine. Later ones overtake it.
    61 once DelayMessage { target: Target = Target, duration: Time = Duration }
        => Delay, "delay the next message of {target} by {}", time(duration);
    /// Resets the TCP connection to another machine on which the target sends next.
    62 once ResetConnection { target: Target = Target } => Cut, "reset the connection on which {target} sends next";
    /// Stops threads of the target between two instructions, and holds them while the others go on.
    63 once Preempt { target: Target = Target, duration: Time = Duration }
        => Starvation, "preempt threads of {target} between two instructions, for {}", time(duration);
    /// Each client sends `count` more requests to the target, whose servers get the first ones at the same instant.
    64 once Rush { target: Target = Target, count: u32 }
        => Burst, "let all clients send to {target} at once, {count} each";
    /// Raises the number of clients to `count`.
    65 once Clients { count: u32 } => Burst, "raise the number of clients to {count}";
    /// The clients send `count` more requests without a pause, mostly writes. This ends an earlier load.
    66 once Load { count: u32 } => Burst, "send {count} requests without a pause, mostly writes";
    /// From now on, half of the requests ask their client to pad the value to this size.
    67 once LargeValues { bytes: u32 } => Burst, "pad values to {bytes} bytes";
    /// So many seconds pass on the machines' clocks. Faults last that much longer, clients are silent, and the plan waits.
    68 once Linger { seconds: u32 }
        => Pause, "let {seconds} s pass, in which the faults go on, and a workload is silent";
    /// The target's next read of a file or listing of a folder fails with `EIO`.
    69 once ReadError { target: Target = Target } => DiskError, "fail the next read of {target} with EIO";
    /// The target's next opening of a file fails with `EMFILE`.
    70 once OpenError { target: Target = Target }
        => DiskError, "fail the next opening of a file by {target} with EMFILE";
    /// Each change of a file fails with `EROFS`. In the end, the servers are restarted on a writable disk.
    71 once ReadOnlyDisk { target: Target = Target, duration: Time = Duration }
        => DiskError, "make the disk of {target} read-only for {}", time(duration);
    /// The target cannot look up the names of other machines, as if the name server were down.
    72 once FailLookups { target: Target = Target, duration: Time = Duration }
        => Cut, "fail the name lookups of {target} for {}", time(duration);
    /// From now on, threads on all machines are held at random points in this function, each time for at most `duration`.
    73 once HoldIn { name: Label, duration: Time = Duration }
        => Starvation, "hold threads in `{name}`, each time for up to {}", time(duration);
    /// From now on, tells a campaign which functions the threads run. It holds none.
    74 once WatchThreads {} => Starvation, "watch which functions the threads run";
    /// Stops the servers of the target, as `SIGSTOP` does. Its kernel still accepts connections and data.
    75 once Suspend { target: Target = Target, duration: Time = Duration }
        => Pause, "pause {target} for {}, but not its kernel", time(duration);
    /// No sync of the target returns until this is over.
    76 once StallDisk { target: Target = Target, duration: Time = Duration }
        => DiskSlow, "stall the syncs of {target} for {}", time(duration);
    /// Loses all packets of the TCP connection on which the target sends next, for good. New connections work.
    77 once SilenceConnection { target: Target = Target }
        => Cut, "silence the connection on which {target} sends next, for good";
    /// Kills the processes of the target, and starts them at a new address, under the same host names.
    78 once NewAddress { target: Target = Target } => Crash, "restart {target} at a new address";
    /// Plays one round. The next action `InOrder` waits for its end.
    79 once Play { round: PackedRound } => Partition, "{round}";
    /// The clients send no new requests. At time 0, they come late.
    80 once PauseClients { duration: Time = Duration } => Burst, "let the clients pause for {}", time(duration);
    /// Loses the requests of all clients to the target. The other replicas still reach it.
    81 once CutClients { target: Target = Target, duration: Time = Duration }
        => Loss, "lose the requests of clients to {target} for {}", time(duration);
    /// Upgrades `count` nodes, beginning with the target. Each waits until all nodes are healthy.
    82 once RollingUpgrade { target: Target = Target, count: u32 }
        => Tuning, "upgrade {count} of the nodes in turn, beginning with {target}";
    /// Restarts the upgraded nodes with their command `node`. Each waits until all nodes are healthy.
    83 once RollBack {} => Tuning, "roll the upgraded nodes back in turn";
    /// Stops and restarts all nodes. Each waits until all nodes are healthy.
    84 once RollingRestart {} => Crash, "restart all nodes in turn";
    /// Takes a backup on the target, and then restores the cluster from it onto empty disks.
    85 once Restore { target: Target = Target } => Tuning, "back up {target}, and restore the cluster onto empty disks";
    /// Destroys the other nodes of the target's role, runs `lost_quorum` on the target, and adds new members.
    86 once LoseQuorum { target: Target = Target }
        => Tuning, "destroy the peers of {target}, and rebuild the cluster from it";
    /// Removes the target from the members, and adds it again with an empty disk.
    87 once Readmit { target: Target = Target }
        => Reconfiguration, "remove {target} from the cluster, and add it again";
    /// Kills one process of the target, as a crash or a lack of memory does. Its other processes go on.
    88 once KillOne { target: Target = Target } => Crash, "kill one process of {target}";
}

fn sends(outgoing: bool) -> &'static str {
    if outgoing { "sends" } else { "is sent" }
}

fn side_of(micros: i32, negative: &'static str, other: &'static str) -> &'static str {
    if micros < 0 { negative } else { other }
}

fn microseconds(micros: i32) -> String {
    time(u64::from(micros.unsigned_abs()) * MICROSECOND)
}

fn anew(draws: u16) -> String {
    if draws == 0 { String::new() } else { format!(", with other random decisions ({draws})") }
}

fn older(away: u8) -> String {
    if away == 0 { "its older content".to_string() } else { format!("the record {away} before it") }
}

fn only(those: ReplicaSet) -> String {
    if those.is_empty() { "nobody".to_string() } else { format!("only {}", replicas(those)) }
}

fn replicas_or_all(side: ReplicaSet) -> String {
    if side.is_empty() { "all replicas".to_string() } else { replicas(side) }
}
