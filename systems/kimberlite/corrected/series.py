#!/usr/bin/env python3
"""Prints the corrections as a series of patches for Kimberlite's repository, for `git am` or `patch -p1`.

A patch is a script of corrections/ together with the script of tests/ that has its number. A test script may name a
script of tests/helpers/ in a line `Helper: NAME`, which then goes into the first patch that needs it.

The patches that cost a maintainer a decision come last, with those that depend on them. Such a patch has a paragraph
that begins with `Changes a defence:`, `Removes a defence:` or `Breaks compatibility:`.
"""

import argparse
import difflib
import hashlib
import re
import runpy
import subprocess
import sys
import textwrap
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from types import SimpleNamespace
from typing import Any

HERE = Path(__file__).resolve().parent
edit = SimpleNamespace(**runpy.run_path(str(HERE.parents[2] / "scripts" / "edit-crate")))

CRATE = "crates/kimberlite-vsr"
# In the order of the series.
WARNINGS = ("Changes a defence:", "Removes a defence:", "Breaks compatibility:")
# The finding whose patch adds the field `reconfig` to the public struct LogEntry.
ADDS_RECONFIG = 36

# The text of each file, by its path in the repository.
Tree = dict[str, str]


@dataclass
class Patch:
    """A patch, with the crate before it, before it but with its new tests, and after it."""

    finding: int
    message: list[str]
    needs: list[int]
    tests: list[str]
    before: Tree
    with_tests: Tree
    after: Tree


def finding_of(script: Any) -> int:
    return int(script.path.name.split("-")[0])


def in_series_order(corrections: list[Any]) -> list[Any]:
    """A correction ranks as high as those that it needs, and the sort is stable, so it stays behind them."""
    ranks: dict[int, int] = {}
    for script in corrections:
        own = [rank for rank, start in enumerate(WARNINGS, 1) if any(line.startswith(start) for line in script.words)]
        ranks[finding_of(script)] = max([0, *own, *(ranks[need] for need in script.needs)])
    return sorted(corrections, key=lambda script: ranks[finding_of(script)])


def tree(files: Any) -> Tree:
    return {f"{CRATE}/{name}": "".join(edit.texts(lines)) for name, lines in files.items()}


def series(only: str | None = None) -> Iterator[Patch]:
    files, added = edit.published(HERE / "corrections"), set[str]()
    for correction in in_series_order(edit.choose(HERE / "corrections", only, [])):
        finding = finding_of(correction)
        tests = edit.parse(HERE / "tests" / f"{finding:02}.edit")
        helpers = set(re.findall(r"(?m)^Helper: (\w+)$", "\n".join(tests.words))) - added
        added |= helpers
        scripts = [*(edit.parse(HERE / "tests" / "helpers" / f"{name}.edit") for name in sorted(helpers)), tests]
        with_tests = edit.edited(files, scripts)
        after = edit.edited(with_tests, [correction])
        names = re.findall(r"#\[test\]\s+fn (\w+)", "".join(line for hunk in tests.hunks for line in hunk.new))
        yield Patch(finding, correction.words, correction.needs, names, tree(files), tree(with_tests), tree(after))
        files = after


def with_reconfig_field(source: str) -> str:
    """Adds the field to each literal of LogEntry that lists all fields. The source is formatted by rustfmt."""

    def complete(literal: re.Match[str]) -> str:
        head, indent, fields = literal.groups()
        number = re.search(rf"(?m)^{indent}    request_number(?:: (\w+)\.request_number|: .*)?,\n", fields)
        if not number or re.search(rf"(?m)^{indent}    (\.\.|reconfig\b)", fields):
            return literal[0]
        value = f"{number[1]}.reconfig.clone()" if number[1] else "None"
        return f"{head}{fields[: number.end()]}{indent}    reconfig: {value},\n{fields[number.end() :]}"

    return re.sub(r"(?m)^(( *)(?! )(?!.*(?:->|struct |impl ))(?:.*\W)?LogEntry \{\n)((?:\2 .*\n)+)", complete, source)


def users_of_the_crate(checkout: Path) -> Tree:
    """The sources outside of the crate that name it. They are not published, so only a checkout has them."""
    search = ["git", "-C", str(checkout), "grep", "-lz", "kimberlite_vsr", "--", "*.rs", f":!{CRATE}"]
    if not (checkout / CRATE).is_dir():
        raise edit.Refusal(f"{checkout} is not a checkout of Kimberlite: it has no {CRATE}")
    found = subprocess.run(search, capture_output=True, text=True, check=False)
    if found.returncode > 1:
        raise edit.Refusal(f"git cannot search {checkout}: {found.stderr.strip()}")
    return {name: edit.read(checkout / name) for name in found.stdout.split("\0") if name}


def blob(text: str) -> str:
    """Git's name of a file's content, by which `git am --3way` finds the base of a patch."""
    content = text.encode(errors="surrogateescape")
    return hashlib.sha1(b"blob %d\0" % len(content) + content).hexdigest()[:12]


def diff(before: Tree, after: Tree) -> Iterator[str]:
    for name, new in sorted(after.items()):
        old = before.get(name)
        if old == new:
            continue
        yield f"diff --git a/{name} b/{name}\n"
        if old is None:
            yield f"new file mode 100644\nindex {'0' * 12}..{blob(new)}\n"
        else:
            yield f"index {blob(old)}..{blob(new)} 100644\n"
        source = "/dev/null" if old is None else f"a/{name}"
        yield from difflib.unified_diff(edit.split(old or ""), edit.split(new), source, f"b/{name}")


def commit_message(patch: Patch) -> str:
    title, *body = patch.message
    notes = [f"This is finding {patch.finding} of the fuzzer vopr in kimberlite-vsr 0.9.1."]
    if patch.needs:
        plural = "patches for findings" if len(patch.needs) > 1 else "patch for finding"
        notes.append(f"It needs the {plural} {', '.join(map(str, patch.needs))}.")
    notes.append("These new tests fail without it:" if len(patch.tests) > 1 else "This new test fails without it:")
    return "\n\n".join(
        [
            f"vsr: {title[0].lower()}{title[1:]} (finding {patch.finding})",
            "\n".join(body).strip(),
            textwrap.fill(" ".join(notes), 72),
            "\n".join(f"    {test}" for test in patch.tests),
        ]
    )


def mailbox(patches: list[Patch], users: Tree) -> Iterator[str]:
    """The patches as `git format-patch --stdout` would print them."""
    for count, patch in enumerate(patches, 1):
        yield f"From {'0' * 40} Mon Sep 17 00:00:00 2001\nFrom: vopr <vopr@example.invalid>\n"
        yield f"Subject: [PATCH {count:02}/{len(patches):02}] {commit_message(patch)}\n---\n"
        yield from diff(patch.before, patch.after)
        if patch.finding == ADDS_RECONFIG:
            yield from diff(users, {name: with_reconfig_field(text) for name, text in users.items()})
        yield "\n"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", metavar="NUMBERS", help="only the patches for these findings and what they need: 3,12")
    parser.add_argument("--checkout", type=Path, help="also update the other crates of this checkout of Kimberlite")
    arguments = parser.parse_args()
    try:
        patches = list(series(arguments.only))
        users = users_of_the_crate(arguments.checkout) if arguments.checkout else {}
    except (edit.Refusal, OSError) as why:
        print(f"error: {why}", file=sys.stderr)
        sys.exit(2)
    if not arguments.checkout and any(patch.finding == ADDS_RECONFIG for patch in patches):
        print(f"note: without --checkout, the patch for finding {ADDS_RECONFIG} does not update kimberlite-sim", file=sys.stderr)
    sys.stdout.writelines(mailbox(patches, users))


if __name__ == "__main__":
    main()
