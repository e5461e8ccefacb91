//! What a message or a timeout demands of a replica.
//!
//! Most runs of the published crate stall at a known bug, so a mechanism that stops working would add no new stall. These
//! checks see the step that it leaves out. They demand only what both the published and the corrected crate do, also in a
//! cluster that a known bug has broken. They assume fixed members and no liar.

use std::collections::{BTreeMap, BTreeSet};

use kimberlite_vsr::message::{RepairRequest, RepairResponse, StateTransferResponse};
use kimberlite_vsr::{
    Message, MessagePayload as Payload, Nonce, Prepare, RecoveryResponse, ReplicaEvent, ReplicaState, ReplicaStatus,
    TimeoutKind,
};
use sim::{MessageKind, ReplicaId, ReplicaSet};

use super::contradiction::{contradiction, is_leaders};
use super::evidence::{Numbers, Step};
use super::rules::{self, Rule};
use crate::repairs::TO_A_PEER_MAX;

/// A rule, and the test of whether a step obeys it.
type Duty = (&'static Rule, fn(&Step<'_>) -> bool);

fn guaranteed_if(condition: bool, rule: &'static Rule, is_done: fn(&Step<'_>) -> bool) -> Option<Duty> {
    condition.then_some((rule, is_done))
}

macro_rules! sends {
    ($($kind:ident)|+) => { |step| step.sends(|sent| matches!(sent, $(Payload::$kind(_))|+)) };
}

fn commits(step: &Step<'_>) -> bool {
    step.after.commit > step.before.commit
}

fn is_normal(step: &Step<'_>) -> bool {
    step.after.is_normal()
}

/// The nonce of a request, and the answer of each replica.
type Answers<T> = (Nonce, BTreeMap<ReplicaId, T>);

/// What a replica has collected since its view or its status last changed.
#[derive(Default)]
struct Collected {
    /// For each uncommitted op that it has proposed, the others that have acknowledged exactly that op.
    acknowledged: BTreeMap<u64, ReplicaSet>,
    /// The others that want its view.
    wishes: ReplicaSet,
    votes: ReplicaSet,
    /// Whether a vote contradicts itself, or has commits that the replica may want to fetch first.
    has_hard_vote: bool,
    /// Its last request for a state, and the answers to that.
    transfer: Option<Answers<StateTransferResponse>>,
    /// Its last request for a recovery, and the view and commit number of each answer to that.
    recovery: Option<Answers<(u64, u64)>>,
}

/// The duties of one replica.
#[derive(Default)]
pub struct Duties {
    /// The duty of the step that it is making.
    guaranteed: Option<Duty>,
    /// The kind, sender, view and op of the messages whose second copy the crate drops as a replay.
    seen: BTreeSet<(u8, ReplicaId, u64, u64)>,
    is_repeated: bool,
    collected: Collected,
    /// The latest view whose leader it has heard. That view has started, so it needs no vote.
    started: u64,
    /// The number of its requests for repair, which is the most that it can have taken from its budget.
    repairs: usize,
}

impl Duties {
    /// What is left after a crash, which does not refill the budget for repairs.
    pub fn after_crash(self) -> Self {
        Duties { repairs: self.repairs, ..Duties::default() }
    }

    /// Whether the replica had received a copy of the last message before.
    pub fn is_repeated(&self) -> bool {
        self.is_repeated
    }

    /// Whether a majority has acknowledged the first op that this leader has not committed.
    pub fn can_commit(&self, now: Numbers) -> bool {
        self.collected.acknowledged.get(&(now.next_commit())).is_some_and(|others| others.len() + 1 >= now.majority())
    }

    /// The replica is about to handle an event other than a message.
    pub fn before_event(&mut self, state: &ReplicaState, event: &ReplicaEvent) {
        let now = Numbers::of(state);
        let leads = state.is_acting_leader();
        self.guaranteed = match event {
            ReplicaEvent::Tick => guaranteed_if(leads, &rules::NO_HEARTBEAT, sends!(Heartbeat | Commit)),
            ReplicaEvent::Timeout(TimeoutKind::Prepare(op)) => {
                guaranteed_if(leads && op.as_u64() == now.next_commit(), &rules::NO_RESEND, sends!(Prepare))
            }
            ReplicaEvent::Timeout(TimeoutKind::Heartbeat) => {
                guaranteed_if(now.is_normal() && !leads, &rules::NO_WISH, sends!(StartViewChange))
            }
            ReplicaEvent::Timeout(TimeoutKind::ViewChange) => {
                guaranteed_if(now.status == ReplicaStatus::ViewChange, &rules::NO_WISH, sends!(StartViewChange))
            }
            ReplicaEvent::Timeout(TimeoutKind::Recovery) => {
                guaranteed_if(state.is_recovering(), &rules::NO_RECOVERY_REQUEST, sends!(RecoveryRequest))
            }
            _ => None,
        };
    }

    /// The replica is about to handle a message.
    pub fn before_message(&mut self, state: &ReplicaState, message: &Message) {
        let now = Numbers::of(state);
        let from = sender(message);
        let view = message.payload.view().map_or(0, |view| view.as_u64());
        let identity = match &message.payload {
            Payload::Prepare(prepare) => Some((MessageKind::Prepare, prepare.op_number.as_u64())),
            Payload::PrepareOk(ok) => Some((MessageKind::PrepareOk, ok.op_number.as_u64())),
            Payload::StartViewChange(_) => Some((MessageKind::StartViewChange, 0)),
            Payload::DoViewChange(vote) => Some((MessageKind::DoViewChange, vote.op_number.as_u64())),
            Payload::StartView(_) => Some((MessageKind::StartView, 0)),
            _ => None,
        };
        self.is_repeated = identity.is_some_and(|(kind, op)| !self.seen.insert((kind as u8, from, view, op)));
        if is_leaders(&message.payload) {
            self.started = self.started.max(view);
        }
        let is_current = now.is_normal() && view == now.view;
        self.guaranteed = match &message.payload {
            Payload::StartViewChange(_) | Payload::DoViewChange(_) | Payload::StartView(_) => {
                self.view_change(state, message, view)
            }
            _ if self.is_repeated => None,
            Payload::Prepare(prepare) if is_current => self.prepare(state, prepare),
            Payload::PrepareOk(ok) if is_current => {
                let op = ok.op_number.as_u64();
                self.collected.acknowledged.entry(op).and_modify(|others| others.insert(from));
                guaranteed_if(
                    op == now.next_commit() && op <= now.op && self.can_commit(now),
                    &rules::NO_COMMIT,
                    commits,
                )
            }
            Payload::Heartbeat(heartbeat) if is_current => {
                let is_news = (now.next_commit()..=now.op).contains(&heartbeat.commit_number.as_u64());
                guaranteed_if(is_news, &rules::NO_BACKUP_COMMIT, commits)
            }
            Payload::Heartbeat(_) => {
                let is_behind = now.is_normal() && view > now.view;
                guaranteed_if(is_behind, &rules::NO_STATE_REQUEST, sends!(StateTransferRequest | StartViewChange))
            }
            Payload::RepairRequest(asked) => serve_repair(now, asked),
            Payload::RepairResponse(answer) => use_repair(state, answer),
            Payload::StateTransferRequest(asked) => {
                let is_ahead = now.is_normal() && asked.known_checkpoint.as_u64() < now.commit;
                guaranteed_if(is_ahead, &rules::NO_STATE, sends!(StateTransferResponse))
            }
            Payload::StateTransferResponse(answer) => self.use_state(now, from, answer),
            Payload::RecoveryRequest(_) => {
                guaranteed_if(now.is_normal(), &rules::NO_RECOVERY_ANSWER, sends!(RecoveryResponse))
            }
            Payload::RecoveryResponse(answer) => self.recover(state, from, answer),
            _ => None,
        };
    }

    fn prepare(&self, state: &ReplicaState, prepare: &Prepare) -> Option<Duty> {
        let now = Numbers::of(state);
        let op = prepare.op_number.as_u64();
        if op.saturating_sub(now.commit) > state.config().max_pipeline_depth {
            return None;
        }
        let has_budget = self.repairs < TO_A_PEER_MAX * (now.members.len() as usize - 1);
        let lacks_commits = prepare.commit_number.as_u64() > now.op;
        guaranteed_if(op.checked_sub(1) == Some(now.op), &rules::NO_ACKNOWLEDGEMENT, sends!(PrepareOk)).or_else(|| {
            let has_to_ask = lacks_commits && has_budget && !state.is_repairing();
            guaranteed_if(has_to_ask, &rules::NO_REPAIR_REQUEST, sends!(RepairRequest | WriteReorderGapRequest))
        })
    }

    fn view_change(&mut self, state: &ReplicaState, message: &Message, view: u64) -> Option<Duty> {
        let now = Numbers::of(state);
        let Collected { wishes, votes, has_hard_vote, .. } = &mut self.collected;
        let is_awaited = now.status == ReplicaStatus::ViewChange && view == now.view;
        let is_easy = |commit: u64| commit <= now.commit && contradiction(message, state.config()).is_none();
        if let Payload::DoViewChange(vote) = &message.payload {
            *has_hard_vote |= is_awaited && !is_easy(vote.commit_number.as_u64());
        }
        match &message.payload {
            _ if self.is_repeated => None,
            Payload::StartViewChange(_) if is_awaited => {
                wishes.insert(sender(message));
                guaranteed_if(
                    wishes.len() + 1 == now.majority() && view > self.started,
                    &rules::NO_VOTE,
                    sends!(DoViewChange),
                )
            }
            Payload::StartViewChange(_) => {
                guaranteed_if(view > now.view && !state.is_recovering(), &rules::NO_WISH, sends!(StartViewChange))
            }
            Payload::DoViewChange(_) if is_awaited && state.is_leader() => {
                votes.insert(sender(message));
                guaranteed_if(votes.len() >= now.majority() && !*has_hard_vote, &rules::NO_NEW_VIEW, sends!(StartView))
            }
            Payload::StartView(start) if is_awaited => {
                guaranteed_if(is_easy(start.commit_number.as_u64()), &rules::NO_JOINING, is_normal)
            }
            _ => None,
        }
    }

    fn use_state(&mut self, now: Numbers, from: ReplicaId, answer: &StateTransferResponse) -> Option<Duty> {
        let (_, answers) = self.collected.transfer.as_mut().filter(|(nonce, _)| *nonce == answer.nonce)?;
        answers.insert(from, answer.clone());
        if answers.len() < now.majority() as usize {
            return None;
        }
        let (_, answers) = self.collected.transfer.take()?;
        let fits = |other: &StateTransferResponse| {
            other.merkle_root == answer.merkle_root && other.tail_base_op.as_u64() == now.next_commit()
        };
        guaranteed_if(answers.values().all(fits), &rules::UNUSED_STATE, commits)
    }

    fn recover(&mut self, state: &ReplicaState, from: ReplicaId, answer: &RecoveryResponse) -> Option<Duty> {
        let now = Numbers::of(state);
        let (_, answers) = self.collected.recovery.as_mut().filter(|(nonce, _)| *nonce == answer.nonce)?;
        answers.insert(from, (answer.view.as_u64(), answer.commit_number.as_u64()));
        let leader = ReplicaId(state.config().leader_for_view(answer.view).as_u8());
        let agree = answers.values().all(|(view, commit)| *view == answer.view.as_u64() && *commit >= now.commit);
        let are_enough = answers.len() >= now.majority() as usize && answers.contains_key(&leader);
        guaranteed_if(agree && are_enough && answer.view.as_u64() >= now.view, &rules::NO_RECOVERY, is_normal)
    }

    /// Takes in the step. Returns the rule of the duty that it has neglected.
    pub fn neglected(&mut self, step: &Step<'_>) -> Option<&'static Rule> {
        let Step { before, after, .. } = *step;
        if (before.view, before.status) != (after.view, after.status) {
            self.collected = Collected::default();
            // The crate keeps the votes for its old view if it refuses a StartView (finding 29).
            self.collected.has_hard_vote = matches!(step.payload(), Some(Payload::StartView(_)));
        }
        if commits(step) {
            self.collected.acknowledged.retain(|op, _| *op > after.commit);
        }
        for message in &step.output.messages {
            match &message.payload {
                Payload::Prepare(_) if after.op > before.op => {
                    self.collected.acknowledged.insert(after.op, ReplicaSet::default());
                }
                Payload::RepairRequest(_) => self.repairs += 1,
                Payload::StateTransferRequest(asked) => self.collected.transfer = Some((asked.nonce, BTreeMap::new())),
                Payload::RecoveryRequest(asked) => self.collected.recovery = Some((asked.nonce, BTreeMap::new())),
                _ => {}
            }
        }
        let (rule, is_done) = self.guaranteed.take()?;
        (before.is_consistent() && !is_done(step)).then_some(rule)
    }
}

fn sender(message: &Message) -> ReplicaId {
    ReplicaId(message.from.as_u8() % sim::base::ids::REPLICAS_MAX as u8)
}

fn serve_repair(now: Numbers, asked: &RepairRequest) -> Option<Duty> {
    let is_committed = asked.op_range_end.as_u64() <= now.next_commit();
    guaranteed_if(now.is_normal() && is_committed, &rules::NO_REPAIR, |step| {
        step.sends(|sent| matches!(sent, Payload::RepairResponse(answer) if !answer.entries.is_empty()))
    })
}

fn use_repair(state: &ReplicaState, answer: &RepairResponse) -> Option<Duty> {
    let now = Numbers::of(state);
    let repair = state.repair_state().filter(|repair| repair.nonce == answer.nonce)?;
    let first = answer.entries.first().filter(|first| first.op_number == repair.op_range_start)?;
    let follows = now.commit == now.op && first.op_number.as_u64() == now.next_commit() && first.view <= state.view();
    guaranteed_if(follows, &rules::UNUSED_REPAIR, |step| step.after.entries > step.before.entries)
}
