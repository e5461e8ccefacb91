//! The plot of a benchmark, as SVG: a row for each bug and arm, with a mark at the CPU time of each trial.
//!
//! Bugs are not pooled into one curve, since their trials have different budgets.

use std::collections::BTreeSet;
use std::fmt::Write;

use crate::measure::bench::Trial;
use crate::measure::bench::statistics::{Time, median};
use crate::measure::bench::trial::Arm;

/// The width of the plot area, its margins, and the height of a row, in pixels.
const WIDTH: f64 = 560.0;
const LEFT: f64 = 260.0;
const TOP: f64 = 56.0;
const ROW: f64 = 10.0;
/// The colours of the arms. People with any colour vision can tell them apart.
const COLOURS: [&str; 4] = ["#0072b2", "#d55e00", "#009e73", "#cc79a7"];

/// Draws the plot.
pub fn svg(arms: &[Arm], trials: &[Trial]) -> String {
    let bugs: BTreeSet<&str> = trials.iter().map(|trial| trial.bug.as_str()).collect();
    let power = |seconds: f64| seconds.clamp(1e-3, 1e6).log10();
    let powers = || trials.iter().map(|trial| power(trial.found.seconds).floor() as i32);
    let (first, last) = (powers().min().unwrap_or(0), powers().max().unwrap_or(0) + 1);
    let x = |seconds: f64| LEFT + WIDTH * (power(seconds) - f64::from(first)) / f64::from(last - first);
    let band = ROW * (arms.len() + 1) as f64;
    let bottom = TOP + band * bugs.len() as f64;
    let (width, height) = (LEFT + WIDTH + 32.0, bottom + 28.0);
    let mut svg = format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {width} {height}\" font-family=\"sans-serif\" \
         font-size=\"13\">\n<rect width=\"{width}\" height=\"{height}\" fill=\"white\"/>\n\
         <text x=\"{LEFT}\" y=\"22\">CPU time of each trial (dot: bug found, arrow: not found so far, bar: median)</text>\n"
    );
    for (index, (arm, colour)) in arms.iter().zip(COLOURS).enumerate() {
        let at = LEFT + 80.0 * index as f64;
        let _ = writeln!(svg, r#"<text x="{at}" y="42" fill="{colour}">{}</text>"#, arm.name());
    }
    for seconds in (first..=last).map(|power| 10_f64.powi(power)) {
        let (at, below) = (x(seconds), bottom + 18.0);
        let _ = writeln!(svg, r##"<path d="M{at:.0} {TOP}V{bottom}" stroke="#ddd"/>"##);
        let _ = writeln!(svg, r#"<text x="{at:.0}" y="{below}" text-anchor="middle">{seconds} s</text>"#);
    }
    for (index, bug) in bugs.into_iter().enumerate() {
        let top = TOP + band * index as f64;
        let (end, middle, name) = (LEFT - 8.0, top + band / 2.0 + 4.0, maud::html! { (bug) }.into_string());
        let _ = writeln!(svg, r##"<path d="M{LEFT} {top}h{WIDTH}" stroke="#ddd"/>"##);
        let _ = writeln!(svg, r#"<text x="{end}" y="{middle}" text-anchor="end">{name}</text>"#);
        for (index, (arm, colour)) in arms.iter().zip(COLOURS).enumerate() {
            let own = trials.iter().filter(|trial| trial.bug == bug && trial.arm == *arm);
            let marks = marks(&own.map(Trial::seconds).collect::<Vec<_>>(), x, top + ROW * (index + 1) as f64);
            let _ = writeln!(svg, r#"<g fill="{colour}" fill-opacity=".4" stroke="{colour}">{marks}</g>"#);
        }
    }
    svg + "</svg>\n"
}

/// The marks of one row. The number of trials that found nothing follows them, since their marks often coincide.
fn marks(times: &[Time], x: impl Fn(f64) -> f64, y: f64) -> String {
    let mut marks = String::new();
    for (seconds, found) in times {
        let _ = match x(*seconds) {
            at if *found => write!(marks, r#"<circle cx="{at:.0}" cy="{y}" r="3" stroke="none"/>"#),
            at => write!(marks, r#"<path d="M{at:.0} {y}m0-4 5 4-5 4" fill="none"/>"#),
        };
    }
    if let Some(at) = median(times).map(&x) {
        let _ = write!(marks, r#"<path d="M{at:.0} {y}m0-6v12" stroke-width="2"/>"#);
    }
    if let count @ 1.. = times.iter().filter(|(_, found)| !found).count() {
        let at = times.iter().map(|(seconds, _)| x(*seconds)).fold(0.0, f64::max) + 9.0;
        let style = r#"dy="4" font-size="10" fill-opacity="1" stroke="none""#;
        let _ = write!(marks, r#"<text x="{at:.0}" y="{y}" {style}>{count}</text>"#);
    }
    marks
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_row_shows_finds_their_median_and_how_many_trials_found_nothing() {
        let row = marks(&[(1.0, true), (2.0, true), (3.0, false)], |seconds| seconds * 100.0, 7.0);
        for part in ["cx=\"100\"", "cx=\"200\"", "M200 7m0-6", "M300 7m0-4", ">1</text>"] {
            assert!(row.contains(part), "{part}: {row}");
        }
        assert_eq!(row.matches("<circle").count(), 2);
    }
}
