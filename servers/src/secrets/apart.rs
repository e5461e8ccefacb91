//! The values that stand apart from their name: in a field `value`, in a block below it, or in a list.

use super::looks::{self, Naming};
use super::syntax::{QUOTES, quoted, word};

/// The credentials that belong to this name; `None` if no value stands apart. `rest` is the whole text after the name.
pub(super) fn values<'a>(name: &str, indent: usize, rest: &'a str) -> Option<Vec<&'a str>> {
    let of_plural = || looks::naming(name.strip_suffix(['s', 'S'])?).filter(|it| *it == Naming::Certain);
    let naming = looks::naming(name).or_else(of_plural)?;
    let assigned = rest.trim_start_matches(QUOTES).trim_start_matches([' ', ':', '=']);
    let line = assigned.lines().next().unwrap_or_default().trim_end();
    let below = assigned.lines().skip(1);

    // The items of a list may be the names of credentials.
    let (mut all, naming): (Vec<_>, _) = if let Some(value) = in_field(rest) {
        (vec![value], naming)
    } else if looks::begins_block(line) {
        (below.take_while(|line| indent_of(line) > indent).map(str::trim).collect(), naming)
    } else if line.is_empty() && rest.starts_with(':') {
        (below.map_while(|line| line.trim().strip_prefix("- ")).map(word).collect(), Naming::Doubtful)
    } else {
        let is_login = assigned.starts_with('(') && name.to_lowercase().ends_with("auth");
        match strings(assigned.strip_prefix(['(', '['])?) {
            pair if pair.len() == 2 && is_login => (vec![pair[1]], Naming::Certain),
            // An index or a call, as in `secrets["Production1"]`.
            _ if assigned.len() == rest.len() => return None,
            items if items.is_empty() => return None,
            items => (items, Naming::Doubtful),
        }
    };
    all.retain(|value| looks::fits(naming, value));
    Some(all)
}

pub(super) fn indent_of(line: &str) -> usize {
    line.len() - line.trim_start().len()
}

/// The content of a field `value` that follows the field with the name, as in Kubernetes, Hadoop and Spring.
fn in_field(rest: &str) -> Option<&str> {
    let next = rest.strip_prefix("</name>").or_else(|| rest.strip_prefix(['"', '\'', '\r', '\n']))?;
    let field = next.trim_start_matches([' ', '\t', '\r', '\n', ',', '<', '"']).strip_prefix("value")?;
    let Some(content) = field.strip_prefix('>') else {
        let assigned = field.trim_start_matches('"').strip_prefix([':', '='])?.lines().next()?.trim();
        return quoted(assigned).or_else(|| assigned.split(" #").next());
    };
    Some(content.lines().next()?.split_once("</")?.0)
}

/// The strings with which a list begins.
fn strings(mut list: &str) -> Vec<&str> {
    let mut all = Vec::new();
    loop {
        list = list.trim_start_matches(|symbol: char| symbol == ',' || symbol.is_whitespace());
        let Some(item) = quoted(list).filter(|_| list.starts_with(QUOTES)) else { return all };
        all.push(item);
        list = &list[item.len() + 2..];
    }
}
