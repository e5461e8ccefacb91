//! The faults that the world injects, as observations name them. `plan/action_kind.rs` has what each of them carries.

use serde::{Deserialize, Serialize};

/// The part of the system that a fault concerns.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FaultFamily {
    /// The network.
    Network,
    /// A disk.
    Storage,
    /// A replica's process.
    Crash,
    /// A clock, or the time service.
    Clock,
    /// A liar.
    Byzantine,
    /// A client; these are normal events for the cluster, not errors of its environment.
    Client,
    /// A request of the administrator.
    Administration,
    /// The order of the plan itself; nothing happens to the cluster.
    Plan,
}

impl FaultFamily {
    /// The number of families.
    pub const COUNT: usize = FaultFamily::Plan as usize + 1;
}

/// An entry is `Fault: family, damages disks;` or `keeps disks;`. Digests contain the numbers of the faults, so a new
/// one goes to the end.
macro_rules! faults {
    ($($(#[$doc:meta])* $name:ident: $family:ident, $damages:ident disks;)*) => {
        /// A kind of fault, without its parameters.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
        #[repr(u8)]
        pub enum Fault {
            $($(#[$doc])* $name,)*
        }

        impl Fault {
            /// The number of kinds of faults.
            pub const COUNT: usize = [$(Fault::$name),*].len();

            /// The part of the system that the fault concerns.
            pub fn family(self) -> FaultFamily {
                match self {
                    $(Fault::$name => FaultFamily::$family,)*
                }
            }

            /// Whether the fault makes a disk return other content than was written.
            pub fn damages(self) -> bool {
                match self {
                    $(Fault::$name => faults!(@ $damages),)*
                }
            }
        }
    };
    (@ damages) => { true };
    (@ keeps) => { false };
}

faults! {
    /// Some replicas are cut off from the others.
    Partition: Network, keeps disks;
    /// One direction of a replica's links is cut.
    Cut: Network, keeps disks;
    /// One direction of a replica's links holds its messages.
    Clog: Network, keeps disks;
    /// Messages are lost.
    Loss: Network, keeps disks;
    /// Messages are delayed.
    Delay: Network, keeps disks;
    /// Messages are delivered twice.
    #[serde(alias = "Duplicate")]
    Duplication: Network, keeps disks;
    /// Messages overtake each other.
    #[serde(alias = "Reorder")]
    Reordering: Network, keeps disks;
    /// A replica crashes, and restarts after a while.
    Crash: Crash, keeps disks;
    /// All replicas crash at once, and restart after a while.
    PowerLoss: Crash, keeps disks;
    /// A replica stops for a while and then continues with its state unchanged.
    Pause: Crash, keeps disks;
    /// A bit on a disk flips.
    BitFlip: Storage, damages disks;
    /// A completed write is lost: the disk holds the older data.
    LostWrite: Storage, damages disks;
    /// A completed write went to the place of another record.
    MisdirectedWrite: Storage, damages disks;
    /// Reads and syncs fail.
    DiskError: Storage, keeps disks;
    /// Reads and syncs are slow.
    DiskSlow: Storage, keeps disks;
    /// The disk is full.
    DiskFull: Storage, keeps disks;
    /// A wall clock jumps.
    ClockStep: Clock, keeps disks;
    /// A clock runs too slow or too fast.
    ClockDrift: Clock, keeps disks;
    /// A clock stands still.
    ClockFreeze: Clock, keeps disks;
    /// A client sends a burst of requests without pausing.
    Burst: Client, keeps disks;
    /// A client crashes and starts a new session.
    ClientCrash: Client, keeps disks;
    /// A client sends its request twice.
    DuplicateRequest: Client, keeps disks;
    /// A replica lies.
    Lie: Byzantine, keeps disks;
    /// The time service is unreachable.
    NoNtp: Clock, keeps disks;
    /// The time service sends a wrong time.
    WrongNtp: Clock, keeps disks;
    /// Several bits of a record flip.
    FlippedBits: Storage, damages disks;
    /// The end of a record is lost.
    TruncatedRecord: Storage, damages disks;
    /// Bytes are inserted into a record.
    ShiftedRecord: Storage, damages disks;
    /// Reads return older content or another record.
    StaleRead: Storage, damages disks;
    /// The administrator asks for a change of the membership.
    #[serde(alias = "Reconfigure")]
    Reconfiguration: Administration, keeps disks;
    /// Messages are damaged on the way.
    #[serde(alias = "Garble")]
    Garbling: Network, keeps disks;
    /// A replica crashes while it handles an event, between two of its effects.
    CrashMidway: Crash, keeps disks;
    /// The links of a replica carry only so many bytes per second.
    #[serde(alias = "Throttle")]
    Throttling: Network, keeps disks;
    /// A liar runs twice under one identity.
    Twins: Byzantine, keeps disks;
    /// The administrator wants another leader.
    Transfer: Administration, keeps disks;
    /// A replica's disk is replaced by an empty one.
    Wipe: Storage, damages disks;
    /// A task of a replica gets no processor time.
    Starvation: Crash, keeps disks;
    /// The next part of the plan begins.
    Branch: Plan, keeps disks;
    /// The heal phase begins early.
    Heal: Plan, keeps disks;
    /// Single links are cut.
    Link: Network, keeps disks;
    /// A replica stays down, or loses links, for good: also in the heal phase.
    Stranding: Crash, keeps disks;
    /// Replicas start with other options.
    Tuning: Administration, keeps disks;
    /// A lie that is derived from the structure of messages.
    Falsification: Byzantine, keeps disks;
    /// The liars forget what they have signed.
    Amnesia: Byzantine, keeps disks;
    /// The validators get other weights.
    Weighing: Administration, keeps disks;
}
