//! Which names and values look like credentials.
//!
//! A value that is missed leaks. A value that is taken by mistake vanishes from all logs, so names that programs also
//! use for other things, such as `key`, count only with a value that no person would choose as a name.

/// A name that ends with one of these holds a credential.
const CERTAIN_ENDINGS: [&str; 12] = [
    "password",
    "passwd",
    "passphrase",
    "requirepass",
    "storepass",
    "keypass",
    "masterauth",
    "secret",
    "credential",
    "credentials",
    "apikey",
    "authtoken",
];
/// The same for a whole last word.
const CERTAIN_WORDS: [&str; 3] = ["pass", "pw", "pwd"];
/// These last words name a credential after one of [`QUALIFIERS`], and otherwise may.
const DOUBTFUL_WORDS: [&str; 9] = ["key", "token", "auth", "authorization", "cookie", "salt", "pepper", "dsn", "pin"];
const QUALIFIERS: [&str; 17] = [
    "access",
    "account",
    "admin",
    "api",
    "app",
    "auth",
    "bearer",
    "encryption",
    "erlang",
    "jwt",
    "license",
    "master",
    "private",
    "refresh",
    "root",
    "secret",
    "signing",
];
/// A last word that only says how the value is written, as in `SECRET_KEY_BASE`.
const FORMS: [&str; 8] = ["b64", "base", "base64", "data", "hash", "hex", "id", "value"];
/// A first word of a switch, as in `--no-password`.
const SWITCHES: [&str; 9] = ["allow", "ask", "disable", "enable", "has", "is", "no", "skip", "use"];
/// The values of switches, and default passwords. Everybody knows them, and logs are full of them.
const PUBLIC_VALUES: [&str; 32] = [
    "0",
    "1",
    "admin",
    "changeit",
    "changeme",
    "default",
    "disabled",
    "empty",
    "enabled",
    "example",
    "false",
    "guest",
    "md5",
    "minioadmin",
    "mysql",
    "nil",
    "no",
    "none",
    "null",
    "off",
    "on",
    "optional",
    "password",
    "postgres",
    "redis",
    "required",
    "root",
    "secret",
    "string",
    "test",
    "true",
    "yes",
];
/// How the tokens of well-known services begin.
const TOKEN_PREFIXES: [&str; 16] = [
    "AIza",
    "AKIA",
    "ASIA",
    "eyJ",
    "gho_",
    "ghp_",
    "ghs_",
    "github_pat_",
    "glpat-",
    "hf_",
    "hvs.",
    "npm_",
    "sk-",
    "sk_live_",
    "xoxb-",
    "xoxp-",
];
const TOKEN_LENGTH_MIN: usize = 20;
const GENERATED_LENGTHS: std::ops::RangeInclusive<usize> = 12..=128;

/// How surely a name says that its value is a credential.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Naming {
    Certain,
    Doubtful,
}

/// The words of a name in snake case, kebab case or camel case, in lower case and without numbers at their ends.
fn words(name: &str) -> Vec<String> {
    let mut spaced = String::new();
    let mut last = ' ';
    for symbol in name.chars() {
        if symbol.is_ascii_uppercase() && last.is_ascii_lowercase() {
            spaced.push(' ');
        }
        spaced.push(if symbol.is_ascii_alphanumeric() { symbol.to_ascii_lowercase() } else { ' ' });
        last = symbol;
    }
    let is_number = |word: &&str| word.bytes().all(|byte| byte.is_ascii_digit());
    spaced.split(' ').filter(|word| !is_number(word)).map(String::from).collect()
}

pub(super) fn naming(name: &str) -> Option<Naming> {
    let mut words = words(name);
    let is_of_form = words.pop_if(|last| FORMS.contains(&&**last)).is_some();
    let (last, before) = words.split_last()?;
    let last = last.trim_end_matches(|symbol: char| symbol.is_ascii_digit());
    let is_certain = CERTAIN_ENDINGS.iter().any(|ending| last.ends_with(ending)) || CERTAIN_WORDS.contains(&last);
    let is_qualified = before.last().is_some_and(|word| QUALIFIERS.contains(&&**word));
    // `proxy_pass` is no password, and neither is `pass` in a report of tests.
    let is_other_pass = last == "pass" && !name.starts_with('-') && before.last().is_none_or(|word| word == "proxy");
    if before.first().is_some_and(|first| SWITCHES.contains(&&**first)) || name == "PWD" {
        None
    } else if is_certain || DOUBTFUL_WORDS.contains(&last) && is_qualified {
        Some(if is_of_form || is_other_pass { Naming::Doubtful } else { Naming::Certain })
    } else if DOUBTFUL_WORDS.contains(&last) || before.iter().any(|word| word.ends_with("password") || word == "secret")
    {
        Some(Naming::Doubtful)
    } else {
        None
    }
}

/// Whether a variable, an option or a setting of this name and value is a credential.
pub(super) fn is_credential(name: &str, value: &str) -> bool {
    naming(name).is_some_and(|naming| fits(naming, value))
}

pub(super) fn fits(naming: Naming, value: &str) -> bool {
    is_literal(value) && (naming == Naming::Certain || is_opaque(value))
}

/// Whether a value stands for itself, and is neither public nor the place where the credential is.
pub(super) fn is_literal(value: &str) -> bool {
    let is_variable = value.strip_prefix('$').is_some_and(|rest| {
        rest.starts_with(['{', '(']) || rest.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_')
    });
    let is_enclosed = |[open, close]: [char; 2]| value.starts_with(open) && value.ends_with(close);
    let is_placeholder = [['{', '}'], ['<', '>'], ['`', '`']].into_iter().any(is_enclosed)
        || ["%s", "%v", "?"].contains(&value)
        || begins_block(value)
        || value.starts_with("%(");
    let is_masked = value.bytes().all(|byte| byte == b'*');
    let is_public = PUBLIC_VALUES.iter().any(|public| public.eq_ignore_ascii_case(value));
    !(is_variable || is_placeholder || is_masked || is_public || is_place(value))
}

/// Whether this is YAML's mark of a value that stands on the next lines.
pub(super) fn begins_block(value: &str) -> bool {
    ["|", ">"].contains(&value.trim_end_matches(['-', '+']))
}

/// A path, or a URL. The password in a URL is found by itself.
fn is_place(value: &str) -> bool {
    let folders =
        ["./", "../", "~/", "{here}", "/vopr", "/etc/", "/home/", "/opt/", "/run/", "/tmp/", "/usr/", "/var/"];
    let endings = [".crt", ".json", ".key", ".pem", ".txt"];
    folders.iter().any(|it| value.starts_with(it))
        || endings.iter().any(|it| value.ends_with(it))
        || value.contains("://")
}

pub(super) fn parts(value: &str) -> impl Iterator<Item = &str> {
    value.split(|symbol: char| !symbol.is_ascii_alphanumeric())
}

/// Whether a value is neither a number nor made of words, as `etcd-cluster-1` and `user_id` are.
pub(super) fn is_opaque(value: &str) -> bool {
    let has = |text: &str, class: fn(&u8) -> bool| text.as_bytes().iter().any(class);
    let is_odd = |part: &str| {
        let has_inner_digit = has(part.trim_end_matches(|it: char| it.is_ascii_digit()), u8::is_ascii_digit);
        let is_no_word = |rest: &str| has(rest, u8::is_ascii_uppercase) || has(rest, u8::is_ascii_digit);
        has(part, u8::is_ascii_alphabetic)
            && (part.len() >= 16 || part.len() >= 8 && is_no_word(&part[1..]) || part.len() >= 6 && has_inner_digit)
    };
    value.len() >= 8 && parts(value).any(is_odd)
}

/// Whether a value is one random token, whatever its name is.
pub(super) fn is_random(value: &str) -> bool {
    let is_token = value.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"+/=_-".contains(&byte));
    let is_mixed =
        |part: &str| part.bytes().any(|it| it.is_ascii_digit()) && part.bytes().any(|it| it.is_ascii_alphabetic());
    is_token && !value.starts_with(['/', '-']) && parts(value).any(|part| part.len() >= 16 && is_mixed(part))
}

/// Whether a word changes between capitals, small letters and digits more often than any name does. Hexadecimal ids
/// have only one case.
pub(super) fn is_generated(word: &str) -> bool {
    let classes = [u8::is_ascii_uppercase, u8::is_ascii_lowercase, u8::is_ascii_digit];
    let class = |byte: &u8| classes.iter().position(|is_of| is_of(byte));
    let has_all = || classes.iter().all(|is_of| word.as_bytes().iter().any(is_of));
    let runs = || word.as_bytes().chunk_by(|a, b| class(a) == class(b));
    // A name is made of words and abbreviations, which have a capital and at least two small letters.
    let in_words = || {
        let pairs = runs().zip(runs().skip(1));
        let words = pairs.filter(|(one, next)| one.len() == 1 && one[0].is_ascii_uppercase() && next.len() > 1);
        words.filter(|(_, next)| next[0].is_ascii_lowercase()).map(|(_, next)| 1 + next.len()).sum::<usize>()
    };
    GENERATED_LENGTHS.contains(&word.len())
        && has_all()
        && 2 * runs().count() > word.len()
        && 5 * in_words() < 2 * word.len()
}

/// Whether a line says that its random word is an id, a checksum, a public key or a format of binary data.
pub(super) fn names_digest(line: &str) -> bool {
    let names =
        ["checksum", "digest", "hash", "id", "integrity", "public", "struct", "sha256", "sha512", "ssh", "uuid"];
    parts(line).filter(|part| !is_generated(part)).flat_map(words).any(|word| names.contains(&&*word))
}

pub(super) fn is_token_of_service(word: &str) -> bool {
    word.len() >= TOKEN_LENGTH_MIN && TOKEN_PREFIXES.iter().any(|prefix| word.starts_with(prefix)) && is_opaque(word)
}

/// Whether a node might print this by chance.
pub(super) fn is_plain_word(value: &[u8]) -> bool {
    value.len() < 12 && (value.iter().all(u8::is_ascii_lowercase) || value.iter().all(u8::is_ascii_digit))
}

/// Whether a value is masked wherever it stands. A shorter one is masked only beside its name.
pub(super) fn stands_out(value: &[u8]) -> bool {
    value.len() >= if is_plain_word(value) { 6 } else { 4 }
}
