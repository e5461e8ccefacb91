//! `vopr init` in a checkout of Kimberlite.
//!
//! The program is a workspace of its own in `vopr/`, where the checkout's crates and the keyed hash take the place of the
//! published ones. So no build of the product sees either patch. Only a launcher without dependencies joins the checkout's
//! workspace, to make `cargo run --bin vopr` work.

use std::fmt::Write;
use std::fs;
use std::path::Path;

use serde::Deserialize;
use toml::Spanned;

use super::kimberlite_server;
use crate::commands::origin::Origin;
use crate::commands::scaffold::{FEATURES, Files, Scaffold, root_from};
use crate::commands::{lock_file, profiles};
use crate::suites::server_files;
use engine::base::error::Error;
use engine::base::text;
use engine::search::targets::Target;
use engine::systems::SystemEntry;

/// All of these are replaced, since the adapter and the consensus crate exchange their types.
const CRATES: [&str; 5] =
    ["kimberlite-crypto", "kimberlite-kernel", "kimberlite-properties", "kimberlite-types", "kimberlite-vsr"];

const LAUNCHER: &str = "crates/vopr-launcher";

/// Makes the recipes of their justfile start the launcher. Its other programs, such as `vopr-dpor`, stay in `kimberlite-sim`.
/// Their `vopr-quick` runs only `baseline`, and the loop behind `vopr-full` names 27 scenarios.
const RECIPES: &str = r"sed -i -E -e '/^vopr-quick:/{n;s/--scenario baseline/--scenario all/}' \
        -e '/^vopr-all-scenarios/,/; do$/{/\\$/d;s/.*; do$/    for scenario in all; do/}' \
        -e 's/-p kimberlite-sim( .*--bin vopr( |$))/-p vopr-launcher\1/' justfile";

macro_rules! template {
    ($file:literal) => {
        include_str!(concat!("../../../templates/kimberlite/", $file)).to_string()
    };
}

pub(super) fn is_checkout(root: &Path) -> bool {
    root.join("crates/kimberlite-vsr/Cargo.toml").is_file()
}

/// The files of the program and the launcher, and what the others depend on.
pub(super) fn files(origin: &Origin, root: &Path, fuzz: &'static str) -> Result<(Files, Scaffold), Error> {
    if let Some(name) = CRATES.iter().find(|name| !root.join("crates").join(name).join("Cargo.toml").is_file()) {
        return Err(Error::usage(format!("this checkout of Kimberlite has no crates/{name}, which the adapter needs")));
    }
    check_versions(root)?;
    let vopr = origin.dependency(&["kimberlite", "servers"]);
    let manifest = format!(
        r#"# vopr with the crates of this checkout. A workspace of its own, so that its patches reach no other build.
[package]
name = "vopr-checkout"
version = "0.0.0"
edition = "2024"
publish = false

[dependencies]
{vopr}
[features]
default = ["slow-parts"]
# The system kimberlite+parts is not optimized. The launcher switches this off for a command that names that system.
slow-parts = ["vopr/kimberlite-slow-parts"]
{FEATURES}
{}
[workspace]

{}"#,
        patches("../"),
        profiles::of_kimberlite()
    );
    let main = "//! vopr with the crates of this checkout.\n\nfn main() -> std::process::ExitCode {\n    vopr::main_of_project()\n}\n";
    let toolchain = "# vopr needs a newer Rust than the product may.\n[toolchain]\nchannel = \"stable\"\n";
    let config = "# Whatever the product's configuration says: these make each build slower by minutes.\n\
                  [profile.release]\nlto = false\ncodegen-units = 16\n\n\
                  # The part of the adapter that this checkout owns.\n\
                  [env]\nVOPR_KIMBERLITE_ADAPTER = { value = \"adapter\", relative = true, force = true }\n\
                  # Fuzzers count the edges of these packages alone. Run `cargo clean` in fuzz/ after a change.\n\
                  VOPR_FUZZED = \"kimberlite-vsr kimberlite-kernel kimberlite-types\"\n";
    let mut files = vec![
        ("vopr/Cargo.toml".into(), manifest),
        ("vopr/Cargo.lock".into(), lock_file::of_vopr()),
        ("vopr/src/main.rs".into(), main.into()),
        ("vopr/adapter/kernel/commands.rs".into(), template!("commands.rs")),
        ("vopr/adapter/renames.txt".into(), template!("renames.txt")),
        ("vopr/adapter/shapes.rs".into(), template!("shapes.rs")),
        ("vopr/build.rs".into(), template!("build.rs")),
        ("vopr/known.toml".into(), kimberlite_server::known("kimberlite")),
        ("vopr/mac/Cargo.toml".into(), template!("mac.toml")),
        ("vopr/mac/src/lib.rs".into(), template!("mac.rs")),
        ("vopr/rust-toolchain.toml".into(), toolchain.into()),
        ("vopr/.cargo/config.toml".into(), config.into()),
        ("vopr/.cargo/incremental".into(), template!("incremental")),
        ("vopr/.gitignore".into(), "/target/\n!/Cargo.lock\n".into()),
        (format!("{LAUNCHER}/Cargo.toml"), template!("launcher.toml")),
        (format!("{LAUNCHER}/src/main.rs"), template!("launcher.rs")),
    ];
    if server_files::missing(root).is_none() {
        files.extend(kimberlite_server::files());
    }
    // A build without the system cannot tell which targets apply to it.
    let targets =
        SystemEntry::find("kimberlite").and_then(|system| Target::several(system, &["all", "swarm"].map(String::from)));
    let targets = targets
        .map_or(vec!["combined".into(), "swarm".into()], |all| all.into_iter().map(|target| target.name).collect());
    let (root, vopr) = (root_from(fuzz), origin.dependency(&["kimberlite-slow-parts"]));
    let scaffold = Scaffold {
        system: Some("kimberlite".into()),
        command: "cargo run --bin vopr --".into(),
        program: "vopr",
        wrapped: "vopr",
        fuzz,
        targets,
        setup: "FuzzSetup::built_in(\"kimberlite\")".into(),
        package: format!("build = \"{root}vopr/build.rs\"\n"),
        dependencies: format!("{vopr}\n{}\n{}", patches(&root), profiles::of_targets(true)),
    };
    Ok((files, scaffold))
}

/// What the maintainers have to do, or to know, that `init` does not do for them.
pub(super) fn notes(root: &Path) -> Vec<String> {
    let read = |file: &str| fs::read_to_string(root.join(file)).unwrap_or_default();
    let mut notes = Vec::new();
    let justfile = read("justfile");
    if justfile.contains("-p kimberlite-sim --bin vopr ") || justfile.contains("race-commit-dvc; do") {
        notes.push(format!(
            "the recipes of the justfile do not run all scenarios with this vopr yet; this changes them:\n    {RECIPES}"
        ));
    }
    if let Some(name) = server_files::missing(root) {
        notes.push(format!("this checkout has no crates/{name}, so its server is not tested"));
    } else if root.join("vopr/Cargo.toml").exists() && !read("vopr/Cargo.toml").contains("\"servers\"") {
        notes.push(
            "to test the server, add \"servers\" to the features of vopr in vopr/Cargo.toml; for its jobs, remove \
             .github/workflows/vopr.yml and run this again"
                .to_string(),
        );
    }
    notes
}

/// Refuses a checkout in whose place Cargo would take the published crates.
fn check_versions(root: &Path) -> Result<(), Error> {
    let read =
        |file: &str| fs::read_to_string(root.join(file)).ok()?.parse::<toml::Table>().ok().map(toml::Value::Table);
    let version = |table: &toml::Value| Some(table.get("package")?.get("version")?.as_str()?.to_string());
    let shared = read("Cargo.toml").and_then(|manifest| version(manifest.get("workspace")?));
    for name in CRATES {
        let own = read(&format!("crates/{name}/Cargo.toml")).as_ref().and_then(version);
        let Some(version) = own.or_else(|| shared.clone()) else { continue };
        let numbers = version.split('+').take(1).flat_map(|it| it.split('.')).map(|part| part.parse::<u64>().ok());
        if numbers.collect::<Option<Vec<_>>>().is_none_or(|numbers| numbers < vec![0, 9, 1]) {
            return Err(Error::usage(format!(
                "crates/{name} has version {}, and the adapter needs 0.9.1 or later, without a suffix such as -rc; \
                 nothing was written",
                text::printable(&version)
            )));
        }
    }
    Ok(())
}

/// Keeps the lock file of the fuzz targets out of the repository. It begins as a copy of the program's.
pub(super) fn share_lock(files: &mut Files, fuzz: &str) {
    for (name, text) in files {
        if *name == format!("{fuzz}/.gitignore") {
            *text = text.replace("!/Cargo.lock", "/Cargo.lock");
        } else if name == ".clusterfuzzlite/build.sh" {
            *text = text.replacen("\ncd ", &format!("\ncp vopr/Cargo.lock {fuzz}\ncd "), 1);
        }
    }
}

/// Makes ClusterFuzzLite and OSS-Fuzz build the copy that has the corrections. Returns whether there is such a copy.
pub(super) fn fuzz_on_corrections(files: &mut Files, fuzz: &str) -> bool {
    let has_copy = fuzz == "vopr/fuzz" && files.iter().any(|(name, _)| name == "vopr/corrected");
    for (_, script) in files.iter_mut().filter(|(name, _)| has_copy && name == ".clusterfuzzlite/build.sh") {
        *script = script
            .replace(
                "    cargo fuzz build",
                "    # Without the corrections, most runs would end at a known bug.\n    ./corrected cargo fuzz build",
            )
            .replace("${CARGO_TARGET_DIR:-fuzz/target}", "target/corrected/vopr/fuzz/target");
    }
    has_copy
}

fn patches(root: &str) -> String {
    let mut table = format!(
        "[patch.crates-io]\n# A keyed hash in the place of signatures, for speed. Without this line they are real.\n\
         ed25519-dalek = {{ path = \"{root}vopr/mac\" }}\n"
    );
    for name in CRATES {
        let _ = writeln!(table, "{name} = {{ path = \"{root}crates/{name}\" }}");
    }
    table
}

#[derive(Deserialize)]
struct Manifest {
    workspace: Workspace,
}

#[derive(Deserialize)]
#[serde(rename_all = "kebab-case")]
struct Workspace {
    members: Spanned<Vec<String>>,
    default_members: Option<Spanned<Vec<String>>>,
}

/// The manifest of the workspace with the launcher among its members, as `cargo new` would add it, and among those that a
/// command without `-p` is about. All other bytes stay. `None` if nothing is missing.
pub(super) fn with_launcher(manifest: &str, path: &Path) -> Result<Option<String>, Error> {
    let Manifest { workspace } = toml::from_str(manifest).map_err(|error| {
        Error::usage(format!("{} is not the manifest of a workspace: {}", text::path(path), error.message()))
    })?;
    let lists = [Some(workspace.members), workspace.default_members].into_iter().flatten();
    let lacks = |list: &Spanned<Vec<String>>| !list.get_ref().iter().any(|it| it == LAUNCHER || it == "crates/*");
    let mut places: Vec<usize> = lists.filter(lacks).map(|list| list.span().start + 1).collect();
    places.sort_unstable();
    let mut longer = manifest.to_string();
    for place in places.iter().rev() {
        let newline = ["\n", "\r\n"].into_iter().find(|newline| manifest[*place..].starts_with(newline));
        let entry = newline.map_or(format!("\"{LAUNCHER}\", "), |newline| format!("{newline}    \"{LAUNCHER}\","));
        longer.insert_str(*place, &entry);
    }
    Ok((!places.is_empty()).then_some(longer))
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use super::*;

    #[test]
    fn the_printed_command_makes_each_recipe_start_the_launcher() {
        let recipes = |package: &str, quick: &str, full: &str| {
            format!(
                "vopr-quick:\n    cargo run -p {package} --bin vopr -- --scenario {quick}\n\
                 other:\n    cargo run -p {package} --bin vopr -- --scenario baseline\n    \
                 cargo run -p kimberlite-sim --bin vopr-dpor\n\
                 vopr-all-scenarios n:\n    set -e\n    for scenario in {full}; do\n    done\n\
                 ci:\n    for scenario in a \\\n        b; do\n    done\n"
            )
        };
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("justfile");
        fs::write(&file, recipes("kimberlite-sim", "baseline", "a \\\n  b \\\n  c")).unwrap();
        std::process::Command::new("sh").args(["-c", RECIPES]).current_dir(&folder).status().unwrap();
        assert_eq!(fs::read_to_string(file).unwrap(), recipes("vopr-launcher", "all", "all"));
    }
}
