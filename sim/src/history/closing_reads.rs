//! Finds the reads that stand for the final reads in a file that marks none, as Jepsen's `history.txt` cannot.

use std::collections::BTreeMap;

use super::{History, Verdict, Workload};

/// Checks a history of a file. If no read is marked as final, the last one counts as final. The other closing reads
/// may or may not have been final, so a history whose verdict depends on that is undecided.
pub(super) fn check<W: Workload>(
    workload: &W,
    history: &mut History<W::Operation, W::Output>,
    is_read: fn(&W::Operation) -> bool,
) -> Verdict {
    let is_marked = history.iter().any(|call| call.is_final);
    let reads = history.succeeded().filter(|(_, call, _)| is_read(&call.operation));
    let Some((last, ..)) = reads.filter(|(_, call, _)| call.is_final || !is_marked).last() else {
        return workload.check(history);
    };
    history.make_final(last);
    let verdict = workload.check(history);
    if verdict != Verdict::Valid || !workload.is_about_each_node() {
        return verdict;
    }
    let mut writes = history.iter().filter(|call| !is_read(&call.operation) && call.output().is_some());
    if let Some(write) = writes.find(|write| history[last].precedes(write)) {
        return Verdict::Undecided(format!("no final read follows the addition in line {}", write.invoked.event));
    }
    if is_marked {
        return verdict;
    }
    for read in closing::<W>(history, last, is_read) {
        history.make_final(read);
    }
    match workload.check(history) {
        Verdict::Invalid(witness) => Verdict::Undecided(format!(
            "the history is invalid if the last read of each client is final ({}); mark the final reads with `final?`",
            witness.rule
        )),
        verdict => verdict,
    }
}

/// The last read of each process, unless a write began between its end and the read `last`.
fn closing<W: Workload>(
    history: &History<W::Operation, W::Output>,
    last: usize,
    is_read: fn(&W::Operation) -> bool,
) -> Vec<usize> {
    let write = history[..last].iter().rfind(|call| !is_read(&call.operation) && !call.has_failed());
    let reads = history.succeeded().filter(|(_, call, _)| is_read(&call.operation));
    let late = reads.filter(|(_, read, _)| write.is_none_or(|write| !read.precedes(write)));
    late.map(|(index, read, _)| (read.process, index)).collect::<BTreeMap<_, _>>().into_values().collect()
}
