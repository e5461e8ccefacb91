//! What the [calls](crate::model::calls) between machines show: whether one has just failed, and how far a request has come.

use sim::Time;
use sim::base::ids::REPLICAS_MAX;

use crate::model::calls::{CallNews, WAIT_MIN};

/// Servers that call each other in a circle must not make it grow for ever.
const DEPTH_MAX: u8 = 4;

/// The last calls of one machine to the machines of other roles.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct LastCalls {
    /// When one failed, unless a later one was answered.
    pub failed_at: Option<Time>,
    /// Since when one has waited, if none has ended since.
    waits_since: Option<Time>,
    /// The machine that has answered last.
    pub server: Option<u8>,
}

impl LastCalls {
    pub(super) fn note(&mut self, server: u8, news: CallNews, now: Time) {
        match news {
            CallNews::Asked => _ = self.waits_since.get_or_insert(now),
            CallNews::Connected => self.waits_since = None,
            CallNews::Refused | CallNews::Failed => (self.failed_at, self.waits_since) = (Some(now), None),
            CallNews::Answered { waited } => {
                // An answer that was on its way belongs to another thread.
                self.failed_at.take_if(|at| *at <= now.saturating_sub(waited));
                (self.waits_since, self.server) = (None, Some(server));
            }
        }
    }

    /// Whether the last call has failed, or may have timed out.
    pub(super) fn have_failed(&self, now: Time) -> bool {
        self.failed_at.is_some() || self.waits_since.is_some_and(|since| now >= since + WAIT_MIN)
    }
}

/// The *depth* of an answer is the number of roles that its request has passed through. It is 2 for a service that asks
/// its database before it answers, and 1 if that service answers by itself, as with an error.
#[derive(Clone, Debug, Default)]
pub(super) struct Depths {
    /// For each machine, when it made the request of its last answer, and the depth of that answer.
    last: [(Time, u8); REPLICAS_MAX],
}

impl Depths {
    /// A server has answered a request that its client made at this time. Returns the depth.
    pub(super) fn answered(&mut self, [client, server]: [u8; 2], asked_at: Time, is_of_one_role: bool) -> u8 {
        let (forwarded_at, behind) = self.last[usize::from(server)];
        let depth = DEPTH_MAX.min(u8::from(!is_of_one_role) + if forwarded_at > asked_at { behind } else { 0 });
        if depth > 0 {
            self.last[usize::from(client)] = (asked_at, depth);
        }
        depth
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_answer_to_a_later_request_clears_a_failure() {
        let mut calls = LastCalls::default();
        calls.note(0, CallNews::Refused, 100);
        calls.note(1, CallNews::Answered { waited: 5 }, 102);
        assert!(calls.have_failed(102));
        calls.note(1, CallNews::Answered { waited: 5 }, 110);
        calls.note(1, CallNews::Asked, 110);
        assert_eq!([110, 110 + WAIT_MIN].map(|now| calls.have_failed(now)), [false, true]);
    }

    #[test]
    fn an_answer_is_as_deep_as_the_calls_that_its_request_has_caused() {
        let (mut depths, [client, api, other_api, db]) = (Depths::default(), [0, 1, 2, 3]);
        assert_eq!(depths.answered([other_api, db], 12, false), 1);
        assert_eq!(depths.answered([api, other_api], 11, true), 1);
        assert_eq!(depths.answered([client, api], 10, false), 2);
        assert_eq!(depths.answered([client, api], 20, false), 1, "the service has asked nobody this time");
    }
}
