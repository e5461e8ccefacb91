//! Formats the parts of a case as text: actions, observations, marks, violations. Text from files is made safe for
//! terminals.

use sim::config::settings::Setting;
use sim::config::spec::Workload;
use sim::invariants::check_filter::{CheckFilter, FilterEntry};
use sim::observers::trace::Note;
use sim::plan::at_site::AtSite;
use sim::protocol::reason::SkipReason;
use sim::{Action, Observation, Operation, OperationKind, ReplicaId, ReplicaSet, Seen, Time, When, Who};

use crate::base::clock::Clock;
use crate::base::terminal::count;

pub use crate::base::text::{about, command, path, path_argument, printable, program, quoted, replay};
pub use sim::base::words::{entry, replicas, spaced, time};

/// Formats a point in simulated time. It is always in milliseconds, so that points can be compared and distinguished at
/// any time of a run.
pub fn moment(at: Time) -> String {
    Clock::default().moment(at)
}

/// Formats the size of a workload.
pub fn workload(workload: &Workload) -> String {
    let requests = count(workload.requests as usize, "request", "requests");
    format!("{requests} of {}", count(workload.clients.into(), "client", "clients"))
}

/// A text of a violation is cut off after so many characters.
const TEXT_MAX: usize = 160;

/// Formats a text that may be long, for a list of many.
pub fn clipped(text: &str) -> String {
    let short: String = text.chars().take(TEXT_MAX).collect();
    let end = if short.len() < text.len() { "..." } else { "" };
    printable(&short) + end
}

/// Formats the value of a setting.
pub fn setting(setting: &Setting) -> String {
    Clock::default().setting(setting)
}

/// The options that switch planted bugs on, each preceded by a space.
pub fn bug_options(bugs: &[String]) -> String {
    bugs.iter().flat_map(|bug| [" --bug ", bug]).collect()
}

/// The options that ignore these violations, each with a space before it.
pub fn ignore_options(checks: &CheckFilter) -> String {
    let option =
        |entry: &FilterEntry| format!(" --{} {}", if entry.is_only { "only" } else { "ignore" }, quoted(&entry.name));
    checks.entries.iter().map(option).collect()
}

/// Formats an action: when, and what.
pub fn action(action: &Action) -> String {
    format!("{}: {}", when(action.when, Clock::default()), action.what)
}

pub(crate) fn when(when: When, clock: Clock) -> String {
    match when {
        When::At(at) => format!("at {}", clock.time(at)),
        When::Site(site) => {
            let who = site.replica.map_or("any replica".to_string(), |id| id.to_string());
            format!("{} (visit {} of {who})", at_site(site, clock), site.count)
        }
        When::After { watch, replica, count, delay } => {
            let watch = format!("{watch:?}").replace('(', " ").replace(')', "");
            let who = replica.map_or("any replica".to_string(), |ReplicaId(id)| format!("replica {id}"));
            let delay = if delay == 0 { "just".to_string() } else { clock.time(delay) };
            format!("{delay} after {who}'s {watch} number {count}")
        }
        When::InOrder => "next".to_string(),
        When::Every(_) => "repeatedly".to_string(),
    }
}

/// Such as "just after the rename of `snap/N.db`".
pub(crate) fn at_site(AtSite { name, delay, .. }: AtSite, clock: Clock) -> String {
    match (delay, name.text()) {
        (0, Some(_)) => format!("just {name}"),
        (0, None) => format!("at the injection point {name}"),
        _ => format!("{} past the injection point \"{name}\"", clock.time(delay)),
    }
}

/// Whether an observation is listed in the course of events for a person. The traffic of messages is not.
pub fn notable(what: &Observation) -> bool {
    !matches!(
        what,
        Observation::Sent { .. }
            | Observation::Delivered { .. }
            | Observation::Dropped { .. }
            | Observation::Invoked { .. }
            | Observation::Answered { .. }
            | Observation::Appended { .. }
            | Observation::Wrote
            | Observation::Synced
            | Observation::Acknowledged { .. }
            | Observation::Executed { .. }
            | Observation::Holding { .. }
            | Observation::ClockSynchronized { .. }
            | Observation::Timestamped { .. }
            | Observation::Registering { .. }
            | Observation::SessionRegistered { .. }
            | Observation::Loaded { .. }
            | Observation::ScrubTourCovers { .. }
            | Observation::ScrubRead { .. }
            | Observation::ScrubReadDone { .. }
            | Observation::ViewChangeWanted { .. }
    )
}

/// Whether any replica has reported a status. If none has, a replica that runs is called "up", and not "recovering".
pub fn reports_a_status(recorded: &[Seen]) -> bool {
    use Observation as O;
    recorded
        .iter()
        .any(|seen| matches!(seen.what, O::StatusChanged { .. } | O::ViewStarted { .. } | O::ViewChangeStarted { .. }))
}

/// Formats an observation: when, who, what.
pub fn observation(seen: &Seen) -> String {
    columns(seen.at, seen.event, seen.who, |id| id.to_string()) + &happening(&seen.what)
}

/// The columns before the text of an observation.
pub(crate) fn columns(at: Time, event: u64, who: Who, name: impl Fn(ReplicaId) -> String) -> String {
    let who = match who {
        Who::World => "world".to_string(),
        Who::Replica(replica) => name(replica),
        Who::Client(client) => format!("client {}", client.0),
    };
    format!("{:>14}  {event:>7}  {who:<10}  ", moment(at))
}

/// Formats what a replica printed: when, who, what.
pub fn note(note: &Note) -> String {
    columns(note.at, note.event, Who::Replica(note.replica), |id| id.to_string()) + "| " + &printable(&note.line)
}

/// Formats the request of a client.
pub fn operation(operation: &Operation) -> String {
    let what = match operation.kind {
        OperationKind::Put { key, .. } => format!("put key {key}"),
        OperationKind::Get { key } => format!("get key {key}"),
        OperationKind::GetAsOf { key, position } => format!("get key {key} as of position {position}"),
        OperationKind::Append { stream, .. } => format!("append to stream {stream}"),
        OperationKind::Read { stream, index } => format!("read element {index} of stream {stream}"),
        OperationKind::Own { code, key, value } => return format!("{code} {key}, {value}"),
    };
    format!("{what} of tenant {}", operation.tenant)
}

/// Formats what an observation says.
pub fn happening(what: &Observation) -> String {
    if let Observation::Custom { what } = what {
        return what.to_string();
    }
    let debug = format!("{what:?}");
    let (name, rest) = debug.split_once(' ').unwrap_or((&debug, ""));
    let rest = rest.trim_start_matches('{').trim_end_matches('}').trim();
    let name = spaced(name);
    if rest.is_empty() { name } else { format!("{name} ({})", plain(rest)) }
}

/// The types whose names say nothing in a list of fields.
const WRAPPERS: [&str; 3] = ["ReplicaId(", "ReplicaSet(", "ClientId("];
/// A number with more digits is the hash of an entry.
const DIGITS_MAX: usize = 20;

/// Writes ids, sets and hashes in the `Debug` form of fields as they are written elsewhere.
fn plain(fields: &str) -> String {
    let (mut text, mut rest) = (String::new(), fields);
    while let Some(start) = rest.find(|symbol: char| symbol.is_ascii_digit()) {
        let (before, from) = rest.split_at(start);
        let (digits, after) = from.split_at(from.find(|symbol: char| !symbol.is_ascii_digit()).unwrap_or(from.len()));
        let wrapper = WRAPPERS.iter().find(|wrapper| before.ends_with(**wrapper));
        text.push_str(before.strip_suffix(wrapper.copied().unwrap_or("")).unwrap_or(before));
        match digits.parse() {
            Ok(hash) if digits.len() > DIGITS_MAX => text.push_str(&entry(hash)),
            Ok(bits) if wrapper == Some(&"ReplicaSet(") => {
                let members: Vec<_> = ReplicaSet(bits as u8).iter().map(|replica| replica.0.to_string()).collect();
                text.extend(["[", &members.join(", "), "]"]);
            }
            _ => text.push_str(digits),
        }
        rest = if wrapper.is_some() { after.strip_prefix(')').unwrap_or(after) } else { after };
    }
    text + rest
}

/// Formats the reason why an action was skipped.
pub fn skipped(why: SkipReason) -> &'static str {
    match why {
        SkipReason::TooMuchDamage => "the damage budget is used up",
        SkipReason::NoTarget => "there is no such target, or it is down already",
        SkipReason::NothingWritten => "the disk has no suitable record to damage yet",
        SkipReason::NoLiar => "the run has no Byzantine replica",
        SkipReason::NotAllowed => "the configuration does not allow it",
    }
}

#[cfg(test)]
mod tests {
    use sim::base::time::{MILLISECOND, SECOND};
    use sim::plan::Trigger;
    use sim::{ActionKind, ReplicaSet, Target};

    use super::*;

    #[test]
    fn times_and_actions_are_formatted() {
        assert_eq!(moment(0), "0.000 ms");
        assert_eq!(moment(3 * SECOND + 20_070_999), "3020.070 ms");
        assert_eq!(time(5), "5 ns");
        assert_eq!(time(1_500), "1.5 us");
        assert_eq!(time(40 * MILLISECOND), "40 ms");
        assert_eq!(time(3 * SECOND + 20 * MILLISECOND), "3.02 s");
        let crash = Action {
            when: When::After { watch: Trigger::Committed, replica: Some(ReplicaId(2)), count: 3, delay: 0 },
            what: ActionKind::Crash { target: Target::Subject, down: SECOND },
        };
        assert_eq!(action(&crash), "just after replica 2's Committed number 3: crash that replica for 1 s");
        assert_eq!(replicas(ReplicaSet(0b101)), "replicas 0, 2");
        assert_eq!(spaced("StartViewChange"), "start view change");
    }

    #[test]
    fn an_observation_is_one_line() {
        let seen = Seen {
            at: 12 * MILLISECOND,
            event: 7,
            who: Who::Replica(ReplicaId(1)),
            what: Observation::ViewChangeStarted { view: 3 },
        };
        assert_eq!(observation(&seen), "     12.000 ms        7  replica 1   view change started (view: 3)");
        let fields = "hears: ReplicaSet(29), from: ReplicaId(2), entry: 49300217707069950637891055495827875147, op: 7";
        assert_eq!(plain(fields), "hears: [0, 2, 3, 4], from: 2, entry: 2516e065, op: 7");
    }
}
