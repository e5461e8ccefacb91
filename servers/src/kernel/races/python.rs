//! The lines of Python code as points. Each thread is sent once through the loader, which gives it a trace function
//! (`loader/python.rs`). That needs no variable and no file, so the set-up is the same as for any other run.

use std::collections::BTreeMap;

use sim::Time;
use sim::base::random::prf;
use sim::observers::sites::concurrency::Sighting;
use sim::plan::label::Label;

use super::lost;
use super::native::Loaded;
use super::watch::Races;
use crate::functions::is_about_locks;
use crate::kernel::{Id, Machine};
use crate::process::python::{ATTACH, Api, FUNCTIONS, RESUME_AT, STAMPS, SYMBOLS, answer, question};
use crate::process::register::{R8, RAX, RCX, RDI, RDX, RSI};
use crate::process::{BREAKPOINT, Event, Patch, Process};

/// A thread that runs Python soon enters one of these, and has the interpreter's lock then.
const DOORS: [&str; 3] = ["_PyEval_EvalFrameDefault", "PyEval_SaveThread", "PyObject_Vectorcall"];
/// A thread that has no trace function after so many turns runs no Python.
const TURNS_MAX: u32 = 2_000;
/// `CO_OPTIMIZED`, which the body of a module or a class lacks.
const IS_FUNCTION: u64 = 1;
/// Parts of the paths of the code that only runs the user's code.
const RUNNERS: [&str; 6] =
    ["<frozen importlib", "/_pytest/", "/pluggy/", "/unittest/", "/_weakrefset.py", "vopr_pytest"];
const NAME_MAX: usize = 64;

#[derive(Clone)]
struct Function {
    name: String,
    label: Label,
    sighting: Sighting,
}

/// The state of one real process.
#[derive(Clone, Default)]
pub(in crate::kernel) struct Tracing {
    /// The breakpoints at `DOORS`; `None` until the loader has the table of functions.
    doors: Option<Vec<Patch>>,
    is_planted: bool,
    turns: BTreeMap<Id, u32>,
    /// They change with the orders, with the epoch, and with the thread.
    stamps: [u64; 3],
    /// By the addresses of their code objects. `None` if no thread is held there.
    functions: BTreeMap<u64, Option<Function>>,
    /// The holds of the threads that are giving up the interpreter's lock.
    due: BTreeMap<Id, (Label, Time)>,
}

/// `used` has the global names and the attributes that it uses.
fn function_of(name: &str, file: &str, used: &str) -> Option<Function> {
    let is_standard = file.starts_with("<frozen") || file.contains("/lib/python3") && !file.contains("-packages/");
    let path = file.trim_end_matches(".py").trim_end_matches("/__init__");
    let module = path.trim_matches(['<', '>']).rsplit(['/', ' ']).next()?;
    if RUNNERS.iter().any(|part| file.contains(part)) || is_standard && module == "threading" {
        return None;
    }
    let package = Label::without_text(if is_standard { "python" } else { file.rsplit_once('/').unwrap_or_default().0 });
    let sighting = Sighting { package, is_standard, has_lock: is_about_locks(used), ..Sighting::default() };
    let name = format!("{module:.NAME_MAX$}.{name:.NAME_MAX$}");
    Some(Function { label: Label::without_text(&name), name, sighting })
}

/// Gives the loader the functions of the interpreter. An interpreter that lacks one gets no doors.
fn prepare(process: &Process, Loaded { bodies, shift, .. }: &Loaded) -> Result<Vec<Patch>, String> {
    let address_of = |symbol: &&str| bodies.of_python.get(*symbol).map_or(0, |it| it.wrapping_add(*shift));
    let functions: Vec<u64> = SYMBOLS.iter().map(address_of).collect();
    process.write_words(FUNCTIONS, &functions).map_err(lost)?;
    let is_whole = !functions[Api::CodeOfFrame as usize + 1..].contains(&0) && address_of(&DOORS[0]) != 0;
    let patch = |address: u64| Patch { address, old: bodies.byte_at(address.wrapping_sub(*shift)), new: BREAKPOINT };
    let mut doors: Vec<_> = DOORS.iter().map(address_of).filter(|it| is_whole && *it != 0).map(patch).collect();
    doors.sort_by_key(|door| door.address);
    Ok(doors)
}

impl Tracing {
    /// Prepares a turn of this thread.
    pub(super) fn plant(
        &mut self,
        process: &Process,
        python: &Loaded,
        races: &Races,
        thread: Id,
    ) -> Result<(), String> {
        if self.doors.is_none() {
            self.doors = Some(prepare(process, python)?);
        }
        let version = races.rules.orders.version;
        let of_epoch = prf(version, races.rules.epoch, 0, 0);
        let stamps = [version, of_epoch, prf(of_epoch, thread.into(), races.has_company.into(), 0)];
        if std::mem::replace(&mut self.stamps, stamps) != stamps {
            process.write_words(STAMPS, &stamps).map_err(lost)?;
        }
        let turns = self.turns.entry(thread).or_default();
        let is_wanted = races.rules.is_on() && races.has_company && *turns < TURNS_MAX;
        *turns += u32::from(is_wanted);
        self.set_doors(process, is_wanted)
    }

    fn set_doors(&mut self, process: &Process, plants: bool) -> Result<(), String> {
        if std::mem::replace(&mut self.is_planted, plants) != plants {
            let patch = |it: &Patch| if plants { *it } else { Patch { old: it.new, new: it.old, ..*it } };
            process.patch(&self.doors.iter().flatten().map(patch).collect::<Vec<_>>()).map_err(lost)?;
        }
        Ok(())
    }

    /// Sends a thread to the loader, if the breakpoint at this address is that of a door.
    pub(super) fn diverts(&mut self, process: &Process, slot: usize, address: u64) -> Result<bool, String> {
        if !self.is_planted || self.doors.iter().flatten().all(|door| door.address != address) {
            return Ok(false);
        }
        self.set_doors(process, false)?;
        process.write_words(RESUME_AT, &[address]).and(process.set_instruction(slot, ATTACH)).map_err(lost)?;
        Ok(true)
    }

    fn on_line(&mut self, races: &mut Races, thread: Id, code: u64, point: u64) -> [u64; 3] {
        let [of_orders, of_epoch, of_thread] = self.stamps;
        let Some(function) = self.functions.get(&code) else { return [answer::DESCRIBE, 0, 0] };
        let Some(function) = function.as_ref().filter(|it| races.rules.has(it.label) || races.watches(it.label)) else {
            return [answer::MUTE_FUNCTION, of_orders, u64::MAX];
        };
        if races.has_company {
            races.see(&function.name, thread.into(), function.sighting);
        }
        if !races.has_company || !races.rules.has(function.label) {
            return [answer::MUTE_FUNCTION, of_thread, u64::MAX];
        }
        let span = races.rules.visit((function.label, point));
        self.due.extend(span.map(|span| (thread, (function.label, span))));
        [span.map_or(answer::GO_ON, |_| answer::HOLD), of_epoch, races.rules.stride((function.label, point))]
    }
}

impl Machine {
    /// The trace function asks. Returns the event with which the turn ends, if it does.
    pub(super) fn on_question(&mut self, slot: usize) -> Result<Option<Event>, String> {
        let (id, image) = (self.current, self.task().image);
        let image = self.images.get_mut(&image).expect("a process has memory");
        let (tracing, process) = (&mut image.tracing, &image.space.process);
        let mut registers = process.registers(slot).map_err(lost)?;
        let [kind, code, second, third, fourth, flags] = [RAX, RDI, RSI, RDX, RCX, R8].map(|it| registers[it]);
        match kind {
            question::ATTACHED => _ = tracing.turns.insert(id, TURNS_MAX),
            question::FUNCTION => {
                let text = |address| String::from_utf8_lossy(&process.text(address).unwrap_or_default()).into_owned();
                let function =
                    (flags & IS_FUNCTION != 0).then(|| function_of(&text(second), &text(third), &text(fourth)));
                tracing.functions.insert(code, function.flatten());
            }
            question::LINE => {
                [registers[RAX], registers[RDI], registers[RSI]] =
                    tracing.on_line(&mut self.races, id, code, second << 3 | third);
                process.set_registers(slot, &registers).map_err(lost)?;
            }
            question::UNLOCKED => {
                if let Some((function, span)) = tracing.due.remove(&id).filter(|_| self.races.rules.is_on()) {
                    self.hold_in(function, &format!(", at line {second}"), span);
                    return Ok(Some(Event::Preempted));
                }
            }
            _ => return Err("a program has jumped into vopr's loader".into()),
        }
        Ok(None)
    }
}
