//! The Byzantine scenarios for a system whose lies are derived from its messages. A lie about a field of Viewstamped Replication becomes
//! one about the field with the most similar name, in the message with the same role.

use sim::plan::Target;
use sim::protocol::observation::Fault;
use sim::{
    Action, ActionKind, DerivedLie, Feature, Field, How, Lie, Mark, MessageKind, Path, Profile, ReplicaId, ReplicaSet,
    Way, When,
};

use crate::script::{Setup, at, once_serving};

use MessageKind::{Commit, DoViewChange, Prepare, PrepareOk, Repair, RequestRepair, StartView, StartViewChange};

/// The derived lie in the place of one that takes code.
pub(crate) fn lie(lie: Lie, profile: &Profile) -> ActionKind {
    let way = match (lie.field, lie.how) {
        (_, How::Flood) => {
            // Each copy may get an answer that is copied again.
            let (kind, count) = (kind(lie.kind, profile).unwrap_or(MessageKind::Other), lie.count.min(16));
            return ActionKind::Lie(Lie { kind, count, ..lie });
        }
        (_, How::Silence) => Way::Withhold,
        (_, How::Replay) => Way::Earlier,
        (_, How::Agree) | (Field::Tail | Field::Reasons | Field::Command, How::Forge) => Way::Borrowed,
        (_, How::Huge) | (Field::Tail, How::Increase) => Way::Huge,
        (_, How::Truncate) | (Field::Tail, How::Decrease) => Way::Truncate,
        (_, How::Increase | How::Forge | How::Corrupt) => Way::Increase,
        (_, How::Decrease) => Way::Decrease,
        (_, How::Zero) => Way::Zero,
        (_, How::Extend) => Way::Extend,
    };
    ActionKind::Falsify(DerivedLie {
        amount: lie.amount,
        to: ReplicaSet(lie.to.map_or(0, |to| 1 << (to.0 % 8))),
        count: lie.count,
        ..DerivedLie::new(kind(lie.kind, profile), Path::like(words(lie.field)), way)
    })
}

/// The messages with the role of these; `None` if that is not known.
fn kind(kind: MessageKind, profile: &Profile) -> Option<MessageKind> {
    let [bft, raft, paxos] =
        [Feature::Bft, Feature::RaftRules, Feature::PaxosRules].map(|feature| profile.has(feature));
    Some(match kind {
        _ if !bft && !raft && !paxos => return None,
        DoViewChange if bft => Commit,
        StartViewChange if bft => PrepareOk,
        StartView if bft || raft => Prepare,
        // It is the candidate who tells of its log.
        DoViewChange if raft => StartViewChange,
        RequestRepair if !bft => PrepareOk,
        Repair if !bft => Prepare,
        kind => kind,
    })
}

/// What protocols call a field, the best first.
fn words(field: Field) -> &'static str {
    match field {
        Field::Message => "message",
        Field::View => "view|term|round|ballot|epoch|.n.n",
        Field::Commit => "leader_commit|.commit|decided|height|index",
        Field::Op | Field::TailLength | Field::RangeStart | Field::RangeEnd => ".op|index|accepted_idx|idx|height|slot",
        Field::LastNormalView => "normal|log_term|n_accepted.n|last_log|valid_round|round",
        Field::Tail => "entries|suffix|commands|log|value",
        Field::EntryView => "[].view|[].term|[].log_id.leader_id.term|valid_round|entries[]",
        Field::EntryHash => "hash|nonce|value|entries[]|suffix[]",
        Field::Command => "command|data|payload|bytes",
        Field::Sender | Field::Identity => "from|sender|signer|node_id|pid",
        Field::Signature => "mac|signature",
        Field::Reasons => "signatures|votes|proof",
        Field::Nonce => "nonce|context|seq",
        Field::Clock => "time|nonce|entries[]",
        Field::Version => "version",
        Field::Members => "member|voters|conf",
        Field::State => "snapshot|state",
        Field::Refusal => "reject|granted",
    }
}

/// What a run shows in the place of a mark. A system that trusts its peers may stop serving at the first lie.
pub(crate) fn marks(marks: &[Mark], profile: &Profile) -> Vec<Mark> {
    let mut shown: Vec<Mark> = marks.iter().copied().filter(|_| profile.has(Feature::Liars)).collect();
    shown.retain(|mark| !matches!(mark, Mark::LieRefused(..) | Mark::LieDeliveredIn(..) | Mark::LieDelivered(_)));
    if shown != marks {
        shown.push(Mark::Falsified);
    }
    shown
}

/// The lies of a script for a system that trusts its peers, with faults that make the liar follow, stand for election, lead and vote.
/// The script's own faults count on leaders that take turns.
pub(crate) fn restaged(script: &[Action], setup: &mut Setup<'_>, profile: &Profile) -> Vec<Action> {
    let (Some(liar), timeout) = (setup.liar.map(Target::Replica), setup.config.cluster.view_change_timeout) else {
        return Vec::new();
    };
    let lies = script.iter().filter(|action| matches!(action.what.fault(), Fault::Lie | Fault::Falsification));
    let later = |delay, what| {
        if profile.has(Feature::Commits) { once_serving(delay, what) } else { at(4 * timeout + delay, what) }
    };
    let arm = |it: &Action| later(if it.when == When::At(0) { timeout / 2 } else { 4 * timeout }, it.what);
    let mut actions: Vec<Action> = lies.map(arm).collect();
    let begin = setup.draw.between(timeout, 2 * timeout);
    let other = Target::Replica(ReplicaId(setup.liar.map_or(0, |it| it.0 + 1) % setup.replicas()));
    let steps = [
        // The center of a star gets the newest log, and only it can win an election.
        (0, ActionKind::Star { target: liar, duration: 9 * timeout }),
        (1, ActionKind::Isolate { target: Target::Primary, duration: 6 * timeout }),
        (11, ActionKind::Isolate { target: liar, duration: 3 * timeout }),
        (14, ActionKind::Star { target: other, duration: 6 * timeout }),
        (15, ActionKind::Isolate { target: Target::Primary, duration: 4 * timeout }),
    ];
    actions.extend(steps.map(|(timeouts, what)| later(begin + timeouts * timeout, what)));
    actions
}
