//! A model of one tenant's masking policies, which `SQLite` does not have, and the listing of its tables.

use std::collections::{BTreeMap, BTreeSet};

use kimberlite_client::Client;

use crate::grammar::pick;
use crate::session::{Session, admin};
use crate::verdict::{Checked, accepted, equal, refused};

const POLICIES: &str = "a tenant has the masking policies that its valid commands made";
const TABLES: &str = "a tenant lists its own tables";

#[derive(Default)]
pub struct Catalog {
    policies: BTreeSet<String>,
    /// The policy of each column of the table `u`.
    attached: BTreeMap<String, String>,
}

impl Catalog {
    pub fn step(&mut self, session: &mut Session, tenant: u64) -> Checked {
        for _ in 0..4 {
            let (sql, is_valid) = self.command();
            match session.insist(admin(tenant), |client| client.execute(&sql, &[]))? {
                (answer, _) if !is_valid => refused(POLICIES, &sql, &answer)?,
                (answer, false) => drop(accepted(POLICIES, &sql, answer)?),
                (_, true) => {}
            }
        }
        let list =
            accepted(POLICIES, "the list", session.read(admin(tenant), |client| client.masking_policy_list(true))?)?;
        equal(POLICIES, "the policies", &list.policies.into_iter().map(|it| it.name).collect(), &self.policies)?;
        let attached = list.attachments.into_iter().map(|it| (it.column_name, it.policy_name)).collect();
        equal(POLICIES, "the attachments", &attached, &self.attached)?;

        let tables = accepted(TABLES, "the list", session.read(admin(tenant), Client::list_tables)?)?;
        let mut names: Vec<_> = tables.iter().map(|it| &*it.name).filter(|name| !name.starts_with('_')).collect();
        names.sort_unstable();
        equal(TABLES, "the list", &names, &vec!["t", "u"])
    }

    /// A random command, and whether it is valid. The model carries it out.
    fn command(&mut self) -> (String, bool) {
        let (policy, column) = (pick(&["p", "p", "q"]), pick(&["j", "j", "c", "missing"]));
        let alter = format!("ALTER TABLE u ALTER COLUMN {column}");
        match fastrand::u8(..6) {
            0 | 1 => {
                let strategy = pick(&["HASH", "NULL", "REDACT_SSN"]);
                let sql = format!("CREATE MASKING POLICY {policy} STRATEGY {strategy} EXEMPT ROLES ('admin')");
                (sql, self.policies.insert(policy.into()))
            }
            2 | 3 => {
                let is_valid =
                    column != "missing" && self.policies.contains(policy) && !self.attached.contains_key(column);
                self.attached.extend(is_valid.then(|| (column.into(), policy.into())));
                (format!("{alter} SET MASKING POLICY {policy}"), is_valid)
            }
            4 => (format!("{alter} DROP MASKING POLICY"), self.attached.remove(column).is_some()),
            _ => {
                let is_valid = self.attached.values().all(|it| it != policy) && self.policies.remove(policy);
                (format!("DROP MASKING POLICY {policy}"), is_valid)
            }
        }
    }
}
