//! The paths and names of the release bedf03e, for programs that were written against it. Nothing here uses them.
#![allow(missing_docs, reason = "each is documented under its name of today")]

use std::ops::Range;

use crate::base::random::Keys;
use crate::base::time::Time;
use crate::devices::client::Clients;
use crate::devices::device::Device;
use crate::faults::active::Misread;
use crate::invariants::Checkers;
use crate::observers::outcomes::Outcomes;
use crate::plan::Detail;
use crate::{ClientId, IoId, ReplicaId, System, World};

pub use crate::base::{ids, panics, queue, random, time};
pub use crate::config::{membership, model, settings, workload};
pub use crate::devices::{client, clock, disk, network};
pub use crate::faults::liars as lies;
pub use crate::observers::{coverage, trace, triggers};
pub use crate::plan::{ActionKind as What, Trigger as Watch};
pub use crate::protocol::{lie, message, observation};
pub use crate::world::{branch, case};

#[doc(hidden)]
pub mod codec {
    pub use crate::plan::RECORD_BYTES;
    pub use crate::plan::codec::*;
    pub use crate::plan::detail::{FIELDS, HOWS, LIE_KINDS};
}
#[doc(hidden)]
pub mod drive {
    pub use crate::devices::device::{Device as Drive, Sync};
}
#[doc(hidden)]
pub mod fates {
    pub use crate::observers::outcomes::{ActionOutcome as ActionFate, Begun, Outcomes as Fates, Passage};
}
#[doc(hidden)]
pub mod ledger {
    pub use crate::faults::damage_budget::DamageBudget as Ledger;
}
#[doc(hidden)]
pub mod mark {
    pub use crate::observers::mark::{Mark, Phase};
    pub use crate::observers::marks::Marks;
}
#[doc(hidden)]
pub mod owed {
    pub use crate::invariants::guarantees::{Guarantees as Owed, enforced, owed};
}
#[doc(hidden)]
pub mod reason {
    pub use crate::protocol::fault::Fault;
    pub use crate::protocol::reason::*;
}
#[doc(hidden)]
pub mod runtime {
    pub use crate::world::Core;
}
#[doc(hidden)]
pub mod shadow {
    pub use crate::observers::cluster_view::{
        ClusterView as Shadow, CommittedEntry, LogEntry, ReplicaView as ReplicaShadow,
    };
}
#[doc(hidden)]
pub mod spec {
    pub use crate::base::ids::{CLIENTS_MAX, ClientId, REPLICAS_MAX, ReplicaId, ReplicaSet};
    pub use crate::config::spec::*;
}
#[doc(hidden)]
pub mod system {
    pub use crate::base::ids::{TIMERS_MAX, TimerId};
    pub use crate::base::storage::{IoId, IoResult, Zone};
    pub use crate::world::system::*;
}

// These had no public items.
#[doc(hidden)]
pub mod admin {}
#[doc(hidden)]
pub mod inject {}
#[doc(hidden)]
pub mod ntp {}
#[doc(hidden)]
pub mod requests {}
#[doc(hidden)]
pub mod transport {}

#[doc(hidden)]
impl<S: System> World<S> {
    pub fn fates(&self) -> &Outcomes {
        self.outcomes()
    }

    pub fn judge(&self) -> &Checkers {
        self.checkers()
    }
}

#[doc(hidden)]
impl Clients {
    pub fn hurry(&mut self, now: Time, client: ClientId) -> Option<u32> {
        self.retry_now(now, client)
    }
}

#[doc(hidden)]
impl Device {
    pub fn spoil(
        &self,
        how: (&Keys, Option<Misread>),
        io: (ReplicaId, IoId),
        range: &Range<u64>,
        bytes: &mut [u8],
        wrong: &mut Vec<(usize, u32)>,
    ) {
        self.corrupt(how, io, range, bytes, wrong);
    }
}

#[doc(hidden)]
impl What {
    pub fn duration_mut(&mut self) -> Option<&mut Time> {
        let mut found = None;
        self.details(|detail| {
            if let Detail::Duration(duration) = detail {
                found = Some(duration);
            }
        });
        found
    }
}
