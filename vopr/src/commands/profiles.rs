//! The Cargo profiles of what `vopr new` and `vopr init` write. Optimizing takes most of a first build, so they optimize only the
//! code in which runs spend their time.

use std::fmt::Write;

/// Packages that take long to optimize, and in which a campaign spends no time; in the engine, about 2 % of it.
const NOT_OPTIMIZED: [&str; 31] = [
    "addr2line",
    "anstream",
    "bincode",
    "chrono",
    "clap_builder",
    "clap_complete",
    "clap_mangen",
    "comfy-table",
    "console",
    "gimli",
    "indicatif",
    "jiff",
    "jiff-core",
    "nix",
    "object",
    "quick-junit",
    "quick-xml",
    "rustc-demangle",
    "rustix",
    "sharded-slab",
    "statrs",
    "strsim",
    "tempfile",
    "toml",
    "toml_parser",
    "tracing-subscriber",
    "unicode-segmentation",
    "uuid",
    "vopr",
    "vopr-engine",
    "vopr-vsr",
];

/// The level of the package that makes plans. A run of a small system takes less than a millisecond, so that time counts.
const FOR_FAST_RUNS: [(&str, u8); 1] = [("vopr-scenarios", 1)];

/// The same for Kimberlite, whose runs take ten times as long. The others encrypt stored data, which no run does.
const FOR_KIMBERLITE: [(&str, u8); 3] = [("vopr-scenarios", 0), ("aes", 0), ("aes-gcm", 0)];

/// The table with the level of each package that is not fully optimized.
fn packages(profile: &str, own: &[(&str, u8)]) -> String {
    let levels = NOT_OPTIMIZED.iter().map(|name| (*name, 0)).chain(own.iter().copied()).chain([("libfuzzer-sys", 1)]);
    levels.fold(format!("[profile.{profile}.package]\n"), |mut table, (name, level)| {
        let _ = writeln!(table, "{name}.opt-level = {level}");
        table
    })
}

const WHY: &str =
    "# Runs spend little or no time in these packages, and optimizing them would make the first build much longer.\n";

/// The profiles of a crate with a system of its own.
pub(crate) fn of_adapter() -> String {
    let [dev, release] = ["dev", "release"].map(|profile| {
        let all = "debug = false\ndebug-assertions = false\nincremental = false\noverflow-checks = false\n";
        format!("[profile.{profile}.package.\"*\"]\n{all}{WHY}{}", packages(profile, &FOR_FAST_RUNS))
    });
    format!(
        "\
# `cargo test` adds these checks to this crate alone, and shares its dependencies with `cargo run`. For a dependency,
# repeat them in a table [profile.test.package.NAME].
[profile.test]
debug-assertions = true
overflow-checks = true

# `cargo run` is optimized, so --release is not needed.
[profile.dev]
opt-level = 3
debug = \"line-tables-only\"
debug-assertions = false
overflow-checks = false
{dev}
# The same for --release, which is a separate build.
[profile.release]
debug = \"line-tables-only\"
incremental = true
{release}"
    )
}

/// The profile of the program in a checkout of Kimberlite.
pub(crate) fn of_kimberlite() -> String {
    let lines = "# For a debugger and for backtraces.\nkimberlite-vsr.debug = \"line-tables-only\"\n";
    let servers = "# With 0, the first build is minutes shorter, and the server makes about half as many runs.\n\
                   vopr-servers.opt-level = 1\n";
    format!("{WHY}{}{lines}{servers}", packages("release", &FOR_KIMBERLITE))
}

/// The profile of the targets for cargo-fuzz.
pub(crate) fn of_targets(is_kimberlite: bool) -> String {
    format!("{WHY}{}", packages("release", if is_kimberlite { &FOR_KIMBERLITE } else { &FOR_FAST_RUNS }))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Cargo warns in every build about a package that a profile names and the project lacks.
    #[test]
    fn every_package_of_a_profile_is_a_dependency() {
        let lock = crate::commands::lock_file::of_vopr();
        for text in [of_adapter(), of_kimberlite(), of_targets(false)] {
            let manifest: toml::Table = text.parse().unwrap();
            for name in manifest["profile"]["release"]["package"].as_table().unwrap().keys() {
                let is_there = lock.contains(&format!("name = \"{name}\""));
                assert!(is_there || ["*", "kimberlite-vsr"].contains(&name.as_str()), "{name}");
            }
        }
    }

    #[test]
    fn runs_and_tests_share_their_optimized_dependencies() {
        let manifest: toml::Table = of_adapter().parse().unwrap();
        let profiles = &manifest["profile"];
        assert_eq!(profiles["dev"]["opt-level"].as_integer(), Some(3));
        for key in profiles["test"].as_table().unwrap().keys() {
            assert!(profiles["dev"]["package"]["*"].get(key).is_some(), "{key} would build every dependency again");
        }
        assert_eq!(profiles["dev"]["package"], profiles["release"]["package"]);
    }
}
