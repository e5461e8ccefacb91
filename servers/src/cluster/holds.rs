//! Passes the actions `HoldIn` and `WatchThreads` to all machines, including that of a test.

use sim::recovery::phase::RunPhase;
use sim::world::recovery::moment;
use sim::{ActionKind, Case, When};

use super::deployment::Run;
use super::file::SetupEnd;
use super::replica::{Servers, World};
use super::shared::Shared;
use crate::kernel::Orders;

impl Run {
    pub(super) fn order_holds(&mut self, named: ActionKind) {
        let orders = &mut self.lasting.holds;
        orders.version += u64::from(match named {
            ActionKind::HoldIn { name, duration } => orders.holds.insert(name, duration) != Some(duration),
            ActionKind::WatchThreads {} => !std::mem::replace(&mut orders.watches, true),
            _ => false,
        });
    }

    /// A test that never sleeps ends while its machine boots, before the world carries out the actions of time 0.
    pub(super) fn order_first_holds(&mut self, case: &Case, shared: &Shared) {
        for action in case.actions.iter().take_while(|it| !matches!(it.what, ActionKind::Branch { .. })) {
            if action.what.is_named() && action.when == When::At(0) && self.window.is_none() {
                self.order_holds(action.what);
            }
        }
        let has_holds = self.lasting.holds.version > 0;
        shared
            .setup_end
            .set(shared.setup_end.get().map(|end| SetupEnd { is_exact: has_holds && end.of_driver, ..end }));
    }
}

impl Servers {
    pub(super) fn pass_on_holds(&mut self, env: &World<'_>) {
        let have_faults_ended = moment(env).phase != RunPhase::Faults;
        let (mut run, cluster) = (self.site.run(), self.site.cluster);
        let is_spared = have_faults_ended || run.composer.is_calm() || cluster.roster.exempt.has(self.id);
        let races = self.node.machine.races();
        races.rules.speed = run.speed.max(1);
        races.spares_code = cluster.keys.functions == Some(false);
        run.traffic.has_met_fault |= races.rules.is_of_test && races.has_held();
        if is_spared {
            races.rules.orders = Orders::default();
            self.node.machine.release_from_functions();
        } else if races.rules.orders.version != run.lasting.holds.version {
            races.rules.orders = run.lasting.holds.clone();
        }
    }
}
