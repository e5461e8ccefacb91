//! The history of client sessions according to executions, a part of the history that several invariants share. It
//! reports no violations.
//!
//! The first execution of each op by a correct replica defines the history. What a replica reports of sessions while
//! it executes an op (`SessionRegistered`, `SessionEvicted`, before `Executed`) is applied when it has executed the
//! op.

use crate::base::ids::{ClientId, REPLICAS_MAX, ReplicaId};

/// The sessions that the execution of one op changed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::invariants) struct Change {
    pub registered: Option<(ClientId, u32)>,
    pub evicted: Option<(ClientId, u32)>,
}

/// A session that is neither evicted nor replaced.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::invariants) struct Living {
    pub client: ClientId,
    pub session: u32,
    /// The last op that registered it or took effect in it.
    pub used: u64,
    /// The number of the registration.
    pub registration: u32,
}

/// The state of one client.
#[derive(Clone, Copy, Debug, Default)]
struct Known {
    /// The newest session that it received, and the one that was the newest when its registration began.
    handed: u32,
    floor: u32,
    /// Whether its registration is in progress.
    registering: bool,
    /// The highest (session, number) that took effect.
    latest: (u32, u32),
}

/// The sessions according to the history of executions.
#[derive(Clone, Debug, Default)]
pub(in crate::invariants) struct Sessions {
    /// The most sessions that the cluster keeps; 0 if clients choose their own session numbers.
    pub max: usize,
    /// The existing sessions; at most `max` unless there is a violation.
    pub living: Vec<Living>,
    /// The highest session so far.
    pub handed: u32,
    /// The changes that each replica has reported for the op that it is executing.
    pub pending: [Change; REPLICAS_MAX],
    /// The changes by each op; op 1 is at index 0. Empty if clients choose their own session numbers.
    changes: Vec<Change>,
    clients: Vec<Known>,
    /// The number of clients whose registration is in progress.
    pub registering: u32,
}

impl Sessions {
    pub(crate) fn reset(&mut self, max: u16) {
        self.max = max.into();
        self.living.clear();
        self.handed = 0;
        self.pending = Default::default();
        self.changes.clear();
        self.clients.clear();
        self.registering = 0;
    }

    fn known(&self, client: ClientId) -> Known {
        self.clients.get(client.index()).copied().unwrap_or_default()
    }

    fn known_mut(&mut self, client: ClientId) -> &mut Known {
        if client.index() >= self.clients.len() {
            self.clients.resize(client.index() + 1, Known::default());
        }
        &mut self.clients[client.index()]
    }

    /// Whether the session is neither evicted nor replaced.
    pub(crate) fn lives(&self, client: ClientId, session: u32) -> bool {
        self.living.iter().any(|living| (living.client, living.session) == (client, session))
    }

    /// The client's session, if it has one.
    pub(crate) fn of(&self, client: ClientId) -> Option<&Living> {
        self.living.iter().find(|living| living.client == client)
    }

    /// The session that was used least recently.
    pub(crate) fn oldest(&self) -> Option<(ClientId, u32)> {
        let oldest = self.living.iter().min_by_key(|living| living.used)?;
        Some((oldest.client, oldest.session))
    }

    /// The highest (session, number) of the client that took effect; zeros before the first.
    pub(crate) fn latest(&self, client: ClientId) -> (u32, u32) {
        self.known(client).latest
    }

    /// The client's newest session when its registration began.
    pub(crate) fn floor(&self, client: ClientId) -> u32 {
        self.known(client).floor
    }

    /// The changes by the first execution of the op.
    pub(crate) fn change(&self, op: u64) -> Change {
        let index = usize::try_from(op.saturating_sub(1)).unwrap_or(usize::MAX);
        self.changes.get(index).copied().unwrap_or_default()
    }

    /// A client starts to register.
    pub(crate) fn asks(&mut self, client: ClientId) {
        let known = self.known_mut(client);
        known.floor = known.handed;
        self.registering += u32::from(!std::mem::replace(&mut self.known_mut(client).registering, true));
    }

    /// The client received its session, or crashed.
    pub(crate) fn asks_no_more(&mut self, client: ClientId) {
        if self.known(client).registering {
            self.known_mut(client).registering = false;
            self.registering -= 1;
        }
    }

    /// The replica has executed the op, which ends its pending changes. If it is the first to execute the op, they
    /// become part of the history.
    pub(crate) fn executed(&mut self, id: ReplicaId, first: bool, op: u64, by: (ClientId, u32, u32), effect: bool) {
        let change = std::mem::take(&mut self.pending[id.index() % REPLICAS_MAX]);
        if !first {
            return;
        }
        let (client, session, number) = by;
        if effect {
            let latest = &mut self.known_mut(client).latest;
            *latest = (session, number).max(*latest);
        }
        if self.max == 0 {
            return;
        }
        self.changes.push(change);
        if effect {
            for living in self.living.iter_mut().filter(|living| (living.client, living.session) == (client, session)) {
                living.used = op;
            }
        }
        if let Some((client, session)) = change.evicted {
            self.living.retain(|living| (living.client, living.session) != (client, session));
        }
        if let Some((client, session)) = change.registered {
            self.living.retain(|living| living.client != client);
            self.living.push(Living { client, session, used: op, registration: number });
            self.known_mut(client).handed = session;
            self.handed = self.handed.max(session);
        }
    }
}
