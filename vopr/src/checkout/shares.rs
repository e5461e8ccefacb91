//! Divides a command line among the subjects of a checkout, by its scenarios or by its failure files.

use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString};
use std::path::{Path, PathBuf};

use clap::parser::ValueSource;
use clap::{ArgMatches, Command, FromArgMatches};

use crate::arguments::ScenarioArguments;
use crate::commands::named_files::{kmb_files, read_kmb};
use crate::subject::{Checkout, Subject};
use engine::systems::SystemEntry;

/// A run of the server costs about as much as so many runs of the replica.
const SERVER_COST: u64 = 10;
/// The positional arguments that name failure files.
const FILES: [&str; 3] = ["file", "files", "from"];

/// A parsed command line.
pub(super) struct Line<'a> {
    /// Such as `known add`.
    pub names: Vec<&'a str>,
    pub command: &'a Command,
    pub matches: &'a ArgMatches,
}

/// What one subject has to do.
pub(super) struct Share {
    pub subject: Subject,
    /// The scenarios, in words. Empty for files.
    pub work: String,
    pub arguments: Vec<OsString>,
}

impl<'a> Line<'a> {
    pub fn of(mut command: &'a Command, mut matches: &'a ArgMatches) -> Option<Line<'a>> {
        let mut names = Vec::new();
        while let Some((name, inner)) = matches.subcommand() {
            (command, matches) = (command.find_subcommand(name)?, inner);
            names.push(name);
        }
        Some(Line { names, command, matches })
    }

    pub fn has(&self, id: &str) -> bool {
        self.matches.ids().any(|it| it == id) && self.matches.value_source(id) == Some(ValueSource::CommandLine)
    }

    pub fn values(&self, id: &str) -> Vec<&'a OsStr> {
        self.matches.try_get_raw(id).ok().flatten().into_iter().flatten().collect()
    }

    /// `None` if there is nothing to divide, or if the command has a mistake to report.
    pub fn shares(&self, checkout: &Checkout) -> Option<Vec<Share>> {
        match self.names[..] {
            ["run" | "regress"] if ["files", "bugs", "failures", "corpus"].iter().any(|id| self.has(id)) => None,
            ["run" | "regress"] => self.by_scenarios(checkout),
            _ => self.by_files(),
        }
    }

    fn by_scenarios(&self, checkout: &Checkout) -> Option<Vec<Share>> {
        let replica = SystemEntry::find("kimberlite").ok()?;
        let selection = ScenarioArguments::from_arg_matches(self.matches).ok()?.resolve(replica).ok()?;
        let is_all = !self.has("scenarios") && !self.has("phase") || self.values("scenarios").contains(&"all".as_ref());
        let selected = selection.iter().map(|scenario| (Subject::of_scenario(scenario.name), scenario.name));
        let groups = grouped(selected.chain(Subject::more(&selection, is_all)));
        let is_divided = groups.len() > 1;
        let share = |(subject, names): (Subject, Vec<&str>)| {
            let mut arguments = self.options(subject, is_divided, &["scenarios", "phase", "iterations", "runs"]);
            arguments.extend(names.iter().map(|name| checkout.scenario(subject, name).into()));
            let mut work = if let [name] = names[..] { name.to_string() } else { format!("{} scenarios", names.len()) };
            let cost = if is_divided && subject == Subject::Server { SERVER_COST } else { 1 };
            if cost > 1 {
                work = format!("{work}, with 1 in {cost} of the runs,");
            }
            for id in ["iterations", "runs"] {
                let count = self.matches.try_get_one::<u64>(id).ok().flatten();
                arguments.extend(count.map(|count| format!("--{id}={}", count.div_ceil(cost)).into()));
            }
            // The seed inputs of `regress` were found for replicas, and would take the server minutes.
            if subject == Subject::Server && self.names == ["regress"] && !self.has("inputs") {
                arguments.push("--inputs=0".into());
            }
            Share { subject, work, arguments }
        };
        Some(groups.into_iter().map(share).collect())
    }

    fn by_files(&self) -> Option<Vec<Share>> {
        let id = self.command.get_positionals().map(|it| it.get_id().as_str()).find(|id| FILES.contains(id))?;
        let subject = |file: &Path| read_kmb(file).map_or(Subject::Replica, |kmb| Subject::of_system(&kmb.case.system));
        let named = self.values(id).into_iter().map(PathBuf::from);
        let files = named.flat_map(|path| kmb_files(std::slice::from_ref(&path)).unwrap_or(vec![path]));
        // A pipe can be read only once.
        let groups = grouped(files.map(|file| (if file.is_file() { subject(&file) } else { Subject::Replica }, file)));
        let is_divided = groups.len() > 1;
        let share = |(subject, files): (Subject, Vec<PathBuf>)| {
            let mut arguments = self.options(subject, is_divided, &[]);
            arguments.extend(["--".into()].into_iter().chain(files.into_iter().map(OsString::from)));
            Share { subject, work: String::new(), arguments }
        };
        Some(groups.into_iter().map(share).collect())
    }

    /// The command and its options, for one subject.
    fn options(&self, subject: Subject, is_divided: bool, left_out: &[&str]) -> Vec<OsString> {
        let mut words: Vec<OsString> = self.names.iter().map(OsString::from).collect();
        let is_further = is_divided && subject != Subject::Replica;
        for option in self.command.get_arguments() {
            let id = option.get_id().as_str();
            let Some(long) = option.get_long().filter(|_| self.has(id) && !left_out.contains(&id)) else { continue };
            let values = if option.get_action().takes_values() { self.values(id) } else { Vec::new() };
            if values.is_empty() {
                words.push(if id == "faults" { "--no-faults".into() } else { format!("--{long}").into() });
            }
            // The known causes of one subject would hide the bugs of another.
            let is_foreign = is_divided && subject.has_own_list() && id == "known";
            for value in values.into_iter().filter(|value| !is_foreign || value.is_empty()) {
                let mut word = OsString::from(format!("--{long}="));
                word.push(if is_further && id.ends_with("_output") { report_of(subject, value) } else { value.into() });
                words.push(word);
            }
        }
        words
    }
}

fn grouped<T>(all: impl Iterator<Item = (Subject, T)>) -> BTreeMap<Subject, Vec<T>> {
    let mut groups = BTreeMap::<_, Vec<_>>::new();
    for (subject, item) in all {
        groups.entry(subject).or_default().push(item);
    }
    groups
}

/// `junit.xml` becomes `junit.server.xml`.
fn report_of(subject: Subject, file: &OsStr) -> PathBuf {
    let file = Path::new(file);
    file.with_extension(subject.words()).with_added_extension(file.extension().unwrap_or_default())
}

#[cfg(all(test, feature = "kimberlite", target_os = "linux"))]
mod tests {
    use clap::Args;

    use super::*;

    fn divided(words: &str) -> Vec<String> {
        let run = crate::commands::search::run::Arguments::augment_args(Command::new("run"));
        let mut command = Command::new("vopr").subcommand(run);
        let matches = command.try_get_matches_from_mut(words.split(' ')).unwrap();
        let shares = Line::of(&command, &matches).unwrap().shares(&Checkout::default()).unwrap_or_default();
        shares.iter().map(|it| format!("{:?}: {}", it.subject, it.arguments.join(" ".as_ref()).display())).collect()
    }

    #[test]
    fn one_subject_gets_the_command_as_it_is() {
        assert_eq!(
            divided("vopr run --scenario bit-flip --iterations 25 --known k --junit-output j.xml"),
            ["Server: run --junit-output=j.xml --known=k --scenario=corruption_bit_flip --iterations=25"]
        );
    }

    #[test]
    fn subjects_share_neither_a_report_nor_known_causes() {
        assert_eq!(
            divided("vopr run --scenario bit-flip,baseline --iterations 25 --known k --junit-output j.xml --coverage"),
            [
                "Replica: run --coverage --junit-output=j.xml --known=k --scenario=baseline --iterations=25",
                "Server: run --coverage --junit-output=j.server.xml --scenario=corruption_bit_flip --iterations=3"
            ]
        );
    }

    #[test]
    fn tenants_are_tested_behind_the_replica_and_on_the_server() {
        assert_eq!(
            divided("vopr run --scenario multi-tenant --iterations 25 --known k"),
            [
                "Kernel: run --known=k --scenario=multi_tenant_isolation --iterations=25",
                "Server: run --scenario-file=vopr/server/tenants.toml --iterations=3"
            ]
        );
    }

    #[test]
    fn all_means_all_subjects_and_a_mistake_is_left_to_the_command() {
        let counts = ["vopr run", "vopr run --scenario all", "vopr run --scenario nothing"].map(|it| divided(it).len());
        assert_eq!(counts, [4, 4, 0]);
    }
}
