//! Failures of applications are told in their own words: roles, log lines and payloads, and one cause for one bug.

use std::fs;
use std::path::Path;

use engine::cases::cause::Cause;
use engine::stored::kmb::Failure;
use tempfile::TempDir;

use super::servers_faults::scenario;
use crate::support::{directory, fix_runs, kmb_files, vopr};

/// A worker that repeats its job after any restart, and whose log is never synced.
pub const ROLES: &str = r#"driver = "sleep 9999"
final = "true"
[roles.database]
node = "echo ready; echo 'vopr always 1 the schema is there'; echo 'vopr sometimes 0 a vacuum runs'; sleep 9999"
[roles.worker]
node = """
test -e started && echo 'ERROR: <b>replica 0</b> is back' && echo 'vopr always 0 a job runs once'
touch started; sync; while :; do echo x >> diary; sleep 0.1; done""""#;

const RUN: &str = "run --seed 1 --jobs 1 --save-failures --no-minimize";

pub fn cluster(text: &str) -> TempDir {
    let here = directory();
    fs::write(here.path().join("cluster.toml"), text).expect("a file");
    here
}

/// All that a command prints. It has to exit with this code, and to print these words in this order.
#[track_caller]
pub fn says(here: &Path, command: &str, code: i32, words: &[&str]) -> String {
    let done = vopr(here, &format!("{command} --system cluster.toml")).assert().code(code);
    let text =
        String::from_utf8_lossy(&[&done.get_output().stdout[..], &done.get_output().stderr].concat()).into_owned();
    let mut rest = &*text;
    for word in words {
        rest = rest.split_once(word).unwrap_or_else(|| panic!("`{command}` lacks `{word}`:\n{text}")).1;
    }
    text
}

pub fn failure(here: &Path) -> String {
    kmb_files(&here.join("failures"))[0].display().to_string()
}

#[test]
fn roles_name_the_machines_and_harmless_losses_are_left_out() {
    let folder = cluster(ROLES);
    let here = folder.path();
    says(here, &format!("{RUN} --scenario power_loss -n 3"), 1, &["a job runs once"]);
    let file = failure(here);
    says(here, &format!("repro {file} --verbose"), 1, &["worker      | vopr: the power failure"]);
    let steps =
        ["database, worker, driver", "worker logs `ERROR: <b>replica 0</b> is back`", "worker breaks the assertion"];
    assert!(!says(here, &format!("explain {file}"), 0, &steps).contains("diary"));
    says(here, &format!("report {file} --output report"), 0, &[]);
    for name in ["README.md", "timeline.svg", "timeline.html", "events.txt"] {
        let text = fs::read_to_string(here.join("report").join(name)).expect("a file");
        assert!(text.contains("worker") && !text.contains("eplica 1") && !text.contains("<tbody></tbody>"), "{text}");
        assert!(!name.starts_with("timeline") || !text.contains("<b>"), "{text}");
    }
    assert!(here.join("report/logs/worker.log").exists());
}

/// A saved failure in which the driver sends one packet, and `db` fails after a kill that aims at the primary. The clocks
/// run four times as fast as simulated time.
pub fn killed_database() -> TempDir {
    let folder = cluster(
        r#"speed = 4
driver = "bash -c 'echo hello > /dev/udp/db/7000; sleep 9999'"
final = "true"
[roles.db]
node = "test -e a && echo ERROR: again && echo vopr always 0 it starts once; : > a; sleep 9999""#,
    );
    let kill = "name = 'once'\ndescription = 'A kill.'\n\
                [[actions]]\nwhen = { At = '500ms' }\nwhat = { Restart = { target = 'Primary' } }";
    fs::write(folder.path().join("once.toml"), kill).expect("a file");
    says(folder.path(), &format!("{RUN} --scenario-file once.toml -n 1"), 1, &[]);
    folder
}

#[test]
fn no_command_tells_of_servers_in_the_words_of_consensus() {
    let folder = killed_database();
    let (here, file) = (folder.path(), failure(folder.path()));
    let packet = ["sent to db, ", "hello", "received from driver, ", "hello"];
    for (command, code, words) in
        [("show --events", 0, &packet[..]), ("repro -v", 1, &[]), ("bisect", 0, &[]), ("minimize", 0, &[])]
    {
        let text = says(here, &format!("{command} {file}"), code, words);
        for word in ["primary", "replica", "liars", "committed", "Other"] {
            assert!(text.contains("db") && !text.contains(word), "`{command}` has `{word}`:\n{text}");
        }
    }
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn a_program_that_checks_itself_needs_no_client() {
    let program = |sync: &str| {
        let check = "test -s state && echo vopr always 1 the state is whole || echo vopr always 0 the state is whole";
        let write = format!("while :; do echo x > new; {sync} mv new state; sleep 0.2; done");
        cluster(&format!("file_system = 'posix'\ndisk_errors = false\nfiles.state = 'x'\nnode = '{check}; {write}'"))
    };
    let (broken, run) = (program(""), format!("{RUN} --scenario power_loss -n 5"));
    says(broken.path(), &run, 1, &["property: the state is whole"]);
    says(
        broken.path(),
        &format!("explain {}", failure(broken.path())),
        0,
        &[": 1 node\n", "the power failure", "state"],
    );
    says(program("sync new;").path(), &run, 0, &["passed"]);
    says(cluster("node = 'sleep 9999'").path(), &run, 1, &["the file has no `client`"]);
}

#[test]
fn a_command_that_fails_without_faults_comes_with_the_errors_of_the_servers() {
    let here =
        cluster("nodes = 1\nnode = 'echo ERROR: no table; seq 50; sleep 9999'\ndriver = 'sleep 9999'\nfinal = 'false'");
    says(here.path(), &format!("{RUN} --scenario kill -n 1"), 2, &["node 0 printed:", "| ERROR: no table"]);
}

/// A node that does this when it is restarted, and then exits.
fn exiting(last_words: &str) -> TempDir {
    cluster(&format!(
        "node = \"echo vopr always 1 it starts; test -e a && {{ {last_words}; exit 1; }}; : > a; sleep 9999\""
    ))
}

#[test]
fn a_story_says_where_it_leaves_lines_out() {
    let folder = exiting("echo Error: early; seq 100");
    let here = folder.path();
    says(here, &format!("{RUN} --scenario kill -n 2"), 1, &[]);
    let story = says(here, &format!("explain {} --output story.md", failure(here)), 0, &["`Error: early`", "`100`"]);
    let (mut next, mut gaps) = (1, Vec::new());
    for line in story.lines().skip_while(|line| !line.contains("logs `Error")).skip(1) {
        if let Some(gap) = line.trim().strip_prefix("\u{2026} ") {
            next += gap.trim_end_matches(" left out").parse::<u32>().expect("a number");
            gaps.push(gap);
        } else if line.contains(" logs ") {
            assert!(line.ends_with(&format!("logs `{next}`.")), "{story}");
            next += 1;
        }
    }
    assert!(fs::read_to_string(here.join("story.md")).expect("a file").contains(gaps[0]));
}

#[test]
fn a_story_shows_when_a_lasting_symptom_began_and_ends_with_its_values() {
    let others = "for it in g h i j k l m n o p q r s t u v w x y z; do echo at $it; done";
    let folder = exiting(&format!("{others}; seq -f 'no slot %g' 30; {others}; echo no slot 31"));
    let here = folder.path();
    says(here, &format!("{RUN} --scenario kill -n 2"), 1, &[]);
    let parts = ["`no slot 1` (31 such lines in all)", "no_panic: a node ended with exit code 1"];
    says(here, &format!("explain {}", failure(here)), 0, &parts);
}

#[test]
fn the_damaged_file_that_a_server_reads_last_stands_out() {
    let start = "echo vopr always 1 it starts; if test -e made; then read word < d.txt || exit 1; sleep 9999; fi";
    let work = ": > made; for it in a b c d e f; do : > $it.txt; done; sync; for it in *.txt; do echo x > $it; done";
    let folder = cluster(&format!("node = '{start}; {work}; sleep 9999'"));
    let here = folder.path();
    says(here, &format!("{RUN} --scenario power_loss -n 8"), 1, &[]);
    let story = says(here, &format!("explain {}", failure(here)), 0, &[]);
    let marked: Vec<_> = story.lines().filter(|line| line.contains('\u{25C0}')).collect();
    assert!(matches!(marked[..], [line] if line.contains("d.txt") && line.contains("reads this file last")), "{story}");
}

#[test]
fn one_bug_has_one_cause_whichever_ids_it_names() {
    let here = exiting("echo Error: lost '['$(od -An -tx8 -N8 /dev/urandom | tr -d ' ')]");
    fix_runs(here.path(), "kill", 8);
    says(
        here.path(),
        "fuzz kill --seed 1 --jobs 1 --runs 8 --no-minimize",
        1,
        &["1 kind of violation", "exit code #: Error: lost [#]"],
    );
}

#[test]
fn the_former_name_of_an_exit_still_matches() {
    for (last_words, today, former) in [
        ("echo 12:00 ERROR: no id; echo ERROR: exit code 1", "; diagnosis: ERROR: no id", ""),
        ("echo Error: lost 3fa9c1b2", ": Error: lost #", ": Error: lost #fa#c#b#"),
    ] {
        let (folder, run) = (exiting(last_words), format!("{RUN} --scenario kill -n 2"));
        let (here, former) =
            (folder.path(), Cause::new("no_panic", &format!("a node ended with exit code #{former}"), None));
        says(here, &run, 1, &[&format!("a node ended with exit code #{today}")]);
        let file = failure(here);
        for (rule, code) in [(former.to_string(), 0), (former.id(), 0), (format!("{former} or so"), 1)] {
            fs::write(here.join("known.toml"), format!("[[known]]\nrule = '{rule}'\nreason = 'old'")).expect("a file");
            says(here, &format!("repro {file} --known known.toml"), code, &[]);
        }
        let ignoring = vopr(here, &format!("{run} --system cluster.toml --ignore")).arg(former.to_string()).assert();
        ignoring.stdout(predicates::str::contains("ignored: no_panic"));
        let mut stored = Failure::read_stored(Path::new(&file)).expect("a failure");
        stored.expected.as_mut().expect("a violation").rule = former.rule;
        fs::write(&file, stored.encode().expect("its bytes")).expect("a file");
        says(here, &format!("repro {file}"), 1, &["reproduced: the same violation"]);
    }
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn the_story_of_a_retry_has_both_requests_and_the_fix_passes() {
    let folder = directory();
    vopr(folder.path(), "new shop --kind service").assert().success();
    let here = &folder.path().join("shop");
    // The database has booked the payment, and its answer comes too late.
    let booked = "Site = { name = 'after the sync of `shop.db`' }";
    scenario(here, &[(booked, "Pause = { target = 'Subject', duration = '1200ms' }")]);
    says(here, &format!("{RUN} --scenario-file mine.toml -n 1"), 1, &["pay-# was booked N times"]);
    let (file, insert) = (failure(here), "api \u{2192} db (port 5000): `[\"INSERT INTO payments");
    says(here, &format!("explain {file}"), 0, &["test \u{2192} api (port 8000): `POST /payments/pay-", insert, insert]);
    says(here, &format!("timeline {file} --output run.html"), 0, &[]);
    let page = fs::read_to_string(here.join("run.html")).expect("a page");
    assert!(
        page.contains("port 8000: POST /payments/")
            && page.contains("data-kind=\"port 5000\"")
            && !page.contains("Other")
    );
    let fixed = fs::read_to_string(here.join("cluster.toml"))
        .expect("a file")
        .replace("{db.address}", "{db.address} --idempotent");
    fs::write(here.join("cluster.toml"), fixed).expect("a file");
    says(here, &format!("repro {file} --other-seeds 3"), 0, &["fixed"]);
}

#[test]
fn an_error_of_the_set_up_names_the_role() {
    let here = cluster("test = 'sleep 1'\nroles.db.node = 'false'");
    says(here.path(), &format!("{RUN} --scenario baseline -n 1"), 2, &["db does not start"]);
}
