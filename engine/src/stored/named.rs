//! A cause as a user names it in a list of known bugs, `--ignore` or `--stop-on`. Users paste it from a report, so it may be in
//! the system's terms, and have the words of that report around it.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Mutex;

use scenarios::ScenarioType;
use sim::Step;
use sim::invariants::guarantees::HARDENING;
use sim::invariants::process::property;
use sim::invariants::{diagnosis, has_panics, is_absence, number_classes};
use sim::protocol::terms::stored_name;

use crate::base::terminal::{DOUBTFUL, styled, tell};
use crate::base::{error, format};
use crate::cases::cause::Cause;
use crate::cases::needs::Needs;
use crate::cases::{crash, limits};
use crate::migrate::{causes, revision};
use crate::systems::rules::Spelling;
use crate::systems::{SystemEntry, Wording};

/// What stands between a rule and its step.
const ON: &str = ", on ";
/// What reports print after a cause, the last part of a line first. `#` stands for a number.
const TAILS: &[&str] = &[
    ", but not when run again: not deterministic",
    " (NOT the same when run again)",
    ", as found before",
    ", at event #",
    ", # times",
    ", in # runs",
    ", in # run",
    " (# runs)",
    " (# run)",
];

/// One cause or several, in the words that files store.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Named {
    /// An invariant, `invariant: rule`, `diagnosis: text`, or the [id](Cause::id) of a cause.
    pub rule: String,
    /// The step; `None` stands for any.
    pub step: Option<String>,
}

impl Named {
    /// Reads what the user wrote.
    pub(super) fn parse(system: &SystemEntry, text: &str) -> Result<Self, String> {
        let text = serde_json::from_str::<Cause>(text).map_or_else(|_| text.to_string(), |cause| cause.to_string());
        let line = text.trim().lines().next().unwrap_or_default().trim_end();
        if line.split_once(": ").is_some_and(|(first, _)| first == diagnosis::NAME) {
            let (rule, step) = split_needs(system, line).map_or((line, None), |(rule, step)| (rule, Some(step)));
            limits::check_ignored(rule)?;
            return Ok(Named { rule: rule.to_string(), step });
        }
        let Some(line) = from_invariant(system, line) else {
            let first = line.split([' ', ':']).next().unwrap_or_default();
            if is_id(first) && !line.contains(':') {
                return Ok(Named { rule: first.to_string(), step: None });
            }
            let name = line.split([':', ',']).next().unwrap_or_default();
            return Err(no_invariant(system, if is_id(first) { &name[first.len()..] } else { name }.trim()));
        };
        let (wording, line) = (system.wording(), without_tail(line));
        let split = line.rsplit_once(ON).and_then(|(rule, step)| Some((rule, stored_step(wording, step).ok()?)));
        let (line, step) = match split {
            _ if let Some((rule, needs)) = split_needs(system, line) => (rule, Some(needs)),
            Some((rule, step)) if !is_in_own_words(invariant(line)) => (rule, Some(step)),
            _ => (line, None),
        };
        let rule = match line.split_once(':').map(|(invariant, rule)| (invariant.trim(), rule.trim())) {
            Some((invariant, "")) => return Err(format!("`{invariant}:` names no rule; add one, or remove the colon")),
            Some((invariant, rule)) => {
                let stored = wording.stored_rule(&format!("{invariant}: {rule}"));
                let (invariant, rule) = stored.split_once(": ").unwrap_or_default();
                format!("{}: {rule}", revision::invariant_of(invariant, rule))
            }
            None => stored_name(line).to_string(),
        };
        limits::check_ignored(&rule)?;
        Ok(Named { rule, step })
    }

    /// Why no run of this system can end at such a cause, if that is certain.
    pub(super) fn never_met(&self, system: &SystemEntry) -> Option<String> {
        let invariant = invariant(&self.rule);
        if is_id(invariant) || invariant == diagnosis::NAME {
            return None;
        }
        if ![crash::NAME, HARDENING].contains(&invariant) && !system.judged_by().any(|name| name == invariant) {
            return Some(format!("`{invariant}` is not checked for {}", system.name));
        }
        // No rule of the simulator has these words.
        if let Some((_, step)) = self.rule.rsplit_once(ON).filter(|_| Wording::translates(invariant)) {
            return stored_step(system.wording(), step).err();
        }
        if Needs::in_step(self.step.as_deref()).is_some() {
            return (!system.is_described())
                .then(|| "only the signatures of servers name faults; remove `step`".into());
        }
        let has_steps = !is_in_own_words(invariant) && (!is_absence(invariant) || invariant == "liveness");
        (self.step.is_some() && !has_steps)
            .then(|| format!("the signatures of `{invariant}` have no `step`; remove it"))
    }

    /// Prints a warning, once, if no run can end at such a cause. `place` is where the user wrote it.
    pub(super) fn warn_if_never_met(&self, system: &SystemEntry, place: &str) {
        let Some(why) = self.never_met(system) else { return };
        warn_once(&format!("{place}: `{self}` can never match: {why}"));
    }
}

/// A cause of servers without the faults that it needs, and those.
fn split_needs<'a>(system: &SystemEntry, line: &'a str) -> Option<(&'a str, String)> {
    let (rule, step) = line.rsplit_once(ON).filter(|_| system.is_described())?;
    Some((rule, Needs::in_step(step.split(" in ").next())?.to_string()))
}

pub(super) fn warn_once(line: &str) {
    static TOLD: Mutex<BTreeSet<String>> = Mutex::new(BTreeSet::new());
    if TOLD.lock().is_ok_and(|mut told| told.insert(line.to_string())) {
        tell(&format!("{} {}", styled(DOUBTFUL, "warning:"), format::printable(line)));
    }
}

/// Fails if a rule that selects what runs check is misspelt, and warns if vopr cannot tell. `place` is where it stands.
pub(super) fn check_spelling(system: &SystemEntry, rule: &str, place: &str) -> Result<(), error::Error> {
    if system.check_spelling(rule).map_err(|why| error::Error::usage(format!("{place}: {why}")))? == Spelling::Unchecked
    {
        warn_once(&format!(
            "{place}: vopr cannot check the spelling of `{rule}`, and a misspelt rule checks nothing; \
             an invariant of your own can list its rules in `Invariant::RULES`"
        ));
    }
    Ok(())
}

impl fmt::Display for Named {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.rule)?;
        self.step.iter().try_for_each(|step| write!(f, "{ON}{step}"))
    }
}

/// The causes that a value of `--stop-on` names, as [`names`] takes them: one cause, or invariants separated by commas.
pub fn of_option(system: &SystemEntry, option: &str, value: &str) -> Result<Vec<String>, error::Error> {
    let parts = if value.contains(':') || value.contains(ON) { vec![value] } else { value.split(',').collect() };
    let stored = |part| {
        let named = Named::parse(system, part).map_err(|why| error::Error::usage(format!("{option}: {why}")))?;
        named.warn_if_never_met(system, option);
        Ok(named.to_string())
    };
    parts.into_iter().map(stored).collect()
}

/// Whether a text in stored words names this cause: its invariant or its rule, with or without its step, or its id.
pub fn names(text: &str, cause: &Cause) -> bool {
    let rule = cause.step.as_ref().and_then(|step| text.strip_suffix(step)?.strip_suffix(ON)).unwrap_or(text);
    revision::covers(rule, &cause.invariant, &cause.rule)
        || crash::covers(rule, cause)
        || is_id(rule) && has_id(cause, rule)
}

/// Earlier releases made the id of a cause from fewer of its parts.
fn has_id(cause: &Cause, id: &str) -> bool {
    let general = Cause { rule: number_classes::without(&cause.rule).into(), ..cause.clone() };
    [cause, &general].into_iter().any(|cause| has_id_of_a_part(cause, id))
}

fn has_id_of_a_part(cause: &Cause, id: &str) -> bool {
    let shown = cause.without_needs();
    let former = causes::without_function(&shown.rule).map(|rule| Cause { rule: rule.into(), ..shown.clone() });
    [cause, &shown, &shown.symptom()].into_iter().chain(&former).any(|it| it.id() == id)
}

/// Whether a word has the form of the [id](Cause::id) of a cause.
pub(super) fn is_id(word: &str) -> bool {
    word.len() == 12 && word.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f'))
}

/// The error for an unknown invariant.
pub(super) fn no_invariant(system: &SystemEntry, name: &str) -> String {
    let next = format!("{} lists them", format::command("stats --invariants"));
    let next = error::suggestion(name, system.invariants(), &next);
    format!("there is no invariant `{}`; {next}", format::printable(name))
}

/// A step as files store it.
pub(super) fn stored_step(wording: Wording, step: &str) -> Result<String, String> {
    if let Some(needs) = Needs::in_step(Some(step)) {
        return Ok(needs.to_string());
    }
    let (stored, steps) = (wording.stored_step(step), Step::all().map(|step| step.to_string()).collect::<Vec<_>>());
    if steps.contains(&stored) {
        return Ok(stored);
    }
    let shown: Vec<_> = steps.iter().map(|step| wording.text(step)).collect();
    let shown = shown.iter().map(String::as_str).chain(Needs::KINDS.map(|(_, words)| words));
    let next = error::suggestion(step, shown, "`known add` writes it for a failure file");
    Err(format!("there is no event `{}`; {next}", format::printable(step)))
}

/// The name with which a cause begins.
pub(crate) fn invariant(text: &str) -> &str {
    text.split([':', ',', ' ']).next().unwrap_or_default()
}

/// Whether the rules of this invariant are the system's own text. They name a place in its source, and have no step.
fn is_in_own_words(invariant: &str) -> bool {
    has_panics(invariant) || [property::NAME, crash::NAME].contains(&invariant)
}

/// The line from the name of its invariant on. Reports print an id or a word such as `found` before it.
fn from_invariant<'a>(system: &SystemEntry, line: &'a str) -> Option<&'a str> {
    let is_invariant = |name| name == crash::NAME || system.invariants().any(|known| known == stored_name(name));
    let starts = std::iter::once(0).chain(line.match_indices([' ', '(']).map(|(at, _)| at + 1));
    starts.map(|start| &line[start..]).find(|rest| {
        let after = &rest[invariant(rest).len()..];
        let is_alone = rest.len() == line.len() && (after.starts_with(ON) || without_tail(after).is_empty());
        is_invariant(invariant(rest)) && (after.trim_start().starts_with(':') || is_alone)
    })
}

/// The line without what reports print after a cause.
fn without_tail(line: &str) -> &str {
    let file = line.trim_end_matches('\'').strip_suffix(".kmb").map(str::len);
    let before_file = file.and_then(|at| line[..at].rsplit_once(": ")).map(|(before, _)| before);
    let mut rest = before_file.filter(|before| before.contains(':')).unwrap_or(line);
    rest = TAILS.iter().fold(rest, |rest, tail| strip(rest, tail).unwrap_or(rest));
    let before_runs = strip(rest, " after # runs").or_else(|| strip(rest, " after # run"));
    rest = before_runs.unwrap_or(rest);
    if invariant(rest) == crash::NAME {
        // Reports put a crash in parentheses.
        return rest.trim_end_matches(')');
    }
    let has_scenario = before_runs.is_some() || line.contains(" repro ");
    let is_scenario = |name: &str| {
        has_scenario && !name.contains(' ')
            || !is_in_own_words(invariant(rest))
                && (ScenarioType::from_name(name).is_some() || name == scenarios::swarm::NAME)
    };
    rest.rsplit_once(" in ").filter(|(_, name)| is_scenario(name)).map_or(rest, |(before, _)| before)
}

/// The text without this end, in which `#` stands for a number.
fn strip<'a>(text: &'a str, tail: &str) -> Option<&'a str> {
    let Some((before, after)) = tail.split_once('#') else { return text.strip_suffix(tail) };
    let with_number = text.strip_suffix(after)?;
    let rest = with_number.trim_end_matches(|symbol: char| symbol.is_ascii_digit() || symbol == ',');
    rest.strip_suffix(before).filter(|_| rest.len() < with_number.len())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::systems::REFERENCE;

    fn stored(text: &str) -> String {
        Named::parse(&REFERENCE, text).map_or_else(|error| error, |named| named.to_string())
    }

    #[test]
    fn a_cause_is_read_from_each_line_that_prints_it() {
        let causes = [
            Cause::new("view_quorum", "voted for two candidates in one view", Some("a timer while normal".into())),
            Cause::new("liveness", "requests are not answered", None),
            Cause::new("no_panic", "panicked at a/src/b.rs: lost in transit, on a start", None),
        ];
        for cause in causes {
            let (id, json) = (cause.id(), serde_json::to_string(&cause).unwrap());
            for line in [
                format!("  {cause}\n    at 3 ms"),
                cause.to_string().replacen(": ", ":", 1),
                format!("{id} {cause}"),
                format!("    signature: {cause}"),
                format!("{id} {cause} in my_scenario after 1,868 runs"),
                format!("{id} {cause} in swarm after 1 run, but not when run again: not deterministic"),
                format!("found {cause} in baseline (NOT the same when run again): vopr repro ./failures/a.kmb"),
                format!("again {cause}: ./failures/a.kmb"),
                format!("regression failures/a.kmb {cause}"),
                format!("known, but not met: {cause}"),
                format!("ignored: {cause}, in 12 runs"),
                format!("{cause}, as found before"),
                format!("{cause}, at event 129"),
                format!("{cause} (3 runs)"),
                json,
            ] {
                assert_eq!(stored(&line), cause.to_string(), "{line}");
            }
            for line in [cause.to_string(), cause.invariant.clone(), id.clone(), format!("{id} added a.kmb")] {
                assert!(names(&stored(&line), &cause), "{line}");
                assert!(!names(&stored(&line), &Cause::new("durability", &cause.rule, cause.step.clone())), "{line}");
            }
        }
    }

    #[test]
    fn a_step_narrows_what_is_named() {
        let at = |step: &str| Cause::new("durability", "lost", Some(step.to_string()));
        for text in ["durability: lost, on a start", "durability, on a start"] {
            assert!(names(&stored(text), &at("a start")) && !names(&stored(text), &at("a timer while normal")));
        }
    }

    #[test]
    fn a_rule_that_has_moved_is_found_under_its_new_invariant() {
        let moved = stored("reconfiguration_safety: committed without a quorum");
        assert_eq!(moved, "commit_quorum: committed without a quorum");
    }

    #[test]
    fn what_cannot_match_is_an_error_or_has_a_reason() {
        assert!(stored("64d581cdbf06 livenes: a").starts_with("there is no invariant `livenes`; did you mean"));
        assert!(stored("not liveness").starts_with("there is no invariant") && stored("").contains("no invariant"));
        assert!(stored("liveness: ").contains("names no rule"));
        let why = |text| Named::parse(&REFERENCE, text).unwrap().never_met(&REFERENCE);
        assert!(why("durability: lost, on Prepare when normal").unwrap().ends_with("`Prepare while normal`?"));
        assert!(why("availability, on a start").unwrap().contains("have no `step`"));
        assert_eq!([why("liveness, on a heal phase"), why("no_panic: panicked at a.rs: a, on b")], [None, None]);
    }
}
