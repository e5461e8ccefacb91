//! The published crate makes the steps. A wrong step is made by giving it a message that the evidence does not get, or gets with a
//! flaw.

use kimberlite_vsr::{
    LogEntry, Message, MessagePayload as Payload, OpNumber, ReplicaEvent, ReplicaState, TimeoutKind, ViewNumber,
};
use sim::{ClientId, Field, How, Liar, Lie, LieClass, MessageKind, ReplicaSet, Request};

use super::contradiction::contradiction;
use super::duties::Duties;
use super::evidence::{Evidence, Numbers, Received, Step};
use super::rules::{self, Rule};
use crate::{command, members, tamper};

type Broken = Option<&'static Rule>;

struct Replica {
    state: ReplicaState,
    evidence: Evidence,
    last_normal: u64,
}

impl Replica {
    fn step(&mut self, event: ReplicaEvent, received: Option<Received<'_>>) -> (Vec<Message>, Broken) {
        let (state, output) = self.state.clone().process(event);
        let (before, after) = (Numbers::of(&self.state), Numbers::of(&state));
        let is_same = |op: &OpNumber| self.state.log_entry(*op) == state.log_entry(*op);
        let kept = (1..=before.entries).map(OpNumber::new).take_while(is_same).count() as u64;
        let step =
            Step { received, before, after, last_normal: self.last_normal, kept, state: &state, output: &output };
        let broken = self.evidence.judge(&step);
        self.state = state;
        (output.messages, broken)
    }

    fn get_with(&mut self, message: &Message, flaw: Broken) -> (Vec<Message>, Broken) {
        self.step(ReplicaEvent::Message(Box::new(message.clone())), Some(Received { message, flaw }))
    }

    /// A step that breaks no rule.
    fn get(&mut self, message: &Message) -> Vec<Message> {
        let (sent, broken) = self.get_with(message, None);
        assert!(broken.is_none(), "{:?}", broken.map(|rule| rule.broken(&self.state)));
        sent
    }

    fn get_unseen(&mut self, message: &Message) -> (Vec<Message>, Broken) {
        self.step(ReplicaEvent::Message(Box::new(message.clone())), None)
    }

    /// Returns the Prepare.
    fn request(&mut self, number: u32) -> Message {
        let request = Request { client: ClientId(0), session: 1, number, payload: vec![1].into() };
        let (command, client_id) = (command::command(&request), Some(command::session(&request)));
        let event = ReplicaEvent::ClientRequest {
            command,
            idempotency_id: None,
            client_id,
            request_number: Some(number.into()),
        };
        self.step(event, None).0.remove(0)
    }

    /// Returns the StartViewChange.
    fn time_out(&mut self) -> Message {
        self.step(ReplicaEvent::Timeout(TimeoutKind::Heartbeat), None).0.remove(0)
    }
}

fn three() -> [Replica; 3] {
    [0, 1, 2].map(|id| Replica {
        state: ReplicaState::new(kimberlite_vsr::ReplicaId::new(id), members::config(ReplicaSet::first(3))),
        evidence: Evidence::default(),
        last_normal: 0,
    })
}

/// The votes of replicas 1 and 2 for view 1.
fn votes(next: &mut Replica, other: &mut Replica) -> [Message; 2] {
    let wishes = [next.time_out(), other.time_out()];
    [next.get(&wishes[1]).remove(0), other.get(&wishes[0]).remove(0)]
}

#[track_caller]
fn assert_breaks((_, broken): (Vec<Message>, Broken), rule: &Rule) {
    assert!(broken.is_some_and(|broken| broken.is(rule)), "{:?}", broken.map(|rule| rule.broken(&three()[0].state)));
}

#[test]
fn a_commit_needs_the_acknowledgements_of_a_majority() {
    let [mut leader, mut backup, _] = three();
    let ok = backup.get(&leader.request(1)).remove(0);
    let commit = leader.get(&ok).remove(0);
    assert_breaks(backup.get_unseen(&commit), &rules::UNTOLD_COMMIT);
    let ok = backup.get(&leader.request(2)).remove(0);
    assert_breaks(leader.get_unseen(&ok), &rules::FEW_ACKNOWLEDGEMENTS);
}

#[test]
fn a_view_needs_the_wishes_and_the_votes_of_a_majority() {
    let [mut old, mut next, mut other] = three();
    let [own, vote] = votes(&mut next, &mut other);
    next.get(&own);
    assert_breaks(next.get_unseen(&vote), &rules::FEW_VOTES);
    assert_breaks(old.get_unseen(&three()[2].time_out()), &rules::EARLY_VOTE);
}

#[test]
fn a_second_vote_of_a_replica_makes_no_majority_whatever_flaw_it_has() {
    for flaw in [None, Some(&rules::TAIL_HASH)] {
        let [_, mut next, mut other] = three();
        let [own, vote] = votes(&mut next, &mut other);
        next.get(&own);
        let event = ReplicaEvent::Message(Box::new(vote));
        assert_breaks(next.step(event, Some(Received { message: &own, flaw })), &rules::FEW_VOTES);
    }
}

#[test]
fn a_liar_sends_an_oversized_vote_which_must_not_count() {
    let [mut old, mut next, mut other] = three();
    other.get(&old.request(1));
    let [own, vote] = votes(&mut next, &mut other);
    let lie =
        Lie { kind: MessageKind::DoViewChange, field: Field::Tail, how: How::Increase, amount: 1, to: None, count: 1 };
    let (lied, _) = tamper::tamper(&vote, lie, &mut Liar::new(sim::ReplicaId(2), 3, [0; 32])).unwrap();
    let flaw = contradiction(&lied, &members::config(ReplicaSet::first(3)));
    next.get(&own);
    assert_breaks(next.get_with(&vote, flaw), &rules::OVERSIZED);
}

#[test]
fn a_view_change_of_equal_logs_breaks_no_rule() {
    let [mut old, mut next, mut other] = three();
    let prepare = old.request(1);
    other.get(&prepare);
    let commit = old.get(&next.get(&prepare)[0]).remove(0);
    next.get(&commit);
    other.get(&commit);
    let [own, vote] = votes(&mut next, &mut other);
    next.get(&own);
    let start = next.get(&vote).remove(0);
    other.get(&start);
    assert!(next.state.is_acting_leader() && other.state.view() == ViewNumber::new(1));
}

#[test]
fn a_wrong_choice_of_the_log_is_told_from_a_leader_that_was_behind() {
    for (is_committed, rule) in [(false, &rules::WRONG_LOG), (true, &rules::LEADER_BEHIND)] {
        let [mut old, mut next, mut other] = three();
        let ok = other.get(&old.request(1)).remove(0);
        if is_committed {
            other.get(&old.get(&ok)[0]);
        }
        let [own, vote] = votes(&mut next, &mut other);
        next.get(&own);
        // The crate gets a vote with an empty log in the place of the true one.
        let [_, mut one, mut two] = three();
        let [_, empty] = votes(&mut one, &mut two);
        let event = ReplicaEvent::Message(Box::new(empty));
        assert_breaks(next.step(event, Some(Received { message: &vote, flaw: None })), rule);
    }
}

#[test]
fn a_flaw_counts_if_the_message_is_taken_in() {
    let [mut leader, mut backup, mut other] = three();
    let prepare = leader.request(1);
    assert_breaks(backup.get_with(&prepare, Some(&rules::CHECKSUM)), &rules::CHECKSUM);
    let mut unsigned = prepare.clone();
    unsigned.signature = None;
    assert!(other.get_with(&unsigned, Some(&rules::SIGNATURE)).1.is_none());
    assert_breaks(other.get_with(&prepare, Some(&rules::SIGNATURE)), &rules::SIGNATURE);
}

#[test]
fn a_lie_that_contradicts_itself_has_one_flaw_and_takes_no_guarantee_away() {
    use MessageKind::{Prepare, StartView};
    let prepare = three()[0].request(1);
    let Payload::Prepare(content) = &prepare.payload else { panic!("a Prepare") };
    let entry = LogEntry::new(OpNumber::new(3), content.view, content.entry.command.clone(), None, None, None);
    let commit = kimberlite_vsr::CommitNumber::new(OpNumber::new(2));
    let start = kimberlite_vsr::StartView::new(ViewNumber::new(3), entry.op_number, commit, vec![entry]);
    let start = Message::broadcast(prepare.from, Payload::StartView(start));
    let config = members::config(ReplicaSet::first(3));
    for (kind, field, how, rule) in [
        (Prepare, Field::EntryHash, How::Corrupt, &rules::CHECKSUM),
        (Prepare, Field::Command, How::Corrupt, &rules::COMMAND),
        (Prepare, Field::Op, How::Increase, &rules::ENTRY_OP),
        (Prepare, Field::EntryView, How::Increase, &rules::ENTRY_VIEW),
        (Prepare, Field::Commit, How::Huge, &rules::COMMIT_PAST_OP),
        (StartView, Field::View, How::Increase, &rules::NOT_LEADER),
        (StartView, Field::Op, How::Increase, &rules::TAIL_LENGTH),
        (StartView, Field::Tail, How::Increase, &rules::OVERSIZED),
        (StartView, Field::Tail, How::Decrease, &rules::TAIL_ORDER),
        (StartView, Field::EntryHash, How::Corrupt, &rules::TAIL_HASH),
        (StartView, Field::EntryHash, How::Forge, &rules::COMMITTED_OPS),
    ] {
        let message = if kind == Prepare { &prepare } else { &start };
        assert!(contradiction(message, &config).is_none());
        let lie = Lie { kind, field, how, amount: 1, to: None, count: 1 };
        let (lied, class) = tamper::tamper(message, lie, &mut Liar::new(sim::ReplicaId(0), 3, [0; 32])).unwrap();
        assert_eq!(class, LieClass::Contradiction, "{lie:?}");
        assert!(contradiction(&lied, &config).is_some_and(|flaw| flaw.is(rule)), "{lie:?}");
    }
    let resized = |message: &Message, how| {
        let lie = Lie { kind: StartView, field: Field::Tail, how, amount: 1, to: None, count: 1 };
        tamper::tamper(message, lie, &mut Liar::new(sim::ReplicaId(0), 3, [0; 32])).map(|(lied, _)| lied)
    };
    let oversized = resized(&start, How::Increase).unwrap();
    assert!(resized(&oversized, How::Decrease).is_none(), "two lies together would be a well-formed log");
}

#[test]
fn a_replica_that_ignores_a_message_neglects_its_duty() {
    let [mut leader, mut backup, mut other] = three();
    let neglected = |state: &ReplicaState, message: &Message, is_ignored: bool| {
        let mut duties = Duties::default();
        duties.before_message(state, message);
        let event = if is_ignored { ReplicaEvent::Tick } else { ReplicaEvent::Message(Box::new(message.clone())) };
        let before = Numbers::of(state);
        let (state, output) = &state.clone().process(event);
        let received = Some(Received { message, flaw: None });
        let step = Step { received, before, after: Numbers::of(state), last_normal: 0, kept: 0, state, output };
        duties.neglected(&step).map(|rule| rule.name)
    };
    let demands = |replica: &mut Replica, message: &Message, rule: &Rule| {
        assert_eq!([false, true].map(|ignored| neglected(&replica.state, message, ignored)), [None, Some(rule.name)]);
        replica.get(message)
    };
    let ok = demands(&mut backup, &leader.request(1), &rules::NO_ACKNOWLEDGEMENT).remove(0);
    leader.get(&ok);
    demands(&mut backup, &leader.state.generate_heartbeat().unwrap(), &rules::NO_BACKUP_COMMIT);
    let asked = demands(&mut other, &leader.request(2), &rules::NO_REPAIR_REQUEST).remove(0);
    let peer = if asked.to == Some(leader.state.replica_id()) { &mut leader } else { &mut backup };
    let answer = demands(peer, &asked, &rules::NO_REPAIR).remove(0);
    demands(&mut other, &answer, &rules::UNUSED_REPAIR);
    demands(&mut other, &backup.time_out(), &rules::NO_WISH);
}

#[test]
fn a_vote_is_guaranteed_unless_the_leader_of_the_view_was_heard() {
    let [leader, mut next, mut other] = three();
    let (wish, mut heartbeat) = (next.time_out(), leader.state.generate_heartbeat().unwrap());
    other.time_out();
    for (view, neglected) in [(0, Some(rules::NO_VOTE.name)), (1, None)] {
        let Payload::Heartbeat(content) = &mut heartbeat.payload else { panic!("it is a heartbeat") };
        content.view = ViewNumber::new(view);
        let (mut duties, state, now) = (Duties::default(), &other.state, Numbers::of(&other.state));
        duties.before_message(state, &heartbeat);
        duties.before_message(state, &wish);
        let (received, output) =
            (Some(Received { message: &wish, flaw: None }), &state.clone().process(ReplicaEvent::Tick).1);
        let silent = Step { received, before: now, after: now, last_normal: 0, kept: 0, state, output };
        assert_eq!(duties.neglected(&silent).map(|rule| rule.name), neglected);
    }
}

#[test]
fn a_forgery_is_refused_only_for_its_flaw() {
    use super::forgeries::{forgeries, takes_in};
    let [mut leader, mut backup, _] = three();
    backup.get(&leader.request(1));
    let heartbeat = leader.state.generate_heartbeat().unwrap();
    assert!(!takes_in(&backup.state, &heartbeat), "the true one has no news");
    let all = forgeries(&backup.state, &heartbeat);
    let names: Vec<_> = all.iter().map(|(_, rule)| rule.name).collect();
    assert_eq!(names, [rules::NOT_LEADER.name, rules::SIGNATURE.name, rules::LATER_VIEW.name]);
    assert!(all.iter().all(|(forged, _)| !takes_in(&backup.state, forged)));
    let from_leader = Message::broadcast(heartbeat.from, all[0].0.payload.clone()).sign(&members::key(0));
    assert!(takes_in(&backup.state, &from_leader));
}
