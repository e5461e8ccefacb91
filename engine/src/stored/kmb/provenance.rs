//! What a failure file of servers records of its cluster, and how that differs from the cluster of a replay.
//!
//! The record is only compared. It never decides which program is started or which file is hashed.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use scenarios::described::Description;
use serde::{Deserialize, Serialize};
use sim::base::steps::{STEP_LINE, STEPS_MAX};
use sim::{Case, RunOptions};
use toml::{Table, Value};

use crate::base::{files, system_file};
use crate::stored::kmb::Failure;
use crate::stored::kmb::cluster_id::{ClusterId, RustTest};
use crate::systems::{Engine, SystemEntry};

/// Each table of a record has at most this many bytes, so that the failure file stays within its limit.
const TABLE_BYTES_MAX: usize = 64 << 10;
/// A longer value of a key is recorded as its digest.
const VALUE_BYTES_MAX: usize = 400;
/// A larger file is recorded by its length.
const HASHED_BYTES_MAX: u64 = 1 << 30;

/// The keys that hold commands, variables or files, at the top of the file or in a role.
const PRIVATE_KEYS: [&str; 20] = [
    "admin",
    "client",
    "decoder",
    "driver",
    "environment",
    "files",
    "final",
    "finish_upgrade",
    "healthy",
    "join",
    "leader",
    "lost_quorum",
    "node",
    "prepare",
    "restore",
    "setup",
    "sidecars",
    "stop",
    "test",
    "upgrade",
];
const DIGEST: &str = "a text with the digest ";
/// The start of the [`stored_path`] of a file outside of the cluster's folder.
const ELSEWHERE: &str = "#";
const INTERPRETERS: [&str; 9] = ["bash", "dash", "env", "java", "node", "perl", "python", "ruby", "sh"];

type Texts = BTreeMap<String, String>;

/// The cluster on which a failure was found.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Provenance {
    /// Which cluster it is.
    #[serde(flatten)]
    pub id: ClusterId,
    processor: String,
    keys: Texts,
    /// The digests of the files that commands name, and of the other files that processes have read, each by its
    /// [`stored_path`].
    programs: Texts,
    read: Texts,
    pub(crate) conditions: Texts,
    /// The positions of the actions that the cluster file has ruled out.
    pub(crate) ruled_out: BTreeSet<usize>,
    /// Whether the broken assertion is also stated when it holds.
    pub(crate) has_held: bool,
    /// How many times as fast as the case's time the machines' clocks ran; 0 if that is not known.
    pub(crate) speed: u8,
    /// The [operations](operations_of) of the failing run.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) operations: Vec<String>,
}

/// What processes have made of their steps in the engine's last run, which was recorded. Only the first word counts,
/// since the others may depend on answers.
pub(crate) fn operations_of(engine: &Engine) -> Vec<String> {
    let words = engine.notes().iter().filter_map(|note| note.line.strip_prefix(STEP_LINE));
    let first = |words: &str| words.chars().take_while(|it| it.is_alphabetic() || *it == '_').take(32).collect();
    words.take(STEPS_MAX).map(first).collect()
}

impl Provenance {
    /// The record for a file that this process has made.
    pub(crate) fn of_new(kmb: &Failure) -> Option<Provenance> {
        let system = crate::systems::systems().find(|system| system.name == kmb.case.system)?;
        let is_of_today = kmb.revision.is_some() && kmb.system_version == system.version;
        let mut record = is_of_today.then(|| Provenance::today(system, kmb))??;
        if kmb.expected.is_some() && kmb.case.steps.is_some() {
            let mut engine = Engine::without_coverage(system);
            engine.keep_lines();
            if kmb.is_reproduced_by(&engine.run(&kmb.case, RunOptions::RECORDED)) {
                record.operations = operations_of(&engine);
            }
        }
        Some(record)
    }

    /// The cluster of this process, if it has one.
    pub(crate) fn today(system: &SystemEntry, kmb: &Failure) -> Option<Provenance> {
        let path = system_file::named()?.canonicalize().ok()?;
        let description = system.description()?;
        let folder = path.parent()?;
        let broken = kmb.expected.as_ref().map(|it| (&*it.invariant, &*it.rule));
        let facts = description.facts(&kmb.case, broken.or(kmb.digest.map(|_| ("", ""))));
        let named: BTreeSet<_> = facts.named.iter().filter_map(|path| path.canonicalize().ok()).collect();
        let mut read: Vec<_> = facts.read.difference(&named).filter(|path| !path.starts_with("/proc")).collect();
        read.sort_by_key(|path| !path.starts_with(folder));
        let entry = |path: &PathBuf| {
            let name = path.strip_prefix(folder).unwrap_or(path).to_string_lossy();
            // With the digest of a small file, a reader could try out passwords.
            let digest = description.why_withheld(&name).map(String::from).or_else(|| digest_of(path))?;
            Some((name.into(), digest))
        };
        let is_ruled_out = |place: &usize| description.layout().lacks(kmb.case.actions[*place].what.fault()).is_some();
        let record = Provenance {
            id: ClusterId::of(&path),
            processor: processor(),
            keys: keys_of(description, &path),
            programs: bounded(facts.named.iter().filter_map(entry)),
            read: bounded(read.into_iter().filter_map(entry)),
            conditions: bounded(facts.conditions.into_iter()),
            ruled_out: (0..kmb.case.actions.len()).filter(is_ruled_out).collect(),
            has_held: facts.has_held,
            speed: facts.speed,
            operations: Vec::new(),
        };
        Some(record.without_private_texts())
    }

    /// The record without its tables, which are large.
    pub(crate) fn summary(self) -> Provenance {
        Provenance { id: self.id, speed: self.speed, ..Provenance::default() }
    }

    /// The record in a file.
    pub(super) fn read(text: &str) -> Result<Provenance, serde_json::Error> {
        serde_json::from_str(text).map(Provenance::without_private_texts)
    }

    /// Failure files are passed around, so they have no command and no absolute path of the machine.
    fn without_private_texts(mut self) -> Provenance {
        self.id.test = self.id.test.or_else(|| RustTest::of(&self.keys));
        for (key, text) in &mut self.keys {
            let in_role = key.strip_prefix("roles.").and_then(|rest| rest.split_once('.'));
            let own = in_role.map_or(&**key, |(_, own)| own);
            let is_private = own.split('.').next().is_some_and(|name| PRIVATE_KEYS.contains(&name));
            if (is_private || text.contains("\"/")) && !text.starts_with(DIGEST) {
                *text = digest_of_text(text);
            }
        }
        for files in [&mut self.programs, &mut self.read] {
            *files = std::mem::take(files).into_iter().map(|(path, digest)| (stored_path(path), digest)).collect();
        }
        self
    }

    /// Whether today's cluster is another one, and no edited or moved copy of this one. A replay there shows no fix.
    pub(crate) fn is_unrelated_to(&self, today: &Provenance) -> bool {
        if let (Some(then), Some(now)) = (&self.id.test, &today.id.test) {
            return then.name != now.name && then.hosts != now.hosts;
        }
        let nodes = |it: &'_ Provenance| -> BTreeSet<String> {
            it.keys.iter().filter(|(key, _)| key.rsplit('.').next() == Some("node")).map(|it| it.1.clone()).collect()
        };
        // Most clusters have a shell or an interpreter in common, but no other file of the machine that they name.
        let programs = |it: &'_ Provenance| -> BTreeSet<String> {
            let own = it.read.keys().filter(|path| !path.starts_with(ELSEWHERE));
            let names = it.programs.keys().chain(own).filter_map(|path| path.rsplit('/').next());
            names.filter(|name| !INTERPRETERS.iter().any(|it| is_version_of(name, it))).map(String::from).collect()
        };
        !self.id.is(&today.id) && nodes(self).is_disjoint(&nodes(today)) && programs(self).is_disjoint(&programs(today))
    }

    /// A sentence for each way in which today's cluster differs from this one.
    pub(crate) fn differences(&self, today: &Provenance) -> Vec<String> {
        let (mut lines, mut changed) = (Vec::new(), Vec::new());
        let mut compare = |name: &str, then: &str, now: &str| {
            lines.extend((then != now).then(|| format!("{name} was {then}, and is {now}")));
        };
        if self.id.place != today.id.place {
            compare("the cluster file", &self.id.file, &today.id.file);
        }
        compare("the processor", &self.processor, &today.processor);
        for key in self.keys.keys().chain(today.keys.keys()).collect::<BTreeSet<_>>() {
            let [then, now] = [self, today].map(|it| it.keys.get(key).map_or("not set", String::as_str));
            if then != now && then.starts_with(DIGEST) && now.starts_with(DIGEST) {
                changed.push(format!("`{key}` has changed"));
            } else {
                compare(&format!("`{key}`"), then, now);
            }
        }
        lines.append(&mut changed);
        let shown = |path: &'_ str| {
            path.strip_prefix(ELSEWHERE).and_then(|it| it.split_once('/')).map_or(path, |it| it.1).to_string()
        };
        for (path, then) in self.programs.iter().chain(&self.read) {
            match today.programs.get(path).or(today.read.get(path)) {
                Some(now) if now != then => lines.push(format!("{} has changed", shown(path))),
                None if self.programs.contains_key(path) => lines.push(format!("{} is no longer used", shown(path))),
                _ => {}
            }
        }
        let added = today.programs.keys().filter(|path| !self.programs.contains_key(*path));
        lines.extend(added.map(|path| format!("{} is new", shown(path))));
        lines
    }
}

/// A path from the folder of the cluster file stays. Of an absolute one, a digest and the file's name are left.
fn stored_path(path: String) -> String {
    let name = path.rsplit('/').next().unwrap_or_default();
    if path.starts_with('/') { format!("{ELSEWHERE}{}/{name}", system_file::place(path.as_ref())) } else { path }
}

fn is_version_of(name: &str, program: &str) -> bool {
    name.trim_end_matches(|it: char| it.is_ascii_digit() || it == '.') == program
}

/// A digest of this process's cluster, if the system is one. It has two parts with a dash between them: one of the keys
/// and the programs that they name, and one of the files that processes read, such as the server behind a script.
pub(crate) fn digest_of_cluster(system: &SystemEntry, case: &Case) -> Option<String> {
    /// These describe the machine, and each machine of a CI has its own.
    const OF_MACHINE: [&str; 4] = ["/etc", "/proc", "/run", "/sys"];
    let description = system.description()?;
    let facts = description.facts(case, Some(("", "")));
    let programs: BTreeSet<_> = facts.named.iter().filter_map(|path| digest_of(path)).collect();
    let named = serde_json::to_vec(&(keys_of(description, &system_file::named()?), programs)).ok()?;
    let read = facts.read.iter().filter(|path| !OF_MACHINE.iter().any(|folder| path.starts_with(folder)));
    let read = serde_json::to_vec(&read.filter_map(|path| digest_of(path)).collect::<BTreeSet<_>>()).ok()?;
    Some(format!("{:.16}-{:.16}", blake3::hash(&named).to_hex(), blake3::hash(&read).to_hex()))
}

/// Which cluster a process runs, for a comparison of two.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Identity {
    /// A digest of its keys, and of where it and its programs are. Two checkouts differ in this even if a change leaves their
    /// servers as they were.
    pub place: String,
    /// What decides how a case without faults is run and checked.
    pub conditions: Texts,
}

impl Identity {
    pub(crate) fn of(system: &SystemEntry, case: &Case) -> Option<Identity> {
        let description = system.description()?;
        let facts = description.facts(&Case { actions: Vec::new(), ..case.clone() }, None);
        let file = system_file::named()?.canonicalize().ok()?;
        let programs: BTreeSet<_> = facts.named.iter().filter_map(|path| path.canonicalize().ok()).collect();
        let place = blake3::hash(format!("{:?}", (file.parent(), keys_of(description, &file), programs)).as_bytes());
        Some(Identity { place: place.to_string(), conditions: bounded(facts.conditions.into_iter()) })
    }
}

fn bounded(entries: impl Iterator<Item = (String, String)>) -> Texts {
    let mut bytes = 0;
    let fits = |(name, value): &(String, String)| {
        bytes += name.len() + value.len();
        bytes <= TABLE_BYTES_MAX
    };
    entries.take_while(fits).collect()
}

/// The values of a cluster file by their dotted keys, without credentials.
fn keys_of(description: &dyn Description, file: &Path) -> Texts {
    let table = files::read_toml(file, "file of a cluster").ok().and_then(|text| toml::from_str::<Table>(&text).ok());
    let mut open: Vec<(String, Value)> = table.into_iter().flatten().collect();
    let mut keys = Texts::new();
    while let Some((key, value)) = open.pop() {
        if let Value::Table(table) = value {
            open.extend(table.into_iter().map(|(name, value)| (format!("{key}.{name}"), value)));
            continue;
        }
        let text = description.masked(&serde_json::to_string(&value).unwrap_or_default());
        let is_hidden =
            key.split('.').any(|part| ["environment", "files"].contains(&part)) || text.len() > VALUE_BYTES_MAX;
        keys.insert(key, if is_hidden { digest_of_text(&text) } else { text });
    }
    bounded(keys.into_iter())
}

fn digest_of_text(text: &str) -> String {
    format!("{DIGEST}{:.8}", blake3::hash(text.as_bytes()).to_hex())
}

/// Each file is hashed once in a process.
fn digest_of(path: &Path) -> Option<String> {
    static KNOWN: Mutex<BTreeMap<PathBuf, Option<String>>> = Mutex::new(BTreeMap::new());
    let hash = || {
        let file = File::open(path).ok()?;
        match file.metadata().ok()?.len() {
            length @ HASHED_BYTES_MAX.. => Some(format!("{length} bytes")),
            _ => Some(format!("{:.16}", blake3::Hasher::new().update_reader(file).ok()?.finalize().to_hex())),
        }
    };
    KNOWN.lock().unwrap_or_else(PoisonError::into_inner).entry(path.into()).or_insert_with(hash).clone()
}

/// Libraries choose their code by the features of the processor.
fn processor() -> String {
    let text = std::fs::read_to_string("/proc/cpuinfo").unwrap_or_default();
    let field =
        |name| text.lines().find_map(|line| Some(line.strip_prefix(name)?.split_once(": ")?.1)).unwrap_or("unknown");
    format!("{} (features {:.8})", field("model name"), blake3::hash(field("flags").as_bytes()).to_hex())
}
