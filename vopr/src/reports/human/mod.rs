//! The human format: a table or a sentence, then the findings and the commands that replay them.

use crate::reports::results::{Own, Results};

mod fuzz;
mod run;

/// The text.
pub(super) fn text(results: &Results, verbose: bool) -> String {
    match results.own {
        Own::Run { verdict, scenarios, ignored, .. } => run::text(results, verdict, scenarios, ignored, verbose),
        Own::Fuzz { campaign, summary } => fuzz::text(results, campaign, summary, verbose),
    }
}
