//! `vopr new`: begins a crate that tests a system of one's own. Its code is that of a working example, to be replaced part by
//! part: `templates/` links to the sources and the manifests of this repository's own systems.

use std::fs;
use std::path::{Path, PathBuf};

use clap::{Args, ValueEnum};

use crate::arguments::{Common, Format};
use crate::commands::origin::{Origin, OriginArguments};
use crate::commands::ready_clients::Client;
use crate::commands::scaffold::{self, FEATURES, Files, NO_KNOWN, Scaffold, root_from, within};
use crate::commands::{cluster_project, lock_file, profiles, test_project};
use engine::base::error::Error;
use engine::base::{exit, terminal, text};

/// The arguments of `vopr new`.
#[derive(Args)]
#[command(after_help = "\
Examples:
  vopr new my-service --kind test          a Rust service with its own runtime, in an ordinary #[test]
  vopr new my-cluster --kind server        an unmodified server in any language, with no Rust build
  vopr new my-service --kind service       an application with its database and its own tests
  vopr new my-system --kind black-box      the smallest start: judged by what its clients see
  vopr new my-system                       a replica without I/O of its own
  vopr new my-adapter --kind library       the user of a consensus library
  vopr new my-adapter --kind async         the same for an async one
  vopr new my-chain --kind bft             a validator of BFT consensus")]
pub(crate) struct Arguments {
    /// The folder to create; its last part names crate and system
    folder: PathBuf,
    /// What you have
    #[arg(long, value_enum, default_value_t = Kind::StateMachine)]
    kind: Kind,
    /// With --kind server: a ready client for this protocol, so that the server needs no code of yours
    #[arg(long, value_enum, value_name = "PROTOCOL")]
    client: Option<Client>,
    #[command(flatten)]
    origin: OriginArguments,
}

/// What is to be tested.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Kind {
    /// A replica that reports nothing, and is judged by what its clients see. The example is a key-value store
    BlackBox,
    /// The code of a replica that does no I/O itself. The example is primary-backup replication
    StateMachine,
    /// A library that leaves disk, network and state machine to its user. The example is omnipaxos
    Library,
    /// An async library that asks for a runtime, a network and a storage. The example is openraft
    Async,
    /// Byzantine fault tolerant consensus. The example is malachite
    Bft,
    /// A server as it is, described by a cluster file. The example is a key-value server in Python
    Server,
    /// An application with its database and its own test command. The example is a payment service in Python
    Service,
    /// A Rust service with its own runtime, sockets and files, in an ordinary test. The example is a store on tokio
    Test,
}

/// The example that a crate begins with.
struct Example {
    /// The type of its replicas.
    replica: &'static str,
    files: &'static [(&'static str, &'static str)],
    /// The `Cargo.toml` with which this repository builds these files.
    manifest: &'static str,
    /// What finds its planted bug.
    campaign: &'static str,
    /// The known bugs of the library, after the version that its adapter reports.
    known: Option<(&'static str, &'static str)>,
}

impl Example {
    /// The lines of its dependencies, without vopr's own crates and the earlier versions of a library, which no file names.
    fn dependencies(&self) -> String {
        let lines = self.manifest.lines().skip_while(|line| *line != "[dependencies]").skip(1);
        let table = lines.take_while(|line| !line.starts_with('['));
        let wanted = table
            .filter(|line| !line.is_empty() && !line.contains("workspace = true") && !line.starts_with("earlier-"));
        wanted.flat_map(|line| [line, "\n"]).collect()
    }
}

macro_rules! sources {
    ($folder:literal: $($file:literal)*) => {
        &[$(($file, include_str!(concat!("../../templates/", $folder, "/", $file)))),*]
    };
}

impl Kind {
    /// Whether a cluster file describes it, and no crate.
    pub(crate) fn is_cluster(self) -> bool {
        matches!(self, Kind::Server | Kind::Service)
    }

    fn example(self) -> Example {
        match self {
            Kind::BlackBox => Example {
                replica: "Replica",
                files: sources!("black-box": "lib.rs"),
                manifest: "",
                campaign: "gray_network --bug stale-reads",
                known: None,
            },
            Kind::StateMachine => Example {
                replica: "PrimaryBackup",
                files: sources!("state-machine": "lib.rs" "counted_on.rs" "locks.rs" "record.rs" "replica.rs"),
                manifest: include_str!("../../templates/state-machine/manifest.toml"),
                campaign: "crash_recovery --bug ship-before-durable",
                known: None,
            },
            Kind::Library => Example {
                replica: "OmniPaxos",
                files: sources!("library": "lib.rs" "adapter.rs" "duties.rs" "links.rs" "storage.rs" "version.rs"),
                manifest: include_str!("../../templates/library/manifest.toml"),
                campaign: "crash_recovery --bug sync-left-out",
                known: Some(("0.2.4", include_str!("../../templates/library/known.toml"))),
            },
            Kind::Async => Example {
                replica: "OpenRaft",
                files: sources!("async": "lib.rs" "content.rs" "members.rs" "moment.rs" "network.rs" "node.rs" "runtime.rs" "storage.rs" "store.rs" "types.rs"),
                manifest: include_str!("../../templates/async/manifest.toml"),
                campaign: "crash_recovery --bug answered-before-durable",
                known: Some(("0.9.25", include_str!("../../templates/async/known.toml"))),
            },
            Kind::Bft => Example {
                replica: "Validator",
                files: sources!("bft": "lib.rs" "bugs.rs" "consensus.rs" "message.rs" "current/mod.rs" "current/context.rs" "current/convert.rs"
                    "current/effects.rs" "replica/mod.rs" "replica/catch_up.rs" "replica/duties.rs" "replica/timers.rs"),
                manifest: include_str!("../../templates/bft/manifest.toml"),
                campaign: "bft_amnesia --bug lock-ignored",
                known: Some(("0.8.2", include_str!("../../templates/bft/known.toml"))),
            },
            Kind::Server | Kind::Service | Kind::Test => unreachable!("a server has no adapter"),
        }
    }
}

/// An entry such as `liveness: replicas differ in their logs` fits a bug of any library.
const REPLACE_KNOWN: &str = "When you replace the example, delete the entries of known.toml. They list the example's bugs, and would hide yours.";

/// Runs the command.
pub(crate) fn run(common: &Common, arguments: &Arguments) -> Result<u8, Error> {
    let folder = text::not_an_option(&arguments.folder);
    if arguments.client.is_some() && arguments.kind != Kind::Server {
        return Err(Error::usage("--client needs --kind server"));
    } else if arguments.kind.is_cluster() {
        return new_cluster(common, &folder, arguments, &arguments.origin.resolve()?);
    }
    let name = folder.file_name().and_then(|name| name.to_str()).unwrap_or_default();
    check_name(name)?;
    let origin = arguments.origin.resolve()?;
    create(&folder)?;
    if arguments.kind == Kind::Test {
        return new_test(common, &folder, name, &origin);
    }
    let (files, scaffold) = example(&origin, ".", name, arguments.kind, "fuzz");
    let (written, _) = scaffold::write(&folder, scaffold.files(files))?;
    for note in origin.warning().into_iter().chain(lock_file::complete(&folder, &written)) {
        terminal::tell(&format!("note: {note}"));
    }
    let example = arguments.kind.example();
    let replica = example.replica;
    let commands = [
        format!("cd {}", text::path_argument(&folder)),
        format!("{} fuzz {} --time 60s", scaffold.command, example.campaign),
        "cargo test".to_string(),
    ];
    let known = if example.known.is_some() { format!("\n{REPLACE_KNOWN}") } else { String::new() };
    let human = format!(
        "a working example, {replica} in src/, to be replaced by your system.{known}\n\n    {}\n    {}    # finds its planted bug\n    {}    # all scenarios, and the bug again",
        commands[0], commands[1], commands[2],
    );
    report(common, &folder, &commands, &human)
}

/// Writes a package with an ordinary test.
fn new_test(common: &Common, folder: &Path, name: &str, origin: &Origin) -> Result<u8, Error> {
    let (written, _) = scaffold::write(folder, test_project::package(name, origin))?;
    let notes = origin.warning().into_iter().chain(cluster_project::warning(origin));
    for note in notes.chain(lock_file::complete(folder, &written)) {
        terminal::tell(&format!("note: {note}"));
    }
    let commands = [format!("cd {}", text::path_argument(folder)), "cargo test".into()];
    let human = format!(
        "{} has a small store and its client, to be replaced by yours.\n\n    {}\n    {}    # finds its planted bug",
        test_project::TEST,
        commands[0],
        commands[1],
    );
    report(common, folder, &commands, &human)
}

/// Writes a cluster file with its programs, and a workflow.
fn new_cluster(common: &Common, folder: &Path, arguments: &Arguments, origin: &Origin) -> Result<u8, Error> {
    let is_service = arguments.kind == Kind::Service;
    let example = arguments.client.map_or_else(|| cluster_project::example(".", is_service), Client::files);
    create(folder)?;
    let ignored = vec![(".gitignore".into(), "/failures/\n".into())];
    scaffold::write(folder, [example, cluster_project::for_ci(".", origin), ignored].concat())?;
    if let Some(note) = cluster_project::warning(origin) {
        terminal::tell(&format!("note: {note}"));
    }
    let [run, fuzz] = cluster_project::first_commands(None);
    let commands = [format!("cd {}", text::path_argument(folder)), run, fuzz];
    if arguments.client.is_some() {
        let next = commands.join("\n    ");
        let human = format!("client.py is ready. Check that `node` in cluster.toml starts your server.\n\n    {next}");
        return report(common, folder, &commands, &human);
    }
    let parts = if is_service { "service, its database and its test" } else { "server and its client" };
    let human = format!(
        "cluster.toml describes a small {parts}. They need python3, and are to be replaced by yours.\n\n    {}\n    {}    # passes without faults\n    {}    # finds its planted bug",
        commands[0], commands[1], commands[2],
    );
    report(common, folder, &commands, &human)
}

fn create(folder: &Path) -> Result<(), Error> {
    fs::create_dir_all(folder.parent().unwrap_or(Path::new(".")))
        .and_then(|()| fs::create_dir(folder))
        .map_err(|error| Error::io("create", folder, &error, "choose a new folder"))
}

/// Says what the new folder is, and which commands come next.
fn report(common: &Common, folder: &Path, commands: &[String], human: &str) -> Result<u8, Error> {
    match common.format {
        Format::Json => terminal::print_json(&serde_json::json!({
            "version": terminal::JSON_VERSION, "command": "new", "folder": folder.to_string_lossy(), "next": commands,
        }))?,
        Format::Compact => terminal::print(&format!("{}\n", text::path(folder)))?,
        Format::Human => terminal::print(&format!("{}: {human}\n", text::path(folder)))?,
    }
    Ok(exit::CLEAN)
}

/// The files of a crate with an example, in this folder of a project, and what the project's other files depend on.
pub(crate) fn example(
    origin: &Origin,
    folder: &'static str,
    name: &str,
    kind: Kind,
    fuzz: &'static str,
) -> (Files, Scaffold) {
    let example = kind.example();
    let (library, replica) = (name.replace('-', "_"), example.replica);
    let mut files = vec![
        ("Cargo.toml".to_string(), manifest(origin, name, kind, &example)),
        ("Cargo.lock".to_string(), lock_file::of_vopr()),
        (".gitignore".to_string(), "/target/\n/failures/\n!/Cargo.lock\n".to_string()),
        (
            "known.toml".to_string(),
            example.known.map_or(NO_KNOWN.into(), |(version, known)| {
                format!("# {REPLACE_KNOWN}\nsystem_version = \"{version}\"\n\n{known}")
            }),
        ),
        ("src/main.rs".to_string(), main_file(&library, replica)),
        ("tests/scenarios.rs".to_string(), test_file(&library, replica)),
    ];
    files.extend(example.files.iter().map(|(file, content)| (format!("src/{file}"), (*content).to_string())));
    if kind == Kind::Async {
        let flags = "# Lets vopr seed `tokio::select!`.\n[build]\nrustflags = [\"--cfg\", \"tokio_unstable\"]\n";
        files.push((".cargo/config.toml".to_string(), flags.to_string()));
    }
    let mut scaffold = scaffold(origin, folder, name, &format!("{library}::{replica}"), fuzz);
    // Cargo reads the configuration of the current folder, and not that of the manifest's.
    let needs_flags = kind == Kind::Async && folder != ".";
    let config = if needs_flags { format!(" --config {folder}/.cargo/config.toml") } else { String::new() };
    (scaffold.command, scaffold.wrapped) = (cargo_run(folder, &config), folder);
    scaffold.system = Some(name.to_string());
    scaffold.targets.push("crash_recovery".to_string());
    (files.into_iter().map(|(file, content)| (within(folder, &file), content)).collect(), scaffold)
}

/// A project whose system is `replica`, of the package in this folder, which may have any profiles.
pub(crate) fn scaffold(
    origin: &Origin,
    folder: &'static str,
    package: &str,
    replica: &str,
    fuzz: &'static str,
) -> Scaffold {
    let (vopr, path) = (origin.dependency(&[]), root_from(fuzz) + &within(folder, ""));
    Scaffold {
        system: None,
        command: cargo_run(folder, " --release"),
        program: folder,
        wrapped: if fuzz == "fuzz" { fuzz } else { "vopr" },
        fuzz,
        targets: ["combined", "swarm"].map(String::from).into(),
        setup: format!("FuzzSetup::of::<{replica}>()"),
        package: String::new(),
        dependencies: format!("{vopr}{package} = {{ path = \"{path}\" }}\n\n{}", profiles::of_targets(false)),
    }
}

/// The command that starts the program in this folder, from the root of the project.
fn cargo_run(folder: &str, options: &str) -> String {
    let manifest = if folder == "." { String::new() } else { format!(" --manifest-path {folder}/Cargo.toml") };
    format!("cargo run{options}{manifest} --")
}

/// Checks what Cargo and a `.kmb` file demand of a name.
pub(crate) fn check_name(name: &str) -> Result<(), Error> {
    let letters = |symbol: char| symbol.is_ascii_lowercase() || symbol.is_ascii_digit() || "-_".contains(symbol);
    if name.starts_with(|first: char| first.is_ascii_lowercase()) && name.len() <= 40 && name.chars().all(letters) {
        return Ok(());
    }
    let name = text::printable(name);
    Err(Error::usage(format!(
        "\"{name}\" cannot name a crate: use up to 40 lower-case letters, digits, - and _, a letter first"
    )))
}

fn manifest(origin: &Origin, name: &str, kind: Kind, example: &Example) -> String {
    let vopr = origin.dependency(if kind == Kind::Async { &["async"] } else { &[] });
    let (dependencies, profiles) = (example.dependencies(), profiles::of_adapter());
    format!(
        r#"[package]
name = "{name}"
version = "0.1.0"
edition = "2024"

[dependencies]
{dependencies}# vopr's own version. `cargo add` would choose the newest, and so make Cargo build vopr again.
serde_json = "1.0.158"
{vopr}
[features]
{FEATURES}
[[bin]]
name = "{name}"
path = "src/main.rs"
test = false

[workspace]

{profiles}"#
    )
}

fn main_file(library: &str, replica: &str) -> String {
    format!(
        "//! vopr with this system: every command of vopr, and this system where none is named.

fn main() -> std::process::ExitCode {{
    vopr::main_with::<{library}::{replica}>()
}}
"
    )
}

fn test_file(library: &str, replica: &str) -> String {
    format!(
        "//! The scenarios that apply to this system, and its planted bugs. `VOPR_ITERATIONS=1000 cargo test` makes more runs.

use {library}::{replica};

#[test]
fn every_scenario_passes() {{
    vopr::check_known::<{replica}>(\"known.toml\");
}}

#[test]
fn planted_bugs_are_found() {{
    vopr::check_bugs::<{replica}>();
}}
"
    )
}
