//! The systems that are built in beside the reference protocol, each behind a Cargo feature (systems/README.md).

use engine::systems::{self, SystemEntry};

const SYSTEMS: &[SystemEntry] = &[
    #[cfg(feature = "kimberlite")]
    SystemEntry::built_in::<kimberlite::Kimberlite>(kimberlite::world).only_if(kimberlite::supported),
    #[cfg(feature = "kimberlite")]
    SystemEntry::built_in::<kimberlite::WithParts>(kimberlite::parts_world).only_if(kimberlite::supported),
    #[cfg(feature = "kimberlite")]
    SystemEntry::built_in::<kimberlite::Kimberlite>(kimberlite::kernel_world)
        .only_if(kimberlite::supported)
        .variant("kimberlite+kernel", kimberlite::LOCAL_TO_KERNEL),
    #[cfg(feature = "primary-backup")]
    SystemEntry::built_in::<primary_backup::PrimaryBackup>(primary_backup::world),
    #[cfg(feature = "textbook-raft")]
    SystemEntry::built_in::<textbook_raft::TextbookRaft>(textbook_raft::world),
    #[cfg(feature = "raft")]
    SystemEntry::built_in::<raft_system::Raft>(raft_system::worlds::raft),
    #[cfg(feature = "raft")]
    SystemEntry::built_in::<raft_system::RaftOptions>(raft_system::worlds::options),
    #[cfg(feature = "raft")]
    SystemEntry::built_in::<raft_system::RaftTwoWrites>(raft_system::worlds::two_writes),
    #[cfg(feature = "raft")]
    SystemEntry::built_in::<raft_system::RaftAsyncWrites>(raft_system::worlds::async_writes),
    #[cfg(feature = "raft")]
    SystemEntry::built_in::<raft_system::RaftUpgrade>(raft_system::worlds::upgrade),
    #[cfg(feature = "raft")]
    SystemEntry::built_in::<raft_system::RaftAlpha>(raft_system::worlds::alpha),
    #[cfg(feature = "omnipaxos")]
    SystemEntry::built_in::<omnipaxos_system::OmniPaxos>(omnipaxos_system::world),
    #[cfg(feature = "omnipaxos")]
    SystemEntry::built_in::<omnipaxos_system::OmniPaxosStrict>(omnipaxos_system::strict_world),
    #[cfg(feature = "c-library")]
    SystemEntry::built_in::<c_host::Replica<c_host::Library>>(c_host::library_world)
        .only_if(|| <c_host::Library as c_host::Code>::functions().map(|_| ())),
    #[cfg(all(feature = "servers", target_os = "linux", target_arch = "x86_64"))]
    systems::SERVERS,
    #[cfg(feature = "c-raft")]
    SystemEntry::built_in::<c_host::Replica<c_host::Raft>>(c_host::raft_world),
    #[cfg(feature = "openraft")]
    SystemEntry::built_in::<openraft_system::OpenRaft>(openraft_system::world),
    #[cfg(feature = "raftbare")]
    SystemEntry::built_in::<raftbare_system::Raftbare>(raftbare_system::world),
    #[cfg(feature = "noraft")]
    SystemEntry::built_in::<noraft_system::Noraft>(noraft_system::world),
    #[cfg(feature = "malachite")]
    SystemEntry::built_in::<malachite_system::Malachite>(malachite_system::world),
    #[cfg(feature = "malachite")]
    SystemEntry::built_in::<malachite_system::EarlierMalachite>(malachite_system::earlier_world),
];

/// Lets the engine find them. Each entry point of a program calls this first.
pub fn register() {
    systems::set_built_in(SYSTEMS);
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_local_rules_of_each_system_exist() {
        for system in super::SYSTEMS.iter().chain([&engine::systems::REFERENCE]) {
            system.check_local_rules().unwrap();
        }
    }
}
