// The user of a RawNode: it passes events in, and handles one Ready after the other in the order of the library's documentation.

package main

import (
	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

type replica struct {
	settings
	host     host
	config   raft.Config
	node     *raft.RawNode
	storage  storage
	applied  uint64
	timeout  electionTimeout
	reported reported
	// The members that the administrator wants of this leader; none if no change is under way.
	wanted set
	// For each node, the ticks until the snapshot that it was sent counts as lost.
	snapshotTicks [nodesMax + 1]int
}

func (r *replica) boot(records [][]byte) {
	snapshot, entries := r.storage.load(r.members, records)
	if !raft.IsEmptySnap(snapshot) {
		r.reportSnapshot(&snapshot)
		r.applied = snapshot.Metadata.Index
	}
	r.reportEntries(entries)
	r.config = r.drawConfig()
	r.open()
	r.reportStart()
	r.host.setTimer(r.tickSpan())
}

// open makes a follower from what is stored.
func (r *replica) open() {
	r.config.Applied = r.applied
	node, err := raft.NewRawNode(&r.config)
	must(err)
	r.node, r.timeout = node, timeoutOf(node)
}

func (r *replica) receive(bytes []byte) {
	var m pb.Message
	must(m.Unmarshal(bytes))
	// It refuses answers of nodes that were removed, and commands that it cannot take now.
	_ = r.node.Step(m)
}

func (r *replica) tick() {
	r.host.setTimer(r.tickSpan())
	for node := range r.snapshotTicks {
		if r.snapshotTicks[node] == 1 {
			// The library ignores this if the snapshot was answered.
			r.node.ReportSnapshot(uint64(node), raft.SnapshotFailure)
		}
		if r.snapshotTicks[node] > 0 {
			r.snapshotTicks[node]--
		}
	}
	r.timeout.enforce()
	r.node.Tick()
	// A Ready has one role, so that of the tick comes first.
	r.work()
	r.advanceChange()
}

func (r *replica) work() {
	for r.node.HasReady() {
		ready := r.node.Ready()
		r.reportRole()
		// A leader may send entries while it writes them, but nothing before its hard state is stored.
		early := r.reported.leads && raft.IsEmptyHardState(ready.HardState)
		if !raft.IsEmptySnap(ready.Snapshot) {
			r.install(&ready)
		}
		r.reportEntries(ready.Entries)
		if early {
			r.send(ready.Messages)
		}
		r.store(&ready)
		r.reportDurable(&ready)
		if !early {
			r.send(ready.Messages)
		}
		r.apply(ready.CommittedEntries)
		r.node.Advance(ready)
		r.stepDownIfRemoved()
		r.checkpointIfDue()
	}
	r.timeout.follow(r.node.BasicStatus(), r.host, r.config.ElectionTick)
}

func (r *replica) store(ready *raft.Ready) {
	if len(ready.Entries) == 0 && raft.IsEmptyHardState(ready.HardState) {
		return
	}
	r.host.write(r.storage.append(ready.HardState, ready.Entries))
	forgotten := variant == voteNotSynced && len(ready.Entries) == 0 || variant == entriesNotSynced && len(ready.Entries) > 0
	if ready.MustSync && !forgotten {
		r.host.sync()
	}
}

func (r *replica) send(messages []pb.Message) {
	for i := range messages {
		m := &messages[i]
		r.reportPromise(m)
		if m.Type == pb.MsgSnap {
			r.snapshotTicks[m.To] = r.config.ElectionTick
		}
		r.host.send(m)
	}
}

func (r *replica) apply(entries []pb.Entry) {
	// All commits are reported before a change among them: the voters before it have decided on them.
	for _, entry := range entries {
		if entry.Type == pb.EntryNormal {
			r.host.committed(entry.Index, entry.Data)
		} else {
			r.host.committed(entry.Index, nil)
		}
		r.applied = entry.Index
	}
	for i := range entries {
		if entries[i].Type != pb.EntryNormal {
			r.applyChange(&entries[i])
		}
	}
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
