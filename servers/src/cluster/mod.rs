//! A cluster of servers as a [`System`](sim::System). Each replica of the world is a machine with a node and its clients.
//!
//! | files | contents |
//! |---|---|
//! | `file` | the cluster file |
//! | `node`, `client`, `maelstrom`, `services`, `statements`, `ending` | the processes of a machine, and what they print |
//! | `stage`, `setup`, `pace`, `ready` | the cluster before the world's time 0, and the copy from which runs begin |
//! | `deployment`, `shared`, `leader`, `operator`, `damage` | what the machines of a run share |
//! | `procedures`, `operating`, `backups` | upgrades and restores, and how a machine takes a step of the operator |
//! | `replica`, `chores`, `invariants` | a machine in the world, and its findings |
//! | `orders`, `visits` | the named actions that a machine carries out, and the sites that its servers come to |
//! | `driver`, `test_command`, `final_command`, `composer`, `template_commands` | the user's own driver, test or templates |
//! | `assertion`, `failures`, `errors`, `calls`, `refusals`, `hang` | how these fail, and whether faults explain that |
//! | `signals`, `dry_run`, `window`, `work`, `exchange` | the end of their set-up, what they do without faults, and when the faults come |
//! | `recovery`, `recovering` | what the cluster has to show after the faults, and how the machines tell that |
//! | `stepping` | the steps of the case, from which processes make their operations |
//! | `wire`, `last_words` | messages and logged errors, for people |
//! | `runner`, `facts` | the world of a cluster, and what a failure file records of the cluster |
//! | `trial`, `inspection` | the run without faults that precedes a search; files, processes and versions for people |

mod assertion;
mod backups;
mod calls;
mod chores;
mod client;
mod composer;
mod damage;
mod decoder;
mod deployment;
mod driver;
mod dry_run;
mod ending;
mod errors;
mod exchange;
mod exits;
mod facts;
mod failures;
mod file;
mod final_command;
mod hang;
mod holds;
mod inspection;
mod invariants;
mod last_words;
mod lasting;
mod leader;
mod maelstrom;
mod memory_reports;
mod migrate;
mod node;
mod operating;
mod operator;
mod orders;
mod outages;
mod pace;
mod procedures;
mod race_reports;
mod ready;
mod recorded;
mod recovering;
mod recovery;
mod refusals;
mod replica;
mod runner;
mod sanitizer_reports;
mod script;
mod services;
mod setup;
mod setup_progress;
mod shared;
mod signals;
mod stage;
mod statements;
mod stepping;
mod stopping;
mod template_commands;
mod test_command;
mod trial;
mod visits;
mod window;
mod wire;
mod work;

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::mpsc::Sender;

use file::Cluster;
pub use replica::Servers;
use scenarios::Layout;
use scenarios::described::{Description, Facts, Inspection, Omission, PackedRoots};
use scenarios::functions::Entered;
use scenarios::roster::Roster;
use sim::history::Clients;
use sim::{ActionKind, Case, Runner};

use crate::functions::Survey;

/// Reads the text of the cluster file at this absolute path, and checks its programs without running them.
///
/// # Errors
/// One line that says what is wrong.
pub fn describe(text: &str, file: &Path) -> Result<Box<dyn Description>, String> {
    Ok(Box::new(Cluster::parse(text, file)?))
}

impl Description for Cluster {
    fn layout(&self) -> &Layout {
        Cluster::layout(self)
    }
    fn clients(&self) -> Clients {
        Cluster::clients(self)
    }
    fn world(&'static self, inspection: Inspection) -> Box<dyn Runner> {
        let mut site = deployment::Site::new(self);
        site.inspection = inspection;
        Box::new(runner::ClusterRunner::new(site, |_| {}))
    }
    fn world_of_search(&'static self, news: Sender<Entered>) -> Box<dyn Runner> {
        let mut site = deployment::Site::new(self);
        site.shared.survey = (self.keys.functions != Some(false)).then(|| Arc::new(Survey::new(news)));
        Box::new(runner::ClusterRunner::new(site, |_| {}))
    }
    fn try_out(&'static self) -> Result<(), String> {
        if trial::has_dry_run(self) { Ok(()) } else { trial::try_out(self) }
    }
    fn setup_seeds(&'static self) -> u8 {
        ready::setup_seeds(self)
    }
    fn measured(&self) -> Vec<u8> {
        self.dry_runs.encoded()
    }
    fn adopt(&self, measured: &[u8]) {
        self.dry_runs.adopt(measured);
    }
    fn difference(&'static self, case: &Case) -> Option<String> {
        trial::difference(self, case)
    }
    fn is_blind_to(&self, invariant: &str) -> bool {
        Cluster::is_blind_to(self, invariant)
    }
    fn why_no_data(&self, invariant: &str) -> Option<&'static str> {
        Cluster::why_no_data(self, invariant)
    }
    fn describe(&self, what: &ActionKind) -> Option<String> {
        Cluster::describe(self, what)
    }
    fn facts(&'static self, case: &Case, broken: Option<(&str, &str)>) -> Facts {
        facts::of(self, case, broken)
    }
    fn pack(&'static self, folder: &Path) -> std::io::Result<PackedRoots> {
        // A replay may look at these files, and make the trial run.
        self.named_files();
        let _ = trial::try_out(self);
        Cluster::pack(self, folder)
    }
    fn masked(&self, text: &str) -> String {
        self.secrets.text(text.as_bytes())
    }
    fn why_withheld(&self, name: &str) -> Option<&'static str> {
        self.examine(name)
    }
    fn blank(&self, content: &mut [u8]) -> Option<Omission> {
        self.secrets.blank(content)
    }
    fn resolved(&self, machines: u8) -> Result<serde_json::Value, String> {
        Cluster::resolved(self, machines)
    }
    fn inexcusable(&self, lines: &[String], status: Option<i32>) -> Option<String> {
        exits::inexcusable(lines, status)
    }
    fn time_recorded(&self) -> sim::Time {
        self.used().time_recorded
    }
    fn first_leader(&'static self, machines: u8) -> Result<Option<u8>, String> {
        trial::first_leader(self, machines)
    }
    fn roster(&self) -> Option<&Roster> {
        Some(&self.roster)
    }
    fn programs(&self) -> Vec<(PathBuf, Option<String>)> {
        self.server_launches().into_iter().map(|(path, launch)| (path, inspection::version(launch))).collect()
    }
}
