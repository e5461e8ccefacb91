//! pytest, for the tests that run it under vopr.

use std::path::Path;
use std::process::Command;
use std::sync::LazyLock;

const PYTHON: &str = "/usr/bin/python3";

/// The command that runs pytest. On a machine without it, pip installs it below `target/` first.
pub fn command() -> &'static str {
    static COMMAND: LazyLock<String> = LazyLock::new(|| {
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("pytest");
        let import = Command::new(PYTHON).args(["-c", "import pytest"]).env("PYTHONPATH", &folder).output();
        if !import.is_ok_and(|it| it.status.success()) {
            let pip =
                Command::new("python3").args(["-m", "pip", "install", "-qU", "pytest", "-t"]).arg(&folder).status();
            assert!(pip.is_ok_and(|it| it.success()), "pip could not install pytest; install it, or python3-pytest");
        }
        // Python looks for modules in a folder that it runs.
        std::fs::create_dir_all(&folder).expect("a folder");
        std::fs::write(folder.join("__main__.py"), "import pytest\nraise SystemExit(pytest.console_main())\n")
            .expect("a file");
        format!("{PYTHON} \"{}\" -q -p no:cacheprovider", folder.display())
    });
    &COMMAND
}
