//! Recognizes an error of input or output, for cluster files that list no `expected_errors`.
//!
//! Ordinary words count for nothing, since a check may have raised the error itself. Only the names of types, error
//! codes, and the fixed messages of operating systems and common clients do.

use std::sync::LazyLock;

use regex_lite::Regex;

/// Parts of the name of a type, or of a code.
static NAME: LazyLock<Regex> = LazyLock::new(|| {
    let parts = "(?i:conn|time.?out|timed.?out|deadline|socket|network|unreachable|unavailable|refused|reset|closed\
        |broken.?pipe|errno|os.?error|read.?only|loading|busy|try.?again|retr[yi]|shut.*down|incomplete(read|message)\
        |no[nt]?.?(writable)?(leader|primary|master|quorum)|(leader|primary|master|quorum|cluster).?(not|down|change)\
        |operational|interface.?error|transport|rpc|http|urlerror)\
        |IO(Error|Exception)|EOF|JSONDecode|^E(PIPE|IO|NOSPC|\\w+UNREACH)";
    Regex::new(parts).expect("the pattern is valid")
});

/// A fixed message is a clause of its own, after at most two words for its subject.
static MESSAGE: LazyLock<Regex> = LazyLock::new(|| {
    let messages = "connection (is |was |has been )?(refused|reset|closed|aborted|lost|terminated|broken|error)\
        |(closed|lost) (the )?connection|(could ?n.?t|can ?n?.?t|failed to|unable to) connect|not connected|disconnected\
        |(operation )?timed out|timeout$|timeout (of|awaiting|expired|exceeded)|deadline exceeded|broken pipe\
        |is unreachable|no route to host|network (error|connection)|no space left|i(nput)?/o(utput)? error\
        |read-only file system|(errno|os error|http error) \\d|(service|temporarily) unavailable|try again\
        |socket (hang up|closed)|fetch failed|empty reply|end of (file|stream|json)\
        |(no|not( the)?) leader|leader changed|is (shutting down|starting up)";
    Regex::new(&format!("(?i)^(\\S+ ){{0,2}}({messages})")).expect("the pattern is valid")
});

/// Whether an error is one of input or output, or that of a server which cannot serve now.
pub(super) fn is_of_input_or_output(error: &str) -> bool {
    let leading_type = error.split(": ").next().filter(|it| !it.contains(' '));
    let words = error.split(|it: char| !it.is_alphanumeric() && it != '_');
    let mut names = words.filter(|word| word.chars().skip(1).any(char::is_uppercase)).chain(leading_type);
    let mut clauses = error.split([':', ';', ',', '.', '(', ')', '[', ']', '"', '=']);
    names.any(|name| NAME.is_match(name)) || clauses.any(|it| MESSAGE.is_match(it.trim_matches([' ', '\''])))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_errors_of_clients_are_recognized() {
        for error in [
            "ConnectionRefusedError: [Errno 111] Connection refused",
            "RuntimeError: no leader",
            "socket.timeout",
            "httpx.ReadError",
            "pymongo.errors.NotPrimaryError: not primary",
            "redis.exceptions.ResponseError: LOADING Redis is loading the dataset in memory",
            "psycopg2.DatabaseError: server closed the connection unexpectedly",
            "java.io.IOException: Unexpected end of stream",
            "Error: connect ECONNREFUSED 10.0.0.1:80",
            "Error: Os { code: 104, kind: ConnectionReset, message: \"Connection reset by peer\" }",
            "panic: dial tcp 10.0.0.1:80: i/o timeout",
            "rpc error: code = Unavailable desc = etcdserver: request timed out",
            "Failed to open TCP connection to n0:80 (Errno::ECONNREFUSED)",
            "Could not connect to Redis at n0:6379: No route to host",
            "curl: (7) Failed to connect to n0 port 80 after 0 ms: Couldn't connect to server",
            "curl: (52) Empty reply from server",
            "curl: (28) Operation timed out after 1001 milliseconds with 0 bytes received",
        ] {
            assert!(is_of_input_or_output(error), "{error}");
        }
    }

    #[test]
    fn no_word_of_a_check_is_taken_for_one() {
        for error in [
            "RuntimeError: an order is lost on the primary",
            "shop.audit.Lost: an order is lost on the primary",
            "com.shop.LostOrderException: the leader lost an order after a retry",
            "LostOnPrimaryError: order 5",
            "IncompleteOrder: order 5",
            "leader has lost an order (RuntimeError)",
            "FAIL: the socket server has lost an order",
            "RuntimeError: order 5 is lost since its request timed out",
            "Error: an order is lost after the connection was reset",
        ] {
            assert!(!is_of_input_or_output(error), "{error}");
        }
    }
}
