//! Compares the work of a test with that of its dry run. An exit code of 0 is no evidence: a test that skips itself
//! has it, too.

use std::sync::LazyLock;

use regex_lite::Regex;
use sim::base::time::SECOND;
use sim::{ReplicaId, ReplicaSet, Time};

use super::exchange::Exchange;
use super::file::{Cluster, Work};
use crate::model::calls::CallNews;
use crate::model::network::{Body, Packet};
use crate::model::tcp::Segment;

/// The line with which vopr's plugin for pytest reports a skipped test.
pub(super) const SKIPPED: &str = "vopr skipped";
/// A test that sends this many times fewer requests than in its dry run has left most of its work out.
const SHRINKAGE: u64 = 3;

/// The lines with which runners report one skipped test, or the number of all.
static SKIPS: LazyLock<Regex> = LazyLock::new(|| {
    let patterns = [
        // Go, and TAP
        r"^\s*--- SKIP: ",
        r"^\s*(?:ok \d+.*|1\.\.0) # (?i:skip)",
        // unittest, Maven and PHPUnit
        r"^OK \(.*skipped=(\d+)",
        r"Tests(?: run)?: \d+,.* Skipped: (\d+)",
        // Jest, Minitest, Mocha, RSpec, and pytest without the plugin
        r"(?:^|[\s,=])(\d+) (?:skipped|skips|pending)(?:$|,| in )",
    ];
    Regex::new(&patterns.join("|")).expect("the patterns are valid")
});

/// The number of skipped tests that a line reports.
pub(super) fn skipped_in(line: &str) -> u64 {
    let may_report = ["kip", "KIP", "pending"].iter().any(|word| line.contains(word));
    let found = may_report.then(|| SKIPS.captures(line.trim_end())).flatten();
    let number = |found: regex_lite::Captures<'_>| found.iter().skip(1).flatten().next()?.as_str().parse().ok();
    found.map_or(u64::from(line == SKIPPED), |found| number(found).unwrap_or(1))
}

impl Work {
    pub(super) fn note_call(&mut self, server: u8, news: CallNews) {
        match news {
            CallNews::Asked | CallNews::Connected => {}
            CallNews::Answered { .. } => self.served |= 1 << server,
            CallNews::Refused | CallNews::Failed => self.failed |= 1 << server,
        }
    }

    pub(super) fn note_exchange(&mut self, Exchange { kinds, reply }: &Exchange) {
        // The method and the first part of a path. Further parts may be keys, which would fill the set.
        let bit = |kind: &String| 1 << (sim::base::random::hash(kind.as_bytes()) % 64);
        let kinds = kinds.iter().take(2).map(bit).fold(0, |all: u64, bit| all | bit);
        if reply.is_some() {
            (self.served_kinds, self.failed_kinds) = (self.served_kinds | kinds, self.failed_kinds & !kinds);
        } else {
            self.failed_kinds |= kinds;
        }
    }

    /// The machines that have sent it data, but for those at which all its calls have failed, as with a status of 5xx.
    fn answering(&self) -> u8 {
        self.answered & (self.served | !self.failed)
    }

    /// Whether it has asked servers, and none has served it. One that only connects is served by the connection.
    pub(super) fn is_unserved(&self) -> bool {
        self.asked != 0 && self.reached & (self.served | !self.failed) == 0
    }

    pub(super) fn send(&mut self, target: u8, packet: &Packet, now: Time) {
        if packet.is_traffic() {
            (self.first, self.last) = (if self.requests == 0 { now } else { self.first }, now);
            self.asked |= 1 << target;
            self.requests += 1;
        }
    }

    pub(super) fn receive(&mut self, source: u8, packet: &Packet) {
        let is_answer = packet.is_traffic() && !matches!(packet.body, Body::Segment(_, Segment::Open));
        self.answered |= u8::from(is_answer) << source;
        if is_answer || matches!(packet.body, Body::Segment(_, Segment::Accept { .. })) {
            self.reached |= 1 << source;
        } else if matches!(packet.body, Body::Segment(_, Segment::Reset)) {
            self.refused |= (1 << source) & !self.reached;
        }
    }

    /// What this work lacks of the rehearsed one. Any node of a role may answer, and those that are `away` need not.
    pub(super) fn shortfall(&self, dry_run: &Work, cluster: &Cluster, nodes: u8, away: ReplicaSet) -> Option<String> {
        let is_silent = |id: &ReplicaId| {
            let role = &cluster.role(id.0, nodes).name;
            let peers: u8 = (0..nodes).filter(|it| cluster.role(*it, nodes).name == *role).map(|it| 1 << it).sum();
            let answering = self.answering();
            dry_run.answering() & peers != 0 && answering & peers == 0 && (!away.has(*id) || answering == 0)
        };
        // A test that works for a fixed time makes fewer requests on a slower network. Its start and its end take as long
        // if it skips itself, so they do not count.
        let usual = dry_run.last - dry_run.first;
        let is_timed = usual >= SECOND / 20 && (usual * 4 / 5..usual * 2).contains(&(self.last - self.first));
        if let Some(id) = ReplicaSet(self.asked).and(ReplicaSet::first(nodes)).iter().find(is_silent) {
            Some(format!("got no answer from {}", cluster.roster.name(id.0)))
        } else if away.is_empty() && self.failed_kinds & dry_run.served_kinds & !dry_run.failed_kinds != 0 {
            Some("a kind of request that works without faults was not served in the end".into())
        } else if self.skipped > dry_run.skipped {
            Some("skipped tests that run without faults".into())
        } else if self.checks == 0 && dry_run.checks > 0 {
            Some("stated none of its checks".into())
        } else {
            (self.requests * SHRINKAGE < dry_run.requests && !is_timed).then(|| "left out most of its requests".into())
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_skipped_tests_of_each_runner_are_counted() {
        for (line, count) in [
            (SKIPPED, 1),
            ("OK (skipped=2)", 2),
            ("    --- SKIP: TestOrders (0.00s)", 1),
            ("ok 3 - orders # SKIP the shop is down", 1),
            ("[INFO] Tests run: 5, Failures: 0, Errors: 0, Skipped: 4", 4),
            ("Tests:       2 skipped, 3 passed, 5 total", 2),
            ("5 runs, 9 assertions, 0 failures, 0 errors, 0 skips", 0),
            ("  3 pending", 3),
            ("order 7 pending payment", 0),
            ("skipped a duplicate", 0),
        ] {
            assert_eq!(skipped_in(line), count, "{line}");
        }
    }
}
