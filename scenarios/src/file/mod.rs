//! Scenario files: a scenario in TOML, with the same parts as a built-in one. docs/reference/scenarios.md describes the
//! format.
//!
//! A setting that is not given has the value of [`Config::default`]. The scenario's own faults are the script of a
//! built-in scenario, rules of the file (`rule.rs`), or both. A scenario that was read is never freed.

use std::collections::BTreeMap;
use std::fmt::Write;

use serde::Deserialize;
use sim::base::words;
use sim::config::servers::ServerSettings;
use sim::config::settings::Setting;
use sim::plan::ACTIONS_MAX;
use sim::protocol::lie::LieRule;
use sim::protocol::observation::Fault;
use sim::{Config, Mark, invariants};
use toml::{Spanned, Value};

use crate::palette::Palette;
use crate::rule::{Rule, time};
use crate::{Own, Scenario, ScenarioFile, migrate, neutral};

pub mod first_leader;
mod goal;

use first_leader::FirstLeader;
pub use goal::read_goal;

/// Why a text is not a scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FileError {
    /// The line, from 1.
    pub line: usize,
    /// The error, in one line.
    pub message: String,
}

type Section = BTreeMap<Spanned<String>, Spanned<Value>>;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    name: Spanned<String>,
    description: String,
    #[serde(default)]
    faults: String,
    #[serde(default = "no_phase")]
    phase: Spanned<u8>,
    #[serde(default)]
    invariants: Vec<Spanned<String>>,
    script: Option<Spanned<String>>,
    #[serde(default)]
    marks: Vec<Mark>,
    toward: Option<Spanned<String>>,
    first_leader: Option<Spanned<Value>>,
    heal_at: Option<Spanned<Value>>,
    heal_max: Option<Spanned<Value>>,
    #[serde(default)]
    palette: PaletteFile,
    #[serde(default)]
    cluster: Section,
    #[serde(default)]
    network: Section,
    #[serde(default)]
    disk: Section,
    #[serde(default)]
    clock: Section,
    #[serde(default)]
    workload: Section,
    #[serde(default)]
    servers: ServersFile,
    #[serde(default)]
    actions: Vec<Spanned<Rule>>,
}

#[derive(Clone, Copy, Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct ServersFile {
    paced: Option<bool>,
    kills: Option<bool>,
}

impl ServersFile {
    fn or(self, unstated: ServerSettings) -> ServerSettings {
        ServerSettings {
            paced: self.paced.unwrap_or(unstated.paced),
            kills: self.kills.unwrap_or(unstated.kills),
            ..unstated
        }
    }
}

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct PaletteFile {
    #[serde(default)]
    faults: Vec<Fault>,
    #[serde(default)]
    lies: Vec<LieRule>,
}

/// The number of seeds for which the actions of a script are counted.
const SEEDS_TRIED: u64 = 20;
/// The settings that are on or off.
const SWITCHES: [&str; 4] = ["cluster.pre_vote", "cluster.check_quorum", "cluster.batching", "cluster.reads_past_log"];

/// The highest phase number.
pub const PHASE_MAX: u8 = crate::phases::phase_11_attacks::PHASE;

fn no_phase() -> Spanned<u8> {
    Spanned::new(0..0, 0)
}

fn invariant_named(name: &str) -> Option<&'static str> {
    let mut all = invariants::NAMES.iter().copied().chain(invariants::under_lies());
    all.find(|known| *known == sim::protocol::terms::stored_name(name))
}

/// Where a setting was given: its name, and its offset in the text.
type Given = (String, usize);

/// Whether a file may take its script from this scenario, which is so for all built-in ones.
fn has_own_script(scenario: &Scenario) -> bool {
    scenario.kind.is_some() || scenario.phase == PHASE_MAX || Scenario::is_neutral(scenario.name)
}

impl Scenario {
    /// Reads a scenario from the text of a file.
    ///
    /// # Errors
    /// The first error in the text.
    pub fn from_toml(text: &str) -> Result<Scenario, FileError> {
        Scenario::read_for(text, None)
    }

    /// Reads a scenario file for a deployment, which has said how many nodes there are and needs no quorums.
    pub fn from_toml_for(text: &str, layout: &crate::Layout) -> Result<Scenario, FileError> {
        // The size decides what a seed draws, so a file that fits its own cluster keeps that.
        Scenario::from_toml(text).or_else(|_| Scenario::read_for(text, Some(layout.nodes.unwrap_or(1))))
    }

    /// With `nodes`, the cluster has at least so many, and majority quorums.
    pub(crate) fn read_for(text: &str, nodes: Option<u8>) -> Result<Scenario, FileError> {
        let wrong = |at: usize, message: String| FileError { line: line_of(text, at), message };
        let file: File = toml::from_str(text).map_err(|error| {
            wrong(error.span().map_or(0, |span| span.start), error.message().trim().replace('\n', " "))
        })?;
        if file.phase.get_ref() > &PHASE_MAX {
            return Err(wrong(file.phase.span().start, format!("groups go from 0 to {PHASE_MAX}")));
        }
        let (config, given) = file.config(nodes).map_err(|(at, message)| wrong(at, message))?;
        let script = match &file.script {
            None => None,
            Some(script) => {
                let kind = Scenario::find(script.get_ref()).filter(has_own_script);
                let unknown = || wrong(script.span().start, format!("there is no scenario {}", script.get_ref()));
                Some(kind.ok_or_else(unknown)?)
            }
        };
        let palette = Palette::with_lies(Vec::leak(file.palette.faults), Vec::leak(file.palette.lies));
        let earlier = script.as_ref().and_then(|script| migrate::exported(script.kind?, &config, &file.marks, palette));
        // That release had no rules of feasibility, and ran all of its scenarios.
        let checked = if earlier.is_some() { Ok(()) } else { config.check() };
        checked.map_err(|message| {
            let about = |(name, _): &&Given| message.contains(name.rsplit('.').next().unwrap_or(name));
            wrong(given.iter().find(about).map_or(0, |(_, at)| *at), message.clone())
        })?;
        let name = file.name.get_ref();
        if name.is_empty() || !name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"_-".contains(&byte)) {
            return Err(wrong(file.name.span().start, "the name has to be of letters, digits, _ and -".to_string()));
        }
        let mut guaranteed = Vec::new();
        for invariant in &file.invariants {
            let unknown = || wrong(invariant.span().start, format!("there is no invariant {}", invariant.get_ref()));
            guaranteed.push(invariant_named(invariant.get_ref()).ok_or_else(unknown)?);
        }
        let goal =
            |goal: &Spanned<String>| read_goal(goal.get_ref()).map_err(|message| wrong(goal.span().start, message));
        let toward = file.toward.as_ref().map(goal).transpose()?;
        let leader =
            |node: Spanned<Value>| FirstLeader::read(node.get_ref()).map_err(|why| wrong(node.span().start, why));
        let first_leader = file.first_leader.map(leader).transpose()?;
        let mut rules = Vec::new();
        for rule in file.actions {
            let at = rule.span().start;
            let checked = rule.into_inner().checked(config.cluster.replicas);
            let mut rule = checked.map_err(|message| wrong(place(text, at, &message), message))?;
            if rule.earliest() >= config.heal_at {
                let (earliest, heal_at) = (words::time(rule.earliest()), words::time(config.heal_at));
                return Err(wrong(
                    at,
                    format!("this action would begin at {earliest}, but all faults end at {heal_at}; raise heal_at"),
                ));
            }
            rule.line = line_of(text, at);
            rules.push(rule);
        }
        if palette.lies.is_empty() == palette.faults.contains(&Fault::Lie) {
            let message = "palette: lies are needed where `Lie` is among the faults, and only there".to_string();
            return Err(wrong(text.find("[palette]").unwrap_or(0), message));
        }
        let mut scenario = Scenario {
            kind: None,
            file: Some(ScenarioFile { text: text.to_string(), ..ScenarioFile::default() }),
            name: String::leak(name.clone()),
            phase: file.phase.into_inner(),
            description: String::leak(file.description),
            faults: String::leak(file.faults),
            invariants: Vec::leak(guaranteed),
            config,
            marks: file.marks,
            toward,
            palette,
            own: Own {
                script: earlier.or(script.as_ref().and_then(|script| script.own.script)),
                copy_of: None,
                rules,
                bare: false,
                is_earlier: earlier.is_some(),
                is_swarm: false,
                has_rounds: false,
                has_deadline: file.heal_max.is_some(),
            },
            lacks: |_| None,
            refuses: |_| None,
            reads_past_log: false,
            has_workload: false,
            first_leader,
            profile: &sim::Profile::UNDECLARED,
            derives_lies: false,
            is_named: true,
            layout: None,
            roster: None,
            servers: file.servers.or(neutral::usual_settings(name)),
        };
        scenario.check_number_of_actions()?;
        scenario.compare_with_built_in(script, file.servers);
        Ok(scenario)
    }

    fn check_number_of_actions(&self) -> Result<(), FileError> {
        // A script has more actions for some seeds than for others.
        let of_script = (0..SEEDS_TRIED).map(|seed| self.script_actions(seed, self.liar(0)).len()).max().unwrap_or(0);
        if let Some(rule) = self.own.rules.get(ACTIONS_MAX.saturating_sub(of_script)) {
            return Err(FileError {
                line: rule.line,
                message: format!("a run has at most {ACTIONS_MAX} actions, and this is one more"),
            });
        }
        Ok(())
    }

    /// Reports and failure files name a scenario, so an export that runs differently gets another name.
    fn compare_with_built_in(&mut self, script: Option<Scenario>, servers: ServersFile) {
        let is_same = |built_in: &Scenario| self.own.rules.is_empty() && built_in.to_toml() == self.to_toml();
        // Files of earlier releases lack `[servers]`. They keep their names, and so their runs.
        let script = script.filter(|_| servers.paced.is_some() && !self.own.is_earlier);
        let Scenario { name, phase, description, faults, invariants, .. } = *self;
        let relabelled = |it: &Scenario| Scenario { name, phase, description, faults, invariants, ..it.clone() };
        let copy_of = script.filter(|it| is_same(&relabelled(it))).map(|it| it.name);
        if copy_of != Some(name) && Scenario::find(name).is_some_and(|known| !is_same(&known)) {
            self.name = String::leak(format!("{name}-from-file"));
            self.servers = servers.or(ServerSettings::default());
        }
        self.own.copy_of = copy_of;
    }

    /// The scenario as the text of a file. The script of a built-in scenario is named, not written out.
    pub fn to_toml(&self) -> String {
        let mut text = format!("# {} as a file. What is left out here has its default.\n", self.name);
        let mut line = |key: &str, value: Value| {
            let _ = writeln!(text, "{key} = {value}");
        };
        line("name", Value::from(self.name));
        line("description", Value::from(self.description));
        line("faults", Value::from(self.faults));
        line("phase", Value::from(i64::from(self.phase)));
        line("invariants", Value::from(self.invariants.to_vec()));
        if let Some(script) = self.own.script {
            line("script", Value::from(script.name));
        }
        let plain = |value: Result<Value, toml::ser::Error>| value.unwrap_or_else(|_| Value::from(""));
        line("marks", plain(Value::try_from(&self.marks)));
        if let Some(goal) = &self.toward {
            line("toward", Value::from(goal.to_string()));
        }
        let settings = self.config.settings();
        let value = |setting: &Setting| {
            if setting.is_time { Value::from(units(setting.value)) } else { Value::from(setting.value as i64) }
        };
        for setting in settings.iter().filter(|setting| !setting.name.contains('.')) {
            line(setting.name, value(setting));
        }
        let mut section = "";
        for setting in &settings {
            let Some((part, name)) = setting.name.split_once('.') else { continue };
            if part != section {
                section = part;
                let _ = writeln!(text, "\n[{part}]");
            }
            let _ = writeln!(text, "{name} = {}", value(setting));
        }
        let _ = writeln!(text, "\n[servers]\npaced = {}\nkills = {}", self.servers.paced, self.servers.kills);
        let _ = writeln!(text, "\n[palette]");
        let _ = writeln!(text, "faults = {}", plain(Value::try_from(self.palette.faults)));
        let _ = writeln!(text, "lies = {}", plain(Value::try_from(self.palette.lies)));
        text
    }
}

impl File {
    /// The configuration and the offset of each setting in it, or the offset of an error.
    fn config(&self, nodes: Option<u8>) -> Result<(Config, Vec<Given>), (usize, String)> {
        let mut config = Config::default();
        let times: Vec<_> =
            config.settings().iter().filter(|setting| setting.is_time).map(|setting| setting.name).collect();
        let mut given = Vec::new();
        let mut set = |name: String, at: usize, value: &Value| {
            // An unknown name is the mistake, whatever its value.
            config.set(&name, 0).map_err(|message| (at, message))?;
            let is_time = times.contains(&name.as_str());
            let number = match value {
                Value::Integer(1..) if is_time => None,
                Value::Integer(number) => u64::try_from(*number).ok(),
                Value::Boolean(on) if SWITCHES.contains(&name.as_str()) => Some(u64::from(*on)),
                Value::String(text) if is_time => time(text),
                _ => None,
            };
            let number = number.ok_or_else(|| {
                (
                    at,
                    format!(
                        "{name} is {value}; {} is needed",
                        if is_time { "a time such as 120ms" } else { "a number" }
                    ),
                )
            })?;
            config.set(&name, number).map_err(|message| (at, message))?;
            given.push((name, at));
            Ok(())
        };
        let parts = [
            ("cluster", &self.cluster),
            ("network", &self.network),
            ("disk", &self.disk),
            ("clock", &self.clock),
            ("workload", &self.workload),
        ];
        for (part, section) in parts {
            for (name, value) in section {
                set(format!("{part}.{}", name.get_ref()), name.span().start, value.get_ref())?;
            }
        }
        for (name, value) in [("heal_at", &self.heal_at), ("heal_max", &self.heal_max)] {
            if let Some(value) = value {
                set(name.to_string(), value.span().start, value.get_ref())?;
            }
        }
        // A file that asks for many requests need not know that the reference protocol's log has a size.
        if config.cluster.checkpoint_interval == 0 && given.iter().all(|(name, _)| name != "cluster.log_slots") {
            config.cluster.log_slots = config.cluster.log_slots.max(config.workload.requests.min(65_534) + 2);
        }
        if let Some(nodes) = nodes.map(|nodes| nodes.max(config.cluster.replicas)) {
            crate::Layout::default().resize(&mut config.cluster, nodes);
        }
        Ok((config, given))
    }
}

/// The offset of the word that a message quotes, if it is found behind `at`; otherwise `at`.
fn place(text: &str, at: usize, message: &str) -> usize {
    let quoted = message.split('`').nth(1);
    quoted.and_then(|word| text[at..].find(word)).map_or(at, |offset| at + offset)
}

fn line_of(text: &str, at: usize) -> usize {
    1 + text.bytes().take(at).filter(|byte| *byte == b'\n').count()
}

/// A time in the largest unit in which it is an integer.
fn units(time: u64) -> String {
    for (unit, name) in [(1_000_000_000, "s"), (1_000_000, "ms"), (1_000, "us")] {
        if time.is_multiple_of(unit) {
            return format!("{}{name}", time / unit);
        }
    }
    format!("{time}ns")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_scenario_written_to_a_file_and_read_again_makes_the_same_cases() {
        for kind in crate::ScenarioType::ALL {
            let built_in = kind.create_scenario();
            let text = built_in.to_toml();
            let read = Scenario::from_toml(&text).unwrap_or_else(|error| panic!("{error:?}\n{text}"));
            assert_eq!((read.name, &read.config, &read.marks), (built_in.name, &built_in.config, &built_in.marks));
            for seed in 0..20 {
                assert_eq!(read.random_case("vsr", &[], seed), built_in.random_case("vsr", &[], seed), "{text}");
            }
        }
    }

    const WHOLE: &str = r#"name = "mine"
description = "The primary crashes."
marks = ["Retried", { Committed = 5 }]
heal_at = "900ms"

[cluster]
replicas = 5
replication_quorum = 3
view_change_quorum = 3
heartbeat = "25ms"

[palette]
faults = ["Crash"]

[[actions]]
when = { At = { between = ["50ms", "80ms"] } }
what = { Crash = { target = "Primary", down = "300ms" } }
"#;

    #[test]
    fn a_users_own_scenario_has_its_own_actions() {
        let scenario = Scenario::from_toml(WHOLE).unwrap();
        assert_eq!((scenario.kind, scenario.config.cluster.replicas, scenario.config.heal_at), (None, 5, 900_000_000));
        let (one, other) = (scenario.random_case("vsr", &[], 1), scenario.random_case("vsr", &[], 2));
        assert_eq!(one.check(), Ok(()));
        assert_ne!(one.actions[0], other.actions[0], "the time is drawn");
        assert_eq!(one.marks, [Mark::Retried, Mark::Committed(5)]);
    }

    #[test]
    fn an_edited_export_gets_a_name_of_its_own_and_a_switch_may_be_true() {
        let text = WHOLE.replace("\"mine\"", "\"baseline\"").replace("replicas = 5", "replicas = 5\npre_vote = true");
        let scenario = Scenario::from_toml(&text).unwrap();
        assert_eq!((scenario.name, scenario.config.cluster.pre_vote), ("baseline-from-file", 1));
    }

    #[test]
    fn a_maximum_below_its_minimum_is_named_with_its_line_and_its_unit() {
        let error = Scenario::from_toml("name = 'a'\ndescription = 'A.'\nworkload.think_max = '1ms'").unwrap_err();
        assert_eq!((error.line, &*error.message), (3, "think_max is 1 ms, which is below the 5 ms of think_min"));
    }

    #[test]
    fn each_error_names_its_line() {
        let error = |from: &str, to: &str| {
            assert!(WHOLE.contains(from));
            let FileError { line, message } = Scenario::from_toml(&WHOLE.replacen(from, to, 1)).unwrap_err();
            assert!(!message.contains('\n'), "{message}");
            (line, message)
        };
        assert_eq!(error("replicas = 5", "replicas = 50").0, 7);
        assert_eq!(
            error("replicas = 5", "replicas = 5000"),
            (7, "cluster.replicas is 5000, which is too large".into())
        );
        assert_eq!(error("replicas = 5", "replicas = 2").0, 8, "the quorum does not fit");
        assert_eq!(error("heartbeat", "heartbeets"), (10, "there is no setting cluster.heartbeets".into()));
        assert_eq!(error("\"25ms\"", "\"25 minutes\"").0, 10);
        assert_eq!(error("\"Retried\"", "\"Retired\"").0, 3);
        assert_eq!(error("\"Crash\"", "\"Crush\"").0, 13);
        assert_eq!(error("[\"Crash\"]", "[\"Lie\"]").0, 12);
        assert_eq!(error("\"Primary\"", "\"Secondary\"").0, 17, "the line of the word, not of the table");
        assert_eq!(error("\"mine\"", "\"my own\"").0, 1);
        assert_eq!(
            error("replicas = 5", "replicas = \"5ns\""),
            (7, "cluster.replicas is \"5ns\"; a number is needed".into())
        );
        assert_eq!(error("replicas = 5", "replicas = true").0, 7);
        assert_eq!(error("\"900ms\"", "\"50ms\"").0, 15, "the action would begin in the heal phase");
        assert_eq!(error("heal_at", "script = \"nothing\"\nheal_at").0, 4);
        assert_eq!(error("heal_at", "invariants = [\"nothing\"]\nheal_at").0, 4);
        assert_eq!(error("heal_at", "toward = \"crashs > 1\"\nheal_at"), (4, "there is no waypoint crashs".into()));
        assert_eq!(error("heal_at", "planets = 3\nheal_at").0, 4);
        assert_eq!(error("[palette]", "[palette").0, 12);
    }
}
