//! Sites: steps of a node whose names are the same in every run, such as "after the rename of `snap/N.db`".
//!
//! An action can wait for a site, and a search wants to know where a run came to each. A visit is no observation, so it is not
//! part of the digest.

use std::collections::BTreeMap;

use crate::base::ids::ReplicaId;
use crate::base::time::Time;
use crate::observers::triggers::Fired;
use crate::plan::When;
use crate::plan::at_site::AtSite;
use crate::plan::detail::TIME_UNIT;
use crate::plan::label::Label;
use crate::protocol::observation::Fault;

use steps::Steps;

pub mod concurrency;
pub(crate) mod steps;

/// A run keeps no more visits.
const VISITS_MAX: usize = 4_096;
/// Entries of functions have a bound of their own, since a server makes thousands of them at once.
const ENTRIES_MAX: usize = 8_192;

/// What a server does at a site.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum SiteKind {
    /// It prints a log line.
    Line,
    /// It opens a file that exists. That changes nothing, so only the moment before it is a site.
    Open,
    /// It writes to a file.
    Write,
    /// It syncs a file or a folder.
    Sync,
    /// It creates one, or allocates room in it.
    Create,
    /// It renames, removes or truncates one.
    Change,
    /// It sends on a TCP connection to another machine.
    Stream,
    /// It sends a datagram, or a message of Maelstrom's protocol, to another machine.
    Message,
    /// It sends to a client or another process on its own machine.
    Local,
    /// A replica of a library takes a protocol step.
    Step,
    /// It enters a function. Only the moment before the first instruction is a site.
    Enter,
    /// It reads from a file, or lists a folder. Only the moment before that is a site.
    Read,
    /// It looks up the name of a host. Only the moment before that is a site.
    Lookup,
}

/// A step of a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Site {
    /// Its name.
    pub name: Label,
    /// What the server does.
    pub site_kind: SiteKind,
    /// Whether the server is about to do that, or has done it.
    pub is_before: bool,
    /// The site of the log line that its thread has just printed, which tells apart the uses of one step.
    pub line: Option<Label>,
    /// A second name, which only the step behind that line has.
    pub name_with_line: Option<Label>,
}

impl Site {
    /// A site that follows no log line.
    pub fn new(name: Label, site_kind: SiteKind, is_before: bool) -> Site {
        Site { name, site_kind, is_before, line: None, name_with_line: None }
    }

    /// Whether a trigger with this name counts a visit to it.
    pub fn is_named(&self, name: Label) -> bool {
        self.name == name || self.name_with_line == Some(name)
    }
}

/// A site in a role.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Situation {
    /// The site.
    pub site: Site,
    /// The role of the node, or whether it leads.
    pub role: Label,
}

/// A moment at which a run came to a site. A plan returns to it by a branch at `since`, and then the trigger `at_site`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SiteVisit {
    /// Where the node was.
    pub situation: Situation,
    /// The last time before the visit that an input can express.
    pub since: Time,
    /// The visit, counted from then.
    pub at_site: AtSite,
    /// The number of faults until then.
    pub faults: u16,
}

/// A visit at which an action has become due.
#[derive(Clone, Copy, Debug)]
pub struct SiteHit {
    /// The place of the action in the case.
    pub action: u16,
    /// Its trigger.
    pub when: When,
    /// The plan's time at the visit.
    pub at: Time,
    /// Where the node was.
    pub situation: Situation,
}

/// What the servers of a run have done at their sites before the heal phase.
#[derive(Clone, Debug, Default)]
pub struct SiteTally {
    /// The number of visits to each site, except to the entries of functions.
    pub visits: BTreeMap<Site, u32>,
    /// In the order of the run.
    pub hits: Vec<SiteHit>,
    /// What their threads have run side by side.
    pub concurrency: concurrency::Concurrency,
}

/// The sites of a run.
#[derive(Clone, Debug, Default)]
pub(crate) struct Sites {
    /// The actions that wait, each with the number of visits that are still missing.
    armed: Vec<(u16, AtSite)>,
    /// The actions that are due at once, with the nodes that stand still for them.
    due: Vec<(u16, ReplicaId)>,
    pub faults: u16,
    pub steps: Steps,
    /// The number of visits to each site since a time.
    recent: (Time, BTreeMap<(Label, ReplicaId), u32>),
    /// How often each situation was met since the last branch or fault.
    counts: BTreeMap<Situation, u32>,
    /// The first, second, fourth and so on of these visits, since the last branch.
    pub visits: Vec<SiteVisit>,
    /// How many of them are entries of functions.
    entries: usize,
    /// How many branches of the plan have begun.
    pub branches: usize,
    pub tally: SiteTally,
}

/// The last time before this one that an input can express. The set-up ends at time 0, and no branch comes before that.
fn time_before(at: Time) -> Option<Time> {
    at.checked_sub(1).map(|before| before - before % TIME_UNIT)
}

impl Sites {
    /// Whether an action waits for a site.
    #[inline]
    pub(crate) fn is_armed(&self) -> bool {
        !self.armed.is_empty()
    }

    pub(crate) fn arm(&mut self, action: u16, site: AtSite) {
        self.armed.push((action, AtSite { count: site.count.max(1), ..site }));
    }

    /// The sites at which a node has to stop, each with the number of the visit.
    pub(crate) fn stops_of(&self, id: ReplicaId) -> Vec<(Label, u8)> {
        let own = self.armed.iter().filter(|(_, it)| it.delay == 0 && it.replica.is_none_or(|replica| replica == id));
        own.map(|(_, site)| (site.name, site.count)).collect()
    }

    /// The sites at which an action waits for a node, with or without a delay, each with the number of the visit.
    pub(crate) fn awaited_of(&self, id: ReplicaId) -> Vec<(Label, u8)> {
        let own = self.armed.iter().filter(|(_, it)| it.replica.is_none_or(|replica| replica == id));
        own.map(|(_, site)| (site.name, site.count)).collect()
    }

    /// Whether an action is due at the site at which this node stands.
    pub(crate) fn holds(&self, id: ReplicaId) -> bool {
        self.due.iter().any(|(_, subject)| *subject == id)
    }

    /// A node comes to a site. Returns the actions that have waited for that.
    pub(crate) fn fire(&mut self, id: ReplicaId, visited: &Site) -> Vec<Fired> {
        let is_over = |(_, site): &mut (u16, AtSite)| {
            site.count -= u8::from(visited.is_named(site.name) && site.replica.is_none_or(|replica| replica == id));
            site.count == 0
        };
        let fired = self.armed.extract_if(.., is_over);
        let fired: Vec<_> = fired.map(|(action, site)| Fired { action, delay: site.delay, subject: id }).collect();
        self.due.extend(fired.iter().filter(|it| it.delay == 0).map(|it| (it.action, id)));
        fired
    }

    /// Notes a visit for the search.
    pub(crate) fn note(&mut self, (at, id): (Time, ReplicaId), site: Site, role: Label) {
        let Some(since) = time_before(at) else { return };
        let situation = Situation { site, role };
        if site.site_kind == SiteKind::Enter {
            return self.note_entry((since, id), situation);
        }
        *self.tally.visits.entry(site).or_default() += 1;
        if std::mem::replace(&mut self.recent.0, since) != since {
            self.recent.1.clear();
        }
        let count = self.recent.1.entry((site.name, id)).or_default();
        *count += 1;
        let Ok(count) = u8::try_from(*count) else { return };
        let seen = self.counts.entry(situation).or_default();
        *seen += 1;
        if seen.is_power_of_two() && self.visits.len() - self.entries < VISITS_MAX {
            let at_site = AtSite { name: site.name, replica: Some(id), count, delay: 0 };
            self.visits.push(SiteVisit { situation, since, at_site, faults: self.faults });
        }
    }

    /// A node reports only some entries of a function, so the visit stands for the first one since that time.
    fn note_entry(&mut self, (since, id): (Time, ReplicaId), situation: Situation) {
        let seen = self.counts.entry(situation).or_default();
        *seen += 1;
        if seen.is_power_of_two() && self.entries < ENTRIES_MAX {
            self.entries += 1;
            let at_site = AtSite { name: situation.site.name, replica: Some(id), count: 1, delay: 0 };
            self.visits.push(SiteVisit { situation, since, at_site, faults: self.faults });
        }
    }

    /// The time of an action has come.
    pub(crate) fn acts(&mut self, action: u16) {
        self.due.retain(|(due, _)| *due != action);
    }

    /// An action was carried out.
    pub(crate) fn hit(&mut self, fault: Fault) {
        if !matches!(fault, Fault::Branch | Fault::Heal | Fault::Burst) {
            self.faults += 1;
            self.counts.clear();
        }
    }

    /// A branch of the plan begins. A further one cannot come earlier, so earlier visits are of no use.
    pub(crate) fn branch(&mut self) {
        (self.entries, self.branches) = (0, self.branches + 1);
        self.visits.clear();
        self.counts.clear();
    }

    /// The faults end.
    pub(crate) fn heal(&mut self) {
        self.armed.clear();
        self.due.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ONE: ReplicaId = ReplicaId(1);

    #[test]
    fn a_node_stands_still_from_the_awaited_visit_until_the_action() {
        let (mut sites, name) = (Sites::default(), Label(5));
        sites.arm(9, AtSite { name, replica: Some(ONE), count: 2, delay: 0 });
        for (id, name) in [(ReplicaId(0), name), (ONE, Label(6)), (ONE, name)] {
            assert_eq!(sites.fire(id, &Site::new(name, SiteKind::Write, true)), []);
        }
        assert_eq!((sites.stops_of(ReplicaId(0)), sites.stops_of(ONE)), (vec![], vec![(name, 1)]));
        assert_eq!(
            sites.fire(ONE, &Site::new(name, SiteKind::Write, true)),
            [Fired { action: 9, delay: 0, subject: ONE }]
        );
        assert!(sites.holds(ONE) && !sites.holds(ReplicaId(0)));
        sites.acts(9);
        assert!(!sites.holds(ONE) && sites.stops_of(ONE).is_empty());
    }

    #[test]
    fn a_visit_counts_from_the_last_time_that_an_input_can_express() {
        let (mut sites, site) = (Sites::default(), Site::new(Label(5), SiteKind::Write, false));
        for at in [0, 1, TIME_UNIT, TIME_UNIT + 1, TIME_UNIT + 2] {
            sites.note((at, ONE), site, Label(0));
        }
        let kept: Vec<_> = sites.visits.iter().map(|visit| (visit.since, visit.at_site.count)).collect();
        assert_eq!(kept, [(0, 1), (0, 2), (TIME_UNIT, 2)]);
    }

    #[test]
    fn entries_of_functions_leave_room_for_the_other_visits() {
        let (mut sites, site) = (Sites::default(), |name, site_kind| Site::new(name, site_kind, true));
        for name in 1..=2 * ENTRIES_MAX as u32 {
            sites.note((1, ONE), site(Label(name), SiteKind::Enter), Label(0));
        }
        sites.note((1, ONE), site(Label(0), SiteKind::Write), Label(0));
        assert_eq!(sites.visits.len(), ENTRIES_MAX + 1);
        assert_eq!(sites.visits[ENTRIES_MAX].situation.site.site_kind, SiteKind::Write);
    }
}
