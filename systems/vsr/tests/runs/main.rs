//! Runs of the reference protocol. They are one program, since each further one is linked again.

mod branches;
mod corners;
mod faults;
mod lies;
mod long_log;
mod old_messages;
mod random_plans;
mod reconfiguration;
mod redundancy;
mod scenarios;
mod service;
mod slow_disk;
