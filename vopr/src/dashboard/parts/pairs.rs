//! The table of sites and faults of a target.

use std::collections::BTreeSet;

use engine::__private::Ledger;
use engine::base::format::printable;
use maud::{Markup, html};

use crate::dashboard::parts::{charts, frame};
use crate::reports::pairs;

/// A browser takes seconds for a larger table. That of a library has a column for each lie.
const CELLS_MAX: usize = 30_000;

/// The tries of each fault at each site.
pub fn table(target: &str, ledger: &Ledger) -> Markup {
    let faults: BTreeSet<&String> = ledger.rows().values().flat_map(|tries| tries.keys()).collect();
    let columns: Vec<_> = faults.iter().map(|fault| format!("#{}", printable(fault))).collect();
    let headers: Vec<_> = pairs::headers(ledger).chain(columns.iter().map(String::as_str)).collect();
    let (has_lines, rows_max) = (pairs::has_lines(ledger), CELLS_MAX / headers.len());
    let rows = html! {
        @for (row, tries) in ledger.sorted().into_iter().take(rows_max) {
            tr {
                th scope="row" { (row.site.to_string()) }
                td { (row.role.to_string()) }
                @if has_lines { td { (pairs::context(row)) } }
                @for fault in &faults {
                    @match tries.get(*fault) {
                        Some(tries @ 1..) => td.number { strong { (tries) } },
                        Some(_) => td.number { "0" },
                        None => td {},
                    }
                }
            }
        }
    };
    let extent = ledger.extent();
    html! {
        h2 { "Sites and faults of " (printable(target)) }
        (charts::bar(extent.tried, extent.all))
        p {
            strong { (pairs::tried(extent)) } ". A cell counts the runs in which that fault hit at that site, and is empty if the "
            "fault does not fit there."
            @if ledger.rows().len() > rows_max { " Only the first " (rows_max) " rows are shown; `vopr stats --sites` lists all." }
        }
        (frame::table("Sites and faults", &headers, &rows))
    }
}
