//! What closures report, and the rules that see all of it.
//!
//! Reports are lines in a file that vopr gives to all machines. Each process has its own copy of the rules, and feeds it
//! the whole file in order. So a rule breaks in the process whose report breaks it, and at that moment.

use std::any::type_name;
use std::collections::BTreeSet;
use std::env;
use std::fs::File;
use std::io::{Read, Seek, SeekFrom, Write};

use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::job::{self, mistake, tell};

const FILE: &str = "VOPR_SHARED_NOTES";
/// The summary of a search has a property whose message begins so for each type of report.
pub(crate) const USED: &str = "reports are made and read: ";

type Check = Box<dyn FnMut(&str, &str) + Send>;

pub(crate) struct Rule {
    name: String,
    kind: &'static str,
    check: Check,
}

impl Rule {
    pub fn new<T: DeserializeOwned>(name: &str, mut check: impl FnMut(&str, T) + Send + 'static) -> Rule {
        Rule { name: name.into(), kind: type_name::<T>(), check: Box::new(move |host, json| check(host, parsed(json))) }
    }

    fn apply(&mut self, Line { host, json, .. }: &Line) {
        if let Err(why) = job::caught(|| (self.check)(host, json)) {
            tell(&format!("always_or_unreachable 0 {}\t{host} reports `{json:.200}`, and {why}", self.name));
        }
    }
}

/// A report. Without `json`, it says that a closure has asked for the reports of this type.
struct Line {
    kind: String,
    host: String,
    json: String,
}

#[derive(Default)]
pub(crate) struct Reports {
    pub rules: Vec<Rule>,
    lines: Vec<Line>,
    file: Option<File>,
    /// How many bytes of the file are in `lines`.
    read: u64,
}

impl Reports {
    pub fn add<T: Serialize>(&mut self, host: &str, report: &T) {
        let (kind, json) = (type_name::<T>(), json(report));
        self.append(&format!("{kind}\t{host}\t{json}\n"));
        job::print(&format!("report of {}: {json:.200}", short(kind)));
        self.catch_up();
    }

    pub fn all<T: DeserializeOwned>(&mut self) -> Vec<(String, T)> {
        self.catch_up();
        let kind = type_name::<T>();
        if !self.is_asked_for(kind) {
            self.append(&format!("{kind}\t\t\n"));
        }
        self.of(kind).map(|line| (line.host.clone(), parsed(&line.json))).collect()
    }

    /// Checks what a host has reported just before its crash, and says which types have met a reader.
    pub fn conclude(&mut self) {
        if env::var_os(FILE).is_none() && self.rules.is_empty() {
            return;
        }
        self.catch_up();
        let of_rules: BTreeSet<_> = self.rules.iter().map(|rule| rule.kind).collect();
        for kind in of_rules.iter().copied().chain(self.lines.iter().map(|it| &*it.kind)).collect::<BTreeSet<_>>() {
            let is_used = self.of(kind).next().is_some() && (of_rules.contains(kind) || self.is_asked_for(kind));
            tell(&format!("sometimes {is_used} {USED}{kind:.150}"));
        }
    }

    fn of(&self, kind: &str) -> impl Iterator<Item = &Line> {
        self.lines.iter().filter(move |line| line.kind == kind && !line.json.is_empty())
    }

    fn is_asked_for(&self, kind: &str) -> bool {
        self.lines.iter().any(|line| line.kind == kind && line.json.is_empty())
    }

    fn file(&mut self) -> &File {
        self.file.get_or_insert_with(|| {
            let path = env::var_os(FILE).unwrap_or_else(|| mistake("reports need a later vopr"));
            File::options().read(true).append(true).open(path).expect("vopr has the file of the reports")
        })
    }

    fn append(&mut self, line: &str) {
        self.file().write_all(line.as_bytes()).expect("vopr takes each report");
    }

    fn catch_up(&mut self) {
        let (mut text, start) = (String::new(), SeekFrom::Start(self.read));
        let mut file = self.file();
        file.seek(start).and_then(|_| file.read_to_string(&mut text)).expect("vopr has the reports");
        self.read += text.len() as u64;
        for line in text.lines() {
            let mut parts = line.splitn(3, '\t').map(String::from);
            let [kind, host, json] = std::array::from_fn(|_| parts.next().unwrap_or_default());
            let line = Line { kind, host, json };
            let rules = self.rules.iter_mut().filter(|rule| rule.kind == line.kind && !line.json.is_empty());
            rules.for_each(|rule| rule.apply(&line));
            self.lines.push(line);
        }
    }
}

/// A type without its module.
fn short(kind: &str) -> &str {
    if kind.contains(['<', '(', '[']) { kind } else { kind.rsplit("::").next().unwrap_or(kind) }
}

pub(crate) fn json<T: Serialize>(value: &T) -> String {
    let wrong = |error| mistake(&format!("`{}` cannot be written as JSON: {error}", type_name::<T>()));
    serde_json::to_string(value).unwrap_or_else(wrong)
}

fn parsed<T: DeserializeOwned>(json: &str) -> T {
    let wrong = |error| mistake(&format!("`{}` cannot be read from its own JSON: {error}", type_name::<T>()));
    serde_json::from_str(json).unwrap_or_else(wrong)
}
