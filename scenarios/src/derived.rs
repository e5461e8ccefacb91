//! The Byzantine scenarios for a system whose lies are derived from its messages. A lie about a field of Viewstamped Replication becomes
//! one about the field with the most similar name, in the message with the same role.

use sim::plan::Target;
use sim::protocol::observation::Fault;
use sim::{
    Action, ActionKind, DerivedLie, Feature, Field, How, Lie, Mark, MessageKind, Path, Profile, ReplicaSet, Way, When,
};

use crate::script::{Setup, at, once_serving};

use MessageKind::{Commit, DoViewChange, Prepare, PrepareOk, Repair, RequestRepair, StartView, StartViewChange};

/// The derived lie in the place of one that takes code.
pub(crate) fn lie(lie: Lie, profile: &Profile) -> ActionKind {
    let way = match (lie.field, lie.how) {
        (_, How::Flood) => {
            return ActionKind::Lie(Lie { kind: kind(lie.kind, profile).unwrap_or(MessageKind::Other), ..lie });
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
    let arm = |action: &Action| {
        let late = if action.when == When::At(0) { 0 } else { setup.config.heal_at / 2 };
        if profile.has(Feature::Commits) {
            once_serving(timeout + late, action.what)
        } else {
            at(4 * timeout + late, action.what)
        }
    };
    let mut actions: Vec<Action> = lies.map(arm).collect();
    let begin = setup.draw.between(4 * timeout, 6 * timeout);
    actions.push(at(begin, ActionKind::Isolate { target: liar, duration: 3 * timeout }));
    actions.push(at(begin + 5 * timeout, setup.depose(Target::Primary)));
    // Only the center of a star can win an election.
    actions.push(at(begin + 9 * timeout, ActionKind::Star { target: liar, duration: 6 * timeout }));
    if profile.has(Feature::Transfer) {
        actions.push(at(begin + 12 * timeout, ActionKind::Transfer { target: liar }));
    }
    actions.push(at(begin + 18 * timeout, setup.depose(Target::Primary)));
    actions
}
