//! The system `servers`: the cluster of unmodified servers that a variable names.
//!
//! A failure file names only the system. So it never decides which programs are started: whoever replays it does.

#[cfg(all(feature = "servers", target_os = "linux", target_arch = "x86_64"))]
pub(super) use available::load;

use crate::base::error::Error;

/// The name of the system.
pub const NAME: &str = "servers";

/// If this is the system, makes one run without faults. So servers that cannot be simulated are refused before a campaign.
pub fn try_out(system: &str) -> Result<(), Error> {
    #[cfg(all(feature = "servers", target_os = "linux", target_arch = "x86_64"))]
    let refusal = (system == NAME).then(available::refusal).flatten();
    #[cfg(not(all(feature = "servers", target_os = "linux", target_arch = "x86_64")))]
    let refusal = (system == NAME).then(|| "it takes Linux on x86-64".to_string());
    refusal.map_or(Ok(()), |why| {
        Err(Error::usage(format!("these servers cannot be run: {why}; see docs/guides/servers.md")))
    })
}

/// Whether this is the system, and its nodes do not report what the invariant needs.
pub(super) fn is_blind(system: &str, invariant: &str) -> bool {
    #[cfg(all(feature = "servers", target_os = "linux", target_arch = "x86_64"))]
    let is_blind = door::is_blind;
    #[cfg(not(all(feature = "servers", target_os = "linux", target_arch = "x86_64")))]
    let is_blind = |_| false;
    system == NAME && is_blind(invariant)
}

/// If this is the system: why the invariant has seen no data, where that can be said.
pub fn why_no_data(system: &str, invariant: &str) -> Option<&'static str> {
    #[cfg(all(feature = "servers", target_os = "linux", target_arch = "x86_64"))]
    let why = door::why_no_data;
    #[cfg(not(all(feature = "servers", target_os = "linux", target_arch = "x86_64")))]
    let why = |_| None;
    Some(invariant).filter(|_| system == NAME).and_then(why)
}

/// If this is a case of the system: the first system call at which two of its runs differ.
pub fn difference(case: &sim::Case) -> Option<String> {
    #[cfg(all(feature = "servers", target_os = "linux", target_arch = "x86_64"))]
    let compare = door::difference;
    #[cfg(not(all(feature = "servers", target_os = "linux", target_arch = "x86_64")))]
    let compare = |_| None;
    Some(case).filter(|case| case.system == NAME).and_then(compare)
}

#[cfg(all(feature = "servers", target_os = "linux", target_arch = "x86_64"))]
mod available {
    use std::cell::Cell;
    use std::sync::OnceLock;

    use scenarios::ScenarioType;

    use super::NAME;
    use crate::base::{files, text};

    /// Reads the file and checks its programs, once.
    pub fn load() -> Result<(), &'static str> {
        static LOADED: OnceLock<Result<(), String>> = OnceLock::new();
        let load = || {
            let file = text::servers_file().ok_or("name the file of its cluster, as in `--system ./cluster.toml`")?;
            let wrong = |why: String| format!("{}: {}", text::path(&file), text::printable(&why));
            let content = files::read_toml(&file, "file of a cluster").map_err(|error| error.to_string())?;
            let absolute = file.canonicalize().map_err(|error| wrong(error.to_string()))?;
            door::Cluster::parse(&content, &absolute).map(door::choose).map_err(wrong)
        };
        LOADED.get_or_init(load).as_ref().copied().map_err(String::as_str)
    }

    pub fn refusal() -> Option<String> {
        thread_local!(static WHY: Cell<Option<String>> = const { Cell::new(None) });
        sim::base::panics::silence();
        let mut case = ScenarioType::Baseline.create_scenario().of_system::<door::Servers>().random_case(NAME, &[], 0);
        case.actions.clear();
        door::world(|why| WHY.set(Some(text::printable(why)))).run(&case, None, false);
        WHY.take()
    }
}
