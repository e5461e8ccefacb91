//! The exchange of findings. A finding is named by its cause, and the first to create that name has saved the cause for all.
//!
//! Nothing records what was sent: a finding of the data directory is due while the store's listing lacks it.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};

use crate::base::files::{self, Existing};
use crate::campaigns::data_dir::FILES_MAX;
use crate::search::sharing::layout::{self, FINDINGS, MINIMIZED};
use crate::search::sharing::skipped::Skipped;
use crate::search::sharing::store::{Got, Listed, Store};
use crate::stored::by_system::is_of_tested;
use crate::stored::kmb::{self, FILE_BYTES_MAX, Failure};

/// The number of findings that are read in a round.
const OF_A_ROUND: usize = 256;
/// The bytes of findings that a campaign reads at all, since they go to its disk.
const BYTES_MAX: u64 = 256 << 20;

/// Reads the finding of this name, and checks that the name fits its content. `Unreadable` says why it is skipped.
pub(super) fn read(store: &Store, name: &str) -> io::Result<Got> {
    let got = store.get(&format!("{FINDINGS}/{name}"), FILE_BYTES_MAX as u64)?;
    let Got::Bytes(bytes) = &got else { return Ok(got) };
    Ok(match Failure::decode(bytes).map(|kmb| layout::findings_of(&kmb)) {
        Ok(own) if own.iter().any(|own| own == name || layout::minimized(own) == name) => got,
        Ok(_) => Got::Unreadable("of another system or signature than its name says".to_string()),
        // The advice after the reason is for a file of the user's own.
        Err(error) => {
            Got::Unreadable(error.to_string().split([';', '(']).next().unwrap_or_default().trim().to_string())
        }
    })
}

/// A finding of this data directory.
struct Own {
    file: PathBuf,
    /// Whether it is to take the place of the store's, which is damaged or no longer shows the cause.
    replaces: bool,
}

/// The findings of a campaign and of the store.
pub(super) struct Findings {
    directory: PathBuf,
    group: String,
    /// By their names in the store.
    own: BTreeMap<String, Own>,
    /// The names of those that this campaign saved.
    saved: BTreeSet<String>,
    /// The names of own ones that the store may lack.
    unsent: BTreeSet<String>,
    /// The objects that were read, as they were then, and whether they were sound.
    read: BTreeMap<String, (Listed, bool)>,
    bytes_read: u64,
    /// The numbers of files that were sent and received.
    pub tally: (usize, usize),
}

impl Findings {
    /// For a campaign of this group in this data directory.
    pub(super) fn new(directory: PathBuf, group: String) -> Self {
        let (own, saved, unsent, read) = Default::default();
        Findings { directory, group, own, saved, unsent, read, bytes_read: 0, tally: (0, 0) }
    }

    /// Notes a file that the log names. `is_new`: this campaign saved it.
    pub(super) fn add(&mut self, file: &Path, is_new: bool) {
        // The log may contain any path, so the file is looked up in the data directory only.
        let file = self.directory.join(file.file_name().unwrap_or_default());
        let Ok(kmb) = Failure::read_stored(&file) else { return };
        let Some(name) = layout::findings_of(&kmb).into_iter().find(|it| it.starts_with(&self.group)) else { return };
        if !is_of_tested(&kmb) || (is_new && !self.saved.insert(name.clone())) {
            return;
        }
        // A worker replays the files of a cause before it saves another, so the earlier ones do not show it any more.
        let had_one = self.own.contains_key(&name) || self.directory.join(layout::received(&name)).exists();
        self.own.insert(name.clone(), Own { file, replaces: is_new && had_one && kmb.expected.is_some() });
        self.unsent.insert(name);
    }

    /// The number of findings that the store may lack.
    pub(super) fn unsent(&self) -> usize {
        self.unsent.len()
    }

    /// Whether this campaign has saved a finding.
    pub(super) fn has_saved(&self) -> bool {
        !self.saved.is_empty()
    }

    /// Receives what is new in the store, and sends what it lacks.
    pub(super) fn exchange(&mut self, store: &Store, skipped: &mut Skipped) -> io::Result<()> {
        let mut listed = store.list(FINDINGS, FILES_MAX)?;
        if listed.len() == FILES_MAX {
            skipped.add(FINDINGS, "*", &format!("all after the first {FILES_MAX}"));
        }
        listed.retain(|object| object.name.starts_with(&self.group));
        let is_read = |object: &Listed| self.read.get(&object.name).is_some_and(|(read, _)| read == object);
        let new = listed.iter().filter(|object| !is_read(object) && !object.name.ends_with(MINIMIZED));
        for object in new.take(OF_A_ROUND).collect::<Vec<_>>() {
            let is_sound = self.receive(store, skipped, &object.name)?;
            self.read.insert(object.name.clone(), (object.clone(), is_sound));
        }
        let names: BTreeSet<&str> = listed.iter().map(|object| object.name.as_str()).collect();
        self.read.retain(|name, _| names.contains(name.as_str()));
        for (name, own) in &mut self.own {
            let smaller = layout::minimized(name);
            let key = |name: &str| format!("{FINDINGS}/{name}");
            let replaces = own.replaces || self.read.get(name).is_some_and(|(_, is_sound)| !is_sound);
            // Whoever deletes a file does not want it sent.
            let content = |file: &Path, is_due: bool| is_due.then(|| kmb::read_stored(file).ok()).flatten();
            if let Some(bytes) = content(&own.file, replaces || !names.contains(name.as_str())) {
                let is_sent = if replaces {
                    store.delete(&key(&smaller))?;
                    store.put(&key(name), &bytes).map(|()| true)?
                } else {
                    store.create(&key(name), &bytes)?
                };
                self.tally.0 += usize::from(is_sent);
                self.read.remove(name);
            }
            own.replaces = false;
            let lacks_smaller = replaces || !names.contains(smaller.as_str());
            if let Some(bytes) = content(&own.file.with_extension("min.kmb"), lacks_smaller) {
                store.create(&key(&smaller), &bytes)?;
            }
            self.unsent.remove(name);
        }
        Ok(())
    }

    /// Writes a finding of another campaign to the data directory. Returns false if the object is damaged.
    fn receive(&mut self, store: &Store, skipped: &mut Skipped, name: &str) -> io::Result<bool> {
        if !layout::is_finding(name) {
            skipped.add_foreign(FINDINGS, name);
            return Ok(false);
        }
        if self.bytes_read >= BYTES_MAX {
            skipped.add(FINDINGS, name, &format!("{BYTES_MAX} bytes of findings were read before it"));
            return Ok(true);
        }
        match read(store, name)? {
            Got::Bytes(bytes) => {
                self.bytes_read += bytes.len() as u64;
                let file = self.directory.join(layout::received(name));
                // All clusters have had one group in stores of earlier releases.
                let is_due = !self.own.contains_key(name) && Failure::decode(&bytes).is_ok_and(|it| is_of_tested(&it));
                if is_due && kmb::read_stored(&file).ok().is_none_or(|there| there != bytes) {
                    files::write(&file, Existing::Own, &bytes)
                        .map_err(|error| io::Error::other(format!("cannot write {}: {error}", file.display())))?;
                    self.tally.1 += 1;
                }
                Ok(true)
            }
            Got::Gone => Ok(true),
            Got::Unreadable(why) => {
                skipped.add(FINDINGS, name, &why);
                Ok(false)
            }
        }
    }
}
