//! Compiles the loader and the preloaded library, which the crate then carries as bytes. Cargo has no stable way to depend on
//! a program or a shared library.

use std::env;
use std::process::Command;

fn variable(name: &str) -> String {
    env::var(name).expect("Cargo sets it")
}

fn compile(source: &str, output: &str, flags: &[&str]) {
    let mut rustc = Command::new(variable("RUSTC"));
    rustc.args([source, "--edition=2024", "--target", &variable("TARGET")]).args(flags);
    rustc.args(["-Copt-level=2", "-Cpanic=abort", "-Clto", "-Cstrip=symbols", "-Ctarget-feature=-crt-static"]);
    rustc.arg("-Clink-arg=-nostartfiles").args(env::var("RUSTC_LINKER").ok().map(|it| format!("-Clinker={it}")));
    let status = rustc.arg("-o").arg(format!("{}/{output}", variable("OUT_DIR"))).status();
    assert!(status.is_ok_and(|status| status.success()), "{source} does not compile");
}

fn main() {
    for path in ["loader", "preload.rs", "voidstar.rs", "src/process/protocol.rs"] {
        println!("cargo::rerun-if-changed={path}");
    }
    if variable("CARGO_CFG_TARGET_OS") == "linux" && variable("CARGO_CFG_TARGET_ARCH") == "x86_64" {
        compile("preload.rs", "preload.so", &["--crate-type=cdylib"]);
        compile("voidstar.rs", "voidstar.so", &["--crate-type=cdylib"]);
        let layout = "-Clink-args=-static -Wl,--build-id=none,-z,norelro -T loader/layout.ld";
        compile("loader/mod.rs", "loader", &["--crate-name=loader", "-Crelocation-model=static", layout]);
    }
}
