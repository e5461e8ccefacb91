"""Names the steps of a server as vopr does, such as "the sync of `wal/N.log`". `N` is a part that has a digit."""

import contextlib
import ctypes
import os
import re
import socket
import struct

from linux import AT_FDCWD, libc
from machines import DATA
from processes import Call, status_of

WRITES = {1: "write", 18: "pwrite64", 44: "sendto"}
VECTORS = {20: "writev", 296: "pwritev", 328: "pwritev2"}
OUTPUTS = {**WRITES, **VECTORS, 40: "sendfile", 46: "sendmsg", 307: "sendmmsg"}
ON_FILES = {
    74: "sync of",
    75: "sync of",
    77: "truncation of",
    285: "allocation of",
    **dict.fromkeys(OUTPUTS, "write to"),
}
ON_PATHS = {2: "open", 82: "rename", 83: "mkdir", 84: "removal", 85: "creat", 87: "removal"}
# These take a folder before the path.
ON_PATHS_AT = {257: "open", 258: "mkdir", 263: "removal", 264: "rename", 316: "rename", 437: "openat2"}
CALLS = [*ON_FILES, *ON_PATHS, *ON_PATHS_AT]
NAME_MAX = 160
SYS_PIDFD_GETFD = 438
EPHEMERAL = range(32768, 61000)


WORD = re.compile(r"\b[A-Za-z_]{2,}\b", re.ASCII)


def of_path(path: str) -> str:
    if path.endswith(" (deleted)"):
        return "a removed file"
    if path == DATA:
        return "the data folder"
    return "`" + re.sub("[A-Za-z]*[0-9][A-Za-z0-9]*", "N", path.removeprefix(DATA + "/")) + "`"


def behind_prefix(line: str) -> str:
    rest, depth = line.lstrip(), 0
    while len(parts := rest.split(None, 1)) == 2:
        bare = re.sub(r"^[\W_]+|[\W_]+$", "", parts[0])
        is_plain = re.fullmatch("|TRACE|DEBUG|INFO|NOTICE|WARN|WARNING|ERROR|FATAL|UTC|AM|PM", bare, re.IGNORECASE)
        if not (depth or parts[0].startswith("[") or is_plain or re.search("[./:@=0-9]", bare)):
            break
        rest, depth = parts[1], max(0, depth + parts[0].count("[") - parts[0].count("]"))
    return rest if len(WORD.findall(line[: len(line) - len(rest)])) >= 5 and WORD.search(rest) else line


def of_line(line: str) -> list[str]:
    """The name of its message, and that with the logger's prefix, which stored plans have."""
    message = next((line.split(key, 1)[1] for key in ('"msg":', '"message":', " msg=") if key in line), None)
    texts = [message] if message else [behind_prefix(line), line]
    return ["the line `" + " ".join(WORD.findall(text)[:8]) + "`" for text in texts]


def undated(name: str) -> str:
    """The date in a log line is another one than under vopr."""
    return re.sub(r"\b(Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec|Mon|Tue|Wed|Thu|Fri|Sat|Sun|AM|PM)\b", "-", name)


def is_among(site: str, names: list[str]) -> bool:
    """A `*` stands for a random word in the name of a file."""
    pattern = re.escape(undated(site)).replace(r"\*", r"(\w{6,}|\w*N\w*|\*)")
    return any(re.fullmatch(pattern, name) for name in names)


def of_call(call: Call, root: str) -> list[str]:
    """The names of a call of a process with this root."""
    # Such a call fails by itself, or its thread has died.
    with contextlib.suppress(OSError, struct.error):
        file = ctypes.c_int(call.arguments[0]).value
        if call.number in ON_FILES:
            path = os.readlink(f"/proc/{call.thread}/fd/{file}")
            if path.startswith("socket:"):
                return of_send(call, file)
            if path.startswith(root) and not path.startswith(root + "/dev/"):
                return [f"the {ON_FILES[call.number]} {of_path(path.removeprefix(root))}"]
        elif call.number in ON_PATHS:
            return on_path(call, root, ON_PATHS[call.number], AT_FDCWD, *call.arguments[:2])
        elif call.number in ON_PATHS_AT:
            return on_path(call, root, ON_PATHS_AT[call.number], file, *call.arguments[1:])
    return []


def peek(call: Call, address: int, length: int) -> bytes:
    with open(f"/proc/{call.thread}/mem", "rb", buffering=0) as memory:
        return os.pread(memory.fileno(), length, address)


def on_path(call: Call, root: str, kind: str, folder: int, address: int, flags: int) -> list[str]:
    path = os.fsdecode(peek(call, address, 4096).split(b"\0")[0])
    if not path.startswith("/"):
        start = os.readlink(f"/proc/{call.thread}/" + ("cwd" if folder == AT_FDCWD else f"fd/{folder}"))
        path = f"{start.removeprefix(root)}/{path}"
    path = os.path.normpath(path)
    if kind == "openat2":
        kind, flags = "open", struct.unpack("Q", peek(call, flags, 8))[0]
    elif kind == "creat":
        kind, flags = "open", os.O_CREAT | os.O_TRUNC
    if not os.path.lexists(root + path):
        return [f"the creation of {of_path(path)}"] if kind == "mkdir" or kind == "open" and flags & os.O_CREAT else []
    if kind == "open":
        kind = "truncation" if flags & os.O_TRUNC else "opening"
    return [] if kind == "mkdir" else [f"the {kind} of {of_path(path)}"]


def of_send(call: Call, file: int) -> list[str]:
    address, length = call.arguments[1:]
    if call.number in VECTORS:
        address, length = struct.unpack("2q", peek(call, address, 16))
    start = peek(call, address, min(length, 25)) if call.number in WRITES or call.number in VECTORS else b""
    word = re.match(rb"([A-Za-z_-]{2,})[ \r\n]", start)
    send = f"the send of `{word[1].decode()}`" if word else "the send"
    with contextlib.ExitStack() as stack:
        process = os.pidfd_open(status_of(call.thread, "Tgid"))
        stack.callback(os.close, process)
        link = stack.enter_context(socket.socket(fileno=libc("syscall", SYS_PIDFD_GETFD, process, file, 0)))
        if link.family not in (socket.AF_INET, socket.AF_INET6):
            return []
        own = link.getsockname()
        if link.type == socket.SOCK_DGRAM:
            return [f"{send} from UDP port {own[1]}" if own[1] and own[1] not in EPHEMERAL else f"{send} in a datagram"]
        peer = link.getpeername()
    place = " within the machine" if own[0] == peer[0] else ""
    # A socket does not tell which side has opened it, but that side has mostly taken a free port.
    links = [f"{side} port {end[1]}" for side, end in (("to", peer), ("from", own)) if end[1] not in EPHEMERAL]
    return [f"{send} {link}{place}" for link in links or ("to a free port", "from a free port")]
