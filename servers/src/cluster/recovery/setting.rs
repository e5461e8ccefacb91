//! What the services of a run know of their cluster, and of its behaviour without faults.

use sim::base::time::SECOND;
use sim::base::words::time;
use sim::recovery::service::Moment;
use sim::{ReplicaId, ReplicaSet, Time};

use crate::cluster::file::{DryRun, Habits};

/// A long dry run costs a set-up. So it is asked only for what is still missing after this time.
const PATIENCE: Time = 5 * SECOND;

/// Makes a dry run that goes well beyond this time of the machines' clocks, or else a short one.
pub(in crate::cluster) type LongDryRun = Box<dyn Fn(Option<Time>) -> &'static Habits>;

pub(in crate::cluster) struct Setting {
    pub nodes: u8,
    /// For each machine, the number of its role. The driver's machine has a role of its own.
    pub roles: Vec<usize>,
    /// For each machine, its name and that of its role.
    pub names: Vec<String>,
    pub names_of_roles: Vec<String>,
    /// Whether some roles may keep calling each other, apart from a test and a workload.
    pub has_calls: bool,
    pub has_templates: bool,
    /// How many times as fast as the world's time the machines' clocks run.
    pub speed: Time,
    /// In the world's time: the time for a recovery, and that for an administrative command.
    pub recovery: Time,
    pub command_max: Time,
    /// The longest way of a request and its reply on a sound network.
    pub round_trip: Time,
    /// The dry run before all runs, if the cluster has one. It ends early, so it shows only what happens at least once.
    pub dry_run: Option<&'static DryRun>,
    pub long_dry_run: LongDryRun,
}

impl Setting {
    /// What the cluster still does at this time of the world without faults; `None` while it is too early to ask.
    pub(crate) fn habits(&self, moment: &Moment, until: Time) -> Option<&'static Habits> {
        let patience = (PATIENCE / self.speed).min(self.recovery / 2);
        (moment.now - moment.since >= patience).then(|| (self.long_dry_run)(Some(until * self.speed)))
    }

    pub(crate) fn name_of_role(&self, role: usize) -> &str {
        self.roles.iter().position(|own| *own == role).map_or("a role", |id| &self.names_of_roles[id])
    }

    /// The machines that have the role of this one.
    pub(crate) fn peers(&self, id: ReplicaId) -> ReplicaSet {
        let is_peer = |(_, role): &(usize, &usize)| **role == self.roles[id.index()];
        ReplicaSet(self.roles.iter().enumerate().filter(is_peer).map(|(peer, _)| 1 << peer).sum())
    }

    pub(crate) fn all_nodes(&self) -> impl Iterator<Item = ReplicaId> {
        ReplicaSet::first(self.nodes).iter()
    }

    /// How long the cluster has been healed, as the start of a sentence. The world says that itself for the failover phase.
    pub(crate) fn after(&self, moment: &Moment) -> String {
        let waited = time((moment.now - moment.healed_at) * self.speed);
        if moment.phase.is_failover() { String::new() } else { format!("{waited} after the faults, ") }
    }
}

#[cfg(test)]
impl Setting {
    /// A database, two nodes of a service, and a driver, which have these habits.
    pub(crate) fn of_shop(habits: Habits) -> std::rc::Rc<Setting> {
        let habits = &*Box::leak(Box::new(habits));
        std::rc::Rc::new(Setting {
            nodes: 3,
            roles: vec![0, 1, 1, 2],
            names: ["db", "api-0", "api-1", "driver"].map(String::from).into(),
            names_of_roles: ["db", "api", "api", "driver"].map(String::from).into(),
            has_calls: true,
            has_templates: false,
            speed: 1,
            recovery: 60 * SECOND,
            command_max: 10 * SECOND,
            round_trip: SECOND / 100,
            dry_run: None,
            long_dry_run: Box::new(move |_| habits),
        })
    }
}

/// So many seconds into a heal phase that began at 0.
#[cfg(test)]
pub(super) fn healing_at(seconds: Time) -> Moment {
    Moment { phase: sim::recovery::phase::RunPhase::Heal, now: seconds * SECOND, has_faults: true, ..Moment::default() }
}
