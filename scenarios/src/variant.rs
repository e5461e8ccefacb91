//! The cluster that a scenario has in a run: `combined` has several, a system need not have every part of a cluster, and may
//! have other options in each case.

use sim::config::spec::{Cluster, Config};
use sim::history::Clients;
use sim::protocol::observation::Fault;
use sim::{Action, ActionKind, Case, Feature, Mark, Part, Profile, System, When};

use crate::draw::Draw;
use crate::palette::Palette;
use crate::{Own, Scenario, phases::phase_0_core, system_faults};

/// Why a system lacks a part; `None` if it has it.
pub(crate) type Lacks = fn(Part) -> Option<&'static str>;

/// Why a case does not apply to a system; `None` if it does.
pub(crate) type Refuses = fn(&Case) -> Option<&'static str>;

/// The scenarios that have an even number of replicas, but work with one more.
const EVEN: [&str; 2] = ["byzantine_leader_race", "repair_ewma_selection"];

/// The parts that a scenario merely has among others. A system that lacks them runs the scenario without them.
fn optional(scenario: &str) -> &'static [Part] {
    match scenario {
        "combined" => &Part::ALL,
        "time_compression" => &[Part::Clocks, Part::Sessions, Part::Scrubber],
        // Clients can choose their session numbers themselves.
        "client_session_crash" | "client_session_view_change_lockout" => &[Part::Sessions],
        "reconfig_remove_replicas" => &[Part::Quorums],
        // Whatever happens to the clocks must not matter to a system that measures only spans of time.
        "clock_drift" | "clock_ntp_failure" | "clock_backward_jump" => &[Part::Clocks],
        _ => &[],
    }
}

fn lacks<S: System>(part: Part) -> Option<&'static str> {
    let has_no_sessions = part == Part::Sessions && S::clients().is_some();
    S::lacks(part).or(has_no_sessions.then_some("it registers sessions, and the clients of a workload do not"))
}

fn refuses<S: System>(case: &Case) -> Option<&'static str> {
    let clients = S::clients();
    let is_blind = S::PROFILE.misses(Feature::Commits) && S::WORKLOAD.is_none() && clients.is_none();
    let blind =
        is_blind.then_some("the system reports no commits, and names no workload by which to judge its answers");
    let loses_a_node = case.marks.iter().any(|mark| matches!(mark, Mark::Injected(Fault::Stranding, _)));
    let incomplete = (loses_a_node && clients.as_ref().is_some_and(Clients::need_each_node))
        .then_some("a node fails for good, and the workload's promise is about every node");
    let needs_requests = case.marks.iter().any(|mark| match mark {
        Mark::Injected(Fault::CrashMidway, _) => S::PROFILE.misses(Feature::Commits),
        _ => matches!(mark, Mark::Injected(Fault::ClientCrash | Fault::Burst, _)),
    });
    let idle = (needs_requests && clients.is_some_and(|clients| clients.invariant().is_none()))
        .then_some("it is about requests, and the system has no clients");
    blind.or(incomplete).or(idle).or_else(|| S::PROFILE.not_applicable(case)).or_else(|| S::not_applicable(case))
}

fn is_of_election(mark: Mark) -> bool {
    matches!(mark, Mark::ConcurrentViewChanges | Mark::CommittedDuringViewChange | Mark::AnsweredInLaterView(_))
        || mark == Mark::CrashedWhile(sim::Status::ViewChange)
}

/// Whether a run has to show that a disk was damaged.
fn needs_damage(case: &Case) -> bool {
    case.marks.iter().any(|mark| match mark {
        Mark::FoundDamage => true,
        Mark::Injected(fault, _) => fault.damages() && *fault != Fault::Wipe,
        _ => false,
    })
}

impl Scenario {
    /// The scenario as it is for a system: without optional parts that the system lacks, and liars may tell the system's
    /// own lies, too.
    #[must_use]
    pub fn of_system<S: System>(mut self) -> Scenario {
        self.lacks = lacks::<S>;
        self.refuses = refuses::<S>;
        self.profile = S::certain_profile();
        self.reads_past_log = S::READS_PAST_LOG;
        self.has_workload = S::clients().is_some();
        self.derives_lies = S::DERIVED_LIES.is_some() && S::PROFILE.is_declared();
        // `combined` has no liar for a system that lacks them.
        let has_liars = self.config.cluster.byzantine > 0
            && (S::lacks(Part::Liars).is_none() || self.kind != Some(crate::ScenarioType::Combined));
        self.palette.system_faults = system_faults::of::<S>(self.palette.faults, self.derives_lies && has_liars);
        self.palette.system_lies = if self.palette.lies.is_empty() { &[] } else { S::LIES };
        self
    }

    /// The scenario as one that the user has asked for. Only then do its liars apply to a system that promises nothing under lies.
    #[must_use]
    pub fn named(self) -> Scenario {
        Scenario { is_named: true, ..self }
    }

    /// Why the attack of the scenario makes no sense for a system.
    fn lacks_attack<S: System>(&self, tests_hardening: bool) -> Option<&'static str> {
        let has = |fault| self.palette.faults.contains(&fault) || self.has_rule(fault);
        let weighs =
            has(Fault::Weighing) || self.marks.iter().any(|mark| matches!(mark, Mark::Injected(Fault::Weighing, _)));
        let is_bft = has(Fault::Amnesia) || weighs || self.marks.contains(&Mark::Forked);
        let may_be_black_box = *S::certain_profile() != S::PROFILE;
        let reasons = [
            (
                may_be_black_box && !self.is_named && self.marks.iter().copied().any(is_of_election),
                "it is about elections, and the system reports none",
            ),
            (is_bft && !S::PROFILE.has(Feature::Bft), "it attacks BFT consensus, and the system is none"),
            (
                weighs && !S::PROFILE.has(Feature::Weights),
                "it changes the weights of validators, and those of the system are fixed",
            ),
            (
                has(Fault::Falsification) && S::DERIVED_LIES.is_none(),
                "its Byzantine mutations are derived, and the system has no `DERIVED_LIES`",
            ),
            (
                tests_hardening && !self.is_named,
                "one of its replicas is Byzantine, and the system trusts its peers; name it, or its group, to test hardening",
            ),
        ];
        reasons.into_iter().find_map(|(applies, why)| applies.then_some(why))
    }

    /// The clusters of the scenario with these faults only, without its script. A run has to show nothing.
    #[must_use]
    pub fn with_only(self, faults: Vec<Fault>) -> Scenario {
        let lies = if faults.contains(&Fault::Lie) { self.palette.lies } else { &[] };
        // A program makes few scenarios, and needs them to its end.
        let palette = Palette::with_lies(faults.leak(), lies);
        Scenario { palette, marks: Vec::new(), own: Own { bare: true, ..self.own }, ..self }
    }

    /// Why the scenario makes no sense for a system; `None` where it does.
    pub fn not_applicable<S: System>(&self) -> Option<&'static str> {
        let case = self.clone().of_system::<S>().random_case(S::NAME, &[], 0);
        let cluster = &case.config.cluster;
        let tests_hardening = cluster.byzantine > 0 && S::DERIVED_LIES.is_some() && S::PROFILE.misses(Feature::Liars);
        // Larger quorums are there for the liars.
        let is_needed =
            |part: &Part| part.is_in(cluster) && !(tests_hardening && matches!(part, Part::Liars | Part::Quorums));
        let lacking = self
            .lacks_attack::<S>(tests_hardening)
            .or_else(|| Part::ALL.into_iter().filter(is_needed).find_map(lacks::<S>));
        // Servers have files and no zones. Their layout says whether those may be damaged.
        let damage = || needs_damage(&case) && self.layout.is_none() && S::zones(cluster).is_empty();
        let wipe = || {
            case.marks.iter().any(|mark| matches!(mark, Mark::Injected(Fault::Wipe, _))) && S::wipes_max(cluster) == 0
        };
        let reads = cluster.reads_past_log > 0 && !S::READS_PAST_LOG;
        lacking
            .or_else(|| reads.then_some("its reads have no entry in the log, as those of the system have"))
            .or_else(|| self.lacking_in_layout())
            .or_else(|| refuses::<S>(&self.for_adapter(case.clone())))
            .or_else(|| wipe().then_some("none of its replicas may get an empty disk"))
            .or_else(|| damage().then_some("no part of its disk may be damaged"))
    }

    /// The scenario in the cluster that it has for this seed and system, if that is another one than usual. A scenario
    /// file that states its own cluster has only that.
    pub(crate) fn variant(&self, seed: u64) -> Option<Scenario> {
        if self.own.is_swarm {
            return Some(self.drawn_swarm(seed as u32));
        }
        let script = self.own.script?;
        let optional = optional(script.name);
        let is_even = EVEN.contains(&script.name);
        if optional.is_empty() && !is_even && !self.is_bft() || self.config != (script.config)() {
            return None;
        }
        let other = if script.name == "combined" { phase_0_core::other_config(&self.config, seed) } else { None };
        let mut config = other.unwrap_or_else(|| self.config.clone());
        for part in optional {
            if part.is_in(&config.cluster) && (self.lacks)(*part).is_some() {
                part.remove_from(&mut config.cluster);
            }
        }
        if is_even {
            self.fit(&mut config, |cluster| {
                cluster.replicas += 1;
                let majority = cluster.replicas / 2 + 1;
                cluster.replication_quorum = cluster.replication_quorum.max(majority);
                cluster.view_change_quorum = cluster.view_change_quorum.max(majority);
            });
        } else if optional.contains(&Part::Membership) && config.cluster.reconfigures() {
            self.fit(&mut config, |cluster| Part::Membership.remove_from(cluster));
        }
        self.draw_validators(seed, &mut config);
        (config != self.config).then(|| Scenario { config, ..self.clone() })
    }

    /// The case about which a system is asked whether it applies. Adapters know built-in scenarios by name, and have
    /// to give the same answer for a renamed export.
    fn for_adapter(&self, case: Case) -> Case {
        match self.own.copy_of {
            Some(name) => Case { scenario: name.into(), ..case },
            None => case,
        }
    }

    /// Changes the cluster if the system refuses it as it is, and accepts it then.
    fn fit(&self, config: &mut Config, change: impl FnOnce(&mut Cluster)) {
        let case = self.for_adapter(self.case("", &[], 0, 0, Vec::new()));
        let mut case = Case { config: config.clone(), marks: Vec::new(), ..case };
        if (self.refuses)(&case).is_some() {
            change(&mut case.config.cluster);
            if (self.refuses)(&case).is_none() {
                *config = case.config;
            }
        }
    }
}

/// Without positions in a log, the orders of concurrent requests have to be searched, and their number is factorial.
pub(crate) fn limit_clients(config: &mut Config) {
    let workload = &mut config.workload;
    workload.clients = workload.clients.min(4);
    workload.tenants = workload.tenants.min(workload.clients);
}

/// The end of the names of systems that have other options in each case.
const ENDING: &str = "+options";

/// In half of the cases, reads have no entry in the log. A client without a session registers through the log, and so do
/// the reads of a session. There are more requests then, so that the log grows as it does otherwise.
pub(crate) fn draw_reads(seed: u64, config: &mut Config) {
    let Cluster { reads_past_log, sessions_max, .. } = config.cluster;
    if reads_past_log == 0 && sessions_max == 0 && Draw::new(seed, "reads").chance(50) {
        config.cluster.reads_past_log = 1;
        // `Config::check` allows no more than this.
        config.workload.requests = (config.workload.requests * 5 / 4).min(10_000);
    }
}

/// Draws the options of a hosted library from the seed. For all other systems they are as the scenario states them.
pub(crate) fn draw_options(system: &str, seed: u64, cluster: &mut Cluster) {
    if system.ends_with(ENDING) {
        vary_options(seed, cluster);
    }
}

/// Draws the options in the configuration from a `Tune` at the start of a plan, which also chooses a library's other ones.
/// So an input without one keeps its meaning.
pub(crate) fn tune(actions: &[Action], profile: &Profile, cluster: &mut Cluster) {
    let first = actions.iter().find_map(|action| match *action {
        Action { when: When::At(0), what: ActionKind::Tune { draws: draws @ 1.. } } => Some(u64::from(draws)),
        _ => None,
    });
    let Some(draws) = first.filter(|_| profile.has(Feature::Options)) else { return };
    // What `+options` has drawn may not fit.
    cluster.reads_past_log = cluster.reads_past_log.min(1);
    vary_options(draws, cluster);
    if !profile.has(Feature::Leases) {
        cluster.reads_past_log = cluster.reads_past_log.min(1);
    }
    if !profile.has(Feature::Priorities) {
        cluster.preferred_leader = 0;
    }
    if cluster.reads_past_log == 1 && profile.has(Feature::FollowerReads) && Draw::new(draws, "followers").chance(50) {
        cluster.reads_past_log = 3;
    }
    // No scenario of a library has an even number of members, and only that shows a majority that is rounded wrongly.
    let sizes = (cluster.replicas, cluster.replication_quorum, cluster.view_change_quorum);
    if sizes == (3, 2, 2) && !cluster.reconfigures() && Draw::new(draws, "even").chance(20) {
        (cluster.replicas, cluster.replication_quorum, cluster.view_change_quorum) = (4, 3, 3);
    }
    let is_plain = cluster.replicas > 3 && cluster.byzantine == 0 && !cluster.reconfigures();
    if is_plain && profile.has(Feature::FlexibleQuorums) && Draw::new(draws, "quorums").chance(25) {
        (cluster.replication_quorum, cluster.view_change_quorum) = (2, cluster.replicas - 1);
    }
}

fn vary_options(seed: u64, cluster: &mut Cluster) {
    let mut draw = Draw::new(seed, "options");
    if draw.chance(20) {
        cluster.preferred_leader = 1 + draw.below(cluster.replicas.into()) as u8;
    }
    cluster.pre_vote = u8::from(draw.chance(60));
    // Some scenarios are about a leader that steps down, which takes this option.
    let steps_down = cluster.abdicate_timeout > 0 || cluster.commit_stall_timeout > 0;
    cluster.check_quorum = u8::from(draw.chance(60) || steps_down);
    cluster.inflight_max = draw.pick(&[1, 2, 8, 256]);
    cluster.message_bytes_max = draw.pick(&[0, 100, 1000, 1 << 20]);
    cluster.batching = u8::from(draw.chance(50));
    if cluster.reads_past_log > 0 && cluster.check_quorum == 1 && draw.chance(50) {
        cluster.reads_past_log = 2;
    }
}
