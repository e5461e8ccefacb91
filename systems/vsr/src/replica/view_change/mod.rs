//! View changes (Viewstamped Replication Revisited, section 4.2).
//!
//! A replica that does not hear from its primary *votes* for the next view with a StartViewChange, and stays in its
//! view. It leaves its view only when a view-change quorum has voted, so that a replica that is cut off does not
//! advance its view alone. A replica that has left announces it (`entered`), with the votes as its reason, and the
//! others follow. Once the new view is durable, the replica sends its log to the new primary (DoViewChange), which
//! selects a log (`messages/log_selection.rs`) and starts the view (StartView).
//!
//! Where replicas may lie, a StartView carries the DoViewChanges that it follows from, and a backup repeats the
//! selection.

mod equivocation;

use std::rc::Rc;

use sim::{Env, Observation, RejectReason, ReplicaId, Status, Time};

use crate::bugs::PlantedBug;
use crate::log::{Log, Tail};
use crate::messages::log_selection::{Choice, Claim, choose};
use crate::messages::message::{Body, DoViewChange, Message, StartView, Vote};
use crate::parts::{ClientTable, Parts};
use crate::replica::recovery::drop_those_of_old_disks;
use crate::replica::{HEARTBEAT_TIMER, Handled, RESEND_TIMER, VIEW_CHANGE_TIMER, Vsr};
use crate::state::membership::Kind;

/// The number of unproven claims of a higher view after which a normal replica votes for one.
const STRAGGLER_PATIENCE: u32 = 20;

impl<P: Parts> Vsr<P> {
    /// Votes for the next view, since the primary is silent or the view change takes too long.
    pub(crate) fn on_view_change_timer(&mut self, env: &mut Env<'_, Self>) {
        if self.leads() {
            return;
        }
        if self.is_outsider() {
            env.set_timer(VIEW_CHANGE_TIMER, self.cluster.view_change_timeout + self.jitter);
            return;
        }
        self.attempts += 1;
        self.vote(env);
    }

    /// Votes for the next view, or for a higher one that enough other replicas have voted for.
    pub(crate) fn vote(&mut self, env: &mut Env<'_, Self>) {
        let wanted = self.wanted_by(usize::from(self.cluster.byzantine), env);
        self.own_vote = self.next_led_by_member(self.own_vote.max(self.view + 1).max(wanted));
        // The timeout grows with each attempt, so that slow replicas can complete a view change.
        let timeout = self.cluster.view_change_timeout * Time::from(4 + self.attempts.min(8)) / 4;
        env.set_timer(VIEW_CHANGE_TIMER, timeout + self.jitter);
        env.set_timer(RESEND_TIMER, self.cluster.heartbeat);
        self.send_vote(env);
        self.count_votes(env);
    }

    fn send_vote(&mut self, env: &mut Env<'_, Self>) {
        let message = self.signed(self.vote_for(self.own_vote));
        let vote = Vote { from: self.id, view: self.own_vote, signature: message.signature };
        self.votes[self.id.index()] = Some((vote, env.monotonic()));
        env.observe(Observation::ViewChangeWanted { view: self.own_vote });
        self.tell_members(env, &message);
    }

    /// The views that the members have voted for recently; 0 for none.
    fn views_wanted(&self, env: &Env<'_, Self>) -> [u64; sim::base::ids::REPLICAS_MAX] {
        let mut views = [0; sim::base::ids::REPLICAS_MAX];
        for (view, vote) in views.iter_mut().zip(&self.votes) {
            *view = vote.filter(|(_, at)| self.is_fresh(*at, env)).map_or(0, |(vote, _)| vote.view);
        }
        self.of_members(views)
    }

    /// The highest view that more than `others` members have voted for recently; 0 if there is none.
    fn wanted_by(&self, others: usize, env: &Env<'_, Self>) -> u64 {
        let mut views = self.views_wanted(env);
        views.sort_unstable_by(|x, y| y.cmp(x));
        views[others]
    }

    /// Whether a vote that arrived at `at` still counts. Votes expire, since the sender may have withdrawn its vote.
    fn is_fresh(&self, at: Time, env: &Env<'_, Self>) -> bool {
        let window = match self.cluster.start_view_change_window {
            0 => 2 * self.cluster.view_change_timeout,
            window => window,
        };
        env.monotonic() < at + window || self.bugs.on(PlantedBug::StartViewChangeWindowEndless)
    }

    /// Leaves the view if a view-change quorum has voted for a higher one.
    fn count_votes(&mut self, env: &mut Env<'_, Self>) {
        let mut view = self.membership.reached(&self.configuration(), Kind::ViewChange, &self.views_wanted(env));
        if self.bugs.on(PlantedBug::LeftOnTooFewVotes) {
            view = self.wanted_by(usize::from(self.cluster.view_change_quorum).saturating_sub(2), env);
        }
        if view <= self.view {
            return;
        }
        let reasons: Vec<Vote> = self
            .votes
            .iter()
            .flatten()
            .filter(|(vote, at)| vote.view >= view && self.is_fresh(*at, env))
            .map(|(vote, _)| *vote)
            .collect();
        self.enter(env, view, reasons.into());
    }

    /// Leaves the current view and enters `view`.
    pub(crate) fn enter(&mut self, env: &mut Env<'_, Self>, view: u64, reasons: Rc<[Vote]>) {
        self.forget_view(env);
        self.entered_by = reasons;
        self.own_vote = 0;
        self.set_status(env, Status::ViewChange, view);
        env.observe(Observation::ViewChangeStarted { view });
        self.journal.enter(view);
        self.write_disk(env);
        env.cancel_timer(HEARTBEAT_TIMER);
        let timeout = self.cluster.view_change_timeout + self.jitter;
        let time = if self.bugs.on(PlantedBug::ViewGivenNoTime) { timeout / 8 } else { timeout };
        env.set_timer(VIEW_CHANGE_TIMER, time);
        env.set_timer(RESEND_TIMER, self.cluster.heartbeat);
        self.send_entered(env);
        self.send_do_view_change(env);
    }

    /// Clears the state that belongs to one view.
    fn forget_view(&mut self, env: &mut Env<'_, Self>) {
        self.end_repairs(env);
        self.pending.clear();
        self.shares.clear();
        self.do_view_changes = Default::default();
        self.own_do_view_change = None;
        self.accusation = None;
        self.entered_by = Rc::from([]);
        self.stragglers = 0;
        self.give_up_change();
    }

    fn send_entered(&self, env: &mut Env<'_, Self>) {
        let votes = if self.distrusts() { self.entered_by.clone() } else { Rc::from([]) };
        self.tell_members(env, &self.signed(self.entered(votes)));
    }

    /// A vote for `view`.
    pub(crate) fn vote_for(&self, view: u64) -> Body {
        Body::StartViewChange { view, entered: false, votes: Rc::from([]), configuration: self.configuration().op }
    }

    /// A notice that this replica has left all views before its own, with the votes for it.
    pub(crate) fn entered(&self, votes: Rc<[Vote]>) -> Body {
        Body::StartViewChange { view: self.view, entered: true, votes, configuration: self.configuration().op }
    }

    /// Handles a vote for a view, or a notice that the sender has left for one.
    pub(crate) fn on_start_view_change(
        &mut self,
        env: &mut Env<'_, Self>,
        message: &Message,
        view: u64,
        entered: bool,
        votes: &Rc<[Vote]>,
        configuration: u64,
    ) -> Handled {
        let from = message.from;
        self.membership.newest_heard = self.membership.newest_heard.max(configuration);
        if view <= self.view {
            // A sender that votes for a view that has already started is behind.
            if self.leads() && (entered || view < self.view) {
                self.send_start_view(env, from, 0);
            } else if view < self.view && configuration > self.configuration().op {
                self.answer_earlier_view(env, from);
            }
            return if view < self.view { Err(RejectReason::OldView) } else { Ok(()) };
        }
        if !self.follows(from, configuration) {
            return Err(RejectReason::NotMember);
        }
        let vote = Vote { from, view, signature: message.signature };
        let now = env.monotonic();
        let earlier = self.votes[from.index()].replace((vote, now));
        if entered && self.proves(view, votes) {
            self.enter(env, view, votes.clone());
            return Ok(());
        }
        // A vote that comes again at once may itself second this replica's vote. Two replicas that answer each other's votes
        // would never stop. Votes for two views may arrive in turns.
        let again = |(earlier, at): (Vote, Time)| earlier.view >= view && now < at + self.cluster.heartbeat / 2;
        if !earlier.is_some_and(again) || self.bugs.on(PlantedBug::VotesAnsweredForEver) {
            self.second(env, from, view, configuration);
        }
        self.count_votes(env);
        if self.is_left_behind(env) {
            self.vote(env);
        }
        // The sender's view has started without this replica. If its primary has failed since, nobody else says so.
        let has_missed_view = !self.distrusts()
            && !self.gives_up_alone()
            && view > self.next_led_by_member(self.view + 1)
            && !self.bugs.on(PlantedBug::LeftBehindForEver)
            && !self.bugs.on(PlantedBug::DeposedPrimaryNotTold);
        if (entered || has_missed_view) && self.view < view && self.status == Status::Normal {
            // A replica that restarted has lost its reasons. If it repeats its claim often enough, the others start a
            // view change. A liar can force a view change in this way from time to time, as it can by silence.
            self.stragglers += 1;
            if self.stragglers >= STRAGGLER_PATIENCE {
                // The others may have begun to count at other times, and votes expire. So a claim gets a vote each time
                // from now on. A mere vote must not, or two replicas would answer each other for ever.
                if !entered {
                    self.stragglers = 0;
                }
                self.vote(env);
            }
        }
        Ok(())
    }

    /// Whether a correct replica asks for the view after one whose start this replica has not seen. It needs this vote, even if
    /// this replica's own primary works (Castro and Liskov, "Practical Byzantine Fault Tolerance", section 4.5.2).
    fn is_left_behind(&self, env: &Env<'_, Self>) -> bool {
        self.distrusts()
            && self.wanted_by(self.cluster.byzantine.into(), env) > self.own_vote.max(self.view + 1)
            && !self.bugs.on(PlantedBug::LeftBehindForEver)
    }

    /// Whether `votes` prove that a view-change quorum voted for `view`. Where no replica lies, the sender's claim
    /// suffices.
    fn proves(&self, view: u64, votes: &[Vote]) -> bool {
        if !self.distrusts() {
            return true;
        }
        let signers = Vote::voters(votes, view, &self.keys).len();
        let counted = if self.bugs.on(PlantedBug::OneVoteCountsTwice) { votes.len() as u32 } else { signers };
        counted >= u32::from(self.cluster.view_change_quorum)
    }

    /// Sends the log to the new primary, once the view is durable.
    pub(crate) fn send_do_view_change(&mut self, env: &mut Env<'_, Self>) {
        let vouched = self.journal.superblock().view >= self.view && self.journal.is_redundant()
            || self.bugs.on(PlantedBug::VoteBeforeDurable);
        if self.status != Status::ViewChange || self.amnesia || !vouched {
            return;
        }
        if self.is_primary() && self.may_have_led == Some(self.view) && !self.bugs.on(PlantedBug::ViewLedTwice) {
            return;
        }
        if self.own_do_view_change.is_none() {
            let (view, op, commit) = (self.view, self.log.last_op(), self.commit);
            let overstates = self.bugs.on(PlantedBug::VoteOverstatesNormal);
            let last_normal = if overstates { view - 1 } else { self.last_normal };
            env.observe(Observation::Voted { view, last_normal, op, commit });
            let log = self.log.entries().into();
            let base = self.log.tail().base;
            let newest = self.journal.checkpoints.newest();
            let (checkpoint, proof) = newest.map_or((0, None), |newest| (newest.last.op, newest.proof.clone()));
            let disks = self.journal.disks();
            let body = DoViewChange { view, last_normal, op, commit, log, base, checkpoint, proof, disks };
            let body = Body::DoViewChange(Rc::new(body));
            self.own_do_view_change = Some(self.signed(body));
        }
        let message = self.own_do_view_change.clone().expect("made above");
        if self.is_primary() {
            self.do_view_changes[self.id.index()] = Some(message);
            self.try_start_view(env);
        } else {
            env.send(self.primary_of(self.view), message);
        }
    }

    /// Resends what a view change or a recovery waits for.
    pub(crate) fn on_resend_timer(&mut self, env: &mut Env<'_, Self>) {
        match self.status {
            Status::ViewChange => {
                self.send_entered(env);
                self.send_do_view_change(env);
            }
            Status::Recovering => {
                if self.amnesia && self.view > self.last_normal {
                    // It had left for a view that no other replica may know of, and cannot go back.
                    self.send_entered(env);
                }
                self.ask_for_start_view(env, self.view);
            }
            Status::Normal => {}
        }
        if self.own_vote > self.view {
            self.send_accusation(env);
            self.send_vote(env);
            self.count_votes(env);
        }
        if self.status != Status::Normal || self.own_vote > self.view {
            env.set_timer(RESEND_TIMER, self.cluster.heartbeat);
        }
    }

    /// New primary: handles the log of a replica.
    pub(crate) fn on_do_view_change(
        &mut self,
        env: &mut Env<'_, Self>,
        message: &Message,
        body: &Rc<DoViewChange>,
    ) -> Handled {
        if body.view < self.view {
            if self.leads() {
                self.send_start_view(env, message.from, 0);
            }
            return Err(RejectReason::OldView);
        }
        if self.primary_of(body.view) != self.id {
            return Err(RejectReason::WrongSender);
        }
        self.check_do_view_change(body)?;
        if body.view > self.view {
            if self.distrusts() {
                return Err(RejectReason::NewerView);
            }
            if !self.counts_vote_of(message.from) {
                return Err(RejectReason::NotMember);
            }
            self.enter(env, body.view, Rc::from([]));
        }
        if self.status != Status::ViewChange {
            if self.leads() {
                self.send_start_view(env, message.from, 0);
            }
            return Ok(());
        }
        self.do_view_changes[message.from.index()] = Some(message.clone());
        self.observe_holding(env);
        self.try_start_view(env);
        Ok(())
    }

    /// New primary: starts the view when it has enough DoViewChanges, including its own.
    pub(crate) fn try_start_view(&mut self, env: &mut Env<'_, Self>) {
        let mut reasons: Vec<Message> = self.do_view_changes.iter().flatten().cloned().collect();
        if !self.distrusts() {
            drop_those_of_old_disks(self.journal.disks(), &mut reasons);
        }
        let own = self.do_view_changes[self.id.index()].is_some();
        let one_less = self.bugs.on(PlantedBug::ViewQuorumMinusOne);
        let too_few = reasons.len() + usize::from(one_less) < usize::from(self.cluster.view_change_quorum);
        if !own || self.membership.is_fixed() && too_few || self.transfer.installing() {
            return;
        }
        let Some((log, commit, op)) = self.choose_log(&reasons) else { return };
        if !self.can_take(log.tail()) {
            // Its own log ends before the selected one begins: it gets a state first, which also says who the members
            // are, and then starts the view.
            let checkpoint = |reason: &&Message| match &reason.body {
                Body::DoViewChange(body) => body.checkpoint,
                _ => 0,
            };
            let peer = reasons.iter().filter(|reason| reason.from != self.id).max_by_key(checkpoint);
            if let Some(peer) = peer.map(|reason| reason.from) {
                self.ask_for_state_before(env, peer, log.tail());
            }
            return;
        }
        let mut senders = sim::ReplicaSet::default();
        for reason in &reasons {
            senders.insert(reason.from);
        }
        if !self.membership.may_start(self.id, log.tail(), senders) && !one_less {
            return;
        }
        let view = self.view;
        self.reasons = if self.distrusts() { reasons.into() } else { Rc::from([]) };
        self.do_view_changes = Default::default();
        // This replica may know of a commit from the votes for an earlier view, or from its checkpoint.
        self.lacks_proof =
            self.commit > commit.max(self.commit_claim().op) && !self.bugs.on(PlantedBug::CommitNeverProven);
        self.start_view(env, view, log.tail(), op, commit);
        if self.bugs.on(PlantedBug::TimestampReassignedByNewPrimary) {
            for entry in self.log.since(self.commit + 1).to_vec() {
                self.log.fill(entry.restamped().into());
            }
        }
        if !self.bugs.on(PlantedBug::OldAcknowledgementsCount) {
            self.acknowledged_by = [0; sim::base::ids::REPLICAS_MAX];
        }
        self.shares.clear();
        self.resend_to = 0;
        env.set_timer(HEARTBEAT_TIMER, self.cluster.heartbeat);
        env.cancel_timer(VIEW_CHANGE_TIMER);
        let message = self.start_view_message(0);
        self.broadcast(env, &message);
        self.acknowledge(env);
        self.advance_change(env);
    }

    /// The log, commit number and op that follow from DoViewChanges; `None` while an entry's content is missing.
    pub(crate) fn choose_log(&self, reasons: &[Message]) -> Option<(Log, u64, u64)> {
        let bodies = reasons.iter().filter_map(|reason| match &reason.body {
            Body::DoViewChange(body) => Some((reason.from, body)),
            _ => None,
        });
        let claims: Vec<Claim<'_>> = bodies
            .clone()
            .map(|(from, body)| Claim { from, last_normal: body.last_normal, commit: body.commit, log: body.tail() })
            .collect();
        let never = |before: Tail<'_>, without| self.membership.never_committed(before, without);
        let one = self.bugs.on(PlantedBug::OneLiarExpected);
        let liars = if one { self.cluster.byzantine.min(1) } else { self.cluster.byzantine };
        let Choice::Log(mut log, mut commit) = choose(&claims, liars, self.bugs, never) else { return None };
        let whole = |claim: &&Claim<'_>| claim.log.entries.iter().all(|entry| !entry.is_hole());
        if self.bugs.on(PlantedBug::ViewChangeStaleLog) {
            let stale = claims.iter().filter(whole).min_by_key(|claim| (claim.last_normal, claim.log.last_op()))?;
            log = Log::copy(stale.log);
            commit = commit.min(log.last_op());
        }
        if self.bugs.on(PlantedBug::DvcIdenticalClaims) {
            let numbers = |claim: &Claim<'_>| (claim.last_normal, claim.log.last_op());
            let highest = claims.iter().map(numbers).max()?;
            let any = claims.iter().filter(whole).find(|claim| numbers(claim) == highest)?;
            log = Log::copy(any.log);
            commit = commit.min(log.last_op());
        }
        if self.bugs.on(PlantedBug::DvcInflatedCommit) {
            commit = claims.iter().map(|claim| claim.commit).max()?;
        }
        let mut op = log.last_op();
        if self.bugs.on(PlantedBug::DvcTailLengthMismatch) {
            op = bodies.map(|(_, body)| (body.last_normal, body.op)).max().map_or(op, |(_, stated)| stated.max(op));
        }
        Some((log, commit, op))
    }

    /// Becomes normal in `view` with this log. The view started from its first `start_op` entries.
    fn start_view(&mut self, env: &mut Env<'_, Self>, view: u64, log: Tail<'_>, start_op: u64, commit: u64) {
        let amnesia = std::mem::take(&mut self.amnesia);
        // What is left of a log that was lost in part may be older than what the replica had acknowledged.
        let whole = !amnesia || self.bugs.on(PlantedBug::RestOfLostLogKept);
        let again = self.last_normal == view && whole && !self.bugs.on(PlantedBug::StartViewRace);
        self.own_vote = 0;
        self.attempts = 0;
        self.membership.newest_heard = 0;
        self.own_do_view_change = None;
        self.entered_by = Rc::from([]);
        self.last_normal = view;
        if self.is_primary() && self.bugs.on(PlantedBug::PositionRegression) {
            self.executed = self.executed.saturating_sub(1);
        }
        if again && start_op > self.start_op && self.distrusts() && !self.bugs.on(PlantedBug::SecondStartNotRecorded) {
            // A liar has started the view twice. A restart keeps entries of earlier views only if the superblock names them.
            self.journal.replaced(self.log.last_op() + 1, true);
        }
        self.start_op = start_op;
        self.acknowledged = 0;
        self.primary_timeouts.begin(env.monotonic());
        self.transfer.progress();
        self.set_status(env, Status::Normal, view);
        self.install(env, log, again);
        // The disk is complete again when it holds all that the replica may have acknowledged, not only the first entries.
        let complete = if amnesia { self.log.last_op() } else { start_op };
        self.journal.start_view(view, complete, self.log.hash_at(complete));
        let op = if self.is_primary() { start_op } else { self.log.last_op() };
        env.observe(Observation::ViewStarted { view, op, commit: commit.max(self.commit), primary: self.is_primary() });
        self.commit_to(env, commit);
        self.write_disk(env);
    }

    /// Replaces the log in memory. With `keep`, the log is already of the same view and may only grow: a StartView that
    /// was sent earlier must not remove what this replica has acknowledged in the view.
    fn install(&mut self, env: &mut Env<'_, Self>, log: Tail<'_>, keep: bool) {
        let mut same = self.log.base().max(log.base.op);
        while log.get(same + 1).is_some_and(|new| new.hash == self.log.hash_at(same + 1)) {
            same += 1;
        }
        if let Some(hole) = self.log.first_hole() {
            for entry in log.entries.iter().take_while(|entry| entry.op <= same) {
                if self.log.get(entry.op).is_some_and(|old| old.is_hole()) {
                    self.log.fill(entry.clone());
                    env.observe(Observation::Repaired { op: entry.op });
                }
            }
            self.journal.replaced(hole, false);
        }
        let last = self.log.last_op();
        if same < last && !keep {
            self.truncate(env, same);
        }
        if self.log.last_op() == same {
            for entry in log.entries.iter().skip_while(|entry| entry.op <= same) {
                self.append(env, entry.clone());
            }
        }
        self.log_sessions();
    }

    /// Backup: a lying primary may have sent a log that ends before a hole. Once the hole is committed, it asks again.
    pub(crate) fn execute_past_holes(&mut self, env: &mut Env<'_, Self>) {
        if self.distrusts() && self.executed < self.commit {
            self.execute_committed(env);
            if self.log.first_hole().is_some_and(|hole| hole <= self.commit) {
                self.ask_for_start_view(env, self.view);
            }
        }
    }

    /// Backup: fills its holes from a further StartView of its view, or requests a state if that begins after one.
    fn fill_holes(&mut self, env: &mut Env<'_, Self>, from: ReplicaId, body: &StartView) {
        let Some(hole) = self.log.first_hole().filter(|_| self.distrusts()) else { return };
        if hole > body.base.op {
            for entry in body.log.iter() {
                // Most entries fit no hole.
                let _ = self.on_content(env, entry);
            }
        } else if self.check_start_view(body).is_ok() {
            self.ask_for_state_before(env, from, body.tail());
        }
    }

    /// Removes the entries after `op`. Others may take their places.
    fn truncate(&mut self, env: &mut Env<'_, Self>, op: u64) {
        if op < self.log.last_op() {
            env.observe(Observation::Truncated { op });
            self.log.truncate(op);
            self.membership.truncated(op);
            self.executed = self.executed.min(op);
        }
        self.journal.replaced(op + 1, true);
    }

    /// Updates the uncommitted part of the client table after the log was replaced.
    pub(crate) fn log_sessions(&mut self) {
        self.sessions.forget_logged();
        for entry in self.log.since(self.executed.max(self.log.base()) + 1) {
            if let Some(request) = &entry.request {
                self.sessions.log(request, entry.op);
            }
        }
    }

    /// The log of the view, as an answer to the request with this number; 0 if it answers none.
    fn start_view_message(&self, number: u64) -> Message {
        self.signed(Body::StartView(Rc::new(StartView {
            view: self.view,
            op: self.log.last_op(),
            commit: if self.distrusts() {
                self.commit_claim()
            } else {
                crate::messages::message::CommitClaim { op: self.commit.min(self.log.last_op()), certificate: None }
            },
            log: self.log.entries().into(),
            start_op: self.start_op,
            number,
            reasons: self.reasons.clone(),
            padding: 0,
            base: self.log.tail().base,
            proof: self.journal.checkpoints.newest().and_then(|newest| newest.proof.clone()),
        })))
    }

    /// Primary: sends the state of the view to a replica that is behind.
    fn send_start_view(&self, env: &mut Env<'_, Self>, to: ReplicaId, number: u64) {
        if to != self.id {
            env.send(to, self.start_view_message(number));
        }
    }

    /// Requests the StartView of `view` from its primary.
    pub(crate) fn ask_for_start_view(&mut self, env: &mut Env<'_, Self>, view: u64) {
        let now = env.monotonic();
        let primary = self.primary_of(view);
        // The limit is per primary: requests to one without an answer must not delay requests to another.
        let asked = &mut self.start_view_asked[primary.index()];
        if primary != self.id && now >= *asked + self.cluster.heartbeat / 2 {
            *asked = now;
            self.send(env, primary, Body::RequestStartView { view, number: self.boot_number });
        }
    }

    /// Handles a request for a StartView.
    pub(crate) fn on_request_start_view(
        &mut self,
        env: &mut Env<'_, Self>,
        from: ReplicaId,
        view: u64,
        number: u64,
    ) -> Handled {
        if view > self.view {
            // The sender needs the next view (`has_forgotten`). A liar can claim so too, but has to keep doing so.
            if self.distrusts() && self.leads() && view == self.view + 1 {
                self.stragglers += 1;
                if self.stragglers >= STRAGGLER_PATIENCE {
                    self.abdicate(env);
                }
            }
            return Err(RejectReason::NewerView);
        }
        if !self.leads() {
            return Err(RejectReason::WrongStatus);
        }
        if !self.bugs.on(PlantedBug::StartViewNotRepeated) {
            self.send_start_view(env, from, number);
        }
        Ok(())
    }

    /// Whether the log of a StartView contains all that this replica lacks. A replica that has lost a part of its log, or the
    /// content of an entry, may have acknowledged more than the view had when the message was sent. So it needs the answer to
    /// a request that it has made since ("Viewstamped Replication Revisited", section 4.3: the nonce).
    fn is_current(&self, body: &StartView) -> bool {
        let since = body.view > self.promised_view || body.number == self.boot_number;
        since || !self.amnesia && self.log.first_hole().is_none()
    }

    /// Where replicas may lie: whether this replica has lost what it may have acknowledged in `view`. Only the
    /// primary's word says what that was. A liar could give it a shorter or another log, with which it would vote a
    /// committed entry away. So it waits for the next view, whose log follows from the DoViewChanges of the others.
    fn has_forgotten(&self, view: u64) -> bool {
        self.distrusts() && self.amnesia && view <= self.last_normal
    }

    /// Handles the start of a view.
    pub(crate) fn on_start_view(&mut self, env: &mut Env<'_, Self>, from: ReplicaId, body: &StartView) -> Handled {
        if from != self.primary_of(body.view) && !self.bugs.on(PlantedBug::StartViewFromAnyone) {
            return Err(RejectReason::WrongSender);
        }
        if body.view < self.view && !self.bugs.on(PlantedBug::OldStartViewAccepted) {
            return Err(RejectReason::OldView);
        }
        let again = body.view == self.view && self.status == Status::Normal;
        let misled = self.is_misled(body);
        if again && !misled && !self.bugs.on(PlantedBug::StartViewRace) {
            self.compare_again(env, from, body);
            self.fill_holes(env, from, body);
            return Err(RejectReason::Duplicate);
        }
        if !self.is_current(body) && !self.bugs.on(PlantedBug::OldStartViewAfterLoss) {
            self.ask_for_start_view(env, body.view);
            return Err(RejectReason::Unasked);
        }
        let commit = self.check_start_view(body)?;
        if !misled {
            self.compare_log(env, body.view, body.tail())?;
        }
        if self.transfer.installing() {
            return Err(RejectReason::Busy);
        }
        if !self.can_take(body.tail()) {
            self.ask_for_state_before(env, from, body.tail());
            return Ok(());
        }
        let cuts_too_far = misled && self.bugs.on(PlantedBug::MisledLogCutTooFar);
        if self.has_forgotten(body.view) && !cuts_too_far {
            self.send(env, from, Body::RequestStartView { view: body.view + 1, number: self.boot_number });
            return Err(RejectReason::WrongStatus);
        }
        self.forget_view(env);
        if misled {
            // The message lacks the entries up to its base, and `can_take` has seen that this replica has the right ones.
            let base = if cuts_too_far { 0 } else { body.base.op };
            self.truncate(env, self.commit.max(base));
        }
        self.start_view(env, body.view, body.tail(), body.start_op, commit);
        self.keep_certificate(&body.commit);
        env.cancel_timer(HEARTBEAT_TIMER);
        env.set_timer(VIEW_CHANGE_TIMER, self.cluster.view_change_timeout + self.jitter);
        self.acknowledge(env);
        Ok(())
    }
}
