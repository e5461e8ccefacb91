//! The option `--known`.

use std::path::PathBuf;

use clap::Args;
use engine::base::error::Error;
use engine::stored::known::Known;
use engine::systems::SystemEntry;

/// The name that stands for the list of a system that is built in.
const BUILT_IN: &str = "built-in";

macro_rules! lists {
    ($($system:literal)*) => {
        &[$(($system, include_str!(concat!("../../known/", $system, ".toml")))),*]
    };
}

const LISTS: &[(&str, &str)] =
    lists!("c-raft" "kimberlite" "malachite" "noraft" "omnipaxos" "openraft" "raft" "raftbare");

/// The known causes at which a run ends without being a failure.
#[derive(Args)]
pub(crate) struct KnownArguments {
    /// A TOML file of known causes: a run ends at one, and is no failure (repeatable). `built-in` is the list that vopr has
    /// for a published library; docs/guides/known-bugs.md
    #[arg(long, env = "VOPR_KNOWN", value_name = "FILE", value_parser = clap::builder::OsStringValueParser::new())]
    known: Vec<std::ffi::OsString>,
}

impl KnownArguments {
    /// The files. An empty name stands for none, so that a command can do without the one of `vopr.toml`.
    pub fn files(&self) -> Vec<PathBuf> {
        self.known.iter().filter(|name| !name.is_empty() && *name != BUILT_IN).map(PathBuf::from).collect()
    }

    /// All of them. A mistake or an expired entry is an error.
    pub fn resolve(&self, system: &SystemEntry) -> Result<Known, Error> {
        let mut known = Known::read_all(system, &self.files())?;
        if self.known.iter().any(|name| name == BUILT_IN) {
            // The variants of raft differ only in their user.
            let library = if system.name.starts_with("raft+") { "raft" } else { system.name };
            let (_, list) = LISTS.iter().find(|(name, _)| *name == library).ok_or_else(|| {
                Error::usage(format!("vopr has no list of known causes for {}; name a file", system.name))
            })?;
            Known::parse(system, list, BUILT_IN)?.entries().iter().for_each(|entry| known.add(entry.clone()));
        }
        Ok(known)
    }
}
