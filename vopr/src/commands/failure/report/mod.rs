//! `vopr report`: writes a folder about a failure, for a maintainer who does not know vopr.

mod described;
mod native;
mod omissions;

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fmt::Write;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use clap::Args;
use engine::analysis::export::{Tool, export};
use engine::analysis::timeline::Drawings;
use engine::analysis::timeline::downsample::TOLD_APART;
use engine::base::clock::Clock;
use engine::base::error::Error;
use engine::base::files::Existing;
use engine::base::text::markdown;
use engine::base::verdict::Asker;
use engine::base::{exit, files, format, printed, system_file, terminal};
use engine::stored::kmb::{Failure, KmbError};
use engine::systems::{Engine, SystemEntry};
use scenarios::described::{Description, Inspection, NodeFiles};
use serde_json::json;
use sim::{RunOptions, Verdict};

use self::described::Described;
use self::omissions::Omissions;
use crate::arguments::limits::LimitArguments;
use crate::arguments::{Common, Format};
use crate::commands::failure::explain::Report;
use crate::commands::failure::{guard, read_kmb};

/// The name of the failure file in the folder.
const FAILURE: &str = "failure.kmb";
/// The folder for the file that describes the system, and for the files that it names.
const CLUSTER: &str = "cluster";

/// The folder for all files that a run of servers has read.
const PACKED: &str = "packed";

/// The arguments of `vopr report`.
#[derive(Args)]
pub(crate) struct Arguments {
    /// The .kmb file; the report is clearest for one that `vopr minimize` wrote
    file: PathBuf,
    /// The folder to create [default: report-NAME, with the name of the failure]
    #[arg(long, value_name = "FOLDER")]
    output: Option<PathBuf>,
    /// For servers: add the programs and all other files that the run read, so that it replays where they are not installed
    #[arg(long)]
    pack: bool,
    /// For servers: run the report's script so many times on real Linux, each with a control. This needs root. Exits with 1
    /// if the failure is reproduced, and otherwise with 6
    #[arg(long, value_name = "TRIALS", value_parser = clap::value_parser!(u16).range(1..=1000))]
    native: Option<u16>,
    #[command(flatten)]
    limits: LimitArguments,
}

impl Arguments {
    fn folder(&self, kmb: &Failure) -> PathBuf {
        self.output.clone().unwrap_or_else(|| format!("report-{}", kmb.name()).into())
    }
}

/// The files of a report, by their paths in its folder: the first bytes of each, and its length. Servers allocate large logs in
/// advance, and the zeros at their ends stay holes.
type Files = BTreeMap<PathBuf, (Vec<u8>, u64)>;

fn whole(bytes: Vec<u8>) -> (Vec<u8>, u64) {
    let length = bytes.len() as u64;
    (bytes, length)
}

/// Runs the command.
pub(crate) fn run(common: &Common, arguments: &Arguments) -> Result<u8, Error> {
    let code = write(common, arguments)?;
    // The trials take real time, so they run outside of the process that has the limits of one run.
    let Some(count) = arguments.native.filter(|_| code == exit::CLEAN && common.here.is_none()) else {
        return Ok(code);
    };
    let kmb = read_kmb(&arguments.file)?;
    let (folder, system) = (arguments.folder(&kmb), SystemEntry::find(&kmb.case.system)?);
    let servers = system.description().expect("the report has refused a library");
    let cluster =
        Described { description: servers, file: system_file::named().unwrap_or_default(), programs: Vec::new() };
    let results = native::trials::run(&folder, &cluster, kmb.case.config.cluster.replicas, count)?;
    let printed = match common.format {
        Format::Json => terminal::print_json(&json!({
            "version": terminal::JSON_VERSION, "command": "report", "folder": folder.to_string_lossy(), "native": results,
        })),
        Format::Human => terminal::print(&format!("{}\n{results}", format::path(&folder))),
        Format::Compact => terminal::print(&format!("{}\n{}\n", format::path(&folder), results.summary())),
    };
    results.check().conclude(Asker::Analysis, [printed])
}

fn write(common: &Common, arguments: &Arguments) -> Result<u8, Error> {
    guard::run_if(
        common,
        &arguments.limits,
        &arguments.file,
        |_| true,
        |stored, _| {
            // The process that runs the trials knows only the stored case.
            let kmb = &guard::restored(stored)?;
            let folder = arguments.folder(if arguments.native.is_some() { stored } else { kmb });
            if folder.exists() && !folder.read_dir().is_ok_and(|mut entries| entries.next().is_none()) {
                return Err(Error::usage(format!("{} exists; name a new folder with --output", format::path(&folder))));
            }
            let system = Engine::for_case(&kmb.case)?.system();
            let described = system.description().zip(system_file::named());
            let described =
                described.map(|(description, file)| Described { description, file, programs: description.programs() });
            if arguments.pack && described.is_none() {
                return Err(Error::usage(
                    "--pack is for failures of servers; a library is part of the program that replays it",
                ));
            }
            if arguments.native.is_some() && described.is_none() {
                return Err(Error::usage("--native is for failures of servers; a library runs only in the simulator"));
            }
            let mut omissions = Omissions::default();
            let (mut files, mut readme) = contents(kmb, arguments, described.as_ref(), &mut omissions)?;
            let packing = system.description().filter(|_| arguments.pack);
            let packed = packing.map(|description| pack(description, &folder, &mut omissions)).transpose()?;
            readme += &omissions.section();
            files.insert("README.md".into(), whole(readme.into()));
            let names: Vec<_> = files.keys().cloned().chain(packed.into_iter().flatten()).collect();
            for (name, (bytes, length)) in &files {
                let path = folder.join(name);
                let written = std::fs::create_dir_all(path.parent().unwrap_or(&folder));
                let written = written.and_then(|()| files::write(&path, Existing::Own, bytes));
                let written = written.and_then(|()| std::fs::File::options().write(true).open(&path)?.set_len(*length));
                written.map_err(|error| Error::io("write", &path, &error, "choose another folder with --output"))?;
            }
            if let Some(described) = described {
                keep_rights(&files, &folder, &described.folder())?;
            }
            omissions.tell();
            match common.format {
                _ if arguments.native.is_some() => {}
                Format::Json => terminal::print_json(&json!({
                    "version": terminal::JSON_VERSION, "command": "report", "folder": folder.to_string_lossy(),
                    "files": names.iter().map(|name| name.to_string_lossy()).collect::<Vec<_>>(),
                    "left_out": omissions.json(),
                }))?,
                Format::Human | Format::Compact => terminal::print(&format!("{}\n", format::path(&folder)))?,
            }
            Ok(exit::CLEAN)
        },
    )
}

/// Returns the paths of the new files in the report.
fn pack(
    description: &'static dyn Description,
    report: &Path,
    omissions: &mut Omissions,
) -> Result<Vec<PathBuf>, Error> {
    let folder = report.join(PACKED);
    let packed = std::fs::create_dir_all(&folder).and_then(|()| description.pack(&folder));
    let packed = packed.map_err(|error| Error::io("write", &folder, &error, "choose another folder with --output"))?;
    for (path, omission) in packed.omissions {
        omissions.add(&Path::new(PACKED).join(path), omission);
    }
    Ok(packed.written.iter().map(|name| Path::new(PACKED).join(name)).collect())
}

/// Gives the copies of a cluster's files the rights of their originals, so that scripts stay executable.
fn keep_rights(files: &Files, folder: &Path, origin: &Path) -> Result<(), Error> {
    for name in files.keys().filter_map(|name| name.strip_prefix(CLUSTER).ok()) {
        let copy = folder.join(CLUSTER).join(name);
        let kept = origin.join(name).metadata().and_then(|file| std::fs::set_permissions(&copy, file.permissions()));
        kept.map_err(|error| Error::io("write", &copy, &error, "choose another folder with --output"))?;
    }
    Ok(())
}

/// The failure file as today's vopr would save it. One of an earlier release may have commands, and credentials in
/// the words of its violation.
fn failure_file(file: &Path, engine: &Engine, outcome: &sim::Outcome) -> Result<Vec<u8>, Error> {
    let original = std::fs::read(file).map_err(|error| Error::io("read", file, &error, "check the path"))?;
    let Some(description) = engine.system().description() else { return Ok(original) };
    let unusable = |error: KmbError| Error::usage(format!("{}: {error}", format::path(file)));
    let mut kmb = Failure::decode(&original).map_err(unusable)?;
    if let Some(expected) = &mut kmb.expected {
        match &outcome.verdict {
            Verdict::Violated(today) if expected.matches(today) => {
                (expected.rule, expected.seen) = (today.rule.into(), today.seen.clone());
            }
            _ => {
                (expected.rule, expected.seen) =
                    (description.masked(&expected.rule), description.masked(&expected.seen));
            }
        }
    }
    kmb.encode_as_it_is().map_err(unusable)
}

/// The files but for the README, and the README.
fn contents(
    kmb: &Failure,
    arguments: &Arguments,
    described: Option<&Described>,
    omissions: &mut Omissions,
) -> Result<(Files, String), Error> {
    let file = &arguments.file;
    let of_nodes = Rc::<RefCell<NodeFiles>>::default();
    let inspection = Inspection { files: Some(of_nodes.clone()), process: None };
    let mut engine = Engine::inspected(SystemEntry::find(&kmb.case.system)?, inspection);
    let outcome = printed::recorded(|| engine.run(&kmb.case, RunOptions::RECORDED))?;
    let NodeFiles { copies, left_out, withheld, read, .. } = of_nodes.take();
    for (path, why) in withheld {
        omissions.add_data(&path, why);
    }
    if left_out > 0 {
        terminal::tell(&format!("note: {left_out} files of the nodes are too large for the report"));
    }
    let explained = Report::of(kmb, &engine, &outcome, file)?;
    let mut drawings = Drawings::of(kmb, &engine, &outcome);
    let mut complete = drawings.clone();
    complete.timeline.thin(TOLD_APART);
    drawings.timeline.keep_relevant();
    drawings.timeline.thin(TOLD_APART);

    let mut files = Files::new();
    let mut index = String::new();
    let mut add = |name: &str, content: Vec<u8>, about: &str| {
        let _ = writeln!(index, "| {} | {about} |", markdown(name));
        files.insert(name.into(), whole(content));
    };
    add(
        FAILURE,
        failure_file(file, &engine, &outcome)?,
        "the input of the run: its configuration, its seed and its faults",
    );
    add("timeline.svg", drawings.svg().into(), "the picture above");
    add("timeline.html", complete.page().into(), "the same in a browser, with all operations and messages");
    add("history.edn", export(kmb, Tool::Elle)?.into(), "what the clients asked and got, as a Jepsen history");
    let events: String = engine.story(|_| true).into_iter().map(|line| line + "\n").collect();
    add("events.txt", events.into(), "all events and all logs in one list, with their times and event numbers");
    for (node, log) in logs(&engine) {
        let name = engine.system().wording().node(node);
        add(
            &format!("logs/{}.log", name.replace(' ', "-")),
            log.into(),
            &format!("what {name} printed, with its crashes"),
        );
    }
    let mut replay = format!("{} repro {FAILURE}", engine::base::text::program_name());
    if let Some(described) = described {
        for (number, (name, content)) in described.files(&read, omissions)?.into_iter().enumerate() {
            let name = format!("{CLUSTER}/{name}");
            if number == 0 {
                let system = if arguments.pack { format!("./{PACKED}/cluster.toml") } else { format!("./{name}") };
                let _ = write!(replay, " --system {}", format::quoted(&system));
            }
            add(
                &name,
                content,
                if number == 0 { "how the nodes are started" } else { "a file that the cluster needs" },
            );
        }
    }
    if arguments.pack {
        index += "| packed/ | the programs and all other files that the run read, which `files.txt` lists. The replay runs these programs |\n";
    }
    if !copies.is_empty() {
        index += "| data/node-N/ | the files of node N at the start, before and after each of its crashes, at each kill, and at the end |\n";
        files.extend(copies.into_iter().map(|(name, bytes, length)| (Path::new("data").join(name), (bytes, length))));
    }
    let plan = described.map(|_| native::Plan::of(&kmb.case, &engine, &outcome));
    if let Some((plan, described)) = plan.as_ref().zip(described) {
        index += "| native/ | the fault schedule for real Linux, with a script if that can express it |\n";
        for (name, text) in plan.files() {
            let (path, mut content) = (Path::new(native::FOLDER).join(name), text.into_bytes());
            if name == native::PLAN {
                described.blank(&path, &mut content, omissions);
            }
            files.insert(path, whole(content));
        }
    }
    let readme = format!(
        "{}\n![The run](timeline.svg)\n\n{}\n{}{}## Files\n\n| file | content |\n| --- | --- |\n{index}",
        explained.steps_in_markdown(),
        how_to_replay(kmb, &engine, &replay),
        plan.as_ref().map_or_default(native::Plan::section),
        described.map(|described| described.versions(&engine)).transpose()?.unwrap_or_default()
    );
    Ok((files, readme))
}

fn how_to_replay(kmb: &Failure, engine: &Engine, replay: &str) -> String {
    let (system, version) = (engine.system(), engine::base::version::VERSION);
    let (tested, found) = if system.is_described() {
        ("the programs below".into(), "not recorded".into())
    } else {
        (markdown(&format!("{} {}", system.name, system.version)), markdown(&kmb.system_version))
    };
    let program = if system.is_described() {
        String::new()
    } else {
        format!(
            "The program is a build of vopr that contains the system {}; ask the reporter for its source.\n\n",
            markdown(system.name)
        )
    };
    format!(
        "## Replay it\n\n\
         vopr found this failure. It runs the nodes on a simulated network, with simulated disks and clocks, and injects faults. \
         All times here are simulated. The same input gives the same run, so this command shows the failure each time, and exits \
         with 1. Run it in this folder:\n\n    {replay}\n\n{program}\
         | | this report | when it was found |\n| --- | --- | --- |\n\
         | system | {tested} | {found} |\n| vopr | {version} | {} |\n",
        markdown(&kmb.vopr_version)
    )
}

/// The log of each node that printed something.
fn logs(engine: &Engine) -> BTreeMap<u8, String> {
    use sim::Observation::{Crashed, Paused, Restarted, Resumed};
    let mut lines: BTreeMap<u8, Vec<_>> = BTreeMap::new();
    for note in engine.notes() {
        lines.entry(note.replica.0).or_default().push((2 * note.place, note.at, format::printable(&note.line)));
    }
    for (place, seen) in engine.recorded().iter().enumerate() {
        if let Some(log) = seen.who.replica().and_then(|node| lines.get_mut(&node.0))
            && matches!(seen.what, Crashed | Restarted | Paused | Resumed)
        {
            log.push((2 * place + 1, seen.at, format!("--- vopr: {} ---", format::happening(&seen.what))));
        }
    }
    let log = |(node, mut lines): (u8, Vec<(usize, sim::Time, String)>)| {
        lines.sort_by_key(|(place, ..)| *place);
        let text = lines.iter().fold(String::new(), |mut text, (_, at, line)| {
            let _ = writeln!(text, "{:>14}  {line}", Clock::of_run(engine).moment(*at));
            text
        });
        (node, text)
    };
    lines.into_iter().map(log).collect()
}
