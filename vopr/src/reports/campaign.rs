//! Makes [`Results`] of a campaign of `vopr fuzz`.

use std::collections::BTreeSet;
use std::fmt::Write;
use std::path::Path;

use crate::reports::results::{Ending, Found, Own, Part, Results};
use crate::reports::unchecked::UncheckedReport;
use crate::reports::{known, notes, typed};
use engine::base::format;
use engine::base::verdict::{Check, Doubt};
use engine::campaigns::finding::Smaller;
use engine::search::fuzzing::campaign::{Campaign, Share, Summary};
use engine::search::targets::Target;
use engine::stored::kmb::Failure;
use engine::stored::known::Known;
use engine::systems::{SystemEntry, system_option};

/// The verdict on a campaign that has passed.
pub(super) const NOTHING_FOUND: &str = "nothing found";

impl<'a> Results<'a> {
    /// The results of a campaign.
    pub fn of_campaign(campaign: &'a Campaign, causes: &Known, summary: &'a Summary) -> Results<'a> {
        let part = |(target, share): (&Target, &Share)| part(campaign, summary, target, share);
        let parts: Vec<Part> = campaign.targets.iter().zip(&summary.shares).map(part).collect();
        let shares =
            campaign.targets.iter().zip(&summary.shares).map(|(target, share)| (&*target.name, &share.unchecked));
        let unchecked = UncheckedReport::new(campaign.system, shares, Some(&campaign.output_directory), |_, _| None);
        let check = unchecked.checked.with_keys(summary.into());
        let whole = if !summary.findings.is_empty() || !summary.again.is_empty() {
            "VIOLATED".to_string()
        } else if summary.deaths.is_empty() {
            without_findings(check, unchecked.runs(), summary.runs())
        } else {
            "vopr itself failed".to_string()
        };
        Results {
            command: "fuzz",
            kimberlite: None,
            system: (campaign.system.name, campaign.system.version),
            bugs: campaign.bugs.clone(),
            seed: campaign.seed.to_string(),
            verdict: whole,
            unchecked,
            check,
            interrupted: summary.interrupted,
            parts,
            own: Own::Fuzz { campaign, summary },
            known: known::reports(causes, &summary.known(), Some(&campaign.output_directory)),
        }
    }
}

/// The smaller case that an earlier campaign left beside a finding.
fn beside(file: &Path) -> Option<Smaller> {
    let smaller = file.with_extension("min.kmb");
    let actions = |file: &Path| Failure::read(file).ok().map(|kmb| kmb.case.actions.len());
    Some(Smaller { actions: actions(&smaller)?, actions_before: actions(file)?, file: smaller })
}

fn part(campaign: &Campaign, summary: &Summary, target: &Target, share: &Share) -> Part {
    let mut why = String::new();
    let (mut findings, mut broken) = (Vec::new(), false);
    for finding in summary.findings.iter().filter(|finding| finding.target == target.name) {
        broken = true;
        let (replay, words) = (format::replay(&finding.file), finding.rule.words(summary.step(&finding.file)));
        let (wording, invariant) = (target.system.wording(), &finding.rule.invariant);
        let (invariant, words) = (wording.name(invariant), wording.of(invariant, &words));
        let _ = writeln!(why, "{invariant}: {words} in {}\n    {replay}", finding.scenario);
        if let Some(smaller) = &finding.minimized {
            let replay = format::replay(&smaller.file);
            let (now, before) = (smaller.actions, smaller.actions_before);
            let _ = writeln!(why, "    {replay} (minimized from {before} actions to {now})");
        }
        findings.extend(Found::saved(&finding.file, finding.minimized.as_ref()));
    }
    for known in summary.again.iter().filter(|known| known.target == target.name) {
        broken = true;
        let replay = format::replay(&known.file);
        let _ = writeln!(why, "{}, as found before\n    {replay}", summary.cause_again(known));
        findings.extend(Found::saved(&known.file, beside(&known.file).as_ref()));
    }
    let mut deaths = Vec::new();
    for death in summary.deaths.iter().filter(|death| death.target == target.name) {
        let replay = match (&death.file, &death.input) {
            (Some(file), _) => Some(format::replay(file)),
            (None, Some(input)) => Some(replay_input(input, &death.target, campaign.system, &campaign.bugs)),
            (None, None) => None,
        };
        let replay = replay.map(|command| command + &typed::known_and_limits());
        let _ = writeln!(why, "a worker died {}", death.how());
        if let Some(replay) = &replay {
            let _ = writeln!(why, "    {replay}");
        }
        deaths.push((death.how(), replay));
    }
    let check = Check::from(share);
    let ending = match check {
        _ if broken => Ending::Failed,
        _ if !deaths.is_empty() || is_cut_off(summary, share) => Ending::Died,
        Check::Held(_) | Check::Excused => Ending::Passed,
        _ if check == summary.into() || check == Check::Undecided(Doubt::Vacuous) => Ending::Failed,
        _ => Ending::Skipped,
    };
    let file = campaign.scenario_file.as_deref().map_or_default(format::path);
    let mut remarks = if broken {
        String::new()
    } else {
        notes::idle_actions(&file, &share.tally.fates.never()) + &vacuous(target, share)
    };
    for (cause, violation) in engine::search::fuzzing::campaign::unsaved(summary, share) {
        let (cause, violation) = (target.system.wording().cause(cause), target.system.wording().violation(violation));
        let [cause, expected, seen] =
            [&cause.to_string(), &violation.expected, &violation.seen].map(|it| format::printable(it));
        let _ = writeln!(
            remarks,
            "{cause}\n    expected: {expected}\n    seen:     {seen}\n    its file could not be written"
        );
    }
    why.push_str(&remarks);
    Part {
        name: target.name.clone(),
        class: "vopr.fuzz".to_string(),
        runs: share.runs,
        elapsed: share.elapsed,
        ending,
        verdict: verdict(summary, &target.name, share),
        no_verdict: (share.turns == 0 && ending == Ending::Skipped).then_some("no turn, for lack of time"),
        remarks,
        why,
        findings,
        deaths,
    }
}

/// The verdict on a target. If there are violations, the names of the broken invariants follow.
fn verdict(summary: &Summary, target: &str, share: &Share) -> String {
    let found = summary.findings.iter().chain(&summary.duplicates).filter(|finding| finding.target == target);
    let again = summary.again.iter().filter(|known| known.target == target);
    let rules = found.map(|finding| &finding.rule).chain(again.map(|known| &known.rule));
    let invariants: BTreeSet<_> = rules.map(|rule| rule.invariant.as_str()).collect();
    let died = summary.deaths.iter().any(|death| death.target == target);
    match (invariants.is_empty(), died) {
        (false, _) => format!("VIOLATED {}", invariants.into_iter().collect::<Vec<_>>().join(",")),
        (true, true) => "FAILED".to_string(),
        (true, false) => without_findings(share.into(), share.unchecked.runs(), share.runs),
    }
}

/// Whether runs of this target that were cut off fail the campaign.
fn is_cut_off(summary: &Summary, share: &Share) -> bool {
    summary.is_cut_off() && share.unchecked.fails_search_of(share.runs)
}

/// A line about a target whose runs were too vacuous to pass; otherwise empty.
fn vacuous(target: &Target, share: &Share) -> String {
    let name = &target.name;
    if share.runs == 0 || Check::from(share).is_green() {
        String::new()
    } else if 2 * share.undecided > share.runs {
        format!("{name}: the checks decided nothing in {} of {} runs\n", share.undecided, share.runs)
    } else if share.unchecked.vacuous() == share.runs {
        let run = format::command("run");
        format!(
            "{name}: all runs were inconclusive: none reached the situation that its scenario tests; {run} names the missed coverage goals\n"
        )
    } else {
        String::new()
    }
}

/// The verdict on runs without a saved finding, of which so many were cut off.
fn without_findings(check: Check, cut_off: u64, runs: u64) -> String {
    match check {
        Check::Violated => "VIOLATED".to_string(),
        Check::Held(_) | Check::Excused if cut_off == 0 => NOTHING_FOUND.to_string(),
        Check::Held(_) | Check::Excused => format!("no violation, {cut_off} not checked to the end"),
        Check::Undecided(Doubt::NotRun) => "not run".to_string(),
        _ if check == Check::Undecided(Doubt::CutOff) || cut_off >= runs => "INCONCLUSIVE (unchecked)".to_string(),
        _ => "INCONCLUSIVE".to_string(),
    }
}

/// The command that runs a raw input, which names neither its target nor its system.
pub(crate) fn replay_input(input: &Path, target: &str, system: &SystemEntry, bugs: &[String]) -> String {
    let (replay, system) = (format::replay(input), system_option(system.name));
    // The file of a system is in every command.
    let replay = replay.strip_suffix(&system).unwrap_or(&replay);
    format!("{replay} --target {target}{system}{}", format::bug_options(bugs))
}
