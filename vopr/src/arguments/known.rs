//! The option `--known`.

use std::path::PathBuf;

use clap::Args;
use engine::base::error::Error;
use engine::base::project::BUILT_IN;
use engine::stored::known::Known;
use engine::systems::SystemEntry;

use crate::suites::share;

/// The known bugs at which a run ends without being a failure.
#[derive(Args)]
pub(crate) struct KnownArguments {
    /// Do not fail for the bugs that this TOML file lists (repeatable). `built-in` selects vopr's own list for a published
    /// library; see docs/guides/known-bugs.md
    #[arg(long, env = "VOPR_KNOWN", value_name = "FILE", value_parser = clap::builder::OsStringValueParser::new())]
    known: Vec<std::ffi::OsString>,
}

impl KnownArguments {
    fn lists(&self) -> impl Iterator<Item = PathBuf> {
        let of_suite = share::own().and_then(|share| share.known.clone());
        of_suite.unwrap_or_else(|| self.known.iter().map(PathBuf::from).collect()).into_iter()
    }

    /// The files. An empty name stands for none, so that a command can do without the one of `vopr.toml`.
    pub fn files(&self) -> Vec<PathBuf> {
        self.lists().filter(|name| !name.as_os_str().is_empty() && name.as_os_str() != BUILT_IN).collect()
    }

    /// All of them. A mistake or an expired entry is an error.
    pub fn resolve(&self, system: &SystemEntry) -> Result<Known, Error> {
        let mut lists = self.files();
        lists.extend(self.lists().find(|name| name.as_os_str() == BUILT_IN));
        Known::read_all(system, &lists)
    }
}
