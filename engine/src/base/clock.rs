//! The clock on which people are shown the times of a run. The clocks of servers may run faster than the time of
//! their case, and only theirs mean something to a user.

use serde::{Deserialize, Serialize};
use sim::base::time::{MICROSECOND, MILLISECOND};
use sim::base::words;
use sim::config::settings::Setting;
use sim::plan::Detail;
use sim::{ActionKind, Time};

/// How many times as fast as the time of a case the clocks of its machines run. The default, 0, counts as 1.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Clock(pub(crate) Time);

impl Clock {
    /// A time of the case on this clock.
    pub fn of(self, time: Time) -> Time {
        time.saturating_mul(self.0.max(1))
    }

    /// Formats a span of the case.
    pub fn time(self, span: Time) -> String {
        words::time(self.of(span))
    }

    /// Formats a point in the time of the case.
    pub fn moment(self, at: Time) -> String {
        let at = self.of(at);
        format!("{}.{:03} ms", at / MILLISECOND, at % MILLISECOND / MICROSECOND)
    }

    /// Formats the value of a setting.
    pub fn setting(self, setting: &Setting) -> String {
        if setting.is_time { self.time(setting.value) } else { setting.value.to_string() }
    }

    /// A fault with its spans on this clock.
    pub(crate) fn fault(self, mut what: ActionKind) -> ActionKind {
        what.details(|detail| {
            if let Detail::Duration(span) | Detail::Extra(span) = detail {
                *span = self.of(*span);
            }
        });
        what
    }
}
