//! Makes [`Results`] of a campaign of `vopr fuzz`.

use std::collections::BTreeSet;
use std::fmt::Write;
use std::path::Path;

use crate::reports::known;
use crate::reports::results::{Ending, Found, Own, Part, Results};
use crate::reports::unchecked::UncheckedReport;
use engine::base::format;
use engine::campaigns::finding::Smaller;
use engine::search::fuzzing::campaign::{Campaign, Share, Summary};
use engine::search::targets::Target;
use engine::stored::kmb::Kmb;
use engine::stored::known::Known;
use engine::systems::system_option;

impl<'a> Results<'a> {
    /// The results of a campaign.
    pub fn of_campaign(campaign: &'a Campaign, causes: &Known, summary: &'a Summary) -> Results<'a> {
        let part = |(target, share): (&Target, &Share)| part(campaign, summary, target, share);
        let parts: Vec<Part> = campaign.targets.iter().zip(&summary.shares).map(part).collect();
        let shares =
            campaign.targets.iter().zip(&summary.shares).map(|(target, share)| (&*target.name, &share.unchecked));
        let unchecked = UncheckedReport::new(campaign.system, shares, Some(&campaign.output_directory), |_, _| None);
        let whole = if parts.iter().any(|part| part.ending == Ending::Failed) {
            "VIOLATED".to_string()
        } else if summary.deaths.is_empty() {
            without_findings(summary.is_cut_off(), unchecked.runs())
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
            fails: summary.fails(),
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
    let actions = |file: &Path| Kmb::read(file).ok().map(|kmb| kmb.case.actions.len());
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
            (None, Some(input)) => Some(replay_input(input, &death.target, campaign)),
            (None, None) => None,
        };
        let _ = writeln!(why, "a worker died {}", death.how());
        if let Some(replay) = &replay {
            let _ = writeln!(why, "    {replay}");
        }
        deaths.push((death.how(), replay));
    }
    let ending = match (broken, deaths.is_empty() && !is_cut_off(summary, share), share.turns) {
        (true, ..) => Ending::Failed,
        (false, false, _) => Ending::Died,
        (false, true, 0) => Ending::Skipped,
        (false, true, _) => Ending::Passed,
    };
    Part {
        name: target.name.clone(),
        class: "vopr.fuzz".to_string(),
        runs: share.runs,
        elapsed: share.elapsed,
        ending,
        verdict: verdict(summary, &target.name, share),
        no_verdict: (ending == Ending::Skipped).then_some("no turn, for lack of time"),
        remarks: String::new(),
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
        (true, false) => without_findings(is_cut_off(summary, share), share.unchecked.runs()),
    }
}

/// Whether runs of this target that were cut off fail the campaign.
fn is_cut_off(summary: &Summary, share: &Share) -> bool {
    summary.is_cut_off() && share.unchecked.fails_search_of(share.runs)
}

/// The verdict on runs without a violation, of which so many were cut off.
fn without_findings(fails: bool, cut_off: u64) -> String {
    match (fails, cut_off) {
        (true, _) => "CUT OFF".to_string(),
        (false, 0) => "nothing found".to_string(),
        (false, runs) => format!("no violation, {runs} cut off"),
    }
}

/// The command that runs a raw input of a campaign, which names neither its target nor its system.
pub(super) fn replay_input(input: &std::path::Path, target: &str, campaign: &Campaign) -> String {
    let (replay, system) = (format::replay(input), system_option(campaign.system.name));
    // The file of a system is in every command.
    let replay = replay.strip_suffix(&system).unwrap_or(&replay);
    format!("{replay} --target {target}{system}{}", format::bug_options(&campaign.bugs))
}
