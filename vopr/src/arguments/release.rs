//! The option that says which release wrote raw inputs.

use clap::Args;
use scenarios::Release;

/// Which release wrote raw inputs.
#[derive(Args)]
pub(crate) struct ReleaseArguments {
    /// Read raw inputs as this release did: bedf03e or 15afc60e
    #[arg(long, value_name = "RELEASE", value_parser = parse)]
    pub written_by: Option<Release>,
}

fn parse(text: &str) -> Result<Release, String> {
    Release::ALL.iter().copied().find(|release| release.name() == text).ok_or_else(|| {
        let names: Vec<_> = Release::ALL.iter().map(|release| release.name()).collect();
        format!("the releases are {}", names.join(" and "))
    })
}
