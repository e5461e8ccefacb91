//! Named actions: the open table of what can be done to servers.
//!
//! [`ActionKind`] is a released enum, so it gets no further variant. In memory, a named action travels in an `ActionKind::Throttle`
//! whose bandwidth is a tag. This file and `ActionKind`'s own methods are all that know of that. Files, inputs and reports have
//! the names.

use std::fmt;

use crate::base::time::Time;
use crate::base::words::time;
use crate::plan::label::Label;
use crate::plan::{ActionKind, Target};
use crate::protocol::observation::Fault;

/// The highest 24 bits of the bandwidth. The slot follows in 8 bits, and a label in 32.
const TAG: u64 = 0xD6_7A_C3;

/// Passes the table to a macro, behind its own arguments. An entry is `slot Variant { fields } => class, words;`.
///
/// A new entry takes the next slot and goes to the end. Its fields are some of those of [`Parts`]. The class is the fault that a
/// palette or a cluster file has to allow, and as which the action is observed.
macro_rules! with_named_actions {
    ($then:ident! { $($own:tt)* }) => {
        $then! {
            $($own)*
            /// Kills the processes of the target, and starts them again. The machine keeps running.
            0 Restart { target: Target } => Crash, "kill the processes of {target}, and restart them";
            /// Holds random threads of the target between their system calls.
            1 HoldThreads { target: Target, duration: Time }
                => Starvation, "hold threads of {target} between their system calls, for {}", time(duration);
            /// Runs the command of `[admin]` with this name.
            2 Admin { name: Label, target: Target } => Tuning, "run `{name}` on {target}";
            /// Restarts the target with its command `upgrade`.
            3 Upgrade { target: Target } => Tuning, "upgrade {target}";
            /// Sends `SIGTERM` to the processes of the target, and starts them again when they have ended.
            4 Terminate { target: Target } => Crash, "stop the processes of {target} with SIGTERM, and restart them";
            /// The target's next write or creation of a file fails with `ENOSPC`.
            5 NoSpace { target: Target } => DiskFull, "fail the next write of {target} with ENOSPC";
            /// The target's next write, sync or other change of a file fails with `EIO`.
            6 IoError { target: Target } => DiskError, "fail the next call of {target} on a file with EIO";
            /// The target's next write to a file takes half of its bytes. Within a file, it ends at a page boundary, if it has one.
            7 ShortWrite { target: Target } => DiskFull, "cut the next write of {target} short";
            /// Each call of the target that creates a file or makes one longer fails with `ENOSPC`.
            8 FillDisk { target: Target, duration: Time } => DiskFull, "fill the disk of {target} for {}", time(duration);
            /// Holds the thread that is at a site, or comes to the next one. The other threads go on.
            9 HoldThread { target: Target, duration: Time }
                => Starvation, "hold one thread of {target} for {}", time(duration);
            /// Loses the target's next packet or message to another machine.
            10 DropMessage { target: Target } => Loss, "lose the next message of {target}";
            /// Delays the target's next packet or message to another machine. Later ones overtake it.
            11 DelayMessage { target: Target, duration: Time }
                => Delay, "delay the next message of {target} by {}", time(duration);
            /// Resets the TCP connection to another machine on which the target sends next.
            12 ResetConnection { target: Target } => Cut, "reset the connection on which {target} sends next";
        }
    };
}
pub(super) use with_named_actions;

/// The fields that a named action can have.
#[derive(Clone, Copy, Debug)]
pub(super) struct Parts {
    pub target: Target,
    pub duration: Time,
    pub name: Label,
}

macro_rules! declare {
    ($(#[doc = $doc:literal] $slot:literal $name:ident { $($field:ident: $type:ty),* } => $class:ident, $($words:expr),+;)*) => {
        /// An action on a server.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        #[allow(missing_docs, reason = "the fields are the same in all variants")]
        #[non_exhaustive]
        pub enum Named {
            $(#[doc = $doc] $name { $($field: $type),* },)*
        }

        impl Named {
            /// The name, the fields and the meaning of each, in the order of their slots.
            pub const TABLE: &[(&str, &[&str], &str)] = &[$((stringify!($name), &[$(stringify!($field)),*], $doc)),*];

            /// The fault that has to be allowed, and as which it is observed.
            pub fn class(self) -> Fault {
                match self {
                    $(Named::$name { .. } => Fault::$class,)*
                }
            }

            pub(super) fn join(slot: u8, parts: Parts) -> Option<Named> {
                match slot {
                    $($slot => Some(Named::$name { $($field: parts.$field),* }),)*
                    _ => None,
                }
            }

            /// The slot and the fields. Those that it lacks are 0.
            pub(super) fn split(self) -> (u8, Parts) {
                let mut parts = Parts { target: Target::Primary, duration: 0, name: Label(0) };
                match self {
                    $(Named::$name { $($field),* } => {
                        $(parts.$field = $field;)*
                        ($slot, parts)
                    })*
                }
            }
        }

        impl fmt::Display for Named {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                match *self {
                    $(Named::$name { $($field),* } => write!(f, $($words),+),)*
                }
            }
        }
    };
}

with_named_actions!(declare! {});

impl Named {
    /// The named action that this one stands for, if any.
    #[inline]
    pub fn of(what: &ActionKind) -> Option<Named> {
        match *what {
            ActionKind::Throttle { target, bandwidth, duration } if bandwidth >> 40 == TAG => {
                Named::join((bandwidth >> 32) as u8, Parts { target, duration, name: Label(bandwidth as u32) })
            }
            _ => None,
        }
    }

    pub(super) fn has(self, field: &str) -> bool {
        Named::TABLE[usize::from(self.split().0)].1.contains(&field)
    }
}

impl From<Named> for ActionKind {
    fn from(named: Named) -> Self {
        let (slot, Parts { target, duration, name }) = named.split();
        ActionKind::Throttle { target, bandwidth: TAG << 40 | u64::from(slot) << 32 | u64::from(name.0), duration }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::plan::codec::{decode_action, encode_action};
    use crate::plan::detail::TIME_UNIT;
    use crate::plan::{Action, When};

    fn all() -> impl Iterator<Item = Named> {
        let parts = Parts { target: Target::Subject, duration: 7 * TIME_UNIT, name: Label::of("compact") };
        (0..).map_while(move |slot| Named::join(slot, parts))
    }

    /// Inputs have the slots, and failure files the order.
    #[test]
    fn the_slots_are_fixed() {
        let names: Vec<_> = Named::TABLE.iter().map(|row| row.0).collect();
        expect_test::expect![
            "Restart HoldThreads Admin Upgrade Terminate NoSpace IoError ShortWrite FillDisk HoldThread DropMessage DelayMessage ResetConnection"
        ]
        .assert_eq(&names.join(" "));
        assert!(all().map(|named| format!("{named:?}")).zip(&names).all(|(named, name)| named.starts_with(name)));
        assert_eq!(all().count(), names.len());
    }

    #[test]
    fn each_comes_back_from_a_record_and_from_json_under_its_name() {
        for (named, (name, ..)) in all().zip(Named::TABLE) {
            let action = Action { when: When::At(0), what: named.into() };
            assert_eq!(Named::of(&decode_action(&encode_action(&action)).what), Some(named));
            let json = serde_json::to_value(action.what).unwrap();
            assert_eq!(json[name]["target"], "Subject", "{json}");
            assert_eq!(serde_json::from_value::<ActionKind>(json).unwrap(), action.what);
            assert_eq!((action.what.fault(), action.what.to_string()), (named.class(), named.to_string()));
            assert_eq!(action.what.duration().is_some(), named.has("duration"));
        }
    }

    #[test]
    fn a_link_without_a_limit_is_no_named_action() {
        let what = ActionKind::Throttle { target: Target::Primary, bandwidth: u64::MAX, duration: 1 };
        assert_eq!((Named::of(&what), what.fault()), (None, Fault::Throttling));
    }
}
