//! `vopr init`: sets vopr up in an existing workspace. Without `--update` it replaces no file, so it can be run again.

mod kimberlite;
mod kimberlite_server;
mod rust_test;
mod update;
mod without_cargo;

use std::fmt::Write;
use std::fs;
use std::path::{Path, PathBuf};

use clap::Args;
use serde_json::{Value, json};

use crate::arguments::{Common, Printed};
use crate::commands::lock_file;
use crate::commands::new::{self, Kind};
use crate::commands::origin::OriginArguments;
use crate::commands::scaffold::{self, Files, INCLUDE, NO_KNOWN, Scaffold};
use engine::base::error::Error;
use engine::base::files::Existing;
use engine::base::project::{self, Project};
use engine::base::{exit, files, terminal, text};

/// The folder of the program, where the workspace has none yet.
const FOLDER: &str = "vopr";

/// The arguments of `vopr init`.
#[derive(Args)]
#[command(after_help = "\
Examples:
  vopr init                      in a checkout of Kimberlite, or in a crate that calls `vopr::main_with`
  vopr init --kind test          in the package of a Rust service: with an ordinary test in tests/vopr.rs
  vopr init --kind library       in the workspace of a consensus library: with an example of an adapter in vopr/
  vopr init --kind service       in a project in any language: with a cluster file in vopr/, and a workflow

Without --update, it replaces no file. Only in a checkout of Kimberlite does it change any: Cargo.toml and Cargo.lock
get the member crates/vopr-launcher. Your own builds keep their compiler, flags and dependencies.")]
pub(crate) struct Arguments {
    /// The root of the workspace
    #[arg(default_value = ".")]
    folder: PathBuf,
    /// The kind of example adapter to write, if the workspace has no adapter yet [default: state-machine]
    #[arg(long, value_enum)]
    kind: Option<Kind>,
    /// In a checkout of Kimberlite: bring the generated files up to date, and keep your edits
    #[arg(long)]
    update: bool,
    #[command(flatten)]
    origin: OriginArguments,
}

/// What was done.
#[derive(Default)]
struct Done {
    /// What is tested, in a sentence.
    subject: String,
    is_update: bool,
    /// Whether fuzzers test the copy of Kimberlite that has the corrections.
    has_corrections: bool,
    written: Vec<String>,
    kept: Vec<String>,
    /// Files to which lines were added.
    extended: Vec<String>,
    next: Vec<String>,
    notes: Vec<String>,
}

/// Runs the command.
pub(crate) fn run(common: &Common, arguments: &Arguments) -> Result<u8, Error> {
    let root = &text::not_an_option(&arguments.folder);
    let manifest = root.join("Cargo.toml");
    if arguments.update && (!kimberlite::is_checkout(root) || arguments.kind.is_some()) {
        return Err(Error::usage("--update is for the root of a checkout of Kimberlite, and takes no --kind"));
    }
    if root.is_dir() && arguments.kind.map_or(!manifest.is_file(), Kind::is_cluster) {
        return without_cargo::set_up(root, arguments)?.print(common.format).map(|()| exit::CLEAN);
    }
    if !manifest.is_file() {
        let (root, new) = (text::path(root), text::command("new NAME"));
        return Err(Error::usage(format!(
            "there is no Cargo.toml in {root}; name a workspace, or begin one with {new}"
        )));
    }
    if arguments.kind == Some(Kind::Test) {
        return rust_test::set_up(root, arguments)?.print(common.format).map(|()| exit::CLEAN);
    }
    let origin = arguments.origin.resolve()?;
    let (mut done, mut longer) = (Done::default(), Vec::new());
    let (all, scaffold) = if kimberlite::is_checkout(root) {
        no_kind(arguments, "vopr has the adapter of Kimberlite")?;
        let with_launcher = kimberlite::with_launcher(&files::read_to_edit(&manifest, "a manifest")?, &manifest)?;
        // Their builds with --locked would fail if the lock file lacked the new member.
        let lock = fs::read_to_string(root.join("Cargo.lock")).ok();
        let lock = lock.and_then(|lock| lock_file::with_member(&lock, "vopr-launcher"));
        longer = vec![("Cargo.toml", with_launcher), ("Cargo.lock", lock)];
        done.subject = "The crates of this checkout of Kimberlite are tested.".to_string();
        done.notes = kimberlite::notes(root);
        kimberlite::files(&origin, root, fuzz_folder(root, FOLDER))?
    } else if let Some(adapter) = Adapter::find(root)? {
        if adapter.folder == "." {
            no_kind(arguments, "this crate is an adapter already")?;
        }
        done.subject = format!("The system is {}.", text::printable(&adapter.replica));
        let Adapter { folder, package, replica } = adapter;
        let mut scaffold = new::scaffold(&origin, folder, &package, &replica, fuzz_folder(root, folder));
        // A crate of `vopr new` has the wrapper already.
        if folder == FOLDER || scaffold.fuzz == "fuzz" && has_wrapper(&root.join(".cargo/config.toml")) {
            scaffold.wrapped = folder;
        }
        if let Some(command) = own_command(root) {
            scaffold.command = command;
        }
        (vec![(scaffold.known(), NO_KNOWN.to_string())], scaffold)
    } else {
        done.subject =
            format!("{FOLDER}/src/lib.rs is a working example, to be replaced by the adapter of your system.");
        let kind = arguments.kind.unwrap_or(Kind::StateMachine);
        new::example(&origin, FOLDER, &name_of(root), kind, fuzz_folder(root, FOLDER))
    };
    let mut all = kimberlite_server::with_jobs(scaffold.files(all));
    if kimberlite::is_checkout(root) {
        kimberlite::share_lock(&mut all, scaffold.fuzz);
        done.has_corrections = kimberlite::fuzz_on_corrections(&mut all, scaffold.fuzz);
        done.is_update = arguments.update;
        if arguments.update {
            done.notes.extend(update::make_room(root, &mut all)?);
        } else {
            done.notes.extend(update::keep_earlier(root, &mut all)?);
        }
    }
    done.write(root, all)?;
    for (name, text) in longer.into_iter().filter_map(|(name, text)| Some((name, text?))) {
        let path = root.join(name);
        files::write(&path, Existing::Edit, text.as_bytes())
            .map_err(|error| Error::io("write", &path, &error, "make it writable, and run this again"))?;
        done.extended.push(name.to_string());
    }
    if done.written.iter().any(|file| file.ends_with("Cargo.toml")) {
        done.notes.extend(origin.warning());
    }
    done.notes.extend(lock_file::complete(root, &done.written));
    done.advise(root, &scaffold);
    done.print(common.format).map(|()| exit::CLEAN)
}

/// Where the targets for cargo-fuzz go: beside the program in this folder. They have other flags and dependencies than the user's
/// own targets, so they never join those. Targets that an earlier `init` wrote stay where they are.
fn fuzz_folder(root: &Path, program: &str) -> &'static str {
    let is_ours = fs::read_to_string(root.join("fuzz/Cargo.toml")).is_ok_and(|text| text.contains("vopr-targets"));
    if is_ours || program == "." && !root.join("fuzz").exists() { "fuzz" } else { "vopr/fuzz" }
}

/// The command in the project's `vopr.toml`, if it can stand in a workflow as it is.
fn own_command(root: &Path) -> Option<String> {
    let path = root.join(project::FILE);
    let command = Project::parse(&fs::read_to_string(&path).ok()?, &path).ok()?.command?;
    command.chars().all(|symbol| symbol.is_ascii_alphanumeric() || " -_./+=".contains(symbol)).then_some(command)
}

fn no_kind(arguments: &Arguments, why: &str) -> Result<(), Error> {
    arguments.kind.map_or(Ok(()), |_| Err(Error::usage(format!("{why}; leave out --kind"))))
}

/// The name of a new adapter and of its system. It differs from that of the crate under test, on which it will depend.
fn name_of(root: &Path) -> String {
    let folder = root.canonicalize().ok().and_then(|root| Some(root.file_name()?.to_str()?.to_lowercase()));
    let name = folder.map(|folder| format!("{folder}-vopr"));
    name.filter(|name| new::check_name(name).is_ok()).unwrap_or_else(|| "my-system".to_string())
}

/// A crate whose program is vopr with a system of its own.
struct Adapter {
    folder: &'static str,
    package: String,
    /// The path of the type of its replicas.
    replica: String,
}

impl Adapter {
    fn find(root: &Path) -> Result<Option<Adapter>, Error> {
        for folder in [".", FOLDER] {
            let main = fs::read_to_string(root.join(folder).join("src/main.rs")).unwrap_or_default();
            let replica = main.split_once("vopr::main_with::<").and_then(|(_, rest)| rest.split_once(">()"));
            let Some((replica, _)) = replica else { continue };
            let path = root.join(folder).join("Cargo.toml");
            let manifest: Option<toml::Table> = files::read_toml(&path, "a manifest")?.parse().ok();
            let package = manifest.as_ref().and_then(|manifest| manifest.get("package")?.get("name")?.as_str());
            let package = package.ok_or_else(|| Error::usage(format!("{} names no package", text::path(&path))))?;
            if !root.join(folder).join("src/lib.rs").is_file() || !replica.contains("::") {
                let (replica, main) = (text::printable(replica), text::path(&path.with_file_name("src/main.rs")));
                return Err(Error::usage(format!(
                    "{main}: fuzz targets cannot reach `{replica}`; put it into the library, and name it there by its whole path"
                )));
            }
            return Ok(Some(Adapter { folder, package: package.to_string(), replica: replica.to_string() }));
        }
        if root.join(FOLDER).join("Cargo.toml").exists() {
            return Err(Error::usage(format!(
                "{FOLDER}/ is a crate that does not call `vopr::main_with`; move it away"
            )));
        }
        Ok(None)
    }
}

impl Done {
    fn write(&mut self, root: &Path, mut all: Files) -> Result<(), Error> {
        match fs::read_to_string(root.join(".gitignore")) {
            Ok(text) if text.lines().any(|line| line.trim().trim_matches('/') == "failures") => {}
            Ok(_) => self.notes.push("findings go to failures/; add /failures/ to .gitignore".to_string()),
            Err(_) => all.push((".gitignore".to_string(), "/failures/\n".to_string())),
        }
        (self.written, self.kept) = scaffold::write(root, all)?;
        Ok(())
    }

    fn advise(&mut self, root: &Path, scaffold: &Scaffold) {
        let (Scaffold { command, wrapped, fuzz, targets, .. }, config) = (scaffold, scaffold.cargo_config());
        let has_wrapper = has_wrapper(&root.join(&config));
        if !has_wrapper && cfg!(unix) {
            let line = INCLUDE.lines().last().unwrap_or_default();
            self.notes.push(format!("for a faster cargo-fuzz and for --vopr-edges, begin {config} with: {line}"));
        }
        if *wrapped != "." && self::has_wrapper(&root.join(".cargo/config.toml")) {
            self.notes.push(
                "every build of this workspace goes through .cargo/edges, which vopr no longer needs there; \
                 remove that file, .cargo/edges-*.toml, and the `include` in .cargo/config.toml"
                    .to_string(),
            );
        }
        let lock = scaffold::within(scaffold.program, "Cargo.lock");
        if !root.join(&lock).exists() {
            self.notes.push(format!("the workflow needs {lock}; the first build writes it, and you have to commit it"));
        }
        // The program in a checkout of Kimberlite names its own toolchain.
        let has_toolchain = ["rust-toolchain", "rust-toolchain.toml"].iter().any(|file| root.join(file).exists());
        let cargo = if has_toolchain && !kimberlite::is_checkout(root) { "cargo +stable" } else { "cargo" };
        let run = format!("{cargo} fuzz run {}{}", if has_wrapper { "" } else { "-s none " }, targets[0]);
        self.next = vec![
            format!("{command} run --scenario all --iterations 100"),
            format!("{command} fuzz combined --time 60s"),
            match (*wrapped, *fuzz) {
                _ if self.has_corrections => format!("{FOLDER}/corrected {run}"),
                (".", _) => run,
                (FOLDER, "fuzz") => format!("cd {FOLDER} && {run} --fuzz-dir ../fuzz"),
                (FOLDER, _) if scaffold.program != FOLDER => format!("cd {FOLDER} && {run} --fuzz-dir fuzz"),
                _ => format!("cd {wrapped} && {run}"),
            },
        ];
    }
}

/// Whether this file of Cargo's configuration switches the compiler's wrapper on.
fn has_wrapper(config: &Path) -> bool {
    fs::read_to_string(config).is_ok_and(|text| text.contains("edges-on.toml"))
}

impl Printed for Done {
    fn human(&self) -> String {
        let mut text = String::new();
        for (verb, files) in [("wrote", &self.written), ("kept", &self.kept), ("added to", &self.extended)] {
            for file in files {
                let _ = writeln!(text, "{verb:>8} {file}");
            }
        }
        let changed = match self.extended.join(" and ") {
            _ if self.is_update => "`git diff` shows the update.".to_string(),
            none if none.is_empty() => "None of your files was changed.".to_string(),
            files => format!("Of your files, only {files} changed, by the new member crates/vopr-launcher."),
        };
        let _ = writeln!(text, "\n{changed}\n{}\n\n    {}", self.subject, self.next.join("\n    "));
        if !self.notes.is_empty() {
            let _ = writeln!(text, "\nnote: {}", self.notes.join("\nnote: "));
        }
        text
    }

    fn json(&self) -> Value {
        let Done { written, kept, extended, next, notes, .. } = self;
        json!({
            "version": terminal::JSON_VERSION, "command": "init", "written": written, "kept": kept, "extended": extended,
            "next": next, "notes": notes,
        })
    }

    fn compact(&self) -> String {
        self.written.iter().chain(&self.extended).fold(String::new(), |text, file| text + file + "\n")
    }
}
