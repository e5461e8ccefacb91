//! Systems that a file describes at run time: reads the file, and tries the system out.

use std::path::Path;
use std::sync::OnceLock;

use scenarios::Scenario;
use scenarios::described::Description;
use sim::config::symptoms::{Symptom, Symptoms};

use super::SystemEntry;
use crate::base::error::Error;
use crate::base::{files, system_file, terminal, text};

/// Reads the text of a file, which has this absolute path.
pub(super) type Read = fn(&str, &Path) -> Result<Box<dyn Description>, String>;

/// Reads the [named](system_file::named) file, once.
pub(super) fn load(read: Read) -> Result<&'static dyn Description, &'static str> {
    static LOADED: OnceLock<Result<Box<dyn Description>, String>> = OnceLock::new();
    let load = || {
        let file = system_file::named().ok_or("name the file of its cluster, as in `--system ./cluster.toml`")?;
        let wrong = |why: String| format!("{}: {}", text::path(&file), text::printable(&why));
        let content = files::read_toml(&file, "file of a cluster").map_err(|error| error.to_string())?;
        let absolute = file.canonicalize().map_err(|error| wrong(error.to_string()))?;
        read(&content, &absolute).map_err(wrong)
    };
    LOADED.get_or_init(load).as_deref().map_err(String::as_str)
}

impl SystemEntry {
    /// The content of its file, if a file describes it.
    pub fn description(&self) -> Option<&'static dyn Description> {
        load(self.read?).ok()
    }

    /// Whether a file describes it. Its replicas are real processes then, a run takes seconds, and the neutral scenarios are its own.
    pub fn is_described(&self) -> bool {
        self.read.is_some()
    }

    /// If a file describes it, makes one run without faults. So a mistake of the set-up is an error before any search.
    pub fn try_out(&self) -> Result<(), Error> {
        let Some(Err(why)) = self.description().map(Description::try_out) else { return Ok(()) };
        // An error is one line, so the lines that a process has printed come before it.
        let (first, rest) = why.split_once('\n').unwrap_or((&why, ""));
        let (hints, lines): (Vec<_>, Vec<_>) = rest.lines().partition(|line| line.starts_with("hint: "));
        for line in lines {
            terminal::tell(&text::printable(line));
        }
        let hint = hints.first().copied().unwrap_or(NO_HINT);
        Err(Error::usage(format!("these {}{UNTESTABLE}{first}; {hint}", self.name)))
    }
}

const UNTESTABLE: &str = " cannot be tested: ";
const NO_HINT: &str = "see docs/guides/servers.md";

/// What the programs have done wrong, if that is why [`SystemEntry::try_out`] has failed: one has ended, or the error has
/// a hint about them. An error of the machine has neither.
pub fn misbehaviour(error: &Error) -> Option<&str> {
    let Error::Usage(message) = error else { return None };
    let (what, next) = message.split_once(UNTESTABLE)?.1.rsplit_once("; ")?;
    let what = what.split("; hint: ").next()?.trim_start_matches("without any fault, ");
    (next != NO_HINT || what.contains(" ended with ")).then_some(what)
}

/// Whether this process tests the three servers of Kimberlite's gate, in a checkout or as vopr's example.
pub fn is_kimberlite_cluster() -> bool {
    static IS_NAMED: OnceLock<bool> = OnceLock::new();
    let is_it = |file: &Path| file.ends_with("vopr/server/cluster.toml") || file.ends_with("kimberlite/cluster.toml");
    system_file::named().is_some_and(|file| *IS_NAMED.get_or_init(|| file.canonicalize().is_ok_and(|it| is_it(&it))))
}

/// The symptoms of long faults that a case gets. The scenarios of Kimberlite's cluster keep a node away by `Suspend`, also
/// in checkouts of earlier releases. Its event loop ends at `EINTR`, so they would test nothing else.
pub(crate) fn symptoms(scenario: &Scenario, case: &sim::Case) -> Symptoms {
    let drawn = scenarios::symptoms::symptoms_of(scenario, case);
    let applies = |symptom: &Symptom| *symptom != Symptom::Interruption || !is_kimberlite_cluster();
    drawn.iter().map(|(symptom, _)| symptom).filter(applies).collect()
}

/// The seed of a case's set-up. A scenario file may count on the leader that the first one elects.
pub(crate) fn setup_seed(scenario: &Scenario, case: &sim::Case) -> u8 {
    let system = (scenario.file.is_none() && scenario.has_layout()).then(|| SystemEntry::find(&case.system).ok());
    let seeds = system.flatten().and_then(SystemEntry::description).map_or(1, Description::setup_seeds);
    scenarios::Draw::new(case.seed, "set-up").below(seeds.into()) as u8
}

/// Refuses the scenario of a file that is written for another first leader than the system's.
pub fn check_first_leader(system: &SystemEntry, scenario: &Scenario) -> Result<(), Error> {
    let Some(file) = &scenario.file else { return Ok(()) };
    let about = |message: String| format!("{}: {message}", text::path(&file.path));
    let checked = scenarios::file::first_leader::check_first_leader(&system.scenario(scenario.clone()), |machines| {
        system.description().map_or(Ok(None), |cluster| cluster.first_leader(machines))
    });
    if let Some(warning) = checked.map_err(|why| Error::usage(about(why)))? {
        terminal::tell(&format!("{} {}", terminal::styled(terminal::DOUBTFUL, "warning:"), about(warning)));
    }
    Ok(())
}
