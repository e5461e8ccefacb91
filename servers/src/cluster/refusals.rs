//! Recognizes the fixed messages with which a server refuses to serve for now, or a library says that a call has failed.
//!
//! A connection shows most failed calls. It does not show an error that arrives as an answer, such as "no leader". The
//! names of types and ordinary words count for nothing, since a check may have raised the error itself.

use std::sync::LazyLock;

use regex_lite::Regex;

/// A fixed message is a clause of its own, after at most two words for its subject.
static MESSAGE: LazyLock<Regex> = LazyLock::new(|| {
    let messages = "connection (is |was |has been )?(refused|reset|closed|aborted|lost|terminated|broken|error)\
        |(closed|lost) (the )?connection|(could ?n.?t|can ?n?.?t|failed to|unable to) connect|not connected|disconnected\
        |(operation )?timed out|timeout$|timeout (of|awaiting|expired|exceeded)|deadline exceeded|broken pipe\
        |is unreachable|no route to host|network (error|connection)|no space left|i(nput)?/o(utput)? error\
        |read-only file system|(errno|os error|http error) \\d|(service|temporarily) unavailable|try again\
        |socket (hang up|closed)|fetch failed|empty reply|end of (file|stream|json)\
        |(no|not( the)?) (leader|primary|master|quorum)|leader changed|is (shutting down|starting up|loading|down$)\
        |unavailable$|.* a read.only (replica|transaction)";
    Regex::new(&format!("(?i)^(\\S+ ){{0,2}}({messages})")).expect("the pattern is valid")
});

/// The errors that faults of disks and lookups cause, in the words of the C library or of a program.
static FAILED_CALL: LazyLock<Regex> = LazyLock::new(|| {
    let calls = "(writ|f?(data)?sync|flush|persist|sav|open|read|resolv|lookup)";
    let patterns = [
        "no space|input/output|i/?o ?(error|exception)|read.only|too many open|name resolution|unknown ?host",
        r"\b(ENOSPC|EIO|EROFS|EMFILE|EAI_AGAIN|errno|os ?error|short write|disk|storage)\b",
        &format!(
            r"\b{calls}.{{0,30}}(fail|error)|(fail|can.?not|could not|unable|error (in|on|while)).{{0,20}}\b{calls}"
        ),
    ];
    Regex::new(&format!("(?i){}", patterns.join("|"))).expect("the patterns are valid")
});

pub(super) fn names_failed_call(words: &str) -> bool {
    FAILED_CALL.is_match(words)
}

pub(super) fn is_refusal(error: &str) -> bool {
    let mut clauses = error.split([':', ';', ',', '.', '(', ')', '[', ']', '"', '=']);
    clauses.any(|it| MESSAGE.is_match(it.trim_matches([' ', '\''])))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_messages_of_servers_and_libraries_are_recognized() {
        for error in [
            "ConnectionRefusedError: [Errno 111] Connection refused",
            "RuntimeError: no leader",
            "pymongo.errors.NotPrimaryError: not primary",
            "redis.exceptions.ResponseError: LOADING Redis is loading the dataset in memory",
            "redis.exceptions.ReadOnlyError: You can't write against a read only replica.",
            "psycopg2.DatabaseError: server closed the connection unexpectedly",
            "java.io.IOException: Unexpected end of stream",
            "Error: Os { code: 104, kind: ConnectionReset, message: \"Connection reset by peer\" }",
            "panic: dial tcp 10.0.0.1:80: i/o timeout",
            "rpc error: code = Unavailable desc = etcdserver: request timed out",
            "Could not connect to Redis at n0:6379: No route to host",
            "curl: (7) Failed to connect to n0 port 80 after 0 ms: Couldn't connect to server",
            "curl: (52) Empty reply from server",
            "curl: (28) Operation timed out after 1001 milliseconds with 0 bytes received",
        ] {
            assert!(is_refusal(error), "{error}");
        }
    }

    #[test]
    fn no_word_of_a_check_and_no_name_of_a_type_is_taken_for_one() {
        for error in [
            "RuntimeError: an order is lost on the primary",
            "shop.audit.Lost: an order is lost on the primary",
            "com.shop.LostOrderException: the leader lost an order after a retry",
            "LostOnPrimaryError: order 5",
            "IncompleteOrder: order 5",
            "ConnectionError: an order is lost",
            "TimeoutError: order 5 never came back",
            "leader has lost an order (RuntimeError)",
            "FAIL: the socket server has lost an order",
            "RuntimeError: order 5 is lost since its request timed out",
            "Error: an order is lost after the connection was reset",
        ] {
            assert!(!is_refusal(error), "{error}");
        }
    }
}
