//! The files and calls by which a process gets the steps of a case, and keeps notes that no fault touches.

use std::collections::{BTreeMap, BTreeSet};

use libc::{O_ACCMODE, O_APPEND, O_RDONLY, O_RDWR, O_TRUNC, O_WRONLY};
use sim::Time;

use crate::kernel::{Answer, Id, Kind, Machine, Stop, Wait, refused};
use crate::model::ready::RETRY;

pub(crate) const STEP_FILE: &str = "/dev/vopr-step";
pub(crate) const NOTES_FILE: &str = "/dev/vopr-notes";
pub(crate) const SHARED_NOTES_FILE: &str = "/dev/vopr-shared-notes";
/// The Antithesis SDKs load this library if it exists.
const SDK_LIBRARY: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/voidstar.so"));
/// The numbers of its calls. No Linux has them.
pub(super) const SDK_RANDOM: i64 = 0x7680;
pub(super) const SDK_EVENT: i64 = 0x7681;
const NOTES_MAX: usize = 16 << 20;
const EVENT_MAX: usize = 16 << 20;
/// A multiple of 256 and of all numbers up to 16. Adding it changes no choice among so many things.
const SAME_CHOICE: u64 = 16 * 720_720;

#[derive(Clone, Default)]
pub(crate) struct StepPort {
    /// Whether the files exist. The cases of earlier releases lack them.
    pub is_open: bool,
    /// The threads that wait for a step, each with its command.
    askers: Vec<(Id, Id)>,
    /// What each command gets when it next opens the file.
    given: BTreeMap<Id, Vec<Vec<u8>>>,
    /// The notes of this machine, and while it runs those of the whole cluster.
    pub notes: [Vec<u8>; 2],
    pub sdk: Sdk,
}

/// The state of the library for the Antithesis SDKs.
#[derive(Clone, Default)]
pub(crate) struct Sdk {
    /// Whether random numbers come from steps. In the set-up and after the last step, they come from the seed.
    pub has_steps: bool,
    is_waiting: bool,
    /// What is left of a step, and when it was given. The draws of one moment belong to one operation.
    words: (Vec<u64>, Time),
    /// Programs take these numbers for unique ids, so a repeated step must not repeat one.
    pub drawn: BTreeSet<u64>,
    /// Whether a step has repeated a choice.
    pub has_repeated: bool,
    /// The lines of JSON that were not read yet.
    pub events: Vec<Vec<u8>>,
}

fn wait_for_step<T>() -> Answer<T> {
    Err(Stop::Wait(Wait::Ready(vec![(0, RETRY)])))
}

impl Machine {
    pub(crate) fn step_port(&mut self) -> &mut StepPort {
        &mut self.steps
    }

    /// The command that has waited longest for a step.
    pub(crate) fn wants_step(&mut self) -> Option<Id> {
        self.steps.askers.retain(|(thread, _)| self.threads.contains_key(thread));
        self.steps.askers.first().map(|(_, command)| *command)
    }

    /// No bytes stand for the end of the steps.
    pub(crate) fn give_step(&mut self, command: Id, bytes: &[u8]) {
        // Its other threads ask again.
        self.steps.askers.retain(|(_, own)| *own != command);
        self.steps.given.entry(command).or_default().insert(0, bytes.into());
        self.retry_all();
    }

    pub(crate) fn wants_random_numbers(&self) -> bool {
        self.steps.sdk.is_waiting
    }

    pub(crate) fn give_random_numbers(&mut self, bytes: &[u8]) {
        let (sdk, words) = (&mut self.steps.sdk, bytes.as_chunks().0.iter().rev().copied().map(u64::from_le_bytes));
        (sdk.has_steps, sdk.is_waiting, sdk.words) = (!bytes.is_empty(), false, (words.collect(), Time::MAX));
        self.retry_all();
    }

    /// One of the files, as a lookup sees it.
    pub(super) fn file_of_steps(&self, names: &[&[u8]]) -> Option<Kind> {
        match names {
            _ if !self.steps.is_open => None,
            [b"dev", b"vopr-step"] => Some(Kind::Null),
            [b"dev", b"vopr-notes"] => Some(Kind::Notes { is_shared: false }),
            [b"dev", b"vopr-shared-notes"] => Some(Kind::Notes { is_shared: true }),
            [b"usr", b"lib", b"libvoidstar.so"] if self.root.metadata(b"/usr/lib/libvoidstar.so").is_err() => {
                Some(Kind::Text(SDK_LIBRARY.into()))
            }
            _ => None,
        }
    }

    pub(super) fn open_step(&mut self) -> Answer<Kind> {
        let asker = (self.current, self.task().command);
        if let Some(bytes) = self.steps.given.get_mut(&asker.1).and_then(Vec::pop) {
            return Ok(Kind::Text(bytes));
        } else if !self.steps.askers.contains(&asker) {
            self.steps.askers.push(asker);
        }
        wait_for_step()
    }

    /// A crash between a truncation and a write would lose notes, so they only grow.
    pub(super) fn open_notes(&self, flags: i32, is_shared: bool) -> Answer<Kind> {
        match flags & (O_ACCMODE | O_APPEND | O_TRUNC) {
            O_RDONLY => Ok(Kind::Text(self.steps.notes[usize::from(is_shared)].clone())),
            flags if flags == O_WRONLY | O_APPEND || flags == O_RDWR | O_APPEND => Ok(Kind::Notes { is_shared }),
            _ => refused(" on $VOPR_NOTES other than to read or to append"),
        }
    }

    /// Returns their new length.
    pub(super) fn add_notes(&mut self, bytes: &[u8], is_shared: bool) -> Answer<usize> {
        let notes = &mut self.steps.notes[usize::from(is_shared)];
        if notes.len() + bytes.len() > NOTES_MAX {
            return refused(" for more than 16 MiB in $VOPR_NOTES or $VOPR_SHARED_NOTES");
        }
        notes.extend(bytes);
        Ok(notes.len())
    }

    pub(super) fn sdk_random(&mut self, address: u64) -> Answer {
        let (sdk, now) = (&mut self.steps.sdk, self.clocks[0]);
        if std::mem::replace(&mut sdk.words.1, now) < now {
            sdk.words.0.clear();
        }
        let bytes = match sdk.words.0.pop() {
            Some(mut word) => {
                // Machines must not repeat each other's numbers either.
                word = word.wrapping_add(SAME_CHOICE * u64::from(self.number));
                while !sdk.drawn.insert(word) {
                    sdk.has_repeated = true;
                    word = word.wrapping_add(SAME_CHOICE * u64::from(self.machines));
                }
                word.to_le_bytes().into()
            }
            None if sdk.has_steps => {
                sdk.is_waiting = true;
                return wait_for_step();
            }
            None => self.random(8),
        };
        self.memory().write(address, &bytes)?;
        Ok(0)
    }

    pub(super) fn sdk_event(&mut self, address: u64, length: usize) -> Answer {
        if length > EVENT_MAX {
            return refused(" for an event of an Antithesis SDK with more than 16 MiB");
        }
        let line = self.memory().read(address, length)?;
        self.steps.sdk.events.push(line);
        Ok(0)
    }
}
