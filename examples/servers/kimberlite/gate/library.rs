//! Runs SQL through the library inside the node, which offers more than the protocol: policies, `WITH` and `RETURNING`.

use kimberlite::{AccessPolicy, Kimberlite, QueryResult, Value};
use kimberlite_types::{TenantId, Timestamp};
use kimberlite_wire::{QueryParam, QueryResponse, QueryValue};
use serde::{Deserialize, Serialize};

#[derive(Serialize, Deserialize)]
pub struct Call {
    pub tenant: u64,
    pub sql: String,
    pub parameters: Vec<QueryParam>,
    pub is_query: bool,
    pub policy: Option<AccessPolicy>,
}

impl Call {
    pub fn run(self, database: &Kimberlite) -> kimberlite::Result<QueryResponse> {
        let (tenant, sql) = (database.tenant(TenantId::new(self.tenant)), &self.sql);
        let values: Vec<_> = self.parameters.into_iter().map(value).collect();
        let result = match (self.is_query, &self.policy) {
            (true, None) => Some(tenant.query(sql, &values)?),
            (true, Some(policy)) => Some(tenant.query_with_policy(sql, &values, policy)?),
            (false, None) => tenant.execute(sql, &values)?.returned().cloned(),
            (false, Some(policy)) => tenant.execute_with_policy(sql, &values, policy)?.returned().cloned(),
        };
        let QueryResult { columns, rows } = result.unwrap_or(QueryResult::empty(Vec::new()));
        Ok(QueryResponse {
            columns: columns.iter().map(ToString::to_string).collect(),
            rows: rows.into_iter().map(|row| row.into_iter().map(cell).collect()).collect(),
        })
    }
}

fn value(parameter: QueryParam) -> Value {
    match parameter {
        QueryParam::Null => Value::Null,
        QueryParam::BigInt(number) => Value::BigInt(number),
        QueryParam::Text(text) => Value::Text(text),
        QueryParam::Boolean(truth) => Value::Boolean(truth),
        QueryParam::Timestamp(time) => Value::Timestamp(Timestamp::from_nanos(time.cast_unsigned())),
    }
}

fn cell(value: Value) -> QueryValue {
    match value {
        Value::Null => QueryValue::Null,
        Value::Text(text) => QueryValue::Text(text),
        Value::Boolean(truth) => QueryValue::Boolean(truth),
        other => QueryValue::Text(other.to_string()),
    }
}
