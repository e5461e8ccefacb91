//! The description of a test: its hosts, its promises and its faults.

use std::cell::Cell;
use std::path::PathBuf;
use std::process::{ExitCode, Termination};
use std::time::Duration;

use serde::de::DeserializeOwned;

use crate::decoder::{self, Message};
use crate::fault::{self, Fault};
use crate::host::{Host, or_panic};
use crate::job::{self, Job, tell};
use crate::keys::{Keys, Value};
use crate::layout::{CLIENT, Layout};
use crate::reports::{Reports, Rule};
use crate::search::{self, Budget, Search};
#[cfg(unix)]
use crate::shared_state::{Captures, Watch};

/// No host can have these names. Without the `@`, they are keys of a cluster file.
const FINAL: &str = "@final";
const DECODER: &str = "@decoder";

thread_local! {
    /// How many clusters the test on this thread has run.
    static CLUSTERS: Cell<usize> = const { Cell::new(0) };
}

type Closure<'a> = Box<dyn FnOnce(Host) -> ExitCode + 'a>;

/// Hosts on simulated machines, against which a client runs under faults.
///
/// Each closure runs in a process of its own, which runs the test function from its start up to
/// [`run`](Cluster::run). So closures share no memory, and changing what several have captured is an error. A closure returns what `main` may return, and a panic of any of its threads or
/// tasks ends its process.
#[must_use = "a cluster does nothing without `run`"]
#[derive(Default)]
pub struct Cluster<'a> {
    layout: Layout,
    closures: Vec<(String, Closure<'a>)>,
    commands: Vec<(String, String)>,
    keys: Keys,
    faults: Vec<(String, Fault)>,
    has_only_own_faults: bool,
    reports: Reports,
    budget: Budget,
    known: Option<PathBuf>,
}

impl<'a> Cluster<'a> {
    /// A cluster without hosts, which promises to survive crashes, power failures, network faults and disk errors.
    pub fn new() -> Self {
        Cluster::default()
    }

    /// Adds a host, which others reach by its name. `main` starts again after each crash, and should never return.
    /// Its files are in the current directory.
    #[track_caller]
    pub fn host<T: Termination>(self, name: &str, main: impl FnOnce(Host) -> T + 'a) -> Self {
        self.hosts(name, 1, main)
    }

    /// Adds a group of hosts with the names `NAME-0`, `NAME-1` and so on. A cluster has at most seven hosts.
    #[track_caller]
    pub fn hosts<T: Termination>(mut self, name: &str, count: usize, main: impl FnOnce(Host) -> T + 'a) -> Self {
        or_panic(self.layout.add(name, count));
        self.with_closure(name, main)
    }

    /// Adds a host that runs another program, such as a database. The command is the key `node` of a cluster file.
    #[track_caller]
    pub fn command(mut self, name: &str, command: &str) -> Self {
        or_panic(self.layout.add(name, 1));
        self.commands.push((name.into(), command.into()));
        self
    }

    /// Checks the cluster on the client's machine, after the client and the faults have ended. vopr repeats the check
    /// until it passes or the time for [`recovery`](Cluster::recovery) is over, so it can assert that hosts converge.
    pub fn finally<T: Termination>(self, check: impl FnOnce(Host) -> T + 'a) -> Self {
        self.with_closure(FINAL, check)
    }

    fn with_closure<T: Termination>(mut self, name: &str, main: impl FnOnce(Host) -> T + 'a) -> Self {
        self.closures.retain(|(known, _)| known != name);
        self.closures.push((name.into(), Box::new(move |host| main(host).report())));
        self
    }

    /// Adds a rule across hosts. `check` sees each [report](Host::report) of its type with the name of its machine, in
    /// the order in which they are made. If it panics, the rule is broken. Crashes do not reset what it has captured.
    ///
    /// ```no_run
    /// # use vopr_test::Cluster;
    /// #[derive(serde::Serialize, serde::Deserialize)]
    /// struct Leads(u64);
    ///
    /// let mut leaders = std::collections::HashMap::new();
    /// # let _ =
    /// Cluster::new().rule("one leader in a term", move |host, Leads(term)| {
    ///     assert_eq!(leaders.entry(term).or_insert(host.to_string()), host);
    /// });
    /// ```
    pub fn rule<T: DeserializeOwned>(mut self, name: &str, check: impl FnMut(&str, T) + Send + 'static) -> Self {
        self.reports.rules.push(Rule::new(name, check));
        self
    }

    /// Checks what the client records in its [sessions](Host::session) against a workload of `vopr check`, such as
    /// `register`. `set("history.consistency", "sequential")` asks for another level.
    pub fn history(self, workload: &str) -> Self {
        self.set("history.workload", workload)
    }

    /// Says what a message means, for the story of a failure. With `None` or a panic, the story has its bytes.
    pub fn decode(self, decode: impl FnMut(&Message) -> Option<String> + 'a) -> Self {
        self.with_closure(DECODER, |_| decoder::serve(decode))
    }

    /// The day on which the clocks begin, such as `2030-01-31`. By default they begin at the next midnight in UTC, so
    /// that a fresh certificate is valid, and a saved failure keeps its day.
    pub fn date(self, day: &str) -> Self {
        self.set("date", day)
    }

    /// Declares a fault that a closure [injects](Host::inject) by this name. vopr then adds no faults of its own, and
    /// varies only the delays, the order of threads and the [steps](Host::step). Faults with one name happen together.
    pub fn fault(mut self, name: &str, fault: Fault) -> Self {
        self.faults.push((name.into(), fault));
        self.only_own_faults()
    }

    /// Keeps vopr from adding faults to those of the test, such as [`Host::cut`]. It still varies the delays, the order
    /// of threads and what a power failure loses.
    pub fn only_own_faults(mut self) -> Self {
        self.has_only_own_faults = true;
        self
    }

    /// The number of runs of a test: 100 by default.
    pub fn runs(mut self, runs: u64) -> Self {
        self.budget.runs = runs;
        self
    }

    /// The real time after which the search ends, even if runs are left: a minute by default.
    pub fn time(mut self, time: Duration) -> Self {
        self.budget.time = time;
        self
    }

    /// A list of known bugs, which do not fail the test. The path is relative to the package.
    pub fn known(mut self, file: impl Into<PathBuf>) -> Self {
        self.known = Some(file.into());
        self
    }

    /// Whether the hosts survive a crash and a restart: `true` by default.
    pub fn crashes(self, survives: bool) -> Self {
        self.set("crashes", survives)
    }

    /// Whether a crash can be a power failure, which loses what is not synced: `true` by default.
    pub fn power_loss(self, survives: bool) -> Self {
        self.set("power_loss", survives)
    }

    /// Whether the hosts recover once a failing or full disk works again: `true` by default.
    pub fn disk_errors(self, survives: bool) -> Self {
        self.set("disk_errors", survives)
    }

    /// Whether a host may end by itself, as under a supervisor that restarts it: `false` by default.
    pub fn restarts(self, may_end: bool) -> Self {
        self.set("restarts", may_end)
    }

    /// How many hosts may stay away while the others have to serve: none by default.
    pub fn survives(self, hosts: usize) -> Self {
        self.set("survives", hosts)
    }

    /// The time in which the cluster has to serve again after the faults: a minute by default.
    pub fn recovery(self, time: Duration) -> Self {
        self.set("recovery", time)
    }

    /// Regular expressions for the errors with which the client may fail under faults. It then runs again after the
    /// faults, on the same hosts, and has to pass.
    pub fn expected_errors(self, patterns: impl IntoIterator<Item: Into<String>>) -> Self {
        self.set("expected_errors", patterns.into_iter().map(Into::into).collect::<Vec<String>>())
    }

    /// Sets a variable on all machines. They inherit none.
    pub fn env(self, name: &str, value: &str) -> Self {
        self.set(&format!("environment.{}", Value::from(name)), value)
    }

    /// Sets any key of a cluster file, such as `file_system`. Each host or group is a role, with keys such as
    /// `roles.store.faults`.
    pub fn set(mut self, key: &str, value: impl Into<Value>) -> Self {
        self.keys.set(key, value);
        self
    }

    /// Runs the client against the hosts, many times and under faults. Failures that earlier tests have saved in
    /// `vopr-regressions/` run first. Call this on the thread of a `#[test]`.
    ///
    /// # Panics
    /// With the story of a failure; if the runs prove nothing; and if vopr is missing or cannot run the cluster.
    #[track_caller]
    pub fn run<T: Termination>(self, client: impl FnOnce(Host) -> T + 'a) {
        let (this, number) = (self.with_closure(CLIENT, client), CLUSTERS.replace(CLUSTERS.get() + 1));
        match Job::own() {
            Some((job, index)) if job.cluster == number => this.serve(&job, index),
            None if search::described().is_none_or(|cluster| cluster == number) => or_panic(this.search(number)),
            // The process is for a later cluster of this test.
            _ => {}
        }
    }

    // The variables of the test have to be above this frame.
    #[inline(never)]
    fn serve(self, job: &Job, index: usize) -> ! {
        let check_state = self.watch_state(job);
        let Cluster { layout, closures, keys, faults, has_only_own_faults, reports, .. } = self;
        let Some((_, main)) = closures.into_iter().find(|(name, _)| *name == job.closure) else {
            panic!("the test has no host `{}` here; it has to build the same cluster each time", job.closure)
        };
        if has_only_own_faults && job.closure == CLIENT {
            // vopr would otherwise time the faults by the client's traffic.
            tell("cue");
        }
        let place = layout.machines(&job.closure).map_or((layout.hosts(), 0), |machines| (machines.start, index));
        let faults = faults.into_iter().map(|(name, _)| name);
        let host = Host::new(layout, place, faults, !keys.is_on("new_addresses"), reports);
        job::run(|| {
            let code = main(host.clone());
            check_state();
            host.all_reports().conclude();
            code
        })
    }

    /// Begins to watch what the closures share, and returns a last check of it.
    #[cfg(unix)]
    #[inline(never)]
    fn watch_state(&self, job: &Job) -> impl Fn() + use<> {
        let captures = |(name, closure): &(String, Closure<'_>)| Captures {
            address: (&raw const **closure).expose_provenance(),
            size: size_of_val(&**closure),
            machines: self.layout.machines(name).map_or(usize::from(name != DECODER), |it| it.len()),
        };
        let closures: Vec<_> = self.closures.iter().map(captures).collect();
        let watch = Watch::of(&closures, (&raw const closures).addr()).filter(|_| job.closure != DECODER);
        let watch: Option<&'static Watch> = watch.map(|watch| &*Box::leak(Box::new(watch)));
        watch.inspect(|&watch| _ = std::thread::spawn(|| watch.keep()));
        move || _ = watch.map(Watch::check)
    }

    #[cfg(not(unix))]
    fn watch_state(&self, _: &Job) -> impl Fn() + use<> {
        || ()
    }

    fn search(&self, number: usize) -> Result<(), String> {
        self.check()?;
        let scenario = self.has_only_own_faults.then(|| fault::scenario(&self.faults, &self.layout)).transpose()?;
        let file = |start: &[String], defaults| self.file(start, number, defaults);
        Search::new(number, &file, scenario, self.known.as_deref())?.run(self.budget)
    }

    fn check(&self) -> Result<(), String> {
        if self.layout.hosts() == 0 {
            return Err("the cluster has no host; add one with `host`".into());
        }
        let own = self.own_keys(&[], 0);
        for key in self.keys.names() {
            let role = key.strip_prefix("roles.").and_then(|rest| rest.split('.').next());
            if own.names().any(|it| it == key) {
                return Err(format!("the key `{key}` cannot be set, since it follows from the hosts and the client"));
            } else if let Some(role) = role.filter(|role| self.layout.groups().all(|(name, _)| name != *role)) {
                return Err(format!("the key `{key}` cannot be set, since there is no host or group `{role}`"));
            }
        }
        Ok(())
    }

    /// The cluster file. `start` is the command that runs this test, and the test's own keys outrank the `defaults`.
    fn file(&self, start: &[String], number: usize, defaults: Keys) -> String {
        let (own, keys) = (self.own_keys(start, number), defaults.with(&self.keys));
        format!("# Each run of the test writes this file anew.\n{own}{keys}")
    }

    fn own_keys(&self, start: &[String], cluster: usize) -> Keys {
        let job =
            |closure: &str| Value::from([start, &[Job { cluster, closure: closure.into() }.to_string()]].concat());
        let mut keys = Keys::default();
        for (name, count) in self.layout.groups() {
            let command = self.commands.iter().find(|(host, _)| host == name);
            keys.set(&format!("roles.{name}.node"), command.map_or_else(|| job(name), |(_, it)| it.as_str().into()));
            keys.set(&format!("roles.{name}.nodes"), count);
        }
        keys.set("test", job(CLIENT));
        for (name, _) in self.closures.iter().filter(|(name, _)| name.starts_with('@')) {
            keys.set(&name[1..], job(name));
        }
        keys
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cluster() -> Cluster<'static> {
        Cluster::new().hosts("node", 3, |_| ()).command("db", "redis-server")
    }

    #[test]
    fn the_file_has_the_hosts_in_their_order_and_then_the_keys() {
        let file = cluster().finally(|_| ()).crashes(false).env("A.B", "c").file(&["./t".into()], 1, Keys::default());
        let expected = [
            r#"roles.node.node = ["./t", "vopr-job:1:node:{index}"]"#,
            "roles.node.nodes = 3",
            r#"roles.db.node = "redis-server""#,
            "roles.db.nodes = 1",
            r#"test = ["./t", "vopr-job:1:test:{index}"]"#,
            r#"final = ["./t", "vopr-job:1:@final:{index}"]"#,
            "crashes = false",
            r#"environment."A.B" = "c""#,
        ];
        assert_eq!(file.lines().skip(1).collect::<Vec<_>>(), expected);
    }

    #[test]
    fn a_mistake_is_named_before_vopr_starts() {
        for (cluster, words) in [
            (Cluster::new(), "has no host"),
            (cluster().set("roles.node.nodes", 2), "follows from the hosts"),
            (cluster().set("roles.nod.faults", false), "no host or group `nod`"),
            (cluster().fault("a", Fault::kill("node")), "the fault `a`: `node` is a group"),
            (cluster().fault("a\nb", Fault::kill("db")), "cannot name a fault"),
            (cluster().fault("a", Fault::action("what = \"Heal\"")), "only the value of `what`"),
        ] {
            assert!(cluster.search(0).unwrap_err().contains(words), "{words}");
        }
    }
}
