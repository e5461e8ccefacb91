// The library's MemoryStorage, and the records from which it is rebuilt after a crash.
//
// A record is a snapshot, a hard state and entries, each behind its length. The first two may be empty. A crash keeps or loses a
// record as a whole.

package main

import (
	"encoding/binary"
	"math"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

type storage struct {
	*raft.MemoryStorage
	hardState pb.HardState
	// As they were last applied. So the first members need no entry in the log.
	members pb.ConfState
}

// InitialState is what a new RawNode begins with.
func (s *storage) InitialState() (pb.HardState, pb.ConfState, error) {
	return s.hardState, s.members, nil
}

// load rebuilds the storage. Returns the snapshot and the entries after it.
func (s *storage) load(first set, records [][]byte) (pb.Snapshot, []pb.Entry) {
	*s = storage{MemoryStorage: raft.NewMemoryStorage(), members: pb.ConfState{Voters: first.nodes()}}
	var last pb.Snapshot
	for _, record := range records {
		snapshot, hardState, entries := decodeRecord(record)
		if !raft.IsEmptySnap(snapshot) {
			must(s.ApplySnapshot(snapshot))
			last, s.members = snapshot, snapshot.Metadata.ConfState
		}
		s.keep(hardState, entries)
	}
	return last, s.after(last.Metadata.Index)
}

func (s *storage) keep(hardState pb.HardState, entries []pb.Entry) {
	if !raft.IsEmptyHardState(hardState) {
		s.hardState = hardState
	}
	must(s.Append(entries))
}

func (s *storage) after(index uint64) []pb.Entry {
	last, err := s.LastIndex()
	must(err)
	if last == index {
		return nil
	}
	entries, err := s.Entries(index+1, last+1, math.MaxUint64)
	must(err)
	return entries
}

// append returns the record to append to the log on the disk.
func (s *storage) append(hardState pb.HardState, entries []pb.Entry) []byte {
	s.keep(hardState, entries)
	return encodeRecord(pb.Snapshot{}, hardState, entries)
}

// install returns the first record of a new log.
func (s *storage) install(snapshot pb.Snapshot, hardState pb.HardState) []byte {
	must(s.ApplySnapshot(snapshot))
	s.members = snapshot.Metadata.ConfState
	s.keep(hardState, nil)
	return s.firstRecord(snapshot)
}

// compact makes a snapshot of a state, and drops all but `kept` entries before it. Returns the snapshot, the last dropped index,
// and the first record of a new log.
func (s *storage) compact(index uint64, state []byte, kept uint64) (pb.Snapshot, uint64, []byte) {
	snapshot, err := s.CreateSnapshot(index, &s.members, state)
	must(err)
	first, err := s.FirstIndex()
	must(err)
	dropped := first - 1
	if index > dropped+kept {
		dropped = index - kept
		must(s.Compact(dropped))
	}
	return snapshot, dropped, s.firstRecord(snapshot)
}

func (s *storage) firstRecord(snapshot pb.Snapshot) []byte {
	hardState := s.hardState
	if variant == snapshotWithoutHardState {
		hardState = pb.HardState{}
	}
	return encodeRecord(snapshot, hardState, s.after(snapshot.Metadata.Index))
}

type encodable interface{ Marshal() ([]byte, error) }

func encode(value encodable) []byte {
	bytes, err := value.Marshal()
	must(err)
	return bytes
}

func encodeRecord(snapshot pb.Snapshot, hardState pb.HardState, entries []pb.Entry) (record []byte) {
	put := func(part encodable) {
		bytes := encode(part)
		record = append(binary.AppendUvarint(record, uint64(len(bytes))), bytes...)
	}
	put(&snapshot)
	put(&hardState)
	for i := range entries {
		put(&entries[i])
	}
	return record
}

func decodeRecord(record []byte) (snapshot pb.Snapshot, hardState pb.HardState, entries []pb.Entry) {
	next := func() (part []byte) {
		size, head := binary.Uvarint(record)
		part, record = record[head:][:size], record[head:][size:]
		return part
	}
	must(snapshot.Unmarshal(next()))
	must(hardState.Unmarshal(next()))
	for len(record) > 0 {
		var entry pb.Entry
		must(entry.Unmarshal(next()))
		entries = append(entries, entry)
	}
	return snapshot, hardState, entries
}
