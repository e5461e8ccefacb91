//! The cycle of dependencies between transactions: a box for each transaction, and an arrow with its reason to the next one.

use maud::html;

use super::Picture;
use super::sheet::{LINE, MARGIN, Sheet, role_class};
use super::words::{outcome, wrapped};

/// The maximum number of transactions in a drawn cycle. A longer cycle has only its reasons.
const LENGTH_MAX: usize = 24;
/// The left edge and the width of a box, and the number of characters in one of its lines.
const LEFT: usize = 124;
const WIDTH: usize = 720;
const LETTERS: usize = 96;

/// Draws the cycle, if the witness is one. Removes the reasons that it has written beside their arrows.
pub(super) fn draw(picture: &Picture, reasons: &mut Vec<String>, sheet: &mut Sheet) -> bool {
    let Some(witness) = picture.witness.as_ref().filter(|it| it.is_cycle() && it.arrows.len() <= LENGTH_MAX) else {
        return false;
    };
    let calls: Option<Vec<_>> = witness.arrows.iter().map(|arrow| picture.call(arrow.from)).collect();
    let Some(calls) = calls else { return false };
    sheet.line(
        MARGIN,
        "sentence strong",
        "The cycle: each transaction has to come before the next one, so no order fits.",
    );
    sheet.y += 8;
    let (first, x) = (sheet.y, LEFT + 40);
    for (number, (arrow, call)) in (1..).zip(witness.arrows.iter().zip(calls)) {
        let lines = wrapped(&format!("#{} {}{}", call.index, call.words, outcome(call)), LETTERS);
        let (y, height) = (sheet.y, lines.len() * LINE + 10);
        sheet.add(height, &html! {
            g.call.(role_class(picture.role(call))) {
                path d={ "M" (LEFT) " " (y) "h" (WIDTH) "v" (height) "H" (LEFT) "z" } {}
                @for (row, line) in lines.iter().enumerate() { text x=(LEFT + 9) y=(y + 19 + row * LINE) { (line) } }
            }
            text.small x=(LEFT + WIDTH + 10) y=(y + 12) { (picture.caller(call)) }
            text.small x=(LEFT + WIDTH + 10) y=(y + 26) { (picture.place(call)) }
        });
        let top = sheet.y;
        sheet.y += 8;
        sheet.line(x + 14, "because", &super::shortened(&arrow.label, 100));
        if let Some(place) = reasons.iter().position(|reason| names(reason, arrow.from) && names(reason, arrow.to)) {
            for line in wrapped(&reasons.remove(place), 145) {
                sheet.line(x + 14, "sentence", &line);
            }
        }
        sheet.y += 10;
        let path = if number < witness.arrows.len() {
            format!("M{x} {top}V{}", sheet.y - 1)
        } else {
            let (bottom, side) = (sheet.y - 10, LEFT - 40);
            format!(
                "M{x} {top}V{bottom}q0 10 -10 10H{}q-10 0 -10 -10V{}q0 -10 10 -10H{}",
                side + 10,
                first + 24,
                LEFT - 1
            )
        };
        sheet.add(0, &sheet.arrow(&path));
    }
    sheet.y += 18;
    true
}

/// Whether a sentence names the call with this index.
fn names(sentence: &str, index: usize) -> bool {
    let number = |rest: &str| rest.split(|symbol: char| !symbol.is_ascii_digit()).next()?.parse().ok();
    sentence.split('#').skip(1).any(|rest| number(rest) == Some(index))
}
