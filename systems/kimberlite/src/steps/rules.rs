//! Steps: what a replica does in a step follows from the messages that it has received.
//!
//! Each rule is a stricter form of an invariant of all systems, and a violation has the name of that invariant. Source:
//! "Viewstamped Replication Revisited", section 4, and the checks that the crate documents for its messages.

use std::collections::BTreeMap;

use kimberlite_vsr::ReplicaState;
use sim::base::ids::REPLICAS_MAX;
use sim::{Config, Context, CustomKind, Invariant, Observation, ReplicaSet, Violation, kinds};

/// A rule for single steps.
pub struct Rule {
    invariant: &'static str,
    /// The invariant and the rule, as `invariant: rule`.
    pub name: &'static str,
    /// The observation that it is broken, with the replica's numbers after the step.
    broken: CustomKind<4>,
    /// What a correct replica does.
    expected: &'static str,
}

impl Rule {
    /// The observation that the step which led to this state broke the rule.
    pub fn broken(&'static self, state: &ReplicaState) -> Observation {
        let numbers =
            [state.view().as_u64(), state.op_number().as_u64(), state.commit_number().as_u64(), state.log_len() as u64];
        Observation::Custom { what: self.broken.with(numbers) }
    }

    /// Whether it is that rule.
    pub fn is(&self, other: &Rule) -> bool {
        std::ptr::eq(self, other)
    }
}

macro_rules! rules {
    ($($name:ident $invariant:ident $rule:literal, $expected:literal;)*) => {
        $(
            #[doc = $rule]
            pub static $name: Rule = Rule {
                invariant: stringify!($invariant),
                name: concat!(stringify!($invariant), ": ", $rule),
                broken: CustomKind::new($rule, ["view", "op", "commit", "entries"]),
                expected: $expected,
            };
        )*
        const NAMES: &[&str] = &[$($name.name),*];
        static RULES: &[&Rule] = &[$(&$name),*];
    };
}

rules! {
    // A message that has to be refused.
    SIGNATURE message_authentication "takes in a message that its sender has not signed",
        "refuses a message without the signature of the replica that it names";
    NOT_LEADER vsr_agreement "takes in a message of a replica that does not lead its view",
        "accepts entries, commit numbers and new views from the leader of their view only";
    EARLIER_VIEW view_monotonic "takes in a message of an earlier view", "ignores a message of a view that it has left";
    LATER_VIEW log_consistency "takes in a message of a view that it has not entered",
        "gets the log of a later view before it takes part in that view";
    UNASKED message_authentication "takes in an answer to no request", "refuses an answer with a nonce that it has not sent";
    CHECKSUM hash_chain "takes in an entry with a wrong checksum", "refuses an entry whose checksum does not fit";
    COMMAND kernel_command_validation "takes in a malformed command", "refuses an entry whose command is damaged";
    ENTRY_OP log_consistency "takes in a Prepare whose entry has another op", "refuses a Prepare that states two ops";
    ENTRY_VIEW log_consistency "takes in a Prepare whose entry is of a later view",
        "refuses an entry of a later view than that of its Prepare";
    COMMIT_PAST_OP vsr_prefix_property "takes in a commit number past the sender's log",
        "refuses a message whose commit number is higher than its op number";
    OVERSIZED resource_limits "takes in a message with too many entries", "refuses more than 10,000 entries";
    TAIL_HASH hash_chain "takes in a log with a wrong hash", "refuses a log whose hash does not fit";
    TAIL_ORDER log_consistency "takes in a log whose ops are not consecutive", "refuses a log with gaps or repetitions";
    TAIL_LENGTH log_consistency "takes in a log of another length than stated",
        "refuses a log that does not reach from its commit number to its op number";
    COMMITTED_OPS vsr_agreement "takes in entries for ops that the message calls committed",
        "refuses a new view's log that begins at or before its commit number";
    EMPTY_RANGE resource_limits "serves a repair of an invalid range", "refuses a range that does not end after its start";

    // The change of a view.
    EARLY_VOTE view_quorum "votes before a majority wants the view",
        "sends its DoViewChange when a majority, with itself, has asked for the view";
    FEW_VOTES view_quorum "starts a view before a majority's votes have arrived",
        "starts a view when it has the votes of a majority, with its own";
    COUNTED_LENGTH log_consistency "counts a vote whose log has another length than stated",
        "starts a view with the votes of a majority that do not contradict themselves";
    WRONG_LOG vsr_view_change_safety "starts a view with another log than the best of the votes",
        "chooses the log of the highest last normal view, and of these the longest";
    LEADER_BEHIND vsr_view_change_safety "starts a view without what the best vote has committed",
        "gets the entries up to the commit number of the best vote before it leads";
    OWN_ENTRIES vsr_view_change_safety "keeps its own entries behind the log of a new view",
        "drops its entries behind the end of the log that a view starts with";
    SHORT_LOG vsr_view_change_safety "is normal in a view without the log that it started with",
        "has the whole log of a new view before it counts as normal there";
    LATE_VOTE needless_view_change "leaves a view for a late wish to start it",
        "ignores a StartViewChange for the view in which it is normal";
    NO_ABDICATION primary_abdication "does not step down although it hears no majority",
        "steps down when its timeout for that has expired four times without a word from a majority";

    // Normal operation.
    FEW_ACKNOWLEDGEMENTS commit_quorum "commits before a majority's acknowledgements have arrived",
        "commits what a message calls committed, or what a majority, with itself, has acknowledged in its view";
    UNTOLD_COMMIT commit_quorum "commits what no message calls committed",
        "commits, as a backup, up to a commit number that it has received";
    OTHER_ENTRY log_consistency "acknowledges an entry that it does not have",
        "acknowledges a Prepare when its log has the entry of that Prepare";
    NOT_NORMAL view_monotonic "acknowledges although it is not normal", "acknowledges in normal status only";
    GAP log_consistency "its op number is past the end of its log", "has an entry for each op up to its op number";
    SURPLUS log_consistency "its log goes on behind its op number", "has no more entries than its op number says";
    FAR_OP resource_limits "adopts an op number far past its log",
        "does not adopt an op number that would keep its scrubber busy without bound";
    NOT_EXECUTED applied_position_monotonic "commits without executing", "gives each command that it commits to its kernel";
    PREPARED_AGAIN exactly_once "prepares a committed request again", "answers a committed request from its sessions";
    REPAIRS repair_budget "asks a peer for too many repairs at once",
        "has at most two requests to a peer that are neither answered nor 500 ms old";
    JOINT_QUORUM reconfiguration_safety "commits without majorities of the old and the new members",
        "counts, from a change of the members on, the acknowledgements of each set of members by themselves";
    OLD_MEMBERS reconfiguration_safety "commits a change of the members and keeps the old ones",
        "has the new members once it has committed the change";

    // Recovery.
    FEW_ANSWERS vsr_recovery_safety "ends its recovery before a majority has answered",
        "recovers from the answers of a majority before it takes part again";
    RECOVERED_LEADER vsr_recovery_safety "comes back from a recovery as the leader",
        "leads no view whose entries it may have lost in its crash";
    NO_LEADERS_ANSWER vsr_recovery_safety "recovers without the answer of the view's leader",
        "takes the log of a view from the leader of that view";
    RECOVERING vsr_recovery_safety "votes or answers while it recovers", "says nothing of a log that it may have lost";

    // A step that is left out.
    NO_HEARTBEAT steps "sends no heartbeat",
        "sends a heartbeat at each tick while it leads";
    NO_ACKNOWLEDGEMENT steps "does not acknowledge the next entry",
        "acknowledges the first copy of the Prepare that continues its log";
    NO_COMMIT steps "does not commit what a majority has acknowledged",
        "commits its next op when a majority has acknowledged that";
    NO_BACKUP_COMMIT steps "does not commit what its leader calls committed",
        "commits its entries up to the commit number of a heartbeat";
    NO_RESEND steps "does not resend a Prepare",
        "sends the Prepare of its first uncommitted op again at the timeout for that";
    NO_REPAIR_REQUEST steps "does not ask for a repair",
        "asks for the committed entries that a Prepare shows it to lack";
    NO_REPAIR steps "does not serve a repair",
        "sends the committed entries that a peer asks for";
    UNUSED_REPAIR steps "does not use a repair",
        "appends the entries that it has asked for";
    NO_STATE_REQUEST steps "ignores the heartbeat of a later view",
        "asks for the state or the start of a view that it has missed";
    NO_STATE steps "does not serve a state transfer",
        "sends its state to a peer that has committed less";
    UNUSED_STATE steps "does not use a state transfer",
        "commits the entries of a state on which a majority agrees";
    NO_RECOVERY_REQUEST steps "does not ask for a recovery",
        "asks its peers again at each timeout of its recovery";
    NO_RECOVERY_ANSWER steps "does not answer a recovering replica",
        "answers a RecoveryRequest while it is normal";
    NO_RECOVERY steps "does not end its recovery",
        "recovers when a majority in one view, with its leader, has answered";
    NO_WISH steps "does not ask for a view change",
        "sends a StartViewChange at a timeout, and when a peer wants a later view";
    NO_VOTE steps "does not vote for a view that a majority wants",
        "sends its DoViewChange when a majority has asked for the view";
    NO_NEW_VIEW steps "does not start a view that has its votes",
        "sends a StartView when it has a majority's votes and their commits";
    NO_JOINING steps "does not join a view that has started",
        "becomes normal at the StartView of its view";
    NO_ESCALATION steps "does not ask for a state when a long repair is stuck",
        "asks for a state at the timeout of a repair of many entries, which vopr tries on a copy";
    NO_EXPIRY steps "never gives up a request for repair",
        "can ask again a minute after requests that got no answer, which vopr tries on a copy";

    // The kernel, in `kimberlite+kernel`.
    REFUSES_VALID kernel_command_validation "its kernel refuses a valid command", "can apply each command of its log";
    ACCEPTS_INVALID kernel_command_validation "its kernel accepts an invalid command",
        "refuses a command of a sealed tenant, at a wrong offset, on what is missing, or with a name that is taken";
    OTHER_TENANT tenant_isolation "a command changes what another tenant sees",
        "keeps the tables, indexes, masks and seal of a tenant that the command does not name";
    OTHER_STATE steps "the state of its kernel does not follow from its commands",
        "has the streams, tables, indexes, masks and seals that its committed commands make";
    OTHER_EVENTS applied_position_monotonic "its kernel stores or projects other events than it has committed",
        "stores each committed event at the next offset of its stream, and advances the projection past that event";
    OTHER_HASH vsr_agreement "has another state hash after the same commands",
        "has the state hash that another replica had after the same commands";

    // The crate keeps its state across a crash, even of a step that nobody has seen.
    BEFORE_CRASH steps "has broken a rule in the step in which it crashed", "follows the rules of `steps` to its crash";
}

/// The rules that hold even in a cluster that a known bug has broken. The others assume that logs are consistent with their op
/// numbers, or with each other.
pub const LOCAL: &[&str] = &[
    SIGNATURE.name,
    NOT_LEADER.name,
    EARLIER_VIEW.name,
    LATER_VIEW.name,
    UNASKED.name,
    CHECKSUM.name,
    COMMAND.name,
    ENTRY_OP.name,
    ENTRY_VIEW.name,
    OVERSIZED.name,
    TAIL_HASH.name,
    EMPTY_RANGE.name,
    EARLY_VOTE.name,
    FEW_VOTES.name,
    UNTOLD_COMMIT.name,
    NOT_NORMAL.name,
    PREPARED_AGAIN.name,
    REPAIRS.name,
    FEW_ANSWERS.name,
    RECOVERING.name,
    NO_HEARTBEAT.name,
    NO_ACKNOWLEDGEMENT.name,
    NO_COMMIT.name,
    NO_BACKUP_COMMIT.name,
    NO_RESEND.name,
    NO_REPAIR_REQUEST.name,
    NO_REPAIR.name,
    UNUSED_REPAIR.name,
    NO_STATE_REQUEST.name,
    NO_STATE.name,
    UNUSED_STATE.name,
    NO_RECOVERY_REQUEST.name,
    NO_RECOVERY_ANSWER.name,
    NO_RECOVERY.name,
    NO_WISH.name,
    NO_VOTE.name,
    NO_NEW_VIEW.name,
    NO_JOINING.name,
    NO_ESCALATION.name,
    NO_EXPIRY.name,
    "vsr_agreement: a committed entry was truncated",
    "vsr_view_change_safety: a primary dropped a committed entry",
    "view_monotonic: a view was left for itself",
];

/// The same for `kimberlite+kernel`. There, a known bug can also leave a command in a log that the kernel refuses. The replica
/// then stops committing, and so seems to break the other local rules.
pub const LOCAL_TO_KERNEL: &[&str] = &[
    REFUSES_VALID.name,
    ACCEPTS_INVALID.name,
    OTHER_TENANT.name,
    OTHER_STATE.name,
    OTHER_EVENTS.name,
    OTHER_HASH.name,
];

/// A replica's state hash after an op, with a hash of the commands up to that op.
pub static STATE_HASH: CustomKind<3> = CustomKind::new("has a state hash", ["op", "commands", "hash"]);

/// The rule that an observation is about, and its numbers.
fn read(observation: Observation) -> Option<(&'static Rule, &'static str, [u64; 4])> {
    let Observation::Custom { what } = observation else { return None };
    RULES.iter().find_map(|rule| Some((*rule, what.name, rule.broken.numbers(&what)?)))
}

/// What a replica reports at its start if it broke a rule in its last step, since a crash in that step may have hidden it.
pub fn before_crash(broken: Observation) -> Option<Observation> {
    let (_, _, numbers) = read(broken).filter(|(rule, ..)| !rule.is(&LATE_VOTE))?;
    Some(Observation::Custom { what: BEFORE_CRASH.broken.with(numbers) })
}

/// The invariant; the host has done the checks.
#[derive(Clone, Debug, Default)]
pub struct Steps {
    /// The numbers of the last step in which each replica was seen to break a rule.
    last: [Option<[u64; 4]>; REPLICAS_MAX],
    /// The first state hash for each op and history of commands.
    hashes: BTreeMap<(u64, u64), u64>,
}

impl Steps {
    fn compare_hash(&mut self, context: &Context<'_>, [op, history, hash]: [u64; 3]) -> Option<Box<Violation>> {
        let first = *self.hashes.entry((op, history)).or_insert(hash);
        let (invariant, words) = OTHER_HASH.name.split_once(": ").filter(|_| hash != first)?;
        let expected = format!("{} {}, {first:016x} at op {op}", context.id, OTHER_HASH.expected);
        context.violation(invariant, words, expected, format!("it has {hash:016x}"))
    }
}

impl Invariant for Steps {
    const NAME: &'static str = "steps";
    const SENTENCE: &'static str =
        "Steps: what a replica does in a step follows from the messages that it has received.";
    const INTERESTS: u128 = kinds::CUSTOM;
    const OF_LIARS: bool = true;
    const RULES: &'static [&'static str] = NAMES;

    fn reset(&mut self, _: &Config, _: ReplicaSet) {
        *self = Steps::default();
    }

    fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        if let Observation::Custom { what } = context.seen.what
            && let Some(numbers) = STATE_HASH.numbers(&what)
        {
            return self.compare_hash(context, numbers);
        }
        let (rule, words, numbers @ [view, op, commit, entries]) = read(context.seen.what)?;
        if self.last[context.id.index()].replace(numbers) == Some(numbers) && rule.is(&BEFORE_CRASH) {
            return None;
        }
        // Unlike the other rules, this one is owed after any lie. A liar may do to itself what it likes then.
        if rule.is(&FAR_OP) && !context.cluster_view.correct(context.id) {
            return None;
        }
        // It costs time only. Like liveness, it is owed once the faults are over, so that a run sees its faults through.
        if rule.is(&LATE_VOTE) && !context.cluster_view.healed {
            return None;
        }
        if rule.is(&FEW_ACKNOWLEDGEMENTS) {
            let expected = format!("op {commit} is committed once a majority has acknowledged it in view {view}");
            let seen = format!("{} committed it as the leader, before it had those acknowledgements", context.id);
            return context.violation(rule.invariant, words, expected, seen);
        }
        let after = format!("view {view}, op number {op}, commit number {commit}, and {entries} entries");
        let expected = format!("{} {}", context.id, rule.expected);
        let subject =
            if words.starts_with("its ") || words.starts_with("a ") || words.starts_with("the ") { "" } else { "it " };
        context.violation(rule.invariant, words, expected, format!("{subject}{words}; it then has {after}"))
    }
}

#[cfg(test)]
mod tests {
    use sim::System;

    use super::*;

    #[test]
    fn each_rule_has_its_own_words_and_an_invariant_that_is_checked() {
        let name = |rule: &'static Rule| rule.broken.with([0; 4]).name;
        for (place, rule) in RULES.iter().enumerate() {
            assert!(RULES[..place].iter().all(|other| name(other) != name(rule)), "{}", name(rule));
            assert!(
                rule.invariant == Steps::NAME || sim::invariants::NAMES.contains(&rule.invariant),
                "{}",
                rule.invariant
            );
            let is_exempt = |(exempt, _): &(&str, &str)| [rule.invariant, name(rule)].contains(exempt);
            assert!(!crate::Kimberlite::EXEMPT.iter().any(is_exempt), "{}", name(rule));
        }
    }
}
