//! The faults that were tried at the sites of a target, by fault and by site.

use std::collections::BTreeMap;

use engine::base::format::printable;
use engine::campaigns::pairs::{Extent, Ledger};
use maud::{Html, html};

use crate::dashboard::parts::{charts, frame};
use crate::reports::pairs;

/// A browser takes seconds for a longer table.
const ROWS_MAX: usize = 2_000;

/// For each fault, the rows that it fits and those at which it was tried.
pub fn by_fault(ledger: &Ledger) -> BTreeMap<&str, Extent> {
    let mut faults = BTreeMap::new();
    for (fault, tries) in ledger.rows().values().flatten() {
        let extent = faults.entry(fault.as_str()).or_insert(Extent { tried: 0, all: 0 });
        extent.tried += usize::from(*tries > 0);
        extent.all += 1;
    }
    faults
}

/// Both tables of a target.
pub fn tables(target: &str, ledger: &Ledger) -> Html {
    let faults = html! {
        @for (fault, Extent { tried, all }) in by_fault(ledger).into_iter().take(ROWS_MAX) {
            tr {
                th.text scope="row" { (frame::sentence(fault)) }
                td { (charts::bar(tried, all)) }
                td.number { (tried) " of " (all) }
            }
        }
    };
    html! {
        h3 { "Faults of " (printable(target)) ": " (pairs::tried(ledger.extent())) }
        p.muted { "An injection point is a place in the work of a node, such as a sync." }
        (frame::table("Faults", &["fault", "", "#points tried"], &faults))
        details { summary { "The same by injection point" } (sites(ledger)) }
    }
}

fn sites(ledger: &Ledger) -> Html {
    let headers: Vec<_> = pairs::headers(ledger).chain(["tried (runs)", "not tried"]).collect();
    let has_lines = pairs::has_lines(ledger);
    let rows = html! {
        @for (row, tries) in ledger.sorted().into_iter().take(ROWS_MAX) {
            @let tried = tries.iter().filter(|(_, runs)| **runs > 0).map(|(fault, runs)| format!("{fault} ({runs})"));
            @let left = tries.iter().filter(|(_, runs)| **runs == 0).map(|(fault, _)| fault.as_str());
            tr {
                th.text scope="row" { (frame::sentence(&row.site.to_string())) }
                td { (row.role.to_string()) }
                @if has_lines { td.text { (frame::sentence(&pairs::context(row))) } }
                td.text { (frame::sentence(&tried.collect::<Vec<_>>().join(", "))) }
                td.text.muted { (frame::sentence(&left.collect::<Vec<_>>().join(", "))) }
            }
        }
    };
    html! {
        @if ledger.rows().len() > ROWS_MAX {
            p { "Only the first " (ROWS_MAX) " rows are shown; " code { "vopr stats --sites" } " lists all." }
        }
        (frame::table("Injection points", &headers, &rows))
    }
}
