//! Carries a command out on the suites of a project. A process tests one system, so each suite gets a process.

mod overview;
mod plan;
mod processes;

use std::path::Path;

use crate::line::Line;
use crate::suites::share::{self, Share};
use crate::suites::{self, Suites, build, kimberlite};
use engine::base::error::Error;
use engine::base::project::BUILT_IN;
use engine::base::suite::Suite;
use engine::base::{system_file, terminal, text};

/// These options are about one system.
const OF_ONE_SYSTEM: [&str; 6] = ["files", "scenario_file", "bugs", "before_bug", "corpus", "share"];

/// Returns an exit code if other processes have carried the command out. `named` is the user's choice of a system.
/// `has_code`: this program can test the project.
pub(crate) fn run(line: &Line, own: &Suites, named: Option<&str>, has_code: bool) -> Result<Option<u8>, Error> {
    let is_child = share::own().is_some() || line.has("here") || line.has("stop_at_eof");
    if is_child || !has_code && named.is_none() {
        return Ok(None);
    }
    let first = &own.all[0];
    let is_search = line.is(&["run", "fuzz", "regress"]) && !line.has("failures");
    let is_of_one_system = OF_ONE_SYSTEM.iter().any(|id| line.has(id));
    let chosen = named.and_then(|system| own.of_system(system)).filter(|suite| !suite.files.is_empty());
    // Kimberlite's replica hands some scenarios on to other suites.
    let chosen = chosen.filter(|suite| *suite != first || first.system != kimberlite::SYSTEM);
    if let Some(suite) = chosen.filter(|_| is_search && !is_of_one_system) {
        let place = own.all.iter().position(|other| other == suite).expect("it is one of them");
        let share = plan::shares(line, &own.all, plan::of_chosen(line, &own.all, place)?)?.into_iter();
        let mut shares: Vec<_> = share.map(|share| (Some(announcement(suite, &share)), share)).collect();
        return processes::run(line, &own.all, &mut shares).map(Some);
    } else if system_file::named().is_some() {
        return Ok(None);
    }
    let covers_all = named.is_none() && own.has_tables;
    let is_kimberlite = named.unwrap_or(&first.system) == kimberlite::SYSTEM && cfg!(feature = "kimberlite");
    let is_checkout = has_code && own.has_tables && first.system == kimberlite::SYSTEM;
    let published = (is_search && is_kimberlite && !is_checkout).then(suites::published).transpose()?;
    let suites = published.as_ref().unwrap_or(own);
    let work = if is_search && is_of_one_system {
        if covers_all {
            terminal::tell(&format!("note: these options are for one system, so only the suite {} runs", first.name));
        }
        return Ok(None);
    } else if is_search && (covers_all || is_kimberlite) {
        plan::by_names(line, &suites.all, !covers_all)?
    } else if covers_all || named.is_none() && system_file::is_one(&first.system) {
        plan::by_files(line, suites)
    } else {
        return Ok(None);
    };
    let needs_share = is_search && (covers_all || !suites.all[0].files.is_empty());
    if !needs_share && work.keys().all(|place| *place == Some(0)) {
        return Ok(None);
    }
    let lists = line.values("known");
    let has_list =
        lists.iter().any(|it| !it.is_empty()) || lists.is_empty() && !own.known(&suites.all[0].system).is_empty();
    let names_a_file = line.has("known") && lists.iter().any(|it| *it != BUILT_IN);
    let mut shares = Vec::new();
    for mut share in plan::shares(line, &suites.all, work)? {
        let suite = share.place.map(|place| &suites.all[place]);
        // The list of the first suite would hide the bugs of another.
        if has_list && share.place != Some(0) && (share.is_divided || !covers_all && !names_a_file) {
            share.known = suite.and_then(|suite| suite.known.clone());
        }
        if let Some(suite) = suite.filter(|suite| published.is_some() && system_file::is_one(&suite.system)) {
            if Path::new(&suite.system).is_file() {
                build::run(suite, &suites.project.file)?;
            } else {
                share = Share { is_missing: true, system: kimberlite::SYSTEM.into(), known: None, ..share };
            }
        }
        shares.push((
            suite
                .filter(|_| is_search && (!share.is_brief || share.is_missing))
                .map(|suite| announcement(suite, &share)),
            share,
        ));
    }
    processes::run(line, &suites.all, &mut shares).map(Some)
}

fn announcement(suite: &Suite, share: &Share) -> String {
    let about = suite.about.clone().unwrap_or_else(|| format!("the suite {}", suite.name));
    if share.is_missing {
        return format!("{} was NOT run: it needs {about}; {}", share.names.join(", "), kimberlite::WITHOUT_SERVER);
    }
    let work = match (&share.names[..], &share.scenario_files[..]) {
        (names, _) if names.iter().any(|name| name == "all") => "all scenarios".into(),
        ([name], []) => name.clone(),
        ([], [file]) => text::path(file),
        (names, files) => format!("{} scenarios", names.len() + files.len()),
    };
    let is_scaled = share.iterations.is_some() && suite.percent < 100;
    let runs = if is_scaled { format!(", with {}% of the runs,", suite.percent) } else { String::new() };
    let lists: Vec<_> = share.known.iter().flatten().map(|list| format!(" --known {}", list.display())).collect();
    text::printable(&format!("running {work}{runs} on {about} (--system {}{})", suite.system, lists.concat()))
}
