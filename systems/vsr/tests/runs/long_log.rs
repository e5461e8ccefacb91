//! A view change sends whole logs. A case whose log may be too long for that does not apply, and all others pass.

use scenarios::ScenarioType;
use sim::base::time::SECOND;
use sim::{Action, ActionKind, Case, Mark, Plan, RunOptions, System, Target, Verdict, When, World};
use vsr::Vsr;

/// The primary crashes after so many requests of 4 KiB were committed.
fn late_view_change(kind: ScenarioType, requests: u32) -> Case {
    let mut case = kind.create_scenario().planned_case("vsr", &[], &Plan { bare: true, ..Plan::default() });
    let config = &mut case.config;
    (config.cluster.request_bytes_max, config.cluster.log_slots, config.heal_at) = (4096, 8192, 10 * SECOND);
    (config.workload.request_bytes, config.workload.requests, config.workload.clients) = (4096, requests, 16);
    (config.workload.think_min, config.workload.think_max) = (0, 0);
    let crash = ActionKind::Crash { target: Target::Primary, down: SECOND };
    let at = |seconds, what| Action { when: When::At(seconds * SECOND), what };
    // An earlier heal phase would restart it before it is missed.
    case.actions = vec![at(5, crash), at(7, ActionKind::Heal)];
    case.marks = vec![Mark::Committed(requests), Mark::ViewsStarted(1)];
    case.check().expect("a valid case");
    case
}

#[test]
fn a_log_that_no_view_change_can_send_is_not_applicable() {
    for (kind, fits, too_many) in
        [(ScenarioType::Baseline, 3850, 4100), (ScenarioType::ByzantineInflatedCommit, 640, 850)]
    {
        let case = late_view_change(kind, fits);
        assert_eq!(<Vsr>::not_applicable(&case), None);
        assert_eq!(World::of::<Vsr>().run(&case, RunOptions::PLAIN).verdict, Verdict::Passed);
        let case = late_view_change(kind, too_many);
        assert!(<Vsr>::not_applicable(&case).is_some());
        assert!(matches!(World::of::<Vsr>().run(&case, RunOptions::PLAIN).verdict, Verdict::Violated(_)), "{kind:?}");
    }
}
