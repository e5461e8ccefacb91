//! Goals as text, for `toward` in a scenario file and for `vopr fuzz --toward`.
//!
//! Triggers and marks have the names of scenario files, and the form in which reports print them: `Injected(Crash, 2)`.

use serde::de::DeserializeOwned;
use sim::observers::coverage::{Goal, WAYPOINTS};
use toml::{Table, Value};

/// So many conditions fit into a goal.
const CONDITIONS_MAX: usize = 8;

/// Reads conditions that are joined by `and`. Each is a mark, or else a waypoint or a trigger, `>=` or `>`, and a number:
/// `crashes_in_a_row >= 3 and Sent(DoViewChange) > 8 and CrashedWhile(ViewChange)`.
///
/// # Errors
/// One line about the first condition that is wrong.
pub fn read_goal(text: &str) -> Result<Goal, String> {
    let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
    if text.split(" and ").count() > CONDITIONS_MAX {
        return Err(format!("a goal has up to {CONDITIONS_MAX} conditions"));
    }
    let mut goal = Goal::default();
    text.split(" and ").try_for_each(|condition| add(&mut goal, condition))?;
    Ok(Goal { text, ..goal })
}

fn add(goal: &mut Goal, condition: &str) -> Result<(), String> {
    let (name, bound) = condition.split_once('>').map_or((condition, None), |(name, it)| (name.trim(), Some(it)));
    let is_name = name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"_(), ".contains(&byte));
    match (name.bytes().next().filter(|_| is_name), bound) {
        (Some(b'A'..=b'Z'), None) => goal.marks.push(variant(name, "coverage goal such as Injected(Crash, 2)")?),
        (Some(b'A'..=b'Z'), Some(bound)) => {
            goal.triggers.push((variant(name, "trigger such as Sent(Prepare)")?, least(bound)?));
        }
        (Some(_), Some(bound)) => {
            let place = WAYPOINTS.iter().position(|(known, _)| *known == name);
            goal.waypoints.push((place.ok_or_else(|| format!("there is no waypoint {name}"))?, least(bound)?));
        }
        _ => return Err(format!("`{}` is no condition such as `crashes >= 3`", condition.escape_debug())),
    }
    Ok(())
}

/// The lowest value that meets a comparison, from what follows its `>`.
fn least(bound: &str) -> Result<u64, String> {
    let (number, more) = bound.strip_prefix('=').map_or((bound.trim(), 1), |number| (number.trim(), 0));
    match number.parse::<u64>().ok().and_then(|number| number.checked_add(more)) {
        Some(least @ 1..=1_000_000_000) => Ok(least),
        _ => Err(format!("`{}` is no number from 1 to 1,000,000,000", number.escape_debug())),
    }
}

/// Reads `Name` or `Name(field, ...)` as the TOML value `"Name"` or `{ Name = [field, ...] }`.
fn variant<T: DeserializeOwned>(text: &str, expected: &str) -> Result<T, String> {
    let field = |text: &str| text.trim().parse().map_or_else(|_| Value::from(text.trim()), Value::Integer);
    let value = match text.strip_suffix(')').and_then(|text| text.split_once('(')) {
        Some((name, fields)) => {
            let fields =
                if fields.contains(',') { Value::Array(fields.split(',').map(field).collect()) } else { field(fields) };
            Value::Table(Table::from_iter([(name.to_string(), fields)]))
        }
        None => Value::from(text),
    };
    value.try_into().map_err(|error: toml::de::Error| format!("{text} is no {expected}: {}", error.message()))
}

#[cfg(test)]
mod tests {
    use sim::protocol::observation::Fault;
    use sim::{Mark, MessageKind, Status, Trigger};

    use super::*;

    #[test]
    fn a_goal_has_waypoints_triggers_and_marks() {
        let text = "views>2 and Sent(Prepare) >= 7 and Committed > 1 and Committed(5) and Retried and \
                    CrashedWhile(ViewChange) and Injected(Crash, 2)";
        let expected = Goal {
            text: text.to_string(),
            waypoints: vec![(0, 3)],
            triggers: vec![(Trigger::Sent(MessageKind::Prepare), 7), (Trigger::Committed, 2)],
            marks: vec![
                Mark::Committed(5),
                Mark::Retried,
                Mark::CrashedWhile(Status::ViewChange),
                Mark::Injected(Fault::Crash, 2),
            ],
        };
        assert_eq!(read_goal(text), Ok(expected));
    }

    #[test]
    fn what_is_no_goal_is_refused_with_the_reason() {
        let error = |text: &str| read_goal(text).expect_err(text);
        assert_eq!(error("crashs > 1"), "there is no waypoint crashs");
        assert_eq!(error("crashes"), "`crashes` is no condition such as `crashes >= 3`");
        assert!(error("crashes >= 0").contains("no number from 1"));
        assert!(error("crashes > 18446744073709551615").contains("no number from 1"));
        assert!(error("").contains("no condition"));
        assert!(error(&["log > 1"; 9].join(" and ")).contains("up to 8"));
        assert!(error("Crashd > 1").contains("unknown variant `Crashd`"));
        assert!(error("CrashedWhile(Tired)").contains("unknown variant `Tired`"));
        assert!(error("Retried\u{1b}[2J").starts_with("`Retried\\u{1b}[2J` is no condition"));
        for wrong in ["Committed", "Committed(", "Committed(4294967296)", "Retried(1)", "Injected(Crash, 1, 2)"] {
            assert!(error(wrong).starts_with(&format!("{wrong} is no coverage goal")), "{}", error(wrong));
        }
    }
}
