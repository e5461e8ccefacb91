//! What `vopr new` and `vopr init` write for an ordinary Rust test, which uses the crate `vopr-test`.

use crate::commands::cluster_project::{self, WORKFLOW};
use crate::commands::lock_file;
use crate::commands::origin::Origin;
use crate::commands::scaffold::Files;
use engine::base::text;

pub(crate) const TEST: &str = "tests/vopr.rs";
pub(crate) const EXAMPLE: &str = include_str!("../../templates/test/orders.rs");
/// The folder of the crate in vopr's repository.
const FOLDER: &str = "rust-test";
const TOKIO_FEATURES: [&str; 6] = ["fs", "io-util", "macros", "net", "rt-multi-thread", "time"];

/// A package with the example.
pub(crate) fn package(name: &str, origin: &Origin) -> Files {
    let manifest = format!(
        r#"[package]
name = "{name}"
version = "0.1.0"
edition = "2024"

[dev-dependencies]
tokio = {{ version = "1", features = {TOKIO_FEATURES:?} }}
vopr-test = {{ {} }}

[workspace]
"#,
        origin.keys(FOLDER)
    );
    vec![
        ("Cargo.toml".into(), manifest),
        ("Cargo.lock".into(), lock_file::of_vopr()),
        (".gitignore".into(), "/target/\n".into()),
        ("src/lib.rs".into(), format!("//! Your service. {TEST} runs its hosts under faults.\n")),
        (TEST.into(), EXAMPLE.into()),
        workflow("", origin),
    ]
}

/// The workflow for the package in this folder of the repository.
pub(crate) fn workflow(folder: &str, origin: &Origin) -> (String, String) {
    let manifest = text::quoted(&format!("{folder}/Cargo.toml"));
    let package = if folder.is_empty() { String::new() } else { format!(" --manifest-path {manifest}") };
    let workflow = cluster_project::workflow(include_str!("../../templates/test/workflow.yml"), "", origin);
    (WORKFLOW.into(), workflow.replace("@PACKAGE@", &package))
}

/// The commands that give an existing package the dependencies of the example.
pub(crate) fn additions(origin: &Origin) -> [String; 2] {
    let source = match origin {
        Origin::Git { url, revision } => format!(" --git {} --rev {}", text::quoted(url), text::quoted(revision)),
        Origin::Checkout(root) => format!(" --path {}", text::path_argument(&root.join(FOLDER))),
        Origin::Registry => String::new(),
    };
    [format!("cargo add --dev vopr-test{source}"), format!("cargo add --dev tokio -F {}", TOKIO_FEATURES.join(","))]
}
