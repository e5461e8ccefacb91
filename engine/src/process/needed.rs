//! The faults that the failure in a file [needs](crate::execute::needed), found by runs in another process.

use sim::observers::outcomes::ActionOutcome;
use sim::{Case, RunOptions};

use crate::base::error::Error;
use crate::cases::cause::Cause;
use crate::cases::needs::Needs;
use crate::execute::needed;
use crate::execute::replay::is_fault;
use crate::process::replay_worker::{Ended, ReplayWorker};
use crate::process::subprocess::Limits;
use crate::stored::kmb::Failure;
use crate::systems::{Engine, SystemEntry};

/// The whole cause of a file, whose case has just ended at `cause` with this digest.
pub fn cause_of_file(judge: &mut ReplayWorker, file: &Failure, cause: Cause, digest: u64) -> Result<Cause, Error> {
    let system = SystemEntry::find(&file.case.system)?;
    if !needed::applies(system, &cause) {
        return Ok(cause);
    }
    let (wanted, mut failed) = (Ended::Violated(cause.clone()), None);
    let fails =
        |case: &Case| judge.run(case).map_err(|error| failed = Some(error)).is_ok_and(|run| run.ended == wanted);
    let stored = file.needs().filter(|_| file.digest == Some(digest));
    let needs = stored.unwrap_or_else(|| needed::find(system, &file.case, &[], fails));
    failed.map_or(Ok(cause.needing(needs)), Err)
}

/// The case of a file with only the faults that its failure needs. The others may lead to another bug with the same symptom.
pub fn without_needless_faults(file: &Failure, limits: Limits) -> Result<Case, Error> {
    let Some((needs, cause)) = file.needs().zip(file.cause()) else { return Ok(file.case.clone()) };
    let mut cases = vec![needed::with_kills(&file.case, needs, &[Needs::POWER]), needed::reduced(&file.case, needs)];
    cases.dedup();
    let mut judge = ReplayWorker::of_this_program(limits)?;
    for case in cases {
        if case == file.case || judge.run(&case)?.ended == Ended::Violated(cause.without_needs()) {
            return Ok(case);
        }
    }
    Ok(file.case.clone())
}

/// Completes the cause of a minimized file, and returns its bytes. `is_minimal` says that it can spare no action.
pub fn minimized_file(
    small: &mut Failure,
    before: &Failure,
    is_minimal: bool,
    limits: Limits,
) -> Result<Vec<u8>, Error> {
    let system = SystemEntry::find(&small.case.system)?;
    if let Some((needs, cause)) = before.needs().zip(small.cause()) {
        let is_kept = before.cause() == Some(cause.needing(needs)) && needed::kinds_in(system, &small.case).has(needs);
        small.step = if is_kept {
            before.step.clone()
        } else {
            cause_of_file(&mut ReplayWorker::of_this_program(limits)?, small, cause, 0)?.step
        };
    }
    let has_each_come = || {
        let mut engine = Engine::without_coverage(system);
        engine.run(&small.case, RunOptions::PLAIN);
        let mut fates = small.case.actions.iter().zip(engine.outcomes().actions());
        fates.all(|(action, fate)| !is_fault(action) || matches!(fate, ActionOutcome::Done { .. }))
    };
    small.is_minimized = small.expected.is_some() && (is_minimal || system.is_described()) && has_each_come();
    small.encode().map_err(|error| Error::Internal(error.to_string()))
}
