//! What a cluster file means for scenarios: which faults the cluster lacks, and what the actions of a plan stand for.

use std::collections::{BTreeMap, BTreeSet};

use scenarios::Layout;
use scenarios::roster::Roster;
use sim::base::time::SECOND;
use sim::plan::label::Label;
use sim::plan::named::Bounds;
use sim::protocol::observation::Fault;
use sim::{ActionKind, ReplicaSet};

use super::{Cluster, PowerLoss, Role};

const NETWORK: [Fault; 9] = [
    Fault::Partition,
    Fault::Cut,
    Fault::Link,
    Fault::Clog,
    Fault::Loss,
    Fault::Delay,
    Fault::Duplication,
    Fault::Reordering,
    Fault::Throttling,
];
const CRASHES: [Fault; 4] = [Fault::Crash, Fault::CrashMidway, Fault::PowerLoss, Fault::Stranding];
const DISK: [Fault; 3] = [Fault::DiskError, Fault::DiskSlow, Fault::DiskFull];
const DAMAGE: [Fault; 6] = [
    Fault::BitFlip,
    Fault::FlippedBits,
    Fault::TruncatedRecord,
    Fault::ShiftedRecord,
    Fault::LostWrite,
    Fault::MisdirectedWrite,
];
const NEVER: [Fault; 5] = [Fault::Lie, Fault::Twins, Fault::Garbling, Fault::StaleRead, Fault::DuplicateRequest];

impl Cluster {
    /// What scenarios have to know of the cluster.
    pub(crate) fn layout(&self) -> &Layout {
        &self.layout
    }

    pub(super) fn describe_layout(&self) -> Layout {
        let (keys, admin, nodes) = (&self.keys, &self.admin, self.stated_nodes());
        let (has_driver, has_peers) = (keys.has_driver(), nodes != Some(1));
        let operations = [
            (Fault::Transfer, has_peers && admin.transfer.is_some()),
            (Fault::Wipe, self.usual_nodes() >= 3 && admin.replaces),
            (Fault::Reconfiguration, has_peers && admin.remove.is_some()),
            (Fault::Tuning, !admin.custom.is_empty() || self.roster.has_upgrade || !self.roster.survivors.is_empty()),
        ];
        let those = |wanted| operations.iter().filter(|it| it.1 == wanted).map(|it| it.0).collect::<Vec<_>>();
        let lacking: [(bool, &[Fault], &str); 10] = [
            (true, &NEVER, "it needs a fault that servers do not get"),
            (!has_peers && !has_driver, &NETWORK, "it is about the network, and the cluster has one node"),
            (
                !self.duplicates(),
                &[Fault::Duplication],
                "it repeats messages, and the file does not say `duplicates = true`",
            ),
            (!self.crashes(), &CRASHES, "it crashes nodes, and the file says `crashes = false` or means it by default"),
            (!self.crashes() && keys.maelstrom, &DISK, "it is about disks, and the nodes keep nothing there"),
            (
                keys.disk_errors == Some(false),
                &[Fault::DiskError, Fault::DiskFull],
                "it makes a disk fail, and the file says `disk_errors = false`",
            ),
            (!keys.checksums, &DAMAGE, "it damages files, and the file does not say `checksums = true`"),
            (has_driver, &[Fault::Burst, Fault::ClientCrash], "it is about clients, and a driver takes their place"),
            (keys.is_alone, &[Fault::Burst, Fault::ClientCrash], "it is about clients, and there are none"),
            (true, &those(false), "it needs an operation that `[admin]` does not have"),
        ];
        let lacking = lacking.iter().filter(|(is_lacking, ..)| *is_lacking);
        Layout {
            nodes,
            has_driver,
            lacks: lacking.flat_map(|(_, faults, why)| faults.iter().map(|fault| (*fault, *why))).collect(),
            only_kills: (keys.power_loss == PowerLoss::None)
                .then_some("it cuts the power, and the file says `power_loss = false`"),
            operations: those(true),
        }
    }

    pub(super) fn describe_roster(&self) -> Roster {
        let (keys, nodes) = (&self.keys, self.usual_nodes());
        let of_roles = |is_hit| {
            let those = (0..self.roles.len()).filter(move |role| self.roles[*role].faults.unwrap_or(true) == is_hit);
            those.map(move |role| self.nodes_of(role, nodes))
        };
        let has_order = self.roles.iter().any(|role| role.upgrade_stage > 0);
        let is_first = |role: &Role| role.upgrade.is_some() && role.upgrade_stage == 0;
        Roster {
            commands: self.admin.custom.iter().map(|(name, _)| Label::of(name)).collect(),
            has_upgrade: self.roles.iter().any(|role| role.upgrade.is_some()),
            upgraded_first: (0..nodes).filter(|id| has_order && is_first(self.role(*id, nodes))).collect(),
            rollback: keys.rollback.0,
            has_restore: self.backup().is_some(),
            survivors: (0..nodes).filter(|id| self.role(*id, nodes).lost_quorum.is_some()).collect(),
            roles: of_roles(true).filter(|_| self.roles.len() > 1).collect(),
            exempt: ReplicaSet(of_roles(false).flatten().map(|id| 1 << id).sum()),
            has_leader: keys.leader.is_some() || keys.observations.leads.is_some(),
            has_test: keys.has_test(),
            has_connections: !keys.maelstrom,
            has_deadline: keys.recovery.is_some(),
            has_failover: keys.survives > 0 || self.roles.iter().any(|role| role.survives > 0),
            has_health_check: self.roles.iter().any(|role| role.healthy.is_some()),
            has_replicas: of_roles(true).any(|nodes| nodes.len() > 1) && keys.templates.is_none(),
            has_new_addresses: keys.new_addresses,
            date: keys.date.map_or(0, super::Date::second),
            has_new_keys: self.has_new_keys(),
            has_endless_faults: keys.fault_max.is_none() && !keys.has_test(),
            bounds: self.bounds(),
            names: self.names(),
        }
    }

    /// Whether the file promises service without these nodes.
    pub(crate) fn survives(&self, away: ReplicaSet, nodes: u8) -> bool {
        let lost = |role| away.iter().filter(|id| self.nodes_of(role, nodes).contains(&id.0)).count();
        let by_roles = self.roles.iter().enumerate().all(|(number, role)| lost(number) <= role.survives.into());
        let may_be_hit = ReplicaSet::first(nodes).without(self.roster.exempt);
        let can_be_asked = self.serving(nodes).any(|id| away.0 >> id & 1 == 0) || !self.keys.has_clients();
        can_be_asked && away.without(may_be_hit).is_empty() && (by_roles || away.len() <= self.keys.survives.into())
    }

    /// The only node of a role has the name of the role, and several nodes add their `{index}`.
    fn names(&self) -> BTreeMap<u8, String> {
        let mut names = BTreeMap::new();
        for (number, role) in self.roles.iter().enumerate().filter(|(_, role)| !role.name.is_empty()) {
            let nodes = self.nodes_of(number, self.usual_nodes());
            let name =
                |id| if nodes.len() == 1 { role.name.clone() } else { format!("{}-{}", role.name, id - nodes.start) };
            names.extend(nodes.clone().map(|id| (id, name(id))));
        }
        let driver = if self.keys.has_test() { "test" } else { "driver" };
        let is_named = self.keys.has_driver() && names.values().all(|name| name != driver);
        names.extend(self.stated_nodes().filter(|_| is_named).map(|id| (id, driver.into())));
        // The role `a-0` must not share its name, and so its log, with the first node of the role `a`.
        let is_unique = names.values().collect::<BTreeSet<_>>().len() == names.len();
        if is_unique { names } else { BTreeMap::new() }
    }

    fn bounds(&self) -> Bounds {
        let (keys, usual) = (&self.keys, Bounds::default());
        // A test has timeouts of its own, and the messages of Maelstrom's protocol have no field for a size.
        let seconds = if keys.has_test() { 0 } else { Bounds::WIDEST.seconds };
        Bounds {
            clients: keys.clients_max.unwrap_or(usual.clients),
            requests: keys.requests_max.unwrap_or(usual.requests),
            bytes: if keys.maelstrom { 0 } else { keys.value_bytes_max.unwrap_or(usual.bytes) },
            seconds: keys.fault_max.map_or(seconds, |span| (span.0 / SECOND) as u32),
        }
    }

    /// The words for an action of an earlier release that means something else for servers than for other systems.
    pub(crate) fn describe(&self, what: &ActionKind) -> Option<String> {
        self.roster.named(what, self.usual_nodes()).map(|named| named.to_string())
    }
}
