//! `vopr export`: writes the run of a failure in the format of another tool.

use std::path::PathBuf;

use clap::Args;
use engine::analysis::export::{Tool, export, exporter};
use engine::base::error::Error;
use engine::base::files::Existing;
use engine::base::{exit, files, format, terminal};

use crate::arguments::Common;
use crate::arguments::limits::LimitArguments;
use crate::commands::failure::guard;

/// The arguments of `vopr export`.
#[derive(Args)]
pub(crate) struct Arguments {
    /// The .kmb file
    file: PathBuf,
    /// The tool whose format is written
    #[arg(long, value_enum, value_name = "TOOL")]
    to: Tool,
    /// Write to this file [default: standard output]
    #[arg(long, short, value_name = "FILE")]
    output: Option<PathBuf>,
    #[command(flatten)]
    limits: LimitArguments,
}

/// Runs the command.
pub(crate) fn run(common: &Common, arguments: &Arguments) -> Result<u8, Error> {
    guard::run(common, &arguments.limits, &arguments.file, |kmb| {
        match &arguments.output {
            Some(path) => {
                files::stream(path, Existing::Output, exporter(kmb, arguments.to)?)
                    .map_err(|error| Error::io("write", path, &error, "choose another with --output"))?;
                terminal::print(&format!("{}\n", format::path(path)))?;
            }
            None => terminal::print(&export(kmb, arguments.to)?)?,
        }
        Ok(exit::CLEAN)
    })
}
