//! A round in twelve bytes, as an input and an action in memory have it. All bytes decode, and zeros are the plain round.
//!
//! | byte | field |
//! |------|-------|
//! | 0, 1, 2 | `side`, `mute`, `deaf` |
//! | 3, 4 | `blocked`, `blocked_to` |
//! | 5, 6 | `stalled_disks`, `stopped_timers` |
//! | 7    | `asked` |
//! | 8    | from the lowest bit: `requests` (4 bits), `held` (2), `holds`, `copies` |
//! | 9    | `until` (5 bits), `retries`, `elects` |
//! | 10   | `count` less 1 |
//! | 11   | `wait`, in units of 10 ms |
//!
//! A group is a set below 128. The next three blocks of 32 values are the quorums, and the last block has [`ROLES`].

use std::fmt;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::{Blocked, Group, Held, Round, RoundStep};
use crate::base::ids::ReplicaSet;
use crate::base::time::Time;
use crate::plan::slots::{number, pick};
use crate::protocol::observation::MessageKind;

const ROLES: [Group; 7] = [
    Group::All,
    Group::Same,
    Group::Subject,
    Group::Primary,
    Group::OldPrimary,
    Group::Outside,
    Group::OutsideAndPrimaries,
];
const HELD: [Held; 4] = [Held::Stay, Held::Deliver, Held::DeliverSome, Held::Lose];
/// The values of `blocked` before those of the kinds.
const BLOCKED: [Blocked; 3] = [Blocked::Nothing, Blocked::Same, Blocked::JustSent];

/// The lengths of the tables when the meaning of all bytes was fixed (`plan/slots.rs`). Never change them.
const FROZEN_ROLES: usize = 7;
const FROZEN_KINDS: usize = 20;
const FROZEN_STEPS: usize = 22;

/// The bytes of a [`Round`]. Files and messages have its fields.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub struct PackedRound(pub(crate) [u8; PackedRound::BYTES]);

impl PackedRound {
    pub(crate) const BYTES: usize = 12;

    /// The round, with each value that does not fit replaced by one that does.
    pub(crate) fn nearest(round: &Round) -> PackedRound {
        let blocked = match round.blocked {
            Blocked::Kind(kind) => BLOCKED.len() as u8 + kind as u8,
            other => number(&BLOCKED, &other),
        };
        let requests = round.requests.min(Round::REQUESTS_MAX);
        PackedRound([
            byte_of(round.side),
            byte_of(round.mute),
            byte_of(round.deaf),
            blocked,
            byte_of(round.blocked_to),
            byte_of(round.stalled_disks),
            byte_of(round.stopped_timers),
            byte_of(round.asked),
            requests | (round.held as u8) << 4 | u8::from(round.holds) << 6 | u8::from(round.copies) << 7,
            round.until as u8 | u8::from(round.retries) << 5 | u8::from(round.elects) << 6,
            round.count.saturating_sub(1),
            u8::try_from(round.wait / Round::WAIT_UNIT).unwrap_or(u8::MAX),
        ])
    }
}

impl From<PackedRound> for Round {
    fn from(PackedRound(bytes): PackedRound) -> Self {
        let blocked = match bytes[3].checked_sub(BLOCKED.len() as u8) {
            Some(kind) => Blocked::Kind(pick(&MessageKind::ALL, FROZEN_KINDS, kind)),
            None => BLOCKED[usize::from(bytes[3])],
        };
        Round {
            side: group_of(bytes[0]),
            mute: group_of(bytes[1]),
            deaf: group_of(bytes[2]),
            blocked,
            blocked_to: group_of(bytes[4]),
            stalled_disks: group_of(bytes[5]),
            stopped_timers: group_of(bytes[6]),
            asked: group_of(bytes[7]),
            requests: bytes[8] & Round::REQUESTS_MAX,
            held: HELD[usize::from(bytes[8] >> 4 & 3)],
            holds: bytes[8] >> 6 & 1 == 1,
            copies: bytes[8] >> 7 == 1,
            until: pick(RoundStep::ALL, FROZEN_STEPS, bytes[9] & 31),
            retries: bytes[9] >> 5 & 1 == 1,
            elects: bytes[9] >> 6 & 1 == 1,
            count: bytes[10].saturating_add(1),
            wait: Time::from(bytes[11]) * Round::WAIT_UNIT,
        }
    }
}

fn byte_of(group: Group) -> u8 {
    match group {
        Group::Nobody => 0,
        Group::Replicas(set) => set.0 % 128,
        Group::PrimaryQuorum(pick) => 128 + pick % Group::PICKS,
        Group::Electors(pick) => 160 + pick % Group::PICKS,
        Group::SubjectElectors(pick) => 192 + pick % Group::PICKS,
        role => 224 + number(&ROLES, &role),
    }
}

fn group_of(byte: u8) -> Group {
    match byte {
        0..128 => Group::of(ReplicaSet(byte)),
        128..160 => Group::PrimaryQuorum(byte - 128),
        160..192 => Group::Electors(byte - 160),
        192..224 => Group::SubjectElectors(byte - 192),
        224.. => pick(&ROLES, FROZEN_ROLES, byte - 224),
    }
}

impl Serialize for PackedRound {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        Round::from(*self).serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for PackedRound {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let round = Round::deserialize(deserializer)?;
        let packed = PackedRound::nearest(&round);
        if Round::from(packed) != round {
            return Err(serde::de::Error::custom(
                "a round has sets from 1 to 127, picks below 32, at most 15 requests, a count from 1, and a wait in \
                 steps of 10 ms up to 2.55 s",
            ));
        }
        Ok(packed)
    }
}

impl fmt::Debug for PackedRound {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Round::from(*self).fmt(f)
    }
}

impl fmt::Display for PackedRound {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Round::from(*self).fmt(f)
    }
}
