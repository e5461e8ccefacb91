//! The deaths of workers in a campaign. The input of each kind of death is saved once, as violations are; the others are
//! counted. An input of a corpus at which a worker died is shut out: no later worker runs it, so that it kills once.
//!
//! A crash with a known bug is no death: it counts as a run that ended at that cause.

use sim::observers::cut_off::{CutOff, CutOffKind};

use crate::base::files;
use crate::campaigns::campaign_log::Record;
use crate::campaigns::unchecked::Example;
use crate::execute::executor::Job;
use crate::execute::tally::Tally;
use crate::search::fuzzing::campaign::{Running, files_in};
use crate::search::fuzzing::last_input::{Left, hash};
use crate::search::fuzzing::{Death, SAVED_OF_A_RULE};
use crate::search::targets::Target;
use crate::stored::kmb::Failure;

impl Running<'_> {
    /// How many workers have died, also at known crashes.
    pub fn deaths(&self) -> u64 {
        self.summary.deaths.iter().map(|death| death.count).sum::<u64>() + self.known_crashes
    }

    /// If a worker of the target with this index died at a known crash: counts that, and saves the first run of each entry.
    /// Returns how many runs the next worker repeats, which take nothing from the campaign's number of runs.
    pub(super) fn crashed_at_known(&mut self, index: usize, status: &str, left: &Left) -> Option<u64> {
        let (entry, input) = (self.tolerance.known.of_death(status)?, left.input.as_deref()?);
        let target = &self.campaign.targets[index];
        self.known_crashes += 1;
        self.shut_out.extend(left.of_corpus.then(|| hash(input)));
        let is_first = !self.summary.shares[index].known.contains_key(&entry.to_string());
        let mut tally = Tally::default();
        tally.known.insert(entry.to_string(), 1);
        self.summary.shares[index].add(tally);
        if let Some(kmb) = is_first.then(|| self.rebuild(target, input)).flatten() {
            // The report names the file only if it is there.
            let _ = entry.save(&kmb, &self.campaign.output_directory);
        }
        let seeds: usize = self.seeds[index].folders().iter().map(|folder| files_in(folder)).sum();
        let corpus = (files_in(&self.campaign.corpus(target)) + seeds).saturating_sub(self.shut_out.len()) as u64;
        let repeated = corpus.min(left.runs.saturating_sub(1));
        self.repeated += repeated;
        Some(repeated)
    }

    /// Counts the death of a worker, and saves its input if none of the kind was saved. Returns the death if it is new.
    pub(super) fn died(&mut self, target: &Target, status: String, left: &Left) -> Option<Death> {
        let input = left.input.as_deref();
        self.shut_out.extend(input.filter(|_| left.of_corpus).map(hash));
        let kmb = input.and_then(|input| self.rebuild(target, input));
        let scenario = kmb.as_ref().map_or(String::new(), |kmb| kmb.case.scenario.clone());
        let deaths = &mut self.summary.deaths;
        let same = |death: &Death| death.target == target.name && death.status == status;
        let full = deaths.iter().filter(|death| same(death)).count() >= SAVED_OF_A_RULE;
        if let Some(known) = deaths.iter_mut().find(|death| same(death) && (full || death.scenario == scenario)) {
            known.count += 1;
            return None;
        }
        let directory = &self.campaign.output_directory;
        let file = kmb.as_ref().and_then(|kmb| kmb.write_new(directory).ok());
        let stem = format!("died-{}", kmb.as_ref().map_or("early".to_string(), crate::stored::kmb::Failure::name));
        let input = input.and_then(|input| files::write_new(directory, &stem, "input", input).ok());
        let target = target.name.clone();
        self.note(Record::Died {
            target: target.clone(),
            status: status.clone(),
            input: input.clone(),
            file: file.clone(),
        });
        let death = Death { target, status, scenario, count: 1, input, file };
        self.summary.deaths.push(death.clone());
        Some(death)
    }

    /// Counts the run in which a worker of the target with this index was when the campaign ended it, and saves its input.
    pub(super) fn unfinished(&mut self, index: usize, left: &Left, has_stalled: bool) {
        let input = left.input.as_deref();
        let Some(kmb) = input.and_then(|input| self.rebuild(&self.campaign.targets[index], input)) else { return };
        let cut_off = CutOff::new(if has_stalled { CutOffKind::Unconfirmed } else { CutOffKind::Unfinished }, "");
        let mut tally = Tally::default();
        if let Some(runs) = tally.unchecked.add_cut_off(&cut_off, Example::default()) {
            // The report names the file only if it is there.
            let _ = runs.save(&kmb, &self.campaign.output_directory);
        }
        self.summary.shares[index].add(tally);
    }

    /// The failure file of the input at which a worker died. This does not run the case, because that would kill the parent.
    fn rebuild(&self, target: &Target, input: &[u8]) -> Option<Failure> {
        let Job { case, origin, .. } = std::panic::catch_unwind(|| target.decoded(&self.campaign.bugs, input)).ok()?;
        Some(Failure::new(case, self.campaign.system.version, origin, None))
    }
}
