//! The page that `vopr timeline` saves, opened as a file in a real browser.

use super::browser::Browser;
use super::dashboard::TOO_WIDE;
use crate::support::{directory, vopr};

/// The browser with the page in a window of this width, and the folder of the page.
fn opened(width: u32) -> Option<(Browser, tempfile::TempDir)> {
    let (mut browser, here) = (Browser::start()?, directory());
    let failure = concat!(env!("CARGO_MANIFEST_DIR"), "/../results/examples/view-led-twice.kmb");
    vopr(here.path(), "timeline --output run.html").arg(failure).assert().success();
    browser.look(width, 1_600, "light");
    browser.open(&format!("file://{}", here.path().join("run.html").display()));
    browser.wait_for("document.querySelector('.timeline-figure.answers') !== null");
    browser.value(
        "window.all = (selector) => [...document.querySelectorAll('.timeline-figure > div > svg ' + selector)] \
             .filter((it) => getComputedStyle(it).display !== 'none'); \
         window.box = (it) => it.getBoundingClientRect(); \
         window.plot = box(document.querySelector('.timeline-figure > div > svg')); \
         window.isInside = (it) => box(it).left >= plot.left + 70 && box(it).right <= plot.right; \
         window.drawn = () => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))); true",
    );
    Some((browser, here))
}

#[test]
fn a_click_on_a_lane_shows_only_the_messages_of_its_replica() {
    let Some((mut browser, _here)) = opened(1_280) else { return };
    let count = "all('.message').length";
    let (before, lane) = (browser.value(count), "[plot.left + 30, box(all('.lane')[2]).top + 20]");
    browser.click(lane);
    let after = browser.value(count).as_u64();
    assert!(after > Some(0) && after < before.as_u64(), "{after:?} of {before}");
    assert_eq!(browser.value("all('.message').every((it) => it.dataset.ends.includes('2'))"), true);
    browser.click(lane);
    assert_eq!(browser.value(count), before);
    assert_eq!(browser.complaints(), [""; 0]);
}

#[test]
fn a_message_shows_its_fields_to_a_pointer_beside_its_arrow() {
    let Some((mut browser, _here)) = opened(1_280) else { return };
    browser.value("document.querySelectorAll('input:checked:not([data-kind=Prepare])').forEach((it) => it.click())");
    let (x, y) = browser.position(
        "{ const it = box(all('.message')[0].querySelector('line')); \
         [it.x + it.width / 2 + 4, it.y + it.height / 2] }",
    );
    browser.point_at(x, y);
    let tip =
        browser.value("{ const tip = document.querySelector('.timeline-tip'); tip.hidden ? '' : tip.textContent }");
    for words in ["Prepare from replica", "view: ", "op: ", "commit: "] {
        assert!(tip.as_str().is_some_and(|tip| tip.contains(words)), "{words}: {tip}");
    }
}

#[test]
fn zooming_keeps_the_violation_in_view() {
    let Some((mut browser, _here)) = opened(1_280) else { return };
    browser.click_on("[data-command=violation]");
    for _ in 0..4 {
        browser.click_on("[data-command=in]");
        assert_eq!(browser.value("drawn().then(() => isInside(all('.finding path')[0]))"), true);
    }
}

#[test]
fn faults_and_times_can_be_read_on_a_phone() {
    let Some((mut browser, _here)) = opened(390) else { return };
    assert_eq!(browser.value(TOO_WIDE), false);
    assert_eq!(browser.value("all('text.beside').every(isInside) && all('.flag').every(isInside)"), true);
    let is_clear =
        "all('.axis text').length > 0 && all('.axis text').every((it) => box(it).top >= box(all('.flag')[0]).bottom)";
    assert_eq!(browser.value(is_clear), true);
    let faults = browser.value("all('.fault').length");
    assert_eq!(browser.value("document.querySelectorAll('.timeline-faults:not([hidden]) li').length"), faults);
    assert_eq!(browser.complaints(), [""; 0]);
}
