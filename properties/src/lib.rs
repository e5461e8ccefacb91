//! Properties of a program, stated in its own source, wherever the facts are at hand. The words are those of
//! property-based testing of whole systems: what holds [`always!`], and what happens [`sometimes!`].
//!
//! ```
//! # let (commit, last, missing) = (3, 5, 0);
//! properties::always!(commit <= last, "a commit number is within the log", commit, last);
//! properties::sometimes!(missing > 0, "a backup lacks entries");
//! ```
//!
//! The crate has no dependencies and needs no `std`. In production the macros compile to nothing: a condition is then not
//! even evaluated, so it must have no effects. The simulator switches the feature `simulation` on, and collects what the
//! code of a replica reports. A server that vopr runs as a process of its own is built with the feature `print` instead.
//!
//! Left out: properties in code that runs on a thread of its own. A simulated replica has none.
#![no_std]

#[cfg(all(feature = "print", not(feature = "simulation")))]
mod print;
#[cfg(feature = "simulation")]
pub mod simulation;
#[cfg(feature = "simulation")]
#[doc(hidden)]
pub mod wrong_step;

use core::fmt;

/// With the feature `print`, properties are evaluated if this environment variable is set, as vopr does for a server.
pub const PRINT_VARIABLE: &str = "VOPR_PRINT_PROPERTIES";

/// No message is longer, in bytes.
const MESSAGE_BYTES_MAX: usize = 200;

/// The kind of a property: which macro states it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// The condition always holds, and is checked in some run.
    Always,
    /// The condition holds whenever it is checked.
    AlwaysOrUnreachable,
    /// The condition holds at least once in some run.
    Sometimes,
    /// The place is reached in some run.
    Reachable,
    /// The place is never reached.
    Unreachable,
    /// The larger the value is, the more of the program was exercised.
    Maximize,
    /// The smaller the value is, the more of the program was exercised.
    Minimize,
}

impl Kind {
    /// The name of the macro.
    pub const fn name(self) -> &'static str {
        match self {
            Kind::Always => "always",
            Kind::AlwaysOrUnreachable => "always_or_unreachable",
            Kind::Sometimes => "sometimes",
            Kind::Reachable => "reachable",
            Kind::Unreachable => "unreachable",
            Kind::Maximize => "maximize",
            Kind::Minimize => "minimize",
        }
    }
}

/// A property, as it stands in the source. Properties with one kind and message count as one.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Property {
    /// Its kind.
    pub kind: Kind,
    /// What it says, for people.
    pub message: &'static str,
    /// The module in which it stands, from the name of the crate.
    pub module: &'static str,
    /// The source of its condition or value.
    pub condition: &'static str,
    /// The source file, as the compiler names it.
    pub file: &'static str,
    /// The line.
    pub line: u32,
}

impl Property {
    /// A property; the macros call this when they are compiled.
    ///
    /// # Panics
    /// If the message is empty, longer than 200 bytes, or not plain ASCII: it is printed, and names the finding.
    pub const fn new(
        kind: Kind,
        message: &'static str,
        condition: &'static str,
        (module, file, line): (&'static str, &'static str, u32),
    ) -> Self {
        let bytes = message.as_bytes();
        assert!(!bytes.is_empty() && bytes.len() <= MESSAGE_BYTES_MAX, "a message has 1 to 200 bytes");
        let mut index = 0;
        while index < bytes.len() {
            assert!(matches!(bytes[index], b' '..=b'~'), "a message is plain ASCII");
            index += 1;
        }
        Property { kind, message, module, condition, file, line }
    }

    /// Whether some run has to reach it.
    pub fn is_to_be_reached(&self) -> bool {
        !matches!(self.kind, Kind::AlwaysOrUnreachable | Kind::Unreachable)
    }

    /// Whether two properties have the same kind and message, and so count as one.
    pub fn is_same(&self, other: &Property) -> bool {
        core::ptr::eq(self, other) || (self.kind, self.message) == (other.kind, other.message)
    }
}

/// The kind and the message, as in `sometimes "a backup lacks entries"`.
impl fmt::Display for Property {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {:?}", self.kind.name(), self.message)
    }
}

/// The same: a property is one word in a list of fields.
impl fmt::Debug for Property {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// The value of a property: a condition, or a whole number. Larger numbers count as the largest `i64`.
pub trait Value {
    /// The value; 1 and 0 for a condition.
    fn value(self) -> i64;
}

impl Value for bool {
    fn value(self) -> i64 {
        i64::from(self)
    }
}

macro_rules! numbers {
    ($($number:ty)*) => {
        $(impl Value for $number {
            #[allow(clippy::unnecessary_fallible_conversions, reason = "some are wider than i64")]
            #[allow(irrefutable_let_patterns, unused_comparisons, reason = "some have no sign")]
            fn value(self) -> i64 {
                i64::try_from(self).unwrap_or(if self < 0 { i64::MIN } else { i64::MAX })
            }
        })*
    };
}

numbers!(u8 u16 u32 u64 u128 usize i8 i16 i32 i64 i128 isize);

/// Whether a simulator listens.
#[cfg(not(any(feature = "simulation", feature = "print")))]
#[doc(hidden)]
#[inline(always)]
pub const fn is_simulated() -> bool {
    false
}

/// Nobody listens.
#[cfg(not(any(feature = "simulation", feature = "print")))]
#[doc(hidden)]
#[inline(always)]
pub fn report<V: Value>(_: &'static Property, _: V, _: &[(&str, &dyn fmt::Debug)]) {}

#[cfg(all(feature = "print", not(feature = "simulation")))]
#[doc(hidden)]
pub use print::{is_simulated, report};
#[cfg(feature = "simulation")]
#[doc(hidden)]
pub use simulation::{is_simulated, report};

/// Says that the program has just taken the wrong step of a known bug. That is no failure, and the run goes on unchanged. If the run
/// breaks an invariant later, its cause has this text as its diagnosis, so one entry in a list of known bugs covers all of the bug's
/// symptoms. Outside of a simulation it does nothing.
#[inline]
#[cfg_attr(not(feature = "simulation"), allow(unused_variables))]
pub fn suspect(diagnosis: &'static str) {
    #[cfg(feature = "simulation")]
    simulation::suspect(diagnosis);
}

/// The condition always holds, and some run checks it. Expressions after the message are printed if it is broken.
#[macro_export]
macro_rules! always {
    ($condition:expr, $message:literal $(, $detail:expr)* $(,)?) => {
        $crate::property!(Always bool, $condition, $message $(, $detail)*)
    };
}

/// The condition holds whenever it is checked; it may be that no run comes here.
#[macro_export]
macro_rules! always_or_unreachable {
    ($condition:expr, $message:literal $(, $detail:expr)* $(,)?) => {
        $crate::property!(AlwaysOrUnreachable bool, $condition, $message $(, $detail)*)
    };
}

/// The condition holds at least once in some run: otherwise the runs do not exercise what they should.
#[macro_export]
macro_rules! sometimes {
    ($condition:expr, $message:literal $(,)?) => {
        $crate::property!(Sometimes bool, $condition, $message)
    };
}

/// At least one run reaches this line.
#[macro_export]
macro_rules! reachable {
    ($message:literal $(,)?) => {
        $crate::property!(Reachable bool, true, $message)
    };
}

/// No run reaches this line. Unlike the macro of the standard library, it does not panic: what follows is executed.
#[macro_export]
macro_rules! unreachable {
    ($message:literal $(, $detail:expr)* $(,)?) => {
        $crate::property!(Unreachable bool, false, $message $(, $detail)*)
    };
}

/// The fuzzer looks for runs in which this whole number is larger.
#[macro_export]
macro_rules! maximize {
    ($value:expr, $message:literal $(,)?) => {
        $crate::property!(Maximize _, $value, $message)
    };
}

/// The fuzzer looks for runs in which this whole number is smaller.
#[macro_export]
macro_rules! minimize {
    ($value:expr, $message:literal $(,)?) => {
        $crate::property!(Minimize _, $value, $message)
    };
}

/// What all other macros are made of.
#[doc(hidden)]
#[macro_export]
macro_rules! property {
    ($kind:ident $type:ty, $value:expr, $message:literal $(, $detail:expr)*) => {
        if $crate::is_simulated() {
            static PROPERTY: $crate::Property =
                $crate::Property::new($crate::Kind::$kind, $message, ::core::stringify!($value), (::core::module_path!(), ::core::file!(), ::core::line!()));
            $crate::declare!(PROPERTY);
            $crate::report::<$type>(&PROPERTY, $value, &[$((::core::stringify!($detail), &$detail)),*]);
        }
    };
}

/// Puts a property into the list of all that the program has.
#[cfg(all(feature = "simulation", target_os = "linux"))]
#[doc(hidden)]
#[macro_export]
macro_rules! declare {
    ($property:ident) => {
        #[used]
        #[unsafe(link_section = "vopr_properties")]
        static DECLARED: &$crate::Property = &$property;
    };
}

/// There is no list.
#[cfg(not(all(feature = "simulation", target_os = "linux")))]
#[doc(hidden)]
#[macro_export]
macro_rules! declare {
    ($property:ident) => {};
}
