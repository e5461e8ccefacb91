//! What a tenant is told about its schema, and a model of its masking policies, which `SQLite` does not have.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::grammar::Statement;
use crate::oracle;
use crate::session::Session;
use crate::step::Step;
use crate::tables::Tables;
use crate::verdict::{Checked, accepted, equal, fits, items, refused, refused_with};
use crate::wire::request;

const POLICIES: &str = "a tenant has the masking policies that its valid commands made";
const TABLES: &str = "a tenant lists its own tables";
const COLUMNS: &str = "the description of a table agrees with SQLite";
const KEYS: &str = "the description of a table has its key and its indexes";

pub fn check_schema(session: &mut Session, step: &mut Step, tables: &Tables) -> Checked {
    let counts = "SELECT name, (SELECT COUNT(*) FROM pragma_table_info(m.name)) FROM sqlite_master m";
    let expected = tables.oracle.cells(&format!("{counts} WHERE type = 'table' ORDER BY name"));
    let mut seen: Vec<Vec<String>> = if step.one_in(2) && !expected.is_empty() {
        let query = Statement::new(step.pick(&["SHOW TABLES", "SELECT * FROM information_schema.tables"]));
        session.announce(&query);
        let rows = oracle::rows(accepted(TABLES, &query.sql, oracle::result(session.read(&query.request())?))?);
        rows.into_iter().map(|row| row.into_iter().flatten().take(2).collect()).collect()
    } else {
        let row = |it: &Value| vec![it["name"].as_str().unwrap_or_default().into(), it["column_count"].to_string()];
        items(&session.look_up(TABLES, "ListTables", &json!({}))?["tables"]).map(row).collect()
    };
    seen.retain(|row| !row[0].starts_with("_kimberlite"));
    seen.sort();
    equal(TABLES, "the list", &seen.concat(), &expected)?;

    let table = step.pick(&["t", "u", "w", "y"]);
    let columns = tables.oracle.cells(&format!("SELECT name, type, \"notnull\", pk FROM pragma_table_info('{table}')"));
    let name = json!({"table_name": table});
    if columns.is_empty() {
        let kind = step.pick(&["DescribeTable", "ListIndexes"]);
        return refused_with(COLUMNS, kind, &session.read(&request(kind, &name))?, "TableNotFound");
    }
    let seen = &session.look_up(COLUMNS, "DescribeTable", &name)?["columns"];
    let column = |it: &[String]| json!({"name": it[0], "data_type": it[1], "nullable": it[2] == "0"});
    fits(COLUMNS, table, seen, &columns.chunks(4).map(column).collect())?;
    let indexes = items(&session.look_up(COLUMNS, "ListIndexes", &name)?["indexes"]).count();
    if session.hazards.take(KEYS) {
        fits(KEYS, table, seen, &columns.chunks(4).map(|it| json!({"primary_key": it[3] != "0"})).collect())?;
        let expected =
            tables.oracle.cells(&format!("SELECT name FROM pragma_index_list('{table}') WHERE origin = 'c'"));
        equal(KEYS, "the number of indexes", &indexes, &expected.len())?;
    }
    Ok(())
}

#[derive(Default)]
pub struct Catalog {
    /// The strategy of each policy, as the protocol has it.
    policies: BTreeMap<&'static str, Value>,
    /// The policy of each column of the table `u`.
    attached: BTreeMap<&'static str, &'static str>,
}

impl Catalog {
    pub fn step(&mut self, session: &mut Session, step: &mut Step, tables: &mut Tables) -> Checked {
        tables.need(session, "u")?;
        for _ in 0..=step.below(10) {
            let (sql, is_valid) = self.command(step);
            session.announce(&sql);
            match session.insist(&Statement::new(&sql).request())? {
                (answer, _) if !is_valid => refused(POLICIES, &sql, &answer)?,
                (answer, false) => drop(accepted(POLICIES, &sql, answer)?),
                (_, true) => {}
            }
        }
        let has_attachments = !step.one_in(4);
        let policy = |(name, strategy)| {
            let count = self.attached.values().filter(|it| *it == name).count();
            json!({"name": name, "strategy": strategy, "exempt_roles": ["admin", "analyst"], "attachment_count": count})
        };
        let attachment = |(column, policy)| json!({"table_name": "u", "column_name": column, "policy_name": policy});
        let expected = json!({
            "policies": self.policies.iter().map(policy).collect::<Value>(),
            "attachments": self.attached.iter().filter(|_| has_attachments).map(attachment).collect::<Value>(),
        });
        let seen = session.look_up(POLICIES, "MaskingPolicyList", &json!({"include_attachments": has_attachments}))?;
        fits(POLICIES, "the list", &seen, &expected)
    }

    /// A command, and whether it is valid. The model carries it out.
    fn command(&mut self, step: &mut Step) -> (String, bool) {
        let (policy, column) = (step.pick(&["p", "p", "p", "q"]), step.pick(&["j", "j", "c", "missing"]));
        let alter = format!("ALTER TABLE u ALTER COLUMN {column}");
        match step.below(7) {
            0 | 1 => {
                let redact = |pattern| (format!("REDACT_{pattern}"), json!({"Redact": {"pattern": pattern}}));
                let (words, strategy) = match step.below(6) {
                    0 => ("HASH".into(), json!("Hash")),
                    1 => ("NULL".into(), json!("Null")),
                    2 => ("TOKENIZE".into(), json!("Tokenize")),
                    3 => ("TRUNCATE 3".into(), json!({"Truncate": {"max_chars": 3}})),
                    4 => ("REDACT_CUSTOM 'x'".into(), json!({"Redact": {"replacement": "x"}})),
                    _ => redact(step.pick(&["SSN", "PHONE", "EMAIL", "CC"])),
                };
                let is_valid = !self.policies.contains_key(policy);
                self.policies.entry(policy).or_insert(strategy);
                (format!("CREATE MASKING POLICY {policy} STRATEGY {words} EXEMPT ROLES ('admin', Analyst)"), is_valid)
            }
            2 | 3 => {
                let is_valid =
                    column != "missing" && self.policies.contains_key(policy) && !self.attached.contains_key(column);
                self.attached.extend(is_valid.then_some((column, policy)));
                (format!("{alter} SET MASKING POLICY {policy}"), is_valid)
            }
            4 => (format!("{alter} DROP MASKING POLICY"), self.attached.remove(column).is_some()),
            _ => {
                let is_valid = self.attached.values().all(|it| *it != policy) && self.policies.remove(policy).is_some();
                (format!("DROP MASKING POLICY {policy}"), is_valid)
            }
        }
    }
}
