//! Tells a client that is not served from one that is only busy.

use sim::Time;
use sim::recovery::service::{Missing, Moment};

use crate::model::calls::CallNews;

/// The calls of a test's machine in the present phase. The times are the world's.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::cluster) struct Outage {
    pub has_answer: bool,
    failed_at: Option<Time>,
    waits_since: Option<Time>,
}

impl Outage {
    pub(crate) fn note(&mut self, news: CallNews, now: Time) {
        match news {
            CallNews::Asked => _ = self.waits_since.get_or_insert(now),
            CallNews::Connected => self.waits_since = None,
            CallNews::Answered { .. } => self.has_answer = true,
            CallNews::Refused | CallNews::Failed => (self.failed_at, self.waits_since) = (Some(now), None),
        }
    }

    /// What a client misses that has not finished. Only what it has tried since the deadline counts against the servers.
    pub(crate) fn missing(&self, moment: &Moment) -> Missing {
        let since = moment.overdue_since.unwrap_or(moment.since);
        let has_failed = self.failed_at.is_some_and(|at| at >= since);
        let has_waited = self.waits_since.is_some_and(|at| at <= since.midpoint(moment.now));
        if !self.has_answer && (has_failed || has_waited) { Missing::Service } else { Missing::Work }
    }
}

#[cfg(test)]
mod tests {
    use sim::base::time::SECOND;

    use super::super::setting::healing_at;
    use super::*;

    #[test]
    fn servers_are_out_if_a_client_has_no_answer_and_still_asks_in_vain() {
        let missing = |calls: &[(CallNews, Time)]| {
            let mut outage = Outage::default();
            for (news, second) in calls {
                outage.note(*news, second * SECOND);
            }
            outage.missing(&Moment { overdue_since: Some(10 * SECOND), ..healing_at(14) })
        };
        assert_eq!(missing(&[(CallNews::Refused, 11)]), Missing::Service);
        assert_eq!(missing(&[(CallNews::Asked, 3)]), Missing::Service);
        assert_eq!(missing(&[(CallNews::Refused, 3)]), Missing::Work, "it backs off");
        assert_eq!(missing(&[(CallNews::Asked, 13)]), Missing::Work, "the answer may be on its way");
        assert_eq!(missing(&[(CallNews::Answered { waited: 1 }, 3), (CallNews::Failed, 11)]), Missing::Work);
    }
}
