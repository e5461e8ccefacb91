//! `vopr report`: writes a folder about a failure, for a maintainer who does not know vopr.

use std::collections::BTreeMap;
use std::fmt::Write;
use std::path::{Component, Path, PathBuf};

use clap::Args;
use engine::analysis::export::{Tool, export};
use engine::analysis::timeline::Drawings;
use engine::analysis::timeline::downsample::TOLD_APART;
use engine::base::error::Error;
use engine::base::{exit, files, format, printed, terminal, text};
use engine::stored::kmb::KmbFile;
use engine::systems::{Engine, servers};
use serde_json::json;

use crate::arguments::limits::LimitArguments;
use crate::arguments::{Common, Format};
use crate::commands::failure::explain::{Report, escaped};
use crate::commands::failure::guard;

/// The name of the failure file in the folder.
const FAILURE: &str = "failure.kmb";
/// The folder for the file of a cluster of servers, and for the files that it names.
const CLUSTER: &str = "cluster";
/// The maximum size of such a file. A larger one is a server's program, which the maintainer has.
const COPIED_BYTES_MAX: u64 = 4 << 20;

/// The arguments of `vopr report`.
#[derive(Args)]
pub(crate) struct Arguments {
    /// The .kmb file; the report is clearest for one that `vopr minimize` wrote
    file: PathBuf,
    /// The folder to create [default: report-NAME, with the name of the failure]
    #[arg(long, value_name = "FOLDER")]
    output: Option<PathBuf>,
    #[command(flatten)]
    limits: LimitArguments,
}

/// The files of a report, by their paths in its folder.
type Files = BTreeMap<PathBuf, Vec<u8>>;

/// Runs the command.
pub(crate) fn run(common: &Common, arguments: &Arguments) -> Result<u8, Error> {
    guard::run(common, &arguments.limits, &arguments.file, |kmb| {
        let folder = arguments.output.clone().unwrap_or_else(|| format!("report-{}", kmb.name()).into());
        if folder.exists() && !folder.read_dir().is_ok_and(|mut entries| entries.next().is_none()) {
            return Err(Error::usage(format!("{} exists; name a new folder with --output", format::path(&folder))));
        }
        let files = contents(kmb, &arguments.file)?;
        for (name, bytes) in &files {
            let path = folder.join(name);
            let written = std::fs::create_dir_all(path.parent().unwrap_or(&folder));
            let written = written.and_then(|()| files::replace(&path, bytes));
            written.map_err(|error| Error::io("write", &path, &error, "choose another folder with --output"))?;
        }
        if let Some(cluster) = text::servers_file() {
            keep_rights(&files, &folder, cluster.parent().unwrap_or(Path::new(".")))?;
        }
        match common.format {
            Format::Json => terminal::print_json(&json!({
                "version": terminal::JSON_VERSION, "command": "report", "folder": folder.to_string_lossy(),
                "files": files.keys().map(|name| name.to_string_lossy()).collect::<Vec<_>>(),
            }))?,
            Format::Human | Format::Compact => terminal::print(&format!("{}\n", format::path(&folder)))?,
        }
        Ok(exit::CLEAN)
    })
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

fn contents(kmb: &KmbFile, file: &Path) -> Result<Files, Error> {
    let mut engine = Engine::for_case(&kmb.case)?;
    let (outcome, data) = servers::with_files(|| printed::recorded(|| engine.run(&kmb.case, true)));
    let outcome = outcome?;
    let explained = Report::of(kmb, &engine, &outcome, file)?;
    let mut drawings = Drawings::of(kmb, &engine, &outcome);
    let mut whole = drawings.clone();
    whole.timeline.thin(TOLD_APART);
    drawings.timeline.keep_relevant();
    drawings.timeline.thin(TOLD_APART);

    let mut files = Files::new();
    let mut index = String::new();
    let mut add = |name: &str, content: Vec<u8>, about: &str| {
        let _ = writeln!(index, "| {} | {about} |", escaped(name));
        files.insert(name.into(), content);
    };
    let original = std::fs::read(file).map_err(|error| Error::io("read", file, &error, "check the path"))?;
    add(FAILURE, original, "the input of the run: its configuration, its seed and its faults");
    add("timeline.svg", drawings.svg().into(), "the picture above");
    add("timeline.html", whole.page().into(), "the same in a browser, with all operations and messages");
    add("history.edn", export(kmb, Tool::Elle)?.into(), "what the clients asked and got, as a Jepsen history");
    let events: String = engine.story(|_| true).into_iter().map(|line| line + "\n").collect();
    add("events.txt", events.into(), "all events and all logs in one list, with their times and event numbers");
    for (node, log) in logs(&engine) {
        add(&format!("logs/node-{node}.log"), log.into(), &format!("what node {node} printed, with its crashes"));
    }
    let mut replay = format!("{} repro {FAILURE}", format::program());
    if let Some(cluster) = text::servers_file().filter(|_| kmb.case.system == servers::NAME) {
        for (number, (name, content)) in cluster_files(&cluster)?.into_iter().enumerate() {
            let name = format!("{CLUSTER}/{name}");
            if number == 0 {
                let _ = write!(replay, " --system {}", format::quoted(&format!("./{name}")));
            }
            add(
                &name,
                content,
                if number == 0 { "how the nodes are started" } else { "named by the file of the cluster" },
            );
        }
    }
    if !data.is_empty() {
        index += "| data/node-N/ | the files of node N just before each of its crashes, and as it found them after the crash |\n";
        files.extend(data.into_iter().map(|(name, content)| (Path::new("data").join(name), content)));
    }
    let readme = format!(
        "{}\n![The run](timeline.svg)\n\n{}\n## Files\n\n| file | content |\n| --- | --- |\n{index}",
        explained.steps_in_markdown(),
        how_to_replay(kmb, &engine, &replay)
    );
    files.insert("README.md".into(), readme.into());
    Ok(files)
}

fn how_to_replay(kmb: &KmbFile, engine: &Engine, replay: &str) -> String {
    let (system, version) = (engine.system(), env!("CARGO_PKG_VERSION"));
    let (tested, found) = if system.name == servers::NAME {
        ("the programs that the cluster file starts".into(), "not recorded".into())
    } else {
        (escaped(&format!("{} {}", system.name, system.version)), escaped(&kmb.system_version))
    };
    format!(
        "## Replay it\n\n\
         vopr found this failure. It runs the nodes on a simulated network, with simulated disks and clocks, and injects faults. \
         All times here are simulated. The same input gives the same run, so this command shows the failure each time, and exits \
         with 1. Run it in this folder:\n\n    {replay}\n\n\
         | | this report | when it was found |\n| --- | --- | --- |\n\
         | system | {tested} | {found} |\n| vopr | {version} | {} |\n",
        escaped(&kmb.vopr_version)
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
            let _ = writeln!(text, "{:>14}  {line}", format::moment(*at));
            text
        });
        (node, text)
    };
    lines.into_iter().map(log).collect()
}

/// The file of a cluster, and then the small files in its folder that it names, such as the script of a client.
fn cluster_files(cluster: &Path) -> Result<Vec<(String, Vec<u8>)>, Error> {
    let content = files::read_toml(cluster, "file of a cluster")?;
    let folder = cluster.parent().unwrap_or(Path::new("."));
    let words = content.split(|symbol: char| symbol.is_whitespace() || "\"'=,".contains(symbol));
    let mut names: Vec<_> = words.filter_map(|word| word.strip_prefix("./").or(word.strip_prefix("{here}/"))).collect();
    names.sort_unstable();
    names.dedup();
    let mut all = vec![(cluster.file_name().unwrap_or_default().to_string_lossy().into(), content.clone().into())];
    for name in names {
        let path = folder.join(name);
        let is_inside = Path::new(name).components().all(|part| matches!(part, Component::Normal(_)));
        if is_inside && path.symlink_metadata().is_ok_and(|file| file.is_file() && file.len() <= COPIED_BYTES_MAX) {
            let bytes = std::fs::read(&path).map_err(|error| Error::io("read", &path, &error, "check its rights"))?;
            all.push((name.to_string(), bytes));
        } else if path.exists() {
            terminal::tell(&format!("note: the report has no copy of {}, which the replay needs", format::path(&path)));
        }
    }
    Ok(all)
}
