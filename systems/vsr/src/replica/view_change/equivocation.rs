//! A primary that signs two entries for one position of its view (equivocation). Whoever has both can prove it, and the
//! others believe the proof: all replicas stop following that primary and vote for the next view.
//!
//! The selection of the new view's log keeps what is committed if 2 (r − n) + v > 2b (`messages/log_selection.rs`). With
//! smaller quorums, Viewstamped Replication does not survive such a primary.

use std::rc::Rc;

use sim::{Env, RejectReason, ReplicaId, Status};

use crate::bugs::PlantedBug;
use crate::log::Tail;
use crate::log::entry::Entry;
use crate::messages::message::{Body, StartView};
use crate::parts::Parts;
use crate::replica::{Handled, Vsr};

impl<P: Parts> Vsr<P> {
    /// Backup: the primary of its view has sent `other` for a position where this replica holds another entry.
    pub(crate) fn compare(&mut self, env: &mut Env<'_, Self>, other: &Rc<Entry>) {
        if let Some(own) = self.log.get(other.op).cloned()
            && self.distrusts()
            && self.proves_equivocation(&own, other)
        {
            self.accuse(env, [own, other.clone()]);
        }
    }

    /// After a restart: checks that the log of this replica's last normal view is the one that it had then.
    pub(crate) fn compare_log(&mut self, env: &mut Env<'_, Self>, view: u64, log: Tail<'_>) -> Handled {
        if !self.distrusts() || view != self.last_normal {
            return Ok(());
        }
        let differs = |entry: &&Rc<Entry>| self.log.get(entry.op).is_some_and(|own| own.hash != entry.hash);
        let Some(other) = log.entries.iter().find(differs) else { return Ok(()) };
        self.compare(env, other);
        Err(RejectReason::BadHash)
    }

    /// Backup: compares its log with that in a further StartView of its view. The primary might never resend the first
    /// entry that differs. If it has dropped that entry, the lie cannot be proven any more, and a state replaces the log.
    pub(crate) fn compare_again(&mut self, env: &mut Env<'_, Self>, from: ReplicaId, body: &StartView) {
        if !self.distrusts() || self.bugs.on(PlantedBug::EquivocationNeverCompared) {
            return;
        }
        let parts_at_base = self.log.get(body.base.op).is_some_and(|own| own.hash != body.base.hash);
        if self.compare_log(env, body.view, body.tail()).is_ok() && parts_at_base && self.check_start_view(body).is_ok()
        {
            self.ask_for_state_before(env, from, body.tail());
        }
    }

    /// Backup: if what the primary of its view sends does not continue this replica's log, asks for the log of the view.
    pub(crate) fn may_be_misled(&mut self, env: &mut Env<'_, Self>, handled: Handled) -> Handled {
        if self.distrusts() && matches!(handled, Err(RejectReason::BadHash | RejectReason::BadMetadata)) {
            self.ask_for_start_view(env, self.view);
        }
        handled
    }

    /// Whether what is committed contradicts the log with which this replica has started the same view. Then a liar has
    /// started the view twice, from different DoViewChanges, and a quorum has followed the other start. The log of this one
    /// can never be committed.
    pub(crate) fn is_misled(&self, body: &StartView) -> bool {
        let started = self.start_op.max(body.start_op);
        let contradicts = |entry: &Rc<Entry>| {
            let older = entry.view < body.view && entry.op > self.start_op;
            older || self.log.get(entry.op).is_some_and(|own| own.hash != entry.hash)
        };
        self.distrusts()
            && !self.bugs.on(PlantedBug::FalseStartKept)
            && body.view == self.last_normal
            && body.log.iter().take_while(|entry| entry.op <= started.min(body.commit.op)).any(contradicts)
    }

    /// Whether the primary of this replica's view signed both entries, and for the same position.
    fn proves_equivocation(&self, one: &Entry, other: &Entry) -> bool {
        let signed = |entry: &Entry| entry.view == self.view && entry.verify(self.cluster.replicas, &self.keys);
        one.op == other.op && one.hash != other.hash && signed(one) && signed(other)
    }

    /// Stops following the primary, and tells the others why.
    fn accuse(&mut self, env: &mut Env<'_, Self>, proof: [Rc<Entry>; 2]) {
        if self.status != Status::ViewChange
            && self.accusation.is_none()
            && !self.bugs.on(PlantedBug::EquivocationIgnored)
        {
            self.accusation = Some(proof);
            self.send_accusation(env);
            self.vote(env);
        }
    }

    /// Tells the other replicas what this one knows about its primary.
    pub(crate) fn send_accusation(&mut self, env: &mut Env<'_, Self>) {
        if let Some([one, other]) = &self.accusation {
            let message = self.signed(Body::Accusation { one: one.clone(), other: other.clone() });
            self.tell_members(env, &message);
        }
    }

    /// Handles the proof that the primary has signed two entries for one position.
    pub(crate) fn on_accusation(&mut self, env: &mut Env<'_, Self>, one: &Rc<Entry>, other: &Rc<Entry>) -> Handled {
        if one.view != self.view {
            return Err(if one.view < self.view { RejectReason::OldView } else { RejectReason::NewerView });
        }
        if !self.proves_equivocation(one, other) {
            return Err(RejectReason::BadSignature);
        }
        self.accuse(env, [one.clone(), other.clone()]);
        Ok(())
    }
}
