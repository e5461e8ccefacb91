//! What a simulator needs: it listens while the code of a replica runs, and takes what was reported.

extern crate std;

use core::cell::{Cell, RefCell};
use core::fmt::Debug;
use core::fmt::Write;
use std::string::String;
use std::vec::Vec;

use crate::{Kind, Property, Value};

/// Details are cut off after so many bytes: a whole state may be among them.
const DETAILS_BYTES_MAX: usize = 2_000;

/// One evaluation of a property during a call of a replica.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    /// The property.
    pub property: &'static Property,
    /// Its value; 1 or 0 for a condition.
    pub value: i64,
    /// The details in words, if the property is broken.
    pub details: String,
}

impl Report {
    /// Whether the program breaks its own word.
    pub fn is_broken(&self) -> bool {
        is_broken(self.property.kind, self.value)
    }
}

fn is_broken(kind: Kind, value: i64) -> bool {
    match kind {
        Kind::Always | Kind::AlwaysOrUnreachable => value == 0,
        Kind::Unreachable => true,
        Kind::Sometimes | Kind::Reachable | Kind::Maximize | Kind::Minimize => false,
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    Deaf,
    Listening,
    /// There are reports.
    Heard,
}

std::thread_local! {
    static STATE: Cell<State> = const { Cell::new(State::Deaf) };
    static REPORTS: RefCell<Vec<Report>> = const { RefCell::new(Vec::new()) };
    static SUSPICION: Cell<Option<&'static str>> = const { Cell::new(None) };
}

/// Starts to record the properties that this thread evaluates.
#[inline]
pub fn listen() {
    STATE.set(State::Listening);
}

/// Ends [`listen`]. Returns whether there are reports; [`take`] has them.
#[inline]
pub fn end() -> bool {
    STATE.replace(State::Deaf) == State::Heard
}

/// Adds the reports since the last call to `reports`, in their order. A call of a replica reports each property once for
/// each value of its condition, or with the best of its numbers.
pub fn take(reports: &mut Vec<Report>) {
    REPORTS.with_borrow_mut(|all| reports.append(all));
}

/// Records the first suspicion during a call of a replica.
pub(crate) fn suspect(diagnosis: &'static str) {
    if is_simulated() {
        SUSPICION.set(SUSPICION.get().or(Some(diagnosis)));
        STATE.set(State::Heard);
    }
}

/// Makes the simulator look at what this call of a replica has recorded.
pub(crate) fn set_heard() {
    STATE.set(State::Heard);
}

/// The first argument of [`suspect`](crate::suspect) since the last call.
pub fn take_suspicion() -> Option<&'static str> {
    SUSPICION.take()
}

/// Whether a simulator listens.
#[inline]
pub fn is_simulated() -> bool {
    STATE.get() != State::Deaf
}

/// Records one evaluation of a property.
pub fn report<V: Value>(property: &'static Property, value: V, details: &[(&str, &dyn Debug)]) {
    let value = value.value();
    let is_same = |report: &Report| {
        let number = matches!(property.kind, Kind::Maximize | Kind::Minimize);
        core::ptr::eq(report.property, property) && (number || report.value == value)
    };
    let known = REPORTS.with_borrow_mut(|reports| {
        let known = reports.iter_mut().find(|report| is_same(report));
        known.map(|known| match property.kind {
            Kind::Maximize => known.value = value.max(known.value),
            Kind::Minimize => known.value = value.min(known.value),
            _ => {}
        })
    });
    if known.is_none() {
        // Outside of the borrow, since the code that prints a detail may have properties, too.
        let details = if is_broken(property.kind, value) { in_words(details) } else { String::new() };
        REPORTS.with_borrow_mut(|reports| reports.push(Report { property, value, details }));
        STATE.set(State::Heard);
    }
}

fn in_words(details: &[(&str, &dyn Debug)]) -> String {
    let mut words = String::new();
    for (name, value) in details {
        let comma = if words.is_empty() { "" } else { ", " };
        let _ = write!(words, "{comma}{name} = {value:?}");
    }
    if words.len() > DETAILS_BYTES_MAX {
        let end = (0..=DETAILS_BYTES_MAX).rev().find(|end| words.is_char_boundary(*end)).unwrap_or(0);
        words.truncate(end);
        words.push_str("...");
    }
    words
}

/// All properties in the source of this program, also those to which no run came. Only Linux has the list; elsewhere it is
/// empty.
pub fn declared() -> impl Iterator<Item = &'static Property> {
    #[cfg(target_os = "linux")]
    let all = section::all();
    #[cfg(not(target_os = "linux"))]
    let all: &[&'static Property] = &[];
    all.iter().copied().filter(|property| !property.condition.is_empty())
}

/// The list: each property has an entry in a section of the binary, and the linker names its two ends.
#[cfg(target_os = "linux")]
#[allow(unsafe_code)]
mod section {
    use crate::{Kind, Property};

    /// Without an entry there would be no section, and no ends.
    static NONE: Property = Property::new(Kind::Reachable, "none", "", ("", "", 0));
    crate::declare!(NONE);

    pub(super) fn all() -> &'static [&'static Property] {
        unsafe extern "C" {
            #[link_name = "__start_vopr_properties"]
            static START: usize;
            #[link_name = "__stop_vopr_properties"]
            static STOP: usize;
        }
        // SAFETY: `declare!` alone puts something into the section: references, all of this type. So it is an array of them,
        // between two ends that the linker defines. Nothing writes to it.
        unsafe {
            let (start, stop) = ((&raw const START).cast::<&Property>(), (&raw const STOP).cast::<&Property>());
            core::slice::from_raw_parts(start, usize::try_from(stop.offset_from(start)).unwrap_or(0))
        }
    }
}
