//! The sabotaged node as a target of cargo-fuzz: the same macro and libFuzzer's own `main`, without instrumentation.
//! It cannot link the crate `vopr`, which defines libFuzzer's hooks itself unless cargo-fuzz builds it.
#![no_main]

mod replica;
mod scripts;

// Outside of cargo-fuzz, the crate `vopr` has hooks of its own, so this program does not link it.
engine::libfuzzer_hooks!("own", {
    scripts::add();
    engine::entry::fuzz_entry::Setup::of::<replica::Replica>()
});
