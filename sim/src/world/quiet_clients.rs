//! Clients that come late, pause, or do not reach a replica. Busy clients hide the stalls that only a request would end.

use crate::base::ids::{ClientId, ReplicaId};
use crate::plan::ActionKind;
use crate::world::core::Core;

impl Core {
    /// Whether no client sends a new request now.
    pub(super) fn are_clients_paused(&self) -> bool {
        self.faults.all_named().any(|named| matches!(named, ActionKind::PauseClients { .. }))
    }

    /// A pause ends: each idle client plans its next request again.
    pub(super) fn resume_clients(&mut self) {
        (0..self.clients.len()).for_each(|client| self.think(ClientId(client)));
    }

    /// Whether the requests to this replica are lost.
    pub(super) fn misses_requests(&self, id: ReplicaId) -> bool {
        self.faults.named(id).any(|named| matches!(named, ActionKind::CutClients { .. }))
    }

    /// Whether that holds for any replica. It may be the primary, and the others cannot know, so none of them owes service.
    pub(super) fn are_clients_cut_off(&self) -> bool {
        self.faults.all_named().any(|named| matches!(named, ActionKind::CutClients { .. }))
    }
}
