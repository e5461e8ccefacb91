"""Tells vopr when the fixtures of the first test are set up, and which tests fail or are skipped.
It seeds `random` anew in each run.

`-p no:vopr` switches it off.
"""

from __future__ import annotations

import json
import os
import random
import time
from typing import Any

# pytest loads its plugins before it captures the standard error.
OUTPUT = os.dup(2)
CAUSES_MAX = 8
has_begun = False
has_own_seed = False
plain_seed = random.seed


def own_seed(a: Any = None, version: int = 2) -> None:
    global has_own_seed
    has_own_seed = a is not None
    plain_seed(a, version)


random.seed = own_seed


def say(line: str) -> None:
    os.write(OUTPUT, f"\nvopr {line}\n".encode())


def in_words(error: BaseException) -> str:
    module, name = type(error).__module__, type(error).__qualname__
    name = name if module == "builtins" else f"{module}.{name}"
    try:
        message = str(error).strip().partition("\n")[0]
    except Exception:  # noqa: BLE001 - the method `__str__` of a test may raise anything
        message = ""
    return f"{name}: {message:.300}" if message else name


def pytest_runtest_logreport(report: Any) -> None:
    global has_begun
    if report.when == "setup" and report.passed and not has_begun:
        has_begun = True
        say("setup_complete")
        # Each run goes on from a copy that is made during this wait, and gets other bytes from the system.
        time.sleep(1e-6)
        if not has_own_seed:
            plain_seed()
    if report.skipped and not hasattr(report, "wasxfail"):
        say("skipped")


def members(error: BaseException) -> list[BaseException]:
    """The errors in a group of exceptions, or else the error itself."""
    if all(kind.__name__ != "BaseExceptionGroup" for kind in type(error).__mro__):
        return [error]
    return [leaf for member in getattr(error, "exceptions", ()) for leaf in members(member)]


def with_causes(error: BaseException | None) -> list[str]:
    errors: list[str] = []
    while error is not None and len(errors) < CAUSES_MAX:
        errors.insert(0, in_words(error))
        error = error.__cause__ or error.__context__
    return errors


def pytest_exception_interact(node: Any, call: Any) -> None:
    frames = {entry.name for entry in call.excinfo.traceback}
    is_of_fixture = call.when in ("setup", "teardown") or bool(frames & {"setUp", "tearDown"})
    name = node.nodeid.partition("[")[0].rpartition("/")[2]
    for error in members(call.excinfo.value):
        say("failed " + json.dumps({"name": name, "errors": with_causes(error), "is_of_fixture": is_of_fixture}))
