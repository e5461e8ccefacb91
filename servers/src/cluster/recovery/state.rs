//! The services of one run, as its cluster file asks for them.

use std::rc::Rc;

use sim::Time;
use sim::recovery::service::Service;

use super::checks::{self, Checks};
use super::final_check::FinalCheck;
use super::members::Members;
use super::setting::{LongDryRun, Setting};
use super::test::{self, HANGS, Test};
use crate::cluster::calls::Depths;
use crate::cluster::file::{Cluster, DryRun};

/// What a run has to show after its faults.
#[derive(Clone)]
pub(in crate::cluster) struct Recovery {
    pub setting: Rc<Setting>,
    pub members: Members,
    pub checks: Checks,
    /// Whether the checks decide, and neither a workload, nor a test, nor templates.
    pub relies_on_checks: bool,
    pub test: Option<Test>,
    pub final_check: Option<FinalCheck>,
    pub depths: Depths,
    /// For each machine, when its last call to another role failed, in the world's time.
    pub failed_calls: Vec<Option<Time>>,
    /// The world's times of the end of the faults, and of the last restart until the cluster works again.
    pub healed_at: Option<Time>,
    pub restarted_at: Option<Time>,
}

/// The sizes and times of a run that its services need.
#[derive(Clone, Copy)]
pub(in crate::cluster) struct Shape {
    pub nodes: u8,
    pub machines: u8,
    pub speed: Time,
    pub delay_max: Time,
    /// The scenario's time for a recovery.
    pub heal_max: Time,
    /// The dry run, if the phases follow the user's own checks.
    pub dry_run: Option<&'static DryRun>,
    /// How long an attempt of the test may take.
    pub test_duration_max: Option<Time>,
}

impl Recovery {
    pub(crate) fn new(cluster: &'static Cluster, shape: Shape, long_dry_run: LongDryRun) -> Recovery {
        let (Shape { nodes, machines, speed, dry_run, .. }, keys) = (shape, &cluster.keys);
        let own = cluster.recovery() / speed;
        let setting = Rc::new(Setting {
            nodes,
            roles: (0..machines).map(|id| cluster.role_of_machine(id, nodes)).collect(),
            names: (0..machines).map(|id| cluster.roster.name(id)).collect(),
            names_of_roles: (0..machines).map(|id| cluster.name_of_role(id, nodes)).collect(),
            has_calls: keys.driver.is_some() && !keys.is_test || cluster.role_of_machine(nodes - 1, nodes) > 0,
            has_templates: keys.templates.is_some(),
            speed,
            recovery: if keys.recovery.is_some() { own } else { own.max(shape.heal_max) },
            command_max: cluster.command_max() / speed,
            round_trip: 2 * shape.delay_max,
            dry_run,
            long_dry_run,
        });
        let expected = keys.expected_errors.as_ref();
        let of_checks = checks::Rules {
            has_driver: keys.has_driver(),
            has_final: keys.final_check.is_some(),
            driver_must_work: !keys.driver_may_fail,
        };
        let of_test = test::Rules {
            can_repeat: expected.is_some(),
            may_hang: dry_run.is_some() && expected.is_some_and(|it| it.has(HANGS)),
            is_strict: keys.recovery.is_some(),
        };
        let has_command = |id| cluster.role(id, nodes).healthy.is_some();
        Recovery {
            members: Members::new(setting.clone(), cluster.grace(speed), has_command),
            checks: Checks::new(setting.clone(), of_checks),
            relies_on_checks: dry_run.is_some() && !keys.has_test(),
            test: shape.test_duration_max.map(|span| Test::new(setting.clone(), of_test, span)),
            final_check: keys.final_check.as_ref().map(|_| FinalCheck::new(setting.clone())),
            depths: Depths::default(),
            failed_calls: vec![None; machines.into()],
            healed_at: None,
            restarted_at: None,
            setting,
        }
    }

    /// The service of the test, the driver or the programs.
    pub(crate) fn own_check(&self) -> &dyn Service {
        self.test.as_ref().map_or(&self.checks, |test| test as &dyn Service)
    }
}
