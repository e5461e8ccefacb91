//! Measures how long a cluster takes to replace its leader. Paced cases then run the machines' clocks so much faster
//! that their faults outlast an election.

use scenarios::FAILOVER;
use serde_json::Value;
use sim::base::time::SECOND;
use sim::{Case, Time};

use super::dry_run;
use super::file::{Cluster, DryRun};
use super::setup::Setup;
use crate::process::Pinned;

/// Sets up a cluster of so many nodes and machines.
type SetUp<'a> = &'a dyn Fn((u8, u8)) -> Result<Setup, String>;

/// The steps are coarse, so that another build of the server mostly has the same speed, and replays the same run.
const SPEEDS: [u8; 12] = [1, 2, 3, 4, 6, 8, 12, 16, 24, 32, 48, 64];
/// A cluster that does not serve without a node for this long has no failover.
const OUTAGE_MAX: Time = 30 * SECOND;
/// A node that prints or sends this often in one instant ends the measurement. To reach the limit of a run, a node in Python
/// takes a minute.
const OUTPUT_MAX: usize = 5_000;
/// About how long the faults of a neutral scenario last.
const FAULTS: Time = 3 * SECOND;
/// Messages take longer at a higher speed, and a test has timeouts of its own.
const TEST_SPEED_MAX: Time = 8;

/// How many times as fast as the time of a case the machines' clocks run.
pub(super) fn speed_of(cluster: &'static Cluster, case: &Case, set_up: SetUp<'_>) -> u8 {
    let measured = || case.servers.paced.then(|| speed(cluster, case.servers.has_phases, set_up));
    cluster.keys.speed.or_else(measured).unwrap_or(1)
}

/// The same for a paced case. It is measured once in a process.
pub(super) fn speed(cluster: &'static Cluster, has_phases: bool, set_up: SetUp<'_>) -> u8 {
    let has_phases = has_phases && !cluster.keys.has_clients();
    *cluster.dry_runs.speeds[usize::from(has_phases)].get_or_init(|| {
        let _pinned = Pinned::anywhere();
        let mut longest = 0;
        let dry_run = (has_phases || cluster.keys.is_test).then(|| dry_run::of(cluster, has_phases).ok()).flatten();
        match dry_run {
            // The start includes the first election.
            Some(dry_run) => longest = if cluster.usual_nodes() > 1 { dry_run.startup } else { 0 },
            // A cluster that fails here fails in the runs, too, where that is a finding.
            None => _ = measure(cluster, set_up, &mut longest),
        }
        if let Some(DryRun { traffic, duration, .. }) = dry_run.filter(|_| cluster.keys.is_test) {
            // The faults spread over a long test. With phases, they wait for its traffic, so long silences do not count.
            let busy = traffic.windows(2).map(|pair| (pair[1].0 - pair[0].0).min(SECOND)).sum();
            let stretch =
                (if has_phases && !traffic.is_empty() { busy } else { *duration } / FAULTS).min(TEST_SPEED_MAX);
            let step = SPEEDS.into_iter().map(Time::from).rfind(|speed| *speed <= stretch);
            longest = longest.max(step.unwrap_or(0) * FAILOVER);
        }
        SPEEDS.into_iter().find(|speed| Time::from(*speed) * FAILOVER >= longest).unwrap_or(SPEEDS[SPEEDS.len() - 1])
    })
}

/// Isolates one node after the other, the leader first, until the others stop serving writes for a time.
fn measure(cluster: &'static Cluster, set_up: SetUp<'_>, longest: &mut Time) -> Result<(), String> {
    let nodes = cluster.usual_nodes();
    if nodes == 1 {
        return Ok(());
    }
    let mut setup = set_up((nodes, nodes + u8::from(cluster.keys.has_driver())))?;
    let is_write =
        |request: &Value| !["read", "poll", "watch", "list_committed_offsets"].iter().any(|it| request["type"] == *it);
    let writes: Vec<Value> = cluster.clients().sample(32).into_iter().filter(is_write).collect();
    if writes.is_empty() {
        // A driver sends no requests that could be timed. The set-up includes the first election.
        *longest = setup.stage.now;
        return Ok(());
    }
    setup.stage.nodes.iter_mut().for_each(|node| node.machine.limit_output(OUTPUT_MAX));
    let first = setup.leader.node().unwrap_or(0);
    // Maelstrom's nodes are ready before their first election, so the first round isolates nobody.
    for isolated in [None].into_iter().chain((0..nodes).map(|step| Some((first + step) % nodes))) {
        let others: Vec<u8> = cluster.serving(nodes).filter(|id| Some(*id) != isolated).collect();
        let begin = setup.stage.now;
        setup.stage.isolated = isolated;
        if others.is_empty() {
            continue;
        }
        if setup.first_to_serve(&others, &writes, OUTAGE_MAX)?.is_none() {
            break;
        }
        *longest = (*longest).max(setup.stage.now - begin);
        if isolated.is_some() && setup.stage.now - begin > FAILOVER {
            break;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use sim::RunOptions;
    use std::rc::Rc;

    use scenarios::ScenarioType;
    use sim::System;

    use super::super::deployment::Site;
    use super::super::replica::Servers;
    use super::*;

    #[test]
    fn a_run_begins_from_the_set_up_of_the_timing() {
        let client = r#"client = ['sed', '-u', 's/"type":"echo/&_ok/']"#;
        let text = &format!("nodes = 2\nnode = 'sleep infinity'\nworkload = 'echo'\n{client}");
        let cluster: &Cluster = Box::leak(Box::new(Cluster::parse(text, "/cluster.toml".as_ref()).unwrap()));
        let site = Rc::new(Site::new(cluster));
        speed(cluster, false, &|size| site.set_up_for_timing(size));
        // Each set-up notes its leader there.
        assert_eq!(std::mem::take(&mut cluster.used().first_leaders).len(), 1);
        let scenario = ScenarioType::Baseline.create_scenario().of_system::<Servers>().in_layout(cluster.layout());
        site.world::<Servers>().run(&scenario.random_case(Servers::NAME, &[], 0), RunOptions::PLAIN);
        assert_eq!(site.run().machines, 2);
        assert!(cluster.used().first_leaders.is_empty());
    }
}
