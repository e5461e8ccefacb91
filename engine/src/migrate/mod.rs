//! What the files of earlier releases mean today. Other code sees only today's types and names.
//!
//! | file | what has changed |
//! |---|---|
//! | `kmb.rs` | the layout of failure files |
//! | `causes.rs` | the words of causes. The old ones have lost information, so they are compared, and not converted |
//! | `revision.rs` | the rules, the planted bugs and the course of runs |

pub(crate) mod causes;
pub(crate) mod kmb;
pub mod revision;
