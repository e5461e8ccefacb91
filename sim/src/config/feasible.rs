//! Refuses configurations that no correct cluster can satisfy: timeouts that are shorter than an answer takes, a log without
//! room for all requests, a run that ends before the cluster can converge. With them, the invariants about time would blame
//! the system.
//!
//! The bounds are rough, and rather too strict. `scripts/attack` tries random configurations against them.

use crate::base::time::{SECOND, Time, transfer};
use crate::base::words::time;
use crate::config::spec::{Clock, Cluster, Config, Workload};

/// More events than this take longer than anybody waits for a run.
const EVENTS_MAX: u64 = 50_000_000;

impl Config {
    /// Whether a correct cluster can do all that is asked of it.
    ///
    /// # Errors
    /// One line that names the setting to change, and why.
    pub(super) fn check_feasible(&self) -> Result<(), String> {
        let Cluster { heartbeat, view_change_timeout, abdicate_timeout, commit_stall_timeout, .. } = self.cluster;
        let Workload { timeout, .. } = self.workload;
        // A message there, two writes, and a message back.
        let answer = 2 * (self.network.delay_max + self.sync_max());
        // What may come one after the other once all faults have ended: votes that failed, requests that wait to be asked again,
        // a replica that gives up on single entries and asks for a state.
        let (repair, sync) = (self.cluster.repair_expiry, self.cluster.sync_timeout);
        let converged = 16 * (view_change_timeout + answer) + 8 * timeout + 16 * repair + 8 * sync;
        let needs = [
            (
                "view_change_timeout",
                view_change_timeout,
                heartbeat + 2 * answer + self.message_max() - self.network.delay_max,
                "a backup would give up on a healthy primary",
            ),
            ("client timeout", timeout, answer, "clients would ask again before an answer can arrive"),
            ("repair_expiry", repair, answer, "a replica would ask again before an answer can arrive"),
            ("sync_timeout", sync, answer, "a replica would give up before an answer can arrive"),
            ("heal_max", self.heal_max, converged, "the run would end before the cluster can converge"),
        ];
        let optional = [
            (
                "abdicate_timeout",
                abdicate_timeout,
                heartbeat + 2 * answer,
                "a primary would give up in a healthy cluster",
            ),
            (
                "commit_stall_timeout",
                commit_stall_timeout,
                heartbeat + 2 * answer,
                "a backup would give up on a healthy primary",
            ),
            (
                "start_view_change_window",
                self.cluster.start_view_change_window,
                view_change_timeout,
                "the wishes for a view would not come together",
            ),
        ];
        for (name, value, least, why) in
            needs.into_iter().chain(optional.into_iter().filter(|(_, value, ..)| *value > 0))
        {
            if value < least {
                return Err(format!("{name} is {}, so {why}; it must be at least {}", time(value), time(least)));
            }
        }
        self.check_agreement()?;
        self.check_room()
    }

    /// Whether good clocks agree: a primary without the agreement of a quorum serves nobody.
    fn check_agreement(&self) -> Result<(), String> {
        let Clock { offset_max, drift_max, ntp_interval, ntp_error_max } = self.clock;
        let (span, error) = match ntp_interval {
            0 => (self.heal_at + self.heal_max, offset_max),
            interval => (interval, offset_max.max(ntp_error_max)),
        };
        let error = error + span / 1_000_000 * Time::from(drift_max);
        let tolerance = self.cluster.clock_tolerance;
        if self.cluster.clock_ping > 0 && error > tolerance {
            return Err(format!(
                "clock_tolerance is {}, so good clocks would not agree; with this clock offset_max, drift_max and \
                 ntp_error_max it must be at least {}",
                time(tolerance),
                time(error)
            ));
        }
        Ok(())
    }

    /// Whether the log has room for all requests, and the scrubber time to read them.
    fn check_room(&self) -> Result<(), String> {
        let Cluster { log_slots, checkpoint_interval, scrub_iops, scrub_tour_max, .. } = self.cluster;
        let entries_max = self.entries_max();
        if checkpoint_interval == 0 && log_slots < entries_max {
            return Err(format!(
                "log_slots is {log_slots}, so the log would be full before all requests are answered; it must be at least {entries_max}, or checkpoint_interval not 0"
            ));
        }
        if scrub_iops > 0 {
            let read = (SECOND / Time::from(scrub_iops)).max(self.sync_max());
            // A few records at a time, entries and their headers, and the superblocks.
            let tour = read * (Time::from(entries_max) / 2 + 5);
            if scrub_tour_max < tour {
                return Err(format!(
                    "scrub_tour_max is {}, so no tour of the scrubber could end in time; it must be at least {}",
                    time(scrub_tour_max),
                    time(tour)
                ));
            }
        }
        Ok(())
    }

    /// Whether a run ends in a time that somebody waits for.
    pub(super) fn check_events(&self) -> Result<(), String> {
        let events = self.events_expected();
        if events > EVENTS_MAX {
            return Err(format!(
                "heartbeat: the run would have some {events} events; at most {EVENTS_MAX} are allowed, so heartbeats have to be rarer or the run shorter"
            ));
        }
        Ok(())
    }

    /// The most entries that the log gets.
    pub fn entries_max(&self) -> u32 {
        let Workload { clients, requests, .. } = self.workload;
        let sessions = self.cluster.sessions_max;
        // A client registers again after a crash.
        let entries = requests + if sessions > 0 { 8 * u32::from(clients) } else { 0 } + 2;
        // With fewer sessions than clients, they evict each other, and register several times for a request.
        let crowded = (1..clients).contains(&sessions);
        let registrations = if crowded { requests * u32::from(clients.div_ceil(sessions)) } else { 0 };
        entries + registrations
    }

    /// The longest time that a message takes on a sound link, if a whole log is before it.
    pub fn message_max(&self) -> Time {
        let log = u64::from(self.entries_max()) * self.cluster.entry_bytes_max();
        self.network.delay_max + transfer(log, self.network.bandwidth)
    }

    /// The longest time that a sync of a full pipeline takes on a sound disk, if one other operation is before it.
    pub fn sync_max(&self) -> Time {
        let bytes = u64::from(self.cluster.pipeline_max) * self.cluster.entry_bytes_max();
        let alone = self.disk.operation_max(bytes);
        if self.disk.bandwidth > 0 { 2 * alone } else { alone }
    }

    /// How many events the requests, and heartbeats and clock probes from everybody to everybody until the end of the run,
    /// can explain.
    pub fn events_expected(&self) -> u64 {
        let replicas = u64::from(self.cluster.replicas);
        let Cluster { heartbeat, clock_ping, .. } = self.cluster;
        let often = if clock_ping > 0 { heartbeat.min(clock_ping) } else { heartbeat };
        let rounds = (self.heal_at + self.heal_max) / often;
        8 * replicas * replicas * (rounds + u64::from(self.workload.requests) * 4)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::time::MILLISECOND;

    #[test]
    fn what_cannot_be_done_is_refused_with_the_setting_and_the_reason() {
        type Change = fn(&mut Config);
        let refused: [(&str, Change); 15] = [
            ("view_change_timeout is 50 ms, so a backup would give up", |it| {
                it.cluster.view_change_timeout = 50 * MILLISECOND;
            }),
            ("view_change_timeout is 200 ms", |it| it.network.delay_max = 50 * MILLISECOND),
            ("view_change_timeout is 200 ms", |it| it.disk.bandwidth = 200_000),
            ("view_change_timeout is 200 ms", |it| (it.network.bandwidth, it.workload.requests) = (100_000, 60)),
            ("client timeout is 1 ms, so clients would ask again", |it| it.workload.timeout = MILLISECOND),
            ("repair_expiry is 1 ms", |it| it.cluster.repair_expiry = MILLISECOND),
            ("sync_timeout is 1 ms", |it| it.cluster.sync_timeout = MILLISECOND),
            ("heal_max is 1 s, so the run would end", |it| it.heal_max = SECOND),
            ("abdicate_timeout is 40 ms", |it| it.cluster.abdicate_timeout = 40 * MILLISECOND),
            ("commit_stall_timeout is 40 ms", |it| it.cluster.commit_stall_timeout = 40 * MILLISECOND),
            ("start_view_change_window is 40 ms", |it| it.cluster.start_view_change_window = 40 * MILLISECOND),
            ("clock_tolerance is 10 ms", |it| {
                (it.cluster.clock_ping, it.clock.offset_max) = (20 * MILLISECOND, 20 * MILLISECOND);
            }),
            ("log_slots is 32, so the log would be full", |it| it.cluster.log_slots = 32),
            ("scrub_tour_max is 1 s, so no tour", |it| it.cluster.scrub_iops = 8),
            ("heartbeat: the run would have", |it| {
                (it.cluster.heartbeat, it.cluster.replicas, it.heal_at) = (MILLISECOND, 8, 600 * SECOND);
                (it.cluster.replication_quorum, it.cluster.view_change_quorum) = (5, 5);
            }),
        ];
        for (reason, change) in refused {
            let mut config = Config::default();
            assert_eq!(config.check(), Ok(()));
            change(&mut config);
            let error = config.check().unwrap_err();
            assert!(error.starts_with(reason), "{reason}: {error}");
        }
    }
}
