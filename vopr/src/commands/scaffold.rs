//! What `vopr new` and `vopr init` both write: `vopr.toml`, the targets for cargo-fuzz, the compiler's wrapper, the files of
//! ClusterFuzzLite and a workflow. Paths are relative to the root of the project, with `/` between their parts.

use std::fmt::Write;
use std::fs;
use std::path::Path;

use crate::commands::lock_file;
use engine::base::error::Error;
use engine::base::files::{self, Existing};

/// The features of a program that contains vopr, in its manifest.
pub(crate) const FEATURES: &str = "\
# These commands make the first build longer, so they are off until you ask for them.
dashboard = [\"vopr/dashboard\"]
tui = [\"vopr/tui\"]
";

/// A list of known bugs that has none yet.
pub(crate) const NO_KNOWN: &str =
    "# Known bugs: a run ends at one, and is no failure. The command `known add FILE.kmb --reason TEXT` adds them.\n";

/// What switches the compiler's wrapper on, at the top of Cargo's configuration.
pub(crate) const INCLUDE: &str = include_str!("../../templates/project/cargo/config.toml");

/// Files with their contents.
pub(crate) type Files = Vec<(String, String)>;

/// A project, as far as its files for fuzzers and CI depend on it.
pub(crate) struct Scaffold {
    /// The system; `None` for that of the program.
    pub system: Option<String>,
    /// What starts the program.
    pub command: String,
    /// The folder of the program's crate: `.` or `vopr`.
    pub program: &'static str,
    /// The folder whose builds go through the compiler's wrapper. It contains no code that the user ships.
    pub wrapped: &'static str,
    /// The folder of the targets: `fuzz`, or `vopr/fuzz`.
    pub fuzz: &'static str,
    pub targets: Vec<String>,
    /// The call that makes the `FuzzSetup` of the targets.
    pub setup: String,
    /// More keys of the package of the targets.
    pub package: String,
    /// Its dependencies besides libFuzzer, and more tables, such as its profile.
    pub dependencies: String,
}

impl Scaffold {
    /// The file of known bugs.
    pub fn known(&self) -> String {
        within(self.program, "known.toml")
    }

    /// The files, after those of the program.
    pub fn files(&self, mut files: Files) -> Files {
        let Scaffold { command, program, fuzz, setup, .. } = self;
        let (known, regressions) = (self.known(), within(program, "regressions"));
        let system = self.system.as_ref().map_or(String::new(), |system| format!("system = {}\n", string(system)));
        let wrapper = within(self.wrapped, ".cargo/edges");
        let places = [
            ("@COMMAND@", command.as_str()),
            ("@KNOWN@", &known),
            ("@FUZZ@", fuzz),
            ("@PROGRAM@", program),
            ("@REGRESSIONS@", &regressions),
            ("@WRAPPER@", &wrapper),
        ];
        let filled = |text: &str| places.iter().fold(text.to_string(), |text, (place, with)| text.replace(place, with));
        let project = format!(
            "# Every command of vopr reads this file. Options and variables outrank it.
{system}known = \"{known}\"
data-dir = \"failures\"
# What starts the program that contains the code of this project. Any other vopr points to it.
command = \"{command}\"
"
        );
        let library = format!(
            "//! What is compiled into the fuzz targets, since ClusterFuzz sets no variables.

use vopr::FuzzSetup;

/// The system, its known bugs, and the command that replays a crash.
pub fn setup() -> FuzzSetup {{
    let known = include_str!(\"../{root}{known}\");
    let project = include_str!(\"../{root}vopr.toml\");
    let setup = {setup};
    setup.known(\"{known}\", known).project(project)
}}
",
            root = root_from(fuzz)
        );
        files.extend([
            ("vopr.toml".into(), project),
            (format!("{fuzz}/Cargo.toml"), self.manifest()),
            (format!("{fuzz}/Cargo.lock"), lock_file::of_vopr()),
            (format!("{fuzz}/.gitignore"), "/target/\n/corpus/\n/artifacts/\n/coverage/\n!/Cargo.lock\n".into()),
            (format!("{fuzz}/src/lib.rs"), library),
            (format!("{regressions}/README.md"), filled(include_str!("../../templates/project/regressions.md"))),
            (format!("{regressions}/.gitignore"), "# Whatever the folders above ignore.\n!*.kmb\n".into()),
            (".clusterfuzzlite/project.yaml".into(), "language: rust\n".into()),
            (".clusterfuzzlite/Dockerfile".into(), include_str!("../../templates/project/Dockerfile").into()),
            (".clusterfuzzlite/build.sh".into(), filled(include_str!("../../templates/project/build.sh"))),
            (".github/workflows/vopr.yml".into(), filled(include_str!("../../templates/project/workflow.yml"))),
        ]);
        files.extend(self.targets.iter().map(|target| {
            let source = format!(
                "//! The name of any target or scenario of vopr can take the place of this one.\n#![no_main]\n\n\
                 vopr::fuzz_target!(\"{target}\", vopr_targets::setup());\n"
            );
            (format!("{fuzz}/fuzz_targets/{target}.rs"), source)
        }));
        self.add_wrapper(&mut files);
        files
    }

    /// The file of Cargo's configuration. It switches the wrapper on.
    pub fn cargo_config(&self) -> String {
        within(self.wrapped, ".cargo/config.toml")
    }

    fn add_wrapper(&self, files: &mut Files) {
        // Elsewhere, the script cannot be made executable.
        if cfg!(not(unix)) {
            return;
        }
        let config = self.cargo_config();
        let others = files.iter().position(|(name, _)| *name == config).map(|place| files.remove(place).1);
        let wrapper = [
            ("edges", include_str!("../../templates/project/cargo/edges")),
            ("edges-on.toml", include_str!("../../templates/project/cargo/edges-on.toml")),
            ("edges-off.toml", include_str!("../../templates/project/cargo/edges-off.toml")),
        ];
        files.extend(wrapper.map(|(name, text)| (config.replace("config.toml", name), text.to_string())));
        files.push((config, others.map_or(INCLUDE.to_string(), |others| format!("{INCLUDE}\n{others}"))));
    }

    fn manifest(&self) -> String {
        let Scaffold { package, dependencies, .. } = self;
        let mut manifest = format!(
            r#"[package]
name = "vopr-targets"
version = "0.0.0"
edition = "2024"
publish = false
{package}
[package.metadata]
cargo-fuzz = true

[dependencies]
libfuzzer-sys = "0.4.13"
{dependencies}
# A fuzzing build has other flags than the rest.
[workspace]
"#
        );
        for target in &self.targets {
            let _ = write!(
                manifest,
                "\n[[bin]]\nname = \"{target}\"\npath = \"fuzz_targets/{target}.rs\"\ntest = false\ndoc = false\nbench = false\n"
            );
        }
        manifest
    }
}

/// The path of a file in a folder, which may be `.`.
pub(crate) fn within(folder: &str, file: &str) -> String {
    if folder == "." { file.to_string() } else { format!("{folder}/{file}") }
}

/// The way from a folder back to the root, such as `../../`.
pub(crate) fn root_from(folder: &str) -> String {
    "../".repeat(folder.split('/').count())
}

/// A text as a value of TOML: every string of JSON is one.
pub(crate) fn string(text: &str) -> String {
    engine::base::text::escape_json(serde_json::Value::from(text).to_string())
}

/// Writes the files that do not exist. Returns the names of those, and of the others.
pub(crate) fn write(root: &Path, all: Files) -> Result<(Vec<String>, Vec<String>), Error> {
    let (mut written, mut kept) = (Vec::new(), Vec::new());
    for (name, content) in all {
        let path = root.join(&name);
        let is_new = fs::create_dir_all(path.parent().unwrap_or(root))
            .and_then(|()| files::is_new(files::write(&path, Existing::Keep, content.as_bytes())))
            .map_err(|error| Error::io("write", &path, &error, "make room for it"))?;
        #[cfg(unix)]
        if is_new && content.starts_with("#!") {
            let allowed = fs::set_permissions(&path, std::os::unix::fs::PermissionsExt::from_mode(0o755));
            allowed.map_err(|error| Error::io("write", &path, &error, "make it executable"))?;
        }
        if is_new { written.push(name) } else { kept.push(name) }
    }
    Ok((written, kept))
}
