//! The public API of a release. Written by `scripts/released-api`; never edit it.

#[rustfmt::skip]
fn program<S: sim::System>() {
    paths!(engine { analysis, base, campaigns, cases, entry, fuzz_target, measure, process, search, stored, systems });
    paths!(engine::analysis { bisect, explain, export, minimize, timeline });
    paths!(engine::analysis::bisect { Bisected, Bisecter, Prefix, draw, search });
    paths!(engine::analysis::bisect::draw { percent, svg, text });
    paths!(engine::analysis::bisect::search { Curve, Point, Search, Shape, Step });
    paths!(engine::analysis::explain { Explanation, STEPS_MAX, Step, explain });
    paths!(engine::analysis::export { Tool, export, exporter });
    paths!(engine::analysis::minimize { Minimized, Minimizer, Strategy, beside });
    paths!(engine::analysis::timeline { Timeline, build, downsample, milliseconds, model, page, svg, text });
    paths!(engine::analysis::timeline::downsample { TOLD_APART });
    paths!(engine::analysis::timeline::text { Show, render });
    paths!(engine::base { debugger, error, exit, files, format, platform, printed, project, run_time, stopwatch, table, terminal, text });
    paths!(engine::base::debugger { expect, stop });
    paths!(engine::base::error { Error, suggestion });
    paths!(engine::base::exit { CLEAN, INTERNAL, IO, USAGE, VIOLATION });
    paths!(engine::base::files { append_to, clear_leftovers, open_regular, prepare, read_toml, replace, stream_named, temporary, try_to_write, write_absent,
        write_named, write_new });
    paths!(engine::base::format { about, action, bug_options, clipped, command, entry, happening, ignore_options, moment, notable, note, observation, operation,
        path, path_argument, printable, program, quoted, replay, replicas, setting, skipped, spaced, time, workload });
    paths!(engine::base::platform { lacks, lacks_in_a_target });
    paths!(engine::base::printed { is_recorded, recorded, take });
    paths!(engine::base::project { FILE, Project, name_system, named_system, system_variable });
    paths!(engine::base::run_time { RunTime, used });
    paths!(engine::base::stopwatch { Stopwatch });
    paths!(engine::base::table { Table });
    paths!(engine::base::terminal { BAD, COLUMNS, DOUBTFUL, GOOD, JSON_VERSION, Progress, claim_output, columns, count, exit_code, grouped, hand_on, json_line,
        print, print_json, rate, span, styled, tell, tell_error, write });
    paths!(engine::base::text { SERVERS_VARIABLE, about, command, escape_json, lossy, lossy_option, name_program, not_an_option, path, path_argument, printable,
        program, quoted, replay, servers_file, servers_option });
    paths!(engine::campaigns { campaign_log, causes, compared, counts, data_dir, finding, reached });
    paths!(engine::campaigns::campaign_log { Line, Log, NAME, Progress, Record, Started, fresh_name, now, parse_name, read });
    paths!(engine::campaigns::causes { Group, add_shapes, groups, groups_by, shape });
    paths!(engine::campaigns::compared { Compared, Side, compare });
    paths!(engine::campaigns::counts { Counts, add, add_one_each, add_properties, by_name, of_properties });
    paths!(engine::campaigns::data_dir { Active, Cause, Data, Directory, FILES_MAX, Failure, OfCause, Past, Sums, date });
    paths!(engine::campaigns::finding { Finding, Smaller, WithStep });
    paths!(engine::campaigns::reached { HITS_MAX, Reached, States });
    paths!(engine::cases { action_changes, cause, comparison, description, fault_classes, ignored, kmb, limits, revision, seeds, subprocess, systems, violation
        });
    paths!(engine::cases::action_changes { retarget, shift, step });
    paths!(engine::cases::cause { Cause, Stepped });
    paths!(engine::cases::comparison { Comparison });
    paths!(engine::cases::description { actions, origin, withdrawn });
    paths!(engine::cases::fault_classes { FaultClass, restrict });
    paths!(engine::cases::ignored { check, read, today });
    paths!(engine::cases::kmb { FILE_BYTES_MAX, FORMAT_VERSION, HEADER_BYTES, Kmb, KmbError, KmbFile, MAGIC, Origin, ReadError, read_bounded, read_stored });
    paths!(engine::cases::limits { IGNORED_MAX, check, check_ignored, check_name, check_sentence, check_stored });
    paths!(engine::cases::revision { REVISION, added_since, invariant_of, withdrawn });
    paths!(engine::cases::seeds { fresh, mix, of_iteration });
    paths!(engine::cases::subprocess { Ending, Excess, HERE, Limits, Output, TIME_OF_A_RUN, command, end_with_parent, exit_code, exit_code_here, handed_over,
        start, stop_with_parent, wait, watch_runs });
    paths!(engine::cases::violation { BrokenRule, Violation });
    paths!(engine::entry { check, fuzz_entry });
    paths!(engine::entry::check { check, check_bugs, check_ignoring, check_known });
    paths!(engine::entry::fuzz_entry { Setup, describe, hooks, mutate, prepare, replayed_on, run, start, test });
    paths!(engine::entry::fuzz_entry::hooks { initialize, test_input });
    paths!(engine::measure { bench, matrix });
    paths!(engine::measure::bench { Benchmark, Settings, Trial, blind, needles, plot, report, statistics, trial });
    paths!(engine::measure::bench::blind { Blind, HIDDEN, Hidden, Report, Search, Settings, Trial });
    paths!(engine::measure::bench::needles { of_system, target, target_of });
    paths!(engine::measure::bench::plot { svg });
    paths!(engine::measure::bench::report { Comparison, Difference, Line, Report, Row, Score });
    paths!(engine::measure::bench::statistics { Time, holm, log_rank, median, median_at_least, superiority });
    paths!(engine::measure::bench::trial { Arm, Found, Options, run, run_until });
    paths!(engine::measure::matrix { Caught, Cell, Matrix });
    paths!(engine::process { judge, subprocess });
    paths!(engine::process::judge { COMMAND, Ended, Judge, Judged, serve });
    paths!(engine::search { bench, check, corpus, counters, explore, explore_process, formats, fuzz_entry, fuzzing, idle, matrix, mutator, packed, regress,
        sharing, summary, targets, tolerance, vacuity });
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
    paths!(engine::search::mutator { Change, MutateBytes, Mutator });
    paths!(engine::search::packed { EXTENSION, FILE_BYTES_MAX, FORMAT_VERSION, HEADER_BYTES, INPUTS_MAX, INPUT_BYTES_MAX, MAGIC, NAME_BYTES_MAX, Packed,
        PackedError, is_packed, is_plain_name });
    paths!(engine::search::regress { Counts, Difference, Kind, Rates, Regress });
    paths!(engine::search::sharing { Member, Sharing, fleet, inbox });
    paths!(engine::search::sharing::fleet { Fleet });
    paths!(engine::search::sharing::inbox { Inbox, News, Reach });
    paths!(engine::search::summary { Failure, Slots, Tally });
    paths!(engine::search::targets { Target, scenario, scenario_file, scenario_of, scenarios, scenarios_of, with_nearest });
    paths!(engine::search::tolerance { Tolerance });
    paths!(engine::search::vacuity { is_too_many });
    paths!(engine::stored { comparison, description, ignored, kmb, known, packed });
    paths!(engine::stored::known { Day, Entry, Known, append, parse_day });
    paths!(engine::systems { Engine, SYSTEMS, SystemEntry, Wording, add, default_system, runs_ended, servers, system_option, systems, wording });
    paths!(engine::systems::servers { NAME, difference, try_out });
    paths!(scenarios { Choice, Draw, Entry, FileError, FuzzTarget, PHASE_MAX, Palette, Release, Scenario, ScenarioFile, ScenarioType, Setup, TARGETS, add,
        read_goal, swarm });
    paths!(scenarios::swarm { NAME, RUN_BITS, SIZES, resized, size });
    paths!(sim { Action, ActionKind, AdminCommand, Answer, Begun, Branch, Bug, BugSet, Case, ClientId, ClusterSpec, Code, Config, Context, Custom, CustomKind,
        DerivedLie, DerivedLies, EntryHash, Env, Feature, Field, Handling, How, Invariant, IoId, IoResult, Liar, Lie, LieClass, Mark, MessageKind, Observation,
        Onward, Operation, OperationKind, Options, Outcome, OwnInvariant, OwnWorkload, Part, Path, Plan, Profile, Property, PropertyKind, RejectReason,
        ReplicaId, ReplicaSet, Reply, Request, Runner, Seen, Shape, Stage, Status, Step, System, Target, Terms, Time, TimerId, Trigger, Verdict, Violation,
        Vote, Watch, Way, Weights, What, When, Who, Workload, World, Zone, admin, base, branch, case, client, clock, codec, config, coverage, devices, disk,
        drive, fates, faults, ids, inject, invariants, kinds, ledger, lie, lies, mark, membership, message, model, network, ntp, observation, observers, owed,
        panics, plan, protocol, queue, random, reason, requests, runner, runtime, settings, shadow, spec, system, time, trace, transport, triggers, workload,
        world });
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
    paths!(sim::coverage { Coverage, EDGES, GOAL, Goal, MAP_SIZE, MET, Moment, REGIONS, Region, STEPS, WAYPOINTS, WAYPOINTS_MAX, WAYPOINT_SLOTS, Waypoint,
        slot_of_waypoint, waypoint });
    paths!(sim::devices { client, clock, device, disk, network });
    paths!(sim::devices::device { Device, Started, Sync, Work });
    paths!(sim::disk { Disk, Fate, NothingWritten });
    paths!(sim::drive { Drive, Sync });
    paths!(sim::fates { ActionFate, Begun, Fates, Passage });
    paths!(sim::faults { Effects, Faults, Misread, active, damage_budget, derived, liars });
    paths!(sim::faults::active { Effects, Faults, Misread });
    paths!(sim::faults::damage_budget { DamageBudget });
    paths!(sim::faults::derived { DerivedLies, Shape });
    paths!(sim::ids { CLIENTS_MAX, ClientId, DISKS_MAX, REPLICAS_MAX, ReplicaId, ReplicaSet, TIMERS_MAX, TimerId });
    paths!(sim::invariants { Checkers, Context, Invariant, Judge, NAMES, OwnInvariant, RequestId, Violation, applied_position_monotonic, availability, bft,
        clients, clock_offset_detection, clocks, commit_quorum, commit_timestamp_order, corruption_detection, disks, durability, exactly_once, guarantees,
        has_panics, hash_chain, ignored, interests, is_absence, keeping_up, kernel_command_validation, linearizability, livelock, liveness, log_consistency,
        message_authentication, message_deduplication, mvcc_visibility, needless_view_change, needs, no_panic, own, primary_abdication, process, progress,
        property, reconfiguration_safety, repair_budget, repair_efficiency, replication, resource_limits, scrub_completeness, scrub_rate, scrub_repair,
        sentence, session_eviction, state_transfer, tenant_isolation, under_lies, view_monotonic, view_quorum, vsr_agreement, vsr_prefix_property,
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
    paths!(sim::invariants::disks { corruption_detection, scrub_completeness, scrub_rate, scrub_repair });
    paths!(sim::invariants::durability { NAME });
    paths!(sim::invariants::exactly_once { NAME });
    paths!(sim::invariants::guarantees { Guarantees, HARDENING, enforced, owed });
    paths!(sim::invariants::hash_chain { NAME });
    paths!(sim::invariants::ignored { covers });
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
    paths!(sim::invariants::no_panic { ANY, NAME, is_same, message, stable, violation });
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
    paths!(sim::observers { cluster_view, coverage, lies_in_transit, mark, marks, outcomes, service, trace, triggers });
    paths!(sim::observers::cluster_view { ClusterView, CommittedEntry, LogEntry, ReplicaView });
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
    paths!(sim::workload { Answer, Code, OPERATION_BYTES, Operation, OperationKind, Reply, Request, tenant_of, value });
    paths!(sim::world { Branch, Core, Onward, World, branch, case, system });
    paths!(sim::world::system { AdminCommand, Bug, BugSet, ClusterSpec, Env, System });
    paths!(vopr { Action, ActionKind, AdminCommand, Answer, Bug, BugSet, Case, ClientId, Cluster, ClusterSpec, Code, Config, Configuration, Context, Custom,
        CustomKind, DISKS_MAX, DerivedLie, DerivedLies, Driver, EntryHash, Env, Error, Fault, Feature, Field, FuzzSetup, Harness, How, Invariant, IoId,
        IoResult, Liar, Lie, LieClass, LieRule, MICROSECOND, MILLISECOND, Mark, MessageKind, Next, Observation, Operation, OperationKind, Options, OwnInvariant,
        OwnWorkload, Phase, Profile, REPLICAS_MAX, RejectReason, ReplicaId, ReplicaSet, Reply, Request, Runner, SECOND, Shape, Status, Store, System,
        SystemEntry, Target, Terms, Time, TimerId, Trigger, Violation, When, Workload, Zone, add_systems, async_host, bft, check, check_bugs, check_ignoring,
        check_known, counters, engine, exit, fuzz_entry, fuzz_target, host, kinds, kmb, lies, main, main_of_project, main_with, mutator, properties, runner,
        scenarios, systems, timeline });
    paths!(vopr::async_host { BUGS, Call, Encoded, Host, JoinHandle, Library, Message, Planted, Port, Start, Upgrade, Versions, Written, random, spawn, time });
    paths!(vopr::async_host::time { Elapsed, Sleep, Timeout, now, sleep, sleep_until, timeout });
    paths!(vopr::bft { Stage, Vote, Weights });
    paths!(vopr::counters { COUNT, portable, publish });
    paths!(vopr::exit { ALL, CLEAN, INTERNAL, IO, USAGE, VIOLATION });
    paths!(vopr::fuzz_entry { cross_over, mutate, prepare, read_disk_records, read_kmb, read_message, round_trip_plan, run, test });
    paths!(vopr::host { Act, BUGS, BUGS_OF_A_LOG, BUGS_OF_THE_HOST, BUGS_WHILE_WRITING, Disks, Host, Library, NodeSet, OF_A_HOST, Offers, Planted, Start,
        Upgrade, Versions, chain, disk, entry_hash, joined, journal, machine, node, not_applicable, replica, shows, state_hash });
    paths!(vopr::host::chain { Block, Chain, Command, Outlet, hash, sign });
    paths!(vopr::host::disk { Disk, Progress });
    paths!(vopr::host::journal { End, Journal, Reading });
    paths!(vopr::host::machine { Asked, Machine, Said, asked, command, tell });
    paths!(vopr::kmb { Expected, FILE_BYTES_MAX, FORMAT_VERSION, HEADER_BYTES, Kmb, KmbError, KmbFile, MAGIC, Origin, ReadError, read_bounded, read_stored });
    paths!(vopr::lies { Path, Shown, Told, Way });
    paths!(vopr::mutator { Change, MutateBytes, Mutator, retarget, shift });
    paths!(vopr::properties { Kind, PRINT_VARIABLE, Property, Value, always, always_or_unreachable, declare, is_simulated, maximize, minimize, property,
        reachable, report, simulation, sometimes, unreachable });
    paths!(vopr::properties::simulation { Report, declared, end, is_simulated, listen, report, take });
    paths!(vopr::timeline { Timeline, build, model, page, svg, text, thin });
    paths!(vopr::timeline::build { action_words, replay, timeline });
    paths!(vopr::timeline::model { Commit, Fault, Finding, Lane, Mark, MarkKind, Message, Request, Span, State, Thinned, Timeline });
    paths!(vopr::timeline::page { SCRIPT, STYLE, figure, file });
    paths!(vopr::timeline::svg { STYLE, STYLE_DARK, embedded, file, key });
    paths!(vopr::timeline::text { Show, milliseconds, render });
    paths!(vopr::timeline::thin { TOLD_APART, Thinned });
    literal!(engine::analysis::bisect::Bisected { violation: vopr::kmb::Expected, curve: engine::analysis::bisect::search::Curve, recorded: Vec<sim::Seen>,
        begun: Vec<sim::Begun>, prefix: engine::analysis::bisect::Prefix, runs: u64 });
    literal!(engine::analysis::bisect::Bisecter { interval: Option<u64>, samples: u32, seed: u64, jobs: usize, stop: &std::sync::atomic::AtomicBool, progress:
        &mut _ });
    call!(engine::analysis::bisect::Bisecter::bisect, (&mut engine::analysis::bisect::Bisecter, &sim::Case) ->
        std::result::Result<Option<engine::analysis::bisect::Bisected>, vopr::Error>);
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
    literal!(engine::analysis::explain::Explanation { steps: Vec<engine::analysis::explain::Step>, left_out: usize });
    constant!(engine::analysis::explain::STEPS_MAX: usize);
    literal!(engine::analysis::explain::Step { at: sim::Time, event: u64, replicas: Vec<sim::ReplicaId>, text: String });
    call!(engine::analysis::explain::explain, (&sim::Case, &[sim::Seen], &[sim::Begun], &sim::Violation) -> engine::analysis::explain::Explanation);
    exhaustive!(engine::analysis::export::Tool { Elle, Itf, Perfetto, Porcupine, Shiviz });
    call!(engine::analysis::export::export, (&vopr::kmb::Kmb, engine::analysis::export::Tool) -> std::result::Result<String, vopr::Error>);
    call!(engine::analysis::export::exporter, (&vopr::kmb::Kmb, engine::analysis::export::Tool) -> std::result::Result<_, vopr::Error>);
    literal!(engine::analysis::minimize::Minimized { case: sim::Case, outcome: sim::Outcome, runs: u64, minimal: bool });
    literal!(engine::analysis::minimize::Minimizer { strategy: engine::analysis::minimize::Strategy, jobs: usize, deadline: Option<std::time::Instant>, stop:
        &std::sync::atomic::AtomicBool, progress: &mut _ });
    call!(engine::analysis::minimize::Minimizer::minimize, (&mut engine::analysis::minimize::Minimizer, &sim::Case) ->
        std::result::Result<Option<engine::analysis::minimize::Minimized>, vopr::Error>);
    exhaustive!(engine::analysis::minimize::Strategy { Delta, Binary, Linear });
    call!(engine::analysis::minimize::beside, (&std::path::Path, usize, &std::sync::atomic::AtomicBool) -> Option<engine::campaigns::finding::Smaller>);
    call!(engine::analysis::timeline::milliseconds, (sim::Time) -> String);
    call!(engine::base::debugger::expect, (&str) -> std::result::Result<(), vopr::Error>);
    call!(engine::base::debugger::stop, () -> ());
    call!(engine::base::files::append_to, (&std::path::Path) -> std::io::Result<std::fs::File>);
    call!(engine::base::files::clear_leftovers, (&std::path::Path) -> ());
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
    call!(engine::base::format::setting, (&sim::settings::Setting) -> String);
    call!(engine::base::format::skipped, (sim::observation::SkipReason) -> &str);
    call!(engine::base::format::workload, (&sim::spec::Workload) -> String);
    call!(engine::base::platform::lacks, (&str) -> Option<String>);
    call!(engine::base::platform::lacks_in_a_target, (&str) -> Option<String>);
    call!(engine::base::printed::is_recorded, () -> bool);
    call!(engine::base::printed::take, () -> String);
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
    call!(engine::base::terminal::span, (std::time::Duration) -> String);
    call!(engine::base::terminal::tell, (&str) -> ());
    call!(engine::base::terminal::tell_error, (&vopr::Error) -> ());
    call!(engine::base::terminal::write, (&[u8]) -> std::io::Result<()>);
    constant!(engine::base::text::SERVERS_VARIABLE: &str);
    call!(engine::base::text::escape_json, (String) -> String);
    call!(engine::base::text::name_program, () -> ());
    call!(engine::base::text::not_an_option, (&std::path::Path) -> std::path::PathBuf);
    call!(engine::base::text::servers_file, () -> Option<std::path::PathBuf>);
    call!(engine::base::text::servers_option, () -> Option<String>);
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
    call!(engine::cases::description::actions, (&sim::Case, Option<&engine::systems::Engine>) -> Vec<String>);
    call!(engine::cases::description::origin, (&vopr::kmb::Kmb) -> String);
    call!(engine::cases::description::withdrawn, (&sim::Case) -> String);
    exhaustive!(engine::cases::fault_classes::FaultClass { Network, Storage, Crash, Clock, Byzantine });
    call!(engine::cases::fault_classes::restrict, (&mut sim::Case, &[engine::cases::fault_classes::FaultClass]) -> ());
    call!(engine::cases::ignored::check, (&vopr::SystemEntry, &str) -> std::result::Result<(), vopr::Error>);
    call!(engine::cases::ignored::read, (&vopr::SystemEntry, &std::path::Path) -> std::result::Result<Vec<String>, vopr::Error>);
    call!(engine::cases::ignored::today, () -> _);
    constant!(engine::cases::limits::IGNORED_MAX: usize);
    call!(engine::cases::limits::check, (&sim::Case) -> std::result::Result<(), String>);
    call!(engine::cases::limits::check_ignored, (&str) -> std::result::Result<(), String>);
    call!(engine::cases::limits::check_name, (&str, &str) -> std::result::Result<(), String>);
    call!(engine::cases::limits::check_sentence, (&str, &str) -> std::result::Result<(), String>);
    call!(engine::cases::limits::check_stored, (&sim::Case) -> std::result::Result<(), String>);
    constant!(engine::cases::revision::REVISION: u32);
    call!(engine::cases::revision::added_since, (Option<u32>) -> &[&str]);
    call!(engine::cases::revision::invariant_of, (&str, &str) -> &str);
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
        engine::campaigns::counts::Counts, undecided: u64, properties: engine::campaigns::counts::Counts, met: Option<std::path::PathBuf>, last_turn: (usize,
        std::time::Duration) });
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
    fields!(engine::search::regress::Counts { cases: u64, changed: u64, worse: u64, better: u64, deaths: u64 });
    literal!(engine::search::regress::Difference { kind: engine::search::regress::Kind, ended: engine::process::judge::Ended, cases: usize, kmb:
        vopr::kmb::KmbFile, rates: engine::search::regress::Rates });
    exhaustive!(engine::search::regress::Kind { Regression, Fix, NewlyVisible });
    literal!(engine::search::regress::Rates { seeds: u64, before: u64, now: u64 });
    literal!(engine::search::regress::Regress { system: &vopr::SystemEntry, before: &std::path::Path, bugs: [Vec<String>; 2], known:
        engine::stored::known::Known, scenarios: Vec<scenarios::Scenario>, iterations: u64, corpora: Vec<(engine::search::targets::Target, Vec<Vec<u8>>)>,
        target: engine::search::targets::Target, runs: u64, seed: u64, limits: engine::cases::subprocess::Limits });
    call!(engine::search::regress::Regress::run, (&engine::search::regress::Regress, &mut _, &mut _) -> std::result::Result<engine::search::regress::Counts,
        vopr::Error>);
    literal!(engine::search::sharing::Member { name: &str, system: &str, bugs: &[String], targets: &[engine::search::targets::Target], scenario_file:
        Option<&std::path::Path>, directory: &std::path::Path, jobs: usize });
    call!(engine::search::sharing::Sharing::join, (&str, std::time::Duration, &engine::search::sharing::Member) ->
        std::result::Result<engine::search::sharing::Sharing, vopr::Error>);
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
        std::collections::BTreeMap<String, (engine::cases::cause::Cause, engine::search::summary::Failure)>, missing: std::collections::BTreeMap<String, u64>,
        first_vacuous: Option<(u64, u64)>, first_vacuous_digest: u64, violations: std::collections::BTreeMap<String, u64>, beyond:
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
    call!(engine::stored::known::Known::ends, (&engine::stored::known::Known, &engine::cases::cause::Stepped) -> Option<&engine::stored::known::Entry>);
    call!(engine::stored::known::Known::is_met_by, (&engine::stored::known::Known, &engine::cases::cause::Stepped) -> bool);
    call!(engine::stored::known::Known::counted, (&engine::stored::known::Known, &std::collections::BTreeMap<String, u64>) -> _);
    call!(engine::stored::known::append, (&mut String, &engine::stored::known::Entry, Option<engine::stored::known::Day>) -> ());
    call!(engine::stored::known::parse_day, (&str) -> std::result::Result<engine::stored::known::Day, &str>);
    call!(engine::systems::Engine::fates, (&engine::systems::Engine) -> &sim::fates::Fates);
    call!(engine::systems::Engine::new, (&vopr::SystemEntry) -> engine::systems::Engine);
    call!(engine::systems::Engine::without_coverage, (&vopr::SystemEntry) -> engine::systems::Engine);
    call!(engine::systems::Engine::for_case, (&sim::Case) -> std::result::Result<engine::systems::Engine, vopr::Error>);
    call!(engine::systems::Engine::for_search, (&vopr::SystemEntry) -> engine::systems::Engine);
    call!(engine::systems::Engine::search_toward, (&mut engine::systems::Engine, sim::coverage::Goal) -> ());
    call!(engine::systems::Engine::pause_before, (&mut engine::systems::Engine, u64, _) -> ());
    call!(engine::systems::Engine::system, (&engine::systems::Engine) -> &vopr::SystemEntry);
    call!(engine::systems::Engine::run, (&mut engine::systems::Engine, &sim::Case, bool) -> sim::Outcome);
    call!(engine::systems::Engine::run_with_step, (&mut engine::systems::Engine, &sim::Case, bool) -> engine::cases::cause::Stepped);
    call!(engine::systems::Engine::run_branch, (&mut engine::systems::Engine, &sim::Case, Option<sim::Branch>, bool) -> sim::Outcome);
    call!(engine::systems::Engine::reached, (&engine::systems::Engine) -> &[u32]);
    call!(engine::systems::Engine::moments, (&engine::systems::Engine) -> &[sim::coverage::Moment]);
    call!(engine::systems::Engine::simulated, (&engine::systems::Engine) -> u64);
    call!(engine::systems::Engine::recorded, (&engine::systems::Engine) -> &[sim::Seen]);
    call!(engine::systems::Engine::notes, (&engine::systems::Engine) -> &[sim::trace::Note]);
    call!(engine::systems::Engine::story, (&engine::systems::Engine, _) -> Vec<String>);
    call!(engine::systems::Engine::outcomes, (&engine::systems::Engine) -> &sim::fates::Fates);
    call!(engine::systems::Engine::checks, (&engine::systems::Engine) -> Vec<u64>);
    call!(engine::systems::Engine::properties, (&engine::systems::Engine) -> &[sim::protocol::property::Met]);
    constant!(engine::systems::SYSTEMS: &[vopr::SystemEntry]);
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
    constant!(engine::systems::servers::NAME: &str);
    call!(engine::systems::servers::difference, (&sim::Case) -> Option<String>);
    call!(engine::systems::servers::try_out, (&str) -> std::result::Result<(), vopr::Error>);
    call!(engine::systems::system_option, (&str) -> String);
    call!(engine::systems::systems, () -> _);
    call!(engine::systems::wording, (&str) -> engine::systems::Wording);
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
    literal!(scenarios::FileError { line: usize, message: String });
    literal!(scenarios::FuzzTarget { name: &str, description: &str, scenarios: &[scenarios::ScenarioType], frozen: usize });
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
    call!(scenarios::read_goal, (&str) -> std::result::Result<sim::coverage::Goal, String>);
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
    call!(sim::Env::<S>::wall_clock, (&sim::Env::<S>) -> sim::Time);
    call!(sim::Env::<S>::monotonic, (&sim::Env::<S>) -> sim::Time);
    call!(sim::Env::<S>::disks_replaced, (&sim::Env::<S>, sim::ReplicaId) -> u8);
    call!(sim::Env::<S>::options, (&sim::Env::<S>) -> sim::Options);
    call!(sim::Env::<S>::weights, (&mut sim::Env::<S>, u64) -> sim::Weights);
    call!(sim::Env::<S>::message_bytes, (&sim::Env::<S>) -> u64);
    call!(sim::Env::<S>::send, (&mut sim::Env::<S>, sim::ReplicaId, _) -> ());
    call!(sim::Env::<S>::broadcast, (&mut sim::Env::<S>, &_) -> ());
    call!(sim::Env::<S>::answer, (&mut sim::Env::<S>, &sim::Request, u64) -> ());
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
        Priorities, SureTransfers, LoyalVoters, Files, Bft, Weights });
    exhaustive!(sim::Field { Message, View, Op, Commit, LastNormalView, Tail, TailLength, EntryView, EntryHash, Command, RangeStart, RangeEnd, Sender,
        Signature, Reasons, Identity, Nonce, Clock, Version, Members, State, Refusal });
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
    fields!(sim::OwnInvariant { name: &str, sentence: &str });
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
    constant!(sim::invariants::durability::NAME: &str);
    constant!(sim::invariants::exactly_once::NAME: &str);
    constant!(sim::invariants::guarantees::HARDENING: &str);
    call!(sim::invariants::has_panics, (&str) -> bool);
    constant!(sim::invariants::hash_chain::NAME: &str);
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
    call!(sim::invariants::no_panic::stable, (&str) -> String);
    call!(sim::invariants::no_panic::violation, (sim::Time, u64, sim::ReplicaId, &str, &str) -> sim::Violation);
    constant!(sim::invariants::primary_abdication::NAME: &str);
    constant!(sim::invariants::property::NAME: &str);
    call!(sim::invariants::property::violation, (sim::Time, u64, sim::ReplicaId, &vopr::properties::simulation::Report) -> sim::Violation);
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
    call!(sim::protocol::property::Properties::take_in, (&mut sim::protocol::property::Properties, &vopr::properties::simulation::Report) ->
        Option<sim::Observation>);
    call!(sim::protocol::property::declared, () -> _);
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
    constant!(sim::workload::OPERATION_BYTES: usize);
    call!(sim::workload::tenant_of, (u64) -> u16);
    call!(sim::workload::value, (u16, sim::ClientId, u32) -> u64);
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
    call!(vopr::SystemEntry::of::<S>, () -> vopr::SystemEntry);
    call!(vopr::SystemEntry::hermetic::<S>, () -> vopr::SystemEntry);
    call!(vopr::SystemEntry::scenario, (&vopr::SystemEntry, scenarios::Scenario) -> scenarios::Scenario);
    call!(vopr::SystemEntry::not_applicable, (&vopr::SystemEntry, &scenarios::Scenario) -> Option<&str>);
    call!(vopr::SystemEntry::attacks, (&vopr::SystemEntry) -> _);
    call!(vopr::SystemEntry::find, (&str) -> std::result::Result<&vopr::SystemEntry, vopr::Error>);
    call!(vopr::SystemEntry::invariants, (&vopr::SystemEntry) -> _);
    call!(vopr::SystemEntry::judged_by, (&vopr::SystemEntry) -> _);
    call!(vopr::SystemEntry::wording, (&vopr::SystemEntry) -> engine::systems::Wording);
    call!(vopr::SystemEntry::properties, (&vopr::SystemEntry) -> _);
    call!(vopr::SystemEntry::find_bug, (&vopr::SystemEntry, &str) -> std::result::Result<&sim::Bug, vopr::Error>);
    call!(vopr::SystemEntry::normalized_bugs, (&vopr::SystemEntry, &[String]) -> std::result::Result<Vec<String>, vopr::Error>);
    call!(vopr::add_systems, (&[vopr::SystemEntry]) -> ());
    constant!(vopr::async_host::BUGS: &[sim::Bug]);
    exhaustive!(vopr::async_host::Message { Call { 0: u64, 1: u64, 2: u8 }, Answer { 0: u64, 1: u8 } });
    exhaustive!(vopr::async_host::Planted { AnsweredBeforeDurable, DroppedBeforeInstalled, ReadWithoutAsking, FoundedAgain });
    call!(vopr::async_host::Port::<u8>::observe, (&vopr::async_host::Port::<u8>, sim::Observation) -> ());
    call!(vopr::async_host::Port::<u8>::tell, (&vopr::async_host::Port::<u8>, u64, vopr::host::machine::Asked, vopr::host::machine::Said) -> ());
    call!(vopr::async_host::Port::<u8>::disks, (&vopr::async_host::Port::<u8>) -> vopr::host::Disks);
    call!(vopr::async_host::Port::<u8>::options, (&vopr::async_host::Port::<u8>) -> sim::Options);
    call!(vopr::async_host::Port::<u8>::call, (&vopr::async_host::Port::<u8>, u64, u8) -> vopr::async_host::Call<u8>);
    call!(vopr::async_host::Port::<u8>::write, (&vopr::async_host::Port::<u8>, Vec<u8>) -> vopr::async_host::Written<u8>);
    call!(vopr::async_host::Port::<u8>::replace, (&vopr::async_host::Port::<u8>, Vec<u8>) -> vopr::async_host::Written<u8>);
    call!(vopr::async_host::Port::<u8>::exit, (&vopr::async_host::Port::<u8>, sim::Time) -> ());
    literal!(vopr::async_host::Start { id: sim::ReplicaId, cluster: vopr::Cluster, bugs: sim::BugSet, records: Vec<Vec<u8>>, port: vopr::async_host::Port<u8>
        });
    call!(vopr::async_host::random, () -> u64);
    literal!(vopr::async_host::time::Elapsed {  });
    call!(vopr::async_host::time::now, () -> sim::Time);
    call!(vopr::async_host::time::sleep, (std::time::Duration) -> vopr::async_host::time::Sleep);
    call!(vopr::async_host::time::sleep_until, (sim::Time) -> vopr::async_host::time::Sleep);
    call!(vopr::check::<S>, () -> ());
    call!(vopr::check_bugs::<S>, () -> ());
    constant!(vopr::counters::COUNT: usize);
    call!(vopr::counters::portable, () -> Option<&[std::sync::atomic::AtomicU8; 65536]>);
    call!(vopr::counters::publish, (&[u32]) -> ());
    constant!(vopr::exit::ALL: [u8; 5]);
    constant!(vopr::exit::CLEAN: u8);
    constant!(vopr::exit::INTERNAL: u8);
    constant!(vopr::exit::IO: u8);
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
    exhaustive!(vopr::host::Act { Observe { 0: sim::Observation }, Write { 0: Vec<u8> }, Replace { 0: Vec<u8> }, Install { 0: u64, 1: Vec<u8> }, Send { 0:
        sim::ReplicaId, 1: u8 }, Read { 0: u64, 1: Vec<u8> }, Commit { 0: u64, 1: sim::EntryHash }, Execute { op: u64, entry: sim::EntryHash, command: Vec<u8> }
        });
    constant!(vopr::host::BUGS: &[sim::Bug]);
    constant!(vopr::host::BUGS_OF_A_LOG: &[sim::Bug]);
    constant!(vopr::host::BUGS_OF_THE_HOST: &[sim::Bug]);
    constant!(vopr::host::BUGS_WHILE_WRITING: &[sim::Bug]);
    literal!(vopr::host::NodeSet { 0: u64 });
    call!(vopr::host::NodeSet::of, (sim::ReplicaSet, &vopr::host::Disks) -> vopr::host::NodeSet);
    call!(vopr::host::NodeSet::replicas, (vopr::host::NodeSet) -> sim::ReplicaSet);
    call!(vopr::host::NodeSet::iter, (vopr::host::NodeSet) -> _);
    call!(vopr::host::NodeSet::has, (vopr::host::NodeSet, u64) -> bool);
    call!(vopr::host::NodeSet::is_empty, (vopr::host::NodeSet) -> bool);
    call!(vopr::host::NodeSet::or, (vopr::host::NodeSet, vopr::host::NodeSet) -> vopr::host::NodeSet);
    call!(vopr::host::NodeSet::without, (vopr::host::NodeSet, vopr::host::NodeSet) -> vopr::host::NodeSet);
    constant!(vopr::host::OF_A_HOST: &[sim::Feature]);
    literal!(vopr::host::Offers { snapshots: bool, membership: bool, steps_down: bool, quorums: bool, reads: bool });
    call!(vopr::host::Offers::of_profile, (&sim::Profile) -> vopr::host::Offers);
    call!(vopr::host::Offers::lacks, (vopr::host::Offers, sim::Part) -> Option<&str>);
    exhaustive!(vopr::host::Planted { SyncLeftOut, RepeatCountsAsUse, OldLogDroppedEarly, ClientTableNotInState, ReadWithoutAsking, ReadBeforeCaughtUp,
        TicksByWallClock, NewDiskSameNode, SnapshotWithoutHardState, LeaderStaysAfterRemoval, HardStateFirst, VoteNotSynced, SnapshotOlderThanMember,
        MessagesUnchecked, LaterWritesConfirmed });
    literal!(vopr::host::Start { id: sim::ReplicaId, cluster: &vopr::Cluster, bugs: sim::BugSet, tick: u64, disks: vopr::host::Disks });
    call!(vopr::host::chain::Block::id, (&vopr::host::chain::Block) -> u64);
    call!(vopr::host::chain::Block::is_valid, (&vopr::host::chain::Block, u64) -> bool);
    call!(vopr::host::chain::Block::size, (&vopr::host::chain::Block) -> u64);
    call!(vopr::host::chain::Chain::new, (sim::ReplicaId, vopr::host::machine::Machine) -> vopr::host::chain::Chain);
    call!(vopr::host::chain::Chain::admit, (&mut vopr::host::chain::Chain, vopr::host::chain::Command) -> bool);
    call!(vopr::host::chain::Chain::build, (&vopr::host::chain::Chain, u64, u64) -> vopr::host::chain::Block);
    call!(vopr::host::chain::hash, (&[u8]) -> u64);
    call!(vopr::host::disk::Disk::open::<S>, (&mut sim::Env<S>, bool) -> vopr::host::disk::Disk);
    call!(vopr::host::disk::Disk::is_busy, (&vopr::host::disk::Disk) -> bool);
    call!(vopr::host::disk::Disk::append::<S>, (&mut vopr::host::disk::Disk, &mut sim::Env<S>, &[u8]) -> ());
    call!(vopr::host::disk::Disk::replace::<S>, (&mut vopr::host::disk::Disk, &mut sim::Env<S>, &[u8]) -> ());
    call!(vopr::host::disk::Disk::sync::<S>, (&mut vopr::host::disk::Disk, &mut sim::Env<S>) -> ());
    call!(vopr::host::disk::Disk::done::<S>, (&mut vopr::host::disk::Disk, &mut sim::Env<S>, sim::IoId, &sim::IoResult) -> Option<vopr::host::disk::Progress>);
    exhaustive!(vopr::host::disk::Progress { Pending, Loaded { 0: Vec<Vec<u8>> }, Synced });
    call!(vopr::host::entry_hash, (sim::EntryHash, u64, &[u8]) -> sim::EntryHash);
    call!(vopr::host::journal::Journal::new, (bool) -> vopr::host::journal::Journal);
    call!(vopr::host::journal::Journal::read::<S>, (&vopr::host::journal::Journal, &mut sim::Env<S>) -> sim::IoId);
    call!(vopr::host::journal::Journal::found::<S>, (&mut vopr::host::journal::Journal, &mut sim::Env<S>, &sim::IoResult) -> vopr::host::journal::Reading);
    call!(vopr::host::journal::Journal::append::<S>, (&mut vopr::host::journal::Journal, &mut sim::Env<S>, &[u8]) -> ());
    call!(vopr::host::journal::Journal::replace::<S>, (&mut vopr::host::journal::Journal, &mut sim::Env<S>, &[u8]) -> ());
    call!(vopr::host::journal::Journal::drop::<S>, (&vopr::host::journal::Journal, &mut sim::Env<S>) -> ());
    call!(vopr::host::journal::Journal::end, (&vopr::host::journal::Journal) -> vopr::host::journal::End);
    call!(vopr::host::journal::Journal::synced, (&mut vopr::host::journal::Journal) -> ());
    call!(vopr::host::journal::Journal::synced_to, (&mut vopr::host::journal::Journal, vopr::host::journal::End) -> ());
    call!(vopr::host::journal::Journal::write_again::<S>, (&vopr::host::journal::Journal, &mut sim::Env<S>) -> ());
    exhaustive!(vopr::host::journal::Reading { Waits { 0: sim::IoId }, Done { 0: Vec<Vec<u8>> } });
    call!(vopr::host::machine::Machine::new, (u16, Option<sim::OwnWorkload>) -> vopr::host::machine::Machine);
    call!(vopr::host::machine::Machine::state, (&vopr::host::machine::Machine) -> &[u8]);
    call!(vopr::host::machine::Machine::restored, (&vopr::host::machine::Machine, u64, &[u8]) -> vopr::host::machine::Machine);
    call!(vopr::host::machine::Machine::answer, (&vopr::host::machine::Machine, vopr::host::machine::Asked) -> Option<vopr::host::machine::Said>);
    call!(vopr::host::machine::Machine::executed, (&vopr::host::machine::Machine) -> u64);
    call!(vopr::host::machine::Machine::read, (&vopr::host::machine::Machine, &[u8]) -> Option<sim::Answer>);
    call!(vopr::host::machine::Machine::execute, (&mut vopr::host::machine::Machine, u64, &[u8]) -> _);
    exhaustive!(vopr::host::machine::Said { Answer { 0: sim::Answer }, Over });
    call!(vopr::host::machine::asked, (&[u8]) -> vopr::host::machine::Asked);
    call!(vopr::host::machine::command, (&sim::Request) -> Vec<u8>);
    call!(vopr::host::machine::tell::<S>, (&mut sim::Env<S>, u64, vopr::host::machine::Asked, vopr::host::machine::Said) -> ());
    call!(vopr::host::node, (sim::ReplicaId, u8) -> u64);
    call!(vopr::host::not_applicable, (vopr::host::Offers, &sim::Case) -> Option<&str>);
    call!(vopr::host::replica, (u64) -> (sim::ReplicaId, u8));
    call!(vopr::host::shows, (sim::Mark) -> Option<sim::Mark>);
    call!(vopr::host::state_hash, (&[u8]) -> sim::EntryHash);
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
    constant!(vopr::properties::PRINT_VARIABLE: &str);
    call!(vopr::properties::is_simulated, () -> bool);
    literal!(vopr::properties::simulation::Report { property: &sim::Property, value: i64, details: String });
    call!(vopr::properties::simulation::Report::is_broken, (&vopr::properties::simulation::Report) -> bool);
    call!(vopr::properties::simulation::end, () -> bool);
    call!(vopr::properties::simulation::listen, () -> ());
    call!(vopr::properties::simulation::take, (&mut Vec<vopr::properties::simulation::Report>) -> ());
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
    constant!(vopr::timeline::svg::STYLE: &str);
    constant!(vopr::timeline::svg::STYLE_DARK: &str);
    call!(vopr::timeline::svg::embedded, (&vopr::timeline::Timeline, &str) -> _);
    call!(vopr::timeline::svg::file, (&vopr::timeline::Timeline) -> String);
    call!(vopr::timeline::svg::key, (&vopr::timeline::Timeline) -> _);
    literal!(vopr::timeline::text::Show { messages: bool, faults: bool });
    call!(vopr::timeline::text::render, (&vopr::timeline::Timeline, usize, vopr::timeline::text::Show) -> String);
    constant!(vopr::timeline::thin::TOLD_APART: usize);
}
