//! Properties of a server in a process of its own: each new value is a line on the standard error, which vopr reads.

extern crate std;

use core::fmt::{Debug, Write as _};
use std::collections::BTreeMap;
use std::io::Write as _;
use std::sync::{LazyLock, Mutex, PoisonError};

use crate::{Kind, PRINT_VARIABLE, Property, Value};

/// Whether vopr runs this process.
pub fn is_simulated() -> bool {
    static IS_SET: LazyLock<bool> = LazyLock::new(|| std::env::var_os(PRINT_VARIABLE).is_some());
    *IS_SET
}

/// Prints one evaluation of a property, if it is below or above all earlier ones.
pub fn report<V: Value>(property: &'static Property, value: V, details: &[(&str, &dyn Debug)]) {
    static SEEN: Mutex<BTreeMap<(&str, &str), (i64, i64)>> = Mutex::new(BTreeMap::new());
    let (Property { kind, message, .. }, value) = (*property, value.value());
    {
        let mut seen = SEEN.lock().unwrap_or_else(PoisonError::into_inner);
        let (least, most) = seen.entry((kind.name(), message)).or_insert((i64::MAX, i64::MIN));
        if (*least..=*most).contains(&value) {
            return;
        }
        (*least, *most) = (value.min(*least), value.max(*most));
    }
    let mut line = std::format!("vopr {} {value} {message}", kind.name());
    for (place, (name, detail)) in details.iter().enumerate().filter(|_| value == 0 || kind == Kind::Unreachable) {
        let _ = write!(line, "{}{name} = {detail:?}", if place == 0 { "\t" } else { ", " });
    }
    let _ = std::io::stderr().write_all((line.replace('\n', " ") + "\n").as_bytes());
}
