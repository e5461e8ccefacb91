// What vopr is told of a replica's terms, votes and log.
//
// A replica takes part in a term once it leads it, or once it follows a leader and holds an entry of that term: then its log is
// a beginning of its leader's.

package main

import (
	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

// reported is what vopr has last heard.
type reported struct {
	term      uint64
	leads     bool
	takesPart bool
	// The last term in which this process has reported a vote.
	voted uint64
	// The term of the last entry.
	lastTerm uint64
}

func (r *replica) reportStart() {
	status := r.node.BasicStatus()
	if status.Vote != raft.None {
		r.host.votedFor(status.Term, status.Vote)
	}
	r.host.recovered(status.Term)
	r.reported.term = status.Term
}

func (r *replica) reportSnapshot(snapshot *pb.Snapshot) {
	r.host.installed(snapshot)
	r.reported.lastTerm = snapshot.Metadata.Term
}

func (r *replica) reportEntries(entries []pb.Entry) {
	if len(entries) > 0 {
		// vopr ignores this if the log ends there.
		r.host.truncated(entries[0].Index - 1)
	}
	for i := range entries {
		r.host.appended(&entries[i])
		r.reported.lastTerm = entries[i].Term
	}
}

func (r *replica) reportRole() {
	status, told := r.node.BasicStatus(), &r.reported
	leads := status.RaftState == raft.StateLeader
	if status.Term > told.term {
		told.term, told.leads, told.takesPart = status.Term, false, false
		r.host.viewChange(told.term)
	}
	switch {
	case told.leads && !leads:
		told.leads, told.takesPart = false, false
		r.host.abdicated(told.term)
	case told.takesPart:
	// A single voter leads at once. It counts as the leader when its vote is durable.
	case leads && told.voted == told.term, !leads && status.Lead != raft.None && told.lastTerm == told.term:
		told.leads, told.takesPart = leads, true
		r.host.viewStarted(told.term, leads)
	}
}

// reportDurable reports the promises that a replica makes to itself, when a Ready is stored.
func (r *replica) reportDurable(ready *raft.Ready) {
	state := r.node.BasicStatus().RaftState
	if r.reported.voted < r.reported.term && (state == raft.StateCandidate || state == raft.StateLeader) {
		r.reportVote(r.id)
	}
	r.reportRole()
	if n := len(ready.Entries); n > 0 && r.reported.leads {
		r.host.acknowledged(r.reported.term, ready.Entries[n-1].Index)
	}
}

// reportPromise reports what a message promises to its receiver.
func (r *replica) reportPromise(m *pb.Message) {
	switch {
	case m.Reject:
	case m.Type == pb.MsgAppResp:
		r.host.acknowledged(m.Term, m.Index)
	case m.Type == pb.MsgVoteResp:
		r.reportVote(m.To)
	}
}

func (r *replica) reportVote(candidate uint64) {
	if r.reported.voted < r.reported.term {
		r.reported.voted = r.reported.term
		r.host.voted(r.reported.term)
	}
	r.host.votedFor(r.reported.term, candidate)
}
