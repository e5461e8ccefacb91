//! The 46 built-in scenarios: one file per phase, one table row per scenario. This crate depends on `sim`, and on no
//! system.
//!
//! A scenario has four parts: a configuration; a script of faults that produces the situation which the scenario is
//! about (a function of the seed); a palette of faults and lies that may be added; and the marks that prove that the
//! situation occurred. `vopr run` draws the additional faults from the seed. `vopr fuzz` takes them from a plan.
#![warn(unreachable_pub)]
#![forbid(unsafe_code)]

use std::path::PathBuf;

use sim::config::servers::ServerSettings;
use sim::observers::coverage::Goal;
use sim::plan::round::Round;
use sim::protocol::observation::Fault;
use sim::{
    Action, ActionKind, Case, Config, Feature, Mark, MessageKind, Plan, Profile, ReplicaId, ReplicaSet, Trigger, When,
    plan::ACTIONS_MAX,
};

mod bft;
pub mod call_trace;
mod choice;
mod derived;
pub mod described;
mod draw;
pub mod ending;
mod entry;
pub mod file;
mod frozen_palettes;
pub mod functions;
mod layout;
mod lies;
pub mod log_lines;
mod migrate;
pub mod neutral;
mod palette;
mod phases;
pub mod procedures;
pub mod remarks;
mod repeating;
pub mod roster;
pub mod rounds;
mod rule;
mod script;
pub mod settings;
pub mod swarm;
pub mod symptoms;
mod system_faults;
mod targets;
mod variant;

pub use choice::Choice;
pub use draw::Draw;
pub use entry::{Entry, add};
pub use file::{FileError, PHASE_MAX, read_goal};
pub use layout::Layout;
pub use migrate::Release;
pub use neutral::FAILOVER;
pub use palette::Palette;
pub use rule::time as read_time;
pub use script::Setup;
pub use targets::{FuzzTarget, TARGETS};

macro_rules! scenario_types {
    ($($(#[$doc:meta])* $kind:ident)*) => {
        /// The built-in scenarios, in the order of their phases.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum ScenarioType {
            $($(#[$doc])* $kind),*
        }

        impl ScenarioType {
            /// All scenarios.
            pub const ALL: &'static [ScenarioType] = &[$(ScenarioType::$kind),*];
        }
    };
}

scenario_types! {
    /// No faults at all.
    Baseline
    /// Links clog and unclog in different orders.
    SwizzleClogging
    /// Replicas that are slow or fail in part.
    GrayFailures
    /// Many tenants, and all ordinary faults.
    MultiTenantIsolation
    /// Ten times as much simulated time.
    TimeCompression
    /// All kinds of faults at once.
    Combined
    /// A forged log in a new view.
    ByzantineViewChangeMerge
    /// A new view whose commit number is beyond its log.
    ByzantineCommitDesync
    /// A DoViewChange with a commit number that is too high.
    ByzantineInflatedCommit
    /// Entries with false view or op numbers.
    ByzantineInvalidMetadata
    /// A DoViewChange that makes a stale log look recent.
    ByzantineMaliciousViewChange
    /// A replica that is not the primary claims to be it.
    ByzantineLeaderRace
    /// A DoViewChange whose stated length is not that of its log.
    ByzantineDvcTailLengthMismatch
    /// Two DoViewChanges with the same numbers and different logs.
    ByzantineDvcIdenticalClaims
    /// A StartView that is too large.
    ByzantineOversizedStartView
    /// A request for an invalid range of entries.
    ByzantineInvalidRepairRange
    /// A command that the state machine must reject.
    ByzantineInvalidKernelCommand
    /// One flipped bit.
    CorruptionBitFlip
    /// All kinds of damage.
    CorruptionChecksumValidation
    /// A disk whose reads return the wrong data.
    CorruptionSilentDiskFailure
    /// A crash between acknowledgement, commit and execution.
    CrashDuringCommit
    /// A crash between the messages of a view change.
    CrashDuringViewChange
    /// A restart with a damaged log.
    RecoveryCorruptLog
    /// A disk that needs seconds for an operation.
    GrayFailureSlowDisk
    /// A network that loses, duplicates and reorders messages.
    GrayFailureIntermittentNetwork
    /// Several concurrent view changes.
    RaceConcurrentViewChanges
    /// A commit during a view change.
    RaceCommitDuringDvc
    /// Clocks that drift within the tolerance.
    ClockDrift
    /// A clock that drifts out of the tolerance.
    ClockOffsetExceeded
    /// A time server that is not reachable.
    ClockNtpFailure
    /// A clock that jumps back during a partition.
    ClockBackwardJump
    /// Clients that crash repeatedly.
    ClientSessionCrash
    /// A view change while a client's request is pending.
    ClientSessionViewChangeLockout
    /// More clients than the session table holds.
    ClientSessionEviction
    /// Many replicas that need repair at the same time.
    RepairBudgetPreventsStorm
    /// Slow and fast peers to repair from.
    RepairEwmaSelection
    /// A gap that is too large for repair.
    RepairSyncTimeout
    /// A primary without a quorum.
    PrimaryAbdicatePartition
    /// A primary that no longer commits anything.
    CommitStallDetection
    /// Damage that only a scrubber detects.
    ScrubDetectsCorruption
    /// A complete tour of the scrubber.
    ScrubCompletesTour
    /// The read budget of the scrubber.
    ScrubRateLimited
    /// Repair of what the scrubber finds.
    ScrubTriggersRepair
    /// From three replicas to five.
    ReconfigAddReplicas
    /// From five replicas to three.
    ReconfigRemoveReplicas
    /// A membership change during a partition.
    ReconfigDuringPartition
}

/// The scenarios of each phase.
const PHASES: [&[Entry]; 11] = [
    phases::phase_0_core::SCENARIOS,
    phases::phase_1_byzantine::SCENARIOS,
    phases::phase_2_corruption::SCENARIOS,
    phases::phase_3_crash::SCENARIOS,
    phases::phase_4_gray::SCENARIOS,
    phases::phase_5_race::SCENARIOS,
    phases::phase_6_clock::SCENARIOS,
    phases::phase_7_sessions::SCENARIOS,
    phases::phase_8_repair::SCENARIOS,
    phases::phase_9_scrubbing::SCENARIOS,
    phases::phase_10_reconfiguration::SCENARIOS,
];

/// A scenario.
#[derive(Clone, Debug)]
#[allow(clippy::struct_excessive_bools, reason = "independent facts about a scenario and its system")]
pub struct Scenario {
    /// Its type; `None` if it is not built in.
    pub kind: Option<ScenarioType>,
    /// The scenario file that it was read from, if any.
    pub file: Option<ScenarioFile>,
    /// Its name on the command line, e.g. `swizzle_clogging`.
    pub name: &'static str,
    /// The phase, 0 to 11.
    pub phase: u8,
    /// Its purpose, in one sentence.
    pub description: &'static str,
    /// Its faults, in words.
    pub faults: &'static str,
    /// The invariants that it targets, by their names in `sim::invariants::NAMES`.
    pub invariants: &'static [&'static str],
    /// The cluster, network, disks, clocks and workload.
    pub config: Config,
    /// What a run has to show; otherwise it is vacuous.
    pub marks: Vec<Mark>,
    /// What a guided search of it tries to reach.
    pub toward: Option<Goal>,
    /// The faults and lies that may be added to its own.
    pub palette: Palette,
    /// Its own faults.
    own: Own,
    /// What the system under test lacks, see [`Scenario::of_system`].
    lacks: variant::Lacks,
    /// Why a case does not apply to that system.
    refuses: variant::Refuses,
    /// Whether it can answer reads that have no entry in the log.
    reads_past_log: bool,
    /// Whether it names a workload, which has clients of its own.
    has_workload: bool,
    /// The first leader that its file states.
    first_leader: Option<file::first_leader::FirstLeader>,
    /// What it reports.
    profile: &'static Profile,
    /// Whether the lies of scripts and plans are derived from its messages.
    derives_lies: bool,
    /// Whether the user has asked for this scenario, see [`Scenario::named`].
    is_named: bool,
    /// The deployment that it was fitted to, see [`Scenario::in_layout`].
    layout: Option<&'static Layout>,
    roster: Option<&'static roster::Roster>,
    servers: ServerSettings,
}

/// The file that a scenario comes from.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ScenarioFile {
    /// The path of the file. [`Scenario::from_toml`] leaves it empty.
    pub path: PathBuf,
    /// Its text.
    pub text: String,
}

/// The faults of the scenario itself.
#[derive(Clone, Debug)]
#[allow(clippy::struct_excessive_bools, reason = "independent facts about a scenario")]
struct Own {
    /// The built-in scenario whose script it has.
    script: Option<&'static Entry>,
    /// The name of that scenario, if a file differs from it only in what is written for people.
    copy_of: Option<&'static str>,
    /// The rules of a scenario file.
    rules: Vec<rule::Rule>,
    /// Whether both are left out. The built-in scenario still decides which cluster a seed has.
    bare: bool,
    /// Whether the script is that of an earlier release, which had one cluster for all seeds.
    is_earlier: bool,
    /// Whether the seed draws the cluster, see `swarm.rs`.
    is_swarm: bool,
    /// Whether a scenario file states `heal_max`.
    has_deadline: bool,
    /// Whether it was fitted to a plan of rounds, see `rounds.rs`.
    has_rounds: bool,
}

impl ScenarioType {
    /// Its name on the command line.
    pub fn name(self) -> &'static str {
        self.entry().1.name
    }

    /// Its purpose.
    pub fn description(self) -> &'static str {
        self.entry().1.description
    }

    /// The scenario with this name.
    pub fn from_name(name: &str) -> Option<ScenarioType> {
        Self::ALL.iter().copied().find(|kind| kind.name() == name)
    }

    /// Creates the scenario.
    pub fn create_scenario(self) -> Scenario {
        let (phase, entry) = self.entry();
        Scenario::of_entry(entry, phase, Some(self))
    }

    /// The phase, and the row of the phase's table.
    fn entry(self) -> (u8, &'static Entry) {
        let mut rows =
            PHASES.iter().zip(0..).flat_map(|(phase, number)| phase.iter().map(move |entry| (number, entry)));
        rows.nth(self as usize).expect("every scenario has a row in its phase's table")
    }
}

/// Whether a test asks for this action by name. Its assertions may count on the effect, so no search may change it.
pub fn is_cued(action: &Action) -> bool {
    action.when.site().and_then(|site| site.name.text()).is_some_and(|name| name.starts_with("after the cue `"))
}

impl Scenario {
    fn of_entry(entry: &'static Entry, phase: u8, kind: Option<ScenarioType>) -> Scenario {
        Scenario {
            kind,
            file: None,
            name: entry.name,
            phase,
            description: entry.description,
            faults: entry.faults,
            invariants: entry.invariants,
            config: (entry.config)(),
            marks: entry.marks.to_vec(),
            toward: None,
            palette: entry.palette,
            own: Own {
                script: Some(entry),
                copy_of: None,
                rules: Vec::new(),
                bare: false,
                is_earlier: false,
                is_swarm: false,
                has_deadline: false,
                has_rounds: false,
            },
            lacks: |_| None,
            refuses: |_| None,
            reads_past_log: false,
            has_workload: false,
            first_leader: None,
            profile: &Profile::UNDECLARED,
            derives_lies: false,
            is_named: false,
            layout: None,
            roster: None,
            servers: neutral::usual_settings(entry.name),
        }
    }

    /// Its name for people, e.g. "Clock NTP failure".
    pub fn title(&self) -> String {
        let mut words: Vec<_> = self.name.split('_').map(str::to_owned).collect();
        for word in &mut words {
            match word.as_str() {
                "dvc" => "DoViewChange".clone_into(word),
                "ntp" | "ewma" | "bft" => word.make_ascii_uppercase(),
                _ => {}
            }
        }
        if let Some(first) = words[0].get_mut(..1) {
            first.make_ascii_uppercase();
        }
        words.join(" ")
    }

    /// The case of a seed (`vopr run`): the scenario's own faults and up to four random ones of its palette.
    pub fn random_case(&self, system: &str, bugs: &[String], seed: u64) -> Case {
        if !self.own.is_earlier
            && let Some(variant) = self.variant(seed)
        {
            return variant.random_case(system, bugs, seed);
        }
        let mut draw = Draw::new(seed, "liar");
        let replicas = u64::from(self.config.cluster.replicas);
        // A second liar is one of the others.
        let picks = if self.config.cluster.byzantine > 1 { replicas * (replicas - 1) } else { replicas };
        let pick = draw.below(picks) as u8;
        let mut actions = self.own_actions(seed, self.liar(pick));
        let mut draw = Draw::new(seed, "overlay");
        // Those that only this system has are drawn below.
        let common = Palette { system_faults: &[], ..self.palette };
        for _ in 0..draw.below(5) {
            let action = common.random_action(&mut draw, &self.config);
            actions.extend(action.filter(|action| !self.hides_a_mark(action)));
        }
        // Among all faults, those that only this system has would be rare.
        let mut draw = Draw::new(seed, "system");
        let named = system_faults::named(self.palette.system_faults);
        if !named.is_empty() && draw.chance(40) {
            let fault = draw.pick(named);
            let (begin, rarely) = (draw.below(self.config.heal_at * 3 / 4), draw.chance(10));
            // The loss of a disk keeps many a scenario from what it is about, so it comes rarely, and late.
            let late = fault.damages().then_some(begin / 3 + self.config.heal_at / 2);
            let action = Action {
                when: When::At(late.unwrap_or(begin)),
                what: self.palette.random(fault, &mut draw, &self.config),
            };
            if late.is_none() || rarely && !self.hides_a_mark(&action) {
                actions.push(action);
            }
        }
        self.draw_for_roster(&mut actions, seed);
        actions.splice(..0, self.draw_procedure(seed));
        self.case(system, bugs, seed, pick, actions)
    }

    /// The case of a plan (`vopr fuzz`): the actions of the plan in addition to the scenario's own faults, or alone if
    /// the plan is bare.
    ///
    /// An action that the palette does not allow is replaced by an allowed one, always by the same, so that no part of
    /// an input is wasted. An allowed action is not changed, except that a time in the heal phase is wrapped around.
    pub fn planned_case(&self, system: &str, bugs: &[String], plan: &Plan) -> Case {
        if !self.own.has_rounds && rounds::has_rounds(plan) && rounds::takes_rounds(self) {
            return rounds::in_rounds(self, plan).planned_case(system, bugs, plan);
        }
        if self.is_swarm() {
            return settings::scenario_of(self, plan).planned_case(system, bugs, plan);
        }
        if !self.own.is_earlier
            && let Some(variant) = self.variant(plan.seed.into())
        {
            return variant.planned_case(system, bugs, plan);
        }
        settings::enlarged(self, plan).case_with_own_config(system, bugs, plan)
    }

    fn case_with_own_config(&self, system: &str, bugs: &[String], plan: &Plan) -> Case {
        let seed = plan.seed.into();
        let has_own = !plan.bare || self.file.is_some();
        let mut actions = if has_own { self.own_actions(seed, self.liar(plan.liar)) } else { Vec::new() };
        if plan.bare {
            actions.retain(is_cued);
        }
        let has_cues = self.file.is_some() && actions.iter().any(is_cued);
        let applies = |action: &&Action| {
            (self.own.has_rounds || action.when != When::InOrder) && !(has_cues && action.what == ActionKind::Heal)
        };
        for action in plan.actions.iter().filter(applies).filter(|action| settings::draws_of(action).is_none()) {
            let Some(what) = self.allow(action) else { continue };
            match action.when.every() {
                Some(every) => self.expand(every, what, seed, &mut actions),
                None => actions.push(Action { when: self.wrap(action.when), what }),
            }
        }
        self.case(system, bugs, seed, plan.liar, actions)
    }

    /// Whether its system is a Raft or a Paxos.
    pub fn is_of_a_family(&self) -> bool {
        self.profile.has(Feature::RaftRules) || self.profile.has(Feature::PaxosRules)
    }

    /// Whether its runs can have an observation that this trigger waits for.
    pub fn can_show(&self, watch: Trigger) -> bool {
        use MessageKind::{Repair, RequestRepair, RequestStartView, StartView};
        let (cluster, when) = (&self.config.cluster, When::After { watch, replica: None, count: 1, delay: 0 });
        let has = |feature| !self.profile.misses(feature);
        if self.profile.when_planned(when) != when {
            return true;
        }
        self.profile.when(when) == when
            && match watch {
                Trigger::Checkpointed | Trigger::StateTransferStarted | Trigger::StateInstalled => {
                    cluster.checkpoint_interval > 0
                }
                Trigger::ReconfigurationStarted | Trigger::ConfigurationAppended | Trigger::Reconfigured => {
                    cluster.reconfigures()
                }
                Trigger::Sent(RequestRepair | Repair)
                | Trigger::Delivered(RequestRepair | Repair)
                | Trigger::RepairRequested => has(Feature::Repair),
                Trigger::Sent(RequestStartView | StartView) | Trigger::Delivered(RequestStartView | StartView) => {
                    !self.profile.has(Feature::RaftRules)
                }
                Trigger::Rejected => has(Feature::Rejections),
                _ => true,
            }
    }

    /// The action of a plan if the palette allows it, and otherwise its replacement.
    pub fn allow(&self, action: &Action) -> Option<ActionKind> {
        if let Some(round) = Round::of(&action.what) {
            Some(self.allow_round(round).into())
        } else if self.palette.allows(&action.what) || self.is_at_a_site(action) || self.breaks_silence(action) {
            Some(self.bounded(action.what))
        } else {
            self.frozen_palette().allow(action, &self.config)
        }
    }

    /// Whether the action prevents the situation that a mark waits for:
    ///
    /// - another lie in the same kind of message: both would be told in one message, which is then refused for the wrong
    ///   reason;
    /// - a change of the membership before the scenario's own, which then finds nothing to change;
    /// - damage to a disk before the scenario's own, which the damage budget then does not allow.
    pub fn hides_a_mark(&self, action: &Action) -> bool {
        let late = matches!(action.when, When::At(at) if at > self.config.heal_at / 2);
        self.marks.iter().any(|mark| match (mark, action.what) {
            (Mark::LieRefused(kind, ..), ActionKind::Lie(lie)) => *kind == lie.kind,
            (Mark::CommittedIn(_), ActionKind::Reconfigure { .. }) => !late,
            (Mark::MisreadBesideLog | Mark::ScrubFound(_) | Mark::HoleFilled, what) => !late && what.fault().damages(),
            _ => false,
        })
    }

    /// The set of liars that `pick` selects. It has `cluster.byzantine` replicas.
    pub fn liars(&self, pick: u8) -> ReplicaSet {
        let mut liars = ReplicaSet::default();
        let Some(ReplicaId(first)) = self.liar(pick) else { return liars };
        let (replicas, byzantine) = (self.config.cluster.replicas, self.config.cluster.byzantine);
        liars.insert(ReplicaId(first));
        // Each pick up to n (n - 1) stands for another pair. The script of a fork has to know all liars.
        let is_fork = self.own.script.is_some_and(|script| script.name == phases::phase_11_attacks::FORK);
        let distance = if is_fork { 1 } else { 1 + (pick / replicas) % (replicas - 1).max(1) };
        for other in (distance..).take(usize::from(replicas)) {
            if liars.len() < byzantine.into() {
                liars.insert(ReplicaId((first + other) % replicas));
            }
        }
        liars
    }

    /// The first liar, if a replica lies in this scenario.
    fn liar(&self, pick: u8) -> Option<ReplicaId> {
        let in_palette = !self.palette.lies.is_empty() || self.palette.faults.contains(&Fault::Falsification);
        let in_file =
            || [Fault::Lie, Fault::Falsification, Fault::Twins, Fault::Amnesia].iter().any(|it| self.has_rule(*it));
        let lies = self.config.cluster.byzantine > 0 && (in_palette || self.is_bft() || in_file());
        lies.then_some(ReplicaId(pick % self.config.cluster.replicas))
    }

    /// Whether its file has an action with this fault.
    fn has_rule(&self, fault: Fault) -> bool {
        self.own.rules.iter().any(|rule| rule.may_be(fault))
    }

    fn own_actions(&self, seed: u64, liar: Option<ReplicaId>) -> Vec<Action> {
        let mut actions = self.script_actions(seed, liar);
        actions.extend(self.rule_actions(seed).into_iter().flatten());
        actions
    }

    fn script_actions(&self, seed: u64, liar: Option<ReplicaId>) -> Vec<Action> {
        let Some(script) = self.own.script.filter(|_| !self.own.bare) else { return Vec::new() };
        let setup = &mut Setup { config: &self.config, liar, draw: Draw::new(seed, script.name) };
        let of_layout = self.layout.and_then(|layout| layout.script(script.name, self, setup));
        let mut actions = of_layout.unwrap_or_else(|| (script.baseline)(setup));
        if liar.is_some() && self.derives_lies && self.profile.misses(Feature::Liars) {
            actions = derived::restaged(&actions, setup, self.profile);
        }
        actions.retain(|action| self.is_before_healing(action));
        for action in &mut actions {
            action.when = self.profile.when(action.when);
        }
        if self.kind == Some(ScenarioType::SwizzleClogging) && self.profile.misses(Feature::StepsDown) {
            phases::phase_0_core::silence_for_long(&mut actions);
        }
        actions
    }

    /// For each rule of the file, its action under this seed, if it has one.
    fn rule_actions(&self, seed: u64) -> Vec<Option<Action>> {
        let (mut draw, rules) = (Draw::new(seed, "rules"), self.own.rules.iter().filter(|_| !self.own.bare));
        let meant = |action: Action| Action { what: self.as_written(action.what), ..action };
        rules.map(|rule| rule.draw(&mut draw).map(meant).filter(|action| self.is_before_healing(action))).collect()
    }

    fn is_before_healing(&self, action: &Action) -> bool {
        !matches!(action.when, When::At(at) if at >= self.config.heal_at)
    }

    /// The configuration before a file's settings are applied: that of its script, or the default.
    pub fn base_config(&self) -> Config {
        self.own.script.map_or_else(Config::default, |script| (script.config)())
    }

    /// For each `[[actions]]` of its file: the line, and its index in a [random case](Scenario::random_case) that has it.
    pub fn actions_of_file(&self, case: &Case) -> Vec<(usize, Option<usize>)> {
        let mut from = 0;
        let mut index = |action: Action| {
            let action = self.with_name(self.derive(action), self.nodes());
            from += case.actions[from..].iter().position(|other| *other == action)? + 1;
            Some(from - 1)
        };
        let actions = self.own.rules.iter().zip(self.rule_actions(case.seed));
        actions.map(|(rule, action)| (rule.line, action.and_then(&mut index))).collect()
    }

    /// The action with a derived lie in the place of one that the system has no code for.
    fn derive(&self, action: Action) -> Action {
        match action.what {
            ActionKind::Lie(lie)
                if self.derives_lies && !self.palette.system_lies.contains(&(lie.kind, lie.field, lie.how)) =>
            {
                let to = lie.to.map(|to| ReplicaId(to.0 % self.config.cluster.replicas));
                Action { what: derived::lie(sim::Lie { to, ..lie }, self.profile), ..action }
            }
            _ => action,
        }
    }

    fn wrap(&self, when: When) -> When {
        match when {
            When::At(at) if at >= self.config.heal_at => When::At(at.checked_rem(self.config.heal_at).unwrap_or(0)),
            when => self.profile.when_planned(when),
        }
    }

    fn case(&self, system: &str, bugs: &[String], seed: u64, pick: u8, mut actions: Vec<Action>) -> Case {
        let (liars, mut marks) = (self.liars(pick), self.marks.clone());
        if self.derives_lies && !liars.is_empty() {
            actions = actions.into_iter().map(|action| self.derive(action)).collect();
            if self.own.script.is_some() {
                marks = derived::marks(&marks, self.profile);
            }
        }
        // A path with a typing error would pass.
        let falsifies = actions.iter().any(|action| action.what.fault() == Fault::Falsification);
        if falsifies && self.file.is_some() && self.has_rule(Fault::Falsification) && !marks.contains(&Mark::Falsified)
        {
            marks.push(Mark::Falsified);
        }
        actions.splice(..0, self.draw_weights(seed, liars));
        actions.truncate(ACTIONS_MAX);
        let mut config = self.config.clone();
        // Nothing explains a read that a liar has answered alone.
        if self.reads_past_log && (liars.is_empty() || !self.derives_lies) {
            variant::draw_reads(seed, &mut config);
        }
        if self.profile.misses(Feature::Commits) && self.file.is_none() {
            variant::limit_clients(&mut config);
        }
        if self.profile.misses(Feature::Snapshots) && self.file.is_none() {
            // Its log never gets shorter.
            config.cluster.log_slots = config.cluster.log_slots.max(config.entries_max());
        }
        variant::draw_options(system, seed, &mut config.cluster);
        if self.kind.is_some() {
            variant::tune(&actions, self.profile, &mut config.cluster);
        }
        // A lease relies on timers, which rounds stop.
        if config.cluster.reads_past_log == 2 && actions.iter().any(|action| action.when == When::InOrder) {
            config.cluster.reads_past_log = 1;
        }
        self.fit_to_layout(Case {
            system: system.to_string(),
            scenario: self.name.to_string(),
            config,
            seed,
            liars,
            actions,
            bugs: bugs.to_vec(),
            marks,
            ..Case::default()
        })
    }
}

#[cfg(test)]
mod tests;
