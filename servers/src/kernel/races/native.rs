//! The breakpoints inside of the functions of a process's program and shared libraries.
//!
//! None is at the first instruction of a function, so they are independent of those of sites (`faults/breakpoints.rs`).

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use sim::Time;
use sim::observers::sites::concurrency::Sighting;
use sim::plan::label::Label;

use super::watch::Races;
use super::{goroutines, lost};
use crate::functions::{Bodies, Executable, PointKind};
use crate::kernel::{Id, Machine};
use crate::process::{BREAKPOINT, Event, Patch, Process};

/// A run uses one in so many of the points that are neither an entry nor next to a lock.
const OTHERS: u64 = 3;
/// When so many more functions are no longer watched, a process loses their breakpoints, which each child would hit.
const FINISHED_AT_ONCE: usize = 200;

/// Where the code of a file is in a process.
#[derive(Clone)]
pub(in crate::kernel) enum Placement {
    /// It is the program, and was moved by so much.
    Shifted(u64),
    /// The file is mapped from this offset on.
    Mapped(Range<u64>, u64),
}

pub(super) struct Loaded {
    pub bodies: Arc<Bodies>,
    pub shift: u64,
    name: String,
}

#[derive(Clone)]
struct Object {
    file: Executable,
    placement: Placement,
    /// The version of the orders for which it has its points.
    version: u64,
}

#[derive(Clone)]
struct Point {
    of: Arc<Loaded>,
    function: usize,
    is_planted: bool,
}

impl Point {
    fn label(&self) -> Label {
        self.of.bodies.all[self.function].label
    }

    fn is_wanted(&self, races: &Races) -> bool {
        races.rules.has(self.label()) || races.watches(self.label())
    }
}

#[derive(Clone, Copy)]
struct Hold {
    address: u64,
    since: Time,
    span: Time,
}

/// Those of one real process. A copy of the process has the same ones.
#[derive(Clone, Default)]
pub(in crate::kernel) struct Points {
    objects: Vec<Object>,
    all: BTreeMap<u64, Point>,
    /// The breakpoints that return when another thread runs, and those that return only with the next epoch.
    lifted: Vec<u64>,
    spent: Vec<u64>,
    thread: Option<Id>,
    epoch: u64,
    finished: usize,
    /// By thread or goroutine. Each runs into its breakpoint again after the hold, which is no new visit.
    holds: BTreeMap<u64, Hold>,
    /// The point whose breakpoint is lifted for a single step.
    stepping: Option<u64>,
    /// The interpreter, if the process has that of Python.
    pub(super) python: Option<Arc<Loaded>>,
}

impl Points {
    pub(crate) fn add(&mut self, file: Option<Executable>, placement: Placement) {
        self.objects.extend(file.map(|file| Object { file, placement, version: 0 }));
    }

    /// The memory at these addresses is unmapped.
    pub(crate) fn forget(&mut self, range: Range<u64>) {
        self.objects.retain(|it| !matches!(&it.placement, Placement::Mapped(own, _) if range.contains(&own.start)));
        self.python.take_if(|it| range.contains(&it.bodies.start.wrapping_add(it.shift)));
        self.all.extract_if(range, |_, _| true).for_each(drop);
    }

    fn set(&mut self, process: &Process, mut addresses: Vec<u64>, plants: bool) -> Result<(), String> {
        addresses.sort_unstable();
        addresses.dedup();
        let patch = |address: u64| {
            let Point { of, .. } = self.all.get(&address).filter(|point| point.is_planted != plants)?;
            let byte = of.bodies.byte_at(address.wrapping_sub(of.shift));
            let (old, new) = if plants { (byte, BREAKPOINT) } else { (BREAKPOINT, byte) };
            Some(Patch { address, old, new })
        };
        let patches: Vec<_> = addresses.into_iter().filter_map(patch).collect();
        if !patches.is_empty() {
            for (patch, is_applied) in patches.iter().zip(process.patch(&patches).map_err(lost)?) {
                self.all.entry(patch.address).and_modify(|point| point.is_planted = plants && is_applied);
            }
        }
        Ok(())
    }

    /// Adds the points that new orders or new libraries bring, and returns their addresses.
    fn follow_orders(&mut self, races: &Races) -> Vec<u64> {
        let (orders, mut added) = (&races.rules.orders, Vec::new());
        for object in self.objects.iter_mut().filter(|it| it.version != orders.version) {
            object.version = orders.version;
            let bodies = object.file.bodies();
            let (range, shift) = match &object.placement {
                Placement::Shifted(shift) => (0..u64::MAX, *shift),
                Placement::Mapped(range, offset) => (
                    range.clone(),
                    range.start.wrapping_add(bodies.offset).wrapping_sub(*offset).wrapping_sub(bodies.start),
                ),
            };
            let of = Arc::new(Loaded { bodies: bodies.clone(), shift, name: object.file.name() });
            if !bodies.of_python.is_empty() && range.contains(&bodies.start.wrapping_add(shift)) {
                self.python.get_or_insert(of.clone());
            }
            let mut add = |function: usize, address: u64| {
                if let Some(address) = Some(address.wrapping_add(shift)).filter(|it| range.contains(it)) {
                    self.all.entry(address).or_insert(Point { of: of.clone(), function, is_planted: false });
                    added.push(address);
                }
            };
            for (function, body) in bodies.all.iter().enumerate().take_while(|_| orders.watches) {
                add(function, body.entry);
            }
            for function in orders.holds.keys().flat_map(|label| bodies.named(*label)) {
                let body = &bodies.all[function];
                races.rules.found.borrow_mut().insert(body.label);
                for (address, kind) in bodies.points(body) {
                    if *kind != PointKind::Other || races.rules.draw((body.label, address - body.entry), 0, OTHERS) == 0
                    {
                        add(function, *address);
                    }
                }
            }
        }
        added
    }

    /// Prepares a turn of this thread.
    pub(super) fn plant(&mut self, process: &Process, races: &Races, thread: Id) -> Result<(), String> {
        if !races.has_company || races.spares_code {
            self.thread = None;
            return Ok(());
        }
        let mut due = self.follow_orders(races);
        if std::mem::replace(&mut self.epoch, races.rules.epoch) != self.epoch {
            due.append(&mut self.spent);
            self.thread = None;
        }
        if self.thread.replace(thread) != Some(thread) {
            due.append(&mut self.lifted);
        }
        due.retain(|address| self.all.get(address).is_some_and(|point| point.is_wanted(races)));
        self.set(process, due, true)?;
        if races.finished >= self.finished + FINISHED_AT_ONCE {
            self.finished = races.finished;
            let idle = self.all.iter().filter(|(_, point)| point.is_planted && !point.is_wanted(races));
            self.set(process, idle.map(|(address, _)| *address).collect(), false)?;
        }
        Ok(())
    }

    pub(super) fn is_empty(&self) -> bool {
        self.all.is_empty() && self.python.is_none()
    }

    pub(super) fn has_breakpoint(&self, address: u64) -> bool {
        self.all.get(&address).is_some_and(|point| point.is_planted)
    }

    /// Ends a single step, but leaves the trap flag. Returns whether one was under way.
    pub(super) fn end_step(&mut self, process: &Process) -> Result<bool, String> {
        self.stepping.take().map_or(Ok(false), |address| self.set(process, vec![address], true).map(|()| true))
    }
}

impl Machine {
    /// A thread has run into the breakpoint of a point. Returns the event with which the turn ends, if it does.
    pub(super) fn on_point(&mut self, slot: usize, address: u64) -> Result<Option<Event>, String> {
        let (id, image) = (self.current, self.task().image);
        let image = self.images.get_mut(&image).expect("a process has memory");
        let (points, process, races) = (&mut image.points, &image.space.process, &mut self.races);
        process.set_instruction(slot, address).map_err(lost)?;
        let point = points.all[&address].clone();
        let (bodies, linked) = (&point.of.bodies, address.wrapping_sub(point.of.shift));
        let body = &bodies.all[point.function];
        let key = (body.label, linked - body.entry);
        let goroutine = bodies.preempt_flag.and_then(|flag| Some((goroutines::current(process, slot)?, flag)));
        let (who, now) = (goroutine.map_or(id.into(), |it| it.0), self.clocks[0]);
        let earlier = points.holds.remove(&who).filter(|hold| hold.address == address);
        let mut hold =
            earlier.filter(|it| goroutine.is_some() && now < it.since + it.span && races.rules.has(body.label));
        if earlier.is_none() && races.has_company && point.is_wanted(races) {
            let has_lock = bodies.points(body).values().any(|kind| *kind == PointKind::Lock);
            races.see(&body.name, who, Sighting { package: body.package, has_lock, ..Sighting::default() });
            hold = races.rules.visit(key).map(|span| Hold { address, since: now, span });
        }
        if let Some(hold) = hold {
            points.holds.insert(who, hold);
            if earlier.is_none() {
                self.hold_in(body.label, &format!(", at {}+{linked:#x}", point.of.name), hold.span);
            }
            if let Some((goroutine, flag)) = goroutine {
                goroutines::ask_to_yield(self.memory(), goroutine, flag)?;
                self.raise(libc::SIGURG);
                self.thread().held_until = now + goroutines::slice(now - hold.since, hold.span);
            }
            return Ok(Some(Event::Preempted));
        }
        points.set(process, vec![address], false)?;
        if !races.has_company || !races.rules.has(body.label) {
            points.lifted.push(address);
        } else if races.rules.is_spent(key) {
            points.spent.push(address);
        } else {
            points.stepping = Some(address);
            process.set_stepping(slot, true).map_err(lost)?;
        }
        Ok(None)
    }
}
