//! Tests of the web pages and the terminal interface.

#[cfg(feature = "dashboard")]
pub(crate) mod browser;
#[cfg(feature = "dashboard")]
pub(crate) mod dashboard;
#[cfg(feature = "dashboard")]
mod live;
#[cfg(feature = "dashboard")]
mod saved_page;
#[cfg(all(feature = "dashboard", feature = "servers", target_os = "linux", target_arch = "x86_64"))]
mod servers;
#[cfg(feature = "dashboard")]
mod summary;
#[cfg(unix)]
pub(crate) mod tui;
