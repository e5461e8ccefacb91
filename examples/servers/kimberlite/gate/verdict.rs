//! Turns the checks of the test into vopr's properties.
//!
//! A restart or a failed write can break any later check. So such a failure is named after that trouble, and a list of
//! known bugs that excuses it still excuses nothing in a run without the trouble.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::fmt::Debug;
use std::{fs, process};

use serde_json::Value;

/// Holds a refusal for the command `final`, whose failure vopr excuses if it has damaged the node's files.
const REFUSAL: &str = "refusal";
/// Holds a failed property for the same command.
const POSTPONED: &str = "postponed";
const LINE_MAX: usize = 900;

/// These keep their names after a restart, since they are about one.
pub const DURABLE: &str = "a stream returns its acknowledged events, unchanged";
pub const TORN: &str = "a stream can be read after a crash during an append to it";
pub const ANSWERS: &str = "the server answers";

/// What the test has noticed of the faults.
#[derive(Clone, Copy, Default)]
pub struct Troubles {
    pub restart: bool,
    /// A write ended with an error of the disk, or may have: its reply was lost, and the node did not restart.
    pub failed_write: bool,
}

pub struct Failure {
    rule: &'static str,
    details: String,
    /// The server gave an error, and no wrong data.
    is_refusal: bool,
}

pub enum Stop {
    Failed(Failure),
    /// After a fault, the step cannot know the right answer. The run goes on.
    Interrupted,
}

pub type Checked<T = ()> = Result<T, Stop>;
/// A result, or the error with which the server refused the request.
pub type Answer<T> = Result<T, String>;

thread_local! {
    /// The lines that a run prints only once, and whether the set-up is over, before which nothing is printed.
    static TOLD: RefCell<(BTreeSet<String>, bool)> = RefCell::default();
}

pub fn complete_set_up() {
    TOLD.with_borrow_mut(|told| told.1 = true);
    tell("setup_complete");
    TOLD.with_borrow(|told| told.0.iter().for_each(|line| tell(line)));
}

/// Prints a line for vopr, with one write.
pub fn tell(words: &str) {
    if TOLD.with_borrow(|told| told.1) {
        let line = format!("vopr {words:.LINE_MAX$}").replace('\n', "\\n") + "\n";
        eprint!("{line}");
    }
}

pub fn tell_once(words: &str) {
    if TOLD.with_borrow_mut(|told| told.0.insert(words.into())) {
        tell(words);
    }
}

pub fn state(holds: bool, rule: &str, details: &str) {
    tell_once(&format!("always_or_unreachable {} {rule}\t{details}", u8::from(holds)));
}

pub fn check(rule: &'static str, holds: bool, details: impl FnOnce() -> String) -> Checked {
    if !holds {
        return Err(Stop::Failed(Failure { rule, details: details(), is_refusal: false }));
    }
    state(true, rule, "");
    Ok(())
}

pub fn equal<T: PartialEq + Debug>(rule: &'static str, request: &str, seen: &T, expected: &T) -> Checked {
    check(rule, seen == expected, || format!("{request}: expected {expected:?}, got {seen:?}"))
}

/// Reports only the first difference, since lists are long.
pub fn equal_lists<T: PartialEq + Debug>(rule: &'static str, request: &str, seen: &[T], expected: &[T]) -> Checked {
    check(rule, seen == expected, || {
        let place = seen.iter().zip(expected).take_while(|(seen, expected)| seen == expected).count();
        let lengths = format!("expected {} items, got {}", expected.len(), seen.len());
        format!("{request}: {lengths}; at {place}, expected {:?}, got {:?}", expected.get(place), seen.get(place))
    })
}

pub fn accepted<T>(rule: &'static str, request: &str, answer: Answer<T>) -> Checked<T> {
    answer.map_err(|error| Stop::Failed(Failure { rule, details: format!("{request}: {error}"), is_refusal: true }))
}

pub fn refused<T: Debug>(rule: &'static str, request: &str, answer: &Answer<T>) -> Checked {
    check(rule, answer.is_err(), || format!("{request}: expected an error, got {answer:?}"))
}

pub fn refused_with<T: Debug>(rule: &'static str, request: &str, answer: &Answer<T>, code: &str) -> Checked {
    match answer {
        Err(error) if !error.starts_with(code) => accepted(rule, &format!("{request}: not {code}"), Err(error.clone())),
        _ => refused(rule, request, answer),
    }
}

/// As [`equal`], but an object may have more fields than its pattern.
pub fn fits(rule: &'static str, request: &str, seen: &Value, pattern: &Value) -> Checked {
    fn is_like(seen: &Value, pattern: &Value) -> bool {
        match (seen, pattern) {
            (Value::Object(_), Value::Object(fields)) => fields.iter().all(|(name, field)| is_like(&seen[name], field)),
            (Value::Array(seen), Value::Array(all)) => {
                seen.len() == all.len() && seen.iter().zip(all).all(|(seen, item)| is_like(seen, item))
            }
            _ => seen == pattern,
        }
    }
    check(rule, is_like(seen, pattern), || format!("{request}: expected {pattern}, got {seen}"))
}

pub fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

pub fn conclude(subject: &str, troubles: Troubles, hazard: Option<&str>, result: Checked) {
    let survival = match troubles {
        Troubles { failed_write: true, .. } => Some(format!("{subject} survive a failed write")),
        Troubles { restart: true, .. } => Some(format!("{subject} survive a restart")),
        Troubles { .. } => None,
    };
    let Err(Stop::Failed(Failure { rule, details, is_refusal })) = result else {
        return survival.iter().for_each(|rule| state(true, rule, ""));
    };
    let keeps_name = rule == ANSWERS || [DURABLE, TORN].contains(&rule) && !troubles.failed_write;
    let (name, details) = match survival.or(hazard.map(Into::into)).filter(|_| !keeps_name) {
        Some(name) => (name, format!("{rule}: {details}")),
        None => (rule.to_string(), details),
    };
    // Damage shows only after a restart, and may keep the node from starting.
    if is_refusal && (troubles.restart || rule == ANSWERS) {
        // The last line is the cause. No list has a silent server, so that line can say what has happened.
        let ending = details.split_once(": ").filter(|_| rule == ANSWERS).map_or(&*name, |(request, _)| request);
        fs::write(REFUSAL, format!("{details}\nError: {ending}")).expect("the test's own disk has no faults");
    } else {
        state(false, &name, &details);
    }
}

/// Keeps the first such failure of a run for its end.
pub fn postpone(rule: &str, details: &str) {
    if TOLD.with_borrow_mut(|told| told.0.insert(rule.into())) {
        println!("a known bug: {rule}: {details}");
    }
    if !fs::exists(POSTPONED).is_ok_and(|exists| exists) {
        fs::write(POSTPONED, format!("vopr always_or_unreachable 0 {rule}\t{details}\n"))
            .expect("the test's own disk has no faults");
    }
}

pub fn report_at_end() {
    eprint!("{}", fs::read_to_string(POSTPONED).unwrap_or_default());
    if let Ok(refusal) = fs::read_to_string(REFUSAL) {
        eprintln!("{refusal}");
        process::exit(1);
    }
}
