//! Lets the crate `vopr` run the released benchmarks with a part of the strategies.

use std::sync::atomic::AtomicBool;

use super::without::Without;
use super::{Benchmark, Trial, blind, trial};
use crate::base::error::Error;
use crate::search::fuzzing::Driver;
use crate::stored::known::KnownBug;

type Progress<'a> = &'a (dyn Fn(usize, usize) + Sync);

impl Without {
    /// [`Benchmark::run`] without these strategies.
    pub fn bugs(&self, benchmark: &Benchmark, stop: &AtomicBool, progress: Progress<'_>) -> Result<Vec<Trial>, Error> {
        benchmark.run_without(self, stop, progress)
    }

    /// [`blind::Blind::run`] without them.
    pub fn blind(
        &self,
        it: &blind::Blind,
        stop: &AtomicBool,
        progress: Progress<'_>,
    ) -> Result<Vec<blind::Trial>, Error> {
        it.run_without(self, stop, progress)
    }

    /// [`trial::run_until`] without them.
    pub fn trial(&self, options: &trial::Options, wanted: Option<KnownBug>, driver: Driver) -> Result<u8, Error> {
        trial::run_without(options, self, wanted, driver)
    }
}
