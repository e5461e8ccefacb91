// etcd's raft behind vopr.h. This file has the functions that vopr calls, through table.c.
//
// The adapter uses RawNode, which starts no goroutine and reads no clock. A term is a view, an index an op, and replica n is
// node n + 1. Left out: reads past the log, which vopr.h lacks, and entries that are applied late.
package main

// #cgo CFLAGS: -I${SRCDIR}/../c-host
// #include "vopr.h"
import "C"

import (
	"runtime/cgo"
	"unsafe"
)

// A shared library needs it, and never calls it.
func main() {}

// copied returns bytes of vopr as bytes of Go, which outlive the call.
func copied(data unsafe.Pointer, length C.size_t) []byte {
	return C.GoBytes(data, C.int(length))
}

// deliver passes an event to a replica, and does all that follows from it.
func deliver(number C.uintptr_t, v *C.struct_vopr, event func(*replica)) {
	r := cgo.Handle(number).Value().(*replica)
	r.host = host{v}
	// Otherwise a panic would end the process.
	defer func() {
		if why := recover(); why != nil {
			r.host.fail(why)
		}
	}()
	event(r)
	r.work()
}

//export onBoot
func onBoot(v *C.struct_vopr, s *C.struct_vopr_start) C.uintptr_t {
	settings := settings{
		id:                 uint64(s.id) + 1,
		heartbeat:          uint64(s.heartbeat),
		electionTimeout:    uint64(s.election_timeout),
		preVote:            s.pre_vote != 0,
		checkpointInterval: uint64(s.checkpoint_interval),
		members:            set(s.members),
	}
	var records [][]byte
	for _, record := range unsafe.Slice(s.records, s.record_count) {
		records = append(records, copied(record.data, record.length))
	}
	number := C.uintptr_t(cgo.NewHandle(&replica{settings: settings}))
	deliver(number, v, func(r *replica) { r.boot(records) })
	return number
}

//export onCrash
func onCrash(number C.uintptr_t) {
	cgo.Handle(number).Delete()
}

//export onMessage
func onMessage(number C.uintptr_t, v *C.struct_vopr, bytes unsafe.Pointer, length C.size_t) {
	deliver(number, v, func(r *replica) { r.receive(copied(bytes, length)) })
}

//export onRequest
func onRequest(number C.uintptr_t, v *C.struct_vopr, command unsafe.Pointer, length C.size_t) {
	// The client asks again if the library drops the command.
	deliver(number, v, func(r *replica) { _ = r.node.Propose(copied(command, length)) })
}

//export onTick
func onTick(number C.uintptr_t, v *C.struct_vopr) {
	deliver(number, v, (*replica).tick)
}

//export onReconfigure
func onReconfigure(number C.uintptr_t, v *C.struct_vopr, members C.uint32_t) {
	deliver(number, v, func(r *replica) { r.wish(set(members)) })
}

//export onTransfer
func onTransfer(number C.uintptr_t, v *C.struct_vopr, to C.uint32_t) {
	deliver(number, v, func(r *replica) { r.node.TransferLeader(uint64(to) + 1) })
}
