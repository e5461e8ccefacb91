//! Facts about the protocol: entries, views, crashes and recovery.

use sim::invariants::process::resource_limits;
use sim::{EntryHash, MessageKind, Observation, PropertyKind, ReplicaId, Seen, Status};

use crate::analysis::explain::facts::{Facts, Merge, REPORTS, short};
use crate::analysis::explain::phrase;
use crate::base::format;

use std::collections::BTreeSet;

impl Facts<'_> {
    /// Facts about entries: prepared, acknowledged, committed, truncated.
    pub(super) fn log(&mut self, seen: &Seen, id: ReplicaId) {
        let replica = &self.cluster_view.replicas[id.index()];
        let (end, commit, loading) = (replica.op(), replica.commit, replica.loading);
        let names = self.focus.names(id);
        let mut told = Vec::new();
        match seen.what {
            Observation::Appended { op, view, entry, .. } if self.focus.ops.contains(&op) && !loading => {
                let leads = replica.primary && replica.status == Status::Normal && replica.view == view;
                let hash = short(entry);
                self.touched = Some((seen.event, id, op));
                if leads && self.entries.insert((op, entry)) {
                    self.record(
                        seen,
                        80,
                        Merge::Phase,
                        format!("prepare[s] {hash} at op {op} as the primary of view {view}"),
                    );
                } else {
                    let weight = if self.focus.judges_by(&seen.what) && names { 48 } else { 28 };
                    self.record(seen, weight, Merge::Phase, format!("append[s] {hash} of view {view} at op {op}"));
                }
            }
            Observation::Appended { op, view, entry, .. } if self.at_the_end(seen, id) && !loading => {
                let weight = if self.focus.judges_by(&seen.what) { 60 } else { 30 };
                self.record(
                    seen,
                    weight,
                    Merge::Phase,
                    format!("append[s] {} of view {view} at op {op}", short(entry)),
                );
            }
            Observation::Acknowledged { op, view, entry } => {
                for focused in self.focus.ops.range(..=op).copied() {
                    // An acknowledgement covers the whole log up to `op`.
                    let earlier = || replica.entry(focused).map(|held| held.entry);
                    let held = if focused == op { Some(entry) } else { earlier() };
                    let Some(held) = held else { continue };
                    if self.holders.entry((focused, held)).or_default().insert(id.0) {
                        self.touched = Some((seen.event, id, focused));
                        // Two entries at one op are what most violations come from, so the first holder of each counts.
                        let is_contested = self.focus.contested.contains(&focused);
                        let is_first = self.holders[&(focused, held)].len() == 1;
                        let weight = match (is_contested && (is_first || names), names) {
                            (true, _) => 79,
                            (false, true) => 68,
                            (false, false) => 56,
                        };
                        told.push((weight, format!("acknowledge[s] op {focused} ({}) in view {view}", short(held))));
                    }
                }
            }
            Observation::Committed { op, entry } if self.focus.ops.contains(&op) => {
                self.commits(seen, id, op, entry);
            }
            Observation::Committed { op, .. } if self.at_the_end(seen, id) => {
                self.record(seen, 40, Merge::Phase, format!("commit[s] op {op}"));
            }
            Observation::Truncated { op } if op < end && !loading => {
                let lost = self.focus.ops.iter().any(|focused| (op + 1..=end).contains(focused));
                let weight = match (names, lost) {
                    (true, true) => 92,
                    (false, true) => 50,
                    (true, false) => 40,
                    (false, false) => 10,
                };
                let but =
                    if commit > op { format!(", though it had committed up to op {commit}") } else { String::new() };
                let verb = format!("cut[s] [its] log, which ended at op {end}, off after op {op}{but}");
                self.record(seen, weight, Merge::Phase, verb);
            }
            Observation::Damaged { op } => {
                let weight = if self.focus.ops.contains(&op) { 85 } else { 45 };
                self.record(seen, weight, Merge::Phase, format!("find[s] the entry at op {op} damaged"));
            }
            Observation::Repaired { op } if self.focus.ops.contains(&op) => {
                self.record(seen, 55, Merge::Phase, format!("get[s] the entry at op {op} from another"));
            }
            Observation::Loaded { op, content } if self.at_the_end(seen, id) => {
                self.record(
                    seen,
                    80,
                    Merge::Phase,
                    format!("take[s] {} for the entry at op {op} from [its] disk", short(content)),
                );
            }
            _ => {}
        }
        for (weight, verb) in told {
            self.record(seen, weight, Merge::Phase, verb);
        }
    }

    /// The messages about an op of the focus that were lost. They matter where something fails to happen.
    pub(super) fn losses(&mut self, seen: &Seen, id: ReplicaId) {
        if let Observation::Dropped { to, kind: kind @ (MessageKind::Prepare | MessageKind::PrepareOk), .. } = seen.what
            && let Some((_, _, op)) = self.touched.filter(|(event, by, _)| (*event, *by) == (seen.event, id))
        {
            let weight = if self.focus.absence { 91 } else { 50 };
            self.record(seen, weight, Merge::Run, format!("send[s] {to} a {kind:?} for op {op}, which is lost"));
        }
    }

    fn commits(&mut self, seen: &Seen, id: ReplicaId, op: u64, entry: EntryHash) {
        let held = short(entry);
        match self.committed.get(&op).copied() {
            _ if entry == 0 => {
                self.record(seen, 95, Merge::Phase, format!("commit[s] op {op}, where [it] hold[s] no entry"));
            }
            None => {
                self.committed.insert(op, (entry, id));
                let holders = self.holders.get(&(op, entry)).cloned().unwrap_or_default();
                let quorum = u32::from(self.case.config.cluster.replication_quorum);
                let few = if (holders.len() as u32) < quorum { "only " } else { "" };
                let holders = match holders.len() {
                    0 => "no replica".to_string(),
                    _ => format!("{few}{}", phrase::replicas(holders.into_iter().map(ReplicaId))),
                };
                let reports_them = self.cluster_view.replicas.iter().any(|replica| replica.acknowledged.is_some());
                let mut verb = format!("commit[s] op {op} ({held})");
                if self.places.is_empty() && reports_them {
                    verb = format!("{verb}, which {holders} had acknowledged");
                }
                self.record(seen, 90, Merge::Phase, verb);
                self.start_phase();
            }
            Some((other, by)) if other != entry => {
                let verb = format!("commit[s] {held} at op {op}, where {by} committed {}", short(other));
                self.record(seen, 95, Merge::Phase, verb);
            }
            Some(_) => {
                let weight = if self.focus.names(id) { 70 } else { 46 };
                self.record(seen, weight, Merge::Phase, format!("commit[s] op {op}, too"));
            }
        }
    }

    /// Facts about views: requested, voted for, started.
    pub(super) fn views(&mut self, seen: &Seen, id: ReplicaId) {
        let near = |view: u64| self.focus.views.contains(&view);
        match seen.what {
            Observation::ViewChangeWanted { view } => {
                let weight = if self.focus.judges_by(&seen.what) { 62 } else { 24 };
                self.record(seen, weight, Merge::Run, format!("ask[s] for a view change to view {view}"));
            }
            Observation::ViewChangeStarted { view } => {
                self.describe_initial_state(seen);
                let weight = if near(view) { 57 } else { 25 };
                self.record(seen, weight, Merge::Run, format!("leave[s] for view {view}"));
            }
            Observation::Voted { view, last_normal, op, commit } => {
                self.votes.entry(view).or_default().push((seen.event, id));
                let weight = if near(view) { 71 } else { 22 };
                let verb = format!(
                    "vote[s] for view {view} with a log up to op {op}, last normal in view {last_normal}, commit number {commit}"
                );
                self.record(seen, weight, Merge::Run, verb);
            }
            Observation::VotedFor { view, candidate } if !self.cluster_view.replicas[id.index()].loading => {
                self.candidates.entry((view, id)).or_default().insert(candidate);
                let weight = if near(view) { 74 } else { 23 };
                self.record(seen, weight, Merge::Phase, format!("give[s] [its] vote in view {view} to {candidate}"));
            }
            Observation::ViewStarted { view, op, commit, primary: true } if view > 0 => {
                self.describe_initial_state(seen);
                let weight = if near(view) { 90 } else { 60 };
                let known = self.past.cone(&[(seen.event, id)]);
                let votes = self.votes.get(&view).into_iter().flatten().filter(|(event, id)| known.has(*event, *id));
                let is_for_it =
                    |voter: &ReplicaId| self.candidates.get(&(view, *voter)).is_none_or(|those| those.has(id));
                let votes: BTreeSet<ReplicaId> = votes.map(|(_, id)| *id).filter(is_for_it).collect();
                let votes = match votes.len() {
                    0 => String::new(),
                    _ => format!(" on the votes of {}", phrase::replicas(votes)),
                };
                let past = if commit > op { ", past its end" } else { "" };
                let verb =
                    format!("lead[s] view {view}{votes}, with a log up to op {op} and commit number {commit}{past}");
                self.record(seen, weight, Merge::Phase, verb);
                self.start_phase();
            }
            Observation::ViewStarted { view, op, commit, primary: false } if view > 0 => {
                let weight = if near(view) { 61 } else { 21 };
                let past = if commit > op { ", past its end" } else { "" };
                let verb =
                    format!("follow[s] into view {view}, with a log up to op {op} and commit number {commit}{past}");
                self.record(seen, weight, Merge::Phase, verb);
            }
            Observation::Abdicated { view } => {
                self.record(seen, 70, Merge::Run, format!("step[s] down as the primary of view {view}"));
            }
            Observation::CommitStalled { view } => {
                self.record(seen, 52, Merge::Run, format!("notice[s] that nothing is committed in view {view}"));
            }
            Observation::Rejected { kind, why } => {
                let verb = format!("refuse[s] a {kind:?}: {}", format::spaced(&format!("{why:?}")));
                if self.at_the_end(seen, id) {
                    self.record(seen, 90, Merge::Phase, verb);
                } else if self.focus.absence && self.cluster_view.healed {
                    self.record(seen, 64, Merge::Habit, verb);
                }
            }
            Observation::Panicked => self.record(seen, 100, Merge::Phase, "panic[s]".to_string()),
            Observation::PropertyBroken { property } => {
                self.record(seen, 96, Merge::Run, format!("break[s] the assertion {:?}", property.message));
            }
            Observation::Custom { what } => {
                // No invariant of all systems knows it, so it matters to the system's own ones.
                let weight = if self.focus.kinds == 0 && self.focus.names(id) { 86 } else { 40 };
                self.record(seen, weight, Merge::Last, format!("report[s]{REPORTS}{what}"));
            }
            Observation::PropertyReached { property } if is_milestone(property.kind) => {
                self.record(seen, 53, Merge::Run, format!("meet[s] the assertion {:?}", property.message));
            }
            _ => {}
        }
    }

    /// Facts about crashes and the state that remains after them.
    pub(super) fn restarts(&mut self, seen: &Seen, id: ReplicaId) {
        let replica = &self.cluster_view.replicas[id.index()];
        match seen.what {
            Observation::Crashed => {
                self.promised.insert(id.0, replica.acknowledged.map_or(0, |(_, op, _)| op));
            }
            Observation::Recovered { view, op, .. } => {
                let Some(promised) = self.promised.get(&id.0).copied() else { return };
                let (weight, but) = if promised > op {
                    (91, format!(", though [it] had acknowledged op {promised}"))
                } else {
                    (if self.focus.names(id) { 78 } else { 58 }, String::new())
                };
                let verb = format!("restart[s] and find[s] a log up to op {op} on [its] disk, view {view}{but}");
                let verb = if self.places.is_empty() { verb } else { "restart[s] from [its] disk".to_string() };
                self.record(seen, weight, Merge::Phase, verb);
            }
            Observation::StateTransferStarted { at_least } => {
                let weight = if self.focus.judges_by(&seen.what) { 72 } else { 42 };
                let verb = match at_least {
                    0 => "begin[s] to receive a whole state".to_string(),
                    _ => format!("ask[s] for a whole state, of op {at_least} at least"),
                };
                self.record(seen, weight, Merge::Habit, verb);
            }
            Observation::StateInstalled { op, last, .. } => {
                let weight = if self.focus.judges_by(&seen.what) || self.focus.names(id) { 84 } else { 44 };
                let how = if replica.loading { "find[s] on [its] disk" } else { "install[s]" };
                let verb = format!("{how} the state after op {op}, with a log up to op {last}");
                self.record(seen, weight, Merge::Phase, verb);
            }
            Observation::Checkpointed { op, .. } => {
                let weight = if self.focus.judges_by(&seen.what) && self.focus.names(id) { 66 } else { 20 };
                self.record(seen, weight, Merge::Last, format!("hold[s] a durable checkpoint after op {op}"));
            }
            Observation::LogDropped { op } => {
                let weight = if self.focus.judges_by(&seen.what) && self.focus.names(id) { 54 } else { 15 };
                self.record(
                    seen,
                    weight,
                    Merge::Last,
                    format!("drop[s] [its] log up to op {op}, which a checkpoint covers"),
                );
            }
            Observation::RepairRequested { peer, from, to } => {
                let focused = self.focus.ops.range(from..=to.max(from)).next().is_some();
                if self.focus.judges_by(&seen.what) && self.focus.names(id) {
                    self.record(seen, 67, Merge::Habit, format!("ask[s] {peer} for missing entries"));
                } else if focused {
                    self.record(seen, 36, Merge::Habit, format!("ask[s] for ops {from} to {to}, which [it] lack[s]"));
                } else if self.focus.absence && self.cluster_view.healed {
                    self.record(seen, 63, Merge::Habit, "ask[s] for entries that [it] lack[s]".to_string());
                }
            }
            Observation::RepairEnded { peer, answered: false } if self.focus.judges_by(&seen.what) => {
                self.record(seen, 55, Merge::Habit, format!("get[s] no answer from {peer} in time"));
            }
            Observation::Holding { items, bytes }
                if self.at_the_end(seen, id) && self.violation.invariant == resource_limits::NAME =>
            {
                self.record(
                    seen,
                    93,
                    Merge::Phase,
                    format!("hold[s] {items} items of {bytes} bytes outside [its] log"),
                );
            }
            _ => {}
        }
    }
}

/// Whether it says something of the run that a property of this kind was reached.
fn is_milestone(kind: PropertyKind) -> bool {
    matches!(kind, PropertyKind::Sometimes | PropertyKind::Reachable)
}
