//! Finds a key of the cluster that stands below the header of a table with free names. TOML makes it an entry of that table.

use std::collections::BTreeMap;

use serde::Deserialize;
use toml::{Spanned, Table, Value};

use super::keys::{Keys, line_of};

type Entries = BTreeMap<Spanned<String>, Spanned<Value>>;

#[derive(Default, Deserialize)]
#[serde(default)]
struct Tables {
    environment: Entries,
    files: Entries,
    admin: Entries,
    roles: BTreeMap<String, Tables>,
}

pub(super) fn check(text: &str) -> Result<(), String> {
    // The parser of the keys reports all other mistakes.
    let (Ok(top), Ok(whole)) = (toml::from_str::<Tables>(text), toml::from_str::<Table>(text)) else { return Ok(()) };
    for tables in top.roles.values().chain([&top]) {
        for (table, entries) in
            [("environment", &tables.environment), ("files", &tables.files), ("admin", &tables.admin)]
        {
            for (key, value) in entries {
                let name = key.get_ref();
                let start = key.span().start;
                let entry = text.get(start..value.span().end).unwrap_or_default();
                let is_bare = entry.starts_with(name) && text[..start].trim_end_matches([' ', '\t']).ends_with('\n');
                let is_meant = match table {
                    // `upgrade` has an error of its own.
                    "admin" => name == "upgrade" || entry.contains("{target.") || whole.contains_key(name),
                    "files" => whole.values().any(|value| mentions(value, name)),
                    _ => text.contains(&format!("${name}")) || text.contains(&format!("${{{name}}}")),
                };
                if is_bare && !is_meant && toml::from_str::<Keys>(entry).is_ok() {
                    return Err(format!(
                        "line {}: `{name}` stands below `[{table}]`, so it is an entry of that table; move it above the tables, or write \"{name}\" in quotes to keep it there",
                        line_of(text, start)
                    ));
                }
            }
        }
    }
    Ok(())
}

/// Whether a command or another text names this file.
fn mentions(value: &Value, name: &str) -> bool {
    match value {
        Value::String(text) => {
            text.split(|it: char| !it.is_alphanumeric() && !"_.-".contains(it)).any(|word| word == name)
        }
        Value::Array(values) => values.iter().any(|value| mentions(value, name)),
        Value::Table(table) => table.values().any(|value| mentions(value, name)),
        _ => false,
    }
}
