//! The `main.rs` of the mutated vopr. It has all commands of vopr, and three of its own, which `measure` starts.

use std::collections::BTreeSet;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::process::ExitCode;
use std::time::Duration;

use engine::cases::cause::Cause;
use engine::execute::executor::patient_verdict;
use engine::measure::bench::control::Control;
use engine::search::fuzzing::seed_corpus;
use engine::search::targets::Target;
use engine::stored::kmb::Failure;
use engine::stored::known::Known;
use engine::systems::{Engine, SystemEntry, runs_ended};
use sim::{Case, Verdict};
use switches::{acting, choose, setting};

const RANDOM_RUNS: u64 = 1_000;
/// A mutant that acts in more of them is left out: it is either shallow or harmless, and would be tried in most runs.
const ACTING_MAX: usize = 40;

fn number(name: &str) -> Option<usize> {
    setting(name).map(|it| it.parse().expect("a number"))
}

struct Judge {
    target: Target,
    engine: Engine,
    known: Known,
    /// The causes of the code without mutants. A harmless mutant can shift a run into one of them.
    older: BTreeSet<Cause>,
}

impl Judge {
    fn new() -> Self {
        vopr::for_macros::register_systems();
        let system = SystemEntry::find(&setting("SYSTEM").expect("a system")).expect("a system");
        let known = setting("KNOWN").map(|path| Known::read(system, path.as_ref()).expect("a list"));
        // `measure` takes the end of this process for a failure of the mutant that it has announced last.
        std::thread::spawn(|| {
            let mut before = u64::MAX;
            while std::mem::replace(&mut before, runs_ended()) != before {
                std::thread::sleep(Duration::from_secs(10));
            }
            std::process::exit(1);
        });
        Judge {
            target: Target::find(system, "swarm", None).expect("a fuzz target"),
            engine: Engine::without_coverage(system),
            known: known.unwrap_or_default(),
            older: BTreeSet::new(),
        }
    }

    /// The cause of a run's failure. Some mutants make the simulator panic, as by reading past the disk.
    fn cause(&mut self, case: &Case, mutant: Option<usize>) -> Option<Cause> {
        choose(mutant);
        let run = AssertUnwindSafe(|| {
            let cause = Cause::of(&self.engine.run(case, sim::RunOptions::PLAIN))?;
            // A search confirms a new stall by waiting.
            let verdict = || patient_verdict(Engine::without_coverage(self.target.system), Known::default(), case);
            (self.is_older(&cause) || matches!(verdict(), Verdict::Violated(_))).then_some(cause)
        });
        catch_unwind(run).unwrap_or_else(|_| Some(Cause::new("panic", "", None)))
    }

    /// The mutants that would act in a case; none if it fails without any.
    fn acting(&mut self, case: &Case) -> Vec<usize> {
        let Some(cause) = self.cause(case, None) else { return acting() };
        if !self.is_older(&cause) {
            println!("unplanted {cause}");
            self.older.insert(cause);
        }
        Vec::new()
    }

    fn is_older(&self, cause: &Cause) -> bool {
        let names_it = |rule: &str| rule == format!("{}: {}", cause.invariant, cause.rule);
        self.known.covers(cause)
            || self.older.contains(cause)
            || self.known.entries().iter().any(|it| names_it(&it.rule))
    }

    fn fails(&mut self, case: &Case, place: usize, mutant: usize) -> bool {
        println!("try {mutant} {place}");
        let cause = self.cause(case, Some(mutant)).filter(|cause| !self.is_older(cause));
        println!("{} {mutant} {place}", if cause.is_some() { "found" } else { "passed" });
        cause.is_some()
    }

    /// Random plans, under a seed that no campaign has.
    fn random_inputs(&self) -> Vec<Vec<u8>> {
        let mut control = Control::new(&self.target.choice, 0);
        (0..RANDOM_RUNS).map(|_| control.next(1_000)).collect()
    }
}

/// Prints the mutants that act in many random runs.
fn common(mut judge: Judge) {
    let mut counts = std::collections::BTreeMap::<usize, usize>::new();
    for input in judge.random_inputs() {
        judge.acting(&judge.target.case(&[], &input)).into_iter().for_each(|it| *counts.entry(it).or_default() += 1);
    }
    counts.iter().filter(|(_, count)| **count > ACTING_MAX).for_each(|(mutant, _)| println!("common {mutant}"));
}

/// Repeats each case with each of the listed mutants that would act in it, until that one has failed.
fn count(mut judge: Judge, source: &str) {
    let list = setting("LEFT").unwrap_or_default();
    // A mutant that has passed so many runs in which it acts is taken for harmless. Such mutants would take most of the time.
    let tries = number("TRIES").expect("a number of tries");
    let mut left: Vec<(usize, usize)> = list.split(' ').filter_map(|it| Some((it.parse().ok()?, tries))).collect();
    let log = setting("LOG").map(|path| std::fs::read(path).expect("a log")).unwrap_or_default();
    let mut rest = &log[..];
    let logged = std::iter::from_fn(|| {
        let (length, after) = rest.split_first_chunk()?;
        let frame;
        (frame, rest) = after.split_at_checked(u32::from_le_bytes(*length) as usize)?;
        Some(frame.to_vec())
    });
    let frames = match source {
        "random" => judge.random_inputs(),
        "seeds" => seed_corpus::packed("swarm").expect("seeds").expect("seeds").inputs.into_values().collect(),
        _ => logged.collect(),
    };
    println!("runs {}", frames.len());
    for (place, frame) in frames.iter().enumerate().skip(number("FROM").unwrap_or(0)) {
        let case = match source {
            "random" | "seeds" | "inputs" => judge.target.case(&[], frame),
            // A request to a judge is a failure file and one byte. Those for branches of a run are longer.
            _ => match Failure::decode(&frame[..frame.len() - 1]) {
                Ok(kmb) => kmb.case,
                Err(_) => continue,
            },
        };
        let acting = judge.acting(&case);
        left.retain_mut(|(mutant, tries)| {
            let acts = acting.binary_search(mutant).is_ok();
            *tries -= usize::from(acts);
            !(acts && judge.fails(&case, place, *mutant)) && *tries > 0
        });
    }
}

/// Logs the random fault schedules of the search, made without coverage and without libFuzzer.
fn control(Judge { target, mut engine, .. }: Judge) {
    let mut control = Control::new(&target.choice, number("SEED").expect("a seed") as u64);
    loop {
        let input = control.next(engine.simulated());
        engine.run(&target.case(&[], &input), sim::RunOptions::PLAIN);
        if switches::hooks::log(&input) {
            return;
        }
    }
}

fn main() -> ExitCode {
    let arguments: Vec<_> = std::env::args().skip(1).take(2).collect();
    match &arguments.iter().map(String::as_str).collect::<Vec<_>>()[..] {
        ["common"] => common(Judge::new()),
        ["count", source] => count(Judge::new(), source),
        ["control"] => control(Judge::new()),
        _ => {
            choose(number("ON"));
            return vopr::main();
        }
    }
    ExitCode::SUCCESS
}
