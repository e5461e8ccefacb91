//! The details of actions: each kind of value that an action carries, and the bytes of a record that hold it.
//!
//! Numbers are little endian. Kinds that no action carries together share their bytes. The table of all bytes is in
//! `codec.rs`.

use crate::base::ids::{CLIENTS_MAX, ClientId, REPLICAS_MAX, ReplicaId, ReplicaSet};
use crate::base::time::{MICROSECOND, MILLISECOND, Time};
use crate::plan::label::Label;
use crate::plan::round::PackedRound;
use crate::plan::slots::{frozen, number, pick};
use crate::plan::{RECORD_BYTES, Target};
use crate::protocol::bft::Weights;
use crate::protocol::derived_lie::{DerivedLie, Path, Way};
use crate::protocol::lie::{Field, How, Lie};
use crate::protocol::message::MessageKind;

/// The encoded form of an action.
pub(super) type Record = [u8; RECORD_BYTES];

/// The unit of times and durations.
pub const TIME_UNIT: Time = 100 * MICROSECOND;
/// The smallest bandwidth in a plan, in bytes per second, and its unit.
pub const BANDWIDTH_MIN: u64 = 10 * BANDWIDTH_UNIT;
const BANDWIDTH_UNIT: u64 = 1000;
/// The unit of a clock's drift, in parts per million.
const DRIFT_UNIT: i32 = 10;
/// The unit of a clock's step, in microseconds.
const STEP_UNIT: i32 = (MILLISECOND / MICROSECOND) as i32;

/// The kinds of messages that a decoded lie is about.
pub const LIE_KINDS: [MessageKind; 15] = [
    MessageKind::Prepare,
    MessageKind::PrepareOk,
    MessageKind::Commit,
    MessageKind::StartViewChange,
    MessageKind::DoViewChange,
    MessageKind::StartView,
    MessageKind::RequestStartView,
    MessageKind::RequestRepair,
    MessageKind::Repair,
    MessageKind::RequestState,
    MessageKind::State,
    MessageKind::Nack,
    MessageKind::Ping,
    MessageKind::Pong,
    MessageKind::Request,
];

/// All fields that a lie can change, in the order of their numbers in an encoded plan.
pub const FIELDS: [Field; 22] = [
    Field::Message,
    Field::View,
    Field::Op,
    Field::Commit,
    Field::LastNormalView,
    Field::Tail,
    Field::TailLength,
    Field::EntryView,
    Field::EntryHash,
    Field::Command,
    Field::RangeStart,
    Field::RangeEnd,
    Field::Sender,
    Field::Signature,
    Field::Reasons,
    Field::Identity,
    Field::Nonce,
    Field::Clock,
    Field::Version,
    Field::Members,
    Field::State,
    Field::Refusal,
];

/// All ways to lie, in the order of their numbers in an encoded plan.
pub const HOWS: [How; 12] = [
    How::Increase,
    How::Decrease,
    How::Huge,
    How::Zero,
    How::Truncate,
    How::Extend,
    How::Forge,
    How::Corrupt,
    How::Silence,
    How::Replay,
    How::Flood,
    How::Agree,
];

/// Declares the details. An entry is `Kind: type, |record| decoded value, |record, value| encode the value;`.
macro_rules! details {
    ($($(#[$doc:meta])* $name:ident: $type:ty, |$from:ident| $decode:expr, |$into:ident, $value:ident| $encode:expr;)*) => {
        /// A value that an action carries.
        #[derive(Debug, PartialEq)]
        pub enum Detail<'a> {
            $($(#[$doc])* $name(&'a mut $type),)*
        }

        impl Detail<'_> {
            /// Writes the value into a record. A value that the bytes cannot hold is replaced by the nearest one that
            /// they can.
            pub(super) fn encode(&self, into: &mut Record) {
                match self {
                    $(Detail::$name(value) => {
                        let ($into, $value) = (into, **value);
                        $encode;
                    })*
                }
            }
        }

        /// Functions that decode a value from a record, named after the kinds.
        #[allow(non_snake_case, reason = "the names of the kinds")]
        pub(super) mod decode {
            use super::*;

            $(pub(crate) fn $name($from: &Record) -> $type {
                $decode
            })*
        }
    };
}

details! {
    /// A target, in byte 7.
    Target: Target, |record| decode_target(record[7]), |record, target| record[7] = encode_target(target);
    /// A duration, in bytes 8 and 9, less 100 µs.
    Duration: Time,
        |record| (Time::from(get(record, 8)) + 1) * TIME_UNIT,
        |record, span| put(record, 8, units(span.saturating_sub(TIME_UNIT), TIME_UNIT));
    /// A share per thousand, in bytes 10 and 11.
    PerMille: u16, |record| get(record, 10) % 1001, |record, share| put(record, 10, share.min(1000));
    /// An additional time, in bytes 10 and 11.
    Extra: Time, |record| Time::from(get(record, 10)) * TIME_UNIT, |record, span| put(record, 10, units(span, TIME_UNIT));
    /// A bandwidth in bytes per second, in bytes 10 and 11 as kB/s, less 10.
    Bandwidth: u64,
        |record| u64::from(get(record, 10)) * BANDWIDTH_UNIT + BANDWIDTH_MIN,
        |record, bandwidth| put(record, 10, units(bandwidth.saturating_sub(BANDWIDTH_MIN), BANDWIDTH_UNIT));
    /// A set of replicas, in byte 14.
    Replicas: ReplicaSet, |record| ReplicaSet(record[14]), |record, set| record[14] = set.0;
    /// The direction: from the target or to it; in the lowest bit of byte 14.
    Outgoing: bool, |record| record[14] & 1 == 1, |record, outgoing| record[14] = u8::from(outgoing);
    /// A client, in byte 14.
    Client: ClientId,
        |record| ClientId(u16::from(record[14]) % CLIENTS_MAX as u16),
        |record, client| record[14] = (client.0 % CLIENTS_MAX as u16) as u8;
    /// A zone of a disk, in byte 14.
    Zone: u8, |record| record[14], |record, zone| record[14] = zone;
    /// A record of the zone, counted back from the last written one; in bytes 10 and 11.
    Record: u16, |record| get(record, 10), |record, back| put(record, 10, back);
    /// The index of a bit or a byte in a record, or a distance in records; in bytes 12 and 13.
    Offset: u16, |record| get(record, 12), |record, offset| put(record, 12, offset);
    /// A number that stands for other random decisions; in bytes 12 and 13.
    Draws: u16, |record| get(record, 12), |record, draws| put(record, 12, draws);
    /// A number of bits, in byte 15, less 1.
    Bits: u8, |record| record[15].saturating_add(1), |record, count| record[15] = count.saturating_sub(1);
    /// A number of bytes, in byte 15, less 1.
    Bytes: u8, |record| record[15].saturating_add(1), |record, count| record[15] = count.saturating_sub(1);
    /// A number of requests, in byte 15, less 1.
    Requests: u8, |record| record[15].saturating_add(1), |record, count| record[15] = count.saturating_sub(1);
    /// A number of effects, in byte 15, of which the low four bits count.
    Effects: u8, |record| record[15] % 16, |record, count| record[15] = count.min(15);
    /// A distance in records, in byte 15.
    Away: u8, |record| record[15], |record, away| record[15] = away;
    /// A step of a clock in microseconds, in bytes 10 and 11 as milliseconds.
    Step: i32,
        |record| i32::from(get(record, 10) as i16) * STEP_UNIT,
        |record, micros| put(record, 10, signed(micros, STEP_UNIT));
    /// The drift of a clock in parts per million, in bytes 10 and 11 in units of ten.
    Drift: i32,
        |record| i32::from(get(record, 10) as i16) * DRIFT_UNIT,
        |record, ppm| put(record, 10, signed(ppm, DRIFT_UNIT));
    /// A lie, in bytes 8 to 13.
    Lie: Lie, |record| decode_lie(record), |record, lie| encode_lie(lie, record);
    /// The other end of a link, in byte 14.
    Peer: Target, |record| decode_target(record[14]), |record, peer| record[14] = encode_target(peer);
    /// A second set of replicas, in byte 12.
    Receivers: ReplicaSet, |record| ReplicaSet(record[12]), |record, set| record[12] = set.0;
    /// A derived lie: kind and item in byte 7, the hash of the path in 8 and 9, way and amount in 12, the count in 13, the receivers in 14.
    Derived: DerivedLie, |record| decode_derived(record), |record, lie| encode_derived(lie, record);
    /// Eight weights of four bits, in bytes 8, 9, 12 and 13.
    Weights: Weights,
        |record| crate::protocol::bft::Weights(u32::from(get(record, 8)) | u32::from(get(record, 12)) << 16),
        |record, weights| [record[8], record[9], record[12], record[13]] = weights.0.to_le_bytes();
}

/// A field of a named action that is no detail, so that a mutation of details leaves it alone. It has 32 bits.
pub(super) trait Word {
    fn of_bits(bits: u32) -> Self;
    fn bits(self) -> u32;
}

impl Word for u32 {
    fn of_bits(bits: u32) -> Self {
        bits
    }

    fn bits(self) -> u32 {
        self
    }
}

impl Word for Label {
    fn of_bits(bits: u32) -> Self {
        Label(bits)
    }

    fn bits(self) -> u32 {
        self.0
    }
}

/// A round has a record of its own.
impl Word for PackedRound {
    fn of_bits(_: u32) -> Self {
        PackedRound::default()
    }

    fn bits(self) -> u32 {
        0
    }
}

fn decode_derived(record: &Record) -> DerivedLie {
    DerivedLie {
        kind: MessageKind::ALL.get(usize::from(record[7] & 31)).copied(),
        field: Path::Hashed(get(record, 8)),
        way: pick(&Way::ALL, frozen::WAYS, record[12] & 15),
        amount: 1 + (record[12] >> 4),
        item: record[7] >> 5,
        to: ReplicaSet(record[14]),
        count: record[13],
    }
}

fn encode_derived(lie: DerivedLie, record: &mut Record) {
    record[7] = lie.kind.map_or(31, |kind| kind as u8) | lie.item.min(7) << 5;
    put(record, 8, lie.field.hash());
    record[12] = number(&Way::ALL, &lie.way) | (lie.amount.clamp(1, 16) - 1) << 4;
    (record[13], record[14]) = (lie.count, lie.to.0);
}

fn get(record: &Record, at: usize) -> u16 {
    u16::from_le_bytes([record[at], record[at + 1]])
}

pub(super) fn put(record: &mut Record, at: usize, word: u16) {
    record[at..at + 2].copy_from_slice(&word.to_le_bytes());
}

pub(super) fn units(span: Time, unit: Time) -> u16 {
    (span / unit).min(u16::MAX.into()) as u16
}

/// A signed value in units, as 16 bits.
fn signed(value: i32, unit: i32) -> u16 {
    (value / unit).clamp(i16::MIN.into(), i16::MAX.into()) as u16
}

fn decode_target(byte: u8) -> Target {
    match byte % (2 + REPLICAS_MAX as u8) {
        0 => Target::Primary,
        1 => Target::Subject,
        replica => Target::Replica(ReplicaId(replica - 2)),
    }
}

fn decode_lie(record: &Record) -> Lie {
    Lie {
        kind: pick(&LIE_KINDS, frozen::LIE_KINDS, record[8]),
        field: pick(&FIELDS, frozen::FIELDS, record[9]),
        how: pick(&HOWS, frozen::HOWS, record[10]),
        amount: decode_amount(record[11]),
        to: decode_replica(record[12]),
        count: record[13].saturating_add(1),
    }
}

fn encode_lie(lie: Lie, record: &mut Record) {
    let Lie { kind, field, how, amount, to, count } = lie;
    record[8] = number(&LIE_KINDS, &kind);
    record[9] = number(&FIELDS, &field);
    record[10] = number(&HOWS, &how);
    record[11] = encode_amount(amount);
    record[12] = encode_replica(to);
    record[13] = count.saturating_sub(1);
}

pub(super) fn decode_replica(byte: u8) -> Option<ReplicaId> {
    (byte >= 128).then_some(ReplicaId(byte % REPLICAS_MAX as u8))
}

pub(super) fn encode_replica(replica: Option<ReplicaId>) -> u8 {
    replica.map_or(0, |replica| 128 + replica.0 % REPLICAS_MAX as u8)
}

fn encode_target(target: Target) -> u8 {
    match target {
        Target::Primary => 0,
        Target::Subject => 1,
        Target::Replica(replica) => 2 + replica.0 % REPLICAS_MAX as u8,
    }
}

/// A lie's amount: half of the bytes mean 1, a quarter 2, an eighth 3, the others 4 to 34 and 255.
fn decode_amount(byte: u8) -> u8 {
    match byte {
        0..=127 => 1,
        128..=191 => 2,
        192..=223 => 3,
        224..=254 => byte - 220,
        255 => 255,
    }
}

fn encode_amount(amount: u8) -> u8 {
    match amount {
        0 | 1 => 0,
        2 => 128,
        3 => 192,
        4..=34 => amount + 220,
        35..=127 => 254,
        128..=255 => 255,
    }
}
