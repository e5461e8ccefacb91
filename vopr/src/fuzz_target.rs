//! The entry point for cargo-fuzz.

/// Defines a fuzz target for cargo-fuzz: `fuzz_target!("combined")`, or with a [`FuzzSetup`](crate::FuzzSetup) as the second argument. The crate
/// has to depend on `libfuzzer-sys`, and the file to begin with `#![no_main]`.
#[macro_export]
macro_rules! fuzz_target {
    ($target:literal) => {
        $crate::fuzz_target!($target, $crate::FuzzSetup::default());
    };
    ($target:literal, $setup:expr) => {
        const _: () = {
            use ::std::ffi::{c_char, c_int};

            #[unsafe(no_mangle)]
            unsafe extern "C" fn LLVMFuzzerInitialize(count: *mut c_int, arguments: *mut *mut *const c_char) -> c_int {
                $crate::for_macros::register_systems();
                let setup = $setup;
                // SAFETY: libFuzzer passes the arguments of `main`, to be changed.
                unsafe { $crate::for_macros::fuzz_entry::hooks::initialize($target, setup, count, arguments) };
                0
            }

            /// libfuzzer-sys calls this for each input.
            #[unsafe(no_mangle)]
            #[allow(improper_ctypes_definitions)]
            extern "C" fn rust_fuzzer_test_input(input: &[u8]) -> i32 {
                $crate::for_macros::fuzz_entry::hooks::test_input($target, input)
            }
        };

        ::libfuzzer_sys::fuzz_mutator!(|data: &mut [u8], size: usize, max_size: usize, seed: u32| {
            $crate::for_macros::fuzz_entry::mutate($target, data, size, max_size, seed, ::libfuzzer_sys::fuzzer_mutate)
        });
    };
}
