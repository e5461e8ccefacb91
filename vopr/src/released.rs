//! The paths of the release bedf03e, in which the engine was part of this crate. Nothing here uses them.
#![allow(missing_docs, reason = "each is documented under its name of today")]

pub use ::engine::base::error::Error;
pub use ::engine::search::counters;
pub use ::engine::search::fuzzing::{Driver, Harness, Next};
pub use ::engine::systems as engine;

#[doc(hidden)]
pub mod exit {
    pub use ::engine::base::exit::*;

    pub const ALL: [u8; 5] = [CLEAN, VIOLATION, USAGE, IO, INTERNAL];
}

#[doc(hidden)]
pub mod fuzz_entry {
    use sim::plan::RECORD_BYTES;

    pub use ::engine::entry::fuzz_entry::{mutate, prepare, run, test};
    pub use ::engine::search::formats::{read_disk_records, read_kmb, read_message, round_trip_plan};

    /// The first records of one input, then the last actions of the other.
    pub fn cross_over(_target: &str, first: &[u8], second: &[u8], out: &mut [u8], seed: u32) -> usize {
        let cut = |input: &[u8], by: u32| (1 + by as usize % (input.len() / RECORD_BYTES).max(1)) * RECORD_BYTES;
        let head = first.iter().copied().chain(std::iter::repeat(0)).take(cut(first, seed));
        let tail = second.iter().copied().skip(cut(second, seed >> 16));
        out.iter_mut().zip(head.chain(tail)).map(|(to, byte)| *to = byte).count()
    }
}

#[doc(hidden)]
pub mod kmb {
    pub use ::engine::cases::violation::Violation as Expected;
    pub use ::engine::stored::kmb::*;
}
#[doc(hidden)]
pub mod mutator {
    pub use ::engine::cases::action_changes::{retarget, shift};
    pub use ::engine::search::mutator::*;
}

#[doc(hidden)]
pub mod timeline {
    pub use ::engine::analysis::timeline::{Timeline, build, model, page, svg};

    pub mod text {
        pub use ::engine::analysis::timeline::milliseconds;
        pub use ::engine::analysis::timeline::text::*;
    }

    pub mod thin {
        pub use ::engine::analysis::timeline::downsample::TOLD_APART;
        pub use ::engine::analysis::timeline::model::Thinned;
    }
}
