//! The dashboard and the terminal interface for a cluster of servers.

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
    let coverage = dashboard.page("/coverage");
    assert!(coverage.contains("a vacuum") && !coverage.contains("the schema"), "{coverage}");

    let Some(mut browser) = Browser::start() else { return };
    let link = page.split('"').find(|part| part.starts_with("/failures/")).expect("a link");
    assert!(dashboard.page(link).contains("worker breaks the property"));
    browser.open(&dashboard.url(link));
    browser.wait_for("document.querySelector('.filter')?.hidden === false");
    let search = "filter.value = 'is BACK'; filter.dispatchEvent(new Event('input')); \
                  [...document.querySelectorAll('.logs tr:not([hidden]) .log')].map((it) => it.textContent).join()";
    assert_eq!(browser.value(search), "ERROR: <b>replica 0</b> is back");
    assert_eq!(browser.complaints(), [""; 0]);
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
