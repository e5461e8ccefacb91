"""Merges the corrections into a copy of a checkout, for `vopr/corrected`: correct.py COPY [SUBJECT:NUMBER ...]

It leaves out the corrections that are named, those that conflict with the code, and those that need one of them. The
copy's lists of known bugs keep only the bugs that are not corrected. It fails if it loses a correction that is not
named, since the gate would test less from then on.
"""

import os
import re
import runpy
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).parent
EDITS = runpy.run_path(str(HERE / "edit-crate"))
# The folder that the corrections of each subject change, and its lists of known bugs, each with the one that it extends.
SUBJECTS = {
    "replica": ("crates/kimberlite-vsr", {"vopr/known.toml": "known.toml", "vopr/known-parts.toml": "known-parts.toml"}),
    "server": ("crates", {"vopr/server/known.toml": "known-server.toml"}),
}
ENTRY = r"(?m)^(?=\[\[known\]\])"
NOTHING_APPLIES = 7
LOSS = """{count} corrections are lost, so the gate would test less than before.
After a rename, add `OLD -> NEW` to vopr/adapter/renames.txt. To accept the loss, write this into vopr/corrected:
    left_out=({names})"""


def read(path: Path) -> str:
    return path.read_text(encoding="utf-8") if path.exists() else ""


def renamed(text: str, renames: str) -> str:
    """Applies renames.txt as the adapter's build script does."""
    for old, new in re.findall(r"(?m)^ *([^#\s].*?) +-> +(.*?) *$", renames):
        start, end = (r"\b" if re.match(r"\w", symbol) else "" for symbol in (old[0], old[-1]))
        text = new.join(re.split(start + re.escape(old) + end, text))
    return text


def merged(own: str, before: str, after: str) -> str | None:
    """`own` with the change from `before` to `after`. None if they conflict."""
    if own == before:
        return after
    with tempfile.TemporaryDirectory() as folder:
        versions = {"own": own, "before": before, "after": after}
        for name, text in versions.items():
            Path(folder, name).write_text(text, encoding="utf-8")
        code = subprocess.run(["git", "merge-file", "--quiet", *versions], cwd=folder, check=False).returncode
        return read(Path(folder, "own")) if code == 0 else None


def correct(subject: str, folder: Path, renames: str, unwanted: list[str]) -> tuple[set[int], set[int]]:
    """Returns the numbers of the corrections that the folder has now, and those of the others."""
    scripts = HERE / f"{subject}-corrections"
    files = EDITS["published"](scripts)
    applied: set[int] = set()
    left_out: set[int] = set()
    for script in EDITS["choose"](scripts, None, []):
        number = int(script.path.name.split("-")[0])
        try:
            if f"{subject}:{number}" in unwanted:
                raise EDITS["Refusal"]("vopr/corrected says so")
            if missing := left_out.intersection(script.needs):
                raise EDITS["Refusal"](f"it needs {subject}:{min(missing)}")
            edited, results = EDITS["edited"](files, [script]), {}
            for name in sorted({hunk.file for hunk in script.hunks}):
                before, after = (renamed("".join(EDITS["texts"](it.get(name, []))), renames) for it in (files, edited))
                if (result := merged(read(folder / name), before, after)) is None:
                    raise EDITS["Refusal"](f"it conflicts with your {name}")
                results[folder / name] = result
        except EDITS["Refusal"] as why:
            label = "::warning::" if os.environ.get("GITHUB_ACTIONS") else "note: "
            print(f"{label}correction {subject}:{number} is left out ({script.words[0]}): {why}", file=sys.stderr)
            left_out.add(number)
            continue
        for path, text in results.items():
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text, encoding="utf-8")
        files = edited
        applied.add(number)
    print(f"the {subject} has {len(applied)} of {len(applied | left_out)} corrections", file=sys.stderr)
    return applied, left_out


def is_corrected(entry: str, applied: set[int], left_out: set[int]) -> bool:
    """An entry that the checkout has added names no finding, and stays."""
    if finding := re.search(r"(?m)^reason = .findings? ((?:\d+|, | and )+):", entry):
        return applied.issuperset(map(int, re.findall(r"\d+", finding[1])))
    return "any of these findings" in entry and not left_out


def without_corrected(own: str, extended: str, applied: set[int], left_out: set[int]) -> str:
    """A list without the corrected bugs. That of an earlier release has all entries itself, and extends none."""
    head, *entries = re.split(ENTRY, own)
    if re.search(r"(?m)^extends *=", head):
        corrected = [entry for entry in re.split(ENTRY, extended)[1:] if is_corrected(entry, applied, left_out)]
        names = "".join(f'"{name}", ' for name in sorted(set(re.findall(r'(?m)^reason = "([^:"]+)', "".join(corrected)))))
        head, count = re.subn(r"(?m)^fixed *= *\[", lambda start: start[0] + names, head)
        head += "" if count else f"\nfixed = [{names}]\n"
    return head + "".join(entry for entry in entries if not is_corrected(entry, applied, left_out))


def main() -> None:
    copy, unwanted = Path(sys.argv[1]), sys.argv[2:]
    names: set[str] = set()
    lost: list[str] = []
    count = 0
    for subject, (folder, lists) in SUBJECTS.items():
        applied, left_out = correct(subject, copy / folder, read(copy / "vopr/adapter/renames.txt"), unwanted)
        names.update(f"{subject}:{number}" for number in applied | left_out)
        lost += (f"{subject}:{number}" for number in sorted(left_out))
        count += len(applied)
        for name, extended in lists.items():
            text = without_corrected(read(copy / name), read(HERE / extended), applied, left_out)
            (copy / name).write_text(text, encoding="utf-8")
    if unknown := set(unwanted) - names:
        raise EDITS["Refusal"](f"there is no correction {min(unknown)} to leave out")
    if count == 0:
        print("error: nothing was tested, since no correction applies", file=sys.stderr)
        sys.exit(NOTHING_APPLIES)
    if unaccepted := set(lost) - set(unwanted):
        raise EDITS["Refusal"](LOSS.format(count=f"{len(unaccepted)} of {len(names)}", names=" ".join(lost)))
    project, parts = read(copy / "vopr.toml"), read(copy / "vopr/known-parts.toml")
    if "replica:23" not in lost or "finding 23:" not in parts and "extends" not in parts:
        project = project.replace("# once finding 23 is corrected: ", "")
    # Reports then print the command that replays a failure on this copy.
    project = re.sub(r"(?m)^command *=.*", 'command = "vopr/corrected"', project)
    (copy / "vopr.toml").write_text(project, encoding="utf-8")


if __name__ == "__main__":
    try:
        main()
    except (EDITS["Refusal"], OSError, UnicodeError) as error:
        print(f"error: {error}", file=sys.stderr)
        sys.exit(2)
