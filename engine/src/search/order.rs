//! What a command tells its worker processes. Both sides are the same program, so the encoding may change at any time.

use std::path::Path;

use scenarios::Scenario;
use scenarios::described::Description;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::base::error::Error;
use crate::search::targets::{self, Target};
use crate::stored::known::Known;
use crate::systems::SystemEntry;

/// What a worker tests. It has the content of the user's files, which may change meanwhile or be pipes.
#[derive(Serialize, Deserialize)]
pub(crate) struct Order {
    pub system: String,
    pub bugs: Vec<String>,
    pub ignored: Vec<String>,
    pub known: Known,
    /// The name of the scenario or the fuzz target.
    pub name: String,
    /// The text of its scenario file, if it is not built in.
    pub text: Option<String>,
    /// What the command has measured of a described system. For a test, that takes as long as a whole run.
    pub measured: Option<Vec<u8>>,
}

impl Order {
    pub(crate) fn of_target(target: &Target, bugs: &[String], known: &Known) -> Self {
        Order {
            system: target.system.name.to_string(),
            bugs: bugs.to_vec(),
            ignored: target.ignored.clone(),
            known: known.clone(),
            name: target.name.clone(),
            text: target.scenario_of_file().and_then(|scenario| Some(scenario.file.as_ref()?.text.clone())),
            measured: target.system.description().map(Description::measured),
        }
    }

    pub(crate) fn system(&self) -> Result<&'static SystemEntry, Error> {
        let system = SystemEntry::find(&self.system)?;
        if let Some((description, measured)) = system.description().zip(self.measured.as_ref()) {
            description.adopt(measured);
        }
        Ok(system)
    }

    /// The scenario, before it is fitted to the system.
    pub(crate) fn scenario(&self) -> Result<Scenario, Error> {
        match &self.text {
            Some(text) => targets::scenario_of(text, Path::new(&self.name)),
            None => targets::scenario(&self.name),
        }
    }

    pub(crate) fn target(&self) -> Result<Target, Error> {
        let system = self.system()?;
        let target = match self.text {
            Some(_) => Target::of_scenario(system, self.scenario()?)?,
            None => Target::find(system, &self.name, None)?,
        };
        Ok(Target { ignored: self.ignored.clone(), ..target })
    }
}

pub(crate) fn encode(value: &impl Serialize) -> Result<Vec<u8>, Error> {
    bincode::serde::encode_to_vec(value, bincode::config::standard())
        .map_err(|error| Error::Internal(format!("no message for a process: {error}")))
}

/// The value at the start of these bytes, and the bytes after it.
pub(crate) fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<(T, &[u8]), Error> {
    let (value, length) = bincode::serde::decode_from_slice(bytes, bincode::config::standard())
        .map_err(|error| Error::Internal(format!("a process sent no message: {error}")))?;
    Ok((value, &bytes[length..]))
}
