//! The properties that a system states in its source (crate `properties`), as far as a run came to them.
//!
//! The code of a replica may come to a property at every step. A condition that holds is an observation when it is first seen
//! in a run, and a number when it comes a step further. A broken property is one each time.

pub use properties::simulation::declared;
use properties::simulation::{Report, take, take_suspicion};
use properties::{Kind, Property};

use crate::protocol::observation::Observation;

/// A property to which a run came.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Met {
    /// The property.
    pub property: &'static Property,
    /// Whether its condition held at some time, or its place was reached.
    pub reached: bool,
    /// How far its number came, in steps.
    far: i64,
}

/// The properties to which a run came, in the order of their appearance.
#[derive(Clone, Debug, Default)]
pub struct Properties {
    met: Vec<Met>,
}

impl Properties {
    /// Forgets everything for a new run.
    pub fn reset(&mut self) {
        self.met.clear();
        // A run that vopr itself ended by a panic may have left some.
        take(&mut Vec::new());
        take_suspicion();
    }

    /// The properties so far.
    pub fn met(&self) -> &[Met] {
        &self.met
    }

    /// Takes in what the code of a replica reported. Returns the observation, unless it says nothing new.
    pub fn take_in(&mut self, report: &Report) -> Option<Observation> {
        let Report { property, value, .. } = *report;
        let place = self.met.iter().position(|met| met.property.is_same(property)).unwrap_or_else(|| {
            self.met.push(Met { property, reached: false, far: i64::MIN });
            self.met.len() - 1
        });
        let met = &mut self.met[place];
        if report.is_broken() {
            met.reached = true;
            return Some(Observation::PropertyBroken { property });
        }
        let far = match property.kind {
            Kind::Sometimes if value == 0 => return None,
            Kind::Maximize | Kind::Minimize => progress(property, value),
            _ => 0,
        };
        let further = far > met.far;
        (met.reached, met.far) = (true, far.max(met.far));
        let number = matches!(property.kind, Kind::Maximize | Kind::Minimize);
        further.then_some(if number {
            Observation::PropertyImproved { property, value }
        } else {
            Observation::PropertyReached { property }
        })
    }
}

/// How far a number is on its way, in steps.
pub(crate) fn progress(property: &Property, value: i64) -> i64 {
    let steps = i64::from(step(value.unsigned_abs())) * value.signum();
    if property.kind == Kind::Minimize { -steps } else { steps }
}

/// Numbers up to 15 are a step each. Above, there are two steps for each power of two.
pub fn step(value: u64) -> u32 {
    if value < 16 {
        return value as u32;
    }
    let octave = value.ilog2();
    8 + octave * 2 + (value >> (octave - 1) & 1) as u32
}

/// The lowest number of a step.
pub fn least(step: u32) -> u64 {
    if step < 16 {
        return step.into();
    }
    let (octave, half) = ((step - 8) / 2, u64::from((step - 8) % 2));
    1 << octave.min(63) | half << (octave.min(63) - 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_lowest_number_of_a_step_is_the_first_that_has_it() {
        for number in 1..10_000 {
            assert_eq!(least(step(number)) == number, step(number) > step(number - 1), "{number}");
        }
    }
    use crate::protocol::digest::two_properties;

    fn report(property: &'static Property, value: i64) -> Report {
        Report { property, value, details: String::new() }
    }

    #[test]
    fn what_holds_is_observed_once_and_what_is_broken_each_time() {
        let [always, sometimes] = two_properties();
        let mut properties = Properties::default();
        let mut said = |property, value| properties.take_in(&report(property, value));
        assert_eq!(said(sometimes, 0), None);
        assert_eq!(said(sometimes, 1), Some(Observation::PropertyReached { property: sometimes }));
        assert_eq!(said(sometimes, 1), None);
        for _ in 0..2 {
            assert_eq!(said(always, 0), Some(Observation::PropertyBroken { property: always }));
        }
        assert_eq!(said(always, 1), Some(Observation::PropertyReached { property: always }));
        assert!(properties.met().iter().all(|met| met.reached));
        properties.reset();
        assert!(properties.met().is_empty());
        properties.take_in(&report(always, 0));
        assert!(properties.met()[0].reached, "a run that breaks a property has come to it");
    }

    #[test]
    fn a_number_is_observed_when_it_comes_a_step_further() {
        static LARGE: Property = Property::new(Kind::Maximize, "large", "x", ("log", "a.rs", 1));
        static SMALL: Property = Property::new(Kind::Minimize, "small", "x", ("log", "a.rs", 1));
        let seen = |property: &'static Property, values: &[i64]| {
            let mut properties = Properties::default();
            values.iter().filter(|value| properties.take_in(&report(property, **value)).is_some()).count()
        };
        assert_eq!(seen(&LARGE, &[-5, 1, 2, 2, 1, 3, 1_000, 1_001, i64::MAX]), 6);
        assert_eq!(seen(&SMALL, &[1_000, 999, 400, 3, 7, 0, -1, i64::MIN]), 6);
    }
}
