//! The campaign that the overview page starts and stops: `vopr fuzz` in a process of its own, one at a time. It ends with the
//! dashboard, as at Ctrl-C.

use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};

use crate::child_campaign::Campaign;
use crate::dashboard::sources::subject;
use engine::base::error::Error;
use engine::base::project;
use engine::campaigns::data_dir::Data;
use engine::search::targets::Target;

/// The longest campaign in minutes.
pub const MINUTES_MAX: u32 = 24 * 60;

/// The campaign of this dashboard.
pub struct Campaigns {
    directory: PathBuf,
    running: Mutex<Option<(String, Campaign)>>,
}

impl Campaigns {
    /// None is running yet.
    pub fn new(directory: PathBuf) -> Self {
        Campaigns { directory, running: Mutex::default() }
    }

    /// The target of the running campaign.
    pub fn running(&self) -> Option<String> {
        let mut running = self.running.lock().unwrap_or_else(PoisonError::into_inner);
        running.take_if(|(_, child)| child.ended().is_some());
        running.as_ref().map(|(target, _)| target.clone())
    }

    /// Starts a campaign on the system of the directory, as a form asks for it: `target=combined&minutes=10`.
    ///
    /// # Errors
    /// One line, if the form asks for something else, or a campaign is running.
    pub fn start(&self, form: &str, data: &Data) -> Result<(), Error> {
        let value = |name: &str| form.split('&').find_map(|part| part.strip_prefix(name)?.strip_prefix('='));
        let system =
            subject::system(data).ok_or_else(|| Error::usage("name the system of this directory with --system"))?;
        let target = Target::find(system, value("target").unwrap_or_default(), None)?.name;
        let minutes = value("minutes").and_then(|minutes| minutes.parse().ok());
        let minutes: u32 = minutes
            .filter(|minutes| (1..=MINUTES_MAX).contains(minutes))
            .ok_or_else(|| Error::usage(format!("a campaign takes from 1 to {MINUTES_MAX} minutes")))?;
        if let Some(target) = self.running() {
            return Err(Error::usage(format!("a campaign of {target} is running; stop it first")));
        }
        let mut arguments =
            ["fuzz", &target, "--stop-at-eof", "--time", &format!("{minutes}m")].map(String::from).to_vec();
        // The campaign finds the project's system by itself, and checks that this program has its code.
        let of_project = project::Project::find()?.and_then(|project| project.system);
        let other =
            project::named_system().or(data.system.as_deref()).filter(|name| Some(*name) != of_project.as_deref());
        arguments.extend(other.map(|name| format!("--system={name}")));
        arguments.extend(subject::has_built_in_list(data).then(|| format!("--known={}", project::BUILT_IN)));
        let child = Campaign::start(&arguments, &self.directory)
            .map_err(|error| Error::Io(format!("cannot start a campaign: {error}; try again")))?;
        *self.running.lock().unwrap_or_else(PoisonError::into_inner) = Some((target, child));
        Ok(())
    }

    /// Asks the campaign to end, which takes a moment.
    pub fn stop(&self) {
        if let Some((_, child)) = &mut *self.running.lock().unwrap_or_else(PoisonError::into_inner) {
            child.stop();
        }
    }
}
