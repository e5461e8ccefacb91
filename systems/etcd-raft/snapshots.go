// Snapshots, of the replica's own state and from a leader. Each begins a new log on the disk.

package main

import (
	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

func (r *replica) install(ready *raft.Ready) {
	r.host.transferStarted()
	r.host.replace(r.storage.install(ready.Snapshot, ready.HardState))
	r.host.sync()
	r.reportSnapshot(&ready.Snapshot)
	r.applied = ready.Snapshot.Metadata.Index
}

func (r *replica) checkpointIfDue() {
	last, err := r.storage.Snapshot()
	must(err)
	outdated := !raft.IsEmptySnap(last) && accepting(&r.storage.members)&^accepting(&last.Metadata.ConfState) != 0
	if r.checkpointInterval == 0 || r.applied < last.Metadata.Index+r.checkpointInterval && !outdated {
		return
	}
	// Some entries stay in memory, for followers that are a little behind.
	snapshot, dropped, record := r.storage.compact(r.applied, r.host.state(), r.checkpointInterval/2)
	r.host.replace(record)
	r.host.sync()
	r.host.checkpointed(&snapshot, dropped)
}

// accepting returns the nodes that accept a snapshot with these members. Voters that are on their way out do not.
func accepting(members *pb.ConfState) set {
	if variant == keepsJointSnapshot {
		return nodesOf(members)
	}
	return setOf(members.Voters...) | setOf(members.Learners...)
}
