//! The public API of a release. Written by `scripts/released-api`; never edit it.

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
    paths!(door { Cluster, Effect, Ending, FileSystem, Files, Launch, Losses, Machine, Program, Returned, Servers, choose, describe, difference, is_blind,
        prepare, world });
    paths!(engine { analysis, base, campaigns, cases, entry, fuzz_target, measure, process, search, stored, systems });
    paths!(engine::analysis { bisect, check, explain, export, minimize, picture, timeline });
    paths!(engine::analysis::bisect { Bisected, Bisecter, Prefix, draw, search });
    paths!(engine::analysis::bisect::draw { percent, svg, text });
    paths!(engine::analysis::bisect::search { Curve, Point, Search, Shape, Step });
    paths!(engine::analysis::check { Checked, Counts, file });
    paths!(engine::analysis::explain { Explanation, STEPS_MAX, Step, explain, explain_with });
    paths!(engine::analysis::export { Tool, export, exporter });
    paths!(engine::analysis::minimize { Minimized, Minimizer, Shrunk, Strategy, beside, beside_within, time_for_next });
    paths!(engine::analysis::picture { Axis, Condition, Fault, Heading, Node, Picture, Point, Span, page, svg, text });
    paths!(engine::analysis::picture::page { figure, heading });
    paths!(engine::analysis::picture::svg { Drawing, STYLE, STYLE_DARK, file, standalone });
    paths!(engine::analysis::picture::text { heading, render });
    paths!(engine::analysis::timeline { Drawings, Timeline, build, downsample, milliseconds, model, page, svg, text });
    paths!(engine::analysis::timeline::downsample { TOLD_APART });
    paths!(engine::analysis::timeline::text { Show, render });
    paths!(engine::base { debugger, error, exit, files, format, platform, printed, project, run_time, stopwatch, system_file, table, terminal, text });
    paths!(engine::base::debugger { expect, stop });
    paths!(engine::base::error { Error, suggestion });
    paths!(engine::base::exit { CHANGED, CLEAN, CUT_OFF, INTERNAL, IO, UNDECIDED, USAGE, VIOLATION });
    paths!(engine::base::files { append_to, clear_leftovers, lock_folder_of, open_regular, prepare, read_toml, replace, stream_named, temporary, try_to_write,
        write_absent, write_named, write_new });
    paths!(engine::base::format { about, action, bug_options, clipped, command, entry, happening, ignore_options, moment, notable, note, observation, operation,
        path, path_argument, printable, program, quoted, replay, replicas, reports_a_status, setting, skipped, spaced, time, workload });
    paths!(engine::base::platform { lacks, lacks_in_a_target });
    paths!(engine::base::printed { is_recorded, recorded, take });
    paths!(engine::base::project { BUILT_IN, FILE, Project, name_system, named_system, system_variable });
    paths!(engine::base::run_time { RunTime, used });
    paths!(engine::base::stopwatch { Stopwatch });
    paths!(engine::base::system_file { SYSTEM, VARIABLE, is_one, name, named, variables });
    paths!(engine::base::table { Table });
    paths!(engine::base::terminal { BAD, COLUMNS, DOUBTFUL, GOOD, JSON_VERSION, Progress, claim_output, columns, count, exit_code, grouped, hand_on, json_line,
        print, print_json, rate, shown_rate, span, styled, tell, tell_error, write });
    paths!(engine::base::text { SERVERS_VARIABLE, about, command, escape_json, lossy, lossy_option, name_command, name_program, not_an_option, path,
        path_argument, printable, program, program_name, quoted, replay, servers_file, servers_option, started_as, system_file_option });
    paths!(engine::campaigns { campaign_log, causes, compared, counts, data_dir, finding, reached, unchecked });
    paths!(engine::campaigns::campaign_log { Line, Log, NAME, Progress, Record, Started, fresh_name, now, parse_name, read });
    paths!(engine::campaigns::causes { Group, add_shapes, groups, groups_by, shape });
    paths!(engine::campaigns::compared { Compared, Side, compare });
    paths!(engine::campaigns::counts { Counts, add, add_one_each, add_properties, by_name, of_properties });
    paths!(engine::campaigns::data_dir { Active, Cause, Data, Directory, FILES_MAX, Failure, OfCause, Past, Sums, date });
    paths!(engine::campaigns::finding { Finding, Smaller, WithStep });
    paths!(engine::campaigns::reached { HITS_MAX, Reached, States });
    paths!(engine::campaigns::unchecked { CutOffRuns, Example, Unchecked });
    paths!(engine::cases { action_changes, cause, comparison, crash, description, fault_classes, ignored, kmb, limits, observed, revision, seeds, subprocess,
        systems, violation });
    paths!(engine::cases::action_changes { retarget, shift, step });
    paths!(engine::cases::cause { Cause, Stepped });
    paths!(engine::cases::comparison { Comparison });
    paths!(engine::cases::crash { NAME, cause_in });
    paths!(engine::cases::description { actions, origin, quorums, withdrawn });
    paths!(engine::cases::fault_classes { FaultClass, restrict });
    paths!(engine::cases::ignored { check, read, stored, today });
    paths!(engine::cases::kmb { FILE_BYTES_MAX, FORMAT_VERSION, HEADER_BYTES, Kmb, KmbError, KmbFile, MAGIC, Origin, ReadError, read_bounded, read_stored });
    paths!(engine::cases::limits { IGNORED_MAX, check, check_ignored, check_name, check_sentence, check_stored });
    paths!(engine::cases::observed { with_all_replicas });
    paths!(engine::cases::revision { REVISION, added_since, covers, former_bugs, has_changed, invariant_of, successors, withdrawn });
    paths!(engine::cases::seeds { fresh, mix, of_iteration });
    paths!(engine::cases::subprocess { Ending, Excess, HERE, Limits, Output, TIME_OF_A_RUN, command, end_with_parent, exit_code, exit_code_here, handed_over,
        start, stop_with_parent, this_program, wait, watch_runs });
    paths!(engine::cases::violation { BrokenRule, Violation });
    paths!(engine::entry { check, fuzz_entry });
    paths!(engine::entry::check { check, check_bugs, check_ignoring, check_known });
    paths!(engine::entry::fuzz_entry { Setup, describe, hooks, mutate, prepare, replayed_on, run, start, test });
    paths!(engine::entry::fuzz_entry::hooks { initialize, test_input });
    paths!(engine::measure { bench, matrix });
    paths!(engine::measure::bench { Benchmark, Settings, Trial, blind, needles, plot, report, statistics, trial });
    paths!(engine::measure::bench::blind { Blind, HIDDEN, Hidden, Report, Search, Settings, Trial, listed });
    paths!(engine::measure::bench::needles { of_system, target, target_of });
    paths!(engine::measure::bench::plot { svg });
    paths!(engine::measure::bench::report { Comparison, Difference, Line, Report, Row, Score });
    paths!(engine::measure::bench::statistics { Time, holm, log_rank, median, median_at_least, superiority });
    paths!(engine::measure::bench::trial { ANY_RULE, Arm, Found, Options, run, run_until });
    paths!(engine::measure::matrix { Caught, Cell, Matrix });
    paths!(engine::process { crash, judge, subprocess });
    paths!(engine::process::crash { CrashFile, record });
    paths!(engine::process::judge { COMMAND, Ended, Judge, Judged, serve });
    paths!(engine::search { bench, check, corpus, counters, explore, explore_process, formats, fuzz_entry, fuzzing, idle, input_paths, matrix, mutator, packed,
        past_known, regress, sharing, summary, targets, tolerance, vacuity });
    paths!(engine::search::corpus { Found, Input, Weighed, add, cover, cover_past_known, express, hash_name, nearest, read, seeds_of });
    paths!(engine::search::explore { Exploration, Explored });
    paths!(engine::search::explore_process { COMMAND, Death, work });
    paths!(engine::search::formats { Reader, is_format, read_disk_records, read_kmb, read_message, read_packed, reader, round_trip_plan });
    paths!(engine::search::fuzzing { Death, Driver, Harness, Message, Next, SAVED_OF_A_RULE, campaign, last_input, opening, seed_corpus, turn, worker });
    paths!(engine::search::fuzzing::campaign { Campaign, Known, Running, Share, Summary, create_corpora, files_in });
    paths!(engine::search::fuzzing::last_input { Hashes, LastInput, Left, hash, read_hashes });
    paths!(engine::search::fuzzing::opening { search });
    paths!(engine::search::fuzzing::seed_corpus { SeedCorpus, leave_out_built_in, packed });
    paths!(engine::search::fuzzing::turn { Turn });
    paths!(engine::search::fuzzing::worker { Judging, MEMORY_MEGABYTES_MAX, Options, run, work, work_sharing });
    paths!(engine::search::idle { Fates, ignored_settings });
    paths!(engine::search::input_paths { is_target, target_of });
    paths!(engine::search::mutator { Change, MutateBytes, Mutator });
    paths!(engine::search::packed { EXTENSION, FILE_BYTES_MAX, FORMAT_VERSION, HEADER_BYTES, INPUTS_MAX, INPUT_BYTES_MAX, MAGIC, NAME_BYTES_MAX, Packed,
        PackedError, is_packed, is_plain_name });
    paths!(engine::search::past_known { checking_only, is_selective, violation_behind });
    paths!(engine::search::regress { Basis, Counts, Difference, Kind, Rates, Regress });
    paths!(engine::search::sharing { Member, Sharing, fleet, inbox });
    paths!(engine::search::sharing::fleet { Fleet });
    paths!(engine::search::sharing::inbox { Inbox, News, Reach });
    paths!(engine::search::summary { Failure, Slots, Tally });
    paths!(engine::search::targets { Target, scenario, scenario_file, scenario_of, scenarios, scenarios_of, with_nearest });
    paths!(engine::search::tolerance { Tolerance });
    paths!(engine::search::vacuity { is_too_many });
    paths!(engine::stored { comparison, description, ignored, kmb, known, named, packed, replay });
    paths!(engine::stored::known { Day, Entry, Known, append, parse_day });
    paths!(engine::stored::named { names, of_option });
    paths!(engine::stored::replay { Replay, Replayed, Replayer, has_changed });
    paths!(engine::systems { Engine, Narrator, SYSTEMS, SystemEntry, WithData, Wording, add, default_system, runs_ended, servers, system_option, systems,
        wording });
    paths!(engine::systems::servers { NAME, difference, try_out });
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
    paths!(scenarios { Choice, Draw, Entry, FAILOVER, FileError, FuzzTarget, Layout, PHASE_MAX, Palette, Release, Scenario, ScenarioFile, ScenarioType, Setup,
        TARGETS, add, described, read_goal, read_time, swarm });
    paths!(scenarios::described { Description, Inspection, NodeFiles, NodeProcess });
    paths!(scenarios::swarm { NAME, RUN_BITS, SIZES, resized, size });
    paths!(sim { Action, ActionKind, AdminCommand, Answer, Begun, Branch, Bug, BugSet, Case, ClientId, ClusterSpec, Code, Config, Context, Custom, CustomKind,
        DerivedLie, DerivedLies, EntryHash, Env, Feature, Field, Finish, Handling, How, Invariant, IoId, IoResult, Liar, Lie, LieClass, Mark, MessageKind,
        Observation, Onward, Operation, OperationKind, Options, Outcome, OwnInvariant, OwnWorkload, Part, Path, Plan, Profile, Property, PropertyKind,
        RejectReason, ReplicaId, ReplicaSet, Reply, Request, Runner, Seen, Shape, Stage, Status, Step, System, Target, Terms, Time, TimerId, Trigger, Verdict,
        Violation, Vote, Watch, Way, Weights, What, When, Who, Workload, World, Zone, admin, base, branch, case, client, clock, codec, config, coverage,
        devices, disk, drive, fates, faults, history, ids, inject, invariants, kinds, ledger, lie, lies, mark, membership, message, model, network, ntp,
        observation, observers, owed, panics, plan, protocol, queue, random, reason, requests, runner, runtime, settings, shadow, spec, system, time, trace,
        transport, triggers, workload, workloads, world });
    paths!(sim::base { ids, name, panics, queue, random, storage, time, words });
    paths!(sim::base::name { Name });
    paths!(sim::base::storage { IoId, IoResult, Zone });
    paths!(sim::base::words { entry, replicas, spaced, time });
    paths!(sim::branch { Branch, Onward });
    paths!(sim::case { Case, Outcome, Verdict });
    paths!(sim::client { Accepted, Clients, Deadline, message, primary_of });
    paths!(sim::clock { Clock, DRIFT_SOUND, EPOCH, RATE_TRUE });
    paths!(sim::codec { FIELDS, HOWS, LIE_KINDS, RECORD_BYTES, decode, decode_action, each_kind, encode, encode_action });
    paths!(sim::config { membership, model, own_workload, part, settings, spec, workload });
    paths!(sim::config::own_workload { Model, OwnWorkload, Workload });
    paths!(sim::config::part { Part });
    paths!(sim::config::spec { Clock, Cluster, Config, Disk, Network, Workload, clock_quorum });
    paths!(sim::coverage { Coverage, EDGES, GOAL, Goal, MAP_SIZE, MET, Moment, REGIONS, Region, STEPS, Signal, WAYPOINTS, WAYPOINTS_MAX, WAYPOINT_SLOTS,
        Waypoint, slot_of_waypoint, waypoint });
    paths!(sim::devices { client, clock, device, disk, network });
    paths!(sim::devices::device { Device, Started, Sync, Work });
    paths!(sim::disk { Disk, Fate, NothingWritten });
    paths!(sim::drive { Drive, Sync });
    paths!(sim::fates { ActionFate, Begun, Fates, Passage });
    paths!(sim::faults { Effects, Faults, Misread, active, damage_budget, derived, liars });
    paths!(sim::faults::active { Effects, Faults, Misread });
    paths!(sim::faults::damage_budget { DamageBudget });
    paths!(sim::faults::derived { DerivedLies, Shape });
    paths!(sim::history { Arrow, Call, Clients, Described, End, Footprint, History, Model, Moment, NoAnswer, StateMachine, Transcript, Turn, Value, Verdict,
        Witness, Workload, import });
    paths!(sim::history::import { Entry, Import, Kind, Names });
    paths!(sim::ids { CLIENTS_MAX, ClientId, DISKS_MAX, REPLICAS_MAX, ReplicaId, ReplicaSet, TIMERS_MAX, TimerId });
    paths!(sim::invariants { Checkers, Context, Finish, Invariant, Judge, NAMES, OwnInvariant, RequestId, Violation, applied_position_monotonic, availability,
        bft, clients, clock_offset_detection, clocks, commit_quorum, commit_timestamp_order, corruption_detection, diagnosis, disks, durability, exactly_once,
        guarantees, has_panics, hash_chain, ignored, interests, is_absence, keeping_up, kernel_command_validation, linearizability, livelock, liveness,
        log_consistency, message_authentication, message_deduplication, mvcc_visibility, needless_view_change, needs, no_panic, own, primary_abdication,
        process, progress, property, reconfiguration_safety, repair_budget, repair_efficiency, replication, resource_limits, scrub_completeness, scrub_rate,
        scrub_repair, sentence, session_eviction, state_transfer, tenant_isolation, under_lies, view_monotonic, view_quorum, vsr_agreement, vsr_prefix_property,
        vsr_recovery_safety, vsr_view_change_safety, witness });
    paths!(sim::invariants::applied_position_monotonic { NAME });
    paths!(sim::invariants::availability { ELECTIONS, NAME });
    paths!(sim::invariants::bft { ACCOUNTABILITY, CERTIFICATE, DECISION, DOUBLE_SIGNING, FORK, LOCKING, PROGRESS, SENTENCES });
    paths!(sim::invariants::clients { applied_position_monotonic, durability, exactly_once, kernel_command_validation, linearizability, message_deduplication,
        mvcc_visibility, session_eviction, tenant_isolation });
    paths!(sim::invariants::clock_offset_detection { NAME });
    paths!(sim::invariants::clocks { clock_offset_detection, commit_timestamp_order });
    paths!(sim::invariants::commit_quorum { NAME });
    paths!(sim::invariants::commit_timestamp_order { NAME });
    paths!(sim::invariants::corruption_detection { NAME });
    paths!(sim::invariants::diagnosis { NAME, split });
    paths!(sim::invariants::disks { corruption_detection, scrub_completeness, scrub_rate, scrub_repair });
    paths!(sim::invariants::durability { NAME });
    paths!(sim::invariants::exactly_once { NAME });
    paths!(sim::invariants::guarantees { Guarantees, HARDENING, enforced, owed });
    paths!(sim::invariants::hash_chain { NAME });
    paths!(sim::invariants::ignored { BRIEF, ONLY, covers });
    paths!(sim::invariants::keeping_up { NAME });
    paths!(sim::invariants::kernel_command_validation { NAME });
    paths!(sim::invariants::linearizability { NAME, NO_ORDER });
    paths!(sim::invariants::livelock { NAME });
    paths!(sim::invariants::liveness { NAME });
    paths!(sim::invariants::log_consistency { NAME });
    paths!(sim::invariants::message_authentication { NAME });
    paths!(sim::invariants::message_deduplication { NAME });
    paths!(sim::invariants::mvcc_visibility { NAME });
    paths!(sim::invariants::needless_view_change { NAME });
    paths!(sim::invariants::needs { NextStep });
    paths!(sim::invariants::no_panic { ANY, NAME, is_same, message, rule_of_ending, stable, violation });
    paths!(sim::invariants::own { OwnInvariant });
    paths!(sim::invariants::primary_abdication { NAME });
    paths!(sim::invariants::process { message_authentication, no_panic, property, resource_limits });
    paths!(sim::invariants::progress { availability, keeping_up, livelock, liveness, needless_view_change, primary_abdication, repair_budget, repair_efficiency
        });
    paths!(sim::invariants::property { NAME, violation });
    paths!(sim::invariants::reconfiguration_safety { NAME });
    paths!(sim::invariants::repair_budget { NAME });
    paths!(sim::invariants::repair_efficiency { NAME });
    paths!(sim::invariants::replication { commit_quorum, hash_chain, log_consistency, reconfiguration_safety, state_transfer, view_monotonic, view_quorum,
        vsr_agreement, vsr_prefix_property, vsr_recovery_safety, vsr_view_change_safety });
    paths!(sim::invariants::resource_limits { Bounds, NAME });
    paths!(sim::invariants::scrub_completeness { NAME });
    paths!(sim::invariants::scrub_rate { NAME });
    paths!(sim::invariants::scrub_repair { NAME });
    paths!(sim::invariants::session_eviction { NAME });
    paths!(sim::invariants::state_transfer { NAME, bound });
    paths!(sim::invariants::tenant_isolation { NAME });
    paths!(sim::invariants::view_monotonic { NAME });
    paths!(sim::invariants::view_quorum { NAME });
    paths!(sim::invariants::vsr_agreement { NAME });
    paths!(sim::invariants::vsr_prefix_property { NAME });
    paths!(sim::invariants::vsr_recovery_safety { NAME });
    paths!(sim::invariants::vsr_view_change_safety { NAME });
    paths!(sim::kinds { ABDICATED, ACCUSED, ACKNOWLEDGED, ANSWERED, APPENDED, CERTIFIED, CHECKPOINTED, CLIENT_CRASHED, CLOCK_LOST, CLOCK_SET,
        CLOCK_SYNCHRONIZED, COMMITTED, COMMIT_STALLED, CONDITIONS, CONFIGURATION_APPENDED, CONTENT_REQUESTED, CRASHED, CUSTOM, DAMAGED, DECIDED, DELIVERED,
        DISK_FAILED, DISK_INTACT, DISK_REPLACED, DROPPED, EXECUTED, FALSIFIED, GARBLED, HEALED, HELD_UP_BY_SCRUBBER, HOLDING, INJECTED, INVOKED, LIED, LOADED,
        LOADING, LOG_DROPPED, MISREAD, PANICKED, PAUSED, PROPERTY_BROKEN, PROPERTY_IMPROVED, PROPERTY_REACHED, RECEIVED, RECONFIGURATION_ASKED,
        RECONFIGURATION_REFUSED, RECONFIGURATION_STARTED, RECONFIGURED, RECOVERED, REGISTERING, REJECTED, RENAMED, REPAIRED, REPAIR_ENDED, REPAIR_REQUESTED,
        RESTARTED, RESUMED, RETIRED, RETRIED, ROUND_STARTED, SCRUB_FOUND, SCRUB_READ, SCRUB_READ_DONE, SCRUB_REPAIRED, SCRUB_TOUR_COMPLETED, SCRUB_TOUR_COVERS,
        SCRUB_TOUR_STARTED, SENT, SESSION_EVICTED, SESSION_REGISTERED, SIGNED, SKIPPED, STATE_INSTALLED, STATE_TRANSFER_STARTED, STATUS_CHANGED, SYNCED,
        TIMESTAMPED, TIMESTAMP_ASSIGNED, TRUNCATED, VIEW_CHANGE_STARTED, VIEW_CHANGE_WANTED, VIEW_STARTED, VOTED, VOTED_FOR, WEIGHED, WROTE });
    paths!(sim::ledger { Ledger });
    paths!(sim::lie { Field, How, Liar, Lie, LieClass, LieRule });
    paths!(sim::lies { FalseClaim, Lies, flood, worldly });
    paths!(sim::mark { Mark, Marks, Phase });
    paths!(sim::membership { Configuration, lacking, quorum });
    paths!(sim::message { EntryHash, MessageKind });
    paths!(sim::model { Shelf, Store });
    paths!(sim::network { Arrivals, Network });
    paths!(sim::observation { DropReason, EntryHash, Fault, MessageKind, OBSERVATION_KINDS, Observation, RejectReason, Seen, SkipReason, Status, Who, kinds });
    paths!(sim::observers { cluster_view, coverage, cut_off, lies_in_transit, mark, marks, outcomes, service, trace, triggers });
    paths!(sim::observers::cluster_view { ClusterView, CommittedEntry, LogEntry, ReplicaView });
    paths!(sim::observers::cut_off { CutOff, CutOffKind });
    paths!(sim::observers::lies_in_transit { LieInTransit, LiesInTransit });
    paths!(sim::observers::mark { Mark, Phase });
    paths!(sim::observers::marks { Marks });
    paths!(sim::observers::outcomes { ActionOutcome, Begun, Outcomes, Passage });
    paths!(sim::observers::service { Service, ServiceMeter, Times });
    paths!(sim::owed { Owed, enforced, owed });
    paths!(sim::panics { rethrowing, silence });
    paths!(sim::plan { ACTIONS_MAX, Action, ActionKind, Detail, Plan, RECORD_BYTES, Target, Trigger, Watch, What, When, action_kind, codec, detail, slots });
    paths!(sim::plan::action_kind { ActionKind });
    paths!(sim::plan::codec { decode, decode_action, each_kind, encode, encode_action });
    paths!(sim::plan::detail { BANDWIDTH_MIN, Detail, FIELDS, HOWS, LIE_KINDS, TIME_UNIT });
    paths!(sim::plan::slots { slot });
    paths!(sim::protocol { bft, custom, derived_lie, fault, kinds, lie, message, observation, options, profile, property, reason, step, terms });
    paths!(sim::protocol::bft { Stage, Vote, Weights });
    paths!(sim::protocol::custom { Custom, CustomKind, NUMBERS_MAX });
    paths!(sim::protocol::derived_lie { DerivedLie, Path, Shown, Told, Way });
    paths!(sim::protocol::fault { Fault, FaultFamily });
    paths!(sim::protocol::options { Options });
    paths!(sim::protocol::profile { Feature, Profile });
    paths!(sim::protocol::property { Met, Properties, declared, least, step });
    paths!(sim::protocol::reason { DropReason, RejectReason, SkipReason, Status });
    paths!(sim::protocol::step { Handling, Stall, Step });
    paths!(sim::protocol::terms { NEUTRAL_NAMES, Terms, stored_name });
    paths!(sim::queue { Queue });
    paths!(sim::random { Domain, Keys, MILLION, below, prf });
    paths!(sim::reason { DropReason, Fault, RejectReason, SkipReason, Status });
    paths!(sim::runner { Isolation, Runner, isolated, runner });
    paths!(sim::runtime { Core });
    paths!(sim::settings { Setting });
    paths!(sim::shadow { CommittedEntry, LogEntry, ReplicaShadow, Shadow });
    paths!(sim::spec { CLIENTS_MAX, ClientId, Clock, Cluster, Config, Disk, Network, REPLICAS_MAX, ReplicaId, ReplicaSet, Workload, clock_quorum });
    paths!(sim::system { AdminCommand, Bug, BugSet, ClusterSpec, Env, IoId, IoResult, System, TIMERS_MAX, TimerId, Zone });
    paths!(sim::time { MICROSECOND, MILLISECOND, SECOND, Time, transfer });
    paths!(sim::trace { Note, Trace });
    paths!(sim::triggers { Fired, Triggers });
    paths!(sim::workload { Answer, CALL, Code, OPERATION_BYTES, Operation, OperationKind, Reply, Request, tenant_of, value });
    paths!(sim::workloads { Counter, Echo, INVARIANTS, Isolation, Log, Modelled, Named, Register, Set, Transactions, UniqueIds, counter, echo, ids, log, named,
        names, register, set, transactions });
    paths!(sim::workloads::counter { Counter, Operation, Output, State });
    paths!(sim::workloads::echo { Echo, Operation });
    paths!(sim::workloads::ids { Operation, State, UniqueIds });
    paths!(sim::workloads::log { Log, Messages, Offsets, Operation, Output, State });
    paths!(sim::workloads::register { Operation, Output, Register, State });
    paths!(sim::workloads::set { Operation, Output, Set, State });
    paths!(sim::workloads::transactions { Isolation, State, Step, Transaction, Transactions });
    paths!(sim::world { Branch, Core, Onward, World, branch, calls, case, deployment, system });
    paths!(sim::world::calls { FAILED, MISFIT, UNKNOWN });
    paths!(sim::world::deployment { Deployment, Period, Visit, WAKE });
    paths!(sim::world::system { AdminCommand, Bug, BugSet, ClusterSpec, Env, System });
    paths!(textbook_raft { TextbookRaft, bugs, library, log, message, raft, world });
    paths!(textbook_raft::bugs { BUGS, Histories, History });
    paths!(textbook_raft::library { Replica });
    paths!(textbook_raft::log { Content, Entry, Log, Snapshot });
    paths!(textbook_raft::message { Body, Message });
    paths!(textbook_raft::raft { Raft, Role, Settings, Unsaved });
    paths!(vopr { Action, ActionKind, AdminCommand, Answer, Bug, BugSet, Case, ClientId, Cluster, ClusterSpec, Code, Config, Configuration, Context, Custom,
        CustomKind, DISKS_MAX, DerivedLie, DerivedLies, Driver, EntryHash, Env, Error, Fault, Feature, Field, Finish, FuzzSetup, Harness, How, Invariant, IoId,
        IoResult, Liar, Lie, LieClass, LieRule, MICROSECOND, MILLISECOND, Mark, MessageKind, Next, Observation, Operation, OperationKind, Options, OwnInvariant,
        OwnWorkload, Phase, Profile, REPLICAS_MAX, RejectReason, ReplicaId, ReplicaSet, Reply, Request, Runner, SECOND, Shape, Status, Store, System,
        SystemEntry, Target, Terms, Time, TimerId, Trigger, Violation, When, Workload, Zone, add_systems, async_host, bft, check, check_bugs, check_ignoring,
        check_known, counters, engine, exit, fuzz_entry, fuzz_target, history, host, kinds, kmb, lies, main, main_of_project, main_with, mutator, properties,
        runner, scenarios, systems, timeline, workloads });
    paths!(vopr::bft { Stage, Vote, Weights });
    paths!(vopr::counters { COUNT, portable, publish });
    paths!(vopr::exit { ALL, CHANGED, CLEAN, CUT_OFF, INTERNAL, IO, UNDECIDED, USAGE, VIOLATION });
    paths!(vopr::fuzz_entry { cross_over, mutate, prepare, read_disk_records, read_kmb, read_message, round_trip_plan, run, test });
    paths!(vopr::kmb { Expected, FILE_BYTES_MAX, FORMAT_VERSION, HEADER_BYTES, Kmb, KmbError, KmbFile, MAGIC, Origin, ReadError, read_bounded, read_stored });
    paths!(vopr::lies { Path, Shown, Told, Way });
    paths!(vopr::mutator { Change, MutateBytes, Mutator, retarget, shift });
    paths!(vopr::timeline { Timeline, build, model, page, svg, text, thin });
    paths!(vopr::timeline::build { action_words, replay, timeline });
    paths!(vopr::timeline::model { Commit, Fault, Finding, Lane, Mark, MarkKind, Message, Request, Span, State, Thinned, Timeline });
    paths!(vopr::timeline::page { SCRIPT, STYLE, figure, file, of_history });
    paths!(vopr::timeline::svg { STYLE, STYLE_DARK, embedded, file, key });
    paths!(vopr::timeline::text { Show, milliseconds, render });
    paths!(vopr::timeline::thin { TOLD_APART, Thinned });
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
    literal!(async_host::time::Elapsed {  });
    call!(async_host::time::now, () -> sim::Time);
    call!(async_host::time::sleep, (std::time::Duration) -> async_host::time::Sleep);
    call!(async_host::time::sleep_until, (sim::Time) -> async_host::time::Sleep);
    constant!(c_host::EXEMPT: &[(&str, &str)]);
    call!(c_host::Functions::load, (&std::path::Path) -> std::result::Result<c_host::Functions, String>);
    literal!(c_host::Library {  });
    constant!(c_host::VARIABLE: &str);
    call!(c_host::library_world, () -> Box<_>);
    call!(door::Cluster::parse, (&str, &std::path::Path) -> std::result::Result<door::Cluster, String>);
    exhaustive!(door::Effect { Send { 0: u8, 1: _ }, Wrote, Renamed, FileStep { 0: u64 }, Sync { 0: _ }, Line { 0: u32, 1: u8, 2: String }, Ended { 0: u32, 1:
        String }, Returned { 0: door::Returned } });
    variants!(door::Ending { Exited { 0: u8 }, Signaled { 0: i32 } });
    variants!(door::FileSystem { Ext4, Posix });
    call!(door::Files::set_file_system, (&mut door::Files, door::FileSystem) -> ());
    call!(door::Files::take_losses, (&mut door::Files) -> door::Losses);
    literal!(door::Launch { program: door::Program, arguments: Vec<String>, environment: Vec<(String, String)> });
    fields!(door::Losses { lines: Vec<String>, needs_posix: bool });
    call!(door::Machine::new_edges, (&mut door::Machine, u32) -> Vec<u64>);
    call!(door::Machine::hold_threads, (&mut door::Machine, Vec<u32>, sim::Time) -> ());
    call!(door::Machine::run, (&mut door::Machine) -> std::result::Result<Vec<door::Effect>, String>);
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
    call!(door::Machine::snapshot, (&door::Machine) -> std::result::Result<door::Machine, String>);
    call!(door::Machine::new, (u8, u8, door::Files, u64) -> door::Machine);
    call!(door::Machine::set_clocks, (&mut door::Machine, sim::Time, sim::Time) -> ());
    call!(door::Machine::receive, (&mut door::Machine, _) -> ());
    call!(door::Machine::synced, (&mut door::Machine, _, bool) -> ());
    call!(door::Machine::deadline, (&door::Machine) -> Option<sim::Time>);
    call!(door::Machine::digest, (&door::Machine) -> u64);
    call!(door::Program::check, (&std::path::Path, &[(String, String)]) -> std::result::Result<door::Program, String>);
    call!(door::Returned::word, (&door::Returned) -> u64);
    call!(door::choose, (door::Cluster) -> ());
    call!(door::describe, (&str, &std::path::Path) -> std::result::Result<Box<_>, String>);
    call!(door::difference, (&sim::Case) -> Option<String>);
    call!(door::is_blind, (&str) -> bool);
    call!(door::prepare, (&[(String, String)]) -> door::Files);
    call!(door::world, (_) -> Box<_>);
    literal!(engine::analysis::bisect::Bisected { violation: vopr::kmb::Expected, curve: engine::analysis::bisect::search::Curve, recorded: Vec<sim::Seen>,
        begun: Vec<sim::Begun>, prefix: engine::analysis::bisect::Prefix, runs: u64 });
    literal!(engine::analysis::bisect::Bisecter { interval: Option<u64>, samples: u32, seed: u64, jobs: usize, stop: &std::sync::atomic::AtomicBool, progress:
        &mut _ });
    call!(engine::analysis::bisect::Bisecter::bisect, (&mut engine::analysis::bisect::Bisecter, &sim::Case) ->
        std::result::Result<Option<engine::analysis::bisect::Bisected>, vopr::Error>);
    call!(engine::analysis::bisect::Bisecter::bisect_under, (&mut engine::analysis::bisect::Bisecter, &sim::Case, engine::cases::subprocess::Limits) ->
        std::result::Result<std::result::Result<engine::analysis::bisect::Bisected, engine::process::judge::Ended>, vopr::Error>);
    literal!(engine::analysis::bisect::Prefix { needed: usize, of: usize });
    call!(engine::analysis::bisect::draw::percent, (f64) -> String);
    call!(engine::analysis::bisect::draw::svg, (&engine::analysis::bisect::search::Curve, &str) -> String);
    call!(engine::analysis::bisect::draw::text, (&engine::analysis::bisect::search::Curve) -> String);
    literal!(engine::analysis::bisect::search::Curve { points: Vec<engine::analysis::bisect::search::Point> });
    call!(engine::analysis::bisect::search::Curve::certain_from, (&engine::analysis::bisect::search::Curve) -> Option<u64>);
    call!(engine::analysis::bisect::search::Curve::steps, (&engine::analysis::bisect::search::Curve) -> Vec<engine::analysis::bisect::search::Step>);
    call!(engine::analysis::bisect::search::Curve::largest, (&engine::analysis::bisect::search::Curve) -> Option<engine::analysis::bisect::search::Step>);
    call!(engine::analysis::bisect::search::Curve::shape, (&engine::analysis::bisect::search::Curve) -> engine::analysis::bisect::search::Shape);
    literal!(engine::analysis::bisect::search::Point { event: u64, failed: u32, runs: u32 });
    call!(engine::analysis::bisect::search::Point::share, (&engine::analysis::bisect::search::Point) -> f64);
    call!(engine::analysis::bisect::search::Point::certain, (&engine::analysis::bisect::search::Point) -> bool);
    call!(engine::analysis::bisect::search::Point::interval, (&engine::analysis::bisect::search::Point) -> (f64, f64));
    literal!(engine::analysis::bisect::search::Search { last: u64, interval: Option<u64> });
    call!(engine::analysis::bisect::search::Search::run, (&engine::analysis::bisect::search::Search, &mut _) -> engine::analysis::bisect::search::Curve);
    exhaustive!(engine::analysis::bisect::search::Shape { FromTheBeginning, Jump, Steps });
    literal!(engine::analysis::bisect::search::Step { before: engine::analysis::bisect::search::Point, after: engine::analysis::bisect::search::Point });
    call!(engine::analysis::bisect::search::Step::rise, (&engine::analysis::bisect::search::Step) -> f64);
    fields!(engine::analysis::check::Checked { verdict: sim::history::Verdict, examined: Option<(u64, &str)>, counts: engine::analysis::check::Counts, picture:
        engine::analysis::picture::Picture });
    fields!(engine::analysis::check::Counts { operations: u64, ok: u64, fail: u64, unknown: u64, nemesis: u64, other_lines: u64 });
    call!(engine::analysis::check::file, (&std::path::Path, Box<_>) -> std::result::Result<engine::analysis::check::Checked, vopr::Error>);
    literal!(engine::analysis::explain::Explanation { steps: Vec<engine::analysis::explain::Step>, left_out: usize });
    constant!(engine::analysis::explain::STEPS_MAX: usize);
    literal!(engine::analysis::explain::Step { at: sim::Time, event: u64, replicas: Vec<sim::ReplicaId>, text: String });
    call!(engine::analysis::explain::explain, (&sim::Case, &[sim::Seen], &[sim::Begun], &sim::Violation) -> engine::analysis::explain::Explanation);
    call!(engine::analysis::explain::explain_with, (&sim::Case, &[sim::Seen], &[sim::Begun], &sim::Violation, Option<&sim::history::Transcript>,
        &[sim::trace::Note]) -> engine::analysis::explain::Explanation);
    exhaustive!(engine::analysis::export::Tool { Elle, Itf, Perfetto, Porcupine, Shiviz });
    call!(engine::analysis::export::export, (&vopr::kmb::Kmb, engine::analysis::export::Tool) -> std::result::Result<String, vopr::Error>);
    call!(engine::analysis::export::exporter, (&vopr::kmb::Kmb, engine::analysis::export::Tool) -> std::result::Result<_, vopr::Error>);
    literal!(engine::analysis::minimize::Minimized { case: sim::Case, outcome: sim::Outcome, runs: u64, minimal: bool });
    literal!(engine::analysis::minimize::Minimizer { strategy: engine::analysis::minimize::Strategy, jobs: usize, deadline: Option<std::time::Instant>, stop:
        &std::sync::atomic::AtomicBool, progress: &mut _ });
    call!(engine::analysis::minimize::Minimizer::minimize, (&mut engine::analysis::minimize::Minimizer, &sim::Case) ->
        std::result::Result<Option<engine::analysis::minimize::Minimized>, vopr::Error>);
    call!(engine::analysis::minimize::Minimizer::minimize_under, (&mut engine::analysis::minimize::Minimizer, &sim::Case, engine::cases::subprocess::Limits) ->
        std::result::Result<std::result::Result<engine::analysis::minimize::Shrunk, engine::process::judge::Ended>, vopr::Error>);
    fields!(engine::analysis::minimize::Shrunk { case: sim::Case, judged: engine::process::judge::Judged, runs: u64, minimal: bool });
    exhaustive!(engine::analysis::minimize::Strategy { Delta, Binary, Linear });
    call!(engine::analysis::minimize::beside, (&std::path::Path, usize, &std::sync::atomic::AtomicBool) -> Option<engine::campaigns::finding::Smaller>);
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
    call!(engine::analysis::timeline::milliseconds, (sim::Time) -> String);
    call!(engine::base::debugger::expect, (&str) -> std::result::Result<(), vopr::Error>);
    call!(engine::base::debugger::stop, () -> ());
    call!(engine::base::files::append_to, (&std::path::Path) -> std::io::Result<std::fs::File>);
    call!(engine::base::files::clear_leftovers, (&std::path::Path) -> ());
    call!(engine::base::files::lock_folder_of, (&std::path::Path) -> std::io::Result<Option<std::fs::File>>);
    call!(engine::base::files::open_regular, (&std::path::Path, &std::fs::OpenOptions) -> std::io::Result<std::fs::File>);
    call!(engine::base::files::prepare, (&std::path::Path, &str) -> std::result::Result<(), vopr::Error>);
    call!(engine::base::files::read_toml, (&std::path::Path, &str) -> std::result::Result<String, vopr::Error>);
    call!(engine::base::files::replace, (&std::path::Path, &[u8]) -> std::io::Result<()>);
    call!(engine::base::files::temporary, () -> _);
    call!(engine::base::files::try_to_write, (&std::path::Path) -> std::io::Result<()>);
    call!(engine::base::files::write_absent, (&std::path::Path, &[u8]) -> std::io::Result<bool>);
    call!(engine::base::files::write_named, (&std::path::Path, &[u8]) -> std::io::Result<()>);
    call!(engine::base::files::write_new, (&std::path::Path, &str, &str, &[u8]) -> std::io::Result<std::path::PathBuf>);
    call!(engine::base::format::about, (&str, &std::path::Path) -> String);
    call!(engine::base::format::action, (&sim::Action) -> String);
    call!(engine::base::format::bug_options, (&[String]) -> String);
    call!(engine::base::format::clipped, (&str) -> String);
    call!(engine::base::format::command, (&str) -> String);
    call!(engine::base::format::happening, (&sim::Observation) -> String);
    call!(engine::base::format::ignore_options, (&[String]) -> String);
    call!(engine::base::format::moment, (sim::Time) -> String);
    call!(engine::base::format::notable, (&sim::Observation) -> bool);
    call!(engine::base::format::note, (&sim::trace::Note) -> String);
    call!(engine::base::format::observation, (&sim::Seen) -> String);
    call!(engine::base::format::operation, (&sim::Operation) -> String);
    call!(engine::base::format::path, (&std::path::Path) -> String);
    call!(engine::base::format::path_argument, (&std::path::Path) -> String);
    call!(engine::base::format::printable, (&str) -> String);
    call!(engine::base::format::program, () -> &str);
    call!(engine::base::format::quoted, (&str) -> String);
    call!(engine::base::format::replay, (&std::path::Path) -> String);
    call!(engine::base::format::reports_a_status, (&[sim::Seen]) -> bool);
    call!(engine::base::format::setting, (&sim::settings::Setting) -> String);
    call!(engine::base::format::skipped, (sim::observation::SkipReason) -> &str);
    call!(engine::base::format::workload, (&sim::spec::Workload) -> String);
    call!(engine::base::platform::lacks, (&str) -> Option<String>);
    call!(engine::base::platform::lacks_in_a_target, (&str) -> Option<String>);
    call!(engine::base::printed::is_recorded, () -> bool);
    call!(engine::base::printed::take, () -> String);
    constant!(engine::base::project::BUILT_IN: &str);
    constant!(engine::base::project::FILE: &str);
    fields!(engine::base::project::Project { file: std::path::PathBuf, system: Option<String>, system_line: usize, known: Vec<std::path::PathBuf>, data_dir:
        Option<std::path::PathBuf>, command: Option<String> });
    call!(engine::base::project::Project::find, () -> std::result::Result<Option<engine::base::project::Project>, vopr::Error>);
    call!(engine::base::project::Project::parse, (&str, &std::path::Path) -> std::result::Result<engine::base::project::Project, vopr::Error>);
    call!(engine::base::project::name_system, (&str) -> ());
    call!(engine::base::project::named_system, () -> Option<&str>);
    call!(engine::base::project::system_variable, () -> Option<String>);
    call!(engine::base::run_time::RunTime::start, (u32) -> engine::base::run_time::RunTime);
    call!(engine::base::run_time::RunTime::restart, (&mut engine::base::run_time::RunTime) -> ());
    call!(engine::base::run_time::RunTime::elapsed, (&mut engine::base::run_time::RunTime) -> std::time::Duration);
    call!(engine::base::run_time::used, () -> std::time::Duration);
    call!(engine::base::stopwatch::Stopwatch::start, () -> engine::base::stopwatch::Stopwatch);
    call!(engine::base::stopwatch::Stopwatch::elapsed, (&mut engine::base::stopwatch::Stopwatch) -> std::time::Duration);
    constant!(engine::base::system_file::SYSTEM: &str);
    constant!(engine::base::system_file::VARIABLE: &str);
    call!(engine::base::system_file::name, (std::path::PathBuf) -> ());
    call!(engine::base::system_file::named, () -> Option<std::path::PathBuf>);
    call!(engine::base::system_file::variables, () -> _);
    call!(engine::base::table::Table::spare, (engine::base::table::Table, &[&str]) -> engine::base::table::Table);
    constant!(engine::base::terminal::BAD: _);
    constant!(engine::base::terminal::COLUMNS: &str);
    constant!(engine::base::terminal::DOUBTFUL: _);
    constant!(engine::base::terminal::GOOD: _);
    constant!(engine::base::terminal::JSON_VERSION: u32);
    call!(engine::base::terminal::Progress::new, (u64) -> engine::base::terminal::Progress);
    call!(engine::base::terminal::Progress::tell, (&engine::base::terminal::Progress, &str) -> ());
    call!(engine::base::terminal::claim_output, () -> ());
    call!(engine::base::terminal::columns, () -> Option<u16>);
    call!(engine::base::terminal::count, (usize, &str, &str) -> String);
    call!(engine::base::terminal::grouped, (u64) -> String);
    call!(engine::base::terminal::hand_on, () -> ());
    call!(engine::base::terminal::print, (&str) -> std::result::Result<(), vopr::Error>);
    call!(engine::base::terminal::rate, (u64, std::time::Duration) -> u64);
    call!(engine::base::terminal::shown_rate, (u64, std::time::Duration) -> String);
    call!(engine::base::terminal::span, (std::time::Duration) -> String);
    call!(engine::base::terminal::tell, (&str) -> ());
    call!(engine::base::terminal::tell_error, (&vopr::Error) -> ());
    call!(engine::base::terminal::write, (&[u8]) -> std::io::Result<()>);
    call!(engine::base::text::escape_json, (String) -> String);
    call!(engine::base::text::name_command, (&str) -> ());
    call!(engine::base::text::name_program, () -> ());
    call!(engine::base::text::not_an_option, (&std::path::Path) -> std::path::PathBuf);
    call!(engine::base::text::program_name, () -> String);
    call!(engine::base::text::servers_option, () -> Option<String>);
    call!(engine::base::text::started_as, () -> std::path::PathBuf);
    literal!(engine::campaigns::campaign_log::Line { at: u64, campaign: Option<String>, record: engine::campaigns::campaign_log::Record });
    call!(engine::campaigns::campaign_log::Log::open, (&std::path::Path, &str) -> std::io::Result<engine::campaigns::campaign_log::Log>);
    call!(engine::campaigns::campaign_log::Log::path, (&engine::campaigns::campaign_log::Log) -> &std::path::Path);
    call!(engine::campaigns::campaign_log::Log::write, (&mut engine::campaigns::campaign_log::Log, engine::campaigns::campaign_log::Record) ->
        std::io::Result<()>);
    call!(engine::campaigns::campaign_log::Log::write_progress, (&mut engine::campaigns::campaign_log::Log, engine::campaigns::campaign_log::Progress, u64) ->
        std::io::Result<()>);
    call!(engine::campaigns::campaign_log::Log::write_found, (&mut engine::campaigns::campaign_log::Log, &engine::campaigns::finding::Finding, Option<&str>) ->
        std::io::Result<()>);
    constant!(engine::campaigns::campaign_log::NAME: &str);
    literal!(engine::campaigns::campaign_log::Progress { target: String, milliseconds: u64, runs: u64, violated: u64, reached:
        engine::campaigns::reached::Reached, corpus: usize, deaths: u64, checks: engine::campaigns::counts::Counts, properties:
        engine::campaigns::counts::Counts });
    exhaustive!(engine::campaigns::campaign_log::Record { Started { 0: engine::campaigns::campaign_log::Started }, Progress { 0:
        engine::campaigns::campaign_log::Progress }, Found { target: String, finding: engine::campaigns::finding::Finding }, Died { target: String, status:
        String, input: Option<std::path::PathBuf>, file: Option<std::path::PathBuf> }, Ended { interrupted: bool } });
    literal!(engine::campaigns::campaign_log::Started { version: String, system: String, system_version: String, bugs: Vec<String>, targets: Vec<String>, jobs:
        usize, seed: String });
    call!(engine::campaigns::campaign_log::fresh_name, () -> String);
    call!(engine::campaigns::campaign_log::now, () -> u64);
    call!(engine::campaigns::campaign_log::parse_name, (&str) -> std::result::Result<String, String>);
    call!(engine::campaigns::campaign_log::read, (&std::path::Path) -> std::io::Result<_>);
    call!(engine::campaigns::causes::add_shapes, (&mut [engine::campaigns::finding::Finding]) -> ());
    call!(engine::campaigns::causes::groups, (&[engine::campaigns::finding::Finding]) -> Vec<engine::campaigns::causes::Group>);
    call!(engine::campaigns::causes::shape, (&[sim::Action]) -> String);
    literal!(engine::campaigns::compared::Compared { target: String, runs: u64, campaigns: [engine::campaigns::compared::Side; 2] });
    call!(engine::campaigns::compared::Compared::change, (&engine::campaigns::compared::Compared) -> f64);
    literal!(engine::campaigns::compared::Side { name: String, runs: u64, runs_per_second: u64, states: u64, states_after_equal_runs: u64, violated: u64 });
    call!(engine::campaigns::compared::compare, (&engine::campaigns::data_dir::Past, &engine::campaigns::data_dir::Past) ->
        Vec<engine::campaigns::compared::Compared>);
    call!(engine::campaigns::counts::add, (&mut engine::campaigns::counts::Counts, &engine::campaigns::counts::Counts) -> ());
    call!(engine::campaigns::counts::add_one_each, (&mut engine::campaigns::counts::Counts, &[String]) -> ());
    call!(engine::campaigns::counts::add_properties, (&mut engine::campaigns::counts::Counts, &[sim::protocol::property::Met]) -> ());
    call!(engine::campaigns::counts::by_name, (&[&str], &[u64]) -> engine::campaigns::counts::Counts);
    literal!(engine::campaigns::data_dir::Active { campaigns: usize, jobs: usize, runs_per_second: u64 });
    literal!(engine::campaigns::data_dir::Cause { invariant: String, shape: String, failures: Vec<usize> });
    literal!(engine::campaigns::data_dir::Data { failures: Vec<engine::campaigns::data_dir::Failure>, unreadable: Vec<(String, String)>, more: bool, campaigns:
        Vec<engine::campaigns::data_dir::Past> });
    call!(engine::campaigns::data_dir::Data::latest, (&engine::campaigns::data_dir::Data) -> _);
    call!(engine::campaigns::data_dir::Data::failures_of, (&engine::campaigns::data_dir::Data, &str) -> _);
    call!(engine::campaigns::data_dir::Data::checks, (&engine::campaigns::data_dir::Data) -> engine::campaigns::counts::Counts);
    call!(engine::campaigns::data_dir::Data::properties, (&engine::campaigns::data_dir::Data) -> engine::campaigns::counts::Counts);
    call!(engine::campaigns::data_dir::Data::read, (&std::path::Path) -> std::result::Result<engine::campaigns::data_dir::Data, vopr::Error>);
    call!(engine::campaigns::data_dir::Data::causes, (&engine::campaigns::data_dir::Data) -> Vec<engine::campaigns::data_dir::Cause>);
    fields!(engine::campaigns::data_dir::Directory { data: engine::campaigns::data_dir::Data, known_runs: u64 });
    call!(engine::campaigns::data_dir::Directory::read, (&std::path::Path) -> std::result::Result<engine::campaigns::data_dir::Directory, vopr::Error>);
    call!(engine::campaigns::data_dir::Directory::cut_off, (&engine::campaigns::data_dir::Directory) -> _);
    call!(engine::campaigns::data_dir::Directory::without_data, (&engine::campaigns::data_dir::Directory) -> &[String]);
    call!(engine::campaigns::data_dir::Directory::is_running, (&engine::campaigns::data_dir::Directory, &engine::campaigns::data_dir::Past, u64) -> bool);
    call!(engine::campaigns::data_dir::Directory::active, (&engine::campaigns::data_dir::Directory, u64) -> engine::campaigns::data_dir::Active);
    call!(engine::campaigns::data_dir::Directory::worded, (&engine::campaigns::data_dir::Directory, &engine::campaigns::data_dir::OfCause) -> (String, String));
    call!(engine::campaigns::data_dir::Directory::causes, (&engine::campaigns::data_dir::Directory) -> Vec<engine::campaigns::data_dir::OfCause>);
    constant!(engine::campaigns::data_dir::FILES_MAX: usize);
    literal!(engine::campaigns::data_dir::Failure { file: String, kmb: vopr::kmb::Kmb, origin: String, minimized: Option<(String, vopr::kmb::Kmb)> });
    call!(engine::campaigns::data_dir::Failure::smallest, (&engine::campaigns::data_dir::Failure) -> &vopr::kmb::Kmb);
    call!(engine::campaigns::data_dir::Failure::is_called, (&engine::campaigns::data_dir::Failure, &str) -> bool);
    call!(engine::campaigns::data_dir::Failure::smallest_file, (&engine::campaigns::data_dir::Failure) -> &str);
    literal!(engine::campaigns::data_dir::OfCause { invariant: String, identity: Option<engine::cases::cause::Cause>, shape: String, failures: Vec<usize> });
    call!(engine::campaigns::data_dir::OfCause::words, (&engine::campaigns::data_dir::OfCause) -> String);
    literal!(engine::campaigns::data_dir::Past { name: Option<String>, started: engine::campaigns::campaign_log::Started, at: u64, last: u64, ended: bool,
        progress: std::collections::BTreeMap<String, Vec<(u64, engine::campaigns::campaign_log::Progress)>>, found: usize, died: usize });
    call!(engine::campaigns::data_dir::Past::called, (&engine::campaigns::data_dir::Past) -> String);
    call!(engine::campaigns::data_dir::Past::deaths, (&engine::campaigns::data_dir::Past) -> u64);
    call!(engine::campaigns::data_dir::Past::latest, (&engine::campaigns::data_dir::Past) -> _);
    literal!(engine::campaigns::data_dir::Sums { runs: u64, violated: u64, elapsed: std::time::Duration });
    call!(engine::campaigns::data_dir::date, (u64) -> String);
    literal!(engine::campaigns::finding::Finding { file: std::path::PathBuf, name: String, target: String, scenario: String, rule:
        engine::cases::violation::BrokenRule, reproduced: bool, runs: u64, minimized: Option<engine::campaigns::finding::Smaller>, shape: Option<String> });
    literal!(engine::campaigns::finding::Smaller { file: std::path::PathBuf, actions: usize, actions_before: usize });
    literal!(engine::campaigns::finding::WithStep { finding: &u8, step: Option<&str> });
    constant!(engine::campaigns::reached::HITS_MAX: u8);
    literal!(engine::campaigns::reached::Reached { states: usize, once: usize, twice: usize, regions: engine::campaigns::counts::Counts, waypoints:
        engine::campaigns::counts::Counts });
    call!(engine::campaigns::reached::Reached::of_region, (&engine::campaigns::reached::Reached, &sim::coverage::Region) -> u64);
    call!(engine::campaigns::reached::Reached::estimated, (&engine::campaigns::reached::Reached) -> usize);
    call!(engine::campaigns::reached::Reached::runs_to_a_new_one, (&engine::campaigns::reached::Reached, u64) -> Option<u64>);
    call!(engine::campaigns::reached::Reached::collisions, (&engine::campaigns::reached::Reached) -> u64);
    call!(engine::campaigns::reached::States::hit, (&mut engine::campaigns::reached::States, u32) -> bool);
    call!(engine::campaigns::reached::States::has, (&engine::campaigns::reached::States, u32) -> bool);
    call!(engine::campaigns::reached::States::count, (&engine::campaigns::reached::States) -> usize);
    call!(engine::campaigns::reached::States::furthest, (&engine::campaigns::reached::States, usize) -> u32);
    call!(engine::campaigns::reached::States::slots, (&engine::campaigns::reached::States) -> _);
    call!(engine::campaigns::reached::States::reached, (&engine::campaigns::reached::States) -> engine::campaigns::reached::Reached);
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
    call!(engine::cases::action_changes::step, (&mut scenarios::Draw, u64) -> i64);
    literal!(engine::cases::cause::Cause { invariant: String, rule: String, step: Option<String> });
    call!(engine::cases::cause::Cause::new, (&str, &str, Option<String>) -> engine::cases::cause::Cause);
    call!(engine::cases::cause::Cause::of, (&engine::cases::cause::Stepped) -> Option<engine::cases::cause::Cause>);
    call!(engine::cases::cause::Cause::id, (&engine::cases::cause::Cause) -> String);
    call!(engine::cases::cause::Cause::words, (&engine::cases::cause::Cause) -> String);
    literal!(engine::cases::cause::Stepped { outcome: sim::Outcome, step: Option<sim::Step> });
    exhaustive!(engine::cases::comparison::Comparison { Same, OtherTrace, OtherViolation, NoViolation, New, StillNone });
    call!(engine::cases::comparison::Comparison::of, (&vopr::kmb::Kmb, &sim::Outcome) -> engine::cases::comparison::Comparison);
    call!(engine::cases::comparison::Comparison::of_file, (&vopr::kmb::KmbFile, &engine::cases::cause::Stepped) -> engine::cases::comparison::Comparison);
    call!(engine::cases::comparison::Comparison::name, (engine::cases::comparison::Comparison) -> &str);
    call!(engine::cases::comparison::Comparison::words, (engine::cases::comparison::Comparison) -> &str);
    constant!(engine::cases::crash::NAME: &str);
    call!(engine::cases::crash::cause_in, (&str) -> Option<engine::cases::cause::Cause>);
    call!(engine::cases::description::actions, (&sim::Case, Option<&engine::systems::Engine>) -> Vec<String>);
    call!(engine::cases::description::origin, (&vopr::kmb::Kmb) -> String);
    call!(engine::cases::description::quorums, (&sim::Case) -> String);
    call!(engine::cases::description::withdrawn, (&sim::Case) -> String);
    exhaustive!(engine::cases::fault_classes::FaultClass { Network, Storage, Crash, Clock, Byzantine });
    call!(engine::cases::fault_classes::restrict, (&mut sim::Case, &[engine::cases::fault_classes::FaultClass]) -> ());
    call!(engine::cases::ignored::check, (&vopr::SystemEntry, &str) -> std::result::Result<(), vopr::Error>);
    call!(engine::cases::ignored::read, (&vopr::SystemEntry, &std::path::Path) -> std::result::Result<Vec<String>, vopr::Error>);
    call!(engine::cases::ignored::stored, (&vopr::SystemEntry, &str, &str) -> std::result::Result<String, vopr::Error>);
    call!(engine::cases::ignored::today, () -> _);
    constant!(engine::cases::limits::IGNORED_MAX: usize);
    call!(engine::cases::limits::check, (&sim::Case) -> std::result::Result<(), String>);
    call!(engine::cases::limits::check_ignored, (&str) -> std::result::Result<(), String>);
    call!(engine::cases::limits::check_name, (&str, &str) -> std::result::Result<(), String>);
    call!(engine::cases::limits::check_sentence, (&str, &str) -> std::result::Result<(), String>);
    call!(engine::cases::limits::check_stored, (&sim::Case) -> std::result::Result<(), String>);
    call!(engine::cases::observed::with_all_replicas, (&sim::Case, &[sim::Seen]) -> std::borrow::Cow<sim::Case>);
    constant!(engine::cases::revision::REVISION: u32);
    call!(engine::cases::revision::added_since, (Option<u32>) -> &[&str]);
    call!(engine::cases::revision::covers, (&str, &str, &str) -> bool);
    call!(engine::cases::revision::former_bugs, (&str, Option<u32>) -> _);
    call!(engine::cases::revision::has_changed, (&str, Option<u32>) -> bool);
    call!(engine::cases::revision::invariant_of, (&str, &str) -> &str);
    call!(engine::cases::revision::successors, (&str) -> &[&str]);
    call!(engine::cases::revision::withdrawn, (&str, &str) -> Option<&str>);
    call!(engine::cases::seeds::fresh, () -> u64);
    call!(engine::cases::seeds::mix, (u64, &str, u64) -> u64);
    call!(engine::cases::seeds::of_iteration, (u64, &str, u64) -> u64);
    exhaustive!(engine::cases::subprocess::Ending { Exited { 0: u8, 1: Vec<u8> }, Exceeded { 0: engine::cases::subprocess::Excess }, Died { 0:
        std::process::ExitStatus } });
    exhaustive!(engine::cases::subprocess::Excess { Time { 0: std::time::Duration }, Memory { 0: u64 } });
    constant!(engine::cases::subprocess::HERE: &str);
    literal!(engine::cases::subprocess::Limits { time: Option<std::time::Duration>, megabytes: u64 });
    constant!(engine::cases::subprocess::Limits::OF_A_RUN: engine::cases::subprocess::Limits);
    call!(engine::cases::subprocess::Limits::usual, () -> engine::cases::subprocess::Limits);
    call!(engine::cases::subprocess::Limits::time_of_a_run, (engine::cases::subprocess::Limits) -> std::time::Duration);
    call!(engine::cases::subprocess::Limits::options, (engine::cases::subprocess::Limits) -> String);
    call!(engine::cases::subprocess::Limits::exceeded, (engine::cases::subprocess::Limits, &std::process::Child, std::time::Duration) ->
        Option<engine::cases::subprocess::Excess>);
    call!(engine::cases::subprocess::Output::pause, (&mut engine::cases::subprocess::Output) -> ());
    call!(engine::cases::subprocess::Output::whole, (engine::cases::subprocess::Output) -> Vec<u8>);
    constant!(engine::cases::subprocess::TIME_OF_A_RUN: std::time::Duration);
    call!(engine::cases::subprocess::command, (Option<&std::path::Path>) -> std::io::Result<std::process::Command>);
    call!(engine::cases::subprocess::end_with_parent, () -> ());
    call!(engine::cases::subprocess::exit_code, (std::process::ExitStatus) -> Option<u8>);
    call!(engine::cases::subprocess::exit_code_here, (u8) -> u8);
    call!(engine::cases::subprocess::handed_over, () -> std::io::Result<Vec<u8>>);
    call!(engine::cases::subprocess::start, (&mut std::process::Command, &[u8]) -> std::io::Result<std::process::Child>);
    call!(engine::cases::subprocess::stop_with_parent, (std::sync::Arc<std::sync::atomic::AtomicBool>) -> ());
    call!(engine::cases::subprocess::this_program, () -> std::io::Result<std::process::Command>);
    call!(engine::cases::subprocess::wait, (std::process::Child, engine::cases::subprocess::Limits, &std::sync::atomic::AtomicBool) ->
        std::io::Result<engine::cases::subprocess::Ending>);
    literal!(engine::cases::violation::BrokenRule { invariant: String, rule: String });
    call!(engine::cases::violation::BrokenRule::words, (&engine::cases::violation::BrokenRule, Option<&str>) -> String);
    call!(engine::entry::fuzz_entry::describe, (&str, &[u8], &mut std::fmt::Formatter) -> std::fmt::Result);
    call!(engine::entry::fuzz_entry::hooks::test_input, (&str, &[u8]) -> i32);
    call!(engine::entry::fuzz_entry::replayed_on, (&vopr::SystemEntry, &[u8], &std::path::Path, bool) -> std::result::Result<String, vopr::Error>);
    call!(engine::entry::fuzz_entry::start, (&str, vopr::FuzzSetup) -> ());
    literal!(engine::measure::bench::Benchmark { system: &vopr::SystemEntry, bugs: Vec<(&sim::Bug, String)>, arms: Vec<engine::measure::bench::trial::Arm>,
        trials: u32, ratio: Option<u32>, settings: engine::measure::bench::Settings, directory: std::path::PathBuf, jobs: usize });
    call!(engine::measure::bench::Benchmark::run, (&engine::measure::bench::Benchmark, &std::sync::atomic::AtomicBool, &_) ->
        std::result::Result<Vec<engine::measure::bench::Trial>, vopr::Error>);
    call!(engine::measure::bench::Benchmark::failures, (&engine::measure::bench::Benchmark) -> std::path::PathBuf);
    literal!(engine::measure::bench::Settings { version: u32, system: String, system_version: String, seed: u64, cpu_milliseconds: Option<u64>, runs:
        Option<u64>, target: Option<String>, random_factor: u32, without: Vec<vopr::mutator::Change> });
    literal!(engine::measure::bench::Trial { bug: String, arm: engine::measure::bench::trial::Arm, number: u32, found: engine::measure::bench::trial::Found });
    call!(engine::measure::bench::Trial::seconds, (&engine::measure::bench::Trial) -> engine::measure::bench::statistics::Time);
    call!(engine::measure::bench::Trial::runs, (&engine::measure::bench::Trial) -> engine::measure::bench::statistics::Time);
    literal!(engine::measure::bench::blind::Blind { bugs: Vec<&engine::measure::bench::blind::Hidden>, searches: Vec<engine::measure::bench::blind::Search>,
        earlier: Option<std::path::PathBuf>, trials: u32, settings: engine::measure::bench::blind::Settings, directory: std::path::PathBuf, jobs: usize });
    call!(engine::measure::bench::blind::Blind::run, (&engine::measure::bench::blind::Blind, &std::sync::atomic::AtomicBool, &_) ->
        std::result::Result<Vec<engine::measure::bench::blind::Trial>, vopr::Error>);
    call!(engine::measure::bench::blind::Blind::failures, (&engine::measure::bench::blind::Blind) -> std::path::PathBuf);
    constant!(engine::measure::bench::blind::HIDDEN: &[engine::measure::bench::blind::Hidden]);
    literal!(engine::measure::bench::blind::Hidden { system: &str, name: &str, cause: Option<(&str, Option<&str>)>, is_aside: bool });
    call!(engine::measure::bench::blind::Hidden::is_cluster, (&engine::measure::bench::blind::Hidden) -> bool);
    call!(engine::measure::bench::blind::Hidden::is_safe, (&engine::measure::bench::blind::Hidden) -> bool);
    call!(engine::measure::bench::blind::Report::new, (&engine::measure::bench::blind::Blind, &[engine::measure::bench::blind::Trial]) ->
        engine::measure::bench::blind::Report);
    call!(engine::measure::bench::blind::Report::human, (&engine::measure::bench::blind::Report) -> String);
    call!(engine::measure::bench::blind::Report::compact, (&engine::measure::bench::blind::Report) -> String);
    call!(engine::measure::bench::blind::Report::json, (&engine::measure::bench::blind::Report) -> _);
    exhaustive!(engine::measure::bench::blind::Search { Fuzz, Run, Earlier });
    call!(engine::measure::bench::blind::Search::name, (engine::measure::bench::blind::Search) -> &str);
    literal!(engine::measure::bench::blind::Settings { version: u32, seed: u64, cpu_milliseconds: u64, without: Vec<vopr::mutator::Change> });
    literal!(engine::measure::bench::blind::Trial { bug: String, search: engine::measure::bench::blind::Search, trial: u32, found:
        engine::measure::bench::trial::Found });
    call!(engine::measure::bench::blind::listed, (&std::path::Path) -> std::result::Result<&[engine::measure::bench::blind::Hidden], vopr::Error>);
    call!(engine::measure::bench::needles::of_system, (&str) -> _);
    call!(engine::measure::bench::needles::target, (&vopr::SystemEntry, &str) -> std::result::Result<engine::search::targets::Target, vopr::Error>);
    call!(engine::measure::bench::needles::target_of, (&str, &sim::Bug) -> &str);
    call!(engine::measure::bench::plot::svg, (&[engine::measure::bench::trial::Arm], &[engine::measure::bench::Trial]) -> String);
    literal!(engine::measure::bench::report::Comparison { with: engine::measure::bench::trial::Arm, seconds: engine::measure::bench::report::Difference, runs:
        engine::measure::bench::report::Difference });
    literal!(engine::measure::bench::report::Difference { p: Option<f64>, p_corrected: Option<f64>, superiority: Option<f64>, ratio: Option<f64>,
        ratio_is_lower_bound: bool });
    literal!(engine::measure::bench::report::Line { bug: String, target: String, arms: Vec<engine::measure::bench::report::Row>, comparisons:
        Vec<engine::measure::bench::report::Comparison> });
    call!(engine::measure::bench::report::Report::new, (&engine::measure::bench::Benchmark, &[engine::measure::bench::Trial]) ->
        engine::measure::bench::report::Report);
    call!(engine::measure::bench::report::Report::score, (&engine::measure::bench::report::Report, engine::measure::bench::trial::Arm, _, bool) ->
        engine::measure::bench::report::Score);
    call!(engine::measure::bench::report::Report::human, (&engine::measure::bench::report::Report) -> String);
    call!(engine::measure::bench::report::Report::compact, (&engine::measure::bench::report::Report) -> String);
    call!(engine::measure::bench::report::Report::markdown, (&engine::measure::bench::report::Report) -> String);
    call!(engine::measure::bench::report::Report::json, (&engine::measure::bench::report::Report) -> _);
    literal!(engine::measure::bench::report::Row { arm: engine::measure::bench::trial::Arm, trials: usize, found: usize, median_seconds: Option<f64>,
        median_runs: Option<f64> });
    literal!(engine::measure::bench::report::Score { sooner: usize, later: usize, neither: usize });
    call!(engine::measure::bench::statistics::holm, (&[Option<f64>]) -> Vec<Option<f64>>);
    call!(engine::measure::bench::statistics::log_rank, (&[engine::measure::bench::statistics::Time], &[engine::measure::bench::statistics::Time]) ->
        Option<f64>);
    call!(engine::measure::bench::statistics::median, (&[engine::measure::bench::statistics::Time]) -> Option<f64>);
    call!(engine::measure::bench::statistics::median_at_least, (&[engine::measure::bench::statistics::Time]) -> Option<f64>);
    call!(engine::measure::bench::statistics::superiority, (&[engine::measure::bench::statistics::Time], &[engine::measure::bench::statistics::Time]) ->
        Option<f64>);
    constant!(engine::measure::bench::trial::ANY_RULE: &str);
    exhaustive!(engine::measure::bench::trial::Arm { Guided, Random, Baselines, Continued });
    call!(engine::measure::bench::trial::Arm::name, (engine::measure::bench::trial::Arm) -> &str);
    call!(engine::measure::bench::trial::Arm::is_guided, (engine::measure::bench::trial::Arm) -> bool);
    literal!(engine::measure::bench::trial::Found { runs: u64, seconds: f64, invariant: Option<String>, states: usize, unplanted: usize });
    literal!(engine::measure::bench::trial::Options { target: String, arm: engine::measure::bench::trial::Arm, system: &vopr::SystemEntry, bugs: Vec<String>,
        seed: u64, cpu_milliseconds: Option<u64>, runs: Option<u64>, corpus: std::path::PathBuf, failures: std::path::PathBuf, without:
        Vec<vopr::mutator::Change> });
    call!(engine::measure::bench::trial::run, (&engine::measure::bench::trial::Options, vopr::Driver) -> std::result::Result<u8, vopr::Error>);
    call!(engine::measure::bench::trial::run_until, (&engine::measure::bench::trial::Options, Option<engine::stored::known::Entry>, vopr::Driver) ->
        std::result::Result<u8, vopr::Error>);
    literal!(engine::measure::matrix::Caught { invariant: &str, rule: &str, run: u64, seed: String });
    literal!(engine::measure::matrix::Cell { scenario: &str, bug: Option<&str>, own: bool, runs: u64, vacuous: u64, caught:
        Option<engine::measure::matrix::Caught>, otherwise: Option<engine::measure::matrix::Caught> });
    call!(engine::measure::matrix::Cell::wrong, (&engine::measure::matrix::Cell) -> bool);
    literal!(engine::measure::matrix::Matrix { system: &vopr::SystemEntry, scenarios: Vec<scenarios::Scenario>, bugs: Vec<&sim::Bug>, own: bool, iterations:
        u64, correct_iterations: u64, seed: u64, jobs: usize });
    call!(engine::measure::matrix::Matrix::run, (&engine::measure::matrix::Matrix, &std::sync::atomic::AtomicBool, &_) ->
        std::result::Result<Vec<engine::measure::matrix::Cell>, vopr::Error>);
    call!(engine::measure::matrix::Matrix::run_with_unchecked, (&engine::measure::matrix::Matrix, &std::sync::atomic::AtomicBool, &_) ->
        std::result::Result<Vec<(engine::measure::matrix::Cell, engine::campaigns::unchecked::Unchecked)>, vopr::Error>);
    call!(engine::process::crash::CrashFile::of, (&mut std::process::Command) -> engine::process::crash::CrashFile);
    call!(engine::process::crash::record, () -> ());
    constant!(engine::process::judge::COMMAND: &str);
    exhaustive!(engine::process::judge::Ended { Passed, Violated { 0: engine::cases::cause::Cause }, Died { 0: String } });
    call!(engine::process::judge::Judge::of_this_program, (engine::cases::subprocess::Limits) -> std::result::Result<engine::process::judge::Judge,
        vopr::Error>);
    call!(engine::process::judge::Judge::of, (&std::path::Path, engine::cases::subprocess::Limits) -> std::result::Result<engine::process::judge::Judge,
        vopr::Error>);
    call!(engine::process::judge::Judge::run, (&mut engine::process::judge::Judge, &sim::Case) -> std::result::Result<engine::process::judge::Judged,
        vopr::Error>);
    call!(engine::process::judge::Judge::begin, (&mut engine::process::judge::Judge, &sim::Case, bool) -> std::result::Result<(), vopr::Error>);
    call!(engine::process::judge::Judge::finish, (&mut engine::process::judge::Judge) -> std::result::Result<engine::process::judge::Judged, vopr::Error>);
    literal!(engine::process::judge::Judged { ended: engine::process::judge::Ended, is_clean: bool, violation: Option<vopr::kmb::Expected>, digest: u64, events:
        u64, reached: Vec<u32>, moments: Vec<sim::coverage::Moment> });
    call!(engine::process::judge::Judged::failed, (&engine::process::judge::Judged) -> bool);
    call!(engine::process::judge::Judged::kmb, (&engine::process::judge::Judged, sim::Case, &str, vopr::kmb::Origin) -> vopr::kmb::KmbFile);
    call!(engine::process::judge::serve, () -> std::result::Result<u8, vopr::Error>);
    literal!(engine::search::corpus::Found { inputs: Vec<engine::search::corpus::Input>, skipped: Vec<String> });
    literal!(engine::search::corpus::Input { path: std::path::PathBuf, bytes: Vec<u8> });
    call!(engine::search::corpus::Input::given_name, (&engine::search::corpus::Input) -> Option<&str>);
    call!(engine::search::corpus::Input::is_named, (&engine::search::corpus::Input) -> bool);
    literal!(engine::search::corpus::Weighed { slots: Vec<u32>, bytes: usize, kept: bool });
    call!(engine::search::corpus::add, (&std::path::Path, Option<&str>, &[u8]) -> std::io::Result<bool>);
    call!(engine::search::corpus::cover, (&[engine::search::corpus::Weighed], usize) -> Vec<usize>);
    call!(engine::search::corpus::cover_past_known, (&[engine::search::corpus::Weighed], &[bool], usize) -> Vec<usize>);
    call!(engine::search::corpus::express, (&engine::search::targets::Target, &vopr::kmb::Kmb) -> std::result::Result<Vec<u8>, String>);
    call!(engine::search::corpus::hash_name, (&[u8]) -> String);
    call!(engine::search::corpus::nearest, (&engine::search::targets::Target, &vopr::kmb::Kmb) -> std::result::Result<Vec<u8>, String>);
    call!(engine::search::corpus::read, (&[std::path::PathBuf]) -> std::result::Result<engine::search::corpus::Found, vopr::Error>);
    call!(engine::search::corpus::seeds_of, (&str) -> std::path::PathBuf);
    literal!(engine::search::explore::Exploration { system: &vopr::SystemEntry, bugs: Vec<String>, ignored: Vec<String>, seed: u64, iterations: u64, faults:
        Option<Vec<engine::cases::fault_classes::FaultClass>>, check_determinism: bool, coverage: bool, jobs: usize });
    call!(engine::search::explore::Exploration::explore, (&engine::search::explore::Exploration, &scenarios::Scenario, &std::sync::atomic::AtomicBool, &mut _)
        -> std::result::Result<std::result::Result<engine::search::explore::Explored, engine::search::explore_process::Death>, vopr::Error>);
    call!(engine::search::explore::Exploration::new, (&vopr::SystemEntry, u64) -> engine::search::explore::Exploration);
    call!(engine::search::explore::Exploration::case, (&engine::search::explore::Exploration, &scenarios::Scenario, u64) -> sim::Case);
    call!(engine::search::explore::Exploration::explore_under, (&engine::search::explore::Exploration, &engine::search::tolerance::Tolerance,
        &scenarios::Scenario, &std::sync::atomic::AtomicBool, &mut _) -> std::result::Result<std::result::Result<engine::search::explore::Explored,
        engine::search::explore_process::Death>, vopr::Error>);
    literal!(engine::search::explore::Explored { tally: engine::search::summary::Tally, elapsed: std::time::Duration });
    constant!(engine::search::explore_process::COMMAND: &str);
    literal!(engine::search::explore_process::Death { how: String, kmb: Option<Box<vopr::kmb::Kmb>>, runs: u64, elapsed: std::time::Duration });
    call!(engine::search::explore_process::work, (&std::sync::Arc<std::sync::atomic::AtomicBool>) -> std::result::Result<u8, vopr::Error>);
    call!(engine::search::formats::is_format, (&str) -> bool);
    call!(engine::search::formats::read_packed, (&[u8]) -> ());
    call!(engine::search::formats::reader, (&str) -> Option<engine::search::formats::Reader>);
    literal!(engine::search::fuzzing::Death { target: String, status: String, scenario: String, count: u64, input: Option<std::path::PathBuf>, file:
        Option<std::path::PathBuf> });
    call!(engine::search::fuzzing::Death::how, (&engine::search::fuzzing::Death) -> String);
    exhaustive!(engine::search::fuzzing::Message { Status { runs: u64, violated: u64, slots: Vec<u32>, slots_of_corpus: Vec<u32>, checks: Vec<u64>, ignored:
        engine::campaigns::counts::Counts, properties: engine::campaigns::counts::Counts }, Found { 0: engine::campaigns::finding::Finding }, Again { 0:
        engine::cases::violation::BrokenRule }, NotSaved { error: String }, Met { file: std::path::PathBuf, runs: u64 }, Done });
    constant!(engine::search::fuzzing::SAVED_OF_A_RULE: usize);
    literal!(engine::search::fuzzing::campaign::Campaign { name: String, system: &vopr::SystemEntry, bugs: Vec<String>, targets:
        Vec<engine::search::targets::Target>, scenario_file: Option<std::path::PathBuf>, time: Option<std::time::Duration>, runs: Option<u64>, jobs: usize,
        corpus: std::path::PathBuf, output_directory: std::path::PathBuf, stop_on_first: bool, stop_on: Vec<String>, seed: u64 });
    call!(engine::search::fuzzing::campaign::Campaign::run, (&engine::search::fuzzing::campaign::Campaign, &std::sync::atomic::AtomicBool) ->
        std::result::Result<engine::search::fuzzing::campaign::Summary, vopr::Error>);
    call!(engine::search::fuzzing::campaign::Campaign::corpus, (&engine::search::fuzzing::campaign::Campaign, &engine::search::targets::Target) ->
        std::path::PathBuf);
    call!(engine::search::fuzzing::campaign::Campaign::worker_log, (&engine::search::fuzzing::campaign::Campaign, &engine::search::targets::Target, usize) ->
        std::path::PathBuf);
    call!(engine::search::fuzzing::campaign::Campaign::run_under, (&engine::search::fuzzing::campaign::Campaign, &engine::search::tolerance::Tolerance,
        &std::sync::atomic::AtomicBool) -> std::result::Result<engine::search::fuzzing::campaign::Summary, vopr::Error>);
    call!(engine::search::fuzzing::campaign::Campaign::run_sharing, (&engine::search::fuzzing::campaign::Campaign, &engine::search::tolerance::Tolerance,
        Option<&engine::search::sharing::Sharing>, &std::sync::atomic::AtomicBool) -> std::result::Result<engine::search::fuzzing::campaign::Summary,
        vopr::Error>);
    literal!(engine::search::fuzzing::campaign::Known { target: String, rule: engine::cases::violation::BrokenRule, file: std::path::PathBuf });
    fields!(engine::search::fuzzing::campaign::Running { campaign: &engine::search::fuzzing::campaign::Campaign, known:
        Vec<engine::search::fuzzing::campaign::Known>, seeds: Vec<engine::search::fuzzing::seed_corpus::SeedCorpus>, summary:
        engine::search::fuzzing::campaign::Summary });
    call!(engine::search::fuzzing::campaign::Running::note, (&mut engine::search::fuzzing::campaign::Running, engine::campaigns::campaign_log::Record) -> ());
    call!(engine::search::fuzzing::campaign::Running::progress, (&engine::search::fuzzing::campaign::Running, usize) ->
        engine::campaigns::campaign_log::Progress);
    call!(engine::search::fuzzing::campaign::Running::found, (&mut engine::search::fuzzing::campaign::Running, engine::campaigns::finding::Finding) -> bool);
    call!(engine::search::fuzzing::campaign::Running::deaths, (&engine::search::fuzzing::campaign::Running) -> u64);
    fields!(engine::search::fuzzing::campaign::Share { elapsed: std::time::Duration, turns: u64, runs: u64, violated: u64, states:
        engine::campaigns::reached::States, corpus: usize, checks: Vec<u64>, ignored: engine::campaigns::counts::Counts, known:
        engine::campaigns::counts::Counts, undecided: u64, unchecked: engine::campaigns::unchecked::Unchecked, properties: engine::campaigns::counts::Counts,
        met: Option<std::path::PathBuf>, last_turn: (usize, std::time::Duration) });
    call!(engine::search::fuzzing::campaign::Share::saturated, (&engine::search::fuzzing::campaign::Share) -> bool);
    literal!(engine::search::fuzzing::campaign::Summary { elapsed: std::time::Duration, shares: Vec<engine::search::fuzzing::campaign::Share>, findings:
        Vec<engine::campaigns::finding::Finding>, duplicates: Vec<engine::campaigns::finding::Finding>, again: Vec<engine::search::fuzzing::campaign::Known>,
        deaths: Vec<engine::search::fuzzing::Death>, interrupted: bool, failed: Option<vopr::Error> });
    call!(engine::search::fuzzing::campaign::Summary::step, (&engine::search::fuzzing::campaign::Summary, &std::path::Path) -> Option<&str>);
    call!(engine::search::fuzzing::campaign::Summary::cause, (&engine::search::fuzzing::campaign::Summary, &engine::campaigns::finding::Finding) ->
        engine::cases::cause::Cause);
    call!(engine::search::fuzzing::campaign::Summary::cause_again, (&engine::search::fuzzing::campaign::Summary, &engine::search::fuzzing::campaign::Known) ->
        engine::cases::cause::Cause);
    call!(engine::search::fuzzing::campaign::Summary::groups, (&engine::search::fuzzing::campaign::Summary) -> Vec<engine::campaigns::causes::Group>);
    call!(engine::search::fuzzing::campaign::Summary::runs, (&engine::search::fuzzing::campaign::Summary) -> u64);
    call!(engine::search::fuzzing::campaign::Summary::violated, (&engine::search::fuzzing::campaign::Summary) -> u64);
    call!(engine::search::fuzzing::campaign::Summary::known, (&engine::search::fuzzing::campaign::Summary) -> engine::campaigns::counts::Counts);
    call!(engine::search::fuzzing::campaign::Summary::states, (&engine::search::fuzzing::campaign::Summary) -> usize);
    call!(engine::search::fuzzing::campaign::Summary::corpus, (&engine::search::fuzzing::campaign::Summary) -> usize);
    call!(engine::search::fuzzing::campaign::Summary::deaths_of, (&engine::search::fuzzing::campaign::Summary, &str) -> u64);
    call!(engine::search::fuzzing::campaign::Summary::fails, (&engine::search::fuzzing::campaign::Summary) -> bool);
    call!(engine::search::fuzzing::campaign::Summary::is_cut_off, (&engine::search::fuzzing::campaign::Summary) -> bool);
    call!(engine::search::fuzzing::campaign::create_corpora, (&engine::search::fuzzing::campaign::Campaign) -> std::result::Result<(), vopr::Error>);
    call!(engine::search::fuzzing::campaign::files_in, (&std::path::Path) -> usize);
    call!(engine::search::fuzzing::last_input::LastInput::create, (&std::path::Path) -> std::io::Result<engine::search::fuzzing::last_input::LastInput>);
    call!(engine::search::fuzzing::last_input::LastInput::begin, (&mut engine::search::fuzzing::last_input::LastInput, u64, u64, bool, &[u8]) -> ());
    literal!(engine::search::fuzzing::last_input::Left { runs: u64, violated: u64, of_corpus: bool, input: Option<Vec<u8>> });
    call!(engine::search::fuzzing::last_input::Left::read, (&std::path::Path) -> engine::search::fuzzing::last_input::Left);
    call!(engine::search::fuzzing::last_input::hash, (&[u8]) -> [u8; 32]);
    call!(engine::search::fuzzing::last_input::read_hashes, (&std::path::Path) -> engine::search::fuzzing::last_input::Hashes);
    call!(engine::search::fuzzing::opening::search, (&[std::ffi::OsString], vopr::Driver, Box<_>, u32, &std::path::Path) -> i32);
    call!(engine::search::fuzzing::seed_corpus::SeedCorpus::find, (&str, &std::path::Path, &std::path::Path) ->
        std::result::Result<engine::search::fuzzing::seed_corpus::SeedCorpus, vopr::Error>);
    call!(engine::search::fuzzing::seed_corpus::SeedCorpus::folders, (&engine::search::fuzzing::seed_corpus::SeedCorpus) -> &[std::path::PathBuf]);
    call!(engine::search::fuzzing::seed_corpus::leave_out_built_in, () -> ());
    call!(engine::search::fuzzing::seed_corpus::packed, (&str) -> std::result::Result<Option<engine::search::packed::Packed>, vopr::Error>);
    literal!(engine::search::fuzzing::turn::Turn { number: usize, index: usize, time: Option<std::time::Duration>, runs: Option<u64> });
    call!(engine::search::fuzzing::turn::Turn::run, (engine::search::fuzzing::turn::Turn, &mut engine::search::fuzzing::campaign::Running,
        &std::sync::atomic::AtomicBool) -> std::result::Result<(), vopr::Error>);
    literal!(engine::search::fuzzing::worker::Judging { found: Vec<std::path::PathBuf>, known: engine::stored::known::Known, megabytes: u64 });
    constant!(engine::search::fuzzing::worker::MEMORY_MEGABYTES_MAX: u64);
    literal!(engine::search::fuzzing::worker::Options { target: String, scenario_file: Option<std::path::PathBuf>, system: &vopr::SystemEntry, bugs:
        Vec<String>, ignored: Vec<String>, toward: Option<sim::coverage::Goal>, output_dir: std::path::PathBuf, corpus: std::path::PathBuf, seeds:
        Vec<std::path::PathBuf>, last_input: std::path::PathBuf, shut_out: std::path::PathBuf, seed: u32, runs: Option<u64>, milliseconds: Option<u64>, shared:
        bool, known: Vec<engine::cases::violation::BrokenRule> });
    call!(engine::search::fuzzing::worker::run, (&engine::search::fuzzing::worker::Options, vopr::Driver) -> std::result::Result<u8, vopr::Error>);
    call!(engine::search::fuzzing::worker::work, (&engine::search::fuzzing::worker::Options, engine::search::fuzzing::worker::Judging, vopr::Driver) ->
        std::result::Result<u8, vopr::Error>);
    call!(engine::search::fuzzing::worker::work_sharing, (&engine::search::fuzzing::worker::Options, engine::search::fuzzing::worker::Judging,
        Option<engine::search::sharing::inbox::Inbox>, vopr::Driver) -> std::result::Result<u8, vopr::Error>);
    call!(engine::search::idle::Fates::add, (&mut engine::search::idle::Fates, &scenarios::Scenario, &sim::Case, &engine::systems::Engine) -> ());
    call!(engine::search::idle::Fates::merge, (&mut engine::search::idle::Fates, engine::search::idle::Fates) -> ());
    call!(engine::search::idle::Fates::never, (&engine::search::idle::Fates) -> std::collections::BTreeMap<usize, String>);
    call!(engine::search::idle::ignored_settings, (&scenarios::Scenario, &[sim::Case], &mut engine::systems::Engine) -> Vec<String>);
    call!(engine::search::input_paths::is_target, (&str) -> bool);
    call!(engine::search::input_paths::target_of, (&std::path::Path) -> Option<String>);
    constant!(engine::search::packed::EXTENSION: &str);
    constant!(engine::search::packed::FILE_BYTES_MAX: usize);
    constant!(engine::search::packed::FORMAT_VERSION: u16);
    constant!(engine::search::packed::HEADER_BYTES: usize);
    constant!(engine::search::packed::INPUTS_MAX: usize);
    constant!(engine::search::packed::INPUT_BYTES_MAX: usize);
    constant!(engine::search::packed::MAGIC: [u8; 8]);
    constant!(engine::search::packed::NAME_BYTES_MAX: usize);
    literal!(engine::search::packed::Packed { inputs: std::collections::BTreeMap<String, Vec<u8>> });
    call!(engine::search::packed::Packed::encode, (&engine::search::packed::Packed) -> std::result::Result<Vec<u8>, engine::search::packed::PackedError>);
    call!(engine::search::packed::Packed::decode, (&[u8]) -> std::result::Result<engine::search::packed::Packed, engine::search::packed::PackedError>);
    call!(engine::search::packed::Packed::read, (&std::path::Path) -> std::result::Result<engine::search::packed::Packed, vopr::Error>);
    call!(engine::search::packed::Packed::input_bytes, (&engine::search::packed::Packed) -> usize);
    exhaustive!(engine::search::packed::PackedError { TooLarge, TooMany, TooShort { 0: usize }, NotPacked, Version { 0: u16 }, Length { stated: u64, found: u64
        }, Damaged, Input { 0: usize, 1: &str } });
    call!(engine::search::packed::is_packed, (&std::path::Path) -> bool);
    call!(engine::search::packed::is_plain_name, (&str) -> bool);
    call!(engine::search::past_known::checking_only, (&sim::Case, &str) -> sim::Case);
    call!(engine::search::past_known::is_selective, (&sim::Case) -> bool);
    call!(engine::search::past_known::violation_behind, (&mut engine::systems::Engine, &sim::Case, &engine::cases::cause::Stepped,
        &engine::stored::known::Known) -> Option<(sim::Case, engine::cases::cause::Stepped)>);
    variants!(engine::search::regress::Basis { Rates, RatesOfNewCause, Sooner { now: u64, before: u64 }, NeverBefore { runs: u64 }, NotReachedBefore { runs: u64
        }, HiddenBefore { 0: Box<vopr::kmb::KmbFile> }, PerhapsAConsequence { 0: Box<vopr::kmb::KmbFile> }, SameBefore, LessProgress { before: u64, now: u64 }
        });
    call!(engine::search::regress::Basis::is_undecided, (&engine::search::regress::Basis) -> bool);
    fields!(engine::search::regress::Counts { cases: u64, changed: u64, worse: u64, better: u64, deaths: u64, left_out: u64, past_known: u64, stops_at_known:
        bool });
    literal!(engine::search::regress::Difference { kind: engine::search::regress::Kind, ended: engine::process::judge::Ended, cases: usize, kmb:
        vopr::kmb::KmbFile, rates: engine::search::regress::Rates });
    exhaustive!(engine::search::regress::Kind { Regression, Fix, NewlyVisible });
    literal!(engine::search::regress::Rates { seeds: u64, before: u64, now: u64 });
    literal!(engine::search::regress::Regress { system: &vopr::SystemEntry, before: &std::path::Path, bugs: [Vec<String>; 2], known:
        engine::stored::known::Known, scenarios: Vec<scenarios::Scenario>, iterations: u64, corpora: Vec<(engine::search::targets::Target, Vec<Vec<u8>>)>,
        target: engine::search::targets::Target, runs: u64, seed: u64, limits: engine::cases::subprocess::Limits });
    call!(engine::search::regress::Regress::compare_builds, (&engine::search::regress::Regress, &mut _, &mut _) ->
        std::result::Result<engine::search::regress::Counts, vopr::Error>);
    call!(engine::search::regress::Regress::run, (&engine::search::regress::Regress, &mut _, &mut _) -> std::result::Result<engine::search::regress::Counts,
        vopr::Error>);
    literal!(engine::search::sharing::Member { name: &str, system: &str, bugs: &[String], targets: &[engine::search::targets::Target], scenario_file:
        Option<&std::path::Path>, directory: &std::path::Path, jobs: usize });
    call!(engine::search::sharing::Sharing::join, (&str, std::time::Duration, &engine::search::sharing::Member) ->
        std::result::Result<engine::search::sharing::Sharing, vopr::Error>);
    call!(engine::search::sharing::Sharing::never_reached, (&engine::search::sharing::Sharing) -> Option<vopr::Error>);
    call!(engine::search::sharing::Sharing::last_round, (&engine::search::sharing::Sharing) -> bool);
    call!(engine::search::sharing::Sharing::leave, (engine::search::sharing::Sharing) -> ());
    call!(engine::search::sharing::fleet::Fleet::at, (&str, &std::path::Path) -> std::result::Result<engine::search::sharing::fleet::Fleet, vopr::Error>);
    call!(engine::search::sharing::fleet::Fleet::directory, (&engine::search::sharing::fleet::Fleet) -> &std::path::Path);
    call!(engine::search::sharing::fleet::Fleet::refresh, (&mut engine::search::sharing::fleet::Fleet) -> std::result::Result<Vec<String>, vopr::Error>);
    call!(engine::search::sharing::inbox::Inbox::new, (&str, &[String], Option<std::path::PathBuf>) -> engine::search::sharing::inbox::Inbox);
    call!(engine::search::sharing::inbox::Inbox::with_focus, (engine::search::sharing::inbox::Inbox, std::path::PathBuf) ->
        engine::search::sharing::inbox::Inbox);
    call!(engine::search::sharing::inbox::Inbox::finding, (&engine::search::sharing::inbox::Inbox, &str) -> String);
    call!(engine::search::sharing::inbox::Inbox::next, (&mut engine::search::sharing::inbox::Inbox, &mut [u8]) -> Option<usize>);
    call!(engine::search::sharing::inbox::Inbox::has_handed, (&engine::search::sharing::inbox::Inbox, &[u8]) -> bool);
    call!(engine::search::sharing::inbox::Inbox::saw, (&mut engine::search::sharing::inbox::Inbox, &[u8], &[u32]) -> ());
    call!(engine::search::sharing::inbox::Inbox::is_urgent, (&engine::search::sharing::inbox::Inbox) -> bool);
    call!(engine::search::sharing::inbox::Inbox::take_news, (&mut engine::search::sharing::inbox::Inbox) -> engine::search::sharing::inbox::News);
    literal!(engine::search::sharing::inbox::News { runs: usize, own: Vec<engine::search::sharing::inbox::Reach>, arrived:
        Vec<engine::search::sharing::inbox::Reach>, merged: Option<(u64, std::time::Duration)> });
    literal!(engine::search::sharing::inbox::Reach { input: Vec<u8>, slots: Vec<u32> });
    literal!(engine::search::summary::Failure { iteration: u64, seed: u64, violation: vopr::kmb::Expected, digest: u64 });
    call!(engine::search::summary::Slots::insert, (&mut engine::search::summary::Slots, u32) -> bool);
    call!(engine::search::summary::Slots::has, (&engine::search::summary::Slots, u32) -> bool);
    call!(engine::search::summary::Slots::count, (&engine::search::summary::Slots) -> usize);
    call!(engine::search::summary::Slots::merge, (&mut engine::search::summary::Slots, &engine::search::summary::Slots) -> ());
    fields!(engine::search::summary::Tally { runs: u64, passed: u64, vacuous: u64, violated: u64, known: engine::campaigns::counts::Counts, first_known:
        std::collections::BTreeMap<String, (engine::cases::cause::Cause, engine::search::summary::Failure)>, behind_known: std::collections::BTreeSet<u64>,
        reached_situation: u64, unchecked: engine::campaigns::unchecked::Unchecked, missing: std::collections::BTreeMap<String, u64>, first_vacuous:
        Option<(u64, u64)>, first_vacuous_digest: u64, first_passed: Option<(u64, u64, u64)>, violations: std::collections::BTreeMap<String, u64>, beyond:
        std::collections::BTreeMap<String, u64>, ignored: engine::campaigns::counts::Counts, properties: engine::campaigns::counts::Counts, events: u64,
        committed: u64, service: sim::observers::service::Service, digest: u64, slots: engine::search::summary::Slots, unstable: Vec<(u64, String)>, fates:
        engine::search::idle::Fates, ignored_settings: Vec<String> });
    call!(engine::search::summary::Tally::add, (&mut engine::search::summary::Tally, u64, u64, sim::Outcome) -> ());
    call!(engine::search::summary::Tally::add_unless_known, (&mut engine::search::summary::Tally, u64, u64, engine::cases::cause::Stepped,
        &engine::stored::known::Known) -> ());
    call!(engine::search::summary::Tally::merge, (&mut engine::search::summary::Tally, engine::search::summary::Tally) -> ());
    call!(engine::search::summary::Tally::failures, (&engine::search::summary::Tally) -> Vec<&engine::search::summary::Failure>);
    call!(engine::search::summary::Tally::failures_with_causes, (&engine::search::summary::Tally) -> Vec<(&engine::cases::cause::Cause,
        &engine::search::summary::Failure)>);
    literal!(engine::search::targets::Target { name: String, system: &vopr::SystemEntry, choice: scenarios::Choice, ignored: Vec<String>, toward:
        Option<sim::coverage::Goal> });
    call!(engine::search::targets::Target::find, (&vopr::SystemEntry, &str, Option<&str>) -> std::result::Result<engine::search::targets::Target, vopr::Error>);
    call!(engine::search::targets::Target::several, (&vopr::SystemEntry, &[String]) -> std::result::Result<Vec<engine::search::targets::Target>, vopr::Error>);
    call!(engine::search::targets::Target::of_file, (&vopr::SystemEntry, &std::path::Path) -> std::result::Result<engine::search::targets::Target,
        vopr::Error>);
    call!(engine::search::targets::Target::of_scenario, (&vopr::SystemEntry, scenarios::Scenario) -> std::result::Result<engine::search::targets::Target,
        vopr::Error>);
    call!(engine::search::targets::Target::case, (&engine::search::targets::Target, &[String], &[u8]) -> sim::Case);
    call!(engine::search::targets::Target::case_of, (&engine::search::targets::Target, scenarios::Release, &[String], &[u8]) -> std::result::Result<sim::Case,
        vopr::Error>);
    call!(engine::search::targets::Target::migrated, (&engine::search::targets::Target, scenarios::Release, &[u8]) -> std::result::Result<(Vec<u8>, usize),
        vopr::Error>);
    call!(engine::search::targets::Target::canonical, (&engine::search::targets::Target, &[u8]) -> Vec<u8>);
    call!(engine::search::targets::scenario, (&str) -> std::result::Result<scenarios::Scenario, vopr::Error>);
    call!(engine::search::targets::scenario_file, (&std::path::Path) -> std::result::Result<scenarios::Scenario, vopr::Error>);
    call!(engine::search::targets::scenario_of, (&str, &std::path::Path) -> std::result::Result<scenarios::Scenario, vopr::Error>);
    call!(engine::search::targets::scenarios, (&[String], Option<u8>) -> std::result::Result<Vec<scenarios::Scenario>, vopr::Error>);
    call!(engine::search::targets::scenarios_of, (&vopr::SystemEntry, &[String], Option<u8>) -> std::result::Result<Vec<scenarios::Scenario>, vopr::Error>);
    call!(engine::search::targets::with_nearest, (&str) -> String);
    literal!(engine::search::tolerance::Tolerance { known: engine::stored::known::Known, limits: engine::cases::subprocess::Limits });
    call!(engine::search::vacuity::is_too_many, (u64, u64) -> bool);
    literal!(engine::stored::known::Entry { rule: String, step: Option<String>, reason: String });
    call!(engine::stored::known::Entry::of, (&engine::cases::cause::Cause, &str) -> engine::stored::known::Entry);
    call!(engine::stored::known::Entry::file, (&engine::stored::known::Entry, &std::path::Path) -> std::path::PathBuf);
    call!(engine::stored::known::Entry::save, (&engine::stored::known::Entry, &vopr::kmb::KmbFile, &std::path::Path) -> std::io::Result<std::path::PathBuf>);
    call!(engine::stored::known::Known::read, (&vopr::SystemEntry, &std::path::Path) -> std::result::Result<engine::stored::known::Known, vopr::Error>);
    call!(engine::stored::known::Known::read_all, (&vopr::SystemEntry, &[std::path::PathBuf]) -> std::result::Result<engine::stored::known::Known,
        vopr::Error>);
    call!(engine::stored::known::Known::parse, (&vopr::SystemEntry, &str, &str) -> std::result::Result<engine::stored::known::Known, vopr::Error>);
    call!(engine::stored::known::Known::add, (&mut engine::stored::known::Known, engine::stored::known::Entry) -> ());
    call!(engine::stored::known::Known::entries, (&engine::stored::known::Known) -> &[engine::stored::known::Entry]);
    call!(engine::stored::known::Known::find, (&engine::stored::known::Known, &engine::cases::cause::Cause) -> Option<&engine::stored::known::Entry>);
    call!(engine::stored::known::Known::covers, (&engine::stored::known::Known, &engine::cases::cause::Cause) -> bool);
    call!(engine::stored::known::Known::of_death, (&engine::stored::known::Known, &str) -> Option<&engine::stored::known::Entry>);
    call!(engine::stored::known::Known::may_name_a_crash, (&engine::stored::known::Known) -> bool);
    call!(engine::stored::known::Known::note_misspelling, (&engine::stored::known::Known, &engine::cases::cause::Cause) -> ());
    call!(engine::stored::known::Known::ends, (&engine::stored::known::Known, &engine::cases::cause::Stepped) -> Option<&engine::stored::known::Entry>);
    call!(engine::stored::known::Known::is_met_by, (&engine::stored::known::Known, &engine::cases::cause::Stepped) -> bool);
    call!(engine::stored::known::Known::counted, (&engine::stored::known::Known, &std::collections::BTreeMap<String, u64>) -> _);
    call!(engine::stored::known::append, (&mut String, &engine::stored::known::Entry, Option<engine::stored::known::Day>) -> ());
    call!(engine::stored::known::parse_day, (&str) -> std::result::Result<engine::stored::known::Day, &str>);
    call!(engine::stored::named::names, (&str, &engine::cases::cause::Cause) -> bool);
    call!(engine::stored::named::of_option, (&vopr::SystemEntry, &str, &str) -> std::result::Result<Vec<String>, vopr::Error>);
    fields!(engine::stored::replay::Replay { verdict: engine::stored::replay::Replayed, case: sim::Case, outcome: engine::cases::cause::Stepped, passed:
        Vec<engine::cases::cause::Cause>, former_bugs: Vec<&str>, other_seeds: u64, cut_off: Option<String> });
    call!(engine::stored::replay::Replay::exit_code, (&engine::stored::replay::Replay, &engine::stored::known::Known) -> u8);
    call!(engine::stored::replay::Replay::known, (&engine::stored::replay::Replay, &engine::stored::known::Known) -> Option<&engine::stored::known::Entry>);
    call!(engine::stored::replay::Replay::adjustments, (&engine::stored::replay::Replay) -> Vec<String>);
    variants!(engine::stored::replay::Replayed { Compared { 0: engine::cases::comparison::Comparison }, Changed, CutOff, Undecided });
    call!(engine::stored::replay::Replayed::name, (engine::stored::replay::Replayed) -> &str);
    call!(engine::stored::replay::Replayed::words, (engine::stored::replay::Replayed) -> &str);
    call!(engine::stored::replay::Replayer::new, (&vopr::kmb::KmbFile, &engine::stored::known::Known) -> engine::stored::replay::Replayer);
    call!(engine::stored::replay::Replayer::recording, (engine::stored::replay::Replayer) -> engine::stored::replay::Replayer);
    call!(engine::stored::replay::Replayer::with_other_seeds, (engine::stored::replay::Replayer, u64, std::time::Duration) -> engine::stored::replay::Replayer);
    call!(engine::stored::replay::Replayer::replay, (&engine::stored::replay::Replayer, &mut engine::systems::Engine) -> engine::stored::replay::Replay);
    call!(engine::stored::replay::has_changed, (&vopr::kmb::KmbFile, &vopr::SystemEntry) -> bool);
    call!(engine::systems::Engine::fates, (&engine::systems::Engine) -> &sim::fates::Fates);
    call!(engine::systems::Engine::new, (&vopr::SystemEntry) -> engine::systems::Engine);
    call!(engine::systems::Engine::inspected, (&vopr::SystemEntry, scenarios::described::Inspection) -> engine::systems::Engine);
    call!(engine::systems::Engine::without_coverage, (&vopr::SystemEntry) -> engine::systems::Engine);
    call!(engine::systems::Engine::for_case, (&sim::Case) -> std::result::Result<engine::systems::Engine, vopr::Error>);
    call!(engine::systems::Engine::for_search, (&vopr::SystemEntry) -> engine::systems::Engine);
    call!(engine::systems::Engine::search_toward, (&mut engine::systems::Engine, sim::coverage::Goal) -> ());
    call!(engine::systems::Engine::pause_before, (&mut engine::systems::Engine, u64, _) -> ());
    call!(engine::systems::Engine::system, (&engine::systems::Engine) -> &vopr::SystemEntry);
    call!(engine::systems::Engine::run, (&mut engine::systems::Engine, &sim::Case, bool) -> sim::Outcome);
    call!(engine::systems::Engine::run_with_step, (&mut engine::systems::Engine, &sim::Case, bool) -> engine::cases::cause::Stepped);
    call!(engine::systems::Engine::run_branch, (&mut engine::systems::Engine, &sim::Case, Option<sim::Branch>, bool) -> sim::Outcome);
    call!(engine::systems::Engine::reached_its_situation, (&engine::systems::Engine) -> bool);
    call!(engine::systems::Engine::cut_off, (&engine::systems::Engine) -> Option<&sim::observers::cut_off::CutOff>);
    call!(engine::systems::Engine::reached, (&engine::systems::Engine) -> &[u32]);
    call!(engine::systems::Engine::moments, (&engine::systems::Engine) -> &[sim::coverage::Moment]);
    call!(engine::systems::Engine::simulated, (&engine::systems::Engine) -> u64);
    call!(engine::systems::Engine::recorded, (&engine::systems::Engine) -> &[sim::Seen]);
    call!(engine::systems::Engine::transcript, (&engine::systems::Engine) -> Option<&sim::history::Transcript>);
    call!(engine::systems::Engine::witness, (&engine::systems::Engine) -> Option<&sim::history::Witness>);
    call!(engine::systems::Engine::notes, (&engine::systems::Engine) -> &[sim::trace::Note]);
    call!(engine::systems::Engine::narrator, (&engine::systems::Engine) -> engine::systems::Narrator);
    call!(engine::systems::Engine::story, (&engine::systems::Engine, _) -> Vec<String>);
    call!(engine::systems::Engine::outcomes, (&engine::systems::Engine) -> &sim::fates::Fates);
    call!(engine::systems::Engine::checks, (&engine::systems::Engine) -> Vec<u64>);
    call!(engine::systems::Engine::properties, (&engine::systems::Engine) -> &[sim::protocol::property::Met]);
    call!(engine::systems::Engine::with_data, (&engine::systems::Engine) -> engine::systems::WithData);
    call!(engine::systems::Narrator::happening, (&engine::systems::Narrator, &sim::Seen) -> String);
    call!(engine::systems::Narrator::line, (&engine::systems::Narrator, &sim::Seen) -> String);
    constant!(engine::systems::SYSTEMS: &[vopr::SystemEntry]);
    call!(engine::systems::WithData::merge, (&mut engine::systems::WithData, engine::systems::WithData) -> ());
    call!(engine::systems::Wording::text, (engine::systems::Wording, &str) -> String);
    call!(engine::systems::Wording::message, (engine::systems::Wording, sim::MessageKind) -> String);
    call!(engine::systems::Wording::short_view, (engine::systems::Wording, u64) -> String);
    call!(engine::systems::Wording::of, (engine::systems::Wording, &str, &str) -> String);
    call!(engine::systems::Wording::name, (engine::systems::Wording, &str) -> String);
    call!(engine::systems::Wording::action, (engine::systems::Wording, &sim::Action) -> String);
    call!(engine::systems::Wording::violation, (engine::systems::Wording, &vopr::kmb::Expected) -> vopr::kmb::Expected);
    call!(engine::systems::Wording::cause, (engine::systems::Wording, &engine::cases::cause::Cause) -> engine::cases::cause::Cause);
    call!(engine::systems::Wording::observation, (engine::systems::Wording, &sim::Seen) -> String);
    call!(engine::systems::Wording::about, (engine::systems::Wording, &sim::Observation, String) -> String);
    call!(engine::systems::Wording::stored_rule, (engine::systems::Wording, &str) -> String);
    call!(engine::systems::Wording::stored_step, (engine::systems::Wording, &str) -> String);
    call!(engine::systems::default_system, () -> &vopr::SystemEntry);
    call!(engine::systems::runs_ended, () -> u64);
    call!(engine::systems::servers::difference, (&sim::Case) -> Option<String>);
    call!(engine::systems::servers::try_out, (&str) -> std::result::Result<(), vopr::Error>);
    call!(engine::systems::system_option, (&str) -> String);
    call!(engine::systems::systems, () -> _);
    call!(engine::systems::wording, (&str) -> engine::systems::Wording);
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
    exhaustive!(kimberlite::KimberliteParts {  });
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
    literal!(openraft_system::runtime::Random {  });
    literal!(openraft_system::runtime::Runtime {  });
    literal!(openraft_system::runtime::Types {  });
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
    literal!(raft_system::FromAlpha {  });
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
    call!(scenarios::Choice::only, (scenarios::Scenario) -> scenarios::Choice);
    call!(scenarios::Choice::pick, (&scenarios::Choice, u8) -> &scenarios::Scenario);
    call!(scenarios::Choice::byte, (&scenarios::Choice, usize) -> u8);
    call!(scenarios::Choice::number, (&scenarios::Choice, u8) -> u8);
    call!(scenarios::Choice::scenarios, (&scenarios::Choice) -> &[scenarios::Scenario]);
    call!(scenarios::Draw::new, (u64, &str) -> scenarios::Draw);
    call!(scenarios::Draw::below, (&mut scenarios::Draw, u64) -> u64);
    call!(scenarios::Draw::between, (&mut scenarios::Draw, sim::Time, sim::Time) -> sim::Time);
    call!(scenarios::Draw::magnitude, (&mut scenarios::Draw, u64, u64) -> u64);
    call!(scenarios::Draw::chance, (&mut scenarios::Draw, u64) -> bool);
    call!(scenarios::Draw::shuffle::<u8>, (&mut scenarios::Draw, &mut [u8]) -> ());
    literal!(scenarios::Entry { name: &str, description: &str, faults: &str, invariants: &[&str], config: _, palette: scenarios::Palette, baseline: _, marks:
        &[sim::Mark] });
    constant!(scenarios::FAILOVER: sim::Time);
    literal!(scenarios::FileError { line: usize, message: String });
    literal!(scenarios::FuzzTarget { name: &str, description: &str, scenarios: &[scenarios::ScenarioType], frozen: usize });
    literal!(scenarios::Layout { nodes: Option<u8>, has_driver: bool, lacks: Vec<(vopr::Fault, &str)>, only_kills: Option<&str>, operations: Vec<vopr::Fault>
        });
    call!(scenarios::Layout::lacks, (&scenarios::Layout, vopr::Fault) -> Option<&str>);
    constant!(scenarios::PHASE_MAX: u8);
    literal!(scenarios::Palette { faults: &[vopr::Fault], lies: &[vopr::LieRule], system_lies: &[vopr::LieRule], system_faults: &[vopr::Fault] });
    call!(scenarios::Palette::faults, (&[vopr::Fault]) -> scenarios::Palette);
    call!(scenarios::Palette::with_lies, (&[vopr::Fault], &[vopr::LieRule]) -> scenarios::Palette);
    call!(scenarios::Palette::allows, (&scenarios::Palette, &sim::ActionKind) -> bool);
    call!(scenarios::Palette::allow, (&scenarios::Palette, &sim::Action, &sim::Config) -> Option<sim::ActionKind>);
    call!(scenarios::Palette::random_action, (&scenarios::Palette, &mut scenarios::Draw, &sim::Config) -> Option<sim::Action>);
    call!(scenarios::Palette::random, (&scenarios::Palette, vopr::Fault, &mut scenarios::Draw, &sim::Config) -> sim::ActionKind);
    call!(scenarios::Palette::random_what, (&scenarios::Palette, &mut scenarios::Draw, &sim::Config) -> Option<sim::ActionKind>);
    call!(scenarios::Palette::same_lie_elsewhere, (&scenarios::Palette, &sim::Lie, &mut scenarios::Draw) -> Option<sim::Lie>);
    variants!(scenarios::Release { First, Second });
    constant!(scenarios::Release::ALL: &[scenarios::Release]);
    call!(scenarios::Release::name, (scenarios::Release) -> &str);
    call!(scenarios::Release::plan, (scenarios::Release, &[u8]) -> sim::Plan);
    call!(scenarios::Release::scenario, (scenarios::Release, &scenarios::Scenario) -> Option<scenarios::Scenario>);
    fields!(scenarios::Scenario { kind: Option<scenarios::ScenarioType>, file: Option<scenarios::ScenarioFile>, name: &str, phase: u8, description: &str,
        faults: &str, invariants: &[&str], config: sim::Config, marks: Vec<sim::Mark>, toward: Option<sim::coverage::Goal>, palette: scenarios::Palette });
    call!(scenarios::Scenario::attacks, () -> _);
    call!(scenarios::Scenario::is_bft, (&scenarios::Scenario) -> bool);
    call!(scenarios::Scenario::any_attack, (&scenarios::Scenario, u8, &mut scenarios::Draw) -> Vec<sim::Action>);
    call!(scenarios::Scenario::all, () -> _);
    call!(scenarios::Scenario::find, (&str) -> Option<scenarios::Scenario>);
    call!(scenarios::Scenario::from_toml, (&str) -> std::result::Result<scenarios::Scenario, scenarios::FileError>);
    call!(scenarios::Scenario::to_toml, (&scenarios::Scenario) -> String);
    call!(scenarios::Scenario::in_layout, (scenarios::Scenario, &scenarios::Layout) -> scenarios::Scenario);
    call!(scenarios::Scenario::has_layout, (&scenarios::Scenario) -> bool);
    call!(scenarios::Scenario::neutral, () -> _);
    call!(scenarios::Scenario::is_neutral, (&str) -> bool);
    call!(scenarios::Scenario::classics, (&mut scenarios::Draw) -> Vec<(&str, u32)>);
    call!(scenarios::Scenario::swarm, () -> scenarios::Scenario);
    call!(scenarios::Scenario::is_swarm, (&scenarios::Scenario) -> bool);
    call!(scenarios::Scenario::drawn, (&scenarios::Scenario, u32) -> std::borrow::Cow<scenarios::Scenario>);
    call!(scenarios::Scenario::of_system::<S>, (scenarios::Scenario) -> scenarios::Scenario);
    call!(scenarios::Scenario::named, (scenarios::Scenario) -> scenarios::Scenario);
    call!(scenarios::Scenario::with_only, (scenarios::Scenario, Vec<vopr::Fault>) -> scenarios::Scenario);
    call!(scenarios::Scenario::not_applicable::<S>, (&scenarios::Scenario) -> Option<&str>);
    call!(scenarios::Scenario::title, (&scenarios::Scenario) -> String);
    call!(scenarios::Scenario::random_case, (&scenarios::Scenario, &str, &[String], u64) -> sim::Case);
    call!(scenarios::Scenario::planned_case, (&scenarios::Scenario, &str, &[String], &sim::Plan) -> sim::Case);
    call!(scenarios::Scenario::is_of_a_family, (&scenarios::Scenario) -> bool);
    call!(scenarios::Scenario::can_show, (&scenarios::Scenario, sim::Trigger) -> bool);
    call!(scenarios::Scenario::allow, (&scenarios::Scenario, &sim::Action) -> Option<sim::ActionKind>);
    call!(scenarios::Scenario::liars, (&scenarios::Scenario, u8) -> sim::ReplicaSet);
    call!(scenarios::Scenario::base_config, (&scenarios::Scenario) -> sim::Config);
    call!(scenarios::Scenario::actions_of_file, (&scenarios::Scenario, &sim::Case) -> Vec<(usize, Option<usize>)>);
    literal!(scenarios::ScenarioFile { path: std::path::PathBuf, text: String });
    exhaustive!(scenarios::ScenarioType { Baseline, SwizzleClogging, GrayFailures, MultiTenantIsolation, TimeCompression, Combined, ByzantineViewChangeMerge,
        ByzantineCommitDesync, ByzantineInflatedCommit, ByzantineInvalidMetadata, ByzantineMaliciousViewChange, ByzantineLeaderRace,
        ByzantineDvcTailLengthMismatch, ByzantineDvcIdenticalClaims, ByzantineOversizedStartView, ByzantineInvalidRepairRange, ByzantineInvalidKernelCommand,
        CorruptionBitFlip, CorruptionChecksumValidation, CorruptionSilentDiskFailure, CrashDuringCommit, CrashDuringViewChange, RecoveryCorruptLog,
        GrayFailureSlowDisk, GrayFailureIntermittentNetwork, RaceConcurrentViewChanges, RaceCommitDuringDvc, ClockDrift, ClockOffsetExceeded, ClockNtpFailure,
        ClockBackwardJump, ClientSessionCrash, ClientSessionViewChangeLockout, ClientSessionEviction, RepairBudgetPreventsStorm, RepairEwmaSelection,
        RepairSyncTimeout, PrimaryAbdicatePartition, CommitStallDetection, ScrubDetectsCorruption, ScrubCompletesTour, ScrubRateLimited, ScrubTriggersRepair,
        ReconfigAddReplicas, ReconfigRemoveReplicas, ReconfigDuringPartition });
    constant!(scenarios::ScenarioType::ALL: &[scenarios::ScenarioType]);
    call!(scenarios::ScenarioType::name, (scenarios::ScenarioType) -> &str);
    call!(scenarios::ScenarioType::description, (scenarios::ScenarioType) -> &str);
    call!(scenarios::ScenarioType::from_name, (&str) -> Option<scenarios::ScenarioType>);
    call!(scenarios::ScenarioType::create_scenario, (scenarios::ScenarioType) -> scenarios::Scenario);
    literal!(scenarios::Setup { config: &sim::Config, liar: Option<sim::ReplicaId>, draw: scenarios::Draw });
    call!(scenarios::Setup::patience, (&mut scenarios::Setup) -> sim::Time);
    call!(scenarios::Setup::replicas, (&scenarios::Setup) -> u8);
    call!(scenarios::Setup::replica, (&mut scenarios::Setup) -> sim::ReplicaId);
    call!(scenarios::Setup::anyone, (&mut scenarios::Setup) -> sim::Target);
    call!(scenarios::Setup::everyone, (&mut scenarios::Setup) -> Vec<sim::ReplicaId>);
    call!(scenarios::Setup::span, (&mut scenarios::Setup, u64, u64) -> sim::Time);
    call!(scenarios::Setup::long_absence, (&mut scenarios::Setup) -> sim::Time);
    call!(scenarios::Setup::very_long, (&mut scenarios::Setup) -> sim::Time);
    call!(scenarios::Setup::depose, (&mut scenarios::Setup, sim::Target) -> sim::ActionKind);
    call!(scenarios::Setup::depose_primaries, (&mut scenarios::Setup, usize) -> Vec<sim::Action>);
    call!(scenarios::Setup::until_the_liar_leads, (&mut scenarios::Setup, bool) -> Vec<sim::Action>);
    call!(scenarios::Setup::once_until_the_liar_leads, (&mut scenarios::Setup, bool) -> Vec<sim::Action>);
    call!(scenarios::Setup::depose_again, (&mut scenarios::Setup, &[sim::Time]) -> Vec<sim::Action>);
    call!(scenarios::Setup::depose_in_turn, (&mut scenarios::Setup, Option<sim::ReplicaId>) -> Vec<sim::Action>);
    call!(scenarios::Setup::skip_the_liars_turn, (&mut scenarios::Setup) -> Vec<sim::Action>);
    call!(scenarios::Setup::brief_absence, (&mut scenarios::Setup, sim::ReplicaId) -> sim::ActionKind);
    call!(scenarios::Setup::lie, (&mut scenarios::Setup, &[(sim::MessageKind, sim::Field, sim::How)]) -> sim::Action);
    call!(scenarios::Setup::amount, (&mut scenarios::Setup) -> u8);
    constant!(scenarios::TARGETS: &[scenarios::FuzzTarget]);
    call!(scenarios::add, (&[scenarios::Entry]) -> ());
    literal!(scenarios::described::Inspection { files: Option<std::rc::Rc<std::cell::RefCell<scenarios::described::NodeFiles>>>, process: Option<_> });
    literal!(scenarios::described::NodeFiles { copies: Vec<(std::path::PathBuf, Vec<u8>, u64)>, bytes: usize, left_out: usize, read:
        std::collections::BTreeSet<std::path::PathBuf> });
    literal!(scenarios::described::NodeProcess { node: sim::ReplicaId, name: String, id: i32, objects: Vec<(String, u64)> });
    call!(scenarios::read_goal, (&str) -> std::result::Result<sim::coverage::Goal, String>);
    call!(scenarios::read_time, (&str) -> Option<u64>);
    constant!(scenarios::swarm::NAME: &str);
    constant!(scenarios::swarm::RUN_BITS: u32);
    constant!(scenarios::swarm::SIZES: usize);
    call!(scenarios::swarm::resized, (u32, usize) -> u32);
    call!(scenarios::swarm::size, (u32) -> usize);
    literal!(sim::Action { when: sim::When, what: sim::ActionKind });
    call!(sim::Action::resolved, (sim::Action, &sim::Config) -> sim::Action);
    exhaustive!(sim::ActionKind { Partition { side: sim::ReplicaSet, duration: sim::Time }, Isolate { target: sim::Target, duration: sim::Time }, Cut { target:
        sim::Target, outgoing: bool, duration: sim::Time }, Clog { target: sim::Target, outgoing: bool, duration: sim::Time }, Loss { per_mille: u16, duration:
        sim::Time }, Delay { target: sim::Target, extra: sim::Time, duration: sim::Time }, Duplicate { per_mille: u16, duration: sim::Time }, Reorder {
        per_mille: u16, duration: sim::Time }, Crash { target: sim::Target, down: sim::Time }, PowerLoss { down: sim::Time }, Pause { target: sim::Target,
        duration: sim::Time }, BitFlip { target: sim::Target, zone: u8, record: u16, bit: u16 }, LostWrite { target: sim::Target, zone: u8, record: u16 },
        MisdirectedWrite { target: sim::Target, zone: u8, record: u16, away: u16 }, DiskError { target: sim::Target, per_mille: u16, duration: sim::Time },
        DiskSlow { target: sim::Target, extra: sim::Time, duration: sim::Time }, DiskFull { target: sim::Target, duration: sim::Time }, ClockStep { target:
        sim::Target, micros: i32 }, ClockDrift { target: sim::Target, ppm: i32, duration: sim::Time }, ClockFreeze { target: sim::Target, duration: sim::Time },
        Burst { client: sim::ClientId, requests: u8 }, ClientCrash { client: sim::ClientId }, DuplicateRequest { client: sim::ClientId }, Lie { 0: sim::Lie },
        NoNtp { side: sim::ReplicaSet, duration: sim::Time }, WrongNtp { target: sim::Target, micros: i32, duration: sim::Time }, FlippedBits { target:
        sim::Target, zone: u8, record: u16, bit: u16, count: u8 }, TruncatedRecord { target: sim::Target, zone: u8, record: u16, keep: u16 }, ShiftedRecord {
        target: sim::Target, zone: u8, record: u16, from: u16, by: u8 }, StaleRead { target: sim::Target, zone: u8, away: u8, per_mille: u16, duration:
        sim::Time }, Reconfigure { members: sim::ReplicaSet }, Garble { target: sim::Target, per_mille: u16, duration: sim::Time }, CrashMidway { target:
        sim::Target, effects: u8, down: sim::Time }, Throttle { target: sim::Target, bandwidth: u64, duration: sim::Time }, Twins { side: sim::ReplicaSet,
        duration: sim::Time }, Transfer { target: sim::Target }, Wipe { target: sim::Target, down: sim::Time }, Starve { target: sim::Target, duration:
        sim::Time }, Branch { draws: u16 }, Heal, Link { from: sim::Target, to: sim::Target, duration: sim::Time }, Star { target: sim::Target, duration:
        sim::Time }, Bridge { target: sim::Target, side: sim::ReplicaSet, duration: sim::Time }, Chain { target: sim::Target, duration: sim::Time }, Kill {
        target: sim::Target }, Strand { target: sim::Target, hears: sim::ReplicaSet, reaches: sim::ReplicaSet }, Tune { draws: u16 }, Falsify { 0:
        sim::DerivedLie }, Amnesia, Weigh { weights: sim::Weights } });
    constant!(sim::ActionKind::COUNT: usize);
    call!(sim::ActionKind::fault, (&sim::ActionKind) -> vopr::Fault);
    call!(sim::ActionKind::target, (&sim::ActionKind) -> Option<sim::Target>);
    call!(sim::ActionKind::target_mut, (&mut sim::ActionKind) -> Option<&mut sim::Target>);
    call!(sim::ActionKind::duration, (&sim::ActionKind) -> Option<sim::Time>);
    call!(sim::ActionKind::duration_mut, (&mut sim::ActionKind) -> Option<&mut sim::Time>);
    exhaustive!(sim::AdminCommand { Reconfigure { members: sim::ReplicaSet }, Transfer { to: sim::ReplicaId } });
    literal!(sim::Answer { position: u64, version: u64, value: u64 });
    literal!(sim::Begun { event: u64, action: u16 });
    literal!(sim::Branch { after: u64, onward: sim::Onward });
    literal!(sim::Bug { name: &str, breaks: &str, caught_by: &[&str], origin: &str, target: &str, scenarios: &[&str] });
    constant!(sim::BugSet::MAX: usize);
    call!(sim::BugSet::has, (sim::BugSet, usize) -> bool);
    call!(sim::BugSet::first, (sim::BugSet) -> u64);
    literal!(sim::Case { system: String, scenario: String, config: sim::Config, seed: u64, liars: sim::ReplicaSet, actions: Vec<sim::Action>, bugs: Vec<String>,
        marks: Vec<sim::Mark>, ignored: Vec<String> });
    call!(sim::Case::check, (&sim::Case) -> std::result::Result<(), String>);
    call!(sim::Case::check_bounds, (&sim::Case) -> std::result::Result<(), String>);
    literal!(sim::ClientId { 0: u16 });
    call!(sim::ClientId::index, (sim::ClientId) -> usize);
    literal!(sim::ClusterSpec { cluster: vopr::Cluster, keys: [[u8; 32]; 8], bugs: sim::BugSet });
    literal!(sim::Code { 0: [u8; 4] });
    literal!(sim::Config { cluster: vopr::Cluster, network: sim::spec::Network, disk: sim::spec::Disk, clock: sim::spec::Clock, workload: sim::spec::Workload,
        heal_at: sim::Time, heal_max: sim::Time });
    call!(sim::Config::entries_max, (&sim::Config) -> u32);
    call!(sim::Config::message_max, (&sim::Config) -> sim::Time);
    call!(sim::Config::sync_max, (&sim::Config) -> sim::Time);
    call!(sim::Config::events_expected, (&sim::Config) -> u64);
    call!(sim::Config::settings, (&sim::Config) -> Vec<sim::settings::Setting>);
    call!(sim::Config::set, (&mut sim::Config, &str, u64) -> std::result::Result<(), String>);
    call!(sim::Config::check, (&sim::Config) -> std::result::Result<(), String>);
    fields!(sim::Context { seen: &sim::Seen, id: sim::ReplicaId, me: &sim::shadow::ReplicaShadow, cluster_view: &sim::shadow::Shadow });
    call!(sim::Context::violation, (&sim::Context, &str, &str, String, String) -> Option<Box<sim::Violation>>);
    call!(sim::Context::violation_with, (&sim::Context, sim::ReplicaId, &str, &str, String, String) -> Option<Box<sim::Violation>>);
    fields!(sim::Custom { name: &str, fields: &[&str] });
    literal!(sim::DerivedLie { kind: Option<sim::MessageKind>, field: sim::Path, way: sim::Way, amount: u8, item: u8, to: sim::ReplicaSet, count: u8 });
    call!(sim::DerivedLie::new, (Option<sim::MessageKind>, sim::Path, sim::Way) -> sim::DerivedLie);
    fields!(sim::DerivedLies::<u8> { shape: _, build: _, sign: _ });
    call!(sim::DerivedLies::<u8>::new, () -> sim::DerivedLies::<u8>);
    call!(sim::DerivedLies::<u8>::through, (_, _) -> sim::DerivedLies::<u8>);
    call!(sim::DerivedLies::<u8>::signed, (sim::DerivedLies::<u8>, _) -> sim::DerivedLies::<u8>);
    call!(sim::Env::<S>::wake_all, (&mut sim::Env::<S>) -> ());
    call!(sim::Env::<S>::signal, (&mut sim::Env::<S>, sim::coverage::Signal, u64) -> ());
    call!(sim::Env::<S>::digest, (&mut sim::Env::<S>, u64) -> ());
    call!(sim::Env::<S>::violate, (&mut sim::Env::<S>, (&str, &str), String, String) -> ());
    call!(sim::Env::<S>::cut_off, (&mut sim::Env::<S>, String) -> ());
    call!(sim::Env::<S>::run_away, (&mut sim::Env::<S>) -> ());
    call!(sim::Env::<S>::wrote, (&mut sim::Env::<S>) -> ());
    call!(sim::Env::<S>::wall_clock, (&sim::Env::<S>) -> sim::Time);
    call!(sim::Env::<S>::monotonic, (&sim::Env::<S>) -> sim::Time);
    call!(sim::Env::<S>::disks_replaced, (&sim::Env::<S>, sim::ReplicaId) -> u8);
    call!(sim::Env::<S>::options, (&sim::Env::<S>) -> sim::Options);
    call!(sim::Env::<S>::weights, (&mut sim::Env::<S>, u64) -> sim::Weights);
    call!(sim::Env::<S>::message_bytes, (&sim::Env::<S>) -> u64);
    call!(sim::Env::<S>::send, (&mut sim::Env::<S>, sim::ReplicaId, _) -> ());
    call!(sim::Env::<S>::broadcast, (&mut sim::Env::<S>, &_) -> ());
    call!(sim::Env::<S>::fail, (&mut sim::Env::<S>, &sim::Request) -> ());
    call!(sim::Env::<S>::unknown, (&mut sim::Env::<S>, &sim::Request) -> ());
    call!(sim::Env::<S>::respond, (&mut sim::Env::<S>, &sim::Request, &_) -> ());
    call!(sim::Env::<S>::answer, (&mut sim::Env::<S>, &sim::Request, u64) -> ());
    call!(sim::Env::<S>::reply_with, (&mut sim::Env::<S>, sim::Reply, _) -> ());
    call!(sim::Env::<S>::reply, (&mut sim::Env::<S>, sim::Reply) -> ());
    call!(sim::Env::<S>::session_over, (&mut sim::Env::<S>, sim::ClientId, u32) -> ());
    call!(sim::Env::<S>::outcome_unknown, (&mut sim::Env::<S>, &sim::Request) -> ());
    call!(sim::Env::<S>::redirect, (&mut sim::Env::<S>, sim::Request, sim::ReplicaId) -> ());
    call!(sim::Env::<S>::cover, (&mut sim::Env::<S>, u64) -> ());
    call!(sim::Env::<S>::print, (&mut sim::Env::<S>, &str) -> ());
    call!(sim::Env::<S>::set_timer, (&mut sim::Env::<S>, sim::TimerId, sim::Time) -> ());
    call!(sim::Env::<S>::cancel_timer, (&mut sim::Env::<S>, sim::TimerId) -> ());
    call!(sim::Env::<S>::write, (&mut sim::Env::<S>, u64, &[u8]) -> ());
    call!(sim::Env::<S>::sync, (&mut sim::Env::<S>) -> sim::IoId);
    call!(sim::Env::<S>::read, (&mut sim::Env::<S>, u64, usize) -> sim::IoId);
    call!(sim::Env::<S>::scrub, (&mut sim::Env::<S>, u64, usize) -> sim::IoId);
    call!(sim::Env::<S>::exit, (&mut sim::Env::<S>, sim::Time) -> ());
    call!(sim::Env::<S>::random, (&mut sim::Env::<S>) -> u64);
    call!(sim::Env::<S>::observe, (&mut sim::Env::<S>, sim::Observation) -> ());
    call!(sim::Env::<S>::clients, (&sim::Env::<S>) -> sim::ClientId);
    variants!(sim::Feature { Log, Commits, Acknowledgements, Elections, MessageKinds, Rejections, Disk, DamagedDisks, Snapshots, Membership, JointConsensus,
        Reads, Transfer, NewDisks, StepsDown, Forwarding, Repair, FlexibleQuorums, Sessions, Clocks, Scrubber, Liars, Founder, AsyncWrites, Hermetic,
        SettledLogs, KeepsUp, Deduplication, BoundedLog, Timeouts, LastNormalView, RaftRules, PaxosRules, PartialPartitions, Options, FollowerReads, Leases,
        Priorities, SureTransfers, LoyalVoters, Files, Bft, Weights, TendermintRules });
    exhaustive!(sim::Field { Message, View, Op, Commit, LastNormalView, Tail, TailLength, EntryView, EntryHash, Command, RangeStart, RangeEnd, Sender,
        Signature, Reasons, Identity, Nonce, Clock, Version, Members, State, Refusal });
    fields!(sim::Finish { at: sim::Time, cluster_view: &sim::shadow::Shadow });
    exhaustive!(sim::Handling { Message { 0: sim::MessageKind }, Request, Timer, Disk, Start, Command, End { 0: sim::protocol::step::Stall } });
    exhaustive!(sim::How { Increase, Decrease, Huge, Zero, Truncate, Extend, Forge, Corrupt, Silence, Replay, Flood, Agree });
    literal!(sim::IoId { 0: u32 });
    exhaustive!(sim::IoResult { Synced, Read { 0: &[u8] }, Failed });
    literal!(sim::Liar { id: sim::ReplicaId, replicas: u8, key: [u8; 32], assigned: Vec<(u64, u64, u64)>, forged: Vec<(u64, u64, u128)> });
    call!(sim::Liar::new, (sim::ReplicaId, u8, [u8; 32]) -> sim::Liar);
    call!(sim::Liar::leads, (&sim::Liar, u64) -> bool);
    call!(sim::Liar::has_assigned, (&sim::Liar, u64, u64) -> bool);
    literal!(sim::Lie { kind: sim::MessageKind, field: sim::Field, how: sim::How, amount: u8, to: Option<sim::ReplicaId>, count: u8 });
    call!(sim::Lie::number, (&sim::Lie, u64) -> Option<u64>);
    exhaustive!(sim::LieClass { Contradiction, FalseClaim, Equivocation });
    exhaustive!(sim::Mark { Committed { 0: u32 }, ViewsStarted { 0: u32 }, Injected { 0: vopr::Fault, 1: u32 }, LieDelivered { 0: sim::MessageKind }, Rejected {
        0: sim::MessageKind }, RejectedBecause { 0: sim::RejectReason }, CrashedWhile { 0: sim::Status }, CrashedWithUncommitted, RecoveredWith { 0: u32 },
        FoundDamage, CommittedDuringViewChange, ConcurrentViewChanges, Dropped { 0: sim::observation::DropReason }, Retried, Tenants { 0: u32 }, VirtualSeconds
        { 0: u32 }, RepairRequested, ClockLost, SetBackWhileCut, TimestampedAfterSetBack, ClientsCrashedWaiting { 0: u32 }, AnsweredInLaterView { 0: u32 },
        LedAfterTruncation, Forwarded, EvictedCameBack { 0: u32 }, ScrubTours { 0: u32 }, ScrubFound { 0: u32 }, ScrubRepaired { 0: u32 }, Misread, HoleFilled,
        ConcurrentRepairs { 0: u32 }, RepairsRequested { 0: u32 }, RepairsAmongSlowPeers { 0: u32 }, Abdicated, CommitStalled, MovedOn { 0: u32 },
        StateTransferStarted, StateInstalled, CommittedAfterTransfer, Checkpointed { 0: u32 }, Reconfigured { 0: u32 }, NewMemberAcknowledged, Retired { 0: u32
        }, CommittedIn { 0: vopr::Phase }, CutWhileJoint, LieDeliveredIn { 0: sim::MessageKind, 1: sim::Field, 2: sim::How }, LieRefused { 0: sim::MessageKind,
        1: sim::Field, 2: sim::How, 3: sim::RejectReason }, CommittedInTrouble { 0: u32 }, Overlapping { 0: u32 }, DiskFailed, TwoPrimaries, MisreadBesideLog,
        ClockDriftedAway, ClockSetWrong, ClientsCameBack { 0: u32 }, OrderDecided, Falsified, Forked, Equivocated });
    exhaustive!(sim::MessageKind { Request, Reply, Prepare, PrepareOk, Commit, StartViewChange, DoViewChange, StartView, RequestStartView, RequestRepair,
        Repair, Ping, Pong, RequestState, State, Nack, Reconfigure, Other, Recovery, RecoveryResponse });
    constant!(sim::MessageKind::ALL: [sim::MessageKind; 20]);
    exhaustive!(sim::Observation { Sent { to: sim::ReplicaId, kind: sim::MessageKind }, Delivered { from: sim::ReplicaId, kind: sim::MessageKind }, Dropped {
        to: sim::ReplicaId, kind: sim::MessageKind, why: sim::observation::DropReason }, Garbled { to: sim::ReplicaId, kind: sim::MessageKind }, Crashed,
        Restarted, Paused, Resumed, DiskFailed, Injected { fault: vopr::Fault }, Skipped { fault: vopr::Fault, why: sim::observation::SkipReason }, Lied { kind:
        sim::MessageKind, field: sim::Field, how: sim::How, class: sim::LieClass }, Healed, Invoked { client: sim::ClientId, session: u32, number: u32,
        operation: sim::Operation }, Answered { client: sim::ClientId, session: u32, number: u32, answer: sim::Answer }, Retried { client: sim::ClientId,
        number: u32 }, ClientCrashed { client: sim::ClientId }, Panicked, Loading, Recovered { view: u64, last_normal: u64, op: u64 }, StatusChanged { status:
        sim::Status, view: u64, primary: bool }, ViewChangeStarted { view: u64 }, Voted { view: u64, last_normal: u64, op: u64, commit: u64 }, ViewStarted {
        view: u64, op: u64, commit: u64, primary: bool }, Appended { op: u64, view: u64, entry: sim::EntryHash, parent: sim::EntryHash }, Truncated { op: u64 },
        Damaged { op: u64 }, Acknowledged { view: u64, op: u64, entry: sim::EntryHash }, Committed { op: u64, entry: sim::EntryHash }, Executed { op: u64,
        client: sim::ClientId, session: u32, number: u32, operation: Option<sim::Operation>, answer: sim::Answer }, Rejected { kind: sim::MessageKind, why:
        sim::RejectReason }, RepairRequested { peer: sim::ReplicaId, from: u64, to: u64 }, Repaired { op: u64 }, Holding { items: u32, bytes: u64 }, ClockSet {
        error: i64, rate: u64 }, ClockSynchronized { offset: i64, uncertainty: u64 }, ClockLost, TimestampAssigned { op: u64, timestamp: sim::Time, previous:
        sim::Time }, Timestamped { op: u64, timestamp: sim::Time }, Registering { client: sim::ClientId, number: u32 }, SessionRegistered { client:
        sim::ClientId, session: u32 }, SessionEvicted { client: sim::ClientId, session: u32 }, DiskIntact, Misread { zone: u8, record: u32 }, Loaded { op: u64,
        content: sim::EntryHash }, ScrubTourStarted, ScrubTourCovers { zone: u8, records: u32 }, ScrubRead { zone: u8, record: u32, records: u32, clock:
        sim::Time }, ScrubReadDone { judged: bool }, ScrubFound { zone: u8, record: u32 }, ScrubRepaired { zone: u8, record: u32 }, ScrubTourCompleted {
        duration: sim::Time, reads: u32 }, HeldUpByScrubber { by: sim::Time }, Conditions { hears: sim::ReplicaSet, sound: bool, delay: sim::Time },
        ViewChangeWanted { view: u64 }, Abdicated { view: u64 }, CommitStalled { view: u64 }, RepairEnded { peer: sim::ReplicaId, answered: bool },
        ContentRequested { peer: sim::ReplicaId, op: u64 }, Checkpointed { op: u64, state: sim::EntryHash }, LogDropped { op: u64 }, StateTransferStarted {
        at_least: u64 }, StateInstalled { op: u64, entry: sim::EntryHash, state: sim::EntryHash, last: u64 }, ReconfigurationAsked { members: sim::ReplicaSet },
        ReconfigurationRefused { members: sim::ReplicaSet, why: sim::RejectReason }, ReconfigurationStarted { members: sim::ReplicaSet }, ConfigurationAppended
        { op: u64, old: sim::ReplicaSet, new: sim::ReplicaSet }, Reconfigured { epoch: u64, members: sim::ReplicaSet }, Retired { epoch: u64 }, PropertyReached
        { property: &sim::Property }, PropertyBroken { property: &sim::Property }, PropertyImproved { property: &sim::Property, value: i64 }, DiskReplaced,
        VotedFor { view: u64, candidate: sim::ReplicaId }, Wrote, Synced, Renamed, Falsified { to: sim::ReplicaId, told: vopr::lies::Told }, Weighed { height:
        u64, weights: sim::Weights }, RoundStarted { height: u64, round: u32, proposer: sim::ReplicaId }, Signed { vote: sim::Vote }, Received { vote:
        sim::Vote, signers: sim::ReplicaSet }, Certified { vote: sim::Vote, signers: sim::ReplicaSet }, Decided { vote: sim::Vote, valid: bool }, Accused {
        culprit: sim::ReplicaId, height: u64 }, Custom { what: sim::Custom } });
    call!(sim::Observation::kind, (&sim::Observation) -> usize);
    call!(sim::Observation::is_one_of, (&sim::Observation, u128) -> bool);
    exhaustive!(sim::Onward { Planless, Reseeded { 0: u64 } });
    literal!(sim::Operation { tenant: u16, kind: sim::OperationKind });
    call!(sim::Operation::writes, (&sim::Operation) -> bool);
    call!(sim::Operation::encode, (&sim::Operation, &mut [u8]) -> ());
    call!(sim::Operation::decode, (&[u8]) -> Option<sim::Operation>);
    call!(sim::Operation::is_valid, (&sim::Operation) -> bool);
    call!(sim::Operation::decode_any, (&[u8]) -> Option<sim::Operation>);
    exhaustive!(sim::OperationKind { Put { key: u16, value: u64 }, Get { key: u16 }, GetAsOf { key: u16, position: u64 }, Append { stream: u16, value: u64 },
        Read { stream: u16, index: u64 }, Own { code: sim::Code, key: u16, value: u64 } });
    constant!(sim::Options::DEFAULT: sim::Options);
    literal!(sim::Outcome { verdict: sim::Verdict, digest: u64, events: u64, observations: u64, time: sim::Time, committed: u64, service:
        sim::observers::service::Service, actions_done: u32, actions_skipped: u32, ignored: Vec<String>, beyond_the_promise: Option<sim::Violation> });
    fields!(sim::OwnInvariant { name: &str, sentence: &str, rules: &[&str] });
    exhaustive!(sim::Part { Liars, Clocks, Sessions, Scrubber, Membership, Quorums });
    constant!(sim::Part::ALL: [sim::Part; 6]);
    call!(sim::Part::is_in, (sim::Part, &vopr::Cluster) -> bool);
    call!(sim::Part::remove_from, (sim::Part, &mut vopr::Cluster) -> ());
    exhaustive!(sim::Path { Named { 0: sim::base::name::Name }, Like { 0: sim::base::name::Name }, Hashed { 0: u16 } });
    call!(sim::Path::like, (&str) -> sim::Path);
    literal!(sim::Plan { scenario: u8, bare: bool, seed: u32, liar: u8, actions: Vec<sim::Action> });
    call!(sim::Profile::is_judged_by, (&sim::Profile, &str) -> bool);
    call!(sim::Profile::next_step, (&sim::Profile) -> Option<sim::invariants::needs::NextStep>);
    constant!(sim::Profile::BLACK_BOX: sim::Profile);
    constant!(sim::Profile::RAFT: sim::Profile);
    constant!(sim::Profile::PAXOS: sim::Profile);
    constant!(sim::Profile::BFT: sim::Profile);
    constant!(sim::Profile::UNDECLARED: sim::Profile);
    call!(sim::Profile::with, (sim::Profile, &[sim::Feature]) -> sim::Profile);
    call!(sim::Profile::with_if, (sim::Profile, bool, &[sim::Feature]) -> sim::Profile);
    call!(sim::Profile::without, (sim::Profile, &[sim::Feature]) -> sim::Profile);
    call!(sim::Profile::in_terms, (sim::Profile, sim::Terms) -> sim::Profile);
    call!(sim::Profile::has, (&sim::Profile, sim::Feature) -> bool);
    call!(sim::Profile::misses, (&sim::Profile, sim::Feature) -> bool);
    call!(sim::Profile::is_declared, (&sim::Profile) -> bool);
    call!(sim::Profile::terms, (&sim::Profile) -> &sim::Terms);
    call!(sim::Profile::lacks, (&sim::Profile, sim::Part) -> Option<&str>);
    call!(sim::Profile::not_applicable, (&sim::Profile, &sim::Case) -> Option<&str>);
    call!(sim::Profile::shows, (&sim::Profile, sim::Mark) -> Option<sim::Mark>);
    call!(sim::Profile::faults, (&sim::Profile) -> &[vopr::Fault]);
    call!(sim::Profile::when, (&sim::Profile, sim::When) -> sim::When);
    call!(sim::Profile::when_planned, (&sim::Profile, sim::When) -> sim::When);
    literal!(sim::Property { kind: sim::PropertyKind, message: &str, module: &str, condition: &str, file: &str, line: u32 });
    call!(sim::Property::new, (sim::PropertyKind, &str, &str, (&str, &str, u32)) -> sim::Property);
    call!(sim::Property::is_to_be_reached, (&sim::Property) -> bool);
    call!(sim::Property::is_same, (&sim::Property, &sim::Property) -> bool);
    exhaustive!(sim::PropertyKind { Always, AlwaysOrUnreachable, Sometimes, Reachable, Unreachable, Maximize, Minimize });
    call!(sim::PropertyKind::name, (sim::PropertyKind) -> &str);
    exhaustive!(sim::RejectReason { OldView, NewerView, WrongStatus, WrongSender, BadSignature, BadLength, BadHash, CommitPastLog, UnprovenCommit, UnprovenLog,
        BadMetadata, BadRange, BadCommand, Oversized, Busy, Duplicate, NotMember, ReconfigurationUnderWay, Unasked });
    literal!(sim::ReplicaId { 0: u8 });
    call!(sim::ReplicaId::index, (sim::ReplicaId) -> usize);
    literal!(sim::ReplicaSet { 0: u8 });
    call!(sim::ReplicaSet::first, (u8) -> sim::ReplicaSet);
    call!(sim::ReplicaSet::or, (sim::ReplicaSet, sim::ReplicaSet) -> sim::ReplicaSet);
    call!(sim::ReplicaSet::and, (sim::ReplicaSet, sim::ReplicaSet) -> sim::ReplicaSet);
    call!(sim::ReplicaSet::without, (sim::ReplicaSet, sim::ReplicaSet) -> sim::ReplicaSet);
    call!(sim::ReplicaSet::has, (sim::ReplicaSet, sim::ReplicaId) -> bool);
    call!(sim::ReplicaSet::insert, (&mut sim::ReplicaSet, sim::ReplicaId) -> ());
    call!(sim::ReplicaSet::len, (sim::ReplicaSet) -> u32);
    call!(sim::ReplicaSet::is_empty, (sim::ReplicaSet) -> bool);
    call!(sim::ReplicaSet::iter, (sim::ReplicaSet) -> _);
    literal!(sim::Reply { client: sim::ClientId, session: u32, number: u32, view: u64, answer: sim::Answer });
    literal!(sim::Request { client: sim::ClientId, session: u32, number: u32, payload: std::rc::Rc<[u8]> });
    call!(sim::Request::json, (&sim::Request) -> &[u8]);
    literal!(sim::Seen { at: sim::Time, event: u64, who: sim::Who, what: sim::Observation });
    exhaustive!(sim::Stage { Proposal, Prevote, Precommit });
    exhaustive!(sim::Status { Normal, ViewChange, Recovering });
    literal!(sim::Step { handling: sim::Handling, status: sim::Status });
    call!(sim::Step::all, () -> _);
    exhaustive!(sim::Target { Replica { 0: sim::ReplicaId }, Primary, Subject });
    constant!(sim::Terms::VSR: sim::Terms);
    constant!(sim::Terms::RAFT: sim::Terms);
    constant!(sim::Terms::PAXOS: sim::Terms);
    constant!(sim::Terms::BFT: sim::Terms);
    call!(sim::Terms::view, (sim::Terms, &str) -> sim::Terms);
    call!(sim::Terms::roles, (sim::Terms, &str, &str) -> sim::Terms);
    call!(sim::Terms::op, (sim::Terms, &str) -> sim::Terms);
    call!(sim::Terms::message, (sim::Terms, sim::MessageKind, &str) -> sim::Terms);
    call!(sim::Terms::translate, (&sim::Terms, &str) -> String);
    call!(sim::Terms::stored, (&sim::Terms, &str) -> String);
    literal!(sim::TimerId { 0: u8 });
    exhaustive!(sim::Trigger { Sent { 0: sim::MessageKind }, Delivered { 0: sim::MessageKind }, Appended, Acknowledged, Committed, Executed, ViewChangeStarted,
        ViewStarted, Crashed, Recovered, Rejected, RepairRequested, Truncated, Checkpointed, StateTransferStarted, StateInstalled, ReconfigurationStarted,
        ConfigurationAppended, Reconfigured, Wrote, Synced, Renamed });
    call!(sim::Trigger::of, (&sim::Observation) -> Option<sim::Trigger>);
    constant!(sim::Trigger::ALL: [sim::Trigger; 36]);
    exhaustive!(sim::Verdict { Passed, Vacuous { 0: Vec<sim::Mark> }, Violated { 0: sim::Violation } });
    literal!(sim::Violation { invariant: &str, rule: &str, at: sim::Time, event: u64, replicas: sim::ReplicaSet, expected: String, seen: String });
    literal!(sim::Vote { height: u64, round: u32, stage: sim::Stage, value: Option<u64> });
    variants!(sim::Way { Increase, Decrease, Zero, Huge, Earlier, Borrowed, Truncate, Extend, Reorder, Duplicate, Variant, Withhold, Delay });
    constant!(sim::Way::ALL: [sim::Way; 13]);
    call!(sim::Way::changes, (sim::Way) -> bool);
    constant!(sim::Weights::MAX: u8);
    call!(sim::Weights::of, (sim::Weights, sim::ReplicaId) -> u64);
    call!(sim::Weights::sum, (sim::Weights, sim::ReplicaSet) -> u64);
    call!(sim::Weights::total, (sim::Weights) -> u64);
    call!(sim::Weights::validators, (sim::Weights) -> _);
    call!(sim::Weights::is_quorum, (sim::Weights, sim::ReplicaSet) -> bool);
    call!(sim::Weights::bears, (sim::Weights, sim::ReplicaSet) -> bool);
    exhaustive!(sim::When { At { 0: sim::Time }, After { watch: sim::Trigger, replica: Option<sim::ReplicaId>, count: u8, delay: sim::Time } });
    exhaustive!(sim::Who { World, Replica { 0: sim::ReplicaId }, Client { 0: sim::ClientId } });
    call!(sim::Who::replica, (sim::Who) -> Option<sim::ReplicaId>);
    call!(sim::World::<S>::keep_snapshots, (&mut sim::World::<S>, usize, usize) -> ());
    call!(sim::World::<S>::resumed, (&sim::World::<S>) -> u64);
    call!(sim::World::<S>::new, () -> sim::World::<S>);
    call!(sim::World::<S>::of_deployment, (std::rc::Rc<_>) -> sim::World::<S>);
    call!(sim::World::<S>::run, (&mut sim::World::<S>, &sim::Case, bool) -> sim::Outcome);
    call!(sim::World::<S>::run_branch, (&mut sim::World::<S>, &sim::Case, Option<sim::Branch>, bool) -> sim::Outcome);
    call!(sim::World::<S>::leave_out_coverage, (&mut sim::World::<S>) -> ());
    call!(sim::World::<S>::search_toward, (&mut sim::World::<S>, sim::coverage::Goal) -> ());
    call!(sim::World::<S>::pause_before, (&mut sim::World::<S>, u64, _) -> ());
    call!(sim::World::<S>::record_output, (&mut sim::World::<S>, _) -> ());
    call!(sim::World::<S>::share_clocks, (&mut sim::World::<S>, _) -> ());
    call!(sim::World::<S>::coverage, (&sim::World::<S>) -> &sim::coverage::Coverage);
    call!(sim::World::<S>::trace, (&sim::World::<S>) -> &sim::trace::Trace);
    call!(sim::World::<S>::outcomes, (&sim::World::<S>) -> &sim::fates::Fates);
    call!(sim::World::<S>::properties, (&sim::World::<S>) -> &[sim::protocol::property::Met]);
    call!(sim::World::<S>::checkers, (&sim::World::<S>) -> &sim::invariants::Checkers);
    call!(sim::World::<S>::fates, (&sim::World::<S>) -> &sim::fates::Fates);
    call!(sim::World::<S>::judge, (&sim::World::<S>) -> &sim::invariants::Checkers);
    literal!(sim::Zone { name: &str, start: u64, length: u64, record: u64 });
    call!(sim::base::name::Name::new, (&str) -> sim::base::name::Name);
    call!(sim::base::name::Name::as_str, (sim::base::name::Name) -> &str);
    call!(sim::base::words::entry, (u128) -> String);
    call!(sim::base::words::replicas, (sim::ReplicaSet) -> String);
    call!(sim::base::words::spaced, (&str) -> String);
    call!(sim::base::words::time, (sim::Time) -> String);
    exhaustive!(sim::client::Accepted { Nothing, Session { 0: u32 }, Answer });
    call!(sim::client::Clients::new, (Option<sim::OwnWorkload>) -> sim::client::Clients);
    call!(sim::client::Clients::reset, (&mut sim::client::Clients, &sim::Config) -> ());
    call!(sim::client::Clients::len, (&sim::client::Clients) -> u16);
    call!(sim::client::Clients::is_empty, (&sim::client::Clients) -> bool);
    call!(sim::client::Clients::finished, (&sim::client::Clients) -> bool);
    call!(sim::client::Clients::wrap, (&sim::client::Clients, sim::ClientId) -> sim::ClientId);
    call!(sim::client::Clients::think, (&mut sim::client::Clients, &sim::random::Keys, sim::Time, sim::ClientId) -> Option<sim::Time>);
    call!(sim::client::Clients::ask, (&mut sim::client::Clients, &sim::random::Keys, sim::Time, sim::ClientId) -> Option<(sim::Request,
        Option<sim::Operation>)>);
    call!(sim::client::Clients::arm, (&mut sim::client::Clients, sim::ClientId) -> Option<sim::Time>);
    call!(sim::client::Clients::deadline, (&mut sim::client::Clients, sim::Time, sim::ClientId) -> sim::client::Deadline);
    call!(sim::client::Clients::retry_now, (&mut sim::client::Clients, sim::Time, sim::ClientId) -> Option<u32>);
    call!(sim::client::Clients::waiting, (&sim::client::Clients, sim::ClientId) -> Option<sim::Request>);
    call!(sim::client::Clients::primary, (&sim::client::Clients, sim::ClientId) -> sim::ReplicaId);
    call!(sim::client::Clients::message, (&mut sim::client::Clients, sim::ClientId) -> u64);
    call!(sim::client::Clients::accept, (&mut sim::client::Clients, &sim::Reply) -> sim::client::Accepted);
    call!(sim::client::Clients::session_over, (&mut sim::client::Clients, sim::ClientId, u32) -> bool);
    call!(sim::client::Clients::burst, (&mut sim::client::Clients, sim::ClientId, u8) -> ());
    call!(sim::client::Clients::crash, (&mut sim::client::Clients, sim::ClientId) -> ());
    call!(sim::client::Clients::stop, (&mut sim::client::Clients) -> ());
    call!(sim::client::Clients::hurry, (&mut sim::client::Clients, sim::Time, sim::ClientId) -> Option<u32>);
    exhaustive!(sim::client::Deadline { Idle, Later { 0: sim::Time }, Passed { number: u32 } });
    call!(sim::client::message, (u32, u32, u64) -> u64);
    call!(sim::client::primary_of, (u64, u8) -> sim::ReplicaId);
    call!(sim::clock::Clock::new, (i64, i64) -> sim::clock::Clock);
    call!(sim::clock::Clock::set_rate, (&mut sim::clock::Clock, sim::Time, i64, bool) -> bool);
    call!(sim::clock::Clock::step, (&mut sim::clock::Clock, i32) -> ());
    call!(sim::clock::Clock::set_right, (&mut sim::clock::Clock, sim::Time) -> ());
    call!(sim::clock::Clock::set, (&mut sim::clock::Clock, sim::Time, i64) -> ());
    call!(sim::clock::Clock::error, (&sim::clock::Clock, sim::Time) -> i64);
    call!(sim::clock::Clock::rate, (&sim::clock::Clock) -> u64);
    call!(sim::clock::Clock::runs_well, (&sim::clock::Clock) -> bool);
    call!(sim::clock::Clock::monotonic, (&sim::clock::Clock, sim::Time) -> sim::Time);
    call!(sim::clock::Clock::wall, (&sim::clock::Clock, sim::Time) -> sim::Time);
    call!(sim::clock::Clock::due, (&sim::clock::Clock, sim::Time, sim::Time) -> Option<sim::Time>);
    constant!(sim::clock::DRIFT_SOUND: u64);
    constant!(sim::clock::EPOCH: sim::Time);
    constant!(sim::clock::RATE_TRUE: u64);
    constant!(sim::codec::FIELDS: [sim::Field; 22]);
    constant!(sim::codec::HOWS: [sim::How; 12]);
    constant!(sim::codec::LIE_KINDS: [sim::MessageKind; 15]);
    constant!(sim::codec::RECORD_BYTES: usize);
    call!(sim::codec::decode, (&[u8]) -> sim::Plan);
    call!(sim::codec::decode_action, (&[u8; 16]) -> sim::Action);
    call!(sim::codec::each_kind, (u8) -> _);
    call!(sim::codec::encode, (&sim::Plan) -> Vec<u8>);
    call!(sim::codec::encode_action, (&sim::Action) -> [u8; 16]);
    call!(sim::config::own_workload::Model::new, (Option<sim::OwnWorkload>) -> sim::config::own_workload::Model);
    call!(sim::config::own_workload::Model::reset, (&mut sim::config::own_workload::Model) -> ());
    call!(sim::config::own_workload::Model::is_own, (&sim::config::own_workload::Model) -> bool);
    call!(sim::config::own_workload::Model::read_after, (&sim::config::own_workload::Model, u64, &sim::Operation) -> Option<sim::Answer>);
    call!(sim::config::own_workload::Model::execute, (&mut sim::config::own_workload::Model, u64, &sim::Operation) -> sim::Answer);
    call!(sim::coverage::Coverage::reset, (&mut sim::coverage::Coverage, &sim::Config, sim::ReplicaSet) -> ());
    call!(sim::coverage::Coverage::observe, (&mut sim::coverage::Coverage, &sim::Seen, &sim::shadow::Shadow) -> ());
    call!(sim::coverage::Coverage::reached, (&sim::coverage::Coverage) -> &[u32]);
    call!(sim::coverage::Coverage::moments, (&sim::coverage::Coverage) -> &[sim::coverage::Moment]);
    constant!(sim::coverage::EDGES: sim::coverage::Region);
    constant!(sim::coverage::GOAL: usize);
    literal!(sim::coverage::Goal { text: String, waypoints: Vec<(usize, u64)>, triggers: Vec<(sim::Trigger, u64)>, marks: Vec<sim::Mark> });
    constant!(sim::coverage::MAP_SIZE: usize);
    constant!(sim::coverage::MET: u32);
    literal!(sim::coverage::Moment { at: sim::Time, replica: Option<sim::ReplicaId>, faults: u16 });
    constant!(sim::coverage::REGIONS: [sim::coverage::Region; 12]);
    literal!(sim::coverage::Region { name: &str, start: u32, size: u32, hashed: bool });
    constant!(sim::coverage::STEPS: sim::coverage::Region);
    variants!(sim::coverage::Signal { Code, LogLine, Election, File });
    constant!(sim::coverage::WAYPOINTS: &[(&str, &str)]);
    constant!(sim::coverage::WAYPOINTS_MAX: usize);
    constant!(sim::coverage::WAYPOINT_SLOTS: u32);
    exhaustive!(sim::coverage::Waypoint { Views, ViewChanges, Log, Committed, Lag, Crashes, Recoveries, Truncations, Truncated, Repairs, RepairRange, Damaged,
        Retries, Rejections, CrashesInARow, ViewsWithoutCommit, MissingCopies, Lies, Checkpoints, Transfers, Reconfigurations, Evictions, Availability,
        KeepingUp, PrimaryAbdication, ScrubCompleteness });
    call!(sim::coverage::slot_of_waypoint, (usize, u32) -> u32);
    call!(sim::coverage::waypoint, (u32) -> Option<(usize, u32)>);
    literal!(sim::devices::device::Started { io: sim::IoId, end: sim::Time, held_up: sim::Time });
    exhaustive!(sim::devices::device::Work { Sync, Read { 0: u64 }, BackgroundRead { 0: u64 } });
    call!(sim::disk::Disk::flip_bits, (&mut sim::disk::Disk, usize, u16, u16, u8) -> std::result::Result<(), sim::disk::NothingWritten>);
    call!(sim::disk::Disk::cut_off, (&mut sim::disk::Disk, usize, u16, u16) -> std::result::Result<(), sim::disk::NothingWritten>);
    call!(sim::disk::Disk::push_in, (&mut sim::disk::Disk, usize, u16, u16, u8) -> std::result::Result<(), sim::disk::NothingWritten>);
    call!(sim::disk::Disk::lose_write, (&mut sim::disk::Disk, usize, u16) -> std::result::Result<(), sim::disk::NothingWritten>);
    call!(sim::disk::Disk::misdirect, (&mut sim::disk::Disk, usize, u16, u16) -> std::result::Result<(), sim::disk::NothingWritten>);
    call!(sim::disk::Disk::is_wrong, (&sim::disk::Disk, usize, u32) -> bool);
    call!(sim::disk::Disk::is_intact, (&sim::disk::Disk) -> bool);
    call!(sim::disk::Disk::reset, (&mut sim::disk::Disk, &[sim::Zone]) -> ());
    call!(sim::disk::Disk::write, (&mut sim::disk::Disk, u64, &[u8]) -> ());
    call!(sim::disk::Disk::pending, (&sim::disk::Disk) -> usize);
    call!(sim::disk::Disk::pending_zones, (&sim::disk::Disk) -> u8);
    call!(sim::disk::Disk::sync, (&mut sim::disk::Disk, usize) -> ());
    call!(sim::disk::Disk::discard, (&mut sim::disk::Disk, usize) -> ());
    call!(sim::disk::Disk::read, (&sim::disk::Disk, std::ops::Range<u64>, &mut Vec<u8>) -> ());
    exhaustive!(sim::disk::Fate { Kept, Lost, Torn { per_mille: u16 } });
    literal!(sim::disk::NothingWritten {  });
    fields!(sim::drive::Drive { disk: sim::disk::Disk });
    call!(sim::drive::Drive::reset, (&mut sim::drive::Drive, &[sim::Zone]) -> ());
    call!(sim::drive::Drive::write, (&mut sim::drive::Drive, bool, u64, &[u8]) -> ());
    call!(sim::drive::Drive::wrote, (&mut sim::drive::Drive, bool) -> ());
    call!(sim::drive::Drive::sync, (&mut sim::drive::Drive) -> sim::drive::Sync);
    call!(sim::drive::Drive::synced, (&mut sim::drive::Drive, sim::drive::Sync, bool) -> bool);
    call!(sim::drive::Drive::read, (&sim::drive::Drive, std::ops::Range<u64>, &mut Vec<u8>) -> ());
    call!(sim::drive::Drive::corrupt, (&sim::drive::Drive, (&sim::random::Keys, Option<sim::faults::Misread>), (sim::ReplicaId, sim::IoId),
        &std::ops::Range<u64>, &mut [u8], &mut Vec<(usize, u32)>) -> ());
    call!(sim::drive::Drive::begin, (&mut sim::drive::Drive, (&sim::random::Keys, &sim::faults::Effects), &sim::spec::Disk, sim::ReplicaId, sim::Time,
        sim::devices::device::Work) -> sim::devices::device::Started);
    call!(sim::drive::Drive::held_up, (&sim::drive::Drive, sim::Time) -> bool);
    call!(sim::drive::Drive::fails, (&sim::random::Keys, &sim::faults::Effects, sim::ReplicaId, sim::IoId) -> bool);
    call!(sim::drive::Drive::crash, (&mut sim::drive::Drive, &sim::random::Keys, sim::ReplicaId) -> ());
    call!(sim::drive::Drive::ios, (&sim::drive::Drive) -> u32);
    call!(sim::drive::Drive::heal, (&mut sim::drive::Drive) -> ());
    call!(sim::drive::Drive::spoil, (&sim::drive::Drive, (&sim::random::Keys, Option<sim::faults::Misread>), (sim::ReplicaId, sim::IoId), &std::ops::Range<u64>,
        &mut [u8], &mut Vec<(usize, u32)>) -> ());
    exhaustive!(sim::fates::ActionFate { NotDue, Done { at: sim::Time, event: u64, target: Option<sim::ReplicaId> }, Skipped { at: sim::Time, event: u64,
        target: Option<sim::ReplicaId>, why: sim::observation::SkipReason } });
    call!(sim::fates::Fates::passages, (&sim::fates::Fates) -> &[sim::fates::Passage]);
    call!(sim::fates::Fates::actions, (&sim::fates::Fates) -> &[sim::fates::ActionFate]);
    call!(sim::fates::Fates::begun, (&sim::fates::Fates) -> Vec<sim::Begun>);
    literal!(sim::fates::Passage { sent: usize, ends: [Option<usize>; 2] });
    literal!(sim::faults::Effects { loss: u32, duplication: u32, reordering: u32, delay: [sim::Time; 8], bandwidth: [u64; 8], throttled: bool, garbling: [u32;
        8], cut: [sim::ReplicaSet; 8], clogged: [sim::ReplicaSet; 8], disk_error: [u32; 8], disk_slow: [sim::Time; 8], disk_full: sim::ReplicaSet, drift: [i64;
        8], frozen: sim::ReplicaSet, paused: sim::ReplicaSet, no_ntp: sim::ReplicaSet, wrong_ntp: [i64; 8], misread: [Option<sim::faults::Misread>; 8], twins:
        Option<sim::ReplicaSet>, impaired: sim::ReplicaSet });
    call!(sim::faults::Faults::reset, (&mut sim::faults::Faults, u8) -> ());
    call!(sim::faults::Faults::effects, (&sim::faults::Faults) -> &sim::faults::Effects);
    call!(sim::faults::Faults::starves, (&sim::faults::Faults) -> bool);
    call!(sim::faults::Faults::is_empty, (&sim::faults::Faults) -> bool);
    call!(sim::faults::Faults::begin, (&mut sim::faults::Faults, u16, sim::ActionKind, sim::ReplicaId) -> ());
    call!(sim::faults::Faults::end, (&mut sim::faults::Faults, u16) -> Option<(sim::ActionKind, sim::ReplicaId)>);
    call!(sim::faults::Faults::end_all, (&mut sim::faults::Faults) -> ());
    call!(sim::faults::Faults::end_pauses, (&mut sim::faults::Faults, sim::ReplicaId) -> ());
    literal!(sim::faults::Misread { zone: usize, away: u8, share: u32 });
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
    fields!(sim::history::import::Entry { kind: sim::history::import::Kind, process: u32, function: String, value: _, key: Option<_>, is_final: bool,
        lacks_value: bool, moves_reader: bool, place: (sim::Time, u64) });
    call!(sim::history::import::Entry::new, (sim::history::import::Kind, u32, String, _) -> sim::history::import::Entry);
    variants!(sim::history::import::Kind { Invoke, Ok, Fail, Info });
    constant!(sim::ids::CLIENTS_MAX: usize);
    constant!(sim::ids::TIMERS_MAX: usize);
    call!(sim::invariants::Checkers::new, (&[sim::OwnInvariant], Option<sim::OwnWorkload>) -> sim::invariants::Checkers);
    call!(sim::invariants::Checkers::reset, (&mut sim::invariants::Checkers, &sim::Config, sim::ReplicaSet, &[(&str, &str)]) -> ());
    call!(sim::invariants::Checkers::observe, (&mut sim::invariants::Checkers, &sim::Seen, &sim::shadow::Shadow) -> Option<Box<sim::Violation>>);
    call!(sim::invariants::Checkers::link_full, (&sim::invariants::Checkers, (sim::ReplicaId, sim::ReplicaId), sim::Time, u64, &sim::shadow::Shadow) ->
        Option<Box<sim::Violation>>);
    call!(sim::invariants::Checkers::handled, (&sim::invariants::Checkers, sim::ReplicaId, sim::Time, u64, u64, u64) -> Option<Box<sim::Violation>>);
    call!(sim::invariants::Checkers::delivered, (&mut sim::invariants::Checkers, u32, u64) -> ());
    call!(sim::invariants::Checkers::sent, (&mut sim::invariants::Checkers, u64, bool) -> bool);
    call!(sim::invariants::Checkers::answered_again, (&mut sim::invariants::Checkers, u32, (sim::ReplicaId, sim::ReplicaId, sim::MessageKind), sim::Time) ->
        Option<Box<sim::Violation>>);
    call!(sim::invariants::Checkers::with_wrong_signature, (&sim::invariants::Checkers, sim::ReplicaId, sim::Time, u64, u64) -> Option<Box<sim::Violation>>);
    call!(sim::invariants::Checkers::converged, (&sim::invariants::Checkers, &sim::shadow::Shadow) -> bool);
    call!(sim::invariants::Checkers::explained, (&sim::invariants::Checkers) -> (u64, bool));
    call!(sim::invariants::Checkers::finish, (&mut sim::invariants::Checkers, sim::Time, u64, &sim::shadow::Shadow) -> Option<Box<sim::Violation>>);
    call!(sim::invariants::Checkers::checks, (&sim::invariants::Checkers) -> Vec<u64>);
    constant!(sim::invariants::NAMES: &[&str]);
    constant!(sim::invariants::applied_position_monotonic::NAME: &str);
    constant!(sim::invariants::availability::ELECTIONS: sim::Time);
    constant!(sim::invariants::availability::NAME: &str);
    constant!(sim::invariants::bft::ACCOUNTABILITY: &str);
    constant!(sim::invariants::bft::CERTIFICATE: &str);
    constant!(sim::invariants::bft::DECISION: &str);
    constant!(sim::invariants::bft::DOUBLE_SIGNING: &str);
    constant!(sim::invariants::bft::FORK: &str);
    constant!(sim::invariants::bft::LOCKING: &str);
    constant!(sim::invariants::bft::PROGRESS: &str);
    constant!(sim::invariants::bft::SENTENCES: [(&str, &str); 6]);
    constant!(sim::invariants::clock_offset_detection::NAME: &str);
    constant!(sim::invariants::commit_quorum::NAME: &str);
    constant!(sim::invariants::commit_timestamp_order::NAME: &str);
    constant!(sim::invariants::corruption_detection::NAME: &str);
    constant!(sim::invariants::diagnosis::NAME: &str);
    call!(sim::invariants::diagnosis::split, (&str) -> (&str, Option<&str>));
    constant!(sim::invariants::durability::NAME: &str);
    constant!(sim::invariants::exactly_once::NAME: &str);
    constant!(sim::invariants::guarantees::HARDENING: &str);
    call!(sim::invariants::has_panics, (&str) -> bool);
    constant!(sim::invariants::hash_chain::NAME: &str);
    constant!(sim::invariants::ignored::BRIEF: &str);
    constant!(sim::invariants::ignored::ONLY: &str);
    call!(sim::invariants::ignored::covers, (&str, &str, &str) -> bool);
    call!(sim::invariants::interests, (&str) -> u128);
    call!(sim::invariants::is_absence, (&str) -> bool);
    constant!(sim::invariants::keeping_up::NAME: &str);
    constant!(sim::invariants::kernel_command_validation::NAME: &str);
    constant!(sim::invariants::linearizability::NAME: &str);
    constant!(sim::invariants::linearizability::NO_ORDER: &str);
    constant!(sim::invariants::livelock::NAME: &str);
    constant!(sim::invariants::liveness::NAME: &str);
    constant!(sim::invariants::log_consistency::NAME: &str);
    constant!(sim::invariants::message_authentication::NAME: &str);
    constant!(sim::invariants::message_deduplication::NAME: &str);
    constant!(sim::invariants::mvcc_visibility::NAME: &str);
    constant!(sim::invariants::needless_view_change::NAME: &str);
    literal!(sim::invariants::needs::NextStep { feature: sim::Feature, observations: &str, invariants: Vec<&str> });
    constant!(sim::invariants::no_panic::ANY: &str);
    constant!(sim::invariants::no_panic::NAME: &str);
    call!(sim::invariants::no_panic::is_same, (&str, &str) -> bool);
    call!(sim::invariants::no_panic::message, (&str) -> String);
    call!(sim::invariants::no_panic::rule_of_ending, (&str) -> &str);
    call!(sim::invariants::no_panic::stable, (&str) -> String);
    call!(sim::invariants::no_panic::violation, (sim::Time, u64, sim::ReplicaId, &str, &str) -> sim::Violation);
    constant!(sim::invariants::primary_abdication::NAME: &str);
    constant!(sim::invariants::property::NAME: &str);
    call!(sim::invariants::property::violation, (sim::Time, u64, sim::ReplicaId, &properties::simulation::Report) -> sim::Violation);
    constant!(sim::invariants::reconfiguration_safety::NAME: &str);
    constant!(sim::invariants::repair_budget::NAME: &str);
    constant!(sim::invariants::repair_efficiency::NAME: &str);
    literal!(sim::invariants::resource_limits::Bounds { items: u64, bytes: u64, entries: u64 });
    call!(sim::invariants::resource_limits::Bounds::new, (&sim::Config) -> sim::invariants::resource_limits::Bounds);
    constant!(sim::invariants::resource_limits::NAME: &str);
    constant!(sim::invariants::scrub_completeness::NAME: &str);
    constant!(sim::invariants::scrub_rate::NAME: &str);
    constant!(sim::invariants::scrub_repair::NAME: &str);
    call!(sim::invariants::sentence, (&str) -> Option<&str>);
    constant!(sim::invariants::session_eviction::NAME: &str);
    constant!(sim::invariants::state_transfer::NAME: &str);
    call!(sim::invariants::state_transfer::bound, (&sim::Config) -> sim::Time);
    constant!(sim::invariants::tenant_isolation::NAME: &str);
    call!(sim::invariants::under_lies, () -> _);
    constant!(sim::invariants::view_monotonic::NAME: &str);
    constant!(sim::invariants::view_quorum::NAME: &str);
    constant!(sim::invariants::vsr_agreement::NAME: &str);
    constant!(sim::invariants::vsr_prefix_property::NAME: &str);
    constant!(sim::invariants::vsr_recovery_safety::NAME: &str);
    constant!(sim::invariants::vsr_view_change_safety::NAME: &str);
    call!(sim::invariants::witness, (sim::OwnWorkload, &[sim::Seen]) -> Vec<sim::invariants::RequestId>);
    constant!(sim::kinds::ABDICATED: u128);
    constant!(sim::kinds::ACCUSED: u128);
    constant!(sim::kinds::ACKNOWLEDGED: u128);
    constant!(sim::kinds::ANSWERED: u128);
    constant!(sim::kinds::APPENDED: u128);
    constant!(sim::kinds::CERTIFIED: u128);
    constant!(sim::kinds::CHECKPOINTED: u128);
    constant!(sim::kinds::CLIENT_CRASHED: u128);
    constant!(sim::kinds::CLOCK_LOST: u128);
    constant!(sim::kinds::CLOCK_SET: u128);
    constant!(sim::kinds::CLOCK_SYNCHRONIZED: u128);
    constant!(sim::kinds::COMMITTED: u128);
    constant!(sim::kinds::COMMIT_STALLED: u128);
    constant!(sim::kinds::CONDITIONS: u128);
    constant!(sim::kinds::CONFIGURATION_APPENDED: u128);
    constant!(sim::kinds::CONTENT_REQUESTED: u128);
    constant!(sim::kinds::CRASHED: u128);
    constant!(sim::kinds::CUSTOM: u128);
    constant!(sim::kinds::DAMAGED: u128);
    constant!(sim::kinds::DECIDED: u128);
    constant!(sim::kinds::DELIVERED: u128);
    constant!(sim::kinds::DISK_FAILED: u128);
    constant!(sim::kinds::DISK_INTACT: u128);
    constant!(sim::kinds::DISK_REPLACED: u128);
    constant!(sim::kinds::DROPPED: u128);
    constant!(sim::kinds::EXECUTED: u128);
    constant!(sim::kinds::FALSIFIED: u128);
    constant!(sim::kinds::GARBLED: u128);
    constant!(sim::kinds::HEALED: u128);
    constant!(sim::kinds::HELD_UP_BY_SCRUBBER: u128);
    constant!(sim::kinds::HOLDING: u128);
    constant!(sim::kinds::INJECTED: u128);
    constant!(sim::kinds::INVOKED: u128);
    constant!(sim::kinds::LIED: u128);
    constant!(sim::kinds::LOADED: u128);
    constant!(sim::kinds::LOADING: u128);
    constant!(sim::kinds::LOG_DROPPED: u128);
    constant!(sim::kinds::MISREAD: u128);
    constant!(sim::kinds::PANICKED: u128);
    constant!(sim::kinds::PAUSED: u128);
    constant!(sim::kinds::PROPERTY_BROKEN: u128);
    constant!(sim::kinds::PROPERTY_IMPROVED: u128);
    constant!(sim::kinds::PROPERTY_REACHED: u128);
    constant!(sim::kinds::RECEIVED: u128);
    constant!(sim::kinds::RECONFIGURATION_ASKED: u128);
    constant!(sim::kinds::RECONFIGURATION_REFUSED: u128);
    constant!(sim::kinds::RECONFIGURATION_STARTED: u128);
    constant!(sim::kinds::RECONFIGURED: u128);
    constant!(sim::kinds::RECOVERED: u128);
    constant!(sim::kinds::REGISTERING: u128);
    constant!(sim::kinds::REJECTED: u128);
    constant!(sim::kinds::RENAMED: u128);
    constant!(sim::kinds::REPAIRED: u128);
    constant!(sim::kinds::REPAIR_ENDED: u128);
    constant!(sim::kinds::REPAIR_REQUESTED: u128);
    constant!(sim::kinds::RESTARTED: u128);
    constant!(sim::kinds::RESUMED: u128);
    constant!(sim::kinds::RETIRED: u128);
    constant!(sim::kinds::RETRIED: u128);
    constant!(sim::kinds::ROUND_STARTED: u128);
    constant!(sim::kinds::SCRUB_FOUND: u128);
    constant!(sim::kinds::SCRUB_READ: u128);
    constant!(sim::kinds::SCRUB_READ_DONE: u128);
    constant!(sim::kinds::SCRUB_REPAIRED: u128);
    constant!(sim::kinds::SCRUB_TOUR_COMPLETED: u128);
    constant!(sim::kinds::SCRUB_TOUR_COVERS: u128);
    constant!(sim::kinds::SCRUB_TOUR_STARTED: u128);
    constant!(sim::kinds::SENT: u128);
    constant!(sim::kinds::SESSION_EVICTED: u128);
    constant!(sim::kinds::SESSION_REGISTERED: u128);
    constant!(sim::kinds::SIGNED: u128);
    constant!(sim::kinds::SKIPPED: u128);
    constant!(sim::kinds::STATE_INSTALLED: u128);
    constant!(sim::kinds::STATE_TRANSFER_STARTED: u128);
    constant!(sim::kinds::STATUS_CHANGED: u128);
    constant!(sim::kinds::SYNCED: u128);
    constant!(sim::kinds::TIMESTAMPED: u128);
    constant!(sim::kinds::TIMESTAMP_ASSIGNED: u128);
    constant!(sim::kinds::TRUNCATED: u128);
    constant!(sim::kinds::VIEW_CHANGE_STARTED: u128);
    constant!(sim::kinds::VIEW_CHANGE_WANTED: u128);
    constant!(sim::kinds::VIEW_STARTED: u128);
    constant!(sim::kinds::VOTED: u128);
    constant!(sim::kinds::VOTED_FOR: u128);
    constant!(sim::kinds::WEIGHED: u128);
    constant!(sim::kinds::WROTE: u128);
    call!(sim::ledger::Ledger::reset, (&mut sim::ledger::Ledger, &sim::Config) -> ());
    call!(sim::ledger::Ledger::may_damage, (&sim::ledger::Ledger, sim::ReplicaId, usize) -> bool);
    call!(sim::ledger::Ledger::damaged, (&mut sim::ledger::Ledger, sim::ReplicaId, usize) -> ());
    call!(sim::ledger::Ledger::may_wipe, (&sim::ledger::Ledger, sim::ReplicaId, u8) -> bool);
    call!(sim::ledger::Ledger::wiped, (&mut sim::ledger::Ledger, sim::ReplicaId) -> ());
    call!(sim::ledger::Ledger::misreading, (&mut sim::ledger::Ledger, sim::ReplicaId, usize) -> ());
    call!(sim::ledger::Ledger::misread, (&mut sim::ledger::Ledger, sim::ReplicaId) -> ());
    call!(sim::ledger::Ledger::reads_right, (&mut sim::ledger::Ledger, sim::ReplicaId) -> ());
    call!(sim::ledger::Ledger::may_reconfigure, (&sim::ledger::Ledger, sim::ReplicaSet) -> bool);
    call!(sim::ledger::Ledger::reconfigured, (&mut sim::ledger::Ledger, sim::ReplicaSet) -> ());
    fields!(sim::lies::FalseClaim::<u8> { lies: Vec<(sim::Field, sim::How)>, message: u8 });
    call!(sim::lies::flood, (u8) -> u8);
    call!(sim::lies::worldly, (sim::How) -> bool);
    call!(sim::mark::Marks::observe, (&mut sim::mark::Marks, &sim::Seen, &sim::shadow::Shadow) -> ());
    call!(sim::mark::Marks::lie_sent, (&mut sim::mark::Marks, u32, sim::MessageKind, &[(sim::Field, sim::How)]) -> ());
    call!(sim::mark::Marks::lie_delivered, (&mut sim::mark::Marks, u32, u64, sim::MessageKind) -> ());
    call!(sim::mark::Marks::wrong_signature, (&sim::mark::Marks, u64) -> bool);
    call!(sim::mark::Marks::sole_lie, (&sim::mark::Marks, u64) -> Option<(sim::MessageKind, sim::Field, sim::How)>);
    call!(sim::mark::Marks::missing, (&sim::mark::Marks) -> Vec<sim::Mark>);
    call!(sim::membership::lacking, (&vopr::Cluster, &vopr::Configuration, sim::ReplicaSet, u8) -> Option<sim::ReplicaSet>);
    call!(sim::membership::quorum, (&vopr::Cluster, sim::ReplicaSet, u8) -> u32);
    call!(sim::model::Shelf::reset, (&mut sim::model::Shelf) -> ());
    call!(sim::model::Shelf::count, (&sim::model::Shelf, u16, u16) -> u64);
    call!(sim::model::Shelf::newest, (&sim::model::Shelf, u16, u16, u64) -> Option<(u64, u64)>);
    call!(sim::model::Shelf::push, (&mut sim::model::Shelf, u16, u16, u64, u64) -> ());
    literal!(sim::network::Arrivals { first: Option<sim::Time>, second: Option<sim::Time>, garbled: Option<u64> });
    call!(sim::network::Network::new, (&sim::spec::Network) -> sim::network::Network);
    call!(sim::network::Network::is_limited, (&sim::network::Network, &sim::faults::Effects) -> bool);
    call!(sim::network::Network::queue, (&mut sim::network::Network, &sim::faults::Effects, sim::Time, sim::ReplicaId, sim::ReplicaId, u64) ->
        Option<sim::Time>);
    call!(sim::network::Network::send, (&mut sim::network::Network, &sim::random::Keys, &sim::faults::Effects, sim::Time, sim::ReplicaId, sim::ReplicaId) ->
        sim::network::Arrivals);
    call!(sim::network::Network::heal, (&mut sim::network::Network, sim::Time) -> ());
    call!(sim::network::Network::send_client, (&sim::network::Network, &sim::random::Keys, &sim::faults::Effects, sim::Time, (sim::ClientId, sim::ReplicaId),
        bool, u64) -> sim::network::Arrivals);
    exhaustive!(sim::observation::DropReason { Lost, Cut, Down, Silenced, Garbled, Full });
    constant!(sim::observation::OBSERVATION_KINDS: usize);
    exhaustive!(sim::observation::SkipReason { TooMuchDamage, NoTarget, NothingWritten, NoLiar, NotAllowed });
    fields!(sim::observers::cut_off::CutOff { kind: sim::observers::cut_off::CutOffKind, details: String });
    variants!(sim::observers::cut_off::CutOffKind { NotSimulated, LiarPanicked, ImpossibleLie, IgnoredPanic, IgnoredRunaway, Undecided, Unchecked, Unfinished,
        Delayed });
    call!(sim::observers::cut_off::CutOffKind::name, (sim::observers::cut_off::CutOffKind) -> &str);
    call!(sim::observers::cut_off::CutOffKind::words, (sim::observers::cut_off::CutOffKind) -> &str);
    call!(sim::observers::cut_off::CutOffKind::fails, (sim::observers::cut_off::CutOffKind) -> bool);
    fields!(sim::observers::lies_in_transit::LieInTransit { kind: sim::MessageKind, field: sim::Field, how: sim::How });
    call!(sim::observers::lies_in_transit::LiesInTransit::reset, (&mut sim::observers::lies_in_transit::LiesInTransit) -> ());
    call!(sim::observers::lies_in_transit::LiesInTransit::sent, (&mut sim::observers::lies_in_transit::LiesInTransit, u32, sim::MessageKind, &[(sim::Field,
        sim::How)]) -> ());
    call!(sim::observers::lies_in_transit::LiesInTransit::deliver, (&mut sim::observers::lies_in_transit::LiesInTransit, u32, u64) -> bool);
    call!(sim::observers::lies_in_transit::LiesInTransit::handled, (&sim::observers::lies_in_transit::LiesInTransit, u64) ->
        &[sim::observers::lies_in_transit::LieInTransit]);
    literal!(sim::observers::service::Service { answered: u64, busy: sim::Time, latencies: sim::observers::service::Times, outages:
        sim::observers::service::Times });
    call!(sim::observers::service::Service::rate, (&sim::observers::service::Service) -> u64);
    call!(sim::observers::service::Service::merge, (&mut sim::observers::service::Service, &sim::observers::service::Service) -> ());
    call!(sim::observers::service::ServiceMeter::reset, (&mut sim::observers::service::ServiceMeter, u16) -> ());
    call!(sim::observers::service::ServiceMeter::asked, (&mut sim::observers::service::ServiceMeter, sim::ClientId, sim::Time) -> ());
    call!(sim::observers::service::ServiceMeter::answered, (&mut sim::observers::service::ServiceMeter, sim::ClientId, sim::Time) -> ());
    call!(sim::observers::service::ServiceMeter::service, (&sim::observers::service::ServiceMeter) -> sim::observers::service::Service);
    call!(sim::observers::service::Times::add, (&mut sim::observers::service::Times, sim::Time) -> ());
    call!(sim::observers::service::Times::merge, (&mut sim::observers::service::Times, &sim::observers::service::Times) -> ());
    call!(sim::observers::service::Times::percentile, (&sim::observers::service::Times, u64) -> sim::Time);
    literal!(sim::owed::Owed { safety: bool, liveness: bool });
    call!(sim::owed::enforced, (&str, sim::owed::Owed) -> bool);
    call!(sim::owed::owed, (&vopr::Cluster, u32, bool, bool) -> sim::owed::Owed);
    call!(sim::panics::silence, () -> ());
    constant!(sim::plan::ACTIONS_MAX: usize);
    exhaustive!(sim::plan::Detail { Target { 0: &mut sim::Target }, Duration { 0: &mut sim::Time }, PerMille { 0: &mut u16 }, Extra { 0: &mut sim::Time },
        Bandwidth { 0: &mut u64 }, Replicas { 0: &mut sim::ReplicaSet }, Outgoing { 0: &mut bool }, Client { 0: &mut sim::ClientId }, Zone { 0: &mut u8 },
        Record { 0: &mut u16 }, Offset { 0: &mut u16 }, Draws { 0: &mut u16 }, Bits { 0: &mut u8 }, Bytes { 0: &mut u8 }, Requests { 0: &mut u8 }, Effects { 0:
        &mut u8 }, Away { 0: &mut u8 }, Step { 0: &mut i32 }, Drift { 0: &mut i32 }, Lie { 0: &mut sim::Lie }, Peer { 0: &mut sim::Target }, Receivers { 0: &mut
        sim::ReplicaSet }, Derived { 0: &mut sim::DerivedLie }, Weights { 0: &mut sim::Weights } });
    constant!(sim::plan::detail::BANDWIDTH_MIN: u64);
    constant!(sim::plan::detail::TIME_UNIT: sim::Time);
    call!(sim::plan::slots::slot, (u8, usize, usize) -> usize);
    constant!(sim::protocol::custom::NUMBERS_MAX: usize);
    exhaustive!(sim::protocol::fault::FaultFamily { Network, Storage, Crash, Clock, Byzantine, Client, Administration, Plan });
    constant!(sim::protocol::fault::FaultFamily::COUNT: usize);
    fields!(sim::protocol::property::Met { property: &sim::Property, reached: bool });
    call!(sim::protocol::property::Properties::reset, (&mut sim::protocol::property::Properties) -> ());
    call!(sim::protocol::property::Properties::met, (&sim::protocol::property::Properties) -> &[sim::protocol::property::Met]);
    call!(sim::protocol::property::Properties::take_in, (&mut sim::protocol::property::Properties, &properties::simulation::Report) ->
        Option<sim::Observation>);
    call!(sim::protocol::property::least, (u32) -> u64);
    call!(sim::protocol::property::step, (u64) -> u32);
    exhaustive!(sim::protocol::step::Stall { Plain, MembersChanged, PrimaryPreferred });
    constant!(sim::protocol::terms::NEUTRAL_NAMES: &[(&str, &str)]);
    call!(sim::protocol::terms::stored_name, (&str) -> &str);
    call!(sim::queue::Queue::<u8>::clear, (&mut sim::queue::Queue::<u8>) -> ());
    call!(sim::queue::Queue::<u8>::len, (&sim::queue::Queue::<u8>) -> usize);
    call!(sim::queue::Queue::<u8>::is_empty, (&sim::queue::Queue::<u8>) -> bool);
    call!(sim::queue::Queue::<u8>::push, (&mut sim::queue::Queue::<u8>, sim::Time, u8) -> ());
    call!(sim::queue::Queue::<u8>::pop, (&mut sim::queue::Queue::<u8>) -> Option<(sim::Time, u8)>);
    call!(sim::queue::Queue::<u8>::next_due, (&mut sim::queue::Queue::<u8>) -> Option<(sim::Time, u32)>);
    call!(sim::queue::Queue::<u8>::peek, (&sim::queue::Queue::<u8>, u32) -> Option<&u8>);
    call!(sim::queue::Queue::<u8>::take, (&mut sim::queue::Queue::<u8>, u32) -> Option<u8>);
    exhaustive!(sim::random::Domain { Delay, ExtraDelay, Loss, Duplication, DuplicationDelay, Reordering, ReorderingDelay, DiskLatency, DiskExtra, DiskError,
        DiskFate, Think, Operation, Filler, ClockOffset, ClockDrift, Replica, PowerLoss, Misread, Garbling, GarbledBits });
    call!(sim::random::Keys::new, (u64) -> sim::random::Keys);
    call!(sim::random::Keys::replicas, (&sim::random::Keys) -> &[[u8; 32]; 8]);
    call!(sim::random::Keys::draw, (&sim::random::Keys, sim::random::Domain, u64, u64, u64) -> u64);
    call!(sim::random::Keys::uniform, (&sim::random::Keys, sim::random::Domain, (u64, u64, u64), u64, u64) -> u64);
    call!(sim::random::Keys::chance, (&sim::random::Keys, sim::random::Domain, (u64, u64, u64), u32) -> bool);
    constant!(sim::random::MILLION: u32);
    call!(sim::random::below, (u64, u64) -> u64);
    call!(sim::random::prf, (u64, u64, u64, u64) -> u64);
    call!(sim::runner::<S>, () -> Box<_>);
    literal!(sim::settings::Setting { name: &str, value: u64, is_time: bool });
    literal!(sim::shadow::CommittedEntry { entry: sim::EntryHash, by: sim::ReplicaId, view: u64, prepared: u64 });
    literal!(sim::shadow::LogEntry { entry: sim::EntryHash, view: u64 });
    fields!(sim::shadow::ReplicaShadow { up: bool, paused: bool, loading: bool, status: sim::Status, view: u64, primary: bool, log: Vec<sim::shadow::LogEntry>,
        checkpoint: u64, dropped: u64, commit: u64, executed: u64, acknowledged: Option<(u64, u64, sim::EntryHash)>, voted: u64, damaged: bool, replaced: bool,
        stranded: bool, lost: bool, configurations: Vec<vopr::Configuration>, hears: sim::ReplicaSet, sound: bool, delay: sim::Time, unsynchronized:
        Option<sim::Time> });
    call!(sim::shadow::ReplicaShadow::entry, (&sim::shadow::ReplicaShadow, u64) -> Option<sim::shadow::LogEntry>);
    call!(sim::shadow::ReplicaShadow::held, (&sim::shadow::ReplicaShadow) -> &[sim::shadow::LogEntry]);
    call!(sim::shadow::ReplicaShadow::op, (&sim::shadow::ReplicaShadow) -> u64);
    literal!(sim::shadow::Shadow { replicas: Vec<sim::shadow::ReplicaShadow>, liars: sim::ReplicaSet, committed: Vec<sim::shadow::CommittedEntry>, view_max:
        u64, primary: Option<sim::ReplicaId>, primary_view: u64, healed: bool, initial: vopr::Configuration, decided: vopr::Configuration, compares_clocks:
        bool, when_applied: bool, configurations: Vec<vopr::Configuration>, asked: Vec<sim::ReplicaSet> });
    call!(sim::shadow::Shadow::reset, (&mut sim::shadow::Shadow, &sim::Config, sim::ReplicaSet) -> ());
    call!(sim::shadow::Shadow::lacks_time, (&sim::shadow::Shadow) -> bool);
    call!(sim::shadow::Shadow::apply, (&mut sim::shadow::Shadow, &sim::Seen) -> ());
    call!(sim::shadow::Shadow::has_stranded, (&sim::shadow::Shadow) -> bool);
    call!(sim::shadow::Shadow::is_apart, (&sim::shadow::Shadow, sim::ReplicaId, sim::ReplicaSet) -> bool);
    call!(sim::shadow::Shadow::has_open_change, (&sim::shadow::Shadow) -> bool);
    call!(sim::shadow::Shadow::configuration, (&sim::shadow::Shadow, &sim::shadow::ReplicaShadow) -> vopr::Configuration);
    call!(sim::shadow::Shadow::is_member, (&sim::shadow::Shadow, sim::ReplicaId) -> bool);
    call!(sim::shadow::Shadow::latest_view, (&sim::shadow::Shadow) -> Option<(u64, sim::ReplicaId)>);
    call!(sim::shadow::Shadow::can_tell_of_last_commit, (&sim::shadow::Shadow, sim::ReplicaId) -> bool);
    call!(sim::shadow::Shadow::is_led, (&sim::shadow::Shadow) -> bool);
    call!(sim::shadow::Shadow::correct, (&sim::shadow::Shadow, sim::ReplicaId) -> bool);
    call!(sim::shadow::Shadow::correct_replicas, (&sim::shadow::Shadow) -> _);
    call!(sim::shadow::Shadow::linked, (&sim::shadow::Shadow, sim::ReplicaId, sim::ReplicaId) -> bool);
    call!(sim::shadow::Shadow::committed_at, (&sim::shadow::Shadow, u64) -> Option<sim::shadow::CommittedEntry>);
    literal!(sim::spec::Clock { offset_max: sim::Time, drift_max: u32, ntp_interval: sim::Time, ntp_error_max: sim::Time });
    literal!(sim::spec::Disk { latency_min: sim::Time, latency_max: sim::Time, bandwidth: u64 });
    call!(sim::spec::Disk::operation_max, (&sim::spec::Disk, u64) -> sim::Time);
    literal!(sim::spec::Network { delay_min: sim::Time, delay_max: sim::Time, loss: u32, duplication: u32, reordering: u32, bandwidth: u64, queue_bytes: u64 });
    literal!(sim::spec::Workload { clients: u16, requests: u32, request_bytes: u16, tenants: u16, reads: u32, think_min: sim::Time, think_max: sim::Time,
        timeout: sim::Time });
    call!(sim::spec::clock_quorum, (u32, u8) -> usize);
    call!(sim::time::transfer, (u64, u64) -> sim::Time);
    literal!(sim::trace::Note { place: usize, at: sim::Time, event: u64, replica: sim::ReplicaId, line: String });
    call!(sim::trace::Trace::reset, (&mut sim::trace::Trace, bool) -> ());
    call!(sim::trace::Trace::wrong_step, (&sim::trace::Trace) -> Option<sim::Step>);
    call!(sim::trace::Trace::reached_its_situation, (&sim::trace::Trace) -> bool);
    call!(sim::trace::Trace::cut_off, (&sim::trace::Trace) -> Option<&sim::observers::cut_off::CutOff>);
    call!(sim::trace::Trace::transcript, (&sim::trace::Trace) -> Option<&sim::history::Transcript>);
    call!(sim::trace::Trace::own_with_data, (&sim::trace::Trace) -> u64);
    call!(sim::trace::Trace::observe, (&mut sim::trace::Trace, &sim::Seen) -> ());
    call!(sim::trace::Trace::digest, (&sim::trace::Trace) -> u64);
    call!(sim::trace::Trace::len, (&sim::trace::Trace) -> u64);
    call!(sim::trace::Trace::is_empty, (&sim::trace::Trace) -> bool);
    call!(sim::trace::Trace::recorded, (&sim::trace::Trace) -> &[sim::Seen]);
    call!(sim::trace::Trace::notes, (&sim::trace::Trace) -> &[sim::trace::Note]);
    literal!(sim::triggers::Fired { action: u16, delay: sim::Time, subject: sim::ReplicaId });
    call!(sim::triggers::Triggers::clear, (&mut sim::triggers::Triggers) -> ());
    call!(sim::triggers::Triggers::arm, (&mut sim::triggers::Triggers, u16, sim::Trigger, Option<sim::ReplicaId>, u8, sim::Time) -> ());
    call!(sim::triggers::Triggers::care, (&sim::triggers::Triggers, &sim::Observation) -> bool);
    constant!(sim::workload::CALL: sim::Code);
    constant!(sim::workload::OPERATION_BYTES: usize);
    call!(sim::workload::tenant_of, (u64) -> u16);
    call!(sim::workload::value, (u16, sim::ClientId, u32) -> u64);
    call!(sim::workloads::Counter::eventual, () -> sim::workloads::Counter);
    call!(sim::workloads::Counter::strong, () -> sim::workloads::Counter);
    call!(sim::workloads::Counter::with_decrements, (sim::workloads::Counter) -> sim::workloads::Counter);
    literal!(sim::workloads::Echo {  });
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
    literal!(sim::workloads::UniqueIds {  });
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
    literal!(vopr::Cluster { replicas: u8, replication_quorum: u8, view_change_quorum: u8, byzantine: u8, pipeline_max: u16, request_bytes_max: u16, log_slots:
        u32, heartbeat: sim::Time, view_change_timeout: sim::Time, clock_ping: sim::Time, clock_epoch: sim::Time, clock_tolerance: sim::Time, sessions_max: u16,
        scrub_iops: u32, scrub_tour_max: sim::Time, repair_credits: u16, repair_entries: u16, repair_expiry: sim::Time, repair_explore: u16, abdicate_timeout:
        sim::Time, commit_stall_timeout: sim::Time, start_view_change_window: sim::Time, checkpoint_interval: u32, sync_timeout: sim::Time, members: u8,
        preferred_leader: u8, pre_vote: u8, check_quorum: u8, inflight_max: u16, message_bytes_max: u32, batching: u8, reads_past_log: u8 });
    call!(vopr::Cluster::size, (&vopr::Cluster) -> u8);
    call!(vopr::Cluster::initial, (&vopr::Cluster) -> sim::ReplicaSet);
    call!(vopr::Cluster::reconfigures, (&vopr::Cluster) -> bool);
    call!(vopr::Cluster::entry_bytes_max, (&vopr::Cluster) -> u64);
    call!(vopr::Cluster::clock_quorum, (&vopr::Cluster) -> usize);
    literal!(vopr::Configuration { op: u64, old: sim::ReplicaSet, new: sim::ReplicaSet });
    call!(vopr::Configuration::initial, (&vopr::Cluster) -> vopr::Configuration);
    call!(vopr::Configuration::is_joint, (&vopr::Configuration) -> bool);
    call!(vopr::Configuration::is_settled_on, (&vopr::Configuration, sim::ReplicaSet) -> bool);
    call!(vopr::Configuration::members, (&vopr::Configuration) -> sim::ReplicaSet);
    call!(vopr::Configuration::has, (&vopr::Configuration, sim::ReplicaId) -> bool);
    call!(vopr::Configuration::parts, (&vopr::Configuration) -> _);
    call!(vopr::Configuration::follows, (&vopr::Configuration, &vopr::Configuration) -> bool);
    constant!(vopr::DISKS_MAX: u8);
    exhaustive!(vopr::Error { Usage { 0: String }, Io { 0: String }, Internal { 0: String } });
    call!(vopr::Error::io, (&str, &std::path::Path, &std::io::Error, &str) -> vopr::Error);
    call!(vopr::Error::output, (std::io::Result<()>) -> std::result::Result<(), vopr::Error>);
    call!(vopr::Error::exit_code, (&vopr::Error) -> u8);
    exhaustive!(vopr::Fault { Partition, Cut, Clog, Loss, Delay, Duplication, Reordering, Crash, PowerLoss, Pause, BitFlip, LostWrite, MisdirectedWrite,
        DiskError, DiskSlow, DiskFull, ClockStep, ClockDrift, ClockFreeze, Burst, ClientCrash, DuplicateRequest, Lie, NoNtp, WrongNtp, FlippedBits,
        TruncatedRecord, ShiftedRecord, StaleRead, Reconfiguration, Garbling, CrashMidway, Throttling, Twins, Transfer, Wipe, Starvation, Branch, Heal, Link,
        Stranding, Tuning, Falsification, Amnesia, Weighing });
    constant!(vopr::Fault::COUNT: usize);
    call!(vopr::Fault::family, (vopr::Fault) -> sim::protocol::fault::FaultFamily);
    call!(vopr::Fault::damages, (vopr::Fault) -> bool);
    call!(vopr::FuzzSetup::of::<S>, () -> vopr::FuzzSetup);
    call!(vopr::FuzzSetup::built_in, (&str) -> vopr::FuzzSetup);
    call!(vopr::FuzzSetup::known, (vopr::FuzzSetup, &str, &str) -> vopr::FuzzSetup);
    constant!(vopr::MICROSECOND: sim::Time);
    constant!(vopr::MILLISECOND: sim::Time);
    exhaustive!(vopr::Next { Continue, Leave { 0: i32 } });
    exhaustive!(vopr::Phase { Old, Joint, New });
    constant!(vopr::REPLICAS_MAX: usize);
    constant!(vopr::SECOND: sim::Time);
    call!(vopr::Store::reset, (&mut vopr::Store) -> ());
    call!(vopr::Store::read_after, (&vopr::Store, u64, &sim::Operation) -> Option<sim::Answer>);
    call!(vopr::Store::execute, (&mut vopr::Store, u64, &sim::Operation) -> sim::Answer);
    fields!(vopr::SystemEntry { name: &str, version: &str, bugs: &[sim::Bug], profile: &sim::Profile, workload: Option<sim::OwnWorkload> });
    call!(vopr::SystemEntry::description, (&vopr::SystemEntry) -> Option<&_>);
    call!(vopr::SystemEntry::is_described, (&vopr::SystemEntry) -> bool);
    call!(vopr::SystemEntry::try_out, (&vopr::SystemEntry) -> std::result::Result<(), vopr::Error>);
    call!(vopr::SystemEntry::without_data, (&vopr::SystemEntry, engine::systems::WithData) -> Vec<&str>);
    call!(vopr::SystemEntry::of::<S>, () -> vopr::SystemEntry);
    call!(vopr::SystemEntry::hermetic::<S>, () -> vopr::SystemEntry);
    call!(vopr::SystemEntry::scenario, (&vopr::SystemEntry, scenarios::Scenario) -> scenarios::Scenario);
    call!(vopr::SystemEntry::not_applicable, (&vopr::SystemEntry, &scenarios::Scenario) -> Option<&str>);
    call!(vopr::SystemEntry::attacks, (&vopr::SystemEntry) -> _);
    call!(vopr::SystemEntry::find, (&str) -> std::result::Result<&vopr::SystemEntry, vopr::Error>);
    call!(vopr::SystemEntry::invariants, (&vopr::SystemEntry) -> _);
    call!(vopr::SystemEntry::workload_invariant, (&vopr::SystemEntry) -> Option<&str>);
    call!(vopr::SystemEntry::judged_by, (&vopr::SystemEntry) -> _);
    call!(vopr::SystemEntry::fits_its_clients, (&vopr::SystemEntry, &str) -> bool);
    call!(vopr::SystemEntry::local_rules, (&vopr::SystemEntry) -> Vec<String>);
    call!(vopr::SystemEntry::title, (&vopr::SystemEntry) -> String);
    call!(vopr::SystemEntry::wording, (&vopr::SystemEntry) -> engine::systems::Wording);
    call!(vopr::SystemEntry::properties, (&vopr::SystemEntry) -> _);
    call!(vopr::SystemEntry::find_bug, (&vopr::SystemEntry, &str) -> std::result::Result<&sim::Bug, vopr::Error>);
    call!(vopr::SystemEntry::normalized_bugs, (&vopr::SystemEntry, &[String]) -> std::result::Result<Vec<String>, vopr::Error>);
    call!(vopr::add_systems, (&[vopr::SystemEntry]) -> ());
    call!(vopr::check::<S>, () -> ());
    call!(vopr::check_bugs::<S>, () -> ());
    constant!(vopr::counters::COUNT: usize);
    call!(vopr::counters::portable, () -> Option<&[std::sync::atomic::AtomicU8; 65536]>);
    call!(vopr::counters::publish, (&[u32]) -> ());
    constant!(vopr::exit::ALL: [u8; 5]);
    constant!(vopr::exit::CHANGED: u8);
    constant!(vopr::exit::CLEAN: u8);
    constant!(vopr::exit::CUT_OFF: u8);
    constant!(vopr::exit::INTERNAL: u8);
    constant!(vopr::exit::IO: u8);
    constant!(vopr::exit::UNDECIDED: u8);
    constant!(vopr::exit::USAGE: u8);
    constant!(vopr::exit::VIOLATION: u8);
    call!(vopr::fuzz_entry::cross_over, (&str, &[u8], &[u8], &mut [u8], u32) -> usize);
    call!(vopr::fuzz_entry::mutate, (&str, &mut [u8], usize, usize, u32, vopr::mutator::MutateBytes) -> usize);
    call!(vopr::fuzz_entry::prepare, (&str) -> std::result::Result<(), vopr::Error>);
    call!(vopr::fuzz_entry::read_disk_records, (&[u8]) -> ());
    call!(vopr::fuzz_entry::read_kmb, (&[u8]) -> ());
    call!(vopr::fuzz_entry::read_message, (&[u8]) -> ());
    call!(vopr::fuzz_entry::round_trip_plan, (&[u8]) -> ());
    call!(vopr::fuzz_entry::run, (&str, &[u8]) -> ());
    call!(vopr::fuzz_entry::test, (&str, &[u8], _) -> ());
    literal!(vopr::kmb::Expected { invariant: String, rule: String, at: sim::Time, event: u64, replicas: sim::ReplicaSet, expected: String, seen: String });
    call!(vopr::kmb::Expected::broken, (&vopr::kmb::Expected) -> engine::cases::violation::BrokenRule);
    call!(vopr::kmb::Expected::matches, (&vopr::kmb::Expected, &sim::Violation) -> bool);
    constant!(vopr::kmb::FILE_BYTES_MAX: usize);
    constant!(vopr::kmb::FORMAT_VERSION: u16);
    constant!(vopr::kmb::HEADER_BYTES: usize);
    literal!(vopr::kmb::Kmb { vopr_version: String, system_version: String, case: sim::Case, origin: vopr::kmb::Origin, expected: Option<vopr::kmb::Expected>,
        digest: Option<u64> });
    call!(vopr::kmb::Kmb::encode, (&vopr::kmb::Kmb) -> std::result::Result<Vec<u8>, vopr::kmb::KmbError>);
    call!(vopr::kmb::Kmb::is_readable, (&vopr::kmb::Kmb) -> bool);
    call!(vopr::kmb::Kmb::write_new, (&vopr::kmb::Kmb, &std::path::Path) -> std::io::Result<std::path::PathBuf>);
    call!(vopr::kmb::Kmb::write_goal, (&vopr::kmb::Kmb, &std::path::Path) -> std::io::Result<std::path::PathBuf>);
    call!(vopr::kmb::Kmb::new, (sim::Case, &str, vopr::kmb::Origin, Option<&sim::Outcome>) -> vopr::kmb::Kmb);
    call!(vopr::kmb::Kmb::name, (&vopr::kmb::Kmb) -> String);
    call!(vopr::kmb::Kmb::decode, (&[u8]) -> std::result::Result<vopr::kmb::Kmb, vopr::kmb::KmbError>);
    call!(vopr::kmb::Kmb::read, (&std::path::Path) -> std::result::Result<vopr::kmb::Kmb, vopr::kmb::ReadError>);
    call!(vopr::kmb::Kmb::read_stored, (&std::path::Path) -> std::result::Result<vopr::kmb::Kmb, vopr::kmb::ReadError>);
    exhaustive!(vopr::kmb::KmbError { TooLarge, TooShort { 0: usize }, NotAKmb, Version { 0: u16 }, Length { stated: u64, found: u64 }, Damaged, Malformed { 0:
        String }, TrailingBytes { 0: usize }, WrongCase, OutOfBounds { 0: String } });
    literal!(vopr::kmb::KmbFile { kmb: vopr::kmb::Kmb, step: Option<String>, revision: Option<u32> });
    call!(vopr::kmb::KmbFile::new, (sim::Case, &str, vopr::kmb::Origin, Option<&engine::cases::cause::Stepped>) -> vopr::kmb::KmbFile);
    call!(vopr::kmb::KmbFile::of_this_revision, (vopr::kmb::Kmb, Option<String>) -> vopr::kmb::KmbFile);
    call!(vopr::kmb::KmbFile::cause, (&vopr::kmb::KmbFile) -> Option<engine::cases::cause::Cause>);
    call!(vopr::kmb::KmbFile::is_reproduced_by, (&vopr::kmb::KmbFile, &engine::cases::cause::Stepped) -> bool);
    call!(vopr::kmb::KmbFile::encode, (&vopr::kmb::KmbFile) -> std::result::Result<Vec<u8>, vopr::kmb::KmbError>);
    call!(vopr::kmb::KmbFile::decode, (&[u8]) -> std::result::Result<vopr::kmb::KmbFile, vopr::kmb::KmbError>);
    call!(vopr::kmb::KmbFile::is_readable, (&vopr::kmb::KmbFile) -> bool);
    call!(vopr::kmb::KmbFile::read, (&std::path::Path) -> std::result::Result<vopr::kmb::KmbFile, vopr::kmb::ReadError>);
    call!(vopr::kmb::KmbFile::read_stored, (&std::path::Path) -> std::result::Result<vopr::kmb::KmbFile, vopr::kmb::ReadError>);
    call!(vopr::kmb::KmbFile::write_new, (&vopr::kmb::KmbFile, &std::path::Path) -> std::io::Result<std::path::PathBuf>);
    call!(vopr::kmb::KmbFile::write_goal, (&vopr::kmb::KmbFile, &std::path::Path) -> std::io::Result<std::path::PathBuf>);
    call!(vopr::kmb::KmbFile::write_passed, (&vopr::kmb::KmbFile, &std::path::Path) -> std::io::Result<std::path::PathBuf>);
    constant!(vopr::kmb::MAGIC: [u8; 8]);
    exhaustive!(vopr::kmb::Origin { Run { seed: u64, scenario: String }, Fuzz { target: String, input: Vec<u8> } });
    exhaustive!(vopr::kmb::ReadError { Io { 0: std::io::Error }, Content { 0: vopr::kmb::KmbError } });
    call!(vopr::kmb::read_bounded, (&std::path::Path) -> std::io::Result<Vec<u8>>);
    call!(vopr::kmb::read_stored, (&std::path::Path) -> std::io::Result<Vec<u8>>);
    exhaustive!(vopr::lies::Shown { Number { 0: u64 }, Negative { 0: i64 }, Items { 0: u32 }, Variant { 0: sim::base::name::Name }, Other });
    literal!(vopr::lies::Told { kind: sim::MessageKind, path: sim::base::name::Name, way: sim::Way, sent: vopr::lies::Shown, truth: vopr::lies::Shown });
    call!(vopr::main, () -> std::process::ExitCode);
    call!(vopr::main_of_project, () -> std::process::ExitCode);
    call!(vopr::main_with::<S>, () -> std::process::ExitCode);
    exhaustive!(vopr::mutator::Change { Fresh, Continue, Furthest, Unusual, Aim, Heal, Bytes, Cross, Reseed, Add, Drop, Duplicate, Move, Retarget, Tweak,
        Replace, Seed, Scenario, Header });
    constant!(vopr::mutator::Change::ALL: [vopr::mutator::Change; 19]);
    call!(vopr::mutator::Change::name, (vopr::mutator::Change) -> &str);
    call!(vopr::mutator::Mutator::new, (&scenarios::Choice) -> vopr::mutator::Mutator);
    call!(vopr::mutator::Mutator::without, (vopr::mutator::Mutator, &[vopr::mutator::Change]) -> vopr::mutator::Mutator);
    call!(vopr::mutator::Mutator::saw, (&mut vopr::mutator::Mutator, &[u8], &[u32], &[sim::coverage::Moment], u64) -> ());
    call!(vopr::mutator::Mutator::saw_known, (&mut vopr::mutator::Mutator, &[u8], &[u32], &[sim::coverage::Moment], u64) -> ());
    call!(vopr::mutator::Mutator::mutate, (&mut vopr::mutator::Mutator, &mut [u8], usize, usize, u32, Option<vopr::mutator::MutateBytes>) -> usize);
    call!(vopr::mutator::retarget, (&mut sim::Action, u64, &mut scenarios::Draw) -> ());
    call!(vopr::mutator::shift, (&mut sim::When, &mut scenarios::Draw) -> ());
    literal!(vopr::timeline::Timeline { name: String, scenario: String, system: String, bugs: Vec<String>, from: sim::Time, to: sim::Time, lanes:
        Vec<vopr::timeline::model::Lane>, requests: Vec<vopr::timeline::model::Request>, messages: Vec<vopr::timeline::model::Message>, faults:
        Vec<vopr::timeline::model::Fault>, healed: Option<sim::Time>, finding: Option<vopr::timeline::model::Finding>, left_out: usize, thinned:
        Vec<vopr::timeline::model::Thinned> });
    call!(vopr::timeline::Timeline::thin, (&mut vopr::timeline::Timeline, usize) -> ());
    call!(vopr::timeline::Timeline::thinned_words, (&vopr::timeline::Timeline) -> Option<String>);
    call!(vopr::timeline::Timeline::keep_distinct, (&mut vopr::timeline::Timeline) -> ());
    call!(vopr::timeline::Timeline::wording, (&vopr::timeline::Timeline) -> engine::systems::Wording);
    call!(vopr::timeline::Timeline::keep_replicas, (&mut vopr::timeline::Timeline, &[u8]) -> ());
    call!(vopr::timeline::Timeline::keep_range, (&mut vopr::timeline::Timeline, sim::Time, sim::Time) -> ());
    call!(vopr::timeline::Timeline::times, (&vopr::timeline::Timeline) -> Vec<sim::Time>);
    call!(vopr::timeline::Timeline::keep_relevant, (&mut vopr::timeline::Timeline) -> ());
    call!(vopr::timeline::Timeline::bound, (&mut vopr::timeline::Timeline, usize, usize) -> ());
    call!(vopr::timeline::build::action_words, (&sim::ActionKind, Option<u8>) -> String);
    call!(vopr::timeline::build::replay, (&vopr::kmb::Kmb) -> std::result::Result<vopr::timeline::Timeline, vopr::Error>);
    call!(vopr::timeline::build::timeline, (&vopr::kmb::Kmb, &engine::systems::Engine, &sim::Outcome) -> vopr::timeline::Timeline);
    literal!(vopr::timeline::model::Commit { at: sim::Time, event: u64, first: u64, last: u64 });
    call!(vopr::timeline::model::Commit::ops, (&vopr::timeline::model::Commit) -> String);
    literal!(vopr::timeline::model::Fault { number: usize, words: String, at: Option<sim::Time>, until: Option<sim::Time>, target: Option<u8>, skipped:
        Option<sim::observation::SkipReason> });
    literal!(vopr::timeline::model::Finding { invariant: String, rule: String, at: sim::Time, event: u64, replicas: Vec<u8>, expected: String, seen: String,
        owed: bool });
    literal!(vopr::timeline::model::Lane { replica: u8, liar: bool, spans: Vec<vopr::timeline::model::Span>, marks: Vec<vopr::timeline::model::Mark>, commits:
        Vec<vopr::timeline::model::Commit> });
    literal!(vopr::timeline::model::Mark { at: sim::Time, event: u64, kind: vopr::timeline::model::MarkKind, words: String });
    exhaustive!(vopr::timeline::model::MarkKind { Crash, Lie, ViewStart, Vote, Loss, Reject, Other });
    constant!(vopr::timeline::model::MarkKind::ALL: [vopr::timeline::model::MarkKind; 7]);
    call!(vopr::timeline::model::MarkKind::class, (vopr::timeline::model::MarkKind) -> &str);
    literal!(vopr::timeline::model::Message { from: u8, to: u8, kind: sim::MessageKind, sent: sim::Time, event: u64, end: Option<sim::Time>, lost:
        Option<sim::observation::DropReason>, lie: Option<String>, copy: bool, faint: bool });
    call!(vopr::timeline::model::Message::is_relevant, (&vopr::timeline::model::Message) -> bool);
    call!(vopr::timeline::model::Message::family, (&vopr::timeline::model::Message) -> &str);
    literal!(vopr::timeline::model::Request { client: u16, session: u32, number: u32, asked: sim::Time, answered: Option<sim::Time>, retries: u32, operation:
        String });
    literal!(vopr::timeline::model::Span { from: sim::Time, to: sim::Time, state: vopr::timeline::model::State, view: Option<u64> });
    call!(vopr::timeline::model::Span::is_up, (&vopr::timeline::model::Span) -> bool);
    call!(vopr::timeline::model::Span::words, (&vopr::timeline::model::Span) -> String);
    exhaustive!(vopr::timeline::model::State { Primary, Backup, ViewChange, Recovering, Loading, Down, Paused });
    constant!(vopr::timeline::model::State::ALL: [vopr::timeline::model::State; 7]);
    call!(vopr::timeline::model::State::words, (vopr::timeline::model::State) -> &str);
    call!(vopr::timeline::model::State::class, (vopr::timeline::model::State) -> &str);
    literal!(vopr::timeline::model::Thinned { kind: sim::MessageKind, drawn: usize, of: usize });
    constant!(vopr::timeline::page::SCRIPT: &str);
    constant!(vopr::timeline::page::STYLE: &str);
    call!(vopr::timeline::page::figure, (&vopr::timeline::Timeline, &str) -> _);
    call!(vopr::timeline::page::file, (&vopr::timeline::Timeline) -> String);
    call!(vopr::timeline::page::of_history, (&engine::analysis::picture::Picture) -> String);
    constant!(vopr::timeline::svg::STYLE: &str);
    constant!(vopr::timeline::svg::STYLE_DARK: &str);
    call!(vopr::timeline::svg::embedded, (&vopr::timeline::Timeline, &str) -> _);
    call!(vopr::timeline::svg::file, (&vopr::timeline::Timeline) -> String);
    call!(vopr::timeline::svg::key, (&vopr::timeline::Timeline) -> _);
    literal!(vopr::timeline::text::Show { messages: bool, faults: bool });
    call!(vopr::timeline::text::render, (&vopr::timeline::Timeline, usize, vopr::timeline::text::Show) -> String);
    constant!(vopr::timeline::thin::TOLD_APART: usize);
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
    exhaustive!(vsr::parts::Own {  });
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
