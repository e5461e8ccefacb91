//! Puts the Rust code of the manual into `surroundings.rs`, where a line `//@ PAGE NUMBER` asks for it.
//!
//! The pieces of a page count from 1. A piece is a block, or the part of one from a comment behind an empty line on.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::{env, fs};

const PAGES: [&str; 4] = ["../../README.md", "../../docs/guides", "../../docs/reference", "../../docs/internals"];

fn main() -> std::io::Result<()> {
    let mut pieces = BTreeMap::new();
    for path in PAGES {
        println!("cargo::rerun-if-changed={path}");
        let pages: Vec<PathBuf> =
            fs::read_dir(path).map_or(vec![path.into()], |it| it.flatten().map(|it| it.path()).collect());
        for page in pages.iter().filter(|page| page.is_file()) {
            let (text, name) = (fs::read_to_string(page)?, page.file_stem().unwrap_or_default().to_string_lossy());
            let blocks = text.split("```rust\n").skip(1).filter_map(|rest| rest.split("```").next());
            let parts = blocks
                .flat_map(|block| block.replace("\n\n//", "\0//").split('\0').map(String::from).collect::<Vec<_>>());
            pieces.extend((1..).zip(parts).map(|(number, code)| (format!("//@ {name} {number}"), code)));
        }
    }
    println!("cargo::rerun-if-changed=surroundings.rs");
    let mut code = String::new();
    for line in fs::read_to_string("surroundings.rs")?.lines().skip(1).map(str::trim) {
        let piece = line.starts_with("//@").then(|| pieces.remove(line).unwrap_or_else(|| panic!("no `{line}`")));
        code.extend([piece.as_deref().unwrap_or(line), "\n"]);
    }
    assert!(pieces.is_empty(), "surroundings.rs lacks {:?}", pieces.keys());
    // A fuzz target is a whole file, which reads `../../known.toml`.
    let output = Path::new(&env::var_os("OUT_DIR").expect("Cargo sets it")).to_path_buf();
    fs::create_dir_all(output.join("src/bin"))?;
    fs::write(output.join("known.toml"), "")?;
    fs::write(output.join("src/bin/examples.rs"), code.replace("#![no_main]", ""))
}
