// What a replica can ask of vopr, in the types of Go and of the library. vopr.h describes each call.

package main

// #include <stdlib.h>
// #include "calls.h"
import "C"

import (
	"fmt"
	"unsafe"

	pb "go.etcd.io/etcd/raft/raftpb"
)

// host is valid during one call from vopr.
type host struct{ v *C.struct_vopr }

type u64 = C.uint64_t

func pointer(bytes []byte) unsafe.Pointer {
	if len(bytes) == 0 {
		return nil
	}
	return unsafe.Pointer(&bytes[0])
}

func length(bytes []byte) C.size_t { return C.size_t(len(bytes)) }

func (h host) below(bound int) int  { return int(uint64(C.call_random(h.v)) % uint64(bound)) }
func (h host) setTimer(span uint64) { C.call_set_timer(h.v, 0, u64(span)) }

func (h host) send(m *pb.Message) {
	bytes := encode(m)
	C.call_send(h.v, C.uint32_t(m.To-1), kind(m), pointer(bytes), length(bytes))
}

func kind(m *pb.Message) C.enum_vopr_kind {
	switch {
	case m.Type == pb.MsgProp:
		return C.VOPR_REQUEST
	case m.Type == pb.MsgApp && len(m.Entries) > 0:
		return C.VOPR_PREPARE
	case m.Type == pb.MsgApp || m.Type == pb.MsgHeartbeat:
		return C.VOPR_COMMIT
	case m.Type == pb.MsgAppResp && m.Reject:
		return C.VOPR_REQUEST_REPAIR
	case m.Type == pb.MsgAppResp:
		return C.VOPR_PREPARE_OK
	case m.Type == pb.MsgVote:
		return C.VOPR_START_VIEW_CHANGE
	case m.Type == pb.MsgVoteResp && !m.Reject:
		return C.VOPR_DO_VIEW_CHANGE
	case m.Type == pb.MsgSnap:
		return C.VOPR_STATE
	}
	return C.VOPR_OTHER
}

func (h host) write(record []byte)   { C.call_write(h.v, pointer(record), length(record), 0) }
func (h host) replace(record []byte) { C.call_replace(h.v, pointer(record), length(record), 0) }

// sync returns at once. vopr holds back all that follows until the records are durable.
func (h host) sync() { C.call_sync(h.v) }

func (h host) appended(e *pb.Entry) {
	C.call_appended(h.v, u64(e.Index), u64(e.Term), pointer(e.Data), length(e.Data))
}

func (h host) committed(index uint64, command []byte) {
	C.call_committed(h.v, u64(index), pointer(command), length(command))
}

func (h host) truncated(index uint64)          { C.call_truncated(h.v, u64(index)) }
func (h host) recovered(term uint64)           { C.call_recovered(h.v, u64(term)) }
func (h host) acknowledged(term, index uint64) { C.call_acknowledged(h.v, u64(term), u64(index)) }

func (h host) viewChange(term uint64)     { C.call_view_change(h.v, u64(term)) }
func (h host) voted(term uint64)          { C.call_voted(h.v, u64(term)) }
func (h host) votedFor(term, node uint64) { C.call_voted_for(h.v, u64(term), C.uint32_t(node-1)) }
func (h host) viewStarted(term uint64, leads bool) {
	C.call_view_started(h.v, u64(term), C._Bool(leads))
}
func (h host) abdicated(term uint64) { C.call_abdicated(h.v, u64(term)) }

func (h host) state() []byte {
	state := C.call_state(h.v)
	return copied(state.data, state.length)
}

func (h host) checkpointed(s *pb.Snapshot, dropped uint64) {
	C.call_checkpointed(h.v, u64(s.Metadata.Index), pointer(s.Data), length(s.Data), u64(dropped))
}

func (h host) transferStarted() { C.call_transfer_started(h.v) }

func (h host) installed(s *pb.Snapshot) {
	C.call_installed(h.v, u64(s.Metadata.Index), pointer(s.Data), length(s.Data))
}

func (h host) changeStarted(members set) { C.call_change_started(h.v, C.uint32_t(members)) }
func (h host) changeRefused(members set) { C.call_change_refused(h.v, C.uint32_t(members)) }

func (h host) reconfigured(index uint64, now voters) {
	if uintptr(h.v.size) <= unsafe.Offsetof(h.v.reconfigured) {
		panic("this vopr is too old for changes of the members: its vopr.h lacks reconfigured")
	}
	C.call_reconfigured(h.v, u64(index), C.uint32_t(now.old), C.uint32_t(now.new))
}

func (h host) fail(why any) {
	message := C.CString(fmt.Sprint(why))
	defer C.free(unsafe.Pointer(message))
	C.call_panic(h.v, message)
}
