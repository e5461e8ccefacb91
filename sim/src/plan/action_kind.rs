//! What an action of a plan does: one entry of `action_kinds!` for each fault that can be injected.
//!
//! From an entry follow the variant, its number in encoded plans, the fault's name in observations, the bytes of its
//! details, and its words. Its effect on the cluster is in `faults/active.rs` (what lasts) or `world/inject.rs` (what
//! is done once); a test of each names what is missing there. How it is drawn at random is in the palette of
//! `scenarios`. This table is closed; a new action goes into that of `named.rs`.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::base::ids::{ClientId, ReplicaSet};
use crate::base::time::{MICROSECOND, Time};
use crate::base::words::{replicas, time};
use crate::plan::Target;
use crate::plan::detail::{Detail, Record, decode};
use crate::plan::label::Label;
use crate::plan::named::{Named, with_named_actions};
use crate::plan::round::PackedRound;
use crate::protocol::bft::Weights;
use crate::protocol::derived_lie::DerivedLie;
use crate::protocol::lie::Lie;
use crate::protocol::observation::Fault;

/// Declares the form of an action in files: the variants in brackets, and the named actions behind them.
macro_rules! stored {
    (
        [$($(#[$own_doc:meta])* $own:ident $({ $($own_field:ident: $own_type:ty,)* })? $(($value:ident: $value_type:ty))?;)*]
        $(#[$doc:meta] $slot:literal $name:ident { $($field:ident: $type:ty),* } => $class:ident, $($words:expr),+;)*
    ) => {
        // The module keeps the enum out of the public paths.
        pub mod view {
            use super::{ClientId, DerivedLie, Deserialize, Label, Lie, PackedRound, ReplicaSet, Serialize, Target, Time, Weights};

            /// An [`ActionKind`](super::ActionKind) in files, and to match on.
            #[derive(Clone, Copy, Debug, Serialize, Deserialize)]
            #[serde(rename = "ActionKind", deny_unknown_fields)]
            #[allow(missing_docs, reason = "`ActionKind` and `Named` describe them")]
            #[non_exhaustive]
            pub enum ActionView {
                $($(#[$own_doc])* $own $({ $($own_field: $own_type,)* })? $(($value_type))?,)*
                $($name { $($field: $type),* },)*
            }
        }
        use view::ActionView;

        impl From<ActionKind> for ActionView {
            fn from(what: ActionKind) -> Self {
                match (Named::of(&what), what) {
                    $((Some(Named::$name { $($field),* }), _) => ActionView::$name { $($field),* },)*
                    $((None, ActionKind::$own $({ $($own_field),* })? $(($value))?) => {
                        ActionView::$own $({ $($own_field),* })? $(($value))?
                    })*
                }
            }
        }

        impl From<ActionView> for ActionKind {
            fn from(stored: ActionView) -> Self {
                match stored {
                    $(ActionView::$own $({ $($own_field),* })? $(($value))? => {
                        ActionKind::$own $({ $($own_field),* })? $(($value))?
                    })*
                    $(ActionView::$name { $($field),* } => Named::$name { $($field),* }.into(),)*
                }
            }
        }
    };
}

/// An entry is `slot lasts Variant { field: type = detail, ... } => fault, words;`, with `once` instead of `lasts` if
/// the action has no duration. Slots are the numbers in encoded plans. No entry moves, since `.kmb` files store the
/// index of the variant. `detail` is the kind of the field, which determines its
/// bytes ([`Detail`]). The words are the arguments of a `format!`.
macro_rules! action_kinds {
    ($(
        $(#[$doc:meta])*
        $slot:literal $time:ident $name:ident
        $({ $($(#[$field_doc:meta])* $field:ident: $type:ty = $detail:ident,)* })?
        $(($value:ident: $value_type:ty = $value_detail:ident))?
        => $fault:ident, $($words:expr),+;
    )*) => {
        /// The effect of an action. Durations count from the moment when it is carried out; the heal phase ends all
        /// effects.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
        #[serde(from = "ActionView", into = "ActionView")]
        pub enum ActionKind {
            $($(#[$doc])* $name $({ $($(#[$field_doc])* $field: $type,)* })? $(($value_type))?,)*
        }

        with_named_actions!(stored! { [$($(#[$doc])* $name $({ $($field: $type,)* })? $(($value: $value_type))?;)*] });

        impl ActionKind {
            /// The number of kinds.
            pub const COUNT: usize = [$($slot),*].len();

            /// The fault's name in observations and in the palette of a scenario.
            pub fn fault(&self) -> Fault {
                match self {
                    _ if let Some(named) = Named::of(self) => named.class(),
                    $(ActionKind::$name { .. } => Fault::$fault,)*
                }
            }

            /// Whether the effect lasts, so that `faults/active.rs` applies it; other actions take effect once.
            pub(crate) fn lasts(&self) -> bool {
                match self {
                    _ if Named::of(self).is_some() => false,
                    $(ActionKind::$name { .. } => action_kinds!(@ $time),)*
                }
            }

            /// The number in an encoded plan.
            pub(super) fn slot(&self) -> u8 {
                match self {
                    $(ActionKind::$name { .. } => $slot,)*
                }
            }

            /// The kind with this number, below [`ActionKind::COUNT`], with the details from `record`.
            pub(super) fn decode(slot: usize, record: &Record) -> ActionKind {
                match slot {
                    $($slot => ActionKind::$name
                        $({ $($field: decode::$detail(record)),* })?
                        $((decode::$value_detail(record)))?,)*
                    _ => unreachable!("slots are looked up in a table of all kinds"),
                }
            }

            /// Calls `each` with every detail, to read or change it.
            pub fn details<'a>(&'a mut self, mut each: impl FnMut(Detail<'a>)) {
                if let Some(named) = Named::of(self) {
                    let ActionKind::Throttle { target, duration, .. } = self else { return };
                    named.has("target").then_some(Detail::Target(target)).into_iter().for_each(&mut each);
                    return named.has("duration").then_some(Detail::Duration(duration)).into_iter().for_each(each);
                }
                match self {
                    $(ActionKind::$name $({ $($field),* })? $(($value))? => {
                        $($(each(Detail::$detail($field));)*)?
                        $(each(Detail::$value_detail($value));)?
                    })*
                }
            }
        }

        impl fmt::Display for ActionKind {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                match *self {
                    _ if let Some(named) = Named::of(self) => named.fmt(f),
                    $(ActionKind::$name $({ $($field),* })? $(($value))? => write!(f, $($words),+),)*
                }
            }
        }

        /// The names of all kinds and their slots, in the order of the variants.
        #[cfg(test)]
        pub(super) const SLOTS: &[(usize, &str)] = &[$(($slot, stringify!($name))),*];
    };
    (@ lasts) => { true };
    (@ once) => { false };
}

action_kinds! {
    /// Cuts the replicas of `side` off from the others, both ways.
    1 lasts Partition {
        /// One side of the partition; bits of replicas that do not exist are ignored.
        side: ReplicaSet = Replicas,
        /// The duration.
        duration: Time = Duration,
    } => Partition, "cut {} off from the others for {}", replicas(side), time(duration);
    /// Cuts the target off from all others, both ways.
    2 lasts Isolate {
        /// The target.
        target: Target = Target,
        /// The duration.
        duration: Time = Duration,
    } => Partition, "isolate {target} for {}", time(duration);
    /// Cuts the links from the target (`outgoing`) or to it, in one direction.
    3 lasts Cut {
        /// The target.
        target: Target = Target,
        /// Whether messages from the target are cut; otherwise those to it.
        outgoing: bool = Outgoing,
        /// The duration.
        duration: Time = Duration,
    } => Cut, "lose all that {target} {} for {}", sends(outgoing), time(duration);
    /// Holds all messages from the target (`outgoing`) or to it until the clog ends.
    4 lasts Clog {
        /// The target.
        target: Target = Target,
        /// Whether messages from the target are held; otherwise those to it.
        outgoing: bool = Outgoing,
        /// The duration.
        duration: Time = Duration,
    } => Clog, "hold back all that {target} {} for {}", sends(outgoing), time(duration);
    /// Loses messages.
    5 lasts Loss {
        /// The share of messages, per thousand.
        per_mille: u16 = PerMille,
        /// The duration.
        duration: Time = Duration,
    } => Loss, "lose {per_mille} in 1000 messages for {}", time(duration);
    /// Adds up to `extra` to the delay of each message of the target, both ways.
    6 lasts Delay {
        /// The target.
        target: Target = Target,
        /// The longest additional delay.
        extra: Time = Extra,
        /// The duration.
        duration: Time = Duration,
    } => Delay, "delay the messages of {target} by up to {} for {}", time(extra), time(duration);
    /// Delivers messages twice, the second time up to a second later.
    #[serde(alias = "Duplication")]
    7 lasts Duplicate {
        /// The share of messages, per thousand.
        per_mille: u16 = PerMille,
        /// The duration.
        duration: Time = Duration,
    } => Duplication, "deliver {per_mille} in 1000 messages twice for {}", time(duration);
    /// Lets messages overtake earlier ones, and adds up to 20 ms to the delays.
    #[serde(alias = "Reordering")]
    8 lasts Reorder {
        /// The share of messages, per thousand.
        per_mille: u16 = PerMille,
        /// The duration.
        duration: Time = Duration,
    } => Reordering, "reorder {per_mille} in 1000 messages for {}", time(duration);
    /// Crashes the target.
    9 once Crash {
        /// The target.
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
    11 lasts Pause {
        /// The target.
        target: Target = Target,
        /// The duration.
        duration: Time = Duration,
    } => Pause, "pause {target} for {}", time(duration);
    /// Flips a bit of a durable record on the target's disk.
    12 once BitFlip {
        /// The target.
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
        /// The target.
        target: Target = Target,
        /// The zone of the disk.
        zone: u8 = Zone,
        /// The record, counted back from the last written one.
        record: u16 = Record,
    } => LostWrite, "undo the last write of record {record} from the last in zone {zone} of {target}'s disk";
    /// Writes the record's content over another record, and restores its own earlier content: a misdirected write.
    14 once MisdirectedWrite {
        /// The target.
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
        /// The target.
        target: Target = Target,
        /// The share of syncs and reads, per thousand.
        per_mille: u16 = PerMille,
        /// The duration.
        duration: Time = Duration,
    } => DiskError, "fail {per_mille} in 1000 syncs and reads of {target} for {}", time(duration);
    /// Adds up to `extra` to each sync and read of the target.
    16 lasts DiskSlow {
        /// The target.
        target: Target = Target,
        /// The longest additional time.
        extra: Time = Extra,
        /// The duration.
        duration: Time = Duration,
    } => DiskSlow, "slow the disk of {target} by up to {} for {}", time(extra), time(duration);
    /// Makes the target's disk full: syncs after writes fail.
    17 lasts DiskFull {
        /// The target.
        target: Target = Target,
        /// The duration.
        duration: Time = Duration,
    } => DiskFull, "fill the disk of {target} for {}", time(duration);
    /// Sets the target's wall clock forward or back.
    18 once ClockStep {
        /// The target.
        target: Target = Target,
        /// The step in microseconds.
        micros: i32 = Step,
    } => ClockStep, "set the wall clock of {target} {} by {}", side_of(micros, "back", "forward"), microseconds(micros);
    /// Makes the target's clocks run too slow or too fast.
    19 lasts ClockDrift {
        /// The target.
        target: Target = Target,
        /// The additional drift in parts per million.
        ppm: i32 = Drift,
        /// The duration.
        duration: Time = Duration,
    } => ClockDrift, "let the clocks of {target} drift by {ppm} ppm for {}", time(duration);
    /// Stops the target's clocks: its timers wait.
    20 lasts ClockFreeze {
        /// The target.
        target: Target = Target,
        /// The duration.
        duration: Time = Duration,
    } => ClockFreeze, "freeze the clocks of {target} for {}", time(duration);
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
        /// The duration.
        duration: Time = Duration,
    } => NoNtp, "keep the time service from {} for {}", replicas_or_all(side), time(duration);
    /// Makes the time service send the target a wrong time.
    25 lasts WrongNtp {
        /// The target.
        target: Target = Target,
        /// The error in microseconds.
        micros: i32 = Step,
        /// The duration.
        duration: Time = Duration,
    } => WrongNtp, "tell {target} a time that is {} {} for {}", microseconds(micros), side_of(micros, "behind", "ahead"), time(duration);
    /// Flips several bits of one durable record.
    26 once FlippedBits {
        /// The target.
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
        /// The target.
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
        /// The target.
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
        /// The target.
        target: Target = Target,
        /// The zone of the disk.
        zone: u8 = Zone,
        /// The content that is returned: 0 for the record's own from before its last write, otherwise that of the
        /// record this many before it.
        away: u8 = Away,
        /// The share of records that are read, per thousand.
        per_mille: u16 = PerMille,
        /// The duration.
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
        /// The target.
        target: Target = Target,
        /// The share of messages, per thousand.
        per_mille: u16 = PerMille,
        /// The duration.
        duration: Time = Duration,
    } => Garbling, "damage {per_mille} in 1000 messages of {target} for {}", time(duration);
    /// Crashes the target while it handles its next event: after a number of effects (messages, replies, writes),
    /// the rest of the event does not happen. If a trigger without a delay observes the target while it handles an
    /// event, this is the event.
    32 once CrashMidway {
        /// The target.
        target: Target = Target,
        /// The number of effects that still happen.
        effects: u8 = Effects,
        /// The time until it restarts.
        down: Time = Duration,
    } => CrashMidway, "crash {target} for {}, after {effects} {} of an event", time(down), if effects == 1 { "effect" } else { "effects" };
    /// Limits how many bytes the links of the target carry. What does not fit into their queues is lost.
    #[serde(alias = "Throttling")]
    33 lasts Throttle {
        /// The target.
        target: Target = Target,
        /// The limit for each link and direction, in bytes per second.
        bandwidth: u64 = Bandwidth,
        /// The duration.
        duration: Time = Duration,
    } => Throttling, "limit the links of {target} to {} kB/s for {}", bandwidth / 1000, time(duration);
    /// Runs the first liar twice under one identity, and in a BFT system each liar (`world/twins.rs`).
    34 lasts Twins {
        /// The replicas that exchange messages with the second instance only.
        side: ReplicaSet = Replicas,
        /// The duration.
        duration: Time = Duration,
    } => Twins, "run the liar twice, once for {} only, for {}", replicas(side), time(duration);
    /// Asks the primary once to hand its leadership over to the target. Only for systems that can (`System::FAULTS`).
    35 once Transfer {
        /// The replica that is to lead.
        target: Target = Target,
    } => Transfer, "ask the primary to make {target} its successor";
    /// Stops the target, if it runs, and replaces its disk by an empty one. Only for systems that survive it
    /// (`System::FAULTS`).
    36 once Wipe {
        /// The target.
        target: Target = Target,
        /// The time until it starts with the new disk.
        down: Time = Duration,
    } => Wipe, "give {target} an empty disk, {} later", time(down);
    /// One of the target's tasks gets no processor time. Only for systems that have tasks (`System::FAULTS`).
    37 lasts Starve {
        /// The target.
        target: Target = Target,
        /// The duration.
        duration: Time = Duration,
    } => Starvation, "starve a task of {target} for {}", time(duration);
    /// Begins the next part of the plan. The actions behind this one wait for it: their triggers count from here, and none of
    /// them happens earlier. All random decisions from here on are drawn anew, so that plans which are the same up to here are
    /// the same run up to here (`world/branch.rs`).
    38 once Branch {
        /// Selects the new random decisions; 0 keeps the old ones.
        draws: u16 = Draws,
    } => Branch, "begin the next part of the plan{}", anew(draws);
    /// Begins the heal phase now, and clients send no new requests. The run ends as soon as the cluster has converged.
    39 once Heal => Heal, "end all faults and the workload";
    /// Cuts one link, in one direction.
    40 lasts Link {
        /// The sender.
        from: Target = Target,
        /// The receiver.
        to: Target = Peer,
        /// The duration.
        duration: Time = Duration,
    } => Link, "lose all that {from} sends to {to} for {}", time(duration);
    /// Cuts all links but those of the target.
    41 lasts Star {
        /// The center.
        target: Target = Target,
        /// The duration.
        duration: Time = Duration,
    } => Link, "cut all links but those of {target} for {}", time(duration);
    /// Cuts the replicas of `side` off from the others, but none from the target.
    42 lasts Bridge {
        /// The replica that reaches both sides.
        target: Target = Target,
        /// One side.
        side: ReplicaSet = Replicas,
        /// The duration.
        duration: Time = Duration,
    } => Link, "cut {} off from all others but {target} for {}", replicas(side), time(duration);
    /// Puts the replicas in a row, by their ids from the target on, and cuts all links but those between neighbours.
    43 lasts Chain {
        /// The first of the row.
        target: Target = Target,
        /// The duration.
        duration: Time = Duration,
    } => Link, "link the replicas in a chain that begins at {target} for {}", time(duration);
    /// Crashes the target for good. The others have to be a quorum, and to serve without it. Servers restart at once.
    44 once Kill {
        /// The target.
        target: Target = Target,
    } => Stranding, "crash {target} for good";
    /// Cuts links of the target for good. The others have to be a quorum, and to serve whatever it does.
    45 lasts Strand {
        /// The target.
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
    48 once Amnesia => Amnesia, "let the liars forget what they have signed";
    /// Changes the validators of a BFT system, from the first height on that no replica has begun.
    49 once Weigh {
        /// The weight of each replica.
        weights: Weights = Weights,
    } => Weighing, "give the validators the weights {weights:?}";
}

impl ActionKind {
    /// The replica that the action targets, if any.
    pub fn target(&self) -> Option<Target> {
        let mut kind = *self;
        kind.target_mut().map(|target| *target)
    }

    /// The same, mutable.
    pub fn target_mut(&mut self) -> Option<&mut Target> {
        let mut found = None;
        self.details(|detail| {
            if let Detail::Target(target) = detail {
                found = Some(target);
            }
        });
        found
    }

    /// The duration, if the effect lasts.
    pub fn duration(&self) -> Option<Time> {
        let (mut kind, mut found) = (*self, None);
        kind.details(|detail| {
            if let Detail::Duration(duration) = detail {
                found = Some(*duration);
            }
        });
        found
    }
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
