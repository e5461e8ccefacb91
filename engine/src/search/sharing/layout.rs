//! The names of the objects in a store. docs/internals/formats.md specifies the layout.
//!
//! A name from a listing is parsed, and is used as a key or a file name only if vopr could have made it.

use std::num::NonZeroU16;

use crate::campaigns::campaign_log::parse_name;
use crate::search::targets::Target;
use crate::stored::kmb::Failure;
use crate::stored::packed::is_plain_name;

/// The folder of all objects. Its number is the version of the layout.
pub(super) const ROOT: &str = "vopr-1";
/// The object with which a campaign tests the store.
pub(super) const PROBE: &str = "vopr-1/probe";
/// The object that names the first cluster of servers. That one has the group of its system.
pub(super) const FIRST_CLUSTER: &str = "vopr-1/first-cluster";
/// The folder of findings.
pub(super) const FINDINGS: &str = "vopr-1/findings";
/// The folder of logs.
pub(super) const LOGS: &str = "vopr-1/logs";
/// The ending of a minimized finding.
pub(super) const MINIMIZED: &str = ".min.kmb";

fn digits(text: &str) -> String {
    blake3::hash(text.as_bytes()).to_hex()[..12].to_string()
}

/// A name for people, and a hash of it and of `more` that tells equal names apart.
fn label(name: &str, more: &str) -> String {
    let letters: String = name.chars().filter(|it| it.is_ascii_alphanumeric() || *it == '_').take(40).collect();
    let letters = letters.trim_start_matches('_');
    format!("{}-{}", if letters.is_empty() { "x" } else { letters }, digits(&format!("{name}\n{more}")))
}

/// The name of all that is about this system with these planted bugs. `cluster` is the path of a further cluster.
pub(super) fn group(system: &str, bugs: &[String], cluster: Option<&str>) -> String {
    let mut bugs = bugs.to_vec();
    bugs.sort();
    bugs.dedup();
    label(
        system,
        &[&*bugs.join(",")].into_iter().chain(cluster).collect::<Vec<_>>().join(
            "
",
        ),
    )
}

/// The folders of a target's inputs and of its seats. `scenario_file` is the text of the file that the target is read from.
pub(super) fn folders(group: &str, target: &Target, scenario_file: &str) -> [String; 2] {
    ["inputs", "seats"].map(|kind| format!("{ROOT}/{kind}/{group}/{}", label(&target.name, scenario_file)))
}

/// The name of the finding of this cause.
pub(super) fn finding(group: &str, cause_id: &str) -> String {
    format!("{group}-{cause_id}.kmb")
}

/// The name that a file has in a store, if its cluster is the first one there, and if it is a further one. Deaths have
/// no cause, so one of each scenario is kept.
pub(super) fn findings_of(kmb: &Failure) -> [String; 2] {
    let id = kmb.cause().map_or_else(|| format!("died-{}", digits(&kmb.case.scenario)), |cause| cause.id());
    let cluster = kmb.cluster.as_ref().map(|it| &*it.id.file);
    [None, cluster].map(|cluster| finding(&group(&kmb.case.system, &kmb.case.bugs, cluster), &id))
}

/// The name of the minimized finding beside this one.
pub(super) fn minimized(finding: &str) -> String {
    format!("{}{MINIMIZED}", finding.trim_end_matches(".kmb"))
}

/// The name that a finding of the store has in a data directory.
pub(super) fn received(finding: &str) -> String {
    format!("fleet-{finding}")
}

/// Whether a finding could have this name.
pub(super) fn is_finding(name: &str) -> bool {
    is_plain_name(name) && name.strip_suffix(".kmb").is_some()
}

/// A name for the log of a campaign. Campaigns of one name do not replace each other's logs.
pub(super) fn fresh_log(campaign: &str) -> String {
    format!("{:016x}-{campaign}.jsonl", crate::cases::seeds::fresh())
}

/// The campaign whose log has this name.
pub(super) fn campaign_of(log: &str) -> Option<String> {
    let (random, campaign) = log.strip_suffix(".jsonl")?.split_once('-')?;
    parse_name(campaign).ok().filter(|_| random.len() == 16 && random.bytes().all(|byte| byte.is_ascii_hexdigit()))
}

/// An object in the folder of a target's inputs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Inputs {
    /// What one campaign added in one round.
    Pack(u64),
    /// What is worth keeping of all packs up to this one.
    Base(u64),
}

impl Inputs {
    /// Its name.
    pub(super) fn name(self) -> String {
        match self {
            Inputs::Pack(number) => format!("{number:010}.corpus"),
            Inputs::Base(number) => format!("{number:010}.base.corpus"),
        }
    }

    /// The object of this name.
    pub(super) fn parse(name: &str) -> Option<Self> {
        // The bound leaves room for sums.
        let number = name.split('.').next()?.parse().ok().filter(|number| (1..1 << 62).contains(number))?;
        [Inputs::Pack(number), Inputs::Base(number)].into_iter().find(|object| object.name() == name)
    }
}

/// An object which says that a campaign works on a target.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Seat {
    /// Tells campaigns apart, and orders them.
    pub random: u64,
    /// The campaign's workers.
    pub jobs: NonZeroU16,
    /// The seconds between its rounds.
    pub every: u16,
}

impl Seat {
    /// Its name.
    pub(super) fn name(self) -> String {
        format!("{:016x}-{}-{}", self.random, self.jobs, self.every)
    }

    /// The seat of this name.
    pub(super) fn parse(name: &str) -> Option<Self> {
        let mut numbers = name.split('-');
        let random = u64::from_str_radix(numbers.next()?, 16).ok()?;
        let seat = Seat { random, jobs: numbers.next()?.parse().ok()?, every: numbers.next()?.parse().ok()? };
        (seat.name() == name).then_some(seat)
    }
}
