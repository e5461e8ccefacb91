//! The SVG element that the parts of a picture are added to, from top to bottom.

use maud::{Html, html};

use super::words::shortened;
use super::{Picture, Role};

/// The margin of the picture, and the height of a line of text.
pub(super) const MARGIN: usize = 12;
pub(super) const LINE: usize = 19;

/// A drawing with its size.
pub struct Drawing {
    /// The `svg` element.
    pub markup: Html,
    /// The width in pixels.
    pub width: usize,
    /// The height in pixels.
    pub height: usize,
}

/// A drawing that grows downward.
pub(super) struct Sheet {
    parts: Vec<Html>,
    pub width: usize,
    /// The top of the next part.
    pub y: usize,
    /// The id of the tip of arrows.
    tip: String,
}

impl Sheet {
    pub(super) fn new(width: usize, id: &str) -> Self {
        Sheet { parts: Vec::new(), width, y: 6, tip: format!("{id}-tip") }
    }

    pub(super) fn add(&mut self, height: usize, part: &Html) {
        self.parts.push(part.clone());
        self.y += height;
    }

    /// Adds a line of text.
    pub(super) fn line(&mut self, x: usize, class: &str, text: &str) {
        self.add(LINE, &html! { text class=(class) x=(x) y=(self.y + 14) { (text) } });
    }

    pub(super) fn arrow(&self, path: &str) -> Html {
        html! { path.order d=(path) marker-end={ "url(#" (self.tip) ")" } {} }
    }

    pub(super) fn finish(self, picture: &Picture) -> Drawing {
        let (width, height) = (self.width, self.y + MARGIN);
        let markup = html! {
            svg.history xmlns="http://www.w3.org/2000/svg" viewBox={ "0 0 " (width) " " (height) } width=(width) height=(height)
                role="img" aria-label=(shortened(&picture.heading.title, 200))
            {
                defs {
                    marker id=(self.tip) viewBox="0 0 10 10" refX="9" refY="5" markerWidth="10" markerHeight="10"
                        markerUnits="userSpaceOnUse" orient="auto" { path.tip d="M0 1L10 5L0 9z" {} }
                }
                @for part in &self.parts { (part) }
            }
        };
        Drawing { markup, width, height }
    }
}

/// The CSS class of a role.
pub(super) fn role_class(role: Role) -> &'static str {
    match role {
        Role::Culprit => "culprit",
        Role::Witness => "witness",
        Role::Other => "other",
    }
}
