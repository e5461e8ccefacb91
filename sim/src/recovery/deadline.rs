//! The time that a phase has, with the reason for each extension.

use crate::base::time::Time;
use crate::base::words::time;

/// Begins the part of a violation that tells its deadline. Reports print that part whole.
pub const DEADLINE_WAS: &str = "the deadline was";

/// What a violation says of a system that was late, and no more.
pub const CAME_BACK: &str = "the system came back later";

/// Why a phase gets more time. When the time is over, the first reason in this list that applies is granted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Reason {
    /// A delayed message or sync outlasts its fault.
    Delay,
    /// A node may have to catch up with a load.
    Load,
    /// Whoever doubles the pause between retries may wait as long again as a long fault has lasted.
    LongFault,
    /// A write may need a calm period to show.
    Calm,
    /// This run tells a slow system from a stalled one.
    Confirmation,
    /// A library still works off its backlog.
    Backlog,
    /// Servers have got `SIGTERM`, and have their restart still ahead.
    Grace,
    /// The system's own time is over, and the clients get time to find a node that serves.
    Notice,
    /// An administrative command still runs.
    Operator,
    /// A node has yet to show that it stays up, or the command `healthy` still runs.
    Probation,
    /// The clients finish the attempt with this number.
    Work(u32),
    /// A new driver or test shows whether only the old one was stuck.
    NewClient,
}

impl Reason {
    fn words(self) -> &'static str {
        match self {
            Reason::Delay => "for a delay that outlasted its fault",
            Reason::Load => "for a load",
            Reason::LongFault => "for retries after a long fault",
            Reason::Calm => "for calm periods",
            Reason::Confirmation => "to confirm the liveness failure",
            Reason::Backlog => "for a backlog",
            Reason::Grace => "for the grace period after SIGTERM",
            Reason::Notice => "for the clients to notice",
            Reason::Operator => "for an administrative command",
            Reason::Probation => "to watch a node",
            Reason::Work(_) => "for the clients to finish",
            Reason::NewClient => "for a new client",
        }
    }
}

/// The end of a phase's time, and how it came about.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Deadline {
    from: Time,
    base: Time,
    extensions: Vec<(Reason, Time)>,
}

impl Deadline {
    pub(crate) fn new(from: Time, base: Time) -> Self {
        Deadline { from, base, extensions: Vec::new() }
    }

    pub(crate) fn end(&self) -> Time {
        self.extensions.iter().fold(self.from.saturating_add(self.base), |end, (_, span)| end.saturating_add(*span))
    }

    pub(crate) fn has(&self, reason: Reason) -> bool {
        self.extensions.iter().any(|(own, _)| *own == reason)
    }

    pub(crate) fn extend(&mut self, reason: Reason, span: Time) {
        match self.extensions.iter_mut().find(|(own, _)| *own == reason) {
            Some((_, earlier)) => *earlier += span,
            None if span > 0 => self.extensions.push((reason, span)),
            None => {}
        }
    }

    /// `source` names the base. The clocks of the reader run `speed` times as fast as the world's time.
    pub(crate) fn in_words(&self, source: &str, speed: Time) -> String {
        let span = |span: Time| time(span.saturating_mul(speed));
        let base = format!("{} of {source}", span(self.base));
        if self.extensions.is_empty() {
            return format!("{DEADLINE_WAS} {base}");
        }
        let more = self.extensions.iter().map(|(reason, more)| format!(", {} {}", span(*more), reason.words()));
        format!("{DEADLINE_WAS} {}: {base}{}", span(self.end() - self.from), more.collect::<String>())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::time::SECOND;

    #[test]
    fn a_deadline_names_each_of_its_parts_on_the_clocks_of_the_reader() {
        let mut deadline = Deadline::new(SECOND, 5 * SECOND);
        deadline.extend(Reason::Delay, 0);
        assert_eq!(deadline.in_words("`heal_max`", 1), "the deadline was 5 s of `heal_max`");
        deadline.extend(Reason::Load, SECOND);
        deadline.extend(Reason::Load, SECOND);
        deadline.extend(Reason::Notice, SECOND);
        assert_eq!(deadline.end(), 9 * SECOND);
        assert_eq!(
            deadline.in_words("`recovery`", 2),
            "the deadline was 16 s: 10 s of `recovery`, 4 s for a load, 2 s for the clients to notice"
        );
    }
}
