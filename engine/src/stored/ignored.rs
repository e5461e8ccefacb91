//! Known violations that are to be ignored, as users list them: in options, and in a TOML file with a reason for each and the
//! day on which it has to be looked at again.

use std::path::Path;

use chrono::Datelike;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use sim::protocol::terms::stored_name;
use toml::value::{Date, Datetime};

use crate::base::error::Error;
use crate::base::files;
use crate::base::format;
use crate::cases::needs::Needs;
use crate::cases::{crash, limits};
use crate::stored::named::{self, Named};
use crate::systems::SystemEntry;

/// A file.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    #[serde(default)]
    ignore: Vec<IgnoredRule>,
}

/// A known violation.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct IgnoredRule {
    /// An invariant, or `invariant: rule`.
    rule: String,
    /// Why it is ignored.
    reason: String,
    /// The first day on which it is no longer ignored.
    #[serde(default, deserialize_with = "date")]
    expires: Option<Datetime>,
}

/// Reads a date with or without quotes.
pub(super) fn date<'de, D: serde::Deserializer<'de>>(from: D) -> Result<Option<Datetime>, D::Error> {
    let date = match toml::Value::deserialize(from)? {
        toml::Value::Datetime(date) => Some(date),
        toml::Value::String(text) => text.parse().ok(),
        _ => None,
    };
    date.map(Some).ok_or_else(|| serde::de::Error::custom("a date such as 2030-01-31 is needed"))
}

/// Checks an invariant, or `invariant: rule`. Rules are known only once they are broken.
pub fn check(system: &SystemEntry, entry: &str) -> Result<(), Error> {
    limits::check_ignored(entry).map_err(Error::Usage)?;
    let invariant = named::invariant(entry);
    if system.invariants().any(|name| name == stored_name(invariant)) {
        return Ok(());
    }
    Err(Error::usage(named::no_invariant(system, invariant)))
}

/// An invariant, a rule or a cause as cases store it, from what the user wrote. `place` is where that was, for warnings.
pub fn stored(system: &SystemEntry, text: &str, place: &str) -> Result<String, Error> {
    let mut named = Named::parse(system, text).map_err(Error::Usage)?;
    if let Some(needs) = named.step.take_if(|step| Needs::in_step(Some(step)).is_some()) {
        named::warn_once(&format!("{place}: `{named}` applies under any faults, and not only on {needs}"));
    }
    if named::is_id(&named.rule) || named.step.is_some() && !named.rule.contains(':') {
        return Err(Error::usage(format!("`{named}` names no rule; give `invariant: rule`")));
    }
    if named::invariant(&named.rule) == crash::NAME && check(system, &named.rule).is_err() {
        return Err(Error::usage("a crash always ends its run; put it into a list of known bugs (--known)"));
    }
    named.warn_if_never_met(system, place);
    Ok(named.to_string())
}

/// Reads the entries of a file.
pub fn read(system: &SystemEntry, path: &Path) -> Result<Vec<String>, Error> {
    let text = files::read_toml(path, "a list of known violations")?;
    let name = format::path(path);
    parse(system, &text, today(), &name).map_err(|message| Error::usage(format!("{name}: {message}")))
}

fn parse(system: &SystemEntry, text: &str, today: Date, name: &str) -> Result<Vec<String>, String> {
    let checked = |IgnoredRule { rule, reason, expires }| {
        let stored = stored(system, &rule, name).map_err(|error| error.to_string())?;
        check_reason(&rule, &reason, expires, today).map(|()| stored)
    };
    from_toml::<File>(text)?.ignore.into_iter().map(checked).collect()
}

/// The day in UTC.
pub fn today() -> Date {
    let today = chrono::Utc::now();
    Date { year: today.year() as u16, month: today.month() as u8, day: today.day() as u8 }
}

/// The number of the line that has the byte at `offset`.
pub(super) fn line_of(text: &str, offset: usize) -> usize {
    text.bytes().take(offset).filter(|byte| *byte == b'\n').count() + 1
}

pub(crate) fn from_toml<T: DeserializeOwned>(text: &str) -> Result<T, String> {
    toml::from_str(text).map_err(|error| {
        let line = line_of(text, error.span().map_or(0, |span| span.start));
        format!("line {line}: {}", format::printable(&error.message().replace('\n', " ")))
    })
}

/// Checks what an ignored violation and a known bug have in common.
pub(super) fn check_reason(rule: &str, reason: &str, expires: Option<Datetime>, today: Date) -> Result<(), String> {
    if reason.trim().is_empty() {
        return Err(format!("`{rule}` has no reason"));
    }
    let expires = expires.map(|at| at.date.ok_or(format!("`{rule}` expires at a time without a day"))).transpose()?;
    match expires.filter(|day| *day <= today) {
        Some(day) => {
            Err(format!("`{rule}` expired on {day} ({}); fix it, or set a later day", format::printable(reason)))
        }
        None => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::systems::REFERENCE;

    const TODAY: Date = Date { year: 2027, month: 3, day: 1 };

    fn read(text: &str) -> Result<Vec<String>, String> {
        parse(&REFERENCE, text, TODAY, "ignored.toml")
    }

    #[test]
    fn a_file_lists_rules_with_reasons() {
        let text = "[[ignore]]\nrule = \"liveness\"\nreason = \"issue 7\"\n\n\
                    [[ignore]]\nrule = \"durability: lost\"\nreason = \"issue 8\"\nexpires = 2027-03-02\n";
        assert_eq!(read(text), Ok(vec!["liveness".to_string(), "durability: lost".to_string()]));
        assert_eq!(read(""), Ok(Vec::new()));
    }

    #[test]
    fn each_mistake_is_told() {
        let of = |rule: &str, rest: &str| read(&format!("[[ignore]]\nrule = \"{rule}\"\n{rest}\n")).unwrap_err();
        let expired = of("liveness", "reason = \"issue 7\"\nexpires = 2027-03-01");
        assert_eq!(expired, "`liveness` expired on 2027-03-01 (issue 7); fix it, or set a later day");
        assert!(of("livenes", "reason = \"x\"").contains("did you mean `liveness`?"));
        assert!(of("liveness", "").contains("reason"));
        assert!(of("liveness", "reason = \" \"").contains("has no reason"));
        assert!(of("liveness", "reason = \"x\"\nexpire = 7").starts_with("line 4: unknown field"));
        assert!(of("liveness", "reason = \"x\"\nexpires = 10:00:00").contains("without a day"));
    }
}
