//! What the file gives each machine: its root, the place of the file's own folder in it, and the names of other machines.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::{self, BufWriter, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use scenarios::described::PackedRoots;

use super::keys::{Keys, Role};
use super::{Cluster, Place, shell};
use crate::kernel::Settings;
use crate::root::{HERE, PARENTS, Packed, Root};
use crate::secrets::Secrets;

pub(super) fn open(
    keys: &Keys,
    roles: &[Role],
    here: &Path,
    secrets: &Arc<Secrets>,
) -> Result<BTreeMap<Option<String>, Arc<Root>>, String> {
    let mut roots = BTreeMap::new();
    if keys.root.is_none() {
        roots.insert(None, Root::of_host(Some(here)).with_secrets(secrets).into());
    }
    for name in roles.iter().flat_map(|role| &role.root).chain(&keys.root).map(toml::Spanned::get_ref) {
        let path = name.strip_prefix("{here}/").unwrap_or(name);
        roots.insert(Some(name.clone()), Root::of(path, here)?.with_secrets(secrets).into());
    }
    Ok(roots)
}

/// A path that programs see, from the folder of the cluster file if it is in the project.
fn beside_cluster_file(path: &str) -> PathBuf {
    let mut folders = Path::new(HERE).ancestors().take(PARENTS + 1).enumerate();
    let relative =
        folders.find_map(|(up, it)| Some(Path::new(&"../".repeat(up)).join(Path::new(path).strip_prefix(it).ok()?)));
    relative.unwrap_or_else(|| path.into())
}

impl Cluster {
    /// The machine of a driver has the root at the top of the file.
    pub(super) fn root_name(&self, Place { id, nodes, .. }: Place) -> Option<String> {
        let own = self.role(id, nodes).root.as_ref().filter(|_| id < nodes);
        own.or(self.keys.root.as_ref()).map(|name| name.get_ref().clone())
    }

    pub(crate) fn root(&self, place: Place) -> &Arc<Root> {
        &self.roots[&self.root_name(place)]
    }

    /// Looks up the user of each role, and then that of the driver.
    pub(super) fn read_settings(&self) -> Result<Vec<Settings>, String> {
        let roles = self.roles.iter().map(|role| (role.root.as_ref(), role.user.as_ref()));
        let mut all = Vec::new();
        for (root, user) in roles.chain(self.keys.driver.is_some().then_some((None, None))) {
            let root = &self.roots[&root.or(self.keys.root.as_ref()).map(|name| name.get_ref().clone())];
            let account = user.or(self.keys.user.as_ref()).map(|user| root.account(user)).transpose()?;
            all.push(Settings { account, lacks_ipv6: self.keys.ipv6 == Some(false) });
        }
        Ok(all)
    }

    pub(crate) fn settings(&self, Place { id, nodes, .. }: Place) -> Settings {
        let number = if id < nodes { self.role_number(id, nodes) } else { self.roles.len() };
        self.settings.get(number).cloned().unwrap_or_default()
    }

    /// A role's name stands for its first node, and `ROLE-INDEX` for each of them.
    pub(crate) fn host_names(&self, nodes: u8) -> Vec<(u8, String)> {
        let mut names = Vec::new();
        for (number, Role { name, .. }) in self.roles.iter().enumerate().filter(|(_, role)| !role.name.is_empty()) {
            names.push((self.nodes_of(number, nodes).start, name.clone()));
            names.extend(self.nodes_of(number, nodes).enumerate().map(|(index, id)| (id, format!("{name}-{index}"))));
        }
        names
    }

    /// The name by which other machines know this one.
    pub(crate) fn host_name(&self, id: u8) -> String {
        self.roster.names.get(&id).cloned().unwrap_or_else(|| format!("n{id}"))
    }

    /// The file's folder at the start of a path that goes on like this. Only its real path has all of its parents.
    pub(super) fn here_before(&self, rest: &str) -> &str {
        let names = rest.split('/').filter(|name| !["", "."].contains(name));
        if names.take_while(|name| *name == "..").count() > PARENTS { &self.here } else { HERE }
    }

    /// A name with a slash is relative to the file. Any other name is looked up in `PATH`.
    pub(super) fn locate(&self, name: &str, place: Place) -> Result<PathBuf, String> {
        if name.contains('/') {
            return Ok(Path::new(self.here_before(name)).join(name));
        }
        let folders = self.environment(place)?.into_iter().find(|(name, _)| name == "PATH").map(|(_, value)| value);
        self.root(place).find_program(name, folders.as_deref())
    }

    /// The `PATH` of each root, for the programs that commands name, and that scripts beside the file do.
    pub(super) fn read_search_paths(&self) -> Result<BTreeMap<Option<String>, String>, String> {
        let mut programs: BTreeMap<_, BTreeSet<String>> = BTreeMap::new();
        for (command, place) in self.commands() {
            let words = self.words(command, place)?;
            let scripts = words.iter().enumerate().filter(|(position, _)| command.is_script(*position));
            let mut named: Vec<_> = scripts.flat_map(|(_, script)| shell::programs(script)).collect();
            named.extend(shell::program_among(words.iter().map(String::as_str)).map(String::from));
            let files = named.iter().chain(&words).filter(|it| it.starts_with(HERE) || it.starts_with("./"));
            let texts = files.filter_map(|file| self.root(place).shell_script(&Path::new(HERE).join(file)));
            let of_files: Vec<_> = texts.flat_map(|text| shell::programs(&text)).collect();
            named.extend(of_files);
            let path = |name: &String| if name.contains('/') { Path::new(HERE).join(name) } else { name.into() };
            let of_env: Vec<_> = named.iter().filter_map(|it| self.root(place).program_behind_env(&path(it))).collect();
            let plain = named.into_iter().chain(of_env).filter(|name| !name.contains('/'));
            programs.entry(self.root_name(place)).or_default().extend(plain);
        }
        let path = |(root, names): (Option<String>, _)| self.roots[&root].search_path(&names).map(|path| (root, path));
        Ok(programs.into_iter().filter_map(path).collect())
    }

    /// Writes an archive of what runs have used of each root, a cluster file with those roots, and a list of the files.
    pub(crate) fn pack(&self, folder: &Path) -> io::Result<PackedRoots> {
        let mut omissions = BTreeMap::new();
        let mut written = vec!["cluster.toml".to_string(), "files.txt".into()];
        let mut list = Vec::new();
        let mut archives = BTreeMap::new();
        for (number, (name, root)) in self.roots.iter().enumerate() {
            let archive = format!("root-{number}.tar");
            writeln!(list, "{archive}:")?;
            for Packed { path, size, omission } in
                root.pack(BufWriter::new(File::create_new(folder.join(&archive))?))?
            {
                let path = path.escape_ascii().to_string();
                writeln!(list, "{size:>12} {path}")?;
                omissions.extend(omission.map(|omission| (beside_cluster_file(&path), omission)));
            }
            archives.insert(name.as_ref(), format!("\"{archive}\""));
            written.push(archive);
        }
        let mut text = self.text.clone();
        let mut values: Vec<_> = self.roles.iter().flat_map(|role| &role.root).chain(&self.keys.root).collect();
        values.sort_by_key(|value| std::cmp::Reverse(value.span().start));
        for value in values {
            text.replace_range(value.span(), &archives[&Some(value.get_ref())]);
        }
        if let Some(archive) = archives.get(&None) {
            text = format!("root = {archive}\n{}", text.trim_start_matches('\u{FEFF}'));
        }
        let mut text = text.into_bytes();
        omissions.extend(self.secrets.blank(&mut text).map(|omission| (written[0].clone().into(), omission)));
        std::fs::write(folder.join(&written[0]), text)?;
        std::fs::write(folder.join(&written[1]), list)?;
        Ok(PackedRoots { written, omissions })
    }
}
