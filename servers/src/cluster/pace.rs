//! Measures how long a cluster takes to replace its leader. Paced cases then run the machines' clocks so much faster
//! that their faults outlast an election.

use scenarios::__private::server_settings;
use scenarios::FAILOVER;
use serde_json::Value;
use sim::base::random::{below, prf};
use sim::base::time::SECOND;
use sim::base::words::time;
use sim::{ActionKind, Case, Time, When};

use super::file::Cluster;
use super::setup::Setup;
use super::shared::Shared;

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
/// The longest time that a test may take without faults.
const TEST_MAX: Time = 600 * SECOND;
/// A scenario's network and disks may be this many times as slow as those on which the test was timed.
const SLOWDOWN_MAX: Time = 10;

/// A test that has not ended yet. Both spans are in the world's time.
#[derive(Clone, Copy, Debug)]
pub(super) struct PendingTest {
    pub start: Time,
    /// How long it may go on after the faults.
    pub allowance: Time,
}

impl PendingTest {
    /// A test that would be over before the first fault starts so late that this fault hits it.
    pub fn plan(cluster: &'static Cluster, case: &Case, speed: Time) -> Result<PendingTest, String> {
        let duration = test_duration(cluster)?;
        let faults = case.actions.iter().filter(|it| !matches!(it.what, ActionKind::Branch { .. } | ActionKind::Heal));
        let times = faults.filter_map(|action| if let When::At(at) = action.when { Some(at) } else { None });
        let span = (duration / speed).max(1);
        let first = times.min().filter(|first| (span..case.config.heal_at).contains(first));
        Ok(PendingTest {
            start: first.map_or(0, |first| first - 1 - below(prf(case.seed, 0, 0, 1), span)),
            allowance: cluster.recovery() / speed + SLOWDOWN_MAX * duration,
        })
    }
}

/// How many times as fast as the time of a case the machines' clocks run.
pub(super) fn speed_of(cluster: &'static Cluster, case: &Case) -> u8 {
    cluster.keys.speed.or_else(|| server_settings(case).paced.then(|| speed(cluster))).unwrap_or(1)
}

/// The same for a paced case. It is measured once in a process.
pub(super) fn speed(cluster: &'static Cluster) -> u8 {
    *cluster.measured_speed.get_or_init(|| {
        let mut longest = 0;
        // A cluster that fails here fails in the runs, too, where that is a finding.
        let _ = measure(cluster, &mut longest);
        if cluster.keys.is_test {
            // The faults spread over a long test.
            let stretch = (test_duration(cluster).unwrap_or(0) / FAULTS).min(TEST_SPEED_MAX);
            let step = SPEEDS.into_iter().map(Time::from).rfind(|speed| *speed <= stretch);
            longest = longest.max(step.unwrap_or(0) * FAILOVER);
        }
        SPEEDS.into_iter().find(|speed| Time::from(*speed) * FAILOVER >= longest).unwrap_or(SPEEDS[SPEEDS.len() - 1])
    })
}

/// How long the command `test` takes without faults. It is measured once in a process.
pub(super) fn test_duration(cluster: &'static Cluster) -> Result<Time, String> {
    let measure = || {
        let nodes = cluster.usual_nodes();
        let mut setup = Setup::run(&Shared::new(cluster), nodes, nodes + 1, false)?;
        let begin = setup.stage.now;
        // Any other failure shows in the runs, too, where it is a finding.
        if let Ok(Some(stopped)) = setup.run_test(TEST_MAX) {
            return Err(format!(
                "without any fault, the test has not ended after {}{}\nhint: a command that never ends is a `driver`",
                time(TEST_MAX),
                stopped.printed.excerpt()
            ));
        }
        Ok(setup.stage.now - begin)
    };
    cluster.test_duration.get_or_init(measure).clone()
}

/// Isolates one node after the other, the leader first, until the others stop serving writes for a time.
fn measure(cluster: &'static Cluster, longest: &mut Time) -> Result<(), String> {
    let nodes = cluster.usual_nodes();
    if nodes == 1 {
        return Ok(());
    }
    let mut setup = Setup::run(&Shared::new(cluster), nodes, nodes + u8::from(cluster.keys.driver.is_some()), false)?;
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
