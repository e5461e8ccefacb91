//! Replays a failure file with all that it records: refuses a cluster that does not fit, and names what has changed.

use crate::base::error::Error;
use crate::base::{system_file, text};
use crate::execute::replay::{Replay, Replayed, Replayer};
use crate::stored::comparison::Comparison;
use crate::stored::kmb::Failure;
use crate::stored::kmb::provenance::Provenance;
use crate::systems::{Engine, SystemEntry};

/// A replay, with the differences between the file's cluster and today's.
pub struct Recheck {
    /// The replay.
    pub replay: Replay,
    /// `None` if the file records no cluster.
    pub differences: Option<Vec<String>>,
}

impl Recheck {
    /// Replays a file. A cluster on which the violation does not show, and could not, is an error.
    pub fn of(replayer: &Replayer<'_>, engine: &mut Engine) -> Result<Recheck, Error> {
        let kmb = replayer.kmb;
        let plain = replayer.plain(engine);
        let then = kmb.cluster.as_deref();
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
        let both = then.zip(today.as_ref());
        let mut replay = replayer.conclude(engine, plain);
        let seems_fixed = replay.verdict == Replayed::Compared(Comparison::NoViolation) && !kmb.is_marked_fixed;
        let is_open = seems_fixed || replay.verdict == Replayed::Undecided;
        if let Some((then, _)) = both.filter(|(then, today)| is_open && then.is_unrelated_to(today)) {
            replay.verdict = Replayed::Undecided;
            replay.cut_off = Some(text::printable(&format!("it was found on another cluster, {}", then.id.file)));
        }
        Ok(Recheck { replay, differences: both.map(|(then, today)| then.differences(today)) })
    }
}

/// Why today's cluster cannot show the failure, if it cannot.
fn misfit(system: &SystemEntry, kmb: &Failure, then: Option<&Provenance>, today: &Provenance) -> Option<String> {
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
        return Some(format!("its fault schedule cannot be carried out, since {why}"));
    }
    let needed = kmb.case.config.cluster.replicas.saturating_sub(layout.has_driver.into());
    let too_few = layout.nodes.filter(|nodes| *nodes < needed && then.is_none());
    let only_kills = layout.only_kills.filter(|_| then.is_none() && kmb.case.scenario == "power_loss");
    too_few.map(|nodes| format!("the number of nodes was {needed}, and is {nodes}")).or(only_kills.map(String::from))
}
