//! What a cluster file means for scenarios: which faults the cluster lacks, and what the actions of a plan stand for.

use scenarios::Layout;
use sim::base::words::time;
use sim::protocol::observation::Fault;
use sim::{ActionKind, ReplicaId};

use super::{Cluster, Custom, PowerLoss};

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
    pub fn layout(&self) -> &Layout {
        &self.layout
    }

    pub(super) fn describe_layout(&self) -> Layout {
        let (keys, admin, nodes) = (&self.keys, &self.admin, self.stated_nodes());
        let (has_driver, has_peers) = (keys.driver.is_some(), nodes != Some(1));
        let operations = [
            (Fault::Transfer, has_peers && admin.transfer.is_some()),
            (Fault::Wipe, self.usual_nodes() >= 3 && admin.replaces),
            (Fault::Reconfiguration, has_peers && admin.remove.is_some()),
            (Fault::Tuning, !admin.custom.is_empty()),
        ];
        let those = |wanted| operations.iter().filter(|it| it.1 == wanted).map(|it| it.0).collect::<Vec<_>>();
        let lacking: [(bool, &[Fault], &str); 9] = [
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

    /// The words for an action that means something else for servers than for other systems.
    pub fn describe(&self, what: &ActionKind) -> Option<String> {
        match *what {
            ActionKind::Kill { target } => Some(format!("kill the processes of {target}, and restart them")),
            ActionKind::Starve { target, duration } => {
                Some(format!("hold threads of {target} between their system calls, for {}", time(duration)))
            }
            ActionKind::Tune { draws } => Some(match self.admin.select(draws, self.usual_nodes())? {
                (Custom::Command(name, _), node) => format!("run `{name}` on {}", ReplicaId(node)),
                (Custom::Upgrade, node) => format!("upgrade {}", ReplicaId(node)),
            }),
            _ => None,
        }
    }
}
