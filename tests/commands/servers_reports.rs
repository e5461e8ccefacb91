//! What `fuzz`, `stats` and the dashboard say about the findings of servers.

use super::applications::{cluster, failure, says};
use super::servers_faults::scenario;
use crate::support::{stdout, vopr};

const ERROR: &str = "Error: version 17 of the file is corrupted, and so the server is unable to determine its format";

#[test]
fn a_finding_says_first_what_happened_and_names_only_the_faults_that_it_needs() {
    let node = format!("test -e up && echo {ERROR} && exit 1; touch up; sync; echo vopr always 1 up; exec sleep 9999");
    let here = cluster(&format!("node = '{node}'"));
    let pause = ("At = '50ms'", "Pause = { target = { Replica = 0 }, duration = '10ms' }");
    scenario(here.path(), &[pause, ("At = '200ms'", "Restart = { target = { Replica = 0 } }")]);
    let first = format!("\na node ended with exit code 1: {ERROR}\n    needs:     a restart\n    found:     in ");
    let signature = "    signature: no_panic: a node ended with exit code #: Error: version N of";
    let fuzz = "fuzz --scenario-file mine.toml --runs 9 --seed 1 --stop-on-first --no-minimize";
    let report = says(
        here.path(),
        fuzz,
        1,
        &[&first, signature, "    replay:    vopr repro ", "found a failure: a node", ERROR],
    );
    let stats = says(here.path(), "stats", 0, &[&first, signature, "1 campaign: "]);
    assert!(stats.starts_with("1 failure of 1 signature\n") && !stats.contains("Pause"), "{stats}");
    #[cfg(feature = "dashboard")]
    {
        let program = std::path::Path::new(env!("CARGO_BIN_EXE_vopr"));
        let page = crate::interfaces::dashboard::Dashboard::by(program, &here.path().join("failures")).page("/");
        assert!(page.contains("needs a restart") && !page.contains("Pause"), "{page}");
    }
    let file = report.split("replay:    vopr repro ").nth(1).and_then(|rest| rest.split_whitespace().next()).unwrap();
    let heading = format!("no_panic: a node ended with exit code 1: {ERROR}\n");
    says(here.path(), &format!("repro {file}"), 1, &[&heading, signature]);
    says(here.path(), &format!("show {file}"), 0, &[&heading, signature]);
    assert!(!says(here.path(), &format!("timeline {file}"), 0, &[&heading]).contains("code #"));
    let pasted = report.lines().find(|line| line.starts_with(signature)).expect("a signature");
    let mut stopping =
        vopr(here.path(), "fuzz --system cluster.toml --scenario-file mine.toml --runs 50 --no-minimize");
    assert!(!stdout(stopping.args(["--stop-on", pasted]), 1).contains("\n50 runs"));
}

#[test]
fn stats_fits_a_screen_however_many_properties_a_server_has() {
    let here = cluster("node = 'for n in $(seq 60); do echo vopr always 1 rule $n holds; done; exec sleep 9999'");
    says(here.path(), "fuzz --scenario kill --runs 2 --seed 1", 0, &["passed: found no bug in 2 runs of cluster.toml"]);
    let stats = says(here.path(), "stats", 0, &["more; --detailed lists them"]);
    assert!(stats.lines().count() <= 24, "{stats}");
    says(here.path(), "stats --detailed", 0, &["rule 60 holds"]);
}

#[test]
fn a_run_that_fails_after_its_test_does_not_say_that_the_test_passed() {
    let node = "test -e up && exec sleep 9999; touch up; sync; exec /usr/bin/python3 -m http.server 80";
    let here =
        cluster(&format!("nodes = 1\nrecovery = '3s'\nnode = '{node}'\ntest = '/usr/bin/python3 {{here}}/t.py'"));
    let test = "import socket, time\nfor _ in range(40): socket.socket().connect_ex(('n0', 80)); time.sleep(0.1)";
    let first = "import socket; socket.create_connection(('n0', 80)).close()";
    std::fs::write(here.path().join("t.py"), format!("{first}\n{test}")).expect("a file");
    scenario(here.path(), &[("At = '500ms'", "Restart = { target = { Replica = 0 } }")]);
    let report = says(here.path(), "run --scenario-file mine.toml -n 1 --seed 1", 1, &["does not listen again"]);
    assert!(!report.contains("the test passed"), "{report}");
}

#[test]
fn the_last_words_of_a_server_are_no_markup_in_the_summary_or_in_the_report() {
    let node = "test -e up && cat words && exit 1; touch up; sync; echo vopr always 1 up; exec sleep 9999";
    let here = cluster(&format!("node = '{node}'\nfiles.words = \"Error: __init__ ~~a~~ &lt; in no_panic\\n\""));
    scenario(here.path(), &[("At = '200ms'", "Restart = { target = { Replica = 0 } }")]);
    let run = "run --scenario-file mine.toml -n 1 --seed 1 --save-failures --no-minimize --summary-output summary.md";
    says(here.path(), run, 1, &[]);
    says(here.path(), &format!("report {} --output report", failure(here.path())), 0, &[]);
    for file in ["summary.md", "report/README.md"] {
        let text = std::fs::read_to_string(here.path().join(file)).expect("a file");
        assert!(text.contains(r"\_\_init\_\_ \~\~a\~\~ \&lt; in no_panic"), "{text}");
    }
}
