//! Known bugs: bugs that are not fixed yet. A run ends at one as at any violation, but it is no failure.
//!
//! A known bug changes no run, so neither a case nor a `.kmb` file says anything about it. That distinguishes it from an
//! [ignored](crate::stored::ignored) violation, after which the run goes on.

use std::collections::BTreeMap;
use std::fmt;
use std::path::{Path, PathBuf};

use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};
use sim::invariants::diagnosis;
use sim::invariants::ignored::covers;
use sim::{Outcome, Verdict, Violation};
use toml::Spanned;
use toml::value::{Date, Datetime};

use crate::base::error::Error;
use crate::base::files::Existing;
use crate::base::project::BUILT_IN;
use crate::base::terminal::tell;
use crate::base::{files, format, text};
use crate::cases::cause::Cause;
use crate::cases::crash;
use crate::cases::needs::Needs;
use crate::migrate::causes;
use crate::stored::built_in;
use crate::stored::by_system::system_folder;
use crate::stored::ignored::{self, line_of, today};
use crate::stored::kmb::Failure;
use crate::stored::named::{self, Named};
use crate::stored::remedy::Remedy;
use crate::stored::reworded;
use crate::stored::stalls::{UNMARKED_STALL, is_unmarked_stall};
use crate::systems::SystemEntry;

/// The folder of a data directory that has a file for each known bug that was met.
const FOLDER: &str = "known";
/// The share of equal letters from which an entry looks like a misspelling of a cause.
const ALIKE: f64 = 0.85;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    /// The version of the system that the list is for, if it is for only one.
    system_version: Option<String>,
    /// [`built_in::inherited`] reads these two.
    #[serde(default, rename = "extends")]
    _extends: IgnoredAny,
    #[serde(default, rename = "fixed")]
    _fixed: IgnoredAny,
    /// A list of ignored rules is also a list of causes, each at any step.
    #[serde(default, alias = "ignore")]
    known: Vec<Spanned<Written>>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Written {
    rule: String,
    step: Option<String>,
    reason: String,
    #[serde(default, deserialize_with = "ignored::date")]
    expires: Option<Datetime>,
    untested: Option<String>,
    remedy: Option<Remedy>,
}

impl Written {
    /// The causes that the entry names, if it has no mistake.
    fn check(&self, system: &SystemEntry, today: Date) -> Result<Named, String> {
        let mut named = Named::parse(system, &self.rule)?;
        ignored::check_reason(&self.rule, &self.reason, self.expires, today)?;
        self.remedy.iter().try_for_each(|remedy| remedy.check(system))?;
        if let Some(step) = &self.step {
            let step = named::stored_step(system.wording(), step.trim().trim_start_matches("on "))?;
            if let Some(other) = named.step.as_ref().filter(|other| **other != step) {
                return Err(format!("`rule` ends with the event `{other}`, but `step` is `{step}`; keep one of them"));
            }
            named.step = Some(step);
        }
        Ok(named)
    }
}

/// A known bug.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KnownBug {
    /// An invariant, `invariant: rule`, or the [id](Cause::id) of a cause.
    pub rule: String,
    /// The step; `None` stands for any.
    pub step: Option<String>,
    /// Why it is known.
    pub reason: String,
}

impl KnownBug {
    /// The entry that covers exactly this cause, or all causes with its diagnosis.
    pub fn of(cause: &Cause, reason: &str) -> Self {
        if let Some(found) = diagnosis::split(&cause.rule).1 {
            let step = cause.needs().map(|needs| needs.to_string());
            return KnownBug { rule: format!("{}: {found}", diagnosis::NAME), step, reason: reason.to_string() };
        }
        KnownBug {
            rule: format!("{}: {}", cause.invariant, cause.rule),
            step: cause.step.clone(),
            reason: reason.to_string(),
        }
    }

    fn covers(&self, cause: &Cause) -> bool {
        let needs = || Needs::in_step(self.step.as_deref()).zip(cause.needs());
        named::names(&self.rule, cause)
            && (self.step.is_none() || self.step == cause.step || needs().is_some_and(|(own, its)| own.explains(its)))
    }

    /// Where a data directory keeps a run that ends at this cause.
    pub fn file(&self, directory: &Path) -> PathBuf {
        let id = blake3::hash(self.to_string().as_bytes()).to_hex();
        system_folder(directory).join(FOLDER).join(format!("{}.kmb", &id[..12]))
    }

    /// Writes that file, in the place of an earlier one.
    pub fn save(&self, kmb: &Failure, directory: &Path) -> std::io::Result<PathBuf> {
        let (file, bytes) = (self.file(directory), kmb.encode().map_err(std::io::Error::other)?);
        std::fs::create_dir_all(system_folder(directory).join(FOLDER))?;
        files::write(&file, Existing::Own, &bytes).map(|()| file)
    }
}

/// Its name in counts and reports.
impl fmt::Display for KnownBug {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.rule)?;
        self.step.iter().try_for_each(|step| write!(f, ", on {step}"))
    }
}

/// The known bugs of a system.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Known {
    entries: Vec<KnownBug>,
    /// By the name of an entry: the mechanism that never works because of its bug, so that no run tests it.
    #[serde(default)]
    pub(crate) untested: BTreeMap<String, String>,
    /// By the name of an entry: what removes its bug.
    #[serde(default)]
    remedies: BTreeMap<String, Remedy>,
}

impl Known {
    /// Reads a file, or vopr's own list for the system if the path is [`BUILT_IN`].
    pub fn read(system: &SystemEntry, path: &Path) -> Result<Self, Error> {
        if path == Path::new(BUILT_IN) {
            // No warnings: the variants of a system share a list, and the user cannot change it.
            let known = Known::parse_on(system, built_in::list(system.name), today(), &|_, _| ());
            return known.map_err(|message| Error::usage(format!("{BUILT_IN}: {message}")));
        }
        Known::parse(system, &files::read_toml(path, "a list of known bugs")?, &format::path(path))
    }

    /// Reads several files into one list.
    pub fn read_all(system: &SystemEntry, paths: &[PathBuf]) -> Result<Self, Error> {
        let mut all = Known::default();
        for path in paths {
            all.extend(Known::read(system, path)?);
        }
        Ok(all)
    }

    /// Reads the text of a file, and warns of entries that can never match. Errors and warnings begin with `name`.
    pub fn parse(system: &SystemEntry, text: &str, name: &str) -> Result<Self, Error> {
        // Runs check the local rules after a known bug, and a test gets its system without `SystemEntry::find`.
        system.check_local_rules()?;
        system.local_rules().iter().try_for_each(|rule| named::check_spelling(system, rule, "LOCAL_RULES"))?;
        let warn = |named: &Named, line| named.warn_if_never_met(system, &format!("{name}: line {line}"));
        let wrong = |message| Error::usage(format!("{name}: {message}"));
        let mut known = Known::parse_on(system, text, today(), &warn).map_err(wrong)?;
        let inherited = built_in::inherited(text).map_err(wrong)?;
        for bug in inherited.unknown {
            let bug = format::printable(&bug);
            tell(&format!("warning: {name}: `fixed` has `{bug}`, but no reason in the list that it extends begins so"));
        }
        let base = Known::parse_on(system, &inherited.text, today(), &|_, _| ());
        known.extend(base.map_err(|message| wrong(format!("the list that it extends does not fit: {message}")))?);
        Ok(known)
    }

    fn extend(&mut self, Known { entries, untested, remedies }: Known) {
        for entry in entries {
            self.add(entry);
        }
        self.untested.extend(untested);
        self.remedies.extend(remedies);
    }

    /// `read` is told each entry and its line.
    fn parse_on(system: &SystemEntry, text: &str, today: Date, read: &dyn Fn(&Named, usize)) -> Result<Self, String> {
        let mut known = Known::default();
        let file = ignored::from_toml::<File>(text)?;
        if let Some(version) = file.system_version.filter(|it| it != system.version && !file.known.is_empty()) {
            return Err(format!(
                "this lists the bugs of version {}, and could hide those of {} {}; delete the entries that do not apply, \
                 and update `system_version`",
                format::printable(&version),
                system.name,
                system.version
            ));
        }
        for written in file.known {
            let line = line_of(text, written.span().start);
            let written = written.into_inner();
            let named = written.check(system, today).map_err(|message| format!("line {line}: {message}"))?;
            read(&named, line);
            let entry = KnownBug { rule: named.rule, step: named.step, reason: written.reason };
            known.untested.extend(written.untested.map(|mechanism| (entry.to_string(), mechanism)));
            known.remedies.extend(written.remedy.map(|remedy| (entry.to_string(), remedy)));
            known.add(entry);
        }
        Ok(known)
    }

    /// Adds an entry, unless one has the same rule and step.
    pub fn add(&mut self, entry: KnownBug) {
        if !self.entries.iter().any(|other| (&other.rule, &other.step) == (&entry.rule, &entry.step)) {
            self.entries.push(entry);
        }
    }

    /// The entries, in the order of their files.
    pub fn entries(&self) -> &[KnownBug] {
        &self.entries
    }

    /// The entry of a cause. Of several, the most specific one counts. A stall without a diagnosis has no entry.
    pub fn find(&self, cause: &Cause) -> Option<&KnownBug> {
        if is_unmarked_stall(&cause.invariant, &cause.rule) {
            return None;
        }
        let covering = self.entries.iter().filter(|entry| entry.covers(cause));
        covering.max_by_key(|entry| (entry.step.is_some(), entry.step == cause.step, entry.rule.len())).or_else(|| {
            let mut at_its_step = self.entries.iter().filter(|entry| entry.step.is_none() || entry.step == cause.step);
            at_its_step.find(|entry| reworded::names(&entry.rule, cause))
        })
    }

    /// What the bug of this entry keeps from ever working.
    pub fn untested(&self, entry: &KnownBug) -> Option<&str> {
        self.untested.get(&entry.to_string()).map(String::as_str)
    }

    /// Whether the list says what removes the bug of this entry.
    pub fn has_remedy(&self, entry: &KnownBug) -> bool {
        self.remedy(entry).is_some()
    }

    pub(crate) fn remedy(&self, entry: &KnownBug) -> Option<&Remedy> {
        self.remedies.get(&entry.to_string())
    }

    /// The kinds of faults with which entries list a cause that a single run of servers has shown.
    pub(crate) fn needs_of(&self, cause: &Cause) -> impl Iterator<Item = Needs> {
        self.entries.iter().filter_map(|entry| match Needs::in_step(entry.step.as_deref()) {
            None if named::is_id(&entry.rule) => {
                let is_named = |needs: &Needs| named::names(&entry.rule, &cause.needing(*needs));
                Needs::all().find(is_named).filter(|_| !named::names(&entry.rule, &cause.without_needs()))
            }
            needs => needs.filter(|_| named::names(&entry.rule, cause)),
        })
    }

    /// Whether a cause is known.
    pub fn covers(&self, cause: &Cause) -> bool {
        self.find(cause).is_some()
    }

    /// The entry of the [crash] that these words about the death of a process name.
    pub fn of_death(&self, how: &str) -> Option<&KnownBug> {
        self.find(&crash::cause_in(how)?)
    }

    /// Whether an entry is about a crash, or is an id, which may be that of a crash.
    pub fn may_name_a_crash(&self) -> bool {
        self.entries.iter().any(|entry| named::invariant(&entry.rule) == crash::NAME || named::is_id(&entry.rule))
    }

    /// Prints a note if the cause of a failure has an entry, or an entry has its rule or nearly its rule.
    pub fn note_misspelling(&self, cause: &Cause) {
        if let Some(entry) = self.find(cause).filter(|entry| self.remedy(entry).is_some()) {
            let reason = format::printable(&entry.reason);
            tell(&format!(
                "note: a failure looks like a known bug ({reason}), but persists with its workaround, so it is new"
            ));
        } else if let Some(entry) =
            self.entries.iter().find(|entry| entry.covers(cause)).filter(|_| !self.covers(cause))
        {
            tell(&format::printable(&format!("note: the known bug `{entry}` does not apply: {UNMARKED_STALL}")));
        } else if let Some(needs) = self.needs_of(cause).next().filter(|_| !self.covers(cause)) {
            tell(&format::printable(&format!(
                "note: `{cause}` is new, since the known bug with this rule shows on {needs}"
            )));
        } else if let Some(entry) = self.resembling(cause) {
            let note = format!("note: the known bug `{entry}` does not match `{cause}`; is it misspelt?");
            tell(&format::printable(&note));
        }
    }

    fn resembling(&self, cause: &Cause) -> Option<&KnownBug> {
        let resembles = |entry: &&KnownBug| {
            let rule = entry.rule.strip_prefix(&cause.invariant).and_then(|rest| rest.strip_prefix(": "));
            let is_near =
                |rule| cause.rule.starts_with(rule) || strsim::normalized_levenshtein(rule, &cause.rule) > ALIKE;
            !named::names(&entry.rule, cause) && rule.is_some_and(is_near)
        };
        self.entries.iter().find(resembles).filter(|_| !self.covers(cause))
    }

    /// The known bug at which a run ended, if it did. A run that broke a known rule outside the fault model went on broken, so
    /// what it ends at counts for that rule.
    pub fn ends(&self, outcome: &Outcome) -> Option<&KnownBug> {
        let cause = Cause::of(outcome).filter(|cause| !is_unmarked_stall(&cause.invariant, &cause.rule))?;
        let former = || self.find(&Cause::new(&cause.invariant, &causes::former_rule(outcome)?, None));
        self.find(&cause)
            .or_else(former)
            .or_else(|| self.by_former_id(outcome))
            .or_else(|| self.beyond_the_promise(outcome))
    }

    /// The entry with the id that a failed comparison had while its rule included the values.
    fn by_former_id(&self, outcome: &Outcome) -> Option<&KnownBug> {
        let Verdict::Violated(violation) = &outcome.verdict else { return None };
        let former = Cause::new(violation.invariant, &causes::with_operands(violation)?, None);
        let ids: Vec<_> = Needs::all().map(|needs| former.needing(needs).id()).chain([former.id()]).collect();
        self.entries.iter().find(|entry| ids.contains(&entry.rule))
    }

    /// Whether a run ended at a known bug, or went on broken after one. A search gains little from either.
    pub fn is_met_by(&self, outcome: &Outcome) -> bool {
        self.ends(outcome).or_else(|| self.beyond_the_promise(outcome)).is_some()
    }

    pub(crate) fn beyond_the_promise(&self, outcome: &Outcome) -> Option<&KnownBug> {
        let Violation { invariant, rule, .. } = outcome.beyond_the_promise.as_ref()?;
        self.entries.iter().find(|entry| covers(&entry.rule, invariant, rule) && !is_unmarked_stall(invariant, rule))
    }

    /// Each entry with its number of runs in `counts`.
    pub fn counted<'a>(&'a self, counts: &'a BTreeMap<String, u64>) -> impl Iterator<Item = (&'a KnownBug, u64)> {
        self.entries.iter().map(|entry| (entry, counts.get(&entry.to_string()).copied().unwrap_or(0)))
    }
}

/// A day of the calendar.
pub type Day = Date;

/// Reads a day such as `2027-03-01`.
pub fn parse_day(text: &str) -> Result<Day, &'static str> {
    let day = text.parse::<Datetime>().ok().filter(|at| at.time.is_none()).and_then(|at| at.date);
    day.ok_or("a day such as 2027-03-01 is needed")
}

/// Appends an entry to the text of a file, with the line endings that it has.
pub fn append(file: &mut String, entry: &KnownBug, expires: Option<Day>) {
    // Every JSON string is a TOML string.
    let string = |words: &str| text::escape_json(serde_json::Value::from(words).to_string());
    // TOML has one name for the tables of one list.
    let name = if file.lines().any(|line| line.trim_start_matches('\u{feff}').starts_with("[[ignore]]")) {
        "ignore"
    } else {
        "known"
    };
    let mut lines = vec![format!("[[{name}]]"), format!("rule = {}", string(&entry.rule))];
    lines.extend(entry.step.iter().map(|step| format!("step = {}", string(step))));
    lines.push(format!("reason = {}", string(&entry.reason)));
    lines.extend(expires.map(|day| format!("expires = {day}")));
    let end = if file.contains("\r\n") { "\r\n" } else { "\n" };
    if !file.is_empty() {
        file.push_str(&end.repeat(if file.ends_with('\n') { 1 } else { 2 }));
    }
    file.push_str(&(lines.join(end) + end));
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::systems::REFERENCE;

    const TODAY: Date = Date { year: 2027, month: 3, day: 1 };

    fn read(text: &str) -> Result<Known, String> {
        Known::parse_on(&REFERENCE, text, TODAY, &|_, _| ())
    }

    fn table(cause: &Cause, reason: &str, expires: Option<Day>) -> String {
        let mut text = String::new();
        append(&mut text, &KnownBug::of(cause, reason), expires);
        text
    }

    fn cause(rule: &str, step: &str) -> Cause {
        Cause::new("durability", rule, Some(step.to_string()))
    }

    #[test]
    fn the_same_rule_at_another_step_is_a_new_cause() {
        let lost = cause("lost \"all\"", "a start");
        let known = read(&table(&lost, "a \\ and\na line", Some(Date { day: 2, ..TODAY }))).unwrap();
        assert_eq!(known.find(&lost).unwrap().reason, "a \\ and\na line");
        assert_eq!(known.entries()[0].to_string(), lost.to_string());
        assert!(!known.covers(&cause(&lost.rule, "a timer while normal")) && !known.covers(&cause("gone", "a start")));
    }

    #[test]
    fn the_entry_of_a_diagnosis_covers_it_under_other_rules_and_steps() {
        let known = read(&table(&cause("lost; diagnosis: no sync", "a start"), "x", None)).unwrap();
        assert_eq!(known.entries()[0].to_string(), "diagnosis: no sync");
        assert!(known.covers(&cause("gone; diagnosis: no sync", "a timer while normal")));
        assert!(!known.covers(&cause("lost", "a start")) && !known.covers(&cause("lost; diagnosis: other", "a start")));
        let of_a_release = read(&table(&cause("lost", "a start"), "x", None)).unwrap();
        assert!(of_a_release.covers(&cause("lost; diagnosis: no sync", "a start")));
    }

    #[test]
    fn the_most_specific_entry_counts() {
        let text = format!(
            "[[known]]\nrule = 'durability'\nreason = 'any'\n{}",
            table(&cause("lost", "a start"), "one", None)
        );
        let known = read(&text).unwrap();
        let reason = |rule| known.find(&cause(rule, "a start")).unwrap().reason.clone();
        assert_eq!([reason("lost"), reason("gone")], ["one", "any"]);
    }

    #[test]
    fn files_of_editors_and_lists_of_ignored_rules_are_read() {
        let known = read("\u{feff}[[ignore]]\r\nrule = \"durability: lost\"\r\nreason = \"x\"\r\n").unwrap();
        assert!(known.covers(&cause("lost", "a start")));
    }

    #[test]
    fn a_step_may_be_pasted_with_the_rule_but_not_contradict_it() {
        let pasted = "[[known]]\nrule = 'durability: lost, on a start'\nreason = 'x'\n";
        for text in [pasted.to_string(), format!("{pasted}step = 'a start'")] {
            assert_eq!(read(&text).unwrap().entries(), [KnownBug::of(&cause("lost", "a start"), "x")]);
        }
        assert!(read(&format!("{pasted}step = 'a heal phase'")).unwrap_err().contains("keep one of them"));
    }

    #[test]
    fn a_misspelt_rule_resembles_its_cause() {
        let known = read(&table(&cause("an entry is lost", "a start"), "x", None)).unwrap();
        let resembles = |rule| known.resembling(&cause(rule, "a timer while normal")).is_some();
        assert!(resembles("an entry was lost") && resembles("an entry is lost for good"));
        assert!(!resembles("an entry is lost") && !resembles("a vote is forgotten"));
    }

    #[test]
    fn a_mistake_is_named_with_its_line() {
        let of = |rest: &str| read(&format!("# one\n\n[[known]]\nrule = 'liveness'\n{rest}\n")).unwrap_err();
        assert_eq!(
            of("reason = 'x'\nstep = 'Prepare when normal'"),
            "line 3: there is no event `Prepare when normal`; did you mean `Prepare while normal`?"
        );
        assert!(of("reason = 'x'\nexpires = 2027-03-01").starts_with("line 3: `liveness` expired on 2027-03-01 (x)"));
        assert!(of("reason = ''").contains("has no reason") && of("reason = 'x'\nsteps = 1").starts_with("line 6"));
    }
}
