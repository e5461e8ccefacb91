//! The entry point for cargo-fuzz.

/// Defines a fuzz target for cargo-fuzz: `fuzz_target!("combined")`, or with a [`FuzzSetup`](crate::FuzzSetup) as the second argument. The crate
/// has to depend on `libfuzzer-sys`, and the file to begin with `#![no_main]`.
#[macro_export]
macro_rules! fuzz_target {
    ($target:literal) => {
        $crate::fuzz_target!($target, $crate::FuzzSetup::default());
    };
    ($target:literal, $setup:expr) => {
        $crate::for_macros::libfuzzer_hooks!($target, {
            $crate::for_macros::register_systems();
            $setup
        });
    };
}
