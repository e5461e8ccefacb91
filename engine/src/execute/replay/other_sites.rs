//! A short search for a bug whose fault waits for a site that no longer comes. A renamed file, function or log line renames the
//! site, and leaves the bug where it was.

use std::collections::BTreeMap;

use sim::Case;
use sim::base::random::{below, prf};
use sim::plan::at_site::AtSite;
use sim::plan::label::Label;

use crate::systems::Engine;

/// For each site that a run has missed, the sites that it has come to instead, with their numbers of visits. The one with the
/// most similar name is the first.
pub(super) struct OtherSites(BTreeMap<Label, Vec<(Label, u32)>>);

impl OtherSites {
    /// `missed` has the positions of the actions whose sites the engine's last run has missed.
    pub(super) fn of(engine: &Engine, case: &Case, missed: &[usize]) -> OtherSites {
        let mut visits = BTreeMap::<Label, u32>::new();
        for (site, count) in &engine.tally().visits {
            for name in [site.name].into_iter().chain(site.name_with_line) {
                *visits.entry(name).or_default() += count;
            }
        }
        let ranked = |AtSite { name, .. }| {
            let text = name.text().unwrap_or_default();
            let mut others: Vec<_> = visits.iter().map(|(other, count)| (*other, *count)).collect();
            others.sort_by_cached_key(|(other, _)| {
                let words = other.text().unwrap_or_default();
                // The words before the first name say which kind of step it is.
                (*other != name, words.split('`').next() != text.split('`').next(), strsim::levenshtein(&text, &words))
            });
            (name, others)
        };
        OtherSites(missed.iter().filter_map(|place| case.actions[*place].when.site()).map(ranked).collect())
    }

    /// The case with those faults at other visits, or at other sites. Later rounds stray further.
    pub(super) fn moved(&self, mut case: Case, missed: &[usize], round: u64) -> Case {
        for place in missed {
            let Some(own) = case.actions[*place].when.site() else { continue };
            let Some(others) = self.0.get(&own.name).filter(|others| !others.is_empty()) else { continue };
            let draw = |key, bound| below(prf(case.seed, own.count.into(), key, 0), bound);
            let reach = if round.is_multiple_of(2) { 1 } else { (round + 1).min(others.len() as u64) };
            let (name, visits) = others[draw(0, reach) as usize];
            let keeps_count = round == 0 && name != own.name && u32::from(own.count) <= visits;
            let count = if keeps_count { own.count } else { 1 + draw(1, visits.min(u8::MAX.into()).into()) as u8 };
            case.actions[*place].when = AtSite { name, count, ..own }.into();
        }
        case
    }
}

/// The position and the former site of each action that waits for another site in `moved`.
pub(super) fn renamed(own: &Case, moved: &Case) -> Vec<(usize, Label)> {
    let name = |case: &Case, place: usize| case.actions[place].when.site().map(|site| site.name);
    let places = (0..own.actions.len()).filter(|place| name(own, *place) != name(moved, *place));
    places.filter_map(|place| Some((place, name(own, place)?))).collect()
}
