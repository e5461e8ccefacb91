// The election timeout, drawn by vopr.
//
// The library draws it from a generator that all nodes of a process share, which is seeded from the clock and cannot be set.
// But it reads the value only in a tick. So the adapter overwrites the private field before each tick.

package main

import (
	"reflect"

	"go.etcd.io/etcd/raft"
)

type electionTimeout struct {
	field *int
	ticks int
	// The role that `ticks` was drawn for.
	term uint64
	role raft.SoftState
}

func timeoutOf(node *raft.RawNode) electionTimeout {
	field := reflect.ValueOf(node).Elem().FieldByName("raft").Elem().FieldByName("randomizedElectionTimeout")
	if field.Kind() != reflect.Int {
		panic("this version of the library has no field randomizedElectionTimeout")
	}
	return electionTimeout{field: (*int)(field.Addr().UnsafePointer())}
}

// follow draws anew for each new role, from the same range as the library.
func (t *electionTimeout) follow(status raft.BasicStatus, h host, shortest int) {
	if t.ticks == 0 || t.term != status.Term || t.role != status.SoftState {
		t.ticks, t.term, t.role = shortest+h.below(shortest), status.Term, status.SoftState
	}
}

func (t *electionTimeout) enforce() { *t.field = t.ticks }
