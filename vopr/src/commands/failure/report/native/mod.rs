//! The folder `native` of a report: a script that repeats a failure of servers on real Linux, and its plan.
//!
//! The script is the same for every failure, and all text of a failure file stays in the plan's JSON. `faults.rs` and
//! `steps.rs` make that plan from a recorded run, and `trials.rs` runs the script and checks its results.

mod faults;
mod steps;
pub(super) mod trials;

use std::time::Duration;

use engine::base::clock::Clock;
use engine::base::format;
use engine::base::text::markdown;
use engine::systems::Engine;
use serde_json::{Value, json};
use sim::base::time::MILLISECOND;
use sim::history::Described;
use sim::{Case, Observation, Outcome, Time, Verdict, Violation};

pub(super) const FOLDER: &str = "native";
pub(super) const PLAN: &str = "plan.json";
const SCRIPT: [(&str, &str); 9] = [
    ("reproduce.py", include_str!("script/reproduce.py")),
    ("trial.py", include_str!("script/trial.py")),
    ("faults.py", include_str!("script/faults.py")),
    ("nodes.py", include_str!("script/nodes.py")),
    ("clients.py", include_str!("script/clients.py")),
    ("sites.py", include_str!("script/sites.py")),
    ("machines.py", include_str!("script/machines.py")),
    ("processes.py", include_str!("script/processes.py")),
    ("linux.py", include_str!("script/linux.py")),
];
const LIVENESS: &str = "liveness";
const NO_PANIC: &str = "no_panic";

/// The time and the event of something in a run.
type Moment = (Time, u64);

/// A recorded run of servers.
struct Run<'a> {
    case: &'a Case,
    engine: &'a Engine,
    cluster: Value,
}

impl Run<'_> {
    /// A time of the case on the clocks of the machines.
    fn seconds(&self, time: Time) -> Value {
        (Duration::from_nanos(Clock::of_run(self.engine).of(time)).as_micros() as f64 / 1e6).into()
    }

    fn calls(&self) -> &[Described] {
        self.engine.transcript().map_or(&[], |transcript| &transcript.calls)
    }

    fn healed(&self) -> Option<Moment> {
        let seen = self.engine.recorded().iter().find(|seen| matches!(seen.what, Observation::Healed))?;
        Some((seen.at, seen.event))
    }

    /// A request of each kind that has not succeeded since the faults ended, or the last final read that has not.
    fn guaranteed(&self) -> Vec<Value> {
        let since = self.healed().map_or(Time::MAX, |(at, _)| at);
        let (served, mut guaranteed): (Vec<_>, Vec<_>) =
            self.calls().iter().rev().filter(|call| call.invoked.at >= since).partition(|call| call.outcome == "ok");
        let description = self.engine.system().description();
        let needs_each = description.is_some_and(|it| it.clients().need_each_node());
        let kind = |call: &Described| {
            (call.jepsen.0, call.is_final.then_some(call.key), call.node.filter(|_| call.is_final && needs_each))
        };
        let mut known: std::collections::BTreeSet<_> = served.into_iter().map(kind).collect();
        guaranteed.retain(|call| known.insert(kind(call)));
        guaranteed.into_iter().map(|call| json!({ "request": call.request, "node": kind(call).2 })).collect()
    }
}

/// What the script is to do, or what it cannot express.
pub(super) struct Plan(Result<Value, Vec<String>>);

impl Plan {
    /// That of the engine's last run, which was recorded.
    pub fn of(case: &Case, engine: &Engine, outcome: &Outcome) -> Plan {
        let Verdict::Violated(violation) = &outcome.verdict else {
            return Plan(Err(vec!["a run without a violation".into()]));
        };
        Plan(plan(case, engine, violation))
    }

    /// The names and the contents of the files in the folder.
    pub fn files(&self) -> Vec<(&'static str, String)> {
        let mut plan = match &self.0 {
            Ok(plan) => plan.clone(),
            Err(gaps) => return vec![(PLAN, format!("{:#}\n", json!({ "cannot_express": gaps })))],
        };
        // A line for each step, since there may be thousands.
        let steps = plan.as_object_mut().and_then(|keys| keys.remove("steps")).unwrap_or_default();
        let steps: Vec<_> = items(&steps).iter().map(|step| format!("    {step}")).collect();
        let head = format!("{plan:#}");
        let text = format!("{},\n  \"steps\": [\n{}\n  ]\n}}\n", head.trim_end_matches("\n}"), steps.join(",\n"));
        SCRIPT.iter().map(|&(name, text)| (name, text.into())).chain([(PLAN, text)]).collect()
    }

    /// A section of the report's README.
    pub fn section(&self) -> String {
        let text = match &self.0 {
            Err(gaps) => {
                let gaps = markdown(&format::printable(&gaps.join("; ")));
                format!("There is no script for real Linux, because it cannot express {gaps}.")
            }
            Ok(plan) => format!(
                "This script runs the real programs on real Linux, with the requests and the faults of `{FOLDER}/{PLAN}`. \
                 Each node gets a network namespace and an ext4 image. It needs root, Python 3.10, iproute2 and e2fsprogs, \
                 and nftables if a fault cuts links. Put the programs where the section \"Versions\" says, and run:\n\n    \
                 sudo python3 {FOLDER}/reproduce.py --trials 3\n\n\
                 After each trial comes a control without the last fault. The script says whether a server has ended or does \
                 not answer, and writes each log and each Jepsen history to `trials/`. One way to check a history is:\n\n    \
                 vopr check trials/trial-1/history.json --workload {}{}\n\n\
                 Real timing differs from the simulated one, so trials that pass do not show that there is no bug.",
                plan["cluster"]["workload"].as_str().unwrap_or_default(),
                plan["cluster"]["consistency"].as_str().map_or_default(|it| format!(" --consistency {it}"))
            ),
        };
        format!("## Without the simulator\n\n{text}\n\n")
    }
}

fn items(list: &Value) -> &[Value] {
    list.as_array().map_or(&[], Vec::as_slice)
}

fn plan(case: &Case, engine: &Engine, violation: &Violation) -> Result<Value, Vec<String>> {
    let (description, machines) = (engine.system().description().expect("servers"), case.config.cluster.replicas);
    let run = Run { case, engine, cluster: description.resolved(machines).map_err(|gap| vec![gap])? };
    let (faults, mut gaps) = faults::of(&run);
    let Violation { invariant, rule, seen, .. } = violation;
    let is_stall = *invariant == LIVENESS && rule.contains("not answered");
    let guaranteed = if is_stall { run.guaranteed() } else { Vec::new() };
    if guaranteed.is_empty() && *invariant != NO_PANIC && description.clients().invariant() != Some(invariant) {
        gaps.push(format!("the check `{invariant}: {rule}`"));
    }
    if case.steps.is_some() {
        gaps.push("the generated operations".into());
    }
    if engine.recorded().iter().any(|seen| sim::world::failover::staying_away(seen).is_some()) {
        gaps.push("the failover phase".into());
    }
    if rule.contains("memory limit") {
        gaps.push("the key `memory`".into());
    }
    // The requests of a lock have tokens from earlier replies.
    if run.cluster["workload"] == "lock" {
        gaps.push("the workload `lock`".into());
    }
    if !gaps.is_empty() {
        return Err(gaps);
    }
    let (steps, faults) = steps::of(&run, faults, is_stall);
    Ok(json!({
        "cannot_express": [],
        "expected": { "invariant": invariant, "rule": rule, "seen": seen },
        "cluster": run.cluster,
        "leader": description.first_leader(machines).ok().flatten(),
        "restart_after": run.seconds(100 * MILLISECOND),
        "faults": faults,
        "owed": guaranteed,
        "steps": steps,
    }))
}
