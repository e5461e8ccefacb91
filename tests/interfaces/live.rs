//! Open pages of the dashboard, in a real browser, while the directory changes.

use std::fs;
use std::io::Write;
use std::path::Path;

use super::browser::Browser;
use super::dashboard::{Dashboard, data_directory, progress};
use crate::support::{directory, failing};

const IS_LIVE: &str = "document.getElementById('connection').textContent === 'live'";

fn log(directory: &Path, line: &str) {
    let mut log = fs::File::options().append(true).open(directory.join("campaign.jsonl")).expect("the log");
    log.write_all(line.as_bytes()).expect("written");
}

fn shows(words: &str) -> String {
    format!("document.body?.innerText.includes({words:?})")
}

#[test]
fn an_update_keeps_the_focus_and_what_is_open() {
    let Some(mut browser) = Browser::start() else { return };
    let here = data_directory();
    let dashboard = Dashboard::of(here.path());
    browser.open(&dashboard.url("/"));
    browser.wait_for(IS_LIVE);
    browser.click_on("details summary");
    browser.click_on(".card td.number");
    assert_eq!(browser.value("(window.focused = document.activeElement).matches('.card .scroll')"), true);
    // A second campaign puts its card before the one with the focus.
    let first = fs::read_to_string(here.path().join("campaign.jsonl")).expect("a log");
    let second = first.lines().next().expect("a line").replace("1795420437", "1795420500");
    log(here.path(), &format!("{}{second}\n", progress(30_000, 54_321)));
    browser.wait_for("focused.textContent.includes('54,321') && document.querySelectorAll('.card').length === 2");
    assert_eq!(browser.value("document.activeElement === focused && document.querySelector('details').open"), true);
    assert_eq!(browser.complaints(), [""; 0]);
}

#[test]
fn stop_goes_away_when_the_campaign_has_ended() {
    let Some(mut browser) = Browser::start() else { return };
    let here = directory();
    let dashboard = Dashboard::of(here.path());
    dashboard.submit("/campaigns/start", "target=baseline&minutes=1");
    browser.open(&dashboard.url("/"));
    assert_eq!(browser.value(&shows("Stop")), true);
    dashboard.submit("/campaigns/stop", "");
    browser.wait_for("document.querySelector('form button').textContent === 'Start'");
}

#[test]
fn coverage_and_failures_need_no_reload_and_a_filter_stays() {
    let Some(mut browser) = Browser::start() else { return };
    let here = data_directory();
    let dashboard = Dashboard::of(here.path());
    browser.open(&dashboard.url("/coverage"));
    log(here.path(), &progress(30_000, 54_321));
    browser.wait_for(&shows("54,321"));
    browser.open(&dashboard.url("/failures"));
    browser.value("filter.value = 'latecomer'; filter.dispatchEvent(new Event('input')); true");
    assert_eq!(browser.value(&shows("Nothing matches.")), true);
    fs::copy(&failing().files[0], here.path().join("latecomer.kmb")).expect("copied");
    browser.wait_for(&format!("{} && {}", shows("latecomer.kmb"), shows("1 found")));
    assert_eq!(browser.value(&shows("failure-1.kmb")), false);
    assert_eq!(browser.complaints(), [""; 0]);
}

#[test]
fn a_lost_connection_shows_wherever_the_reader_is() {
    let Some(mut browser) = Browser::start() else { return };
    let here = data_directory();
    let dashboard = Dashboard::of(here.path());
    browser.look(800, 400, "light");
    browser.open(&dashboard.url("/"));
    browser.wait_for(IS_LIVE);
    browser.value("scrollTo(0, 300); true");
    drop(dashboard);
    browser.wait_for(
        "{ const box = document.querySelector('[role=alert]')?.getBoundingClientRect(); \
         box?.height > 0 && box.top >= 0 && box.bottom < 200 }",
    );
}
