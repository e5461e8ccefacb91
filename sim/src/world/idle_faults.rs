//! Tells which faults of servers have had an effect. A partition between silent nodes has none, and has tested nothing.

use crate::base::ids::{ReplicaId, ReplicaSet};
use crate::observers::exercised::{Awaited, IdleFault};
use crate::plan::ActionKind;
use crate::world::core::Core;
use crate::world::system::{Env, System};

/// What has to meet this fault; `None` if it takes effect by itself.
#[allow(clippy::match_same_arms, reason = "a line for each family of faults")]
fn awaited_by(what: &ActionKind) -> Option<Awaited> {
    use ActionKind as A;
    Some(match what {
        A::Partition { .. } | A::Isolate { .. } | A::Cut { .. } | A::Link { .. } | A::Clog { .. } => Awaited::Packet,
        A::Star { .. } | A::Bridge { .. } | A::Chain { .. } | A::Loss { .. } | A::Delay { .. } => Awaited::Packet,
        A::Duplicate { .. } | A::Reorder { .. } | A::Garble { .. } | A::Throttle { .. } => Awaited::Packet,
        A::DropMessage { .. } | A::DelayMessage { .. } | A::SilenceConnection { .. } => Awaited::Packet,
        A::DiskError { .. } | A::DiskSlow { .. } | A::DiskFull { .. } | A::StallDisk { .. } => Awaited::Sync,
        A::NoSpace { .. } | A::IoError { .. } | A::ReadError { .. } | A::OpenError { .. } => Awaited::FailedCall,
        A::ShortWrite { .. } | A::FillDisk { .. } | A::FailLookups { .. } => Awaited::FailedCall,
        A::HoldThread { .. } | A::ResetConnection { .. } => Awaited::OtherCall,
        _ => return None,
    })
}

impl Core {
    /// An action was carried out.
    pub(super) fn await_effect(&mut self, action: u16, what: &ActionKind, target: Option<ReplicaId>) {
        if let Some(awaits) = self.deployment().and_then(|_| awaited_by(what)) {
            self.trace.exercised.idle.push(IdleFault { action, awaits, target, keeps_away: ReplicaSet::default() });
        }
    }

    /// The faults end, but a cut can still be met for as long as its machines stay away.
    pub(super) fn prolong_idle_cuts(&mut self) {
        let away = self.phase().away().and(self.cut_off());
        for fault in self.trace.exercised.idle.iter_mut().filter(|it| self.faults.is_cut(it.action)) {
            fault.keeps_away = away;
        }
    }

    /// A packet leaves or arrives, or a machine syncs. For a sync, both machines are the same.
    #[inline]
    pub(super) fn meet_faults(&mut self, what: Awaited, from: ReplicaId, to: ReplicaId) {
        if !self.trace.exercised.idle.is_empty() && (from != to || what == Awaited::Sync) {
            self.drop_met_faults(what, from, to);
        }
    }

    #[cold]
    fn drop_met_faults(&mut self, what: Awaited, from: ReplicaId, to: ReplicaId) {
        let is_met = |it: &IdleFault| match self.actions[usize::from(it.action)].what {
            ActionKind::DropMessage { .. } | ActionKind::DelayMessage { .. } | ActionKind::SilenceConnection { .. } => {
                it.target == Some(from) && !self.have_faults_ended()
            }
            _ if self.phase().is_failover() => it.keeps_away.has(from) || it.keeps_away.has(to),
            _ => self.faults.affects(it.action, from, to),
        };
        let idle = self.trace.exercised.idle.iter().filter(|it| it.awaits != what || !is_met(it));
        self.trace.exercised.idle = idle.copied().collect();
    }
}

/// A fault of this machine has hit a call.
pub fn hit_call<S: System>(env: &mut Env<'_, S>, what: Awaited) {
    let idle = &mut env.core.trace.exercised.idle;
    if let Some(place) = idle.iter().rposition(|it| it.awaits == what && it.target == Some(env.id)) {
        idle.remove(place);
    }
}
