//! The sabotaged node as a target of cargo-fuzz: the same macro and libFuzzer's own `main`, without instrumentation.
//! It cannot link the crate `vopr`, which defines libFuzzer's hooks itself unless cargo-fuzz builds it.
#![no_main]

mod replica;
mod scripts;

vopr::fuzz_target!("own", {
    scripts::add();
    vopr::FuzzSetup::of::<replica::Replica>()
});
