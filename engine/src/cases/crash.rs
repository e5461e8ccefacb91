//! The cause of a crash: the signal, and the top frames of the system under test, as in `crash: SIGSEGV in append < receive`.
//!
//! A crash ends the process, so no invariant reports it. The parent adds the cause to the words in which it says how the process
//! died, and those words go into logs, reports and JSON.

use crate::cases::cause::Cause;

/// What the cause of a crash has in the place of an invariant.
pub const NAME: &str = "crash";
/// What stands between a function and its caller.
pub(crate) const CALLED_BY: &str = " < ";

/// The cause in the words about a death, if the process crashed in the system under test.
pub fn cause_in(how: &str) -> Option<Cause> {
    let (_, rule) = how.split_once(&format!(", {NAME}: "))?;
    Some(Cause::new(NAME, rule, None))
}

/// Whether an entry names this crash by its first frames, or by its signal alone.
pub(crate) fn covers(entry: &str, cause: &Cause) -> bool {
    let rule = entry.strip_prefix(NAME).and_then(|rest| rest.strip_prefix(": ")).filter(|_| cause.invariant == NAME);
    let rest = rule.and_then(|rule| cause.rule.strip_prefix(rule));
    rest.is_some_and(|rest| [CALLED_BY, " in "].iter().any(|next| rest.starts_with(next)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_entry_may_leave_out_callers_but_not_a_part_of_a_name() {
        let cause = cause_in("signal: 11 (SIGSEGV), crash: SIGSEGV in decode < roll_back < receive").unwrap();
        assert!(covers("crash: SIGSEGV in decode < roll_back", &cause) && covers("crash: SIGSEGV", &cause));
        assert!(!covers("crash: SIGSEGV in decode < roll", &cause) && !covers("crash: SIGSEGV in receive", &cause));
        assert_eq!(cause_in("signal: 9 (SIGKILL)"), None);
    }
}
