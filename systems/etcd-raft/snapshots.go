// Snapshots, of the replica's own state and from a leader. Each begins a new log on the disk.

package main

import "go.etcd.io/etcd/raft"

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
	// A node refuses a snapshot from before it joined.
	outdated := !raft.IsEmptySnap(last) && nodesOf(&r.storage.members)&^nodesOf(&last.Metadata.ConfState) != 0
	if r.checkpointInterval == 0 || r.applied < last.Metadata.Index+r.checkpointInterval && !outdated {
		return
	}
	// Some entries stay in memory, for followers that are a little behind.
	snapshot, dropped, record := r.storage.compact(r.applied, r.host.state(), r.checkpointInterval/2)
	r.host.replace(record)
	r.host.sync()
	r.host.checkpointed(&snapshot, dropped)
}
