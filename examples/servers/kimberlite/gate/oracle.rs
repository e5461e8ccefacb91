//! `SQLite`, which has the right answer to each statement.

use kimberlite_wire::{QueryResponse, QueryValue, ResponsePayload};
use rusqlite::Connection;
use rusqlite::types::Value;

use crate::grammar::Statement;
use crate::verdict::{Answer, Checked, accepted, check, equal_lists, refused};
use crate::wire::Reply;

/// The protocol sends real numbers as text, so all cells are compared as text.
pub type Rows = Vec<Vec<Option<String>>>;

#[derive(Clone)]
pub struct Table {
    pub columns: Vec<String>,
    pub rows: Rows,
}

pub struct Oracle(Connection);

impl Default for Oracle {
    fn default() -> Oracle {
        let sqlite = Connection::open_in_memory().expect("SQLite starts");
        sqlite.execute_batch("PRAGMA case_sensitive_like = ON; PRAGMA temp_store = MEMORY").expect("SQLite has these");
        Oracle(sqlite)
    }
}

impl Oracle {
    pub fn run(&self, sql: &str) -> Answer<Table> {
        let cell = |value| match value {
            Value::Null | Value::Blob(_) => None,
            Value::Integer(number) => Some(number.to_string()),
            Value::Real(number) => Some(rounded(number.to_string())),
            Value::Text(text) => Some(rounded(text)),
        };
        let run = || {
            let mut prepared = self.0.prepare(sql)?;
            let columns: Vec<String> = prepared.column_names().into_iter().map(Into::into).collect();
            let cells = |row: &rusqlite::Row| (0..columns.len()).map(|column| row.get(column).map(cell)).collect();
            let rows = prepared.query_map([], cells)?.collect::<Result<_, _>>()?;
            Ok(Table { columns, rows })
        };
        run().map_err(|error: rusqlite::Error| error.to_string())
    }

    /// All cells of a statement that cannot fail.
    pub fn cells(&self, sql: &str) -> Vec<String> {
        self.run(sql).expect("the statement is valid").rows.into_iter().flatten().flatten().collect()
    }
}

/// `SQLite` has no decimals, so its sums differ in the last digits.
fn rounded(text: String) -> String {
    match text.contains('.').then(|| text.parse::<f64>()) {
        Some(Ok(number)) => ((number * 1e9).round() / 1e9 + 0.0).to_string(),
        _ => text,
    }
}

pub fn result(reply: Reply) -> Answer<QueryResponse> {
    match reply? {
        ResponsePayload::Query(result) | ResponsePayload::QueryAt(result) => Ok(result),
        other => Err(format!("{other:?} is no result of a query")),
    }
}

pub fn rows(result: QueryResponse) -> Rows {
    let cell = |value| match value {
        QueryValue::Null => None,
        QueryValue::BigInt(number) | QueryValue::Timestamp(number) => Some(number.to_string()),
        QueryValue::Boolean(truth) => Some(u8::from(truth).to_string()),
        QueryValue::Text(text) => Some(rounded(text)),
    };
    result.rows.into_iter().map(|row| row.into_iter().map(cell).collect()).collect()
}

pub fn compare(rule: &'static str, query: &Statement, seen: Answer<QueryResponse>, expected: Answer<Table>) -> Checked {
    let words = query.to_string();
    let mut expected = match expected {
        Ok(table) => table,
        Err(error) => return refused(rule, &format!("{words} ({error})"), &seen),
    };
    let seen = accepted(rule, &words, seen)?;
    // SQL leaves the name of an expression open.
    let is_named = |(seen, name): (&String, &String)| seen == name || name.contains(['(', ' ']);
    let has_names =
        seen.columns.len() == expected.columns.len() && seen.columns.iter().zip(&expected.columns).all(is_named);
    check(rule, has_names, || format!("{words}: expected the columns {:?}, got {:?}", expected.columns, seen.columns))?;
    let mut seen = rows(seen);
    if !query.is_ordered() {
        seen.sort();
        expected.rows.sort();
    }
    equal_lists(rule, &words, &seen, &expected.rows)
}
