//! The keys of a cluster file, and the rules between them. docs/reference/cluster-files.md describes each key.

use std::collections::BTreeMap;

use scenarios::roster::Rollback;
use serde::Deserialize;
use sim::base::ids::REPLICAS_MAX;
use sim::base::time::{MILLISECOND, SECOND};
use toml::{Spanned, Value};

use super::ANTITHESIS_VARIABLE;
use super::observations::Patterns;
use super::values::{Bytes, Command, Commands, Date, Errors, PowerLoss, RecordedHistory, Span, Stop, WayBack};
use crate::model::files::FileSystem;

/// The operations of the register workload.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Operation {
    Read,
    Write,
    Cas,
}

/// What counts as a state of the nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Source {
    Logs,
    Elections,
    Files,
    /// It is accepted, and has no effect.
    Calls,
    Edges,
}

/// A group of nodes that run the same commands.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Role {
    #[serde(skip)]
    pub name: String,
    pub nodes: Option<u8>,
    /// How many of its nodes may be away while service goes on.
    pub survives: u8,
    /// The folder or the archive with the files of its machines.
    pub root: Option<Spanned<String>>,
    /// The user of that root as whom its commands start.
    pub user: Option<String>,
    pub node: Option<Command>,
    /// Further processes on the machine of each node.
    pub sidecars: Commands,
    /// Commands that run to their end before a node first starts on a disk.
    pub prepare: Commands,
    /// The command of a node that joins the running cluster with an empty disk.
    pub join: Option<Command>,
    /// How a node is asked to end, if not by `SIGTERM`.
    pub stop: Option<Stop>,
    /// The command of a node after its upgrade.
    pub upgrade: Option<Command>,
    /// The role whose nodes are all upgraded before the first of this one.
    pub upgrade_after: Option<String>,
    /// The length of that chain of roles.
    #[serde(skip)]
    pub upgrade_stage: usize,
    /// The command that fills an empty disk from a backup.
    pub restore: Option<Command>,
    /// The command that makes a stopped node the only member.
    pub lost_quorum: Option<Command>,
    /// The most memory that a process of a node may use.
    pub memory: Option<Bytes>,
    pub client: Option<Command>,
    /// A command that exits with 0 if the node on its machine is a working member.
    pub healthy: Option<Command>,
    /// Whether clients ask these nodes.
    pub serves: Option<bool>,
    /// Whether faults may hit them.
    pub faults: Option<bool>,
    /// How `{members}` names each node.
    pub member: Option<String>,
    pub environment: BTreeMap<String, String>,
    pub files: BTreeMap<String, String>,
}

/// The whole file. Without roles, the keys of a role stand at its top.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[allow(clippy::struct_excessive_bools, reason = "independent keys")]
pub(crate) struct Keys {
    nodes: Option<u8>,
    /// With roles, this counts the nodes of all that faults may hit.
    pub survives: u8,
    node: Option<Command>,
    sidecars: Commands,
    prepare: Commands,
    join: Option<Command>,
    stop: Option<Stop>,
    upgrade: Option<Command>,
    /// Whether a node has to end in order before it starts with another version.
    pub upgrade_needs_clean_stop: bool,
    /// It runs once all nodes are upgraded.
    pub finish_upgrade: Option<Command>,
    pub rollback: WayBack,
    restore: Option<Command>,
    /// Whether each node is restored from a backup of its own.
    pub own_backups: bool,
    lost_quorum: Option<Command>,
    memory: Option<Bytes>,
    client: Option<Command>,
    healthy: Option<Command>,
    member: Option<String>,
    /// What stands between the nodes in `{members}`.
    pub separator: Option<String>,
    environment: BTreeMap<String, String>,
    files: BTreeMap<String, String>,
    pub root: Option<Spanned<String>>,
    pub user: Option<String>,
    pub ipv6: Option<bool>,
    pub date: Option<Date>,
    /// It says in words what a message carries.
    pub decoder: Option<Command>,
    /// How the history that the test records is checked.
    pub history: Option<RecordedHistory>,
    roles: BTreeMap<Spanned<String>, Role>,

    pub setup: Commands,
    pub leader: Option<Command>,
    pub observations: Patterns,
    pub admin: BTreeMap<Spanned<String>, Spanned<Value>>,

    pub workload: Option<String>,
    pub consistency: Option<String>,
    pub operations: Option<Vec<Operation>>,
    #[allow(clippy::struct_field_names, reason = "the name in the file")]
    pub new_keys: Option<bool>,
    pub maelstrom: bool,
    /// After parsing, this is also the command of a test.
    pub driver: Option<Command>,
    pub driver_may_fail: bool,
    pub expected_errors: Option<Errors>,
    /// A folder of Antithesis's test templates.
    pub templates: Option<String>,
    test: Option<Command>,
    #[serde(skip)]
    pub is_test: bool,
    /// Whether nothing asks the nodes, so that only their own properties check them.
    #[serde(skip)]
    pub is_alone: bool,
    #[serde(rename = "final")]
    pub final_check: Option<Command>,

    pub crashes: Option<bool>,
    pub power_loss: PowerLoss,
    pub disk_errors: Option<bool>,
    pub file_system: FileSystem,
    pub restarts: bool,
    pub new_addresses: bool,
    pub checksums: bool,
    pub duplicates: Option<bool>,

    pub timeout: Option<Span>,
    pub startup: Option<Span>,
    pub calm: Option<Span>,
    pub recovery: Option<Span>,
    pub slack: Option<Span>,
    pub warm_up: Option<Span>,
    pub speed: Option<u8>,

    /// How far a campaign may go with the traffic and the time.
    pub clients_max: Option<u32>,
    pub requests_max: Option<u32>,
    pub value_bytes_max: Option<u32>,
    pub fault_max: Option<Span>,

    signals: Option<Vec<Source>>,
    /// Whether a campaign watches which functions the servers enter.
    pub functions: Option<bool>,
}

/// The number of the line at this offset of the text.
pub(super) fn line_of(text: &str, offset: usize) -> usize {
    1 + text.bytes().take(offset).filter(|byte| *byte == b'\n').count()
}

fn first_broken<const N: usize>(rules: [(bool, &str); N]) -> Result<(), String> {
    rules.into_iter().find(|(holds, _)| !holds).map_or(Ok(()), |(_, broken)| Err(broken.into()))
}

/// How many roles are upgraded, one after the other, before this one.
fn upgrade_stage(own: &Role, roles: &[Role]) -> Result<usize, String> {
    let mut role = own;
    for stage in 0..roles.len() {
        let Some(name) = &role.upgrade_after else { return Ok(stage) };
        let earlier = roles.iter().find(|it| it.name == *name && it.upgrade.is_some() && role.upgrade.is_some());
        role = earlier.ok_or_else(|| {
            format!("role {}: `upgrade_after` has to name another role, and both need `upgrade`", role.name)
        })?;
    }
    Err(format!("role {}: `upgrade_after` leads into a cycle of roles", own.name))
}

impl Keys {
    /// Reads the text of a file. Returns its roles in the order of the text.
    pub(crate) fn parse(text: &str) -> Result<(Keys, Vec<Role>), String> {
        let mut keys: Keys = toml::from_str(text).map_err(|error| {
            let line = line_of(text, error.span().map_or(0, |span| span.start));
            format!("line {line}: {}", error.message().replace('\n', " "))
        })?;
        keys.is_test = keys.test.is_some();
        first_broken([
            (!keys.is_test || keys.driver.is_none(), "a `test` takes the place of the `driver`; name only one of them"),
            (!keys.driver_may_fail || keys.driver.is_some(), "`driver_may_fail` needs a `driver`"),
            (
                keys.templates.is_none() || !keys.is_test && keys.driver.is_none(),
                "`templates` take the place of a `test` or a `driver`; name only one of them",
            ),
            (
                !keys.driver_may_fail || keys.expected_errors.is_none(),
                "`driver_may_fail` allows every error, so `expected_errors` would have no effect",
            ),
        ])?;
        keys.driver = keys.driver.take().or(keys.test.take());
        let mut roles = keys.take_roles()?;
        let has_client = keys.maelstrom || roles.iter().any(|role| role.client.is_some());
        keys.is_alone = !has_client && !keys.has_driver() && !keys.names_workload();
        if keys.is_alone {
            roles[0].nodes.get_or_insert(1);
        }
        for role in &roles {
            let of_role = |why| if role.name.is_empty() { why } else { format!("role {}: {why}", role.name) };
            keys.check_role(role).map_err(of_role)?;
        }
        keys.check(&roles)?;
        keys.check_procedures(&roles)?;
        for role in 0..roles.len() {
            roles[role].upgrade_stage = upgrade_stage(&roles[role], &roles)?;
        }
        keys.observations.check()?;
        Ok((keys, roles))
    }

    fn names_workload(&self) -> bool {
        self.workload.is_some() || self.consistency.is_some() || self.operations.is_some()
    }

    /// Whether a driver, a test or templates have a machine behind the nodes.
    pub(crate) fn has_driver(&self) -> bool {
        self.driver.is_some() || self.templates.is_some()
    }

    /// Whether a test or templates fail by their exit codes.
    pub(crate) fn has_test(&self) -> bool {
        self.is_test || self.templates.is_some()
    }

    /// Whether vopr sends the requests of a workload.
    pub(crate) fn has_clients(&self) -> bool {
        !self.has_driver() && !self.is_alone
    }

    pub(crate) fn steers_by(&self, source: Source) -> bool {
        self.signals.as_ref().is_none_or(|signals| signals.contains(&source))
    }

    /// Each role gets `client`, `healthy`, `stop`, the variables and the files at the top of the file, unless it has its own.
    fn take_roles(&mut self) -> Result<Vec<Role>, String> {
        let top = Role {
            nodes: self.nodes,
            survives: self.survives,
            node: self.node.take(),
            sidecars: std::mem::take(&mut self.sidecars),
            prepare: std::mem::take(&mut self.prepare),
            join: self.join.take(),
            stop: self.stop.take(),
            upgrade: self.upgrade.take(),
            restore: self.restore.take(),
            lost_quorum: self.lost_quorum.take(),
            memory: self.memory,
            client: self.client.take(),
            healthy: self.healthy.take(),
            member: self.member.clone(),
            environment: self.environment.clone(),
            files: std::mem::take(&mut self.files),
            ..Role::default()
        };
        if self.roles.is_empty() {
            return Ok(vec![top]);
        }
        let has_commands = [&top.node, &top.join, &top.upgrade].into_iter().any(Option::is_some);
        if top.nodes.is_some() || has_commands || !top.sidecars.0.is_empty() || !top.prepare.0.is_empty() {
            return Err(
                "with roles, `nodes`, `node`, `sidecars`, `prepare`, `join` and `upgrade` belong to a role".into()
            );
        }
        if top.restore.is_some() || top.lost_quorum.is_some() {
            return Err("with roles, `restore` and `lost_quorum` belong to a role".into());
        }
        let mut roles: Vec<_> = std::mem::take(&mut self.roles).into_iter().collect();
        roles.sort_by_key(|(name, _)| name.span().start);
        let inherit = |(name, role): (Spanned<String>, Role)| Role {
            name: name.into_inner(),
            nodes: role.nodes.or(Some(1)),
            client: role.client.or_else(|| top.client.clone()),
            healthy: role.healthy.or_else(|| top.healthy.clone()),
            stop: role.stop.or_else(|| top.stop.clone()),
            memory: role.memory.or(top.memory),
            member: role.member.or_else(|| top.member.clone()),
            environment: top.environment.clone().into_iter().chain(role.environment).collect(),
            files: top.files.clone().into_iter().chain(role.files).collect(),
            ..role
        };
        Ok(roles.into_iter().map(inherit).collect())
    }

    fn check_role(&self, role: &Role) -> Result<(), String> {
        let is_plain = |name: &String| !["", ".", ".."].contains(&&**name) && !name.contains(['/', '\0']);
        let is_word = role.name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"_-".contains(&byte));
        let names_members = |text: &str| text.contains("member}") || text.contains("members}");
        let needs_client = !self.maelstrom && self.has_clients() && role.serves != Some(false);
        first_broken([
            (
                is_word && role.name != "target",
                "its name must consist of letters, digits, _ and -, and not be `target`",
            ),
            (role.node.is_some(), "`node` is missing: the command of a server"),
            (
                !needs_client || role.client.is_some(),
                "`client` is missing: the command of a client; or set `maelstrom = true`, or name a `driver` or a `test`",
            ),
            (!self.maelstrom || role.client.is_none(), "nodes that speak Maelstrom's protocol have no `client`"),
            (!self.has_driver() || role.client.is_none(), "a `driver` or a `test` takes the place of the `client`"),
            (role.nodes.is_none_or(|nodes| (1..=8).contains(&nodes)), "`nodes` must be between 1 and 8"),
            (role.survives < role.nodes.unwrap_or(1), "`survives` needs `nodes`, and must be less than that"),
            (role.survives == 0 || role.faults != Some(false), "`survives` has no effect with `faults = false`"),
            (
                role.survives.max(self.survives) == 0 || self.templates.is_none(),
                "`survives` does not apply to `templates`, whose last commands expect all nodes",
            ),
            (role.member.as_ref().is_none_or(|it| !names_members(it)), "`member` cannot contain {member} or {members}"),
            (
                !role.environment.contains_key(ANTITHESIS_VARIABLE),
                "vopr sets ANTITHESIS_SDK_LOCAL_OUTPUT itself, and would not see the assertions in another file",
            ),
            (role.files.keys().all(is_plain), "a key of `files` must be the name of a file, without a folder"),
        ])
    }

    fn check_procedures(&self, roles: &[Role]) -> Result<(), String> {
        let restores = roles.iter().any(|role| role.restore.is_some());
        let rewinds = restores || roles.iter().any(|role| role.lost_quorum.is_some());
        // These clients build on earlier replies, and would not notice that the cluster has gone back.
        let workload = sim::workloads::named(self.workload.as_deref().unwrap_or("register"), None);
        let remembers = workload.is_ok_and(|it| ["log", "kafka", "watch", "lock", "queue"].contains(&it.name()));
        let upgrades = roles.iter().any(|role| role.upgrade.is_some());
        first_broken([
            (upgrades || self.rollback.0 == Rollback::Never, "`rollback` needs `upgrade`"),
            (upgrades || !self.upgrade_needs_clean_stop, "`upgrade_needs_clean_stop` needs `upgrade`"),
            (upgrades || self.finish_upgrade.is_none(), "`finish_upgrade` needs `upgrade`"),
            (!restores || self.admin.contains_key("backup"), "`restore` needs the command `backup` under `[admin]`"),
            (restores || !self.own_backups, "`own_backups` needs `restore`"),
            (
                !rewinds || self.has_clients() && !self.maelstrom,
                "`restore` and `lost_quorum` take writes back, so they need a `client` with a workload",
            ),
            (
                !rewinds || !remembers,
                "`restore` and `lost_quorum` cannot be judged by the workloads log, kafka, watch, lock and queue",
            ),
            (
                roles
                    .iter()
                    .all(|role| role.lost_quorum.is_none() || role.nodes != Some(1) && role.faults != Some(false)),
                "`lost_quorum` needs several nodes that faults may hit",
            ),
        ])
    }

    fn check(&self, roles: &[Role]) -> Result<(), String> {
        let within = |span: Option<Span>, min, max| span.is_none_or(|Span(time)| (min..=max).contains(&time));
        let nodes: usize = roles.iter().map(|role| usize::from(role.nodes.unwrap_or(1))).sum();
        let has_both = |kinds: &Vec<Operation>| kinds.contains(&Operation::Read) && kinds.contains(&Operation::Write);
        let has_workload = self.names_workload();
        let has_driver = self.has_driver();
        first_broken([
            (
                !self.new_addresses || !self.maelstrom && self.crashes != Some(false),
                "`new_addresses` needs servers that have sockets and may crash",
            ),
            (usize::from(self.survives) < nodes, "`survives` must be less than the number of nodes"),
            (nodes <= REPLICAS_MAX, "the roles must have at most 8 nodes together"),
            (
                !has_driver || nodes < REPLICAS_MAX,
                "a `driver` or a `test` has a machine of its own, so there are at most 7 nodes",
            ),
            (!self.has_clients() || roles.iter().any(|role| role.serves != Some(false)), "no role serves the clients"),
            (
                roles.iter().any(|role| role.faults != Some(false)),
                "all roles have `faults = false`, so nothing would be tested",
            ),
            (
                !has_driver || !has_workload && !self.maelstrom,
                "a `driver` or a `test` chooses its operations itself, so it has no workload",
            ),
            (
                has_driver || self.final_check.is_none(),
                "`final` needs a `driver` or a `test`; a workload has its own final reads",
            ),
            (
                !self.is_alone || self.expected_errors.is_none(),
                "`expected_errors` needs a `test`, a `driver` or clients",
            ),
            (self.history.is_none() || self.is_test, "`history` needs a `test`, which records it"),
            (self.operations.as_ref().is_none_or(has_both), "`operations` needs read and write"),
            (within(self.timeout, MILLISECOND, 60 * SECOND), "`timeout` must be between 1ms and 60s"),
            (within(self.startup, MILLISECOND, 600 * SECOND), "`startup` must be between 1ms and 10m"),
            (within(self.recovery, SECOND, 600 * SECOND), "`recovery` must be between 1s and 10m"),
            (within(self.calm, 0, 600 * SECOND), "`calm` must be at most 10m"),
            (within(self.slack, 0, 100 * MILLISECOND), "`slack` must be at most 100ms"),
            (within(self.warm_up, 0, 60 * SECOND), "`warm_up` must be at most 60s"),
            (self.speed.is_none_or(|speed| (1..=100).contains(&speed)), "`speed` must be between 1 and 100"),
            (self.clients_max.is_none_or(|count| (4..=64).contains(&count)), "`clients_max` must be between 4 and 64"),
            (self.requests_max.is_none_or(|count| count <= 100_000), "`requests_max` must be at most 100000"),
            (self.value_bytes_max.is_none_or(|bytes| bytes <= 1 << 20), "`value_bytes_max` must be at most 1048576"),
            (within(self.fault_max, 0, 3_600 * SECOND), "`fault_max` must be at most 60m"),
        ])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn roles_keep_their_order_and_inherit_from_the_top() {
        let text = "client = 'c'\nenvironment.A = '1'\n[roles.z]\nnode = 'z'\nnodes = 2\n[roles.a]\nnode = 'a'\nenvironment.A = '2'";
        let (_, roles) = Keys::parse(text).unwrap();
        let seen: Vec<_> =
            roles.iter().map(|it| (&*it.name, it.nodes, &*it.environment["A"], it.client.is_some())).collect();
        assert_eq!(seen, [("z", Some(2), "1", true), ("a", Some(1), "2", true)]);
    }

    #[test]
    fn roles_are_upgraded_in_stages_that_have_no_cycle() {
        let stages = |after: [&str; 3]| {
            let role = |(name, after): (&str, &str)| {
                let after = if after.is_empty() { String::new() } else { format!("upgrade_after = '{after}'") };
                format!("[roles.{name}]\nnode = 'old'\nupgrade = 'new'\n{after}\n")
            };
            let text: String = ["a", "b", "c"].into_iter().zip(after).map(role).collect();
            let (_, roles) = Keys::parse(&format!("{text}[roles.d]\nnode = 'old'"))?;
            Ok::<Vec<_>, String>(roles.iter().map(|role| role.upgrade_stage).collect())
        };
        assert_eq!(stages(["c", "", "b"]), Ok(vec![2, 0, 1, 0]));
        for (after, error) in [
            (["b", "c", "b"], "role a: `upgrade_after` leads into a cycle"),
            (["", "b", ""], "role b: `upgrade_after` leads into a cycle"),
            (["b", "e", ""], "role b: `upgrade_after` has to name another role"),
            (["d", "", ""], "role a: `upgrade_after` has to name another role"),
        ] {
            assert!(stages(after).unwrap_err().starts_with(error), "{after:?}");
        }
    }

    #[test]
    fn a_duration_has_a_unit_or_counts_milliseconds() {
        let timeout = |value| Keys::parse(&format!("node = 'a'\nclient = 'b'\ntimeout = {value}")).unwrap().0.timeout;
        assert_eq!(["1500", "'1.5s'"].map(timeout), [Some(Span(1500 * MILLISECOND)); 2]);
    }
}
