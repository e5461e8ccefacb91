//! `vopr dashboard`: serves web pages about a data directory. This file also has the entry point of the process that
//! replays a failure for it.

use std::net::TcpListener;
use std::time::Duration;

use clap::Args;
use serde_json::json;

use crate::arguments::signals::at_interrupt;
use crate::arguments::{Common, Format};
use crate::commands::failure::guard::handed_over;
use crate::commands::overview::source::Source;
use crate::dashboard;
use crate::dashboard::sources::replay::Replay;
use engine::base::error::Error;
use engine::base::terminal::{DOUBTFUL, styled, tell};
use engine::base::{exit, terminal};
use engine::campaigns::data_dir::Directory;
use engine::process::subprocess;
use engine::search::sharing::fleet::Fleet;

/// The interval at which the copy of a store is brought up to date.
const REFRESH_EVERY: Duration = Duration::from_secs(15);

/// The arguments of `vopr dashboard`.
#[derive(Args)]
pub(crate) struct Arguments {
    #[command(flatten)]
    source: Source,
    /// The port; 0 for any free one
    #[arg(long, value_name = "N", default_value_t = 8080)]
    port: u16,
    /// The address or host name to listen on; everybody who can reach it can read the pages
    #[arg(long, value_name = "HOST", default_value = "127.0.0.1")]
    host: String,
}

/// Runs the command.
pub(crate) fn run(common: &Common, arguments: &Arguments) -> Result<u8, Error> {
    let (directory, fleet) = arguments.source.open()?;
    // Reports an unreadable directory before a page is opened.
    Directory::read(&directory)?;
    let host = arguments.host.trim_start_matches('[').trim_end_matches(']');
    let port = arguments.port;
    let cannot = |error: std::io::Error| {
        Error::Io(format!("cannot listen at {host} port {port}: {error}; choose another with --port or --host"))
    };
    let listener = TcpListener::bind((host, port)).map_err(cannot)?;
    let address = listener.local_addr().map_err(cannot)?;
    let url = format!("http://{address}/");
    match common.format {
        Format::Human | Format::Compact => terminal::print(&format!("{url}\n"))?,
        Format::Json => terminal::print_json(&json!({
            "version": terminal::JSON_VERSION, "command": "dashboard", "url": url,
        }))?,
    }
    if !address.ip().to_canonical().is_loopback() {
        let warning = "everybody who can reach this address can read the pages";
        tell(&format!("{} {warning}", styled(DOUBTFUL, "open to others:")));
    }
    let is_copy = fleet.map(|fleet| std::thread::spawn(|| follow(fleet))).is_some();
    dashboard::serve(listener, host, directory, is_copy, at_interrupt)?;
    Ok(exit::CLEAN)
}

/// Keeps the copy of a store up to date, and says once when it cannot.
fn follow(mut fleet: Fleet) {
    let mut is_away = false;
    loop {
        std::thread::sleep(REFRESH_EVERY);
        let refreshed = fleet.refresh();
        match &refreshed {
            Ok(warnings) => warnings.iter().for_each(|warning| tell(warning)),
            Err(_) if is_away => {}
            Err(error) => tell(&format!("{} the pages show an old copy: {error}", styled(DOUBTFUL, "warning:"))),
        }
        is_away = refreshed.is_err();
    }
}

/// Runs a failure again, for the dashboard.
pub(crate) fn replay() -> Result<u8, Error> {
    let kmb = handed_over()?;
    // The result is not needed after the dashboard has exited.
    subprocess::end_with_parent();
    terminal::print_json(&Replay::of(&kmb)?)?;
    Ok(exit::CLEAN)
}
