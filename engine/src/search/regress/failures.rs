//! Compares the builds on failures that a search has already found: does the earlier build have their causes, too?

use std::collections::BTreeMap;

use super::outcome::Compared;
use super::survey::{Flip, Survey};
use super::{Basis, Counts, Difference, Kind, Rates, Regress, Side};
use crate::base::error::Error;
use crate::process::needed::without_needless_faults;
use crate::process::replay_worker::Ended;
use crate::stored::kmb::Failure;

/// Replays the files in both builds, and tells `found` one difference for each unlisted cause that this build shows.
pub fn compare_failures(
    regress: &Regress<'_>,
    files: &[Failure],
    found: &mut dyn FnMut(Difference, Basis) -> Result<(), Error>,
) -> Result<Compared, Error> {
    let mut builds = regress.start_builds()?;
    let mut counts = Counts::default();
    let mut causes: BTreeMap<Ended, Vec<Flip>> = BTreeMap::new();
    for file in files {
        let case = without_needless_faults(file, regress.limits)?;
        let results = builds.run(&case)?;
        counts.add(&results);
        let is_listed = match (&results[1].ended, file.needs()) {
            (Ended::Violated(it), Some(needs)) => regress.known.covers(&it.needing(needs)),
            // The search has saved it as new, since it persists with the remedy.
            (Ended::Violated(it), None)
                if regress.known.find(it).is_some_and(|it| regress.known.remedy(it).is_some()) =>
            {
                false
            }
            (ended, _) => regress.is_listed(ended),
        };
        if results[1].failed() && !is_listed {
            let flip = Flip { case, origin: file.origin.clone(), first: results.clone(), results };
            causes.entry(flip.results[1].ended.clone()).or_default().push(flip);
        }
    }
    for (ended, flips) in causes {
        let (difference, basis) = if let Some(same) = flips.iter().find(|flip| flip.results[0].ended == ended) {
            let case = builds.case(Side::Now, &same.case);
            let kmb = same.results[1].kmb(case, regress.system.version, same.origin.clone());
            let rates = Rates::default();
            (Difference { kind: Kind::NewlyVisible, ended, cases: flips.len(), kmb, rates }, Basis::SameBefore)
        } else {
            regress.examine(&mut builds, &Survey::default(), Side::Now, &flips.iter().collect::<Vec<_>>())?
        };
        found(difference, basis)?;
    }
    Ok(Compared { counts, decided: counts.cases, ..Compared::default() })
}
