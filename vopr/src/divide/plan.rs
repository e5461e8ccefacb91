//! Divides the scenarios, the targets or the failure files of a command among suites.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::time::Duration;

use scenarios::Scenario;

use crate::commands::named_files::kmb_files;
use crate::line::Line;
use crate::spellings;
use crate::suites::share::Share;
use crate::suites::{Suites, own_scenarios};
use engine::base::error::Error;
use engine::base::suite::Suite;
use engine::base::{system_file, terminal, text};
use engine::search::targets::{self, Target};
use engine::stored::kmb::Failure;
use engine::systems::{SystemEntry, default_system};

/// The names of scenarios or targets, by the place of their suite.
pub(super) type Work = BTreeMap<Option<usize>, BTreeSet<String>>;

pub(super) fn by_files(line: &Line, suites: &Suites) -> Work {
    let named = ["file", "files", "from", "failures"].iter().flat_map(|id| line.values(id)).map(PathBuf::from);
    let files = named.flat_map(|path| kmb_files(std::slice::from_ref(&path)).unwrap_or(vec![path]));
    let places: Vec<_> = files.map(|file| (suites.of_file(&file), file)).collect();
    // A failure file is untrusted, so the cluster that it names is not run.
    if let Some((_, file)) = places.iter().find(|(place, _)| place.is_none())
        && let Some(cluster) = Failure::read_stored(file).ok().and_then(|it| it.cluster)
    {
        let (file, cluster) = (text::path(file), text::printable(&cluster.id.file));
        terminal::tell(&format!("note: {file} was found with the cluster file {cluster}"));
    }
    places.into_iter().map(|(place, _)| (place, BTreeSet::new())).collect()
}

/// A suite with its system, unless that is a cluster: only the suite's own process can read its file.
struct Candidate<'a> {
    suite: &'a Suite,
    library: Option<&'static SystemEntry>,
    takes_part: bool,
}

impl Candidate<'_> {
    fn applies(&self, name: &str) -> bool {
        match self.library {
            Some(system) => Target::find(system, name, None).is_ok(),
            None => name == "baseline" || Scenario::neutral().any(|it| it.name == name),
        }
    }

    /// The suites with the highest claim to a scenario or a target run it.
    fn claim(&self, name: &String) -> u8 {
        match &self.suite.scenarios {
            _ if !self.takes_part => 0,
            _ if name == scenarios::swarm::NAME => 3,
            Some(names) if names.contains(name) => 3,
            _ if self.suite.files.contains_key(name) && Scenario::find(name).is_none() => 3,
            _ if self.suite.extra.contains(name) => 2,
            // Its report says why it does not apply.
            None if !self.applies(name) && name != "combined" && name != "all" => 1,
            None => 3,
            Some(_) => 0,
        }
    }

    /// What `all` means for it.
    fn all(&self, suites: &[Suite]) -> Result<Vec<String>, Error> {
        let mut names = self.suite.scenarios.clone().unwrap_or_else(|| vec!["all".into()]);
        if let (None, Some(system)) = (&self.suite.scenarios, self.library) {
            let is_listed = |name| suites.iter().flat_map(|it| it.scenarios.iter().flatten()).any(|it| it == name);
            let all = targets::scenarios_of(system, &names, None)?.into_iter().map(|it| it.name);
            let (others, own): (Vec<_>, Vec<_>) = all.partition(|name| is_listed(*name) && !self.applies(name));
            if !others.is_empty() {
                names = own.into_iter().map(String::from).collect();
            }
        }
        Ok([&names[..], &self.suite.extra].concat())
    }
}

/// With `prefers_first`, another suite gets only what the user has named and the first cannot run.
pub(super) fn by_names(line: &Line, suites: &[Suite], prefers_first: bool) -> Result<Work, Error> {
    let mut candidates = Vec::new();
    for suite in suites {
        let library = (!system_file::is_one(&suite.system)).then(|| SystemEntry::find(&suite.system)).transpose();
        let library = library.map_err(|error| Error::usage(format!("{}: {error}", suite.place)))?;
        candidates.push(Candidate { suite, library, takes_part: suite.is_searched || line.is(&["run"]) });
    }
    let (mut work, first) = (Work::new(), &candidates[0]);
    let typed = |id| line.values(id).iter().map(|name| name.to_string_lossy().into_owned()).collect::<Vec<_>>();
    let names = if line.is(&["fuzz"]) {
        let id = ["scenario", "target", "targets"].into_iter().find(|id| line.has(id));
        id.map_or_else(|| vec![scenarios::swarm::NAME.into()], typed)
    } else {
        let is_own = |name: &String| suites.iter().flat_map(own_scenarios).any(|own| own == name);
        let spelt = |name: String| if is_own(&name) { name } else { spellings::scenario(&name) };
        let mut names: Vec<_> = typed("scenarios").into_iter().map(spelt).collect();
        if names.is_empty() && !line.has("phase") || names.iter().any(|name| name == "all") {
            for (place, candidate) in candidates.iter().enumerate().filter(|(_, it)| it.takes_part && !prefers_first) {
                work.insert(Some(place), candidate.all(suites)?.into_iter().collect());
            }
            let of_first = own_scenarios(first.suite).cloned().chain(["all".into()]);
            work.extend(prefers_first.then(|| (Some(0), of_first.collect())));
            names.retain(|name| name != "all");
        }
        let (own, names): (Vec<_>, Vec<_>) = names.into_iter().partition(is_own);
        let built_in = targets::scenarios_of(default_system(), &names, line.get("phase"))?;
        built_in.iter().map(|it| it.name.into()).chain(own).collect()
    };
    let is_for_first = line.has("phase") && names.iter().any(|name| first.applies(name));
    for name in &names {
        let best = candidates.iter().map(|it| it.claim(name)).max().filter(|best| *best > 0);
        let best = best.filter(|_| !(prefers_first && (is_for_first || first.applies(name))));
        for (place, candidate) in candidates.iter().enumerate() {
            if best.map_or(place == 0, |best| candidate.claim(name) == best) {
                let is_everything = name == scenarios::swarm::NAME || name == "all";
                let own = own_scenarios(candidate.suite).filter(|_| is_everything);
                work.entry(Some(place)).or_default().extend(own.chain([name]).cloned());
            }
        }
    }
    Ok(work)
}

/// The work of the one suite that `--system` has chosen.
pub(super) fn of_chosen(line: &Line, suites: &[Suite], place: usize) -> Result<Work, Error> {
    let alone = [Suite { is_searched: true, ..suites[place].clone() }];
    Ok(by_names(line, &alone, false)?.into_values().map(|names| (Some(place), names)).collect())
}

/// A row that passes on one suite should not suggest that another has its mechanism.
fn lacks(suites: &[Suite], own: &Suite) -> Vec<(PathBuf, String)> {
    let key = |name: &String| own.files.get(name).cloned().unwrap_or_else(|| name.into());
    let mut all = Vec::new();
    for suite in suites {
        for (mechanism, names) in &suite.lacks {
            all.extend(names.iter().map(|name| (key(name), format!("the suite {} lacks {mechanism}", suite.name))));
        }
    }
    all
}

/// Gives each suite its work, and its part of the runs and of the time.
pub(super) fn shares(line: &Line, suites: &[Suite], work: Work) -> Result<Vec<Share>, Error> {
    let (count, mut shares) = (work.len() as u64, Vec::new());
    let scenarios = line.values("scenarios");
    let is_gate =
        line.is(&["run"]) && (scenarios.is_empty() && !line.has("phase") || scenarios.contains(&"all".as_ref()));
    let is_for_people = !line.has("json") && line.values("format").iter().all(|format| *format == "human");
    let unknown = Suite { name: "other".into(), system: system_file::SYSTEM.into(), ..Suite::default() };
    let suite = |place: Option<usize>| place.map_or(&unknown, |place| &suites[place]);
    // The runs of a campaign are a total. Each suite gets one, and its part of the rest.
    let too_few = || Error::usage(format!("--runs: {count} suites need {count} runs; or choose one with --system"));
    let budget = line.get::<u64>("runs").filter(|_| line.is(&["fuzz"]));
    let mut runs_left = budget.map(|runs| runs.checked_sub(count).ok_or_else(too_few)).transpose()?;
    let mut percent_left: u64 = work.keys().map(|place| suite(*place).percent).sum();
    for (place, names) in work {
        let suite = suite(place);
        let part = |runs: u64, whole: u64| (u128::from(runs) * u128::from(suite.percent)).div_ceil(whole.into()) as u64;
        let scaled = |id| line.get(id).filter(|_| count > 1).map(|runs| part(runs, 100));
        let mut runs = scaled("runs");
        if let Some(left) = &mut runs_left {
            let own = part(*left, percent_left);
            *left -= own;
            percent_left -= suite.percent;
            runs = Some(1 + own);
        }
        // In `--targets`, the name of a built-in scenario stands for that one.
        let takes_file = |name: &String| !line.has("targets") || Scenario::find(name).is_none();
        let file = |name: &String| suite.files.get(name).filter(|_| takes_file(name)).cloned();
        shares.push(Share {
            command: line.name.clone(),
            place,
            name: suite.name.clone(),
            system: suite.system.clone(),
            is_divided: count > 1,
            is_brief: count > 1 && is_gate && is_for_people && line.get("verbose") != Some(true),
            scenario_files: names.iter().filter_map(file).collect(),
            names: names.into_iter().filter(|name| file(name).is_none()).collect(),
            lacks: lacks(suites, suite),
            iterations: scaled("iterations"),
            runs,
            time: line.get::<Duration>("time").map(|time| time / count as u32),
            ..Share::default()
        });
    }
    Ok(shares)
}
