//! The set-up before the world's time 0: the nodes start, the commands of `setup` run, and the cluster begins to serve.
//!
//! There are no faults yet, so whatever goes wrong is an error of the set-up, and no finding.

use std::collections::BTreeMap;

use serde_json::Value;
use sim::Time;
use sim::base::ids::REPLICAS_MAX;
use sim::base::time::{MILLISECOND, SECOND};
use sim::base::words::time;

use super::calls::Depths;
use super::file::{Cluster, Command, SetupEnd, Sign};
use super::leader::Leader;
use super::node::{Ended, Event, Exit, Node, Purpose};
use super::recovery::signs::Shown;
use super::shared::Shared;
use super::signals::Signal;
use super::stage::Stage;
use crate::kernel::{Effect, Ending};
use crate::model::calls::CallNews;
use crate::process::Pinned;

/// The pause before a command or a request is tried again.
pub(super) const RETRY: Time = 100 * MILLISECOND;
/// How long Maelstrom waits for the answer to `init`.
const GREETING_MAX: Time = 10 * SECOND;
/// Once a node serves, the others get this long. They may be followers that never serve.
const STRAGGLERS: Time = SECOND;
/// The most events that the world gets from the set-up.
const KEPT_MAX: usize = 100_000;
/// Maelstrom's codes of the errors with which a cluster that serves reports a missing key or another value.
const DATA_ERRORS: [u64; 2] = [20, 22];

/// A test is rehearsed with the delay of the neutral scenarios. With a longer one, it would end before the fault that
/// is aimed at it.
const DELAY_OF_TEST: Time = 3 * MILLISECOND / 10;
/// The longest time for which the set-up waits for a report that the dry run has seen.
const REPORT_MAX: Time = 600 * SECOND;

/// What the processes have done so far, and when.
#[derive(Debug, Default)]
#[allow(clippy::struct_excessive_bools)] // Each is seen on its own.
pub(super) struct Seen {
    pub has_sdk: bool,
    pub has_cues: bool,
    pub has_script: bool,
    /// Whether a process waits for a step. Steps belong to a run, so that ends its set-up.
    pub wants_step: bool,
    pub server_complete: Option<Time>,
    pub driver_complete: Option<Time>,
    /// When the driver's machine sent requests, each with the number of those so far.
    pub traffic: Vec<(Time, u64)>,
    /// By that number, when the machine last got something before its next request.
    pub replies: BTreeMap<u64, Time>,
    messages: u64,
    pub first_check: Option<Time>,
    /// For each machine, when it last stated a check, and when its servers last ended.
    pub last_checks: [Time; REPLICAS_MAX],
    pub last_exits: [Time; REPLICAS_MAX],
    /// The answers that other roles have given.
    pub answers: Vec<Answer>,
    depths: Depths,
    /// The signs of life, if a dry run asks for them.
    pub signs: Option<Shown>,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Answer {
    pub at: Time,
    pub client: u8,
    pub server: u8,
    pub depth: u8,
}

impl Seen {
    pub(super) fn has_traffic_after_setup(&self) -> bool {
        self.traffic.last().zip(self.driver_complete).is_some_and(|((last, _), complete)| *last >= complete)
    }
}

/// A cluster on its way to being ready.
pub(super) struct Setup {
    cluster: &'static Cluster,
    nodes: u8,
    pub stage: Stage,
    pub leader: Leader,
    pub seen: Seen,
    /// The lines and the statements of the set-up, each with its machine. The world gets them at time 0.
    pub kept: Vec<(u8, Event)>,
    /// Whether the system calls are kept, too.
    keeps_calls: bool,
    /// The nodes that have ended, each with the time of its restart.
    restarts: Vec<(Time, u8)>,
    /// The number of requests so far.
    pub tickets: u64,
    /// Those of their replies that are no errors.
    pub replies: Vec<Value>,
    /// What the clients did last, for an error message.
    client_trouble: Option<String>,
}

impl Setup {
    /// Starts the cluster and runs it until it is ready.
    ///
    /// # Errors
    /// What went wrong, with the last lines of the process and a hint.
    pub(super) fn run(shared: &Shared, nodes: u8, machines: u8, keeps_calls: bool) -> Result<Setup, String> {
        let _pinned = Pinned::anywhere();
        let (cluster, stage) = (shared.cluster, Stage::new(shared, nodes, machines));
        let (leader, seen, kept, restarts, tickets, replies, client_trouble) = Default::default();
        let mut setup = Setup {
            cluster,
            nodes,
            stage,
            leader,
            seen,
            kept,
            keeps_calls,
            restarts,
            tickets,
            replies,
            client_trouble,
        };
        setup.start()?;
        setup.stage.progress.awaited = "the commands of `setup` to succeed";
        for command in &cluster.keys.setup.0 {
            setup.repeat(command, Purpose::Setup, |_, _| true)?;
        }
        setup.stage.progress.awaited = "a leader, the end of `warm_up`, or the first answer to a client";
        if !cluster.keys.has_clients() {
            let has_pattern = cluster.keys.observations.leads.is_some();
            setup.wait(cluster.startup(), |setup| !has_pattern || setup.leader.node().is_some())?;
        } else if !cluster.keys.maelstrom {
            setup.warm_up()?;
            setup.await_service()?;
        }
        if let Some(command) = &cluster.keys.leader {
            setup.repeat(command, Purpose::Leader, |setup, ended| setup.leader.read(&ended.printed, nodes))?;
        }
        setup.warm_up()?;
        if shared.setup_seed.get() == 0 && nodes == cluster.usual_nodes() {
            let turns = setup.stage.nodes.iter_mut().map(|node| node.machine.races().news.turns).sum();
            cluster.dry_runs.turns_of_setup.get_or_init(|| turns);
        }
        let end = shared.setup_end.get().unwrap_or_default();
        if cluster.keys.is_test && shared.setup_end.get().is_some() {
            setup.stage.delay = DELAY_OF_TEST;
        }
        if end.listening != 0 {
            setup.stage.progress.awaited = "the servers to listen";
            let listens = |node: &Node| end.listening >> node.place.id & 1 == 0 || node.machine.is_listening();
            setup.wait(cluster.startup(), |setup| setup.stage.nodes.iter().all(listens))?;
            // A server may open several ports, and load its data after that.
            setup.wait(STRAGGLERS, |_| false)?;
        }
        setup.stage.progress.awaited = "`setup_complete`";
        setup.await_reports(end)?;
        setup.stage.progress.awaited = "the end of a dry run";
        if !cluster.keys.setup.0.is_empty() || end.of_driver {
            // A real cluster was set up so long ago that Linux has written its page cache.
            setup.stage.nodes.iter_mut().for_each(|node| node.machine.files().settle());
        }
        cluster.used().first_leaders.insert(machines, setup.leader.node());
        Ok(setup)
    }

    /// Lets the rest of `warm_up` pass. No request may come before its end.
    fn warm_up(&mut self) -> Result<(), String> {
        let rest = self.cluster.keys.warm_up.map_or(0, |span| span.0).saturating_sub(self.stage.now);
        self.wait(rest, |_| false).map(drop)
    }

    fn await_reports(&mut self, end: SetupEnd) -> Result<(), String> {
        self.wait(REPORT_MAX, |setup| !end.of_server || setup.seen.server_complete.is_some())?;
        if !end.of_driver {
            return Ok(());
        }
        self.stage.node(self.nodes).machine.races().stops_after_setup = end.is_exact;
        self.start_driver()?;
        let limit = self.stage.now + REPORT_MAX;
        let mut endings = Vec::new();
        while self.seen.driver_complete.is_none() && endings.is_empty() && self.stage.now < limit {
            endings = self.step(limit)?;
        }
        self.kept.extend(endings);
        Ok(())
    }

    /// Starts the driver or the test, if there is one.
    pub(super) fn start_driver(&mut self) -> Result<(), String> {
        if self.cluster.keys.driver.is_some() { self.stage.node(self.nodes).start_driver() } else { Ok(()) }
    }

    fn start(&mut self) -> Result<(), String> {
        for id in 0..self.stage.nodes.len() as u8 {
            self.stage.node(id).start_servers()?;
        }
        let startup = self.cluster.startup();
        self.step(0)?;
        if !self.wait(startup, |setup| setup.stage.nodes.iter().all(Node::is_prepared))? {
            let late = self.stage.nodes.iter().position(|node| !node.is_prepared()).unwrap_or(0);
            return Err(format!(
                "a command of `prepare` has not ended after {}, on {}{}\nhint: raise `startup`",
                time(startup),
                self.cluster.host_name(late as u8),
                self.diagnosis()
            ));
        }
        let greeting = self.cluster.keys.startup.map_or(GREETING_MAX, |span| span.0);
        self.wait(greeting, |setup| setup.stage.nodes.iter().all(|node| node.ungreeted().is_none()))?;
        let silent = |id: &u8| Some((*id, self.stage.nodes[usize::from(*id)].ungreeted()?));
        let silent: Vec<_> = (0..self.nodes).filter_map(|id| silent(&id)).collect();
        if silent.len() == usize::from(self.nodes) {
            let (request, excerpt) = (silent[0].1, self.diagnosis());
            return Err(format!(
                "no node has answered `{request}` within {}{excerpt}\nhint: reply with `{request}_ok` and `in_reply_to`, and flush the standard output",
                time(greeting)
            ));
        }
        let remark = |(id, request)| (id, Event::Remark(format!("vopr: the node has not answered `{request}`")));
        let remarks: Vec<_> = silent.into_iter().map(remark).collect();
        self.kept.extend(remarks);
        Ok(())
    }

    /// Runs the cluster until the condition holds, for at most `span`. Returns whether it holds.
    fn wait(&mut self, span: Time, holds: impl Fn(&Setup) -> bool) -> Result<bool, String> {
        let limit = self.stage.now + span;
        while !holds(self) && self.stage.now < limit {
            self.step(limit)?;
        }
        Ok(holds(self))
    }

    /// Runs a command on the first machine until it succeeds. It fails while the cluster is not up yet.
    fn repeat(
        &mut self,
        command: &'static Command,
        purpose: Purpose,
        accepts: impl Fn(&mut Setup, &Ended) -> bool,
    ) -> Result<(), String> {
        let (limit, mut pause) = (self.stage.now + self.cluster.startup(), RETRY);
        loop {
            self.stage.node(0).start_command(command, None, purpose)?;
            let mut diagnosis = None;
            let ended = loop {
                let events = self.step(limit)?.into_iter();
                let mut endings =
                    events.filter_map(|it| if let (_, Event::CommandEnded(_, it)) = it { Some(it) } else { None });
                diagnosis = diagnosis.or_else(|| (self.stage.now >= limit).then(|| self.diagnosis()));
                let timeout = || (self.stage.now >= limit).then(|| self.stage.node(0).abort(purpose))?;
                if let Some(ended) = endings.next().or_else(timeout) {
                    break ended;
                }
            };
            if ended.has_succeeded() && accepts(self, &ended) {
                return Ok(());
            }
            if self.stage.now + pause >= limit {
                let (what, hint) = match purpose {
                    Purpose::Leader => {
                        ("the command `leader`", "it has to print the address or the name of the leader")
                    }
                    _ => (
                        "a command of `setup`",
                        "it is repeated until it exits with 0; a slow cluster needs a longer `startup`",
                    ),
                };
                return Err(self.failure(&format!("{what} does not succeed, and last"), &ended, hint)
                    + &diagnosis.unwrap_or_else(|| self.diagnosis()));
            }
            self.wait(pause, |_| false)?;
            pause = (2 * pause).min(20 * RETRY);
        }
    }

    /// Asks each node for a read, until all of them serve, or one does and the others have had their time.
    fn await_service(&mut self) -> Result<(), String> {
        let clients = self.cluster.clients();
        let probe = clients.final_reads().into_iter().chain(clients.sample(1)).next().unwrap_or_default();
        let mut waiting: Vec<u8> = self.cluster.serving(self.nodes).collect();
        if self.first_to_serve(&waiting, std::slice::from_ref(&probe), self.cluster.startup())?.is_none() {
            let silent =
                "the client has printed no reply\nhint: end each reply with a newline, and flush the standard output";
            let trouble = self.client_trouble.take().unwrap_or(silent.into());
            let startup = time(self.cluster.startup());
            let log = self.diagnosis();
            return Err(format!("no node has answered `{probe}` within {startup}: {trouble}{log}"));
        }
        let limit = self.stage.now + STRAGGLERS;
        while !waiting.is_empty() && self.stage.now < limit {
            let served = self.first_to_serve(&waiting, std::slice::from_ref(&probe), limit - self.stage.now)?;
            waiting.retain(|id| served.as_ref().is_some_and(|served| !served.contains(id)));
        }
        Ok(())
    }

    /// Sends these nodes the requests in turn, again and again, for at most `span`. Returns the first nodes that serve one.
    pub(super) fn first_to_serve(
        &mut self,
        nodes: &[u8],
        requests: &[Value],
        span: Time,
    ) -> Result<Option<Vec<u8>>, String> {
        let (begin, first_ticket) = (self.stage.now, self.tickets + 1);
        let mut due: Vec<Time> = vec![begin; self.stage.nodes.len()];
        let mut served = Vec::new();
        // Replies that are nearly there are awaited, so that their clients need not be replaced.
        let mut limit = begin + span;
        while self.stage.now < limit && served.len() < nodes.len() {
            for &id in nodes.iter().filter(|_| served.is_empty()) {
                if due[usize::from(id)] <= self.stage.now {
                    self.tickets += 1;
                    let request = requests[self.tickets as usize % requests.len()].clone();
                    self.stage.node(id).ask(None, self.tickets, request)?;
                    // The pauses grow, since each attempt may start a process.
                    due[usize::from(id)] = self.stage.now + self.cluster.timeout().max((self.stage.now - begin) / 2);
                }
            }
            let next =
                nodes.iter().filter(|_| served.is_empty()).map(|id| due[usize::from(*id)]).fold(limit, Time::min);
            for (id, event) in self.step(next)? {
                self.client_trouble = Some(match event {
                    Event::Reply(ticket, reply) if ticket >= first_ticket && is_service(&reply) => {
                        served.push(id);
                        limit = limit.min(self.stage.now + RETRY / 5);
                        continue;
                    }
                    Event::Reply(_, reply) => {
                        format!(
                            "the last reply was `{:.300}`\nhint: a slow cluster needs a longer `startup`",
                            reply.to_string()
                        )
                    }
                    Event::ClientEnded(_, ended) => self.failure("the client", &ended, "try the client by hand"),
                    _ => continue,
                });
                due[usize::from(id)] = self.stage.now + RETRY.max((self.stage.now - begin) / 8);
            }
        }
        Ok(Some(served).filter(|served| !served.is_empty()))
    }

    /// Goes on to the next moment. Returns the replies, and the clients and commands that have ended.
    pub(super) fn step(&mut self, limit: Time) -> Result<Vec<(u8, Event)>, String> {
        for (_, id) in self.restarts.extract_if(.., |(due, _)| *due <= self.stage.now).collect::<Vec<_>>() {
            self.stage.node(id).start_servers()?;
        }
        let (limit, mut rest) = (self.restarts.iter().map(|(due, _)| *due).fold(limit, Time::min), Vec::new());
        let events = self.stage.step(limit)?;
        let now = self.stage.now;
        if let Some(driver) = self.stage.nodes.get(usize::from(self.nodes))
            && std::mem::replace(&mut self.seen.messages, driver.sent + driver.received) < self.seen.messages
        {
            if driver.sent > self.seen.traffic.last().map_or(0, |(_, before)| *before) {
                self.seen.traffic.push((now, driver.sent));
            }
            self.seen.replies.insert(driver.sent, now);
        }
        for node in &mut self.stage.nodes {
            if node.machine.wants_step().is_some() {
                let Seen { wants_step, server_complete, driver_complete, .. } = &mut self.seen;
                let complete = if node.place.id < self.nodes { server_complete } else { driver_complete };
                complete.get_or_insert(now);
                *wants_step = true;
            }
        }
        for (id, event) in events {
            match &event {
                Event::Signal(signal) => {
                    match signal {
                        Signal::SdkStarted => self.seen.has_sdk = true,
                        Signal::SetupComplete if id < self.nodes => _ = self.seen.server_complete.get_or_insert(now),
                        Signal::SetupComplete => _ = self.seen.driver_complete.get_or_insert(now),
                        Signal::Cue => self.seen.has_cues = true,
                        Signal::Scripted => self.seen.has_script = true,
                        Signal::StopFaults(_) => {}
                    }
                    continue;
                }
                Event::Stated(statement) if statement.always().is_some() => {
                    self.seen.first_check.get_or_insert(now);
                    self.seen.last_checks[usize::from(id)] = now;
                    let sign = || Sign::Check(statement.message().into());
                    self.seen.signs.iter_mut().for_each(|signs| signs.add(sign(), Some(now), None));
                }
                &Event::Call(server, news) => {
                    self.note_call([id, server], news);
                    continue;
                }
                Event::Exchange(server, exchange) => {
                    let roles = self.roles([id, *server]);
                    self.seen.signs.iter_mut().for_each(|signs| signs.served(roles, exchange, Some(now)));
                    continue;
                }
                Event::Log(line) => _ = self.leader.hear(id, line, &self.cluster.keys.observations),
                Event::Remark(_) | Event::Stated(_) => {}
                Event::Kernel(Effect::Returned(_)) if self.keeps_calls => {}
                // Faults that wait for the n-th write count from the start of the run.
                Event::Kernel(_) | Event::Send(..) => continue,
                Event::Invalid(line) => {
                    return Err(format!(
                        "a node printed `{line:.200}`, which is no message\nhint: print log lines to the standard error"
                    ));
                }
                Event::ServerEnded(_, ended) => {
                    self.seen.last_exits[usize::from(id)] = now;
                    self.restart(id, ended)?;
                    continue;
                }
                Event::CommandEnded(Purpose::Prepare(_), ended) => {
                    return Err(self.failure(
                        &format!("a command of `prepare` on {}", self.cluster.host_name(id)),
                        ended,
                        "it has to exit with 0",
                    ));
                }
                Event::Reply(..) | Event::ClientEnded(..) | Event::CommandEnded(..) => {
                    if let Event::Reply(_, reply) = &event
                        && reply["type"] != "error"
                    {
                        self.replies.push(reply.clone());
                    }
                    rest.push((id, event));
                    continue;
                }
            }
            // A flood of log lines must not crowd out a failed assertion.
            let is_broken = matches!(&event, Event::Stated(statement) if statement.is_broken());
            if self.kept.len() < KEPT_MAX * (1 + usize::from(is_broken)) || self.keeps_calls {
                self.kept.push((id, event));
            }
        }
        Ok(rest)
    }

    fn roles(&self, machines: [u8; 2]) -> [usize; 2] {
        machines.map(|id| self.cluster.role_of_machine(id, self.nodes))
    }

    fn note_call(&mut self, [client, server]: [u8; 2], news: CallNews) {
        let (CallNews::Answered { waited }, at) = (news, self.stage.now) else { return };
        let roles = self.roles([client, server]);
        self.seen.signs.iter_mut().for_each(|signs| signs.answered(roles, Some(at)));
        let depth = self.seen.depths.answered([client, server], at.saturating_sub(waited), roles[0] == roles[1]);
        self.seen.answers.extend((depth > 0).then_some(Answer { at, client, server, depth }));
    }

    /// A node that ends during the set-up is restarted a few times if the file says `restarts = true`.
    fn restart(&mut self, id: u8, ended: &Ended) -> Result<(), String> {
        if !self.cluster.keys.restarts || self.stage.now > self.cluster.startup().min(5 * SECOND) {
            let hint = if ended.has_succeeded() {
                "a server has to stay in the foreground"
            } else {
                "check its command. A machine has no io_uring, and has other users only with `user = \"root\"`"
            };
            return Err(self.failure(&format!("{} does not start: it", self.cluster.host_name(id)), ended, hint));
        }
        self.kept.push((id, Event::Remark(format!("vopr: the node ended with {}", ended.how))));
        self.restarts.push((self.stage.now + RETRY.max(self.stage.now / 2), id));
        Ok(())
    }

    /// What each process of the cluster is doing, for the error of a start that hangs.
    pub(super) fn diagnosis(&self) -> String {
        self.stage.nodes.iter().map(Node::diagnosis).collect::<String>()
            + "\n`--trace-calls FILE` lists all system calls."
    }

    fn failure(&self, subject: &str, ended: &Ended, hint: &str) -> String {
        let is_missing = ended.how == Exit::Own(Ending::Exited(127));
        let hint = if is_missing { "install the missing program, or set `environment.PATH`" } else { hint };
        let hint = self.cluster.path_hint(ended.command).unwrap_or_else(|| hint.into());
        format!("{subject} ended with {}{}\nhint: {hint}", ended.how, ended.printed.excerpt())
    }
}

/// Whether a reply shows that the cluster has carried out the request.
fn is_service(reply: &Value) -> bool {
    reply["type"] != "error" || reply["code"].as_u64().is_some_and(|code| DATA_ERRORS.contains(&code))
}
