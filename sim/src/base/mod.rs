//! The foundation: ids, time, random numbers, the event queue, disk types, panics, and values as text.

pub mod checking;
pub mod ids;
pub mod name;
pub mod panics;
pub mod queue;
pub mod random;
pub mod steps;
pub mod storage;
pub mod time;
pub mod words;
