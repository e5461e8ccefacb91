//! Registers, or the elements of a set, as the rows of a table, through Kimberlite's SQL.

use kimberlite_client::{Client, ClientError, QueryParam, QueryValue};
use serde_json::{Value, json};

pub fn create(client: &mut Client) -> Result<(), ClientError> {
    client.query("CREATE TABLE registers (id BIGINT NOT NULL, content BIGINT, PRIMARY KEY (id))", &[])?;
    client.query("CREATE INDEX by_content ON registers (content)", &[])?;
    Ok(())
}

/// Anything but one number stands for a number that nobody has written.
fn number(row: &[QueryValue]) -> Value {
    if let [QueryValue::BigInt(value)] = row { (*value).into() } else { u64::MAX.into() }
}

/// An error comes with its code: 11 if nothing was written.
pub fn execute(client: &mut Client, request: &Value) -> Result<Value, (u8, ClientError)> {
    let field = |name: &str| QueryParam::BigInt(request[name].as_i64().unwrap_or(0));
    if request["type"] == "add" {
        let added = client.execute("INSERT INTO registers (id, content) VALUES ($1, $1)", &[field("element")]);
        return added.map(|_| json!({"type": "add_ok"})).map_err(|error| (13, error));
    }
    if request["type"] == "read" && request["key"].is_null() {
        let found = client.query("SELECT id FROM registers WHERE content >= 0", &[]).map_err(|error| (11, error))?;
        return Ok(json!({"type": "read_ok", "value": found.rows.iter().map(|row| number(row)).collect::<Vec<_>>()}));
    }
    if request["type"] == "read" {
        let found = client.query("SELECT content FROM registers WHERE id = $1", &[field("key")]);
        let row = found.map_err(|error| (11, error))?.rows.concat();
        let value = if row.is_empty() { Value::Null } else { number(&row) };
        return Ok(json!({"type": "read_ok", "value": value}));
    }
    let reply = if request["type"] == "write" {
        let written = client.upsert_row("registers", &["id", "content"], &[field("key"), field("value")]);
        written.map(|_| json!({"type": "write_ok"}))
    } else {
        let row = std::env::var("ROW").unwrap_or_else(|_| "id = $2".into());
        let swap = format!("UPDATE registers SET content = $1 WHERE {row} AND content = $3");
        client.execute(&swap, &[field("to"), field("key"), field("from")]).map(|(rows, _)| match rows {
            0 => json!({"type": "error", "code": 22}),
            _ => json!({"type": "cas_ok"}),
        })
    };
    reply.map_err(|error| (13, error))
}
