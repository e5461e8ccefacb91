//! The known bugs at which runs have ended.

use std::path::Path;

use maud::{Html, html};

use crate::dashboard::parts::frame;
use crate::reports::known::in_terms;
use engine::base::format;
use engine::base::terminal::count;
use engine::campaigns::data_dir::Data;
use engine::stored::known::KnownBug;
use engine::systems::wording;

/// A sentence that says how many runs did; nothing if none has.
pub fn sentence(data: &Data) -> Html {
    let totals = data.totals();
    html! {
        @if totals.rows.known > 0 {
            p {
                (count(totals.rows.known as usize, "run", "runs")) " ended at "
                a href="/failures#known" { "known bugs" }
                @if !totals.known.is_empty() { ", with " (count(totals.known.len(), "signature", "signatures")) } "."
            }
        }
    }
}

/// The table with its heading, the most frequent first.
pub fn section(data: &Data, directory: &Path) -> Html {
    let totals = data.totals();
    let mut met: Vec<_> = totals.known.iter().collect();
    met.sort_by_key(|(_, runs)| std::cmp::Reverse(**runs));
    let unnamed = met.iter().fold(totals.rows.known, |rest, (_, runs)| rest.saturating_sub(**runs));
    let wording = wording(data.system.as_deref().unwrap_or_default());
    let rows = html! {
        @for (name, runs) in &met {
            @let reason = data.searches().filter_map(|past| past.known_bugs.get(*name)).last();
            // The file is named after a digest of the name.
            @let file = KnownBug { rule: (*name).clone(), step: None, reason: String::new() }.file(directory);
            tr {
                th.text scope="row" { (frame::sentence(reason.map_or("", String::as_str))) }
                td.text { (frame::sentence(&in_terms(name, wording))) }
                (frame::number(**runs))
                @if file.is_file() { td { code { (format::about("explain", &file)) } } }
                @else { td.muted { "no file" } }
            }
        }
    };
    html! {
        @if totals.rows.known > 0 {
            section #known data-filtered {
                h2 { "Known bugs" }
                @if !met.is_empty() {
                    (frame::table("Known bugs", &["reason", "signature", "#runs", "to see one"], &rows))
                }
                @if unnamed > 0 {
                    p {
                        (count(unnamed as usize, "run", "runs")) " of an earlier release ended at known bugs "
                        "that its log does not name. It saved their files in the folder " code { "known" } "."
                    }
                }
            }
        }
    }
}
