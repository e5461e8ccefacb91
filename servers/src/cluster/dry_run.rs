//! Runs without faults, outside of the world. They show where the set-up of a test, a driver or a program ends, and when
//! it does its work. None depends on a seed, so workers take over the results that their command has when it starts them.

use sim::base::ids::REPLICAS_MAX;
use sim::base::steps::InputStep;
use sim::base::time::SECOND;
use sim::base::words::time;
use sim::{ReplicaSet, Time};

use super::file::{Cluster, DRY_RUNS, DryRun, Habits, SetupEnd, Stepping, Work};
use super::node::{Event, Purpose};
use super::recovery::signs::Shown;
use super::setup::{Answer, RETRY, Setup};
use super::shared::Shared;
use crate::process::Pinned;

/// The longest time that a test may take without faults.
const TEST_MAX: Time = 600 * SECOND;
/// A driver without an SDK that has sent requests for so long will not report the end of its set-up.
const DRIVING_MAX: Time = 5 * SECOND;
/// The most moments for which a program without an end is watched. That is as much work as a few runs.
const STEPS_MAX: u64 = 10_000;
const REHEARSED_STEPS: usize = 64;
/// The length of the shortest long dry run, and how often the limit on its moments is doubled with it.
const DRY_RUN_MIN: Time = 30 * SECOND;
const DOUBLINGS_MAX: usize = 3;
/// The length of the short dry run, and its most moments. What happens every five seconds recurs in it.
const SHORT: (Time, u64) = (18 * SECOND, 2_000);
/// A check that comes so long after the servers have gone does not rest on their answers.
const AFTERMATH: Time = SECOND;

/// # Errors
/// What is wrong with the set-up or the test.
pub(super) fn of(cluster: &'static Cluster, has_phases: bool) -> Result<&'static DryRun, String> {
    let first = &cluster.dry_runs.first[usize::from(has_phases)];
    first.get_or_init(|| do_dry_run(cluster, has_phases.then(SetupEnd::default))).as_ref().map_err(Clone::clone)
}

fn set_up(cluster: &'static Cluster, end: Option<SetupEnd>) -> Result<Setup, String> {
    let mut setup = set_up_servers(cluster, end)?;
    setup.start_driver()?;
    Ok(setup)
}

fn set_up_servers(cluster: &'static Cluster, end: Option<SetupEnd>) -> Result<Setup, String> {
    let (shared, nodes) = (Shared::new(cluster), cluster.usual_nodes());
    shared.setup_end.set(end);
    Setup::run(&shared, nodes, nodes + u8::from(cluster.keys.has_driver()), false)
}

fn do_dry_run(cluster: &'static Cluster, end: Option<SetupEnd>) -> Result<DryRun, String> {
    let _pinned = Pinned::anywhere();
    let mut setup = set_up(cluster, end)?;
    let begin = setup.stage.now;
    let mut ended = begin;
    let mut has_passed = false;
    if cluster.keys.is_test {
        has_passed = finish_test(&mut setup, None, TEST_MAX)?;
        ended = setup.stage.now;
    }
    let work = last_work(&setup);
    // A test may have failed because a server was not ready.
    if !has_passed && end.is_some() {
        let is_patient = cluster.keys.startup.is_some();
        drive(&mut setup, (begin + cluster.startup(), STEPS_MAX), |Setup { seen, stage, .. }| {
            let has_worked = seen.first_check.is_some()
                || seen.traffic.first().is_some_and(|(at, _)| stage.now > at + DRIVING_MAX) && !cluster.keys.is_test;
            let is_complete = seen.driver_complete.or(seen.server_complete).is_some();
            let has_begun = has_worked || cluster.keys.templates.is_some() || seen.has_traffic_after_setup();
            seen.wants_step || is_complete && has_begun || has_worked && !seen.has_sdk && !is_patient
        });
    }
    let unreached = unreached(cluster, &mut setup, work, has_passed);
    let ports = ports_of(&setup);
    let mut seen = setup.seen;
    if seen.wants_step || seen.has_cues {
        // Steps and cues have their own times in the plan, so it need not wait for traffic.
        (seen.traffic, seen.first_check) = (Vec::new(), None);
    }
    let of_server = end.is_some_and(|end| end.of_server);
    if end.is_some() && !of_server && seen.server_complete > Some(begin) {
        let startup = begin;
        return Ok(DryRun {
            startup,
            ..do_dry_run(cluster, Some(SetupEnd { of_server: true, ..SetupEnd::default() }))?
        });
    }
    if let Some(end) = end.filter(|_| cluster.keys.is_test && !seen.wants_step) {
        // A test that tries again by itself needs no help.
        let too_early = if has_passed && work.skipped == 0 { work.refused & !work.reached } else { work.refused };
        if too_early & !end.listening != 0 {
            return do_dry_run(cluster, Some(SetupEnd { listening: end.listening | too_early, ..end }));
        } else if let Some(mistake) = unreached {
            return Err(mistake);
        }
    }
    // A test that says so after its last request would never meet a fault.
    let complete = seen.driver_complete.filter(|_| seen.traffic.is_empty() || seen.has_traffic_after_setup());
    let origin = complete.unwrap_or(begin);
    let requests = seen.traffic.iter().filter(|(at, _)| *at >= origin);
    Ok(DryRun {
        setup_end: SetupEnd { of_server, of_driver: complete.is_some(), ..end.unwrap_or_default() },
        startup: begin,
        has_passed,
        has_cues: seen.has_cues,
        has_script: seen.has_script,
        work,
        duration: ended.saturating_sub(origin),
        traffic: requests.flat_map(|&(at, sent)| [(at - origin, sent), (seen.replies[&sent] - origin, sent)]).collect(),
        ports,
        depths: std::array::from_fn(|id| deepest(&seen.answers, id as u8)),
        first_check: seen.first_check.map(|at| at.saturating_sub(origin)),
    })
}

/// The mistake of the set-up, if there are servers and the test has reached none. Other checks may not need it to.
fn unreached(cluster: &Cluster, setup: &mut Setup, work: Work, has_passed: bool) -> Option<String> {
    let has_other_checks =
        cluster.keys.final_check.is_some() || setup.seen.first_check.is_some() || setup.stage.has_shared_notes();
    let target = setup.stage.nodes.last()?.machine.last_target();
    if !cluster.keys.is_test
        || work.reached != 0
        || has_other_checks
        || target.is_none() && (!has_passed || work.asked != 0)
    {
        return None;
    }
    let nodes = usize::from(cluster.usual_nodes());
    let listens = |setup: &Setup| setup.stage.nodes[..nodes].iter().any(|node| node.machine.is_listening());
    let seen = std::mem::take(&mut setup.seen);
    drive(setup, (setup.stage.now + SECOND, STEPS_MAX), listens);
    setup.seen = seen;
    let what = match target {
        Some(target) if work.refused != 0 => {
            format!("nothing listened at {target}\nhint: check the port; a server that opens it late needs `warm_up`")
        }
        _ if !listens(setup) => return None,
        Some(target) => format!(
            "its last connection goes to {target}\nhint: `localhost` is the test's own machine; give it the name or the address of a server"
        ),
        None => {
            "it exits with 0, and opens no connection\nhint: check that it runs any test, and the server's name".into()
        }
    };
    Some(format!("without any fault, the test reached no server: {what}"))
}

fn last_work(setup: &Setup) -> Work {
    setup.stage.nodes.last().expect("a cluster has a machine").work()
}

fn is_refused(setup: &Setup) -> bool {
    matches!(last_work(setup), Work { refused: 1.., reached: 0, .. })
}

/// Returns whether the test has passed. Its failure shows in the runs, too, where it is a finding. If it asks for steps, it
/// gets these. With `None`, the dry run ends there.
fn finish_test(setup: &mut Setup, mut steps: Option<Vec<InputStep>>, span: Time) -> Result<bool, String> {
    let (limit, last) = (setup.stage.now + span, setup.stage.nodes.len() - 1);
    while setup.stage.now < limit {
        if let Some(test) = setup.stage.nodes[last].machine.wants_step() {
            let Some(step) = steps.as_mut().map(Vec::pop) else { return Ok(false) };
            setup.stage.node(last as u8).give_step(test, step.as_ref().map_or(&[], |step| &step.bytes));
        }
        setup.stage.progress.awaited = if is_refused(setup) {
            "the end of the test; the servers have refused all its connections so far"
        } else {
            "the end of the test"
        };
        let Ok(events) = setup.step(limit) else { return Ok(false) };
        for (_, event) in events {
            if let Event::CommandEnded(Purpose::Test | Purpose::Driver, ended) = event {
                return Ok(ended.has_succeeded());
            }
        }
    }
    let hint = if is_refused(setup) {
        "the servers have refused all its connections; check the port"
    } else {
        "a command that never ends is a `driver`"
    };
    Err(format!("without any fault, the test has not ended after {}{}\nhint: {hint}", time(span), setup.diagnosis()))
}

/// Runs the cluster until the limit or the condition, and restarts its driver. A failure shows in the runs, too.
fn drive(setup: &mut Setup, (limit, steps_max): (Time, u64), is_done: impl Fn(&Setup) -> bool) {
    let mut restart = None;
    for _ in 0..steps_max {
        let now = setup.stage.now;
        if now >= limit
            || is_done(setup)
            || restart.take_if(|due| *due <= now).is_some() && setup.start_driver().is_err()
        {
            return;
        }
        let Ok(events) = setup.step(restart.unwrap_or(limit)) else { return };
        if events.iter().any(|(_, event)| matches!(event, Event::CommandEnded(Purpose::Driver, _))) {
            restart = Some(setup.stage.now + RETRY.max(now / 4));
        }
    }
}

/// The end of a set-up that leaves the driver or the test to be started.
fn end_before_driver(cluster: &'static Cluster) -> Result<SetupEnd, String> {
    Ok(SetupEnd { of_driver: false, ..of(cluster, true)?.setup_end })
}

/// Whether the test passes a second time on the same cluster, and all stated checks hold.
pub(super) fn is_repeatable(cluster: &'static Cluster) -> bool {
    repetition(cluster).is_some_and(|it| !it.has_broken_check)
}

/// What a test does that second time, if it passes. For a driver with steps: what it does when none is left.
pub(super) fn repetition(cluster: &'static Cluster) -> Option<Work> {
    let twice = || {
        let mut setup = set_up(cluster, Some(end_before_driver(cluster).ok()?)).ok()?;
        let begin = setup.stage.now;
        finish_test(&mut setup, Some(InputStep::drawn(0, REHEARSED_STEPS)), TEST_MAX).ok()?;
        // Many tests hang on what their first attempt has left, and each process of a search would wait for that.
        let span = TEST_MAX.min(3 * (setup.stage.now - begin) + 60 * SECOND);
        setup.seen.answers.clear();
        setup.start_driver().ok()?;
        let steps = InputStep::drawn(1, if cluster.keys.is_test { REHEARSED_STEPS } else { 0 });
        let has_passed = finish_test(&mut setup, Some(steps), span).ok()?;
        let has_broken_check = setup.stage.nodes.iter().any(|node| node.work().has_broken_check);
        let depth = deepest(&setup.seen.answers, cluster.usual_nodes());
        has_passed.then(|| Work { depth, has_broken_check, ..last_work(&setup) })
    };
    cluster.dry_runs.repetition.get_or_init(|| twice().ok_or(())).ok()
}

fn ports_of(setup: &Setup) -> [u8; REPLICAS_MAX] {
    std::array::from_fn(|id| setup.stage.nodes.get(id).map_or(0, |node| node.machine.listening_ports()))
}

fn deepest(answers: &[Answer], client: u8) -> u8 {
    answers.iter().filter(|it| it.client == client).map(|it| it.depth).max().unwrap_or(0)
}

/// How a node that takes steps states its checks, if it comes to its end.
pub(super) fn stepping(cluster: &'static Cluster, id: u8) -> Option<Stepping> {
    let twice = || {
        let _pinned = Pinned::anywhere();
        let mut setup = set_up_servers(cluster, Some(end_before_driver(cluster).ok()?)).ok()?;
        let gap = take_steps(&mut setup, id, InputStep::drawn(0, REHEARSED_STEPS))?;
        setup.stage.node(id).begin_work();
        setup.stage.node(id).start_servers().ok()?;
        take_steps(&mut setup, id, Vec::new())?;
        Some(Stepping { gap, checks_after_restart: setup.stage.node(id).work().checks > 0 })
    };
    *cluster.dry_runs.stepping[usize::from(id)].get_or_init(twice)
}

/// Gives a node these steps until it ends. Returns the most of them in a row that it has taken without a check.
fn take_steps(setup: &mut Setup, id: u8, mut steps: Vec<InputStep>) -> Option<u32> {
    let (limit, mut checks, mut gap, mut longest) = (setup.stage.now + TEST_MAX, 0, 0, 0);
    for _ in 0..STEPS_MAX {
        // For a set-up, the end of a server is an error.
        let has_ended = setup.step(limit).is_err();
        let node = setup.stage.node(id);
        if std::mem::replace(&mut checks, node.work().checks) < checks {
            gap = 0;
        }
        longest = longest.max(gap);
        if has_ended || node.server(0).is_none() {
            return steps.is_empty().then_some(longest);
        } else if let Some(process) = node.machine.wants_step() {
            node.give_step(process, steps.pop().as_ref().map_or(&[], |step| &step.bytes));
            gap += 1;
        }
    }
    None
}

/// What the machines still do well after this time, if there are no faults. Without a time: what they do at first.
pub(super) fn habits(cluster: &'static Cluster, until: Option<Time>) -> &'static Habits {
    let Some(until) = until else {
        return cluster.dry_runs.first_habits.get_or_init(|| watch(cluster, None).unwrap_or_default());
    };
    let of_level =
        |level: usize| cluster.dry_runs.habits[level].get_or_init(|| watch(cluster, Some(level)).unwrap_or_default());
    let is_long_enough = |level: &usize| DRY_RUN_MIN << level >= until * 3 / 2 + DRY_RUN_MIN / 2;
    let level = (0..DRY_RUNS).find(is_long_enough).unwrap_or(DRY_RUNS - 1);
    let habits = of_level(level);
    // A busy program has used up the moments of its dry run, and may have run out of work later.
    let is_cut_short = habits.duration < until && !habits.checking.is_empty();
    if is_cut_short { of_level(level.max(DOUBLINGS_MAX)) } else { habits }
}

/// Makes the long dry run of this level, or else the short one. That leaves out a test, which does not go on for good.
fn watch(cluster: &'static Cluster, level: Option<usize>) -> Result<Habits, String> {
    let _pinned = Pinned::anywhere();
    let end = (!cluster.keys.has_clients()).then(|| end_before_driver(cluster)).transpose()?;
    let mut setup = set_up_servers(cluster, end)?;
    setup.seen.signs = Some(Shown::default());
    if cluster.keys.driver.is_some() && (level.is_some() || !cluster.keys.is_test) {
        // A driver that gives up at its first refusal has to show what it does otherwise.
        let limit = setup.stage.now + SECOND;
        drive(&mut setup, (limit, STEPS_MAX), |_| false);
        setup.start_driver()?;
    }
    let (span, steps_max) = level.map_or(SHORT, |level| (DRY_RUN_MIN << level, STEPS_MAX << level.min(DOUBLINGS_MAX)));
    let begin = setup.stage.now;
    drive(&mut setup, (begin + span, steps_max), |_| false);
    let duration = setup.stage.now - begin;
    let watched = [if level.is_some() { begin + duration * 2 / 5 } else { begin }, begin + duration];
    let since = |times: [Time; REPLICAS_MAX], at: Time| {
        ReplicaSet((0..).zip(times).map(|(id, it)| u8::from(it > at) << id).sum())
    };
    let late = begin + duration * 2 / 3;
    let answers: Vec<Answer> = setup.seen.answers.iter().copied().filter(|it| it.at > late).collect();
    // A rare deep answer, as after a miss of a cache, might not come in the time for a recovery.
    let usual_depth = |id: usize| {
        let mut depths: Vec<u8> = answers.iter().filter(|it| usize::from(it.client) == id).map(|it| it.depth).collect();
        depths.sort_unstable();
        depths.get(depths.len() * 3 / 4).copied().unwrap_or(0)
    };
    let mut habits = Habits {
        duration,
        checking: since(setup.seen.last_checks, late),
        checking_blindly: ReplicaSet::default(),
        exits: since(setup.seen.last_exits, late),
        ports: ports_of(&setup),
        depths: std::array::from_fn(usual_depth),
        signs: setup.seen.signs.take().unwrap_or_default().usual(watched, cluster.recovery()),
    };
    if level.is_some() && habits.checking.iter().any(|id| habits.depths[id.index()] > 1) {
        let gone = setup.stage.now;
        for answer in answers {
            setup.stage.node(answer.server).kill_servers();
        }
        drive(&mut setup, (gone + DRY_RUN_MIN, STEPS_MAX), |_| false);
        habits.checking_blindly = since(setup.seen.last_checks, gone + AFTERMATH);
    }
    Ok(habits)
}
