//! A system that a file describes at run time, such as a cluster of servers. This is all that commands know about such a system.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::sync::Mutex;
use std::sync::mpsc::Sender;

use sim::history::Clients;
use sim::{ActionKind, Case, Runner};

use crate::Layout;
use crate::functions::Entered;
use crate::roster::Roster;

/// What stands for a credential in a text.
pub const MASK: &str = "***";

/// The content of the file that describes a system. It answers what the constants of [`System`](sim::System) answer for others.
pub trait Description: Debug + Send + Sync {
    /// What scenarios have to know of the system.
    fn layout(&self) -> &Layout;
    /// The clients of its workload.
    fn clients(&self) -> Clients;
    /// A world of the system.
    fn world(&'static self, inspection: Inspection) -> Box<dyn Runner>;
    /// Makes a run without faults.
    ///
    /// # Errors
    /// A mistake in the set-up. The first line names it; a line that begins with `hint: ` says what to do.
    fn try_out(&'static self) -> Result<(), String>;
    /// Under how many seeds a search sets it up.
    fn setup_seeds(&'static self) -> u8;
    /// Where two runs of a case first differ, in words.
    fn difference(&'static self, case: &Case) -> Option<String>;
    /// Whether an invariant needs something that the system does not report.
    fn is_blind_to(&self, invariant: &str) -> bool;
    /// Why an invariant has seen no data, if that can be said.
    fn why_no_data(&self, invariant: &str) -> Option<&'static str>;
    /// The words for an action that means something else than for other systems.
    fn describe(&self, what: &ActionKind) -> Option<String>;
    /// The programs of its nodes, each with the version that it states.
    fn programs(&self) -> Vec<(PathBuf, Option<String>)>;
    /// What a failure depends on, whose run has broken this invariant and rule. Both are empty for a run without a
    /// violation, and `None` stands for one that has not ended. This method is no API.
    fn facts(&'static self, _case: &Case, _broken: Option<(&str, &str)>) -> Facts {
        Facts::default()
    }
    /// A world for a search, whose runs also report the functions that its programs enter. This method is no API.
    fn world_of_search(&'static self, _news: Sender<Entered>) -> Box<dyn Runner> {
        self.world(Inspection::default())
    }
    /// Writes the files that the runs of this process have used into a folder.
    fn pack(&'static self, folder: &Path) -> std::io::Result<PackedRoots>;
    /// A text with [`MASK`] for each credential. What its runs report is masked already.
    fn masked(&self, text: &str) -> String;
    /// Why no report may have the file at this path from the system's folder, if so. Also learns its credentials.
    fn why_withheld(&self, name: &str) -> Option<&'static str>;
    /// Overwrites the credentials in the copy of a file.
    fn blank(&self, content: &mut [u8]) -> Option<Omission>;
    /// Its commands and settings for so many machines, as the script of a report reads them. The error names what that
    /// script cannot run. This method is no API.
    fn resolved(&self, _machines: u8) -> Result<sim::history::Value, String> {
        Err("this kind of system".into())
    }
    /// The failure that no fault excuses in the output of a trial on real Linux, or in the last lines and the status of
    /// one server. This method is no API.
    fn inexcusable(&self, _lines: &[String], _status: Option<i32>) -> Option<String> {
        None
    }
    /// The time that its latest recorded run has reached. Another thread may ask. This method is no API.
    fn time_recorded(&self) -> sim::Time {
        0
    }
    /// The node that is known to lead after the set-up of so many machines. This method is no API.
    fn first_leader(&'static self, _machines: u8) -> Result<Option<u8>, String> {
        Ok(None)
    }
    /// What this process has measured in runs without faults. This method is no API.
    fn measured(&self) -> Vec<u8> {
        Vec::new()
    }
    /// Takes over what another process of this program has measured. This method is no API.
    fn adopt(&self, _measured: &[u8]) {}
    /// Its roles and operations. This method is no API.
    fn roster(&self) -> Option<&Roster> {
        None
    }
}

/// What the copy of a file lacks, so that it can be sent to others.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Omission {
    /// All of it, since it is such a file, for example "a key".
    File(&'static str),
    /// The values of the credentials with these names.
    Values(BTreeSet<String>),
}

/// What [`Description::pack`] has written.
pub struct PackedRoots {
    /// The names in the folder, beginning with that of a file which describes the system with only those files.
    pub written: Vec<String>,
    /// By the path at which a replay looks for the file: from that folder, or else an absolute one.
    pub omissions: BTreeMap<PathBuf, Omission>,
}

/// What a world shows of its nodes besides their observations. None of it changes a run.
#[derive(Clone, Default)]
pub struct Inspection {
    /// Where to put copies of the nodes' files.
    pub files: Option<Rc<RefCell<NodeFiles>>>,
    /// Is called with each process of a node when the run pauses.
    pub process: Option<fn(&NodeProcess)>,
}

/// The files of the nodes in one run.
#[derive(Debug, Default)]
pub struct NodeFiles {
    /// Copies of their data: the path `node-N/MOMENT/NAME`, the first bytes, and the length. The rest of a file is zeros.
    pub copies: Vec<(PathBuf, Vec<u8>, u64)>,
    /// The number of bytes that these copies hold.
    pub bytes: usize,
    /// The number of files for which there was no room.
    pub left_out: usize,
    /// The paths within a copy of the files that no report may have, each with the reason.
    pub withheld: BTreeMap<PathBuf, &'static str>,
    /// The files of the host that they have read.
    pub read: BTreeSet<PathBuf>,
}

/// A real process of a node, for a debugger.
#[derive(Debug)]
pub struct NodeProcess {
    /// The name of its machine.
    pub machine: String,
    /// Whether it has started after the pause, and needs one of its own.
    pub is_late: bool,
    /// The name of its program.
    pub name: String,
    /// Its process id on the host.
    pub id: i32,
    /// Its program and its libraries, each with the distance by which its addresses were moved.
    pub objects: Vec<(String, u64)>,
}

/// What a set-up of servers in this process waits for, while one goes on. No run depends on it.
pub static SETUP_AWAITS: Mutex<Option<&'static str>> = Mutex::new(None);

/// What a failure of a described system depends on besides its case.
#[derive(Debug, Default)]
pub struct Facts {
    /// The settings that decide what the run checks, by their names. A replay with other values cannot show a fix.
    pub conditions: BTreeMap<String, String>,
    /// The programs and files that the system's commands name.
    pub named: BTreeSet<PathBuf>,
    /// The files of the host that its processes have read so far.
    pub read: BTreeSet<PathBuf>,
    /// Whether the broken rule is an assertion that the system also states when it holds.
    pub has_held: bool,
    /// How many times as fast as the case's time the system's clocks run; 0 if that is not known.
    pub speed: u8,
}
