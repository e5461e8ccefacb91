//! Panics inside a run: they are silenced, caught and converted to text.
//!
//! A replica that panics is a finding, not a crash of the fuzzer. The panic hook checks a thread-local flag, so that
//! all other panics are reported as usual.

use std::any::Any;
use std::cell::{Cell, RefCell};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Once;

thread_local! {
    static QUIET: Cell<bool> = const { Cell::new(false) };
    /// The place of the last panic inside a run.
    static PLACE: RefCell<String> = const { RefCell::new(String::new()) };
    /// The message and the place of the first panic since `rethrowing` began; `None` outside of it.
    static FIRST: RefCell<Option<Vec<(String, String)>>> = const { RefCell::new(None) };
}

static INSTALL: Once = Once::new();

/// From now on, panics inside a run print nothing; all others go to the hook that is installed now. Call it once at the
/// start, after all other hooks are installed: libFuzzer's hook would end the process at every panic, even at a caught
/// one.
pub fn silence() {
    INSTALL.call_once(|| {
        let others = std::panic::take_hook();
        std::panic::set_hook(Box::new(move |panic| {
            if QUIET.get() {
                PLACE.replace(panic.location().map_or(String::new(), |at| place(at.file(), at.line())));
                FIRST.with_borrow_mut(|first| {
                    if let Some(first) = first.as_mut().filter(|first| first.is_empty()) {
                        first.push((words(panic.payload()), PLACE.with_borrow(String::clone)));
                    }
                });
            } else {
                others(panic);
            }
        }));
    });
}

/// Runs `body` without printing its panic; returns the payload if it panics.
pub(crate) fn caught<T>(body: impl FnOnce() -> T) -> Result<T, Box<dyn Any + Send>> {
    let before = QUIET.replace(true);
    let result = catch_unwind(AssertUnwindSafe(body));
    QUIET.set(before);
    result
}

/// Runs code that catches panics itself, as tokio does for its tasks, and then continues the first of them.
pub fn rethrowing(body: impl FnOnce()) {
    silence();
    FIRST.set(Some(Vec::new()));
    body();
    if let Some((words, place)) = FIRST.take().and_then(|mut first| first.pop()) {
        PLACE.set(place);
        std::panic::resume_unwind(Box::new(words));
    }
}

/// A place in the source as `crate/src/file.rs:line`: the same on every machine, wherever the crates are.
pub(crate) fn place(file: &str, line: u32) -> String {
    let start = file.rfind("/src/").map_or(0, |end| file[..end].rfind('/').map_or(0, |slash| slash + 1));
    format!("{}:{line}", &file[start..])
}

/// The place of the last panic that was [`caught`] on this thread; empty if [`silence`] was not called.
pub(crate) fn last_place() -> String {
    PLACE.take()
}

/// The message of a panic.
pub(crate) fn words(payload: &(dyn Any + Send)) -> String {
    if let Some(words) = payload.downcast_ref::<&str>() {
        (*words).to_owned()
    } else if let Some(words) = payload.downcast_ref::<String>() {
        words.clone()
    } else {
        "a panic without words".to_owned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn panics_are_caught_with_their_words() {
        silence();
        silence();
        assert_eq!(words(&*caught(|| panic!("plain")).unwrap_err()), "plain");
        assert_eq!(words(&*caught(|| panic!("number {}", 7)).unwrap_err()), "number 7");
        assert_eq!(words(&*caught(|| std::panic::panic_any(7_u32)).unwrap_err()), "a panic without words");
        assert!(last_place().starts_with("sim/src/base/panics.rs:"));
        assert_eq!(caught(|| 7).unwrap(), 7);
        assert!(!QUIET.get());
    }

    #[test]
    fn a_panic_that_other_code_has_caught_goes_on() {
        let swallowed = || rethrowing(|| drop(catch_unwind(|| panic!("in a task"))));
        assert_eq!(words(&*caught(swallowed).unwrap_err()), "in a task");
        assert!(last_place().starts_with("sim/src/base/panics.rs:"));
        assert!(caught(|| rethrowing(|| ())).is_ok());
    }
}
