//! What `vopr regress` saves and prints.

use std::fmt::Write;
use std::path::{Path, PathBuf};

use serde_json::{Value, json};

use crate::arguments::Printed;
use engine::base::error::Error;
use engine::base::terminal::{BAD, DOUBTFUL, GOOD, count, grouped, styled};
use engine::base::{files, format, terminal};
use engine::cases::cause::Cause;
use engine::process::replay_worker::Ended;
use engine::search::regress::outcome::Compared;
use engine::search::regress::{Basis, Counts, Difference, Kind, Rates, Regress};
use engine::stored::kmb::Failure;

/// What a difference between the builds is, in the order of the report.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Verdict {
    Regression,
    Undecided,
    Fix,
    NewlyVisible,
}

impl Verdict {
    /// Its name in files, in JSON and in the compact format, and its words.
    fn names(self) -> (&'static str, String) {
        match self {
            Verdict::Regression => ("regression", styled(BAD, "regression:")),
            Verdict::Undecided => ("undecided", styled(BAD, "undecided:")),
            Verdict::Fix => ("fix", styled(GOOD, "fix:")),
            Verdict::NewlyVisible => ("newly_visible", styled(DOUBTFUL, "older bug, newly visible:")),
        }
    }
}

/// A difference whose files are on the disk.
pub(super) struct Saved {
    pub verdict: Verdict,
    difference: Difference,
    basis: Basis,
    file: PathBuf,
    /// A run of the earlier build that breaks the same rule.
    file_before: Option<PathBuf>,
}

impl Saved {
    /// Writes the files of a difference into a folder.
    pub fn new(difference: Difference, basis: Basis, folder: &Path) -> Result<Self, Error> {
        let verdict = match difference.kind {
            _ if basis.is_undecided() => Verdict::Undecided,
            Kind::Regression => Verdict::Regression,
            Kind::Fix => Verdict::Fix,
            Kind::NewlyVisible => Verdict::NewlyVisible,
        };
        let file = save(&difference.kmb, verdict.names().0, folder)?;
        let file_before = match &basis {
            Basis::HiddenBefore(kmb) | Basis::PerhapsAConsequence(kmb) => Some(save(kmb, "before", folder)?),
            _ => None,
        };
        Ok(Saved { verdict, difference, basis, file, file_before })
    }

    /// Why the verdict is what it is, unless the rates of the plan say that.
    fn reason(&self) -> Option<String> {
        let never = |runs| {
            format!(
                "the earlier build did not show this signature in {} past other violations",
                count(runs as usize, "run", "runs")
            )
        };
        Some(match self.basis {
            Basis::Sooner { now, before } => format!(
                "both builds have this signature, but it now ends {now} random runs that got further before; the reverse is true of {before}"
            ),
            Basis::NeverBefore { runs } => never(runs),
            Basis::NotReachedBefore { runs } => format!(
                "{}, but it fails sooner in all of these test cases: read the failure to see whether the change causes it",
                never(runs)
            ),
            Basis::HiddenBefore(_) => "the earlier build has this signature, too, behind other violations".to_string(),
            Basis::PerhapsAConsequence(_) => {
                "the earlier build breaks this rule only after other violations, perhaps as their \
                consequence: read the failure to see whether the change causes it"
                    .to_string()
            }
            Basis::SameBefore => "the earlier build fails this test case with the same signature".to_string(),
            Basis::LessProgress { before, now } => {
                format!(
                    "under fresh seeds, this fault schedule committed {before} requests before, and commits {now} now"
                )
            }
            _ => return None,
        })
    }
}

fn save(kmb: &Failure, prefix: &str, folder: &Path) -> Result<PathBuf, Error> {
    let bytes = kmb.encode().map_err(|error| Error::Internal(error.to_string()))?;
    files::write_new(folder, &format!("{prefix}-{}", kmb.name()), "kmb", &bytes)
        .map_err(|error| Error::io("write to", folder, &error, "make room or choose another --output-dir"))
}

/// The result of a comparison.
pub(super) struct Report<'a> {
    pub regress: &'a Regress<'a>,
    pub compared: Compared,
    pub differences: Vec<Saved>,
}

impl Report<'_> {
    /// The number of differences with this verdict.
    pub fn of(&self, verdict: Verdict) -> usize {
        self.differences.iter().filter(|saved| saved.verdict == verdict).count()
    }

    fn paragraph(&self, saved: &Saved, text: &mut String) {
        let Difference { ended, cases, kmb, rates: Rates { seeds, before, now }, .. } = &saved.difference;
        let (cases, actions) =
            (count(*cases, "test case", "test cases"), count(kmb.case.actions.len(), "action", "actions"));
        let ended = match ended {
            _ if matches!(saved.basis, Basis::LessProgress { .. }) => "runs make less progress".to_string(),
            Ended::Violated(cause) => engine::systems::wording(&kmb.case.system).cause(cause).to_string(),
            _ => ended.to_string(),
        };
        let (label, ended) = (saved.verdict.names().1, format::printable(&ended));
        let _ = write!(text, "{label} {ended}\n    {cases}; a fault schedule of {actions}");
        if *seeds > 0 && *before + *now == 0 {
            let _ = write!(text, " fails with its saved seed, but with none of {seeds} other seeds");
        } else if *seeds > 0 {
            let is_new = !matches!(saved.basis, Basis::Rates | Basis::Sooner { .. });
            let does = if is_new { "shows this signature" } else { "fails" };
            let _ = write!(text, " {does} with {before} of {seeds} fresh seeds before, and with {now} of {seeds} now");
        }
        if let Some(reason) = saved.reason() {
            let _ = write!(text, "\n    {reason}");
        }
        let _ = writeln!(text, "\n    {}", format::replay(&saved.file));
        if let Some(file) = &saved.file_before {
            let (program, file) = (format::path_argument(self.regress.before), format::path_argument(file));
            let _ = if engine::base::system_file::is_one(self.regress.before) {
                writeln!(text, "    in the earlier version: vopr repro {file} --system {program}")
            } else {
                writeln!(text, "    in the earlier build: {program} repro {file}")
            };
        }
    }
}

impl Printed for Report<'_> {
    fn human(&self) -> String {
        let Counts { cases, changed, worse, better, deaths, left_out, stops_at_known, further, .. } =
            self.compared.counts;
        let [cases, changed, worse, better] = [cases, changed, worse, better].map(grouped);
        let mut text = format!(
            "system {}, seed {}: {cases} test cases in both builds; {changed} run differently, {worse} fail only now, {better} failed only before\n",
            self.regress.system.name, self.regress.seed
        );
        if self.compared.counts.changed == 0 && self.differences.is_empty() {
            text.push_str("both builds behave the same, so the change was not seen to act: check that --before was built without it\n");
        } else if self.compared.is_shifted {
            text.push_str(
                "most runs differ, so the search could not aim at the change, and used random fault schedules\n",
            );
        }
        if further > 0 {
            let _ =
                writeln!(text, "the search followed the differences in {} more runs of this build", grouped(further));
        }
        if deaths > 0 {
            let _ = writeln!(text, "this build died at {}", count(deaths as usize, "test case", "test cases"));
        }
        if left_out > 0 {
            let cases = count(left_out as usize, "test case was", "test cases were");
            let _ = writeln!(text, "{cases} left out, since three runs had hung or were not checked to the end");
        }
        if stops_at_known {
            text.push_str("the earlier build cannot run past its own bugs, so they may hide a regression; build both with this version of vopr\n");
        }
        for (scenario, tally) in self.compared.untested() {
            let _ = writeln!(text, "{scenario} {} {tally}", styled(DOUBTFUL, "inconclusive;"));
        }
        self.differences.iter().for_each(|saved| self.paragraph(saved, &mut text));
        let regressions = match (self.of(Verdict::Regression), self.of(Verdict::Undecided)) {
            (0, 0) if !self.compared.check().is_green() => styled(BAD, "an incomplete comparison"),
            (0, 0) => styled(GOOD, "passed: no regression"),
            (0, undecided) => styled(BAD, count(undecided, "possible regression", "possible regressions")),
            (certain, 0) => styled(BAD, count(certain, "regression", "regressions")),
            (certain, undecided) => {
                styled(BAD, format!("{}, {undecided} undecided", count(certain, "regression", "regressions")))
            }
        };
        let fixes = count(self.of(Verdict::Fix), "fix", "fixes");
        let older = count(self.of(Verdict::NewlyVisible), "older bug", "older bugs");
        text + &format!("{regressions}, {fixes}, {older} newly visible\n")
    }

    fn json(&self) -> Value {
        let difference = |saved: &Saved| {
            let Saved { verdict, difference, file, file_before, .. } = saved;
            let (cause, died) = match &difference.ended {
                Ended::Died(how) => (None, Some(how)),
                _ => (difference.kmb.cause(), None),
            };
            let committed = match saved.basis {
                Basis::LessProgress { before, now } => json!({ "before": before, "now": now }),
                _ => Value::Null,
            };
            json!({
                "committed": committed,
                "kind": verdict.names().0, "id": cause.as_ref().map(Cause::id), "cause": cause, "died": died,
                "cases": difference.cases, "actions": difference.kmb.case.actions.len(), "rates": difference.rates,
                "file": file.to_string_lossy(), "reason": saved.reason(),
                "file_before": file_before.as_ref().map(|file| file.to_string_lossy()),
            })
        };
        json!({
            "version": terminal::JSON_VERSION, "command": "regress", "system": self.regress.system.name,
            "before": self.regress.before.to_string_lossy(), "seed": self.regress.seed.to_string(), "counts": self.compared.counts,
            "untested": self.compared.untested().map(|(scenario, _)| scenario).collect::<Vec<_>>(),
            "differences": self.differences.iter().map(difference).collect::<Vec<_>>(),
        })
    }

    fn compact(&self) -> String {
        let line = |Saved { verdict, difference, file, .. }: &Saved| {
            let ended = format::printable(&difference.ended.to_string());
            format!("{} {} {ended}\n", verdict.names().0, format::path(file))
        };
        let untested = self.compared.untested().map(|(scenario, tally)| format!("untested {scenario} {tally}\n"));
        self.differences.iter().map(line).chain(untested).collect()
    }
}
