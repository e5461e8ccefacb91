//! Marks the wrong steps of known bugs more narrowly than [`suspect`](crate::suspect) does: a mark explains only some
//! violations, and can be taken back. A system needs that if most of its runs take some wrong step.

extern crate std;

use core::cell::RefCell;
use std::vec::Vec;

/// The wrong step of a known bug.
#[derive(Debug)]
pub struct WrongStep {
    /// The diagnosis of the violations that it explains.
    pub diagnosis: &'static str,
    /// Those violations, each by a part of its `invariant: rule`.
    pub symptoms: &'static [&'static str],
    /// Whether it also explains a violation that names only other replicas.
    pub spreads: bool,
    /// Whether it counts only if a liar takes it. Most invariants do not check a liar, so its wrong step shows only later, at others.
    pub of_liars: bool,
}

/// A wrong step, a replica, and whether the step has an effect on that replica now.
type Mark = (&'static WrongStep, u8, bool);

std::thread_local! {
    static MARKS: RefCell<Vec<Mark>> = const { RefCell::new(Vec::new()) };
}

impl WrongStep {
    /// Says that a replica has taken this step, or that the step has lost its effect. The run goes on unchanged.
    pub fn mark(&'static self, replica: u8, has_effect: bool) {
        if crate::simulation::is_simulated() {
            MARKS.with_borrow_mut(|marks| marks.push((self, replica, has_effect)));
            crate::simulation::set_heard();
        }
    }
}

/// The marks since the last call, in their order.
pub fn take_marks() -> Vec<Mark> {
    MARKS.take()
}
