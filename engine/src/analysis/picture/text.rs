//! The picture for terminals. Letters carry all information; colours only repeat it.

use std::fmt::Write;

use anstyle::{AnsiColor, Style};

use super::layout::{Bar, Layout, Room};
use super::words::{SENTENCE_MAX, shortened};
use super::{Condition, Picture, Point, Role};
use crate::base::row::Row;
use crate::base::terminal::{BAD, styled};

/// The width of the column of names at the left.
const GUTTER: usize = 12;
/// The maximum number of listed calls, and of reasons.
const LINES_MAX: usize = 100;

/// The verdict in words.
pub fn heading(picture: &Picture) -> String {
    let heading = &picture.heading;
    let style = if heading.is_violation { BAD } else { Style::new().bold() };
    let mut text = styled(style, shortened(&heading.title, SENTENCE_MAX)) + "\n";
    for (name, sentence) in &heading.facts {
        let _ = writeln!(text, "    {:<9} {}", format!("{name}:"), shortened(sentence, SENTENCE_MAX));
    }
    text + &shortened(&heading.about, SENTENCE_MAX) + "\n"
}

/// The lanes in `width` columns, and the witness in words.
pub fn render(picture: &Picture, width: usize) -> String {
    let room = |label| Room {
        width: width - GUTTER - 1,
        filled: width - GUTTER - 1,
        ten_letters: 10,
        padding: 3,
        step: 1,
        label,
        calls: if label > 24 { 20 } else { 0 },
        lanes: 6,
        faults: 6,
    };
    // The labels shrink until the witness fits. The list below the lanes has them in full.
    let mut layouts = [48, 24, 12, 0].into_iter().map(|label| Layout::new(picture, room(label)));
    let mut text = String::new();
    if let Some(layout) = layouts.find(|layout| layout.width < width - GUTTER) {
        lanes(picture, &layout, width, &mut text);
    } else {
        text.push_str("The lanes need more columns; --output FILE.svg draws them.\n");
    }
    text + &witness(picture)
}

/// The calls of the witness, its cycle and its reasons.
fn witness(picture: &Picture) -> String {
    let mut text = String::new();
    let mut section = |name: &str, lines: Vec<String>| {
        if !lines.is_empty() {
            let _ = writeln!(text, "\n{name}");
        }
        for line in lines.iter().take(LINES_MAX) {
            let _ = writeln!(text, "    {}", shortened(line, SENTENCE_MAX));
        }
        if let Some(more @ 1..) = lines.len().checked_sub(LINES_MAX) {
            let _ = writeln!(text, "    {more} more are in the JSON output");
        }
    };
    section("witness", picture.witnesses().map(|call| picture.sentence(call)).collect());
    if let Some(witness) = picture.witness.as_ref().filter(|witness| witness.is_cycle()) {
        let arrows = witness.arrows.iter().map(|arrow| format!(" --{}--> #{}", arrow.label, arrow.to));
        section("cycle", vec![arrows.fold(format!("#{}", witness.arrows[0].from), |all, arrow| all + &arrow)]);
    }
    section("why", picture.reasons());
    text
}

fn lanes(picture: &Picture, layout: &Layout<'_>, width: usize, text: &mut String) {
    let row = |name: &str| {
        let mut row = Row::new(width);
        row.put(0, name, Style::new());
        row
    };
    for fault in &layout.faults {
        let (from, to, mut line) = (GUTTER + fault.from, GUTTER + fault.to, row("fault"));
        line.fill(from, to + 1, if from < to { '~' } else { '!' }, AnsiColor::Yellow.on_default());
        let words = shortened(fault.words, width - GUTTER - 2);
        let length = words.chars().count();
        let start = match from.checked_sub(length + 1).filter(|start| *start >= GUTTER) {
            _ if to + 2 + length <= width => to + 2,
            Some(before) => before,
            None => (from + 2).min(width - length),
        };
        line.put(start, &words, Style::new());
        line.write(text);
    }
    let mut axis = row(picture.unit());
    let mut ticks = layout.ticks(12);
    ticks.dedup_by_key(|(point, _)| picture.tick(*point));
    for (point, x) in ticks {
        let label = format!("|{}", picture.tick(point));
        if axis.is_free(GUTTER + x, GUTTER + x + label.len()) {
            axis.put(GUTTER + x, &label, Style::new());
        }
    }
    axis.write(text);
    for (number, client) in layout.rows.iter().enumerate() {
        let mut line = row(&format!("client {client}"));
        layout.bars.iter().filter(|bar| bar.row == number).for_each(|bar| call(bar, &mut line));
        line.write(text);
    }
    for node in &picture.nodes {
        let mut line = row(&shortened(&picture.wording.node(node.node), GUTTER - 1));
        for (from, to, state) in layout.spans(node) {
            let letter = match state {
                Condition::Up => '.',
                Condition::Down => 'x',
                Condition::Paused => '"',
            };
            line.fill(GUTTER + from, GUTTER + to, letter, Style::new());
            if to - from > state.words().len() {
                line.put(GUTTER + from, &format!("{} ", state.words()), Style::new());
            }
        }
        line.write(text);
    }
    let mut marks = row("");
    if let Some((from, to)) = layout.calm(picture) {
        marks.fill(GUTTER + from, GUTTER + to, '_', AnsiColor::Green.on_default());
        marks.put(GUTTER + from, "quiescence", AnsiColor::Green.on_default());
    }
    if let Some(x) = picture.violated_at.map(|at| GUTTER + layout.x(Point::after(at))) {
        marks.put(x - "violation ".len(), "violation ^", BAD);
    }
    if !marks.is_blank(0) {
        marks.write(text);
    }
    let witness = if picture.witnesses().next().is_some() { "[#n ===] witness   [#n !!!] reveals it   " } else { "" };
    let _ = writeln!(text, "\n{witness}in order, not to scale\n{}", layout.extent(picture));
}

fn call(bar: &Bar<'_>, line: &mut Row) {
    let (letter, style) = match bar.role {
        Role::Culprit => ('!', BAD),
        Role::Witness => ('=', AnsiColor::Red.on_default()),
        Role::Other => ('-', Style::new()),
    };
    let (from, to) = (GUTTER + bar.from, GUTTER + bar.to);
    line.fill(from, to, letter, style);
    line.put(from, &format!("[{} ", bar.label), style);
    line.put(to, if bar.call.outcome == "unknown" { ">" } else { "]" }, style);
}
