//! Whether a case from an untrusted file stays within bounds: `Case::check` looks at the configuration and at the numbers
//! of things, this module at the names and at the numbers inside the actions.

use sim::base::ids::REPLICAS_MAX;
use sim::base::time::SECOND;
use sim::plan::Detail;
use sim::plan::detail::BANDWIDTH_MIN;
use sim::{Action, BugSet, Case, Lie, ReplicaId, Target, Time};

use crate::base::text::printable;

/// No action lasts longer, or waits longer, than an hour of simulated time: sums of times then never overflow.
const SPAN_MAX: Time = 3_600 * SECOND;
/// No name is longer than this.
const NAME_BYTES_MAX: usize = 64;
/// No rule of an invariant is longer than this.
const SENTENCE_BYTES_MAX: usize = 256;
/// No more known violations are ignored.
pub const IGNORED_MAX: usize = 2_000;

/// Whether the case can be run.
///
/// # Errors
/// One line that says what is wrong.
pub fn check(case: &Case) -> Result<(), String> {
    case.config.check()?;
    check_stored(case)
}

/// The same for a case from a file, whose configuration an earlier release may have accepted: only its bounds count.
///
/// # Errors
/// One line that says what is wrong.
#[inline]
pub fn check_stored(case: &Case) -> Result<(), String> {
    case.check_bounds()?;
    check_name("system", &case.system)?;
    check_name("scenario", &case.scenario)?;
    if case.bugs.len() > BugSet::MAX {
        return Err(format!("{} planted bugs; at most {} are allowed", case.bugs.len(), BugSet::MAX));
    }
    case.bugs.iter().try_for_each(|bug| check_name("bug", bug))?;
    let entries = &case.checks.entries;
    if entries.len() > IGNORED_MAX {
        return Err(format!("{} ignored violations; at most {IGNORED_MAX} are allowed", entries.len()));
    }
    entries.iter().try_for_each(|entry| check_ignored(&entry.name))?;
    let replicas = case.config.cluster.replicas;
    if let Some(liar) = case.liars.iter().find(|liar| liar.0 >= replicas) {
        return Err(format!("the Byzantine replica is {liar}; there are {replicas} replicas"));
    }
    for (index, action) in case.actions.iter().enumerate() {
        check_action(action).map_err(|what| format!("action {}: {what}", index + 1))?;
    }
    Ok(())
}

/// Whether an ignored violation is an invariant, or an invariant and a rule.
#[inline]
pub fn check_ignored(entry: &str) -> Result<(), String> {
    let entry = entry.strip_prefix(sim::invariants::check_filter::ONLY).unwrap_or(entry);
    let (invariant, rule) = entry.split_once(": ").unwrap_or((entry, ""));
    check_name("invariant", invariant)?;
    check_sentence("rule", rule)
}

/// Whether a name is short and plain, so that it can be printed anywhere.
pub fn check_name(what: &str, name: &str) -> Result<(), String> {
    let plain = |byte: u8| byte.is_ascii_alphanumeric() || b"_-.+".contains(&byte);
    if name.len() > NAME_BYTES_MAX || !name.bytes().all(plain) {
        return Err(format!("the name of the {what} is longer than {NAME_BYTES_MAX} bytes or not plain ASCII"));
    }
    Ok(())
}

/// Whether a sentence is short and can be printed anywhere.
pub fn check_sentence(what: &str, sentence: &str) -> Result<(), String> {
    if sentence.len() > SENTENCE_BYTES_MAX || printable(sentence) != sentence {
        return Err(format!(
            "the {what} is longer than {SENTENCE_BYTES_MAX} bytes or has characters that are not shown"
        ));
    }
    Ok(())
}

#[inline]
fn check_action(action: &Action) -> Result<(), String> {
    check_span(action.when.delay())?;
    if let Some(replica) = action.when.replica() {
        check_replica(replica)?;
    }
    let (mut what, mut checked) = (action.what, action.what.check_number());
    what.details(|detail| {
        if checked.is_ok() {
            checked = check_detail(&detail);
        }
    });
    checked
}

#[inline]
fn check_detail(detail: &Detail<'_>) -> Result<(), String> {
    match detail {
        Detail::Target(Target::Replica(replica))
        | Detail::Peer(Target::Replica(replica))
        | Detail::Lie(Lie { to: Some(replica), .. }) => check_replica(*replica),
        Detail::Duration(span) | Detail::Extra(span) => check_span(**span),
        Detail::Drift(ppm) if **ppm <= -1_000_000 => Err(format!("a drift of {ppm} ppm would turn the clock around")),
        Detail::Bandwidth(limit) if **limit < BANDWIDTH_MIN => {
            Err(format!("a bandwidth of {limit} bytes per second is less than {BANDWIDTH_MIN}"))
        }
        // The world takes these modulo what there is.
        Detail::Target(_)
        | Detail::Lie(_)
        | Detail::Derived(_)
        | Detail::Weights(_)
        | Detail::PerMille(_)
        | Detail::Bandwidth(_)
        | Detail::Peer(_)
        | Detail::Replicas(_)
        | Detail::Receivers(_)
        | Detail::Outgoing(_)
        | Detail::Client(_)
        | Detail::Zone(_)
        | Detail::Record(_)
        | Detail::Offset(_)
        | Detail::Draws(_)
        | Detail::Bits(_)
        | Detail::Bytes(_)
        | Detail::Requests(_)
        | Detail::Effects(_)
        | Detail::Away(_)
        | Detail::Step(_)
        | Detail::Drift(_) => Ok(()),
    }
}

fn check_span(span: Time) -> Result<(), String> {
    if span <= SPAN_MAX { Ok(()) } else { Err(format!("{span} ns are more than an hour")) }
}

fn check_replica(replica: ReplicaId) -> Result<(), String> {
    if replica.index() < REPLICAS_MAX { Ok(()) } else { Err(format!("there is never a {replica}")) }
}
