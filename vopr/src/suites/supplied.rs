//! `vopr/supplied` in a checkout of Kimberlite: the test of its server, which vopr writes before each build and Git ignores.
//!
//! A file of `vopr/server` takes the place of the one with the same path. A record has the hash of each file as it was
//! written, so that an edit in the wrong folder is refused, and not overwritten.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use super::{renames, server_files};
use engine::base::error::Error;
use engine::base::files::Existing;
use engine::base::{files, text};

pub(crate) const FOLDER: &str = "vopr/supplied";
pub(crate) const OWN: &str = "vopr/server";
const RECORD: &str = ".written.json";
/// The test reads them, so it gets them with the entries that they inherit.
const LISTS: [&str; 2] = ["known.toml", "known-cluster.toml"];

/// A cluster file or a `vopr.toml` that expects the test in the checkout, with the paths of the supplied test.
pub(crate) fn moved(text: &str) -> String {
    let changes = [
        ("{here}/known", "{here}/../supplied/known"),
        ("\"vopr/server/cluster/", "\"vopr/supplied/cluster/"),
        ("\"vopr/server/silent.toml", "\"vopr/supplied/silent.toml"),
        ("\"vopr/server/tenants.toml", "\"vopr/supplied/tenants.toml"),
        ("cd vopr/server && ", "cd vopr/supplied && "),
        ("--release --target-dir target\"", "--release --target-dir ../server/target\""),
    ];
    changes.iter().fold(text.to_string(), |text, (old, new)| text.replace(old, new))
}

fn read(path: &Path) -> Result<Option<String>, Error> {
    path.exists().then(|| files::read_toml(path, "a file of the server's test")).transpose()
}

/// Adds the files of `own/folder` and below.
fn add_folder(own: &Path, folder: &str, all: &mut BTreeMap<String, String>) -> Result<(), Error> {
    for entry in fs::read_dir(own.join(folder)).into_iter().flatten().flatten() {
        let name = format!("{folder}/{}", entry.file_name().display());
        if entry.file_type().is_ok_and(|kind| kind.is_dir()) {
            add_folder(own, &name, all)?;
        } else if entry.path().extension().is_some_and(|it| ["rs", "toml", "txt"].iter().any(|own| it == *own)) {
            all.extend(read(&entry.path())?.map(|text| (name, text)));
        }
    }
    Ok(())
}

/// The content of the folder.
fn wanted(root: &Path) -> Result<BTreeMap<String, String>, Error> {
    let (own, mut all) = (root.join(OWN), BTreeMap::from([(".gitignore".to_string(), "*\n".to_string())]));
    let renames = read(&root.join("vopr/adapter/renames.txt"))?.unwrap_or_default();
    for (name, text) in server_files::all() {
        let text = match read(&own.join(&name))? {
            Some(copy) => copy,
            None if Path::new(&name).extension().is_some_and(|it| it == "rs") => {
                renames::apply(&renames, &text).map_err(Error::usage)?
            }
            None => text,
        };
        all.insert(name, text);
    }
    for folder in ["gate", "cluster"] {
        add_folder(&own, folder, &mut all)?;
    }
    for name in LISTS {
        let (path, wrong) = (own.join(name), |why| Error::usage(format!("{OWN}/{name}: {why}")));
        let list = read(&path)?.unwrap_or_default();
        let inherited = engine::stored::built_in::inherited(&list).map_err(wrong)?;
        all.insert(name.into(), list + &inherited.text);
    }
    Ok(all)
}

fn hash(text: &str) -> String {
    blake3::hash(text.as_bytes()).to_hex()[..16].to_string()
}

/// Brings the folder up to date. A file with the right content keeps its time, so that Cargo does not build it again.
pub(super) fn write(root: &Path) -> Result<(), Error> {
    let (folder, all) = (root.join(FOLDER), wanted(root)?);
    let cannot = |error| Error::io("write to", &folder, &error, "make it writable");
    fs::create_dir_all(&folder).map_err(cannot)?;
    // The suites of one command may start at once.
    let _lock = files::lock_folder_of(&folder.join(RECORD)).map_err(cannot)?;
    let record = read(&folder.join(RECORD))?.unwrap_or_default();
    let recorded: BTreeMap<String, String> = serde_json::from_str(&record).unwrap_or_default();
    let is_inside = |name: &&String| Path::new(name).is_relative() && !name.contains("..");
    for name in all.keys().chain(recorded.keys().filter(is_inside)) {
        let (path, new) = (folder.join(name), all.get(name));
        let present = read(&path)?;
        if present.as_ref() == new {
            continue;
        }
        if present.is_some_and(|text| recorded.get(name) != Some(&hash(&text))) {
            let name = text::printable(name);
            return Err(Error::usage(format!(
                "{FOLDER}/{name} was edited, but vopr writes that folder; move the file to {OWN}/{name}, or delete it"
            )));
        }
        new.map_or_else(|| fs::remove_file(&path), |text| replace(&path, text)).map_err(cannot)?;
    }
    let hashes: BTreeMap<_, _> = all.iter().map(|(name, text)| (name.clone(), hash(text))).collect();
    if hashes != recorded {
        replace(&folder.join(RECORD), &serde_json::json!(hashes).to_string()).map_err(cannot)?;
    }
    Ok(())
}

fn replace(path: &Path, text: &str) -> std::io::Result<()> {
    path.parent().map(fs::create_dir_all).transpose()?;
    files::write(path, Existing::Own, text.as_bytes())?;
    #[cfg(unix)]
    if text.starts_with("#!") {
        fs::set_permissions(path, std::os::unix::fs::PermissionsExt::from_mode(0o755))?;
    }
    Ok(())
}
