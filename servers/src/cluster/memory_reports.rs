//! The memory faults that only the output of a process shows: Go turns the signal into a panic, and glibc and the sanitizers
//! notice the mistake before the processor does.

use sim::Time;

/// How the lines begin that glibc prints before it aborts.
#[rustfmt::skip]
const OF_GLIBC: [&str; 10] = [
    "free(): ", "malloc(): ", "realloc(): ", "munmap_chunk(): ", "malloc_consolidate(): ", "double free or corruption",
    "corrupted size vs. prev_size", "corrupted double-linked list", "*** stack smashing detected", "*** buffer overflow detected",
];
const OF_SANITIZERS: [&str; 2] = ["SUMMARY: AddressSanitizer: ", "SUMMARY: MemorySanitizer: "];

/// The last memory fault that a process has reported.
#[derive(Clone, Debug)]
pub(super) struct MemoryReport {
    pub at: Time,
    pub function: Option<String>,
    /// Whether it counts only if the process aborts. A program may print `malloc(): out of memory` itself.
    needs_abort: bool,
    /// In a report of Go, how many stacks have begun. The first is that of the fault.
    stacks: Option<u8>,
}

impl MemoryReport {
    /// The report that this line begins.
    pub(super) fn begun_by(line: &str, at: Time) -> Option<MemoryReport> {
        let report = MemoryReport { at, function: None, needs_abort: false, stacks: None };
        if line.starts_with("[signal SIG") {
            return Some(MemoryReport { stacks: Some(0), ..report });
        }
        if let Some(summary) = OF_SANITIZERS.iter().find_map(|start| line.strip_prefix(start)) {
            let function = summary.split_once(" in ").and_then(|(_, call)| call.split('(').next()).map(String::from);
            return (!summary.contains(" leaked in ")).then_some(MemoryReport { function, ..report });
        }
        OF_GLIBC.iter().any(|start| line.starts_with(start)).then_some(MemoryReport { needs_abort: true, ..report })
    }

    pub(super) fn counts(&self, has_aborted: bool) -> bool {
        has_aborted || !self.needs_abort
    }

    /// Reads a later line.
    pub(super) fn add(&mut self, line: &str) {
        let Some(stacks) = &mut self.stacks else { return };
        *stacks = stacks.saturating_add(line.starts_with("goroutine ").into());
        let call = line.rsplit_once('(').filter(|_| *stacks == 1 && line.ends_with(')'));
        match call.and_then(|(path, _)| path.rsplit('/').next()) {
            // The frames before it are deferred functions.
            Some("panic") => self.function = None,
            Some(name) if self.function.is_none() && !name.starts_with("runtime.") => self.function = Some(name.into()),
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_report_names_the_function_of_the_fault() {
        let function = |text: &str| {
            let mut report = MemoryReport::begun_by(text.lines().next()?, 0)?;
            text.lines().for_each(|line| report.add(line));
            report.function
        };
        let of_go = "[signal SIGSEGV: segmentation violation code=0x1 addr=0x0 pc=0x1]\ngoroutine 1 [running]:\n\
                     main.main.func1()\n\t/a.go:9 +0x1\npanic({0x1, 0x2})\nruntime.sigpanic()\na.org/wal.(*Log).Sync(...)\n\
                     main.main()\ngoroutine 2 [sleep]:\npanic({0x1, 0x2})";
        assert_eq!(function(of_go).as_deref(), Some("wal.(*Log).Sync"));
        assert_eq!(function("SUMMARY: AddressSanitizer: heap-use-after-free a.c:3 in save").as_deref(), Some("save"));
        assert_eq!(function("SUMMARY: AddressSanitizer: 7 byte(s) leaked in 1 allocation(s)."), None);
    }
}
