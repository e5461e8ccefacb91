//! The frontier: for each step of the progress that a user has named, the input that reached it with the fewest faults, and when.
//!
//! Such progress is a property of the system, or a step toward the goal. A search that begins again at the boot has to
//! reach it again each time, and mostly does not. So the mutator returns there and goes on: it takes the input that reached it,
//! puts a branch behind that moment (`ActionKind::Branch`), and adds other actions and other random decisions behind the
//! branch. It stays there for a number of plans, which continue from one snapshot.
//!
//! The properties are one trail, and the goal is another. A trail that leads to new places is followed more often.
//!
//! Source: Ecoffet et al., "First return, then explore", 2021.

use std::rc::Rc;

use sim::observers::coverage::regions::PROPERTIES;
use sim::observers::coverage::{GOAL, MAP_SIZE, MET, Moment, WAYPOINT_SLOTS, slot_of_waypoint};

/// How many plans in a row go on from one place.
const STAY: u32 = 8;
/// Of a trail, so many places are drawn at random, and the one that was reached least is taken.
const DRAWN: u32 = 4;
/// The number of places that count as the newest of a trail.
const NEWEST: usize = 4;
const OF_PROPERTIES: usize = 0;
/// The trail toward the goal of the search. If it has one, half of the stays are there.
const TOWARD: usize = 1;
/// After so many stays on a trail, older ones count half.
const STAYS_MAX: u64 = 32;

/// The visits of a slot count so many times as long as all of them ended at known bugs.
const DOOMED_WEIGHT: u32 = 8;

/// A moment in the run of an input.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Place {
    /// The input.
    pub input: Rc<[u8]>,
    /// When and where its run reached the slot.
    pub moment: Moment,
}

/// What is known of a slot.
#[derive(Clone, Copy, Debug, Default)]
struct Slot {
    /// How many runs reached it, and how many went on from it.
    visits: u32,
    /// The faults before its place.
    faults: u16,
    /// The index of its place in its trail.
    place: Option<u16>,
    /// Whether the run of its place ended at a known bug, which it may be unable to avoid from there.
    doomed: bool,
}

/// The best end of the runs that have reached a slot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Reached {
    Never,
    Doomed,
    Sound,
}

/// The places that reached the slots of one kind.
#[derive(Debug, Default)]
struct Trail {
    /// Each with its slot, in the order in which they were found.
    places: Vec<(u32, Place)>,
    /// How often the mutator stayed at one of them, and how often that led to a new place of the trail.
    stays: u64,
    successes: u64,
}

/// The place from which the next plans go on.
#[derive(Debug)]
struct Current {
    place: Place,
    trail: usize,
    /// How many places the trail had before.
    known: usize,
    left: u32,
    /// Whether the plan that runs next goes on from here.
    tried: bool,
}

/// The known places.
#[derive(Debug)]
pub(super) struct Frontier {
    /// For each slot of the map. Every run reads hundreds of these, so they are apart from the rest.
    reached: Vec<Reached>,
    /// Only the slots of trails are used.
    slots: Vec<Slot>,
    trails: [Trail; 2],
    current: Option<Current>,
}

impl Default for Frontier {
    fn default() -> Self {
        let (reached, slots) = (vec![Reached::Never; MAP_SIZE], vec![Slot::default(); MAP_SIZE]);
        Frontier { reached, slots, trails: Default::default(), current: None }
    }
}

impl Frontier {
    /// Records that the run of an input reached these slots. Returns whether it was the first at one. The run becomes the place of
    /// a slot only if `moments` says when it was there. It is `doomed` if it ended at a known bug, which shortens the stay that
    /// it belongs to.
    pub(super) fn saw(&mut self, input: &Rc<[u8]>, reached: &[u32], moments: &[Moment], doomed: bool) -> bool {
        if let Some(current) = self.current.as_mut().filter(|current| current.tried) {
            current.tried = false;
            current.left >>= u8::from(doomed);
        }
        let (mut is_new, end) = (false, if doomed { Reached::Doomed } else { Reached::Sound });
        for (index, &number) in reached.iter().enumerate() {
            let best = &mut self.reached[number as usize];
            if *best < end {
                (*best, is_new) = (end, true);
            }
            let Some(trail) = trail(number) else { continue };
            let slot = &mut self.slots[number as usize];
            slot.visits = slot.visits.saturating_add(1);
            let Some(&moment) = moments.get(index) else { continue };
            if slot.place.is_none() || (doomed, moment.faults) < (slot.doomed, slot.faults) {
                let (places, place) = (&mut self.trails[trail].places, Place { input: input.clone(), moment });
                if let Some(index) = slot.place {
                    places[usize::from(index)].1 = place;
                } else {
                    slot.place = Some(places.len() as u16);
                    places.push((number, place));
                }
                (slot.faults, slot.doomed) = (moment.faults, doomed);
            }
        }
        is_new
    }

    /// The place from which the next plan goes on. `below(n)` draws a number below `n`.
    pub(super) fn pick(&mut self, mut below: impl FnMut(u64) -> u64) -> Option<Place> {
        if let Some(current) = self.current.as_mut().filter(|current| current.left > 0) {
            (current.left, current.tried) = (current.left - 1, true);
            return Some(current.place.clone());
        }
        if let Some(Current { trail, known, .. }) = self.current.take() {
            let trail = &mut self.trails[trail];
            trail.stays += 1;
            trail.successes += u64::from(trail.places.len() > known);
            if trail.stays >= STAYS_MAX {
                (trail.stays, trail.successes) = (trail.stays / 2, trail.successes / 2);
            }
        }
        let weights = self.trails.each_ref().map(Trail::weight);
        let all = weights.iter().sum();
        if all == 0 {
            return None;
        }
        let mut left = below(all);
        let number = if self.has_goal() && below(2) == 0 {
            TOWARD
        } else {
            weights.iter().position(|weight| {
                let found = left < *weight;
                left = left.saturating_sub(*weight);
                found
            })?
        };
        let places = &self.trails[number].places;
        // Mostly, those that were found last are the furthest from the start.
        let newest = below(4) == 0;
        let from = if newest { places.len().saturating_sub(NEWEST) } else { 0 };
        let drawn = (0..DRAWN).map(|_| from + below((places.len() - from) as u64) as usize);
        let spent = |slot: Slot| slot.visits.saturating_mul(if slot.doomed { DOOMED_WEIGHT } else { 1 });
        let (slot, place) = places[drawn.min_by_key(|index| spent(self.slots[places[*index].0 as usize]))?].clone();
        let known = places.len();
        let visits = &mut self.slots[slot as usize].visits;
        *visits = visits.saturating_add(STAY);
        self.current = Some(Current { place: place.clone(), trail: number, known, left: STAY - 1, tried: true });
        Some(place)
    }

    /// Whether the search has a goal that runs came closer to and did not meet.
    pub(super) fn has_goal(&self) -> bool {
        self.trails[TOWARD].places.last().is_some_and(|(slot, _)| *slot < slot_of_waypoint(GOAL, MET))
    }
}

impl Trail {
    /// In proportion to this number, the trail is followed.
    fn weight(&self) -> u64 {
        if self.places.is_empty() { 0 } else { 1000 * (self.successes + 1) / (self.stays + 2) }
    }
}

/// The trail that a slot belongs to, if any.
#[inline]
fn trail(slot: u32) -> Option<usize> {
    if slot.wrapping_sub(PROPERTIES.start) < PROPERTIES.size {
        return Some(OF_PROPERTIES);
    }
    (slot.wrapping_sub(const { slot_of_waypoint(GOAL, 0) }) < WAYPOINT_SLOTS).then_some(TOWARD)
}

#[cfg(test)]
mod tests {
    use scenarios::Draw;

    use super::*;

    const PROPERTY: u32 = PROPERTIES.start;

    fn saw(frontier: &mut Frontier, input: &[u8], reached: &[u32], times: &[sim::Time]) -> bool {
        let moments: Vec<_> = times.iter().map(|at| Moment { at: *at, ..Moment::default() }).collect();
        frontier.saw(&Rc::from(input), reached, &moments, false)
    }

    #[test]
    fn a_slot_is_new_once() {
        let mut frontier = Frontier::default();
        assert_eq!([(); 2].map(|()| saw(&mut frontier, b"", &[5], &[0])), [true, false]);
    }

    #[test]
    fn only_named_progress_with_a_moment_is_a_place() {
        let mut frontier = Frontier::default();
        saw(&mut frontier, b"a state and a waypoint", &[5, slot_of_waypoint(1, 1)], &[0, 0]);
        saw(&mut frontier, b"in a round", &[PROPERTY], &[]);
        assert_eq!(frontier.pick(|_| 0), None);
    }

    #[test]
    fn the_place_of_a_slot_is_the_one_behind_the_fewest_faults() {
        let mut frontier = Frontier::default();
        saw(&mut frontier, b"elsewhere", &[PROPERTY], &[0]);
        for (input, faults) in [("first", 5), ("fewest", 2), ("as few", 2), ("more", 3)] {
            let moment = Moment { faults, ..Moment::default() };
            frontier.saw(&Rc::from(input.as_bytes()), &[PROPERTY + 1], &[moment], false);
        }
        assert_eq!(*frontier.pick(|count| count - 1).expect("a place").input, *b"fewest");
    }

    #[test]
    fn a_run_that_gets_past_known_causes_takes_the_place_of_one_that_does_not() {
        let mut frontier = Frontier::default();
        let moment = |faults| [Moment { faults, ..Moment::default() }];
        frontier.saw(&Rc::from(*b"doomed"), &[PROPERTY], &moment(1), true);
        assert_eq!(*frontier.pick(|_| 0).expect("its states count").input, *b"doomed");
        assert!(frontier.saw(&Rc::from(*b"past"), &[PROPERTY], &moment(3), false));
        let mut plans = 0;
        while *frontier.pick(|_| 0).expect("a place").input == *b"doomed" {
            frontier.saw(&Rc::from(*b"doomed again"), &[PROPERTY], &moment(0), true);
            plans += 1;
        }
        assert!(plans < STAY / 2, "{plans} plans went on from a place that leads to a known bug");
    }

    #[test]
    fn the_search_stays_at_a_place_and_then_goes_on_elsewhere() {
        let mut frontier = Frontier::default();
        assert_eq!(frontier.pick(|_| 0), None, "nothing was seen yet");
        saw(&mut frontier, b"first", &[PROPERTY], &[10]);
        let mut picked: Vec<_> = (0..STAY).map(|_| frontier.pick(|_| 0).expect("a place").moment.at).collect();
        saw(&mut frontier, b"second", &[PROPERTY, PROPERTY + 1], &[20, 30]);
        picked.push(frontier.pick(|count| count - 1).expect("another place").moment.at);
        assert_eq!(picked[..STAY as usize], [10; STAY as usize]);
        assert_eq!(picked[STAY as usize], 30, "the newest place was reached least");
    }

    /// Of 200 stays, those on the way to a goal that runs have come so near to. With `leads_on`, the first 60 stays at
    /// properties each find another one.
    fn stays_toward_goal(progress: u32, leads_on: bool) -> u32 {
        let (mut frontier, mut draw) = (Frontier::default(), Draw::new(1, "stays"));
        saw(&mut frontier, b"both", &[slot_of_waypoint(GOAL, progress), PROPERTY], &[1, 2]);
        let mut plans = [0; 2];
        for _ in 0..200 * STAY {
            let is_at_property = frontier.pick(|count| draw.below(count)).expect("a place").moment.at == 2;
            plans[usize::from(is_at_property)] += 1;
            if leads_on && is_at_property && plans[1] % STAY == 0 && plans[1] <= 60 * STAY {
                saw(&mut frontier, b"further", &[PROPERTY + plans[1] / STAY], &[2]);
            }
        }
        plans[0] / STAY
    }

    #[test]
    fn half_of_the_stays_are_on_the_way_to_a_goal_until_it_is_met() {
        let (open, met) = (stays_toward_goal(MET / 2, true), stays_toward_goal(MET, true));
        assert!((80..140).contains(&open) && met < 50, "{open} and {met} of 200");
    }

    #[test]
    fn a_trail_that_leads_on_is_followed_more_often() {
        let (beside_progress, alone) = (stays_toward_goal(MET, true), stays_toward_goal(MET, false));
        assert!(2 * beside_progress < alone, "{beside_progress} and {alone} of 200");
    }
}
