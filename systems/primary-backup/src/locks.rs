//! The state machine of the example: a lock service. Its clients ask for operations of its own, and a model judges the
//! answers.

use std::collections::BTreeMap;

use vopr::{ClientId, Code, OperationKind, Workload};

/// A client wants a lock, and gives it back.
const LOCK: Code = Code(*b"lock");
const FREE: Code = Code(*b"free");

/// The service.
#[derive(Clone, Debug, Default)]
pub struct Locks {
    /// Who holds which lock.
    pub holders: BTreeMap<u16, u64>,
    /// For a planted bug: a client can free the locks of others.
    pub free_for_all: bool,
}

impl Locks {
    /// Executes an operation. The answer is who holds the lock then; 0 is nobody.
    pub fn execute(&mut self, operation: &OperationKind) -> u64 {
        let OperationKind::Own { code, key, value: client } = *operation else { return 0 };
        if code == LOCK {
            return *self.holders.entry(key).or_insert(client);
        }
        if self.free_for_all || self.holders.get(&key) == Some(&client) {
            self.holders.remove(&key);
        }
        self.holders.get(&key).copied().unwrap_or(0)
    }
}

/// What clients ask for, and the simplest code that gives the right answers: the holder of each lock.
#[derive(Clone, Debug, Default)]
pub struct Model([u64; 4]);

impl Workload for Model {
    fn operation(client: ClientId, below: &mut dyn FnMut(u64) -> u64) -> OperationKind {
        let code = if below(2) == 0 { LOCK } else { FREE };
        OperationKind::Own { code, key: below(4) as u16, value: u64::from(client.0) + 1 }
    }

    fn execute(&mut self, operation: &OperationKind) -> u64 {
        let OperationKind::Own { code, key, value: client } = *operation else { return 0 };
        let holder = &mut self.0[usize::from(key)];
        *holder = match code {
            LOCK if *holder == 0 => client,
            FREE if *holder == client => 0,
            _ => *holder,
        };
        *holder
    }
}
