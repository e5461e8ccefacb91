//! The common parts of all pages: the frame, and the elements from which pages are composed.

use maud::{DOCTYPE, Html, html};

use engine::base::format;
use engine::base::terminal::grouped;

/// The sections of the dashboard.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Section {
    Overview,
    Scenarios,
    Failures,
    Coverage,
    Invariants,
    /// A page outside of all sections.
    None,
}

const SECTIONS: [(Section, &str, &str); 5] = [
    (Section::Overview, "/", "Overview"),
    (Section::Scenarios, "/scenarios", "Scenarios"),
    (Section::Failures, "/failures", "Failures"),
    (Section::Coverage, "/coverage", "Coverage"),
    (Section::Invariants, "/invariants", "Invariants"),
];

/// The icon: a red dot on a ring, for a fault in a cluster.
const ICON: &str = "data:image/svg+xml,%3Csvg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 16 16'%3E%3Ccircle cx='8' cy='8' \
                    r='6' fill='none' stroke='%230b63ce' stroke-width='2.5'/%3E%3Ccircle cx='13' cy='4.5' r='3' \
                    fill='%23c4281c'/%3E%3C/svg%3E";

/// A whole page.
pub fn page(section: Section, title: &str, content: &Html) -> Html {
    html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta name="viewport" content="width=device-width, initial-scale=1";
                meta name="color-scheme" content="light dark";
                title { (title) " · vopr" }
                link rel="icon" href=(ICON);
                link rel="stylesheet" href="/style.css";
                script src="/script.js" defer {}
            }
            body {
                a.skip href="#content" { "Skip to the content" }
                header {
                    nav aria-label="Pages" {
                        a.brand href="/" { "vopr" }
                        @for (of, address, name) in SECTIONS {
                            a href=(address) aria-current=[(of == section).then_some("page")] { (name) }
                        }
                    }
                }
                p #offline.note.doubtful role="alert" hidden {
                    "No connection to vopr dashboard: this page may be out of date. Trying again."
                }
                main #content tabindex="-1" { (content) }
                footer { "vopr " (engine::base::version::VERSION) span #connection hidden {} }
            }
        }
    }
}

/// A sentence for a terminal, with what it has between backticks as code. A backtick without a partner stays.
pub fn sentence(text: &str) -> Html {
    let text = format::printable(text);
    let last = text.matches('`').count();
    html! {
        @for (place, part) in text.split('`').enumerate() {
            @if place % 2 == 0 { (part) } @else if place == last { "`" (part) } @else { code { (part) } }
        }
    }
}

/// A large number with its label.
pub fn tile(number: &str, of: &str, more: &str) -> Html {
    html! { div.tile { strong { (number) } span { (of) } @if !more.is_empty() { small { (more) } } } }
}

/// The same for a number of things, with the label for one and for several.
pub fn counted(number: u64, [one, several]: [&str; 2], more: &str) -> Html {
    tile(&grouped(number), if number == 1 { one } else { several }, more)
}

/// A table that scrolls horizontally if it is too wide.
pub fn table(label: &str, headers: &[&str], rows: &Html) -> Html {
    html! {
        div.scroll tabindex="0" role="region" aria-label=(label) {
            table {
                thead { tr { @for header in headers {
                    // Numbers are right-aligned below their header.
                    @if let Some(header) = header.strip_prefix('#') { th.number scope="col" { (header) } }
                    @else { th scope="col" { (header) } }
                } } }
                tbody { (rows) }
            }
        }
    }
}

/// A cell with a number.
pub fn number(number: u64) -> Html {
    html! { td.number { (grouped(number)) } }
}

/// A command to copy. Paths in it are quoted by [`format::path_argument`].
pub fn command(arguments: &[&str]) -> Html {
    let system = engine::base::text::system_file_option().unwrap_or_default();
    command_with(arguments, &system)
}

/// The same with these options for the system.
pub fn command_with(arguments: &[&str], options: &str) -> Html {
    html! { div.command { code { (format::program()) " " (arguments.join(" ")) (options) } } }
}

/// A field that filters the rows of the sections with `data-filtered`. The script shows it.
pub fn filter(label: &str) -> Html {
    html! {
        p.filter hidden {
            label { (label) " " input #filter type="search" autocomplete="off" spellcheck="false"; } " " output {}
        }
    }
}

/// A link to a scenario. A scenario from a file has no page.
pub fn scenario(name: &str) -> Html {
    if let Some(scenario) = scenarios::Scenario::find(name) {
        html! { a.name href={ "/scenarios/" (scenario.name) } { (scenario.name) } }
    } else {
        html! { span.name { (name) } }
    }
}

/// A link to the row of an invariant, if it exists.
pub fn invariant(name: &str) -> Html {
    if let Some(name) = sim::invariants::NAMES.iter().find(|known| **known == name) {
        html! { a.name href={ "/invariants#" (name) } { (name) } }
    } else {
        html! { span.name { (format::printable(name)) } }
    }
}

/// A list of names, separated by commas.
pub fn names<'a>(names: impl IntoIterator<Item = &'a str>) -> Html {
    html! { @for (index, name) in names.into_iter().enumerate() { @if index > 0 { ", " } span.name { (name) } } }
}

/// The elapsed time as text.
pub fn ago(at: u64, now: u64) -> String {
    match now.saturating_sub(at) {
        0..5 => "just now".to_string(),
        seconds @ 5..120 => format!("{seconds} s ago"),
        seconds @ 120..7_200 => format!("{} min ago", seconds / 60),
        seconds @ 7_200..172_800 => format!("{} h ago", seconds / 3_600),
        seconds => format!("{} days ago", seconds / 86_400),
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn backticks_become_code_and_markup_stays_text() {
        assert_eq!(super::sentence("got `<b>` and `a'").into_string(), "got <code>&lt;b&gt;</code> and `a'");
    }
}
