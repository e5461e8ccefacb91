//! Failure files of the versions 2 to 5.
//!
//! | version | what follows the case and its result |
//! |---|---|
//! | 2 | nothing |
//! | 3 | a list of texts: the filter of the checks, flags such as `with-failover`, and symptoms |
//! | 4 | also the notes |
//! | 5 | the same, and the list may have `#steps`, with the steps in hexadecimal digits |
//!
//! The settings of servers stood among those of the configuration, or followed from the name of the scenario.

use std::collections::BTreeMap;
use std::path::Path;

use serde::de::DeserializeOwned;
use serde_json::Value;
use sim::base::steps::{InputStep, Pin};
use sim::config::servers::ServerSettings;
use sim::config::symptoms::Symptom;
use sim::invariants::check_filter::CheckFilter;
use sim::{Case, ClientId, Config, ReplicaId};

use crate::base::binary::{self, Malformed};
use crate::base::system_file;

pub(crate) const FIRST_VERSION: u16 = 2;
const BRIEF: &str = "brief-run";
const KILLS_ONLY: &str = "kills-only";
const FAILOVER: &str = "with-failover";
const STEPS: &str = "#steps";
const OF_SERVERS: [&str; 3] = ["servers.paced", "servers.kills", "servers.phases"];

/// The body of a file after its two versions.
pub(crate) struct Migrated<T> {
    pub case: Case,
    /// The origin, the violation and the digest, which have not changed.
    pub result: T,
    pub notes: BTreeMap<String, String>,
    /// What the header has to say of the case.
    pub hash: blake3::Hash,
    /// The name that the case had.
    pub name: String,
}

#[inline]
pub(crate) fn read<T: DeserializeOwned>(version: u16, body: &mut &[u8]) -> Result<Migrated<T>, Malformed> {
    let mut hasher = blake3::Hasher::new();
    let start = *body;
    let (system, scenario, settings, seed, liars, actions, bugs, marks) = binary::take(body)?;
    hasher.update(&start[..start.len() - body.len()]);
    let result = binary::take(body)?;
    let list: Vec<String> = if version >= 3 { binary::take(body)? } else { Vec::new() };
    hasher.update(&list_bytes(&list.iter().collect::<Vec<_>>())?);
    let mut notes: BTreeMap<String, String> = if version >= 4 { binary::take(body)? } else { BTreeMap::new() };
    if let Some(cluster) = notes.get_mut("cluster") {
        *cluster = without_folder(cluster).ok_or(Malformed("the record of its cluster".into()))?;
    }

    let (config, stated) = configuration(settings)?;
    let has = |flag: &str| list.iter().any(|entry| entry == flag);
    let is_name = |entry: &&String| !is_drawn(entry) && ![BRIEF, KILLS_ONLY].contains(&&***entry) && !is_steps(entry);
    let mut case = Case { system, scenario, config, seed, liars, actions, bugs, marks, ..Case::default() };
    let usual = if case.system == system_file::SYSTEM {
        scenarios::neutral::usual_settings(&case.scenario)
    } else {
        case.servers
    };
    case.servers = ServerSettings {
        paced: stated[0].unwrap_or(usual.paced),
        kills: stated[1].unwrap_or(usual.kills),
        has_phases: stated[2] == Some(true),
        only_kills: has(KILLS_ONLY),
        symptoms: Symptom::ALL.into_iter().filter(|(_, name)| has(name)).map(|(symptom, _)| symptom).collect(),
        ..ServerSettings::default()
    };
    case.checks = CheckFilter { is_brief: has(BRIEF), ..CheckFilter::of(list.iter().filter(is_name)) };
    case.tests_failover = has(FAILOVER);
    case.steps = match list.iter().filter(|entry| is_steps(entry)).map(|entry| steps(entry)).collect::<Vec<_>>()[..] {
        [] => None,
        [Some(ref steps)] => Some(steps.clone()),
        _ => return Err(Malformed("its steps".into())),
    };
    let name = name(&case, stated, &list)?;
    Ok(Migrated { case, result, notes, hash: hasher.finalize(), name })
}

/// The configuration, and the stated values of [`OF_SERVERS`].
fn configuration(settings: Vec<(String, u64)>) -> Result<(Config, [Option<bool>; 3]), Malformed> {
    let (mut config, mut stated) = (Config::default(), [None; 3]);
    for (name, value) in settings {
        match OF_SERVERS.iter().position(|it| *it == name) {
            Some(place) => stated[place] = Some(value == 1),
            None => config.set(&name, value).map_err(Malformed)?,
        }
    }
    Ok((config, stated))
}

fn name(case: &Case, stated: [Option<bool>; 3], list: &[String]) -> Result<String, Malformed> {
    let Case { system, scenario, config, seed, liars, actions, bugs, marks, .. } = case;
    let of_servers = OF_SERVERS.into_iter().zip(stated).filter_map(|(name, value)| Some((name, u64::from(value?))));
    let settings: Vec<_> = config.stored_settings().iter().map(|it| (it.name, it.value)).chain(of_servers).collect();
    let mut bytes = binary::encode((system, scenario, settings, seed, liars, actions, bugs, marks))?;
    bytes.extend(list_bytes(&list.iter().filter(|entry| !is_drawn(entry)).collect::<Vec<_>>())?);
    Ok(format!("{:.12}", blake3::hash(&bytes).to_hex()))
}

/// An empty list added nothing to a hash.
fn list_bytes(list: &[&String]) -> Result<Vec<u8>, Malformed> {
    if list.is_empty() { Ok(Vec::new()) } else { binary::encode(list) }
}

fn is_drawn(entry: &str) -> bool {
    entry == FAILOVER || Symptom::ALL.iter().any(|(_, name)| *name == entry)
}

fn is_steps(entry: &str) -> bool {
    entry.starts_with(STEPS)
}

/// Each step is its record, and perhaps `@CLIENT,NODE,TIME`.
fn steps(entry: &str) -> Option<Vec<InputStep>> {
    let pin = |text: &str| {
        let [client, node, at] = text.split(',').collect::<Vec<_>>()[..] else { return None };
        Some(Pin { client: ClientId(client.parse().ok()?), node: ReplicaId(node.parse().ok()?), at: at.parse().ok()? })
    };
    let step = |text: &str| {
        let (digits, pin) = match text.split_once('@') {
            Some((digits, rest)) => (digits, Some(pin(rest)?)),
            None => (text, None),
        };
        let byte = |at: usize| u8::from_str_radix(digits.get(2 * at..2 * at + 2)?, 16).ok();
        let record: Vec<u8> = (0..InputStep::RECORD_BYTES).map(byte).collect::<Option<_>>()?;
        (digits.len() == 2 * record.len()).then(|| InputStep { pin, ..InputStep::of_record(&record) })
    };
    entry.strip_prefix(STEPS)?.split_ascii_whitespace().map(step).collect()
}

/// The record of a cluster had the name and the absolute folder of its file. Its commands and its other paths were plain,
/// too, but every record is read as if it might have those.
fn without_folder(record: &str) -> Option<String> {
    let mut record: serde_json::Map<String, Value> = serde_json::from_str(record).ok()?;
    let [folder, file] = ["folder", "file"].map(|key| record.remove(key).unwrap_or_default());
    let whole = Path::new(folder.as_str().unwrap_or_default()).join(file.as_str().unwrap_or_default());
    record.insert("file".into(), system_file::in_project(&whole).into());
    record.insert("place".into(), system_file::place(&whole).into());
    serde_json::to_string(&record).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_step_has_all_its_digits_and_a_whole_pin_or_none() {
        let digits = "0a".repeat(InputStep::RECORD_BYTES);
        let pin = |end: &str| Some(steps(&format!("{STEPS} {digits}{end}"))?[0].pin);
        assert_eq!(pin(""), Some(None));
        assert_eq!(pin("@1,2,3"), Some(Some(Pin { client: ClientId(1), node: ReplicaId(2), at: 3 })));
        for wrong in ["0", "00", "@", "@1,2", "@1,2,3,4", "@1,256,3", "@1,2,-3", " 0g"] {
            assert_eq!(pin(wrong), None, "{wrong}");
        }
    }
}
