//! What a report leaves out, and so what its reader has to supply.

use std::collections::BTreeMap;
use std::fmt::Write;
use std::path::Path;

use engine::base::text::markdown;
use engine::base::{format, terminal};
use scenarios::described::Omission;
use serde_json::{Value, json};

/// By the paths at which a replay looks for the files, from the report's folder.
#[derive(Default)]
pub(super) struct Omissions {
    needed: BTreeMap<String, Omission>,
    /// Files of the nodes' disks, which no replay needs.
    of_data: BTreeMap<String, &'static str>,
}

fn words(omission: &Omission) -> String {
    match omission {
        Omission::File(why) => format!("the whole file ({why})"),
        Omission::Values(names) => format!("the value of {}", names.iter().cloned().collect::<Vec<_>>().join(", ")),
    }
}

impl Omissions {
    pub fn add(&mut self, path: &Path, omission: Omission) {
        self.needed.insert(format::path(path), omission);
    }

    pub fn add_data(&mut self, path: &Path, why: &'static str) {
        self.of_data.insert(format::path(&Path::new("data/*/*").join(path)), why);
    }

    fn rows(&self) -> impl Iterator<Item = (&str, String)> {
        let of_data = self.of_data.iter().map(|(path, why)| (&**path, words(&Omission::File(why))));
        self.needed.iter().map(|(path, omission)| (&**path, format::printable(&words(omission)))).chain(of_data)
    }

    /// A section of the report's README.
    pub fn section(&self) -> String {
        if self.rows().next().is_none() {
            return String::new();
        }
        let mut text = String::from(
            "\n## What you have to supply\n\n\
             vopr has left out the credentials that it recognized. Before a replay, put a file of your own at each path \
             whose whole file is left out. Values are overwritten with `X`, which is enough unless a program checks \
             them against something else. The logs have `***` in their place. \
             A replay needs nothing of `data/`.\n\n\
             | path | left out |\n| --- | --- |\n",
        );
        for (path, words) in self.rows() {
            let _ = writeln!(text, "| {} | {} |", markdown(path), markdown(&words));
        }
        text
    }

    /// Tells the reporter.
    pub fn tell(&self) {
        for (path, words) in self.rows() {
            terminal::tell(&format!("left out of {path}: {words}"));
        }
    }

    pub fn json(&self) -> Value {
        self.rows().map(|(path, words)| json!({ "path": path, "what": words })).collect()
    }
}
