//! The placeholders in commands, variables and files, such as `{address}` and `{db.members}`.

use std::ops::Range;

use super::{Cluster, Command, shell};
use crate::model::network::address_of;
use crate::root::HERE;

/// The machine for which a text is filled in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Place {
    pub id: u8,
    /// The number of nodes in the cluster.
    pub nodes: u8,
    /// The node that an administrative operation is about.
    pub target: Option<u8>,
}

impl Place {
    pub(crate) fn of(id: u8, nodes: u8) -> Place {
        Place { id, nodes, target: None }
    }
}

const KNOWN: &str = "{id}, {number}, {index}, {address}, {member}, {addresses}, {members} and {here}";

impl Cluster {
    /// Replaces the placeholders of a text. Other braces stay, for JSON, TOML and the variables of a shell.
    pub(crate) fn fill(&self, text: &str, place: Place) -> Result<String, String> {
        self.fill_in(text, place, false)
    }

    /// The words of a command, with their placeholders replaced.
    pub(super) fn words(&self, command: &Command, place: Place) -> Result<Vec<String>, String> {
        let words = command.words.iter().enumerate();
        words.map(|(position, word)| self.fill_in(word, place, command.is_script(position))).collect()
    }

    /// Fails at a placeholder such as `{db.address}` whose role does not exist. Inline programs have such braces of their own.
    pub(super) fn check_roles(&self, command: &Command) -> Result<(), String> {
        let words = command
            .words
            .iter()
            .enumerate()
            .filter(|(position, word)| command.is_script(*position) || !word.contains('('));
        let names = words
            .flat_map(|(_, word)| word.split('{').skip(1))
            .filter_map(|part| part.split_once('}')?.0.split_once('.'));
        for (role, field) in names.filter(|(_, field)| ["address", "addresses", "member", "members"].contains(field)) {
            if !["target", ""].contains(&role) && self.roles.iter().all(|known| known.name != role) {
                return Err(format!("{{{role}.{field}}} is unknown, since there is no role `{role}`"));
            }
        }
        Ok(())
    }

    fn fill_in(&self, text: &str, place: Place, is_script: bool) -> Result<String, String> {
        let mut parts = text.split('{');
        let mut all = parts.next().unwrap_or_default().to_string();
        for part in parts {
            let (name, rest) = part.split_once('}').unwrap_or(("", part));
            let is_word = !name.is_empty() && name.bytes().all(|byte| byte.is_ascii_lowercase());
            let value = if name == "here" { Some(self.here_before(rest).into()) } else { self.value(name, place)? };
            match value {
                Some(_) if is_script && is_word && all.ends_with('$') => all.extend(["{", part]),
                // A list with spaces is meant to be split, and a `member` may have variables and quotes.
                Some(value)
                    if is_script
                        && (name.ends_with("here") || !value.contains([' ', '\t', '\n', '$', '\\', '"', '\''])) =>
                {
                    let literal = shell::literal(&value, &all);
                    all.extend([&*literal, rest]);
                }
                Some(value) => all.extend([&*value, rest]),
                None if is_word && !all.ends_with('$') => {
                    return Err(format!("{{{name}}} is unknown; there are {KNOWN}"));
                }
                None => all.extend(["{", part]),
            }
        }
        Ok(all)
    }

    /// What a name in braces stands for; `None` if it is no placeholder.
    fn value(&self, name: &str, place: Place) -> Result<Option<String>, String> {
        let Some((subject, field)) = name.split_once('.') else { return self.field(name, place, 0..place.nodes) };
        let (id, group) = match self.roles.iter().position(|role| role.name == subject && !subject.is_empty()) {
            Some(role) => (self.nodes_of(role, place.nodes).start, self.nodes_of(role, place.nodes)),
            None if subject == "target" => (
                place.target.ok_or_else(|| format!("{{{name}}} is only for the commands under `[admin]`"))?,
                0..place.nodes,
            ),
            None => return Ok(None),
        };
        let value = self.field(field, Place { id, ..place }, group)?;
        value.map(Some).ok_or_else(|| format!("{{{name}}} is unknown; after the dot there are {KNOWN}"))
    }

    /// A field of one node, or a list over a group of nodes.
    fn field(&self, name: &str, place: Place, group: Range<u8>) -> Result<Option<String>, String> {
        let Place { id, nodes, .. } = place;
        // A driver has no address that a server would know. Its commands describe the first node.
        let id = if id < nodes { id } else { 0 };
        let member =
            |id| self.fill(self.role(id, nodes).member.as_deref().unwrap_or("{address}"), Place { id, ..place });
        Ok(Some(match name {
            "id" => id.to_string(),
            "number" => (id + 1).to_string(),
            "index" => (id - self.nodes_of(self.role_number(id, nodes), nodes).start).to_string(),
            "address" | "addresses" if self.keys.new_addresses => {
                return Err(
                    "with `new_addresses`, an address does not last; use host names such as n{id}, also in `member`"
                        .into(),
                );
            }
            "address" => address_of(id).to_string(),
            "member" => member(id)?,
            "addresses" => group.map(|id| address_of(id).to_string()).collect::<Vec<_>>().join(","),
            "members" => {
                group.map(member).collect::<Result<Vec<_>, _>>()?.join(self.keys.separator.as_deref().unwrap_or(","))
            }
            "here" => HERE.into(),
            _ => return Ok(None),
        }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn placeholders_are_filled_in_and_other_braces_stay() {
        let text =
            "maelstrom = true\nmember = '{number}=n{id}'\n[roles.proxy]\nnode = 'a'\n[roles.db]\nnode = 'a'\nnodes = 2";
        let cluster = Cluster::read(text, "/a".into()).unwrap();
        let fill = |text| cluster.fill(text, Place { id: 2, nodes: 3, target: Some(1) }).unwrap();
        assert_eq!(
            fill("{here}/n{id} { id = {number} } {} {a.b} ${home} {index}"),
            "/vopr-host/_/_/_/_/here/n2 { id = 3 } {} {a.b} ${home} 1"
        );
        assert_eq!(fill("[{members}] {address} {addresses}"), "[1=n0,2=n1,3=n2] 10.0.0.3 10.0.0.1,10.0.0.2,10.0.0.3");
        assert_eq!(fill("{db.members} {proxy.address} {target.member}"), "2=n1,3=n2 10.0.0.1 2=n1");
    }
}
