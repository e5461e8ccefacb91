//! A machine as a replica: the world's events go into it, and its effects come out.
//!
//! Its packets are the world's messages, and each of its syncs is a sync of the world's disk, so their delays and faults apply.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use scenarios::log_lines::behind_prefix;
use serde_json::Value;
use sim::base::random::prf;
use sim::base::time::MILLISECOND;
use sim::devices::clock;
use sim::history::Clients;
use sim::observers::coverage::Signal;
use sim::protocol::observation::Fault;
use sim::recovery::phase::RunPhase;
use sim::world::deployment::{Visit, WAKE};
use sim::world::recovery::{moment, renew_deadline};
use sim::world::stepping::steered_steps;
use sim::world::traffic::{answered_in_setup, exercised, label_packet, timing};
use sim::{
    ClusterSpec, Env, Feature, IoId, IoResult, Mark, Observation, OwnInvariant, Profile, ReplicaId, Request, System,
    Time, TimerId,
};

use super::deployment::Site;
use super::ending::untabbed;
use super::file::{Place, Source};
use super::invariants::{
    self, DriverAssertions, ExpectedErrors, FinalCheck, OneLeader, OneLog, TestPasses, ValidMessages,
};
use super::node::{Disk, Event, Message, Node, Version};
use super::recovery::members::Presence;
use super::shared::BOOTED;
use super::{inspection, signals, wire};
use crate::kernel::{Effect, Id};
use crate::model::files::Sync;

/// The most bytes of printed lines that the record of a run has.
const PRINTED_MAX: usize = 4 << 20;
/// The least time between two readings of a node's edges. A large program has a megabyte of them.
const EDGES_AFTER: Time = 200 * MILLISECOND;
/// Later elections of a run are no new states.
const ELECTIONS_MAX: u64 = 8;

pub(super) type World<'a> = Env<'a, Servers>;

/// What the driver's machine keeps of its driver. The times are the world's.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct DriverWatch {
    /// Whether vopr has stopped it, so that it is not restarted.
    pub is_stopped: bool,
    /// When it last sent a packet, and how many it had sent then.
    pub last_sent: (Time, u64),
    /// The progress after which a look at it is scheduled.
    pub looked_after: Option<Time>,
}

/// Something that is due at a time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Chore {
    /// Start the servers that are not running.
    Restart,
    /// Run the processes again after a spin.
    Thaw,
    /// Look for new orders.
    Attend,
    /// Begin the step of the operator, or give up its command.
    Operate,
    AbortOperation,
    /// Give up the command that runs beside it.
    AbortBeside,
    /// Let the plan wait for that step, if it is slow.
    HoldPlan,
    AskForLeader,
    Drive,
    /// Replace the driver if it cannot recover by itself.
    LookAtDriver,
    /// Run the final command.
    Check,
    /// Run the command `healthy`, or give it up.
    AskHealth,
    AbortHealth,
    /// Kill the servers that have not ended after `SIGTERM`.
    EndGrace,
    /// Begin the plan, although the traffic that it waits for has not come.
    OpenWindow,
    Compose,
    /// Make a read-only disk writable again.
    Remount,
    /// Give a process the step that it waits for.
    OperatorStep,
}

/// A machine of a cluster of servers. Only the world of a [cluster file](super::describe) can run it.
#[allow(clippy::struct_excessive_bools, reason = "independent facts about a machine")]
pub struct Servers {
    pub(super) site: Rc<Site>,
    pub(super) id: ReplicaId,
    pub(super) node: Node,
    /// What it has to do later, with the time on its monotonic clock.
    pub(super) agenda: BTreeMap<Chore, Time>,
    pub(super) syncs: Vec<(IoId, Sync)>,
    /// Those that return unless the disk stalls, each with whether it succeeds.
    pub(super) finished_syncs: Vec<(IoId, bool)>,
    pub(super) is_suspended: bool,
    /// The world's time at which the disk last failed a call, if it has since its servers started.
    pub(super) failed_call_at: Option<Time>,
    /// The servers that were asked to end, until all their processes have ended.
    pub(super) terminating: Vec<Id>,
    /// Whether they were left to end by themselves, and have not started since.
    pub(super) is_stop_clean: bool,
    /// The world's time at which one of their processes was last killed.
    pub(super) bereaved_at: Option<Time>,
    /// Whether the world was told that its servers are down, although the machine runs.
    pub(super) is_reported_down: bool,
    /// Whether it has noticed that the faults have ended.
    pub(super) has_noticed_heal: bool,
    /// Whether its server has ended after its last operation.
    pub(super) has_finished: bool,
    pub(super) driver: DriverWatch,
    /// How often in a row it has spun since the faults ended.
    pub(super) spins: u32,
    /// The lines of Maelstrom's protocol that it has got, if the network may repeat them.
    received: BTreeSet<(ReplicaId, u64)>,
    edges_due: Time,
    /// When its memory is measured next.
    pub(super) memory_due: Time,
    /// How many steps had been taken at its last event.
    steps_taken: usize,
    /// The ends of processes that wait for the next event.
    deferred: Vec<Event>,
}

impl System for Servers {
    type Message = Message;
    type Durable = Option<Disk>;

    const NAME: &'static str = "servers";
    const VERSION: &'static str = "6";
    const PROFILE: Profile = Profile::BLACK_BOX.with(&[Feature::Disk, Feature::Files, Feature::DamagedDisks]);
    const FAULTS: &'static [Fault] = &[Fault::Starvation];
    const INVARIANTS: &'static [OwnInvariant] = &[
        OwnInvariant::of::<OneLeader>(),
        OwnInvariant::of::<OneLog>(),
        OwnInvariant::of::<ValidMessages>(),
        OwnInvariant::of::<FinalCheck>(),
        OwnInvariant::of::<DriverAssertions>(),
        OwnInvariant::of::<TestPasses>(),
        OwnInvariant::of::<ExpectedErrors>(),
    ];

    /// The cluster file names the workload.
    fn clients() -> Option<Clients> {
        Some(Clients::none())
    }

    fn shows(mark: Mark) -> Option<Mark> {
        match mark {
            // Nobody outside of the server sees these.
            Mark::FoundDamage | Mark::Misread | Mark::MisreadBesideLog | Mark::HoleFilled => None,
            // The budget for damage may be used up.
            Mark::Injected(fault, _) if fault.damages() => None,
            mark => Some(mark),
        }
    }

    fn size(message: &Message) -> u64 {
        match message {
            Message::Packet(packet) => packet.size(),
            Message::Line(_, line) => line.len() as u64,
        }
    }

    fn boot(env: &mut World<'_>, id: ReplicaId, _: &ClusterSpec, disk: Option<Disk>) -> Self {
        let site: Rc<Site> = env.deployment().expect("servers run in the world of a cluster");
        let ready = site.take_ready(id).map_err(|why| env.cut_off(why));
        let is_restart = matches!(ready, Ok(None));
        timing(env).speed = site.run().speed.max(1);
        for key in site.cluster.keys.observations.stated() {
            exercised(env).patterns.entry(key).or_default();
        }
        answered_in_setup(env, &std::mem::take(&mut site.run().replies_of_setup));
        let (mut node, events) = ready.ok().flatten().unwrap_or_else(|| (reboot(env, &site, id, disk), Vec::new()));
        if !is_restart {
            node.machine.reseed(env.random());
            inspection::copy_machine(&site.inspection, &mut node.machine, id, "start");
        }
        let (agenda, syncs, failed_call_at, is_reported_down, driver, spins, received, edges_due) = Default::default();
        let mut this = Servers {
            site,
            id,
            node,
            agenda,
            syncs,
            failed_call_at,
            is_reported_down,
            driver,
            has_noticed_heal: false,
            has_finished: false,
            spins,
            received,
            edges_due,
            memory_due: 0,
            steps_taken: 0,
            finished_syncs: Vec::new(),
            is_suspended: false,
            terminating: Vec::new(),
            is_stop_clean: false,
            bereaved_at: None,
            deferred: Vec::new(),
        };
        for event in events {
            this.carry_out(env, event);
        }
        this.handle(env, |this, env| this.booted(env, is_restart));
        this
    }

    fn crash(mut self) -> Option<Disk> {
        self.site.recovery().members.note(self.id, Presence::default());
        let run = &mut *self.site.run();
        run.composer.machine_crashed(self.id.0);
        let (count, is_kill) = &mut run.crashes[self.id.index()];
        *count += 1;
        inspection::copy_machine(
            &self.site.inspection,
            &mut self.node.machine,
            self.id,
            &format!("crash-{count}-before"),
        );
        *is_kill |= run.only_kills;
        let of = self.site.cluster.keys.power_loss;
        Some(self.node.crash(!std::mem::take(is_kill) && run.damage.cuts_power(self.id, run.nodes, of)))
    }

    /// If the host has no room for a copy, the run begins at the start instead.
    fn copy(&self) -> Option<Self> {
        Some(Servers {
            site: self.site.clone(),
            node: self.node.copy().ok()?,
            agenda: self.agenda.clone(),
            syncs: self.syncs.clone(),
            finished_syncs: self.finished_syncs.clone(),
            received: self.received.clone(),
            terminating: self.terminating.clone(),
            deferred: self.deferred.clone(),
            ..*self
        })
    }

    fn copy_durable(disk: &Option<Disk>) -> Option<Option<Disk>> {
        Some(disk.clone())
    }

    fn bytes_outside(&self) -> usize {
        self.node.machine.bytes()
    }

    fn visit(&mut self, visit: Visit) {
        if visit == Visit::Pause {
            inspection::show_processes(&self.site.inspection, &self.node, false);
            // The machine of the test comes last, if it has booted.
            self.site.run().has_paused_early = !self.is_last() || self.node.commands().is_empty();
        } else if visit == Visit::Stall {
            self.note_waits();
        } else {
            self.note_waits();
            self.site.cluster.used().files.extend(self.node.machine.host_files());
            inspection::copy_machine(&self.site.inspection, &mut self.node.machine, self.id, "end");
        }
    }

    fn starve(&mut self, env: &mut World<'_>, span: Time) {
        let until = self.now(env) + span * self.site.run().speed;
        self.node.machine.hold_threads(self.node.servers(), until);
    }

    fn deliver(&mut self, env: &mut World<'_>, from: ReplicaId, message: Message) {
        if let Message::Line(number, line) = &message
            && self.site.cluster.duplicates()
            && !self.received.insert((from, *number))
        {
            let line = self.node.machine.text(line.as_bytes());
            self.print(env, &format!("vopr: the network repeats a message: {line:.300}"));
        }
        self.handle(env, |this, _| {
            this.node.receive(from.0, message);
            Ok(())
        });
    }

    fn request(&mut self, env: &mut World<'_>, request: Request) {
        if !self.accepts(&request) {
            return env.fail(&request);
        }
        let (client, mut operation) = (request.client.0, request.operation::<Value>());
        let mut run = self.site.run();
        run.tickets += 1;
        if let Some(fields) = operation.as_object_mut()
            && run.value_bytes > 0
            && prf(0, run.tickets, 0, 0).is_multiple_of(2)
        {
            fields.insert("size".into(), run.value_bytes.into());
        }
        let ticket = run.tickets;
        run.pending.retain(|_, earlier| earlier.client != request.client);
        run.pending.insert(ticket, request);
        drop(run);
        self.handle(env, |this, _| this.node.ask(Some(client), ticket, operation));
    }

    fn timer(&mut self, env: &mut World<'_>, _: TimerId) {
        self.handle(env, |_, _| Ok(()));
    }

    fn disk_done(&mut self, env: &mut World<'_>, io: IoId, result: IoResult<'_>) {
        self.finished_syncs.push((io, matches!(result, IoResult::Synced)));
        self.handle(env, |_, _| Ok(()));
    }
}

/// The machine after a crash, or with a new disk.
pub(super) fn reboot(env: &mut World<'_>, site: &Site, id: ReplicaId, disk: Option<Disk>) -> Node {
    let run = &mut *site.run();
    let place = Place::of(id.0, run.nodes);
    let is_replaced = disk.as_ref().is_none_or(|disk| !disk.is_prepared());
    let mut disk = disk.unwrap_or_else(|| Disk::new(site.cluster, place, Version::First));
    let mut remarks = run.damage.carry_out(id, disk.files(), run.nodes);
    disk.files().reload();
    let moment = match run.crashes[id.index()].0 {
        _ if is_replaced => "new-disk".into(),
        count => format!("crash-{count}-after"),
    };
    inspection::copy_files(&site.inspection, &site.cluster.secrets, disk.files(), id, &moment);
    let losses = disk.files().take_losses();
    run.needs_posix |= losses.needs_posix;
    remarks.extend(losses.lines);
    if disk.files().survivor.is_some() {
        remarks.push("the crash was a kill, so the page cache has kept all that was written".into());
    }
    for line in remarks {
        env.print(&format!("vopr: {}", site.cluster.secrets.text(line.as_bytes())));
    }
    Node::new(&site.shared, (place, run.machines), disk, env.random())
}

impl Servers {
    /// The monotonic clock of the machine.
    pub(super) fn now(&self, env: &World<'_>) -> Time {
        let run = self.site.run();
        BOOTED + run.origin + env.monotonic() * run.speed
    }

    pub(super) fn set_clocks(&mut self, env: &World<'_>) {
        let now = self.now(env);
        // How far the wall clock is ahead of the monotonic one does not depend on the speed.
        let epoch = self.site.shared.epoch();
        self.node.set_clocks(now, epoch + now + env.wall_clock() - (BOOTED + clock::EPOCH + env.monotonic()));
    }

    /// Whether a request reaches a client or a node. If not, it has certainly failed.
    fn accepts(&self, request: &Request) -> bool {
        let (keys, mut run) = (&self.site.cluster.keys, self.site.run());
        let has_stayed = run.asked.insert(request.client.0, self.id) == Some(self.id) && request.number > 1;
        if keys.maelstrom {
            return self.node.server(0).is_some() && (self.node.ungreeted().is_none() || run.ungreeted.has(self.id));
        }
        // Sequential consistency holds within a session. After a failure, the history has a new process.
        let has_lost_session = has_stayed && !self.node.has_session(request.client.0);
        let needs_new_session = has_lost_session && self.site.cluster.is_sequential();
        !self.node.version.is_out() && !needs_new_session
    }

    /// Lets an event happen, and the machine do all that follows from it.
    fn handle(&mut self, env: &mut World<'_>, event: impl FnOnce(&mut Self, &mut World<'_>) -> Result<(), String>) {
        self.set_clocks(env);
        self.apply_outages(env);
        if self.site.is_recorded.get() {
            self.site.cluster.used().time_recorded = env.monotonic();
        }
        for ending in std::mem::take(&mut self.deferred) {
            self.carry_out(env, ending);
        }
        // Each step is credited with the edges that were taken before the next one.
        let taken = steered_steps(env).map_or(0, |feed| feed.taken().len());
        if taken != self.steps_taken {
            self.read_edges(env);
            self.steps_taken = taken;
        }
        if self.is_of_driver() {
            self.node.troubled = self.troubled_nodes(env);
        }
        let has_more = event(self, env).and_then(|()| self.attend(env)).and_then(|()| self.run(env));
        let has_more = has_more.map_err(|why| env.cut_off(why)) == Ok(true);
        let has_more = has_more || self.serve_steps(env);
        self.follow_traffic(env);
        self.follow_recovery(env);
        if env.monotonic() >= self.edges_due {
            self.read_edges(env);
        }
        self.watch_memory(env);
        let of_processes = self.node.deadline().filter(|_| !self.agenda.contains_key(&Chore::Thaw));
        let now = self.now(env);
        match self.agenda.values().copied().chain(of_processes).min() {
            // Each change of a file is an event of its own, so that a crash can come between two of them.
            _ if has_more => env.set_timer(WAKE, 1),
            Some(deadline) => env.set_timer(WAKE, deadline.saturating_sub(now).div_ceil(self.site.run().speed)),
            None => env.cancel_timer(WAKE),
        }
    }

    fn read_edges(&mut self, env: &mut World<'_>) {
        let Some(node) = self.node.server(0) else { return };
        self.edges_due = env.monotonic() + EDGES_AFTER;
        for word in self.node.machine.new_edges(node).into_iter().map(|edge| prf(1, edge, 0, 0)) {
            self.signal(env, Source::Edges, word);
            if let Some(feed) = steered_steps(env).filter(|_| self.site.cluster.keys.steers_by(Source::Edges)) {
                feed.reach(word | 1, self.steps_taken);
            }
        }
    }

    /// Runs the processes. Returns whether they have more to do now.
    fn run(&mut self, env: &mut World<'_>) -> Result<bool, String> {
        if self.agenda.contains_key(&Chore::Thaw) {
            return Ok(false);
        } else if !self.set_stops(env) {
            return Ok(true);
        }
        self.apply_lasting_faults(env);
        let mut events = Vec::new();
        let has_more = self.node.run(&mut events);
        self.site.run().has_repeated_draws |= self.node.machine.step_port().sdk.has_repeated;
        self.report_hits(env);
        timing(env).timers.extend(self.node.machine.take_long_timers());
        // The world checks properties after the event. A process that exits at a broken one has to fail under that name.
        if events.iter().any(|event| matches!(event, Event::Stated(statement) if statement.is_broken())) {
            self.deferred
                .extend(events.extract_if(.., |it| matches!(it, Event::ServerEnded(..) | Event::CommandEnded(..))));
        }
        let mut decode = |port, bytes: &[u8]| self.site.decoder.borrow_mut().decode(self.site.cluster, port, bytes);
        let mut labels = if self.site.is_recorded.get() {
            wire::labels((&self.node.machine, &mut decode), &events)
        } else {
            BTreeMap::new()
        };
        for (place, event) in events.into_iter().enumerate() {
            if let Some(label) = labels.remove(&place) {
                label_packet(env, label);
            }
            self.carry_out(env, event);
        }
        self.report_visits(env);
        self.watch_termination(env);
        match has_more {
            Err(halt) => self.stuck(env, halt).map(|()| false),
            Ok(has_more) => {
                self.spins = 0;
                if !has_more && self.deferred.is_empty() {
                    self.watch_children(env);
                    self.judge_sanitizer_report(env);
                }
                Ok(has_more || !self.deferred.is_empty())
            }
        }
    }

    fn carry_out(&mut self, env: &mut World<'_>, event: Event) {
        match event {
            Event::Send(target, message) => self.send(env, target, message),
            Event::Kernel(effect) => self.affect(env, &effect),
            Event::Log(line) => self.log(env, &line),
            Event::Remark(line) => {
                self.look_for_sanitizer_report(&line);
                self.print(env, &line);
            }
            Event::Stated(statement) => {
                Servers::credit_step(env, statement.word());
                if statement.is_a_check() {
                    self.count_check(env, &statement);
                }
                match statement.report(self.site.cluster) {
                    Ok(Some((property, is_reached))) => self.site.run().list(property, is_reached),
                    Ok(None) => {}
                    Err(why) => env.cut_off(why),
                }
            }
            Event::Signal(signals::Signal::StopFaults(span)) => self.stop_faults(env, span),
            Event::Signal(signals::Signal::Scripted) => {
                // The system cannot recover from a fault that the test has only just ordered or ended.
                self.site.run().has_script = true;
                renew_deadline(env);
                env.wake_all();
            }
            Event::Signal(_) => {}
            Event::Call(server, news) => self.note_call(env, server, news),
            Event::Exchange(server, exchange) => {
                let now = moment(env).now;
                self.site.recovery().checks.signs.exchanged([self.id.0, server], &exchange, now);
            }
            Event::Reply(ticket, reply) => self.reply(env, ticket, &reply),
            Event::Invalid(line) => invariants::report_invalid(env, &line),
            Event::ServerEnded(_, ended) if self.has_finished_steps(env, &ended) => {}
            Event::ServerEnded(position, ended) => {
                self.note_ending(env, &ended);
                self.server_ended(env, position, &ended);
            }
            Event::CommandEnded(purpose, ended) => self.command_ended(env, purpose, &ended),
            Event::ClientEnded(ticket, ended) => {
                self.print(env, &format!("client: ended with {}", ended.how));
                let (now, mut run) = (self.now(env), self.site.run());
                let trouble = format!("a client ended with {}{}", ended.how, ended.printed.excerpt());
                // The trial of a large server may go on for minutes.
                if self.site.is_trial && !run.has_faults && !ended.has_succeeded() && !run.has_warned {
                    run.has_warned = true;
                    super::setup_progress::tell(&format!(
                        "without any fault, a client ended with {}: {}",
                        ended.how,
                        ended.failures(now)[0].error().replace(char::is_control, "?")
                    ));
                }
                run.client_trouble = trouble;
                if self.has_noticed_heal && ticket.is_some() {
                    let error = ended.failures(now)[0].error().replace(char::is_control, "?");
                    run.late_error = Some(format!("a client last ended with {} and no reply: {error}", ended.how));
                }
                let request = ticket.and_then(|ticket| run.pending.remove(&ticket));
                drop(run);
                request.inspect(|request| env.unknown(request));
                if !ended.has_succeeded() {
                    self.check_client_error(env, &ended.failures(self.now(env))[0]);
                }
            }
        }
    }

    fn affect(&mut self, env: &mut World<'_>, effect: &Effect) {
        match *effect {
            Effect::Wrote => env.wrote(),
            Effect::Renamed => env.observe(Observation::Renamed),
            Effect::FileStep(word) => self.signal(env, Source::Files, self.in_role(word)),
            Effect::Sync(sync) => {
                env.digest(self.node.machine.digest());
                self.syncs.push((env.sync(), sync));
            }
            Effect::Returned(call) => {
                if let Some(calls) = &self.site.calls {
                    calls.borrow_mut().push((self.id, env.monotonic(), call));
                }
            }
            // The node has turned these into other events.
            Effect::Send(..) | Effect::Line(..) | Effect::Unmasked(_) | Effect::Ended(..) => {}
        }
    }

    /// Counts a word as coverage, unless the cluster file leaves its source out.
    fn signal(&self, env: &mut World<'_>, source: Source, word: u64) {
        let signal = match source {
            Source::Logs => Signal::LogLine,
            Source::Elections => Signal::Election,
            Source::Files => Signal::File,
            Source::Calls | Source::Edges => Signal::Code,
        };
        if self.site.cluster.keys.steers_by(source) {
            env.signal(signal, word);
        }
    }

    /// The same step is another state at the leader than at a follower.
    fn in_role(&self, word: u64) -> u64 {
        prf(word, (self.site.run().leader.node() == Some(self.id.0)).into(), 0, 0)
    }

    fn log(&mut self, env: &mut World<'_>, line: &str) {
        let patterns = &self.site.cluster.keys.observations;
        self.signal(env, Source::Logs, self.in_role(without_numbers(line)));
        self.print(env, line);
        self.look_for_race_report(env, line);
        self.look_for_sanitizer_report(line);
        if self.site.is_trial {
            self.site.run().last_words.add(self.id, line);
        }
        // The set-up has already seen its own lines, in their order.
        if env.monotonic() > 0 {
            let run = &mut *self.site.run();
            let has_led = run.leader.node() == Some(self.id.0);
            if run.leader.hear(self.id.0, line, patterns) {
                run.elections += 1;
                let (count, has_crashed) = (run.elections.min(ELECTIONS_MAX), run.crashes[self.id.index()].0 > 0);
                self.signal(env, Source::Elections, prf(0, count, has_led.into(), has_crashed.into()));
            }
        }
        if let Some((key, what)) = patterns.read(line) {
            exercised(env).patterns.insert(key, true);
            env.observe(Observation::Custom { what });
        }
    }

    /// A reply that comes after its client has gone on is dropped.
    fn reply(&mut self, env: &mut World<'_>, ticket: u64, reply: &Value) {
        let Some(request) = self.site.run().pending.remove(&ticket) else { return };
        env.digest(self.node.machine.digest());
        if reply["type"] == "error" {
            self.print(env, &format!("client: {reply}"));
            let have_faults_ended = moment(env).phase != RunPhase::Faults;
            self.site.run().note_error(reply, have_faults_ended);
            self.check_error_reply(env, reply);
        } else {
            self.site.run().served_at[self.id.index()] = moment(env).now;
            self.works(env);
        }
        env.respond(&request, reply);
    }

    pub(super) fn print(&self, env: &mut World<'_>, line: &str) {
        let printed = &mut self.site.run().printed;
        match std::mem::replace(printed, *printed + line.len() + 1) {
            before if before + line.len() < PRINTED_MAX => env.print(&untabbed(line)),
            before if before < PRINTED_MAX => env.print("vopr: all further lines of this run are left out"),
            _ => {}
        }
    }
}

/// A hash of the first words of a line that have no digit, which mostly tell the place in the source.
fn without_numbers(line: &str) -> u64 {
    let words = behind_prefix(line).split_whitespace().filter(|word| !word.contains(|it: char| it.is_ascii_digit()));
    words.take(8).flat_map(str::bytes).fold(0, |hash, byte| prf(hash, byte.into(), 0, 0))
}
