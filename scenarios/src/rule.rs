//! Rules: the actions of a scenario file, with values that are drawn from the seed of a run.
//!
//! A rule is an [`Action`] in the form of serde, with two additions: a time has a unit (`"120ms"`), and any number can be
//! a range (`{ between = ["60ms", "250ms"] }`), and any value can be a choice (`{ pick = ["Primary", "Subject"] }`).

use serde::Deserialize;
use sim::base::time::{MICROSECOND, MILLISECOND, SECOND};
use sim::{Action, ActionKind, Target, Time};
use toml::{Table, Value};

use crate::draw::Draw;

/// An action with open values.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Rule {
    when: Value,
    what: Value,
    /// The percentage of runs in which it is carried out.
    #[serde(default = "always")]
    chance: u64,
    /// Its line in the file.
    #[serde(skip)]
    pub(crate) line: usize,
}

fn always() -> u64 {
    100
}

impl Rule {
    /// Whether one of its choices is an action with this fault.
    pub(crate) fn may_be(&self, fault: sim::protocol::observation::Fault) -> bool {
        let choices = count_choices(&self.what).max(1) as u64;
        let mut actions = (0..choices).filter_map(|choice| self.action(&mut |choices| choice.min(choices - 1)).ok());
        actions.any(|action| action.what.fault() == fault)
    }

    /// Whether it has the number of a node, or a set of nodes, that is the same in all runs.
    pub(crate) fn names_a_node(&self) -> bool {
        has_fixed_node(&self.when) || has_fixed_node(&self.what)
    }

    /// Checks the rule for a cluster of so many replicas, and replaces times with units by numbers.
    ///
    /// # Errors
    /// The error, in one line.
    pub(crate) fn checked(self, replicas: u8) -> Result<Rule, String> {
        if self.chance > 100 {
            return Err(format!("chance is {}; it must be between 0 and 100", self.chance));
        }
        let rule = Rule { when: plain(self.when, "when")?, what: plain(self.what, "what")?, ..self };
        // Tries every choice, and every range at both ends.
        let choices = count_choices(&rule.when).max(count_choices(&rule.what)) as u64;
        for choice in (0..choices.max(1)).chain([u64::MAX]) {
            let action = rule.action(&mut |choices| choice.min(choices - 1));
            let action = action.map_err(|error| error.message().trim().replace('\n', " "))?;
            action.what.check_number()?;
            let named = match action.what {
                ActionKind::Link { from, to, .. } => [Some(from), Some(to)],
                what => [what.target(), None],
            };
            let named = named.into_iter().filter_map(|target| match target {
                Some(Target::Replica(replica)) => Some(replica),
                _ => None,
            });
            if let Some(replica) = named.chain(action.when.replica()).find(|replica| replica.0 >= replicas) {
                return Err(format!("there is no {replica} among the {replicas} replicas, which are numbered from 0"));
            }
        }
        Ok(rule)
    }

    /// The earliest time at which the action of a checked rule can begin.
    pub(crate) fn earliest(&self) -> Time {
        let choices = count_choices(&self.when).max(1) as u64;
        let actions = (0..choices).filter_map(|choice| self.action(&mut |choices| choice.min(choices - 1)).ok());
        actions.map(|action| action.when.delay()).min().unwrap_or(0)
    }

    /// The action of the rule in one run, if it is carried out.
    pub(crate) fn draw(&self, draw: &mut Draw) -> Option<Action> {
        if !draw.chance(self.chance) {
            return None;
        }
        let action = self.action(&mut |choices| draw.below(choices));
        debug_assert!(action.is_ok(), "checked: {action:?}");
        action.ok()
    }

    fn action(&self, pick: &mut dyn FnMut(u64) -> u64) -> Result<Action, toml::de::Error> {
        let mut table = Table::new();
        table.insert("when".to_string(), closed(&self.when, pick));
        table.insert("what".to_string(), closed(&self.what, pick));
        table.try_into()
    }
}

/// Parses a time with a unit, such as `120ms`, `1.5 s`, `50us`, `7ns`, to whole nanoseconds.
pub fn time(text: &str) -> Option<u64> {
    let text = text.trim();
    let (number, unit) = text.split_at(text.find(|symbol: char| !symbol.is_ascii_digit() && !"._".contains(symbol))?);
    let unit = match unit.trim_start() {
        "ns" => 1,
        "us" | "\u{b5}s" | "\u{3bc}s" => MICROSECOND,
        "ms" => MILLISECOND,
        "s" | "sec" => SECOND,
        "m" | "min" => 60 * SECOND,
        _ => return None,
    };
    let number = number.replace('_', "");
    let (whole, fraction) = number.split_once('.').unwrap_or((&number, ""));
    let scaled = format!("{whole}{fraction}").parse::<u128>().ok()?.checked_mul(unit.into())?;
    let scale = 10_u128.checked_pow(fraction.len() as u32)?;
    i64::try_from(scaled / scale).ok().filter(|_| scaled.is_multiple_of(scale)).map(|time| time as u64)
}

/// The keys of an action whose values are times.
const TIMES: [&str; 6] = ["At", "delay", "down", "duration", "extra", "wait"];

/// The keys of an action whose numbers are nodes, or sets of nodes.
const NODES: [&str; 6] = ["Replica", "replica", "side", "members", "hears", "reaches"];

fn has_fixed_node(value: &Value) -> bool {
    let mut fields = value.as_table().into_iter().flatten();
    fields.any(|(key, value)| NODES.contains(&key.as_str()) && value.is_integer() || has_fixed_node(value))
}

/// Whether a value has a number in it; 0 needs no unit.
fn has_number(value: &Value) -> bool {
    match value {
        Value::Integer(number) => *number != 0,
        Value::Array(values) => values.iter().any(has_number),
        Value::Table(table) => table.values().any(has_number),
        _ => false,
    }
}

/// Replaces all times by numbers, and checks the ranges and choices. `key` is the field that has the value.
fn plain(value: Value, key: &str) -> Result<Value, String> {
    Ok(match value {
        Value::String(text) => match (time(&text), key) {
            (_, "name") => Value::String(text),
            (Some(time), key) if TIMES.contains(&key) => Value::Integer(time as i64),
            (Some(_), key) => return Err(format!("`{key}` is \"{text}\"; it is no time, so a number is needed")),
            (None, key) if TIMES.contains(&key) => {
                return Err(format!("`{key}` is {text:?}; a time such as 300ms is needed"));
            }
            (None, _) => Value::String(text),
        },
        Value::Array(values) => {
            Value::Array(values.into_iter().map(|value| plain(value, key)).collect::<Result<_, _>>()?)
        }
        Value::Table(table) => {
            if let Some((key, value)) =
                table.iter().find(|(key, value)| TIMES.contains(&key.as_str()) && has_number(value))
            {
                return Err(format!("{key} is {value}; a time needs a unit, such as 300ms"));
            }
            let field = |(name, value): (String, Value)| {
                let value = plain(value, if ["between", "pick"].contains(&&*name) { key } else { &name })?;
                Ok((name, value))
            };
            let table: Table = table.into_iter().map(field).collect::<Result<_, String>>()?;
            if let Some(range) = only(&table, "between") {
                let ends: Vec<i64> = range.as_array().into_iter().flatten().filter_map(Value::as_integer).collect();
                if !matches!(ends[..], [min, max] if 0 <= min && min <= max)
                    || range.as_array().map(Vec::len) != Some(2)
                {
                    return Err(format!("between needs a smaller and a larger number, not {range}"));
                }
            }
            if let Some(choices) = only(&table, "pick")
                && choices.as_array().is_none_or(Vec::is_empty)
            {
                return Err(format!("pick needs a list of values, not {choices}"));
            }
            Value::Table(table)
        }
        value => value,
    })
}

/// The value of the key, if it is the table's only key.
fn only<'a>(table: &'a Table, key: &str) -> Option<&'a Value> {
    if table.len() == 1 { table.get(key) } else { None }
}

/// Replaces ranges and choices by values. `pick` gets the number of possibilities and returns an index.
fn closed(value: &Value, pick: &mut dyn FnMut(u64) -> u64) -> Value {
    match value {
        Value::Array(values) => Value::Array(values.iter().map(|value| closed(value, pick)).collect()),
        Value::Table(table) => {
            if let Some(Value::Array(ends)) = only(table, "between")
                && let [Value::Integer(min), Value::Integer(max)] = ends[..]
            {
                return Value::Integer(min + pick((max - min) as u64 + 1) as i64);
            }
            if let Some(Value::Array(choices)) = only(table, "pick") {
                return closed(&choices[pick(choices.len() as u64) as usize], pick);
            }
            Value::Table(table.iter().map(|(key, value)| (key.clone(), closed(value, pick))).collect())
        }
        value => value.clone(),
    }
}

/// The length of the longest list to choose from.
fn count_choices(value: &Value) -> usize {
    match value {
        Value::Array(values) => values.iter().map(count_choices).max().unwrap_or(0),
        Value::Table(table) => {
            let here = only(table, "pick").and_then(Value::as_array).map_or(0, Vec::len);
            table.values().map(count_choices).max().unwrap_or(0).max(here)
        }
        _ => 0,
    }
}

#[cfg(test)]
mod tests {
    use sim::Trigger;

    use super::*;

    fn rule(text: &str) -> Result<Rule, String> {
        toml::from_str::<Rule>(text).map_err(|error| error.message().to_string())?.checked(3)
    }

    #[test]
    fn times_have_units() {
        assert_eq!(time("120ms"), Some(120 * MILLISECOND));
        assert_eq!((time("3 s"), time("7ns"), time("5us")), (Some(3 * SECOND), Some(7), Some(5 * MICROSECOND)));
        for (text, micros) in
            [("1.5s", 1_500_000), ("424.842 ms", 424_842), ("5 \u{b5}s", 5), ("2min", 120_000_000), ("1_000us", 1_000)]
        {
            assert_eq!(time(text), Some(micros * MICROSECOND), "{text}");
        }
        for wrong in
            ["", "ms", ".s", "1.5ns", "1.2.3s", "12", "-3ms", "5 minutes", "99999999999999999999s", "9999999999999s"]
        {
            assert_eq!(time(wrong), None, "{wrong}");
        }
    }

    #[test]
    fn open_values_are_drawn_from_the_seed_and_stay_in_range() {
        let text = r#"
            when = { After = { watch = "Committed", count = { between = [2, 4] }, delay = "1ms" } }
            what = { Crash = { target = { pick = ["Primary", "Subject"] }, down = { between = ["10ms", "20ms"] } } }
            chance = 50
        "#;
        let rule = rule(text).unwrap();
        let actions: Vec<_> = (0..200).map(|seed| rule.draw(&mut Draw::new(seed, "rule"))).collect();
        assert_eq!(actions, (0..200).map(|seed| rule.draw(&mut Draw::new(seed, "rule"))).collect::<Vec<_>>());
        let drawn: Vec<_> = actions.iter().flatten().collect();
        assert!((50..150).contains(&drawn.len()), "{} of 200", drawn.len());
        for action in &drawn {
            let sim::When::After { watch: Trigger::Committed, replica: None, count: 2..=4, delay: MILLISECOND } =
                action.when
            else {
                panic!("{action:?}")
            };
            let ActionKind::Crash { target: Target::Primary | Target::Subject, down } = action.what else { panic!() };
            assert!((10 * MILLISECOND..=20 * MILLISECOND).contains(&down));
        }
        assert!(drawn.iter().any(|action| action.what.target() == Some(Target::Primary)));
        assert!(drawn.iter().any(|action| action.what.target() == Some(Target::Subject)));
    }

    #[test]
    fn invalid_rules_are_rejected() {
        let fixed = |what: &str| rule(&format!("when = {{ At = 0 }}\nwhat = {what}")).map(|_| ());
        assert_eq!(fixed("{ PowerLoss = { down = \"1ms\" } }"), Ok(()));
        for wrong in [
            "{ PowerLoss = { down = { between = [3, 2] } } }",
            "{ PowerLoss = { down = { between = [3] } } }",
            "{ PowerLoss = { down = \"soon\" } }",
            "{ PowerLoss = { down = { pick = [] } } }",
            "{ PowerLoss = {} }",
            "{ Loss = { duration = \"1ms\", per_mille = \"5ns\" } }",
            "{ Explode = {} }",
            "{ PowerLoss = { down = 1 } }",
            "{ PowerLoss = { down = { between = [\"1ms\", 7] } } }",
            "{ PowerLoss = { down = \"1ms\", up = 3 } }",
            "{ Crash = { target = { Replica = 3 }, down = \"1ms\" } }",
            "{ Crash = { target = { pick = [\"Primary\", \"Nobody\", \"Subject\"] }, down = \"1ms\" } }",
        ] {
            assert!(fixed(wrong).is_err(), "{wrong}");
        }
        assert!(rule("when = { At = 0 }\nwhat = { PowerLoss = { down = \"1ms\" } }\nchance = 101").is_err());
        assert!(rule("when = { At = 0 }").is_err());
    }
}
