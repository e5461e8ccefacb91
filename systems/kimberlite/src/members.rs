//! Sets of replicas, in the terms of the simulator and of the crate.

use kimberlite_crypto::verified::VerifiedSigningKey;
use kimberlite_vsr::{ClusterConfig, ReconfigCommand};
use sim::{ReplicaId, ReplicaSet};

use crate::shapes;

/// The set of these replicas.
pub fn set(replicas: impl Iterator<Item = ReplicaId>) -> ReplicaSet {
    let mut set = ReplicaSet::default();
    replicas.for_each(|id| set.insert(id));
    set
}

fn set_of(replicas: impl Iterator<Item = kimberlite_vsr::ReplicaId>) -> ReplicaSet {
    set(replicas.map(|id| ReplicaId(id.as_u8())))
}

fn list(replicas: ReplicaSet) -> Vec<kimberlite_vsr::ReplicaId> {
    replicas.iter().map(|id| kimberlite_vsr::ReplicaId::new(id.0)).collect()
}

/// The members of a configuration.
pub fn of(config: &ClusterConfig) -> ReplicaSet {
    set_of(config.replicas())
}

/// The configuration with these members, whose number is odd.
pub fn config(members: ReplicaSet) -> ClusterConfig {
    shapes::config(list(members))
}

/// The command that replaces the old members by the new ones.
pub fn change(old: ReplicaSet, new: ReplicaSet) -> ReconfigCommand {
    shapes::replace_members(list(new.without(old)), list(old.without(new)))
}

/// The members after a change.
pub fn after(old: ReplicaSet, change: &ReconfigCommand) -> ReplicaSet {
    let (add, remove) = match change {
        ReconfigCommand::AddReplica(id) => (std::slice::from_ref(id), &[][..]),
        ReconfigCommand::RemoveReplica(id) => (&[][..], std::slice::from_ref(id)),
        ReconfigCommand::Replace { add, remove, .. } => (&add[..], &remove[..]),
        #[allow(unreachable_patterns, reason = "a checkout may have more variants")]
        _ => return old,
    };
    old.without(set_of(remove.iter().copied())).or(set_of(add.iter().copied()))
}

/// The key of a replica. The crate derives its test keys from the replica's number, and has no other interface for
/// keys.
pub fn key(id: u8) -> VerifiedSigningKey {
    let mut seed = [0; 32];
    seed[0] = id;
    seed[1..9].copy_from_slice(b"kimbrlte");
    VerifiedSigningKey::from_bytes(&seed)
}
