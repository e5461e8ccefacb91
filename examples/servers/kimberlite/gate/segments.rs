//! The steps of the log behind the side port: new segments, checkpoints, compression and reopening.

use kimberlite_types::CompressionKind;

use crate::log_host::LogRequest;
use crate::node::SideRequest;
use crate::session::Session;
use crate::step::{Step, announce};
use crate::streams::{batch, page};
use crate::verdict::{Checked, accepted, check, equal, equal_lists};

const WRITES: &str = "each record of a log gets the next offset";
const READS: &str = "a log returns its events across segments and checkpoints";
const BEGINS: &str = "a log returns its events if a checkpoint or a pipelined append begins a segment";
const EMPTY: &str = "a log may begin with a checkpoint";

/// The records by offset. A checkpoint has no event.
pub type Records = Vec<Option<String>>;

pub fn step(session: &mut Session, step: &mut Step, records: &mut Records) -> Checked {
    for _ in 0..=step.below(5) {
        let choice = step.below(10);
        let is_plain = !(5..9).contains(&choice) || !(is_segment_begun(session)? || session.hazards.take(BEGINS));
        if choice == 9 {
            let compressed = [CompressionKind::Lz4, CompressionKind::Zstd].get(4 - step.below(5)).copied();
            write(session, records, LogRequest::Reopen(compressed.unwrap_or(CompressionKind::None)), vec![])?;
        } else if choice < 7 || is_plain || records.is_empty() && !session.hazards.take(EMPTY) {
            let padding = step.below(160);
            let events = batch(step, records.len(), padding);
            let new = events.iter().cloned().map(Some).collect();
            write(session, records, LogRequest::Append { events, is_pipelined: !is_plain }, new)?;
        } else {
            write(session, records, LogRequest::Checkpoint, vec![None])?;
        }
    }
    for from in [step.place(records.len() + 1), records.len().saturating_sub(1)] {
        let (from, bytes_max) = (from as u64, 1 + step.below(1500) as u64);
        let expected = page(events(records).filter(|it| it.0 >= from), bytes_max, |it| it.1.len());
        read(session, LogRequest::Read { from, bytes_max }, &expected)?;
    }
    Ok(())
}

pub fn check_contents(session: &mut Session, records: &Records) -> Checked {
    read(session, LogRequest::ReadFromGenesis, &events(records).collect::<Vec<_>>())
}

fn is_segment_begun(session: &mut Session) -> Checked<bool> {
    accepted(READS, "opening the log", session.read_aside(&SideRequest::Log(LogRequest::IsSegmentBegun))?)
}

fn events(records: &Records) -> impl Iterator<Item = (u64, String)> {
    (0..).zip(records).filter_map(|(offset, event)| Some((offset, event.clone()?)))
}

fn write(session: &mut Session, records: &mut Records, request: LogRequest, new: Records) -> Checked {
    let (before, words) = (records.len(), format!("a write of {} records", new.len()));
    announce(format!("the small log: {request:?}"));
    records.extend(new);
    if let Some(answer) = session.write_aside(&SideRequest::Log(request))? {
        return equal(WRITES, &words, &accepted(WRITES, &words, answer)?, &records.len());
    }
    let end = accepted(WRITES, "the end", session.read_aside(&SideRequest::Log(LogRequest::End))?)?;
    check(WRITES, (before..=records.len()).contains(&end), || format!("after {words} at {before}, the end is {end}"))?;
    records.truncate(end);
    Ok(())
}

fn read(session: &mut Session, request: LogRequest, expected: &[(u64, String)]) -> Checked {
    let words = format!("{request:?}");
    let seen: Vec<_> = accepted(READS, &words, session.read_aside(&SideRequest::Log(request))?)?;
    equal_lists(READS, &words, &seen, expected)
}
