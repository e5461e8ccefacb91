//! The schedule of a campaign: which target runs next, and for how long.
//!
//! A campaign with one target is a single turn. Several targets take turns: every other turn goes to the target that
//! has waited longest, and each turn in between goes to the target whose last turn found the most new states per unit
//! of time. Beside a project's own scenarios, a target gets a share for each of its scenarios.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use crate::base::error::Error;
use crate::base::{files, platform, terminal};
use crate::campaigns::campaign_log::{Log, Record, Started};
use crate::campaigns::functions;
use crate::campaigns::pairs::Ledger;
use crate::cases::crash;
use crate::search::fuzzing::campaign::{Campaign, Running, Share, Summary};
use crate::search::fuzzing::last_input::Hashes;
use crate::search::fuzzing::seed_corpus::SeedCorpus;
use crate::search::fuzzing::turn::Turn;
use crate::search::sharing::Sharing;
use crate::search::targets::Target;
use crate::search::tolerance::Tolerance;
use crate::stored::kmb::provenance::digest_of_cluster;

const OTHER: &str = "choose another with --output-dir";
/// The minimum length of a turn, unless the total time is too short for one such turn per target.
const TURN_MIN: Duration = Duration::from_secs(10);
/// The maximum length of a turn, which bounds how long the other targets wait.
const TURN_MAX: Duration = Duration::from_mins(5);
/// The length of a turn if the campaign has no time limit.
const TURN_ENDLESS: Duration = Duration::from_mins(1);
/// The number of turns per target, if there is enough time.
const TURNS_EACH: u32 = 4;

impl Campaign {
    /// Runs the campaign until its time is over, its inputs are used up, or `stop` is set.
    pub fn run_under(&self, tolerance: &Tolerance, stop: &AtomicBool) -> Result<Summary, Error> {
        self.run_sharing(tolerance, None, stop)
    }

    /// The same, together with the campaigns that share a store.
    pub fn run_sharing(
        &self,
        tolerance: &Tolerance,
        sharing: Option<&Sharing>,
        stop: &AtomicBool,
    ) -> Result<Summary, Error> {
        let directory = &self.output_directory;
        let temporary = std::env::temp_dir();
        files::clear_leftovers(&temporary);
        let scratch = files::temporary().tempdir_in(&temporary);
        let scratch =
            scratch.map_err(|error| Error::io("write to", &temporary, &error, "set TMPDIR to another folder"))?;
        let seeds =
            self.targets.iter().map(|target| SeedCorpus::find(&target.name, &self.corpus(target), scratch.path()));
        let seeds = seeds.collect::<Result<Vec<_>, _>>()?;
        let mut opened = Log::open(directory, &self.name)
            .map_err(|error| Error::io("write the log in", directory, &error, OTHER))?;
        if let Some(sharing) = sharing {
            opened.copy_to(sharing.lines());
        }
        self.begin_ledgers()?;
        let mut running = Running {
            campaign: self,
            known: self.known(),
            seeds,
            summary: Summary::default(),
            tolerance,
            sharing,
            log: Some(opened),
            scratch,
            shut_out: Hashes::new(),
            known_crashes: 0,
            repeated: 0,
        };
        running.summary.shares = self.targets.iter().map(|_| Share::default()).collect();
        let beginning = Started {
            version: crate::base::version::VERSION.to_string(),
            system: self.system.name.to_string(),
            system_version: self.system.version.to_string(),
            bugs: self.bugs.clone(),
            targets: self.targets.iter().map(|target| target.name.clone()).collect(),
            jobs: self.jobs,
            seed: self.seed.to_string(),
        };
        running.write(|log| log.write_started(beginning, &tolerance.known));
        if let Some(note) = platform::lacks(std::env::consts::OS) {
            terminal::tell(&note);
        }
        let started = Instant::now();
        let result = running.take_turns(started, stop);
        running.summary.failed = running.summary.failed.take().or(result.err());
        running.summary.elapsed = started.elapsed();
        running.note(Record::Ended { interrupted: running.summary.interrupted });
        Ok(running.summary)
    }

    /// Prepares the files in which the workers count their tries of sites and faults, and the functions that they reach.
    fn begin_ledgers(&self) -> Result<(), Error> {
        for target in &self.targets {
            if !self.system.is_described() {
                if let Some(file) = Ledger::remove(&self.output_directory, &target.name) {
                    let file = crate::base::text::path(&file);
                    terminal::tell(&format!("deleted {file}, which counted the faults tried on an earlier build"));
                }
                continue;
            }
            let Some(programs) = digest_of_cluster(self.system, &target.case(&[], &[])) else { continue };
            let failed = |error| Error::io("write the reached functions in", &self.output_directory, &error, OTHER);
            files::unless_full(functions::begin(&self.output_directory, &programs)).map_err(failed)?;
            let had_others = files::unless_full(Ledger::begin(&self.output_directory, &target.name, &programs));
            if had_others
                .map_err(|error| Error::io("write the tried faults in", &self.output_directory, &error, OTHER))?
            {
                terminal::tell("the cluster has changed, so each fault is tried at each injection point again");
            }
        }
        Ok(())
    }
}

impl Running<'_> {
    fn take_turns(&mut self, started: Instant, stop: &AtomicBool) -> Result<(), Error> {
        let campaign = self.campaign;
        let has_own = campaign.targets.iter().any(|target| target.scenario_of_file().is_some());
        let weight = |target: &Target| if has_own { target.choice.scenarios().len() as u32 } else { 1 };
        let weights: Vec<_> = campaign.targets.iter().map(weight).collect();
        for number in 0.. {
            let left = campaign.time.map(|time| time.saturating_sub(started.elapsed()));
            let runs_left =
                campaign.runs.map(|runs| runs.saturating_add(self.repeated).saturating_sub(self.summary.runs()));
            if number > 0 && (left == Some(Duration::ZERO) || runs_left == Some(0) || self.is_over(stop)) {
                break;
            }
            let index = next(&self.summary.shares, &weights, number);
            let (time, runs) = match (campaign.targets.len(), campaign.runs) {
                (1, _) => (left, runs_left),
                // Each target gets its share of the inputs, in one turn.
                (count, Some(runs)) => {
                    if number == count {
                        break;
                    }
                    let runs = parts(runs, &weights)[index];
                    if runs == 0 {
                        continue;
                    }
                    (left, Some(runs))
                }
                (_, None) => (Some(turn_time(campaign.time, left, &weights, index)), None),
            };
            let before = (self.summary.shares[index].states.count(), self.summary.shares[index].elapsed);
            if let Some(sharing) = self.sharing {
                sharing.begin_turn(index, self.summary.shares[index].turns == 0);
            }
            Turn { number, index, time, runs }.run(self, stop)?;
            let share = &mut self.summary.shares[index];
            share.turns += 1;
            share.ended = number + 1;
            share.last_turn = (share.states.count() - before.0, share.elapsed.saturating_sub(before.1));
            if campaign.targets.len() == 1 {
                break;
            }
        }
        Ok(())
    }

    fn is_over(&self, stop: &AtomicBool) -> bool {
        let found = self.summary.findings.iter().map(|finding| self.summary.cause(finding));
        let crashes = self.summary.deaths.iter().filter_map(|death| crash::cause_in(&death.status));
        let mut broken =
            found.chain(crashes).chain(self.summary.again.iter().map(|known| self.summary.cause_again(known)));
        stop.load(Ordering::Relaxed)
            || self.summary.failed.is_some()
            || if self.campaign.stop_on_first {
                broken.next().is_some()
                    || !self.summary.deaths.is_empty()
                    || self.summary.shares.iter().any(|share| share.unchecked.fails())
            } else {
                broken.any(|cause| self.campaign.stops_on(&cause))
            }
    }
}

/// The index of the target that takes turn `number`.
fn next(shares: &[Share], weights: &[u32], number: usize) -> usize {
    let yield_of = |share: &Share| {
        let (states, time) = share.last_turn;
        states as u64 * 1_000_000 / (time.as_millis() as u64).max(1)
    };
    let indices = 0..shares.len();
    let longest =
        indices.clone().min_by_key(|index| (shares[*index].ended, weights[*index], *index)).unwrap_or_default();
    if shares[longest].turns == 0 || number.is_multiple_of(2) {
        return longest;
    }
    // On a tie, the first one wins.
    indices.rev().max_by_key(|index| yield_of(&shares[*index])).unwrap_or(longest)
}

/// Divides the runs. Each target gets one if there are enough, and the first ones get what does not divide.
fn parts(runs: u64, weights: &[u32]) -> Vec<u64> {
    let (count, sum) = (weights.len() as u64, weights.iter().copied().map(u128::from).sum::<u128>());
    let part = |weight: &u32| (u128::from(runs.saturating_sub(count)) * u128::from(*weight) / sum) as u64;
    let parts: Vec<_> = weights.iter().map(|weight| part(weight) + u64::from(runs >= count)).collect();
    let left = runs - parts.iter().sum::<u64>();
    (0..).zip(parts).map(|(index, part)| part + u64::from(index < left)).collect()
}

/// The length of a turn of the target with this index.
fn turn_time(time: Option<Duration>, left: Option<Duration>, weights: &[u32], index: usize) -> Duration {
    let targets = weights.len() as u32;
    let weighed = |turn: Duration| turn * targets * weights[index] / weights.iter().sum::<u32>();
    let (Some(time), Some(left)) = (time, left) else { return weighed(TURN_ENDLESS) };
    let turn = weighed((time / (targets * TURNS_EACH)).clamp(TURN_MIN, TURN_MAX).min(time / targets));
    // If the remaining time is too short for another turn, this turn takes all of it.
    if left < turn + turn / 2 { left } else { turn }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn turns_alternate_between_the_longest_wait_and_the_most_new_states() {
        let mut shares: Vec<Share> = (0..3).map(|_| Share::default()).collect();
        let finds = [5, 100, 0];
        let mut order = Vec::new();
        for number in 0..9 {
            let index = next(&shares, &[1; 3], number);
            order.push(index);
            let share = &mut shares[index];
            (share.turns, share.ended) = (share.turns + 1, number + 1);
            share.last_turn = (finds[index], Duration::from_secs(10));
        }
        assert_eq!(order, [0, 1, 2, 1, 0, 1, 2, 1, 0]);
    }

    #[test]
    fn a_scenario_gets_the_share_of_one_in_a_group() {
        assert_eq!(
            (parts(60, &[29, 1]), parts(8, &[1; 3]), parts(1, &[9, 1])),
            (vec![58, 2], vec![3, 3, 2], vec![1, 0])
        );
        let minute = Some(Duration::from_mins(1));
        assert_eq!([0, 1].map(|index| turn_time(minute, minute, &[19, 1], index).as_secs()), [19, 1]);
    }

    #[test]
    fn turns_fit_the_time() {
        let seconds = Duration::from_secs;
        assert_eq!(turn_time(Some(seconds(3_600)), Some(seconds(3_600)), &[1; 15], 0), seconds(60));
        assert_eq!(turn_time(Some(seconds(30)), Some(seconds(30)), &[1; 15], 0), seconds(2), "one each, at least");
        assert_eq!(turn_time(Some(seconds(3_600)), Some(seconds(80)), &[1; 15], 0), seconds(80), "no short last turn");
        assert_eq!(turn_time(None, None, &[1; 15], 0), TURN_ENDLESS);
    }
}
