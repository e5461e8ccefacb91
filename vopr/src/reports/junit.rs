//! The `JUnit` report for CI systems. It has a test case for each scenario or target.

use crate::reports::results::{Ending, Part, Results};
use crate::reports::unchecked::CutOffReport;
use engine::base::error::Error;

/// The report.
pub(super) fn xml(results: &Results) -> Result<String, Error> {
    let mut suite = quick_junit::TestSuite::new(format!("vopr {}", results.command));
    for part in &results.parts {
        let cut_off: String = results.unchecked.of_part(&part.name).map(CutOffReport::text).collect();
        let mut case = quick_junit::TestCase::new(part.name.as_str(), status(part, &cut_off));
        if part.ending == Ending::Passed && !cut_off.is_empty() {
            case.set_system_out(plain(&cut_off));
        }
        case.set_classname(part.class.as_str());
        case.set_time(part.elapsed);
        suite.add_test_case(case);
    }
    if let Some(line) = results.unchecked.no_data(results.system.0) {
        suite.set_system_out(line);
    }
    let mut report = quick_junit::Report::new("vopr");
    report.add_test_suite(suite);
    report.to_string().map_err(|error| Error::Internal(format!("no JUnit report: {error}")))
}

fn plain(text: &str) -> String {
    anstream::adapter::strip_str(text).to_string()
}

fn status(part: &Part, cut_off: &str) -> quick_junit::TestCaseStatus {
    let why = plain(&part.why) + &plain(cut_off);
    let kind = match part.ending {
        Ending::Passed => return quick_junit::TestCaseStatus::success(),
        Ending::Skipped => {
            let mut status = quick_junit::TestCaseStatus::skipped();
            status.set_message(if why.is_empty() { part.outcome() } else { why.as_str() });
            return status;
        }
        Ending::Failed => quick_junit::NonSuccessKind::Failure,
        Ending::Died => quick_junit::NonSuccessKind::Error,
    };
    let mut status = quick_junit::TestCaseStatus::non_success(kind);
    status.set_type(part.outcome()).set_message(why.lines().next().unwrap_or_default());
    status.set_description(why.as_str());
    status
}
