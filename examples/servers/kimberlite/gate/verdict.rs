//! Turns the checks of the test into vopr's properties.
//!
//! A restart or a failed write can break any later check. So such a failure is named after that trouble, and a list of
//! known bugs that excuses it still excuses nothing in a run without the trouble.

use std::fmt::Debug;
use std::{fs, process};

/// Holds a refusal for the command `final`, whose failure vopr excuses if it has damaged the node's files.
const REFUSAL: &str = "refusal";
const DETAILS_MAX: usize = 700;

/// These keep their names after a restart, since they are about one.
pub const DURABLE: &str = "a stream returns its acknowledged events, unchanged";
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

pub type Checked<T = ()> = Result<T, Failure>;
/// A result, or the error with which the server refused the request.
pub type Answer<T> = Result<T, String>;

fn state(holds: bool, rule: &str, details: &str) {
    let line = format!("vopr always_or_unreachable {} {rule}\t{details:.DETAILS_MAX$}", u8::from(holds));
    println!("{}", line.replace('\n', " "));
}

pub fn check(rule: &'static str, holds: bool, details: impl FnOnce() -> String) -> Checked {
    if !holds {
        return Err(Failure { rule, details: details(), is_refusal: false });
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
    answer.map_err(|error| Failure { rule, details: format!("{request}: {error}"), is_refusal: true })
}

pub fn refused<T: Debug>(rule: &'static str, request: &str, answer: &Answer<T>) -> Checked {
    check(rule, answer.is_err(), || format!("{request}: expected an error, got {answer:?}"))
}

pub fn conclude(subject: &str, troubles: Troubles, result: Checked) {
    let survival = match troubles {
        Troubles { failed_write: true, .. } => Some(format!("{subject} survive a failed write")),
        Troubles { restart: true, .. } => Some(format!("{subject} survive a restart")),
        Troubles { .. } => None,
    };
    let Err(Failure { rule, details, is_refusal }) = result else {
        return survival.iter().for_each(|rule| state(true, rule, ""));
    };
    let keeps_name = rule == ANSWERS || rule == DURABLE && !troubles.failed_write;
    let (name, details) = match survival.filter(|_| !keeps_name) {
        Some(name) => (name, format!("{rule}: {details}")),
        None => (rule.to_string(), details),
    };
    // Damage shows only after a restart, and may keep the node from starting.
    if is_refusal && (troubles.restart || rule == ANSWERS) {
        fs::write(REFUSAL, format!("{details}\nError: {name}")).expect("the test's own disk has no faults");
    } else {
        state(false, &name, &details);
    }
}

pub fn report_refusal() {
    if let Ok(refusal) = fs::read_to_string(REFUSAL) {
        eprintln!("{refusal}");
        process::exit(1);
    }
}
