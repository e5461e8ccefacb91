//! The values of a cluster file, as people type them: commands, durations, and which nodes lose power.

use regex_lite::Regex;
use scenarios::roster::Rollback;
use serde::de::Error;
use serde::{Deserialize, Deserializer};
use sim::Time;
use sim::base::time::MILLISECOND;
use toml::Value;

use super::shell;
use crate::kernel::signal_name;

/// In a list of words, these would be arguments.
const OPERATORS: [&str; 7] = ["&&", "||", "|", ">", ">>", "2>", "2>&1"];
/// These programs leave patterns to a shell. Others, such as `java`, expand a `*` themselves.
const FILE_TOOLS: [&str; 10] = ["cat", "chmod", "cp", "ln", "ls", "mkdir", "mv", "rm", "touch", "truncate"];

/// A program and its arguments, which may contain placeholders. There is at least one word.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Command {
    pub words: Vec<String>,
    /// The first word of each further line that was joined to the first line, although it is not indented more.
    pub joined: Vec<String>,
}

/// Commands that run one after the other, or side by side. A single string is one command.
#[derive(Clone, Debug, Default)]
pub(crate) struct Commands(pub Vec<Command>);

/// A duration with a unit, or a number of milliseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Span(pub Time);

/// A size with a unit, such as `"64MiB"`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Bytes(pub u64);

/// How the servers of a node are asked to end.
#[derive(Clone, Debug)]
pub(crate) enum Stop {
    Signal(i32),
    Command(Command),
}

impl<'de> Deserialize<'de> for Stop {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        const SIGNALS: [i32; 6] =
            [libc::SIGHUP, libc::SIGINT, libc::SIGQUIT, libc::SIGTERM, libc::SIGUSR1, libc::SIGUSR2];
        let command = Command::deserialize(from)?;
        let [word] = &command.words[..] else { return Ok(Stop::Command(command)) };
        let name = format!("SIG{}", word.to_uppercase().trim_start_matches("SIG"));
        match SIGNALS.into_iter().find(|signal| signal_name(*signal) == name) {
            Some(signal) => Ok(Stop::Signal(signal)),
            None if word.starts_with("SIG") || word.parse::<u8>().is_ok() => {
                Err(D::Error::custom(format!("`stop` is a command, or one of {}", SIGNALS.map(signal_name).join(", "))))
            }
            None => Ok(Stop::Command(command)),
        }
    }
}

impl Stop {
    pub(crate) fn command(&self) -> Option<&Command> {
        if let Stop::Command(command) = self { Some(command) } else { None }
    }
}

/// The value of `date`.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Date {
    Today,
    /// The second at which it begins.
    Fixed(u64),
}

impl Date {
    /// Today stands for its end in UTC, since a certificate may have been made a minute ago.
    pub(crate) fn second(self) -> u64 {
        const DAY: u64 = 24 * 3_600;
        match self {
            Date::Today => (std::time::UNIX_EPOCH.elapsed().unwrap_or_default().as_secs() / DAY + 1) * DAY,
            Date::Fixed(second) => second,
        }
    }
}

impl<'de> Deserialize<'de> for Date {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        let text = match Value::deserialize(from)? {
            Value::String(text) if text == "today" => return Ok(Date::Today),
            Value::String(text) => text,
            other => other.to_string(),
        };
        let midnight = format!("{text}T00:00Z").parse::<jiff::Timestamp>().ok();
        // A failure file has 32 bits for it, and the faults of clocks need room on both sides.
        let second = midnight.map(jiff::Timestamp::as_second).filter(|it| (946_684_800..4_102_444_800).contains(it));
        let wrong = || D::Error::custom("`date` is \"today\", or a day from 2000 to 2099 such as \"2026-01-31\"");
        second.map(|second| Date::Fixed(second as u64)).ok_or_else(wrong)
    }
}

/// The value of `history`.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RecordedHistory {
    pub workload: String,
    pub consistency: Option<String>,
}

/// The value of `rollback`.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct WayBack(pub Rollback);

/// Regular expressions for errors.
#[derive(Debug)]
pub(crate) struct Errors(Vec<Regex>);

impl Errors {
    /// A file of an earlier release does not list the error of a lost neighbour, since no run had it.
    pub(crate) fn has(&self, error: &str) -> bool {
        let has_no_route = ["no route to host", "ehostunreach", "host is unreachable"];
        self.0.iter().any(|pattern| pattern.is_match(error))
            || has_no_route.iter().any(|words| error.to_lowercase().contains(words))
    }

    /// Whether a pattern matches a failed assertion on purpose: it spells out a whole word, or all of its match.
    pub(crate) fn has_assertion(&self, error: &str) -> bool {
        self.0.iter().any(|pattern| {
            pattern.find(error).is_some_and(|found| {
                let is_spelled = |text: &str| text.len() > 2 && pattern.as_str().contains(text);
                let mut words = error.split(|it: char| !it.is_alphanumeric());
                words.any(|word| is_spelled(word) && found.as_str().contains(word))
                    || is_spelled(found.as_str()) && found.as_str().trim_end_matches([':', ' ']) != "Error"
            })
        })
    }
}

/// The nodes whose crashes can be power failures.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum PowerLoss {
    #[default]
    All,
    /// The first ones that crash in a run, as long as they are a minority.
    Minority,
    None,
}

impl Command {
    pub(crate) fn of(value: &Value) -> Result<Command, String> {
        let word = |value: &Value| match value {
            Value::String(word) if OPERATORS.contains(&&**word) => {
                Err(format!("`{word}` in a list of words is only an argument; write the command as one string"))
            }
            Value::String(word) => Ok(word.clone()),
            Value::Integer(number) => Ok(number.to_string()),
            other => Err(format!("{other} is no word of a command; put it in quotes")),
        };
        let words = match value {
            Value::String(text) if needs_shell(text) => vec!["/bin/sh".into(), "-c".into(), text.trim().into()],
            Value::String(text) => shlex::split(text).ok_or_else(|| format!("a quote is not closed in `{text}`"))?,
            Value::Array(words) => words.iter().map(word).collect::<Result<_, _>>()?,
            other => return Err(format!("{other} is no command; write a string, or a list of words")),
        };
        if words.is_empty() {
            return Err("the command is empty".into());
        }
        Ok(Command { words, joined: joined_lines(value.as_str().unwrap_or_default())? })
    }

    /// Whether it is a script whose exit code hides the failure of any command but the last.
    pub(crate) fn hides_failures(&self) -> bool {
        (0..self.words.len()).any(|position| self.is_script(position) && shell::is_plain(&self.words[position]))
    }

    /// Whether the word at this position is the script of a shell.
    pub(crate) fn is_script(&self, position: usize) -> bool {
        let [program, .., option] = &self.words[..position] else { return false };
        let is_shell = matches!(program.rsplit('/').next(), Some("sh" | "bash" | "dash"));
        is_shell && option.ends_with('c') && self.words[1].starts_with('-') && option.starts_with('-')
    }
}

/// Without a shell, all lines are one command. With one, each line is a command.
fn joined_lines(text: &str) -> Result<Vec<String>, String> {
    let lines = shell::command_lines(text);
    let Some((first, further)) = lines.split_first() else { return Ok(Vec::new()) };
    if needs_shell(text) {
        // A pattern of `case` may begin with a dash, too.
        let option = further
            .iter()
            .filter_map(|line| line.split_whitespace().next())
            .find(|word| word.starts_with('-') && !text.contains("esac"));
        return option.map_or(Ok(Vec::new()), |word| {
            Err(format!(
                "a shell would run the line with `{word}` as a command; end the line before it with a backslash"
            ))
        });
    }
    let indentation = |line: &str| line.len() - line.trim_start().len();
    let level = further.iter().filter(|line| indentation(line) <= indentation(first));
    Ok(level.filter_map(|line| shlex::Shlex::new(line).next()).collect())
}

/// Whether the text begins with `exec`, sets or expands a variable, redirects, joins commands, or gives a file tool a
/// pattern.
fn needs_shell(text: &str) -> bool {
    let program = text.split_whitespace().next().and_then(|first| first.rsplit('/').next());
    let is_file_tool = program.is_some_and(|name| FILE_TOOLS.contains(&name));
    let (mut symbols, mut quote) = (text.chars(), None);
    while let Some(symbol) = symbols.next() {
        match (quote, symbol) {
            (None | Some('"'), '\\') => drop(symbols.next()),
            (None | Some('"'), '$' | '`') | (None, '|' | '&' | ';' | '<' | '>') => return true,
            (None, '*' | '?' | '~') if is_file_tool => return true,
            (None, '"' | '\'') => quote = Some(symbol),
            (Some(open), _) if open == symbol => quote = None,
            _ => {}
        }
    }
    text.split_whitespace().next().is_some_and(|first| first == "exec" || first.contains('='))
}

impl<'de> Deserialize<'de> for Command {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        Command::of(&Value::deserialize(from)?).map_err(D::Error::custom)
    }
}

impl<'de> Deserialize<'de> for Commands {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        let commands = match Value::deserialize(from)? {
            Value::Array(commands) => commands,
            one => vec![one],
        };
        commands.iter().map(Command::of).collect::<Result<_, _>>().map(Commands).map_err(D::Error::custom)
    }
}

impl<'de> Deserialize<'de> for Errors {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        let pattern = |text: &String| match Regex::new(text) {
            Ok(pattern) if pattern.is_match("") => Err(format!("`{text}` would match every error")),
            result => result.map_err(|error| format!("`{text}` is no regular expression: {error}")),
        };
        Vec::deserialize(from)?.iter().map(pattern).collect::<Result<_, _>>().map(Errors).map_err(D::Error::custom)
    }
}

impl<'de> Deserialize<'de> for Span {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        let value = Value::deserialize(from)?;
        let time = match &value {
            Value::Integer(number) => Time::try_from(*number).ok().and_then(|number| number.checked_mul(MILLISECOND)),
            Value::String(text) => scenarios::read_time(text),
            _ => None,
        };
        time.map(Span).ok_or_else(|| D::Error::custom(format!("{value} is no duration such as \"500ms\" or \"2s\"")))
    }
}

impl<'de> Deserialize<'de> for PowerLoss {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        match Value::deserialize(from)? {
            Value::Boolean(true) => Ok(PowerLoss::All),
            Value::Boolean(false) => Ok(PowerLoss::None),
            Value::String(word) if word == "minority" => Ok(PowerLoss::Minority),
            other => Err(D::Error::custom(format!("`power_loss` is true, false or \"minority\", not {other}"))),
        }
    }
}

impl<'de> Deserialize<'de> for WayBack {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        match Value::deserialize(from)? {
            Value::Boolean(true) => Ok(WayBack(Rollback::Always)),
            Value::Boolean(false) => Ok(WayBack(Rollback::Never)),
            Value::String(word) if word == "mixed" => Ok(WayBack(Rollback::WhileMixed)),
            other => Err(D::Error::custom(format!("`rollback` is true, false or \"mixed\", not {other}"))),
        }
    }
}

impl<'de> Deserialize<'de> for Bytes {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        let value = Value::deserialize(from)?;
        let read = |(unit, bytes): (&str, u64)| {
            value.as_str()?.strip_suffix(unit)?.trim().parse::<u64>().ok()?.checked_mul(bytes)
        };
        let bytes = [("MiB", 1 << 20), ("GiB", 1 << 30)].into_iter().find_map(read).filter(|bytes| *bytes > 0);
        bytes.map(Bytes).ok_or_else(|| D::Error::custom(format!("{value} is no size such as \"64MiB\" or \"2GiB\"")))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_string_is_split_into_words_unless_it_needs_a_shell() {
        let words = |text: &str| Command::of(&text.into()).map(|command| command.words.join("|"));
        assert_eq!(words("redis-server --save '' \n --name \"a; b\"").unwrap(), "redis-server|--save||--name|a; b");
        for text in ["a && b", "a > log", "a \"$HOME\"", "NAME=1 a", "exec a", "rm -f *.pid"] {
            assert_eq!(words(text).unwrap(), format!("/bin/sh|-c|{text}"));
        }
        assert!(words("a 'b").unwrap_err().starts_with("a quote is not closed"));
    }
}
