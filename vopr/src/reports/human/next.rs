//! The last line of a summary, which has the next command.

use std::time::Duration;

use crate::reports::results::{Own, Results};
use crate::reports::typed;
use crate::suites::share;
use engine::base::{format, text};
use engine::cases::crash;
use engine::systems::default_system;

/// The options that end a campaign, or make it repeat itself.
const LIMITS: [&str; 3] = ["--runs", "--time", "--seed"];

pub(super) fn line(results: &Results) -> String {
    let next = show(results).or_else(|| search_on(results).filter(|_| share::own().is_none()));
    next.map_or_default(|(purpose, command)| format!("Next, to {purpose}: {command}\n"))
}

/// The command that shows the first failure, a run that was cut off, or else a known bug.
fn show(results: &Results) -> Option<(&'static str, String)> {
    if let Some(found) = results.parts.iter().flat_map(|part| &part.findings).next() {
        return Some(match &found.file {
            Some(file) => ("see the failure step by step", format::about("explain", file)),
            None => ("repeat the failure", found.replay.clone()),
        });
    } else if let Some(cut_off) = results.unchecked.cut_off.iter().find(|it| it.runs.fails) {
        return Some(("repeat a run that was not checked to its end", cut_off.replay.clone()?));
    }
    // `explain` needs a run that ends with a violation, and not with a crash of the process.
    let mut known = results.known.iter().filter(|it| !it.entry.rule.starts_with(crash::NAME));
    let is_blocked = !results.check.is_green() && results.known.iter().any(|it| it.runs > 0);
    let file = known.find_map(|it| it.file.as_deref()).filter(|_| is_blocked || results.check.is_green())?;
    Some(("see a known bug step by step", format::about("explain", file)))
}

/// What follows a pass, or a campaign that was too short for one run.
fn search_on(results: &Results) -> Option<(&'static str, String)> {
    let is_green = results.check.is_green();
    let Own::Fuzz { summary, .. } = results.own else {
        let name = results.system.0;
        let system = || (name != default_system().name).then(|| format!(" --system {name}"));
        let system = text::system_file_option().or_else(system).unwrap_or_default();
        let command = format!("{} fuzz{system}{} --time 10m", text::program(), typed::known());
        return is_green.then_some(("search for rarer bugs", command));
    };
    let is_unfinished = results.unchecked.cut_off.iter().any(|it| it.runs.kind == "unfinished");
    (is_green || is_unfinished).then(|| ("search for longer", longer(typed::words(), summary.elapsed)))
}

/// The typed command with more time, and with a fresh seed.
fn longer(mut typed: impl Iterator<Item = String>, elapsed: Duration) -> String {
    let mut words = vec![text::program().to_string()];
    while let Some(word) = typed.next() {
        if LIMITS.contains(&word.as_str()) {
            typed.next();
        } else if !word.split_once('=').is_some_and(|(option, _)| LIMITS.contains(&option)) {
            words.push(text::quoted(&word));
        }
    }
    format!("{} --time {}m", words.join(" "), 10 * (elapsed.as_secs() / 300 + 1))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_longer_campaign_keeps_all_options_but_its_limits() {
        let typed = ["fuzz", "--runs", "9", "--system", "a b.toml", "--seed=1", "--time-limit", "1m"].map(String::from);
        let command = longer(typed.into_iter(), Duration::from_mins(10));
        assert!(command.ends_with(" fuzz --system 'a b.toml' --time-limit 1m --time 30m"), "{command}");
    }
}
