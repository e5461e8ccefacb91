//! Helpers that run the binary.

use std::path::{Path, PathBuf};
use std::sync::OnceLock;
use std::time::{Duration, Instant};

use assert_cmd::Command;
use serde_json::Value;
use sim::{Plan, plan::codec};

/// `vopr` with these arguments, without the user's environment variables, in its own directory.
pub fn vopr(directory: &Path, arguments: &str) -> Command {
    command(Path::new(env!("CARGO_BIN_EXE_vopr")), directory, arguments)
}

/// The same for another program.
pub fn command(program: &Path, directory: &Path, arguments: &str) -> Command {
    let mut command = Command::new(program);
    let variables = ["VOPR_DATA_DIR", "VOPR_SEED", "VOPR_ITERATIONS", "VOPR_NO_COLOR", "NO_COLOR", "CLICOLOR_FORCE"];
    for variable in variables.into_iter().chain(["GITHUB_STEP_SUMMARY", "VOPR_KNOWN", "VOPR_SERVERS", "VOPR_SYSTEM"]) {
        command.env_remove(variable);
    }
    // A campaign begins only with the inputs that its test gives it.
    command.env("VOPR_NO_SEEDS", "true");
    // These call Cargo for their lock files. Without a registry, it gives up at once.
    if matches!(arguments.split_whitespace().next(), Some("new" | "init")) {
        command.env("CARGO_NET_OFFLINE", "true").env("CARGO_HOME", concat!(env!("CARGO_TARGET_TMPDIR"), "/cargo-home"));
    }
    // Minimizing would take most of the time, and only a test that asks for its failures looks at them.
    let skips_minimizing =
        program != env!("CARGO") && !["--save-failures", "--no-minimize"].iter().any(|it| arguments.contains(it));
    let arguments = match arguments.strip_prefix("run ").filter(|_| skips_minimizing) {
        Some(options) => format!("run --no-minimize {options}"),
        None => arguments.into(),
    };
    command.current_dir(directory).args(arguments.split_whitespace());
    command
}

/// The program of a file in `vopr/examples`.
pub fn example(name: &str) -> PathBuf {
    let program = Path::new(env!("CARGO_BIN_EXE_vopr")).with_file_name("examples").join(name);
    assert!(program.exists(), "{} is built by `cargo test` without --test", program.display());
    program
}

/// A directory that is removed after the test.
pub fn directory() -> tempfile::TempDir {
    tempfile::tempdir().expect("a temporary directory")
}

/// Writes a fuzzer's input, and makes its folder.
pub fn write_input(file: &Path, plan: &Plan) {
    std::fs::create_dir_all(file.parent().expect("a folder")).expect("it is made");
    std::fs::write(file, codec::encode(plan)).expect("a file");
}

/// Writes inputs that take the scenarios of a target in turn, each with its own faults and no others.
pub fn write_inputs(folder: &Path, count: u8) {
    for number in 1..=count {
        let plan = Plan { scenario: number, seed: number.into(), ..Plan::default() };
        // `corpus minimize` keeps every input whose name is no hash.
        write_input(&folder.join(format!("{number:040x}")), &plan);
    }
}

/// Makes the first `runs` runs of each worker of `vopr fuzz` in this directory independent of the search.
///
/// A worker with a corpus runs the empty input, then the corpus in any order, and only then asks the mutator.
pub fn fix_runs(directory: &Path, target: &str, runs: u8) {
    write_inputs(&directory.join("corpus").join(target), runs.max(2) - 1);
}

/// The standard output of a command that exits with `code`.
pub fn stdout(command: &mut Command, code: i32) -> String {
    let output = command.assert().code(code).get_output().clone();
    String::from_utf8(output.stdout).expect("text")
}

/// The JSON output of a command that exits with `code`.
pub fn json(command: &mut Command, code: i32) -> Value {
    let text = stdout(command, code);
    let value: Value = serde_json::from_str(&text).expect("one JSON document");
    assert_eq!(value["version"], 1, "JSON says its version");
    value
}

/// The `.kmb` files of findings in a directory, without the minimized ones.
pub fn kmb_files(directory: &Path) -> Vec<PathBuf> {
    let Ok(entries) = directory.read_dir() else { return Vec::new() };
    let paths = entries.map(|entry| entry.expect("an entry").path());
    let finding = |path: &PathBuf| {
        let name = path.to_string_lossy();
        name.ends_with(".kmb") && !name.ends_with(".min.kmb")
    };
    let mut paths: Vec<_> = paths.filter(finding).collect();
    paths.sort();
    paths
}

/// The JSON output of a command, whether or not it found a violation.
pub fn json_either_way(command: &mut Command) -> Value {
    let output = command.output().expect("it runs");
    assert!(matches!(output.status.code(), Some(0 | 1)), "{output:?}");
    serde_json::from_slice(&output.stdout).expect("one JSON document")
}

/// The path of a browser, if one is installed. `.ci/run` installs one, and sets `VOPR_NEEDS_BROWSER`.
pub fn chromium() -> Option<PathBuf> {
    let paths = std::env::var_os("PATH")?;
    let names = ["chromium", "chromium-browser", "google-chrome", "google-chrome-stable", "chrome"];
    let found =
        std::env::split_paths(&paths).flat_map(|path| names.map(|name| path.join(name))).find(|path| path.is_file());
    if found.is_none() {
        assert!(std::env::var_os("VOPR_NEEDS_BROWSER").is_none(), "this test needs Chromium");
        // The test harness would hide what `eprintln!` prints in a test that passes.
        let test = std::thread::current();
        engine::base::terminal::tell(&format!(
            "NOT run, since Chromium is missing: {}",
            test.name().unwrap_or_default()
        ));
    }
    found
}

/// A planted bug with a scenario that finds it.
pub struct Failing {
    /// The bug.
    pub bug: String,
    /// The scenario.
    pub scenario: String,
    /// The failure files of the runs that found the bug.
    pub files: Vec<PathBuf>,
}

impl Failing {
    /// A directory in which a campaign of the scenario meets the bug within ten runs, whatever the search does.
    pub fn directory(&self) -> tempfile::TempDir {
        let here = directory();
        fix_runs(here.path(), &self.scenario, 10);
        here
    }
}

/// The first planted bug in the list that a few runs of a scenario of its fuzz target find. The search runs once.
pub fn failing() -> &'static Failing {
    static FAILING: OnceLock<Failing> = OnceLock::new();
    FAILING.get_or_init(|| {
        let directory = tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).expect("a temporary directory").keep();
        find_failing(&directory)
    })
}

fn find_failing(directory: &Path) -> Failing {
    let bugs = json(&mut vopr(directory, "bugs --format json"), 0);
    let scenarios = json(&mut vopr(directory, "scenarios --format json"), 0);
    for bug in bugs["bugs"].as_array().expect("a list") {
        for scenario in scenarios["scenarios"].as_array().expect("a list") {
            let targets = scenario["targets"].as_array().expect("a list");
            if !targets.contains(&bug["target"]) {
                continue;
            }
            let (bug, scenario) = (bug["name"].as_str().expect("a name"), scenario["name"].as_str().expect("a name"));
            let arguments =
                format!("run --scenario {scenario} --bug {bug} {FAILING_RUNS} --save-failures --no-minimize");
            vopr(directory, &arguments).output().expect("it runs");
            let files = kmb_files(&directory.join("failures"));
            if !files.is_empty() {
                return Failing { bug: bug.to_string(), scenario: scenario.to_string(), files };
            }
        }
    }
    panic!("no scenario finds any planted bug with {FAILING_RUNS}");
}

/// The options of the runs that find the bug.
pub const FAILING_RUNS: &str = "--iterations 100 --seed 1";

/// Waits for a condition. The bound only ends a test that would hang.
pub fn wait_until(condition: impl Fn() -> bool) {
    let began = Instant::now();
    while !condition() {
        assert!(began.elapsed() < Duration::from_mins(2), "in vain");
        std::thread::sleep(Duration::from_millis(20));
    }
}
