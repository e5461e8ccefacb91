//! What programs written against earlier releases call, and nothing here does. It knows no steps and no known causes.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicBool;

use scenarios::Scenario;
use sim::Outcome;
use sim::observers::outcomes::Outcomes;

use crate::base::error::Error;
use crate::campaigns::causes::{Group, groups_by, shape};
use crate::campaigns::data_dir::{Data, Directory};
use crate::campaigns::finding::Finding;
use crate::cases::cause::Stepped;
use crate::process::subprocess::Limits;
use crate::search::explore::{Exploration, Explored};
use crate::search::explore_process::Death;
use crate::search::fuzzing::Driver;
use crate::search::fuzzing::campaign::{Campaign, Summary};
use crate::search::fuzzing::worker::{self, Judging, MEMORY_MEGABYTES_MAX, Options};
use crate::search::tolerance::Tolerance;
use crate::stored::comparison::Comparison;
use crate::stored::kmb::{Kmb, KmbError, KmbFile};
use crate::stored::known::Known;
use crate::systems::Engine;

#[doc(hidden)]
impl Kmb {
    pub fn encode(&self) -> Result<Vec<u8>, KmbError> {
        KmbFile::from(self.clone()).encode()
    }

    pub fn is_readable(&self) -> bool {
        KmbFile::from(self.clone()).is_readable()
    }

    pub fn write_new(&self, directory: &Path) -> io::Result<PathBuf> {
        KmbFile::from(self.clone()).write_new(directory)
    }

    pub fn write_goal(&self, directory: &Path) -> io::Result<PathBuf> {
        KmbFile::from(self.clone()).write_goal(directory)
    }
}

#[doc(hidden)]
impl Engine {
    pub fn fates(&self) -> &Outcomes {
        self.outcomes()
    }
}

#[doc(hidden)]
impl Comparison {
    pub fn of(kmb: &Kmb, outcome: &Outcome) -> Self {
        Comparison::of_file(&kmb.clone().into(), &Stepped { outcome: outcome.clone(), step: None })
    }
}

#[doc(hidden)]
impl Exploration {
    pub fn explore(
        &self,
        scenario: &Scenario,
        stop: &AtomicBool,
        progress: &mut dyn FnMut(u64),
    ) -> Result<Result<Explored, Death>, Error> {
        self.explore_under(&Tolerance::default(), scenario, stop, progress)
    }
}

#[doc(hidden)]
impl Campaign {
    pub fn run(&self, stop: &AtomicBool) -> Result<Summary, Error> {
        let limits = Limits { megabytes: MEMORY_MEGABYTES_MAX, ..Limits::OF_A_RUN };
        self.run_under(&Tolerance { limits, ..Tolerance::default() }, stop)
    }
}

/// Runs a worker.
pub fn run(options: &Options, driver: Driver) -> Result<u8, Error> {
    let judging = Judging { found: Vec::new(), known: Known::default(), megabytes: MEMORY_MEGABYTES_MAX };
    worker::work(options, judging, driver)
}

/// The findings by invariant and shape; where there is no shape, by invariant and rule.
pub fn groups(findings: &[Finding]) -> Vec<Group> {
    groups_by(findings, |finding| {
        (finding.rule.invariant.clone(), finding.shape.as_ref().unwrap_or(&finding.rule.rule).clone())
    })
}

/// Failures that break one invariant by the same kinds of actions.
#[derive(Clone, Debug)]
pub struct Cause {
    /// The invariant; "died" where vopr itself did.
    pub invariant: String,
    /// The kinds of actions.
    pub shape: String,
    /// The failures, as numbers of [`Data::failures`].
    pub failures: Vec<usize>,
}

#[doc(hidden)]
impl Data {
    pub fn read(directory: &Path) -> Result<Data, Error> {
        Directory::read(directory).map(|directory| directory.data)
    }

    pub fn causes(&self) -> Vec<Cause> {
        let mut causes: Vec<Cause> = Vec::new();
        for (number, failure) in self.failures.iter().enumerate() {
            let kmb = failure.smallest();
            let invariant = kmb.expected.as_ref().map_or("died", |expected| &expected.invariant).to_string();
            let shape = shape(&kmb.case.actions);
            match causes.iter_mut().find(|cause| cause.invariant == invariant && cause.shape == shape) {
                Some(cause) => cause.failures.push(number),
                None => causes.push(Cause { invariant, shape, failures: vec![number] }),
            }
        }
        causes.sort_by_key(|cause| std::cmp::Reverse(cause.failures.len()));
        causes
    }
}
