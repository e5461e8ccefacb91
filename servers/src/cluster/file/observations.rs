//! Observations in the lines that a node prints. The file of the cluster says how the server's own log words them.

use serde::Deserialize;
use sim::base::random::prf;
use sim::{Custom, CustomKind};

pub(crate) static LEADS: CustomKind<1> = CustomKind::new("leads", ["term"]);
static TAKES_THE_LEAD: CustomKind<0> = CustomKind::new("takes the lead", []);
pub(crate) static COMMITS: CustomKind<2> = CustomKind::new("commits", ["index", "entry"]);
const KEY_OF_LEADS: &str = "observations.leads";
const KEY_OF_COMMITS: &str = "observations.commits";

/// For each observation, the part of a line that states it, with its fields in braces.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Patterns {
    pub leads: Option<String>,
    pub commits: Option<String>,
}

/// A node says that it leads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Claim {
    /// `None` if the pattern has no term.
    pub term: Option<u64>,
}

impl Patterns {
    pub(crate) fn check(&self) -> Result<(), String> {
        let leads: &[&str] = if self.has_terms() { &["{term}"] } else { &[] };
        for (name, pattern, fields) in
            [("leads", &self.leads, leads), ("commits", &self.commits, &["{index}", "{entry}"])]
        {
            let Some(pattern) = pattern else { continue };
            let is_sound = |field: &&str| pattern.matches(field).count() == 1 && !pattern.starts_with(field);
            if pattern.is_empty() || !fields.iter().all(is_sound) || pattern.contains("}{") {
                return Err(format!("`{name}` needs {} once, with text before each field", fields.join(" and ")));
            }
        }
        let words =
            self.leads.iter().flat_map(|leads| leads.split('{').skip(1)).filter_map(|rest| rest.split_once('}'));
        let is_unknown =
            |word: &&str| *word != "term" && !word.is_empty() && word.bytes().all(|it| it.is_ascii_lowercase());
        let unknown = words.map(|(word, _)| word).find(is_unknown);
        unknown.map_or(Ok(()), |word| Err(format!("`leads` has {{{word}}}, but its only field is {{term}}")))
    }

    /// Whether a node that leads names its term. Otherwise two leaders cannot be compared.
    pub(crate) fn has_terms(&self) -> bool {
        self.leads.as_ref().is_some_and(|leads| leads.contains("{term}"))
    }

    /// The claim to lead that a line makes, if any.
    pub(crate) fn claim(&self, line: &str) -> Option<Claim> {
        let leads = self.leads.as_ref()?;
        if !self.has_terms() {
            return line.contains(leads).then_some(Claim { term: None });
        }
        let [term] = find(leads, ["{term}"], line)?;
        Some(Claim { term: Some(term.parse().ok()?) })
    }

    /// The keys of the patterns that the file has.
    pub(crate) fn stated(&self) -> impl Iterator<Item = &'static str> {
        [self.leads.as_ref().map(|_| KEY_OF_LEADS), self.commits.as_ref().map(|_| KEY_OF_COMMITS)].into_iter().flatten()
    }

    /// What a line states, if anything, with the key of its pattern.
    pub(crate) fn read(&self, line: &str) -> Option<(&'static str, Custom)> {
        if let Some(Claim { term }) = self.claim(line) {
            return Some((KEY_OF_LEADS, term.map_or(TAKES_THE_LEAD.with([]), |term| LEADS.with([term]))));
        }
        let [index, entry] = find(self.commits.as_ref()?, ["{index}", "{entry}"], line)?;
        let hash = |_| entry.bytes().fold(0, |hash, byte| prf(hash, byte.into(), 0, 0));
        Some((KEY_OF_COMMITS, COMMITS.with([index.parse().ok()?, entry.parse().unwrap_or_else(hash)])))
    }
}

/// The words of letters and digits that stand for the fields, where the line first has the pattern.
fn find<'a, const N: usize>(pattern: &str, fields: [&str; N], line: &'a str) -> Option<[&'a str; N]> {
    line.match_indices(pattern.chars().next()?).find_map(|(start, _)| {
        let (mut pattern, mut line, mut words) = (pattern, &line[start..], [""; N]);
        while let Some(next) = pattern.chars().next() {
            if let Some(place) = fields.iter().position(|field| pattern.starts_with(field)) {
                let end = line.find(|it: char| !it.is_ascii_alphanumeric()).unwrap_or(line.len());
                (words[place], line) = line.split_at(end);
                pattern = &pattern[fields[place].len()..];
            } else {
                (pattern, line) = (&pattern[next.len_utf8()..], line.strip_prefix(next)?);
            }
        }
        (!words.contains(&"")).then_some(words)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pattern_is_found_anywhere_in_a_line() {
        let own = Patterns {
            leads: Some("→ Leader (term {term})".into()),
            commits: Some("Entry { {entry} at {index}".into()),
        };
        assert_eq!(own.check(), Ok(()));
        assert_eq!(own.read("n1 → Candidate → Leader (term 12), at last"), Some((KEY_OF_LEADS, LEADS.with([12]))));
        assert_eq!(own.read("INFO Entry { 7 at 3 }"), Some((KEY_OF_COMMITS, COMMITS.with([3, 7]))));
        assert_ne!(own.read("Entry { a7 at 3").unwrap(), own.read("Entry { b7 at 3").unwrap());
        for other in ["→ Leader (term 12", "→ Leader (term x)", "Entry {  at 3"] {
            assert_eq!(own.read(other), None, "{other}");
        }
    }
}
