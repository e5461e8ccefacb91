//! Every public path of each release in the crates of the systems, but for those in docs/reference/stability.md. This file compiles only
//! while they exist. It also checks that the stored inputs of these systems keep their meaning.

/// What the releases since 0.4.0 added to the API. These programs are compiled, and never run.
#[allow(dead_code, unused_imports, unused_must_use, clippy::all, clippy::pedantic)]
#[path = "../../tests/released/api"]
mod programs {
    #[macro_use]
    mod macros;
    #[path = "3ea5280a.rs"]
    mod release_3ea5280a;
    #[path = "6a66c5b8.rs"]
    mod release_6a66c5b8;
    #[path = "8eb6b042.rs"]
    mod release_8eb6b042;
    #[path = "ed1ae5b9.rs"]
    mod release_ed1ae5b9;
}

/// Imports the items of each module, in a scope of their own.
macro_rules! named {
    ($($krate:ident $(:: $module:ident)* { $($item:ident),* })*) => {
        $(const _: () = {
            #[allow(unused_imports)]
            use $krate $(:: $module)* :: { $($item),* };
        };)*
    };
}

// bedf03e
named! {
    hermetic { inside, run, set_clocks, supported }
    host { Act, Host, Library, Start, entry_hash, not_applicable }
    host::journal { Journal, Reading }
    host::machine { Machine, command }
    kimberlite { Kimberlite }
    omnipaxos_system { OmniPaxos, OmniPaxosStrict }
    omnipaxos_system::adapter { Adapter, Packet }
    omnipaxos_system::library { Library, outgoing }
    omnipaxos_system::store { Command, Op, Shared, Store, decode, encode }
    primary_backup { Message, PrimaryBackup }
    raft_system { EXEMPT, Raft, RaftAlpha }
    raft_system::adapter { Adapter }
    raft_system::alpha { Alpha }
    raft_system::current { Current }
    raft_system::node { Entry, HardState, Node, Outgoing, Ready, Role, Settings }
    vsr { Vsr }
    vsr::bug { BUGS, Bugs, PlantedBug }
    vsr::checkpoint { Checkpoint, Name, PLACE_BYTES, Pipeline }
    vsr::choice { Choice, Claim, choose }
    vsr::clock { Clock }
    vsr::entry { Entry, HEADER_BYTES, Place, Reader, entry_bytes }
    vsr::journal { Journal, RETRY_TIMER }
    vsr::layout { Layout, Record, SUPERBLOCK_BYTES, SUPERBLOCK_COPIES, Superblock }
    vsr::log { Base, Log, Tail }
    vsr::membership { ADMIN, Kind, Membership, configuration, request, sets }
    vsr::message { Body, Certificate, CommitClaim, DoViewChange, MESSAGE_BYTES_MAX, Message, StartView, StateChunk, Vote
        }
    vsr::sessions { Sessions, Turn }
    vsr::signature { Keyring, Signature, halves, hash, sign }
    vsr::store { Store }
    vsr::wire { CHECKSUM_BYTES, decode, encode }
}

// 15afc60e
named! {
    async_host { BUGS, Call, Host, JoinHandle, Library, Message, Planted, Port, Start, Written, random, spawn }
    async_host::time { Elapsed, Sleep, Timeout, now, sleep, sleep_until, timeout }
    c_host { Code, EXEMPT, Functions, Library, Replica, VARIABLE, library_world }
    hermetic { inside, run, set_clocks, supported }
    host { Act, BUGS, BUGS_OF_A_LOG, BUGS_OF_THE_HOST, BUGS_WHILE_WRITING, Disks, Host, Library, NodeSet, Offers,
        Planted, Start, entry_hash, joined, node, not_applicable, replica, shows, state_hash }
    host::journal { End, Journal, Reading }
    host::machine { Asked, Machine, Said, asked, command, tell }
    kimberlite { Kimberlite, KimberliteParts, parts_world, supported, world }
    omnipaxos_system { OmniPaxos, OmniPaxosStrict, strict_world, world }
    omnipaxos_system::adapter { Adapter, Packet }
    omnipaxos_system::library { Library, outgoing }
    omnipaxos_system::store { Command, Op, Shared, Store, decode, encode }
    openraft_system { EXEMPT, OpenRaft, world }
    openraft_system::network { Message, Network, Peer }
    openraft_system::node { Node }
    openraft_system::runtime { IS_TOKIO, Random, Runtime, Types }
    openraft_system::storage { Builder, Storage }
    primary_backup { Message, PrimaryBackup, world }
    properties { Kind, Property, Value, always, always_or_unreachable, declare, is_simulated, maximize, minimize,
        property, reachable, report, sometimes, unreachable }
    properties::simulation { Report, declared, end, is_simulated, listen, report, take }
    raft_system { EXEMPT, Raft, RaftAlpha, RaftAsyncWrites, RaftOptions, RaftTwoWrites }
    raft_system::adapter { Adapter }
    raft_system::alpha { Alpha }
    raft_system::current { Current }
    raft_system::membership { Membership }
    raft_system::node { Change, Entry, HardState, Members, Node, Outgoing, Ready, Role, Settings, Snapshot, Storing }
    raft_system::record { Record, decode, encode }
    raft_system::store { Store }
    raft_system::worlds { alpha, async_writes, options, raft, two_writes }
    raftbare_system { Raftbare, world }
    textbook_raft { TextbookRaft, world }
    textbook_raft::bugs { BUGS, Histories, History }
    textbook_raft::library { Replica }
    textbook_raft::log { Content, Entry, Log, Snapshot }
    textbook_raft::message { Body, Message }
    textbook_raft::raft { Raft, Role, Settings, Unsaved }
    vsr { Vsr, world }
    vsr::bugs { BUGS, Bugs, PlantedBug }
    vsr::log { Base, Log, Tail }
    vsr::log::configuration { ADMIN, request, sets }
    vsr::log::entry { Entry, HEADER_BYTES, Place, Reader, entry_bytes }
    vsr::log::signature { Keyring, Signature, halves, hash, sign }
    vsr::messages { signing }
    vsr::messages::byzantine { agree, tamper }
    vsr::messages::disks { Disks }
    vsr::messages::log_selection { Choice, Claim, choose }
    vsr::messages::message { Body, Certificate, CommitClaim, DoViewChange, MESSAGE_BYTES_MAX, Message, StartView,
        StateChunk, StateProof, Vote, too_large }
    vsr::messages::wire { CHECKSUM_BYTES, decode, encode }
    vsr::parts { Agreed, Agreement, Asked, AskedEnd, ClientTable, Clocks, Durable, Own, Parts, Piece, RepairPeers,
        ScrubOrder, SessionStatus, Turn }
    vsr::state::checkpoint { Checkpoint, Name, PLACE_BYTES, Pipeline, Statement, Unproven }
    vsr::state::clock { Clock }
    vsr::state::clock_agreement { Agreed, Agreement, Clocks, Marzullo }
    vsr::state::membership { Kind, Membership }
    vsr::state::repair_peers { Asked, AskedEnd, Latencies, RepairPeers }
    vsr::state::sessions { ClientTable, SessionStatus, Sessions, Turn }
    vsr::state::store { Store }
    vsr::storage::journal { Journal, RETRY_TIMER }
    vsr::storage::layout { CHECKPOINT_RECORD, Layout, Record, SUPERBLOCK_BYTES, SUPERBLOCK_COPIES, SUPERBLOCK_WORDS,
        Superblock }
    vsr::storage::scrub_tour { Durable, Piece, ScrubOrder, Tour }
}

#[test]
fn the_storage_of_omnipaxos_keeps_its_shape() {
    use omnipaxos_system::store::{Command, Op, Store, decode, encode};
    let log = vec![Command { proposal: 1, bytes: [7].as_slice().into() }];
    let mut store = Store { promise: None, accepted: None, decided: 0, log: Vec::new(), written: Vec::new() };
    for op in decode(&encode(&[Op::Append(log.clone()), Op::Decided(1)])) {
        match op {
            Op::Promise(_) | Op::Accepted(_) | Op::Replace(..) => panic!("it was not written"),
            Op::Append(_) | Op::Decided(_) => store.apply(&op),
        }
    }
    assert_eq!((store.log, store.decided), (log, 1));
}

/// An input is named `SYSTEM.swarm.CASE`, after the case that the release made of it.
#[test]
fn inputs_of_swarm_mean_what_they_meant() {
    use engine::search::targets::Target;
    use engine::stored::kmb::{Kmb, Origin};
    use engine::stored::packed::Packed;
    use engine::systems::SystemEntry;

    static SYSTEMS: [SystemEntry; 3] = [
        SystemEntry::of::<kimberlite::Kimberlite>(),
        SystemEntry::of::<malachite_system::Malachite>(),
        SystemEntry::of::<raft_system::Raft>(),
    ];
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/stored/6a66c5b8/library-inputs.corpus");
    let inputs = Packed::read(file.as_ref()).unwrap().inputs;
    assert_eq!(inputs.len(), 48);
    for (wanted, input) in inputs {
        let system = SYSTEMS.iter().find(|system| wanted.starts_with(system.name)).expect("a system");
        let case = Target::find(system, "swarm", None).unwrap().case(&[], &input);
        let name = Kmb::new(case, "", Origin::Run { seed: 0, scenario: String::new() }, None).name();
        assert_eq!(format!("{}.swarm.{name}", system.name), wanted);
    }
}
