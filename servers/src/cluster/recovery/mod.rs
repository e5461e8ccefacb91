//! What a cluster has to show after its faults. Each file has one [`Service`](sim::recovery::service::Service), without any
//! process: the machines tell it what happens, and the world asks it what is missing.
//!
//! | file | what has to be shown |
//! |---|---|
//! | `members` | each undamaged node runs, listens and is healthy |
//! | `checks` | a driver or a program gets answers, and its checks hold again |
//! | `signs` | what recurs without faults recurs again. It is a part of `checks` |
//! | `test` | the test ends, and passes |
//! | `final_check` | the command `final` succeeds |
//! | `operation` | the operator finishes, and the commands of `[admin]` succeed |
//!
//! `../composer.rs` has the service of templates.

pub(super) mod checks;
pub(super) mod final_check;
pub(super) mod members;
pub(super) mod operation;
pub(super) mod outage;
pub(super) mod setting;
pub(super) mod signs;
pub(super) mod state;
pub(super) mod test;
