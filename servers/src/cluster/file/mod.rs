//! The file that describes a cluster: its roles and commands, its workload, and what its nodes promise.

mod admin;
mod credentials;
mod dry_runs;
mod keys;
mod layout;
mod misplaced;
pub(crate) mod observations;
mod placeholders;
mod resolved;
mod roots;
mod shell;
mod templates;
mod values;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use scenarios::Layout;
use scenarios::roster::Roster;
use sim::Time;
use sim::base::time::SECOND;
use sim::history::Clients;
use sim::workloads::{self, Register};

pub(crate) use admin::Admin;
use dry_runs::DryRuns;
pub(crate) use dry_runs::{DRY_RUNS, DryRun, Habits, SetupEnd, Sign, Stepping, Usual, Work};
pub(crate) use keys::Source;
use keys::{Keys, Operation, Role};
pub(crate) use placeholders::Place;
use templates::Templates;
pub(crate) use templates::{Prefix, TestCommand};
pub(crate) use values::{Command, Date, PowerLoss, RecordedHistory, Stop};

use crate::kernel::{DATA, Settings, TEMPORARY};
use crate::process::{Launch, Program};
use crate::root::Root;
use crate::secrets::Secrets;

/// The number of nodes if neither the file nor a scenario states one.
const NODES: u8 = 3;
/// The variable that names the file to which the Antithesis SDKs write their assertions, one in each line.
pub(crate) const ANTITHESIS_VARIABLE: &str = "ANTITHESIS_SDK_LOCAL_OUTPUT";
/// The usual grace period on the machine's clock, and the least one in the world's time.
const GRACE: Time = 30 * SECOND;
pub(crate) const GRACE_MIN: Time = SECOND / 2;
/// Commands of a shell that are no programs.
const BUILT_INS: [&str; 6] = ["cd", "exec", "exit", "export", "ulimit", "umask"];

/// What the runs of this process have used. No run depends on it.
#[derive(Debug, Default)]
pub(crate) struct Used {
    /// The files of the host.
    pub files: BTreeSet<PathBuf>,
    /// The messages of the `always` assertions that have held.
    pub assertions: BTreeSet<&'static str>,
    /// The leader after each set-up, by the number of machines.
    pub first_leaders: BTreeMap<u8, Option<u8>>,
    /// The time that the latest recorded run has reached.
    pub time_recorded: Time,
}

/// A cluster of servers, as its file describes it.
#[derive(Debug)]
pub(super) struct Cluster {
    pub(crate) keys: Keys,
    /// In the order of their machines. A file without roles has one, with an empty name.
    roles: Vec<Role>,
    pub(crate) admin: Admin,
    /// The folder of the file.
    here: String,
    /// The roots by their values of the key `root`. That of the host has none.
    roots: BTreeMap<Option<String>, Arc<Root>>,
    /// The `PATH` of each root's machines, unless the file sets one.
    search_paths: BTreeMap<Option<String>, String>,
    /// Those of each role's machines, and then those of the driver's.
    settings: Vec<Settings>,
    /// The file itself.
    text: String,
    layout: Layout,
    pub(crate) roster: Roster,
    /// The programs that were checked, by their roots and their names.
    programs: Mutex<BTreeMap<(Option<String>, String), Program>>,
    pub(crate) dry_runs: DryRuns,
    pub(crate) templates: Templates,
    pub(crate) secrets: Arc<Secrets>,
    used: Mutex<Used>,
}

impl Cluster {
    /// Reads the text of the file at this absolute path, and checks its programs without running them.
    ///
    /// # Errors
    /// One line that says what is wrong.
    pub(super) fn parse(text: &str, file: &Path) -> Result<Cluster, String> {
        let here = file.parent().and_then(Path::to_str).ok_or("the name of its folder is not UTF-8")?;
        let checked = Cluster::read(text, here.into()).and_then(|cluster| {
            cluster.commands().into_iter().try_for_each(|(command, place)| cluster.launch(command, place).map(drop))?;
            Ok(cluster)
        });
        let cluster = checked.map_err(|why| credentials::masked_error(text, &why))?;
        cluster.learn_credentials();
        Ok(cluster)
    }

    /// Checks everything but the programs.
    fn read(text: &str, here: String) -> Result<Cluster, String> {
        misplaced::check(text)?;
        let (keys, roles) = Keys::parse(text)?;
        let admin = Admin::read(&keys, text)?;
        let (layout, roster, programs, secrets) = Default::default();
        let mut cluster = Cluster {
            roots: roots::open(&keys, &roles, Path::new(&here), &secrets)?,
            search_paths: BTreeMap::new(),
            settings: Vec::new(),
            text: text.into(),
            keys,
            roles,
            admin,
            here,
            layout,
            roster,
            programs,
            dry_runs: DryRuns::default(),
            templates: Templates::default(),
            secrets,
            used: Mutex::default(),
        };
        cluster.settings = cluster.read_settings()?;
        cluster.roster = cluster.describe_roster();
        cluster.layout = cluster.describe_layout();
        cluster.templates = cluster.read_templates()?;
        cluster.workload()?;
        for (command, place) in cluster.commands() {
            cluster.words(command, place)?;
            cluster.check_roles(command)?;
            cluster.check_lines(command, place)?;
            cluster.environment(place).and(cluster.files(place))?;
        }
        cluster.search_paths = cluster.read_search_paths()?;
        Ok(cluster)
    }

    /// Fails if a line of a command looks like a second command.
    fn check_lines(&self, command: &Command, place: Place) -> Result<(), String> {
        let is_program = |path: PathBuf| self.root(place).is_executable(&path);
        for word in &command.joined {
            if BUILT_INS.contains(&&**word) || self.locate(&self.fill(word, place)?, place).is_ok_and(is_program) {
                return Err(format!(
                    "the line that begins with `{word}` would be arguments of `{}`; join two commands with `&&`, or indent a line that continues one",
                    command.words[0]
                ));
            }
        }
        Ok(())
    }

    pub(crate) fn used(&self) -> MutexGuard<'_, Used> {
        self.used.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The programs of all commands, and the files among their arguments.
    pub(crate) fn named_files(&self) -> BTreeSet<PathBuf> {
        let mut files: BTreeSet<_> = self.roots.values().filter_map(|root| root.archive().map(PathBuf::from)).collect();
        for (command, place) in self.commands() {
            let Ok(Launch { program, arguments, .. }) = self.launch(command, place) else { continue };
            let paths =
                arguments.into_iter().map(PathBuf::from).chain([program.path]).filter(|path| path.is_absolute());
            files.extend(paths.filter_map(|path| self.root(place).holder_of(path.as_os_str().as_bytes())));
        }
        files
    }

    pub(crate) fn workload_in_words(&self) -> String {
        match self.named_workload().filter(|_| self.keys.has_clients()) {
            Some(named) => {
                let cas = (named.name() == "register" && !self.has_cas()).then_some("without cas");
                [Some(named.name()), named.level(), cas].into_iter().flatten().collect::<Vec<_>>().join(", ")
            }
            None if self.keys.is_alone => "none".into(),
            None if self.keys.is_test => "a test".into(),
            None if self.keys.templates.is_some() => "templates".into(),
            None => "a driver".into(),
        }
    }

    /// Each command of the file, with each place at which it may run.
    fn commands(&self) -> Vec<(&Command, Place)> {
        let (Keys { setup, leader, driver, final_check, finish_upgrade, .. }, nodes) = (&self.keys, self.usual_nodes());
        let of_driver = driver.iter().chain(final_check).chain(&self.keys.decoder);
        let mut all: Vec<_> = of_driver.map(|it| (it, Place::of(nodes, nodes))).collect();
        all.extend(self.templates.0.iter().map(|it| (&it.command, Place::of(it.node.unwrap_or(nodes), nodes))));
        all.extend(setup.0.iter().map(|command| (command, Place::of(0, nodes))));
        for place in (0..nodes).map(|id| Place::of(id, nodes)) {
            let Role { node, sidecars, prepare, join, upgrade, restore, lost_quorum, client, healthy, stop, .. } =
                self.role(place.id, nodes);
            let own = [node, join, upgrade, restore, lost_quorum, client, healthy, leader, finish_upgrade]
                .into_iter()
                .flatten()
                .chain(stop.as_ref().and_then(Stop::command))
                .chain(&sidecars.0)
                .chain(&prepare.0);
            all.extend(own.map(|command| (command, place)));
            all.extend(self.admin.commands().map(|command| (command, Place { target: Some(place.id), ..place })));
        }
        all
    }

    /// A start of each program that nodes and their sidecars run, by the real file that holds the program.
    pub(crate) fn server_launches(&self) -> BTreeMap<PathBuf, (Launch, Arc<Root>)> {
        let nodes = self.usual_nodes();
        let of_node = |id| {
            let Role { node, sidecars, join, upgrade, .. } = self.role(id, nodes);
            let commands = [node, join, upgrade].into_iter().flatten().chain(&sidecars.0);
            let place = Place::of(id, nodes);
            commands.filter_map(move |command| {
                let launch = self.launch(command, place).ok()?;
                let holder = self.root(place).holder_of(launch.program.path.as_os_str().as_bytes())?;
                Some((holder, (launch, self.root(place).clone())))
            })
        };
        (0..nodes).flat_map(of_node).collect()
    }

    /// The number of nodes that the file states.
    fn stated_nodes(&self) -> Option<u8> {
        self.roles.iter().map(|role| role.nodes).sum()
    }

    pub(crate) fn usual_nodes(&self) -> u8 {
        self.stated_nodes().unwrap_or(NODES)
    }

    /// How many of the machines of a case run a node. Further machines of a case from an earlier release stay idle.
    pub(crate) fn nodes_among(&self, machines: u8) -> Result<u8, String> {
        let room = machines - u8::from(self.keys.has_driver());
        let least = if self.roles.len() > 1 { self.usual_nodes() } else { 1 };
        if room < least {
            return Err(format!("the case has {machines} machines, which are too few for this cluster"));
        }
        Ok(self.stated_nodes().map_or(room, |nodes| nodes.min(room)))
    }

    /// The nodes of a role, in a cluster of this many.
    fn nodes_of(&self, role: usize, nodes: u8) -> Range<u8> {
        let count = |roles: &[Role]| roles.iter().map(|role| role.nodes.unwrap_or(nodes)).sum::<u8>().min(nodes);
        count(&self.roles[..role])..count(&self.roles[..=role])
    }

    fn role_number(&self, id: u8, nodes: u8) -> usize {
        (0..self.roles.len()).find(|role| self.nodes_of(*role, nodes).contains(&id)).unwrap_or(0)
    }

    /// The number of a machine's role. The machines behind the nodes have a role of their own.
    pub(crate) fn role_of_machine(&self, id: u8, nodes: u8) -> usize {
        if id < nodes { self.role_number(id, nodes) } else { self.roles.len() }
    }

    /// What people call the role of a machine.
    pub(crate) fn name_of_role(&self, id: u8, nodes: u8) -> String {
        match (id < nodes).then(|| &*self.role(id, nodes).name) {
            None => "the driver".into(),
            Some("") => "the nodes".into(),
            Some(name) => format!("`{name}`"),
        }
    }

    pub(crate) fn role(&self, id: u8, nodes: u8) -> &Role {
        &self.roles[self.role_number(id, nodes)]
    }

    /// The command `backup`, if the file says how to restore what it leaves.
    pub(crate) fn backup(&self) -> Option<&Command> {
        let command = self.admin.custom.iter().find(|(name, _)| name == "backup").map(|(_, command)| command);
        command.filter(|_| self.roles.iter().any(|role| role.restore.is_some()))
    }

    /// The nodes that clients ask.
    pub(crate) fn serving(&self, nodes: u8) -> impl Iterator<Item = u8> {
        (0..nodes).filter(move |id| self.role(*id, nodes).serves != Some(false))
    }

    /// The clients of the workload that the file names. A driver has none.
    pub(super) fn clients(&self) -> Clients {
        self.workload().expect("the workload was checked")
    }

    fn workload(&self) -> Result<Clients, String> {
        let Keys { workload, consistency, operations, .. } = &self.keys;
        if !self.keys.has_clients() {
            return Ok(Clients::none());
        }
        let named = workloads::named(workload.as_deref().unwrap_or("register"), consistency.as_deref())?;
        if named.name() != "register" {
            return operations
                .as_ref()
                .map_or(Ok(named.clients()), |_| Err("`operations` is for the workload `register`".into()));
        }
        let register = if self.is_sequential() { Register::sequential() } else { Register::linearizable() };
        Ok(Clients::of(if self.has_cas() { register } else { register.without_cas() }))
    }

    /// A client that was written before files named workloads may know nothing of compare-and-set.
    fn has_cas(&self) -> bool {
        self.keys.operations.as_ref().map_or(self.keys.workload.is_some(), |kinds| kinds.contains(&Operation::Cas))
    }

    fn named_workload(&self) -> Option<workloads::Named> {
        workloads::named(self.keys.workload.as_deref().unwrap_or("register"), self.keys.consistency.as_deref()).ok()
    }

    fn has_new_keys(&self) -> bool {
        let has_keys = |named: workloads::Named| ["register", "transactions", "rw-register"].contains(&named.name());
        self.keys.has_clients() && self.keys.new_keys != Some(false) && self.named_workload().is_some_and(has_keys)
    }

    /// Whether the promise of the workload holds only within a session.
    pub(crate) fn is_sequential(&self) -> bool {
        self.named_workload().is_some_and(|named| named.level() == Some("sequential"))
    }

    /// Whether Maelstrom would tell each node its neighbours.
    pub(crate) fn has_topology(&self) -> bool {
        self.named_workload().is_some_and(|named| named.name() == "broadcast")
    }

    /// Whether nodes promise to survive a crash. Maelstrom never crashes a node, so those written for its workloads do not.
    pub(crate) fn crashes(&self) -> bool {
        self.keys.crashes.unwrap_or(!self.keys.maelstrom || self.keys.workload.is_none())
    }

    /// Whether the network may deliver a message twice. Maelstrom's never does.
    pub(crate) fn duplicates(&self) -> bool {
        self.keys.duplicates.unwrap_or(!self.keys.maelstrom)
    }

    /// The time after which the outcome of a request is unknown. This time and the next ones are on the machines' clocks.
    pub(crate) fn reply_timeout(&self) -> Time {
        // Maelstrom's clients wait for five seconds, except those of `lin-kv`.
        let is_register = self.named_workload().is_some_and(|named| named.name() == "register");
        if self.keys.maelstrom && !is_register && self.keys.timeout.is_none() { 5 * SECOND } else { self.timeout() }
    }

    /// The time after which the set-up repeats a request.
    pub(crate) fn timeout(&self) -> Time {
        self.keys.timeout.map_or(SECOND, |span| span.0)
    }

    /// The time that each step of the set-up may take.
    pub(crate) fn startup(&self) -> Time {
        self.keys.startup.map_or(60 * SECOND, |span| span.0)
    }

    /// The time in which the cluster has to serve again after the faults.
    pub(crate) fn recovery(&self) -> Time {
        self.keys.recovery.map_or(60 * SECOND, |span| span.0)
    }

    /// The time that an administrative command may take, and the commands `healthy` and `final` after the deadline.
    pub(crate) fn command_max(&self) -> Time {
        10 * self.timeout()
    }

    /// The time that a command of a template may take.
    pub(crate) fn template_command_max(&self) -> Time {
        10 * self.recovery()
    }

    /// In the world's time, how long after `SIGTERM` servers are killed, as in Kubernetes.
    pub(crate) fn grace(&self, speed: Time) -> Time {
        (GRACE.min(self.recovery() / 2) / speed).max(GRACE_MIN)
    }

    pub(crate) fn calm(&self) -> Time {
        // Nodes that were written for Maelstrom rely on its ten seconds. Registers have nothing to converge.
        let is_register = self.named_workload().is_some_and(|named| named.name() == "register");
        self.keys.calm.map_or(if self.keys.maelstrom && !is_register { 10 * SECOND } else { SECOND }, |span| span.0)
    }

    pub(crate) fn slack(&self) -> Time {
        self.keys.slack.map_or(0, |span| span.0)
    }

    fn filled(&self, table: &BTreeMap<String, String>, place: Place) -> Result<Vec<(String, String)>, String> {
        table.iter().map(|(name, text)| Ok((name.clone(), self.fill(text, place)?))).collect()
    }

    /// The names and the contents of the files on a new disk.
    pub(crate) fn files(&self, place: Place) -> Result<Vec<(String, String)>, String> {
        self.filled(&self.role(place.id, place.nodes).files, Place { target: None, ..place })
    }

    fn environment(&self, place: Place) -> Result<Vec<(String, String)>, String> {
        let fixed = [
            ("HOME", DATA),
            ("TMPDIR", TEMPORARY),
            ("TZ", "UTC0"),
            ("LANG", "C"),
            ("PYTHONDONTWRITEBYTECODE", "1"),
            ("NO_COLOR", "1"),
            // With more, Go's sweeper may spin for another thread without any system call, and the run would hang.
            ("GOMAXPROCS", "1"),
            (properties::PRINT_VARIABLE, "1"),
        ];
        let own = self.filled(&self.role(place.id, place.nodes).environment, Place { target: None, ..place })?;
        let path = self.search_paths.get(&self.root_name(place)).map(|path| ("PATH", &**path));
        let fixed = fixed.into_iter().chain(path).filter(|(name, _)| own.iter().all(|(other, _)| other != name));
        Ok(fixed.map(|(name, value)| (name.into(), value.into())).chain(own.iter().cloned()).collect())
    }

    /// What to start for a command at a place. Each program is checked once.
    pub(crate) fn launch(&self, command: &Command, place: Place) -> Result<Launch, String> {
        let mut arguments = self.words(command, place)?;
        let name = arguments.remove(0);
        let environment = self.environment(place)?;
        let key = (self.root_name(place), name.clone());
        let mut programs = self.programs.lock().unwrap_or_else(PoisonError::into_inner);
        if !programs.contains_key(&key) {
            programs.insert(key.clone(), self.root(place).check_program(&self.locate(&name, place)?, &environment)?);
        }
        Ok(Launch { program: programs[&key].clone(), arguments, environment })
    }

    /// Advice for a command that has failed, if an argument looks like a path relative to the cluster file.
    pub(crate) fn path_hint(&self, command: &Command) -> Option<String> {
        let is_beside = |word: &&str| !word.starts_with('/') && Path::new(&self.here).join(word).is_file();
        let words = command.words[1..].iter().flat_map(|word| word.split([' ', '=', '\n']));
        let word = words.take_while(|word| *word != "cd").find(is_beside)?;
        let name = word.trim_start_matches("./");
        Some(format!("processes start in {DATA}; write {{here}}/{name} for the file beside the cluster file"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_only_resembles_a_mistake_is_accepted() {
        for key in [
            "environment.timeout = '5s'",
            "[admin]\nbackup = 'b'\n'restore' = 'c'",
            "[environment]\n'timeout' = '5s'\nspeed = 'high'",
            "prepare = 'sh setup'\n[files]\nsetup = 'b'",
            "join = \"a\\n--sync\\n  false\\norg.Main\"",
        ] {
            Cluster::read(&format!("node = 'a'\nmaelstrom = true\n{key}"), String::new()).unwrap();
        }
    }

    #[test]
    fn a_shell_gets_placeholders_as_single_words_and_keeps_its_variables() {
        let text = "nodes = 2\nmaelstrom = true\nseparator = ';'\nnode = 'a && {here}/b {members} {id} ${id}'";
        let cluster = Cluster::read(text, "/c d".into()).unwrap();
        let (command, place) = cluster.commands()[0];
        assert_eq!(
            cluster.words(command, place).unwrap()[2],
            "a && /vopr-host/_/_/_/_/here/b '10.0.0.1;10.0.0.2' 0 ${id}"
        );
    }

    #[test]
    fn a_mistake_is_named() {
        for (text, message) in [
            ("", "`node` is missing"),
            ("node = ['a']\nworkload = 'set'", "`client` is missing"),
            ("node = ['a']\nclients = ['b']", "line 2: unknown field `clients`"),
            ("node = 7", "line 1: 7 is no command"),
            ("node = ['a']\nclient = ['b']\nmaelstrom = true", "nodes that speak"),
            ("node = ['a', '{port}']\nmaelstrom = true", "{port} is unknown"),
            ("node = 'a {target.id}'\nmaelstrom = true", "{target.id} is only for"),
            ("client = 'a'\n[roles.db]\nnodes = 2", "role db: `node` is missing"),
            ("nodes = 2\n[roles.db]\nnode = 'a'", "with roles"),
        ] {
            let error = Cluster::read(text, String::new()).unwrap_err();
            assert!(error.starts_with(message), "{error}");
        }
        for (key, message) in [
            ("nodes = 0", "`nodes` must be"),
            ("operations = ['cas']", "`operations` needs"),
            ("operations = ['read', 'write']\nworkload = 'set'", "`operations` is for"),
            ("power_loss = 'some'", "line 3: `power_loss` is true, false or"),
            ("timeout = 'soon'", "line 3: \"soon\" is no duration"),
            ("files = { '../a' = '' }", "a key of `files`"),
            ("member = '{members}'", "`member` cannot"),
            ("observations.commits = 'at {index}'", "`commits` needs {index} and {entry}"),
            ("observations.leads = 'in {view}'", "`leads` has {view}"),
            ("admin.add = 'b'", "`[admin]` needs both"),
            ("[environment]\nfile_system = 'posix'", "line 4: `file_system` stands below `[environment]`"),
            ("[environment]\ncrashes = false", "line 4: `crashes` stands below"),
            ("[files]\nworkload = 'set'", "line 4: `workload` stands below `[files]`"),
            ("[admin]\nsetup = 'b'", "line 4: `setup` stands below `[admin]`"),
            ("[roles.a.environment]\nprepare = 'b'", "line 4: `prepare` stands below"),
            ("prepare = \"mkdir a\\nfalse\"", "the line that begins with `false`"),
            ("setup = \"  mkdir a\\n  exit 1\"", "the line that begins with `exit`"),
            ("join = \"a && b\\n  --sync\"", "line 3: a shell would run the line with `--sync`"),
            ("join = ['a', '&&', 'b']", "line 3: `&&` in a list"),
            ("join = 'a {db.address}'", "{db.address} is unknown"),
            ("environment.ANTITHESIS_SDK_LOCAL_OUTPUT = 'a'", "vopr sets"),
            ("test = 'a'\ndriver = 'b'", "a `test` takes the place"),
            ("driver_may_fail = true", "`driver_may_fail` needs"),
            ("expected_errors = ['a|']", "line 3: `a|` would match every error"),
            ("expected_errors = ['(']", "line 3: `(` is no regular expression"),
            ("templates = 'a'\ntest = 'b'", "`templates` take the place"),
            ("rollback = true", "`rollback` needs `upgrade`"),
            ("rollback = 'some'", "line 3: `rollback` is true, false or"),
            ("restore = 'b'", "`restore` needs the command `backup`"),
            ("own_backups = true", "`own_backups` needs `restore`"),
            ("lost_quorum = 'b'", "`restore` and `lost_quorum` take writes back"),
            ("memory = 64", "line 3: 64 is no size"),
            ("final = 'b'", "`final` needs a `driver`"),
        ] {
            let error = Cluster::read(&format!("node = 'a'\nmaelstrom = true\n{key}"), String::new()).unwrap_err();
            assert!(error.starts_with(message), "{error}");
        }
    }
}
