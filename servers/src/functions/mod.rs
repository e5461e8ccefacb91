//! The functions of a server's executable: where they begin, what they are called, and which of them a search has reached.
//!
//! | file | contents |
//! |---|---|
//! | `executable` | which programs have function sites, and the cache of their tables |
//! | `sections`, `go` | the functions of an ELF file, by its symbols and `.eh_frame`, or by Go's own table |
//! | `bodies` | the points inside of functions at which a thread can be held, also in shared libraries |
//! | `names` | symbols as names and packages |
//! | `stack` | the function of a stack frame, and its caller |
//! | `table` | the entries of a program, by address and by site |
//! | `survey` | which entries get a breakpoint in the runs of a search |

mod bodies;
mod executable;
mod go;
mod names;
mod sections;
mod stack;
mod survey;
mod table;

pub(crate) use bodies::{Bodies, PointKind, STACK_PREEMPT, is_about_locks};
pub(crate) use executable::Executable;
pub(crate) use stack::{Frame, Unwound};
pub(crate) use survey::{Round, Survey};
pub(crate) use table::Table;
