//! A copy of a store's findings and logs in the form of a data directory, for `vopr stats` and the dashboard. It writes
//! nothing to the store.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};

use sim::observers::coverage::MAP_SIZE;

use crate::base::error::Error;
use crate::base::files::{self, Existing};
use crate::base::terminal::{DOUBTFUL, grouped, styled};
use crate::campaigns::campaign_log::{self, Counted, Record};
use crate::campaigns::data_dir::FILES_MAX;
use crate::search::sharing::layout::{self, FINDINGS, LOGS, MINIMIZED, ROOT};
use crate::search::sharing::skipped::Skipped;
use crate::search::sharing::store::{Got, Listed, Store};
use crate::search::sharing::{findings, rounds, short_log};

/// The number of objects of a folder that are listed.
const LISTED_MAX: usize = 100_000;
/// The newest objects of a folder are copied, up to these bytes and [`FILES_MAX`].
const BYTES_MAX: u64 = 256 << 20;
/// The number of objects that are read at the same time.
const AT_ONCE: usize = 16;
/// No campaign counts further, and sums of such counts do not overflow.
const COUNT_MAX: u64 = 1 << 44;

/// The copy of a store.
pub struct Fleet {
    store: Store,
    directory: PathBuf,
    /// The objects that were read, as they were then.
    findings: BTreeMap<String, Listed>,
    logs: BTreeMap<String, Listed>,
    /// When the campaign of each sound log began, and its lines.
    lines: BTreeMap<String, (u64, Vec<u8>)>,
    skipped: Skipped,
    /// Whether a warning has said that objects are left out.
    has_left_out: bool,
}

impl Fleet {
    /// The copy of the store at `url`, in a folder of its own below `data_directory`. [`Fleet::refresh`] fills it.
    pub fn at(url: &str, data_directory: &Path) -> Result<Self, Error> {
        let store = Store::at(url)?;
        let directory = data_directory.join("fleet").join(&blake3::hash(url.as_bytes()).to_hex()[..8]);
        let (findings, logs, lines, skipped) = Default::default();
        Ok(Fleet { store, directory, findings, logs, lines, skipped, has_left_out: false })
    }

    /// The folder of the copy.
    pub fn directory(&self) -> &Path {
        &self.directory
    }

    /// Reads what has changed in the store. Returns warnings.
    pub fn refresh(&mut self) -> Result<Vec<String>, Error> {
        let url = self.store.url().to_string();
        let away = |error: io::Error| {
            let next = "check --share, and that a campaign has shared there";
            Error::Io(format!("cannot read {url}: {}; {next}", rounds::words(&error)))
        };
        let mut warnings = Vec::new();
        let logs = self.newest(LOGS, |name| layout::campaign_of(name).is_some(), &mut warnings).map_err(away)?;
        let findings = self.newest(FINDINGS, layout::is_finding, &mut warnings).map_err(away)?;
        if logs.is_empty() && findings.is_empty() {
            return Err(away(io::Error::other(format!("{ROOT} has no log and no finding"))));
        }
        files::prepare(&self.directory, "choose another with --data-dir")?;
        let directory = self.directory.clone();
        let no_room = |error| Error::io("write to", &directory, &error, "choose another with --data-dir");
        for objects in changed(&mut self.findings, &findings).chunks(AT_ONCE) {
            for (object, got) in objects.iter().zip(self.read(objects, findings::read).map_err(away)?) {
                let file = directory.join(&object.name);
                match self.bytes_of(FINDINGS, object, got) {
                    Some(bytes) => files::write(&file, Existing::Own, &bytes).map_err(no_room)?,
                    None => drop(std::fs::remove_file(file)),
                }
                self.findings.insert(object.name.clone(), object.clone());
            }
        }
        // What the store no longer has goes, but not what `vopr minimize` wrote beside a file that stays.
        let is_gone = |name: &str| {
            let original = name.replace(MINIMIZED, ".kmb");
            layout::is_finding(name) && !self.findings.contains_key(name) && !self.findings.contains_key(&original)
        };
        for entry in directory.read_dir().map_err(no_room)?.map_while(Result::ok) {
            if entry.file_name().to_str().is_some_and(is_gone) {
                std::fs::remove_file(entry.path()).map_err(no_room)?;
            }
        }
        self.read_logs(&logs).map_err(away)?;
        let mut campaigns: Vec<_> = self.lines.values().collect();
        campaigns.sort_by_key(|(began, _)| *began);
        let log: Vec<&[u8]> = campaigns.iter().map(|(_, lines)| &lines[..]).collect();
        files::write(&directory.join(campaign_log::NAME), Existing::Own, &log.concat()).map_err(no_room)?;
        warnings.extend(self.skipped.warning(&url));
        Ok(warnings)
    }

    /// The newest objects of a folder that have a name of the layout.
    fn newest(&mut self, folder: &str, fits: fn(&str) -> bool, warnings: &mut Vec<String>) -> io::Result<Vec<Listed>> {
        let (mut listed, foreign): (Vec<_>, Vec<_>) =
            self.store.list(folder, LISTED_MAX)?.into_iter().partition(|object| fits(&object.name));
        for object in foreign {
            self.skipped.add_foreign(folder, &object.name);
        }
        listed.sort_by_key(|object| std::cmp::Reverse(object.modified));
        let (all, mut bytes) = (listed.len(), 0);
        listed.truncate(FILES_MAX);
        listed.retain(|object| {
            // A larger one is not read.
            bytes += if object.size > short_log::BYTES_MAX { 0 } else { object.size };
            bytes <= BYTES_MAX
        });
        if listed.len() < all && !std::mem::replace(&mut self.has_left_out, true) {
            let (shown, warning) = (grouped(listed.len() as u64), styled(DOUBTFUL, "warning:"));
            warnings.push(format!("{warning} only {shown} objects of {folder} are shown; delete old ones"));
        }
        Ok(listed)
    }

    /// Reads several objects at the same time.
    fn read(&self, objects: &[Listed], read: fn(&Store, &str) -> io::Result<Got>) -> io::Result<Vec<Got>> {
        std::thread::scope(|scope| {
            let readers: Vec<_> = objects.iter().map(|it| scope.spawn(move || read(&self.store, &it.name))).collect();
            readers.into_iter().map(|reader| reader.join().expect("reading does not panic")).collect()
        })
    }

    fn bytes_of(&mut self, folder: &str, object: &Listed, got: Got) -> Option<Vec<u8>> {
        match got {
            Got::Bytes(bytes) => return Some(bytes),
            Got::Unreadable(why) => self.skipped.add(folder, &object.name, &why),
            Got::Gone => {}
        }
        None
    }

    fn read_logs(&mut self, listed: &[Listed]) -> io::Result<()> {
        let read = |store: &Store, name: &str| store.get(&format!("{LOGS}/{name}"), short_log::BYTES_MAX);
        for objects in changed(&mut self.logs, listed).chunks(AT_ONCE) {
            for (object, got) in objects.iter().zip(self.read(objects, read)?) {
                self.lines.remove(&object.name);
                match self.bytes_of(LOGS, object, got).map(|bytes| checked(&object.name, &bytes)) {
                    Some(Ok(lines)) => drop(self.lines.insert(object.name.clone(), lines)),
                    Some(Err(why)) => self.skipped.add(LOGS, &object.name, why),
                    None => {}
                }
                self.logs.insert(object.name.clone(), object.clone());
            }
        }
        self.lines.retain(|name, _| self.logs.contains_key(name));
        Ok(())
    }
}

/// The objects of a listing that were not read as they are now. Forgets those that are not listed.
fn changed(read: &mut BTreeMap<String, Listed>, listed: &[Listed]) -> Vec<Listed> {
    let names: BTreeSet<_> = listed.iter().map(|object| &object.name).collect();
    read.retain(|name, _| names.contains(name));
    listed.iter().filter(|object| read.get(&object.name) != Some(object)).cloned().collect()
}

/// When the campaign of a log began, and its lines. They get the campaign of the object's name, so that they cannot be
/// taken for another's.
fn checked(name: &str, bytes: &[u8]) -> Result<(u64, Vec<u8>), &'static str> {
    let (mut began, mut lines) = (None, Vec::new());
    for text in bytes.split(|byte| *byte == b'\n').filter(|text| !text.is_empty()) {
        serde_json::from_slice::<serde::de::IgnoredAny>(text).map_err(|_| "damaged: a line is no JSON")?;
        // A later vopr may write other kinds of lines.
        let Ok(mut line) = serde_json::from_slice::<Counted>(text) else { continue };
        match (&line.line.record, began) {
            (Record::Started(started), None) if started.jobs as u64 <= COUNT_MAX => began = Some(line.line.at),
            (Record::Started(_), _) | (_, None) => return Err("not the log of one campaign"),
            (Record::Progress(it), _)
                if it.reached.states.max(it.reached.once).max(it.reached.twice) > MAP_SIZE
                    || it.runs.max(it.deaths).max(it.milliseconds) > COUNT_MAX =>
            {
                return Err("it has impossible numbers");
            }
            _ => {}
        }
        line.line.campaign = layout::campaign_of(name);
        line.append_to(&mut lines);
    }
    began.map(|began| (began, lines)).ok_or("not the log of one campaign")
}
