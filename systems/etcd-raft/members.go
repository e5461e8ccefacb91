// Changes of the members, as a careful user makes them.
//
// New members are learners until they have caught up. Several changes at once take the joint way, which the leader leaves by a
// proposal of its own. A leader hands over before it is removed. A change is in force when it is applied.

package main

import (
	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
	"go.etcd.io/etcd/raft/tracker"
)

const nodesMax = 32

// set has bit n for replica n, as in vopr.h.
type set uint32

func setOf(nodes ...uint64) (s set) {
	for _, node := range nodes {
		s |= 1 << (node - 1)
	}
	return s
}

func (s set) nodes() (nodes []uint64) {
	for node := uint64(1); node <= nodesMax; node++ {
		if s&setOf(node) != 0 {
			nodes = append(nodes, node)
		}
	}
	return nodes
}

// voters has two equal sets, except on the joint way.
type voters struct{ old, new set }

func votersOf(members *pb.ConfState) voters {
	if len(members.VotersOutgoing) == 0 {
		return voters{setOf(members.Voters...), setOf(members.Voters...)}
	}
	return voters{setOf(members.VotersOutgoing...), setOf(members.Voters...)}
}

func nodesOf(members *pb.ConfState) set {
	return setOf(members.Voters...) | setOf(members.VotersOutgoing...) | setOf(members.Learners...)
}

// wish takes the administrator's request. The next ticks carry it out.
func (r *replica) wish(members set) {
	switch {
	case !r.reported.leads || r.wanted == members:
	case r.wanted != 0:
		r.host.changeRefused(members)
	default:
		r.host.changeStarted(members)
		r.wanted = members
	}
}

// advanceChange takes the leader's next step towards the wanted members, if it can.
func (r *replica) advanceChange() {
	if !r.reported.leads {
		r.wanted = 0
		return
	}
	now, learners := votersOf(&r.storage.members), setOf(r.storage.members.Learners...)
	if now == (voters{r.wanted, r.wanted}) {
		r.wanted = 0
	}
	joint := now.old != now.new
	if r.wanted == 0 && !joint || r.mayBeChanging() {
		return
	}
	var change pb.ConfChangeV2
	add := func(kind pb.ConfChangeType, nodes set) {
		for _, node := range nodes.nodes() {
			change.Changes = append(change.Changes, pb.ConfChangeSingle{Type: kind, NodeID: node})
		}
	}
	added := r.wanted &^ now.new
	switch {
	case joint:
		// An empty change leaves the joint way.
	case added&^learners != 0:
		// One at a time: several would be joint.
		add(pb.ConfChangeAddLearnerNode, setOf((added &^ learners).nodes()[0]))
	case added&^r.caughtUp() != 0:
		return
	default:
		add(pb.ConfChangeAddNode, added)
		add(pb.ConfChangeRemoveNode, now.new&^r.wanted)
		// With the default, the library leaves the joint way by itself, and panics: results/findings/etcd-raft.md.
		if len(change.Changes) > 1 && variant != autoLeave {
			change.Transition = pb.ConfChangeTransitionJointExplicit
		}
	}
	self := setOf(r.id)
	removesLeader := joint && now.new&self == 0 || !joint && now.new^r.wanted == self
	if removesLeader && variant != leaderRemovesItself {
		r.handOver(now.new &^ self)
		return
	}
	// The next tick tries again if the library drops it.
	_ = r.node.ProposeConfChange(change)
}

// handOver asks the voter with the longest log to lead. A leader that goes may leave nobody behind who can be elected.
func (r *replica) handOver(voters set) {
	var successor, longest uint64
	r.node.WithProgress(func(node uint64, _ raft.ProgressType, progress tracker.Progress) {
		if voters&setOf(node) != 0 && progress.RecentActive && progress.Match > longest {
			successor, longest = node, progress.Match
		}
	})
	if successor != raft.None && r.node.BasicStatus().LeadTransferee == raft.None {
		r.node.TransferLeader(successor)
	}
}

// mayBeChanging says whether the log has a change that is not applied, or an entry of an earlier leader. The library would replace
// another change by an empty entry.
func (r *replica) mayBeChanging() bool {
	for _, entry := range r.storage.after(r.applied) {
		if entry.Type != pb.EntryNormal || entry.Term < r.reported.term {
			return true
		}
	}
	return false
}

func (r *replica) caughtUp() (nodes set) {
	r.node.WithProgress(func(node uint64, _ raft.ProgressType, progress tracker.Progress) {
		if progress.Match >= r.applied {
			nodes |= setOf(node)
		}
	})
	return nodes
}

func (r *replica) applyChange(entry *pb.Entry) {
	var change pb.ConfChangeV2
	must(change.Unmarshal(entry.Data))
	before := votersOf(&r.storage.members)
	r.storage.members = *r.node.ApplyConfChange(change)
	if now := votersOf(&r.storage.members); now != before {
		r.host.reconfigured(entry.Index, now)
	}
}

// stepDownIfRemoved starts the node anew, for a leader may inherit the entry that removes it. The library leaves it in office,
// where it drops all proposals and keeps the others from an election, and has no call to depose it.
func (r *replica) stepDownIfRemoved() {
	if r.reported.leads && nodesOf(&r.storage.members)&setOf(r.id) == 0 {
		r.open()
		r.reportRole()
	}
}
