//! Ctrl-C, SIGTERM and SIGHUP. Each asks a command to end with its results. Only Ctrl-C is the user's own decision that the work
//! done so far is enough.

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, LazyLock};
use std::time::{Duration, Instant};

use engine::base::error::Error;
use engine::base::exit;

/// A signal that arrives this soon after the first is the same request: `timeout` signals the process and its group, and a
/// terminal that closes does so as well.
const SAME_REQUEST: Duration = Duration::from_secs(1);
/// Shells report a process that a signal has ended by this plus the number of the signal.
const SIGNALLED: u8 = 128;

/// The number of SIGTERM or SIGHUP once it has arrived; 0 before.
static TERMINATED: LazyLock<Arc<AtomicUsize>> = LazyLock::new(Arc::default);

/// Returns a flag that is set at Ctrl-C, SIGTERM and SIGHUP. The process does not exit.
pub(crate) fn stop_at_interrupt() -> Result<Arc<AtomicBool>, Error> {
    let stop = Arc::new(AtomicBool::new(false));
    let flag = stop.clone();
    at_interrupt(move || flag.store(true, Ordering::Relaxed))?;
    Ok(stop)
}

/// Calls a function at the first Ctrl-C, SIGTERM or SIGHUP. The process does not exit.
pub(crate) fn at_interrupt(stop: impl Fn() + Send + 'static) -> Result<(), Error> {
    let mut first = None;
    ctrlc::set_handler(move || {
        // The second Ctrl-C ends the process.
        if first.get_or_insert_with(Instant::now).elapsed() > SAME_REQUEST {
            std::process::exit(130);
        }
        stop();
    })
    .map_err(|error| Error::Internal(format!("no handler for Ctrl-C: {error}")))?;
    // `ctrlc` does not say which signal has arrived. Its handler is still called.
    #[cfg(unix)]
    for signal in [signal_hook::consts::SIGTERM, signal_hook::consts::SIGHUP] {
        signal_hook::flag::register_usize(signal, TERMINATED.clone(), signal as usize)
            .map_err(|error| Error::Internal(format!("no handler for signal {signal}: {error}")))?;
    }
    Ok(())
}

/// The exit code of a command that ends before its work is done. After SIGTERM or SIGHUP that is no success: Kubernetes would
/// count an evicted pod as done, and a gate would pass without its runs.
pub(crate) fn unfinished(code: u8) -> u8 {
    match TERMINATED.load(Ordering::SeqCst) {
        signal @ 1.. if code == exit::CLEAN => SIGNALLED + signal as u8,
        _ => code,
    }
}
