//! The gate in a checkout of Kimberlite follows the code: versions, updates, cached builds and corrections.

use std::fs;
use std::path::Path;

use predicates::prelude::*;
use predicates::str::contains;

use super::projects::write;
use crate::repository::tidy::root;
use crate::support::{command, directory, vopr};

const KNOWN_BUG: &str = "systems/kimberlite/tests/recovery-with-a-false-commit-number.kmb";

pub(super) fn checkout(version: &str) -> tempfile::TempDir {
    let here = directory();
    write(here.path(), "Cargo.toml", &format!("[workspace]\nmembers = []\npackage.version = '{version}'\n"));
    let server = read(&root(), "examples/servers/kimberlite/Cargo.lock");
    for name in server.lines().filter_map(|line| line.strip_prefix("name = \"kimberlite")?.strip_suffix('"')) {
        write(here.path(), &format!("crates/kimberlite{name}/Cargo.toml"), "package.version.workspace = true");
    }
    here
}

fn read(root: &Path, file: &str) -> String {
    fs::read_to_string(root.join(file)).expect(file)
}

fn bash(folder: &Path, script: &str) -> assert_cmd::assert::Assert {
    command(Path::new("bash"), folder, "-ec").arg(script).env("SOURCE", root()).assert()
}

/// Has vopr prepare the build of the server's test. A program that does nothing stands in for Cargo.
pub(super) fn supply(here: &Path) -> assert_cmd::assert::Assert {
    bash(here, "mkdir -p target; ln -sf /bin/true target/cargo").code(0);
    vopr(here, "worker-server").env("PATH", format!("{}/target:/usr/bin:/bin", here.display())).assert()
}

#[test]
fn the_pull_request_is_small_and_stays_so_after_a_build() {
    let root = checkout("0.9.1");
    let here = root.path();
    vopr(here, "init").assert().code(0);
    supply(here).code(0);
    let count =
        "git init -q; git add -A -- . ':!target'; git ls-files ':!*.lock' ':!crates/kimberlite*' | xargs cat | wc -l";
    let lines = String::from_utf8_lossy(&bash(here, count).code(0).get_output().stdout).trim().parse::<u32>();
    assert!(matches!(lines, Ok(1_000..=2_000)), "{lines:?}");
}

#[test]
fn the_launcher_passes_the_format_check_and_fuzzers_get_the_corrections() {
    let root = checkout("0.9.1");
    let here = root.path();
    vopr(here, "init").assert().code(0).stdout(contains("    vopr/corrected cargo fuzz run "));
    bash(here, "rustfmt --edition 2021 --check crates/vopr-launcher/src/main.rs").code(0);
    // This stands in for the script.
    write(here, "vopr/corrected", "for last; do :; done; echo $1 $2 $3 | install -D /dev/stdin $BUILT/$last");
    let built = "BUILT=target/corrected/vopr/fuzz/target/x86_64-unknown-linux-gnu/release";
    bash(here, &format!("{built} OUT=$PWD VOPR_FUZZ_TARGETS=swarm bash .clusterfuzzlite/build.sh; cat swarm"))
        .code(0)
        .stdout("cargo fuzz build\n");
}

#[test]
fn no_other_program_replays_the_system_of_a_checkout() {
    let here = checkout("0.9.1");
    vopr(here.path(), "init").assert().code(0);
    write(here.path(), "input", "");
    fs::copy(root().join(KNOWN_BUG), here.path().join("bug.kmb")).expect("a copy");
    for line in
        ["input --target byzantine_dvc --system kimberlite", "bug.kmb --system kimberlite", "bug.kmb --system vsr"]
    {
        vopr(here.path(), &format!("repro {line}")).assert().code(2).stderr(contains("`cargo run --bin vopr --` does"));
    }
    vopr(here.path(), "repro input --target byzantine_dvc --system vsr").assert().code(0);
}

#[test]
fn an_own_scenario_is_listed_and_gets_the_share_of_a_built_in_one() {
    let here = directory();
    write(here.path(), "vopr.toml", "[[suite]]\nname = 'replica'\nsystem = 'vsr'\nfiles.mine = 'mine.toml'");
    write(here.path(), "mine.toml", "name = 'mine'\ndescription = 'Nothing happens.'");
    for line in ["scenarios", "scenarios mine", "scenarios --filter happens", "scenarios --json"] {
        vopr(here.path(), line).assert().code(0).stdout(contains("Nothing happens."));
    }
    let report = crate::support::json(&mut vopr(here.path(), "fuzz --runs 60 --seed 1 --json"), 0);
    let own = report["targets"].as_array().expect("a list").iter().find(|it| it["target"] == "mine").expect("its row");
    assert!(matches!(own["runs"].as_u64(), Some(1..=3)), "{report}");
}

#[test]
fn a_checkout_changes_the_supplied_test_by_a_copy_a_rename_or_one_line() {
    let root = checkout("0.9.1");
    let here = root.path();
    vopr(here, "init").assert().code(0);
    supply(here).code(0);
    let supplied = |file: &str| read(here, &format!("vopr/supplied/{file}"));
    let time = || here.join("vopr/supplied/gate/main.rs").metadata().and_then(|it| it.modified()).expect("a time");
    let before = time();
    assert!(supplied("known.toml").contains("\"finding 1:"));

    write(here, "vopr/supplied/gate/wire.rs", "ours");
    supply(here).code(2).stderr(contains("move the file to vopr/server/gate/wire.rs"));
    let change = "cd vopr; mkdir server/gate; mv supplied/gate/wire.rs server/gate; touch server/gate/more.rs
        echo 'create_stream -> make_stream' >> adapter/renames.txt
        sed -i 's/^fixed = ./&\"finding 1\"/' server/known.toml";
    bash(here, change).code(0);
    supply(here).code(0);
    assert_eq!([supplied("gate/wire.rs"), supplied("gate/more.rs")], ["ours", ""]);
    assert!(supplied("gate/cluster/driver.rs").contains("client.make_stream("));
    assert!(!supplied("known.toml").contains("\"finding 1:") && supplied("known.toml").contains("\"finding 2:"));
    assert_eq!(time(), before);

    bash(here, "rm -r vopr/server/gate").code(0);
    supply(here).code(0);
    assert!(supplied("gate/wire.rs").starts_with("//!") && !here.join("vopr/supplied/gate/more.rs").exists());
}

#[test]
fn an_update_removes_the_test_from_an_earlier_checkout_but_for_what_was_edited() {
    let root = checkout("0.9.1");
    let here = root.path();
    vopr(here, "init").assert().code(0);
    supply(here).code(0);
    // As the release 6a66c5b8 has left it: the test is in vopr/server, and in the record.
    let earlier = "cp -r vopr/supplied/{gate,cluster,Cargo.*} vopr/server; rm -r vopr/supplied
        sed -i 's,vopr/supplied,vopr/server,; s,dir ../server/target,dir target,' vopr.toml
        find vopr/server/{gate,cluster,Cargo.toml} -type f";
    let found = bash(here, earlier).code(0);
    let mut record = read(here, "vopr/generated.txt");
    for name in String::from_utf8_lossy(&found.get_output().stdout).lines() {
        record.extend([&blake3::hash(read(here, name).as_bytes()).to_hex()[..16], " ", name, "\n"]);
    }
    write(here, "vopr/generated.txt", &record);
    write(here, "vopr/server/gate/wire.rs", "ours");
    supply(here).code(0);
    assert!(!here.join("vopr/supplied").exists(), "it builds its own test");

    vopr(here, "init --update").assert().code(0).stdout(contains("which vopr now supplies itself"));
    let left = "cd vopr/server; find . -name '*.rs' -o -name 'Cargo.*' -o -name cluster";
    bash(here, left).code(0).stdout("./gate/wire.rs\n");
    supply(here).code(0);
    assert_eq!(read(here, "vopr/supplied/gate/wire.rs"), "ours");
}

#[test]
fn one_line_makes_a_known_bug_fail_the_gate() {
    let here = directory();
    let run = |fixed: &str| {
        write(here.path(), "known.toml", &format!("extends = 'kimberlite'\nfixed = [{fixed}]"));
        vopr(here.path(), "repro --known known.toml").arg(root().join(KNOWN_BUG)).assert()
    };
    run("").code(0).stdout(contains("a known bug, so no failure: finding 22:"));
    run("'finding 2'").code(0).stderr(contains("warning").not());
    run("'finding22'").code(0).stderr(contains("`fixed` has `finding22`, but no reason"));
    run("'finding 22'").code(1);
}

/// The search wrote them for a bug that the published crate does not have.
#[test]
fn the_file_of_a_fixed_bug_passes_although_known_bugs_follow() {
    for file in ["fixed-before-a-known-bug", "fixed-before-a-liar-panics"] {
        let file = root().join(format!("systems/kimberlite/tests/{file}.kmb"));
        vopr(directory().path(), "repro --known built-in --other-seeds 4").arg(file).assert().code(0);
    }
}

#[test]
fn a_version_that_does_not_fit_is_refused_before_anything_is_written() {
    for version in ["0.8.0", "0.10.0-rc.1"] {
        let here = checkout(version);
        vopr(here.path(), "init").assert().code(2).stderr(contains(format!("has version {version}")));
        assert_eq!(here.path().read_dir().expect("a folder").count(), 2);
    }
}

#[test]
fn an_update_replaces_what_vopr_wrote_and_loses_no_edit() {
    let root = checkout("0.10.0");
    let here = root.path();
    let init = |options| vopr(here, &format!("init --vopr-git file:///none --vopr-rev {options}")).assert();
    init("aaaa").code(0);
    for file in ["vopr/adapter/shapes.rs", "vopr/fuzz/Cargo.toml"] {
        write(here, file, "ours");
    }
    let stale = "cp vopr/build.rs vopr/gone.rs; cp vopr/build.rs theirs.rs
        sed -i '/vopr.build.rs/{p;s/build/gone/p;s,gone,../theirs,}' vopr/generated.txt";
    bash(here, stale).code(0);
    init("bbbb").code(0).stdout(contains("`vopr init --update` brings"));
    init("bbbb --update").code(0).stdout(contains("merge these into them:\n    vopr/fuzz/Cargo.toml.new\n"));
    assert!(["vopr/Cargo.toml", "vopr/fuzz/Cargo.toml.new"].iter().all(|file| read(here, file).contains("bbbb")));
    assert_eq!(["vopr/adapter/shapes.rs", "vopr/fuzz/Cargo.toml"].map(|file| read(here, file)), ["ours"; 2]);
    assert_eq!(["vopr/gone.rs", "theirs.rs"].map(|file| here.join(file).exists()), [false, true]);
    init("cccc --update").code(2).stderr(contains("Cargo.toml.new is in the way"));

    // As an earlier release has left it.
    bash(here, "rm -r vopr/generated.txt vopr/adapter").code(0);
    init("cccc").code(0);
    assert!(!here.join("vopr/adapter").exists());
    init("cccc --update").code(0);
    assert_eq!(read(here, "vopr/fuzz/Cargo.toml.old"), "ours");
    assert!(here.join("vopr/adapter/shapes.rs").exists());
}

/// A script stands in for Cargo. Like Cargo, it builds if the source is newer than the program.
#[test]
fn a_pull_request_takes_the_programs_of_its_base_from_the_cache() {
    let (root, outer) = (checkout("0.9.1"), directory());
    let here = &outer.path().join("clone");
    fs::rename(root.path(), here).expect("moved");
    vopr(here, "init").assert().code(0);
    let workflow = read(here, ".github/workflows/vopr.yml");
    assert!(workflow.contains("Search the server") && !workflow.contains("$code = 7"), "{workflow}");
    let step = |name: &str| {
        let step = workflow.split("\n      - ").find(|step| step.contains(name)).expect(name);
        step.split_once("run: |\n").expect("its script").1
    };
    let script = format!(
        "program=vopr/target/release/vopr-checkout RUNNER_TEMP=.. GITHUB_BASE_REF=main GITHUB_OUTPUT=../output
        cargo() {{ [ ! source -nt $program ] || {{ echo building; install -pD source $program; }}; }}
        commit() {{ echo echo $1 > source; git add -A; git -c user.name=a -c user.email=a@example.com commit -qm $1; }}
        git init -q; commit base; git update-ref refs/remotes/origin/main HEAD; git ls-files '*.lock'
        vopr/date-sources; cargo
        commit change; GITHUB_SHA=$(git rev-parse HEAD)
        ({}\n) | sed /^HEAD/d
        vopr/date-sources; cargo
        ({}\n)
        ../before; $program; cat ../output",
        step("Keep the programs"),
        step("Build the merge base")
    );
    bash(here, &script).code(0).stdout("vopr/Cargo.lock\nbuilding\nbuilding\nbase\nchange\nbuilt=true\n");
}

#[test]
fn a_conflict_loses_corrections_and_fails_until_that_is_accepted() {
    let here = directory();
    // The corrections of the server stand for those that conflict, so its crates need not be downloaded.
    let prepare = "cp -rL \"$SOURCE/vopr/templates/kimberlite\" tools; mkdir -p vopr/server; cp tools/known*.toml vopr
        cp tools/extension.toml vopr/known-parts.toml; echo command = 1 > vopr.toml
        cp tools/replica-corrections/crate tools/server-corrections";
    bash(here.path(), prepare).code(0);
    let correct = "python3 tools/correct.py .";
    bash(here.path(), correct).code(7).stderr(contains("nothing was tested"));
    let fix = "tools/edit-crate tools/replica-corrections --only 24 --output crates/kimberlite-vsr
        sed -i '180s|$| // ours|' crates/kimberlite-vsr/src/replica/view_change.rs";
    bash(here.path(), fix).code(0);
    let told = contains("conflicts with your src/replica/view_change.rs").and(contains("it needs replica:37"));
    let refused = bash(here.path(), "mkdir copy; cp -r crates vopr* copy; python3 tools/correct.py copy").code(2);
    let refused = refused.stderr(told.and(contains("vopr/adapter/renames.txt")));
    let message = String::from_utf8_lossy(&refused.get_output().stderr);
    let accepted = format!("{}\n{correct} \"${{left_out[@]}}\"", message.lines().last().expect("the line to add"));
    bash(here.path(), &accepted).code(0).stderr(contains("the replica has 36 of 39 corrections"));
    let known = read(here.path(), "vopr/known.toml");
    assert!(known.contains("finding 37:") && !known.contains("finding 36:"), "{known}");
    let known = read(here.path(), "vopr/known-parts.toml");
    assert!(known.contains("\"finding 23\", ") && known.parse::<toml::Table>().is_ok(), "{known}");
    assert!(read(here.path(), "vopr.toml").contains("command = \"vopr/corrected\""));
}

#[test]
fn rows_without_their_subject_are_counted_and_alone_are_not_green() {
    let here = directory();
    let suites = "known = 'built-in'\n[[suite]]\nname = 'replica'\nsystem = 'kimberlite'\n[[suite]]\nname = 'modules'
        system = 'kimberlite+parts'\nknown = 'built-in'\nscenarios = ['clock_drift', 'client_session_view_change_lockout']";
    write(here.path(), "vopr.toml", suites);
    let run = |line| vopr(here.path(), &format!("{line} -n 1 --seed 1")).assert();
    let fits = || predicate::function(|text: &str| text.lines().all(|line| line.chars().count() <= 120));
    run("run --scenario clock_drift,client_session_view_change_lockout")
        .code(0)
        .stdout(fits().and(contains("   not tested").count(3)))
        .stderr(fits().and(predicate::str::ends_with("; 3 of 4 rows not tested, 1 scenario in no suite\n")));
    run("run --scenario clock_drift").code(1);
    run("--scenario clock_drift").code(1);
}
