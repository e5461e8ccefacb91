"""What root and other users may do. It passes on Linux, too, if root runs it in an empty folder that all can reach."""

import errno
import os
import socket
import struct
import subprocess
from collections.abc import Callable
from typing import Any


def fails(error: int, call: Callable[..., Any], *arguments: Any) -> None:
    try:
        call(*arguments)
    except OSError as raised:
        assert raised.errno == error, (call, arguments, raised)
    else:
        raise AssertionError(f"{call}{arguments} succeeds")


def owner(path: str) -> tuple[int, int]:
    return os.stat(path).st_uid, os.stat(path).st_gid


os.umask(0)
for name, mode in ("closed", 0), ("own", 0o700), ("team", 0o2070), ("shared", 0o1777):
    os.mkdir(name)
    os.chmod(name, mode)
    os.mknod(f"{name}/file", 0o640)
os.chown("own", 5, 6)
os.chown("team", -1, 7)
assert (owner("own"), owner("team"), owner("closed/file")) == ((5, 6), (0, 7), (0, 0))
assert not os.access("own/file", os.X_OK)

os.seteuid(5)
fails(errno.EACCES, open, "closed/file")
fails(errno.EPERM, os.setgid, 6)
assert os.access("closed", os.W_OK) and not os.access("closed", os.W_OK, effective_ids=True)
os.seteuid(0)

server = socket.socket(socket.AF_UNIX)
server.bind("socket")
server.listen()
if child := os.fork():
    ended = os.waitid(os.P_PID, child, os.WEXITED)
    assert ended and (ended.si_status, ended.si_uid) == (0, 5)
    assert server.accept()[0].getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, 12) == struct.pack("3i", child, 5, 6)
else:
    os.setgroups([8, 7])
    os.setgid(6)
    os.setreuid(5, 5)
    assert (os.getresuid(), os.getresgid(), os.getgroups()) == ((5, 5, 5), (6, 6, 6), [7, 8])
    assert subprocess.check_output(["/usr/bin/id", "-u"]) == b"5\n"
    os.mknod("own/new")
    os.mknod("team/new")
    assert (owner("own/new"), owner("team/new")) == ((5, 6), (5, 7))
    os.chown("own/new", 5, 8)
    os.unlink("own/file")
    fails(errno.EPERM, os.setuid, 0)
    fails(errno.EPERM, os.setgroups, [])
    fails(errno.EPERM, os.kill, os.getppid(), 0)
    fails(errno.EPERM, os.chown, "own/new", 5, 9)
    fails(errno.EPERM, os.chmod, "shared/file", 0o777)
    fails(errno.EPERM, os.unlink, "shared/file")
    fails(errno.EPERM, os.rename, "own/new", "shared/file")
    fails(errno.EPERM, os.utime, "shared/file", (0, 0))
    fails(errno.EACCES, os.utime, "shared/file")
    fails(errno.EACCES, open, "shared/file")
    fails(errno.EACCES, os.chdir, "closed")
    fails(errno.EACCES, os.mkdir, "new")
    socket.socket(socket.AF_UNIX).connect("socket")
