//! Makes text from files, paths and arguments safe for a terminal, for a shell and in JSON.

use std::fmt::Write;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use serde::Serializer;

use crate::base::system_file;

/// Whether a terminal interprets a character, or shows nothing or other text for it: control characters, those that
/// change the direction of the text, and those without a width.
fn is_deceptive(symbol: char) -> bool {
    symbol.is_control()
        || matches!(symbol,
            '\u{AD}' | '\u{34F}' | '\u{61C}' | '\u{115F}'..='\u{1160}' | '\u{17B4}'..='\u{17B5}' | '\u{180B}'..='\u{180F}'
            | '\u{200B}'..='\u{200F}' | '\u{2028}'..='\u{202E}' | '\u{2060}'..='\u{206F}' | '\u{3164}'
            | '\u{FE00}'..='\u{FE0F}' | '\u{FEFF}' | '\u{FFA0}' | '\u{FFF0}'..='\u{FFFB}' | '\u{E0000}'..='\u{E0FFF}')
}

/// Replaces the characters of a text that would deceive its reader.
pub fn printable(text: &str) -> String {
    text.chars().map(|symbol| if is_deceptive(symbol) { '\u{FFFD}' } else { symbol }).collect()
}

/// A text as one line of Markdown in which no character is markup, also on GitHub and in a table.
pub fn markdown(text: &str) -> String {
    let symbols: Vec<char> = printable(text).chars().collect();
    let is_letter = |place: Option<usize>| place.and_then(|it| symbols.get(it)).is_some_and(|it| it.is_alphanumeric());
    let mut escaped = String::new();
    for (place, symbol) in symbols.iter().enumerate() {
        // Names such as `no_panic` stay readable in the file: there, an underscore begins no emphasis.
        let is_in_word = *symbol == '_' && is_letter(place.checked_sub(1)) && is_letter(Some(place + 1));
        if "\\`*_{}[]<>#|!&~$@".contains(*symbol) && !is_in_word {
            escaped.push('\\');
        }
        escaped.push(*symbol);
    }
    escaped
}

/// The words that start this program from the current folder.
static PROGRAM: OnceLock<String> = OnceLock::new();

/// The words that start this program in commands that are printed to be pasted, such as `vopr` or `cargo run --`.
pub fn program() -> &'static str {
    PROGRAM.get().map_or("vopr", String::as_str)
}

/// Sets the words of [`program`] to the command of a project. Only the first call of this function or of [`name_program`] counts.
pub fn name_command(command: &str) {
    let _ = PROGRAM.set(printable(command));
}

/// Takes the words of [`program`] from the command line. A relative path, which `cargo run` passes, is kept, because
/// such a program is rarely in `PATH`.
pub fn name_program() {
    let path = started_as();
    let _ = PROGRAM.set(if path.is_relative() { path_argument(&path) } else { program_name() });
}

/// The name of this program, for a command that runs in another folder. A program that embeds vopr has a name of its own.
pub fn program_name() -> String {
    started_as().file_stem().map_or_else(|| "vopr".to_string(), |name| quoted(&name.to_string_lossy()))
}

/// The first word of the command line.
pub fn started_as() -> PathBuf {
    std::env::args_os().next().map_or_else(|| "vopr".into(), PathBuf::from)
}

/// A command of this program, as messages name it.
pub fn command(arguments: &str) -> String {
    format!("`{} {arguments}`", program())
}

/// The command that runs a failure file again.
pub fn replay(file: &Path) -> String {
    about("repro", file)
}

/// A command of this program about a file, to be pasted into a shell.
pub fn about(command: &str, file: &Path) -> String {
    format!("{} {command} {}{}", program(), path_argument(file), system_file_option().unwrap_or_default())
}

/// The option that names the [file of the system](system_file) to another command, with a space before it.
pub fn system_file_option() -> Option<String> {
    system_file::named().map(|file| format!(" --system {}", path_argument(&file)))
}

/// A path for people.
pub fn path(path: &Path) -> String {
    printable(&path.to_string_lossy())
}

/// A path as an argument that can be pasted into a shell, and that is not mistaken for an option.
pub fn path_argument(path: &Path) -> String {
    word(not_an_option(path).as_os_str().as_encoded_bytes())
}

/// The path, with `./` before it if it begins like an option.
pub fn not_an_option(path: &Path) -> PathBuf {
    if path.as_os_str().as_encoded_bytes().starts_with(b"-") { Path::new(".").join(path) } else { path.to_path_buf() }
}

/// The lines of a text. They end at spaces only, since options and the names of files have hyphens.
pub fn wrapped(text: &str, options: textwrap::Options<'_>) -> Vec<String> {
    let lines = textwrap::wrap(text, options.word_splitter(textwrap::WordSplitter::NoHyphenation));
    lines.into_iter().map(String::from).collect()
}

/// Quotes an argument for a shell where necessary.
pub fn quoted(argument: &str) -> String {
    word(argument.as_bytes())
}

fn word(bytes: &[u8]) -> String {
    let plain = |symbol: char| symbol.is_alphanumeric() || "_-./:=+,@%".contains(symbol);
    match std::str::from_utf8(bytes) {
        Ok(text) if !text.is_empty() && text.chars().all(plain) => text.to_string(),
        Ok(text) if !text.chars().any(is_deceptive) => format!("'{}'", text.replace('\'', r"'\''")),
        // Bash, zsh and ksh understand this form.
        _ => {
            let quoted = bytes.iter().fold("$'".to_string(), |mut quoted, byte| {
                match byte {
                    b'\'' | b'\\' => quoted.extend(['\\', char::from(*byte)]),
                    b' '..=b'~' => quoted.push(char::from(*byte)),
                    _ => drop(write!(quoted, "\\x{byte:02x}")),
                }
                quoted
            });
            quoted + "'"
        }
    }
}

/// Escapes what JSON allows in strings and a terminal interprets, such as DEL and the C1 control characters.
pub fn escape_json(json: String) -> String {
    let unsafe_in_json = |symbol: char| symbol > '~' && is_deceptive(symbol);
    if !json.contains(unsafe_in_json) {
        return json;
    }
    json.chars().fold(String::new(), |mut escaped, symbol| {
        if unsafe_in_json(symbol) {
            for unit in symbol.encode_utf16(&mut [0; 2]) {
                let _ = write!(escaped, "\\u{unit:04x}");
            }
        } else {
            escaped.push(symbol);
        }
        escaped
    })
}

/// Serializes a path that need not be UTF-8, which JSON has to be.
pub fn lossy<S: Serializer>(path: &Path, to: S) -> Result<S::Ok, S::Error> {
    to.serialize_str(&path.to_string_lossy())
}

/// The same for a path that may be absent.
#[allow(clippy::ref_option, reason = "serde hands over a reference to the field")]
pub fn lossy_option<S: Serializer>(path: &Option<PathBuf>, to: S) -> Result<S::Ok, S::Error> {
    match path {
        Some(path) => to.serialize_some(&path.to_string_lossy()),
        None => to.serialize_none(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn deceptive_characters_are_replaced() {
        assert_eq!(printable("a\u{1b}[2Jb\nc"), "a\u{FFFD}[2Jb\u{FFFD}c");
        assert_eq!(
            printable("a\u{202e}b\u{200b}c\u{feff}\u{9b}\u{7f}ä"),
            "a\u{FFFD}b\u{FFFD}c\u{FFFD}\u{FFFD}\u{FFFD}ä"
        );
    }

    #[test]
    fn arguments_are_quoted_where_a_shell_requires_it() {
        assert_eq!(quoted("./failures/failure-1.kmb"), "./failures/failure-1.kmb");
        assert_eq!(quoted("a b; it's"), r"'a b; it'\''s'");
        assert_eq!(quoted(""), "''");
        assert_eq!(quoted("$(reboot)'; reboot\n"), r"$'$(reboot)\'; reboot\x0a'");
        assert_eq!(quoted("a'\u{1b}\\"), r"$'a\'\x1b\\'");
        assert_eq!(path_argument(Path::new("-found/a.kmb")), "./-found/a.kmb");
    }

    #[cfg(unix)]
    #[test]
    fn a_shell_reads_a_quoted_path_as_it_was() {
        use std::os::unix::ffi::OsStrExt;
        let name: Vec<u8> = (1..=255).filter(|byte| *byte != b'/').collect();
        let word = path_argument(Path::new(std::ffi::OsStr::from_bytes(&name)));
        let script = format!("printf %s {word}");
        let output = std::process::Command::new("bash").args(["-c", &script]).output().unwrap();
        assert_eq!(output.stdout, name);
    }

    #[test]
    fn json_has_the_same_meaning_without_control_characters() {
        let text = "\u{7f}\u{9b}2J \u{202e} \u{e0001} \"ä\"";
        let escaped = escape_json(serde_json::to_string(text).unwrap());
        assert!(!escaped.chars().any(is_deceptive), "{escaped}");
        assert_eq!(serde_json::from_str::<String>(&escaped).unwrap(), text);
    }
}
