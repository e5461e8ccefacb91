//! The human format. It begins with the verdict, the rows of the runs and what was hardly tested, and ends with the
//! next command. The details of `run` or `fuzz` are between them.

use crate::reports::gaps;
use crate::reports::results::{Own, Results};
use crate::suites::share;
use crate::width;
use engine::campaigns::totals::Totals;

mod fuzz;
mod next;
mod run;

/// The text.
pub(super) fn text(results: &Results, verbose: bool) -> String {
    let (verdict, details) = match results.own {
        Own::Run { verdict, scenarios, ignored, .. } => {
            (run::verdict(results, verdict, scenarios), run::details(results, verdict, scenarios, ignored, verbose))
        }
        Own::Fuzz { campaign, summary } => {
            (fuzz::verdict(results, summary), fuzz::details(results, campaign, summary, verbose))
        }
    };
    let tally = results.tally();
    let totals = Totals::from(&tally);
    let mut text = format!("{verdict}{}\n{}", totals.rows, results.whose_code());
    text += &gaps::text(&gaps::of(&totals, &tally.properties, results.check.is_green()));
    text.extend(["\n", &details]);
    // The line of a cause is pasted into lists, so it stays whole.
    if share::own().is_some() && results.command == "run" && tally.violated == 0 {
        text = width::wrapped(&text);
    }
    text + &next::line(results)
}
