//! What recurs without faults has to recur after them: each check, each pair of roles that call each other, and each
//! kind of request. One sign of life does not stand for the others.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use sim::Time;
use sim::invariants::liveness;
use sim::recovery::phase::RunPhase;
use sim::recovery::service::{Moment, Shortfall};

use super::setting::Setting;
use crate::cluster::ending::rule_of;
use crate::cluster::exchange::Exchange;
use crate::cluster::file::{Habits, Sign, Usual};

/// Replies that begin in more ways than these begin with data.
const BEGINNINGS_MAX: usize = 8;
/// Further kinds of requests are keys.
const SIGNS_MAX: usize = 2_000;

/// How a sign has fared in this run.
#[derive(Clone)]
struct Attempts {
    successes: u32,
    last_at: Time,
    has_last_failed: bool,
}

/// After a failover, the calls between two roles may go the other way.
fn pair([one, other]: [usize; 2]) -> [usize; 2] {
    [one.min(other), one.max(other)]
}

/// The signs that have shown, each with its times and the beginnings of its replies.
#[derive(Clone, Debug, Default)]
pub(in crate::cluster) struct Shown(BTreeMap<Sign, (Vec<Time>, BTreeSet<String>)>);

impl Shown {
    pub(crate) fn add(&mut self, sign: Sign, at: Option<Time>, reply: Option<&String>) {
        let is_key = matches!(&sign, Sign::Request(_, kind) if kind.contains('/'));
        if self.0.len() < SIGNS_MAX || !is_key || self.0.contains_key(&sign) {
            let (times, replies) = self.0.entry(sign).or_default();
            times.extend(at);
            replies.extend(reply.filter(|_| replies.len() <= BEGINNINGS_MAX).cloned());
        }
    }

    pub(crate) fn answered(&mut self, roles: [usize; 2], at: Option<Time>) {
        if roles[0] != roles[1] {
            self.add(Sign::Call(pair(roles)), at, None);
        }
    }

    pub(crate) fn served(&mut self, roles: [usize; 2], Exchange { kinds, reply }: &Exchange, at: Option<Time>) {
        for kind in kinds.iter().filter(|kind| !kind.is_empty() && reply.is_some()) {
            self.add(Sign::Request(pair(roles), kind.clone()), at, reply.as_ref());
        }
    }

    /// A sign recurs between two times if it never pauses for a third of that span, or for a quarter of `recovery`.
    pub(crate) fn usual(&self, [from, until]: [Time; 2], recovery: Time) -> BTreeMap<Sign, Usual> {
        let pause_max = ((until - from) / 3).min(recovery / 4);
        let recurs = |times: &[Time]| {
            let times = &times[times.partition_point(|at| *at < from)..];
            let is_early = times.len() > 2 && times[0] <= from.midpoint(until);
            is_early && times.iter().zip(times[1..].iter().chain([&until])).all(|(at, next)| next - at <= pause_max)
        };
        let usual = |(times, replies): &(Vec<Time>, BTreeSet<String>)| Usual {
            recurs: recurs(times),
            replies: replies.clone(),
        };
        self.0.iter().map(|(sign, shown)| (sign.clone(), usual(shown))).collect()
    }
}

/// A sign that has not recurred.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Lost {
    sign: &'static Sign,
    /// Whether its requests are answered, but in no way of the dry run.
    is_odd: bool,
}

#[derive(Clone)]
pub(in crate::cluster) struct Signs {
    setting: Rc<Setting>,
    /// Those of the heal phase.
    shown: Option<Shown>,
    /// Of pairs of roles, and of the requests of templates.
    attempts: BTreeMap<Sign, Attempts>,
    /// Whether a node has stated a check in this run.
    pub has_checking_node: bool,
    /// Whether the operator has changed the members or their programs, so that the dry run is of another cluster.
    pub is_rearranged: bool,
}

impl Signs {
    pub(super) fn new(setting: Rc<Setting>) -> Signs {
        Signs { setting, shown: None, attempts: BTreeMap::new(), has_checking_node: false, is_rearranged: false }
    }

    pub(super) fn begin(&mut self, moment: &Moment) {
        self.shown = (moment.phase == RunPhase::Heal).then(Shown::default);
    }

    pub(super) fn forget(&mut self) {
        self.shown.iter_mut().for_each(|shown| shown.0.clear());
    }

    fn roles(&self, machines: [u8; 2]) -> [usize; 2] {
        pair(machines.map(|id| self.setting.roles[usize::from(id)]))
    }

    fn attempt(&mut self, sign: Sign, has_succeeded: bool, now: Time) {
        let successes = self.attempts.get(&sign).map_or(0, |it| it.successes) + u32::from(has_succeeded);
        self.attempts.insert(sign, Attempts { successes, last_at: now, has_last_failed: !has_succeeded });
    }

    /// A call between two machines has been answered, or has failed.
    pub(crate) fn called(&mut self, machines: [u8; 2], is_answered: bool, now: Time) {
        let roles = self.roles(machines);
        self.attempt(Sign::Call(roles), is_answered, now);
        self.shown.iter_mut().filter(|_| is_answered).for_each(|shown| shown.answered(roles, None));
    }

    pub(crate) fn exchanged(&mut self, machines: [u8; 2], exchange: &Exchange, now: Time) {
        let roles = self.roles(machines);
        if self.setting.has_templates {
            for kind in exchange.kinds.iter().take(2).filter(|kind| !kind.is_empty()) {
                self.attempt(Sign::Request(roles, kind.clone()), exchange.reply.is_some(), now);
            }
        }
        self.shown.iter_mut().for_each(|shown| shown.served(roles, exchange, None));
    }

    /// Whether a sign may still be tried: it was, or the phase has begun, within a third of `recovery`.
    fn is_tried(&self, sign: &Sign, moment: &Moment) -> bool {
        let last_at = self.attempts.get(sign).map_or(0, |it| it.last_at);
        moment.now < last_at.max(moment.since) + self.setting.recovery / 3
    }

    fn is_due(&self, moment: &Moment) -> bool {
        let is_whole = moment.absent.or(moment.damaged).is_empty() && !moment.is_excused && !self.is_rearranged;
        moment.phase == RunPhase::Heal && moment.has_faults && is_whole
    }

    /// The words for a kind of request of the templates that has worked in this run, and has only failed since. They
    /// have no dry run, since each run draws its commands.
    pub(crate) fn failing_request(&self, moment: &Moment) -> Option<Shortfall> {
        let is_failing = |(sign, it): &(&Sign, &Attempts)| {
            matches!(sign, Sign::Request(..)) && it.successes > 1 && it.has_last_failed && self.is_tried(sign, moment)
        };
        let (sign, _) = self.attempts.iter().find(is_failing).filter(|_| self.is_due(moment))?;
        Some(self.never_again(sign, moment))
    }

    pub(crate) fn stated(&mut self, message: &str) {
        self.shown.iter_mut().for_each(|shown| shown.add(Sign::Check(message.into()), None, None));
    }

    /// The first sign that is missing. `healed_at` is the end of the faults.
    pub(super) fn lost(&self, moment: &Moment, healed_at: Time) -> Option<Lost> {
        let may_have_any = self.setting.has_calls || self.has_checking_node;
        let Shown(shown) = self.shown.as_ref().filter(|_| may_have_any && self.is_due(moment))?;
        let first: &'static Habits = (self.setting.long_dry_run)(None);
        // A role that has turned to another one, such as a standby, may no longer even try its former partners.
        let has_turned = |role: &usize| {
            let is_new = |sign: &Sign| matches!(sign, Sign::Call(roles) if roles.contains(role));
            shown
                .keys()
                .take_while(|it| matches!(it, Sign::Call(_)))
                .any(|it| is_new(it) && !first.signs.contains_key(it))
        };
        let lost = |(sign, usual): (&'static Sign, &Usual)| {
            let is_like = |replies: &BTreeSet<String>, usual: &Usual| {
                usual.replies.is_empty() || usual.replies.len() > BEGINNINGS_MAX || !replies.is_disjoint(&usual.replies)
            };
            let replies = shown.get(sign).map(|(_, replies)| replies);
            let is_left =
                |roles: &[usize; 2]| roles.iter().any(has_turned) && !self.is_tried(&Sign::Call(*roles), moment);
            let is_needless = matches!(sign, Sign::Call(roles) | Sign::Request(roles, _) if is_left(roles));
            if !usual.recurs || is_needless || replies.is_some_and(|it| is_like(it, usual)) {
                return None;
            }
            // The short dry run does not show whether the work comes to an end, or the replies change.
            let is_excused = self.setting.habits(moment, healed_at).is_some_and(|later| {
                later.signs.get(sign).is_none_or(|later| !later.recurs || replies.is_some_and(|it| is_like(it, later)))
            });
            (!is_excused).then_some(Lost { sign, is_odd: replies.is_some() })
        };
        first.signs.iter().filter_map(lost).min_by_key(|lost| lost.is_odd)
    }

    pub(super) fn shortfall(&self, Lost { sign, is_odd }: Lost, moment: &Moment) -> Shortfall {
        let (Sign::Request(_, kind), true) = (sign, is_odd) else { return self.never_again(sign, moment) };
        let replies = self.shown.iter().flat_map(|shown| &shown.0[sign].1).map(|it| format!("`{it}`"));
        Shortfall::Undecided(format!(
            "after the faults, each reply to `{kind}` begins with {}, and none does without faults; \
             `vopr timeline` shows the replies",
            replies.collect::<Vec<_>>().join(" or ")
        ))
    }

    fn never_again(&self, sign: &Sign, moment: &Moment) -> Shortfall {
        let between = |roles: &[usize; 2]| roles.map(|role| self.setting.name_of_role(role)).join(" and ");
        let what = match sign {
            Sign::Call(roles) => format!("no call between {} succeeds again", between(roles)),
            Sign::Request(roles, kind) => format!("no `{kind}` between {} succeeds again", between(roles)),
            Sign::Check(message) => format!("the check `{message}` is never stated again"),
        };
        let hint =
            if matches!(sign, Sign::Check(_)) { "; one that may stop is an `always_or_unreachable`" } else { "" };
        Shortfall::Broken {
            rule: (liveness::NAME, rule_of(&what)),
            expected: format!("what recurs without faults recurs after them{hint}"),
            seen: format!("{}{what}", self.setting.after(moment)),
            is_of_client: false,
        }
    }
}

#[cfg(test)]
mod tests {
    use sim::base::time::SECOND;

    use super::*;

    #[test]
    fn only_a_sign_without_a_long_pause_recurs() {
        let recurs = |seconds: &[Time], recovery| {
            let (mut shown, sign) = (Shown::default(), Sign::Check(String::new()));
            for at in seconds {
                shown.add(sign.clone(), Some(at * SECOND), None);
            }
            shown.usual([0, 18 * SECOND], recovery * SECOND)[&sign].recurs
        };
        assert!(recurs(&[5, 10, 15], 60) && !recurs(&[5, 10, 15], 10), "the time for a recovery has to hold several");
        assert!(!recurs(&[1, 2, 3, 4], 60) && !recurs(&[1, 2, 17, 18], 60) && !recurs(&[15, 16, 17], 60));
    }
}
