//! What the machines of a cluster have in common: the start of their clocks, Maelstrom's services, the spare clients,
//! and the survey of their functions.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;

use sim::Time;
use sim::base::time::SECOND;

use super::file::{Cluster, Place, SetupEnd};
use super::services::Services;
use crate::functions::Survey;
use crate::kernel::{Id, Machine, Spare};
use crate::process::Launch;

/// Monotonic clocks begin at a day, since libraries subtract spans from them. Without a `date`, wall clocks begin in 2023.
pub(super) const BOOTED: Time = 24 * 3600 * SECOND;
pub(super) const EPOCH: Time = 1_700_000_000 * SECOND;

/// The spare client of each place, or `None` if its program must not be copied. They are the same in all runs.
type Spares = BTreeMap<(u8, u8, u8), Option<Spare>>;

#[derive(Clone)]
pub(super) struct Shared {
    pub cluster: &'static Cluster,
    /// Those of the run that is under way. Whoever keeps a copy of the machines keeps the content of this cell, too.
    pub services: Rc<RefCell<Services>>,
    /// Who ends the set-up of the run that is under way; `None` if its case has no phases.
    pub setup_end: Rc<Cell<Option<SetupEnd>>>,
    /// The seed of that set-up.
    pub setup_seed: Rc<Cell<u8>>,
    /// The second at which its wall clocks begin; 0 for the default.
    pub date: Rc<Cell<u64>>,
    spares: Rc<RefCell<Spares>>,
    /// The functions that the runs of a search have entered.
    pub survey: Option<Arc<Survey>>,
}

impl Shared {
    pub(super) fn new(cluster: &'static Cluster) -> Shared {
        let (services, setup_end, setup_seed, spares) = Default::default();
        let date = Rc::new(cluster.roster.date.into());
        Shared { cluster, services, setup_end, setup_seed, date, spares, survey: None }
    }

    pub(super) fn epoch(&self) -> Time {
        if self.date.get() == 0 { EPOCH } else { self.date.get() * SECOND }
    }

    /// Starts a copy of the spare client of a place. Returns `None` if there is no spare.
    pub(super) fn copy_client(
        &self,
        machine: &mut Machine,
        (place, machines): (Place, u8),
        launch: impl Fn() -> Option<Launch>,
    ) -> Option<Result<Id, String>> {
        let mut spares = self.spares.borrow_mut();
        let start = || Spare::start(machine, [BOOTED, EPOCH], launch()?);
        let spare = spares.entry((place.id, place.nodes, machines)).or_insert_with(start);
        // The host may have killed the spare, as for lack of memory.
        if spare.as_ref()?.is_dead() {
            *spare = start();
        }
        let spare = spare.as_ref().filter(|spare| spare.fits(machine))?;
        Some(machine.start_copy(spare))
    }
}
