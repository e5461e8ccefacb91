//! The files with which a checkout of Kimberlite tests its server and its cluster. `vopr/server` is a workspace of its
//! own, with real signatures, so only a command that needs the server builds it.

use std::path::Path;

use crate::commands::scaffold::Files;
use crate::suites::kimberlite::{CLUSTER, TABLES, server_lock};

macro_rules! template {
    ($($part:literal),*) => {
        include_str!(concat!("../../../templates/kimberlite/", $($part),*))
    };
}

macro_rules! sources {
    ($($name:literal),*) => {
        [$((concat!("vopr/server/gate/", $name, ".rs"), template!("gate/", $name, ".rs"))),*]
    };
}

macro_rules! scenarios {
    ($($name:literal),*) => {
        [$((concat!("vopr/server/cluster/", $name, ".toml"), template!("cluster/", $name, ".toml"))),*]
    };
}

/// The manifest of the example, which names the published crates.
const MANIFEST: &str = template!("server.toml");

/// The crate of Kimberlite that a line of the manifest depends on.
fn dependency(line: &str) -> Option<&str> {
    line.split_once(" = ").map(|(name, _)| name).filter(|name| name.starts_with("kimberlite") && !name.contains('.'))
}

/// A crate that the server needs, and that the checkout lacks.
pub(super) fn missing(root: &Path) -> Option<&'static str> {
    MANIFEST.lines().filter_map(dependency).find(|name| !root.join("crates").join(name).join("Cargo.toml").is_file())
}

fn manifest() -> String {
    let line = |line: &str| match dependency(line) {
        Some(name) => {
            let features = line.split_once(',').map_or(" }".into(), |(_, rest)| format!(",{rest}"));
            format!("{name} = {{ path = \"../../crates/{name}\"{features}\n")
        }
        None => format!("{line}\n"),
    };
    MANIFEST.lines().filter(|line| !line.starts_with("description")).map(line).collect()
}

pub(super) fn files() -> Files {
    let (manifest, lock) = (manifest(), server_lock());
    let others = [
        ("vopr/corrected", template!("corrected")),
        ("vopr/date-sources", template!("date-sources")),
        ("vopr/known-parts.toml", template!("known-parts.toml")),
        ("vopr/server/.cargo/config.toml", template!("server-cargo.toml")),
        ("vopr/server/.cargo/edges", template!("server-edges")),
        ("vopr/server/.gitignore", "/target\n/Cargo.lock\n"),
        ("vopr/server/Cargo.lock", &lock),
        ("vopr/server/Cargo.toml", &manifest),
        ("vopr/server/cluster.toml", template!("cluster.toml")),
        ("vopr/server/gate.toml", template!("gate.toml")),
        ("vopr/server/gate/grammar.txt", template!("gate/grammar.txt")),
        ("vopr/server/known-cluster.toml", template!("known-cluster.toml")),
        ("vopr/server/known.toml", template!("known-server.toml")),
        ("vopr/server/silent.toml", template!("silent.toml")),
        ("vopr/server/tenants.toml", template!("tenants.toml")),
    ];
    let sources = sources!(
        "access",
        "accounts",
        "catalog",
        "cluster",
        "cluster/client",
        "cluster/driver",
        "cluster/duties",
        "cluster/excuses",
        "cluster/history",
        "cluster/node",
        "cluster/outsiders",
        "cluster/picture",
        "cluster/rot",
        "cluster/witness",
        "compliance",
        "damage",
        "edges",
        "grammar",
        "hazards",
        "kernel",
        "library",
        "log_host",
        "main",
        "node",
        "oracle",
        "protocol",
        "run",
        "secrets",
        "segments",
        "session",
        "step",
        "store",
        "streams",
        "tables",
        "verdict",
        "wire"
    );
    let scenarios = scenarios!(
        "baseline",
        "combined",
        "commit_stall_detection",
        "corruption_bit_flip",
        "crash_during_commit",
        "crash_during_view_change",
        "gray_failure_intermittent_network",
        "gray_failure_slow_disk",
        "gray_failures",
        "primary_abdicate_partition",
        "race_commit_during_dvc",
        "race_concurrent_view_changes",
        "recovery_corrupt_log",
        "repair_budget_prevents_storm",
        "repair_sync_timeout",
        "scrub_triggers_repair",
        "swizzle_clogging"
    );
    others.into_iter().chain(sources).chain(scenarios).map(|(name, text)| (name.into(), text.into())).collect()
}

/// If the files have the server, `vopr.toml` gets the suites, and the workflow their cache and jobs.
pub(super) fn with_jobs(mut files: Files) -> Files {
    let has_server = files.iter().any(|(name, _)| name == CLUSTER);
    for (_, project) in files.iter_mut().filter(|(name, _)| has_server && name == "vopr.toml") {
        project.push_str(TABLES);
    }
    for (_, workflow) in files.iter_mut().filter(|(name, _)| has_server && name.ends_with("workflows/vopr.yml")) {
        for (start, end, steps) in [
            ("      - uses: Swatinem/rust-cache", "      - name: Check the lock file", template!("restore.yml")),
            ("      - name: Search with a fixed", "      - name: Restore the corpus", template!("search.yml")),
        ] {
            if let Some((start, end)) = workflow.find(start).zip(workflow.find(end)) {
                workflow.replace_range(start..end, steps);
            }
        }
        let build = "          if ! git cat-file";
        let is_built =
            r#"          [ ! -x "$RUNNER_TEMP/before" ] || { echo "built=true" >> "$GITHUB_OUTPUT"; exit; }"#;
        let at_night = "      - name: Look for the findings";
        // An earlier commit without the server has nothing to compare it with.
        *workflow = workflow
            .replace("/before\" --seed 1", "/before\" --runs 0 --inputs 0 --seed 1")
            .replace(at_night, &[template!("head.yml"), at_night].concat())
            .replace(build, &format!("{is_built}\n{build}"))
            .replace("--time 1h --jobs 4", "--time 1h --jobs 4 --system kimberlite")
            .replace("$commit:vopr.toml", "$commit:vopr/server/gate.toml")
            .replace("has no vopr.toml", "has no vopr/server/gate.toml")
            + template!("jobs.yml");
    }
    files
}

#[cfg(test)]
mod tests {
    use sim::invariants::process::no_panic;

    /// vopr shortens the last words of a process, so an entry with all of them would match no run.
    #[test]
    fn no_known_ending_is_longer_than_its_cause() {
        let list: toml::Table = template!("known-server.toml").parse().unwrap();
        let rules = list["known"].as_array().unwrap().iter().filter_map(|entry| entry.get("rule")?.as_str());
        let endings: Vec<_> = rules.filter_map(|rule| rule.strip_prefix("final_check: ")).collect();
        assert!(!endings.is_empty());
        for ending in endings {
            assert_eq!(no_panic::message(ending), ending);
        }
    }
}
