//! The JSON format: one document per command. Programs read it, so its keys and their order are pinned by tests.

use serde::Serialize;
use serde_json::{Value, json};
use sim::observers::coverage::REGIONS;

use crate::reports::functions;
use crate::reports::known::KnownReport;
use crate::reports::results::{Own, Results};
use crate::reports::scenario::{ScenarioReport, ScenarioVerdict};
use crate::reports::unchecked::UncheckedReport;
use engine::base::error::Error;
use engine::base::terminal;
use engine::base::terminal::rate;
use engine::campaigns::finding::{Finding, WithStep};
use engine::campaigns::functions::ProgramReach;
use engine::campaigns::pairs::Ledger;
use engine::campaigns::rows::Rows;
use engine::search::fuzzing::campaign::{Campaign, Summary};

/// The document, as one line.
pub(super) fn text(results: &Results) -> Result<String, Error> {
    match results.own {
        Own::Run { iterations, verdict, scenarios, .. } => {
            terminal::json_line(&Run::of(results, iterations, verdict, scenarios))
        }
        Own::Fuzz { campaign, summary } => {
            let mut document = fuzz(campaign, summary);
            document["rows"] = json!(Rows::from(&results.tally()));
            if !results.known.is_empty() {
                document["known"] = json!(results.known);
            }
            terminal::json_line(&results.unchecked.added_to(document))
        }
    }
}

/// The document of `vopr run`.
#[derive(Serialize)]
struct Run<'a> {
    version: u32,
    command: &'a str,
    system: &'a str,
    bugs: &'a [String],
    /// As text, since JSON numbers lose digits.
    seed: &'a str,
    iterations: u64,
    verdict: ScenarioVerdict,
    interrupted: bool,
    scenarios: &'a [ScenarioReport],
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    known: &'a [KnownReport],
    #[serde(flatten)]
    kimberlite: Option<&'a super::kimberlite::Keys>,
    #[serde(flatten)]
    unchecked: &'a UncheckedReport,
    rows: Rows,
}

impl<'a> Run<'a> {
    fn of(
        results: &'a Results<'_>,
        iterations: u64,
        verdict: ScenarioVerdict,
        scenarios: &'a [ScenarioReport],
    ) -> Self {
        Run {
            version: terminal::JSON_VERSION,
            command: results.command,
            system: results.system.0,
            bugs: &results.bugs,
            seed: &results.seed,
            iterations,
            verdict,
            interrupted: results.interrupted,
            scenarios,
            known: &results.known,
            kimberlite: results.kimberlite.as_ref(),
            unchecked: &results.unchecked,
            rows: Rows::from(&results.tally()),
        }
    }
}

/// The document of `vopr fuzz`.
fn fuzz(campaign: &Campaign, summary: &Summary) -> Value {
    let targets = campaign.targets.iter().zip(&summary.shares).map(|(target, share)| {
        let reached = share.states.reached();
        let mut entry = json!({
            "target": target.name, "turns": share.turns, "runs": share.runs, "violated": share.violated,
            "seconds": share.elapsed.as_secs_f64(), "runs_per_second": rate(share.runs, share.elapsed),
            "states": reached.states, "states_estimated": reached.estimated(), "regions": REGIONS.map(|region| reached.of_region(&region)),
            "collisions_estimated": reached.collisions(), "new_in_last_turn": share.last_turn.0,
            "saturated": share.saturated(), "ignored": share.ignored, "undecided": share.undecided, "properties": share.properties, "corpus": share.corpus, "corpus_directory": campaign.corpus(target).to_string_lossy(),
        });
        entry["pairs"] = json!(Ledger::read(&campaign.output_directory, &target.name).extent());
        let violation = |(cause, violation)| json!({ "cause": cause, "violation": violation });
        let unsaved = engine::search::fuzzing::campaign::unsaved(summary, share).into_iter().map(violation).collect();
        for (key, list) in [("excused_exits", super::notes::excused_exits(&share.properties)), ("unsaved", unsaved)] {
            if !list.is_empty() {
                entry[key] = list.into();
            }
        }
        entry
    });
    let again = summary.again.iter().map(|finding| WithStep { finding, step: summary.step(&finding.file) });
    let names: Vec<_> = campaign.targets.iter().map(|target| target.name.as_str()).collect();
    let mut report = json!({
        "version": terminal::JSON_VERSION, "command": "fuzz", "campaign": campaign.name, "target": names.join(","),
        "targets": targets.collect::<Vec<_>>(), "system": campaign.system.name, "bugs": campaign.bugs,
        "seed": campaign.seed.to_string(), "runs": summary.runs(), "violated": summary.violated(),
        "seconds": summary.elapsed.as_secs_f64(), "runs_per_second": rate(summary.runs(), summary.elapsed),
        "states": summary.states(), "corpus": summary.corpus(), "corpus_directory": campaign.corpus.to_string_lossy(),
        "interrupted": summary.interrupted, "findings": with_steps(summary, &summary.findings), "groups": summary.groups(),
        "again": again.collect::<Vec<_>>(),
        "duplicates": with_steps(summary, &summary.duplicates), "deaths": summary.deaths,
    });
    if campaign.system.is_described() {
        report["functions"] = ProgramReach::read(&campaign.output_directory).iter().map(functions::summary).collect();
    }
    report
}

fn with_steps<'a>(summary: &'a Summary, findings: &'a [Finding]) -> Vec<WithStep<'a, Finding>> {
    findings.iter().map(|finding| WithStep { finding, step: summary.step(&finding.file) }).collect()
}
