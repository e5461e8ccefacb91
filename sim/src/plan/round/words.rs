//! A round in words.

use std::fmt;

use super::{Blocked, Group, Held, Round, RoundStep};
use crate::base::words::{replicas, time};

impl fmt::Display for Group {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Group::Replicas(set) => return f.write_str(&replicas(*set)),
            Group::Nobody => "no replica",
            Group::PrimaryQuorum(_) => "a bare quorum with the primary",
            Group::Electors(_) => "a bare quorum of backups",
            Group::SubjectElectors(_) => "a bare quorum with the replica that has just acted",
            Group::All => "all replicas",
            Group::Same => "the same replicas as before",
            Group::Subject => "the replica that has just acted",
            Group::Primary => "the primary",
            Group::OldPrimary => "the oldest primary",
            Group::Outside => "the other side",
            Group::OutsideAndPrimaries => "the other side and each primary",
        })
    }
}

impl Round {
    /// The faults of the round, one clause each.
    fn faults(&self) -> Vec<String> {
        let Round { side, mute, deaf, blocked_to, stalled_disks, stopped_timers, .. } = *self;
        let mut clauses = Vec::new();
        let mut add = |group: Group, clause: String| {
            if group != Group::Nobody {
                clauses.push(clause);
            }
        };
        let (fate, holding) = if self.holds { ("hold back", ", holding the messages") } else { ("lose", "") };
        add(side, format!("cut {side} off from the others{holding}"));
        if mute == deaf {
            add(mute, format!("isolate {mute}{holding}"));
        } else {
            add(mute, format!("{fate} all from {mute}"));
            add(deaf, format!("{fate} all to {deaf}"));
        }
        match self.blocked {
            Blocked::Nothing => {}
            Blocked::Same => add(blocked_to, format!("{fate} the same kind of messages to {blocked_to}")),
            Blocked::JustSent => add(blocked_to, format!("{fate} the kind of messages just sent, to {blocked_to}")),
            Blocked::Kind(kind) => add(blocked_to, format!("{fate} each {kind:?} to {blocked_to}")),
        }
        add(stalled_disks, format!("stall the disk of {stalled_disks}"));
        add(stopped_timers, format!("stop the timers of {stopped_timers}"));
        if self.copies {
            clauses.push("hold copies of some messages".into());
        }
        match self.held {
            Held::Stay => {}
            Held::Deliver => clauses.push("deliver the held messages".into()),
            Held::DeliverSome => clauses.push("deliver some of the held messages".into()),
            Held::Lose => clauses.push("lose the held messages".into()),
        }
        clauses
    }

    fn end(&self) -> String {
        let limit = match self.wait {
            0 => "until nothing is in flight".to_string(),
            wait => format!("for up to {}", time(wait)),
        };
        match (self.until, self.count) {
            (RoundStep::None, _) => format!("run {limit}"),
            (step, 1) => format!("run until {}, or {limit}", step.words()),
            (step, count) => format!("run until {} has happened {count} times, or {limit}", step.words()),
        }
    }
}

/// Such as "isolate replica 0; send 2 requests to replica 0; run until an append, or until nothing is in flight".
impl fmt::Display for Round {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut clauses = self.faults();
        let asked = if self.asked == Group::Nobody { Group::Primary } else { self.asked };
        match self.requests {
            0 => {}
            1 => clauses.push(format!("send a request to {asked}")),
            count => clauses.push(format!("send {count} requests to {asked}")),
        }
        if self.retries {
            clauses.push("let clients retry".into());
        }
        if self.elects {
            clauses.push("hold an election instead if no replica leads".into());
        }
        clauses.push(self.end());
        f.write_str(&clauses.join("; "))
    }
}
