//! The keyed hash that stands in for Ed25519 gets into no program but a simulator.

use std::fs;
use std::path::Path;
use std::process::Command;

/// A product whose manifest has got the patch by mistake.
#[test]
fn a_program_without_the_simulator_does_not_link() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("product");
    let here = env!("CARGO_MANIFEST_DIR");
    fs::create_dir_all(folder.join("src")).unwrap();
    let manifest = format!(
        "[package]\nname = 'product'\nedition = '2024'\n[dependencies]\ned25519-dalek = '2'\n\
         [patch.crates-io]\ned25519-dalek = {{ path = '{here}/mac' }}\n[workspace]\n"
    );
    fs::write(folder.join("Cargo.toml"), manifest).unwrap();
    // The versions that the workspace has downloaded.
    fs::copy(Path::new(here).join("../../Cargo.lock"), folder.join("Cargo.lock")).unwrap();
    let main = "fn main() { println!(\"{:?}\", ed25519_dalek::SigningKey::from_bytes(&[1; 32]).to_bytes()); }";
    fs::write(folder.join("src/main.rs"), main).unwrap();
    let build = ["build", "--offline", "--target-dir", "target"];
    let output = Command::new(env!("CARGO")).args(build).current_dir(&folder).output().expect("cargo runs");
    let errors = String::from_utf8_lossy(&output.stderr);
    assert!(!output.status.success(), "{errors}");
    assert!(errors.contains("vopr_stand_in_for_ed25519_links_into_simulators_only"), "{errors}");
}

#[test]
fn the_workspace_for_real_signatures_has_them() {
    let lock = include_str!("../ed25519/Cargo.lock");
    let package = lock.split("[[package]]").find(|package| package.contains("name = \"ed25519-dalek\""));
    assert!(package.is_some_and(|package| package.contains("source = \"registry+")), "{package:?}");
}
