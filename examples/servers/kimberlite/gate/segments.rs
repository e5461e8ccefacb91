//! The workload for the log behind the side port: new segments, checkpoints, compression and reopening.

use kimberlite_types::CompressionKind;

use crate::log_host::LogRequest;
use crate::node::SideRequest;
use crate::session::{Session, think};
use crate::streams::{batch, page};
use crate::verdict::{Checked, accepted, check, equal, equal_lists};

const STEPS: usize = 120;
const WRITES: &str = "each record of a log gets the next offset";
const READS: &str = "a log returns its events across segments and checkpoints";
const BEGINS: &str = "a log returns its events if a checkpoint or a pipelined append begins a segment";

/// The records by offset. A checkpoint has no event.
type Records = Vec<Option<String>>;

pub fn run(session: &mut Session) -> Checked {
    let mut records = Records::new();
    // Before this step, only a plain append begins a segment, since the published crate gets the others wrong.
    let late = if fastrand::u8(..4) == 0 { STEPS * 2 / 3 } else { STEPS };
    for step in 0..STEPS {
        let is_late = step >= late;
        think();
        match fastrand::u8(..20) {
            0..8 => {
                let (events, is_pipelined) =
                    (batch(80), fastrand::u8(..3) == 0 && (is_late || is_segment_begun(session)?));
                let new = events.iter().cloned().map(Some).collect();
                write(session, &mut records, LogRequest::Append { events, is_pipelined }, new)?;
            }
            8 | 9 if is_late || is_segment_begun(session)? => {
                write(session, &mut records, LogRequest::Checkpoint, vec![None])?;
            }
            10 => {
                let compressed = [CompressionKind::Lz4, CompressionKind::Zstd].get(fastrand::usize(..8)).copied();
                write(session, &mut records, LogRequest::Reopen(compressed.unwrap_or(CompressionKind::None)), vec![])?;
            }
            _ => {
                let (from, bytes_max) = (fastrand::u64(..=records.len() as u64), fastrand::u64(1..1500));
                let expected = page(events(&records).filter(|it| it.0 >= from), bytes_max, |it| it.1.len());
                read(session, if is_late { BEGINS } else { READS }, LogRequest::Read { from, bytes_max }, &expected)?;
            }
        }
    }
    read(session, READS, LogRequest::ReadFromGenesis, &events(&records).collect::<Vec<_>>())
}

fn is_segment_begun(session: &mut Session) -> Checked<bool> {
    accepted(READS, "opening the log", session.read_aside(&SideRequest::Log(LogRequest::IsSegmentBegun))?)
}

fn events(records: &Records) -> impl Iterator<Item = (u64, String)> {
    (0..).zip(records).filter_map(|(offset, event)| Some((offset, event.clone()?)))
}

fn write(session: &mut Session, records: &mut Records, request: LogRequest, new: Records) -> Checked {
    let (before, words) = (records.len(), format!("a write of {} records", new.len()));
    records.extend(new);
    if let Some(answer) = session.write_aside(&SideRequest::Log(request))? {
        return equal(WRITES, &words, &accepted(WRITES, &words, answer)?, &records.len());
    }
    let end = accepted(WRITES, "the end", session.read_aside(&SideRequest::Log(LogRequest::End))?)?;
    check(WRITES, (before..=records.len()).contains(&end), || format!("after {words} at {before}, the end is {end}"))?;
    records.truncate(end);
    Ok(())
}

fn read(session: &mut Session, rule: &'static str, request: LogRequest, expected: &[(u64, String)]) -> Checked {
    let words = format!("{request:?}");
    let seen: Vec<_> = accepted(rule, &words, session.read_aside(&SideRequest::Log(request))?)?;
    equal_lists(rule, &words, &seen, expected)
}
