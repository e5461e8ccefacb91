//! Why a machine cannot go on. The variant decides between a finding and a run that is cut off; the words are for people.

#[derive(Clone, Debug)]
pub(crate) enum Halt {
    /// Threads make system calls without ever waiting, as these words say. The machine can be run again.
    Polling(String),
    /// A thread makes no system call at this place of a program, and preempting it is impossible or does not help.
    Computing { program: String, has_other_threads: bool },
    /// Something is not simulated, a limit is reached, or a process breaks vopr's protocol.
    Unsupported(String),
}

impl Halt {
    /// What has happened.
    pub(crate) fn observed(&self) -> String {
        match self {
            Halt::Polling(words) | Halt::Unsupported(words) => words.clone(),
            Halt::Computing { program, .. } => {
                format!("a thread computes for seconds without a system call, in {program}")
            }
        }
    }
}

impl From<String> for Halt {
    fn from(why: String) -> Halt {
        Halt::Unsupported(why)
    }
}

impl From<Halt> for String {
    fn from(halt: Halt) -> String {
        match halt {
            Halt::Unsupported(why) => why,
            spin => format!("{}; spinning is not simulated", spin.observed()),
        }
    }
}
