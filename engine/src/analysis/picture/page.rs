//! The picture as a part of a page. It needs no script, and the styles [`svg::STYLE`] and [`svg::STYLE_DARK`].

use maud::{Html, html};

use super::layout::Layout;
use super::words::{SENTENCE_MAX, shortened};
use super::{Picture, svg};

/// The maximum number of calls in the table.
const TABLE_MAX: usize = 2_100;

/// The verdict in words.
pub fn heading(picture: &Picture) -> Html {
    let heading = &picture.heading;
    html! {
        h1.violation[heading.is_violation] { (shortened(&heading.title, SENTENCE_MAX)) }
        dl {
            @for (name, sentence) in &heading.facts { dt { (name) } dd { (shortened(sentence, SENTENCE_MAX)) } }
            dt { "history" } dd { (shortened(&heading.about, SENTENCE_MAX)) }
        }
    }
}

/// The witness with its neighbourhood. The reader can unfold more of the history. `id` is unique in the page.
pub fn figure(picture: &Picture, id: &str) -> Html {
    let (near, wide) = (svg::near(picture), Layout::new(picture, svg::WIDE));
    let drawing = svg::embedded(picture, &near, id, true);
    let listed = &picture.calls[picture.calls.len().saturating_sub(TABLE_MAX)..];
    html! {
        // A picture that is much wider than a window scrolls, so that its labels stay readable.
        figure.history-figure.fitted[drawing.width <= 1_500] tabindex="0" { (drawing.markup) }
        @if wide.bars.len() > near.bars.len() {
            details {
                summary { "A wider picture, with " (wide.bars.len()) " operations" }
                figure.history-figure tabindex="0" { (svg::embedded(picture, &wide, &format!("{id}-wide"), false).markup) }
            }
        }
        @if !listed.is_empty() { details {
            summary {
                "A table of " (listed.len()) @if listed.len() < picture.total { " of the " (picture.total) }
                @if picture.total == 1 { " operation" } @else { " operations" }
            }
            div.history-calls tabindex="0" role="region" aria-label="Operations" { table {
                thead { tr { th { "#" } th { "who" } th { "operation" } th { "outcome" } th { "when" } } }
                tbody {
                    @for call in listed {
                        tr {
                            td { (call.index) } td { (picture.caller(call)) } td { (shortened(&call.words, 200)) }
                            td { (call.outcome) } td { (picture.place(call)) }
                        }
                    }
                }
            } }
        } }
    }
}
