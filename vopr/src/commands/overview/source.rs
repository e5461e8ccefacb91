//! What `stats` and the dashboard show: a data directory, or the copy of a store that campaigns share.

use std::path::PathBuf;

use clap::Args;

use crate::arguments::DataDirectory;
use engine::base::error::Error;
use engine::base::terminal::tell;
use engine::search::sharing::fleet::Fleet;

/// The options that choose it.
#[derive(Args)]
pub(super) struct Source {
    #[command(flatten)]
    data: DataDirectory,
    /// Show all campaigns that share this store (see `fuzz --share`); their findings and logs are copied to
    /// <data-dir>/fleet
    #[arg(long, value_name = "URL")]
    share: Option<String>,
}

impl Source {
    /// The directory to read, and what keeps it up to date if it is the copy of a store.
    pub(super) fn open(&self) -> Result<(PathBuf, Option<Fleet>), Error> {
        let Some(url) = &self.share else { return Ok((self.data.path.clone(), None)) };
        let mut fleet = Fleet::at(url, &self.data.path)?;
        fleet.refresh()?.iter().for_each(|warning| tell(warning));
        Ok((fleet.directory().to_path_buf(), Some(fleet)))
    }
}
