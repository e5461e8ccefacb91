//! Replays a failure file with all that it records: refuses a cluster that does not fit, and names what has changed.

use crate::base::clock::Clock;
use crate::base::error::Error;
use crate::base::{system_file, text};
use crate::execute::replay::{Replay, Replayer};
use crate::stored::kmb::provenance::{self, Provenance};
use crate::stored::kmb::{KmbError, KmbFile};
use crate::systems::{Engine, SystemEntry};

const MARKED: &str = "marked_fixed";
const MINIMIZED: &str = "minimized";

/// The notes of a failure file that only a replay needs.
#[derive(Clone, Debug, Default)]
pub struct Recorded {
    /// `None` for a library, and in the files of earlier releases.
    pub(super) provenance: Option<Provenance>,
    /// Whether the plan is minimized, and each of its faults has come.
    pub(super) is_minimized: bool,
    /// Whether the user has said that the bug is fixed, although no replay can show that.
    pub is_marked_fixed: bool,
    /// Whether the case is just what a fuzzer's input means. The caller sets this.
    pub is_plain_input: bool,
}

impl Recorded {
    /// The notes for a file that this process has made.
    pub(crate) fn of_new(kmb: &KmbFile, is_minimized: bool) -> Recorded {
        Recorded { provenance: Provenance::of_new(kmb), is_minimized, ..Recorded::default() }
    }

    /// What the bytes of a failure file mean.
    pub fn decode(bytes: &[u8]) -> Result<(KmbFile, Recorded), KmbError> {
        let (kmb, notes) = KmbFile::decode_with_notes(bytes)?;
        let provenance =
            Provenance::in_notes(&notes).map_err(|_| KmbError::Malformed("the record of its cluster".into()))?;
        let [is_minimized, is_marked_fixed] = [MINIMIZED, MARKED].map(|name| notes.contains_key(name));
        Ok((kmb, Recorded { provenance, is_minimized, is_marked_fixed, is_plain_input: false }))
    }

    /// The bytes of a failure file with these notes.
    pub fn encode(&self, kmb: &KmbFile) -> Result<Vec<u8>, KmbError> {
        let mut notes = provenance::notes(self.provenance.as_ref());
        notes.extend(self.is_marked_fixed.then(|| (MARKED.to_string(), String::new())));
        notes.extend(self.is_minimized.then(|| (MINIMIZED.to_string(), String::new())));
        kmb.encode_with(notes)
    }

    /// The clock of the file's run.
    pub fn clock(&self) -> Clock {
        Clock(self.provenance.as_ref().map_or(1, |it| it.speed.into()))
    }

    /// The same for a file of a data directory.
    pub fn clock_in(file: &std::path::Path) -> Clock {
        let bytes = crate::stored::kmb::read_stored(file).unwrap_or_default();
        Recorded::decode(&bytes).map(|(_, recorded)| recorded.clock()).unwrap_or_default()
    }
}

/// A replay, with the differences between the file's cluster and today's.
pub struct Recheck {
    /// The replay.
    pub replay: Replay,
    /// `None` if the file records no cluster.
    pub differences: Option<Vec<String>>,
}

impl Recheck {
    /// Replays a file. A cluster on which the violation does not show, and could not, is an error.
    pub fn of<'a>(mut replayer: Replayer<'a>, recorded: &'a Recorded, engine: &mut Engine) -> Result<Recheck, Error> {
        replayer.recorded = Some(recorded);
        let kmb = replayer.kmb;
        let plain = replayer.plain(engine);
        let then = recorded.provenance.as_ref();
        let today = Provenance::today(engine.system(), kmb);
        if !kmb.is_reproduced_by(&plain.outcome)
            && let Some(why) = today.as_ref().and_then(|today| misfit(engine.system(), kmb, then, today))
        {
            return Err(Error::usage(format!(
                "{} does not fit this failure: {}; name the cluster file on which it was found",
                text::path(&system_file::named().unwrap_or_default()),
                text::printable(&why)
            )));
        }
        let differences = then.zip(today).map(|(then, today)| then.differences(&today));
        Ok(Recheck { replay: replayer.conclude(engine, plain), differences })
    }
}

/// Why today's cluster cannot show the failure, if it cannot.
fn misfit(system: &SystemEntry, kmb: &KmbFile, then: Option<&Provenance>, today: &Provenance) -> Option<String> {
    // A run that passed, and a case that was never run, can be tried on any cluster.
    let expected = kmb.expected.as_ref()?;
    let layout = system.description()?.layout();
    for (name, then) in then.iter().flat_map(|then| &then.conditions) {
        if let Some(now) = today.conditions.get(name).filter(|now| *now != then) {
            return Some(format!("{name} was \"{then}\", and is \"{now}\""));
        }
    }
    if !system.judged_by().any(|name| name == expected.invariant) {
        return Some(format!("the failure breaks `{}`, which is not checked for this cluster", expected.invariant));
    }
    // Earlier models of Linux did not fit a case to its cluster.
    if kmb.system_version != system.version {
        return None;
    }
    let place = today.ruled_out.iter().find(|place| then.is_none_or(|then| !then.ruled_out.contains(place)));
    if let Some(why) = place.and_then(|place| layout.lacks(kmb.case.actions[*place].what.fault())) {
        return Some(format!("its plan cannot be carried out, since {why}"));
    }
    let needed = kmb.case.config.cluster.replicas.saturating_sub(layout.has_driver.into());
    let too_few = layout.nodes.filter(|nodes| *nodes < needed && then.is_none());
    let only_kills = layout.only_kills.filter(|_| then.is_none() && kmb.case.scenario == "power_loss");
    too_few.map(|nodes| format!("the number of nodes was {needed}, and is {nodes}")).or(only_kills.map(String::from))
}
