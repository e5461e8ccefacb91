//! Finds the fuzz target of a raw input from the place where a fuzzer keeps it. The input itself does not name its target.
//!
//! | path | who writes it |
//! |---|---|
//! | `artifacts/TARGET/`, `corpus/TARGET/` | cargo-fuzz and `vopr fuzz` |
//! | `TARGET/crash-…` and libFuzzer's other names | a copy of such a folder |
//! | `TARGET.corpus` | `vopr corpus pack` |
//! | `queue/`, `crashes/`, `hangs/`, beside the file `cmdline` | AFL++ |

use std::path::Path;

use scenarios::{Scenario, TARGETS, swarm};

use crate::search::formats;
use crate::stored::kmb::read_stored;
use crate::stored::packed::is_packed;

/// The beginnings of the names of libFuzzer's artifacts, and of the inputs of AFL++.
const ARTIFACTS: [&str; 7] = ["crash-", "timeout-", "oom-", "leak-", "slow-unit-", "minimized-from-", "id:"];

/// Whether this is the name of a fuzz target, or of a scenario that stands for one.
pub fn is_target(name: &str) -> bool {
    let is_listed = name == swarm::NAME || TARGETS.iter().any(|target| target.name == name);
    is_listed || Scenario::find(name).is_some() || formats::is_format(name)
}

/// The target of an input, of a folder of inputs or of a packed corpus, if its path names one.
pub fn target_of(path: &Path) -> Option<String> {
    if is_packed(path) {
        return path.file_stem()?.to_str().filter(|stem| is_target(stem)).map(str::to_string);
    }
    // The path as it was typed comes first, since the folder may be a link to one with another name.
    let typed = std::path::absolute(path).ok().filter(|path| path.exists())?;
    by_folder(&typed).or_else(|| by_folder(&path.canonicalize().ok()?))
}

fn by_folder(path: &Path) -> Option<String> {
    let folder = if path.is_dir() { path } else { path.parent()? };
    let (name, above) = (name_of(folder), folder.parent()?);
    // AFL++ renames the folders of an earlier session to `crashes.DATE`.
    if ["queue", "crashes", "hangs"].contains(&name.split('.').next()?) {
        let command = text_of(&above.join("cmdline"))?;
        return command.lines().skip(1).find(|argument| is_target(argument)).map(str::to_string);
    }
    let is_of_cargo_fuzz = ["artifacts", "corpus"].contains(&name_of(above));
    let is_artifact = ARTIFACTS.iter().any(|beginning| name_of(path).starts_with(beginning));
    let in_source = above.parent().filter(|_| is_of_cargo_fuzz).and_then(|fuzz| in_source(fuzz, name));
    in_source.or_else(|| ((is_of_cargo_fuzz || is_artifact) && is_target(name)).then(|| name.to_string()))
}

/// The folders of cargo-fuzz have the name of the program. Its source says which of vopr's targets that is.
fn in_source(fuzz: &Path, program: &str) -> Option<String> {
    let source = text_of(&fuzz.join("fuzz_targets").join(format!("{program}.rs")))?;
    let code: String = source.lines().map(str::trim).filter(|line| !line.starts_with("//")).collect();
    let (name, _) = code.split_once("fuzz_target!(\"")?.1.split_once('"')?;
    Some(name.to_string())
}

fn name_of(path: &Path) -> &str {
    path.file_name().and_then(|name| name.to_str()).unwrap_or_default()
}

fn text_of(file: &Path) -> Option<String> {
    read_stored(file).ok().map(|bytes| String::from_utf8_lossy(&bytes).into_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_fuzzer_s_folders_name_the_target_and_other_folders_name_none() {
        let root = tempfile::tempdir().unwrap();
        let write = |path: &str, text: &str| {
            let file = root.path().join(path);
            std::fs::create_dir_all(file.parent().unwrap()).unwrap();
            std::fs::write(&file, text).map(|()| file).unwrap()
        };
        write("out/main/cmdline", "target/release/vopr-afl\nscrub\n");
        write(
            "fuzz/fuzz_targets/combined.rs",
            "// fuzz_target!(\"scrub\")\nvopr::fuzz_target!(\n    \"clock\", setup());",
        );
        for (path, target) in [
            ("fuzz/artifacts/byzantine_dvc/crash-4f2a", Some("byzantine_dvc")),
            ("fuzz/artifacts/combined/oom-4f2a", Some("clock")),
            ("failures/corpus/swarm/4f2a", Some("swarm")),
            ("download/clock/timeout-4f2a", Some("clock")),
            ("seeds/clock.corpus", Some("clock")),
            ("out/main/crashes/id:000000,sig:06", Some("scrub")),
            ("out/other/crashes/id:000000,sig:06", None),
            ("notes/clock/readme", None),
            ("fuzz/artifacts/mine/crash-4f2a", None),
        ] {
            assert_eq!(target_of(&write(path, "")).as_deref(), target, "{path}");
        }
        assert_eq!(target_of(&root.path().join("out/main/crashes")).as_deref(), Some("scrub"));
        assert_eq!(target_of(&root.path().join("failures/corpus/swarm/.")).as_deref(), Some("swarm"));
        assert_eq!(target_of(&root.path().join("failures/corpus/swarm/missing")), None);
    }
}
