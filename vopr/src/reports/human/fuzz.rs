//! The human format of `vopr fuzz`: the runs, the findings by cause, and the workers that died.

use std::fmt::Write;

use crate::reports::campaign::replay_input;
use crate::reports::finding::{self, labelled};
use crate::reports::functions;
use crate::reports::results::{Found, Results};
use crate::reports::typed;
use crate::reports::{known, notes, pairs};
use engine::base::table::Table;
use engine::base::terminal::{BAD, DOUBTFUL, GOOD, count, grouped, shown_rate, styled};
use engine::base::{format, system_file};
use engine::campaigns::causes::Group;
use engine::campaigns::counts::{self, Counts};
use engine::campaigns::finding::{Finding, Smaller};
use engine::campaigns::functions::ProgramReach;
use engine::campaigns::pairs::Ledger;
use engine::search::fuzzing::campaign::{Campaign, Known, Share, Summary};
use engine::search::targets::Target;
use engine::systems::Wording;
use sim::observers::coverage::{GOAL, MET};

/// All but the verdict.
pub(super) fn details(results: &Results, campaign: &Campaign, summary: &Summary, verbose: bool) -> String {
    let mut text = findings(summary, campaign.system.wording());
    text += &if verbose { progress(campaign, summary) } else { heading(campaign, summary) };
    let shares = campaign.targets.iter().zip(&summary.shares);
    let idle: Vec<_> = shares.filter(|(_, share)| share.turns == 0).map(|(target, _)| &*target.name).collect();
    if !idle.is_empty() && campaign.targets.len() > 1 {
        let _ = writeln!(text, "without a turn, for lack of time: {}", idle.join(", "));
    }
    if summary.interrupted {
        text.push_str("interrupted: the corpus and all findings are kept\n");
    }
    let (mut ignored, mut reached) = (Counts::new(), Counts::new());
    for share in &summary.shares {
        counts::add(&mut ignored, &share.ignored);
        counts::add(&mut reached, &share.properties);
    }
    for (target, share) in campaign.targets.iter().zip(&summary.shares) {
        if verbose || summary.findings.is_empty() {
            text.push_str(&pairs::line(&target.name, &Ledger::read(&campaign.output_directory, &target.name)));
        }
        text.push_str(&goal(target, share));
    }
    if campaign.system.is_described() {
        let programs = ProgramReach::read(&campaign.output_directory);
        text.extend(programs.iter().filter(|it| verbose || it.problem.is_some()).map(functions::line));
    }
    text.push_str(&notes::ignored(
        &ignored,
        summary.findings.iter().map(|finding| &finding.rule),
        campaign.system.wording(),
    ));
    text.push_str(&notes::properties_briefly(&reached, !results.known.is_empty(), verbose));
    text.push_str(&results.unchecked_text());
    text.push_str(&known::text(&results.known, campaign.system.wording(), verbose));
    for death in &summary.deaths {
        let _ = writeln!(text, "{} died {}", styled(DOUBTFUL, "a worker"), death.how());
        let of_input = |input| replay_input(input, &death.target, campaign.system, &campaign.bugs);
        for command in death.input.as_deref().map(of_input).into_iter().chain(death.file.as_deref().map(format::replay))
        {
            let _ = writeln!(text, "    {command}{}", typed::known_and_limits());
        }
    }
    text.extend(results.parts.iter().map(|part| part.remarks.as_str()));
    text.push_str(&results.evidence_text());
    text
}

/// The first line.
pub(super) fn verdict(results: &Results, summary: &Summary) -> String {
    let mut text = String::new();
    let _ = match (summary.groups().len() + summary.again.len(), !results.check.is_green()) {
        (0, false) => write!(text, "{}", passed(results, summary)),
        (0, true) if summary.deaths.is_empty() => {
            writeln!(text, "{}{}", styled(BAD, &results.verdict), results.cut_off_share())
        }
        (0, true) => writeln!(text, "{}", styled(BAD, "the system, or vopr, died")),
        (1, _) => writeln!(text, "{}: 1 kind of violation", styled(BAD, "VIOLATED")),
        (count, _) => writeln!(text, "{}: {count} kinds of violations", styled(BAD, "VIOLATED")),
    };
    text
}

/// The verdict on a campaign without a new bug, and the known bugs that it has found.
fn passed(results: &Results, summary: &Summary) -> String {
    let (system, version) = results.system;
    let tested = match system_file::named().filter(|_| system == system_file::SYSTEM) {
        Some(file) => format::path(&file),
        None => format!("{system} {version}"),
    };
    let found = match results.known.iter().filter(|it| it.runs > 0).count() {
        0 => "no bug".to_string(),
        met => format!("{} of known bugs, and no new bug,", count(met, "signature", "signatures")),
    };
    let word = styled(if results.unchecked.runs() > 0 { DOUBTFUL } else { GOOD }, "passed");
    let (runs, cut_off) = (runs(summary.runs()), results.cut_off_share());
    format!("{word}: found {found} in {runs} of {tested}{cut_off}\n{}", known::most_frequent(&results.known))
}

/// A line about the goal of the search, if it has one.
fn goal(target: &Target, share: &Share) -> String {
    match (&target.toward, &share.met) {
        (None, _) => String::new(),
        (Some(goal), Some(file)) => {
            format!("{} {goal}\n    {}\n", styled(GOOD, "met:"), format::about("show", file))
        }
        (Some(goal), None) => {
            let percent = share.states.furthest(GOAL) * 100 / MET;
            format!("{} {goal}; {percent} % of the way\n", styled(DOUBTFUL, "not met:"))
        }
    }
}

/// A paragraph for each cause.
fn findings(summary: &Summary, wording: Wording) -> String {
    let mut text: String = summary.groups().iter().map(|group| found(summary, group, wording) + "\n").collect();
    for again @ Known { file, .. } in &summary.again {
        let violation = Found::saved(file, None).map(|found| found.violation);
        text += &finding::text(&summary.cause_again(again), violation.as_ref(), wording, "by an earlier campaign, too");
        text.extend([&labelled("replay", format::replay(file)), "\n"]);
    }
    text
}

/// The findings of one cause.
fn found(summary: &Summary, group: &Group, wording: Wording) -> String {
    let mut text = String::new();
    for (place, finding) in group.iter().map(|number| &summary.findings[*number]).enumerate() {
        let (Finding { scenario, file, minimized, .. }, cause) = (finding, summary.cause(finding));
        let again = if finding.reproduced { "" } else { ", but not when run again: not deterministic" };
        let found = format!("in run {}, scenario `{scenario}`{again}", grouped(finding.runs));
        if place == 0 {
            let violation = Found::saved(file, minimized.as_ref()).map(|found| found.violation);
            text += &finding::text(&cause, violation.as_ref(), wording, &found);
        } else {
            text += &labelled("also", found);
        }
        text += &labelled("replay", format::replay(file));
        if let Some(Smaller { file, actions, actions_before }) = minimized {
            let replay = format::replay(file);
            text += &labelled("smaller", format!("{replay} (minimized from {actions_before} actions to {actions})"));
        }
        for other in summary.duplicates.iter().filter(|it| summary.cause(it) == cause && it.scenario == *scenario) {
            text += &labelled("also", format!("the same from another job: {}", format::path(&other.file)));
        }
    }
    text
}

/// What repeats the campaign.
fn heading(campaign: &Campaign, summary: &Summary) -> String {
    let targets = match &campaign.targets[..] {
        [target] => format!("target {}", target.name),
        all => count(all.len(), "target", "targets"),
    };
    let bugs =
        if campaign.bugs.is_empty() { String::new() } else { format!(", planted bugs: {}", campaign.bugs.join(", ")) };
    format!("{targets}, seed {}, {:.1} s{bugs}\n", campaign.seed, summary.elapsed.as_secs_f64())
}

/// How fast and how far the search got: a sentence for one target, a table for several.
fn progress(campaign: &Campaign, summary: &Summary) -> String {
    let (corpus, seed) = (format::path(&campaign.corpus), campaign.seed);
    if let ([target], [share]) = (&campaign.targets[..], &summary.shares[..]) {
        return format!(
            "{}: {} in {:.1} s ({}/s), {} states, corpus {} in {corpus}, seed {seed}\n",
            target.name,
            count(share.runs as usize, "run", "runs"),
            share.elapsed.as_secs_f64(),
            shown_rate(share.runs, share.elapsed),
            grouped(share.states.count() as u64),
            grouped(share.corpus as u64),
        );
    }
    let mut table = Table::new(["target", "turns", "time", "runs", "runs/s", "states", "new", "corpus", "found"])
        .spare(&["turns", "corpus", "runs/s", "new"]);
    for (target, share) in campaign.targets.iter().zip(&summary.shares) {
        let found = summary.findings.iter().filter(|finding| finding.target == target.name).count();
        table.add_row(vec![
            target.name.clone(),
            share.turns.to_string(),
            format!("{:.0} s", share.elapsed.as_secs_f64()),
            grouped(share.runs),
            shown_rate(share.runs, share.elapsed),
            grouped(share.states.count() as u64),
            grouped(share.last_turn.0 as u64),
            grouped(share.corpus as u64),
            found.to_string(),
        ]);
    }
    let mut text = format!("{table}\n");
    let (runs, time) = (grouped(summary.runs()), summary.elapsed.as_secs_f64());
    let _ =
        writeln!(text, "{runs} runs in {time:.1} s, corpora in {corpus}, seed {seed}; new: states in the last turn");
    let targets = || campaign.targets.iter().zip(&summary.shares);
    let saturated: Vec<_> = targets().filter(|(_, share)| share.saturated()).map(|(target, _)| &*target.name).collect();
    if !saturated.is_empty() {
        let _ = writeln!(text, "saturated, no new state in the last turn: {}", saturated.join(", "));
    }
    text
}

fn runs(count: u64) -> String {
    if count == 1 { "1 run".to_string() } else { format!("{} runs", grouped(count)) }
}
