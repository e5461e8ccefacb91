//! The built-in workloads under the names that cluster files and `vopr check` use. A new workload is one line here.

use super::bank::Bank;
use super::lock::Lock;
use super::queue::{Delivery, Queue};
use super::transactions::Level;
use super::watch::Watch;
use super::{Counter, Echo, Log, Register, Set, Transactions, UniqueIds};
use crate::history::Clients;
use crate::history::import::{Import, Importable, Importer};

type Made = (Clients, Box<dyn Import>);

#[derive(Debug)]
struct NamedWorkload {
    names: &'static [&'static str],
    /// Its consistency levels; the first is the default.
    levels: &'static [&'static str],
    make: fn(&str) -> Made,
}

const fn entry(
    names: &'static [&'static str],
    levels: &'static [&'static str],
    make: fn(&str) -> Made,
) -> NamedWorkload {
    NamedWorkload { names, levels, make }
}

const EVENTUAL: &[&str] = &["eventual", "strong", "linearizable"];
const STRONG: &[&str] = &["strong", "eventual", "linearizable"];

const ALL: &[NamedWorkload] = &[
    entry(&["register", "lin-kv", "cas-register"], &["linearizable", "sequential"], |level| {
        made(if level == "sequential" { Register::sequential() } else { Register::linearizable() })
    }),
    entry(&["set", "g-set", "set-full"], EVENTUAL, |level| made(set(level))),
    entry(&["broadcast"], EVENTUAL, |level| made(set(level).as_broadcast())),
    entry(&["counter"], STRONG, |level| made(counter(level))),
    entry(&["g-counter"], EVENTUAL, |level| made(counter(level))),
    entry(&["pn-counter"], EVENTUAL, |level| made(counter(level).with_decrements())),
    entry(&["log"], &[], |_| made(Log::new())),
    entry(&["kafka"], &[], |_| made(Log::kafka())),
    entry(&["transactions", "list-append", "txn-list-append"], &Level::NAMES, |level| {
        made(Transactions::on_lists(Level::named(level)))
    }),
    entry(&["rw-register", "txn-rw-register"], &Level::NAMES, |level| {
        made(Transactions::on_registers(Level::named(level)))
    }),
    entry(&["ids", "unique-ids"], &[], |_| made(UniqueIds)),
    entry(&["echo"], &[], |_| made(Echo)),
    entry(&["watch"], &[], |_| made(Watch::default())),
    entry(&["bank"], &["no-overdraft", "overdraft"], |level| {
        let bank = Bank::new(level == "overdraft");
        (Clients::of(bank.clone()), Box::new(Importer::new(bank.of_a_file())))
    }),
    entry(&["lock", "mutex"], &["fencing", "mutex"], |level| made(Lock::new(level == "fencing"))),
    entry(&["queue", "total-queue"], &["exactly-once", "at-least-once", "fifo"], |level| {
        made(Queue::new(match level {
            "at-least-once" => Delivery::AtLeastOnce,
            "fifo" => Delivery::Fifo,
            _ => Delivery::ExactlyOnce,
        }))
    }),
];

/// The names of Jepsen's checkers that stand for another level than the first.
const IMPLIED_LEVELS: [(&str, &str); 2] = [("mutex", "mutex"), ("total-queue", "at-least-once")];

/// Invariants of the built-in workloads besides `linearizability`, each with its sentence.
pub const INVARIANTS: [(&str, &str); 11] = [
    (
        "sequential_consistency",
        "Sequential consistency: one order of all operations, which keeps the order of each session, explains every read.",
    ),
    ("set", "Set: no acknowledged element is lost, none is invented, and all nodes converge."),
    ("counter", "Counter: each read is a possible sum of the additions, and all nodes converge."),
    ("log", "Log: each offset has one message, none is lost or reordered, and readers never skip or go back."),
    ("isolation", "Isolation: the transactions show no anomaly that the declared isolation level forbids."),
    ("unique_ids", "Unique ids: no id is handed out twice."),
    ("echo", "Echo: each reply repeats its request."),
    ("watch", "Watch: a stream delivers every event after its position once, in order, and with its whole revision."),
    ("bank", "Bank: every read finds the same total, and the final balances match the transfers."),
    ("lock", "Lock: it has one holder at a time, or its tokens grow and a write with a stale token is refused."),
    ("queue", "Queue: every acknowledged element comes out, and nothing else does."),
];

fn made<W: Importable>(workload: W) -> Made {
    (Clients::of(workload.clone()), Box::new(Importer::new(workload)))
}

fn set(level: &str) -> Set {
    match level {
        "eventual" => Set::eventual(),
        "strong" => Set::strong(),
        _ => Set::linearizable(),
    }
}

fn counter(level: &str) -> Counter {
    match level {
        "eventual" => Counter::eventual(),
        "strong" => Counter::strong(),
        _ => Counter::linearizable(),
    }
}

/// A built-in workload at a consistency level.
#[derive(Clone, Copy, Debug)]
pub struct Named {
    entry: &'static NamedWorkload,
    level: Option<&'static str>,
}

impl Named {
    /// Its first name, which its aliases share.
    pub fn name(&self) -> &'static str {
        self.entry.names[0]
    }

    /// Its consistency level, if it has several.
    pub fn level(&self) -> Option<&'static str> {
        self.level
    }

    /// Clients with this workload.
    pub fn clients(&self) -> Clients {
        (self.entry.make)(self.level.unwrap_or_default()).0
    }

    /// An empty history, to be filled from a file.
    pub fn import(&self) -> Box<dyn Import> {
        (self.entry.make)(self.level.unwrap_or_default()).1
    }

    /// The name under which its violations are reported.
    pub fn invariant(&self) -> &'static str {
        self.clients().invariant().unwrap_or_default()
    }
}

/// The names of all built-in workloads, with their aliases.
pub fn names() -> impl Iterator<Item = &'static str> + Clone {
    ALL.iter().flat_map(|entry| entry.names).copied()
}

/// The workload with this name. Case does not matter, and `_` or a space may stand for `-`. The error lists the choices.
pub fn named(name: &str, consistency: Option<&str>) -> Result<Named, String> {
    let plain = |text: &str| text.trim().to_ascii_lowercase().replace(['_', ' '], "-");
    let Some(entry) = ALL.iter().find(|entry| entry.names.contains(&plain(name).as_str())) else {
        return Err(format!("there is no workload `{name}`; there are {}", names().collect::<Vec<_>>().join(", ")));
    };
    let implied = IMPLIED_LEVELS.into_iter().find(|(alias, _)| *alias == plain(name)).map(|(_, level)| level);
    let Some(wanted) = consistency.or(implied) else {
        return Ok(Named { entry, level: entry.levels.first().copied() });
    };
    match entry.levels.iter().find(|level| **level == plain(wanted)) {
        Some(level) => Ok(Named { entry, level: Some(level) }),
        None if entry.levels.is_empty() => Err(format!("the workload `{name}` has no consistency levels")),
        None => Err(format!(
            "the workload `{name}` has no consistency level `{wanted}`; it has {}",
            entry.levels.join(", ")
        )),
    }
}
