//! Every public path of each release in `sim`, `scenarios`, `engine` and `vopr`, but for those in docs/reference/stability.md. This file
//! compiles only while they exist. `systems/tests/released.rs` has those of the systems.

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
    scenarios { Draw, FileError, FuzzTarget, Palette, Scenario, ScenarioType, Setup, TARGETS }
    sim { Action, AdminCommand, Answer, Begun, Branch, Bug, BugSet, Case, ClientId, ClusterSpec, Config, EntryHash, Env,
        Field, How, IoId, IoResult, Liar, Lie, LieClass, Mark, MessageKind, Observation, Onward, Operation,
        OperationKind, Outcome, Plan, RejectReason, ReplicaId, ReplicaSet, Reply, Request, Seen, Status, System, Target,
        Time, TimerId, Verdict, Violation, Watch, What, When, Who, World, Zone, admin, inject, ntp, requests, transport
        }
    sim::branch { Branch, Onward }
    sim::case { Case, Outcome, Verdict }
    sim::client { Accepted, Clients, Deadline, message, primary_of }
    sim::clock { Clock, EPOCH }
    sim::codec { FIELDS, HOWS, LIE_KINDS, RECORD_BYTES, decode, decode_action, encode, encode_action }
    sim::coverage { Coverage, MAP_SIZE, REGIONS, Region }
    sim::disk { Disk, Fate, NothingWritten }
    sim::drive { Drive, Sync }
    sim::fates { ActionFate, Begun, Fates, Passage }
    sim::faults { Effects, Faults, Misread }
    sim::ids { CLIENTS_MAX, ClientId, REPLICAS_MAX, ReplicaId, ReplicaSet }
    sim::invariants { Judge, NAMES, Violation, interests }
    sim::invariants::applied_position_monotonic { NAME }
    sim::invariants::availability { NAME }
    sim::invariants::clock_offset_detection { NAME }
    sim::invariants::commit_timestamp_order { NAME }
    sim::invariants::corruption_detection { NAME }
    sim::invariants::durability { NAME }
    sim::invariants::exactly_once { NAME }
    sim::invariants::hash_chain { NAME }
    sim::invariants::kernel_command_validation { NAME }
    sim::invariants::linearizability { NAME }
    sim::invariants::liveness { NAME }
    sim::invariants::log_consistency { NAME }
    sim::invariants::message_deduplication { NAME }
    sim::invariants::mvcc_visibility { NAME }
    sim::invariants::needless_view_change { NAME }
    sim::invariants::no_panic { NAME, violation }
    sim::invariants::primary_abdication { NAME }
    sim::invariants::reconfiguration_safety { NAME }
    sim::invariants::repair_budget { NAME }
    sim::invariants::repair_efficiency { NAME }
    sim::invariants::resource_limits { Bounds, NAME }
    sim::invariants::scrub_completeness { NAME }
    sim::invariants::scrub_rate { NAME }
    sim::invariants::scrub_repair { NAME }
    sim::invariants::session_eviction { NAME }
    sim::invariants::state_transfer { NAME, bound }
    sim::invariants::tenant_isolation { NAME }
    sim::invariants::view_monotonic { NAME }
    sim::invariants::vsr_agreement { NAME }
    sim::invariants::vsr_prefix_property { NAME }
    sim::invariants::vsr_recovery_safety { NAME }
    sim::invariants::vsr_view_change_safety { NAME }
    sim::ledger { Ledger }
    sim::lie { Field, How, Liar, Lie, LieClass, LieRule }
    sim::lies { Lies, flood, worldly }
    sim::mark { Mark, Marks, Phase }
    sim::membership { Configuration, quorum }
    sim::message { EntryHash, MessageKind }
    sim::model { Shelf, Store }
    sim::network { Arrivals, Network }
    sim::observation { DropReason, EntryHash, Fault, MessageKind, OBSERVATION_KINDS, Observation, RejectReason, Seen,
        SkipReason, Status, Who }
    sim::owed { Owed, enforced, owed }
    sim::panics { silence }
    sim::plan { ACTIONS_MAX, Action, Plan, Target, Watch, What, When }
    sim::queue { Queue }
    sim::random { Domain, Keys, MILLION, below, prf }
    sim::reason { DropReason, Fault, RejectReason, SkipReason, Status }
    sim::runtime { Core }
    sim::settings { Setting }
    sim::shadow { CommittedEntry, LogEntry, ReplicaShadow, Shadow }
    sim::spec { CLIENTS_MAX, ClientId, Clock, Cluster, Config, Disk, Network, REPLICAS_MAX, ReplicaId, ReplicaSet,
        Workload, clock_quorum }
    sim::system { AdminCommand, Bug, BugSet, ClusterSpec, Env, IoId, IoResult, System, TIMERS_MAX, TimerId, Zone }
    sim::time { MICROSECOND, MILLISECOND, SECOND, Time }
    sim::trace { Trace }
    sim::triggers { Fired, Triggers }
    sim::workload { Answer, OPERATION_BYTES, Operation, OperationKind, Reply, Request, tenant_of, value }
    sim::world { Branch, Core, Onward, World }
    vopr { Driver, Error, Harness, Next, main }
    vopr::counters { publish }
    vopr::engine { Engine, SYSTEMS, SystemEntry, add }
    vopr::exit { ALL, CLEAN, INTERNAL, IO, USAGE, VIOLATION }
    vopr::fuzz_entry { cross_over, mutate, prepare, read_disk_records, read_kmb, read_message, round_trip_plan, run,
        test }
    vopr::kmb { Expected, FILE_BYTES_MAX, FORMAT_VERSION, HEADER_BYTES, Kmb, KmbError, MAGIC, Origin, ReadError,
        read_bounded }
    vopr::mutator { Change, MutateBytes, Mutator, retarget, shift }
    vopr::timeline { Timeline }
    vopr::timeline::build { action_words, replay, timeline }
    vopr::timeline::model { Commit, Fault, Finding, Lane, Mark, MarkKind, Message, Request, Span, State, Timeline }
    vopr::timeline::page { SCRIPT, STYLE, figure, file }
    vopr::timeline::svg { STYLE, STYLE_DARK, embedded, file, key }
    vopr::timeline::text { Show, milliseconds, render }
    vopr::timeline::thin { TOLD_APART, Thinned }
}

// 15afc60e
named! {
    engine::analysis::bisect { Bisected, Bisecter, Prefix }
    engine::analysis::bisect::draw { percent, svg, text }
    engine::analysis::bisect::search { Curve, Point, Search, Shape, Step }
    engine::analysis::explain { Explanation, STEPS_MAX, Step, explain }
    engine::analysis::export { Tool, export }
    engine::analysis::minimize { Minimized, Minimizer, Strategy, beside }
    engine::analysis::timeline { Timeline }
    engine::analysis::timeline::build { action_words, replay, timeline }
    engine::analysis::timeline::downsample { TOLD_APART }
    engine::analysis::timeline::model { Commit, Fault, Finding, Lane, Mark, MarkKind, Message, Request, Span, State,
        Thinned, Timeline }
    engine::analysis::timeline::page { SCRIPT, STYLE, figure, file }
    engine::analysis::timeline::svg { STYLE, STYLE_DARK, embedded, file, key }
    engine::analysis::timeline::text { Show, render }
    engine::base::debugger { expect, stop }
    engine::base::error { Error, suggestion }
    engine::base::exit { CLEAN, INTERNAL, IO, USAGE, VIOLATION }
    engine::base::files { append_to, clear_leftovers, open_regular, prepare, read_toml, temporary, try_to_write,
        write_absent, write_named, write_new }
    engine::base::format { action, bug_options, clipped, command, entry, happening, moment, notable, note, observation,
        operation, path, path_argument, printable, program, quoted, replay, replicas, setting, skipped, spaced, time,
        workload }
    engine::base::printed { is_recorded, recorded, take }
    engine::base::stopwatch { Stopwatch }
    engine::base::table { Table }
    engine::base::terminal { BAD, COLUMNS, DOUBTFUL, GOOD, JSON_VERSION, Progress, claim_output, columns, count,
        exit_code, grouped, hand_on, json_line, print, print_json, rate, span, styled, tell, tell_error, write }
    engine::base::text { command, escape_json, lossy, lossy_option, name_program, not_an_option, path, path_argument,
        printable, program, quoted, replay }
    engine::campaigns::campaign_log { Line, Log, NAME, Progress, Record, Started, fresh_name, parse_name, read }
    engine::campaigns::causes { Group, add_shapes, groups, shape }
    engine::campaigns::compared { Compared, Side, compare }
    engine::campaigns::counts { Counts, add, add_one_each, add_properties, by_name, of_properties }
    engine::campaigns::data_dir { Cause, Data, FILES_MAX, Failure, Past, Sums, date }
    engine::campaigns::finding { Finding, Smaller }
    engine::campaigns::reached { HITS_MAX, Reached, States }
    engine::cases::action_changes { retarget, shift, step }
    engine::cases::comparison { Comparison }
    engine::cases::description { actions, origin }
    engine::cases::fault_classes { FaultClass, restrict }
    engine::cases::ignored { check, read }
    engine::cases::kmb { FILE_BYTES_MAX, FORMAT_VERSION, HEADER_BYTES, Kmb, KmbError, MAGIC, Origin, ReadError,
        read_bounded, read_stored }
    engine::cases::limits { check, check_ignored, check_name, check_sentence }
    engine::cases::seeds { fresh, mix, of_iteration }
    engine::cases::subprocess { Ending, Excess, HERE, Limits, Output, TIME_OF_A_RUN, command, end_with_parent,
        exit_code, exit_code_here, handed_over, start, stop_with_parent, wait, watch_runs }
    engine::cases::systems { Engine, SYSTEMS, SystemEntry, add, default_system, runs_ended, system_option }
    engine::cases::violation { BrokenRule, Violation }
    engine::search::bench { Benchmark, Settings, Trial }
    engine::search::bench::needles { of_system, target, target_of }
    engine::search::bench::plot { svg }
    engine::search::bench::report { Comparison, Difference, Line, Report, Row, Score }
    engine::search::bench::statistics { Time, holm, log_rank, median, median_at_least, superiority }
    engine::search::bench::trial { Arm, Found, Options, run }
    engine::search::check { check, check_bugs, check_ignoring }
    engine::search::corpus { Found, Input, Weighed, add, cover, express, hash_name, nearest, read, seeds_of }
    engine::search::counters { publish }
    engine::search::explore { Exploration, Explored }
    engine::search::explore_process { COMMAND, Death, work }
    engine::search::formats { Reader, is_format, read_disk_records, read_kmb, read_message, read_packed, reader,
        round_trip_plan }
    engine::search::fuzz_entry { mutate, prepare, run, test }
    engine::search::fuzzing { Death, Driver, Harness, Message, Next, SAVED_OF_A_RULE }
    engine::search::fuzzing::campaign { Campaign, Known, Running, Share, Summary, create_corpora, files_in }
    engine::search::fuzzing::last_input { Hashes, LastInput, Left, hash, read_hashes }
    engine::search::fuzzing::opening { search }
    engine::search::fuzzing::seed_corpus { SeedCorpus }
    engine::search::fuzzing::turn { Turn }
    engine::search::fuzzing::worker { Options, run }
    engine::search::matrix { Caught, Cell, Matrix }
    engine::search::mutator { Change, MutateBytes, Mutator }
    engine::search::packed { EXTENSION, FILE_BYTES_MAX, FORMAT_VERSION, HEADER_BYTES, INPUTS_MAX, INPUT_BYTES_MAX,
        MAGIC, NAME_BYTES_MAX, Packed, PackedError, is_packed, is_plain_name }
    engine::search::summary { Failure, Slots, Tally }
    engine::search::targets { Target, scenario, scenario_file, scenario_of, scenarios, with_nearest }
    scenarios { Choice, Draw, Entry, FileError, FuzzTarget, PHASE_MAX, Palette, Scenario, ScenarioFile, ScenarioType,
        Setup, TARGETS, add, read_goal }
    sim { Action, ActionKind, AdminCommand, Answer, Begun, Branch, Bug, BugSet, Case, ClientId, ClusterSpec, Code,
        Config, Context, Custom, CustomKind, EntryHash, Env, Field, How, Invariant, IoId, IoResult, Liar, Lie, LieClass,
        Mark, MessageKind, Observation, Onward, Operation, OperationKind, Outcome, OwnInvariant, OwnWorkload, Part,
        Plan, Property, PropertyKind, RejectReason, ReplicaId, ReplicaSet, Reply, Request, Runner, Seen, Status, System,
        Target, Time, TimerId, Trigger, Verdict, Violation, When, Who, Workload, World, Zone, runner }
    sim::base::ids { CLIENTS_MAX, ClientId, DISKS_MAX, REPLICAS_MAX, ReplicaId, ReplicaSet, TIMERS_MAX, TimerId }
    sim::base::panics { silence }
    sim::base::queue { Queue }
    sim::base::random { Domain, Keys, MILLION, below, prf }
    sim::base::storage { IoId, IoResult, Zone }
    sim::base::time { MICROSECOND, MILLISECOND, SECOND, Time, transfer }
    sim::base::words { entry, replicas, spaced, time }
    sim::config::membership { Configuration, lacking, quorum }
    sim::config::model { Shelf, Store }
    sim::config::own_workload { Model, OwnWorkload, Workload }
    sim::config::part { Part }
    sim::config::settings { Setting }
    sim::config::spec { Clock, Cluster, Config, Disk, Network, Workload, clock_quorum }
    sim::config::workload { Answer, Code, OPERATION_BYTES, Operation, OperationKind, Reply, Request, tenant_of, value }
    sim::devices::client { Accepted, Clients, Deadline, message, primary_of }
    sim::devices::clock { Clock, DRIFT_SOUND, EPOCH, RATE_TRUE }
    sim::devices::device { Device, Started, Sync, Work }
    sim::devices::disk { Disk, Fate, NothingWritten }
    sim::devices::network { Arrivals, Network }
    sim::faults::active { Effects, Faults, Misread }
    sim::faults::damage_budget { DamageBudget }
    sim::faults::liars { FalseClaim, Lies, flood, worldly }
    sim::invariants { Checkers, Context, Invariant, NAMES, OwnInvariant, Violation, interests, is_absence, sentence }
    sim::invariants::clients::applied_position_monotonic { NAME }
    sim::invariants::clients::durability { NAME }
    sim::invariants::clients::exactly_once { NAME }
    sim::invariants::clients::kernel_command_validation { NAME }
    sim::invariants::clients::linearizability { NAME }
    sim::invariants::clients::message_deduplication { NAME }
    sim::invariants::clients::mvcc_visibility { NAME }
    sim::invariants::clients::session_eviction { NAME }
    sim::invariants::clients::tenant_isolation { NAME }
    sim::invariants::clocks::clock_offset_detection { NAME }
    sim::invariants::clocks::commit_timestamp_order { NAME }
    sim::invariants::disks::corruption_detection { NAME }
    sim::invariants::disks::scrub_completeness { NAME }
    sim::invariants::disks::scrub_rate { NAME }
    sim::invariants::disks::scrub_repair { NAME }
    sim::invariants::guarantees { Guarantees, enforced, owed }
    sim::invariants::ignored { covers }
    sim::invariants::own { OwnInvariant }
    sim::invariants::process::message_authentication { NAME }
    sim::invariants::process::no_panic { NAME, is_same, violation }
    sim::invariants::process::property { NAME, violation }
    sim::invariants::process::resource_limits { Bounds, NAME }
    sim::invariants::progress::availability { NAME }
    sim::invariants::progress::keeping_up { NAME }
    sim::invariants::progress::livelock { NAME }
    sim::invariants::progress::liveness { NAME }
    sim::invariants::progress::needless_view_change { NAME }
    sim::invariants::progress::primary_abdication { NAME }
    sim::invariants::progress::repair_budget { NAME }
    sim::invariants::progress::repair_efficiency { NAME }
    sim::invariants::replication::commit_quorum { NAME }
    sim::invariants::replication::hash_chain { NAME }
    sim::invariants::replication::log_consistency { NAME }
    sim::invariants::replication::reconfiguration_safety { NAME }
    sim::invariants::replication::state_transfer { NAME, bound }
    sim::invariants::replication::view_monotonic { NAME }
    sim::invariants::replication::view_quorum { NAME }
    sim::invariants::replication::vsr_agreement { NAME }
    sim::invariants::replication::vsr_prefix_property { NAME }
    sim::invariants::replication::vsr_recovery_safety { NAME }
    sim::invariants::replication::vsr_view_change_safety { NAME }
    sim::kinds { ABDICATED, ACKNOWLEDGED, ANSWERED, APPENDED, CHECKPOINTED, CLIENT_CRASHED, CLOCK_LOST, CLOCK_SET,
        CLOCK_SYNCHRONIZED, COMMITTED, COMMIT_STALLED, CONDITIONS, CONFIGURATION_APPENDED, CONTENT_REQUESTED, CRASHED,
        CUSTOM, DAMAGED, DELIVERED, DISK_FAILED, DISK_INTACT, DISK_REPLACED, DROPPED, EXECUTED, GARBLED, HEALED,
        HELD_UP_BY_SCRUBBER, HOLDING, INJECTED, INVOKED, LIED, LOADED, LOADING, LOG_DROPPED, MISREAD, PANICKED, PAUSED,
        PROPERTY_BROKEN, PROPERTY_IMPROVED, PROPERTY_REACHED, RECONFIGURATION_ASKED, RECONFIGURATION_REFUSED,
        RECONFIGURATION_STARTED, RECONFIGURED, RECOVERED, REGISTERING, REJECTED, REPAIRED, REPAIR_ENDED,
        REPAIR_REQUESTED, RESTARTED, RESUMED, RETIRED, RETRIED, SCRUB_FOUND, SCRUB_READ, SCRUB_READ_DONE,
        SCRUB_REPAIRED, SCRUB_TOUR_COMPLETED, SCRUB_TOUR_COVERS, SCRUB_TOUR_STARTED, SENT, SESSION_EVICTED,
        SESSION_REGISTERED, SKIPPED, STATE_INSTALLED, STATE_TRANSFER_STARTED, STATUS_CHANGED, TIMESTAMPED,
        TIMESTAMP_ASSIGNED, TRUNCATED, VIEW_CHANGE_STARTED, VIEW_CHANGE_WANTED, VIEW_STARTED, VOTED }
    sim::observers::cluster_view { ClusterView, CommittedEntry, LogEntry, ReplicaView }
    sim::observers::coverage { Coverage, GOAL, Goal, MAP_SIZE, MET, Moment, REGIONS, Region, STEPS, WAYPOINTS,
        WAYPOINTS_MAX, WAYPOINT_SLOTS, Waypoint, slot_of_waypoint, waypoint }
    sim::observers::lies_in_transit { LieInTransit, LiesInTransit }
    sim::observers::mark { Mark, Phase }
    sim::observers::marks { Marks }
    sim::observers::outcomes { ActionOutcome, Begun, Outcomes, Passage }
    sim::observers::service { Service, ServiceMeter, Times }
    sim::observers::trace { Note, Trace }
    sim::observers::triggers { Fired, Triggers }
    sim::plan { ACTIONS_MAX, Action, ActionKind, Detail, Plan, RECORD_BYTES, Target, Trigger, When }
    sim::plan::action_kind { ActionKind }
    sim::plan::codec { decode, decode_action, encode, encode_action }
    sim::plan::detail { BANDWIDTH_MIN, Detail, FIELDS, HOWS, LIE_KINDS, TIME_UNIT }
    sim::plan::slots { slot }
    sim::protocol::custom { Custom, CustomKind, NUMBERS_MAX }
    sim::protocol::fault { Fault, FaultFamily }
    sim::protocol::kinds { ABDICATED, ACKNOWLEDGED, ANSWERED, APPENDED, CHECKPOINTED, CLIENT_CRASHED, CLOCK_LOST,
        CLOCK_SET, CLOCK_SYNCHRONIZED, COMMITTED, COMMIT_STALLED, CONDITIONS, CONFIGURATION_APPENDED, CONTENT_REQUESTED,
        CRASHED, CUSTOM, DAMAGED, DELIVERED, DISK_FAILED, DISK_INTACT, DISK_REPLACED, DROPPED, EXECUTED, GARBLED,
        HEALED, HELD_UP_BY_SCRUBBER, HOLDING, INJECTED, INVOKED, LIED, LOADED, LOADING, LOG_DROPPED, MISREAD, PANICKED,
        PAUSED, PROPERTY_BROKEN, PROPERTY_IMPROVED, PROPERTY_REACHED, RECONFIGURATION_ASKED, RECONFIGURATION_REFUSED,
        RECONFIGURATION_STARTED, RECONFIGURED, RECOVERED, REGISTERING, REJECTED, REPAIRED, REPAIR_ENDED,
        REPAIR_REQUESTED, RESTARTED, RESUMED, RETIRED, RETRIED, SCRUB_FOUND, SCRUB_READ, SCRUB_READ_DONE,
        SCRUB_REPAIRED, SCRUB_TOUR_COMPLETED, SCRUB_TOUR_COVERS, SCRUB_TOUR_STARTED, SENT, SESSION_EVICTED,
        SESSION_REGISTERED, SKIPPED, STATE_INSTALLED, STATE_TRANSFER_STARTED, STATUS_CHANGED, TIMESTAMPED,
        TIMESTAMP_ASSIGNED, TRUNCATED, VIEW_CHANGE_STARTED, VIEW_CHANGE_WANTED, VIEW_STARTED, VOTED }
    sim::protocol::lie { Field, How, Liar, Lie, LieClass, LieRule }
    sim::protocol::message { EntryHash, MessageKind }
    sim::protocol::observation { DropReason, EntryHash, Fault, MessageKind, OBSERVATION_KINDS, Observation,
        RejectReason, Seen, SkipReason, Status, Who }
    sim::protocol::observation::kinds { ABDICATED, ACKNOWLEDGED, ANSWERED, APPENDED, CHECKPOINTED, CLIENT_CRASHED,
        CLOCK_LOST, CLOCK_SET, CLOCK_SYNCHRONIZED, COMMITTED, COMMIT_STALLED, CONDITIONS, CONFIGURATION_APPENDED,
        CONTENT_REQUESTED, CRASHED, CUSTOM, DAMAGED, DELIVERED, DISK_FAILED, DISK_INTACT, DISK_REPLACED, DROPPED,
        EXECUTED, GARBLED, HEALED, HELD_UP_BY_SCRUBBER, HOLDING, INJECTED, INVOKED, LIED, LOADED, LOADING, LOG_DROPPED,
        MISREAD, PANICKED, PAUSED, PROPERTY_BROKEN, PROPERTY_IMPROVED, PROPERTY_REACHED, RECONFIGURATION_ASKED,
        RECONFIGURATION_REFUSED, RECONFIGURATION_STARTED, RECONFIGURED, RECOVERED, REGISTERING, REJECTED, REPAIRED,
        REPAIR_ENDED, REPAIR_REQUESTED, RESTARTED, RESUMED, RETIRED, RETRIED, SCRUB_FOUND, SCRUB_READ, SCRUB_READ_DONE,
        SCRUB_REPAIRED, SCRUB_TOUR_COMPLETED, SCRUB_TOUR_COVERS, SCRUB_TOUR_STARTED, SENT, SESSION_EVICTED,
        SESSION_REGISTERED, SKIPPED, STATE_INSTALLED, STATE_TRANSFER_STARTED, STATUS_CHANGED, TIMESTAMPED,
        TIMESTAMP_ASSIGNED, TRUNCATED, VIEW_CHANGE_STARTED, VIEW_CHANGE_WANTED, VIEW_STARTED, VOTED }
    sim::protocol::property { Met, Properties, declared, least, step }
    sim::protocol::reason { DropReason, RejectReason, SkipReason, Status }
    sim::runner { Runner, runner }
    sim::world { Core, World }
    sim::world::branch { Branch, Onward }
    sim::world::case { Case, Outcome, Verdict }
    sim::world::system { AdminCommand, Bug, BugSet, ClusterSpec, Env, System }
    vopr { check, check_bugs, check_ignoring, main, main_with }
    vopr::scenarios { Choice, Draw, Entry, FileError, FuzzTarget, PHASE_MAX, Palette, Scenario, ScenarioFile,
        ScenarioType, Setup, TARGETS, add, read_goal }
    vopr::systems { Engine, SYSTEMS, SystemEntry, add, default_system, runs_ended, system_option }
}
