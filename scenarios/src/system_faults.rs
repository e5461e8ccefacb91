//! The faults that a system adds to the palette of a scenario.
//!
//! Random runs draw only those that it names (`System::FAULTS`). Campaigns also draw the ones that follow from its profile.

use sim::protocol::observation::Fault;
use sim::{Feature, System};

/// How often a palette lists a fault. `combined` has more than thirty others.
const STRANDINGS: usize = 2;
const LINKS: usize = 3;
const FALSIFICATIONS: usize = 6;

/// All faults of a system, and where those begin that need no crashes, and no cuts either.
struct Listed {
    faults: [Fault; Fault::COUNT + STRANDINGS + LINKS + FALSIFICATIONS],
    cuts: usize,
    always: usize,
    /// Where those begin that need liars.
    lies: usize,
    end: usize,
}

impl Listed {
    const fn of<S: System>() -> Self {
        let has_rules = S::PROFILE.has(Feature::RaftRules) || S::PROFILE.has(Feature::PaxosRules);
        let mut listed = Listed { faults: [Fault::Heal; _], cuts: 0, always: 0, lies: 0, end: 0 };
        while listed.end < S::FAULTS.len() {
            listed.push(S::FAULTS[listed.end], 1, true);
        }
        listed.push(Fault::Stranding, STRANDINGS, has_rules);
        listed.cuts = listed.end;
        listed.push(Fault::Link, LINKS, has_rules || S::PROFILE.is_declared());
        listed.always = listed.end;
        listed.push(Fault::Tuning, 1, S::PROFILE.has(Feature::Options));
        listed.push(Fault::Weighing, 1, S::PROFILE.has(Feature::Weights));
        listed.lies = listed.end;
        listed.push(Fault::Falsification, FALSIFICATIONS, true);
        listed.push(Fault::Twins, 1, S::PROFILE.has(Feature::Bft));
        listed.push(Fault::Amnesia, 1, S::PROFILE.has(Feature::Bft));
        listed
    }

    const fn push(&mut self, fault: Fault, times: usize, condition: bool) {
        let end = if condition { self.end + times } else { self.end };
        while self.end < end {
            self.faults[self.end] = fault;
            self.end += 1;
        }
    }
}

/// What the system adds to a palette with these faults.
pub(crate) fn of<S: System>(common: &[Fault], derives_lies: bool) -> &'static [Fault] {
    let listed: &'static Listed = const { &Listed::of::<S>() };
    let first = if common.contains(&Fault::Crash) {
        0
    } else if common.contains(&Fault::Partition) || common.contains(&Fault::Cut) {
        listed.cuts
    } else {
        listed.always
    };
    &listed.faults[first..if derives_lies { listed.end } else { listed.lies }]
}

/// Those of them that random runs draw.
pub(crate) fn named(faults: &'static [Fault]) -> &'static [Fault] {
    &faults[..faults.iter().take_while(|fault| **fault <= Fault::Heal).count()]
}
