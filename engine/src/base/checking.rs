//! Marks the threads that are checking a history, so that their time does not count against the limit of a run. The mark
//! is the thread's name, which any process can read in `/proc`.

/// The name of a thread while it checks a history.
pub(crate) const THREAD_NAME: &str = "vopr-check";

/// Marks this thread, or gives it back its name.
#[cfg(target_os = "linux")]
pub(crate) fn mark(is_checking: bool) {
    use std::ffi::CString;

    thread_local! {
        static OWN: CString = rustix::thread::name().unwrap_or_default();
    }
    let mark = CString::new(THREAD_NAME).unwrap_or_default();
    // Without the mark, the time counts.
    let _ = OWN.with(|own| rustix::thread::set_name(if is_checking { &mark } else { own }));
}

#[cfg(not(target_os = "linux"))]
pub(crate) fn mark(_: bool) {}
