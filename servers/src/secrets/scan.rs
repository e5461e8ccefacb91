//! Finds the credentials in a text, by what stands before them.

use std::ops::Range;
use std::sync::LazyLock;

use memchr::memmem::Finder;

use super::apart;
use super::looks::{self, Naming};
use super::syntax::{QUOTES, Syntax, open_quote, quoted, word};

/// Options that take a password only in these programs, and SQL's words for one.
const SHORT_OPTIONS: [(&[&str], &str); 6] = [
    (&["redis-cli", "valkey-cli", "redis-benchmark"], " -a "),
    (&["mysql", "mariadb"], " -p"),
    (&["mongo", "cqlsh", "sshpass"], " -p "),
    (&["mosquitto_", "sqlcmd"], " -P "),
    (&["USER"], " IDENTIFIED BY "),
    (&["user"], " identified by "),
];
/// These programs take `USER:PASSWORD`.
const WITH_USER: [&str; 2] = ["curl", "etcdctl"];
/// A private file with more lines has data, and not a list of credentials.
const BARE_LINES_MAX: usize = 200;
/// A text with more generated words has data, too.
const GENERATED_MAX: usize = 20;

/// A credential in a text.
pub(super) struct Found<'a> {
    pub name: &'a str,
    pub range: Range<usize>,
}

/// All credentials that a text names.
pub(super) fn credentials(text: &str, syntax: Syntax) -> Vec<Found<'_>> {
    let mut all = Vec::new();
    let mut is_in_key = false;
    for line in text.lines() {
        let mut add = |name, value: &str| all.push(Found { name, range: range_in(text.as_bytes(), value.as_bytes()) });
        if line.contains("PRIVATE KEY") && line.contains("-----") {
            is_in_key = line.contains("BEGIN");
            // In JSON, the whole key is one line.
            line.split("\\n").filter(|part| looks::is_random(part)).for_each(|part| add("a private key", part));
            is_in_key &= !line.contains("END");
        } else if is_in_key && looks::is_opaque(line) {
            add("a private key", line.trim());
        }
        for name in line.split(|symbol: char| !symbol.is_ascii_alphanumeric() && !"_-.".contains(symbol)) {
            if looks::is_token_of_service(name) {
                add("a token", name);
                continue;
            }
            let rest = &text[range_in(text.as_bytes(), name.as_bytes()).end..];
            let apart = apart::values(name, apart::indent_of(line), rest);
            for value in apart.unwrap_or_else(|| Vec::from_iter(value_of(name, line, syntax))) {
                add(name, value);
            }
        }
        if let Some((option, value)) = of_short_option(line) {
            add(option, value);
        }
        for (name, range) in in_addresses_and_headers(line.as_bytes()) {
            if looks::is_literal(&line[range.clone()]) {
                add(name, &line[range]);
            }
        }
    }
    all
}

/// The words that look like generated passwords, whatever stands before them. So no format has to be known.
pub(super) fn generated(text: &str, syntax: Syntax) -> Vec<Found<'_>> {
    let mut all = Vec::new();
    for line in outside_of_pem(text) {
        let mut words = looks::parts(line).filter(|word| looks::is_generated(word)).peekable();
        if words.peek().is_none() || looks::names_digest(line) {
            continue;
        }
        for word in words {
            let before = &line[..range_in(line.as_bytes(), word.as_bytes()).start];
            if syntax != Syntax::Code || open_quote(before).is_some() {
                all.push(Found { name: "a random word", range: range_in(text.as_bytes(), word.as_bytes()) });
            }
            if all.len() > GENERATED_MAX {
                return Vec::new();
            }
        }
    }
    all
}

/// The lines of a text without its certificates, which are public, and its keys, which [`credentials`] finds.
fn outside_of_pem(text: &str) -> impl Iterator<Item = &str> {
    let mut is_inside = false;
    text.lines().filter(move |line| {
        let is_outside = !is_inside && !line.contains("-----BEGIN");
        is_inside = !is_outside && !line.contains("-----END");
        is_outside
    })
}

/// The values in a private file of this name that no name gives away, such as the last field of `.pgpass`.
pub(super) fn bare_values<'a>(text: &'a str, file: &'a str) -> Vec<Found<'a>> {
    let lines: Vec<_> =
        outside_of_pem(text).map(str::trim).filter(|line| !line.is_empty() && !line.starts_with('#')).collect();
    let mut all = Vec::new();
    for line in if lines.len() > BARE_LINES_MAX { &[][..] } else { &lines } {
        let is_separator = |symbol: char| symbol.is_whitespace() || "=:,;\"'{}[]".contains(symbol);
        let mut fields = line.split(is_separator).filter(|field| !field.is_empty());
        let Some(value) = fields.next_back() else { continue };
        let name = fields.next_back().filter(|_| line.contains('=')).unwrap_or(file);
        let is_alone = lines.len() == 1 && value == line.trim_end_matches('=');
        let naming = if is_alone || file.ends_with("pgpass") { Naming::Certain } else { Naming::Doubtful };
        if looks::fits(naming, value) && !line.contains("://") {
            all.push(Found { name, range: range_in(text.as_bytes(), value.as_bytes()) });
        }
    }
    all
}

/// Where a part of a text is in it.
fn range_in(whole: &[u8], part: &[u8]) -> Range<usize> {
    let start = part.as_ptr().addr() - whole.as_ptr().addr();
    start..start + part.len()
}

/// The credential that follows this word of a line, if the word names one.
fn value_of<'a>(name: &'a str, line: &'a str, syntax: Syntax) -> Option<&'a str> {
    let naming = looks::naming(name)?;
    let place = range_in(line.as_bytes(), name.as_bytes());
    let (before, after) = (&line[..place.start], &line[place.end..]);
    if before.ends_with(['$', '/']) {
        return None;
    }
    let is_quoted = before.ends_with(QUOTES) && after.trim_start_matches('\\').starts_with(QUOTES);
    let after = if is_quoted { after.trim_start_matches(['\\', '"', '\'', ']']) } else { after };
    let rest = after.trim_start();
    let begins_line = before.trim().is_empty() && matches!(syntax, Syntax::Settings | Syntax::Private);
    // A string of source code may hold a command.
    let is_in_string = open_quote(before).is_some() && !is_quoted;
    let ends_string = |assigned: &str| is_in_string && assigned.trim_start().chars().next() == open_quote(before);

    let value = if ["==", "::", "://", ":?", ":+"].iter().any(|operator| rest.starts_with(operator)) {
        return None;
    } else if let Some(default) = rest.strip_prefix(":-").filter(|_| before.ends_with("${")) {
        word(default.split('}').next()?)
    } else if let Some(assigned) = [":=", "=>", "=", ":"].iter().find_map(|operator| rest.strip_prefix(operator)) {
        match syntax {
            Syntax::Code if ends_string(assigned) => return None,
            _ if assigned.trim_start().starts_with(['"', '\'', '\\']) => word(assigned.trim_start()),
            _ if begins_line => assigned.split(" #").next()?.trim(),
            Syntax::Code if is_in_string && after.starts_with('=') => word(assigned),
            // A type may stand between the name and the value.
            Syntax::Code => quoted(assigned.split_once(" = ").filter(|(kind, _)| !kind.contains([',', '(', ')']))?.1)?,
            _ if after.starts_with('=') => word(assigned),
            // After a colon, prose may follow.
            _ => Some(word(assigned.trim_start())).filter(|it| rest.starts_with('=') || looks::is_opaque(it))?,
        }
    } else if let Some(content) = rest.strip_prefix('>').filter(|_| before.ends_with('<')) {
        content.split_once("</")?.0
    } else if let Some(next) = rest.strip_prefix(',').filter(|_| is_quoted) {
        // The next word of a command, or the default of a variable.
        let is_variable = |word: &str| word.contains('_') && !word.contains(char::is_lowercase);
        quoted(next.trim_start()).filter(|it| name.starts_with("--") || is_variable(name) && !is_variable(it))?
    } else if after.starts_with([' ', '\t']) && !is_quoted {
        let is_directive = begins_line && !rest.trim_end().contains(' ') || syntax == Syntax::Private;
        let is_of_sql = name.eq_ignore_ascii_case("password") && rest.starts_with('\'');
        (name.starts_with('-') || is_directive || is_of_sql).then(|| word(rest))?
    } else {
        return None;
    };
    (looks::fits(naming, value) && !value.starts_with("--")).then_some(value)
}

/// An option whose meaning depends on the program, with its password.
fn of_short_option(line: &str) -> Option<(&'static str, &str)> {
    let after = |programs: &[&str], option: &str| {
        let command = programs.iter().find_map(|program| Some(line.split_once(program)?.1))?;
        Some(word(command.split([';', '|']).next()?.split("&&").next()?.split_once(option)?.1))
    };
    let of_user = [" -u ", " --user ", " --user="].into_iter().filter_map(|option| {
        let (_, password) = after(&WITH_USER, option)?.split_once(':')?;
        Some(("--user", password))
    });
    let others =
        SHORT_OPTIONS.into_iter().filter_map(|(programs, option)| Some((option.trim(), after(programs, option)?)));
    // An entry of Redis's ACL. Elsewhere, `>` leads to a file.
    let of_acl = after(&["user ", "USER "], " >").filter(|_| line.contains(" on ")).map(|value| ("an ACL", value));
    of_user.chain(others).chain(of_acl).find(|(_, value)| looks::is_literal(value))
}

/// Each line of a log is searched for these.
static MARKS: LazyLock<[Finder<'static>; 6]> =
    LazyLock::new(|| ["://", "@tcp(", "Bearer ", "Basic ", "assword", "ASSWORD"].map(Finder::new));

/// The length of the start of these bytes that has no space, no quote and none of the further ends.
fn length_before(bytes: &[u8], ends: &[u8]) -> usize {
    bytes.iter().take_while(|byte| **byte > b' ' && !b"\"'`\\".contains(byte) && !ends.contains(byte)).count()
}

/// The passwords in URLs and in Go's addresses of databases, and the values of HTTP's `Authorization`.
fn in_addresses_and_headers(bytes: &[u8]) -> Vec<(&'static str, Range<usize>)> {
    let [url, of_go, bearer, basic, ..] = &*MARKS;
    let mut all = Vec::new();
    let mut add_password = |account: Range<usize>| {
        let colon = bytes[account.clone()].iter().position(|byte| *byte == b':');
        let is_token = || str::from_utf8(&bytes[account.clone()]).is_ok_and(looks::is_random);
        let start = colon.map(|colon| colon + 1).or_else(|| is_token().then_some(0));
        all.extend(start.map(|start| ("the password of a URL", account.start + start..account.end)));
    };
    for start in url.find_iter(bytes).map(|place| place + url.needle().len()) {
        let authority = &bytes[start..start + length_before(&bytes[start..], b"/")];
        if let Some(at) = authority.iter().rposition(|byte| *byte == b'@') {
            add_password(start..start + at);
        }
    }
    for end in of_go.find_iter(bytes) {
        let length = bytes[..end].iter().rev().take_while(|byte| **byte > b' ' && !b"\"'=/(".contains(byte)).count();
        add_password(end - length..end);
    }
    for scheme in [bearer, basic] {
        for start in scheme.find_iter(bytes).map(|place| place + scheme.needle().len()) {
            let range = start..start + length_before(&bytes[start..], b",;)]}");
            if str::from_utf8(&bytes[range.clone()]).is_ok_and(looks::is_opaque) {
                all.push(("Authorization", range));
            }
        }
    }
    all.retain(|(_, range)| !range.is_empty());
    all
}

/// What the output of a node itself calls a password. That needs no knowledge of the value.
pub(super) fn stated_passwords(bytes: &[u8]) -> Vec<Range<usize>> {
    let mut all: Vec<_> = in_addresses_and_headers(bytes).into_iter().map(|(_, range)| range).collect();
    for name in &MARKS[4..] {
        for end in name.find_iter(bytes).map(|place| place + name.needle().len()) {
            let operators = ["=\"", "='", "=", "\":\"", "\": \"", "': '"];
            let Some(operator) = operators.iter().find(|it| bytes[end..].starts_with(it.as_bytes())) else { continue };
            let start = end + operator.len();
            let range = start..start + length_before(&bytes[start..], b",;&)]}");
            // `password=true` is a setting, and `password == x` is source code.
            if str::from_utf8(&bytes[range.clone()]).is_ok_and(|it| looks::is_literal(it) && !it.starts_with('=')) {
                all.push(range);
            }
        }
    }
    all
}
