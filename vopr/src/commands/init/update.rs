//! `vopr init --update`: brings the generated files of a checkout of Kimberlite to this release. No edit is lost.
//!
//! A record has the hash of each file as it was generated, and so tells the user's edits from vopr's.

use std::collections::BTreeMap;
use std::fmt::Write;
use std::fs;
use std::io::ErrorKind;
use std::path::{Component, Path};

use crate::commands::scaffold::Files;
use crate::suites::{server_files, supplied};
use engine::base::error::Error;
use engine::base::files::Existing;
use engine::base::{files, text};

const RECORD: &str = "vopr/generated.txt";
const GATE: &str = "vopr/server/gate";

/// Git may have changed the ends of lines.
fn hash(text: &str) -> String {
    blake3::hash(text.replace("\r\n", "\n").as_bytes()).to_hex()[..16].to_string()
}

/// Cargo rewrites these, so their hashes say nothing.
fn is_lock(name: &str) -> bool {
    name.ends_with("Cargo.lock")
}

/// The record of these files, as one more file.
pub(super) fn record(all: &Files) -> (String, String) {
    let mut text = "# The files as `vopr init` wrote them. `vopr init --update` keeps those that differ.\n".to_string();
    for (name, content) in all.iter().filter(|(name, _)| !is_lock(name)) {
        let _ = writeln!(text, "{} {name}", hash(content));
    }
    (RECORD.into(), text)
}

fn read(root: &Path, name: &str) -> Result<Option<String>, Error> {
    let path = root.join(name);
    path.exists().then(|| files::read_to_edit(&path, "a generated file")).transpose()
}

fn hashes(record: &str) -> BTreeMap<&str, &str> {
    let lines = record.lines().filter(|line| !line.starts_with('#'));
    lines.filter_map(|line| line.split_once(' ')).map(|(hash, name)| (name, hash)).collect()
}

/// Without `--update`, leaves out what would not fit the files of another release. Returns a note if there are such.
pub(super) fn keep_earlier(root: &Path, all: &mut Files) -> Result<Option<String>, Error> {
    let earlier = read(root, RECORD)?.unwrap_or_default();
    if !root.join("vopr/Cargo.toml").exists() || hashes(&earlier) == hashes(&record(all).1) {
        all.push(record(all));
        return Ok(None);
    }
    let has_server = root.join(GATE).exists();
    let is_coupled = |name: &str| name.starts_with("vopr/adapter/") || has_server && name.starts_with("vopr/server/");
    all.retain(|(name, _)| !is_coupled(name) || root.join(name).exists());
    Ok(Some("another version of vopr has written vopr/; `vopr init --update` brings it up to date".into()))
}

fn remove(root: &Path, name: &str) -> Result<(), Error> {
    match fs::remove_file(root.join(name)) {
        Err(error) if error.kind() != ErrorKind::NotFound => {
            Err(Error::io("remove", &root.join(name), &error, "make it writable, and run this again"))
        }
        _ => Ok(()),
    }
}

/// What makes room for the new files. All is read before anything is changed.
#[derive(Default)]
struct Changes {
    removed: Vec<String>,
    /// These become `NAME.old`.
    set_aside: Vec<String>,
    /// These are written as `NAME.new`.
    offered: Files,
}

fn changes(root: &Path, all: &Files) -> Result<Changes, Error> {
    let earlier = read(root, RECORD)?.unwrap_or_default();
    let (mut recorded, mut changes) = (hashes(&earlier), Changes::default());
    for (name, new) in all.iter().filter(|(name, _)| !is_lock(name)) {
        let generated = recorded.remove(name.as_str());
        let Some(present) = read(root, name)?.filter(|it| hash(it) != hash(new)) else { continue };
        let is_ours = name.contains("vopr") || present.contains("VOPR_FUZZ_TARGETS");
        match generated {
            Some(generated) if generated == hash(new) => {}
            Some(generated) if generated == hash(&present) => changes.removed.push(name.clone()),
            // Earlier releases kept no record. Other files may never have been vopr's.
            None if earlier.is_empty() && is_ours => changes.set_aside.push(name.clone()),
            _ => changes.offered.push((format!("{name}.new"), new.clone())),
        }
    }
    // An edited file of the server's test stays, and takes the place of the supplied one.
    for (name, new) in server_files::all().into_iter().map(|(name, new)| (format!("{}/{name}", supplied::OWN), new)) {
        let Some(present) = read(root, &name)? else { continue };
        match recorded.get(name.as_str()) {
            Some(generated) if ![hash(&present), hash(&new)].iter().any(|it| it == generated) => {
                changes.offered.push((format!("{name}.new"), new));
            }
            None if earlier.is_empty() => changes.set_aside.push(name),
            _ => {}
        }
    }
    let own = root.canonicalize().unwrap_or_default().join("vopr");
    for (name, generated) in recorded {
        let is_plain = Path::new(name).components().all(|part| matches!(part, Component::Normal(_)));
        let is_own = is_plain && root.join(name).canonicalize().is_ok_and(|path| path.starts_with(&own));
        if is_own && read(root, name)?.is_some_and(|text| hash(&text) == generated) {
            changes.removed.push(name.into());
        }
    }
    let sources = fs::read_dir(root.join(GATE)).into_iter().flatten().flatten().filter(|_| earlier.is_empty());
    let sources = sources.filter(|entry| entry.path().extension().is_some_and(|it| it == "rs"));
    let sources = sources.map(|entry| format!("{GATE}/{}", entry.file_name().display()));
    let sources: Vec<_> = sources.filter(|name| !changes.set_aside.contains(name)).collect();
    changes.set_aside.extend(sources);
    Ok(changes)
}

/// Changes the paths in the edited files that expect the server's test in the checkout. Returns the names of those files.
fn redirect(root: &Path) -> Result<Vec<String>, Error> {
    let mut changed = Vec::new();
    for name in ["vopr.toml", "vopr/server/gate.toml", "vopr/server/cluster.toml"] {
        let Some(text) = read(root, name)?.filter(|text| supplied::moved(text) != *text) else { continue };
        let (path, text) = (root.join(name), supplied::moved(&text));
        files::write(&path, Existing::Edit, text.as_bytes())
            .map_err(|error| Error::io("write", &path, &error, "make it writable"))?;
        changed.push(name.into());
    }
    Ok(changed)
}

/// Removes the outdated files, so that `all` can be written. Returns notes on what the user has to look at.
pub(super) fn make_room(root: &Path, all: &mut Files) -> Result<Vec<String>, Error> {
    let Changes { removed, set_aside, offered } = changes(root, all)?;
    let old: Vec<_> = set_aside.iter().map(|name| format!("{name}.old")).collect();
    let new: Vec<_> = offered.iter().map(|(name, _)| name.clone()).collect();
    if let Some(name) = old.iter().chain(&new).find(|name| root.join(name).exists()) {
        return Err(Error::usage(format!("{} is in the way; merge and remove it first", text::printable(name))));
    }
    for (name, old) in set_aside.iter().zip(&old) {
        let path = root.join(name);
        fs::rename(&path, root.join(old)).map_err(|error| Error::io("rename", &path, &error, "make it writable"))?;
    }
    let folders = removed.iter().chain(&set_aside).filter_map(|name| name.strip_suffix("Cargo.toml"));
    let locks = folders.map(|folder| format!("{folder}Cargo.lock"));
    let locks = locks.filter(|lock| lock.starts_with(supplied::OWN) || all.iter().any(|(name, _)| name == lock));
    removed.iter().cloned().chain(locks).chain([RECORD.into()]).try_for_each(|name| remove(root, &name))?;
    let has_supplied_test = all.iter().any(|(_, text)| text.contains(supplied::FOLDER));
    let redirected = if has_supplied_test { redirect(root)? } else { Vec::new() };
    let gone = removed.into_iter().filter(|name| all.iter().all(|(new, _)| new != name));
    let (of_test, mut gone): (Vec<_>, Vec<_>) = gone.partition(|name| name.starts_with(supplied::OWN));
    if !of_test.is_empty() {
        gone.push(format!("{} files in {}, which vopr now supplies itself", of_test.len(), supplied::OWN));
        for folder in [".cargo", "cluster", "gate/cluster", "gate"] {
            // Only an empty one goes.
            let _ = fs::remove_dir(root.join(supplied::OWN).join(folder));
        }
    }
    all.push(record(all));
    all.extend(offered);
    let notes = [
        ("these files are no longer needed, and were removed", gone),
        ("your edits of these files are kept, and their paths now lead to the test that vopr supplies", redirected),
        ("you have edited files that vopr has changed, too; merge these into them", new),
        ("if you had edited these files, carry your edits over; then remove them", old),
    ];
    let note = |(words, names): (&str, Vec<String>)| {
        names.iter().fold(format!("{words}:"), |note, name| note + "\n    " + &text::printable(name))
    };
    Ok(notes.into_iter().filter(|(_, names)| !names.is_empty()).map(note).collect())
}
