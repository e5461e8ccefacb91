//! What a release added to the public API. Written by `scripts/released-api`; never edit it.

#[rustfmt::skip]
fn program<S: sim::System>() {
    paths!(api { Action, ActionKind, AdminCommand, Answer, Bug, BugSet, Case, ClientId, Cluster, ClusterSpec, Code, Config, Configuration, Context, Custom,
        CustomKind, DISKS_MAX, DerivedLie, DerivedLies, EntryHash, Env, Fault, Feature, Field, Finish, How, Invariant, IoId, IoResult, Liar, Lie, LieClass,
        LieRule, MICROSECOND, MILLISECOND, Mark, MessageKind, Observation, Operation, OperationKind, Options, OwnInvariant, OwnWorkload, Phase, Profile,
        REPLICAS_MAX, RejectReason, ReplicaId, ReplicaSet, Reply, Request, Runner, SECOND, Shape, Status, Store, System, Target, Terms, Time, TimerId, Trigger,
        Violation, When, Workload, Zone, async_host, bft, history, host, kinds, lies, properties, runner, workloads });
    paths!(async_host { BUGS, Call, Encoded, Host, JoinHandle, Library, Message, Planted, Port, Start, Upgrade, Versions, Written, beside, random, spawn, time
        });
    paths!(async_host::time { Elapsed, Sleep, Timeout, now, sleep, sleep_until, timeout });
    paths!(c_host { Code, EXEMPT, Functions, Library, Replica, VARIABLE, library_world });
    paths!(door { Effect, Ending, FileSystem, Files, Launch, Losses, Machine, Program, Returned, Servers, describe, prepare });
    paths!(engine::analysis { check, picture });
    paths!(engine::analysis::check { Checked, Counts, file });
    paths!(engine::analysis::explain { explain_with });
    paths!(engine::analysis::minimize { Shrunk, beside_within, time_for_next });
    paths!(engine::analysis::picture { Axis, Condition, Fault, Heading, Node, Picture, Point, Span, page, svg, text });
    paths!(engine::analysis::picture::page { figure, heading });
    paths!(engine::analysis::picture::svg { Drawing, STYLE, STYLE_DARK, file, standalone });
    paths!(engine::analysis::picture::text { heading, render });
    paths!(engine::analysis::timeline { Drawings });
    paths!(engine::base { system_file });
    paths!(engine::base::exit { CHANGED, CUT_OFF, UNDECIDED });
    paths!(engine::base::files { lock_folder_of });
    paths!(engine::base::format { reports_a_status });
    paths!(engine::base::project { BUILT_IN });
    paths!(engine::base::system_file { SYSTEM, VARIABLE, is_one, name, named, variables });
    paths!(engine::base::terminal { shown_rate });
    paths!(engine::base::text { name_command, program_name, started_as, system_file_option });
    paths!(engine::campaigns { unchecked });
    paths!(engine::campaigns::unchecked { CutOffRuns, Example, Unchecked });
    paths!(engine::cases { crash, observed });
    paths!(engine::cases::crash { NAME, cause_in });
    paths!(engine::cases::description { quorums });
    paths!(engine::cases::ignored { stored });
    paths!(engine::cases::observed { with_all_replicas });
    paths!(engine::cases::revision { covers, former_bugs, has_changed, successors });
    paths!(engine::cases::subprocess { this_program });
    paths!(engine::measure::bench::blind { listed });
    paths!(engine::measure::bench::trial { ANY_RULE });
    paths!(engine::process { crash });
    paths!(engine::process::crash { CrashFile, record });
    paths!(engine::search { input_paths, past_known });
    paths!(engine::search::input_paths { is_target, target_of });
    paths!(engine::search::past_known { checking_only, is_selective, violation_behind });
    paths!(engine::search::regress { Basis });
    paths!(engine::stored { named, replay });
    paths!(engine::stored::named { names, of_option });
    paths!(engine::stored::replay { Replay, Replayed, Replayer, has_changed });
    paths!(engine::systems { Narrator, WithData });
    paths!(hermetic { inside, run, set_clocks, supported });
    paths!(host { Act, BUGS, BUGS_OF_A_LOG, BUGS_OF_THE_HOST, BUGS_WHILE_WRITING, Disks, Host, Library, NodeSet, OF_A_HOST, Offers, Planted, Start, Upgrade,
        Versions, chain, disk, entry_hash, joined, journal, machine, node, not_applicable, replica, shows, state_hash });
    paths!(host::chain { Block, Chain, Command, Outlet, hash, sign });
    paths!(host::disk { Disk, Progress });
    paths!(host::journal { End, Journal, Reading });
    paths!(host::machine { Asked, Machine, Said, asked, command, tell });
    paths!(kimberlite { Kimberlite, KimberliteParts, parts_world, supported, world });
    paths!(malachite_system { EarlierMalachite, Malachite, consensus, current, earlier, earlier_world, message, replica, world });
    paths!(malachite_system::consensus { Consensus, Input, Judged, Output, Outputs, QUEUED_MAX, Setup, Wait, proposer });
    paths!(malachite_system::current { Core });
    paths!(malachite_system::earlier { Core });
    paths!(malachite_system::message { Ballot, Certificate, Decision, Keys, Message, Proposal, RoundCertificate, RoundVote, Signature, Statement });
    paths!(malachite_system::replica { Replica });
    paths!(noraft_system { Noraft, world });
    paths!(omnipaxos_system { OmniPaxos, OmniPaxosStrict, adapter, library, storage, store, strict_world, version, world });
    paths!(omnipaxos_system::adapter { Adapter, Compaction, Packet });
    paths!(omnipaxos_system::library { Library, outgoing });
    paths!(omnipaxos_system::storage { Command, Op, Shared, Store, decode, encode });
    paths!(omnipaxos_system::store { Command, Op, Shared, Store, decode, encode });
    paths!(omnipaxos_system::version { DERIVED_LIES, History, Library, PIDS, compact, decided, outgoing, read, settings, suffix, use_snapshots });
    paths!(openraft_system { EXEMPT, OpenRaft, network, node, runtime, storage, world });
    paths!(openraft_system::network { Message, Network, Peer });
    paths!(openraft_system::node { Node });
    paths!(openraft_system::runtime { IS_TOKIO, Random, Runtime, Types });
    paths!(openraft_system::storage { Builder, Storage });
    paths!(primary_backup { Message, PrimaryBackup, replica, world });
    paths!(primary_backup::replica { Message, PrimaryBackup });
    paths!(properties { Kind, PRINT_VARIABLE, Property, Value, always, always_or_unreachable, declare, is_simulated, maximize, minimize, property, reachable,
        report, simulation, sometimes, suspect, unreachable });
    paths!(properties::simulation { Report, declared, end, is_simulated, listen, report, take, take_suspicion });
    paths!(raft_system { EXEMPT, FromAlpha, Raft, RaftAlpha, RaftAsyncWrites, RaftOptions, RaftTwoWrites, RaftUpgrade, adapter, alpha, current, membership,
        node, record, store, tuning, worlds });
    paths!(raft_system::adapter { Adapter });
    paths!(raft_system::alpha { Alpha });
    paths!(raft_system::current { Current });
    paths!(raft_system::membership { Membership });
    paths!(raft_system::node { Change, Entry, HardState, Members, Node, Outgoing, Ready, Role, Settings, Snapshot, Storing });
    paths!(raft_system::record { Record, decode, encode });
    paths!(raft_system::store { Store });
    paths!(raft_system::tuning { Habit, LAG_ENDS, Tuning });
    paths!(raft_system::worlds { alpha, async_writes, options, raft, two_writes, upgrade });
    paths!(raftbare_system { Raftbare, world });
    paths!(scenarios { FAILOVER, Layout, described, read_time });
    paths!(scenarios::described { Description, Inspection, NodeFiles, NodeProcess });
    paths!(sim { Finish, history, workloads });
    paths!(sim::coverage { Signal });
    paths!(sim::history { Arrow, Call, Clients, Described, End, Footprint, History, Model, Moment, NoAnswer, StateMachine, Transcript, Turn, Value, Verdict,
        Witness, Workload, import });
    paths!(sim::history::import { Entry, Import, Kind, Names });
    paths!(sim::invariants { Finish, diagnosis });
    paths!(sim::invariants::diagnosis { NAME, split });
    paths!(sim::invariants::ignored { BRIEF, ONLY });
    paths!(sim::invariants::no_panic { rule_of_ending });
    paths!(sim::observers { cut_off });
    paths!(sim::observers::cut_off { CutOff, CutOffKind });
    paths!(sim::workload { CALL });
    paths!(sim::workloads { Counter, Echo, INVARIANTS, Isolation, Log, Modelled, Named, Register, Set, Transactions, UniqueIds, counter, echo, ids, log, named,
        names, register, set, transactions });
    paths!(sim::workloads::counter { Counter, Operation, Output, State });
    paths!(sim::workloads::echo { Echo, Operation });
    paths!(sim::workloads::ids { Operation, State, UniqueIds });
    paths!(sim::workloads::log { Log, Messages, Offsets, Operation, Output, State });
    paths!(sim::workloads::register { Operation, Output, Register, State });
    paths!(sim::workloads::set { Operation, Output, Set, State });
    paths!(sim::workloads::transactions { Isolation, State, Step, Transaction, Transactions });
    paths!(sim::world { calls, deployment });
    paths!(sim::world::calls { FAILED, MISFIT, UNKNOWN });
    paths!(sim::world::deployment { Deployment, Period, Visit, WAKE });
    paths!(textbook_raft { TextbookRaft, bugs, library, log, message, raft, world });
    paths!(textbook_raft::bugs { BUGS, Histories, History });
    paths!(textbook_raft::library { Replica });
    paths!(textbook_raft::log { Content, Entry, Log, Snapshot });
    paths!(textbook_raft::message { Body, Message });
    paths!(textbook_raft::raft { Raft, Role, Settings, Unsaved });
    paths!(vopr { Finish, history, workloads });
    paths!(vopr::exit { CHANGED, CUT_OFF, UNDECIDED });
    paths!(vopr::timeline::page { of_history });
    paths!(vsr { Vsr, bug, bugs, checkpoint, choice, clock, entry, journal, layout, log, membership, message, messages, parts, sessions, signature, state,
        storage, store, wire, world });
    paths!(vsr::bug { BUGS, Bugs, PlantedBug });
    paths!(vsr::checkpoint { Checkpoint, Name, PLACE_BYTES, Pipeline, Statement, Unproven });
    paths!(vsr::choice { Choice, Claim, choose });
    paths!(vsr::clock { Clock });
    paths!(vsr::entry { Entry, HEADER_BYTES, Place, Reader, entry_bytes });
    paths!(vsr::journal { Journal, RETRY_TIMER });
    paths!(vsr::layout { CHECKPOINT_RECORD, Layout, Record, SUPERBLOCK_BYTES, SUPERBLOCK_COPIES, SUPERBLOCK_WORDS, Superblock });
    paths!(vsr::log { Base, Log, Tail, configuration, entry, signature });
    paths!(vsr::log::configuration { ADMIN, request, sets });
    paths!(vsr::membership { ADMIN, Kind, Membership, configuration, request, sets });
    paths!(vsr::message { Body, Certificate, CommitClaim, DoViewChange, MESSAGE_BYTES_MAX, Message, StartView, StateChunk, StateProof, Vote, too_large });
    paths!(vsr::messages { byzantine, disks, log_selection, message, signing, wire });
    paths!(vsr::messages::byzantine { DERIVED_LIES, SPOILED_PROOFS, agree, tamper });
    paths!(vsr::messages::disks { Disks });
    paths!(vsr::parts { Agreed, Agreement, Asked, AskedEnd, ClientTable, Clocks, Durable, Own, Parts, Piece, RepairPeers, ScrubOrder, SessionStatus, Turn });
    paths!(vsr::sessions { ClientTable, SessionStatus, Sessions, Turn });
    paths!(vsr::signature { Keyring, Signature, halves, hash, sign });
    paths!(vsr::state { checkpoint, clock, clock_agreement, membership, repair_peers, sessions, store });
    paths!(vsr::state::clock_agreement { Agreed, Agreement, Clocks, Marzullo });
    paths!(vsr::state::membership { Kind, Membership });
    paths!(vsr::state::repair_peers { Asked, AskedEnd, Latencies, RepairPeers });
    paths!(vsr::storage { journal, layout, scrub_tour });
    paths!(vsr::storage::scrub_tour { Durable, Piece, ScrubOrder, Tour });
    paths!(vsr::store { Store });
    paths!(vsr::wire { CHECKSUM_BYTES, decode, encode });
    constant!(async_host::BUGS: &[sim::Bug]);
    exhaustive!(async_host::Message { Call { 0: u64, 1: u64, 2: u8 }, Answer { 0: u64, 1: u8 } });
    exhaustive!(async_host::Planted { AnsweredBeforeDurable, DroppedBeforeInstalled, ReadWithoutAsking, FoundedAgain });
    constant!(async_host::Planted::COMMIT_INDEX_NOT_DURABLE: usize);
    call!(async_host::Port::<u8>::observe, (&async_host::Port::<u8>, sim::Observation) -> ());
    call!(async_host::Port::<u8>::tell, (&async_host::Port::<u8>, u64, host::machine::Asked, host::machine::Said) -> ());
    call!(async_host::Port::<u8>::end, (&async_host::Port::<u8>, host::machine::Asked, sim::history::End<_>) -> ());
    call!(async_host::Port::<u8>::disks, (&async_host::Port::<u8>) -> host::Disks);
    call!(async_host::Port::<u8>::options, (&async_host::Port::<u8>) -> sim::Options);
    call!(async_host::Port::<u8>::call, (&async_host::Port::<u8>, u64, u8) -> async_host::Call<u8>);
    call!(async_host::Port::<u8>::write, (&async_host::Port::<u8>, Vec<u8>) -> async_host::Written<u8>);
    call!(async_host::Port::<u8>::replace, (&async_host::Port::<u8>, Vec<u8>) -> async_host::Written<u8>);
    call!(async_host::Port::<u8>::exit, (&async_host::Port::<u8>, sim::Time) -> ());
    literal!(async_host::Start { id: sim::ReplicaId, cluster: vopr::Cluster, bugs: sim::BugSet, records: Vec<Vec<u8>>, port: async_host::Port<u8> });
    call!(async_host::random, () -> u64);
    literal!(async_host::time::Elapsed { });
    call!(async_host::time::now, () -> sim::Time);
    call!(async_host::time::sleep, (std::time::Duration) -> async_host::time::Sleep);
    call!(async_host::time::sleep_until, (sim::Time) -> async_host::time::Sleep);
    constant!(c_host::EXEMPT: &[(&str, &str)]);
    call!(c_host::Functions::load, (&std::path::Path) -> std::result::Result<c_host::Functions, String>);
    literal!(c_host::Library { });
    constant!(c_host::VARIABLE: &str);
    call!(c_host::library_world, () -> Box<_>);
    exhaustive!(door::Effect { Send { 0: u8, 1: _ }, Wrote, Renamed, FileStep { 0: u64 }, Sync { 0: _ }, Line { 0: u32, 1: u8, 2: String }, Ended { 0: u32, 1:
        String }, Returned { 0: door::Returned } });
    variants!(door::Ending { Exited { 0: u8 }, Signaled { 0: i32 } });
    variants!(door::FileSystem { Ext4, Posix });
    call!(door::Files::set_file_system, (&mut door::Files, door::FileSystem) -> ());
    call!(door::Files::take_losses, (&mut door::Files) -> door::Losses);
    literal!(door::Launch { program: door::Program, arguments: Vec<String>, environment: Vec<(String, String)> });
    fields!(door::Losses { lines: Vec<String>, needs_posix: bool });
    call!(door::Machine::start, (&mut door::Machine, &door::Launch) -> std::result::Result<u32, String>);
    call!(door::Machine::kill, (&mut door::Machine, u32) -> ());
    call!(door::Machine::signal, (&mut door::Machine, u32, i32) -> ());
    call!(door::Machine::ending, (&door::Machine, u32) -> Option<door::Ending>);
    call!(door::Machine::feed, (&mut door::Machine, u32, &str) -> ());
    call!(door::Machine::close_input, (&mut door::Machine, u32) -> ());
    call!(door::Machine::set_memory_limit, (&mut door::Machine, u64) -> ());
    call!(door::Machine::crash, (door::Machine) -> door::Files);
    call!(door::Machine::kill_all, (door::Machine) -> door::Files);
    call!(door::Machine::is_midway, (&door::Machine) -> bool);
    call!(door::Machine::run_to_change, (&mut door::Machine) -> std::result::Result<Vec<door::Effect>, String>);
    call!(door::Machine::new_edges, (&mut door::Machine, u32) -> Vec<u64>);
    call!(door::Machine::hold_threads, (&mut door::Machine, Vec<u32>, sim::Time) -> ());
    call!(door::Machine::run, (&mut door::Machine) -> std::result::Result<Vec<door::Effect>, String>);
    call!(door::Machine::snapshot, (&door::Machine) -> std::result::Result<door::Machine, String>);
    call!(door::Machine::new, (u8, u8, door::Files, u64) -> door::Machine);
    call!(door::Machine::set_clocks, (&mut door::Machine, sim::Time, sim::Time) -> ());
    call!(door::Machine::receive, (&mut door::Machine, _) -> ());
    call!(door::Machine::synced, (&mut door::Machine, _, bool) -> ());
    call!(door::Machine::deadline, (&door::Machine) -> Option<sim::Time>);
    call!(door::Machine::digest, (&door::Machine) -> u64);
    call!(door::Program::check, (&std::path::Path, &[(String, String)]) -> std::result::Result<door::Program, String>);
    call!(door::Returned::word, (&door::Returned) -> u64);
    call!(door::describe, (&str, &std::path::Path) -> std::result::Result<Box<_>, String>);
    call!(door::prepare, (&[(String, String)]) -> door::Files);
    call!(engine::analysis::bisect::Bisecter::bisect_under, (&mut engine::analysis::bisect::Bisecter, &sim::Case, engine::cases::subprocess::Limits) ->
        std::result::Result<std::result::Result<engine::analysis::bisect::Bisected, engine::process::judge::Ended>, vopr::Error>);
    fields!(engine::analysis::check::Checked { verdict: sim::history::Verdict, counts: engine::analysis::check::Counts, picture:
        engine::analysis::picture::Picture });
    fields!(engine::analysis::check::Counts { operations: u64, ok: u64, fail: u64, unknown: u64, nemesis: u64, other_lines: u64 });
    call!(engine::analysis::check::file, (&std::path::Path, Box<_>) -> std::result::Result<engine::analysis::check::Checked, vopr::Error>);
    call!(engine::analysis::explain::explain_with, (&sim::Case, &[sim::Seen], &[sim::Begun], &sim::Violation, Option<&sim::history::Transcript>,
        &[sim::trace::Note]) -> engine::analysis::explain::Explanation);
    call!(engine::analysis::minimize::Minimizer::minimize_under, (&mut engine::analysis::minimize::Minimizer, &sim::Case, engine::cases::subprocess::Limits) ->
        std::result::Result<std::result::Result<engine::analysis::minimize::Shrunk, engine::process::judge::Ended>, vopr::Error>);
    fields!(engine::analysis::minimize::Shrunk { case: sim::Case, judged: engine::process::judge::Judged, runs: u64, minimal: bool });
    call!(engine::analysis::minimize::beside_within, (&std::path::Path, usize, std::time::Duration, &std::sync::atomic::AtomicBool) ->
        Option<engine::campaigns::finding::Smaller>);
    call!(engine::analysis::minimize::time_for_next, (std::time::Duration, std::time::Duration, usize) -> Option<std::time::Duration>);
    variants!(engine::analysis::picture::Axis { Milliseconds, Seconds, Lines });
    variants!(engine::analysis::picture::Condition { Up, Down, Paused });
    literal!(engine::analysis::picture::Fault { words: String, from: engine::analysis::picture::Point, to: Option<engine::analysis::picture::Point> });
    literal!(engine::analysis::picture::Heading { title: String, is_violation: bool, facts: Vec<(&str, String)>, about: String });
    literal!(engine::analysis::picture::Node { node: u8, spans: Vec<engine::analysis::picture::Span> });
    fields!(engine::analysis::picture::Picture { calls: Vec<sim::history::Described>, total: usize, witness: Option<sim::history::Witness>, nodes:
        Vec<engine::analysis::picture::Node>, faults: Vec<engine::analysis::picture::Fault>, calm: Option<(sim::Time, sim::Time)>, violated_at:
        Option<sim::Time>, heading: engine::analysis::picture::Heading });
    call!(engine::analysis::picture::Picture::new, (sim::history::Transcript, engine::analysis::picture::Axis) -> engine::analysis::picture::Picture);
    call!(engine::analysis::picture::Picture::keep_range, (&mut engine::analysis::picture::Picture, sim::Time, sim::Time) -> ());
    call!(engine::analysis::picture::Point::at, (sim::Time) -> engine::analysis::picture::Point);
    call!(engine::analysis::picture::Point::after, (sim::Time) -> engine::analysis::picture::Point);
    call!(engine::analysis::picture::Point::between_entries, (sim::Time, u64, (u64, u64)) -> engine::analysis::picture::Point);
    literal!(engine::analysis::picture::Span { from: sim::Time, to: sim::Time, state: engine::analysis::picture::Condition });
    call!(engine::analysis::picture::page::figure, (&engine::analysis::picture::Picture, &str) -> _);
    call!(engine::analysis::picture::page::heading, (&engine::analysis::picture::Picture) -> _);
    literal!(engine::analysis::picture::svg::Drawing { markup: _, width: usize, height: usize });
    constant!(engine::analysis::picture::svg::STYLE: &str);
    constant!(engine::analysis::picture::svg::STYLE_DARK: &str);
    call!(engine::analysis::picture::svg::file, (&engine::analysis::picture::Picture) -> String);
    call!(engine::analysis::picture::svg::standalone, (&engine::analysis::picture::Picture) -> engine::analysis::picture::svg::Drawing);
    call!(engine::analysis::picture::text::heading, (&engine::analysis::picture::Picture) -> String);
    call!(engine::analysis::picture::text::render, (&engine::analysis::picture::Picture, usize) -> String);
    fields!(engine::analysis::timeline::Drawings { timeline: vopr::timeline::Timeline, history: engine::analysis::picture::Picture });
    call!(engine::analysis::timeline::Drawings::of, (&vopr::kmb::Kmb, &engine::systems::Engine, &sim::Outcome) -> engine::analysis::timeline::Drawings);
    call!(engine::analysis::timeline::Drawings::text, (&engine::analysis::timeline::Drawings, usize, vopr::timeline::text::Show) -> String);
    call!(engine::analysis::timeline::Drawings::svg, (&engine::analysis::timeline::Drawings) -> String);
    call!(engine::analysis::timeline::Drawings::page, (&engine::analysis::timeline::Drawings) -> String);
    call!(engine::analysis::timeline::Drawings::figures, (&engine::analysis::timeline::Drawings, &str) -> _);
    call!(engine::base::files::lock_folder_of, (&std::path::Path) -> std::io::Result<Option<std::fs::File>>);
    call!(engine::base::format::reports_a_status, (&[sim::Seen]) -> bool);
    constant!(engine::base::project::BUILT_IN: &str);
    constant!(engine::base::system_file::SYSTEM: &str);
    constant!(engine::base::system_file::VARIABLE: &str);
    call!(engine::base::system_file::name, (std::path::PathBuf) -> ());
    call!(engine::base::system_file::named, () -> Option<std::path::PathBuf>);
    call!(engine::base::system_file::variables, () -> _);
    call!(engine::base::terminal::shown_rate, (u64, std::time::Duration) -> String);
    call!(engine::base::text::name_command, (&str) -> ());
    call!(engine::base::text::program_name, () -> String);
    call!(engine::base::text::started_as, () -> std::path::PathBuf);
    call!(engine::campaigns::data_dir::Directory::cut_off, (&engine::campaigns::data_dir::Directory) -> _);
    call!(engine::campaigns::data_dir::Directory::without_data, (&engine::campaigns::data_dir::Directory) -> &[String]);
    fields!(engine::campaigns::unchecked::CutOffRuns { kind: String, reason: String, runs: u64, fails: bool });
    call!(engine::campaigns::unchecked::CutOffRuns::is_like, (&engine::campaigns::unchecked::CutOffRuns, &engine::campaigns::unchecked::CutOffRuns) -> bool);
    call!(engine::campaigns::unchecked::CutOffRuns::file, (&engine::campaigns::unchecked::CutOffRuns, &std::path::Path) -> std::path::PathBuf);
    call!(engine::campaigns::unchecked::CutOffRuns::save, (&engine::campaigns::unchecked::CutOffRuns, &vopr::kmb::KmbFile, &std::path::Path) ->
        std::io::Result<std::path::PathBuf>);
    call!(engine::campaigns::unchecked::CutOffRuns::words, (&engine::campaigns::unchecked::CutOffRuns) -> String);
    literal!(engine::campaigns::unchecked::Example { seed: u64, digest: u64 });
    call!(engine::campaigns::unchecked::Unchecked::add, (&mut engine::campaigns::unchecked::Unchecked, &engine::systems::Engine,
        engine::campaigns::unchecked::Example) -> Option<engine::campaigns::unchecked::CutOffRuns>);
    call!(engine::campaigns::unchecked::Unchecked::add_cut_off, (&mut engine::campaigns::unchecked::Unchecked, &sim::observers::cut_off::CutOff,
        engine::campaigns::unchecked::Example) -> Option<engine::campaigns::unchecked::CutOffRuns>);
    call!(engine::campaigns::unchecked::Unchecked::add_vacuous, (&mut engine::campaigns::unchecked::Unchecked) -> ());
    call!(engine::campaigns::unchecked::Unchecked::vacuous, (&engine::campaigns::unchecked::Unchecked) -> u64);
    call!(engine::campaigns::unchecked::Unchecked::add_runs, (&mut engine::campaigns::unchecked::Unchecked, engine::campaigns::unchecked::CutOffRuns,
        engine::campaigns::unchecked::Example) -> ());
    call!(engine::campaigns::unchecked::Unchecked::merge, (&mut engine::campaigns::unchecked::Unchecked, &engine::campaigns::unchecked::Unchecked) -> ());
    call!(engine::campaigns::unchecked::Unchecked::take, (&mut engine::campaigns::unchecked::Unchecked) -> engine::campaigns::unchecked::Unchecked);
    call!(engine::campaigns::unchecked::Unchecked::cut_off, (&engine::campaigns::unchecked::Unchecked) -> _);
    call!(engine::campaigns::unchecked::Unchecked::runs, (&engine::campaigns::unchecked::Unchecked) -> u64);
    call!(engine::campaigns::unchecked::Unchecked::fails, (&engine::campaigns::unchecked::Unchecked) -> bool);
    call!(engine::campaigns::unchecked::Unchecked::fails_search_of, (&engine::campaigns::unchecked::Unchecked, u64) -> bool);
    call!(engine::campaigns::unchecked::Unchecked::has_runs, (&engine::campaigns::unchecked::Unchecked) -> bool);
    call!(engine::campaigns::unchecked::Unchecked::without_data, (&engine::campaigns::unchecked::Unchecked, &vopr::SystemEntry) -> Vec<&str>);
    constant!(engine::cases::crash::NAME: &str);
    call!(engine::cases::crash::cause_in, (&str) -> Option<engine::cases::cause::Cause>);
    call!(engine::cases::description::quorums, (&sim::Case) -> String);
    call!(engine::cases::ignored::stored, (&vopr::SystemEntry, &str, &str) -> std::result::Result<String, vopr::Error>);
    call!(engine::cases::observed::with_all_replicas, (&sim::Case, &[sim::Seen]) -> std::borrow::Cow<sim::Case>);
    call!(engine::cases::revision::covers, (&str, &str, &str) -> bool);
    call!(engine::cases::revision::former_bugs, (&str, Option<u32>) -> _);
    call!(engine::cases::revision::has_changed, (&str, Option<u32>) -> bool);
    call!(engine::cases::revision::successors, (&str) -> &[&str]);
    call!(engine::cases::subprocess::Limits::usual, () -> engine::cases::subprocess::Limits);
    call!(engine::cases::subprocess::this_program, () -> std::io::Result<std::process::Command>);
    call!(engine::measure::bench::blind::Hidden::is_cluster, (&engine::measure::bench::blind::Hidden) -> bool);
    call!(engine::measure::bench::blind::Hidden::is_safe, (&engine::measure::bench::blind::Hidden) -> bool);
    call!(engine::measure::bench::blind::listed, (&std::path::Path) -> std::result::Result<&[engine::measure::bench::blind::Hidden], vopr::Error>);
    constant!(engine::measure::bench::trial::ANY_RULE: &str);
    call!(engine::measure::matrix::Matrix::run_with_unchecked, (&engine::measure::matrix::Matrix, &std::sync::atomic::AtomicBool, &_) ->
        std::result::Result<Vec<(engine::measure::matrix::Cell, engine::campaigns::unchecked::Unchecked)>, vopr::Error>);
    call!(engine::process::crash::CrashFile::of, (&mut std::process::Command) -> engine::process::crash::CrashFile);
    call!(engine::process::crash::record, () -> ());
    fields!(engine::search::fuzzing::campaign::Share { elapsed: std::time::Duration, turns: u64, runs: u64, violated: u64, states:
        engine::campaigns::reached::States, corpus: usize, checks: Vec<u64>, ignored: engine::campaigns::counts::Counts, known:
        engine::campaigns::counts::Counts, undecided: u64, unchecked: engine::campaigns::unchecked::Unchecked, properties: engine::campaigns::counts::Counts,
        met: Option<std::path::PathBuf>, last_turn: (usize, std::time::Duration) });
    call!(engine::search::fuzzing::campaign::Summary::is_cut_off, (&engine::search::fuzzing::campaign::Summary) -> bool);
    call!(engine::search::input_paths::is_target, (&str) -> bool);
    call!(engine::search::input_paths::target_of, (&std::path::Path) -> Option<String>);
    call!(engine::search::past_known::checking_only, (&sim::Case, &str) -> sim::Case);
    call!(engine::search::past_known::is_selective, (&sim::Case) -> bool);
    call!(engine::search::past_known::violation_behind, (&mut engine::systems::Engine, &sim::Case, &engine::cases::cause::Stepped,
        &engine::stored::known::Known) -> Option<(sim::Case, engine::cases::cause::Stepped)>);
    variants!(engine::search::regress::Basis { Rates, RatesOfNewCause, Sooner { now: u64, before: u64 }, NeverBefore { runs: u64 }, NotReachedBefore { runs: u64
        }, HiddenBefore { 0: Box<vopr::kmb::KmbFile> }, PerhapsAConsequence { 0: Box<vopr::kmb::KmbFile> } });
    call!(engine::search::regress::Basis::is_undecided, (&engine::search::regress::Basis) -> bool);
    fields!(engine::search::regress::Counts { cases: u64, changed: u64, worse: u64, better: u64, deaths: u64, left_out: u64, past_known: u64, stops_at_known:
        bool });
    call!(engine::search::regress::Regress::compare_builds, (&engine::search::regress::Regress, &mut _, &mut _) ->
        std::result::Result<engine::search::regress::Counts, vopr::Error>);
    call!(engine::search::sharing::Sharing::never_reached, (&engine::search::sharing::Sharing) -> Option<vopr::Error>);
    fields!(engine::search::summary::Tally { runs: u64, passed: u64, vacuous: u64, violated: u64, known: engine::campaigns::counts::Counts, first_known:
        std::collections::BTreeMap<String, (engine::cases::cause::Cause, engine::search::summary::Failure)>, behind_known: std::collections::BTreeSet<u64>,
        reached_situation: u64, unchecked: engine::campaigns::unchecked::Unchecked, missing: std::collections::BTreeMap<String, u64>, first_vacuous:
        Option<(u64, u64)>, first_vacuous_digest: u64, first_passed: Option<(u64, u64, u64)>, violations: std::collections::BTreeMap<String, u64>, beyond:
        std::collections::BTreeMap<String, u64>, ignored: engine::campaigns::counts::Counts, properties: engine::campaigns::counts::Counts, events: u64,
        committed: u64, service: sim::observers::service::Service, digest: u64, slots: engine::search::summary::Slots, unstable: Vec<(u64, String)>, fates:
        engine::search::idle::Fates, ignored_settings: Vec<String> });
    call!(engine::stored::known::Known::of_death, (&engine::stored::known::Known, &str) -> Option<&engine::stored::known::Entry>);
    call!(engine::stored::known::Known::may_name_a_crash, (&engine::stored::known::Known) -> bool);
    call!(engine::stored::known::Known::note_misspelling, (&engine::stored::known::Known, &engine::cases::cause::Cause) -> ());
    call!(engine::stored::named::names, (&str, &engine::cases::cause::Cause) -> bool);
    call!(engine::stored::named::of_option, (&vopr::SystemEntry, &str, &str) -> std::result::Result<Vec<String>, vopr::Error>);
    fields!(engine::stored::replay::Replay { verdict: engine::stored::replay::Replayed, case: sim::Case, outcome: engine::cases::cause::Stepped, passed:
        Vec<engine::cases::cause::Cause>, former_bugs: Vec<&str>, other_seeds: u64, cut_off: Option<String> });
    call!(engine::stored::replay::Replay::exit_code, (&engine::stored::replay::Replay, &engine::stored::known::Known) -> u8);
    call!(engine::stored::replay::Replay::known, (&engine::stored::replay::Replay, &engine::stored::known::Known) -> Option<&engine::stored::known::Entry>);
    call!(engine::stored::replay::Replay::adjustments, (&engine::stored::replay::Replay) -> Vec<String>);
    variants!(engine::stored::replay::Replayed { Compared { 0: engine::cases::comparison::Comparison }, Changed, CutOff });
    call!(engine::stored::replay::Replayed::name, (engine::stored::replay::Replayed) -> &str);
    call!(engine::stored::replay::Replayed::words, (engine::stored::replay::Replayed) -> &str);
    call!(engine::stored::replay::Replayer::new, (&vopr::kmb::KmbFile, &engine::stored::known::Known) -> engine::stored::replay::Replayer);
    call!(engine::stored::replay::Replayer::recording, (engine::stored::replay::Replayer) -> engine::stored::replay::Replayer);
    call!(engine::stored::replay::Replayer::with_other_seeds, (engine::stored::replay::Replayer, u64, std::time::Duration) -> engine::stored::replay::Replayer);
    call!(engine::stored::replay::Replayer::replay, (&engine::stored::replay::Replayer, &mut engine::systems::Engine) -> engine::stored::replay::Replay);
    call!(engine::stored::replay::has_changed, (&vopr::kmb::KmbFile, &vopr::SystemEntry) -> bool);
    call!(engine::systems::Engine::inspected, (&vopr::SystemEntry, scenarios::described::Inspection) -> engine::systems::Engine);
    call!(engine::systems::Engine::reached_its_situation, (&engine::systems::Engine) -> bool);
    call!(engine::systems::Engine::cut_off, (&engine::systems::Engine) -> Option<&sim::observers::cut_off::CutOff>);
    call!(engine::systems::Engine::transcript, (&engine::systems::Engine) -> Option<&sim::history::Transcript>);
    call!(engine::systems::Engine::witness, (&engine::systems::Engine) -> Option<&sim::history::Witness>);
    call!(engine::systems::Engine::narrator, (&engine::systems::Engine) -> engine::systems::Narrator);
    call!(engine::systems::Engine::with_data, (&engine::systems::Engine) -> engine::systems::WithData);
    call!(engine::systems::Narrator::happening, (&engine::systems::Narrator, &sim::Seen) -> String);
    call!(engine::systems::Narrator::line, (&engine::systems::Narrator, &sim::Seen) -> String);
    call!(engine::systems::WithData::merge, (&mut engine::systems::WithData, engine::systems::WithData) -> ());
    call!(hermetic::inside, () -> bool);
    call!(hermetic::set_clocks, (u64, u64) -> ());
    call!(hermetic::supported, () -> std::result::Result<(), &str>);
    exhaustive!(host::Act { Observe { 0: sim::Observation }, Write { 0: Vec<u8> }, Replace { 0: Vec<u8> }, Install { 0: u64, 1: Vec<u8> }, Send { 0:
        sim::ReplicaId, 1: u8 }, Read { 0: u64, 1: Vec<u8> }, Commit { 0: u64, 1: sim::EntryHash }, Execute { op: u64, entry: sim::EntryHash, command: Vec<u8> }
        });
    constant!(host::BUGS: &[sim::Bug]);
    constant!(host::BUGS_OF_A_LOG: &[sim::Bug]);
    constant!(host::BUGS_OF_THE_HOST: &[sim::Bug]);
    constant!(host::BUGS_WHILE_WRITING: &[sim::Bug]);
    literal!(host::NodeSet { 0: u64 });
    call!(host::NodeSet::of, (sim::ReplicaSet, &host::Disks) -> host::NodeSet);
    call!(host::NodeSet::replicas, (host::NodeSet) -> sim::ReplicaSet);
    call!(host::NodeSet::iter, (host::NodeSet) -> _);
    call!(host::NodeSet::has, (host::NodeSet, u64) -> bool);
    call!(host::NodeSet::is_empty, (host::NodeSet) -> bool);
    call!(host::NodeSet::or, (host::NodeSet, host::NodeSet) -> host::NodeSet);
    call!(host::NodeSet::without, (host::NodeSet, host::NodeSet) -> host::NodeSet);
    constant!(host::OF_A_HOST: &[sim::Feature]);
    literal!(host::Offers { snapshots: bool, membership: bool, steps_down: bool, quorums: bool, reads: bool });
    call!(host::Offers::of_profile, (&sim::Profile) -> host::Offers);
    call!(host::Offers::lacks, (host::Offers, sim::Part) -> Option<&str>);
    exhaustive!(host::Planted { SyncLeftOut, RepeatCountsAsUse, OldLogDroppedEarly, ClientTableNotInState, ReadWithoutAsking, ReadBeforeCaughtUp,
        TicksByWallClock, NewDiskSameNode, SnapshotWithoutHardState, LeaderStaysAfterRemoval, HardStateFirst, VoteNotSynced, SnapshotOlderThanMember,
        MessagesUnchecked, LaterWritesConfirmed });
    literal!(host::Start { id: sim::ReplicaId, cluster: &vopr::Cluster, bugs: sim::BugSet, tick: u64, disks: host::Disks });
    call!(host::chain::Block::id, (&host::chain::Block) -> u64);
    call!(host::chain::Block::is_valid, (&host::chain::Block, u64) -> bool);
    call!(host::chain::Block::size, (&host::chain::Block) -> u64);
    call!(host::chain::Chain::new, (sim::ReplicaId, host::machine::Machine) -> host::chain::Chain);
    call!(host::chain::Chain::admit, (&mut host::chain::Chain, host::chain::Command) -> bool);
    call!(host::chain::Chain::build, (&host::chain::Chain, u64, u64) -> host::chain::Block);
    call!(host::chain::hash, (&[u8]) -> u64);
    call!(host::disk::Disk::open::<S>, (&mut sim::Env<S>, bool) -> host::disk::Disk);
    call!(host::disk::Disk::is_busy, (&host::disk::Disk) -> bool);
    call!(host::disk::Disk::append::<S>, (&mut host::disk::Disk, &mut sim::Env<S>, &[u8]) -> ());
    call!(host::disk::Disk::replace::<S>, (&mut host::disk::Disk, &mut sim::Env<S>, &[u8]) -> ());
    call!(host::disk::Disk::sync::<S>, (&mut host::disk::Disk, &mut sim::Env<S>) -> ());
    call!(host::disk::Disk::done::<S>, (&mut host::disk::Disk, &mut sim::Env<S>, sim::IoId, &sim::IoResult) -> Option<host::disk::Progress>);
    exhaustive!(host::disk::Progress { Pending, Loaded { 0: Vec<Vec<u8>> }, Synced });
    call!(host::entry_hash, (sim::EntryHash, u64, &[u8]) -> sim::EntryHash);
    call!(host::journal::Journal::new, (bool) -> host::journal::Journal);
    call!(host::journal::Journal::read::<S>, (&host::journal::Journal, &mut sim::Env<S>) -> sim::IoId);
    call!(host::journal::Journal::found::<S>, (&mut host::journal::Journal, &mut sim::Env<S>, &sim::IoResult) -> host::journal::Reading);
    call!(host::journal::Journal::append::<S>, (&mut host::journal::Journal, &mut sim::Env<S>, &[u8]) -> ());
    call!(host::journal::Journal::replace::<S>, (&mut host::journal::Journal, &mut sim::Env<S>, &[u8]) -> ());
    call!(host::journal::Journal::drop::<S>, (&host::journal::Journal, &mut sim::Env<S>) -> ());
    call!(host::journal::Journal::end, (&host::journal::Journal) -> host::journal::End);
    call!(host::journal::Journal::synced, (&mut host::journal::Journal) -> ());
    call!(host::journal::Journal::synced_to, (&mut host::journal::Journal, host::journal::End) -> ());
    call!(host::journal::Journal::write_again::<S>, (&host::journal::Journal, &mut sim::Env<S>) -> ());
    exhaustive!(host::journal::Reading { Waits { 0: sim::IoId }, Done { 0: Vec<Vec<u8>> } });
    call!(host::machine::Machine::new, (u16, Option<sim::OwnWorkload>) -> host::machine::Machine);
    call!(host::machine::Machine::replicating, (sim::history::StateMachine) -> host::machine::Machine);
    call!(host::machine::Machine::output, (&host::machine::Machine, sim::ClientId) -> Option<&_>);
    call!(host::machine::Machine::reply::<S>, (&host::machine::Machine, &mut sim::Env<S>, u64, host::machine::Asked, host::machine::Said) -> ());
    call!(host::machine::Machine::state, (&host::machine::Machine) -> &[u8]);
    call!(host::machine::Machine::restored, (&host::machine::Machine, u64, &[u8]) -> host::machine::Machine);
    call!(host::machine::Machine::answer, (&host::machine::Machine, host::machine::Asked) -> Option<host::machine::Said>);
    call!(host::machine::Machine::executed, (&host::machine::Machine) -> u64);
    call!(host::machine::Machine::read, (&host::machine::Machine, &[u8]) -> Option<sim::Answer>);
    call!(host::machine::Machine::execute, (&mut host::machine::Machine, u64, &[u8]) -> _);
    exhaustive!(host::machine::Said { Answer { 0: sim::Answer }, Over });
    call!(host::machine::asked, (&[u8]) -> host::machine::Asked);
    call!(host::machine::command, (&sim::Request) -> Vec<u8>);
    call!(host::machine::tell::<S>, (&mut sim::Env<S>, u64, host::machine::Asked, host::machine::Said) -> ());
    call!(host::node, (sim::ReplicaId, u8) -> u64);
    call!(host::not_applicable, (host::Offers, &sim::Case) -> Option<&str>);
    call!(host::replica, (u64) -> (sim::ReplicaId, u8));
    call!(host::shows, (sim::Mark) -> Option<sim::Mark>);
    call!(host::state_hash, (&[u8]) -> sim::EntryHash);
    exhaustive!(kimberlite::KimberliteParts { });
    call!(kimberlite::parts_world, () -> Box<_>);
    call!(kimberlite::world, () -> Box<_>);
    exhaustive!(malachite_system::consensus::Input { Message { 0: malachite_system::message::Message }, Judged { 0: malachite_system::consensus::Judged }, Built
        { 0: u64, 1: u32, 2: std::sync::Arc<host::chain::Block> }, Timeout { 0: malachite_system::consensus::Wait, 1: u32 } });
    literal!(malachite_system::consensus::Judged { height: u64, round: u32, valid_round: Option<u32>, proposer: u8, block: std::sync::Arc<host::chain::Block>,
        is_valid: bool, is_synced: bool });
    exhaustive!(malachite_system::consensus::Output { Log { 0: malachite_system::consensus::Input }, Flush, Publish { 0: malachite_system::message::Message },
        Observe { 0: sim::Observation }, Schedule { 0: malachite_system::consensus::Wait, 1: u32 }, Cancel { 0: Option<(malachite_system::consensus::Wait, u32)>
        }, Round { 0: u32 }, Build { 0: u32 }, Restream { 0: u32, 1: Option<u32>, 2: u8, 3: u64 }, Feed { 0: malachite_system::consensus::Input }, Decide { 0:
        malachite_system::message::Decision }, Next });
    constant!(malachite_system::consensus::QUEUED_MAX: usize);
    literal!(malachite_system::consensus::Setup { id: sim::ReplicaId, keys: malachite_system::message::Keys, has_parts: bool, parallel_requests: u64, bugs:
        sim::BugSet });
    call!(malachite_system::consensus::Setup::told, (&malachite_system::consensus::Setup, sim::Weights) -> sim::Weights);
    call!(malachite_system::consensus::Setup::accepts, (&malachite_system::consensus::Setup, &host::chain::Block, u64) -> bool);
    exhaustive!(malachite_system::consensus::Wait { Propose, Prevote, Precommit, Rebroadcast });
    call!(malachite_system::consensus::proposer, (sim::Weights, u64, u32) -> sim::ReplicaId);
    call!(malachite_system::earlier_world, () -> Box<_>);
    literal!(malachite_system::message::Ballot { height: u64, round: u32, value: Option<u64>, signature: malachite_system::message::Signature });
    literal!(malachite_system::message::Certificate { height: u64, round: u32, value: u64, signatures: Vec<malachite_system::message::Signature> });
    literal!(malachite_system::message::Decision { block: std::sync::Arc<host::chain::Block>, certificate: malachite_system::message::Certificate });
    exhaustive!(malachite_system::message::Message { Proposal { 0: malachite_system::message::Proposal }, Block { 0: malachite_system::message::Proposal },
        Prevote { 0: malachite_system::message::Ballot }, Precommit { 0: malachite_system::message::Ballot }, PrevoteCertificate { 0:
        malachite_system::message::Certificate }, RoundCertificate { 0: malachite_system::message::RoundCertificate }, Status { height: u64 }, DecisionRequest {
        height: u64 }, Decision { 0: malachite_system::message::Decision }, Command { 0: host::chain::Command } });
    call!(malachite_system::message::Message::sign_as, (&mut malachite_system::message::Message, &sim::Liar) -> ());
    call!(malachite_system::message::Message::kind, (&malachite_system::message::Message) -> sim::MessageKind);
    call!(malachite_system::message::Message::size, (&malachite_system::message::Message) -> u64);
    literal!(malachite_system::message::Proposal { height: u64, round: u32, valid_round: Option<u32>, block: std::sync::Arc<host::chain::Block>, signature:
        malachite_system::message::Signature });
    call!(malachite_system::message::Proposal::of_block, (&malachite_system::message::Proposal) -> malachite_system::message::Statement);
    literal!(malachite_system::message::RoundCertificate { height: u64, round: u32, skips: bool, votes: Vec<malachite_system::message::RoundVote> });
    literal!(malachite_system::message::RoundVote { is_precommit: bool, value: Option<u64>, signature: malachite_system::message::Signature });
    literal!(malachite_system::message::Signature { signer: u8, mac: u64 });
    fields!(malachite_system::message::Statement { 0: sim::Vote });
    call!(malachite_system::message::Statement::vote, (u64, u32, sim::Stage, Option<u64>) -> malachite_system::message::Statement);
    call!(malachite_system::message::Statement::proposal, (u64, u32, Option<u32>, u64) -> malachite_system::message::Statement);
    call!(malachite_system::message::Statement::mac, (malachite_system::message::Statement, &[u8; 32]) -> u64);
    call!(malachite_system::message::Statement::is_signed, (malachite_system::message::Statement, &malachite_system::message::Keys,
        malachite_system::message::Signature) -> bool);
    call!(malachite_system::world, () -> Box<_>);
    call!(noraft_system::world, () -> Box<_>);
    exhaustive!(omnipaxos_system::adapter::Compaction { Never, Trim, Snapshot, SnapshotEverywhere });
    call!(omnipaxos_system::library::outgoing, (&mut omnipaxos_system::library::Library) -> Vec<_>);
    literal!(omnipaxos_system::storage::Command { proposal: u32, bytes: std::rc::Rc<[u8]> });
    exhaustive!(omnipaxos_system::storage::Op { Promise { 0: _ }, Accepted { 0: _ }, Decided { 0: u64 }, Append { 0: Vec<omnipaxos_system::storage::Command> },
        Replace { 0: u64, 1: Vec<omnipaxos_system::storage::Command> }, Trim { 0: u64 }, Compacted { 0: u64 }, Snapshot });
    literal!(omnipaxos_system::storage::Shared { 0: std::rc::Rc<std::cell::RefCell<omnipaxos_system::storage::Store>> });
    call!(omnipaxos_system::storage::Shared::write, (&omnipaxos_system::storage::Shared, Vec<omnipaxos_system::storage::Op>) -> ());
    literal!(omnipaxos_system::storage::Store { promise: Option<_>, accepted: Option<_>, decided: u64, log: Vec<omnipaxos_system::storage::Command>, trimmed:
        u64, compacted: u64, snapshots: bool, written: Vec<Vec<omnipaxos_system::storage::Op>>, has_objected: bool });
    call!(omnipaxos_system::storage::Store::apply, (&mut omnipaxos_system::storage::Store, &omnipaxos_system::storage::Op) -> ());
    call!(omnipaxos_system::storage::Store::entries, (&omnipaxos_system::storage::Store, u64, u64) -> Vec<omnipaxos_system::storage::Command>);
    call!(omnipaxos_system::storage::decode, (&[u8]) -> Vec<omnipaxos_system::storage::Op>);
    call!(omnipaxos_system::storage::encode, (&[omnipaxos_system::storage::Op]) -> Vec<u8>);
    literal!(omnipaxos_system::store::Command { proposal: u32, bytes: std::rc::Rc<[u8]> });
    exhaustive!(omnipaxos_system::store::Op { Promise { 0: _ }, Accepted { 0: _ }, Decided { 0: u64 }, Append { 0: Vec<omnipaxos_system::store::Command> },
        Replace { 0: u64, 1: Vec<omnipaxos_system::store::Command> } });
    literal!(omnipaxos_system::store::Shared { 0: std::rc::Rc<std::cell::RefCell<omnipaxos_system::store::Store>> });
    call!(omnipaxos_system::store::Shared::write, (&omnipaxos_system::store::Shared, Vec<omnipaxos_system::store::Op>) -> ());
    literal!(omnipaxos_system::store::Store { promise: Option<_>, accepted: Option<_>, decided: u64, log: Vec<omnipaxos_system::store::Command>, written:
        Vec<Vec<omnipaxos_system::store::Op>> });
    call!(omnipaxos_system::store::Store::apply, (&mut omnipaxos_system::store::Store, &omnipaxos_system::store::Op) -> ());
    call!(omnipaxos_system::store::Store::entries, (&omnipaxos_system::store::Store, u64, u64) -> Vec<omnipaxos_system::store::Command>);
    call!(omnipaxos_system::store::decode, (&[u8]) -> Vec<omnipaxos_system::store::Op>);
    call!(omnipaxos_system::store::encode, (&[omnipaxos_system::store::Op]) -> Vec<u8>);
    call!(omnipaxos_system::strict_world, () -> Box<_>);
    constant!(omnipaxos_system::version::DERIVED_LIES: Option<sim::DerivedLies<omnipaxos_system::adapter::Packet>>);
    literal!(omnipaxos_system::version::History { 0: Vec<omnipaxos_system::storage::Command> });
    constant!(omnipaxos_system::version::PIDS: [u64; 8]);
    call!(omnipaxos_system::version::compact, (&mut omnipaxos_system::version::Library, omnipaxos_system::adapter::Compaction) -> ());
    call!(omnipaxos_system::version::decided, (&omnipaxos_system::version::Library, u64) -> Vec<_>);
    call!(omnipaxos_system::version::outgoing, (&mut omnipaxos_system::version::Library) -> Vec<_>);
    call!(omnipaxos_system::version::read, (&omnipaxos_system::version::Library, u64) -> Option<_>);
    call!(omnipaxos_system::version::settings, (sim::Options) -> _);
    call!(omnipaxos_system::version::suffix, (&_) -> &[omnipaxos_system::storage::Command]);
    call!(omnipaxos_system::version::use_snapshots, (bool) -> ());
    call!(omnipaxos_system::world, () -> Box<_>);
    constant!(openraft_system::EXEMPT: &[(&str, &str)]);
    exhaustive!(openraft_system::network::Message { Append { 0: std::sync::Arc<_> }, Appended { 0: std::sync::Arc<_> }, Vote { 0: _ }, Voted { 0: _ }, Snapshot
        { 0: std::sync::Arc<_> }, Received { 0: std::result::Result<_, _> }, Elect });
    call!(openraft_system::network::Message::kind, (&openraft_system::network::Message) -> sim::MessageKind);
    call!(openraft_system::network::Message::size, (&openraft_system::network::Message) -> u64);
    literal!(openraft_system::network::Network { 0: async_host::Port<openraft_system::network::Message> });
    constant!(openraft_system::runtime::IS_TOKIO: bool);
    literal!(openraft_system::runtime::Random { });
    literal!(openraft_system::runtime::Runtime { });
    literal!(openraft_system::runtime::Types { });
    call!(openraft_system::world, () -> Box<_>);
    exhaustive!(primary_backup::Message { Append { op: u64, entry: _, commit: u64 }, Durable { op: u64 }, Heartbeat { commit: u64 } });
    call!(primary_backup::world, () -> Box<_>);
    constant!(properties::PRINT_VARIABLE: &str);
    call!(properties::is_simulated, () -> bool);
    literal!(properties::simulation::Report { property: &sim::Property, value: i64, details: String });
    call!(properties::simulation::Report::is_broken, (&properties::simulation::Report) -> bool);
    call!(properties::simulation::declared, () -> _);
    call!(properties::simulation::end, () -> bool);
    call!(properties::simulation::listen, () -> ());
    call!(properties::simulation::take, (&mut Vec<properties::simulation::Report>) -> ());
    call!(properties::simulation::take_suspicion, () -> Option<&str>);
    call!(properties::suspect, (&str) -> ());
    constant!(raft_system::EXEMPT: &[(&str, &str)]);
    literal!(raft_system::FromAlpha { });
    fields!(raft_system::membership::Membership { members: raft_system::node::Members });
    call!(raft_system::membership::Membership::new, (raft_system::node::Members, u64) -> raft_system::membership::Membership);
    call!(raft_system::membership::Membership::epoch, (&raft_system::membership::Membership, u64) -> u64);
    exhaustive!(raft_system::node::Change { Learner, Voter, Removed });
    literal!(raft_system::node::Entry { index: u64, term: u64, data: Vec<u8>, change: bool });
    literal!(raft_system::node::HardState { term: u64, vote: u64, commit: u64 });
    literal!(raft_system::node::Members { voters: host::NodeSet, learners: host::NodeSet, outgoing: host::NodeSet, learners_next: host::NodeSet, auto_leave:
        bool });
    call!(raft_system::node::Members::voters, (&raft_system::node::Members) -> (sim::ReplicaSet, sim::ReplicaSet));
    literal!(raft_system::node::Outgoing { to: u64, term: u64, acknowledges: Option<u64>, message: u8 });
    literal!(raft_system::node::Ready { snapshot: Option<raft_system::node::Snapshot>, messages: Vec<raft_system::node::Outgoing<u8>>, entries:
        Vec<raft_system::node::Entry>, hard_state: Option<raft_system::node::HardState>, must_sync: bool, committed: Vec<raft_system::node::Entry>, reads:
        Vec<(u64, Vec<u8>)>, persisted_messages: Vec<raft_system::node::Outgoing<u8>>, persisted_committed: Vec<raft_system::node::Entry> });
    literal!(raft_system::node::Role { term: u64, leads: bool, leader: u64 });
    literal!(raft_system::node::Settings { id: u64, nodes: u64, election_tick: usize, heartbeat_tick: usize, preferred: bool, pre_vote: bool, check_quorum:
        bool, inflight_max: usize, message_bytes_max: u64, batching: bool, lease_reads: bool, sends_outdated: bool });
    literal!(raft_system::node::Snapshot { index: u64, term: u64, members: raft_system::node::Members, data: Vec<u8> });
    exhaustive!(raft_system::node::Storing { InOneWrite, InTwoWrites, Meanwhile });
    literal!(raft_system::record::Record { snapshot: Option<raft_system::node::Snapshot>, hard_state: Option<raft_system::node::HardState>, entries:
        Vec<raft_system::node::Entry> });
    call!(raft_system::record::decode, (&[u8]) -> raft_system::record::Record);
    call!(raft_system::record::encode, (Option<&raft_system::node::Snapshot>, Option<raft_system::node::HardState>, &[raft_system::node::Entry]) -> Vec<u8>);
    fields!(raft_system::store::Store { hard_state: _, sends_outdated: bool, is_slow: bool });
    call!(raft_system::store::Store::new, (_) -> raft_system::store::Store);
    call!(raft_system::store::Store::install, (&mut raft_system::store::Store, _) -> ());
    call!(raft_system::store::Store::append, (&mut raft_system::store::Store, &[_]) -> ());
    call!(raft_system::store::Store::takes_outdated, (&raft_system::store::Store) -> bool);
    call!(raft_system::store::Store::fetched, (&raft_system::store::Store) -> Vec<_>);
    call!(raft_system::store::Store::changed, (&mut raft_system::store::Store, u64, _) -> ());
    call!(raft_system::store::Store::compact, (&mut raft_system::store::Store, u64, Vec<u8>, u64) -> (&_, &[_]));
    exhaustive!(raft_system::tuning::Habit { None, Pings, Reports, Fetches, Groups, Adjusts });
    constant!(raft_system::tuning::LAG_ENDS: u64);
    literal!(raft_system::tuning::Tuning { skip_bcast_commit: bool, max_uncommitted_size: u64, max_committed_size_per_ready: u64, apply_lag: u64,
        narrow_timeouts: bool, gathers: bool, habit: raft_system::tuning::Habit });
    call!(raft_system::tuning::Tuning::of, (sim::Options) -> raft_system::tuning::Tuning);
    call!(raft_system::tuning::Tuning::lags, (raft_system::tuning::Tuning) -> bool);
    call!(raft_system::tuning::Tuning::timeouts, (raft_system::tuning::Tuning, usize) -> std::ops::Range<usize>);
    call!(raft_system::tuning::Tuning::report, (raft_system::tuning::Tuning) -> [sim::Observation; 2]);
    call!(raft_system::worlds::alpha, () -> Box<_>);
    call!(raft_system::worlds::async_writes, () -> Box<_>);
    call!(raft_system::worlds::options, () -> Box<_>);
    call!(raft_system::worlds::raft, () -> Box<_>);
    call!(raft_system::worlds::two_writes, () -> Box<_>);
    call!(raft_system::worlds::upgrade, () -> Box<_>);
    call!(raftbare_system::world, () -> Box<_>);
    constant!(scenarios::FAILOVER: sim::Time);
    literal!(scenarios::Layout { nodes: Option<u8>, has_driver: bool, lacks: Vec<(vopr::Fault, &str)>, only_kills: Option<&str>, operations: Vec<vopr::Fault>
        });
    call!(scenarios::Layout::lacks, (&scenarios::Layout, vopr::Fault) -> Option<&str>);
    call!(scenarios::Scenario::in_layout, (scenarios::Scenario, &scenarios::Layout) -> scenarios::Scenario);
    call!(scenarios::Scenario::has_layout, (&scenarios::Scenario) -> bool);
    call!(scenarios::Scenario::neutral, () -> _);
    call!(scenarios::Scenario::is_neutral, (&str) -> bool);
    call!(scenarios::Scenario::classics, (&mut scenarios::Draw) -> Vec<(&str, u32)>);
    literal!(scenarios::described::Inspection { files: Option<std::rc::Rc<std::cell::RefCell<scenarios::described::NodeFiles>>>, process: Option<_> });
    literal!(scenarios::described::NodeFiles { copies: Vec<(std::path::PathBuf, Vec<u8>, u64)>, bytes: usize, left_out: usize, read:
        std::collections::BTreeSet<std::path::PathBuf> });
    literal!(scenarios::described::NodeProcess { node: sim::ReplicaId, name: String, id: i32, objects: Vec<(String, u64)> });
    call!(scenarios::read_time, (&str) -> Option<u64>);
    call!(sim::Env::<S>::wake_all, (&mut sim::Env::<S>) -> ());
    call!(sim::Env::<S>::signal, (&mut sim::Env::<S>, sim::coverage::Signal, u64) -> ());
    call!(sim::Env::<S>::digest, (&mut sim::Env::<S>, u64) -> ());
    call!(sim::Env::<S>::violate, (&mut sim::Env::<S>, (&str, &str), String, String) -> ());
    call!(sim::Env::<S>::cut_off, (&mut sim::Env::<S>, String) -> ());
    call!(sim::Env::<S>::run_away, (&mut sim::Env::<S>) -> ());
    call!(sim::Env::<S>::wrote, (&mut sim::Env::<S>) -> ());
    call!(sim::Env::<S>::fail, (&mut sim::Env::<S>, &sim::Request) -> ());
    call!(sim::Env::<S>::unknown, (&mut sim::Env::<S>, &sim::Request) -> ());
    call!(sim::Env::<S>::respond, (&mut sim::Env::<S>, &sim::Request, &_) -> ());
    call!(sim::Env::<S>::reply_with, (&mut sim::Env::<S>, sim::Reply, _) -> ());
    variants!(sim::Feature { Log, Commits, Acknowledgements, Elections, MessageKinds, Rejections, Disk, DamagedDisks, Snapshots, Membership, JointConsensus,
        Reads, Transfer, NewDisks, StepsDown, Forwarding, Repair, FlexibleQuorums, Sessions, Clocks, Scrubber, Liars, Founder, AsyncWrites, Hermetic,
        SettledLogs, KeepsUp, Deduplication, BoundedLog, Timeouts, LastNormalView, RaftRules, PaxosRules, PartialPartitions, Options, FollowerReads, Leases,
        Priorities, SureTransfers, LoyalVoters, Files, Bft, Weights, TendermintRules });
    fields!(sim::Finish { at: sim::Time, cluster_view: &sim::shadow::Shadow });
    call!(sim::Request::json, (&sim::Request) -> &[u8]);
    call!(sim::World::<S>::of_deployment, (std::rc::Rc<_>) -> sim::World::<S>);
    variants!(sim::coverage::Signal { Code, LogLine, Election, File });
    call!(sim::drive::Drive::wrote, (&mut sim::drive::Drive, bool) -> ());
    fields!(sim::history::Arrow { from: usize, to: usize, label: String });
    fields!(sim::history::Call::<u8, u8> { client: u32, process: u32, node: Option<sim::ReplicaId>, operation: u8, end: sim::history::End<u8>, invoked:
        sim::history::Moment, ended: Option<sim::history::Moment>, is_final: bool });
    call!(sim::history::Call::<u8, u8>::output, (&sim::history::Call::<u8, u8>) -> Option<&u8>);
    call!(sim::history::Call::<u8, u8>::has_failed, (&sim::history::Call::<u8, u8>) -> bool);
    call!(sim::history::Call::<u8, u8>::succeeded_at, (&sim::history::Call::<u8, u8>) -> Option<u64>);
    call!(sim::history::Call::<u8, u8>::precedes, (&sim::history::Call::<u8, u8>, &sim::history::Call::<u8, u8>) -> bool);
    call!(sim::history::Call::<u8, u8>::is_invisible_to, (&sim::history::Call::<u8, u8>, &sim::history::Call::<u8, u8>) -> bool);
    call!(sim::history::Clients::none, () -> sim::history::Clients);
    call!(sim::history::Clients::without_answer, (sim::history::Clients, sim::history::NoAnswer) -> sim::history::Clients);
    call!(sim::history::Clients::calm, (sim::history::Clients, sim::Time) -> sim::history::Clients);
    call!(sim::history::Clients::at, (sim::history::Clients, sim::ReplicaSet) -> sim::history::Clients);
    call!(sim::history::Clients::seeking_the_leader, (sim::history::Clients) -> sim::history::Clients);
    call!(sim::history::Clients::give_up, (&sim::history::Clients) -> bool);
    call!(sim::history::Clients::need_each_node, (&sim::history::Clients) -> bool);
    call!(sim::history::Clients::invariant, (&sim::history::Clients) -> Option<&str>);
    call!(sim::history::Clients::state_machine, (&sim::history::Clients) -> Option<sim::history::StateMachine>);
    call!(sim::history::Clients::final_reads, (&sim::history::Clients) -> Vec<_>);
    call!(sim::history::Clients::sample, (&sim::history::Clients, u32) -> Vec<_>);
    fields!(sim::history::Described { index: usize, client: u32, process: u32, node: Option<u8>, invoked: sim::history::Moment, ended:
        Option<sim::history::Moment>, outcome: &str, is_final: bool, words: String, asked: String, request: _, output: _, key: u64, jepsen: (&str, _, _),
        fails_in_jepsen: bool });
    variants!(sim::history::End { Ok { 0: u8 }, Fail, Unknown });
    call!(sim::history::Footprint::of, (&str, u64) -> sim::history::Footprint);
    call!(sim::history::Footprint::writing, (sim::history::Footprint, u64) -> sim::history::Footprint);
    call!(sim::history::Footprint::reading, (sim::history::Footprint, Option<u64>) -> sim::history::Footprint);
    call!(sim::history::History::<u8, u8>::invoke, (&mut sim::history::History::<u8, u8>, u32, u8) -> usize);
    call!(sim::history::History::<u8, u8>::end, (&mut sim::history::History::<u8, u8>, usize, sim::history::End<u8>) -> ());
    call!(sim::history::History::<u8, u8>::make_final, (&mut sim::history::History::<u8, u8>, usize) -> ());
    call!(sim::history::History::<u8, u8>::succeeded, (&sim::history::History::<u8, u8>) -> _);
    fields!(sim::history::Moment { order: u64, at: sim::Time, event: u64 });
    call!(sim::history::Moment::new, (u64, sim::Time, u64) -> sim::history::Moment);
    variants!(sim::history::NoAnswer { GiveUp, RepeatToOne, RepeatToAll });
    call!(sim::history::StateMachine::execute, (&mut sim::history::StateMachine, &[u8]) -> Option<_>);
    fields!(sim::history::Transcript { calls: Vec<sim::history::Described>, total: usize, witness: Option<sim::history::Witness>, calm: Option<(sim::Time,
        sim::Time)> });
    call!(sim::history::Transcript::call, (&sim::history::Transcript, usize) -> Option<&sim::history::Described>);
    call!(sim::history::Turn::client, (&sim::history::Turn) -> sim::ClientId);
    call!(sim::history::Turn::below, (&mut sim::history::Turn, u64) -> u64);
    call!(sim::history::Turn::per_run, (&sim::history::Turn, &str, u64) -> u64);
    call!(sim::history::Turn::unique, (&mut sim::history::Turn) -> u64);
    variants!(sim::history::Verdict { Valid, Invalid { 0: Box<sim::history::Witness> }, Undecided { 0: String } });
    fields!(sim::history::Witness { rule: &str, expected: String, seen: String, calls: Vec<usize>, reasons: Vec<String>, arrows: Vec<sim::history::Arrow>,
        notes: Vec<(sim::Time, String)> });
    call!(sim::history::Witness::is_cycle, (&sim::history::Witness) -> bool);
    fields!(sim::history::import::Entry { kind: sim::history::import::Kind, process: u32, function: String, value: _, key: Option<_>, is_final: bool, place:
        (sim::Time, u64) });
    call!(sim::history::import::Entry::new, (sim::history::import::Kind, u32, String, _) -> sim::history::import::Entry);
    variants!(sim::history::import::Kind { Invoke, Ok, Fail, Info });
    constant!(sim::invariants::diagnosis::NAME: &str);
    call!(sim::invariants::diagnosis::split, (&str) -> (&str, Option<&str>));
    constant!(sim::invariants::ignored::BRIEF: &str);
    constant!(sim::invariants::ignored::ONLY: &str);
    call!(sim::invariants::no_panic::rule_of_ending, (&str) -> &str);
    call!(sim::invariants::property::violation, (sim::Time, u64, sim::ReplicaId, &properties::simulation::Report) -> sim::Violation);
    fields!(sim::observers::cut_off::CutOff { kind: sim::observers::cut_off::CutOffKind, details: String });
    variants!(sim::observers::cut_off::CutOffKind { NotSimulated, LiarPanicked, ImpossibleLie, IgnoredPanic, IgnoredRunaway, Undecided, Unchecked, Unfinished
        });
    call!(sim::observers::cut_off::CutOffKind::name, (sim::observers::cut_off::CutOffKind) -> &str);
    call!(sim::observers::cut_off::CutOffKind::words, (sim::observers::cut_off::CutOffKind) -> &str);
    call!(sim::observers::cut_off::CutOffKind::fails, (sim::observers::cut_off::CutOffKind) -> bool);
    call!(sim::protocol::property::Properties::take_in, (&mut sim::protocol::property::Properties, &properties::simulation::Report) ->
        Option<sim::Observation>);
    call!(sim::trace::Trace::reached_its_situation, (&sim::trace::Trace) -> bool);
    call!(sim::trace::Trace::cut_off, (&sim::trace::Trace) -> Option<&sim::observers::cut_off::CutOff>);
    call!(sim::trace::Trace::transcript, (&sim::trace::Trace) -> Option<&sim::history::Transcript>);
    call!(sim::trace::Trace::own_with_data, (&sim::trace::Trace) -> u64);
    constant!(sim::workload::CALL: sim::Code);
    call!(sim::workloads::Counter::eventual, () -> sim::workloads::Counter);
    call!(sim::workloads::Counter::strong, () -> sim::workloads::Counter);
    call!(sim::workloads::Counter::with_decrements, (sim::workloads::Counter) -> sim::workloads::Counter);
    literal!(sim::workloads::Echo { });
    constant!(sim::workloads::INVARIANTS: [(&str, &str); 7]);
    variants!(sim::workloads::Isolation { ReadUncommitted, ReadCommitted, SnapshotIsolation, StrongSessionSnapshotIsolation, StrongSnapshotIsolation,
        Serializable, StrongSessionSerializable, StrictSerializable });
    call!(sim::workloads::Log::new, () -> sim::workloads::Log);
    call!(sim::workloads::Log::kafka, () -> sim::workloads::Log);
    call!(sim::workloads::Named::name, (&sim::workloads::Named) -> &str);
    call!(sim::workloads::Named::level, (&sim::workloads::Named) -> Option<&str>);
    call!(sim::workloads::Named::clients, (&sim::workloads::Named) -> sim::history::Clients);
    call!(sim::workloads::Named::import, (&sim::workloads::Named) -> Box<_>);
    call!(sim::workloads::Named::invariant, (&sim::workloads::Named) -> &str);
    call!(sim::workloads::Register::linearizable, () -> sim::workloads::Register);
    call!(sim::workloads::Register::sequential, () -> sim::workloads::Register);
    call!(sim::workloads::Register::without_cas, (sim::workloads::Register) -> sim::workloads::Register);
    call!(sim::workloads::Register::using, (sim::workloads::Register, [bool; 3]) -> sim::workloads::Register);
    call!(sim::workloads::Set::eventual, () -> sim::workloads::Set);
    call!(sim::workloads::Set::strong, () -> sim::workloads::Set);
    call!(sim::workloads::Transactions::list_append, (sim::workloads::Isolation) -> sim::workloads::Transactions);
    call!(sim::workloads::Transactions::rw_register, (sim::workloads::Isolation) -> sim::workloads::Transactions);
    literal!(sim::workloads::UniqueIds { });
    variants!(sim::workloads::counter::Operation { Add { delta: i64 }, Read });
    variants!(sim::workloads::counter::Output { AddOk, ReadOk { value: i64 } });
    variants!(sim::workloads::echo::Operation { Echo { echo: _ } });
    variants!(sim::workloads::ids::Operation { Generate });
    variants!(sim::workloads::log::Operation { Send { key: String, msg: u64 }, Poll { offsets: sim::workloads::log::Offsets }, CommitOffsets { offsets:
        sim::workloads::log::Offsets }, ListCommittedOffsets { keys: Vec<String> } });
    variants!(sim::workloads::log::Output { SendOk { offset: u64 }, PollOk { msgs: sim::workloads::log::Messages }, CommitOffsetsOk, ListCommittedOffsetsOk {
        offsets: sim::workloads::log::Offsets } });
    call!(sim::workloads::named, (&str, Option<&str>) -> std::result::Result<sim::workloads::Named, String>);
    call!(sim::workloads::names, () -> _);
    variants!(sim::workloads::register::Operation { Read { key: u64 }, Write { key: u64, value: u64 }, Cas { key: u64, from: u64, to: u64 } });
    call!(sim::workloads::register::Operation::key, (&sim::workloads::register::Operation) -> u64);
    variants!(sim::workloads::register::Output { ReadOk { value: Option<u64> }, WriteOk, CasOk, CasMismatch });
    variants!(sim::workloads::set::Operation { Add { element: u64 }, Read });
    variants!(sim::workloads::set::Output { AddOk, ReadOk { value: Vec<u64> } });
    call!(sim::workloads::transactions::State::execute, (&mut sim::workloads::transactions::State, &sim::workloads::transactions::Step) ->
        sim::workloads::transactions::Step);
    variants!(sim::workloads::transactions::Step { Read { 0: u64, 1: Option<u64> }, ReadList { 0: u64, 1: Vec<u64> }, Append { 0: u64, 1: u64 }, Write { 0: u64,
        1: u64 } });
    call!(sim::workloads::transactions::Step::key, (&sim::workloads::transactions::Step) -> u64);
    call!(sim::workloads::transactions::Step::written, (&sim::workloads::transactions::Step) -> Option<u64>);
    literal!(sim::workloads::transactions::Transaction { steps: Vec<sim::workloads::transactions::Step> });
    constant!(sim::world::calls::MISFIT: &str);
    variants!(sim::world::deployment::Period { Faults, Healed, Final });
    variants!(sim::world::deployment::Visit { Pause, End });
    constant!(sim::world::deployment::WAKE: sim::TimerId);
    constant!(textbook_raft::bugs::BUGS: &[sim::Bug]);
    literal!(textbook_raft::bugs::Histories { 0: sim::BugSet });
    call!(textbook_raft::bugs::Histories::on, (textbook_raft::bugs::Histories, textbook_raft::bugs::History) -> bool);
    exhaustive!(textbook_raft::bugs::History { CommitsEarlierTerms, RejectionCounts, OldAppendTruncates, RetiresBeforeCommit, MembersWhenCommitted,
        VoteOutlivesTerm, SnapshotWithoutMembers, LogDatedByLeader, OldSnapshotInstalled, ReadsBeforeCommit, AnyRoundCounts, LateVoteCounts, VoteSentEarly,
        AppendAcknowledgedEarly, ChangesBeforeCommit, ChangesOverlap, TruncatedMembersStay, RemovedLeaderCountsItself, LeaderCountsUnsaved, CommitPastChecked,
        HeartbeatVouchesForLog, LateAcknowledgementCounts, EarlierTermsUnanswered, RefusalWithoutTerm, SnapshotWithoutTerm, DeposedLeaderTruncates,
        RestartForgetsChanges, LongestLogWins, PreVoteInOwnTerm, SnapshotKeepsLaterMembers, NoSnapshotWithoutEntries, SnapshotOfUncommittedMembers,
        LeavingLeaderForgets, FollowerKeepsRequests });
    exhaustive!(textbook_raft::log::Content { Nothing, Command { 0: std::rc::Rc<[u8]> }, Members { 0: sim::ReplicaSet } });
    literal!(textbook_raft::log::Entry { term: u64, content: textbook_raft::log::Content });
    fields!(textbook_raft::log::Log { snapshot: textbook_raft::log::Snapshot });
    call!(textbook_raft::log::Log::new, (textbook_raft::log::Snapshot) -> textbook_raft::log::Log);
    call!(textbook_raft::log::Log::last, (&textbook_raft::log::Log) -> u64);
    call!(textbook_raft::log::Log::last_term, (&textbook_raft::log::Log) -> u64);
    call!(textbook_raft::log::Log::entry, (&textbook_raft::log::Log, u64) -> Option<&textbook_raft::log::Entry>);
    call!(textbook_raft::log::Log::term, (&textbook_raft::log::Log, u64) -> Option<u64>);
    call!(textbook_raft::log::Log::hash, (&textbook_raft::log::Log, u64) -> sim::EntryHash);
    call!(textbook_raft::log::Log::from, (&textbook_raft::log::Log, u64, usize) -> std::rc::Rc<[textbook_raft::log::Entry]>);
    call!(textbook_raft::log::Log::push, (&mut textbook_raft::log::Log, textbook_raft::log::Entry) -> sim::EntryHash);
    call!(textbook_raft::log::Log::truncate, (&mut textbook_raft::log::Log, u64) -> ());
    call!(textbook_raft::log::Log::compact, (&mut textbook_raft::log::Log, textbook_raft::log::Snapshot) -> ());
    call!(textbook_raft::log::Log::members_at, (&textbook_raft::log::Log, u64) -> (sim::ReplicaSet, u64, u64));
    literal!(textbook_raft::log::Snapshot { index: u64, term: u64, hash: sim::EntryHash, members: sim::ReplicaSet, epoch: u64, state: std::rc::Rc<[u8]> });
    exhaustive!(textbook_raft::message::Body { RequestVote { pre: bool, last: (u64, u64) }, Vote { pre: bool, granted: bool }, Append { previous: (u64, u64),
        entries: std::rc::Rc<[textbook_raft::log::Entry]>, commit: u64, round: u64 }, Appended { index: u64, rejected: bool, round: u64 }, Propose { 0:
        std::rc::Rc<[u8]> }, Install { 0: textbook_raft::log::Snapshot } });
    literal!(textbook_raft::message::Message { from: sim::ReplicaId, term: u64, body: textbook_raft::message::Body });
    fields!(textbook_raft::raft::Raft { id: sim::ReplicaId, term: u64, vote: Option<sim::ReplicaId>, log: textbook_raft::log::Log, commit: u64, role:
        textbook_raft::raft::Role, leader: Option<sim::ReplicaId>, unsaved: textbook_raft::raft::Unsaved, outbox: Vec<(sim::ReplicaId,
        textbook_raft::message::Message)>, seen: Vec<sim::Observation>, confirmed: Vec<(u64, Vec<u8>)>, timeout: u32, settings: textbook_raft::raft::Settings,
        wanted: Option<sim::ReplicaSet> });
    call!(textbook_raft::raft::Raft::new, (sim::ReplicaId, textbook_raft::raft::Settings, u64, Option<sim::ReplicaId>, textbook_raft::log::Log) ->
        textbook_raft::raft::Raft);
    call!(textbook_raft::raft::Raft::members, (&textbook_raft::raft::Raft) -> sim::ReplicaSet);
    call!(textbook_raft::raft::Raft::tick, (&mut textbook_raft::raft::Raft) -> ());
    call!(textbook_raft::raft::Raft::step, (&mut textbook_raft::raft::Raft, &textbook_raft::message::Message) -> ());
    call!(textbook_raft::raft::Raft::propose, (&mut textbook_raft::raft::Raft, textbook_raft::log::Content) -> ());
    call!(textbook_raft::raft::Raft::forward, (&mut textbook_raft::raft::Raft, sim::ReplicaId, std::rc::Rc<[u8]>) -> ());
    call!(textbook_raft::raft::Raft::saved, (&mut textbook_raft::raft::Raft) -> ());
    call!(textbook_raft::raft::Raft::read, (&mut textbook_raft::raft::Raft, Vec<u8>) -> ());
    exhaustive!(textbook_raft::raft::Role { Follower, PreCandidate, Candidate, Leader });
    literal!(textbook_raft::raft::Settings { election: u32, heartbeat: u32, pre_vote: bool, entries_max: usize, bugs: textbook_raft::bugs::Histories });
    literal!(textbook_raft::raft::Unsaved { vote: bool, entries: Option<u64>, snapshot: bool });
    call!(textbook_raft::world, () -> Box<_>);
    call!(vopr::SystemEntry::description, (&vopr::SystemEntry) -> Option<&_>);
    call!(vopr::SystemEntry::is_described, (&vopr::SystemEntry) -> bool);
    call!(vopr::SystemEntry::try_out, (&vopr::SystemEntry) -> std::result::Result<(), vopr::Error>);
    call!(vopr::SystemEntry::without_data, (&vopr::SystemEntry, engine::systems::WithData) -> Vec<&str>);
    call!(vopr::SystemEntry::workload_invariant, (&vopr::SystemEntry) -> Option<&str>);
    call!(vopr::SystemEntry::fits_its_clients, (&vopr::SystemEntry, &str) -> bool);
    call!(vopr::SystemEntry::local_rules, (&vopr::SystemEntry) -> Vec<String>);
    call!(vopr::SystemEntry::title, (&vopr::SystemEntry) -> String);
    constant!(vopr::exit::CHANGED: u8);
    constant!(vopr::exit::CUT_OFF: u8);
    constant!(vopr::exit::UNDECIDED: u8);
    call!(vopr::kmb::KmbFile::write_passed, (&vopr::kmb::KmbFile, &std::path::Path) -> std::io::Result<std::path::PathBuf>);
    call!(vopr::timeline::model::Span::is_up, (&vopr::timeline::model::Span) -> bool);
    call!(vopr::timeline::page::of_history, (&engine::analysis::picture::Picture) -> String);
    constant!(vsr::bug::BUGS: &[sim::Bug]);
    call!(vsr::bug::Bugs::new, (sim::BugSet) -> vsr::bug::Bugs);
    call!(vsr::bug::Bugs::on, (vsr::bug::Bugs, vsr::bug::PlantedBug) -> bool);
    exhaustive!(vsr::bug::PlantedBug { ViewChangeOverwritesCommitted, StartViewCommitPastLog, DvcInflatedCommit, ViewChangeStaleLog, StartViewRace,
        DvcTailLengthMismatch, DvcIdenticalClaims, CommitQuorumMinusOne, SkippedFsync, PrepareOkBeforeDurable, ViewLedTwice, HeaderBeforeEntry, RepairGivesUp,
        MarzulloEndedIntervalsCount, ClockQuorumMinusOne, ClockToleranceIgnored, TimestampFromRawClock, StaleSamplesKept, TimestampReassignedByNewPrimary,
        UnsynchronizedPrimaryServes, UnsynchronizedPrimaryStays, SamplesOutlivePause, ClientCrash, CachedReplyOfOldSession, ViewChangeLockout, SessionTableRace,
        EvictionMostRecent, EvictionAtArrival, SessionTableOverfull, EvictedSessionServed, SessionsNotRestored, DuplicateExecuted, DuplicateLogged,
        RegistrationDropsMarks, KernelAcceptsInvalidCommand, InvalidMetadata, OversizedStartView, InvalidRepairRange, ChecksumNotChecked, HashChainNotChecked,
        WrongHashAccepted, DamagedEntryTruncated, NackQuorumMinusOne, SuperblockSingleCopy, ScrubberSkipsTail, ScrubTourShort, ScrubOverBudget,
        ScrubChecksumOnly, ScrubFindingIgnored, ScrubRepairFromSelf, RepairWithoutBudget, RepairCreditLeak, EwmaInverted, EwmaNeverExplores, NoAbdication,
        CommitStallIgnored, StallTimerResetByHeartbeat, StartViewChangeWindowEndless, HeartbeatWithoutCommitNumber, VrrStateTransfer, CheckpointBeforeDurable,
        CheckpointNamedBeforeWritten, CheckpointUnverified, SyncTimeoutIgnored, StateAskedAtOnce, LogWrapsOverUncheckpointed, ClientTableNotInCheckpoint,
        TransferForgetsCommit, StartViewFromAnyone, TenantMixedUp, ReadIgnoresPosition, PositionRegression, OldQuorumOnly, NewQuorumOnly,
        ReconfigurationNotJoint, SecondReconfigurationAccepted, RemovedReplicaVotes, RemovedPrimaryLeadsOn, LearnerCountsEarly, ConfigurationNotDurable,
        OldStartViewAccepted, ReplyBeforeCommit, CrashLoopWipesDisk, MessageChecksumUnchecked, CheckpointFallsBack, OverwrittenUnwarned, CommitNeedsAll,
        AgreementExpiresEarly, OldAcknowledgementsCount, RepeatedAcknowledgementsCount, ViewQuorumMinusOne, LeftOnTooFewVotes, VoteBeforeDurable,
        VoteNotWithdrawn, RegistrationLoggedTwice, StartNotDurable, VoteOverstatesNormal, RepairAsksForHeld, RepairAsksTwice, ScrubTourStartsOver,
        SlowSyncTrusted, LargestMessageRefused, WholeLogSent, ScrubReadsAtOnce, CertificateUnchecked, OneVoteCountsTwice, OneLiarExpected, EquivocationIgnored,
        ForkByHash, CheckpointNotScrubbed, ConfigurationNotInCheckpoint, SuperblockChecksumNotChecked, StartViewNotRepeated, MissedChangeIgnored,
        StateOfOneBelieved, LogStartUnproven, LossRecordedForEver, OldStartViewAfterLoss, SignatureNotChecked, PromiseOnOneCopy, ViewGivenNoTime,
        NewDiskTrusted, NewMemberLeadsTwice, OldMembersLeadOn, RestOfLostLogKept, VotesAnsweredForEver, FalseStartKept, StateOfLaterView,
        OlderCheckpointCoversState, LeftBehindForEver, DeposedPrimaryNotTold, StateDurableBeforeView, SkippedRequestKeepsMarks, LongestLogChosen,
        JointNeverLeft, NewDiskWithoutView, ConfigurationInHeaderOnly });
    literal!(vsr::checkpoint::Checkpoint { last: vsr::log::Base, state: sim::EntryHash, bytes: std::rc::Rc<[u8]>, proof:
        Option<std::rc::Rc<vsr::message::StateProof>> });
    call!(vsr::checkpoint::Checkpoint::new, (vsr::log::Base, Vec<u8>, bool) -> vsr::checkpoint::Checkpoint);
    literal!(vsr::checkpoint::Name { last: vsr::log::Base, state: sim::EntryHash, length: u64, place: u64 });
    constant!(vsr::checkpoint::PLACE_BYTES: u64);
    call!(vsr::checkpoint::Pipeline::new, (vsr::bug::Bugs) -> vsr::checkpoint::Pipeline);
    call!(vsr::checkpoint::Pipeline::put, (&mut vsr::checkpoint::Pipeline, vsr::checkpoint::Checkpoint) -> ());
    call!(vsr::checkpoint::Pipeline::newest, (&vsr::checkpoint::Pipeline) -> Option<&vsr::checkpoint::Checkpoint>);
    call!(vsr::checkpoint::Pipeline::found, (&mut vsr::checkpoint::Pipeline, vsr::checkpoint::Checkpoint) -> ());
    call!(vsr::checkpoint::Pipeline::is_idle, (&vsr::checkpoint::Pipeline) -> bool);
    call!(vsr::checkpoint::Pipeline::write, (&mut vsr::checkpoint::Pipeline) -> Option<std::rc::Rc<[u8]>>);
    call!(vsr::checkpoint::Pipeline::name, (&mut vsr::checkpoint::Pipeline, u64, bool) -> Option<vsr::checkpoint::Name>);
    call!(vsr::checkpoint::Pipeline::synced, (&mut vsr::checkpoint::Pipeline, bool) -> Option<vsr::checkpoint::Checkpoint>);
    literal!(vsr::checkpoint::Statement { view: u64, last: vsr::log::Base, state: sim::EntryHash, signature: vsr::signature::Signature });
    call!(vsr::checkpoint::Unproven::put, (&mut vsr::checkpoint::Unproven, sim::ReplicaId, vsr::checkpoint::Statement, Vec<u8>) -> ());
    call!(vsr::checkpoint::Unproven::heard, (&mut vsr::checkpoint::Unproven, sim::ReplicaId, vsr::checkpoint::Statement) -> ());
    call!(vsr::checkpoint::Unproven::said, (&vsr::checkpoint::Unproven, sim::ReplicaId) -> Option<&vsr::checkpoint::Statement>);
    call!(vsr::checkpoint::Unproven::newest, (&vsr::checkpoint::Unproven) -> Option<&vsr::checkpoint::Statement>);
    call!(vsr::checkpoint::Unproven::covered, (&mut vsr::checkpoint::Unproven, u64) -> ());
    call!(vsr::checkpoint::Unproven::proven, (&mut vsr::checkpoint::Unproven, sim::ReplicaId, usize) -> Option<vsr::checkpoint::Checkpoint>);
    exhaustive!(vsr::choice::Choice { Log { 0: vsr::log::Log, 1: u64 }, Missing { 0: u64 } });
    literal!(vsr::choice::Claim { from: sim::ReplicaId, last_normal: u64, commit: u64, log: vsr::log::Tail });
    fields!(vsr::entry::Entry { view: u64, op: u64, parent: sim::EntryHash, hash: sim::EntryHash, signature: vsr::signature::Signature, timestamp: sim::Time,
        request: Option<sim::Request> });
    call!(vsr::entry::Entry::new, (vsr::entry::Place, sim::Time, sim::Request, sim::ReplicaId, &vsr::signature::Keyring) -> vsr::entry::Entry);
    call!(vsr::entry::Entry::forged, (vsr::entry::Place, sim::Time, sim::Request, &[u8; 32]) -> vsr::entry::Entry);
    call!(vsr::entry::Entry::with_hash, (&vsr::entry::Entry, sim::EntryHash) -> vsr::entry::Entry);
    call!(vsr::entry::Entry::restamped, (&vsr::entry::Entry) -> vsr::entry::Entry);
    call!(vsr::entry::Entry::place, (&vsr::entry::Entry) -> vsr::entry::Place);
    call!(vsr::entry::Entry::is_hole, (&vsr::entry::Entry) -> bool);
    call!(vsr::entry::Entry::size, (&vsr::entry::Entry) -> u64);
    call!(vsr::entry::Entry::verify, (&vsr::entry::Entry, u8, &vsr::signature::Keyring) -> bool);
    call!(vsr::entry::Entry::configuration, (&vsr::entry::Entry) -> Option<vopr::Configuration>);
    call!(vsr::entry::Entry::encode, (&vsr::entry::Entry, &mut Vec<u8>) -> ());
    call!(vsr::entry::Entry::encode_header, (&vsr::entry::Entry, &mut Vec<u8>) -> ());
    call!(vsr::entry::Entry::content, (&vsr::entry::Entry) -> Option<sim::EntryHash>);
    call!(vsr::entry::Entry::decode, (&[u8]) -> Option<vsr::entry::Entry>);
    call!(vsr::entry::Entry::read, (&[u8], bool) -> Option<vsr::entry::Entry>);
    call!(vsr::entry::Entry::decode_header, (&[u8]) -> Option<vsr::entry::Entry>);
    constant!(vsr::entry::HEADER_BYTES: usize);
    literal!(vsr::entry::Place { view: u64, op: u64, parent: sim::EntryHash });
    call!(vsr::entry::Reader::new, (&[u8]) -> vsr::entry::Reader);
    call!(vsr::entry::Reader::left, (&vsr::entry::Reader) -> usize);
    call!(vsr::entry::Reader::try_u32, (&mut vsr::entry::Reader) -> Option<u32>);
    call!(vsr::entry::Reader::try_u64, (&mut vsr::entry::Reader) -> Option<u64>);
    call!(vsr::entry::entry_bytes, (u16) -> usize);
    fields!(vsr::journal::Journal { checkpoints: vsr::checkpoint::Pipeline, named: Option<vsr::checkpoint::Checkpoint> });
    call!(vsr::journal::Journal::new, (vsr::layout::Layout, vsr::bug::Bugs, [vsr::layout::Superblock; 2], u64, u64) -> vsr::journal::Journal);
    call!(vsr::journal::Journal::layout, (&vsr::journal::Journal) -> vsr::layout::Layout);
    call!(vsr::journal::Journal::durable, (&vsr::journal::Journal) -> u64);
    call!(vsr::journal::Journal::zones_durable, (&vsr::journal::Journal) -> (u64, u64));
    call!(vsr::journal::Journal::superblock_is_sound, (&mut vsr::journal::Journal, u64, &[u8]) -> Option<bool>);
    call!(vsr::journal::Journal::distrust, (&mut vsr::journal::Journal, Vec<u64>) -> ());
    call!(vsr::journal::Journal::is_redundant, (&vsr::journal::Journal) -> bool);
    call!(vsr::journal::Journal::repair, (&mut vsr::journal::Journal, vsr::layout::Record) -> ());
    call!(vsr::journal::Journal::superblock, (&vsr::journal::Journal) -> &vsr::layout::Superblock);
    call!(vsr::journal::Journal::last_place, (&vsr::journal::Journal) -> u64);
    call!(vsr::journal::Journal::begins_after, (&mut vsr::journal::Journal, u64) -> ());
    call!(vsr::journal::Journal::lost, (&mut vsr::journal::Journal, bool) -> ());
    call!(vsr::journal::Journal::disks, (&vsr::journal::Journal) -> vsr::messages::disks::Disks);
    call!(vsr::journal::Journal::know_disks, (&mut vsr::journal::Journal, vsr::messages::disks::Disks) -> ());
    call!(vsr::journal::Journal::enter, (&mut vsr::journal::Journal, u64) -> ());
    call!(vsr::journal::Journal::start_view, (&mut vsr::journal::Journal, u64, u64, sim::EntryHash) -> ());
    call!(vsr::journal::Journal::replaced, (&mut vsr::journal::Journal, u64, bool) -> ());
    call!(vsr::journal::Journal::pump::<S>, (&mut vsr::journal::Journal, &mut sim::Env<S>, &vsr::log::Log) -> bool);
    call!(vsr::journal::Journal::checkpoint_part, (&vsr::journal::Journal, u64) -> Option<Vec<u8>>);
    call!(vsr::journal::Journal::done::<S>, (&mut vsr::journal::Journal, &mut sim::Env<S>, sim::IoId, &sim::IoResult) -> bool);
    call!(vsr::journal::Journal::retry, (&mut vsr::journal::Journal) -> ());
    constant!(vsr::journal::RETRY_TIMER: sim::TimerId);
    constant!(vsr::layout::CHECKPOINT_RECORD: u64);
    literal!(vsr::layout::Layout { slots: u64, entry_place: u64, checkpoints: bool });
    call!(vsr::layout::Layout::new, (&vopr::Cluster) -> vsr::layout::Layout);
    call!(vsr::layout::Layout::header, (&vsr::layout::Layout, u64) -> (u64, u64));
    call!(vsr::layout::Layout::entry, (&vsr::layout::Layout, u64) -> (u64, u64));
    call!(vsr::layout::Layout::slot, (&vsr::layout::Layout, u64) -> u64);
    call!(vsr::layout::Layout::checkpoint, (&vsr::layout::Layout, u64) -> u64);
    call!(vsr::layout::Layout::place, (&vsr::layout::Layout, vsr::layout::Record) -> (u8, u32));
    call!(vsr::layout::Layout::encode_entry, (&vsr::layout::Layout, &vsr::entry::Entry, &mut Vec<u8>) -> ());
    call!(vsr::layout::Layout::needed, (&vsr::layout::Layout, &vsr::layout::Superblock, &vsr::log::Log, u64, &mut _) -> ());
    call!(vsr::layout::Layout::zones, (&vsr::layout::Layout) -> Vec<sim::Zone>);
    exhaustive!(vsr::layout::Record { Entry { 0: u64 }, Header { 0: u64 }, Superblock { 0: u64 }, Checkpoint { place: u64, part: u64 } });
    constant!(vsr::layout::SUPERBLOCK_BYTES: u64);
    constant!(vsr::layout::SUPERBLOCK_COPIES: u64);
    constant!(vsr::layout::SUPERBLOCK_WORDS: usize);
    literal!(vsr::layout::Superblock { sequence: u64, view: u64, last_normal: u64, start_op: u64, start_hash: sim::EntryHash, installing: u64, amnesia: bool,
        checkpoint: vsr::checkpoint::Name, disks: vsr::messages::disks::Disks });
    call!(vsr::layout::Superblock::encode, (&vsr::layout::Superblock, &mut Vec<u8>) -> ());
    call!(vsr::layout::Superblock::decode, (&[u8]) -> Option<vsr::layout::Superblock>);
    call!(vsr::layout::Superblock::newest, (&[u8], bool) -> vsr::layout::Superblock);
    call!(vsr::layout::Superblock::missing, (vsr::layout::Superblock, &[u8]) -> _);
    call!(vsr::layout::Superblock::unlike, (vsr::layout::Superblock, vsr::layout::Superblock, &[u8]) -> Vec<u64>);
    call!(vsr::layout::Superblock::before, (vsr::layout::Superblock, &[u8]) -> vsr::layout::Superblock);
    literal!(vsr::log::Base { op: u64, hash: sim::EntryHash, timestamp: sim::Time });
    call!(vsr::log::Log::after, (vsr::log::Base) -> vsr::log::Log);
    call!(vsr::log::Log::copy, (vsr::log::Tail) -> vsr::log::Log);
    call!(vsr::log::Log::tail, (&vsr::log::Log) -> vsr::log::Tail);
    call!(vsr::log::Log::base, (&vsr::log::Log) -> u64);
    call!(vsr::log::Log::last_op, (&vsr::log::Log) -> u64);
    call!(vsr::log::Log::last, (&vsr::log::Log) -> vsr::log::Base);
    call!(vsr::log::Log::last_timestamp, (&vsr::log::Log) -> sim::Time);
    call!(vsr::log::Log::last_hash, (&vsr::log::Log) -> sim::EntryHash);
    call!(vsr::log::Log::get, (&vsr::log::Log, u64) -> Option<&std::rc::Rc<vsr::entry::Entry>>);
    call!(vsr::log::Log::hash_at, (&vsr::log::Log, u64) -> sim::EntryHash);
    call!(vsr::log::Log::since, (&vsr::log::Log, u64) -> &[std::rc::Rc<vsr::entry::Entry>]);
    call!(vsr::log::Log::span, (&vsr::log::Log, u64, u64) -> &[std::rc::Rc<vsr::entry::Entry>]);
    call!(vsr::log::Log::entries, (&vsr::log::Log) -> &[std::rc::Rc<vsr::entry::Entry>]);
    call!(vsr::log::Log::push, (&mut vsr::log::Log, std::rc::Rc<vsr::entry::Entry>) -> ());
    call!(vsr::log::Log::fill, (&mut vsr::log::Log, std::rc::Rc<vsr::entry::Entry>) -> ());
    call!(vsr::log::Log::truncate, (&mut vsr::log::Log, u64) -> ());
    call!(vsr::log::Log::drop_front, (&mut vsr::log::Log, u64) -> ());
    call!(vsr::log::Log::first_hole, (&vsr::log::Log) -> Option<u64>);
    call!(vsr::log::Log::solid_to, (&vsr::log::Log) -> u64);
    call!(vsr::log::Log::takes, (&vsr::log::Log, vsr::log::Tail) -> bool);
    literal!(vsr::log::Tail { base: vsr::log::Base, entries: &[std::rc::Rc<vsr::entry::Entry>] });
    call!(vsr::log::Tail::last_op, (&vsr::log::Tail) -> u64);
    call!(vsr::log::Tail::get, (&vsr::log::Tail, u64) -> Option<&std::rc::Rc<vsr::entry::Entry>>);
    call!(vsr::log::Tail::at, (&vsr::log::Tail, u64) -> Option<vsr::log::Base>);
    call!(vsr::log::Tail::hash_at, (&vsr::log::Tail, u64) -> Option<sim::EntryHash>);
    constant!(vsr::membership::ADMIN: sim::ClientId);
    exhaustive!(vsr::membership::Kind { Replication, ViewChange });
    call!(vsr::membership::Membership::new, (&vopr::Cluster, vsr::bug::Bugs) -> vsr::membership::Membership);
    call!(vsr::membership::Membership::current, (&vsr::membership::Membership) -> vopr::Configuration);
    call!(vsr::membership::Membership::is_fixed, (&vsr::membership::Membership) -> bool);
    call!(vsr::membership::Membership::at, (&vsr::membership::Membership, u64) -> vopr::Configuration);
    call!(vsr::membership::Membership::encode, (&vsr::membership::Membership, u64, &mut Vec<u8>) -> ());
    call!(vsr::membership::Membership::decode, (&vsr::membership::Membership, &mut vsr::entry::Reader) -> Option<vsr::membership::Membership>);
    call!(vsr::membership::Membership::appended, (&mut vsr::membership::Membership, &vsr::entry::Entry) -> Option<vopr::Configuration>);
    call!(vsr::membership::Membership::truncated, (&mut vsr::membership::Membership, u64) -> ());
    call!(vsr::membership::Membership::loaded, (&mut vsr::membership::Membership) -> ());
    call!(vsr::membership::Membership::reached, (&vsr::membership::Membership, &vopr::Configuration, vsr::membership::Kind, &[u64; 8]) -> u64);
    call!(vsr::membership::Membership::may_start, (&vsr::membership::Membership, sim::ReplicaId, vsr::log::Tail, sim::ReplicaSet) -> bool);
    call!(vsr::membership::Membership::never_committed, (&vsr::membership::Membership, vsr::log::Tail, sim::ReplicaSet) -> bool);
    call!(vsr::membership::configuration, (&vsr::entry::Entry) -> Option<vopr::Configuration>);
    call!(vsr::membership::request, (sim::ReplicaSet, sim::ReplicaSet) -> sim::Request);
    call!(vsr::membership::sets, (&sim::Request) -> Option<(sim::ReplicaSet, sim::ReplicaSet)>);
    exhaustive!(vsr::message::Body { Prepare { view: u64, commit: vsr::message::CommitClaim, entry: std::rc::Rc<vsr::entry::Entry> }, PrepareOk { view: u64, op:
        u64, hash: sim::EntryHash }, Commit { view: u64, commit: vsr::message::CommitClaim, op: u64 }, StartViewChange { view: u64, entered: bool, votes:
        std::rc::Rc<[vsr::message::Vote]>, configuration: u64 }, Accusation { one: std::rc::Rc<vsr::entry::Entry>, other: std::rc::Rc<vsr::entry::Entry> },
        DoViewChange { 0: std::rc::Rc<vsr::message::DoViewChange> }, StartView { 0: std::rc::Rc<vsr::message::StartView> }, RequestStartView { view: u64,
        number: u64 }, Recovery { replaced: u8, number: u64 }, RecoveryResponse { view: u64, number: u64, disks: vsr::messages::disks::Disks }, RequestRepair {
        view: u64, from: u64, to: u64, number: u64 }, Repair { view: u64, number: u64, entries: std::rc::Rc<[std::rc::Rc<vsr::entry::Entry>]> }, Ping { asked:
        sim::Time }, Pong { asked: sim::Time, wall: sim::Time }, Forward { view: u64, request: sim::Request }, RequestContent { op: u64, hash: sim::EntryHash },
        Content { entry: std::rc::Rc<vsr::entry::Entry> }, Nack { op: u64, hash: sim::EntryHash }, RequestState { view: u64, at_least: u64, state:
        sim::EntryHash, offset: u64 }, State { 0: std::rc::Rc<vsr::message::StateChunk> }, Executed { view: u64, last: vsr::log::Base, state: sim::EntryHash,
        asks: bool } });
    call!(vsr::message::Body::kind, (&vsr::message::Body) -> sim::MessageKind);
    call!(vsr::message::Body::view, (&vsr::message::Body) -> u64);
    call!(vsr::message::Body::size, (&vsr::message::Body) -> u64);
    call!(vsr::message::Body::statement, (&vsr::message::Body, sim::ReplicaId) -> [u64; 12]);
    literal!(vsr::message::Certificate { view: u64, op: u64, hash: sim::EntryHash, acknowledgements: Vec<(sim::ReplicaId, vsr::signature::Signature)>, checked:
        std::cell::Cell<bool> });
    call!(vsr::message::Certificate::verify, (&vsr::message::Certificate, u32, &vsr::signature::Keyring) -> bool);
    literal!(vsr::message::CommitClaim { op: u64, certificate: Option<std::rc::Rc<vsr::message::Certificate>> });
    literal!(vsr::message::DoViewChange { view: u64, last_normal: u64, op: u64, commit: u64, log: std::rc::Rc<[std::rc::Rc<vsr::entry::Entry>]>, base:
        vsr::log::Base, checkpoint: u64, proof: Option<std::rc::Rc<vsr::message::StateProof>>, disks: vsr::messages::disks::Disks });
    call!(vsr::message::DoViewChange::tail, (&vsr::message::DoViewChange) -> vsr::log::Tail);
    constant!(vsr::message::MESSAGE_BYTES_MAX: u64);
    literal!(vsr::message::Message { from: sim::ReplicaId, body: vsr::message::Body, signature: vsr::signature::Signature });
    call!(vsr::message::Message::new, (sim::ReplicaId, vsr::message::Body, &vsr::signature::Keyring) -> vsr::message::Message);
    call!(vsr::message::Message::verify, (&vsr::message::Message, &vsr::signature::Keyring) -> bool);
    literal!(vsr::message::StartView { view: u64, op: u64, commit: vsr::message::CommitClaim, log: std::rc::Rc<[std::rc::Rc<vsr::entry::Entry>]>, start_op: u64,
        number: u64, reasons: std::rc::Rc<[vsr::message::Message]>, padding: u64, base: vsr::log::Base, proof: Option<std::rc::Rc<vsr::message::StateProof>> });
    call!(vsr::message::StartView::tail, (&vsr::message::StartView) -> vsr::log::Tail);
    call!(vsr::message::StartView::claims, (&vsr::message::StartView, &vsr::signature::Keyring) -> Option<Vec<&std::rc::Rc<vsr::message::DoViewChange>>>);
    literal!(vsr::message::StateChunk { view: u64, last: vsr::log::Base, state: sim::EntryHash, length: u64, offset: u64, bytes: std::rc::Rc<[u8]> });
    literal!(vsr::message::StateProof { view: u64, last: vsr::log::Base, state: sim::EntryHash, signatures: Vec<(sim::ReplicaId, vsr::signature::Signature)>,
        checked: std::cell::Cell<bool> });
    call!(vsr::message::StateProof::append, (&vsr::message::StateProof, &mut Vec<u8>) -> ());
    call!(vsr::message::StateProof::split, (vsr::log::Base, &[u8]) -> Option<(&[u8], vsr::message::StateProof)>);
    call!(vsr::message::StateProof::verify, (&vsr::message::StateProof, u32, &vsr::signature::Keyring) -> bool);
    literal!(vsr::message::Vote { from: sim::ReplicaId, view: u64, signature: vsr::signature::Signature });
    call!(vsr::message::Vote::voters, (&[vsr::message::Vote], u64, &vsr::signature::Keyring) -> sim::ReplicaSet);
    call!(vsr::message::too_large, (&sim::Config) -> Option<&str>);
    constant!(vsr::messages::byzantine::DERIVED_LIES: sim::DerivedLies<vsr::message::Message>);
    constant!(vsr::messages::byzantine::SPOILED_PROOFS: &[vopr::LieRule]);
    call!(vsr::messages::byzantine::agree, (&vsr::message::Message, &vsr::message::Message, &sim::Liar) -> Option<vsr::message::Message>);
    call!(vsr::messages::byzantine::tamper, (&vsr::message::Message, sim::Lie, &mut sim::Liar) -> Option<(vsr::message::Message, sim::LieClass)>);
    literal!(vsr::messages::disks::Disks { 0: [u8; 8] });
    call!(vsr::messages::disks::Disks::of, (vsr::messages::disks::Disks, sim::ReplicaId) -> u8);
    call!(vsr::messages::disks::Disks::learn, (&mut vsr::messages::disks::Disks, vsr::messages::disks::Disks) -> ());
    literal!(vsr::parts::Agreed { offset: i64, uncertainty: sim::Time });
    literal!(vsr::parts::Asked { number: u64, from: u64, to: u64, at: sim::Time });
    exhaustive!(vsr::parts::AskedEnd { Answered, Expired, Dropped });
    literal!(vsr::parts::Clocks { monotonic: sim::Time, wall: sim::Time });
    literal!(vsr::parts::Durable { entries: u64, headers: u64, checkpoint: u64, place: u64, parts: u64, slots: u64 });
    exhaustive!(vsr::parts::Own { });
    literal!(vsr::parts::Piece { first: vsr::layout::Record, records: u64 });
    exhaustive!(vsr::parts::SessionStatus { New, Logged, Executed { 0: sim::Answer }, Stale, Over, Unknown });
    exhaustive!(vsr::parts::Turn { Execute, Register, Repeated, Over });
    call!(vsr::signature::Keyring::new, ([[u8; 32]; 8], bool) -> vsr::signature::Keyring);
    call!(vsr::signature::Keyring::signing, (&vsr::signature::Keyring) -> bool);
    call!(vsr::signature::Keyring::sign, (&vsr::signature::Keyring, sim::ReplicaId, &[u64]) -> vsr::signature::Signature);
    call!(vsr::signature::Keyring::verify, (&vsr::signature::Keyring, sim::ReplicaId, &[u64], vsr::signature::Signature) -> bool);
    call!(vsr::signature::halves, (u128) -> [u64; 2]);
    call!(vsr::signature::hash, (&[u8]) -> u128);
    call!(vsr::signature::sign, (&[u8; 32], &[u64]) -> vsr::signature::Signature);
    call!(vsr::store::Store::execute, (&mut vsr::store::Store, u64, &sim::Operation) -> sim::Answer);
    call!(vsr::store::Store::encode, (&vsr::store::Store, &mut Vec<u8>) -> ());
    call!(vsr::store::Store::decode, (&mut vsr::entry::Reader) -> Option<vsr::store::Store>);
    constant!(vsr::wire::CHECKSUM_BYTES: usize);
    call!(vsr::wire::decode, (&[u8], bool) -> Option<vsr::message::Message>);
    call!(vsr::wire::encode, (&vsr::message::Message, &mut Vec<u8>) -> ());
    call!(vsr::world, () -> Box<_>);
}
