"""Repeats the failure of plan.json with the real programs, on real Linux. It needs root, and no vopr.

Each node gets a network namespace and an ext4 image. There is no route out of the namespaces, the host's files are
read-only, and only the folder of results is left afterwards. A control is a trial without the last fault.
The script runs the commands in plan.json, so read those first.
"""

import argparse
import asyncio
import json
import os
import platform
import shutil
import signal
import sys
from pathlib import Path
from typing import NoReturn

from linux import Json, contained, end_with_parent
from machines import HERE
from processes import TOOLS_PATH
from trial import Trial

FOLDER = Path(__file__).resolve().parent
TOOLS = {"ip": "iproute2", "mkfs.ext4": "e2fsprogs", "mount": "mount", "nsenter": "util-linux", "unshare": "util-linux"}
# A server on a full disk may end again and again. result.json has all endings.
EXITS_SHOWN = 3


def printable(text: str) -> str:
    return "".join(it if it.isprintable() else ascii(it)[1:-1] for it in text.expandtabs(4))


def fail(text: str) -> NoReturn:
    print("error:", printable(text), file=sys.stderr)
    sys.exit(2)


def check(plan: Json, here: Path) -> None:
    if plan["cannot_express"]:
        fail("the script cannot express " + "; ".join(plan["cannot_express"]))
    if (platform.system(), platform.machine()) != ("Linux", "x86_64"):
        fail("the script needs Linux on x86-64")
    if os.geteuid() != 0:
        fail("the script needs root, for namespaces and loop devices")
    cuts_links = any(fault["do"] == "drop packets" for fault in plan["faults"])
    for name, package in (TOOLS | ({"nft": "nftables"} if cuts_links else {})).items():
        if not shutil.which(name, path=TOOLS_PATH):
            fail(f"`{name}` is missing; install {package}")
    for node in plan["cluster"]["nodes"]:
        programs = [words[0].removeprefix(HERE + "/") for words in [*node["servers"], node["client"]] if words]
        for name in [node["root"]] if node["root"] else programs:
            if not (here / name).exists():
                fail(f"{here / name} is missing; put it there, or name the cluster's folder with --here")


def run(plan: Json, here: Path, folder: Path, is_control: bool) -> None:
    async def trial() -> Json:
        return await Trial(plan, here, is_control).result()

    result = contained(lambda: asyncio.new_event_loop().run_until_complete(trial()))
    history = result.pop("history", [])
    folder.mkdir()
    (folder / "log.txt").write_text("".join(printable(line) + "\n" for line in result.pop("log", [])), "utf-8")
    (folder / "history.json").write_text("".join(json.dumps(entry) + "\n" for entry in history))
    (folder / "result.json").write_text(json.dumps(result, indent=2) + "\n")
    if result["error"]:
        fail(f"{result['error']}; see {folder / 'log.txt'}")
    facts = [f"requests that succeeded: {sum(entry['type'] == 'ok' for entry in history)}", *result["remarks"]]
    facts += [f"fault {number} did not come" for number in result["missed"]]
    exits = [f"{it['node']} ended with status {it['status']} after {it['lines'][-1:]}" for it in result["exits"]]
    facts += list(dict.fromkeys(exits))[-EXITS_SHOWN:]
    facts += [f"{json.dumps(request)} is not answered after the faults" for request in result["unanswered"]]
    print(printable(f"{folder.name}: {'; '.join(facts)}"), file=sys.stderr)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--trials", type=int, default=1, help="the number of trials, and of controls (default: 1)")
    parser.add_argument("--here", type=Path, default=FOLDER.parent / "cluster", help="the folder of the cluster file")
    parser.add_argument("--output", type=Path, default=Path("trials"), help="a new folder for the results")
    # vopr passes the cluster of the plan with its true credentials.
    parser.add_argument("--cluster", type=argparse.FileType("rb"), help=argparse.SUPPRESS)
    options = parser.parse_args()
    if options.trials < 1:
        fail("--trials must be at least 1")
    plan, here = json.loads((FOLDER / "plan.json").read_bytes()), options.here.resolve()
    if options.cluster:
        plan["cluster"] = json.load(options.cluster)
    check(plan, here)
    # There is nothing to clean up: a trial ends with this process.
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    end_with_parent()
    try:
        options.output.mkdir(parents=True)
    except OSError as error:
        fail(f"{error}; name a new folder with --output")
    for number in range(1, options.trials + 1):
        run(plan, here, options.output / f"trial-{number}", is_control=False)
        if plan["faults"]:
            run(plan, here, options.output / f"control-{number}", is_control=True)


if __name__ == "__main__":
    main()
