// The library's options: some follow from the case, and each start of a replica draws the others.

package main

import (
	"math"

	"go.etcd.io/etcd/raft"
)

// settings is what vopr tells a replica at its start. Times are in nanoseconds.
type settings struct {
	id                 uint64
	heartbeat          uint64
	electionTimeout    uint64
	preVote            bool
	checkpointInterval uint64
	members            set
}

const heartbeatTicks = 2

func (s *settings) tickSpan() uint64 { return s.heartbeat / heartbeatTicks }

func pick[T any](h host, values ...T) T { return values[h.below(len(values))] }

func (r *replica) drawConfig() raft.Config {
	electionTicks := int(r.electionTimeout / r.tickSpan())
	if electionTicks <= heartbeatTicks {
		electionTicks = heartbeatTicks + 1
	}
	config := raft.Config{
		ID:            r.id,
		ElectionTick:  electionTicks,
		HeartbeatTick: heartbeatTicks,
		Storage:       &r.storage,
		Logger:        logger{},
		// vopr.h expects that a leader without a quorum steps down.
		CheckQuorum: true,
		// All that is committed comes in one Ready, as `handle` needs it.
		MaxCommittedSizePerReady: math.MaxUint64,

		PreVote:                   pick(r.host, r.preVote, true),
		MaxSizePerMsg:             pick[uint64](r.host, 0, 500, 4096, math.MaxUint64),
		MaxInflightMsgs:           pick(r.host, 1, 4, 256, 256),
		MaxUncommittedEntriesSize: pick[uint64](r.host, 0, 0, 2000),
		DisableProposalForwarding: pick(r.host, false, false, true),
	}
	// With one entry for each round trip, clients that ask again would fill the log faster than it is committed.
	if config.MaxSizePerMsg == 0 && config.MaxInflightMsgs == 1 {
		config.MaxSizePerMsg = 4096
	}
	return config
}
