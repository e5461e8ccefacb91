//! The users and groups of a root, from its `/etc/passwd` and `/etc/group`.

use std::os::unix::fs::FileExt;

use super::{Owner, Root};

const TABLE_BYTES_MAX: u64 = 16 << 20;

/// The user as whom the commands of a machine start.
#[derive(Clone, Debug)]
pub(crate) struct Account {
    pub ids: Owner,
    /// The further groups that name the user as a member.
    pub groups: Vec<u32>,
}

/// All bits set stand for no id.
fn id(word: &str) -> Option<u32> {
    word.parse().ok().filter(|id| *id != u32::MAX)
}

/// The name, the id and the fourth field of each line. A root without these files still has `root`.
fn rows(table: &str) -> impl Iterator<Item = (&str, u32, &str)> {
    table.lines().chain(["root:x:0:0"]).filter_map(|line| {
        let mut fields = line.split(':');
        Some((fields.next()?, id(fields.nth(1)?)?, fields.next()?))
    })
}

impl Root {
    fn table(&self, path: &str) -> Result<String, String> {
        let Some((resolved, metadata)) = self.resolve(path.as_bytes()) else { return Ok(String::new()) };
        let read = || {
            let file = self.open(&resolved).ok().filter(|_| metadata.size <= TABLE_BYTES_MAX)?.file;
            let mut bytes = vec![0; metadata.size as usize];
            file.read_exact_at(&mut bytes, 0).ok().map(|()| String::from_utf8_lossy(&bytes).into_owned())
        };
        read().ok_or_else(|| format!("`user` needs the root's {path}, which cannot be read or is too large"))
    }

    /// Looks up `USER` or `USER:GROUP`. Each is a name or a number.
    pub(crate) fn account(&self, text: &str) -> Result<Account, String> {
        let (user, group) = text.split_once(':').map_or((text, None), |(user, group)| (user, Some(group)));
        let (users, groups) = (self.table("/etc/passwd")?, self.table("/etc/group")?);
        let find = |table, word: &str, file: &str| {
            let row = rows(table).find(|(name, number, _)| *name == word || Some(*number) == id(word));
            row.or_else(|| Some(("", id(word)?, "0")))
                .ok_or_else(|| format!("`user` names {word:?}, which the root's /etc/{file} does not have"))
        };
        let (name, user, own_group) = find(&users, user, "passwd")?;
        if let Some(group) = group {
            return Ok(Account { ids: [user, find(&groups, group, "group")?.1], groups: Vec::new() });
        }
        let joined = rows(&groups).filter(|(.., members)| !name.is_empty() && members.split(',').any(|it| it == name));
        Ok(Account { ids: [user, id(own_group).unwrap_or(0)], groups: joined.map(|(_, id, _)| id).collect() })
    }
}
