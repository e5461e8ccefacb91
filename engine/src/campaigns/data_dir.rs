//! A data directory: the failure files in it, and the log of its campaigns. Whatever is in it is untrusted: a file that cannot be
//! read is listed with the reason, and never more than so many are.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Deref;
use std::path::Path;
use std::time::Duration;

use crate::base::error::Error;
use crate::base::verdict::Check;
use crate::base::{system_file, text};
use crate::campaigns::campaign_log::{Counted, Line, Progress, Record, Started};
use crate::campaigns::causes::shape;
use crate::campaigns::counts::{self, Counts};
use crate::campaigns::damaged_log::Damage;
use crate::campaigns::rows::Rows;
use crate::campaigns::totals::Totals;
use crate::campaigns::unchecked::CutOffRuns;
use crate::cases::cause;
use crate::cases::violation::Violation;
use crate::stored::by_system::{self, Owner};
use crate::stored::description;
use crate::stored::kmb::{Failure, Origin, ReadError};

/// Files after these are not looked at.
pub const FILES_MAX: usize = 10_000;
/// The seconds without a line after which a campaign no longer counts as running. It writes one every ten seconds.
const SILENT_AFTER: u64 = 45;
/// What the smaller case beside a finding ends with.
const MINIMIZED: &str = ".min.kmb";

/// A failure file.
#[derive(Clone, Debug)]
pub struct ListedFailure {
    /// Its name in the directory.
    pub file: String,
    /// What is in it, but for what only takes memory.
    pub kmb: Failure,
    /// Where the case came from, in words.
    pub origin: String,
    /// The smaller case beside it.
    pub minimized: Option<(String, Failure)>,
}

/// Of a longer text in a failure file only the beginning is kept.
const TEXT_MAX: usize = 2_000;
/// Of the progress of a campaign with a target no more than so many points are kept.
const POINTS_MAX: usize = 4_096;

impl ListedFailure {
    /// Keeps of a file what is shown of it: a directory may have thousands of files, and each of them may be large.
    fn new(file: String, mut kmb: Failure) -> Self {
        let origin = description::origin(&kmb);
        if let Origin::Fuzz { input, .. } = &mut kmb.origin {
            *input = Vec::new();
        }
        if let Some(Violation { expected, seen, .. }) = &mut kmb.expected {
            for text in [expected, seen] {
                *text = text.chars().take(TEXT_MAX).collect();
            }
        }
        kmb.case.actions.shrink_to_fit();
        kmb.cluster = kmb.cluster.map(|it| Box::new(it.summary()));
        ListedFailure { file, kmb, origin, minimized: None }
    }

    /// The smallest case there is.
    pub fn smallest(&self) -> &Failure {
        self.minimized.as_ref().map_or(&self.kmb, |(_, kmb)| kmb)
    }

    /// Whether this is the name of its case, or of the smaller one.
    pub fn is_called(&self, name: &str) -> bool {
        self.kmb.name() == name || self.minimized.as_ref().is_some_and(|(_, kmb)| kmb.name() == name)
    }

    /// The file with the smallest case.
    pub fn smallest_file(&self) -> &str {
        self.minimized.as_ref().map_or(&self.file, |(file, _)| file)
    }
}

/// Failures with one [cause](cause::Cause).
#[derive(Clone, Debug)]
pub struct OfCause {
    /// The invariant; "died" where vopr itself did.
    pub invariant: String,
    /// The cause; `None` where vopr itself died.
    pub identity: Option<cause::Cause>,
    /// The kinds of actions of the smallest failure.
    pub shape: String,
    /// The failures, as numbers of [`Data::failures`].
    pub failures: Vec<usize>,
}

impl OfCause {
    /// The rule and the step.
    pub fn words(&self) -> String {
        self.identity.as_ref().map_or(
            "no violation is stored: the process died in this run, or `corpus export` wrote the file".to_string(),
            cause::Cause::words,
        )
    }
}

/// The sums over some targets.
#[derive(Clone, Copy, Debug, Default)]
pub struct Sums {
    /// The runs.
    pub runs: u64,
    /// Those that broke an invariant.
    pub violated: u64,
    /// The time spent.
    pub elapsed: Duration,
}

impl Sums {
    /// Adds up how far each of them came.
    pub fn of<'a>(all: impl Iterator<Item = &'a Progress>) -> Sums {
        all.fold(Sums::default(), |sums, progress| Sums {
            runs: sums.runs.saturating_add(progress.runs),
            violated: sums.violated.saturating_add(progress.violated),
            elapsed: sums.elapsed.saturating_add(Duration::from_millis(progress.milliseconds)),
        })
    }
}

/// A campaign or a `vopr run`, as its log says.
#[derive(Clone, Debug, Default)]
pub struct Past {
    /// Its name; `None` in older logs.
    pub name: Option<String>,
    /// What it was about.
    pub started: Started,
    /// When it began, in seconds since 1970.
    pub at: u64,
    /// When it was last heard of.
    pub last: u64,
    /// Whether it said that it ended.
    pub ended: bool,
    /// How far it was with each target, over time.
    pub progress: BTreeMap<String, Vec<(u64, Progress)>>,
    /// How many findings it told of.
    pub found: usize,
    /// How many kinds of deaths of workers it told of.
    pub died: usize,
    /// Its verdict so far; older logs do not say.
    pub verdict: Option<Check>,
    /// The reason of each bug that it took as known, by its name.
    pub known_bugs: BTreeMap<String, String>,
    /// How the runs of each target ended.
    pub totals: BTreeMap<String, Totals>,
    /// Whether it is a `vopr run`.
    pub is_run: bool,
}

impl Past {
    /// What it is called where people read it.
    pub fn called(&self) -> String {
        self.name.as_deref().map_or("-".to_string(), crate::base::format::printable)
    }

    /// How many workers died. A log has a line for each kind of death, and newer ones count all of them.
    pub fn deaths(&self) -> u64 {
        self.latest().map(|progress| progress.deaths).sum::<u64>().max(self.died as u64)
    }

    /// When it last told of its progress.
    fn latest_at(&self) -> Option<u64> {
        self.progress.values().filter_map(|series| Some(series.last()?.0)).max()
    }

    /// How far it came with each target.
    pub fn latest(&self) -> impl Iterator<Item = &Progress> {
        self.progress.values().filter_map(|series| Some(&series.last()?.1))
    }
}

/// What is in a data directory.
#[derive(Clone, Debug, Default)]
pub struct Data {
    /// The failure files that can be read, by name.
    pub failures: Vec<ListedFailure>,
    /// Those that cannot, and why.
    pub unreadable: Vec<(String, String)>,
    /// Whether there are more files than were looked at.
    pub more: bool,
    /// The campaigns, the oldest first.
    pub campaigns: Vec<Past>,
    /// The same for `vopr run`.
    pub explorations: Vec<Past>,
    /// What is wrong with the log.
    pub damage: Option<String>,
    /// The system whose runs are counted, if only those of one are.
    pub system: Option<String>,
    /// The systems and cluster files whose runs are left out.
    pub other_systems: BTreeSet<String>,
}

/// [`Data`], and what the files and the log say about causes.
#[derive(Clone, Debug, Default)]
pub struct Directory {
    /// The failures and the campaigns.
    pub data: Data,
    /// What the runs of the campaigns have left unchecked.
    unchecked: LeftUnchecked,
    /// The cause of each failure file, by its name.
    causes: BTreeMap<String, cause::Cause>,
    /// The seconds between the rounds of each campaign whose log came through a shared store.
    rounds: BTreeMap<Option<String>, u64>,
}

/// The campaigns that are running.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Serialize)]
pub struct Active {
    /// Their number.
    pub campaigns: usize,
    /// Their workers.
    pub jobs: usize,
    /// The sum of their average speeds.
    pub runs_per_second: u64,
}

impl Deref for Directory {
    type Target = Data;

    fn deref(&self) -> &Data {
        &self.data
    }
}

impl Directory {
    /// Reads a directory.
    ///
    /// # Errors
    /// Where it cannot be read at all.
    pub fn read(directory: &Path) -> Result<Directory, Error> {
        Directory::read_with(directory, false)
    }

    /// The same, but counts the runs of one system: the tested one, or else the directory's own.
    ///
    /// # Errors
    /// Where it cannot be read at all.
    pub fn of_one_system(directory: &Path) -> Result<Directory, Error> {
        Directory::read_with(directory, true)
    }

    fn read_with(directory: &Path, is_one_system: bool) -> Result<Directory, Error> {
        let cannot = |error: std::io::Error| {
            let next = if error.kind() == std::io::ErrorKind::NotFound {
                format!("`{} fuzz` and `run` make one", text::program())
            } else {
                "check the path".to_string()
            };
            Error::io("read the directory", directory, &error, &next)
        };
        let entries = directory.read_dir().map_err(cannot)?;
        let mut names: Vec<String> = entries
            // No link, which may lead anywhere, and no pipe, which would never end.
            .filter_map(|entry| entry.ok().filter(|entry| entry.file_type().is_ok_and(|kind| kind.is_file())))
            .filter_map(|entry| entry.file_name().into_string().ok())
            .filter(|name| Path::new(name).extension().is_some_and(|extension| extension == "kmb"))
            .take(FILES_MAX + 1)
            .collect();
        names.sort();
        let mut data = Data { more: names.len() > FILES_MAX, ..Data::default() };
        names.truncate(FILES_MAX);
        let shows_all = !system_file::TESTED.get().is_some_and(|(_, hides_others)| *hides_others);
        names.retain(|name| shows_all || !by_system::is_foreign(&directory.join(name)));
        let (mut smaller, mut causes) = (BTreeMap::new(), BTreeMap::new());
        for name in names {
            let file = Failure::read_stored(&directory.join(&name));
            causes.extend(file.as_ref().ok().and_then(Failure::cause).map(|cause| (name.clone(), cause)));
            match (file, name.strip_suffix(MINIMIZED)) {
                (Ok(kmb), Some(stem)) => {
                    smaller.insert(format!("{stem}.kmb"), ListedFailure::new(name, kmb));
                }
                (Ok(kmb), None) => data.failures.push(ListedFailure::new(name, kmb)),
                (Err(error), _) => data.unreadable.push((name, reason(&error))),
            }
        }
        for failure in &mut data.failures {
            failure.minimized = smaller.remove(&failure.file).map(|smaller| (smaller.file, smaller.kmb));
        }
        // One whose original is gone stands for itself.
        data.failures.extend(smaller.into_values());
        data.failures.sort_by(|a, b| a.file.cmp(&b.file));
        let own = (is_one_system && system_file::tested().is_none()).then(|| Owner::own(directory)).flatten();
        let is_counted = |owner: &Owner| match &own {
            Some(own) => own.is_like(owner),
            None => shows_all && !is_one_system || owner.is_tested(directory),
        };
        let (mut damage, mut rounds, mut unchecked) = (Damage::default(), BTreeMap::new(), LeftUnchecked::default());
        let lines = damage.read(directory).map_err(cannot)?;
        let lines = lines.filter(of_systems(directory, is_counted, &mut data.other_systems));
        let all = campaigns(lines.inspect(|line| {
            rounds.extend(line.every.map(|every| (line.line.campaign.clone(), every)));
            unchecked.note(line);
        }));
        (data.explorations, data.campaigns) = all.into_iter().partition(|past| past.is_run);
        data.damage = damage.words();
        if is_one_system {
            let of_files = data.failures.first().map(|failure| failure.kmb.case.system.clone());
            data.system = system_file::tested().or(own.map(|own| own.system)).or(of_files);
        }
        Ok(Directory { data, unchecked, causes, rounds })
    }

    /// The runs that were cut off, with their target, for each campaign.
    pub fn cut_off(&self) -> impl Iterator<Item = (&str, &CutOffRuns)> {
        self.unchecked.cut_off.iter().flat_map(|((_, target), all)| all.iter().map(move |runs| (target.as_str(), runs)))
    }

    /// The invariants that have seen no data in any campaign whose log says so.
    pub fn without_data(&self) -> &[String] {
        self.unchecked.without_data.as_deref().unwrap_or_default()
    }

    /// Whether a campaign has not ended, and was heard of lately. `now` is in seconds since 1970.
    pub fn is_running(&self, past: &Past, now: u64) -> bool {
        // A round may come late, and so may the copy of the store.
        let delay = self.rounds.get(&past.name).map_or(0, |every| every.saturating_mul(2).saturating_add(SILENT_AFTER));
        !past.ended && now.saturating_sub(past.last) <= SILENT_AFTER.saturating_add(delay)
    }

    /// The campaigns that are running.
    pub fn active(&self, now: u64) -> Active {
        self.campaigns.iter().filter(|past| self.is_running(past, now)).fold(Active::default(), |active, past| {
            let Sums { runs, elapsed, .. } = Sums::of(past.latest());
            Active {
                campaigns: active.campaigns + 1,
                jobs: active.jobs.saturating_add(past.started.jobs),
                runs_per_second: active.runs_per_second.saturating_add(crate::base::terminal::rate(runs, elapsed)),
            }
        })
    }

    /// The invariant of a cause, and its rule and step, in the words of its system.
    pub fn worded(&self, cause: &OfCause) -> (String, String) {
        let system = cause.failures.first().map_or("", |number| &self.failures[*number].kmb.case.system);
        let wording = crate::systems::wording(system);
        (wording.name(&cause.invariant), wording.of(&cause.invariant, &cause.words()))
    }

    /// The failures by cause, those with the most files first.
    pub fn causes(&self) -> Vec<OfCause> {
        let mut groups: BTreeMap<_, Vec<usize>> = BTreeMap::new();
        for (number, failure) in self.failures.iter().enumerate() {
            groups.entry(self.causes.get(&failure.file).cloned()).or_default().push(number);
        }
        let cause = |(identity, failures): (Option<cause::Cause>, Vec<usize>)| {
            let plans = failures.iter().map(|number| &self.failures[*number].smallest().case.actions[..]);
            let shape = shape(plans.min_by_key(|actions| actions.len()).unwrap_or_default());
            let invariant = identity.as_ref().map_or("died", |cause| &cause.invariant).to_string();
            OfCause { invariant, identity, shape, failures }
        };
        let mut causes: Vec<OfCause> = groups.into_iter().map(cause).collect();
        causes.sort_by_key(|cause| (std::cmp::Reverse(cause.failures.len()), cause.failures[0]));
        causes
    }
}

impl Data {
    /// Each `vopr run` and each campaign.
    pub fn searches(&self) -> impl Iterator<Item = &Past> {
        self.explorations.iter().chain(&self.campaigns)
    }

    /// How far each of them came with each of its targets.
    pub fn latest(&self) -> impl Iterator<Item = &Progress> {
        self.searches().flat_map(Past::latest)
    }

    /// How all their runs ended.
    pub fn totals(&self) -> Totals {
        let mut all = Totals::default();
        self.searches().flat_map(|past| past.totals.values()).for_each(|totals| all.merge(totals));
        all
    }

    /// The failures of the system whose runs are counted.
    pub fn own_failures(&self) -> impl Iterator<Item = &ListedFailure> {
        self.failures.iter().filter(|it| self.system.as_ref().is_none_or(|system| *system == it.kmb.case.system))
    }

    /// Those of them that break this invariant.
    pub fn failures_of<'a>(&'a self, invariant: &'a str) -> impl Iterator<Item = &'a ListedFailure> {
        let broken = move |it: &&ListedFailure| it.kmb.expected.as_ref().is_some_and(|it| it.invariant == invariant);
        self.own_failures().filter(broken)
    }

    /// How often each invariant was checked by all campaigns.
    pub fn checks(&self) -> Counts {
        let mut sums = Counts::new();
        for progress in self.latest() {
            counts::add(&mut sums, &progress.checks);
        }
        sums
    }

    /// How many runs of all campaigns reached each property of the systems.
    pub fn properties(&self) -> Counts {
        let mut sums = Counts::new();
        for progress in self.latest() {
            counts::add(&mut sums, &progress.properties);
        }
        sums
    }
}

/// What the lines of progress say is unchecked. A line has the counts since its campaign began.
#[derive(Clone, Debug, Default)]
struct LeftUnchecked {
    /// How many campaigns have begun, and the number of the latest one with each name.
    begun: usize,
    numbers: BTreeMap<Option<String>, usize>,
    /// The latest counts, by the number of the campaign and the target.
    cut_off: BTreeMap<(usize, String), Vec<CutOffRuns>>,
    without_data: Option<Vec<String>>,
}

impl LeftUnchecked {
    fn note(&mut self, Counted { line, cut_off, without_data, .. }: &Counted) {
        match (&line.record, self.numbers.get(&line.campaign)) {
            (Record::Started(_), _) => {
                self.numbers.insert(line.campaign.clone(), self.begun);
                self.begun += 1;
            }
            (Record::Progress(progress), Some(number)) if !cut_off.is_empty() => {
                self.cut_off.insert((*number, progress.target.clone()), cut_off.clone());
            }
            _ => {}
        }
        if let Some(names) = without_data {
            self.without_data.get_or_insert_with(|| names.clone()).retain(|name| names.contains(name));
        }
    }
}

/// Tells of each line of a log, in their order, whether its system counts. Those that do not are added to `others`.
fn of_systems(
    directory: &Path,
    is_counted: impl Fn(&Owner) -> bool,
    others: &mut BTreeSet<String>,
) -> impl FnMut(&Counted) -> bool {
    let mut campaigns = BTreeMap::new();
    let first = std::cell::LazyCell::new(|| Owner::first(directory)?.cluster);
    move |Counted { line, cluster, .. }| {
        if let Record::Started(Started { system, .. }) = &line.record {
            let cluster = cluster.clone().or_else(|| (system == system_file::SYSTEM).then(|| first.clone())?);
            let owner = Owner::new(system.clone(), cluster);
            let counts = is_counted(&owner);
            others.extend((!counts).then(|| owner.cluster.unwrap_or(owner.system)));
            campaigns.insert(line.campaign.clone(), counts);
        }
        campaigns.get(&line.campaign) == Some(&true)
    }
}

/// What the line of an earlier release says about its runs.
fn earlier_totals(progress: &Progress, known: u64, cut_off: &[CutOffRuns]) -> Totals {
    let mut rows = Rows { failed: progress.violated, known, ..Rows::default() };
    let rest = progress.runs.saturating_sub(rows.runs());
    rows.cut_off = cut_off.iter().fold(0, |sum, it| it.runs.saturating_add(sum)).min(rest);
    rows.unsorted = rest - rows.cut_off;
    Totals { rows, ..Totals::default() }
}

fn reason(error: &ReadError) -> String {
    match error {
        ReadError::Io(error) => error.to_string(),
        ReadError::Content(error) => error.to_string(),
    }
}

fn campaigns(lines: impl IntoIterator<Item = Counted>) -> Vec<Past> {
    let mut all: Vec<Past> = Vec::new();
    for Counted { line, known, cut_off, known_bugs, totals, verdict, is_run, .. } in lines {
        let Line { at, campaign: name, record } = line;
        if let Record::Started(started) = record {
            all.push(Past { name, started, at, last: at, known_bugs, is_run, ..Past::default() });
            continue;
        }
        // Of two with one name the later; what has no beginning is of one that was cut off. Where lines have no names, as an
        // older vopr writes them, campaigns that ran side by side cannot be told apart.
        let Some(past) = all.iter_mut().rev().find(|past| past.name == name) else { continue };
        match record {
            Record::Progress(progress) => {
                // A shared log has its lines in the order of the targets.
                if past.latest_at().is_none_or(|latest| latest <= at) {
                    past.verdict = verdict;
                }
                let totals = totals.unwrap_or_else(|| earlier_totals(&progress, known.unwrap_or(0), &cut_off));
                past.totals.insert(progress.target.clone(), totals);
                let series = past.progress.entry(progress.target.clone()).or_default();
                // Of the earlier ones only the sums are asked for, and a log may have many lines.
                if let Some((_, earlier)) = series.last_mut() {
                    (earlier.checks, earlier.properties, earlier.reached.regions) = Default::default();
                }
                series.push((at, progress));
                if series.len() > POINTS_MAX {
                    let mut kept = false;
                    series.retain(|_| {
                        kept = !kept;
                        kept
                    });
                }
            }
            Record::Found { .. } => past.found += 1,
            Record::Died { .. } => past.died += 1,
            Record::Ended { .. } => past.ended = true,
            Record::Started(_) => {}
        }
        past.last = past.last.max(at);
    }
    all
}

/// A point in time for people: `2026-11-23 07:31:38`, in UTC.
pub fn date(at: u64) -> String {
    let at = i64::try_from(at).ok().and_then(|at| chrono::DateTime::from_timestamp(at, 0));
    at.map_or("?".to_string(), |at| at.format("%Y-%m-%d %H:%M:%S").to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn whatever_lies_there_is_listed_or_left_out() {
        let here = tempfile::tempdir().unwrap();
        let regression = Path::new(env!("CARGO_MANIFEST_DIR")).join("../corpus/regressions/view-led-twice.kmb");
        std::fs::copy(&regression, here.path().join("a.kmb")).unwrap();
        std::fs::copy(&regression, here.path().join("a.min.kmb")).unwrap();
        std::fs::copy(&regression, here.path().join("orphan.min.kmb")).unwrap();
        std::fs::write(here.path().join("bad.kmb"), "nonsense").unwrap();
        std::fs::create_dir(here.path().join("directory.kmb")).unwrap();
        std::fs::write(here.path().join(by_system::LOG), "{}\n{\"at\":1,\"kind\":\"ended\",\"interrupted\":true}\n")
            .unwrap();
        #[cfg(unix)]
        std::os::unix::fs::symlink("/dev/zero", here.path().join("link.kmb")).unwrap();
        let data = Directory::read(here.path()).unwrap();
        let files: Vec<_> = data.failures.iter().map(|failure| (&*failure.file, failure.smallest_file())).collect();
        assert_eq!(files, [("a.kmb", "a.min.kmb"), ("orphan.min.kmb", "orphan.min.kmb")]);
        assert_eq!(data.unreadable.iter().map(|(file, _)| &**file).collect::<Vec<_>>(), ["bad.kmb"]);
        assert_eq!(data.causes().len(), 1);
        assert!(data.campaigns.is_empty(), "an end without a beginning is none");
        assert!(Directory::read(&here.path().join("nowhere")).is_err());
    }

    #[test]
    fn campaigns_side_by_side_are_told_apart() {
        let line =
            |name: Option<&str>, at, record| Counted::of(Line { at, campaign: name.map(str::to_string), record });
        let started = |seed: &str| Record::Started(Started { seed: seed.to_string(), ..Started::default() });
        let progress =
            |runs| Record::Progress(Progress { target: "combined".to_string(), runs, ..Progress::default() });
        let ended = Record::Ended { interrupted: false };
        let all = campaigns(vec![
            line(Some("lost"), 0, progress(1)),
            line(None, 1, started("1")),
            line(Some("a"), 2, started("2")),
            line(Some("b"), 3, started("3")),
            line(Some("a"), 4, progress(40)),
            line(None, 5, progress(50)),
            line(Some("b"), 6, progress(60)),
            line(Some("a"), 7, ended.clone()),
            line(Some("b"), 8, progress(80)),
            // The name once more, which is a campaign of its own.
            line(Some("a"), 9, started("4")),
            line(Some("a"), 10, progress(100)),
        ]);
        let told: Vec<_> = all
            .iter()
            .map(|past| {
                (past.called(), past.started.seed.as_str(), past.last, past.ended, Sums::of(past.latest()).runs)
            })
            .collect();
        let called = |name: &str| name.to_string();
        assert_eq!(
            told,
            [
                (called("-"), "1", 5, false, 50),
                (called("a"), "2", 7, true, 40),
                (called("b"), "3", 8, false, 80),
                (called("a"), "4", 10, false, 100),
            ]
        );
    }

    #[test]
    fn dates_are_read_by_people() {
        assert_eq!(date(0), "1970-01-01 00:00:00");
        assert_eq!(date(1_795_420_190), "2026-11-23 07:49:50");
        assert_eq!(date(u64::MAX), "?");
    }
}
