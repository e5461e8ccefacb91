//! The parts of a replica that another implementation can take the place of: the agreement on the time, the client
//! table, the choice of peers for repairs, and the order in which the scrubber reads.
//!
//! A library that offers such a part, and no whole protocol that the simulator could run, is judged this way by the same
//! scenarios and invariants: the rest of the replica is known to be correct. The `kimberlite` crate does it.

use sim::{Case, Mark};

use crate::state::clock_agreement::Marzullo;
pub use crate::state::clock_agreement::{Agreed, Agreement, Clocks};
use crate::state::repair_peers::Latencies;
pub use crate::state::repair_peers::{Asked, AskedEnd, RepairPeers};
use crate::state::sessions::Sessions;
pub use crate::state::sessions::{ClientTable, SessionStatus, Turn};
use crate::storage::scrub_tour::Tour;
pub use crate::storage::scrub_tour::{Durable, Piece, ScrubOrder};

/// The parts of a replica. [`Vsr`](crate::Vsr) has its own, unless it is told otherwise: `Vsr<MyParts>`.
pub trait Parts: Clone + 'static {
    /// The name of the system with these parts.
    const NAME: &'static str;
    /// Its version.
    const VERSION: &'static str;
    /// The invariants that a system with these parts does not promise, each with the reason.
    const EXEMPT: &'static [(&'static str, &'static str)] = &[];
    /// The agreement on the time.
    type Agreement: Agreement;
    /// The client table.
    type Clients: ClientTable;
    /// The choice of peers for repairs.
    type Peers: RepairPeers;
    /// The order in which the scrubber reads.
    type Order: ScrubOrder;

    /// Why a scenario makes no sense with these parts; `None` where it does.
    fn not_applicable(_: &Case) -> Option<&'static str> {
        None
    }

    /// What a run can show instead of a mark; `None` if nothing.
    fn shows(mark: Mark) -> Option<Mark> {
        Some(mark)
    }
}

/// The parts of the reference protocol.
#[derive(Clone, Copy, Debug)]
pub enum Own {}

impl Parts for Own {
    const NAME: &'static str = "vsr";
    const VERSION: &'static str = "0.1.0";
    type Agreement = Marzullo;
    type Clients = Sessions;
    type Peers = Latencies;
    type Order = Tour;
}
