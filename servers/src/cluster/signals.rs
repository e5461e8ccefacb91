//! What a process tells vopr about the phases of a run, and the files and variables that it gets for that.

use libc::{S_IFDIR, S_IFLNK, S_IFREG};
use serde_json::Value;
use sim::Time;
use sim::base::time::SECOND;

use super::file::{Cluster, Place};
use crate::kernel::{NOTES_FILE, PYTHON, SHARED_NOTES_FILE, STEP_FILE, TEMPORARY, cue_in};
use crate::model::files::{Attributes, Files};
use crate::root::names_of;

/// Programs without an Antithesis SDK append their events to this file.
pub(super) const SHARED_OUTPUT: &str = "/vopr/tmp/sdk.jsonl";
const STOP_FAULTS: &str = "/vopr/stop-faults";
const CALM_SECONDS_MAX: u64 = 600;

/// pytest finds the plugin by its entry point. `PYTEST_PLUGINS` would break a command that runs `python -I`.
const PLUGIN: [(&str, &str); 3] = [
    ("vopr_pytest.py", include_str!("vopr_pytest.py")),
    ("vopr_pytest-1.dist-info/METADATA", "Metadata-Version: 2.1\nName: vopr-pytest\nVersion: 1\n"),
    ("vopr_pytest-1.dist-info/entry_points.txt", "[pytest11]\nvopr = vopr_pytest\n"),
];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Signal {
    /// An Antithesis SDK has started, so the end of the set-up may be reported later.
    SdkStarted,
    SetupComplete,
    /// No faults for so long.
    StopFaults(Time),
    /// The test has faults of its own, which wait for its cues.
    Cue,
    /// The test has ordered a fault, or ended one.
    Scripted,
}

impl Signal {
    pub(super) fn in_line(line: &str) -> Option<Signal> {
        let is_complete = line.trim_end() == "vopr setup_complete";
        is_complete.then_some(Signal::SetupComplete).or(cue_in(line).map(|_| Signal::Cue))
    }

    pub(super) fn of_antithesis(line: &[u8]) -> Option<Signal> {
        let entry: Value = serde_json::from_slice(line).ok()?;
        if let Some(seconds) = entry["vopr_stop_faults"].as_str() {
            let seconds = seconds.parse().unwrap_or(CALM_SECONDS_MAX).min(CALM_SECONDS_MAX);
            return Some(Signal::StopFaults(seconds * SECOND));
        }
        let is_complete = entry["antithesis_setup"]["status"] == "complete";
        is_complete.then_some(Signal::SetupComplete).or(entry.get("antithesis_sdk").map(|_| Signal::SdkStarted))
    }
}

/// Adds the variables of a process. Those of the cluster file have precedence.
pub(super) fn add_variables(cluster: &Cluster, place: Place, environment: &mut Vec<(String, String)>) {
    let variables = [
        (true, "VOPR_STEP", STEP_FILE),
        (true, "VOPR_NOTES", NOTES_FILE),
        (true, "VOPR_SHARED_NOTES", SHARED_NOTES_FILE),
        (true, "ANTITHESIS_OUTPUT_DIR", TEMPORARY),
        (cluster.keys.templates.is_some(), "ANTITHESIS_STOP_FAULTS", STOP_FAULTS),
        (place.id == place.nodes, "PYTHONPATH", PYTHON),
    ];
    for (_, name, value) in variables.into_iter().filter(|(is_wanted, ..)| *is_wanted) {
        match environment.iter_mut().find(|(own, _)| own == name) {
            Some((_, folders)) if value == PYTHON => folders.extend([":", value]),
            Some(_) => {}
            None => environment.push((name.into(), value.into())),
        }
    }
}

/// Adds the files that those variables name, unless the disk has them.
pub(super) fn add_files(cluster: &Cluster, place: Place, files: &mut Files) {
    let mut add = |path: &str, attributes: Attributes, text: &str| {
        let names = names_of(path.as_bytes());
        for depth in 1..=names.len() {
            let path = &names[..depth];
            let Some(name) = files.name(path).ok().filter(|name| !files.covers(name)) else { continue };
            if depth == names.len() {
                files.adopt(name, attributes.clone(), text.as_bytes());
            } else {
                let origin = files.in_root(path).filter(|origin| cluster.root(place).metadata(origin).is_ok());
                files.adopt(name, Attributes { mode: S_IFDIR | 0o755, origin, ..Attributes::default() }, &[]);
            }
        }
    };
    let regular = || Attributes { mode: S_IFREG | 0o755, ..Attributes::default() };
    if cluster.keys.templates.is_some() {
        let script = format!("#!/bin/sh\nprintf '{{\"vopr_stop_faults\":\"%s\"}}\\n' \"$1\" >> {SHARED_OUTPUT}\n");
        add(STOP_FAULTS, regular(), &script);
    }
    if place.id == place.nodes {
        for (name, text) in PLUGIN {
            add(&format!("{PYTHON}/{name}"), regular(), text);
        }
        for (path, target) in cluster.templates.links() {
            add(&path, Attributes { mode: S_IFLNK | 0o777, target: target.into(), ..Attributes::default() }, "");
        }
    }
}
