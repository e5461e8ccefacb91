//! What the campaigns of a data directory have tried of their tables of sites and faults.

use std::collections::BTreeSet;

use engine::base::format::printable;
use engine::base::table::Table;
use engine::base::terminal::{count, grouped};
use engine::campaigns::pairs::{Extent, Ledger, PairRow};
use serde_json::{Value, json};

/// Such as "412 of 1,100 faults tried".
pub(crate) fn tried(Extent { tried, all }: Extent) -> String {
    format!("{} of {} faults tried", grouped(tried as u64), grouped(all as u64))
}

/// A line about a target's table; empty if it has none.
pub(crate) fn line(target: &str, ledger: &Ledger) -> String {
    if ledger.rows().is_empty() {
        return String::new();
    }
    let sites: BTreeSet<_> = ledger.rows().keys().map(|row| row.site).collect();
    let sites = count(sites.len(), "injection point", "injection points");
    format!("{}: {}, at {sites}\n", printable(target), tried(ledger.extent()))
}

/// The log line that a row follows; empty if there is none.
pub(crate) fn context(row: &PairRow) -> String {
    let line = row.line.map_or_default(|line| line.to_string());
    line.strip_prefix("after the line ").unwrap_or(&line).to_string()
}

/// Whether a log line tells some rows apart.
pub(crate) fn has_lines(ledger: &Ledger) -> bool {
    ledger.rows().keys().any(|row| row.line.is_some())
}

/// The headers of the columns that name a row.
pub(crate) fn headers<'a>(ledger: &Ledger) -> impl Iterator<Item = &'a str> + use<'a> {
    ["injection point", "node"].into_iter().chain(has_lines(ledger).then_some("just after the line"))
}

/// The rows of a table, each with the number of its faults that were tried.
pub(crate) fn table(ledger: &Ledger) -> String {
    let has_lines = has_lines(ledger);
    let mut table = Table::new(headers(ledger).chain(["faults tried"]));
    for (row, tries) in ledger.sorted() {
        let tried = format!("{} of {}", tries.values().filter(|tries| **tries > 0).count(), tries.len());
        let line = has_lines.then(|| context(row));
        table.add_row([row.site.to_string(), row.role.to_string()].into_iter().chain(line).chain([tried]));
    }
    format!("{table}\n")
}

/// A table as JSON.
pub(crate) fn json(target: &str, ledger: &Ledger) -> Value {
    let row =
        |(row, tries): (&PairRow, _)| json!({ "site": row.site, "role": row.role, "line": row.line, "tries": tries });
    let Extent { tried, all } = ledger.extent();
    json!({ "target": target, "tried": tried, "all": all, "sites": ledger.sorted().into_iter().map(row).collect::<Vec<_>>() })
}
