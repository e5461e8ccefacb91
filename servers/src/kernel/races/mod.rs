//! Holds threads inside of functions, so that other threads and processes overtake them (`HoldIn`), and tells the search
//! which functions they run (`WatchThreads`). A run without these actions is left as it is.
//!
//! | file | contents |
//! |---|---|
//! | `rules` | at which visits a thread is held, and for how long |
//! | `watch` | whose threads are held, and what the search learns of them |
//! | `native` | the points in programs and shared libraries |
//! | `goroutines` | what a hold at such a point means in Go |
//! | `python` | the points in Python code |
//! | `turns` | what the scheduler calls, and the points before system calls |

mod goroutines;
pub(super) mod native;
pub(super) mod python;
pub(super) mod rules;
mod turns;
pub(super) mod watch;

fn lost(error: impl std::fmt::Display) -> String {
    format!("vopr cannot hold a thread of its child process ({error})")
}
