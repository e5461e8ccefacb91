//! The crate's own `sometimes!` and `reached!` marks, as properties of the simulator: they guide the search.
//!
//! The crate keeps them in a table of the run's thread, which it can only copy as a whole. That is too slow for each step, so the
//! hosts read it with their periodic work. A mark is therefore observed up to half a view change timeout late, and perhaps at
//! another replica. `always!` and `never!` need nothing: they panic.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use kimberlite_properties::registry::{self, PropertyKind};
use properties::{Kind, Property};

/// Reports the marks that any replica has reached since the last call.
pub fn report() {
    let records = registry::snapshot().into_values();
    registry::reset();
    let is_mark = |kind| matches!(kind, PropertyKind::Sometimes | PropertyKind::Reached);
    let mut reached: Vec<_> = records.filter(|it| it.satisfied && is_mark(it.kind)).map(|it| it.id).collect();
    reached.sort_unstable();
    for name in reached {
        properties::simulation::report(property(name), true, &[]);
    }
}

/// The property of a mark. Its name is known only now, since a checkout may have other marks than the published crate.
fn property(name: String) -> &'static Property {
    static KNOWN: Mutex<BTreeMap<String, &'static Property>> = Mutex::new(BTreeMap::new());
    let mut known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
    known.entry(name).or_insert_with_key(|name| {
        // The message of a property is short, and plain ASCII.
        let message: String = format!("mark {}", name.escape_default()).chars().take(200).collect();
        let place = ("kimberlite_vsr", "kimberlite-vsr", 0);
        Box::leak(Box::new(Property::new(Kind::Reachable, message.leak(), "true", place)))
    })
}
