//! Shortens a library's description of a message, so that its own fields show and not those of the entries it carries.

use crate::analysis::picture::shortened;
use crate::base::format;

/// Structures that are nested more deeply are left out.
const DEPTH_MAX: usize = 2;
const LETTERS_MAX: usize = 400;

/// The description without the elements of lists, and without deeply nested structures.
pub(super) fn brief(description: &str) -> String {
    let (mut text, mut depth, mut hidden) = (String::new(), 0_usize, 0_usize);
    for symbol in description.trim_matches('`').chars() {
        match (symbol, hidden) {
            ('[' | '{', 1..) => hidden += 1,
            (']' | '}', 2..) => hidden -= 1,
            (']' | '}', 1) => {
                hidden = 0;
                text.push(symbol);
            }
            (_, 1..) if text.ends_with('\u{2026}') => {}
            (_, 1..) => text.push('\u{2026}'),
            (_, 0) => {
                match symbol {
                    '{' if depth < DEPTH_MAX => depth += 1,
                    '[' | '{' => hidden = 1,
                    '}' => depth = depth.saturating_sub(1),
                    _ => {}
                }
                text.push(symbol);
            }
        }
    }
    format::printable(&shortened(&text, LETTERS_MAX))
}
