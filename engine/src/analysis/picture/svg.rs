//! The picture as SVG. From top to bottom: the verdict, a cycle if there is one, the faults, the clients, the nodes, a legend, and the reasons.

use maud::{Html, html};
use sim::history::Arrow;

use super::layout::{Bar, Layout, Room, Stretch};
pub use super::sheet::Drawing;
use super::sheet::{LINE, MARGIN, Sheet, role_class};
use super::words::{shortened, wrapped};
use super::{Picture, Point, Role, cycle};

/// The styles of the picture, with colours for a light background.
pub const STYLE: &str = include_str!("picture.css");
/// The colours for a dark background, for use under the media query `(prefers-color-scheme: dark)`.
pub const STYLE_DARK: &str = include_str!("dark.css");

/// The width of a picture whose witness fits, and the margins of its plot.
const WIDTH: usize = 1_200;
const LEFT: usize = 84;
const RIGHT: usize = 16;
/// The heights of a client's row, of a bar in it, and of a node's row.
const ROW: usize = 52;
const BAR: usize = 24;
const NODE: usize = 22;
/// The number of characters in a line of text across the picture.
const LINE_LETTERS: usize = 165;
/// With more arrows than this, a label that repeats is written once.
const LABELS_MAX: usize = 3;
/// The maximum number of reasons.
const REASONS_MAX: usize = 40;

/// The room for the witness and its neighbourhood.
pub(super) const NEAR: Room = Room {
    width: WIDTH - LEFT - RIGHT,
    filled: WIDTH - LEFT - RIGHT,
    ten_letters: 73,
    padding: 18,
    step: 12,
    label: 48,
    calls: 30,
    lanes: 6,
    faults: 8,
};
/// The room for a picture that the reader scrolls.
pub(super) const WIDE: Room = Room { width: 40_000, calls: 400, lanes: 24, faults: 100, label: 80, ..NEAR };

/// vopr's own style sheets, of which `dark` applies where the reader prefers dark colours.
pub(crate) fn css(light: &str, dark: &str) -> Html {
    Html::from_already_escaped(format!("{light}@media (prefers-color-scheme: dark) {{{dark}}}"))
}

/// A standalone file.
pub fn file(picture: &Picture) -> String {
    standalone(picture).markup.into_string() + "\n"
}

/// The drawing with its heading and its styles.
pub fn standalone(picture: &Picture) -> Drawing {
    let layout = near(picture);
    let mut sheet = Sheet::new(width(&layout), "history");
    sheet.add(
        0,
        &html! {
            style { (css(STYLE, STYLE_DARK)) }
            rect.paper width="100%" height="100%" {}
        },
    );
    heading(picture, &mut sheet);
    explained(picture, &layout, &mut sheet);
    sheet.finish(picture)
}

/// The layout of the witness and its neighbourhood. The labels shrink until the witness fits; the text has them in full.
pub(super) fn near(picture: &Picture) -> Layout<'_> {
    let mut layouts = [NEAR.label, 32, 20].into_iter().map(|label| Layout::new(picture, Room { label, ..NEAR }));
    layouts
        .find(|layout| layout.width <= NEAR.width)
        .unwrap_or_else(|| Layout::new(picture, Room { label: 12, ..NEAR }))
}

/// The drawing for a page that has the heading and the styles. `id` is unique in the page.
pub(super) fn embedded(picture: &Picture, layout: &Layout<'_>, id: &str, has_reasons: bool) -> Drawing {
    let mut sheet = Sheet::new(width(layout), id);
    if has_reasons {
        explained(picture, layout, &mut sheet);
    } else {
        plot(picture, layout, true, &mut sheet);
    }
    sheet.finish(picture)
}

fn width(layout: &Layout<'_>) -> usize {
    WIDTH.max(LEFT + layout.width + RIGHT)
}

fn heading(picture: &Picture, sheet: &mut Sheet) {
    let heading = &picture.heading;
    for line in wrapped(&heading.title, 110) {
        sheet.y += 6;
        sheet.line(MARGIN, if heading.is_violation { "title violation" } else { "title" }, &line);
    }
    sheet.y += 6;
    for (name, sentence) in &heading.facts {
        sheet.add(0, &html! { text.sentence.quiet x=(MARGIN) y=(sheet.y + 14) { (name) } });
        for line in wrapped(sentence, LINE_LETTERS - 10) {
            sheet.line(LEFT, "sentence", &line);
        }
    }
    for line in wrapped(&heading.about, LINE_LETTERS) {
        sheet.line(MARGIN, "quiet", &line);
    }
    sheet.y += 10;
}

fn plot(picture: &Picture, layout: &Layout<'_>, has_arrows: bool, sheet: &mut Sheet) {
    stretches("faults", "trouble", &layout.faults, sheet);
    stretches("notes", "remark", &layout.notes, sheet);
    let (axis, top) = (sheet.y + 14, sheet.y + 20);
    let arrows = picture.witness.iter().flat_map(|witness| &witness.arrows).filter(|_| has_arrows);
    // An arrow within a lane bends below it.
    let is_in_last_row = |index| layout.bar(index).is_some_and(|bar| bar.row + 1 == layout.rows.len());
    let bend = if arrows.clone().any(|it| is_in_last_row(it.from) && is_in_last_row(it.to)) { 28 } else { 0 };
    let nodes_top = top + layout.rows.len() * ROW + bend + if layout.gaps.is_empty() { 4 } else { 20 };
    let bottom = nodes_top + picture.nodes.len() * NODE;
    let mut ticks = layout.ticks(84);
    ticks.dedup_by_key(|(point, _)| picture.tick(*point));
    let mut labels = Vec::new();
    let drawn_arrows: Vec<_> = arrows.map(|one| arrow(one, layout, top, sheet, &mut labels)).collect();
    if labels.len() > LABELS_MAX {
        labels.dedup_by(|one, other| one.2 == other.2);
    }
    let plot = html! {
        text.small x=(MARGIN) y=(axis) { (picture.unit()) }
        @for (row, client) in layout.rows.iter().enumerate() {
            @if row == 0 || layout.rows[row - 1] != *client {
                @let rows = layout.rows.iter().filter(|other| *other == client).count();
                rect.band x="4" y=(top + row * ROW) width=(sheet.width - 8) height=(rows * ROW - 4) rx="4" {}
                text.strong x=(MARGIN) y=(top + row * ROW + 33) { "client " (client) }
            }
        }
        @for (point, x) in ticks {
            path.rule d={ "M" (LEFT + x) " " (top - 3) "V" (bottom) } {}
            text.small.middle x=(LEFT + x) y=(axis) { (picture.tick(point)) }
        }
        @for (number, node) in picture.nodes.iter().enumerate() {
            @let y = nodes_top + number * NODE;
            text.strong x=(MARGIN) y=(y + 13) { (super::shortened(&picture.wording.node(node.node), 10)) }
            @for (from, to, state) in layout.spans(node) {
                rect class=(state.words()) x=(LEFT + from) y=(y) width=(to - from) height=(NODE - 4) {}
                @if to - from > NEAR.letters(state.words()) + 8 {
                    text class=(state.words()) x=(LEFT + from + 6) y=(y + 13) { (state.words()) }
                }
            }
        }
        @if let Some((from, to)) = layout.calm(picture) {
            rect.calm x=(LEFT + from) y=(top) width=(to - from) height=(bottom - top) {}
            @if to - from > 80 { text.calm.middle x=(LEFT + from.midpoint(to)) y=(bottom + 11) { "quiescence" } }
        }
        (gaps(layout, nodes_top - 9))
        @for bar in &layout.bars { (call(picture, bar, top)) }
        @for one in drawn_arrows { (one) }
        @for (x, y, words) in labels { text.because.halo.middle x=(x) y=(y) { (words) } }
        @if let Some(x) = picture.violated_at.map(|at| LEFT + layout.x(Point::after(at))) {
            path.order d={ "M" (x) " " (top) "V" (bottom) } {}
            text.because.halo.last x=(x - 5) y=(top + 13) { "violation" }
        }
    };
    sheet.add(bottom + if layout.calm(picture).is_some() { 18 } else { 8 } - sheet.y, &plot);
    if picture.total > 0 {
        legend(picture, layout, sheet);
    }
}

/// Rows of bars with labels beside them. Each bar is in the highest row that has room.
fn stretches(name: &str, class: &str, stretches: &[Stretch<'_>], sheet: &mut Sheet) {
    let mut rows: Vec<Vec<(usize, usize)>> = Vec::new();
    for stretch in stretches {
        let words = shortened(stretch.words, 90);
        let (from, to) = (LEFT + stretch.from, LEFT + stretch.to.max(stretch.from + 4));
        let width = words.chars().count() * 13 / 2;
        let (x, anchor, taken) = if width + 10 < to - from {
            (from + 6, "", (from, to))
        } else if to + width + 6 < sheet.width {
            (to + 6, "", (from, to + width + 6))
        } else if from > LEFT + width + 6 {
            (from - 6, "last", (from - width - 6, to))
        } else {
            (from + 6, "", (from, sheet.width))
        };
        let is_free = |row: &Vec<(usize, usize)>| row.iter().all(|(from, to)| taken.1 + 8 < *from || to + 8 < taken.0);
        let row = rows.iter().position(is_free).unwrap_or(rows.len());
        rows.resize(rows.len().max(row + 1), Vec::new());
        rows[row].push(taken);
        let y = sheet.y + row * (LINE + 1);
        sheet.add(
            0,
            &html! {
                g class=(class) {
                    title { (shortened(stretch.words, 600)) }
                    rect x=(from) y=(y + 1) width=(to - from) height="16" rx="2" {}
                    text class=(anchor) x=(x) y=(y + 13) { (words) }
                }
            },
        );
    }
    if !rows.is_empty() {
        sheet.add(rows.len() * (LINE + 1) + 2, &html! { text.strong x=(MARGIN) y=(sheet.y + 13) { (name) } });
    }
}

/// The numbers of the calls that are not drawn. Numbers that would touch are added up.
fn gaps(layout: &Layout<'_>, y: usize) -> Html {
    let mut merged: Vec<(usize, usize)> = Vec::new();
    for (x, count) in &layout.gaps {
        match merged.last_mut() {
            Some(last) if last.0 + 56 > *x => last.1 += count,
            _ => merged.push((*x, *count)),
        }
    }
    html! {
        @if !merged.is_empty() { text.small x=(MARGIN) y=(y) { "not drawn" } }
        @for (x, count) in merged { text.small.middle x=(LEFT + x) y=(y) { "+" (count) } }
    }
}

/// The outline of a bar. An operation with an unknown outcome may take effect later, so its bar points to the right.
fn outline(x: usize, y: usize, (width, height): (usize, usize), outcome: &str) -> String {
    match outcome {
        "unknown" => format!("M{x} {y}h{}l8 {half}l-8 {half}H{x}z", width - 8, half = height / 2),
        _ => format!("M{x} {y}h{width}v{height}H{x}z"),
    }
}

fn bar_top(bar: &Bar<'_>, top: usize) -> usize {
    top + bar.row * ROW + 17
}

fn call(picture: &Picture, bar: &Bar<'_>, top: usize) -> Html {
    let (x, y, call) = (LEFT + bar.from, bar_top(bar, top), bar.call);
    let place = [
        call.is_final.then(|| "final read".to_string()),
        call.node.map(|node| format!("at {}", picture.wording.node(node))),
    ];
    let place = place.into_iter().flatten().collect::<Vec<_>>().join(" ");
    html! {
        g.call.(call.outcome).(role_class(bar.role)) {
            title { (picture.sentence(call)) }
            path d=(outline(x, y, (bar.to - bar.from, BAR), call.outcome)) {}
            text x=(x + 7) y=(y + 16) { (bar.label) }
        }
        @if !place.is_empty() && place.len() * 5 < bar.to - bar.from + 8 { text.small x=(x + 1) y=(y - 4) { (place) } }
    }
}

/// An arrow between two bars. Its label goes into `labels`, which are drawn above all arrows.
fn arrow(
    arrow: &Arrow,
    layout: &Layout<'_>,
    top: usize,
    sheet: &Sheet,
    labels: &mut Vec<(usize, usize, String)>,
) -> Html {
    let (Some(from), Some(to)) = (layout.bar(arrow.from), layout.bar(arrow.to)) else { return html! {} };
    let (from_top, to_top) = (bar_top(from, top), bar_top(to, top));
    // Arrows in opposite directions begin and end at different parts of their bars.
    let part = |bar: &Bar<'_>, fifths: usize| LEFT + bar.from + (bar.to - bar.from) * fifths / 5;
    let words = shortened(&arrow.label, 30);
    let half = words.chars().count() * 4;
    let (path, x, mut y) = if from.to + 40 < to.from {
        let (x1, y1, x2, y2) = (LEFT + from.to, from_top + BAR / 2, LEFT + to.from - 1, to_top + BAR / 2);
        let x = x1.midpoint(x2);
        if from.row == to.row
            && layout.bars.iter().any(|bar| bar.row == to.row && bar.from > from.to && bar.to < to.from)
        {
            // It passes under the bars between the two.
            let y = from_top + BAR;
            (format!("M{} {y}C{x1} {low} {x2} {low} {} {y}", x1 - 12, x2 + 12, low = y + 22), x, y + 20)
        } else {
            let y = if from.row == to.row { y1 - 17 } else { y1.midpoint(y2) + 4 };
            (format!("M{x1} {y1}C{x} {y1} {x} {y2} {x2} {y2}"), x, y)
        }
    } else if from.row == to.row {
        let is_forward = from.from < to.from;
        let (x1, x2) = if is_forward { (part(from, 4), part(to, 1)) } else { (part(from, 3), part(to, 2)) };
        let (y, low) = (from_top + BAR, from_top + BAR + if is_forward { 18 } else { 36 });
        (format!("M{x1} {y}C{x1} {low} {x2} {low} {x2} {}", y + 1), x1.midpoint(x2), low + 8)
    } else {
        let is_down = from.row < to.row;
        let (y1, y2) = if is_down { (from_top + BAR, to_top - 1) } else { (from_top, to_top + BAR + 1) };
        let fifths = if is_down { 4 } else { 2 };
        let (x1, x2) = if from.to < to.from {
            (LEFT + from.to - 12, LEFT + to.from + 12)
        } else {
            (part(from, fifths), part(to, fifths))
        };
        let y = y1.midpoint(y2);
        // The arrow is short and steep, so its label is beside it.
        let x = x1.midpoint(x2);
        let x =
            if is_down && x + 2 * half + 24 < sheet.width || x < 2 * half + 24 { x + half + 14 } else { x - half - 14 };
        (format!("M{x1} {y1}C{x1} {y} {x2} {y} {x2} {y2}"), x, y + 4)
    };
    while labels.iter().any(|(other_x, other_y, other)| {
        other_y.abs_diff(y) < 12 && other_x.abs_diff(x) < half + other.chars().count() * 4
    }) {
        y += 12;
    }
    labels.push((x, y, words));
    sheet.arrow(&path)
}

fn legend(picture: &Picture, layout: &Layout<'_>, sheet: &mut Sheet) {
    let entries = [
        ("ok", Role::Culprit, "reveals the violation"),
        ("ok", Role::Witness, "part of the witness"),
        ("ok", Role::Other, "succeeded"),
        ("fail", Role::Other, "failed: had no effect"),
        ("unknown", Role::Other, "unknown: may take effect at any later time"),
    ];
    let mut x = LEFT;
    for (outcome, role, words) in entries {
        let is_meant = |bar: &Bar<'_>| match outcome {
            "ok" => bar.role == role && (role != Role::Other || bar.call.outcome == outcome),
            _ => bar.call.outcome == outcome,
        };
        if layout.bars.iter().any(is_meant) {
            sheet.add(
                0,
                &html! {
                    g.call.(outcome).(role_class(role)) { path d=(outline(x, sheet.y + 4, (22, 12), outcome)) {} }
                    text.small x=(x + 28) y=(sheet.y + 14) { (words) }
                },
            );
            x += 46 + words.len() * 6;
        }
    }
    sheet.y += LINE;
    let order = "A bar lasts from a request to its reply. Events are in order from left to right, and not to scale.";
    sheet.line(LEFT, "small", &format!("{order} {}", layout.extent(picture)));
}

/// The plot with the reasons of the witness. A cycle comes first, and then its arrows are not repeated in the plot.
fn explained(picture: &Picture, layout: &Layout<'_>, sheet: &mut Sheet) {
    let mut reasons = picture.reasons();
    let has_cycle = cycle::draw(picture, &mut reasons, sheet);
    plot(picture, layout, !has_cycle, sheet);
    if !has_cycle {
        // A label may have left out the decisive part of a long call.
        let shortened =
            layout.bars.iter().filter(|bar| bar.role != Role::Other && !bar.label.contains(&bar.call.words));
        reasons.splice(0..0, shortened.map(|bar| picture.sentence(bar.call)));
    }
    if reasons.is_empty() {
        return;
    }
    sheet.y += 10;
    sheet.add(0, &html! { text.sentence.strong x=(MARGIN) y=(sheet.y + 14) { "why" } });
    for line in reasons.iter().take(REASONS_MAX).flat_map(|reason| wrapped(reason, LINE_LETTERS - 10)) {
        sheet.line(LEFT, "sentence", &line);
    }
    if let Some(more @ 1..) = reasons.len().checked_sub(REASONS_MAX) {
        sheet.line(LEFT, "quiet", &format!("{more} more reasons are in the JSON output."));
    }
}
