#!/usr/bin/env -S python3 -B
"""Checks that a maintainer can merge the patches of series.py.

The series applies with `git am` and with `patch`. The new tests of each patch fail without it. After each patch the
crate is formatted, compiles without warnings and passes its unit tests. The slow `simulation` tests are left out.

One build serves two patches: the crate after one patch gets the new tests of the next, and exactly those have to fail.
"""

import argparse
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

import series
from series import CRATE, HERE, Patch, Tree, edit

ENVIRONMENT = {
    "CARGO_TARGET_DIR": os.environ.get("CARGO_TARGET_DIR", str(HERE.parents[2] / "target" / "series")),
    "CARGO_INCREMENTAL": "1",
    "CARGO_PROFILE_DEV_DEBUG": "0",
    "CARGO_TERM_COLOR": "never",
    "RUST_BACKTRACE": "0",
    # The tests of the crate's metrics share global gauges, and race if they run in parallel.
    "RUST_TEST_THREADS": "1",
    "PROPTEST_CASES": "8",
    "PROPTEST_RNG_SEED": "1",
}
# Unoptimized signatures would take most of the time of the tests.
OPTIMIZED = [f"--config=profile.dev.package.{name}.opt-level=1" for name in ("curve25519-dalek", "sha2")]


class Failure(Exception):
    """What is wrong with the series."""


def run(command: list[str], folder: Path, text: str = "") -> tuple[bool, str]:
    """Whether the command succeeded, and its output."""
    done = subprocess.run(
        command, cwd=folder, input=text, env=os.environ | ENVIRONMENT, capture_output=True, text=True, check=False
    )
    return done.returncode == 0, done.stdout + done.stderr


def require(command: list[str], folder: Path, text: str = "") -> str:
    succeeded, output = run(command, folder, text)
    if not succeeded:
        raise Failure(f"{output}\n{' '.join(command)} failed")
    return output


def without_warnings(output: str) -> None:
    if re.search(r"`kimberlite-vsr` .* generated \d+ warning", output):
        raise Failure(f"{output}\nthe compiler warns")


def write(tree: Tree, root: Path) -> None:
    """Leaves unchanged files alone, so that the build stays incremental."""
    for name, text in tree.items():
        path = root / name
        if not path.exists() or edit.read(path) != text:
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(text.encode(errors="surrogateescape"))


def check_that_it_applies(patches: list[Patch], work: Path) -> None:
    git = ["git", "-c", "user.name=vopr", "-c", "user.email=vopr@example.invalid", "-c", "commit.gpgsign=false"]
    mailbox = "".join(series.mailbox(patches, {}))
    for tool in ([*git, "am", "--whitespace=error"], ["patch", "--strip=1", "--fuzz=0"]):
        root = work / tool[0]
        write(patches[0].before, root)
        for step in (["init"], ["add", "--all"], ["commit", "--message=0.9.1"]):
            require(git + step, root)
        require(tool, root, mailbox)
        if any(edit.read(root / name) != text for name, text in patches[-1].after.items()):
            raise Failure(f"{tool[0]} does not produce the patched crate")


def check_that_it_is_the_corrected_crate() -> None:
    """The order of the series must not change the code that vopr tests."""
    corrections, files = edit.choose(HERE / "corrections", None, []), edit.published(HERE / "corrections")
    if edit.edited(files, corrections) != edit.edited(files, series.in_series_order(corrections)):
        raise Failure("the corrections give other files in the order of the series")


def check_the_update_of_other_crates() -> None:
    """A literal of LogEntry gets the new field, unless it takes its other fields from an entry."""
    updated = """fn copy(old: &LogEntry) -> LogEntry {
    let fresh = vsr::LogEntry {
        request_number: None,
        reconfig: None,
    };
    LogEntry {
        request_number: old.request_number,
        reconfig: old.reconfig.clone(),
    };
    LogEntry {
        request_number: None,
        ..fresh
    }
}
"""
    if series.with_reconfig_field(re.sub(r" *reconfig: .*\n", "", updated)) != updated:
        raise Failure("--checkout does not complete the literals of LogEntry")


def check_tests(tree: Tree, root: Path, failing: list[str]) -> str:
    """Runs the unit tests, of which exactly these have to fail. Returns how many passed."""
    write(tree, root)
    require(["rustfmt", "--check", "--edition=2024", "src/lib.rs"], root / CRATE)
    # A build for tests would hide an import that only tests use.
    without_warnings(require(["cargo", "check", "--locked", "--lib", "--features=sim"], root / CRATE))
    _, output = run(["cargo", "test", "--locked", "--lib", *OPTIMIZED, "--", "--skip=simulation::"], root / CRATE)
    without_warnings(output)
    passed = re.search(r"(?m)^test result: \w+\. (\d+) passed", output)
    if not passed:
        raise Failure(f"{output}\nthe tests did not build, or did not finish")
    failed = re.findall(r"(?m)^test \S+::(\w+) (?:- should panic )?\.\.\. FAILED$", output)
    if sorted(failed) != sorted(failing):
        raise Failure(f"{output}\nthe tests {failed} failed, but {failing or 'none'} should have")
    return passed[1]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", metavar="NUMBERS", help="only the patches for these findings and what they need: 3,12")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        work = Path(folder)
        try:
            patches = list(series.series(arguments.only))
            if not patches or not all(patch.tests for patch in patches):
                raise Failure("the series is empty, or one of its patches has no test")
            check_that_it_is_the_corrected_crate()
            check_that_it_applies(patches, work)
            check_the_update_of_other_crates()
            for patch in patches:
                print(f"before the patch for finding {patch.finding}: ", end="", flush=True)
                passed = check_tests(patch.with_tests, work / "build", patch.tests)
                print(f"{passed} tests pass, and its {len(patch.tests)} new ones fail")
            print(f"after the last patch: {check_tests(patches[-1].after, work / 'build', [])} tests pass")
        except (Failure, edit.Refusal, OSError) as why:
            sys.exit(f"error: {why}")


if __name__ == "__main__":
    main()
