//! The diagram behind `vopr timeline`: a run over simulated time. Each replica has a lane with its views and statuses as
//! spans. Messages are arrows between lanes, the faults are above them, and the violation is marked.
//!
//! `model.rs` is the model of a diagram, and `build.rs` builds it from a recorded run. `scale.rs` maps time to
//! positions and shortens idle stretches. `text.rs` renders for terminals, with `ladder.rs` for single messages.
//! `svg.rs` renders a picture with the positions from `layout.rs`, and `page.rs` embeds it into an interactive page
//! (`assets/timeline.js`). `downsample.rs` selects which messages of a dense run are drawn.
//! `clients.rs` builds the picture of the same run's history, and `both.rs` puts the two drawings together.
//! For servers, `machines.rs` does that, and adds a diagram of their messages and log lines (`sequence.rs`).
//!
//! To embed a diagram in another page: [`svg::embedded`] is the drawing without styles or scripts. The page needs
//! [`svg::STYLE`] and, for interaction, [`page::STYLE`] and [`page::SCRIPT`]. There are no inline handlers and no style
//! attributes, so the page can have a strict content security policy.

mod both;
pub mod build;
mod clients;
pub mod downsample;
mod fields;
mod ladder;
mod layout;
mod machines;
pub mod model;
pub mod page;
mod scale;
mod sequence;
pub mod svg;
pub mod text;

#[doc(hidden)]
pub use crate::base::row::milliseconds;
pub use both::Drawings;
pub use model::Timeline;

#[cfg(test)]
mod tests;
