"""Runs built fuzz targets through the package `clusterfuzz`, which does the work of ClusterFuzzLite's runner.

    jobs.py start TARGET              the target starts with its options, and runs its seeds
    jobs.py all TARGET VOPR CORPUS    the jobs of .github/workflows/cflite_*.yml, in a tenth of their time
    jobs.py coverage TARGET LLVM      a coverage build counts the lines of its seeds; LLVM is the tools' version

`all` needs a target of Kimberlite with planted.edit. scripts/oss-fuzz-build calls these, and removes $TMPDIR.
"""

import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path
from tempfile import mkdtemp
from typing import Any
from unittest.mock import patch

import yaml
from clusterfuzz import environment, fuzz, stacktraces

WORKFLOWS = Path(__file__).resolve().parents[2] / ".github/workflows"
ENGINE = fuzz.get_engine("libFuzzer")
SPEED_UP = 10
# The runner gives a testcase so long to fail again.
REPRODUCE_SECONDS = 30


def require(holds: object, claim: str, log: str) -> None:
    if not holds:
        sys.exit(f"{log[-4000:]}\nerror: expected that {claim}")
    print(claim, flush=True)


def budget(workflow: str, job: str) -> tuple[int, dict[str, str]]:
    """The shortened time of a job, and the variables of its target."""
    step = yaml.safe_load((WORKFLOWS / workflow).read_text())["jobs"][job]["steps"][-1]
    replay = step["env"]["VOPR_REPLAY_SECONDS"] // SPEED_UP
    return step["with"]["fuzz-seconds"] // SPEED_UP, {"VOPR_REPLAY_SECONDS": str(replay)}


def search(target: str, corpus: str, seconds: int, *flags: str) -> Any:
    options = ENGINE.prepare(corpus, target, os.path.dirname(target))
    # The runner leaves these steps out, too.
    options.merge_back_new_testcases = options.analyze_dictionary = False
    options.arguments += ["-seed=1337", *flags]
    return ENGINE.fuzz(target, options, mkdtemp(), seconds)


def start(target: str) -> None:
    require(fuzz.is_fuzz_target(target), "ClusterFuzz recognizes the target", "")
    corpus = mkdtemp()
    result = search(target, corpus, 600, "-runs=4")
    require(not result.crashes and not result.timed_out, "it starts, and no seed crashes", result.logs)
    require("no interesting inputs" not in result.logs, "it is instrumented", result.logs)
    if os.path.exists(f"{target}_seed_corpus.zip"):
        require("seed corpus: files:" in result.logs, "it gets its seeds", result.logs)
    print(*re.findall(r"^vopr: this tests .*", result.logs, re.MULTILINE))


def prune(target: str, corpus: str) -> None:
    seconds, variables = budget("cflite_cron.yml", "prune")
    pruned = mkdtemp()
    with patch.dict(os.environ, variables):
        # This raises an error if the time runs out.
        result = ENGINE.minimize_corpus(target, [], [corpus], pruned, mkdtemp(), seconds)
    before, after = len(os.listdir(corpus)), len(os.listdir(pruned))
    claim = f"pruning keeps a corpus: {after} of {before} inputs, in {result.time_executed:.0f} of {seconds} s"
    require(after > 5, claim, result.logs)


def pull_request(target: str, corpus: str) -> None:
    seconds, variables = budget("cflite_pr.yml", "fuzz")
    copy = shutil.copytree(corpus, mkdtemp(), dirs_exist_ok=True)
    with patch.dict(os.environ, variables):
        result = search(target, copy, seconds)
    require(not result.crashes, "a pull request without a bug passes", result.logs)
    replays = re.findall(r"vopr: the replay took (\d+) s", result.logs)
    require(replays, "it has no time for the whole corpus", result.logs)
    left = seconds - int(replays[0])
    require(3 * left >= 2 * seconds, f"two thirds are left for new inputs: {left} of {seconds} s", result.logs)
    require(set(os.listdir(copy)) - set(os.listdir(corpus)), "it finds new coverage", result.logs)


def finding(target: str, name: str, **variables: str) -> tuple[str, Any]:
    """The testcase of a bug that these variables bring in, and what ClusterFuzz reads from its report."""
    with patch.dict(os.environ, variables):
        result = search(target, mkdtemp(), 300)
        require(result.crashes and not result.timed_out, f"{name} is found", result.logs)
        crash = result.crashes[0]
        again = ENGINE.reproduce(target, crash.input_path, crash.reproduce_args, REPRODUCE_SECONDS)
        require(again.return_code != 0, "its testcase fails again", again.output)
    before = subprocess.run([target, crash.input_path], capture_output=True, text=True, check=False)
    require(before.returncode == 0, "its testcase passes without the change", before.stderr)
    return crash.input_path, stacktraces.StackParser(detect_ooms_and_hangs=True).parse(crash.stacktrace)


def findings(target: str, vopr: str) -> None:
    _, report = finding(target, "a regression", KIMBERLITE_PLANTED="regression")
    require(report.crash_state.startswith("FuzzerHash="), "its cause names its group", report.crash_state)
    _, report = finding(target, "a hang", KIMBERLITE_PLANTED="hang")
    require(report.crash_type == "Timeout", "it is a timeout", report.crash_stacktrace)
    # VOPR lacks the planted bugs, so it replays a real one.
    testcase, report = finding(target, "a bug that is no longer listed", VOPR_KNOWN="")
    options = re.findall(r"vopr repro INPUT (.*)", report.crash_stacktrace)[0].split()
    replay = subprocess.run([vopr, "repro", testcase, *options, "--json"], stdout=subprocess.PIPE, text=True, check=False)
    cause = json.loads(replay.stdout)["cause"]
    require(f"FuzzerHash={cause}h" in report.crash_state, "`vopr repro` shows the same cause", replay.stdout)


def coverage(target: str, llvm: str) -> None:
    """The package lacks this job. OSS-Fuzz's runner merges the corpus into an empty one, and reads the profile."""
    corpus, folder = mkdtemp(), Path(mkdtemp())
    if os.path.exists(seeds := f"{target}_seed_corpus.zip"):
        shutil.unpack_archive(seeds, corpus)
    Path(corpus, "zero").write_bytes(bytes(1))
    with patch.dict(os.environ, LLVM_PROFILE_FILE=str(folder / "%1m.profraw"), VOPR_REPLAY_SECONDS="20"):
        merge = [target, "-merge=1", "-timeout=100", mkdtemp(), corpus]
        result = subprocess.run(merge, cwd=folder, capture_output=True, text=True, check=False)
    require(result.returncode == 0 and "ERROR: libFuzzer" not in result.stderr, "the seeds run", result.stderr)
    profile = folder / "profile"
    subprocess.run([f"llvm-profdata-{llvm}", "merge", "-sparse", *folder.glob("*.profraw"), "-o", profile], check=True)
    export = subprocess.check_output([f"llvm-cov-{llvm}", "export", "-summary-only", f"-instr-profile={profile}", target])
    subject = "/kimberlite-vsr-" if Path(target).name.startswith("kimberlite_") else "/engine/src/"
    lines = [it["summary"]["lines"] for it in json.loads(export)["data"][0]["files"] if subject in it["filename"]]
    covered, count = (sum(it[key] for it in lines) for key in ("covered", "count"))
    require(covered > 0, f"they cover {covered} of {count} lines in {subject.strip('/-')}", result.stderr)


def main() -> None:
    match sys.argv[1:]:
        case ["start", target]:
            with environment.Environment("libFuzzer", "address", target):
                start(target)
        case ["all", target, vopr, corpus]:
            with environment.Environment("libFuzzer", "address", target):
                prune(target, corpus)
                pull_request(target, corpus)
                findings(target, vopr)
        case ["coverage", target, llvm]:
            coverage(target, llvm)
        case _:
            sys.exit(__doc__)


if __name__ == "__main__":
    main()
