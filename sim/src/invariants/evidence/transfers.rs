//! A transfer begins an election (`liveness`), in a system with `Feature::SureTransfers`.
//!
//! A library may give a transfer up, and clients are served either way. So the rule is owed only if the transfer is the first
//! fault of the run, the members are fixed, the network loses nothing, and the successor has the whole log. The bound is twice
//! `view_change_timeout`. Source: Ongaro's thesis, section 3.10.

use crate::base::ids::ReplicaId;
use crate::base::time::Time;
use crate::base::words::time;
use crate::config::spec::Config;
use crate::invariants::progress::liveness::NAME;
use crate::invariants::support::{Context, Violation};
use crate::protocol::observation::{Fault, Observation};
use crate::protocol::profile::{Feature, Profile};

#[derive(Clone, Copy, Debug)]
enum State {
    Calm,
    Asked { successor: ReplicaId, view: u64, at: Time },
    NotGuaranteed,
}

#[derive(Clone, Debug)]
pub(super) struct Transfers {
    bound: Time,
    state: State,
}

impl Transfers {
    pub(super) fn new(config: &Config, profile: &Profile) -> Self {
        let (network, timeout) = (&config.network, config.cluster.view_change_timeout);
        let is_prompt = 8 * config.sync_max().max(network.delay_max) <= timeout && network.bandwidth == 0;
        let is_reliable = network.loss == 0 && network.reordering == 0;
        let guaranteed =
            profile.has(Feature::SureTransfers) && is_prompt && is_reliable && !config.cluster.reconfigures();
        Transfers { bound: 2 * timeout, state: if guaranteed { State::Calm } else { State::NotGuaranteed } }
    }

    pub(super) fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        let Context { id, me, cluster_view, seen, .. } = *context;
        match (self.state, seen.what) {
            (State::Calm, Observation::Injected { fault: Fault::Transfer }) => {
                let view = cluster_view.view_max;
                let primary = cluster_view.primary.map(|primary| &cluster_view.replicas[primary.index()]);
                let follows = primary.is_some_and(|primary| primary.view == view && primary.op() == me.op());
                let is_ready = follows && me.view == view && !me.primary && me.op() > 0;
                self.state =
                    if is_ready { State::Asked { successor: id, view, at: seen.at } } else { State::NotGuaranteed };
            }
            (_, Observation::Injected { .. } | Observation::Conditions { .. } | Observation::Paused) => {
                self.state = State::NotGuaranteed;
            }
            (State::Asked { .. }, Observation::ViewChangeStarted { .. }) => self.state = State::NotGuaranteed,
            (State::Asked { successor, view, at }, Observation::Committed { .. }) if seen.at - at > self.bound => {
                return context.violation_with(
                    successor,
                    NAME,
                    "a transfer has no effect",
                    format!("{successor} stands for election within {} of the command", time(self.bound)),
                    format!("{} later, all are still in view {view}", time(seen.at - at)),
                );
            }
            _ => {}
        }
        None
    }
}
