//! One campaign on the correct reference protocol, through the entry point of cargo-fuzz's targets. Each case is repeated
//! with each mutant that would act in it. `measure` starts it, and passes its settings in variables, since the arguments
//! belong to libFuzzer.
#![no_main]

mod selection;
mod switches;
#[allow(warnings, clippy::all, reason = "generated")]
mod vsr {
    include!(concat!(env!("OUT_DIR"), "/vsr.rs"));
}

use std::cell::RefCell;
use std::sync::LazyLock;
use std::time::Duration;

use cpu_time::ThreadTime;
use engine::entry::fuzz_entry::{self, Setup};
use engine::search::targets::Target;
use engine::systems::Engine;
use switches::{SYSTEM, acting, fails};

static TARGET: LazyLock<String> = LazyLock::new(|| setting("TARGET"));
thread_local!(static CAMPAIGN: RefCell<Campaign> = RefCell::new(Campaign::new()));

fn setting(name: &str) -> String {
    std::env::var(format!("MUTANTS_{name}")).expect("`measure` sets the variables")
}

fn target() -> Target {
    Target::find(&SYSTEM, &TARGET, None).expect("a fuzz target")
}

/// libFuzzer takes any exit for a crash, so the last line says that all is well.
fn end() -> ! {
    println!("done");
    std::process::exit(0);
}

struct Campaign {
    target: Target,
    judge: Engine,
    /// The mutants that are not found yet.
    left: Vec<usize>,
    runs: u64,
    limit: Duration,
    started: ThreadTime,
    /// The time for finding out which mutants have failed, which does not count.
    judging: Duration,
}

impl Campaign {
    fn new() -> Self {
        let left: Vec<_> = setting("ON").split_whitespace().map(|it| it.parse().expect("a number")).collect();
        let limit = Duration::from_secs(setting("SECONDS").parse().expect("a number"));
        let judge = Engine::without_coverage(&SYSTEM);
        Campaign { target: target(), judge, left, runs: 0, limit, started: ThreadTime::now(), judging: Duration::ZERO }
    }

    /// Prints the mutants with which an input fails.
    fn count(&mut self, input: &[u8]) {
        let time = self.started.elapsed() - self.judging;
        self.runs += 1;
        if time > self.limit {
            println!("runs {}", self.runs);
            end();
        }
        let case = self.target.case(&[], input);
        match acting(&mut self.judge, &case) {
            None => println!("unplanted {}", input.iter().map(|byte| format!("{byte:02x}")).collect::<String>()),
            Some(acting) => {
                let is_found =
                    |it: &mut usize| acting.binary_search(it).is_ok() && fails(&mut self.judge, &case, Some(*it));
                self.left.extract_if(.., is_found).for_each(|it| println!("found {it} {:.6}", time.as_secs_f64()));
            }
        }
        self.judging = self.started.elapsed() - time;
    }
}

/// The fresh plans of the search, without coverage and without libFuzzer.
#[cfg(feature = "control")]
fn control() {
    let (target, mut engine, mut campaign) = (target(), Engine::without_coverage(&SYSTEM), Campaign::new());
    let mut control = engine::__private::Control::new(&target.choice, setting("SEED").parse().expect("a number"));
    loop {
        let input = control.next(engine.simulated());
        engine.run(&target.case(&[], &input), false);
        campaign.count(&input);
    }
}

fn start() {
    // A failure is a panic, and libfuzzer-sys would abort at the first one.
    drop(std::panic::take_hook());
    match setting("SEARCH").as_str() {
        "select" => {
            selection::survivors(&target()).iter().for_each(|it| println!("{it} {}", vsr::MUTANTS[*it]));
            end();
        }
        #[cfg(feature = "control")]
        "control" => control(),
        _ => fuzz_entry::start(&TARGET, Setup::of::<vsr::Vsr>()),
    }
}

libfuzzer_sys::fuzz_target!(init: start(), |input: &[u8]| {
    let _ = std::panic::catch_unwind(|| fuzz_entry::run(&TARGET, input));
    CAMPAIGN.with_borrow_mut(|campaign| campaign.count(input));
});

libfuzzer_sys::fuzz_mutator!(|data: &mut [u8], size: usize, max_size: usize, seed: u32| {
    fuzz_entry::mutate(&TARGET, data, size, max_size, seed, libfuzzer_sys::fuzzer_mutate)
});
