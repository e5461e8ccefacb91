//! The values of a cluster file, as people type them: commands, durations, and which nodes lose power.

use serde::de::Error;
use serde::{Deserialize, Deserializer};
use sim::Time;
use sim::base::time::MILLISECOND;
use toml::Value;

/// A program and its arguments, which may contain placeholders. There is at least one word.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Command(pub Vec<String>);

/// Commands that run one after the other, or side by side. A single string is one command.
#[derive(Clone, Debug, Default)]
pub(crate) struct Commands(pub Vec<Command>);

/// A duration with a unit, or a number of milliseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Span(pub Time);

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
    pub fn of(value: &Value) -> Result<Command, String> {
        let word = |value: &Value| match value {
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
        if words.is_empty() { Err("the command is empty".into()) } else { Ok(Command(words)) }
    }
}

/// Whether the text sets or expands a variable, redirects, or joins commands.
fn needs_shell(text: &str) -> bool {
    let (mut symbols, mut quote) = (text.chars(), None);
    while let Some(symbol) = symbols.next() {
        match (quote, symbol) {
            (None | Some('"'), '\\') => drop(symbols.next()),
            (None | Some('"'), '$' | '`') | (None, '|' | '&' | ';' | '<' | '>') => return true,
            (None, '"' | '\'') => quote = Some(symbol),
            (Some(open), _) if open == symbol => quote = None,
            _ => {}
        }
    }
    text.split_whitespace().next().is_some_and(|first| first.contains('='))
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_string_is_split_into_words_unless_it_needs_a_shell() {
        let words = |text: &str| Command::of(&text.into()).map(|command| command.0.join("|"));
        assert_eq!(words("redis-server --save '' \n --name \"a; b\"").unwrap(), "redis-server|--save||--name|a; b");
        for text in ["a && b", "a > log", "a \"$HOME\"", "NAME=1 a"] {
            assert_eq!(words(text).unwrap(), format!("/bin/sh|-c|{text}"));
        }
        assert!(words("a 'b").unwrap_err().starts_with("a quote is not closed"));
    }
}
