//! Properties that a process states itself: in a printed line `vopr KIND VALUE MESSAGE` with details after a tab, or as an
//! assertion of an Antithesis SDK.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::{LazyLock, Mutex, PoisonError};

use properties::{Kind, Property};
use regex_lite::Regex;
use scenarios::remarks::{CANARY, REMARK};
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
/// What languages print for a condition that is no truth value.
const NO_VALUES: [&str; 6] = ["None", "nil", "<nil>", "null", "undefined", ""];

static COLOUR: LazyLock<Regex> = LazyLock::new(|| Regex::new("\x1b\\[[0-9;]*[A-Za-z]").expect("the pattern is valid"));
/// What stands before a statement in source code, as a traceback shows it, and in a shell's trace.
static QUOTATION: LazyLock<Regex> = LazyLock::new(|| {
    let patterns = [
        r"^\++ ",
        r#"(?i)\b\w*(?:print|log|write|puts|info|warn|error|debug|exit)\w*!?\((?:[^"']*, )?[a-z]{0,2}["'][^"']*$"#,
        r#"^[\s>].*(?:\w\(| = |<< )[a-zA-Z]{0,2}["'][^"']*$"#,
        r#"\b(?:echo|printf?|puts|say)(?: -\w+| STDERR)? +["'][^"']*$"#,
        r"\b(?:echo|printf) $",
    ];
    Regex::new(&patterns.join("|")).expect("the patterns are valid")
});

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
    pub(super) fn in_line(line: &str) -> Option<Result<Statement, String>> {
        let line = without_colours(line);
        let (kind, value, rest) = parts(&line)?;
        let (message, details) = rest.split_once('\t').unwrap_or((rest, ""));
        let is_plain = (1..=MESSAGE_MAX).contains(&message.len()) && plain(message) == message;
        let statement = number(value).filter(|_| is_plain).map(|value| Statement {
            kind,
            value: Some(value),
            message: message.into(),
            details: details.into(),
        });
        Some(statement.ok_or_else(|| malformed(&line)))
    }

    /// The statement in a line of any logger. Prose has no value, and source code and a shell's trace only quote one.
    pub(super) fn in_log_line(line: &str) -> Option<Result<Statement, String>> {
        let line = without_colours(line);
        line.match_indices("vopr ").find_map(|(start, _)| {
            let (prefix, rest) = line.split_at(start);
            let text = match prefix.chars().next_back() {
                Some(quote @ ('"' | '\'')) => unquoted(rest, quote),
                Some(symbol) if symbol.is_alphanumeric() || symbol == '`' => return None,
                _ => rest.into(),
            };
            let (kind, value, rest) = parts(&text).filter(|_| !QUOTATION.is_match(prefix))?;
            let (message, details) = rest.split_once('\t').unwrap_or((rest, ""));
            match number(value).filter(|_| !message.trim().is_empty()) {
                Some(value) => {
                    Some(Ok(Statement { kind, value: Some(value), message: plain(message), details: details.into() }))
                }
                None => (value.parse::<f64>().is_ok() || NO_VALUES.contains(&value)).then(|| Err(malformed(&line))),
            }
        })
    }

    /// The statement in a line that an Antithesis SDK has written. Other lines mark an event.
    pub(super) fn of_antithesis(line: &[u8]) -> Option<Result<Statement, String>> {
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
    pub(super) fn is_a_check(&self) -> bool {
        self.value.is_some() && matches!(self.kind, Kind::Always | Kind::AlwaysOrUnreachable)
    }

    /// The hash of its message, if it is a check that has to be reached.
    pub(super) fn always(&self) -> Option<u64> {
        (self.kind == Kind::Always && self.value.is_some())
            .then(|| self.message.bytes().fold(0, |hash, byte| prf(hash, byte.into(), 0, 0)))
    }

    pub(super) fn message(&self) -> &str {
        &self.message
    }

    /// A word for what the statement shows, as coverage. Large numbers count by their magnitude.
    pub(super) fn word(&self) -> u64 {
        let value = self.value.unwrap_or(0);
        let class = if value.unsigned_abs() < 64 { value } else { 64 + i64::from(value.unsigned_abs().ilog2()) };
        self.message.bytes().fold(class as u64, |hash, byte| prf(hash, byte.into(), 0, 0))
    }

    pub(super) fn is_broken(&self) -> bool {
        self.value.is_some_and(|value| self.kind == Kind::Unreachable || self.is_a_check() && value == 0)
    }

    /// Reports the statement to the world whose replica is running. A property that is only registered, and a canary, are
    /// returned instead, with whether they were reached.
    pub(super) fn report(&self, cluster: &Cluster) -> Result<Option<(&'static Property, bool)>, String> {
        let property =
            known(self.kind, &self.message).ok_or(format!("there are more than {PROPERTIES_MAX} assertions"))?;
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

/// The kind, the value and the rest of a text that begins like a statement.
fn parts(text: &str) -> Option<(Kind, &str, &str)> {
    let (kind, rest) = text.strip_prefix("vopr ")?.split_once(' ')?;
    let (value, rest) = rest.split_once(' ').unwrap_or((rest, ""));
    Some((KINDS.into_iter().find(|known| known.name() == kind)?, value, rest))
}

/// A whole number, or a truth value as a language prints it.
fn number(value: &str) -> Option<i64> {
    let of_truth = || value.to_ascii_lowercase().parse::<bool>().ok().map(i64::from);
    value.parse().ok().or_else(of_truth)
}

fn malformed(line: &str) -> String {
    format!("a process printed `{line:.200}`, which lacks a number and 1 to 200 characters of ASCII")
}

fn without_colours(line: &str) -> Cow<'_, str> {
    if line.contains('\x1b') && line.contains("vopr ") { COLOUR.replace_all(line, "") } else { line.into() }
}

/// The rest of a string that has begun with this quote, as JSON and logfmt write one.
fn unquoted(rest: &str, quote: char) -> String {
    let (mut text, mut symbols) = (String::new(), rest.chars());
    while let Some(symbol) = symbols.next().filter(|symbol| *symbol != quote) {
        match (symbol == '\\').then(|| symbols.next()).flatten() {
            Some('n') => break,
            Some('t') => text.push('\t'),
            escaped => text.push(escaped.unwrap_or(symbol)),
        }
    }
    text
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

#[cfg(test)]
mod tests {
    use super::*;

    fn read(line: &str) -> Option<Result<(Option<i64>, String), ()>> {
        Statement::in_log_line(line).map(|it| it.map(|it| (it.value, it.message)).map_err(drop))
    }

    #[test]
    fn a_statement_counts_in_any_format_of_a_log() {
        for line in [
            "INFO:root:vopr always 0 it holds",
            "2027-01-04T12:00:00+00:00 INFO vopr always 0 it holds",
            "7:M 04 Jan 2027 12:00:00.000 # vopr always 0 it holds",
            "[printer] vopr always False it holds",
            " vopr always false it holds\tkey = 7",
            "\x1b[31mERROR\x1b[0m vopr always 0 it holds\x1b[0m",
            r#"{"logger": "vopr audit", "msg": "vopr always 0 it holds\tkey\n", "line": 7}"#,
            r#"level=info msg="vopr always 0 it holds" node=2"#,
            r#"INFO, msg = "vopr always 0 it holds""#,
            r#"Event("vopr always 0 it holds")"#,
            "{'event': 'vopr always 0 it holds', 'level': 'info'}",
            r#"I0104 12:00:00.000 audit.go:7] "vopr always 0 it holds" node=2"#,
        ] {
            assert_eq!(read(line), Some(Ok((Some(0), "it holds".into()))), "{line}");
        }
    }

    #[test]
    fn source_code_and_prose_state_nothing() {
        for line in [
            "+ echo vopr always 0 it holds",
            "sh: running echo vopr always 0 it holds",
            r#"    print("vopr always 0 it holds", file=sys.stderr)"#,
            r#">       logging.log(10, f"audit: vopr always 0 it holds")"#,
            r#"  7 |     eprintln!("vopr always 0 it holds");"#,
            "puts 'vopr always 0 it holds'",
            "note: vopr always restarts the driver",
            "see `vopr always 0 it holds`",
        ] {
            assert_eq!(read(line), None, "{line}");
        }
    }

    #[test]
    fn a_logged_statement_without_a_usable_value_is_an_error() {
        for line in ["INFO vopr always None it holds", "INFO vopr always 0.5 it holds", "INFO vopr always 0"] {
            assert_eq!(read(line), Some(Err(())), "{line}");
        }
    }
}
