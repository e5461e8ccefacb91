//! Encodes plans as bytes and decodes them: fixed-width records, read by `arbitrary`.
//!
//! An input is a header and one record per action, 16 bytes each. So inserting, deleting, copying and splicing records
//! changes whole actions, and the others keep their meaning. Every byte string decodes: a byte that selects from a
//! table is a slot of it (see [`slots`](crate::plan::slots)), missing bytes at the end are 0, and records past
//! [`ACTIONS_MAX`] are ignored. Small numbers stand for simple values, and a record of zeros is a mild action (client 0
//! sends one request without a pause, at time 0). Numbers are little endian. Times are in units of 100 µs unless stated
//! otherwise.
//!
//! Inputs are kept for years. So tables only grow at their ends, and the meaning of a byte does not depend on the
//! length of its table ([`slots`](crate::plan::slots) explains how). A test contains the number of every entry.
//!
//! | header | bytes |                                                                                     |
//! |--------|-------|-------------------------------------------------------------------------------------|
//! | 0      | 1     | scenario                                                                            |
//! | 1      | 1     | bare: lowest bit                                                                    |
//! | 2      | 1     | liar                                                                                |
//! | 3      | 1     | unused                                                                              |
//! | 4      | 4     | seed                                                                                |
//! | 8      | 8     | unused                                                                              |
//!
//! | action | bytes |                                                                                     |
//! |--------|-------|-------------------------------------------------------------------------------------|
//! | 0      | 1     | when: even at a time, odd after an observation                                      |
//! | 1      | 1     | what: a slot of `ActionKind`                                                        |
//! | 2      | 1     | the trigger's observation: a slot of `Trigger::ALL`                                 |
//! | 3      | 1     | the trigger's replica: any up to 127, else modulo 8                                 |
//! | 4      | 1     | the trigger's count less 1                                                          |
//! | 5      | 2     | the time; the trigger's delay, in units of 10 µs (windows are narrow)               |
//! | 7      | 1     | target, modulo 10: primary, the trigger's subject, replica 0 to 7                   |
//! | 8      | 2     | duration less 100 µs                                                                |
//! | 10     | 2     | a: share per thousand (modulo 1001), extra time, record, clock step or wrong time   |
//! |        |       | in ms, drift in units of 10 ppm (all signed)                                        |
//! | 12     | 2     | b: bit, byte, distance                                                              |
//! | 14     | 1     | c: zone, side, members, client (modulo 64), outgoing (lowest bit)                   |
//! | 15     | 1     | d: requests of a burst less 1, number of bits or bytes less 1, distance             |
//!
//! A lie has other fields from byte 8 on, one byte each: kind (a slot of `LIE_KINDS`), field (of `FIELDS`), way (of
//! `HOWS`), amount (mostly 1, see `amount`), receiver (like the trigger's replica), count less 1.
//!
//! A record with a mark in bytes 0, 3 and 6 is a repeating fault: bytes 2, 4 and 5 say when its action repeats (`plan/every.rs`).
//!
//! Stored inputs have every value in byte 1. So a slot from 40 on counts only in a record with a mark in bytes 10, 11 and 15.
//!
//! A record with a second mark in these bytes is a named action (`plan/named.rs`), whose slot less 50 is in byte 1 and whose label or number is in
//! bytes 8, 9, 12 and 13. With the slot 255 it is no action, but the site that the trigger of the next record waits for.
//!
//! Two further marks in bytes 0, 3 and 6 belong to plans of rounds. With one, the action is carried out in order, and has no time.
//! With the other, the record is a round, whose fields are in the remaining bytes up to 14 (`plan/round/packed.rs`).

pub mod steps;

use arbitrary::{Arbitrary, Unstructured};

use crate::base::time::{MICROSECOND, Time};
use crate::plan::at_site::AtSite;
use crate::plan::detail::{Record, TIME_UNIT, decode_replica, encode_replica, put, units};
use crate::plan::every::Every;
use crate::plan::label::Label;
use crate::plan::round::{PackedRound, Round};
use crate::plan::slots::{frozen, number, pick, slot};
use crate::plan::{ACTIONS_MAX, Action, ActionKind, Plan, RECORD_BYTES, Trigger, When};
use crate::protocol::observation::MessageKind;

/// The unit of a trigger's delay.
const DELAY_UNIT: Time = 10 * MICROSECOND;

/// The bytes that mark a repeating fault, with their values, and those that hold its moments.
const RULE_MARK: [(usize, u8); 3] = [(0, 0xC5), (3, 0x72), (6, 0x9B)];
const RULE_BYTES: [usize; 3] = [2, 4, 5];

/// The bytes that mark an action as being in order, and those that mark and hold a round.
const ORDER_MARK: [(usize, u8); 3] = [(0, 0xA9), (3, 0x1D), (6, 0xE4)];
const ROUND_MARK: [(usize, u8); 3] = [(0, 0xA9), (3, 0x1D), (6, 0x52)];
const ROUND_BYTES: [usize; PackedRound::BYTES] = [1, 2, 4, 5, 7, 8, 9, 10, 11, 12, 13, 14];

/// The bytes that mark a record whose slot is one of the later ones, with their values.
const MARK: [(usize, u8); 3] = [(10, 0xB7), (11, 0x5C), (15, 0xE9)];
/// The same for a named action or a site.
const NAMED_MARK: [(usize, u8); 3] = [(10, 0x4E), (11, 0xA3), (15, 0x6D)];
const SITE_SLOT: u8 = 255;
/// What an action waits for if a mutation deletes the record of its site. Every system has this observation.
const WITHOUT_SITE: Trigger = Trigger::Delivered(MessageKind::Request);
const LABEL_BYTES: [usize; 4] = [8, 9, 12, 13];

/// An action with a name and a duration has no target, and leaves bytes 8 and 9 to the duration.
fn label_bytes(slot: u8) -> [usize; 4] {
    let row = ActionKind::TABLE.get(frozen::UNNAMED + usize::from(slot));
    let has_both = row.is_some_and(|(_, _, fields, _)| *fields == ["name", "duration"]);
    if has_both { [7, 14, 12, 13] } else { LABEL_BYTES }
}

fn has_mark(record: &Record, mark: [(usize, u8); 3]) -> bool {
    mark.iter().all(|(at, byte)| record[*at] == *byte)
}

fn put_bytes(record: &mut Record, bytes: impl IntoIterator<Item = (usize, u8)>) {
    for (at, byte) in bytes {
        record[at] = byte;
    }
}

fn label_in(record: &Record) -> Label {
    Label(u32::from_le_bytes(label_bytes(record[1]).map(|at| record[at])))
}

fn put_named(record: &mut Record, slot: u8, label: Label) {
    put_bytes(record, label_bytes(slot).into_iter().zip(label.0.to_le_bytes()).chain(NAMED_MARK).chain([(1, slot)]));
}

/// Decodes a plan. Every byte string is a valid plan.
///
/// ```
/// use sim::plan::codec::{decode, encode};
///
/// let plan = decode(b"any bytes at all: a header, and an action");
/// assert_eq!(plan.actions.len(), 2);
/// assert_eq!(decode(&encode(&plan)), plan);
/// ```
pub fn decode(bytes: &[u8]) -> Plan {
    Plan::arbitrary(&mut Unstructured::new(bytes)).expect("every byte string decodes")
}

/// Encodes a plan: `decode(&encode(&plan)) == plan` for every plan that `decode` returned.
///
/// In other plans, a value that the layout cannot hold is replaced by the nearest one that it can: times are rounded
/// down to their unit and limited to 6.5 s, and so on.
pub fn encode(plan: &Plan) -> Vec<u8> {
    let mut bytes = Vec::with_capacity((1 + plan.actions.len()) * RECORD_BYTES);
    let mut header = [0; RECORD_BYTES];
    header[0] = plan.scenario;
    header[1] = u8::from(plan.bare);
    header[2] = plan.liar;
    header[4..8].copy_from_slice(&plan.seed.to_le_bytes());
    bytes.extend_from_slice(&header);
    for action in plan.actions.iter().take(ACTIONS_MAX) {
        if let Some(site) = action.when.site() {
            let mut record = [0; RECORD_BYTES];
            put_named(&mut record, SITE_SLOT, site.name);
            bytes.extend_from_slice(&record);
        }
        bytes.extend_from_slice(&encode_action(action));
    }
    bytes
}

impl<'a> Arbitrary<'a> for Plan {
    fn arbitrary(u: &mut Unstructured<'a>) -> arbitrary::Result<Self> {
        let header = record(u)?;
        let mut plan = Plan {
            scenario: header[0],
            bare: header[1] & 1 == 1,
            liar: header[2],
            seed: u32::from_le_bytes([header[4], header[5], header[6], header[7]]),
            actions: Vec::with_capacity(u.len().div_ceil(RECORD_BYTES).min(ACTIONS_MAX)),
        };
        let mut site = None;
        while !u.is_empty() && plan.actions.len() < ACTIONS_MAX {
            let record = record(u)?;
            if steps::ends_plan(&record) {
                break;
            }
            if record[1] == SITE_SLOT && has_mark(&record, NAMED_MARK) {
                site = Some(label_in(&record));
                continue;
            }
            let mut action = decode_action(&record);
            action.when = match (site.take(), action.when) {
                (Some(name), When::After { replica, count, delay, .. }) => {
                    AtSite { name, replica, count, delay }.into()
                }
                // These records have no replica, count or delay.
                (Some(name), When::InOrder | When::Every(_)) => {
                    AtSite { name, replica: None, count: 1, delay: Time::MAX }.into()
                }
                (_, when) => when,
            };
            plan.actions.push(action);
        }
        Ok(plan)
    }

    fn size_hint(_depth: usize) -> (usize, Option<usize>) {
        (0, Some((1 + ACTIONS_MAX) * RECORD_BYTES))
    }
}

/// The next record, padded with zeros after the last byte.
fn record(u: &mut Unstructured<'_>) -> arbitrary::Result<[u8; RECORD_BYTES]> {
    let mut record = [0; RECORD_BYTES];
    let found = u.bytes(u.len().min(RECORD_BYTES))?;
    record[..found.len()].copy_from_slice(found);
    Ok(record)
}

/// Decodes the record of an action.
pub fn decode_action(record: &[u8; RECORD_BYTES]) -> Action {
    if has_mark(record, ROUND_MARK) {
        return Action { when: When::InOrder, what: Round::from(PackedRound(ROUND_BYTES.map(|at| record[at]))).into() };
    }
    let word = |at: usize| u16::from_le_bytes([record[at], record[at + 1]]);
    let when = if has_mark(record, RULE_MARK) {
        Every::decode(RULE_BYTES.map(|at| record[at])).into()
    } else if has_mark(record, ORDER_MARK) {
        When::InOrder
    } else if record[0] & 1 == 0 {
        When::At(Time::from(word(5)) * TIME_UNIT)
    } else {
        When::After {
            watch: pick(&Trigger::ALL, frozen::WATCHES, record[2]),
            replica: decode_replica(record[3]),
            count: record[4].saturating_add(1),
            delay: Time::from(word(5)) * DELAY_UNIT,
        }
    };
    let named = frozen::UNNAMED + usize::from(record[1]);
    if has_mark(record, NAMED_MARK) && named < ActionKind::TABLE.len() {
        let what = ActionKind::decode(named, record, label_in(record).0);
        if !matches!(what, ActionKind::Play { .. }) {
            return Action { when, what };
        }
    }
    let kinds = if has_mark(record, MARK) { frozen::UNNAMED } else { frozen::UNMARKED };
    Action { when, what: ActionKind::decode(slot(record[1], kinds, frozen::KINDS), record, 0) }
}

/// An action of each kind that is not named, whose details are decoded from a record that is filled with this byte.
pub fn each_kind(byte: u8) -> impl Iterator<Item = ActionKind> {
    (0..frozen::UNNAMED).map(move |slot| ActionKind::decode(slot, &[byte; RECORD_BYTES], 0))
}

/// Encodes an action as a record; unused bytes are 0. The name of a site needs a record of its own, which [`encode`] adds.
pub fn encode_action(action: &Action) -> [u8; RECORD_BYTES] {
    let mut record = [0; RECORD_BYTES];
    if let ActionKind::Play { round } = action.what {
        put_bytes(&mut record, ROUND_BYTES.into_iter().zip(round.0).chain(ROUND_MARK));
        return record;
    }
    let mut put_trigger = |watch, replica, count: u8, delay| {
        let numbered = Trigger::OF_FILES.into_iter().find(|pair| pair.1 == watch).map_or(watch, |pair| pair.0);
        (record[0], record[2]) = (1, number(&Trigger::ALL, &numbered));
        (record[3], record[4]) = (encode_replica(replica), count.saturating_sub(1));
        put(&mut record, 5, units(delay, DELAY_UNIT));
    };
    match action.when {
        When::After { watch, replica, count, delay } => put_trigger(watch, replica, count, delay),
        When::Site(AtSite { replica, count, delay, .. }) => put_trigger(WITHOUT_SITE, replica, count, delay),
        When::At(at) => put(&mut record, 5, units(at, TIME_UNIT)),
        When::InOrder => put_bytes(&mut record, ORDER_MARK),
        When::Every(every) => put_bytes(&mut record, RULE_BYTES.into_iter().zip(every.encode()).chain(RULE_MARK)),
    }
    let slot = action.what.slot();
    record[1] = slot as u8;
    if let Some(named) = slot.checked_sub(frozen::UNNAMED) {
        put_named(&mut record, named as u8, Label(action.what.word()));
    } else if slot >= frozen::UNMARKED {
        put_bytes(&mut record, MARK);
    }
    let mut what = action.what;
    what.details(|detail| detail.encode(&mut record));
    record
}

#[cfg(test)]
mod tests;
