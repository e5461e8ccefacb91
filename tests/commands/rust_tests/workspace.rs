//! A workspace whose build has more than plain crates: a shared library, features of a member, and a build script that
//! watches Cargo's variables.

use std::fs;
use std::path::{Path, PathBuf};

use super::{FOLDER, cargo, says};
use crate::repository::tidy::root;

const BUILD: &str = r#"fn main() {
    let folder = std::env::var("OUT_DIR").unwrap();
    std::fs::write(format!("{folder}/engine.c"), "int answer(void) { return 42; }").unwrap();
    let words = ["-shared", "-fPIC", "engine.c", "-o", "libengine.so"];
    assert!(std::process::Command::new("cc").args(words).current_dir(&folder).status().unwrap().success());
    println!("cargo:rustc-link-search=native={folder}\ncargo:rustc-link-lib=dylib=engine");
    println!("cargo:rerun-if-env-changed=CARGO_MANIFEST_DIR");
}"#;

const TESTS: &str = r#"use vopr_test::Cluster;

#[test]
fn library() {
    let client = |_| assert!(shop::add("store", native::answer()).contains(&42));
    Cluster::new().host("store", |_| shop::serve(true)).runs(3).run(client);
}

#[test]
fn race() {
    use std::io::{Read, Write};
    static LAST: std::sync::Mutex<u8> = std::sync::Mutex::new(0);
    fn next_ticket() -> u8 {
        let last = *LAST.lock().unwrap();
        *LAST.lock().unwrap() = last + 1;
        last
    }
    let node = |_| {
        for stream in std::net::TcpListener::bind("0.0.0.0:7000").unwrap().incoming() {
            std::thread::spawn(|| stream.unwrap().write_all(&[next_ticket()]));
        }
    };
    let fetch = || loop {
        let mut ticket = [0];
        if std::net::TcpStream::connect("node:7000").and_then(|mut it| it.read_exact(&mut ticket)).is_ok() {
            return ticket[0];
        }
        std::thread::sleep(std::time::Duration::from_millis(100));
    };
    Cluster::new().crashes(false).set("functions", true).host("node", node).runs(1_000).run(|_| {
        let clients = [(); 3].map(|()| std::thread::spawn(move || [fetch(), fetch()]));
        let tickets: std::collections::BTreeSet<_> = clients.into_iter().flat_map(|it| it.join().unwrap()).collect();
        assert_eq!(tickets.len(), 6, "a ticket was given twice");
    });
}
"#;

fn workspace(name: &str) -> PathBuf {
    let top = Path::new(FOLDER).join(name);
    let _ = fs::remove_dir_all(&top);
    let manifest = format!(
        "package = {{ name = '{name}', edition = '2024' }}\nlib.name = 'shop'\ndev-dependencies.native.path = 'of-{name}'\n\
         dev-dependencies.vopr-test.path = '{}'\n[workspace]\nmembers = ['other']\nexclude = ['of-{name}']\n",
        root().join("rust-test").display()
    );
    // The workspaces share a target folder, in which Cargo knows a dependency by its relative path.
    for (file, text) in [
        ("Cargo.toml", &*manifest),
        ("Cargo.lock", include_str!("../../../Cargo.lock")),
        ("src/lib.rs", include_str!("store.rs")),
        ("tests/all.rs", TESTS),
        ("other/Cargo.toml", "package = { name = 'other', edition = '2024' }\nfeatures.extra = []\n"),
        ("other/src/lib.rs", ""),
        (&format!("of-{name}/Cargo.toml"), "package = { name = 'native', edition = '2024' }\n"),
        (&format!("of-{name}/build.rs"), BUILD),
        (&format!("of-{name}/src/lib.rs"), "unsafe extern \"C\" { pub safe fn answer() -> u8; }"),
    ] {
        fs::create_dir_all(top.join(file).parent().unwrap()).unwrap();
        fs::write(top.join(file), text).unwrap();
    }
    top
}

#[test]
fn a_campaign_has_the_libraries_and_features_of_the_build_and_builds_no_dependency_again() {
    let (top, test) = (workspace("built"), "test --workspace --features extra --test all");
    let mut campaign = cargo(&top, &format!("{test} -- --exact library"));
    let output = campaign.env("VOPR_TIME", "10m").env("VOPR_ITERATIONS", "3").assert().success().get_output().clone();
    let told = String::from_utf8_lossy(&output.stderr);
    assert!(told.contains("3 runs: ") && !told.contains("without edges"), "{told}");
    let again = cargo(&top, &format!("{test} --no-run")).assert().success().get_output().clone();
    assert!(!String::from_utf8_lossy(&again.stderr).contains("Compiling"), "{again:?}");
}

#[test]
fn a_race_is_not_fixed_by_a_rename() {
    let top = workspace("renamed");
    let race = || cargo(&top, "test --test all -- --exact race");
    says(&mut race(), false, &["hold threads in `all::race::next_ticket`", "It is saved"]);
    fs::write(top.join("tests/all.rs"), TESTS.replace("next_ticket", "new_ticket")).unwrap();
    says(&mut race(), false, &["has not shown that its bug is fixed", "no such function"]);
}
