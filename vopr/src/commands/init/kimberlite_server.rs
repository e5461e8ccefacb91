//! The files with which a checkout of Kimberlite tests its server and its cluster. vopr [supplies](supplied) the test itself.
//! It is a workspace of its own, with real signatures, so only a command that needs the server builds it.

use crate::commands::scaffold::Files;
use crate::suites::kimberlite::{CLUSTER, TABLES};
use crate::suites::supplied;

macro_rules! template {
    ($file:literal) => {
        include_str!(concat!("../../../templates/kimberlite/", $file))
    };
}

/// A list of known bugs that has those of one of vopr's lists.
pub(super) fn known(list: &str) -> String {
    template!("extension.toml").replace("@LIST@", list)
}

pub(super) fn files() -> Files {
    let files = [
        ("vopr/corrected", template!("corrected").into()),
        ("vopr/date-sources", template!("date-sources").into()),
        ("vopr/known-parts.toml", known("kimberlite+parts")),
        ("vopr/server/.gitignore", "/target\n".into()),
        ("vopr/server/README.md", template!("server.md").into()),
        ("vopr/server/cluster.toml", supplied::moved(template!("cluster.toml"))),
        ("vopr/server/gate.toml", supplied::moved(template!("gate.toml"))),
        ("vopr/server/known-cluster.toml", known("kimberlite-cluster")),
        ("vopr/server/known.toml", known("kimberlite-server")),
    ];
    files.map(|(name, text)| (name.into(), text)).into()
}

/// If the files have the server, `vopr.toml` gets the suites, and the workflow their cache and jobs.
pub(super) fn with_jobs(mut files: Files) -> Files {
    let has_server = files.iter().any(|(name, _)| name == CLUSTER);
    for (_, project) in files.iter_mut().filter(|(name, _)| has_server && name == "vopr.toml") {
        project.push_str(&supplied::moved(TABLES));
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
        let after_comparing = "      # Plain `actions/cache` would save";
        // An earlier commit without the server has nothing to compare it with.
        *workflow = workflow
            .replace("/before\" --seed 1", "/before\" --runs 0 --inputs 0 --seed 1")
            .replace(after_comparing, &[template!("head.yml"), after_comparing].concat())
            .replace(build, &format!("{is_built}\n{build}"))
            .replace("--time 1h --jobs 4", "--time 30m --jobs 4 --system kimberlite")
            .replace("Search for an hour", "Search the replica for half an hour")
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
