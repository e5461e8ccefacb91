//! The dashboard and the terminal interface for a cluster of servers.

use std::fs;
use std::path::Path;

use super::browser::Browser;
use super::dashboard::Dashboard;
use super::tui::Terminal;
use crate::commands::applications::{ROLES, cluster, failure, killed_database, says};
use crate::support::{fix_runs, vopr};

const VOPR: &str = env!("CARGO_BIN_EXE_vopr");

#[test]
fn the_dashboard_has_verdicts_and_searches_the_logs() {
    let here = cluster(ROLES);
    fix_runs(here.path(), "power_loss", 4);
    says(here.path(), "fuzz power_loss --seed 1 --jobs 1 --runs 4 --no-minimize", 1, &[]);
    vopr(here.path(), "fuzz --system vsr --runs 20 --seed 1 --no-seeds").assert().success();
    let system = format!("--system={}", here.path().join("cluster.toml").display());
    let dashboard = Dashboard::with(Path::new(VOPR), &here.path().join("failures"), &[&system]);
    let page = dashboard.page("/");
    assert!(!page.contains("exactly_once"), "only the other system has checked that: {page}");
    assert!(page.contains("<option selected>swarm</option>") && !page.contains("combined"), "{page}");
    for (verdict, property) in [("violated", "a job runs once"), ("held", "the schema"), ("never reached", "a vacuum")]
    {
        let row = page.split("<tr>").find(|row| row.contains(property)).expect("a row");
        assert!(row.contains(&format!(">{verdict}<")), "{row}");
    }
    assert!(dashboard.page("/scenarios").contains("power_loss"));
    let scenario = dashboard.text("/scenarios/power_loss");
    assert!(scenario.contains("4 runs") && scenario.contains("no_panic") && !scenario.contains("vsr_"), "{scenario}");
    assert!(!dashboard.text("/scenarios/baseline").contains("vsr_"));
    let coverage = dashboard.page("/coverage");
    assert!(coverage.contains("a vacuum") && !coverage.contains("the schema"), "{coverage}");

    let Some(mut browser) = Browser::start() else { return };
    let link = page.split('"').find(|part| part.starts_with("/failures/")).expect("a link");
    assert!(dashboard.page(link).contains("worker breaks the assertion"));
    browser.open(&dashboard.url(link));
    browser.wait_for("document.querySelector('.filter')?.hidden === false");
    let search = "filter.value = 'is BACK'; filter.dispatchEvent(new Event('input')); \
                  [...document.querySelectorAll('.logs tr:not([hidden]) .log')].map((it) => it.textContent).join()";
    assert_eq!(browser.value(search), "ERROR: <b>replica 0</b> is back");
    assert_eq!(browser.complaints(), [""; 0]);
}

#[test]
fn a_reload_replays_the_servers_as_they_are_now() {
    let here = cluster("node = 'sh {here}/node.sh'\ndriver = 'sleep 9999'\nfinal = 'true'");
    let node = |holds: u8| {
        let script = format!("test -e a && echo vopr always {holds} it starts once; : > a; sync; sleep 9999");
        fs::write(here.path().join("node.sh"), script).expect("a file");
    };
    node(0);
    says(here.path(), "run --scenario kill -n 1 --seed 1", 1, &["it starts once"]);
    let system = format!("--system={}", here.path().join("cluster.toml").display());
    let dashboard = Dashboard::with(Path::new(VOPR), &here.path().join("failures"), &[&system]);
    let list = dashboard.page("/failures");
    let link = list.split('"').find(|part| part.starts_with("/failures/")).expect("a link");
    assert!(dashboard.text(link).contains("reproduced"));
    node(1);
    let page = dashboard.text(link);
    let told = says(here.path(), &format!("repro --other-seeds 4 {}", failure(here.path())), 0, &["fixed: "]);
    assert!(page.contains("Run again here") && page.contains(told.lines().last().expect("a verdict")), "{page}");
    assert!(!page.contains("reproduced"), "{page}");
}

#[test]
fn a_request_is_one_arrow_however_many_packets_it_takes() {
    let here = cluster(
        r#"test = "bash -c 'sleep 1; for n in 1 2 3; do echo insert > /dev/tcp/db/5000; done; sleep 1'"
[roles.db]
node = "/usr/bin/python3 -S {here}/db.py""#,
    );
    let server = "import socket\nserver = socket.create_server(('', 5000))\nwhile True: server.accept()[0].recv(99)";
    fs::write(here.path().join("db.py"), server).expect("a file");
    says(here.path(), "run --scenario baseline -n 1 --seed 1 --save-passed", 0, &[]);
    let file = &crate::support::kmb_files(&here.path().join("failures/passed"))[0];
    says(here.path(), &format!("timeline {} --output run.html", file.display()), 0, &[]);
    let page = fs::read_to_string(here.path().join("run.html")).expect("a page");
    let arrows = page.split("<g class=\"message").skip(1).filter_map(|arrow| arrow.split_once("</title>"));
    assert_eq!(arrows.filter(|(title, _)| title.contains("insert")).count(), 3, "{page}");
}

#[test]
fn the_terminal_interface_offers_the_scenarios_of_the_cluster() {
    let here = cluster(ROLES);
    let terminal = Terminal::of(Path::new(VOPR), here.path(), "--system cluster.toml", 30, 100);
    terminal.wait_for("swarm, a target of");
    terminal.wait_for("power_loss");
    terminal.press("q");
    terminal.ended_with(0);
}

#[test]
fn the_terminal_interface_has_the_logs_and_the_clocks_of_the_machines() {
    let here = killed_database();
    let shown = says(here.path(), &format!("show {}", failure(here.path())), 0, &[]);
    let moment = shown.lines().find_map(|line| Some(line.strip_prefix("    at ")?.split_once(',')?.0)).expect("a time");
    let terminal = Terminal::of(Path::new(VOPR), here.path(), "--system cluster.toml", 30, 130);
    terminal.wait_for("Failures (1)");
    terminal.press("3");
    terminal.wait_for(&format!("at {moment}, event"));
    terminal.press("\r");
    terminal.wait_for("Step 1 of");
    terminal.press("x");
    terminal.wait_for("| ERROR: again");
    terminal.wait_for(&format!("at {moment} "));
    terminal.press("q");
    terminal.ended_with(0);
}
