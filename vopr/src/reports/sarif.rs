//! The report in SARIF 2.1.0 (Static Analysis Results Interchange Format, an OASIS standard): a rule for each invariant, a
//! result for each finding. What it points to is a copy of the failure file that is named after its cause, since code scanning
//! matches the results of two runs by path and fingerprint. The path is relative where that of the output directory was.

use std::fmt::Write;
use std::path::{Path, PathBuf};

use serde_json::{Value, json};
use sim::invariants::NAMES;

use crate::reports::results::{Ending, Found, Part, Results};
use crate::reports::unchecked::CutOffReport;
use engine::base::error::Error;
use engine::base::files::Existing;
use engine::base::verdict::Asker;
use engine::base::{files, format};
use sim::invariants::sentence;

const SCHEMA: &str = "https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json";

/// The log.
pub(super) fn log(results: &Results) -> Result<String, Error> {
    let version = engine::base::version::VERSION;
    let rules: Vec<_> = NAMES.iter().map(|name| rule(name)).collect();
    let found = results.parts.iter().flat_map(|part| part.findings.iter().map(move |found| result(part, found)));
    let died = results.parts.iter().flat_map(|part| part.deaths.iter().map(move |death| notification(part, death)));
    let no_data =
        results.unchecked.no_data(results.system.0).map(|text| json!({ "level": "note", "message": { "text": text } }));
    let notifications = died.chain(results.unchecked.cut_off.iter().map(cut_off)).chain(no_data);
    let code = results.check.exit_code(Asker::Search);
    let value = json!({
        "$schema": SCHEMA,
        "version": "2.1.0",
        "runs": [{
            "tool": { "driver": {
                "name": "vopr", "version": version, "semanticVersion": version, "rules": rules,
            } },
            "automationDetails": { "id": format!("vopr/{}/{}/", results.command, results.system.0) },
            "invocations": [{
                "executionSuccessful": results.parts.iter().all(|part| part.ending != Ending::Died),
                "exitCode": code,
                "toolExecutionNotifications": notifications.collect::<Vec<_>>(),
            }],
            "results": found.collect::<Vec<_>>(),
            "columnKind": "unicodeCodePoints",
            "properties": {
                "system": results.system.0, "systemVersion": results.system.1, "bugs": results.bugs,
                "seed": results.seed, "verdict": results.verdict, "interrupted": results.interrupted,
            },
        }],
    });
    serde_json::to_string_pretty(&value)
        .map(|text| text + "\n")
        .map_err(|error| Error::Internal(format!("no SARIF: {error}")))
}

fn rule(name: &str) -> Value {
    json!({
        "id": name,
        "shortDescription": { "text": sentence(name).unwrap_or(name) },
        "defaultConfiguration": { "level": "error" },
    })
}

fn result(part: &Part, found: &Found) -> Value {
    let violation = &found.violation;
    let shown = found.wording.violation(violation);
    let text = format!(
        "{}: {} in scenario {}. Expected: {}. Seen: {}. Replay: {}",
        shown.invariant,
        found.words(),
        found.scenario,
        format::printable(&shown.expected),
        format::printable(&shown.seen),
        found.replay
    );
    let id = found.cause.id();
    let mut location = physical(&stable_path(found).display().to_string());
    location["logicalLocations"] = json!([{ "name": found.scenario, "kind": "scenario" }]);
    let cause = format!("{}\n{}\n{}", violation.invariant, violation.rule, found.shape);
    let mut value = json!({
        "ruleId": violation.invariant,
        "level": "error",
        "kind": "fail",
        "message": { "text": text },
        "locations": [location],
        // Of two versions of a fingerprint, a reader takes the latest that both logs have.
        "partialFingerprints": { "cause/v1": blake3::hash(cause.as_bytes()).to_hex()[..32], "cause/v2": id, "primaryLocationLineHash": format!("{id}:1") },
        "properties": {
            "rule": violation.rule, "step": found.cause.step, "part": part.name, "replay": found.replay, "plan": found.plan,
            "actionsBefore": found.actions_before, "event": violation.event,
            "virtualNanoseconds": violation.at.to_string(),
        },
    });
    if let Some(index) = NAMES.iter().position(|name| *name == violation.invariant) {
        value["ruleIndex"] = json!(index);
    }
    let files = [(&found.original, "what was found, before it was minimized"), (&found.file, "the failure file")];
    let related = files.into_iter().filter_map(|(file, what)| {
        let mut location = physical(&file.as_ref()?.display().to_string());
        location["message"] = json!({ "text": what });
        Some(location)
    });
    value["relatedLocations"] = related.collect();
    value
}

/// Where the failure file of a cause is copied to; without a file, where that would be by default.
fn stable_path(found: &Found) -> PathBuf {
    let directory = found.file.as_deref().and_then(Path::parent).unwrap_or(Path::new("failures"));
    directory.join("causes").join(format!("{}.kmb", found.cause.id()))
}

/// Writes the files that the log points to.
pub(super) fn copy_files(results: &Results) -> Result<(), Error> {
    for found in results.parts.iter().flat_map(|part| &part.findings) {
        let (Some(file), copy) = (&found.file, stable_path(found)) else { continue };
        let copied = copy
            .parent()
            .map_or(Ok(()), std::fs::create_dir_all)
            .and_then(|()| files::write(&copy, Existing::Own, &std::fs::read(file)?));
        copied.map_err(|error| Error::io("write", &copy, &error, "make room"))?;
    }
    Ok(())
}

/// The location of a whole file. Code scanning requires a line.
fn physical(path: &str) -> Value {
    json!({ "physicalLocation": { "artifactLocation": { "uri": uri(path) }, "region": { "startLine": 1 } } })
}

fn notification(part: &Part, (how, replay): &(String, Option<String>)) -> Value {
    let replay = replay.as_ref().map_or(String::new(), |replay| format!(" Replay: {replay}"));
    json!({ "level": "error", "message": { "text": format!("A worker of {} died {how}.{replay}", part.name) } })
}

fn cut_off(CutOffReport { part, runs, replay, .. }: &CutOffReport) -> Value {
    let replay = replay.as_ref().map_or(String::new(), |replay| format!(" Replay: {replay}"));
    let level = if runs.fails { "error" } else { "warning" };
    json!({ "level": level, "message": { "text": format!("In {part}, {}.{replay}", runs.words()) } })
}

/// A path as a URI reference.
fn uri(path: &str) -> String {
    let path = if cfg!(windows) { path.replace('\\', "/") } else { path.to_string() };
    let absolute = path.starts_with('/') || path.get(1..3) == Some(":/");
    let mut uri = match (absolute, path.starts_with('/')) {
        (true, true) => "file://".to_string(),
        (true, false) => "file:///".to_string(),
        (false, _) => String::new(),
    };
    for byte in path.strip_prefix("./").unwrap_or(&path).bytes() {
        if byte.is_ascii_alphanumeric() || b"-._~/".contains(&byte) {
            uri.push(byte.into());
        } else {
            let _ = write!(uri, "%{byte:02X}");
        }
    }
    uri
}

#[cfg(test)]
mod tests {
    #[test]
    fn paths_become_uris() {
        assert_eq!(super::uri("./failures/a b.kmb"), "failures/a%20b.kmb");
        assert_eq!(super::uri("/tmp/ä:1.kmb"), "file:///tmp/%C3%A4%3A1.kmb");
        assert_eq!(super::uri("../up/100%.kmb"), "../up/100%25.kmb");
    }
}
