//! The lists of known bugs that vopr has for published systems, and the lists of projects that extend them.

use serde::Deserialize;

use crate::base::error::suggestion;
use crate::base::format;
use crate::stored::ignored::from_toml;

const ENTRY: &str = "\n[[known]]";

macro_rules! lists {
    ($($system:literal)*) => {
        &[$(($system, include_str!(concat!("../../known/", $system, ".toml")))),*]
    };
}

const LISTS: &[(&str, &str)] = lists!(
    "c-raft" "kimberlite" "kimberlite+parts" "kimberlite-cluster" "kimberlite-server" "malachite" "noraft" "omnipaxos"
    "openraft" "raft" "raftbare"
);

/// The text of a system's list. It is empty for a system without findings.
pub(super) fn list(system: &str) -> &'static str {
    // These variants differ only in how they use the library.
    let library = match system {
        "kimberlite+kernel" => "kimberlite",
        "omnipaxos-strict" => "omnipaxos",
        _ if system.starts_with("raft+") => "raft",
        _ => system,
    };
    LISTS.iter().find(|(name, _)| *name == library).map_or("", |(_, list)| list)
}

#[derive(Deserialize)]
struct Extension {
    extends: Option<String>,
    #[serde(default)]
    fixed: Vec<String>,
}

/// What the text of a list takes over from the built-in list that it extends.
#[derive(Default)]
pub struct Inherited {
    /// The entries that are not fixed, as the text of a list.
    pub text: String,
    /// The names under `fixed` that no entry has. A later vopr may have dropped an entry, so that is no error.
    pub(super) unknown: Vec<String>,
}

/// The name of an entry's bug: its reason, up to a colon.
fn bug_of(entry: &str) -> String {
    let table: toml::Table = entry.parse().expect("a built-in list is valid");
    let reason = table["reason"].as_str().expect("a reason is a text");
    reason.split(':').next().unwrap_or(reason).to_string()
}

/// Reads the keys `extends` and `fixed` of a list.
pub fn inherited(text: &str) -> Result<Inherited, String> {
    let Extension { extends, fixed } = from_toml(text)?;
    let Some(name) = extends else {
        return if fixed.is_empty() { Ok(Inherited::default()) } else { Err("`fixed` needs `extends`".into()) };
    };
    let Some((_, list)) = LISTS.iter().find(|(own, _)| *own == name) else {
        let names = || LISTS.iter().map(|(name, _)| *name);
        let next = suggestion(&name, names(), &format!("it has {}", names().collect::<Vec<_>>().join(", ")));
        return Err(format!("`extends`: vopr has no list `{}`; {next}", format::printable(&name)));
    };
    let entries: Vec<_> = list.split(ENTRY).skip(1).map(|entry| (bug_of(entry), entry)).collect();
    let kept = entries.iter().filter(|(bug, _)| !fixed.contains(bug));
    Ok(Inherited {
        text: kept.flat_map(|(_, entry)| [ENTRY, entry]).collect(),
        unknown: fixed.iter().filter(|name| entries.iter().all(|(bug, _)| bug != *name)).cloned().collect(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_list_inherits_each_entry_but_those_of_its_fixed_bugs() {
        for (name, list) in LISTS {
            let all = inherited(&format!("extends = '{name}'")).unwrap().text;
            assert_eq!(all.matches(ENTRY).count(), list.matches("[[known]]\n").count(), "{name}");
        }
        let left = inherited("extends = 'kimberlite-server'\nfixed = ['finding 1', 'finding 999']").unwrap();
        assert!(!left.text.contains("\"finding 1:") && left.text.contains("\"finding 10:"), "{}", left.text);
        assert_eq!(left.unknown, ["finding 999"]);
    }

    #[test]
    fn a_mistake_is_named() {
        let error = |text| inherited(text).err().unwrap();
        assert!(error("extends = 'kimberlit'").ends_with("did you mean `kimberlite`?"));
        assert_eq!(error("fixed = ['finding 1']"), "`fixed` needs `extends`");
    }
}
