//! Requests and replies between clients and replicas.
//!
//! A client's message reaches any replica that is up. The configured loss and duplication and the faults of the same
//! names apply to it as to messages between replicas. A request that arrives is observed as `Delivered` from the
//! replica itself, since a client is not a replica. Lost requests and replies are not observed; their effect is
//! `Retried`.

use serde_json::Value;

use crate::base::ids::{ClientId, ReplicaId};
use crate::config::own_workload::OwnWorkload;
use crate::config::workload::{Operation, Reply, Request};
use crate::devices::client::{self, Accepted, Deadline};
use crate::devices::network::Arrivals;
use crate::observers::coverage::calls::Ending;
use crate::observers::journal::NodeStep;
use crate::protocol::observation::{MessageKind, Observation, Who};
use crate::protocol::profile::Feature;
use crate::world::core::Core;
use crate::world::event::{Event, Said};

impl Core {
    /// The `WORKLOAD` of a system that reports no commits.
    pub(super) fn black_box(&self) -> Option<OwnWorkload> {
        self.system.workload.filter(|_| self.system.profile.misses(Feature::Commits))
    }

    /// A client that waits for no reply pauses before its next request.
    pub(crate) fn think(&mut self, client: ClientId) {
        let have_faults_ended = self.have_faults_ended();
        let at = match &mut self.workload_clients {
            Some(workload_clients) if !have_faults_ended && self.trace.feed.is_pinned() => {
                workload_clients.wait_for_pin(client, &self.trace.feed, self.now..self.config.heal_at + 1)
            }
            Some(workload_clients) => workload_clients.think(&self.keys, self.now, client),
            None if self.rounds.are_running => None,
            None => self.clients.think(&self.keys, self.now, client),
        };
        if let Some(at) = at {
            self.queue.push(at, Event::Ask(client));
        }
    }

    /// Whether the clients have nothing left to do.
    pub(crate) fn clients_finished(&self) -> bool {
        self.workload_clients
            .as_ref()
            .map_or_else(|| self.clients.finished(), |workload_clients| workload_clients.finished())
            && !self.is_deployment_busy()
    }

    /// The clients send no new requests.
    pub(crate) fn stop_clients(&mut self) {
        self.clients.stop();
        self.workload_clients.iter_mut().for_each(|workload_clients| workload_clients.stop());
    }

    /// A client sends its next request.
    pub(crate) fn ask(&mut self, id: ClientId) {
        if self.workload_clients.is_some() {
            return self.begin_call(id);
        }
        if self.are_clients_paused() {
            return;
        }
        let Some((request, operation)) = self.clients.ask(&self.keys, self.now, id) else { return };
        let Request { session, number, .. } = request;
        let what = match operation {
            Some(operation) => {
                self.service.asked(id, self.now);
                if let Some(workload) = self.black_box() {
                    self.coverage.call_begins(id, self.clients.primary(id), workload.footprint(&operation.kind, None));
                }
                Observation::Invoked { client: id, session, number, operation }
            }
            None => Observation::Registering { client: id, number },
        };
        self.observe(Who::Client(id), what);
        let primary = self.clients.primary(id);
        self.request(primary, request);
        self.arm(id);
    }

    /// A client gives this request up, if it waits for it, and sends the same operation to a replica in a new session.
    pub(crate) fn ask_anew(&mut self, to: ReplicaId, request: &Request) {
        let Some(operation) = Operation::decode(&request.payload) else { return };
        let Some(request) = self.clients.ask_anew(self.now, request) else { return };
        let Request { client, session, number, .. } = request;
        self.observe(Who::Client(client), Observation::ClientCrashed { client });
        self.observe(Who::Client(client), Observation::Invoked { client, session, number, operation });
        self.request(to, request);
    }

    /// The deadline of a client's request may have passed.
    pub(crate) fn deadline(&mut self, id: ClientId) {
        if self.workload_clients.is_some() {
            return self.call_deadline(id);
        }
        match self.clients.deadline(self.now, id) {
            Deadline::Idle => {}
            Deadline::Later(_) => self.arm(id),
            Deadline::Passed { number } => {
                self.retry(id, number);
                self.arm(id);
            }
        }
    }

    /// All waiting clients send their requests again now, to all replicas.
    pub(crate) fn retry_now(&mut self) {
        if self.workload_clients.is_some() {
            return self.workload_clients_heal();
        }
        for id in (0..self.clients.len()).map(ClientId) {
            if let Some(number) = self.clients.retry_now(self.now, id) {
                self.retry(id, number);
            }
        }
    }

    fn retry(&mut self, id: ClientId, number: u32) {
        self.observe(Who::Client(id), Observation::Retried { client: id, number });
        self.request_all(id);
    }

    fn arm(&mut self, id: ClientId) {
        if let Some(at) = self.clients.arm(id) {
            self.queue.push(at, Event::Deadline(id));
        }
    }

    /// A client sends its current request to every replica. Returns whether there is one.
    pub(crate) fn request_all(&mut self, id: ClientId) -> bool {
        if self.workload_clients.is_some() {
            return self.repeat_call(id, false);
        }
        let Some(request) = self.clients.waiting(id) else { return false };
        for to in (0..self.replicas()).map(ReplicaId) {
            self.request(to, request.clone());
        }
        true
    }

    pub(crate) fn request(&mut self, to: ReplicaId, request: Request) {
        let number = match &mut self.workload_clients {
            Some(workload_clients) => workload_clients.message(request.client),
            None => self.clients.message(request.client),
        };
        let pair = (request.client, to);
        let arrivals = self.network.send_client(&self.keys, self.faults.effects(), self.now, pair, true, number);
        let Arrivals { first, second, .. } = arrivals;
        if let Some(at) = second.filter(|_| !self.clients_give_up()) {
            self.queue.push(at, Event::Request { to, request: request.clone() });
        }
        if let Some(at) = first {
            self.queue.push(at, Event::Request { to, request });
        }
    }

    /// A request arrives at a replica. Returns the request if the replica receives it.
    pub(crate) fn request_arrives(&mut self, to: ReplicaId, request: Request) -> Option<Request> {
        if self.misses_requests(to) {
            return None;
        }
        let node = &mut self.nodes[to.index()];
        if node.paused {
            node.deferred.push(Event::Request { to, request });
            return None;
        }
        if !node.up {
            self.refuse(to, &request);
            return None;
        }
        NodeStep::Asked(request.client, request.session, request.number).note(
            &mut self.trace,
            (self.now, self.event),
            to,
        );
        self.observe(Who::Replica(to), Observation::Delivered { from: to, kind: MessageKind::Request });
        if self.system.has_family {
            self.checkers.asked(to, &request, self.now, &self.cluster_view);
        }
        Some(request)
    }

    /// A replica sends a reply to a client. A reply to a client that does not exist is dropped and not observed.
    pub(crate) fn reply(&mut self, from: ReplicaId, mut reply: Reply, output: Option<Value>) {
        // A position in a log that is not reported cannot be checked.
        if self.system.profile.misses(Feature::Commits) {
            reply.answer.position = 0;
        }
        self.replied = from;
        // After a crash in the middle of an event, the reports that lead up to the reply are missing.
        if self.system.has_family
            && self.effects_left > 0
            && let Some(violation) = self.checkers.replied(from, &reply, (self.now, self.event), &self.cluster_view)
        {
            self.broken(*violation);
        }
        if self.workload_clients.is_some() {
            return self.respond(from, reply, Said::Ok(output.unwrap_or_else(|| reply.answer.value.into())));
        }
        self.tell(from, reply.client, reply.session, reply.number, &Event::Reply(reply));
    }

    /// A replica tells a client that its session has ended.
    pub(crate) fn session_over(&mut self, from: ReplicaId, client: ClientId, session: u32) {
        self.tell(from, client, session, 0, &Event::SessionOver { client, session });
    }

    pub(super) fn tell(&mut self, from: ReplicaId, client: ClientId, session: u32, number: u32, event: &Event) {
        if self.has_crashed() {
            return;
        }
        NodeStep::Replied(client, session, number).note(&mut self.trace, (self.now, self.event), from);
        let Some(count) = self.nodes[from.index()].replies.get_mut(client.index()) else { return };
        *count += 1;
        let number = client::message(session, number, *count);
        let pair = (client, from);
        let arrivals = self.network.send_client(&self.keys, self.faults.effects(), self.now, pair, false, number);
        let Arrivals { first, second, .. } = arrivals;
        for at in [first, second].into_iter().flatten() {
            self.queue.push(at, event.clone());
        }
    }

    /// A reply arrives at its client.
    pub(crate) fn reply_arrives(&mut self, reply: &Reply) {
        let Reply { client, session, number, answer, .. } = *reply;
        let request =
            self.black_box().filter(|_| client.0 < self.clients.len()).and_then(|_| self.clients.waiting(client));
        let what = match self.clients.accept(reply) {
            Accepted::Nothing => return,
            Accepted::Session(session) => Observation::SessionRegistered { client, session },
            Accepted::Answer => {
                self.service.answered(client, self.now);
                if let Some((workload, asked)) =
                    self.black_box().zip(request.and_then(|it| Operation::decode(&it.payload)))
                {
                    let footprint = workload.footprint(&asked.kind, Some(answer.value));
                    self.coverage.call_ends(client, Ending::Ok, footprint, &self.cluster_view);
                }
                Observation::Answered { client, session, number, answer }
            }
        };
        self.activity = self.now;
        self.observe(Who::Client(client), what);
        self.think(client);
        self.heal_when_quiescent();
    }

    /// A client learns that its session has ended. It registers again and sends a new request.
    pub(crate) fn session_over_arrives(&mut self, client: ClientId, session: u32) {
        if self.clients.session_over(client, session) {
            self.observe(Who::Client(client), Observation::SessionEvicted { client, session });
            self.think(client);
        }
    }
}
