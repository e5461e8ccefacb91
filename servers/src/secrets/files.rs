//! Which files a report leaves out, and how each file is searched for credentials.

use super::contains;
use super::looks;
use super::syntax::Syntax;

/// So many bytes at the start of a file are searched.
pub(crate) const EXAMINED_MAX: usize = 1 << 18;
pub(super) const ELF: &[u8] = b"\x7FELF";
const HIDDEN: &str = "a hidden file";
pub(super) const KEY: &str = "a key";
pub(crate) const CREDENTIALS: &str = "a file of credentials";

/// Software is installed below folders of these names, also within a hidden one such as `.venv`.
const INSTALLED: [&str; 9] =
    ["bin", "include", "lib", "lib64", "libexec", "node_modules", "sbin", "share", "site-packages"];
const CODE: [&str; 22] = [
    "c", "cc", "cjs", "class", "clj", "cpp", "erl", "ex", "exs", "go", "h", "jar", "java", "js", "lua", "mjs", "php",
    "pl", "py", "pyc", "rb", "rs",
];
const KEYS: [&str; 8] = ["jceks", "jks", "key", "keystore", "keytab", "p12", "pfx", "ppk"];
/// These files of Linux have the word `passwd`, and no password.
const OF_LINUX: [&str; 3] = ["/etc/nsswitch.conf", "/etc/passwd", "/etc/ssl/openssl.cnf"];

/// What a file is, as far as credentials go.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct FileKind {
    /// Why no report has it, if so.
    pub withheld: Option<&'static str>,
    /// `None` if it is not searched.
    pub(super) syntax: Option<Syntax>,
}

impl FileKind {
    /// Whether a file belongs to the system or to a package, and so has nothing of the user. `path` is the one that
    /// programs see.
    pub(crate) fn is_installed(path: &str, mode: u32) -> bool {
        let (folder, name) = path.rsplit_once('/').unwrap_or(("", path));
        // A project may have a `bin` or a `lib` of its own.
        let own_top = folder.strip_prefix("/vopr-host/").map(|own| own.split("/.").next().unwrap_or(own));
        let below = own_top.map_or(folder, |top| &folder["/vopr-host/".len() + top.len()..]);
        let is_in_package = below.split('/').any(|it| INSTALLED.contains(&it)) && !folder.starts_with("/var/")
            || ["/node_modules/", "/site-packages/"].iter().any(|it| path.contains(it));
        let is_usual = mode & 0o004 != 0 && !name.starts_with('.') && !KEYS.contains(&extension(name));
        is_usual && (is_in_package || name == "pyvenv.cfg" || OF_LINUX.contains(&path))
    }

    /// The kind of a file that begins with these bytes.
    pub(crate) fn of(path: &str, mode: u32, start: &[u8]) -> FileKind {
        if start.starts_with(ELF) || FileKind::is_installed(path, mode) {
            return FileKind::default();
        }
        let (folder, name) = path.rsplit_once('/').unwrap_or(("", path));
        let interpreter = start.strip_prefix(b"#!").and_then(|rest| rest.split(|byte| *byte == b'\n').next());
        let is_shell = ["sh", "bash"].contains(&extension(name)) || interpreter.is_some_and(|it| contains(it, "sh"));
        let is_code = is_shell || interpreter.is_some() || CODE.contains(&extension(name));
        // A project's files may all belong to a group. Elsewhere, that is how keys are kept.
        let readers = if path.starts_with("/vopr-host/") { 0o044 } else { 0o004 };
        let stem = name.split('.').next().unwrap_or(name);
        let is_named_so = looks::naming(stem.trim_end_matches('s')) == Some(looks::Naming::Certain)
            || ["token", "tokens", "userlist", "jaas"].iter().any(|ending| stem.ends_with(ending));
        let is_key = KEYS.contains(&extension(name)) || is_key_in_der(start);

        let withheld = if name.starts_with('.') || folder.contains("/.") && !is_code {
            Some(HIDDEN)
        } else if is_key || !is_code && contains(start, "PRIVATE KEY-----") {
            Some(KEY)
        } else if !is_code && (is_named_so || extension(name) == "env" || folder.ends_with("/secrets")) {
            Some(CREDENTIALS)
        } else if mode & readers == 0 {
            Some("a private file")
        } else {
            None
        };
        let syntax = match withheld {
            _ if start.contains(&0) || is_key && str::from_utf8(start).is_err() => None,
            _ if is_shell => Some(Syntax::Shell),
            _ if is_code => Some(Syntax::Code),
            Some(_) => Some(Syntax::Private),
            None => Some(Syntax::Settings),
        };
        FileKind { withheld, syntax }
    }

    /// Why no report has this file of a node's disk, if so. Servers make most of their data private.
    pub(crate) fn of_data(name: &str, content: &[u8]) -> Option<&'static str> {
        if name.starts_with('.') {
            return Some(HIDDEN);
        }
        let is_pem = content.starts_with(b"-----") && contains(content, "PRIVATE KEY-----");
        (is_pem || is_key_in_der(content) || KEYS.contains(&extension(name))).then_some(KEY)
    }

    /// This kind, for a file that may have nothing to do with the cluster. Only what it calls a credential counts.
    pub(crate) fn in_passing(self) -> FileKind {
        let syntax = self.syntax.map(|syntax| if syntax == Syntax::Private { Syntax::Settings } else { syntax });
        FileKind { withheld: None, syntax }
    }
}

/// A private key in DER is one sequence that begins with its version. A certificate begins with another sequence.
fn is_key_in_der(content: &[u8]) -> bool {
    let (length, body) = match content {
        [0x30, 0x82, high, low, body @ ..] => (u16::from_be_bytes([*high, *low]), body),
        [0x30, 0x81, length, body @ ..] | [0x30, length, body @ ..] => (u16::from(*length), body),
        _ => return false,
    };
    usize::from(length) == body.len() && matches!(body, [2, 1, 0..=3, 0x02 | 0x04 | 0x30, ..])
}

fn extension(name: &str) -> &str {
    name.rsplit_once('.').map_or("", |(_, extension)| extension)
}
