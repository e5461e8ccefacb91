//! The operations of clients, recorded for vopr's checkers.

use std::sync::atomic::{AtomicU64, Ordering};

use serde::Serialize;

use crate::job::tell;
use crate::reports::json;

/// A client of the [history](crate::Cluster::history), with one operation at a time.
#[derive(Debug)]
pub struct Session(u64);

/// An operation that has begun. If it is dropped, as after a timeout, its outcome is unknown: it may still take effect.
#[derive(Debug)]
#[must_use = "an operation that is dropped has an unknown outcome"]
pub struct Operation<'a> {
    session: &'a mut Session,
    /// The fields that all its entries have.
    fields: String,
    value: String,
    kind: &'static str,
}

impl Session {
    pub(crate) fn new() -> Session {
        static SESSIONS: AtomicU64 = AtomicU64::new(0);
        Session(SESSIONS.fetch_add(1, Ordering::Relaxed))
    }

    /// Records that an operation begins, such as `invoke("write", 5)` or `invoke("read", ())`.
    pub fn invoke(&mut self, operation: &str, value: impl Serialize) -> Operation<'_> {
        self.begin(format!(r#""f":{}"#, json(&operation)), &value)
    }

    /// The same for one of several registers, sets, counters or locks.
    pub fn invoke_on(&mut self, key: impl Serialize, operation: &str, value: impl Serialize) -> Operation<'_> {
        self.begin(format!(r#""f":{},"key":{}"#, json(&operation), json(&key)), &value)
    }

    fn begin(&mut self, fields: String, value: &impl Serialize) -> Operation<'_> {
        let operation = Operation { session: self, fields, value: json(value), kind: "info" };
        operation.record("invoke");
        operation
    }
}

impl Operation<'_> {
    /// It has taken effect.
    pub fn ok(mut self) {
        self.kind = "ok";
    }

    /// It has succeeded with this result, such as the value of a read.
    pub fn returned(mut self, value: impl Serialize) {
        (self.kind, self.value) = ("ok", json(&value));
    }

    /// It has certainly had no effect.
    pub fn failed(mut self) {
        self.kind = "fail";
    }

    fn record(&self, kind: &str) {
        let Operation { session: Session(process), fields, value, .. } = self;
        tell(&format!(r#"history {{"process":{process},"type":"{kind}",{fields},"value":{value}}}"#));
    }
}

impl Drop for Operation<'_> {
    fn drop(&mut self) {
        self.record(self.kind);
        // An operation with an unknown outcome never ends, so the next one needs another client.
        if self.kind == "info" {
            *self.session = Session::new();
        }
    }
}
