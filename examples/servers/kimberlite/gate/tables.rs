//! The workload for SQL. Tenants have tables of the same names, and `SQLite` gives each the right answers.

use kimberlite_client::{Client, QueryParam, QueryResponse, QueryValue};
use kimberlite_types::Offset;
use rusqlite::types::Value;
use rusqlite::{Connection, params_from_iter};

use crate::catalog::Catalog;
use crate::grammar::{self, CONTENTS, Form, Statement, generate, pick};
use crate::kernel;
use crate::node::SideRequest;
use crate::session::{Session, admin, think};
use crate::verdict::{Answer, Checked, accepted, check, equal, equal_lists, refused};

const STEPS: usize = 100;
const WRITES: &str = "a write agrees with SQLite";
const PAST: &str = "a query as of a position returns what was visible then";
const FUTURE: &str = "a query as of a future position is refused";
const POSITION: &str = "the applied position grows with each change, and never falls";

type Rows = Vec<Vec<Option<String>>>;

struct Tenant {
    id: u64,
    sqlite: Connection,
    catalog: Catalog,
    position: u64,
    /// Queries with their answers at earlier positions.
    past: Vec<(u64, Statement, Rows)>,
}

pub fn run(session: &mut Session) -> Checked {
    let mut tenants: Vec<_> = (1..=fastrand::u64(2..=3)).map(Tenant::new).collect();
    for tenant in &mut tenants {
        tenant.perform(session, WRITES, grammar::SCHEMA)?;
        if tenant.id == 1 {
            tenant.sync(session, "a sync succeeds")?;
        }
        // A node has eight keys, so the tree of the first tenant gets up to three levels.
        for _ in 0..if tenant.id == 1 { fastrand::u8(2..14) } else { 1 } {
            tenant.perform(session, WRITES, grammar::FILL)?;
        }
    }
    for _ in 0..STEPS {
        think();
        let place = if fastrand::bool() { 0 } else { fastrand::usize(..tenants.len()) };
        tenants[place].step(session)?;
    }
    kernel::check_owners_and_seals(session)?;
    for tenant in &mut tenants {
        CONTENTS.1.iter().try_for_each(|query| tenant.perform(session, CONTENTS.0, query))?;
    }
    if fastrand::bool() { tenants[0].last_step(session) } else { Ok(()) }
}

fn parameters(statement: &Statement) -> Vec<QueryParam> {
    statement.parameters.iter().copied().map(QueryParam::BigInt).collect()
}

/// The protocol sends real numbers as text, so all cells are compared as text.
fn compare(rule: &'static str, query: &Statement, answer: Answer<QueryResponse>, mut expected: Rows) -> Checked {
    let cell = |value| match value {
        QueryValue::Null => None,
        QueryValue::BigInt(number) | QueryValue::Timestamp(number) => Some(number.to_string()),
        QueryValue::Boolean(truth) => Some(u8::from(truth).to_string()),
        QueryValue::Text(text) => Some(text),
    };
    let words = format!("{} {:?}", query.sql, query.parameters);
    let rows = accepted(rule, &words, answer)?.rows;
    let mut seen: Rows = rows.into_iter().map(|row| row.into_iter().map(cell).collect()).collect();
    if !query.is_ordered() {
        seen.sort();
        expected.sort();
    }
    equal_lists(rule, &words, &seen, &expected)
}

impl Tenant {
    fn new(id: u64) -> Tenant {
        let sqlite = Connection::open_in_memory().expect("SQLite starts");
        sqlite.execute_batch("PRAGMA case_sensitive_like = ON; PRAGMA temp_store = MEMORY").expect("SQLite has these");
        Tenant { id, sqlite, catalog: Catalog::default(), position: 0, past: Vec::new() }
    }

    fn step(&mut self, session: &mut Session) -> Checked {
        match fastrand::u8(..50) {
            0..14 => self.change(session),
            14..31 => self.try_form(session, pick(grammar::QUERIES)),
            31..35 => self.try_form(session, pick(grammar::NESTED)),
            35 => self.try_form(session, grammar::SCHEMA_CHANGES),
            36..41 => self.catalog.step(session, self.id),
            41..49 if !self.past.is_empty() => self.ask_about_the_past(session),
            _ => {
                let next = Offset::new(position(session)? + 1);
                let answer = session.read(admin(self.id), |client| client.query_at("SELECT k FROM u", &[], next))?;
                refused(FUTURE, "the next position", &answer)
            }
        }
    }

    /// One of the things that the published server gets wrong.
    fn last_step(&mut self, session: &mut Session) -> Checked {
        match fastrand::usize(..grammar::LAST.len() + 3).checked_sub(3) {
            Some(place) => (0..4).try_for_each(|_| self.try_form(session, grammar::LAST[place])),
            None => pick(&[Tenant::update_one_row, Tenant::ask_through_a_new_index, Tenant::sync_late])(self, session),
        }
    }

    fn try_form(&mut self, session: &mut Session, (rule, templates): Form) -> Checked {
        self.perform(session, rule, pick(templates))
    }

    fn perform(&mut self, session: &mut Session, rule: &'static str, template: &str) -> Checked {
        generate(template).iter().try_for_each(|statement| {
            if statement.is_query() {
                self.query(session, rule, statement)
            } else {
                self.write(session, rule, statement)
            }
        })
    }

    fn expected(&self, query: &Statement) -> rusqlite::Result<Rows> {
        let cell = |value| match value {
            Value::Null | Value::Blob(_) => None,
            Value::Integer(number) => Some(number.to_string()),
            Value::Real(number) => Some(number.to_string()),
            Value::Text(text) => Some(text),
        };
        let mut prepared = self.sqlite.prepare(&query.sql)?;
        let columns = prepared.column_count();
        let cells = |row: &rusqlite::Row| (0..columns).map(|column| row.get(column).map(cell)).collect();
        prepared.query_map(params_from_iter(&query.parameters), cells)?.collect()
    }

    fn query(&self, session: &mut Session, rule: &'static str, query: &Statement) -> Checked {
        let answer = session.read(admin(self.id), |client| client.query(&query.sql, &parameters(query)))?;
        match self.expected(query) {
            Ok(expected) => compare(rule, query, answer, expected),
            Err(error) => refused(rule, &format!("{} ({error})", query.sql), &answer),
        }
    }

    fn write(&self, session: &mut Session, rule: &'static str, write: &Statement) -> Checked {
        let sql = write.sql.trim();
        println!("tenant {}: {sql} {:?}", self.id, write.parameters);
        let (answer, is_repeated) = session.insist(admin(self.id), |client| client.execute(sql, &parameters(write)))?;
        let (execute, before) =
            (|| self.sqlite.execute(sql, params_from_iter(&write.parameters)), self.sqlite.total_changes());
        match execute() {
            Err(error) => refused(rule, &format!("{sql} ({error})"), &answer),
            // The first attempt may have done the work. Later queries show whether it has.
            Ok(_) if is_repeated && (answer.is_ok() || execute().is_err()) => Ok(()),
            Ok(_) => equal(rule, sql, &accepted(rule, sql, answer)?.0, &(self.sqlite.total_changes() - before)),
        }
    }

    /// Writes, and notes what some queries have to return as of the new position.
    fn change(&mut self, session: &mut Session) -> Checked {
        let (changes, before) = (self.sqlite.total_changes(), self.position);
        let write = pick(grammar::WRITES);
        self.perform(session, WRITES, write)?;
        if write.starts_with("CREATE INDEX") {
            // What a new index does to these has a rule of its own.
            self.past.retain(|(_, query, _)| !query.sql.contains("WHERE"));
        }
        self.position = position(session)?;
        let least = before + u64::from(self.sqlite.total_changes() > changes);
        check(POSITION, self.position >= least, || format!("it was {before}, and is {}", self.position))?;
        for query in [CONTENTS.1[0], pick(pick(grammar::QUERIES).1)].into_iter().flat_map(generate) {
            let rows = self.expected(&query).expect("the query is valid");
            self.past.push((self.position, query, rows));
        }
        Ok(())
    }

    fn ask_about_the_past(&self, session: &mut Session) -> Checked {
        let (position, query, expected) = &self.past[fastrand::usize(..self.past.len())];
        let (parameters, is_in_sql) = (parameters(query), fastrand::bool());
        let answer = session.read(admin(self.id), |client| {
            if is_in_sql {
                client.query(&format!("{} AT OFFSET {position}", query.sql), &parameters)
            } else {
                client.query_at(&query.sql, &parameters, Offset::new(*position))
            }
        })?;
        compare(PAST, query, answer, expected.clone())
    }

    fn sync(&self, session: &mut Session, rule: &'static str) -> Checked {
        accepted(rule, "a sync", session.insist(admin(self.id), Client::sync)?.0)
            .and_then(|()| check(rule, true, String::new))
    }

    fn sync_late(&mut self, session: &mut Session) -> Checked {
        self.sync(session, "a sync succeeds after the cache has evicted pages")
    }

    fn ask_through_a_new_index(&mut self, session: &mut Session) -> Checked {
        const RULE: &str = "a new index does not change the past";
        let (query, then) = (&generate("SELECT id FROM t WHERE b >= {v}")[0], Offset::new(position(session)?));
        self.perform(session, RULE, "CREATE INDEX by_b ON t (b)")?;
        let answer = session.read(admin(self.id), |client| client.query_at(&query.sql, &[], then))?;
        compare(RULE, query, answer, self.expected(query).expect("the query is valid"))
    }

    /// The versions of a row have to fit into a page, so the server may refuse an update.
    fn update_one_row(&mut self, session: &mut Session) -> Checked {
        const RULE: &str = "a refused update leaves its row as it was";
        self.perform(session, RULE, "{w}")?;
        for value in 0..100 {
            let sql = format!("UPDATE w SET x = {value} WHERE id = 1");
            match session.insist(admin(self.id), |client| client.execute(&sql, &[]))? {
                (Ok(_), _) => self.sqlite.execute(&sql, []).expect("the update is valid"),
                (Err(_), false) => break,
                (Err(_), true) => return Ok(()),
            };
        }
        self.perform(session, RULE, "SELECT * FROM w")
    }
}

fn position(session: &mut Session) -> Checked<u64> {
    accepted(POSITION, "the position", session.read_aside(&SideRequest::Position)?)
}
