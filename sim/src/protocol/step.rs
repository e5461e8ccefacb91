//! A step of a replica: the event that it handles, and its status before that. The step at which a rule is broken tells one
//! bug from another that breaks the same rule.

use std::fmt;

use crate::protocol::observation::{MessageKind, Status};

/// What a replica handles.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Handling {
    /// A message of another replica.
    Message(MessageKind),
    /// A request of a client.
    Request,
    /// A timer. Which one is left out, since a system may renumber them.
    Timer,
    /// The end of a read or a sync.
    Disk,
    /// Its start or restart.
    Start,
    /// A command of the administrator.
    Command,
    /// Nothing: the heal phase has ended, and the cluster has not converged.
    End(Stall),
}

/// The circumstances in which a cluster stalls.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stall {
    /// None of the others.
    Plain,
    /// A change of the members has begun, or a disk was replaced.
    MembersChanged,
    /// One replica is preferred as the primary.
    PrimaryPreferred,
}

/// A step of a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Step {
    /// What it handles.
    pub handling: Handling,
    /// The status that it reported last before the step.
    pub status: Status,
}

impl Step {
    /// Every possible step.
    pub fn all() -> impl Iterator<Item = Step> {
        let others = [Handling::Request, Handling::Timer, Handling::Disk, Handling::Start, Handling::Command];
        let ends = [Stall::Plain, Stall::MembersChanged, Stall::PrimaryPreferred].map(Handling::End);
        MessageKind::ALL.into_iter().map(Handling::Message).chain(others).chain(ends).flat_map(|handling| {
            [Status::Normal, Status::ViewChange, Status::Recovering].map(|status| Step { handling, status })
        })
    }
}

/// Failure files and lists of known bugs store these words, so they never change.
impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.handling {
            Handling::Message(kind) => write!(f, "{kind:?}")?,
            Handling::Request => f.write_str("a client's request")?,
            Handling::Timer => f.write_str("a timer")?,
            Handling::Disk => f.write_str("a disk operation")?,
            Handling::Start => return f.write_str("a start"),
            Handling::Command => f.write_str("a command")?,
            Handling::End(Stall::Plain) => return f.write_str("a heal phase"),
            Handling::End(Stall::MembersChanged) => return f.write_str("a heal phase after a change of the members"),
            Handling::End(Stall::PrimaryPreferred) => return f.write_str("a heal phase with a preferred primary"),
        }
        f.write_str(match self.status {
            Status::Normal => " while normal",
            Status::ViewChange => " while changing views",
            Status::Recovering => " while recovering",
        })
    }
}
