//! The reasons of votes, and of the start of a view.
//!
//! 1. A replica votes for one candidate in a view, or else for one that leads it already (`view_quorum`).
//! 2. After a restart in that view, it still knows that it has voted, or has an entry of the view, for which it refuses
//!    every other candidate (`vsr_recovery_safety`).
//! 3. Raft: the candidate's log is at least as new as the voter's, by the view and the op of the last entry
//!    (`vsr_view_change_safety`).
//! 4. A primary starts its view when a quorum's votes for it have reached it (`view_quorum`).
//! 5. It starts with the newest log among a quorum of these votes (`vsr_view_change_safety`).
//!
//! Source: Ongaro's thesis, sections 3.4, 3.6.1 and 3.8; Ng, Haridi and Carbone, "Omni-Paxos" (2023), on the prepare phase.
//! Rules 1 to 3 need `VotedFor`; without it, a vote counts for every candidate of its view.

use crate::base::ids::{REPLICAS_MAX, ReplicaId, ReplicaSet};
use crate::config::membership::lacking;
use crate::config::spec::Cluster;
use crate::invariants::replication::{view_quorum, vsr_recovery_safety, vsr_view_change_safety};
use crate::invariants::support::{ByView, Context, Violation};
use crate::protocol::observation::{EntryHash, Observation};
use crate::protocol::profile::Family;

use super::knowledge::Knowledge;
use super::those;

/// The first vote of a replica in a view, with one of its disks.
#[derive(Clone, Copy, Debug)]
struct Vote {
    /// How many disks the replica had before.
    disk: u32,
    event: u64,
    /// The last normal view and the last op, by which logs are ranked.
    rank: (u64, u64),
    /// The entry at that op.
    last: Option<EntryHash>,
}

#[derive(Clone, Debug, Default)]
struct View {
    votes: [Option<Vote>; REPLICAS_MAX],
    /// The votes of replicas that had voted in this view with an earlier disk.
    repeated: Vec<(ReplicaId, Vote)>,
    /// For whom each replica has voted.
    candidates: [ReplicaSet; REPLICAS_MAX],
    /// The best rank with which each replica may have stood, if its first vote does not tell: that was reported late, or with
    /// another disk.
    stood: [(u64, u64); REPLICAS_MAX],
    primary: Option<ReplicaId>,
}

impl View {
    /// The votes of a replica, one for each disk, the latest last.
    fn votes_of(&self, voter: ReplicaId) -> impl Iterator<Item = Vote> {
        let repeated = self.repeated.iter().filter(move |(id, _)| *id == voter).map(|(_, vote)| *vote);
        self.votes[voter.index()].into_iter().chain(repeated)
    }
}

#[derive(Clone, Debug, Default)]
pub(super) struct Votes {
    views: ByView<View>,
    /// The last vote that each replica has given with its present disk: the view and the candidate.
    given: [Option<(u64, ReplicaId)>; REPLICAS_MAX],
    /// The view of the vote that each replica has found at its last start.
    found: [Option<u64>; REPLICAS_MAX],
    /// How often the disk of each replica was replaced.
    disks: [u32; REPLICAS_MAX],
}

impl Votes {
    pub(super) fn observe(
        &mut self,
        context: &Context<'_>,
        family: Family,
        cluster: &Cluster,
        knowledge: &Knowledge,
    ) -> Option<Box<Violation>> {
        let (id, me) = (context.id, context.me);
        match context.seen.what {
            Observation::Voted { view, last_normal, op, .. } => {
                // While its vote was written, the replica may have taken entries from a later primary.
                let (rank, last) = if me.view > view { ((0, 0), None) } else { ((last_normal, op), me.entry(op)) };
                let disk = self.disks[id.index()];
                let vote = Vote { disk, event: context.seen.event, rank, last: last.map(|held| held.entry) };
                let known = self.views.at(view);
                known.votes[id.index()].get_or_insert(vote);
                if known.votes_of(id).all(|earlier| earlier.disk != disk) {
                    known.repeated.push((id, vote));
                }
                if disk > 0 || me.view > view {
                    known.stood[id.index()] = (last_normal, op).max(known.stood[id.index()]);
                }
            }
            Observation::VotedFor { view, .. } if me.loading => self.found[id.index()] = Some(view),
            Observation::VotedFor { view, candidate } => return self.voted(context, view, candidate, family),
            Observation::ViewStarted { view, primary: true, .. } => {
                self.views.at(view).primary = Some(id);
                return self.started(context, view, cluster, knowledge);
            }
            Observation::Loading => self.found[id.index()] = None,
            Observation::Recovered { view, .. } => return self.recovered(context, view),
            // The replica is another node now, with a vote of its own.
            Observation::DiskReplaced => {
                self.given[id.index()] = None;
                self.disks[id.index()] += 1;
            }
            _ => {}
        }
        None
    }

    fn voted(
        &mut self,
        context: &Context<'_>,
        view: u64,
        candidate: ReplicaId,
        family: Family,
    ) -> Option<Box<Violation>> {
        let (id, me) = (context.id, context.me);
        let known = self.views.at(view);
        let asked = *known.votes.get(candidate.index())?;
        known.candidates[id.index()].insert(candidate);
        if let Some((before, other)) = self.given[id.index()].replace((view, candidate))
            && (before, known.primary == Some(candidate)) == (view, false)
            && other != candidate
        {
            return context.violation_with(
                candidate,
                view_quorum::NAME,
                "voted for two candidates in one view",
                format!("{id} keeps its vote for {other} in view {view}"),
                format!("it voted for {candidate}, too"),
            );
        }
        let (own, asked) = ((me.log.last()?.view, me.op()), asked?.rank.max(known.stood[candidate.index()]));
        // An entry of this view comes from the candidate itself, which has won meanwhile.
        if family != Family::Raft || me.view > view || own.0 >= view || own <= asked {
            return None;
        }
        context.violation_with(
            candidate,
            vsr_view_change_safety::NAME,
            "voted for a candidate with an older log",
            format!(
                "{id} votes in view {view} for a log as new as its own, which ends at op {} of view {}",
                own.1, own.0
            ),
            format!("that of {candidate} ends at op {} of view {}", asked.1, asked.0),
        )
    }

    fn recovered(&self, context: &Context<'_>, view: u64) -> Option<Box<Violation>> {
        let id = context.id;
        let (voted, candidate) = self.given[id.index()]?;
        let refuses_rivals = context.me.log.last().is_some_and(|last| last.view >= view);
        if voted != view || self.found[id.index()] == Some(view) || refuses_rivals || context.me.damaged {
            return None;
        }
        context.violation(
            vsr_recovery_safety::NAME,
            "recovered without its vote",
            format!("{id} comes back with its vote for {candidate} in view {view}"),
            "it came back in that view, and is free to vote again".to_owned(),
        )
    }

    fn started(
        &self,
        context: &Context<'_>,
        view: u64,
        cluster: &Cluster,
        knowledge: &Knowledge,
    ) -> Option<Box<Violation>> {
        let Context { id, me, cluster_view, .. } = *context;
        let (known, configuration) = (self.views.get(view)?, cluster_view.configuration(me));
        let lacks = |those| lacking(cluster, &configuration, those, cluster.view_change_quorum).is_some();
        // Otherwise, this is the second rule of `view_quorum`.
        if lacks(those(cluster, |voter| known.votes[voter.index()].is_some())) {
            return None;
        }
        let counted = |voter: ReplicaId| {
            let candidates = known.candidates[voter.index()];
            let has_arrived = move |vote: &Vote| voter == id || knowledge.told(id, voter).sent >= vote.event;
            // Another replica's vote may be from any of its disks, but the primary stands with the log that it has now.
            let replaced = if voter == id { known.votes_of(id).count().saturating_sub(1) } else { 0 };
            let is_for_me = candidates.is_empty() || candidates.has(id);
            known.votes_of(voter).skip(replaced).filter(move |vote| is_for_me && has_arrived(vote))
        };
        let voters = those(cluster, |voter| counted(voter).next().is_some());
        if lacks(voters) {
            return context.violation(
                view_quorum::NAME,
                "a view started on votes that its primary had not received",
                format!("{id} starts view {view} once a quorum's votes for it have arrived"),
                format!("it could have those of {voters} only"),
            );
        }
        let holds = |vote: &Vote| vote.rank.1 == 0 || me.entry(vote.rank.1).map(|held| held.entry) == vote.last;
        let newest = voters.iter().flat_map(counted).filter(holds).map(|vote| vote.rank).max();
        let is_covered = |voter| counted(voter).any(|vote| Some(vote.rank) <= newest);
        if !lacks(those(cluster, is_covered)) {
            return None;
        }
        let other = voters.iter().find(|voter| !is_covered(*voter))?;
        let (last_normal, op) = counted(other).last()?.rank;
        context.violation_with(
            other,
            vsr_view_change_safety::NAME,
            "a view started without the newest log of its votes",
            format!(
                "{id} starts view {view} with the log of {other}, up to op {op} of view {last_normal}, or a newer one"
            ),
            format!("its log ends at op {}, and lacks that entry", me.op()),
        )
    }
}
