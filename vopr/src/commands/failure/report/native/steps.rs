//! The steps of the plan: requests, replies, faults and restarts, in the order in which the nodes met them.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};
use sim::observers::journal::NodeStep;
use sim::observers::sites::Site;
use sim::{ActionKind, Observation, ReplicaId};

use super::faults::{self, Fault, Visit};
use super::{Moment, Run, items};

/// Calls and faults are named by their indices. Within one event, the steps come in the order of the variants.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum NativeStep {
    End(usize),
    Heal,
    Start(ReplicaId),
    Send(usize, ReplicaId),
    /// With its place in the journal. The script only counts these.
    Visit(usize, ReplicaId, Site),
    Reply(usize),
    Begin(usize),
}

/// The steps and the faults of the plan. After a stall, the script itself asks until the cluster answers.
pub(super) fn of(run: &Run<'_>, mut faults: Vec<Fault>, is_stall: bool) -> (Vec<Value>, Vec<Value>) {
    let mut steps = in_order(run, &faults);
    steps.retain(|(moment, _)| !is_stall || run.healed().is_none_or(|healed| *moment <= healed));
    let mut armed = Vec::new();
    for (index, Fault { keys, begins, visit, .. }) in faults.iter_mut().enumerate() {
        keys["fault"] = (index + 1).into();
        if let Some(visit) = visit {
            let (place, count) = place_to_arm(&steps, visit);
            let delay = run.seconds(begins.0 - visit.moment.0);
            keys["site"] = json!({ "node": visit.node, "name": visit.name.text(), "visit": count, "delay": delay });
            armed.push((place, index + 1));
        }
    }
    let (sizes, mut written, mut last) = (sizes(run), Vec::new(), 0);
    for (place, &(moment, step)) in steps.iter().enumerate() {
        let due = armed.iter().filter(|(own, _)| *own == place);
        written.extend(due.map(|(_, fault)| json!({ "at": run.seconds(last), "do": "arm", "fault": fault })));
        last = moment.0;
        let at = run.seconds(last);
        written.push(match step {
            NativeStep::Visit(..) => continue,
            NativeStep::Heal => json!({ "at": at, "do": "heal" }),
            NativeStep::Start(node) => json!({ "at": at, "do": "start", "node": node }),
            NativeStep::Reply(call) => json!({ "at": at, "do": "await reply", "call": call }),
            NativeStep::End(fault) => json!({ "at": at, "do": "end", "fault": fault + 1 }),
            NativeStep::Begin(fault) => {
                let kind = if faults[fault].visit.is_some() { "await fault" } else { "inject" };
                json!({ "at": at, "do": kind, "fault": fault + 1 })
            }
            NativeStep::Send(index, node) => {
                let call = &run.calls()[index];
                let mut request = call.request.clone();
                if let Some((_, &size @ 1..)) = sizes.range(..moment).next_back() {
                    request["size"] = size.into();
                }
                json!({
                    "at": at, "do": "send", "call": index, "client": call.client, "node": node, "request": request,
                    "jepsen": [call.jepsen.0, call.jepsen.1], "final": call.is_final, "under_vopr": call.outcome,
                })
            }
        });
    }
    (written, faults.into_iter().map(|fault| fault.keys).collect())
}

/// The size of values from each moment on.
fn sizes(run: &Run<'_>) -> BTreeMap<Moment, u32> {
    let sizes = faults::done(run).into_iter().filter_map(|(action, moment, _)| match action.what {
        ActionKind::LargeValues { bytes } => Some((moment, bytes)),
        _ => None,
    });
    sizes.chain(run.healed().map(|healed| (healed, 0))).collect()
}

fn in_order(run: &Run<'_>, faults: &[Fault]) -> Vec<(Moment, NativeStep)> {
    let (mut steps, mut calls) = (Vec::new(), BTreeMap::new());
    for seen in run.engine.recorded() {
        let node = seen.who.replica().filter(|node| node.index() < items(&run.cluster["nodes"]).len());
        match (seen.what, node) {
            (Observation::Invoked { client, session, number, .. }, _) => {
                calls.insert((client, session, number), calls.len());
            }
            (Observation::Restarted, Some(node)) => steps.push(((seen.at, seen.event), NativeStep::Start(node))),
            (Observation::Healed, _) => steps.push(((seen.at, seen.event), NativeStep::Heal)),
            _ => {}
        }
    }
    let mut sent = BTreeMap::new();
    for (place, &(moment, node, step)) in run.engine.journal().iter().enumerate() {
        let step = match step {
            NodeStep::Visited(site) => Some(NativeStep::Visit(place, node, site)),
            NodeStep::Asked(client, session, number) => {
                let call = calls.remove_entry(&(client, session, number));
                sent.extend(call);
                call.map(|(_, call)| NativeStep::Send(call, node))
            }
            NodeStep::Replied(client, session, number) => {
                sent.remove(&(client, session, number)).map(NativeStep::Reply)
            }
            _ => None,
        };
        steps.extend(step.map(|step| (moment, step)));
    }
    let over = run.healed().map(|(at, _)| at).or(run.engine.recorded().last().map(|seen| seen.at));
    for (index, fault) in faults.iter().enumerate() {
        steps.push((fault.begins, NativeStep::Begin(index)));
        let ends = fault.ends.filter(|ends| Some(*ends) < over);
        steps.extend(ends.map(|ends| ((ends.max(fault.begins.0 + 1), 0), NativeStep::End(index))));
    }
    steps.sort_unstable();
    steps
}

/// The step before which a fault begins to count the visits to its site, and the number of its own visit from there.
///
/// Real servers batch their work differently, so the count has to be small. It begins at the last fault or start, or later
/// at a moment without a request in flight. Of equal moments the first is best, since a real server may come early.
fn place_to_arm(steps: &[(Moment, NativeStep)], visit: &Visit) -> (usize, usize) {
    let replied: BTreeSet<_> =
        steps.iter().map(|(_, step)| *step).filter(|it| matches!(it, NativeStep::Reply(_))).collect();
    let (mut best, mut count, mut in_flight) = (0, 1, 0_usize);
    for (place, (_, step)) in steps.iter().enumerate() {
        match *step {
            NativeStep::Visit(own, ..) if own == visit.place => break,
            NativeStep::Visit(_, node, site) => count += usize::from(node == visit.node && site.is_named(visit.name)),
            NativeStep::Send(call, _) => in_flight += usize::from(replied.contains(&NativeStep::Reply(call))),
            NativeStep::Reply(_) => in_flight -= 1,
            _ => {}
        }
        if matches!(step, NativeStep::Begin(_)) || *step == NativeStep::Start(visit.node) || in_flight == 0 && count > 1
        {
            (best, count) = (place + 1, 1);
        }
    }
    (best, count)
}
