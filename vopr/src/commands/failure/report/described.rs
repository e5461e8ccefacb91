//! The parts of a report about a system that a file describes: the versions of its programs, and the files that a replay needs.

use std::collections::BTreeSet;
use std::fmt::Write;
use std::path::{Component, Path, PathBuf};

use engine::base::error::Error;
use engine::base::text::markdown;
use engine::base::{files, format};
use engine::systems::Engine;
use scenarios::described::{Description, Omission};

use super::CLUSTER;
use super::omissions::Omissions;

/// The maximum size of a copied file. A larger one is a server's program, which the maintainer has.
const COPIED_BYTES_MAX: u64 = 4 << 20;

/// The file that describes the system, and the programs of its nodes with their versions.
pub(super) struct Described {
    pub description: &'static dyn Description,
    pub file: PathBuf,
    pub programs: Vec<(PathBuf, Option<String>)>,
}

impl Described {
    /// The folder to which the paths in the file are relative.
    pub fn folder(&self) -> PathBuf {
        self.file.canonicalize().ok().and_then(|file| Some(file.parent()?.into())).unwrap_or_else(|| ".".into())
    }

    /// A section that identifies the programs. For Java or Python that is only the runtime, so the log is quoted, too.
    pub fn versions(&self, engine: &Engine) -> Result<String, Error> {
        let mut text = String::from(
            "## Versions\n\nThe replay needs these programs. A relative path starts at the folder `cluster`.\n\n\
             | program | `--version` | BLAKE3 |\n| --- | --- | --- |\n",
        );
        for (program, version) in &self.programs {
            let mut hasher = blake3::Hasher::new();
            let read = std::fs::File::open(program).and_then(|file| hasher.update_reader(file));
            let hash = read.map_err(|error| Error::io("read", program, &error, "check its rights"))?.finalize();
            let name = markdown(&format::path(program.strip_prefix(self.folder()).unwrap_or(program)));
            let version = markdown(&format!("{:.200}", version.as_deref().unwrap_or("none printed")));
            let _ = writeln!(text, "| {name} | {version} | {hash} |");
        }
        if let Some(note) = engine.notes().iter().find(|note| states_a_version(&note.line)) {
            let line = format::printable(&format!("{:.500}", note.line));
            let _ = write!(text, "\nThe first version in the log of node {}:\n\n    {line}\n", note.replica.0);
        }
        Ok(text + "\n")
    }

    /// The file itself, and then the small files in its folder that it names or that a process has `read`, all
    /// without credentials.
    pub fn files(&self, read: &BTreeSet<PathBuf>, omissions: &mut Omissions) -> Result<Vec<(String, Vec<u8>)>, Error> {
        let (content, folder) = (files::read_toml(&self.file, "file of a cluster")?, self.folder());
        let words = content.split(|symbol: char| symbol.is_whitespace() || "\"'=,".contains(symbol));
        let mut names: BTreeSet<_> =
            words.filter_map(|word| word.strip_prefix("./").or(word.strip_prefix("{here}/"))).collect();
        // A folder with an installed server also has its libraries and its data files.
        let top = |path: &Path| path.strip_prefix(&folder).ok()?.iter().next().map(ToOwned::to_owned);
        let installed: Vec<_> = self.programs.iter().filter_map(|(program, _)| top(program)).collect();
        let own = read.iter().filter(|path| top(path).is_some_and(|top| !installed.contains(&top)));
        names.extend(own.filter_map(|path| path.strip_prefix(&folder).ok()?.to_str()));

        let name = self.file.file_name().unwrap_or_default().to_string_lossy();
        let mut all = vec![(name.to_string(), content.clone().into())];
        for name in names.into_iter().filter(|other| *other != name) {
            let path = folder.join(name);
            let copy = Path::new(CLUSTER).join(name);
            let is_inside = Path::new(name).components().all(|part| matches!(part, Component::Normal(_)));
            if let Some(why) = self.description.why_withheld(name) {
                omissions.add(&copy, Omission::File(why));
            } else if is_inside
                && path.symlink_metadata().is_ok_and(|file| file.is_file() && file.len() <= COPIED_BYTES_MAX)
            {
                let bytes =
                    std::fs::read(&path).map_err(|error| Error::io("read", &path, &error, "check its rights"))?;
                all.push((name.to_string(), bytes));
            } else if path.exists() {
                omissions.add(
                    &copy,
                    Omission::File(if is_inside { "no small, regular file" } else { "outside of the folder" }),
                );
            }
        }
        // Only now are the credentials of all files known.
        for (name, content) in &mut all {
            self.blank(&Path::new(CLUSTER).join(name), content, omissions);
        }
        Ok(all)
    }

    /// Overwrites the credentials in the file that has this path in the report.
    pub fn blank(&self, path: &Path, content: &mut [u8], omissions: &mut Omissions) {
        if let Some(omission) = self.description.blank(content) {
            omissions.add(path, omission);
        }
    }
}

/// Whether the word "version" is soon followed by a number with a dot.
fn states_a_version(line: &str) -> bool {
    let is_dotted = |three: &[u8]| matches!(three, [b'0'..=b'9', b'.', b'0'..=b'9']);
    line.to_lowercase().split("version").skip(1).any(|rest| rest.as_bytes().windows(3).take(8).any(is_dotted))
}
