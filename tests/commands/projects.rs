//! In a user's repository: `vopr.toml`, `vopr init`, the spellings of Kimberlite's justfile, and the step of the GitHub action.
//! `scripts/checkout` and `scripts/oss-fuzz-build` build what `vopr init` writes.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use predicates::str::contains;
use serde_json::Value;

use crate::support::{command, directory, fix_runs, json, kmb_files, stdout, vopr};

/// Every run of this breaks `vsr_prefix_property`.
const FAILING: &str = "run --scenario byzantine_inflated_commit --bug dvc-inflated-commit --iterations 3 --seed 1";
const KNOWN: &str = "[[known]]\nrule = 'vsr_prefix_property'\nreason = 'planted'\n";

pub(super) fn write(root: &Path, file: &str, text: &str) {
    let path = root.join(file);
    fs::create_dir_all(path.parent().expect("a folder")).and_then(|()| fs::write(path, text)).expect("written");
}

fn contents(folder: &Path) -> BTreeMap<PathBuf, String> {
    let paths = fs::read_dir(folder).expect("a folder").map(|entry| entry.expect("an entry").path());
    let read = |path: PathBuf| match fs::read_to_string(&path) {
        Ok(text) => BTreeMap::from([(path, text)]),
        Err(_) => contents(&path),
    };
    paths.flat_map(read).collect()
}

#[test]
fn the_nearest_file_gives_the_defaults_and_its_paths_are_relative_to_it() {
    let root = directory();
    write(root.path(), "vopr.toml", "\u{FEFF}known = 'ours/known.toml'\r\ndata-dir = 'found'\r\n");
    write(root.path(), "ours/known.toml", KNOWN);
    let deep = root.path().join("a/b");
    fs::create_dir_all(&deep).expect("a folder");
    vopr(&deep, FAILING).assert().code(0);
    vopr(&deep, FAILING).env("VOPR_KNOWN", "").assert().code(1);
    assert!(!kmb_files(&root.path().join("found")).is_empty());
    write(&deep, "vopr.toml", "");
    vopr(&deep, FAILING).assert().code(1);
}

#[test]
fn an_option_outranks_the_variable_and_that_the_file() {
    let here = directory();
    write(here.path(), "vopr.toml", "known = 'known.toml'\nsystem = 'ours'\n");
    write(here.path(), "known.toml", KNOWN);
    for line in [FAILING, "bugs", "corpus stats clock"] {
        vopr(here.path(), line).assert().code(2).stderr(contains("vopr.toml: line 2: unknown system `ours`"));
    }
    let with = |variable: &str, option: &str| {
        vopr(here.path(), &format!("{FAILING} {option}")).env("VOPR_SYSTEM", variable).assert()
    };
    with("other", "").code(2).stderr(contains("VOPR_SYSTEM: unknown system `other`"));
    // The known bugs are those of another system.
    with("vsr", "").code(1);
    with("other", "--system vsr").code(1);
}

#[test]
fn a_mistake_in_the_file_is_named_and_keeps_nobody_from_the_help() {
    let here = directory();
    write(here.path(), "vopr.toml", "\nsystme = 'vsr'\n");
    let message = "vopr.toml: line 2: there is no key `systme`; did you mean `system`?";
    vopr(here.path(), "stats").assert().code(2).stderr(contains(message));
    vopr(here.path(), "run --help").assert().code(0);
}

#[test]
fn a_program_without_the_code_of_the_project_does_not_pass_in_its_place() {
    let here = directory();
    write(here.path(), "vopr.toml", "system = 'vsr'\ncommand = 'cargo run --'\n");
    let run = "run --scenario baseline --iterations 1";
    vopr(here.path(), run).assert().code(2).stderr(contains("`cargo run --` does"));
    vopr(here.path(), &format!("{run} --system vsr")).assert().code(0).stderr(contains("warning: this program"));
    vopr(here.path(), "scenarios").assert().code(0).stderr("");
}

#[test]
fn the_command_lines_of_kimberlites_justfile_are_understood() {
    let here = directory();
    let scenarios = |line: &str| {
        let result = json(&mut vopr(here.path(), line), 0);
        let of = |it: &Value| format!("{} {}", it["name"].as_str().expect("a name"), it["runs"]);
        result["scenarios"].as_array().expect("a list").iter().map(of).collect::<Vec<_>>()
    };
    assert_eq!(scenarios("--scenario multi-tenant -n 2 -s 1 --json"), ["multi_tenant_isolation 2"]);
    assert_eq!(scenarios("--json --color never -v -n 1 --seed 1 --scenario swizzle"), ["swizzle_clogging 1"]);
    assert_eq!(scenarios("--no-faults -n 3 -s 1 --json --disable-invariant linearizability"), ["baseline 3"]);
    assert_eq!(stdout(&mut vopr(here.path(), "--list-scenarios"), 0), stdout(&mut vopr(here.path(), "scenarios"), 0));
    let idle = vopr(here.path(), "--scenario baseline -n 1 --max-events 10000 --core-invariants-only").assert().code(0);
    idle.stderr(contains("--max-events has no effect")).stderr(contains("--core-invariants-only has no effect"));
    vopr(here.path(), "--no-such-option").assert().code(2).stderr(contains("--no-such-option"));
}

#[test]
fn init_adds_an_example_to_a_workspace_and_replaces_nothing() {
    let here = directory();
    vopr(here.path(), "init").assert().code(2).stderr(contains("there is no Cargo.toml"));
    for file in ["Cargo.toml", ".gitignore", "fuzz/Cargo.toml", ".clusterfuzzlite/build.sh"] {
        write(here.path(), file, "# ours\n");
    }
    let before = contents(here.path());
    let done = json(&mut vopr(here.path(), "init --kind library --json"), 0);
    assert_eq!(done["kept"], serde_json::json!([".clusterfuzzlite/build.sh"]));
    let after = contents(here.path());
    assert!(before.iter().all(|(path, text)| after[path] == *text));
    let read = |file: &str| &after[&here.path().join(file)];
    assert!(read("vopr/fuzz/src/lib.rs").contains("::OmniPaxos>()"));
    assert!(read("vopr/fuzz/src/lib.rs").contains("include_str!(\"../../../vopr/known.toml\")"));
    assert!(read(".github/workflows/vopr.yml").contains("--manifest-path vopr/Cargo.toml -- fuzz combined"));
    assert_eq!(json(&mut vopr(here.path(), "init --json"), 0)["written"], serde_json::json!([]));
    assert_eq!(contents(here.path()), after);
}

#[cfg(unix)]
#[test]
fn a_project_gets_the_compilers_wrapper_and_keeps_its_configuration() {
    let here = directory();
    let config = |folder: &str| -> toml::Table {
        fs::read_to_string(here.path().join(folder).join(".cargo/config.toml")).expect("text").parse().expect("TOML")
    };
    vopr(here.path(), "new mine --kind async").assert().code(0);
    assert!(config("mine").contains_key("include") && config("mine")["build"].get("rustflags").is_some());
    command(&here.path().join("mine/.cargo/edges"), here.path(), "true").assert().code(0);

    // The wrapper stays away from the builds of a product, and from fuzz targets that are not vopr's.
    for (folder, files) in [("plain", &["Cargo.toml"][..]), ("theirs", &["Cargo.toml", "fuzz/Cargo.toml"])] {
        for file in files {
            write(&here.path().join(folder), file, "");
        }
        let done = vopr(here.path(), &format!("init {folder}")).assert().code(0);
        done.stdout(contains("cd vopr && cargo fuzz run combined\n"))
            .stdout(contains("None of your files was changed"));
        assert!(config(&format!("{folder}/vopr")).contains_key("include"));
        assert!(!here.path().join(folder).join(".cargo").exists());
    }

    // A crate that is an adapter may be the product, too.
    for (file, text) in
        [("Cargo.toml", "package.name = 'a'"), ("src/lib.rs", ""), ("src/main.rs", "vopr::main_with::<a::B>()")]
    {
        write(&here.path().join("adapter"), file, text);
    }
    vopr(here.path(), "init adapter").assert().code(0).stdout(contains("cd fuzz && cargo fuzz run combined"));
    assert!(config("adapter/fuzz").contains_key("include") && !here.path().join("adapter/.cargo").exists());

    write(here.path(), "configured/Cargo.toml", "");
    write(here.path(), "configured/vopr/.cargo/config.toml", "");
    let advice = stdout(&mut vopr(here.path(), "init configured"), 0);
    assert!(advice.contains("run -s none combined") && advice.contains("config.toml with: include = ["), "{advice}");
    assert!(config("configured/vopr").is_empty());
}

/// This repository builds the examples' files only with the versions and features of their own systems.
#[test]
fn a_new_crate_has_the_libraries_that_its_example_is_built_with() {
    let here = directory();
    let dependencies = |folder: PathBuf| -> toml::Table {
        let text = fs::read_to_string(folder.join("Cargo.toml")).expect("it is there");
        text.parse::<toml::Table>().expect("TOML")["dependencies"].as_table().expect("a table").clone()
    };
    for (kind, system) in
        [("state-machine", "primary-backup"), ("library", "omnipaxos"), ("async", "openraft"), ("bft", "malachite")]
    {
        vopr(here.path(), &format!("new my-{kind} --kind {kind}")).assert().code(0);
        let project = here.path().join(format!("my-{kind}"));
        let code: String = contents(&project.join("src")).into_values().collect();
        let mut needed = dependencies(crate::repository::tidy::root().join("systems").join(system));
        needed.retain(|name, it| it.get("workspace").is_none() && code.contains(&name.replace('-', "_")));
        let mut written = dependencies(project);
        written.retain(|name, _| !["vopr", "serde_json"].contains(&name));
        assert!(!needed.is_empty());
        assert_eq!(written, needed, "{kind}");
    }
}

#[test]
fn the_manifests_name_the_source_of_vopr_and_an_incomplete_lock_file_is_reported() {
    let here = directory();
    let read = |file: &str| fs::read_to_string(here.path().join(file)).expect("it is there");
    // Cargo is offline in tests.
    let new = vopr(here.path(), "new far --vopr-git https://me:secret@example.invalid/vopr --vopr-rev 0a1b").assert();
    new.code(0)
        .stderr(contains("note: Cargo.lock is not complete"))
        .stderr(contains("fuzz/Cargo.lock is not complete"));
    for manifest in ["far/Cargo.toml", "far/fuzz/Cargo.toml"] {
        assert!(read(manifest).contains("vopr = { git = \"https://example.invalid/vopr\", rev = \"0a1b\","));
    }
    vopr(here.path(), "new lost --vopr-path .").assert().code(2).stderr(contains("is not a checkout of vopr"));
    assert!(!here.path().join("lost").exists());

    // With arguments that the helper does not see, Cargo has its registry.
    let new = vopr(here.path(), "").args(["new", "near", "--vopr-path"]).arg(crate::repository::tidy::root()).assert();
    new.code(0).stderr(contains("other machines do not have"));
    for folder in ["near", "near/fuzz"] {
        let mut cargo =
            command(Path::new(env!("CARGO")), &here.path().join(folder), "update --workspace --locked --offline");
        cargo.assert().code(0);
    }
}

#[cfg(unix)]
#[test]
fn the_workflow_replays_fixed_failures_and_seeds_what_judges_a_change() {
    let here = directory();
    vopr(here.path(), "new mine").assert().code(0);
    let project = here.path().join("mine");
    let workflow = fs::read_to_string(project.join(".github/workflows/vopr.yml")).expect("it is there");
    let step = |name: &str| workflow.split("\n      - ").find(|step| step.contains(name)).expect(name);
    for change in [step("Run every scenario"), step("Search with a fixed seed")] {
        assert!(change.contains("--seed 1") && !change.contains("--time"), "{change}");
    }
    assert!(step("cache/save").contains("always()") && step("an hour").contains("-- fuzz --time 1h"));

    let list = step("List the crates").split_once("run: |\n").expect("its script").1;
    let tree =
        "printf '%s\\n' 'mine v0.1.0 (/w)' 'a-b v1.0.0 (/w/a)' 'vopr v1.0.0 (https://v)' 'a-b v1.0.0 (/w/a) (*)'";
    let list = format!("cargo() {{ {tree}; }}; GITHUB_WORKSPACE=/w GITHUB_OUTPUT=output\n{list}\ncat output");
    command(Path::new("bash"), &project, "-e -c").arg(list).assert().stdout("own=a-b,mine\n");
    assert!(step("an hour").contains("\"$PWD/.cargo/edges\"") && project.join(".cargo/edges").is_file());

    // This program and its system stand in for the project's.
    fs::remove_file(project.join("vopr.toml")).expect("removed");
    let script = step("Replay").split_once("run: |\n").expect("its script").1.replace("cargo run --", "\"$0\"");
    let replay = || command(Path::new("bash"), &project, "-e -c").args([&script, env!("CARGO_BIN_EXE_vopr")]).assert();
    replay().code(0);
    vopr(&project, &format!("{FAILING} --save-failures --no-minimize --output-dir regressions")).assert().code(1);
    replay().code(1);
}

#[cfg(all(feature = "kimberlite", target_os = "linux"))]
#[test]
fn kimberlite_picks_the_part_of_a_scenario_and_a_missing_server_is_no_pass() {
    let here = directory();
    fix_runs(here.path(), "corruption_silent_disk_failure", 2);
    let with = |line| vopr(here.path(), &format!("{line} --system kimberlite --known built-in --runs 2 --seed 1"));
    // The modules do not test this subject, which only `run` reports.
    for (line, code) in
        [("run --json --scenario silent-disk-failure", 1), ("fuzz --json corruption_silent_disk_failure", 0)]
    {
        assert_eq!(json(&mut with(line), code)["system"], "kimberlite+parts");
    }
    for line in ["--scenario bit-flip", "run --scenario bit-flip", "run --scenario baseline,bit-flip"] {
        with(line).assert().code(1).stderr(contains("bit_flip was NOT run")).stderr(contains("a clone of vopr"));
    }
}

#[cfg(all(feature = "kimberlite", target_os = "linux"))]
#[test]
fn the_json_of_kimberlite_has_the_keys_that_their_scripts_read() {
    let here = directory();
    let line = "--system kimberlite --scenario crash-view-change -n 3 -s 1 --json";
    let text = stdout(&mut vopr(here.path(), line), 1);
    assert!(text.contains("\"result\":\"Violated\""), "their workflow searches for this text");
    let red: Value = serde_json::from_str(&text).expect("JSON");
    assert!(red["violations"][0]["seed"].is_string());
    assert_eq!(red["violations"][0]["seed"], red["scenarios"][0]["failures"][0]["seed"]);
    let coverage = &red["coverage"];
    assert!(coverage["fault_point_coverage"].as_f64().is_some_and(|share| share > 0.0 && share <= 1.0), "{coverage}");
    assert!(coverage["invariant_executions"].as_array().expect("a list").contains(&"vsr_agreement".into()));
    assert!(coverage["view_changes"].is_u64() && coverage["runs"] == 3);

    let green = json(&mut vopr(here.path(), "--system kimberlite --no-faults -n 1 -s 1 --known built-in --json"), 0);
    assert_eq!((&green["result"], &green["violations"]), (&"NoViolation".into(), &serde_json::json!([])));
}

#[test]
fn init_gives_an_adapter_what_it_lacks() {
    let here = directory();
    vopr(here.path(), "new mine").assert().code(0);
    let fuzz = here.path().join("mine/fuzz");
    let before = fs::read_to_string(fuzz.join("src/lib.rs")).expect("it is there");
    fs::remove_dir_all(&fuzz).expect("removed");
    assert!(stdout(&mut vopr(here.path(), "init mine"), 0).contains("The system is mine::PrimaryBackup."));
    assert_eq!(fs::read_to_string(fuzz.join("src/lib.rs")).expect("it is there"), before);
}

#[test]
fn in_a_checkout_of_kimberlite_only_the_launcher_joins_the_workspace() {
    let here = directory();
    let manifest =
        "[workspace]\r\nmembers = [\r\n    \"crates/a\", # ours\r\n]\r\ndefault-members = [\"crates/a\"]\r\n";
    write(here.path(), "Cargo.toml", manifest);
    write(here.path(), "Cargo.lock", "version = 4\n");
    write(here.path(), "crates/kimberlite-vsr/Cargo.toml", "");
    vopr(here.path(), "init").assert().code(2).stderr(contains("has no crates/kimberlite-crypto"));
    for name in ["crypto", "kernel", "properties", "types"] {
        write(here.path(), &format!("crates/kimberlite-{name}/Cargo.toml"), "");
    }
    for changed in ["only Cargo.toml and Cargo.lock changed", "None of your files was changed"] {
        vopr(here.path(), "init").assert().code(0).stdout(contains(changed));
        assert_eq!(
            fs::read_to_string(here.path().join("Cargo.toml")).expect("it is there"),
            "[workspace]\r\nmembers = [\r\n    \"crates/vopr-launcher\",\r\n    \"crates/a\", # ours\r\n]\r\n\
             default-members = [\"crates/vopr-launcher\", \"crates/a\"]\r\n"
        );
    }
    let patched = contents(here.path()).into_iter().filter(|(_, text)| text.contains("[patch.crates-io]\n"));
    let patched: Vec<_> = patched.map(|(path, _)| path).collect();
    assert_eq!(patched, ["vopr/Cargo.toml", "vopr/fuzz/Cargo.toml"].map(|file| here.path().join(file)));
    assert!(contents(here.path())[&here.path().join("Cargo.lock")].contains("name = \"vopr-launcher\""));
    assert!(!here.path().join(".cargo").exists());
}

#[test]
fn a_checkout_with_the_server_gets_its_test_on_the_checkouts_own_crates() {
    let here = directory();
    write(here.path(), "Cargo.toml", "[workspace]\nmembers = []\n");
    for name in ["", "-client", "-crypto", "-kernel", "-properties", "-server", "-storage", "-types", "-vsr", "-wire"] {
        write(here.path(), &format!("crates/kimberlite{name}/Cargo.toml"), "");
    }
    vopr(here.path(), "init").assert().code(0);
    let read = |file: &str| fs::read_to_string(here.path().join(file)).expect(file);
    assert_eq!(read("vopr.toml").matches("[[suite]]").count(), 5);
    vopr(here.path(), "scenarios").assert().code(0);
    assert!(!here.path().join("vopr/supplied").exists());
    super::checkouts::supply(here.path()).code(0);
    let files: Vec<_> = read("vopr.toml").split('"').filter(|word| word.contains("/cluster/")).map(read).collect();
    assert!(files.len() == 18 && files.iter().all(|file| file.contains("_cluster\"")), "{files:?}");
    let manifest = read("vopr/supplied/Cargo.toml");
    assert!(manifest.contains("kimberlite = { path = \"../../crates/kimberlite\" }") && !manifest.contains("0.9.1"));
    assert!(!read("vopr/supplied/Cargo.lock").contains("name = \"kimberlite"));
    for module in read("vopr/supplied/gate/main.rs").lines().filter_map(|line| line.strip_prefix("mod ")) {
        read(&format!("vopr/supplied/gate/{}", module.replace(';', ".rs")));
    }
    for (_, module) in read("vopr/supplied/gate/cluster.rs").lines().filter_map(|line| line.split_once("mod ")) {
        read(&format!("vopr/supplied/gate/cluster/{}", module.replace(';', ".rs")));
    }
    let workflow = read(".github/workflows/vopr.yml");
    assert!(workflow.contains("--runs 0 --inputs 0") && !workflow.contains("fuzz combined"), "{workflow}");
    for part in [
        "vopr/corrected run",
        "vopr/corrected fuzz",
        "system: vopr/server/gate.toml",
        "$commit:vopr/server/gate.toml",
        "--inputs 300",
    ] {
        assert!(workflow.contains(part), "{part}");
    }
}

#[cfg(unix)]
#[test]
fn the_action_keeps_quoted_arguments_whole_and_passes_the_known_causes() {
    let action = include_str!("../../action.yml");
    let (_, step) = action.split_once("- id: campaign").expect("the step");
    let script = step.split_once("run: |\n").and_then(|(_, rest)| rest.split_once("\n    - ")).expect("its script").0;
    let here = directory();
    write(here.path(), "our known.toml", KNOWN);
    let run = |arguments: &str, known: &str| {
        let mut bash = command(Path::new("bash"), here.path(), "-eo pipefail -c");
        bash.arg(script).env("RUNNER_TEMP", here.path()).env("PROGRAM", format!("'{}'", env!("CARGO_BIN_EXE_vopr")));
        bash.env("DIRECTORY", "our failures").env("ARGUMENTS", arguments).env("KNOWN", known).assert()
    };
    let campaign = "byzantine_inflated_commit --bug dvc-inflated-commit --runs 1 --seed 1 --no-minimize";
    run(&format!("{campaign} --toward 'views >= 1'"), "our known.toml").code(0).stdout(contains("views >= 1"));
    run(campaign, "").code(1);
    run("'$(touch ran)'", "").code(2);
    assert!(!here.path().join("ran").exists());
}

/// This program stands in for the build, and a planted bug for the code of a commit.
#[cfg(unix)]
#[test]
fn a_finding_of_the_night_fails_the_workflow() {
    const BUG: &str = "commit-quorum-minus-one";
    let here = directory();
    vopr(here.path(), "new mine").assert().code(0);
    let project = here.path().join("mine");
    write(&project, "vopr.toml", "");
    let bash = |script: &str| {
        let mut bash = command(Path::new("bash"), &project, "-e -c");
        bash.env("RUNNER_TEMP", here.path()).env("GITHUB_OUTPUT", "output").env("NIGHT", "true");
        bash.env("PROGRAM", env!("CARGO_BIN_EXE_vopr")).arg(script.replace("cargo run --", "\"$PROGRAM\"")).assert()
    };
    let workflow = fs::read_to_string(project.join(".github/workflows/vopr.yml")).expect("it is there");
    let script = |name: &str| {
        let step = workflow.split("\n      - name: ").find(|step| step.starts_with(name)).expect(name);
        step.split_once("run: ").expect("its script").1.trim_start_matches('|')
    };
    let search = format!("baseline --runs 5 --seed 1 --no-minimize --bug {BUG}");
    bash(&script("Search for an hour").replace("--time 1h --jobs 4", &search)).code(1);
    // Cargo ignores `build.rustflags` if a target has flags. The compiler has to get both those and the ones for edges.
    let small = here.path().join("small");
    fs::create_dir_all(small.join(".cargo")).expect("a folder");
    write(&small, "Cargo.toml", "[package]\nname = 'small'\n[[bin]]\nname = 'small'\npath = 'main.rs'\n[workspace]");
    write(&small, ".cargo/config.toml", "[target.'cfg(all())']\nrustflags = ['--cfg', 'own']");
    write(&small, "main.rs", "fn main() { print!(\"edges {}, own {}\", cfg!(vopr_edges), cfg!(own)) }");
    let in_small = format!("(cd ../small && unset RUSTFLAGS && '{}' run --target-dir target)", env!("CARGO"));
    bash(&script("Search for an hour").replace("cargo run -- fuzz --time 1h --jobs 4", &in_small))
        .code(0)
        .stdout("edges true, own true");
}

#[test]
fn the_named_command_works_in_the_folder_of_the_fuzz_targets() {
    let here = directory();
    let below = here.path().join("vopr");
    fs::create_dir(&below).expect("a folder");
    let package =
        |name| format!("[package]\nname = '{name}'\n[[bin]]\nname = '{name}'\npath = 'main.rs'\n[workspace]\n");
    write(here.path(), "Cargo.toml", &package("vopr"));
    write(here.path(), "main.rs", "fn main() { print!(\"launched\") }");
    write(&below, "Cargo.toml", &package("vopr-checkout"));
    for own in ["cargo run --bin vopr --", "cargo run --manifest-path Cargo.toml --"] {
        write(here.path(), "vopr.toml", &format!("command = '{own}'"));
        let told = vopr(&below, "repro fuzz/artifacts/combined/crash-1").output().expect("it runs").stderr;
        let told = String::from_utf8_lossy(&told);
        let named = told.split('`').find_map(|part| part.strip_prefix("cargo ")).expect("a command");
        command(Path::new(env!("CARGO")), &below, named).env("CARGO_TARGET_DIR", "target").assert().stdout("launched");
    }
}
