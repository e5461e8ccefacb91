//! Keeps known bugs from ending runs early, and from hiding other bugs.
//!
//! A *hazard* is a feature of a request that the published server gets wrong, and has a rule of its own. The list of
//! known bugs decides how often it is tried:
//!
//! - If the list lacks the rule, as often as any other feature.
//! - If the list has it, only after all other checks of a run.
//! - If the entry says `untested`, never.

use std::collections::BTreeMap;

#[derive(Default)]
pub struct Hazards {
    /// Whether each listed rule is untested.
    listed: BTreeMap<String, bool>,
    pub is_end_of_run: bool,
    /// The hazard of the present step, which gives its name to any failure.
    pub taken: Option<&'static str>,
}

impl Hazards {
    pub fn new(known: &str) -> Result<Hazards, toml_edit::TomlError> {
        let list: toml_edit::DocumentMut = known.parse()?;
        let entries = (0..).map_while(|place: usize| list.get("known")?.get(place));
        let hazard = |entry: &toml_edit::Item| {
            let rule = entry.get("rule")?.as_str()?.strip_prefix("property: ")?;
            Some((rule.split(", on ").next()?.into(), entry.get("untested").is_some()))
        };
        Ok(Hazards { listed: entries.filter_map(hazard).collect(), ..Hazards::default() })
    }

    /// Whether the step may go on with this hazard.
    pub fn take(&mut self, rule: &'static str) -> bool {
        let is_allowed = match self.listed.get(rule) {
            Some(is_untested) => self.is_end_of_run && !is_untested,
            None => true,
        };
        if is_allowed && !self.has_taken_listed() {
            self.taken = Some(rule);
        }
        is_allowed
    }

    pub fn lists(&self, rule: &str) -> bool {
        self.listed.contains_key(rule)
    }

    pub fn has_taken_listed(&self) -> bool {
        self.taken.is_some_and(|rule| self.lists(rule))
    }
}
