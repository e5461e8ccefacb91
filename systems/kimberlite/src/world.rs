//! Runs the crate inside of `hermetic::run`, since it reads clocks and draws random numbers by itself.

use std::borrow::Cow;

use sim::runner::{Isolation, isolated};
use sim::{Case, Runner, Time};
use vsr::Vsr;

use crate::{Kimberlite, KimberliteParts, applicable, kernel};

/// `WHOLE`: the crate's replica runs, and not only its parts. `KERNEL`: it gets all commands of the kernel.
struct Hermetic<const WHOLE: bool, const KERNEL: bool = false>;

impl<const WHOLE: bool, const KERNEL: bool> Isolation for Hermetic<WHOLE, KERNEL> {
    const SET_CLOCKS: Option<fn(Time, Time)> = None;

    fn run<T: Send>(seed: u64, body: impl FnOnce() -> T + Send) -> T {
        hermetic::run(seed, || {
            kernel::IS_TESTED.set(KERNEL);
            body()
        })
    }

    fn adapt(case: &Case) -> Cow<'_, Case> {
        let mut case = Cow::Borrowed(case);
        if WHOLE {
            applicable::adapt(case.to_mut());
        }
        case
    }
}

/// A world of [`Kimberlite`].
pub fn world() -> Box<dyn Runner> {
    isolated::<Kimberlite, Hermetic<true>>()
}

/// A world of `kimberlite+kernel`.
pub fn kernel_world() -> Box<dyn Runner> {
    isolated::<Kimberlite, Hermetic<true, true>>()
}

/// The reference protocol with [`KimberliteParts`].
pub type WithParts = Vsr<KimberliteParts>;

/// A world of [`WithParts`].
#[cfg_attr(feature = "inline-parts", inline)]
pub fn parts_world() -> Box<dyn Runner> {
    isolated::<WithParts, Hermetic<false>>()
}
