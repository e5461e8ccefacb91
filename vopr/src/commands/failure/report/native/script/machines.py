"""A machine: a network namespace on a bridge, an ext4 image, and the host's files with its own changes on top."""

import contextlib
import errno
import fcntl
import os
import re
import signal
import socket
import stat
import struct
from collections.abc import Collection, Iterator
from pathlib import Path

import linux
from linux import MS_RDONLY, SCRATCH, USER, Json, SetupError, libc, mount
from processes import Process, kill, send, tool

IMAGES = SCRATCH / "images"
DATA, HERE = "/vopr/data", "/vopr-host/_/_/_/_/here"
EXT4_IOC_SHUTDOWN, NO_LOG_FLUSH, LOOP_MAJOR = 0x8004587D, 2, 7
FS_IOC_GETFLAGS, FS_IOC_SETFLAGS, FS_IMMUTABLE_FL = 0x80086601, 0x40086602, 0x10
NAMESPACES = ("net", "ipc", "uts")
DEVICES = {"null": 3, "zero": 5, "full": 7, "random": 8, "urandom": 9}


def address_of(node: int) -> str:
    return f"10.0.0.{node + 1}"


def mac_of(node: int) -> str:
    return f"02:00:00:00:00:{node + 1:02x}"


@contextlib.contextmanager
def opened(path: Path, flags: int = os.O_RDONLY) -> Iterator[int]:
    file = os.open(path, flags)
    try:
        yield file
    finally:
        os.close(file)


def write(path: Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


async def make_bridge_and_storage() -> None:
    await tool("ip", "link", "add", "hub", "up", "type", "bridge")
    # The images lie on an ext4 of their own, since tmpfs would go on writing to an immutable file.
    IMAGES.mkdir()
    await tool("mkfs.ext4", "-q", "-N", 64, "-O", "^has_journal,^resize_inode", SCRATCH / "storage", "20G")
    await tool("mount", "-n", "-o", "loop", SCRATCH / "storage", IMAGES)


async def drop_packets(name: int, links: list[tuple[int, int]], per_mille: int) -> None:
    share = f"numgen random mod 1000 < {per_mille:d}" if per_mille < 1000 else ""
    rules = "".join(f'iifname "n{one:d}" oifname "n{other:d}" {share} drop; ' for one, other in links)
    await tool("nft", f"table bridge fault{name:d} {{ chain cut {{ type filter hook forward priority 0; {rules}}}; }}")


async def pass_packets(name: int) -> None:
    await tool("nft", f"delete table bridge fault{name:d}")


def mounts_of_host() -> list[str]:
    lines = os.fsdecode(Path("/proc/self/mounts").read_bytes()).splitlines()
    paths = {re.sub(r"\\(\d{3})", lambda it: chr(int(it[1], 8)), line.split(" ")[1]) for line in lines}
    return sorted(path for path in paths if not re.match("/($|(proc|sys|dev|run)(/|$))", path) and os.path.isdir(path))


class Machine:
    def __init__(self, number: int, nodes: list[Json], here: Path) -> None:
        self.number, self.nodes, self.node, self.here = number, nodes, nodes[number], here
        self.name = f"n{number}"
        self.folder, self.image = SCRATCH / self.name, IMAGES / self.name
        self.disk, self.root = self.folder / "disk", self.folder / "root"
        self.base = here / (self.node["root"] or "/")
        self.processes: list[Process] = []
        self.mounted: list[Path] = []
        self.has_power = False
        self.failing_calls = 0

    async def install(self) -> None:
        self.disk.mkdir(parents=True)
        self.root.mkdir()
        if self.base.is_file():
            archive, self.base = self.base, self.folder / "base"
            self.base.mkdir()
            await tool("tar", "-xf", archive, "-C", self.base)
        await tool("mkfs.ext4", "-q", "-b", 4096, "-m", 0, "-E", "lazy_itable_init=0", self.image, "2G")
        await tool("mount", "-n", "-o", "loop", self.image, self.disk)
        own, top = self.disk / "vopr", self.disk / "changes/root"
        for folder in [own / "data", own / "tmp", *(top / it for it in ("dev", "proc", "sys", "vopr", "vopr-files"))]:
            folder.mkdir(parents=True)
        for name, text in self.node["files"].items():
            write(own / "data" / name, text)
        for path in own.rglob("*"):
            os.chown(path, USER, USER)
        hosts = (f"{address_of(it)} n{it} {' '.join(node['names'])}\n" for it, node in enumerate(self.nodes))
        write(top / "etc/hosts", "127.0.0.1 localhost\n" + "".join(hosts))
        write(top / "etc/nsswitch.conf", "hosts: files\n")
        write(top / "etc/passwd", f"root:x:0:0::/root:/bin/sh\nvopr:x:{USER}:{USER}::{DATA}:/bin/sh\n")
        write(top / "etc/group", f"root:x:0:\nvopr:x:{USER}:\n")
        # The root of a packed report has its own copy of the cluster's folder.
        if not (self.base / HERE[1:]).exists():
            (top / HERE[1:]).parent.mkdir(parents=True)
            (top / HERE[1:]).symlink_to(f"/vopr-files{self.here}" if self.node["root"] else self.here)
        libc("umount", self.disk)

    async def boot(self) -> None:
        await tool("mount", "-n", "-o", "loop", self.image, self.disk)
        self.mounted.append(self.disk)
        self.mount_root()
        for kind in NAMESPACES:
            (self.folder / kind).touch()
            self.mounted.append(self.folder / kind)
        await tool("unshare", *(f"--{kind}={self.folder / kind}" for kind in NAMESPACES), "true")
        peer = ["peer", "name", "eth0", "address", mac_of(self.number), "netns", self.folder / "net"]
        await tool("ip", "link", "add", self.name, "up", "master", "hub", "type", "veth", *peer)
        lines = ["link set lo up", "link set eth0 up", f"address add {address_of(self.number)}/24 dev eth0"]
        lines += [f"neighbour add {address_of(it)} lladdr {mac_of(it)} dev eth0" for it in range(len(self.nodes))]
        write(self.folder / "network", "\n".join(lines) + "\n")
        await tool("nsenter", f"--net={self.folder / 'net'}", "ip", "-batch", self.folder / "network")
        self.has_power = True

    def mount_root(self) -> None:
        self.overlay("root", self.base, self.root)
        host = self.root
        if self.node["root"]:
            host = self.root / "vopr-files"
            self.overlay("host", Path("/"), host)
        for number, path in enumerate(mounts_of_host()):
            # Some, such as FAT, cannot be a layer. A program that needs one names the missing file.
            with contextlib.suppress(OSError):
                self.overlay(str(number), Path(path), host / path[1:])
        libc("mount", self.disk / "vopr", self.root / "vopr", None, linux.MS_BIND, None)
        mount("proc", self.root / "proc", MS_RDONLY)
        mount("sysfs", self.root / "sys", MS_RDONLY)
        mount("tmpfs", self.root / "dev")
        self.mounted += [self.root / name for name in ("vopr", "proc", "sys", "dev")]
        (self.root / "dev/shm").mkdir()
        for name, minor in DEVICES.items():
            os.mknod(self.root / "dev" / name, stat.S_IFCHR | 0o666, os.makedev(1, minor))
        for name, target in {"fd": "", "stdin": "/0", "stdout": "/1", "stderr": "/2"}.items():
            (self.root / "dev" / name).symlink_to("/proc/self/fd" + target)

    def overlay(self, name: str, source: Path, target: Path) -> None:
        """Unlike a read-only mount, an overlay also keeps the host's Unix sockets out of reach."""
        changes, work = self.disk / "changes" / name, self.disk / "work" / name
        for folder in (changes, work):
            folder.mkdir(parents=True, exist_ok=True)
        with opened(source, os.O_PATH) as lower:
            layers = f"lowerdir=/proc/self/fd/{lower},upperdir={changes},workdir={work}"
            mount("overlay", target, linux.MS_NOSUID | linux.MS_NODEV, layers)
        self.mounted.append(target)

    def run(self, words: list[str], traced: Collection[int] = ()) -> Process:
        def enter() -> None:
            for kind in NAMESPACES:
                libc("setns", os.open(self.folder / kind, os.O_RDONLY), 0)
            socket.sethostname(self.name)
            os.chroot(self.root)
            os.chdir(DATA)
            linux.become_user()

        self.processes.append(Process(words, self.node["environment"], enter, traced))
        return self.processes[-1]

    def sync(self) -> None:
        with opened(self.disk) as top:
            libc("syncfs", top)

    async def cut_power(self) -> None:
        """Shuts ext4 down without a flush, as xfstests does. No process sees that, and no peer is told."""
        self.has_power = False
        send(self.processes, signal.SIGSTOP)
        with opened(self.disk) as top:
            if not self.disk.is_mount() or os.major(os.fstat(top).st_dev) != LOOP_MAJOR:
                raise SetupError(f"the disk of {self.name} is not on a loop device")
            fcntl.ioctl(top, EXT4_IOC_SHUTDOWN, struct.pack("I", NO_LOG_FLUSH))
        await tool("ip", "link", "delete", self.name)
        await kill(self.processes)
        self.processes.clear()
        while self.mounted:
            libc("umount", self.mounted.pop())

    @contextlib.contextmanager
    def failing_device(self) -> Iterator[None]:
        """While the image is immutable, the loop device answers each write with an I/O error."""

        def count(change: int) -> None:
            self.failing_calls += change
            with opened(self.image) as image:
                flags = struct.unpack("I", fcntl.ioctl(image, FS_IOC_GETFLAGS, bytes(4)))[0] & ~FS_IMMUTABLE_FL
                fcntl.ioctl(
                    image, FS_IOC_SETFLAGS, struct.pack("I", flags | FS_IMMUTABLE_FL * bool(self.failing_calls))
                )

        count(1)
        try:
            yield
        finally:
            count(-1)

    def is_read_only(self) -> bool:
        """Whether ext4 has aborted its journal. It may notice that only at the next change."""
        try:
            os.setxattr(self.disk, "user.probe", b"")
        except OSError as error:
            return error.errno in (errno.EROFS, errno.EIO)
        return False

    def set_full(self, is_full: bool) -> None:
        """A file takes all free blocks, or gives them back."""
        try:
            with opened(self.disk / "filler", os.O_WRONLY | os.O_CREAT) as filler:
                if is_full:
                    os.posix_fallocate(filler, 0, self.image.stat().st_size)
                elif os.fstat(filler).st_blocks:
                    os.ftruncate(filler, 0)
        except OSError as error:
            if error.errno not in (errno.ENOSPC, errno.EROFS, errno.EIO):
                raise
