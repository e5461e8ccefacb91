"""The calls of Linux on x86-64 that Python lacks, and the namespaces that contain a trial."""

import ctypes
import json
import os
import select
import signal
import struct
import traceback
from collections.abc import Callable
from pathlib import Path
from typing import Any

Json = dict[str, Any]

CLONE_NEWNS, CLONE_NEWUTS, CLONE_NEWIPC, CLONE_NEWPID, CLONE_NEWNET = (1 << bit for bit in (17, 26, 27, 29, 30))
MS_RDONLY, MS_NOSUID, MS_NODEV, MS_BIND, MS_REC, MS_PRIVATE = (1 << bit for bit in (0, 1, 2, 12, 14, 18))
PR_SET_PDEATHSIG, PR_SET_SECUREBITS, PR_SET_NO_NEW_PRIVS, PR_CAP_AMBIENT = 1, 28, 38, 47
SECBIT_NO_SETUID_FIXUP, PR_CAP_AMBIENT_RAISE, CAPABILITY_VERSION_3 = 4, 2, 0x20080522
CAP_DAC_OVERRIDE, CAP_NET_BIND_SERVICE = 1, 10
SYS_MOUNT_SETATTR, AT_FDCWD, AT_RECURSIVE, MOUNT_ATTR_RDONLY = 442, -100, 0x8000, 1
USER = 1000
# Within a trial, this is a new tmpfs. It holds all files of the trial, so nothing is left to remove.
SCRATCH = Path("/dev/shm")
LIBC = ctypes.CDLL(None, use_errno=True)


class SetupError(Exception):
    """The trial cannot be carried out, and says nothing about the servers."""


def libc(name: str, *arguments: object) -> int:
    def convert(it: object) -> object:
        return ctypes.c_long(it) if isinstance(it, int) else os.fsencode(it) if isinstance(it, (str, Path)) else it

    result: int = getattr(LIBC, name)(*map(convert, arguments))
    if result == -1:
        raise OSError(ctypes.get_errno(), f"{name}: {os.strerror(ctypes.get_errno())}")
    return result


def mount(kind: str, target: Path, flags: int = 0, options: str = "") -> None:
    libc("mount", kind, target, kind, flags, options)


def end_with_parent() -> None:
    libc("prctl", PR_SET_PDEATHSIG, signal.SIGKILL)


def become_user() -> None:
    """Gives up root. As under vopr, the user may write everywhere on its machine, and listen on any port."""
    libc("prctl", PR_SET_SECUREBITS, SECBIT_NO_SETUID_FIXUP)
    os.setgid(USER)
    os.setuid(USER)
    kept = (CAP_DAC_OVERRIDE, CAP_NET_BIND_SERVICE)
    bits = sum(1 << it for it in kept)
    libc("capset", struct.pack("2I", CAPABILITY_VERSION_3, 0), struct.pack("6I", bits, bits, bits, 0, 0, 0))
    for capability in kept:
        libc("prctl", PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, capability, 0, 0)
    libc("prctl", PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)


def contained(work: Callable[[], Json]) -> Json:
    """Calls `work` in the first process of new namespaces, where the host's files are read-only and no network is.

    That process dies with this one, even at SIGKILL. Linux then ends its processes, and frees its mounts, loop devices
    and links.
    """
    reader, writer = os.pipe()
    if child := os.fork():
        os.close(writer)
        with open(reader, "rb") as pipe:
            text = pipe.read()
        os.waitpid(child, 0)
        return dict(json.loads(text)) if text else {"error": "the trial has died"}
    try:
        os.close(reader)
        try:
            enter_namespaces(writer)
            result = work()
        except OSError as error:
            result = {"error": f"{error}; the script needs all rights of root, and Linux 5.12 or later"}
        with open(writer, "w") as output:
            json.dump(result, output)
    except Exception:  # noqa: BLE001 - a forked process must not return
        traceback.print_exc()
    finally:
        os._exit(0)


def enter_namespaces(pipe_to_script: int) -> None:
    end_with_parent()
    libc("unshare", CLONE_NEWNS | CLONE_NEWUTS | CLONE_NEWIPC | CLONE_NEWPID | CLONE_NEWNET)
    if first := os.fork():
        os.waitpid(first, 0)
        os._exit(0)
    end_with_parent()
    # A pipe without a reader shows as readable: the script has died before the line above.
    if select.select([pipe_to_script], [], [], 0)[0]:
        os._exit(0)
    os.setsid()
    os.umask(0o022)
    libc("mount", None, "/", None, MS_REC | MS_PRIVATE, None)
    attributes = struct.pack("4Q", MOUNT_ATTR_RDONLY, 0, 0, 0)
    libc("syscall", SYS_MOUNT_SETATTR, AT_FDCWD, "/", AT_RECURSIVE, attributes, len(attributes))
    mount("proc", Path("/proc"))
    mount("tmpfs", SCRATCH)
