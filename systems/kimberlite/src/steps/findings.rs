//! Marks the wrong steps of the findings in results/findings/kimberlite-vsr-0.9.1.md, so that each needs one entry in `known.toml`.
//!
//! A mark gives its diagnosis only to the symptoms of its bug, and only for as long as the step can cause them. A finding
//! whose only symptom is a rule of its own, or one panic, needs no mark. Lists store the diagnoses, so those never change.

use kimberlite_vsr::{MessagePayload as Payload, OpNumber, ReplicaStatus};
use properties::wrong_step::WrongStep;

use super::duties::Duties;
use super::evidence::{Numbers, Received, Step};
use super::rules::{self, Rule};

const FINDING_1: &str = "a view starts at a replica that lacks committed entries";
const FINDING_2: &str = "a new view leaves a replica's own entries in place";
const FINDING_4: &str = "a new leader commits the entries of its votes";
const FINDING_5: &str = "a state transfer appends behind uncommitted entries";
const FINDING_6: &str = "a state transfer clears the log";
const FINDING_8: &str = "a recovery adopts a view without the log of its leader";
const FINDING_9: &str = "a repair takes entries that may be uncommitted";
const FINDING_15: &str = "a log has one request twice";
const FINDING_16: &str = "a backup drops a resent Prepare as a replay";
const FINDING_17: &str = "a backup ignores a commit number past its log";
const FINDING_21: &str = "a replica asks for a state instead of joining a later view";
const FINDING_22: &str = "a recovery adopts numbers that its log does not reach";
const FINDING_28: &str = "a recovering replica takes part in a view change";
const FINDING_29: &str = "a DoViewChange or StartView that contradicts itself has an effect";
const FINDING_30: &str = "a Prepare that contradicts its entry has an effect";
const FINDING_31: &str = "a state transfer makes a replica normal in a view";
const FINDING_32: &str = "a leader stops committing before an op that has its quorum";
const FINDING_37: &str = "a leader counts any replicas for the quorums of a change of the members";

const UNANSWERED: &str = "liveness: requests are not answered";
const NO_FAILOVER: &str = "liveness: a quorum does not serve without the others";
const LOGS_DIFFER: &str = "liveness: replicas differ in their logs";
const VIEWS_DIFFER: &str = "liveness: replicas are in different views";
const CHANGE_NOT_DONE: &str = "liveness: a change of the membership is not done";
const VIEW_LOG: &str = "view_log: ";
const FOREIGN_ENTRY: &str = "view_log: has an entry that the log of its view does not have";
const TWO_ENTRIES: &str = "vsr_agreement: two entries committed at one op";
const LOST_COMMIT: &str = "vsr_view_change_safety: a view started without a committed entry";
const VIEWS_DECREASE: &str = "log_consistency: the views of entries decrease";
const COMMIT_PAST_VIEW: &str = "vsr_view_change_safety: committed past a view that started without it";
const NO_QUORUM: &str = "commit_quorum: committed without a quorum";
const TWO_PREPARED: &str = "log_consistency: two entries for one view and op";
const LATER_ENTRY: &str = "log_consistency: an entry from a later view";

/// A replica whose log does not fit its numbers, or has entries at wrong places, can break any assertion of the crate. A run gets
/// that far only after a lie, since otherwise it ends at the step that has spoiled the log. A panic names its file.
const PANICS: &[&str] = &["kimberlite-vsr", "[vsr.commit_le_op_after_apply]"];

/// What shows that the logs of replicas have diverged. No local rule is among these.
const DIVERGENCE: &[&str] =
    &[VIEW_LOG, TWO_ENTRIES, TWO_PREPARED, LATER_ENTRY, VIEWS_DECREASE, LOST_COMMIT, COMMIT_PAST_VIEW, NO_QUORUM];
/// What follows later from diverged logs, at other replicas and at the clients.
const AFTERMATH: &[&str] =
    &[rules::OWN_ENTRIES.name, rules::OTHER_ENTRY.name, "linearizability: ", "durability: ", "mvcc_visibility: "];

/// For how long a wrong step explains its symptoms.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Lasts {
    Step,
    /// Until the replica's view, status, log or commit number changes.
    Standstill,
    /// Until its view or status changes.
    View,
    Run,
}

/// A step, with what the other checks know of it.
pub struct Facts<'a> {
    pub step: &'a Step<'a>,
    pub duties: &'a Duties,
    /// The highest commit number that a message to the replica has stated.
    pub told: u64,
    pub broken: Option<&'static Rule>,
}

/// A wrong step, and how to recognize it.
struct Finding {
    wrong_step: WrongStep,
    lasts: Lasts,
    is_taken: fn(&Facts<'_>) -> bool,
}

const fn finding(
    diagnosis: &'static str,
    lasts: Lasts,
    symptoms: &'static [&'static str],
    is_taken: fn(&Facts<'_>) -> bool,
) -> Finding {
    let spreads = matches!(lasts, Lasts::Step | Lasts::Run);
    Finding { wrong_step: WrongStep { diagnosis, symptoms, spreads, of_liars: false }, lasts, is_taken }
}

impl Finding {
    /// The same, if the replica that stands still also holds up others.
    const fn spreading(mut self) -> Self {
        self.wrong_step.spreads = true;
        self
    }

    /// The same, only at a liar. A correct replica is caught in that very step if the step does harm.
    const fn of_liars(mut self) -> Self {
        self.wrong_step.of_liars = true;
        self
    }
}

macro_rules! gets {
    ($facts:expr, $($kind:ident)|+) => { matches!($facts.step.payload(), Some($(Payload::$kind(_))|+)) };
}

/// If a step has several that explain a violation, the last one counts.
static FINDINGS: &[Finding] = &[
    finding(FINDING_1, Lasts::Run, PANICS, |it| starts_view(it) && spoils_log(it)),
    finding(FINDING_5, Lasts::Run, PANICS, |it| gets!(it, StateTransferResponse) && spoils_log(it)),
    finding(FINDING_6, Lasts::Run, PANICS, clears_log),
    finding(FINDING_9, Lasts::Run, PANICS, |it| repairs(it) && spoils_log(it)),
    finding(FINDING_22, Lasts::Run, PANICS, |it| recovers(it) && spoils_log(it)),
    finding(FINDING_30, Lasts::Run, PANICS, |it| {
        gets!(it, Prepare) && (misplaces(it.step) || it.step.before.is_consistent() && spoils_log(it))
    }),
    finding(FINDING_15, Lasts::Run, &["duplicate commit: client"], |it| repeats_request(it.step)),
    finding(FINDING_2, Lasts::Run, DIVERGENCE, commits_own_entries).of_liars(),
    finding(FINDING_2, Lasts::Run, AFTERMATH, commits_own_entries).of_liars(),
    finding(FINDING_5, Lasts::Run, DIVERGENCE, state_commits_own_entries).of_liars(),
    finding(FINDING_5, Lasts::Run, AFTERMATH, state_commits_own_entries).of_liars(),
    finding(FINDING_9, Lasts::Run, DIVERGENCE, repairs_blindly),
    finding(FINDING_9, Lasts::Run, AFTERMATH, repairs_blindly),
    finding(FINDING_9, Lasts::Step, &[rules::FEW_ACKNOWLEDGEMENTS.name], repairs_blindly),
    // Its log is then no longer the one that it has voted with.
    finding(FINDING_9, Lasts::View, &[rules::WRONG_LOG.name, rules::OWN_ENTRIES.name, FOREIGN_ENTRY], |it| {
        repairs(it) && !it.step.before.is_normal()
    }),
    finding(FINDING_1, Lasts::Step, &[rules::LEADER_BEHIND.name, rules::SHORT_LOG.name, rules::GAP.name], starts_view),
    finding(FINDING_2, Lasts::Step, &[rules::OWN_ENTRIES.name, FOREIGN_ENTRY], has_own_entries),
    finding(FINDING_2, Lasts::Step, DIVERGENCE, commits_own_entries),
    finding(FINDING_4, Lasts::Step, &[rules::FEW_ACKNOWLEDGEMENTS.name], starts_view),
    finding(FINDING_31, Lasts::Step, &[VIEW_LOG, "view_monotonic: a view decreased", rules::FEW_VOTES.name], |it| {
        gets!(it, StateTransferResponse) && it.step.enters_view()
    }),
    finding(FINDING_5, Lasts::Step, &[rules::SURPLUS.name], appends_behind_uncommitted),
    finding(FINDING_5, Lasts::Step, DIVERGENCE, state_commits_own_entries),
    finding(
        FINDING_6,
        Lasts::Step,
        &[
            rules::GAP.name,
            rules::FAR_OP.name,
            "a committed entry was truncated",
            "a primary dropped a committed entry",
        ],
        clears_log,
    ),
    finding(FINDING_8, Lasts::Step, &[rules::RECOVERED_LEADER.name, rules::NO_LEADERS_ANSWER.name, VIEW_LOG], recovers),
    finding(
        FINDING_9,
        Lasts::Step,
        &[NO_QUORUM, rules::UNTOLD_COMMIT.name, rules::GAP.name, FOREIGN_ENTRY, TWO_ENTRIES, VIEWS_DECREASE],
        repairs,
    ),
    finding(FINDING_22, Lasts::Step, &[rules::FAR_OP.name, rules::COMMIT_PAST_OP.name, rules::GAP.name], recovers),
    finding(FINDING_28, Lasts::Step, &[rules::FEW_ANSWERS.name], |it| {
        gets!(it, StartView | StartViewChange) && it.step.before.status == ReplicaStatus::Recovering
    }),
    finding(
        FINDING_29,
        Lasts::Step,
        &[rules::COMMIT_PAST_OP.name, rules::COUNTED_LENGTH.name, rules::TAIL_ORDER.name, rules::FAR_OP.name],
        |it| gets!(it, StartView | DoViewChange),
    ),
    finding(FINDING_29, Lasts::Step, &[rules::TAIL_LENGTH.name, rules::COMMITTED_OPS.name], |it| {
        takes_only_the_view(it) && it.step.before.is_normal()
    }),
    // The wishes and votes for the old view then count for the new one.
    finding(FINDING_29, Lasts::View, &[rules::EARLY_VOTE.name, rules::FEW_VOTES.name, rules::WRONG_LOG.name], |it| {
        takes_only_the_view(it) && !it.step.before.is_normal()
    }),
    finding(
        FINDING_30,
        Lasts::Step,
        &[rules::ENTRY_OP.name, rules::ENTRY_VIEW.name, rules::COMMIT_PAST_OP.name],
        |it| gets!(it, Prepare) && it.broken.is_some(),
    ),
    // It also commits the ops behind the change with the votes of the old members.
    finding(FINDING_37, Lasts::Step, &[rules::JOINT_QUORUM.name, NO_QUORUM], |it| {
        let Step { before, after, .. } = *it.step;
        it.broken.is_some_and(|rule| rule.is(&rules::JOINT_QUORUM))
            || before.members != after.members && after.commit > before.commit
    }),
    finding(FINDING_16, Lasts::Standstill, &[UNANSWERED, NO_FAILOVER, LOGS_DIFFER], |it| {
        gets!(it, Prepare) && it.duties.is_repeated() && is_unanswered_in_its_view(it)
    })
    .spreading(),
    // Added replicas are ignored (finding 38), so a change may need every old member. This one lacks the op.
    finding(FINDING_16, Lasts::Standstill, &[CHANGE_NOT_DONE], |it| {
        matches!(it.step.payload(), Some(Payload::Prepare(prepare)) if prepare.op_number.as_u64() > it.step.after.op)
            && it.duties.is_repeated()
            && is_unanswered_in_its_view(it)
    }),
    finding(FINDING_17, Lasts::Standstill, &[LOGS_DIFFER], |it| {
        matches!(it.step.payload(), Some(Payload::Heartbeat(beat)) if beat.commit_number.as_u64() > it.step.after.op)
            && is_unanswered_in_its_view(it)
    }),
    finding(FINDING_21, Lasts::View, &[VIEWS_DIFFER, UNANSWERED, CHANGE_NOT_DONE], asks_for_state),
    // That rule names the replicas that stay away, and not those of the core.
    finding(FINDING_21, Lasts::View, &[NO_FAILOVER], asks_for_state).spreading(),
    finding(FINDING_32, Lasts::Standstill, &[UNANSWERED, NO_FAILOVER, LOGS_DIFFER], |it| {
        let Step { before, after, .. } = *it.step;
        matches!(it.step.payload(), Some(Payload::PrepareOk(ok)) if ok.op_number.as_u64() == after.commit)
            && after.commit > before.commit
            && it.duties.can_commit(after)
    })
    .spreading(),
];

/// With debug assertions, the crate panics within this wrong step, so [`Marks::before`] marks it in advance. A recovery
/// may adopt an answer when a later one completes its quorum.
static FALSE_ANSWER: Finding = finding(FINDING_22, Lasts::View, &["merge: commit="], |_| false);

fn starts_view(facts: &Facts<'_>) -> bool {
    gets!(facts, DoViewChange | StartView) && (facts.step.enters_view() || facts.step.changes_log())
}

fn asks_for_state(facts: &Facts<'_>) -> bool {
    gets!(facts, Heartbeat) && facts.step.sends(|sent| matches!(sent, Payload::StateTransferRequest(_)))
}

fn has_own_entries(facts: &Facts<'_>) -> bool {
    starts_view(facts) && facts.step.before.entries > facts.step.before.commit
}

/// A message has no entries below its commit number, so the replica's own stay there.
fn commits_own_entries(facts: &Facts<'_>) -> bool {
    has_own_entries(facts) && facts.told > facts.step.before.commit
}

fn state_commits_own_entries(facts: &Facts<'_>) -> bool {
    let Step { before, after, kept, .. } = *facts.step;
    gets!(facts, StateTransferResponse) && kept.min(after.commit) > before.commit
}

/// Whether a new entry is for the request of an earlier one.
fn repeats_request(step: &Step<'_>) -> bool {
    let request = |op| step.state.log_entry(OpNumber::new(op)).and_then(|it| it.client_id.zip(it.request_number));
    let is_repeated = |op| request(op).is_some_and(|new| (1..op).any(|earlier| request(earlier) == Some(new)));
    (step.kept + 1..=step.after.entries).any(is_repeated)
}

fn takes_only_the_view(facts: &Facts<'_>) -> bool {
    let Step { before, after, .. } = *facts.step;
    gets!(facts, StartView) && after.view > before.view && after.status == before.status && !facts.step.changes_log()
}

fn appends_behind_uncommitted(facts: &Facts<'_>) -> bool {
    let Step { before, after, kept, .. } = *facts.step;
    gets!(facts, StateTransferResponse) && kept > before.commit && after.entries > before.entries.max(after.op)
}

fn clears_log(facts: &Facts<'_>) -> bool {
    gets!(facts, StateTransferResponse) && facts.step.changes_log() && facts.step.after.entries == 0
}

fn repairs(facts: &Facts<'_>) -> bool {
    gets!(facts, RepairResponse | Nack) && facts.step.changes_log()
}

/// Whether a repair commits what no message has called committed, or changes the log outside of a view.
fn repairs_blindly(facts: &Facts<'_>) -> bool {
    repairs(facts) && (facts.step.after.commit > facts.told || !facts.step.before.is_normal())
}

fn recovers(facts: &Facts<'_>) -> bool {
    gets!(facts, RecoveryResponse) && facts.step.enters_view()
}

fn spoils_log(facts: &Facts<'_>) -> bool {
    facts.step.changes_log() && !facts.step.after.is_consistent() || misplaces(facts.step)
}

fn misplaces(step: &Step<'_>) -> bool {
    let mut written = (step.kept + 1..=step.after.entries).map(OpNumber::new);
    written.any(|op| step.state.log_entry(op).is_some_and(|entry| entry.op_number != op))
}

fn is_unanswered_in_its_view(Facts { step, .. }: &Facts<'_>) -> bool {
    let is_current = step.payload().and_then(Payload::view) == Some(step.state.view());
    is_current && step.after.is_normal() && step.output.messages.is_empty()
}

/// The marks of one replica that will end, each with whether the present step has set it.
#[derive(Default)]
pub struct Marks(Vec<(&'static Finding, bool)>);

impl Marks {
    /// Marks a wrong step that the crate may not finish.
    pub fn before(&mut self, id: sim::ReplicaId, before: Numbers, received: Received<'_>) {
        let Payload::RecoveryResponse(answer) = &received.message.payload else { return };
        if before.status == ReplicaStatus::Recovering && answer.commit_number.as_op_number() > answer.op_number {
            self.set(id, &FALSE_ANSWER, false);
        }
    }

    /// Marks what is wrong in a step, before the step is reported.
    pub fn begin(&mut self, facts: &Facts<'_>) {
        if facts.step.received.is_none() && !facts.step.changes_log() {
            return;
        }
        for finding in FINDINGS.iter().filter(|finding| (finding.is_taken)(facts)) {
            self.set(facts.step.id(), finding, true);
        }
    }

    fn set(&mut self, id: sim::ReplicaId, finding: &'static Finding, is_new: bool) {
        finding.wrong_step.mark(id.0, true);
        self.0.retain(|(other, _)| !std::ptr::eq(*other, finding));
        self.0.extend((finding.lasts != Lasts::Run).then_some((finding, is_new)));
    }

    /// Takes back the marks that end with a step, after the step has been reported.
    pub fn end(&mut self, id: sim::ReplicaId, before: Numbers, after: Numbers) {
        self.0.retain_mut(|(finding, is_new)| {
            let is_new = std::mem::take(is_new);
            let stays = match finding.lasts {
                Lasts::Step => false,
                Lasts::Standstill => is_new || before == after,
                Lasts::View => is_new || (before.view, before.status) == (after.view, after.status),
                Lasts::Run => true,
            };
            if !stays {
                finding.wrong_step.mark(id.0, false);
            }
            stays
        });
    }

    /// Takes back the marks that a crash ends.
    pub fn crash(self, id: sim::ReplicaId) {
        for (finding, _) in self.0 {
            finding.wrong_step.mark(id.0, false);
        }
    }
}
