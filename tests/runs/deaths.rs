//! The state after the death of a process: a system under test that aborts, hangs or uses all memory, a campaign that
//! is killed, and a full disk. No announced finding is lost, and each such input becomes a `.kmb` file.

use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
#[cfg(unix)]
use std::time::{Duration, Instant};

use sim::Plan;

#[cfg(all(unix, feature = "dashboard"))]
use crate::interfaces::dashboard::Dashboard;
#[cfg(unix)]
use crate::interfaces::tui::Terminal;
use crate::support::{
    Failing, command, directory, example, failing, json, json_either_way, kmb_files, vopr, write_input,
};

/// The program of `vopr/examples/dying.rs`: `vopr` with a system that dies.
pub fn program() -> PathBuf {
    example("dying")
}

pub fn dying(directory: &Path, arguments: &str) -> assert_cmd::Command {
    command(&program(), directory, arguments)
}

/// How long a run of the system with this bug may take: a run that hangs is ended soon.
fn limit(bug: &str) -> &'static str {
    if bug == "hang" { "--time-limit 1s" } else { "" }
}

/// Where every campaign of `baseline` finds an input to begin with.
pub const FIRST_INPUT: &str = "corpus/baseline/deadly";

/// Writes an input at which the system's bugs strike, as they do for one seed in four.
pub fn write_deadly(file: &Path) {
    write_input(file, &Plan { seed: 1, ..Plan::default() });
}

/// The failure file of an input at which the system with this bug hangs, or dies.
pub fn deadly(here: &Path, bug: &str) -> String {
    let (input, limit) = ("deadly.input", limit(bug));
    write_deadly(&here.join(input));
    let raw = format!("repro {input} --target baseline --system dying --bug {bug} {limit} --format json");
    json(&mut dying(here, &raw), 1)["file"].as_str().expect("a path").to_string()
}

/// Checks that a campaign against the system with this bug dies, and that its `.kmb` file and its raw input both die
/// again in the way that `how` names.
fn check(bug: &str, how: &str) {
    let here = directory();
    write_deadly(&here.path().join(FIRST_INPUT));
    let system = format!("--system dying --bug {bug}");
    let fuzz = format!("fuzz baseline {system} --runs 400 --seed 1 --stop-on-first --output-dir found --format json");
    let value = json(&mut dying(here.path(), &format!("{fuzz} {}", limit(bug))), 1);
    let deaths = value["deaths"].as_array().expect("a list");
    assert_eq!(deaths.len(), 1, "{value}");
    let path = |value: &serde_json::Value| value.as_str().expect("a path").to_string();
    let (file, input, limit) = (path(&deaths[0]["file"]), path(&deaths[0]["input"]), limit(bug));

    let again = json(&mut dying(here.path(), &format!("repro {file} {limit} --format json")), 1);
    assert_eq!(again["result"], "died", "{again}");
    assert!(again["how"].as_str().is_some_and(|words| words.contains(how)), "{again}");
    let raw = format!("repro {input} --target baseline {system} {limit} --output-dir made --format json");
    let raw = json(&mut dying(here.path(), &raw), 1);
    assert_eq!((&raw["result"], &raw["name"]), (&"died".into(), &again["name"]));
    let made = kmb_files(&here.path().join("made"));
    assert_eq!(made, [here.path().join(path(&raw["file"]))]);
    // The export does not run the case.
    let export = format!("corpus export baseline {input} {system} --output-dir exported --format json");
    assert_eq!(json(&mut dying(here.path(), &export), 0)["files"].as_array().map(Vec::len), Some(1));
    let harmless = format!("repro {input} --target baseline --system dying --output-dir none --format json");
    assert_eq!(json(&mut dying(here.path(), &harmless), 0)["result"], "none");
    assert!(kmb_files(&here.path().join("none")).is_empty(), "nothing is kept of an input that does no harm");
}

/// A run may die behind a known bug, at which it would end without the list.
#[test]
fn printed_commands_keep_the_known_bugs_and_the_limits() {
    let here = directory();
    write_deadly(&here.path().join(FIRST_INPUT));
    std::fs::write(here.path().join("our list.toml"), "").expect("written");
    let commands = |line: &str, code: i32| {
        let printed = crate::support::stdout(dying(here.path(), line).args(["--known", "our list.toml"]), code);
        printed
            .lines()
            .filter(|line| line.contains("dying repro") || line.contains("dying fuzz"))
            .map(String::from)
            .collect::<Vec<_>>()
    };
    for search in ["fuzz baseline --runs 400 --stop-on-first", "run --scenario baseline -n 20"] {
        let printed = commands(&format!("{search} --system dying --bug hang --seed 1 --time-limit 1s"), 1);
        let keeps = |line: &String| line.contains(" --known 'our list.toml'") && line.contains(" --time-limit 1s");
        assert!(!printed.is_empty() && printed.iter().all(keeps), "{printed:?}");
    }
    let next = commands("run --scenario baseline -n 2 --seed 1", 0).concat();
    assert!(next.ends_with(" fuzz --known 'our list.toml' --time 10m"), "{next}");
}

#[test]
fn an_abort_becomes_a_failure_file() {
    check("abort", "signal");
}

#[test]
fn an_exit_becomes_a_failure_file() {
    check("exit", "exit status: 7");
    check("clean-exit", "exit status: 0");
}

#[test]
fn a_hang_becomes_a_failure_file() {
    check("hang", "no end after");
}

#[cfg(target_os = "linux")]
#[test]
fn a_memory_blow_up_becomes_a_failure_file() {
    check("memory", "megabytes of memory");
}

#[cfg(unix)]
#[test]
fn what_no_handler_survives_becomes_a_failure_file() {
    for bug in ["stack", "huge-allocation", "double-panic"] {
        check(bug, "signal: 6");
    }
    check("killed", "signal: 9");
}

#[cfg(target_os = "linux")]
#[test]
fn memory_taken_at_once_becomes_a_failure_file() {
    check("fast-memory", "megabytes of memory");
}

/// The same death is counted and not saved again, and the campaign uses its whole time. The runs of dead workers count.
#[test]
fn a_campaign_survives_any_number_of_deaths() {
    let here = directory();
    let fuzz = "fuzz baseline --system dying --bug abort --seed 1 --output-dir found --format json";
    let value = json(&mut dying(here.path(), &format!("{fuzz} --runs 1500")), 1);
    let deaths = value["deaths"].as_array().expect("a list");
    assert_eq!(deaths.len(), 1, "{value}");
    assert!(deaths[0]["count"].as_u64() > Some(10), "{value}");
    assert!(value["runs"].as_u64() >= Some(1500), "{value}");
    assert_eq!(kmb_files(&here.path().join("found")).len(), 1);
    let stats = json(&mut dying(here.path(), "stats --data-dir found --format json"), 0);
    assert_eq!(stats["campaigns"][0]["died"], deaths[0]["count"]);
    write_deadly(&here.path().join(FIRST_INPUT));
    let value = json(&mut dying(here.path(), &format!("{fuzz} --runs 50")), 1);
    assert!((50..60).contains(&value["runs"].as_u64().expect("a number")), "{value}");
    let value = json_either_way(&mut dying(here.path(), &format!("{fuzz} --time 2s")));
    assert!(value["seconds"].as_f64() > Some(1.9), "{value}");
}

/// `vopr run` reports the scenario at which the system dies, and goes on with the next one.
#[test]
fn a_death_ends_a_scenario_and_not_the_command() {
    let here = directory();
    let file = here.path().join("again.toml");
    let text =
        String::from_utf8(dying(here.path(), "scenarios --export baseline").assert().get_output().stdout.clone());
    std::fs::write(&file, text.expect("text")).expect("a file");
    let run =
        "run --scenario baseline --scenario-file again.toml --iterations 300 --seed 1 --save-failures --format json";
    for (bug, how) in [("abort", "signal: 6"), ("memory", "megabytes of memory"), ("clean-exit", "exit status: 0")] {
        if cfg!(not(target_os = "linux")) && bug != "clean-exit" {
            continue;
        }
        let value = json(&mut dying(here.path(), &format!("{run} --bug {bug}")), 1);
        let scenarios = value["scenarios"].as_array().expect("a list");
        assert_eq!(scenarios.len(), 2, "{value}");
        for scenario in scenarios {
            assert_eq!(scenario["verdict"], "died", "{value}");
            assert!(scenario["death"]["how"].as_str().is_some_and(|words| words.contains(how)), "{value}");
            let file = scenario["death"]["file"].as_str().expect("a path");
            assert_eq!(json(&mut dying(here.path(), &format!("repro {file} --format json")), 1)["result"], "died");
        }
    }
}

/// What a system prints does not get between the results.
#[cfg(unix)]
#[test]
fn the_output_of_the_system_is_no_result() {
    let here = directory();
    for command in ["run --scenario baseline --iterations 50", "fuzz baseline --runs 100"] {
        let command = format!("{command} --seed 1 --bug chatty --format json");
        let output = dying(here.path(), &command).assert().code(0).get_output().clone();
        serde_json::from_slice::<serde_json::Value>(&output.stdout).expect("one document");
    }
}

/// An input of the corpus at which the system dies kills one worker, and the others leave it out.
#[test]
fn a_deadly_input_in_the_corpus_is_shut_out() {
    let here = directory();
    let system = "--system dying --bug abort --output-dir found --format json";
    write_deadly(&here.path().join("inputs/deadly"));
    let value = json(&mut dying(here.path(), &format!("fuzz baseline {system} --runs 30 --seed 2 --corpus inputs")), 1);
    assert!(value["runs"].as_u64() >= Some(30), "{value}");
}

/// A data directory with one file for each way to die.
#[cfg(unix)]
fn deadly_directory() -> tempfile::TempDir {
    let here = directory();
    std::fs::create_dir(here.path().join("data")).expect("a directory");
    for (bug, _) in ENDS {
        let file = deadly(here.path(), bug);
        std::fs::copy(here.path().join(file), here.path().join(format!("data/{bug}.kmb"))).expect("a copy");
    }
    here
}

/// The text that the dashboard and the terminal interface show for each of them.
#[cfg(unix)]
const ENDS: [(&str, &str); 4] = [
    ("abort", "signal: 6"),
    ("exit", "exit status: 7"),
    ("hang", "no end after 10 s"),
    ("memory", "megabytes of memory"),
];
/// The time limit of a page. A case that hangs is ended after ten seconds; the rest is for a busy machine.
#[cfg(unix)]
const BOUND: Duration = Duration::from_mins(1);

#[cfg(all(unix, feature = "dashboard"))]
#[test]
fn no_failure_kills_the_dashboard_and_its_page_reports_how_it_ended() {
    let here = deadly_directory();
    let dashboard = Dashboard::by(&program(), &here.path().join("data"));
    for (bug, how) in ENDS.into_iter().filter(|(bug, _)| cfg!(target_os = "linux") || *bug != "memory") {
        let bytes = std::fs::read(here.path().join(format!("data/{bug}.kmb"))).expect("a file");
        let name = engine::stored::kmb::Failure::decode(&bytes).expect("a failure").name();
        let began = Instant::now();
        let page = dashboard.page(&format!("/failures/{name}"));
        assert!(began.elapsed() < BOUND, "{bug}: {:?}", began.elapsed());
        let said = page.split("It could not be run again here: ").nth(1).unwrap_or_else(|| panic!("{bug}: {page}"));
        assert!(said.split('<').next().is_some_and(|said| said.contains(how)), "{bug}: {said}");
        // The result is cached now.
        let began = Instant::now();
        dashboard.page(&format!("/failures/{name}"));
        assert!(began.elapsed() < Duration::from_secs(5), "{bug}: {:?}", began.elapsed());
        for path in ["/", "/failures", "/coverage", "/invariants", "/scenarios"] {
            dashboard.page(path);
        }
    }
}

#[cfg(unix)]
#[test]
fn no_failure_kills_the_terminal_interface_and_it_reports_how_it_ended() {
    let here = deadly_directory();
    let terminal = Terminal::of(&program(), here.path(), "--data-dir data", 30, 120);
    terminal.press("3");
    terminal.wait_for("memory.kmb");
    // They have one cause, whose line comes first.
    for (bug, how) in ENDS {
        terminal.press("j");
        if cfg!(target_os = "linux") || bug != "memory" {
            terminal.press("\r");
            let began = Instant::now();
            terminal.wait_for(how);
            assert!(began.elapsed() < BOUND, "{bug}: {:?}", began.elapsed());
            terminal.wait_for(&format!("{bug}.kmb: "));
        }
    }
    // The interface responds while a run hangs, and the run can be cancelled.
    terminal.press("k\r");
    terminal.press("?");
    terminal.wait_for("this help");
    terminal.press("?\u{1b}1");
    terminal.wait_for("The next campaign");
    terminal.press("q");
    terminal.ended_with(0);
}

/// A campaign that finds a violation, and the file that it announced first.
#[cfg(target_os = "linux")]
struct Announced {
    child: Child,
    /// The remaining lines of its output.
    lines: Box<dyn Iterator<Item = String>>,
    file: String,
}

#[cfg(target_os = "linux")]
fn announced(here: &Path, jobs: &str) -> Announced {
    let Failing { bug, scenario, .. } = failing();
    let mut child = Command::new(env!("CARGO_BIN_EXE_vopr"))
        .current_dir(here)
        .args(["fuzz", scenario, "--bug", bug, "--jobs", jobs, "--seed", "3", "--output-dir", "found"])
        .args(["--format", "json"])
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("it starts");
    let mut lines = BufReader::new(child.stderr.take().expect("a pipe")).lines().map_while(Result::ok);
    let line = lines.find(|line| line.starts_with("found ")).expect("it finds something");
    let file = line.rsplit("repro ").next().expect("a path").to_string();
    Announced { child, lines: Box::new(lines), file }
}

/// An announced finding is completely on the disk, even if the campaign is killed at that moment. No worker survives.
#[cfg(target_os = "linux")]
#[test]
fn a_killed_campaign_loses_nothing_that_it_announced() {
    let here = failing().directory();
    let Announced { mut child, file, .. } = announced(here.path(), "2");
    let workers = children(child.id());
    assert!(!workers.is_empty(), "there are workers");
    child.kill().expect("kill -9");
    child.wait().expect("an end");
    let repro = json(&mut vopr(here.path(), &format!("repro {file} --format json")), 1);
    assert_eq!(repro["result"], "same_violation_same_digest");
    let is_alive =
        |worker: &u32| Path::new(&format!("/proc/{worker}/cwd")).read_link().is_ok_and(|at| at == here.path());
    for _ in 0..100 {
        if !workers.iter().any(is_alive) {
            return;
        }
        std::thread::sleep(std::time::Duration::from_millis(100));
    }
    panic!("a worker lives on: {workers:?}");
}

/// A killed worker is replaced. What it had announced is kept, its runs count, and its death is reported.
#[cfg(target_os = "linux")]
#[test]
fn a_killed_worker_is_replaced_and_what_it_announced_is_kept() {
    let here = failing().directory();
    let Announced { child, mut lines, file } = announced(here.path(), "1");
    let first = children(child.id());
    assert_eq!(first.len(), 1);
    signal("-KILL", first[0]);
    lines.find(|line| line.contains("a worker died with signal: 9")).expect("it is told");
    let second = (0..100).find_map(|_| {
        std::thread::sleep(std::time::Duration::from_millis(100));
        children(child.id()).into_iter().find(|worker| *worker != first[0])
    });
    assert!(second.is_some(), "another takes its place");
    signal("-INT", child.id());
    let output = child.wait_with_output().expect("an end");
    let value: serde_json::Value = serde_json::from_slice(&output.stdout).expect("one JSON document");
    assert_eq!(output.status.code(), Some(1), "{value}");
    assert_eq!(value["deaths"].as_array().map(Vec::len), Some(1), "{value}");
    let findings = value["findings"].as_array().expect("a list");
    assert!(findings.iter().any(|finding| finding["file"] == file.as_str()), "{file}: {value}");
    let repro = json(&mut vopr(here.path(), &format!("repro {file} --format json")), 1);
    assert_eq!(repro["result"], "same_violation_same_digest");
}

#[cfg(target_os = "linux")]
pub fn signal(name: &str, process: u32) {
    let status = Command::new("kill").args([name, &process.to_string()]).status();
    assert!(status.expect("kill runs").success(), "{name} {process}");
}

#[cfg(target_os = "linux")]
pub fn children(parent: u32) -> Vec<u32> {
    let processes = Path::new("/proc").read_dir().expect("a folder").map_while(Result::ok);
    let numbers = processes.filter_map(|entry| entry.file_name().to_str()?.parse().ok());
    let parent_of = |process: &u32| {
        let stat = std::fs::read_to_string(format!("/proc/{process}/stat")).unwrap_or_default();
        // After the name in parentheses, which may contain any characters, follow the state and the parent.
        stat.rsplit(')').next().and_then(|rest| rest.split_whitespace().nth(1)?.parse::<u32>().ok())
    };
    numbers.filter(|process| parent_of(process) == Some(parent)).collect()
}

/// Runs bash with a limit on the size of files in kilobytes. The signal for exceeding it is ignored, so writes fail as
/// they do on a full disk.
#[cfg(unix)]
fn on_a_disk_of(kilobytes: u32, here: &Path, arguments: &[&str]) -> (Option<i32>, String) {
    let script = format!("trap '' XFSZ; ulimit -f {kilobytes}; exec \"$@\"");
    let mut command = Command::new("bash");
    command.args(["-c", &script, "bash", env!("CARGO_BIN_EXE_vopr")]).args(arguments).current_dir(here);
    let output = command.output().expect("bash runs");
    (output.status.code(), String::from_utf8(output.stderr).expect("text"))
}

#[cfg(unix)]
#[test]
fn a_full_disk_is_an_error_before_the_campaign_begins() {
    let here = directory();
    let (code, told) = on_a_disk_of(0, here.path(), &["fuzz", "combined", "--runs", "10"]);
    assert_eq!(code, Some(3), "{told}");
    assert!(told.starts_with("error: cannot write to the directory") && told.lines().count() == 1, "{told}");
}

/// On a disk without room for a finding, the campaign ends with an error and announces nothing that it could not write.
#[cfg(unix)]
#[test]
fn a_disk_that_fills_up_ends_a_campaign_with_an_error() {
    let here = failing().directory();
    let Failing { bug, scenario, .. } = failing();
    let fuzz = ["fuzz", scenario, "--bug", bug, "--runs", "4000", "--seed", "3", "--output-dir", "found"];
    let (code, told) = on_a_disk_of(1, here.path(), &fuzz);
    // The violation outranks the error.
    assert_eq!(code, Some(1), "{told}");
    assert!(told.contains("error: found `"), "{told}");
    assert!(told.contains("cannot write to found") && told.contains("make room"), "{told}");
    assert!(!told.lines().any(|line| line.starts_with("found ")), "{told}");
    assert!(kmb_files(&here.path().join("found")).is_empty());
}

/// If inputs cannot be kept, the search continues with a warning.
#[test]
fn a_corpus_that_becomes_unwritable_is_reported() {
    let here = directory();
    let corpus = here.path().join("inputs");
    let mut child = Command::new(env!("CARGO_BIN_EXE_vopr"))
        .current_dir(&here)
        .args(["fuzz", "baseline", "--stop-at-eof", "--time", "2m", "--seed", "3", "--corpus", "inputs"])
        .stdin(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("it starts");
    while corpus.read_dir().map_or(0, Iterator::count) == 0 {
        std::thread::sleep(std::time::Duration::from_millis(10));
    }
    // Root may write to any folder, so the test replaces the folder with a file.
    std::fs::rename(&corpus, here.path().join("elsewhere")).expect("it moves");
    std::fs::write(&corpus, "a file in its place").expect("it is written");
    let mut told = String::new();
    for line in BufReader::new(child.stderr.take().expect("a pipe")).lines().map_while(Result::ok) {
        // A line of progress after the warning shows that the search goes on.
        if told.contains("no more inputs") {
            child.stdin = None;
        }
        told += &line;
    }
    assert_eq!(child.wait().expect("an end").code(), Some(0), "{told}");
    assert_eq!(told.matches("no more inputs are kept in inputs").count(), 1, "{told}");
}

#[cfg(target_os = "linux")]
#[test]
fn a_corpus_that_cannot_be_written_is_an_error_before_the_campaign_begins() {
    let here = directory();
    let output = vopr(here.path(), "fuzz combined --runs 10 --corpus /proc").assert().code(3).get_output().clone();
    let told = String::from_utf8(output.stderr).expect("text");
    assert!(told.contains("/proc") && told.contains("--corpus") && told.lines().count() == 1, "{told}");
}
