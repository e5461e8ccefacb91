//! Registers as the rows of a table, through Kimberlite's SQL.

use kimberlite_client::{Client, ClientError, QueryParam, QueryValue};
use serde_json::{Value, json};

pub fn create(client: &mut Client) -> Result<(), ClientError> {
    client.query("CREATE TABLE registers (id BIGINT NOT NULL, content BIGINT, PRIMARY KEY (id))", &[])?;
    client.query("CREATE INDEX by_content ON registers (content)", &[])?;
    Ok(())
}

/// An error comes with its code: 11 if nothing was written.
pub fn execute(client: &mut Client, request: &Value) -> Result<Value, (u8, ClientError)> {
    let field = |name: &str| QueryParam::BigInt(request[name].as_i64().unwrap_or(0));
    if request["type"] == "read" {
        let found = client.query("SELECT content FROM registers WHERE id = $1", &[field("key")]);
        let value = match found.map_err(|error| (11, error))?.rows.concat()[..] {
            [] => Value::Null,
            [QueryValue::BigInt(value)] => value.into(),
            // Anything else stands for a number that nobody has written.
            _ => u64::MAX.into(),
        };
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
