// The user of a RawNode: it passes events in, and handles one Ready after the other.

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
		r.handle(&ready)
		r.node.Advance(ready)
		r.stepDownIfRemoved()
		r.checkpointIfDue()
	}
	r.timeout.follow(r.node.BasicStatus(), r.host, r.config.ElectionTick)
}

func (r *replica) handle(ready *raft.Ready) {
	r.reportRole()
	if !raft.IsEmptySnap(ready.Snapshot) {
		r.install(ready)
	}
	r.reportEntries(ready.Entries)
	// A leader may send entries while it writes them, but nothing before a new hard state is stored.
	early := r.reported.leads && raft.IsEmptyHardState(ready.HardState)
	if early {
		r.send(ready.Messages)
	}
	// A leader stores a commit index after it has reported it. Otherwise a crash in between would leave a commit that nobody was
	// seen to decide on.
	first := ready.HardState
	if r.node.BasicStatus().RaftState == raft.StateLeader && !raft.IsEmptyHardState(first) {
		first.Commit = r.storage.hardState.Commit
	}
	r.store(first, ready.Entries)
	if ready.MustSync && !forgetsSync(ready) {
		r.host.sync()
	}
	r.reportDurable(ready)
	r.execute(ready.CommittedEntries)
	r.store(ready.HardState, nil)
	if !early {
		r.send(ready.Messages)
	}
	// Only now: the voters before a change have decided on all entries that come with it.
	for i := range ready.CommittedEntries {
		if entry := &ready.CommittedEntries[i]; entry.Type != pb.EntryNormal {
			r.applyChange(entry)
		}
	}
}

func (r *replica) store(hardState pb.HardState, entries []pb.Entry) {
	stored := &r.storage.hardState
	same := hardState.Term == stored.Term && hardState.Vote == stored.Vote && hardState.Commit == stored.Commit
	if len(entries) > 0 || !same && !raft.IsEmptyHardState(hardState) {
		r.host.write(r.storage.append(hardState, entries))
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

func (r *replica) execute(entries []pb.Entry) {
	for _, entry := range entries {
		if entry.Type == pb.EntryNormal {
			r.host.committed(entry.Index, entry.Data)
		} else {
			r.host.committed(entry.Index, nil)
		}
		r.applied = entry.Index
	}
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
