//! `vopr` with `omnipaxos` 0.2.0 in addition to its other systems: the adapter of `../../src`, built with this version.
//!
//! The known bug of this version: a leader synchronizes a follower of its own last round from the end of the leader's
//! log, even if the follower's log is shorter. This leaves a gap that is not detected (fixed in 0.2.1).

#[path = "../../omnipaxos.rs"]
mod earlier;

// Under these names the shared files find each other.
use earlier::*;

fn main() -> std::process::ExitCode {
    earlier::main()
}

#[cfg(test)]
mod tests {
    use crate::cluster::{Cluster, all, without};
    use crate::earlier::finds;

    /// With the crate alone: results/findings/omnipaxos.md, finding 1.
    #[test]
    fn a_leader_leaves_a_gap_in_the_shorter_log_of_a_follower_of_its_last_round() {
        let mut cluster = Cluster::led_by(3);
        cluster.append(3, b"a");
        cluster.tick(5, all);
        cluster.append(3, b"bc");
        cluster.tick(2, without(1));
        cluster.stop(3);
        cluster.tick(20, all);
        cluster.assert_leads(2);
        cluster.append(2, b"d");
        cluster.tick(5, all);
        assert_eq!((cluster.log(2), cluster.log(1)), (b"abcd".to_vec(), b"ad".to_vec()));
        assert_eq!((cluster.decided(2), cluster.decided(1)), (3, 3), "of abc, and of what it does not hold");
    }

    #[test]
    fn the_known_bug_is_found() {
        assert!(finds("swizzle_clogging", 100, "two entries for one view and op"));
    }

    /// With the crate alone: results/findings/omnipaxos.md, finding 4.
    #[test]
    fn a_first_leader_that_restarts_is_taken_for_the_leader_and_does_not_lead() {
        let mut cluster = Cluster::led_by(3);
        cluster.append(3, b"a");
        cluster.tick(5, all);
        let third = cluster.stop(3);
        cluster.start(3, third);
        cluster.tick(20, all);
        cluster.append(1, b"b");
        cluster.append(3, b"c");
        cluster.tick(10_000, all);
        for pid in 1..=3 {
            assert_eq!((cluster.log(pid), cluster.decided(pid)), (b"a".to_vec(), 1), "of {pid}");
        }
    }
}
