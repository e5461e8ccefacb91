//! Turns the choices of a step into SQL. `grammar.txt` has the rules, and explains their notation.

use std::collections::BTreeMap;
use std::fmt::{self, Write};
use std::iter::repeat_n;
use std::sync::LazyLock;

use kimberlite::AccessPolicy;
use kimberlite_wire::{QueryParam, RequestPayload};
use serde_json::json;

use crate::library::Call;
use crate::node::SideRequest;
use crate::session::Session;
use crate::step::Step;
use crate::wire;

/// Below this depth, each symbol takes its first alternative.
const DEPTH_MAX: usize = 12;

/// A text, and its hazard.
type Alternative = (&'static str, Option<&'static str>);

static RULES: LazyLock<BTreeMap<&str, Vec<Alternative>>> = LazyLock::new(|| {
    let (mut rules, mut symbol) = (BTreeMap::<_, Vec<_>>::new(), "");
    for mut line in include_str!("grammar.txt").lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
        if !line.starts_with(' ') {
            (symbol, line) = line.split_once(':').expect("a rule begins with its symbol");
        }
        let (texts, hazard) = line.split_once(" # ").map_or((line, None), |(texts, hazard)| (texts, Some(hazard)));
        for text in texts.split(" | ").map(str::trim).filter(|_| !line.is_empty()) {
            let weighted = text.split_once("x ").and_then(|(weight, text)| Some((weight.parse().ok()?, text)));
            let (weight, text) = weighted.unwrap_or((1, text));
            rules.entry(symbol).or_default().extend(repeat_n((text, hazard), weight));
        }
    }
    rules
});

pub fn generate(session: &mut Session, step: &mut Step, symbol: &'static str) -> Vec<Statement> {
    Expansion { session, step, latest: BTreeMap::new() }.symbol(symbol, 0).split(';').map(Statement::new).collect()
}

struct Expansion<'a, 'b> {
    session: &'a mut Session,
    step: &'a mut Step<'b>,
    latest: BTreeMap<&'static str, String>,
}

impl Expansion<'_, '_> {
    fn symbol(&mut self, symbol: &'static str, depth: usize) -> String {
        let number = |text: &str| text.parse::<usize>().expect("the grammar has a number here");
        let text = if let Some(earlier) = symbol.strip_prefix('=') {
            self.latest[earlier].clone()
        } else if let Some((count, text)) = symbol.split_once('*') {
            text.repeat(number(count))
        } else if let Some((first, last)) = symbol.split_once("..") {
            (number(first) + self.step.below(number(last) + 1 - number(first))).to_string()
        } else if symbol == "tenant" {
            self.session.caller.tenant.to_string()
        } else if symbol == "new name" {
            self.session.names += 1;
            format!("x{}", self.session.names)
        } else {
            self.alternative(symbol, depth)
        };
        self.latest.insert(symbol, text.clone());
        text
    }

    fn alternative(&mut self, symbol: &str, depth: usize) -> String {
        let all = RULES.get(symbol).unwrap_or_else(|| panic!("the grammar has no {symbol}"));
        let place = if depth < DEPTH_MAX { self.step.below(all.len()) } else { 0 };
        let mut rest = match all[place] {
            (_, Some(hazard)) if !self.session.hazards.take(hazard) => {
                all[place % all.iter().take_while(|(_, hazard)| hazard.is_none()).count()].0
            }
            (text, _) => text,
        };
        let mut text = String::new();
        while let Some((before, after)) = rest.split_once('{') {
            let (inner, after) = after.split_once('}').expect("braces come in pairs");
            text = text + before + &self.symbol(inner, depth + 1);
            rest = after;
        }
        text + rest
    }
}

#[derive(Clone)]
pub struct Statement {
    pub sql: String,
    pub parameters: Vec<QueryParam>,
    /// The same in the dialect of `SQLite`, and with literals for parameters.
    pub sqlite: String,
    pub may_be_refused: bool,
    pub is_for_library: bool,
}

impl Statement {
    pub fn new(marked: &str) -> Statement {
        let marked = marked.trim();
        let (mut own, mut sqlite) = (String::new(), String::new());
        for part in marked.trim_start_matches(['?', '&']).split(['[', ']']) {
            let (left, right) = part.split_once('~').unwrap_or((part, part));
            own += left;
            sqlite += right;
        }
        let (mut sql, mut parameters) = (String::new(), Vec::new());
        // Half of the statements number their parameters from the right.
        let (count, is_reversed) = (own.matches('`').count() / 2, marked.len() % 2 == 1);
        for (place, part) in own.replace("\\0", "\0").split('`').enumerate() {
            if place % 2 == 0 {
                sql += part;
            } else {
                let (at, number) = if is_reversed { (0, count - place / 2) } else { (place / 2, place / 2 + 1) };
                parameters.insert(at, parameter(part));
                write!(sql, "${number}").expect("a string has room");
            }
        }
        let sqlite = sqlite.replace("`@", "").replace('`', "").replace("\\0", "' || char(0) || '");
        let (may_be_refused, is_for_library) = (marked.starts_with('?'), marked.starts_with('&'));
        Statement { sql, parameters, sqlite, may_be_refused, is_for_library }
    }

    pub fn is_query(&self) -> bool {
        ["SELECT", "WITH", "SHOW"].iter().any(|word| self.sql.starts_with(word))
    }

    /// An `ORDER BY` in parentheses does not order the result. The others in this grammar leave no ties.
    pub fn is_ordered(&self) -> bool {
        self.sql.rsplit(')').next().is_some_and(|end| end.contains("ORDER BY"))
    }

    pub fn words(&self) -> impl Iterator<Item = &str> {
        self.sql.split([' ', ')'])
    }

    pub fn between(&self, before: &str, after: &str) -> Statement {
        Statement { sql: format!("{before}{}{after}", self.sql), ..self.clone() }
    }

    pub fn request(&self) -> RequestPayload {
        wire::request("Query", &json!({"sql": self.sql, "params": self.parameters}))
    }

    pub fn request_at(&self, position: u64) -> RequestPayload {
        wire::request("QueryAt", &json!({"sql": self.sql, "params": self.parameters, "position": position}))
    }

    pub fn call(&self, tenant: u64, policy: Option<AccessPolicy>) -> SideRequest {
        let (sql, parameters) = (self.sql.clone(), self.parameters.clone());
        SideRequest::Sql(Call { tenant, sql, parameters, is_query: self.is_query(), policy })
    }
}

impl fmt::Display for Statement {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&self.sql)?;
        if self.parameters.is_empty() { Ok(()) } else { write!(out, " with {:?}", self.parameters) }
    }
}

fn parameter(literal: &str) -> QueryParam {
    let number = |text: &str| text.parse().expect("a parameter is a literal");
    match literal.split_at(1) {
        ("N", _) => QueryParam::Null,
        ("T" | "F", _) => QueryParam::Boolean(literal == "TRUE"),
        ("'", rest) => QueryParam::Text(rest[..rest.len() - 1].replace("''", "'")),
        ("@", rest) => QueryParam::Timestamp(number(rest)),
        _ => QueryParam::BigInt(number(literal)),
    }
}
