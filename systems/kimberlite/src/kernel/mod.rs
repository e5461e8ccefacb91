//! The system `kimberlite+kernel`: after each request of a client, the leader also gets a command of one of three tenants.
//!
//! Whenever a replica commits, the effects and the state of its own kernel are compared with a model. It also reports its
//! state hash, which `steps` compares with those of the other replicas.

mod commands;
mod model;
#[cfg(test)]
mod tests;

use std::cell::Cell;

use kimberlite_kernel::{Command, Effect, State, apply_committed};
use kimberlite_types::TenantId;
use kimberlite_vsr::{LogEntry, OpNumber, ReplicaState};
use sim::Observation;
use sim::base::random::prf;

use crate::command::{self, MEMBERS_STREAM};
use crate::steps::evidence::Step;
use crate::steps::rules::{self, Rule};
use model::{Append, Destination, Model, TENANTS, Tenant};

thread_local! {
    /// Whether the run of this thread is one of `kimberlite+kernel`. A type of its own would compile the simulator again.
    pub static IS_TESTED: Cell<bool> = const { Cell::new(false) };
}

/// What the host knows of the kernel of its replica. Like the kernel's state, it survives a crash.
#[derive(Default)]
pub struct Kernel {
    /// After the committed commands.
    model: Model,
    /// A hash of those commands.
    history: u64,
    /// Whether the model no longer says what the kernel should hold, because the replica has committed what it should not.
    is_lost: bool,
    /// Whether the replica leads, and has a command that its kernel will refuse. It would try forever to commit that
    /// (docs/findings, 14), so the host gives it no further acknowledgement or request.
    pub is_stuck: bool,
}

/// The commands from one op to another, without membership changes.
fn commands(state: &ReplicaState, after: u64, up_to: u64) -> impl Iterator<Item = &LogEntry> {
    let entries = (after..up_to).map_while(|op| state.log_entry(OpNumber::new(op + 1)));
    entries.filter(|entry| !command::is_change_of_members(entry))
}

fn uncommitted(state: &ReplicaState) -> impl Iterator<Item = &Command> {
    commands(state, state.commit_number().as_u64(), u64::MAX).map(|entry| &entry.command)
}

/// Remarks for `vopr explain`: the commands that a step has committed, or else appended.
pub fn remarks(step: &Step<'_>) -> impl Iterator<Item = String> {
    let Step { before, after, kept, state, .. } = *step;
    let (from, to) = if after.commit > before.commit { (before.commit, after.commit) } else { (kept, after.entries) };
    commands(state, from, to).map(|entry| format!("vopr: op {} is {:?}", entry.op_number.as_u64(), entry.command))
}

impl Kernel {
    /// The model after the whole log. `None` if the log has an invalid command.
    fn at_end_of_log(&self, state: &ReplicaState) -> Option<Model> {
        let mut model = self.model.clone();
        (!self.is_lost && uncommitted(state).all(|command| model.apply(command).is_ok())).then_some(model)
    }

    /// A command that is valid behind the leader's log.
    pub fn next_command(&self, state: &ReplicaState, seed: u64) -> Option<Command> {
        let mut model = self.at_end_of_log(state).filter(|_| !self.is_stuck)?;
        (0..).find_map(|attempt| {
            let command = commands::random(&model, state.log_len() as u64 + 1, prf(seed, attempt, 0, 0));
            model.apply(&command).is_ok().then_some(command)
        })
    }

    /// Follows a step. Returns the rule that the kernel has broken in it.
    pub fn judge(&mut self, step: &Step<'_>) -> Option<&'static Rule> {
        let Step { before, after, kept, state, output, .. } = *step;
        self.is_lost |= after.commit < before.commit || after.commit > after.entries;
        let mut broken = None;
        if after.commit > before.commit && !self.is_lost {
            let entries: Vec<_> = commands(state, before.commit, after.commit).collect();
            self.history = entries.iter().fold(self.history, |hash, entry| prf(hash, entry.checksum.into(), 0, 0));
            let committed: Vec<_> = entries.iter().map(|entry| &entry.command).collect();
            broken = self.commit(&committed, &output.effects, state.kernel_state());
            self.is_lost |= broken.is_some();
        }
        if !state.is_acting_leader() {
            self.is_stuck = false;
        } else if kept < after.entries || step.enters_view() || self.is_lost && step.changes_log() {
            let apply = |kernel, command: &Command| apply_committed(kernel, command.clone()).map(|(next, _)| next);
            self.is_stuck = uncommitted(state).try_fold(state.kernel_state().clone(), apply).is_err();
            broken = broken.or((self.is_stuck && self.at_end_of_log(state).is_some()).then_some(&rules::REFUSES_VALID));
        }
        broken
    }

    /// Compares the effects of committed commands, and the state after them, with the model.
    fn commit(&mut self, commands: &[&Command], effects: &[Effect], state: &State) -> Option<&'static Rule> {
        let appends = commands.iter().filter_map(|command| self.model.apply(command).transpose());
        let Ok(appends) = appends.collect::<Result<Vec<_>, _>>() else {
            // The log mixes the entries of different leaders, which other invariants report.
            self.is_lost = true;
            return None;
        };
        if effects.is_empty() && !commands.is_empty() {
            return Some(&rules::NOT_EXECUTED);
        }
        let differs = |index: &usize| {
            Tenant::of(state, TenantId::from(*index as u64)).as_ref() != Some(&self.model.tenants[*index])
        };
        let wrong: Vec<_> = (0..TENANTS).filter(differs).collect();
        if wrong.iter().any(|index| commands.iter().all(|command| model::tenant_of(command) != Some(*index))) {
            Some(&rules::OTHER_TENANT)
        } else if !wrong.is_empty() || !self.model.has_streams_of(state) {
            Some(&rules::OTHER_STATE)
        } else {
            (!has_effects(&appends, effects, state)).then_some(&rules::OTHER_EVENTS)
        }
    }

    /// A random invalid command, if a copy of the kernel accepts it. No such command can go through the log.
    pub fn accepted_invalid(&self, state: &State, op: u64, seed: u64) -> Option<Command> {
        let command = commands::random(&self.model, op, seed);
        let is_invalid = !self.is_lost && self.model.clone().apply(&command).is_err();
        (is_invalid && apply_committed(state.clone(), command.clone()).is_ok()).then_some(command)
    }

    /// The observation of the kernel's state hash.
    pub fn state_hash(&self, state: &ReplicaState) -> Option<Observation> {
        if self.is_lost {
            return None;
        }
        let hash = u64::from_le_bytes(*state.kernel_state().compute_state_hash().first_chunk()?);
        let what = rules::STATE_HASH.with([state.commit_number().as_u64(), self.history, hash]);
        Some(Observation::Custom { what })
    }
}

/// Whether the effects store exactly these events, and advance the projections to the positions behind them.
fn has_effects(appends: &[Append<'_>], effects: &[Effect], state: &State) -> bool {
    let mut stored = effects.iter().filter_map(|effect| match effect {
        Effect::StorageAppend { stream_id, base_offset, events, .. } if *stream_id != MEMBERS_STREAM.into() => {
            Some((*stream_id, base_offset.as_u64(), events))
        }
        _ => None,
    });
    let has_effect = |append: &Append<'_>| {
        let Some((stream, offset, events)) = stored.next() else { return false };
        let is_its_stream = match append.to {
            Destination::Stream(stream_id) => stream == stream_id,
            // A later command of the same step may have dropped the table.
            Destination::Table(_, table_id) => state.get_table(&table_id).is_none_or(|table| table.stream_id == stream),
        };
        let wanted = (append.to, append.offset.into(), (append.offset + append.events.len() as u64).into());
        let advances = |effect: &Effect| match *effect {
            Effect::WakeProjection { stream_id, from_offset, to_offset, .. } => {
                wanted == (Destination::Stream(stream_id), from_offset, to_offset)
            }
            Effect::UpdateProjection { tenant_id, table_id, from_offset, to_offset, .. } => {
                wanted == (Destination::Table(tenant_id, table_id), from_offset, to_offset)
            }
            _ => false,
        };
        is_its_stream && offset == append.offset && *events == append.events && effects.iter().any(advances)
    };
    appends.iter().all(has_effect) && stored.next().is_none()
}
