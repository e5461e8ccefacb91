// Other users of the library, of which `build` chooses one. `--bug` knows none for code that is loaded.

package main

import "go.etcd.io/etcd/raft"

// Set by the linker; empty for the careful user.
var variant string

const (
	// Mistakes, which prove that the reports catch them.
	voteNotSynced            = "vote-not-synced"
	entriesNotSynced         = "entries-not-synced"
	snapshotWithoutHardState = "snapshot-without-hard-state"

	// What the library allows, and results/findings/etcd-raft.md warns of.
	autoLeave           = "auto-leave"
	leaderRemovesItself = "leader-removes-itself"
	keepsJointSnapshot  = "keeps-joint-snapshot"
)

func forgetsSync(ready *raft.Ready) bool {
	if len(ready.Entries) == 0 {
		return variant == voteNotSynced
	}
	return variant == entriesNotSynced
}
