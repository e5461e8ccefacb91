//! The paths of the release bedf03e, for programs that were written against it. Nothing here uses them.
#![allow(missing_docs, reason = "each is documented under its name of today")]

pub use crate::bugs as bug;
pub use crate::log::{entry, signature};
pub use crate::messages::{log_selection as choice, message, wire};
pub use crate::state::{checkpoint, clock, sessions, store};
pub use crate::storage::{journal, layout};

#[doc(hidden)]
pub mod membership {
    use sim::config::membership::Configuration;

    pub use crate::log::configuration::{ADMIN, request, sets};
    use crate::log::entry::Entry;
    pub use crate::state::membership::{Kind, Membership};

    pub fn configuration(entry: &Entry) -> Option<Configuration> {
        let (old, new) = sets(entry.request.as_ref()?)?;
        Some(Configuration { op: entry.op, old, new })
    }
}
