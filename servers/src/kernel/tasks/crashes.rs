//! The two ways in which all processes of a machine end, a kill and a power failure, and the points at which they can come.
//!
//! The world injects faults between events. So that a fault can come between any two system calls whose order shows, a machine
//! can end its event after each change of a file, and between any output and the next change.

use sim::base::random::{below, prf};

use crate::kernel::faults::random_names;
use crate::kernel::{Answer, Effect, Halt, Machine, Stop, Wait};
use crate::model::files::Files;

/// Whether a machine stops at the changes of its files.
#[derive(Clone, Default)]
pub(in crate::kernel) struct Pace {
    stops: bool,
    /// Whether it has stopped, with threads that can go on.
    pub is_midway: bool,
}

impl Machine {
    /// The power fails. Returns what is left of the files; [`Files::take_losses`] says what is not.
    pub fn crash(mut self) -> Files {
        self.unmap_all();
        self.files.crash(|[a, b], bound| below(prf(self.seed, a, b, u64::MAX), bound as u64) as usize);
        self.files
    }

    /// All processes are killed, and the machine stays up. The next machine with these files has the same page cache, with all
    /// that is not synced, and finishes closing the connections.
    pub fn kill_all(mut self) -> Files {
        self.unmap_all();
        for process in self.commands.keys().copied().collect::<Vec<_>>() {
            self.kill(process);
        }
        self.network.out.splice(
            ..0,
            self.effects.drain(..).filter_map(|effect| match effect {
                Effect::Send(target, packet) => Some((target, packet)),
                _ => None,
            }),
        );
        self.files.survivor = Some(self.network);
        self.files
    }

    /// All further draws follow from this seed.
    pub(crate) fn reseed(&mut self, seed: u64) {
        self.seed = seed;
        // The set-up is no work of the run.
        self.races.news.turns = 0;
    }

    /// Whether [`Machine::run_to_change`] has stopped early, so that the machine has to be run again at once.
    pub fn is_midway(&self) -> bool {
        self.pace.is_midway
    }

    /// As [`Machine::run`], but stops after each change of a file, and between any output and the next change.
    ///
    /// # Errors
    /// One line about what is not simulated.
    pub fn run_to_change(&mut self) -> Result<Vec<Effect>, String> {
        Ok(self.run_threads_to_change()?)
    }

    pub(crate) fn run_threads_to_change(&mut self) -> Result<Vec<Effect>, Halt> {
        self.pace.stops = true;
        let effects = self.run_threads();
        self.pace.stops = false;
        effects
    }

    /// A call that changes a file comes here before it does anything else. It may have to start again in the next event.
    pub(in crate::kernel) fn before_change(&mut self) -> Answer<()> {
        let is_output = |effect: &Effect| matches!(effect, Effect::Send(..) | Effect::Line(_, 1, _));
        if self.pace.stops && self.thread().written == 0 && self.effects.iter().any(is_output) {
            self.pace.is_midway = true;
            return Err(Stop::Wait(Wait::Turn));
        }
        Ok(())
    }

    /// Reports a step of a file, so that a search can aim a fault at it. Parts of the path with a digit only number the files of a
    /// kind.
    pub(in crate::kernel) fn note_file_step(&mut self, step: u64, path: &[u8]) {
        // Only the names of sites may add shapes, since stored failures depend on those.
        let general = random_names::kind_of(path, false, &mut self.files.random_names.clone());
        let path = general.as_ref().map_or(path, String::as_bytes);
        let parts =
            path.split(|byte| !byte.is_ascii_alphanumeric()).filter(|part| !part.iter().any(u8::is_ascii_digit));
        let word = parts.flatten().fold(step, |hash, byte| prf(hash, (*byte).into(), 0, 0));
        self.effects.push(Effect::FileStep(word));
    }

    /// Reports a change of a file, as [`Effect::Wrote`] or [`Effect::Renamed`].
    pub(in crate::kernel) fn after_change(&mut self, effect: Effect) {
        self.effects.push(effect);
        self.pace.is_midway = self.pace.stops;
    }
}
