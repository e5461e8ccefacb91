//! The configuration of a run: cluster, network, disks, clocks, workload. It is plain data and part of every `.kmb`
//! file, so it is checked (`Config::check`) before anything is built from it. `settings.rs` lists it by name.

use crate::base::ids::{CLIENTS_MAX, REPLICAS_MAX, ReplicaSet};
use crate::base::time::{MICROSECOND, MILLISECOND, SECOND, Time, transfer};
use crate::base::words::time;

/// The bounds of a bandwidth, in bytes per second.
const BANDWIDTH_MIN: u64 = 100_000;
const BANDWIDTH_MAX: u64 = 1 << 40;
/// Sizes, quorums and timeouts of the cluster under test.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cluster {
    /// The number of replicas, members and spares.
    pub replicas: u8,
    /// r: the number of replicas that must hold an entry durably before it is committed.
    pub replication_quorum: u8,
    /// v: the number of DoViewChange messages that a new view needs.
    pub view_change_quorum: u8,
    /// b: the number of replicas that may lie; 0 for protocols that tolerate only crashes.
    pub byzantine: u8,
    /// The most uncommitted entries that a primary may have in its log.
    pub pipeline_max: u16,
    /// The largest payload of a request, in bytes.
    pub request_bytes_max: u16,
    /// The most entries that a replica's log can hold.
    pub log_slots: u32,
    /// The interval at which an idle primary sends its commit number.
    pub heartbeat: Time,
    /// How long a backup waits for its primary before it asks for the next view.
    pub view_change_timeout: Time,
    /// The interval at which a replica asks the others for their time; 0: never, and commit timestamps merely count.
    pub clock_ping: Time,
    /// How long a replica collects clock samples before it compares the clocks.
    pub clock_epoch: Time,
    /// The largest error of a good clock against true time.
    pub clock_tolerance: Time,
    /// The most client sessions that the cluster keeps. Clients then register before their first request, and may be
    /// evicted. With 0, clients choose their own session numbers, and none is evicted.
    pub sessions_max: u16,
    /// The most reads per second of a replica's background scrubber; 0 switches it off.
    pub scrub_iops: u32,
    /// The longest time in which the scrubber has to check the whole disk once.
    pub scrub_tour_max: Time,
    /// The most requests for missing entries that a replica may have in progress.
    pub repair_credits: u16,
    /// The most entries that one such request may ask for.
    pub repair_entries: u16,
    /// The time without an answer after which such a request is no longer in progress.
    pub repair_expiry: Time,
    /// At least one in this many such requests goes to the peer that was asked longest ago, even if it was slow.
    pub repair_explore: u16,
    /// A primary that has received nothing from a replication quorum for this long steps down; 0 for never.
    pub abdicate_timeout: Time,
    /// A replica whose primary commits nothing for this long, although entries are waiting, asks for a view change; 0
    /// for never.
    pub commit_stall_timeout: Time,
    /// How long a StartViewChange message counts; 0 for twice `view_change_timeout`.
    pub start_view_change_window: Time,
    /// After this many committed ops a replica writes a checkpoint of its state and drops the log before it; 0: never,
    /// and the log keeps all entries.
    pub checkpoint_interval: u32,
    /// How long a replica asks for missing entries before it asks for the whole state.
    pub sync_timeout: Time,
    /// n: the number of initial members, which are the first replicas. The others are spares, which a reconfiguration
    /// may make members. 0: all replicas are members, and the membership is fixed.
    pub members: u8,
    /// An option of hosted libraries, like the five that follow; other systems ignore them. The replica that is
    /// preferred as the leader, from 1; 0: none.
    pub preferred_leader: u8,
    /// 1: a replica asks whether it would be elected before it begins an election; 0: it does not.
    pub pre_vote: u8,
    /// 1: a leader that hears from no quorum steps down; 0: it does not.
    pub check_quorum: u8,
    /// The most messages with entries that a leader sends to a follower without an answer.
    pub inflight_max: u16,
    /// The most bytes of entries in one message; a message has at least one entry.
    pub message_bytes_max: u32,
    /// 1: a leader adds entries to messages that wait to be sent; 0: it does not.
    pub batching: u8,
    /// Where a read of a key takes place (`System::READS_PAST_LOG`). 0: at its entry in the log. 1: at a leader that has
    /// asked a quorum whether it still leads. 2: at a leader that relies on its lease. 3: as 1, and at followers that
    /// have asked the leader.
    pub reads_past_log: u8,
}

impl Cluster {
    /// n: the number of initial members.
    pub fn size(&self) -> u8 {
        if self.members == 0 { self.replicas } else { self.members }
    }

    /// The initial members.
    pub fn initial(&self) -> ReplicaSet {
        ReplicaSet::first(self.size())
    }

    /// Whether the membership may change.
    pub fn reconfigures(&self) -> bool {
        self.members > 0
    }

    /// The size of the largest entry of a log, in bytes; a rough upper bound.
    pub fn entry_bytes_max(&self) -> u64 {
        u64::from(self.request_bytes_max) + 256
    }

    /// How many clocks have to agree on the time. Any two sets of this size share more clocks than there are liars, so
    /// a good clock is always among them.
    pub fn clock_quorum(&self) -> usize {
        clock_quorum(self.replicas.into(), self.byzantine)
    }
}

/// The same as [`Cluster::clock_quorum`], for a given number of clocks.
pub fn clock_quorum(clocks: u32, byzantine: u8) -> usize {
    (clocks + u32::from(byzantine)) as usize / 2 + 1
}

/// The network without faults. Delays are drawn uniformly from the range; shares are per million.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Network {
    /// The shortest delay of a message.
    pub delay_min: Time,
    /// The longest delay of a message.
    pub delay_max: Time,
    /// Messages lost, per million.
    pub loss: u32,
    /// Messages delivered twice, per million.
    pub duplication: u32,
    /// Messages allowed to overtake earlier ones of the same link, per million.
    pub reordering: u32,
    /// How many bytes per second a link between two replicas carries in each direction. 0: as many as needed.
    pub bandwidth: u64,
    /// How many bytes may wait for a link that has a bandwidth. While more of them wait, the link loses messages.
    pub queue_bytes: u64,
}

/// The disks without faults.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Disk {
    /// The shortest time that a read or a sync takes.
    pub latency_min: Time,
    /// The longest time that a read or a sync takes.
    pub latency_max: Time,
    /// How many bytes per second a disk reads or writes, one operation after the other. 0: as many as needed, and no
    /// operation waits for another.
    pub bandwidth: u64,
}

impl Disk {
    /// The longest time that a read or a sync of this many bytes takes once its turn has come.
    pub fn operation_max(&self, bytes: u64) -> Time {
        self.latency_max + transfer(bytes, self.bandwidth)
    }
}

/// The clocks without faults.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Clock {
    /// A replica's wall clock starts up to this much before or after the true time.
    pub offset_max: Time,
    /// A replica's clocks run up to this much too slow or too fast, in parts per million.
    pub drift_max: u32,
    /// The interval at which the time service sets each wall clock; 0: there is no time service.
    pub ntp_interval: Time,
    /// The largest error of the time that it sets.
    pub ntp_error_max: Time,
}

/// The workload of the clients.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Workload {
    /// The number of clients; each has one request in progress at a time.
    pub clients: u16,
    /// The number of requests of all clients together.
    pub requests: u32,
    /// The payload of a request in bytes; at least `workload::OPERATION_BYTES`.
    pub request_bytes: u16,
    /// The number of tenants that share the cluster.
    pub tenants: u16,
    /// Reads among the requests, per million.
    pub reads: u32,
    /// The shortest pause of a client between an answer and its next request.
    pub think_min: Time,
    /// The longest pause of a client between an answer and its next request.
    pub think_max: Time,
    /// The time without an answer after which a client sends its request again, to all replicas.
    pub timeout: Time,
}

/// The whole effective configuration of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Config {
    /// Replicas, quorums, timeouts.
    pub cluster: Cluster,
    /// The network without faults.
    pub network: Network,
    /// The disks without faults.
    pub disk: Disk,
    /// The clocks without faults.
    pub clock: Clock,
    /// The clients.
    pub workload: Workload,
    /// The start of the heal phase: from this time on no fault is injected, and all active faults end.
    pub heal_at: Time,
    /// How long after `heal_at` the cluster may take to answer every request and to converge.
    pub heal_max: Time,
}

impl Default for Config {
    /// Three replicas that crash but do not lie, on a local network, and three clients with 40 small requests.
    fn default() -> Self {
        Config {
            cluster: Cluster {
                replicas: 3,
                replication_quorum: 2,
                view_change_quorum: 2,
                byzantine: 0,
                pipeline_max: 16,
                request_bytes_max: 96,
                log_slots: 1024,
                heartbeat: 40 * MILLISECOND,
                view_change_timeout: 200 * MILLISECOND,
                clock_ping: 0,
                clock_epoch: 150 * MILLISECOND,
                clock_tolerance: 10 * MILLISECOND,
                sessions_max: 0,
                scrub_iops: 0,
                scrub_tour_max: SECOND,
                repair_credits: 2,
                repair_entries: 16,
                repair_expiry: 60 * MILLISECOND,
                repair_explore: 16,
                abdicate_timeout: 0,
                commit_stall_timeout: 0,
                start_view_change_window: 0,
                checkpoint_interval: 0,
                sync_timeout: 150 * MILLISECOND,
                members: 0,
                preferred_leader: 0,
                pre_vote: 1,
                check_quorum: 1,
                inflight_max: 256,
                message_bytes_max: 1 << 20,
                batching: 0,
                reads_past_log: 0,
            },
            network: Network {
                delay_min: 500 * MICROSECOND,
                delay_max: 2 * MILLISECOND,
                loss: 0,
                duplication: 0,
                reordering: 0,
                bandwidth: 0,
                queue_bytes: 65_536,
            },
            disk: Disk { latency_min: 100 * MICROSECOND, latency_max: 800 * MICROSECOND, bandwidth: 0 },
            clock: Clock { offset_max: 2 * MILLISECOND, drift_max: 50, ntp_interval: 0, ntp_error_max: MILLISECOND },
            workload: Workload {
                clients: 3,
                requests: 40,
                request_bytes: 64,
                tenants: 2,
                reads: 300_000,
                think_min: 5 * MILLISECOND,
                think_max: 60 * MILLISECOND,
                timeout: 300 * MILLISECOND,
            },
            heal_at: 3 * SECOND,
            heal_max: 13 * SECOND,
        }
    }
}

impl Config {
    /// Checks that a run can be built from this configuration within bounded time and memory.
    ///
    /// # Errors
    /// One line that names the first setting that is out of its bounds.
    pub fn check(&self) -> Result<(), String> {
        self.check_ranges()?;
        self.check_feasible()?;
        self.check_events()
    }

    /// The same without asking whether a correct cluster can do what the configuration asks of it.
    pub(crate) fn check_bounds(&self) -> Result<(), String> {
        self.check_ranges()?;
        self.check_events()
    }

    fn check_ranges(&self) -> Result<(), String> {
        let Cluster { replicas, replication_quorum, view_change_quorum, byzantine, .. } = self.cluster;
        let within = |name: &str, value: u64, min: u64, max: u64| {
            if (min..=max).contains(&value) {
                Ok(())
            } else {
                Err(format!("{name} is {value}; it must be between {min} and {max}"))
            }
        };
        let ordered = |name: &str, min: Time, max: Time| {
            let is_above = || format!("{name}_max is {}, which is below the {} of {name}_min", time(max), time(min));
            if min <= max { Ok(()) } else { Err(is_above()) }
        };
        within("replicas", replicas.into(), 1, REPLICAS_MAX as u64)?;
        within("members", self.cluster.members.into(), 0, replicas.into())?;
        let members = self.cluster.size();
        within("replication_quorum", replication_quorum.into(), 1, members.into())?;
        within("view_change_quorum", view_change_quorum.into(), 1, members.into())?;
        within("byzantine", byzantine.into(), 0, u64::from(members) - 1)?;
        if replication_quorum + view_change_quorum <= members + 2 * byzantine {
            return Err(format!(
                "quorums: replication_quorum + view_change_quorum ({replication_quorum} + {view_change_quorum}) must be \
                 more than the members + 2 * byzantine ({members} + 2 * {byzantine}); raise the quorums"
            ));
        }
        if byzantine > 0 && members < replicas {
            return Err(format!(
                "{members} of {replicas} replicas are members; with Byzantine replicas, all replicas have to be members"
            ));
        }
        within("pipeline_max", self.cluster.pipeline_max.into(), 1, 1024)?;
        within("request_bytes_max", self.cluster.request_bytes_max.into(), 32, 4096)?;
        within("log_slots", self.cluster.log_slots.into(), 8, 65_536)?;
        within("heartbeat", self.cluster.heartbeat, MILLISECOND, 10 * SECOND)?;
        within("view_change_timeout", self.cluster.view_change_timeout, MILLISECOND, 60 * SECOND)?;
        within("scrub_iops", self.cluster.scrub_iops.into(), 0, 10_000)?;
        within("scrub_tour_max", self.cluster.scrub_tour_max, MILLISECOND, 600 * SECOND)?;
        within("repair_credits", self.cluster.repair_credits.into(), 1, 64)?;
        within("repair_entries", self.cluster.repair_entries.into(), 1, 32)?;
        within("repair_expiry", self.cluster.repair_expiry, MILLISECOND, 60 * SECOND)?;
        within("repair_explore", self.cluster.repair_explore.into(), 1, 1024)?;
        within("abdicate_timeout", self.cluster.abdicate_timeout, 0, 60 * SECOND)?;
        within("commit_stall_timeout", self.cluster.commit_stall_timeout, 0, 60 * SECOND)?;
        within("start_view_change_window", self.cluster.start_view_change_window, 0, 60 * SECOND)?;
        let interval = u64::from(self.cluster.checkpoint_interval);
        if interval > 0 {
            within("checkpoint_interval", interval, 2, 16_384)?;
            // Two checkpoints may lie between the newest durable one and the commit number, and the pipeline beyond it.
            let needed = 2 * interval + u64::from(self.cluster.pipeline_max);
            within("log_slots", self.cluster.log_slots.into(), needed, 65_536)?;
        }
        within("sync_timeout", self.cluster.sync_timeout, MILLISECOND, 60 * SECOND)?;
        within("delay_min", self.network.delay_min, 1, 10 * SECOND)?;
        within("delay_max", self.network.delay_max, 1, 10 * SECOND)?;
        ordered("delay", self.network.delay_min, self.network.delay_max)?;
        within("loss", self.network.loss.into(), 0, 1_000_000)?;
        within("duplication", self.network.duplication.into(), 0, 1_000_000)?;
        within("reordering", self.network.reordering.into(), 0, 1_000_000)?;
        if self.network.bandwidth > 0 {
            within("network bandwidth", self.network.bandwidth, BANDWIDTH_MIN, BANDWIDTH_MAX)?;
        }
        within("queue_bytes", self.network.queue_bytes, 1024, 1 << 30)?;
        within("disk latency_min", self.disk.latency_min, 1, 10 * SECOND)?;
        within("disk latency_max", self.disk.latency_max, 1, 10 * SECOND)?;
        ordered("latency", self.disk.latency_min, self.disk.latency_max)?;
        if self.disk.bandwidth > 0 {
            within("disk bandwidth", self.disk.bandwidth, BANDWIDTH_MIN, BANDWIDTH_MAX)?;
        }
        within("clock offset_max", self.clock.offset_max, 0, 1000 * SECOND)?;
        within("clock drift_max", self.clock.drift_max.into(), 0, 100_000)?;
        within("clients", self.workload.clients.into(), 1, CLIENTS_MAX as u64)?;
        within("requests", self.workload.requests.into(), 1, 60_000)?;
        within(
            "request_bytes",
            self.workload.request_bytes.into(),
            crate::config::workload::OPERATION_BYTES as u64,
            self.cluster.request_bytes_max.into(),
        )?;
        within("tenants", self.workload.tenants.into(), 1, 1024)?;
        within("reads", self.workload.reads.into(), 0, 1_000_000)?;
        within("think_min", self.workload.think_min, 0, 60 * SECOND)?;
        within("think_max", self.workload.think_max, 0, 60 * SECOND)?;
        ordered("think", self.workload.think_min, self.workload.think_max)?;
        within("client timeout", self.workload.timeout, MILLISECOND, 60 * SECOND)?;
        within("sessions_max", self.cluster.sessions_max.into(), 0, CLIENTS_MAX as u64)?;
        if self.cluster.sessions_max > 0 {
            // Each registration takes a slot of the log, and a client's values have only a few bits for its sessions.
            within("log_slots where clients register", self.cluster.log_slots.into(), 8, 2048)?;
        }
        within("heal_at", self.heal_at, 0, 600 * SECOND)?;
        within("heal_max", self.heal_max, MILLISECOND, 600 * SECOND)?;
        self.check_clocks()?;
        self.check_options()
    }

    /// Checks the options of hosted libraries.
    fn check_options(&self) -> Result<(), String> {
        let Cluster { replicas, preferred_leader, pre_vote, check_quorum, batching, .. } = self.cluster;
        let Cluster { inflight_max, message_bytes_max, reads_past_log, .. } = self.cluster;
        for (name, value, min, max) in [
            ("preferred_leader", preferred_leader.into(), 0, replicas.into()),
            ("pre_vote", pre_vote.into(), 0, 1),
            ("check_quorum", check_quorum.into(), 0, 1),
            ("inflight_max", inflight_max.into(), 1, 4096),
            ("message_bytes_max", message_bytes_max, 0, 1 << 20),
            ("batching", batching.into(), 0, 1),
            ("reads_past_log", reads_past_log.into(), 0, 3),
        ] {
            if !(min..=max).contains(&value) {
                return Err(format!("{name} is {value}; it must be between {min} and {max}"));
            }
        }
        if (reads_past_log, check_quorum) == (2, 0) {
            return Err("reads_past_log is 2; a lease needs check_quorum".into());
        }
        Ok(())
    }

    /// Checks the assumptions of `invariants/clocks/clock_offset_detection.rs`: an epoch is long enough for several
    /// answers, and short enough that drift matters less than the tolerance.
    fn check_clocks(&self) -> Result<(), String> {
        let Cluster { clock_ping, clock_epoch, clock_tolerance, .. } = self.cluster;
        let Clock { ntp_interval, ntp_error_max, .. } = self.clock;
        for (name, value, max) in [
            ("clock_ping", clock_ping, clock_epoch / 4),
            ("clock_epoch", clock_epoch, 20 * clock_tolerance.min(SECOND)),
            ("clock_tolerance", clock_tolerance, SECOND),
            ("ntp_interval", ntp_interval, 600 * SECOND),
            ("ntp_error_max", ntp_error_max, 1000 * SECOND),
        ] {
            if value > max {
                return Err(format!("{name} is {value}; it must be at most {max}"));
            }
        }
        for (name, value) in [("clock_ping", clock_ping), ("ntp_interval", ntp_interval)] {
            if value != 0 && value < MILLISECOND {
                return Err(format!("{name} is {value}; it must be 0 or at least {MILLISECOND}"));
            }
        }
        Ok(())
    }
}
