//! What an action of a plan does. From an entry of `table.rs` follow the variant, its slot in encoded plans, its fault,
//! the bytes of its fields, and its words.
//!
//! The effect on the cluster is in `faults/active.rs` (what lasts) or `world/inject.rs` (what is done once). Most named
//! actions are carried out by the crate `servers`. The palettes of `scenarios` draw actions at random.

macro_rules! action_kinds {
    ($(
        $(#[doc = $doc:literal])*
        $(#[serde(alias = $alias:literal)])?
        $slot:literal $time:ident $name:ident
        $({ $($(#[$field_doc:meta])* $field:ident: $type:ty $(= $detail:ident)?),* $(,)? })?
        $(($value:ident: $value_type:ty = $value_detail:ident))?
        => $fault:ident, $($words:expr),+;
    )*) => {
        /// The effect of an action. Durations count from the moment when it is carried out; the heal phase ends all
        /// effects.
        ///
        /// Releases add variants, so end a `match` with a `_` arm.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
        #[serde(deny_unknown_fields)]
        #[allow(missing_docs, reason = "most fields are a target or a duration")]
        pub enum ActionKind {
            $(
                $(#[doc = $doc])*
                $(#[serde(alias = $alias)])?
                $name $({ $($(#[$field_doc])* $field: $type,)* })? $(($value_type))?,
            )*
        }

        impl ActionKind {
            /// The slot, the name, the fields and the meaning of each kind, in the order of the variants.
            #[doc(hidden)]
            pub const TABLE: &[(usize, &str, &[&str], &str)] =
                &[$(($slot, stringify!($name), &[$($(stringify!($field)),*)?], concat!($($doc),*))),*];

            /// The fault's name in observations and in the palette of a scenario.
            pub fn fault(&self) -> Fault {
                match self {
                    $(ActionKind::$name { .. } => Fault::$fault,)*
                }
            }

            /// Whether the effect lasts, so that `faults/active.rs` applies it; other actions take effect once.
            pub(crate) fn lasts(&self) -> bool {
                match self {
                    $(ActionKind::$name { .. } => action_kinds!(@ $time),)*
                }
            }

            /// The number in an encoded plan.
            pub(in crate::plan) fn slot(&self) -> usize {
                match self {
                    $(ActionKind::$name { .. } => $slot,)*
                }
            }

            /// The kind with this slot, with the details from `record`.
            pub(in crate::plan) fn decode(slot: usize, record: &Record, word: u32) -> ActionKind {
                match slot {
                    $($slot => ActionKind::$name
                        $({ $($field: action_kinds!(@decode record, word $(, $detail)?)),* })?
                        $((decode::$value_detail(record)))?,)*
                    _ => unreachable!("slots are looked up in a table of all kinds"),
                }
            }

            /// The bits of the field that is no detail; 0 if it has none.
            #[allow(unused_variables, reason = "the other fields")]
            pub(in crate::plan) fn word(&self) -> u32 {
                match *self {
                    $(ActionKind::$name $({ $($field),* })? $(($value))? => {
                        0 $($(| action_kinds!(@word $field $(, $detail)?))*)?
                    })*
                }
            }

            /// Calls `each` with every detail, to read or change it.
            #[allow(unused_variables, reason = "the fields that are no details")]
            pub fn details<'a>(&'a mut self, mut each: impl FnMut(Detail<'a>)) {
                match self {
                    $(ActionKind::$name $({ $($field),* })? $(($value))? => {
                        $($($(each(Detail::$detail($field));)?)*)?
                        $(each(Detail::$value_detail($value));)?
                    })*
                }
            }
        }

        impl fmt::Display for ActionKind {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                match *self {
                    $(ActionKind::$name $({ $($field),* })? $(($value))? => write!(f, $($words),+),)*
                }
            }
        }
    };
    (@ lasts) => { true };
    (@ once) => { false };
    (@decode $record:ident, $word:ident) => { Word::of_bits($word) };
    (@decode $record:ident, $word:ident, $detail:ident) => { decode::$detail($record) };
    (@word $field:ident) => { Word::bits($field) };
    (@word $field:ident, $detail:ident) => { 0 };
}

mod table;

pub use table::ActionKind;

use crate::base::time::Time;
use crate::plan::{Detail, Target};

/// The pattern of the actions that are not [named](ActionKind::is_named). With it, a `match` needs no `_` arm, so the
/// compiler says where a new action is missing.
#[macro_export]
macro_rules! unnamed_action {
    () => {
        $crate::unnamed_action!(
            Partition Isolate Cut Clog Loss Delay Duplicate Reorder Crash PowerLoss Pause BitFlip LostWrite
            MisdirectedWrite DiskError DiskSlow DiskFull ClockStep ClockDrift ClockFreeze Burst ClientCrash
            DuplicateRequest Lie NoNtp WrongNtp FlippedBits TruncatedRecord ShiftedRecord StaleRead Reconfigure Garble
            CrashMidway Throttle Twins Transfer Wipe Starve Branch Heal Link Star Bridge Chain Kill Strand Tune
            Falsify Amnesia Weigh
        )
    };
    ($($name:ident)+) => { $($crate::ActionKind::$name { .. })|+ };
}

impl ActionKind {
    /// The replica that the action targets, if any.
    pub fn target(&self) -> Option<Target> {
        let mut kind = *self;
        kind.target_mut().map(|target| *target)
    }

    /// The same, mutable.
    pub fn target_mut(&mut self) -> Option<&mut Target> {
        let mut found = None;
        self.details(|detail| {
            if let Detail::Target(target) = detail {
                found = Some(target);
            }
        });
        found
    }

    /// The duration, if the effect lasts.
    pub fn duration(&self) -> Option<Time> {
        let (mut kind, mut found) = (*self, None);
        kind.details(|detail| {
            if let Detail::Duration(duration) = detail {
                found = Some(*duration);
            }
        });
        found
    }
}
