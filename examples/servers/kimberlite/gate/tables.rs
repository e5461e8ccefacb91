//! The steps of SQL for one tenant. All tenants have tables of the same names.

use std::collections::{BTreeMap, BTreeSet};

use kimberlite_wire::{QueryResponse, RequestPayload};

use crate::access::Caller;
use crate::grammar::{Statement, generate};
use crate::node::Moment;
use crate::oracle::{self, Oracle, Table, compare};
use crate::session::Session;
use crate::step::{Step, noise};
use crate::verdict::{Answer, Checked, accepted, check, equal, refused_with};

/// Each table with the columns of its key, which come first.
const KEYS: [(&str, &str); 6] = [("t", "id"), ("u", "k, j"), ("y", "id"), ("z", "name"), ("people", "id"), ("w", "id")];
/// So many versions of each of its rows always fit into a page.
const VERSIONS_MAX: usize = 14;

const WRITES: &str = "a write agrees with SQLite";
const CONTENTS: &str = "a table has the rows that its tenant wrote";
const TOGETHER: &str = "queries in flight together agree with SQLite";
const PAST: &str = "a query as of a position returns what was visible then";
const FUTURE: &str = "a query as of a future position is refused";
const POSITION: &str = "the applied position grows with each change, and never falls";
const NEW_INDEX: &str = "a new index does not change the past";
const HOT_ROW: &str = "a refused update leaves its row as it was";
const ATOMIC: &str = "a refused INSERT adds no row";
const NEW_COLUMN: &str = "a new column is empty, also if one of its name was dropped";

/// A query with its answer at an earlier moment.
struct Memory {
    moment: Moment,
    query: Statement,
    expected: Answer<Table>,
    precedes_index: bool,
}

#[derive(Default)]
pub struct Tables {
    pub oracle: Oracle,
    created: BTreeSet<&'static str>,
    /// How often each row was written, by its table and its key.
    versions: BTreeMap<(&'static str, Vec<Option<String>>), usize>,
    dropped_columns: BTreeSet<String>,
    past: Vec<Memory>,
}

fn tables_of(statement: &Statement) -> impl Iterator<Item = (&'static str, &'static str)> {
    statement.words().filter_map(|word| KEYS.into_iter().find(|(table, _)| *table == word))
}

impl Tables {
    /// A table of few rows also gets all indexes.
    pub fn set_up(&mut self, session: &mut Session, rows: usize) -> Checked {
        KEYS.iter().try_for_each(|(table, _)| self.need(session, table))?;
        for index in (0..5).filter(|_| rows < 32) {
            self.perform(session, &mut Step::new(&[index]), "index", WRITES)?;
        }
        (0..rows / 4)
            .try_for_each(|seed| self.perform(session, &mut Step::new(&noise(seed as u64, 64)), "fill", WRITES))
    }

    pub fn need(&mut self, session: &mut Session, table: &'static str) -> Checked {
        if table == "w" || !self.created.insert(table) {
            return Ok(());
        }
        self.perform(session, &mut Step::new(&[]), table, WRITES)
    }

    /// Generates statements, and creates the tables that they name.
    pub fn prepare(&mut self, session: &mut Session, step: &mut Step, symbol: &'static str) -> Checked<Vec<Statement>> {
        let statements = generate(session, step, symbol);
        statements.iter().flat_map(tables_of).try_for_each(|(table, _)| self.need(session, table))?;
        Ok(statements)
    }

    pub fn fill(&mut self, session: &mut Session, step: &mut Step) -> Checked {
        (0..=step.below(4)).try_for_each(|_| self.perform(session, &mut Step::new(&step.stretch(64)), "fill", WRITES))
    }

    pub fn perform(
        &mut self,
        session: &mut Session,
        step: &mut Step,
        symbol: &'static str,
        rule: &'static str,
    ) -> Checked {
        for statement in self.prepare(session, step, symbol)? {
            if statement.is_query() {
                self.query(session, step, rule, &statement)?;
            } else {
                self.write(session, rule, &statement)?;
            }
        }
        Ok(())
    }

    /// Asks in one of several equivalent forms.
    fn query(&self, session: &mut Session, step: &mut Step, rule: &'static str, query: &Statement) -> Checked {
        let form = match step.below(16) {
            _ if query.is_for_library => query.clone(),
            12 => query.between(" \n", ";"),
            13 => query.between("-- a comment\n", ""),
            14 => query.between("/* a */ /* comment */", " -- and another"),
            15 => Statement { sql: query.sql.replace("SELECT ", "select\t"), ..query.clone() },
            _ => query.clone(),
        };
        session.announce(&form);
        let seen = if query.is_for_library {
            session.read_aside(&form.call(session.caller.tenant, None))?
        } else if step.one_in(16) {
            oracle::result(session.read_as(Caller::new(session.caller.tenant, "Analyst"), &form.request())?)
        } else {
            oracle::result(session.read(&form.request())?)
        };
        compare(rule, &form, seen, self.oracle.run(&query.sqlite))
    }

    pub fn check_query(&self, session: &mut Session, rule: &'static str, sql: &str) -> Checked {
        let query = Statement::new(sql);
        compare(rule, &query, oracle::result(session.read(&query.request())?), self.oracle.run(&query.sqlite))
    }

    pub fn check_contents(&self, session: &mut Session) -> Checked {
        let mut tables = KEYS.iter().filter(|(table, _)| *table != "people");
        tables.try_for_each(|(table, _)| self.check_query(session, CONTENTS, &format!("SELECT * FROM {table}")))
    }

    /// `SQLite` goes first, which shows the hazards of the write, and commits if the server has carried it out.
    fn write(&mut self, session: &mut Session, rule: &'static str, write: &Statement) -> Checked {
        let (table, key) = tables_of(write).next().unwrap_or(KEYS[0]);
        let is_of_rows = ["INSERT", "UPDATE", "DELETE"].iter().any(|word| write.sql.starts_with(word));
        let (plain, returned) = write.sqlite.split_once(" RETURNING ").unwrap_or((&write.sqlite, key));
        self.oracle.cells("BEGIN");
        let expected =
            self.oracle.run(&if is_of_rows { format!("{plain} RETURNING {returned}") } else { plain.into() });
        let keys = expected.as_ref().map_or(Vec::new(), |table| keys(table, key));
        let hazard = self.hazard(write, table, &keys, expected.is_ok());
        let is_tried = hazard.is_none_or(|hazard| session.hazards.take(hazard));
        let before = session.moment.position;
        let write = &Statement { may_be_refused: write.may_be_refused || hazard == Some(HOT_ROW), ..write.clone() };
        let is_done = is_tried && send(session, rule, write, key, expected)?;
        self.oracle.cells(if is_done { "COMMIT" } else { "ROLLBACK" });
        if is_done {
            self.note(write, table, &keys);
        }
        if session.hazards.taken.is_some() && table != "people" {
            self.check_query(session, rule, &format!("SELECT * FROM {table}"))?;
        }
        if let (true, "t", Some([Some(id)])) = (is_done, table, keys.last().map(Vec::as_slice)) {
            let (lookup, moment) = (format!("SELECT * FROM t WHERE id = {id}"), session.now()?);
            let has_grown = moment.position > before || session.troubles.restart;
            check(POSITION, has_grown, || format!("it was {before}, and is {}", moment.position))?;
            self.check_query(session, rule, &lookup)?;
            self.remember(moment, Statement::new(&lookup));
        }
        Ok(())
    }

    /// The hazards that depend on the contents of a table.
    fn hazard(
        &self,
        write: &Statement,
        table: &'static str,
        keys: &oracle::Rows,
        is_valid: bool,
    ) -> Option<&'static str> {
        match write.words().collect::<Vec<_>>()[..] {
            ["ALTER", .., "ADD", "COLUMN", column, _] if self.dropped_columns.contains(column) => Some(NEW_COLUMN),
            ["INSERT", ..] if !is_valid && write.sql.contains("), (") => Some(ATOMIC),
            _ => keys
                .iter()
                .any(|key| self.versions.get(&(table, key.clone())) >= Some(&VERSIONS_MAX))
                .then_some(HOT_ROW),
        }
    }

    fn note(&mut self, write: &Statement, table: &'static str, keys: &oracle::Rows) {
        for key in keys {
            *self.versions.entry((table, key.clone())).or_default() += 1;
        }
        match write.words().collect::<Vec<_>>()[..] {
            ["ALTER", .., "DROP", "COLUMN", column] => drop(self.dropped_columns.insert(column.into())),
            ["DROP", "TABLE", ..] => self.dropped_columns.clear(),
            ["CREATE", "INDEX", ..] => self.past.iter_mut().for_each(|memory| memory.precedes_index = true),
            _ => {}
        }
    }

    fn remember(&mut self, moment: Moment, query: Statement) {
        self.past.push(Memory { moment, expected: self.oracle.run(&query.sqlite), query, precedes_index: false });
    }

    /// Notes the answer to a query, changes its tables, and then asks for that answer and for some earlier ones.
    pub fn ask_about_the_past(&mut self, session: &mut Session, step: &mut Step) -> Checked {
        let choices = [0, step.below(4), step.below(32)].map(|age| (age, step.below(4)));
        let query = self.prepare(session, step, "query")?.remove(0);
        let first = self.past.len();
        let read: BTreeSet<_> = tables_of(&query).map(|(table, _)| table).collect();
        self.remember(session.now()?, query);
        for (table, change) in [("t", "change of t"), ("u", "change of u"), ("z", "change of z")] {
            if read.contains(table) {
                self.perform(session, step, change, WRITES)?;
            }
        }
        self.recall(session, &self.past[first], choices[0].1)?;
        for (age, form) in choices {
            self.past.iter().rev().nth(age).map_or(Ok(()), |memory| self.recall(session, memory, form))?;
        }
        let future = Statement::new("SELECT id FROM t").request_at(session.now()?.position + 1);
        refused_with(FUTURE, "the next position", &session.read(&future)?, "PositionAhead")
    }

    fn recall(&self, session: &mut Session, memory: &Memory, form: usize) -> Checked {
        let Memory { moment, query, expected, precedes_index } = memory;
        if *precedes_index && query.sql.contains("WHERE") && !session.hazards.take(NEW_INDEX) {
            return Ok(());
        }
        let seen = oracle::result(session.read(&self.as_of(session, query, *moment, form))?);
        // The times of commits are only in memory, and so are the positions that subqueries have used up.
        if form > 1 || session.names > 0 {
            session.needs_memory()?;
        }
        compare(PAST, query, seen, expected.clone())
    }

    /// One of the four ways to ask about the past.
    pub fn as_of(&self, session: &Session, query: &Statement, moment: Moment, form: usize) -> RequestPayload {
        let (seconds, nanoseconds) = (moment.time / 1_000_000_000, moment.time % 1_000_000_000);
        let clause = if form < 2 || session.has_clock_jumped {
            format!(" AT OFFSET {}", moment.position)
        } else {
            let time = &self.oracle.cells(&format!("SELECT strftime('%FT%T', {seconds}, 'unixepoch')"))[0];
            format!("{} AS OF '{time}.{nanoseconds:09}Z'", ["", " FOR SYSTEM_TIME"][form - 2])
        };
        session.announce(query.between(if form == 1 { "QueryAt " } else { "" }, &clause));
        if form == 1 { query.request_at(moment.position) } else { query.between("", &clause).request() }
    }

    pub fn ask_together(&mut self, session: &mut Session, step: &mut Step) -> Checked {
        let (count, connections, cut) = (step.pick(&[2, 3, 5, 10]), 1 + step.below(3), step.below(256));
        let mut queries = Vec::new();
        for _ in 0..count {
            queries.extend(self.prepare(session, &mut Step::new(&step.stretch(64)), "selection")?);
        }
        // More requests than one turn of the server may take, or a response that exceeds the buffers of a socket.
        let (more, sql) = match step.below(8) {
            6 => (70, "SELECT a FROM t WHERE id = 0".into()),
            7 => (2, format!("SELECT s || `'{}'` AS x FROM t ORDER BY id LIMIT 3", "a".repeat(70_000))),
            _ => (0, String::new()),
        };
        queries.extend(vec![Statement::new(&sql); more]);
        session.announce(format!("{} queries at once on {connections} connections, cut at byte {cut}", queries.len()));
        let callers = (0..connections).cycle().map(|connection| Caller { connection, ..session.caller });
        let requests: Vec<_> = callers.zip(queries.iter().map(Statement::request)).collect();
        let (replies, _) = session.repeat(|session| session.exchange(&requests, false, cut))?;
        let mut pairs = queries.iter().zip(replies);
        pairs.try_for_each(|(query, reply)| {
            compare(TOGETHER, query, oracle::result(reply), self.oracle.run(&query.sqlite))
        })
    }

    /// Sends a query with a gap in it. Any answer will do.
    pub fn garble(&mut self, session: &mut Session, step: &mut Step) -> Checked {
        let (start, length) = (7 + step.below(80), step.pick(&[1, 2, 5, 1000]));
        let mut query = self.prepare(session, step, "query")?.remove(0);
        query.sql = query.sql.chars().take(start).chain(query.sql.chars().skip(start + length)).collect();
        session.announce(&query);
        session.read(&query.request()).map(drop)
    }
}

fn keys(table: &Table, key: &str) -> oracle::Rows {
    let places = key.split(", ").filter_map(|name| table.columns.iter().position(|column| column == name));
    table.rows.iter().map(|row| places.clone().map(|place| row[place].clone()).collect()).collect()
}

/// Returns whether the server has carried out the write.
fn send(
    session: &mut Session,
    rule: &'static str,
    write: &Statement,
    key: &str,
    expected: Answer<Table>,
) -> Checked<bool> {
    let words = write.to_string();
    session.announce(&words);
    let (seen, is_repeated): (Answer<QueryResponse>, _) = if write.is_for_library {
        session.repeat(|session| session.write_aside(&write.call(session.caller.tenant, None)))?
    } else {
        session.insist(&write.request()).map(|(reply, is_repeated)| (oracle::result(reply), is_repeated))?
    };
    match expected {
        _ if write.may_be_refused && seen.is_err() => return Ok(false),
        Err(error) => {
            let has_code = error.starts_with("UNIQUE") && !write.is_for_library;
            let code = if has_code { "UniqueConstraintViolation" } else { "" };
            return refused_with(rule, &format!("{words} ({error})"), &seen, code).map(|()| false);
        }
        // The first attempt may have done some or all of the work. Later queries show whether it has.
        Ok(_) if is_repeated => {
            if seen.is_err() && write.sql.starts_with("INSERT") {
                let rows = write.sql.split(" RETURNING").next().unwrap_or_default();
                let rest = Statement { sql: format!("{rows} ON CONFLICT ({key}) DO NOTHING"), ..write.clone() };
                accepted(rule, &words, session.insist(&rest.request())?.0)?;
            }
        }
        Ok(_) if write.sql.contains("RETURNING") => compare(rule, write, seen, expected)?,
        Ok(table) => {
            let count = oracle::rows(accepted(rule, &words, seen)?).concat().into_iter().next().flatten();
            equal(rule, &words, &count, &Some(table.rows.len().to_string()))?;
        }
    }
    Ok(true)
}
