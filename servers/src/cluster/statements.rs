//! Properties that a process states itself: in a printed line `vopr KIND VALUE MESSAGE` with details after a tab, or as an
//! assertion of an Antithesis SDK.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use properties::{Kind, Property};
use scenarios::__private::{CANARY, REMARK};
use serde_json::Value;
use sim::base::random::prf;

use super::file::Cluster;

const KINDS: [Kind; 7] = [
    Kind::Always,
    Kind::AlwaysOrUnreachable,
    Kind::Sometimes,
    Kind::Reachable,
    Kind::Unreachable,
    Kind::Maximize,
    Kind::Minimize,
];
/// Each property is kept to the end of the program.
const PROPERTIES_MAX: usize = 2_000;
const REMARKS_MAX: usize = 60;
const MESSAGE_MAX: usize = 200;

/// A property with the value that a process has stated.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Statement {
    kind: Kind,
    /// `None` if the process has only registered the property.
    value: Option<i64>,
    message: String,
    details: String,
}

impl Statement {
    /// The statement in a printed line; `None` if the line is none, and an error if it only begins like one.
    pub fn in_line(line: &str) -> Option<Result<Statement, String>> {
        let (kind, rest) = line.strip_prefix("vopr ")?.split_once(' ')?;
        let kind = KINDS.into_iter().find(|known| known.name() == kind)?;
        let (stated, details) = rest.split_once('\t').unwrap_or((rest, ""));
        let is_plain =
            |text: &str| (1..=MESSAGE_MAX).contains(&text.len()) && text.bytes().all(|it| matches!(it, 32..127));
        let statement = stated.split_once(' ').filter(|(_, message)| is_plain(message)).and_then(|(value, message)| {
            Some(Statement { kind, value: Some(value.parse().ok()?), message: message.into(), details: details.into() })
        });
        let wrong =
            || format!("a process printed `{line:.200}`, which lacks a number and 1 to 200 characters of ASCII");
        Some(statement.ok_or_else(wrong))
    }

    /// The statement behind the prefix of a logger, such as `INFO:root:`. Source code and a shell's trace only quote one.
    pub fn in_log_line(line: &str) -> Option<Statement> {
        let (prefix, rest) = line.split_at(line.find("vopr ")?);
        let is_quoted =
            prefix.contains(['\'', '"', '`', '#', '+']) || prefix.contains("echo") || prefix.contains("print");
        let is_logged = prefix.ends_with([' ', '\t', ':']) && !prefix.starts_with([' ', '\t', '>']) && !is_quoted;
        Statement::in_line(Some(rest).filter(|_| is_logged)?)?.ok()
    }

    /// The statement in a line that an Antithesis SDK has written. Other lines mark an event.
    pub fn of_antithesis(line: &[u8]) -> Option<Result<Statement, String>> {
        let statement = match serde_json::from_slice::<Value>(line) {
            Ok(entry) => Statement::of_assertion(entry.get("antithesis_assert")?),
            Err(_) if line.starts_with(b"{\"antithesis_assert\"") => None,
            Err(_) => return None,
        };
        let wrong = || {
            format!("a process wrote an assertion that cannot be read: `{:.200}`", String::from_utf8_lossy(line).trim())
        };
        Some(statement.ok_or_else(wrong))
    }

    fn of_assertion(assertion: &Value) -> Option<Statement> {
        let (kind, holds) = match (assertion["assert_type"].as_str()?, assertion["must_hit"] == true) {
            ("always", true) => (Kind::Always, assertion["condition"] == true),
            ("always", false) => (Kind::AlwaysOrUnreachable, assertion["condition"] == true),
            ("sometimes", _) => (Kind::Sometimes, assertion["condition"] == true),
            ("reachability", true) => (Kind::Reachable, true),
            ("reachability", false) => (Kind::Unreachable, true),
            _ => return None,
        };
        let message = assertion["message"].as_str()?;
        let message = plain(if message.is_empty() { "an assertion without a message" } else { message });
        let value = assertion["hit"].as_bool()?.then_some(holds.into());
        let details = assertion.get("details").filter(|details| !details.is_null()).map(Value::to_string);
        Some(Statement { kind, value, message, details: details.unwrap_or_default() })
    }

    /// Whether the statement is one that can fail.
    pub fn is_a_check(&self) -> bool {
        self.value.is_some() && matches!(self.kind, Kind::Always | Kind::AlwaysOrUnreachable)
    }

    /// The hash of its message, if it is a check that has to be reached.
    pub fn always(&self) -> Option<u64> {
        (self.kind == Kind::Always && self.value.is_some())
            .then(|| self.message.bytes().fold(0, |hash, byte| prf(hash, byte.into(), 0, 0)))
    }

    /// A word for what the statement shows, as coverage. Large numbers count by their magnitude.
    pub fn word(&self) -> u64 {
        let value = self.value.unwrap_or(0);
        let class = if value.unsigned_abs() < 64 { value } else { 64 + i64::from(value.unsigned_abs().ilog2()) };
        self.message.bytes().fold(class as u64, |hash, byte| prf(hash, byte.into(), 0, 0))
    }

    pub fn is_broken(&self) -> bool {
        self.value.is_some_and(|value| self.kind == Kind::Unreachable || self.is_a_check() && value == 0)
    }

    /// Reports the statement to the world whose replica is running. A property that is only registered, and a canary, are
    /// returned instead, with whether they were reached.
    pub fn report(&self, cluster: &Cluster) -> Result<Option<(&'static Property, bool)>, String> {
        let property =
            known(self.kind, &self.message).ok_or(format!("there are more than {PROPERTIES_MAX} properties"))?;
        let is_canary = self.kind == Kind::Reachable && self.message.starts_with(CANARY);
        let Some(value) = self.value.filter(|_| !is_canary) else {
            return Ok(Some((property, self.value.is_some())));
        };
        if self.kind == Kind::Always && value != 0 {
            cluster.used().assertions.insert(property.message);
        }
        let text = format_args!("{}", self.details);
        let details: [(&str, &dyn std::fmt::Debug); 1] = [("details", &text)];
        properties::report(property, value, if self.details.is_empty() { &[] } else { &details });
        Ok(None)
    }
}

fn plain(text: &str) -> String {
    text.chars().map(|symbol| if matches!(symbol, ' '..='~') { symbol } else { '?' }).take(MESSAGE_MAX).collect()
}

/// The property under which runs with this remark are counted. A remark may quote a process, so their number is bounded.
pub(super) fn remark(sentence: &str) -> &'static Property {
    static KNOWN: Mutex<BTreeMap<String, &Property>> = Mutex::new(BTreeMap::new());
    let mut known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
    let mut sentence = plain(sentence);
    if known.len() >= REMARKS_MAX && !known.contains_key(&sentence) {
        sentence = "a process ended in another way".into();
    }
    known.entry(sentence).or_insert_with_key(|sentence| {
        let message = plain(&format!("{REMARK}{sentence}")).leak();
        Box::leak(Box::new(Property::new(Kind::Reachable, message, "", ("node", "a node", 0))))
    })
}

fn known(kind: Kind, message: &str) -> Option<&'static Property> {
    static KNOWN: Mutex<BTreeMap<(&str, String), &Property>> = Mutex::new(BTreeMap::new());
    let (mut known, key) = (KNOWN.lock().unwrap_or_else(PoisonError::into_inner), (kind.name(), message.to_string()));
    if known.len() >= PROPERTIES_MAX {
        return known.get(&key).copied();
    }
    let new = || Property::new(kind, message.to_string().leak(), "its condition", ("node", "a node", 0));
    Some(known.entry(key).or_insert_with(|| Box::leak(Box::new(new()))))
}
