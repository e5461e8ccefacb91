//! Fails the build if Cargo has taken Kimberlite from the registry. It does so, with a warning only, when the version of the
//! checkout does not fit the adapter.

fn main() {
    println!("cargo::rerun-if-changed=Cargo.lock");
    let lock = std::fs::read_to_string("Cargo.lock").expect("Cargo has written its lock file");
    let is_published =
        |package: &&str| package.contains("name = \"kimberlite-") && package.contains("source = ");
    for package in lock.split("\n[[").filter(is_published) {
        let name = package.split('"').nth(1).unwrap_or_default();
        println!(
            "cargo::error={name} comes from the registry, so the checkout would not be tested: \
             the adapter needs version 0.9.1 or later of it in crates/"
        );
    }
}
