//! Plays the [rounds](crate::plan::round) of a plan: chooses each event of the run until its heal phase.
//!
//! The next event of the queue passes, or is held for a later round. A round ends at the step that it waits for, or when
//! nothing is in flight and no timer is due within its wait. So time passes only where a round waits. Clients ask only when a
//! round says so. After the last action, the heal phase begins.
//!
//! Left out: all that depends on time, such as timeouts, rates and leases. No replica counts as sound until the heal phase,
//! so the invariants about time demand nothing before it.

mod begin;

use crate::base::ids::ClientId;
use crate::base::random::Domain;
use crate::base::time::{MILLISECOND, Time};
use crate::observers::facts::FactsAt;
use crate::plan::round::RoundStep;
use crate::plan::{ActionKind, When};
use crate::world::case::Case;
use crate::world::core::Core;
use crate::world::event::Event;
use crate::world::round_state::{Current, Rounds, Stops};

/// Further messages are lost instead of held.
const HELD_MESSAGES_MAX: usize = 24;
/// A round in which messages never cease ends so long after its wait.
const OVERTIME: Time = 40 * MILLISECOND;
/// A round ends after so many steps per replica that only send messages, such as heartbeats.
const IDLE_STEPS_MAX: u32 = 5;
/// Of so many messages, one is copied.
const COPIED: u64 = 4;

/// Whether a case is played in rounds. Only the actions up to the first branch count, since runs that are equal up to a branch
/// share a snapshot.
pub(super) fn has_rounds(case: &Case) -> bool {
    let first_part = case.actions.split_inclusive(|action| matches!(action.what, ActionKind::Branch { .. })).next();
    first_part.unwrap_or_default().iter().any(|action| action.when == When::InOrder)
}

impl Core {
    pub(super) fn plan_rounds(&mut self, case: &Case) {
        // The clients of a workload have phases of their own.
        let are_running = self.workload_clients.is_none() && self.deployment().is_none() && has_rounds(case);
        self.rounds = Rounds { are_running, current: Some(Current::START), ..Rounds::default() };
    }

    /// The time and the slot of the next event.
    #[inline]
    pub(super) fn next_event(&mut self) -> Option<(Time, u32)> {
        if self.rounds.are_running { self.next_in_rounds() } else { self.queue.next_due() }
    }

    #[inline(never)]
    fn next_in_rounds(&mut self) -> Option<(Time, u32)> {
        self.count_step();
        while let Some(Current { deadline, requests, .. }) = self.rounds.current {
            let (at, event) = self.queue.first().expect("the start of the heal phase is in the queue");
            if self.is_held(event) {
                let (at, event) = self.queue.pop()?;
                self.hold(at, event);
                continue;
            }
            let is_in_flight = at <= self.now + self.flight_max();
            if !is_in_flight && requests > 0 {
                if let Some(client) = self.next_request() {
                    return Some((self.now, self.queue.place(Event::Ask(client))));
                }
            } else if at > deadline + if is_in_flight { OVERTIME } else { 0 } {
                self.rounds.current = None;
            } else {
                if self.is_copied(event) {
                    self.hold(at, event.clone());
                }
                return self.queue.next_due();
            }
        }
        let event = self.next_action();
        Some((self.now, self.queue.place(event)))
    }

    /// The longest time that a message, a sync or the shortest restart takes.
    fn flight_max(&self) -> Time {
        self.config.network.delay_max.max(self.config.disk.latency_max).max(MILLISECOND)
    }

    /// Whether the round keeps an event for a later one. A message that is stopped and not held is lost when it arrives.
    fn is_held(&self, event: &Event) -> bool {
        let stops = &self.rounds.stops;
        match event {
            Event::Deliver { from, to, message, .. } => {
                stops.holds && self.has_room_to_hold() && stops.stop(*from, *to, message.kind())
            }
            Event::Timer { id, .. } => stops.stopped_timers.has(*id),
            Event::Sync { id, .. } | Event::Read { id, .. } => stops.stalled_disks.has(*id),
            Event::Deadline(_) => !stops.retries,
            _ => false,
        }
    }

    fn is_copied(&self, event: &Event) -> bool {
        let (Event::Deliver { from, to, number, message }, true) = (event, self.rounds.stops.copies) else {
            return false;
        };
        let draw = self.keys.draw(Domain::Duplication, from.0.into(), to.0.into(), (*number).into());
        draw.is_multiple_of(COPIED) && self.has_room_to_hold() && !self.rounds.stops.stop(*from, *to, message.kind())
    }

    fn has_room_to_hold(&self) -> bool {
        self.rounds.held_messages < HELD_MESSAGES_MAX
    }

    fn hold(&mut self, at: Time, event: Event) {
        self.rounds.held_messages += usize::from(matches!(event, Event::Deliver { .. }));
        self.rounds.held.push((at, event));
    }

    /// The client that sends the round's next request. If all of them wait, one sends its request again instead.
    fn next_request(&mut self) -> Option<ClientId> {
        let current = self.rounds.current.as_mut()?;
        current.requests -= 1;
        let asked = current.asked;
        self.rounds.requests += 1;
        let first = self.clients.wrap(ClientId(self.rounds.requests));
        let woken = self.clients.wake_one(first, self.now, asked);
        if let (None, Some(request)) = (woken, self.clients.waiting(first)) {
            self.request(asked, request);
        }
        woken
    }

    /// The event that follows a round: the next action, or after the last one the start of the heal phase.
    fn next_action(&mut self) -> Event {
        let first = self.rounds.next_action;
        let Some(index) = (first..self.begun).find(|index| self.actions[*index].when == When::InOrder) else {
            self.end_rounds(true);
            return Event::Heal;
        };
        self.rounds.next_action = index + 1;
        self.triggered += 1;
        Event::Act { action: index as u16, subject: Some(self.rounds.subject) }
    }

    /// Frees all held events. The clients send no further requests, except those that show that the cluster still serves.
    pub(super) fn end_rounds(&mut self, checks_service: bool) {
        debug_assert!(self.rounds.are_running && !self.have_faults_ended());
        self.rounds.are_running = false;
        self.rounds.stops = Stops::default();
        for (at, event) in self.rounds.held.drain(..) {
            self.queue.push(at.max(self.now), event);
        }
        self.clients.stop();
        // Without a commit, the run would have examined nothing.
        if checks_service || self.cluster_view.committed.is_empty() {
            self.clients.probe();
            (0..self.clients.len()).for_each(|client| self.think(ClientId(client)));
        }
    }

    /// Counts what a replica did in the last event, which may end the round.
    fn count_step(&mut self) {
        let mut site_kinds = std::mem::take(&mut self.rounds.site_kinds);
        let (Some(id), Some(current)) = (site_kinds.replica, &mut self.rounds.current) else { return };
        let steps = site_kinds.steps();
        let Some(rarest) = steps.iter().last() else { return };
        steps.iter().for_each(|step| current.steps[step as usize] = current.steps[step as usize].saturating_add(1));
        current.idle_steps += 1;
        if steps.has(RoundStep::Notable) {
            current.idle_steps = 0;
            self.rounds.subject = id;
            self.rounds.subject_sent = site_kinds.last_sent();
        }
        if current.awaits_leader && steps.has(RoundStep::ViewStarted) {
            current.deadline = self.now;
        }
        let is_idle = current.idle_steps > IDLE_STEPS_MAX * u32::from(self.config.cluster.replicas);
        let is_reached = current.steps[current.until as usize] >= current.count.into();
        let (action, count) = (current.action, u8::try_from(current.steps[rarest as usize]));
        if is_idle || is_reached {
            self.rounds.current = None;
        }

        // A cluster that may break by right is no place to go on from.
        let is_worth_noting = self.coverage.counted && self.guaranteed.safety && self.beyond.is_none();
        if is_worth_noting && !self.liars.has(id) {
            site_kinds.is_lied_to = self.marks.sole_lie(self.event).is_some();
            site_kinds.has_twins = self.split.is_some();
            let unsynced = self.nodes[id.index()].device.disk.pending_zones();
            let facts = self.rounds.fact_finder.after(id, (&site_kinds, steps), unsynced, &self.cluster_view);
            self.coverage.pairs_hold(facts, (self.now, id));
            if let (Some(action), Ok(count)) = (action, count) {
                let is_rare = steps.has(RoundStep::Rare);
                self.rounds.facts.push(FactsAt { facts, action, until: rarest, count, is_rare });
            }
        }
    }
}
