"""System calls whose results Linux and the model must agree on: calls.py GROUP. Each prints a line; sockets stay on loopback."""

import contextlib
import ctypes
import errno
import fcntl
import mmap
import os
import random
import select
import signal
import socket
import sqlite3
import struct
import sys
import termios
import threading
import time
from collections.abc import Callable
from functools import partial
from typing import Any


def show(call: Callable[..., Any], *arguments: Any) -> None:
    try:
        result = call(*arguments)
    except OSError as error:
        result = errno.errorcode.get(error.errno or 0, "timeout")
    print(call.__name__, result)


def ready(file: Any) -> None:
    """Prints all conditions of a file, once Linux has had the time to deliver."""
    time.sleep(0.02)
    poll = select.poll()
    poll.register(file, select.POLLIN | select.POLLOUT | select.POLLRDHUP)
    print("ready", [hex(bits) for _, bits in poll.poll(0)])


def files() -> None:
    """Random calls on a few names and descriptors."""
    draw = random.Random(1)
    names = ["a", "b", "c", "d", "d/a", "d/e", "d/e/a"]
    flags = [os.O_CREAT, os.O_CREAT, os.O_EXCL | os.O_CREAT, os.O_TRUNC, os.O_APPEND, 0]
    held = [os.open("first", os.O_CREAT | os.O_RDWR) for _ in range(4)]

    def reopen(name: str) -> None:
        opened = os.open(name, draw.choice(flags) | draw.choice([os.O_RDWR, os.O_RDWR, os.O_WRONLY]))
        held.append(opened)
        os.close(held.pop(0))

    def listing(name: str) -> list[str]:
        return sorted(os.listdir(name))

    def status(fd: int) -> tuple[int, int]:
        return os.fstat(fd).st_size, os.fstat(fd).st_nlink

    for _ in range(3000):
        name, other, fd, number = draw.choice(names), draw.choice(names), draw.choice(held), draw.randrange(40)
        data = draw.randbytes(1 + draw.randrange(9))
        calls: list[tuple[Any, ...]] = [
            (reopen, name), (reopen, name), (os.mkdir, name), (os.rmdir, name), (os.unlink, name), (listing, name),
            (os.rename, name, other), (os.write, fd, data), (os.pwrite, fd, data, number), (os.writev, fd, [data, data]),
            (os.read, fd, number), (os.pread, fd, 99, number), (os.lseek, fd, number - 9, draw.randrange(3)),
            (os.ftruncate, fd, number), (status, fd), (os.path.isfile, name), (os.truncate, name, number),
        ]  # fmt: skip
        show(*draw.choice(calls))
    calls = [(os.fsync, held[0]), (os.link, "first", "second"), (os.link, "first", "second"), (os.close, 99)]
    for call in calls:
        show(*call)


def pair() -> tuple[socket.socket, socket.socket]:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        ready(listener)
        near = socket.create_connection(listener.getsockname())
        ready(listener)
        far, address = listener.accept()
        print(address == near.getsockname(), near.getpeername() == far.getsockname())
    near.setblocking(False)
    far.setblocking(False)
    return near, far


def tcp() -> None:
    for ending in ["shutdown", "close", "close with unread bytes"]:
        near, far = pair()
        show(near.recv, 9)
        show(near.send, b"hello")
        ready(far)
        show(far.recv, 2, socket.MSG_PEEK)
        show(far.recv, 2 if "unread" in ending else 9)
        show(far.send, b"bye")
        if ending == "shutdown":
            far.shutdown(socket.SHUT_WR)
            show(far.send, b"x")
        else:
            far.close()
        calls: list[tuple[Any, ...]] = [(near.recv, 9), (near.recv, 9), (near.send, b"x"), (near.send, b"y"), (near.recv, 9)]
        for call in calls:
            ready(near)
            show(*call)

    # A port that is bound refuses until it listens.
    with socket.socket() as bound, socket.socket() as second, socket.socket() as third:
        bound.bind(("127.0.0.1", 0))
        show(second.bind, bound.getsockname())
        show(second.connect, bound.getsockname())
        show(third.getpeername)
        third.setblocking(False)
        show(third.connect, bound.getsockname())
        ready(third)
        for _ in range(2):
            show(third.getsockopt, socket.SOL_SOCKET, socket.SO_ERROR)

    # A write waits for room in the buffers.
    near, far = pair()
    near.setblocking(True)
    far.settimeout(30)
    data, received = random.Random(2).randbytes(6 << 20), bytearray()
    writer = threading.Thread(target=near.sendall, args=[data])
    writer.start()
    while len(received) < len(data):
        received += far.recv(1 << 20)
    writer.join()
    far.settimeout(0.05)
    print(received == data)
    show(far.recv, 1)


def udp() -> None:
    near, far = (socket.socket(type=socket.SOCK_DGRAM | socket.SOCK_NONBLOCK) for _ in range(2))
    far.bind(("127.0.0.1", 0))
    show(near.send, b"x")
    for data in [b"one", b"", b"three", bytes(65508)]:
        show(near.sendto, data, far.getsockname())
    ready(far)
    print(far.recvfrom(2, socket.MSG_PEEK)[1] == ("127.0.0.1", near.getsockname()[1]))
    for _ in range(4):
        show(far.recv, 4)
    near.connect(far.getsockname())
    show(near.send, b"four")
    ready(far)
    show(far.recv, 9)


def polling() -> None:
    for mode in [0, select.EPOLLET, select.EPOLLONESHOT]:
        epoll, (reader, writer), counter = select.epoll(), os.pipe2(os.O_NONBLOCK), os.eventfd(0, os.EFD_NONBLOCK)
        for fd in [reader, counter, reader]:
            show(epoll.register, fd, select.EPOLLIN | mode)
        calls: list[tuple[Any, ...]] = [
            (os.read, reader, 1), (os.write, writer, b"ab"), (os.read, reader, 1), (os.write, writer, b"c"),
            (os.eventfd_write, counter, 2), (os.eventfd_write, counter, 3), (epoll.modify, counter, select.EPOLLIN | mode),
            (os.eventfd_read, counter), (os.eventfd_read, counter), (os.close, writer), (os.read, reader, 9),
            (os.read, reader, 9), (epoll.unregister, reader), (epoll.unregister, reader),
        ]  # fmt: skip
        for call in calls:
            show(*call)
            print([sorted((fd == reader, bits) for fd, bits in epoll.poll(0)) for _ in range(2)])
        print([len(found) for found in select.select([reader, counter], [counter], [], 0)])
    near, far = socket.socketpair()
    show(near.send, b"ab")
    near.close()
    ready(far)
    calls = [(far.recv, 9), (far.recv, 9), (far.send, b"c")]
    for call in calls:
        show(*call)


def mapped() -> None:
    """Stores and writes see each other, whatever their order."""
    draw, fd, size = random.Random(3), os.open("a", os.O_CREAT | os.O_RDWR), 5 * 4096 + 7
    os.pwrite(fd, b"end", size - 3)
    shared, seen = mmap.mmap(fd, size), mmap.mmap(os.open("a", os.O_RDONLY), size, prot=mmap.PROT_READ)

    def regrow(length: int) -> None:
        os.ftruncate(fd, length)
        os.ftruncate(fd, size)

    for _ in range(600):
        at, data = draw.randrange(1, 6) * 4096 - draw.randrange(9), draw.randbytes(4)
        calls: list[tuple[Any, ...]] = [
            (shared.__setitem__, slice(at, at + 4), data), (os.pwrite, fd, data, at), (os.pread, fd, 9, at),
            (seen.__getitem__, slice(at, at + 9)),
        ]  # fmt: skip
        show(*draw.choice(calls * 9 + [(shared.flush,), (regrow, at)]))
    mmap.mmap(fd, size, mmap.MAP_PRIVATE).write(b"private")
    show(os.pread, fd, 9, 0)
    for mode in [os.O_RDONLY, os.O_WRONLY]:
        show(mmap.mmap, os.open("a", mode), size)
    # More files than are mapped at a time.
    for number in range(99):
        fd = os.open(str(number), os.O_CREAT | os.O_RDWR)
        os.ftruncate(fd, 2)
        mmap.mmap(fd, 2).write(b"%2d" % number)
    print([os.read(os.open(str(number), os.O_RDONLY), 9) for number in range(99)])
    writer, reader = (sqlite3.connect("base", isolation_level=None) for _ in range(2))
    writer.executescript("pragma journal_mode = wal; create table t(a); insert into t values (7)")
    print(reader.execute("select * from t").fetchall(), os.path.exists("base-shm"))


def local() -> None:
    for name in ["socket", f"\0vopr-test-{os.getpid()}"]:
        listener, other, near, late = (socket.socket(socket.AF_UNIX) for _ in range(4))
        for call in [near.connect, listener.bind, other.bind, near.connect]:
            show(call, name)
        listener.listen()
        ready(listener)
        show(near.connect, name)
        show(near.send, b"early")
        ready(listener)
        far, address = listener.accept()
        print(repr(address), listener.getsockname() in [name, name.encode()])
        show(far.getsockopt, socket.SOL_SOCKET, socket.SO_DOMAIN)
        show(far.setsockopt, socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        show(far.recv, 9)
        far.close()
        show(near.recv, 9)
        late.connect(name)
        listener.close()
        show(late.send, b"x")
        show(other.connect, name)
        show(other.bind, name)


def words(*numbers: int) -> Any:
    return (ctypes.c_uint64 * len(numbers))(*numbers)


def timers() -> None:
    libc, epoll = ctypes.CDLL(None), select.epoll()
    timer, old = libc.timerfd_create(time.CLOCK_REALTIME, os.O_NONBLOCK), words(0, 0, 0, 0)
    epoll.register(timer, select.EPOLLIN | select.EPOLLET)
    # Soon, late, never, and periodic from long ago.
    past = int(time.time()) - 750
    for absolute, new, patience in [(0, (0, 0, 0, 9), 99), (0, (0, 0, 550, 0), 0), (0, (0,) * 4, 0), (1, (300, 0, past, 0), 99)]:
        print(libc.timerfd_settime(timer, absolute, words(*new), old), old[0], old[2] // 100)
        print(len(epoll.poll(patience)), len(epoll.poll(0)))
        for length in [4, 8, 8]:
            show(os.read, timer, length)
    print("a timer ends a wait", time.time() < past + 750 + 90)
    print(libc.timerfd_gettime(timer, old), old[0], old[2] // 100)
    show(os.read, libc.signalfd(-1, words(*[0] * 16), os.O_NONBLOCK), 128)
    show(signal.sigtimedwait, [signal.SIGUSR1], 0.01)


def batches() -> None:
    near, far = (socket.socket(type=socket.SOCK_DGRAM | socket.SOCK_NONBLOCK) for _ in range(2))
    far.bind(("127.0.0.1", 0))
    near.connect(far.getsockname())
    buffers = [ctypes.create_string_buffer(text, 4) for text in [b"one", b"two", b"six"]]
    parts = [words(ctypes.addressof(buffer), 4) for buffer in buffers]
    headers = words(*[word for part in parts for word in [0, 0, ctypes.addressof(part), 1, 0, 0, 0, 0]])
    for count in range(4):
        show(near.sendmsg, [b"%d" % count], [(socket.IPPROTO_IP, socket.IP_TOS, b"\2")])
        show(ctypes.CDLL(None).sendmmsg, near.fileno(), headers, count, 0)
        ready(far)
        for _ in range(2):
            show(ctypes.CDLL(None).recvmmsg, far.fileno(), headers, 3, 0, None)
            print([buffer.raw for buffer in buffers], headers[7::8])


def options() -> None:
    def bound(address: tuple[str, int], *names: int) -> socket.socket:
        it = socket.socket()
        for name in names:
            it.setsockopt(socket.SOL_SOCKET, name, 1)
        it.bind(address)
        return it

    def binds(address: tuple[str, int], *names: int) -> None:
        bound(address, *names).close()

    choices: list[list[int]] = [[], [socket.SO_REUSEADDR], [socket.SO_REUSEPORT]]
    for names in choices:
        first = bound(("127.0.0.1", 0), *names)
        address = first.getsockname()
        show(binds, address, *names)
        first.listen()
        show(binds, address, *names)
        show(binds, ("127.0.0.2", address[1]))
        # The end that closes first keeps its port for a minute.
        near = socket.create_connection(address)
        first.accept()[0].close()
        near.recv(1)
        near.close()
        show(first.shutdown, socket.SHUT_RDWR)
        show(first.accept)
        first.close()
        show(binds, address, *names)

    near, far = pair()
    tcp_names = [socket.TCP_KEEPIDLE, socket.TCP_KEEPCNT, socket.TCP_USER_TIMEOUT, socket.TCP_NODELAY]
    for level, name in [(socket.SOL_SOCKET, socket.SO_SNDBUF)] + [(socket.IPPROTO_TCP, name) for name in tcp_names]:
        for value in [50_000, 0, 100]:
            show(near.setsockopt, level, name, value)
        show(near.getsockopt, level, name)
    show(near.getsockopt, socket.IPPROTO_TCP, socket.TCP_INFO, 1)
    near.shutdown(socket.SHUT_WR)
    ready(far)
    show(far.getsockopt, socket.IPPROTO_TCP, socket.TCP_INFO, 1)

    # A peer that does not read runs into the timeout.
    near, far = pair()
    near.setsockopt(socket.IPPROTO_TCP, socket.TCP_USER_TIMEOUT, 100)
    near.setblocking(True)
    show(near.sendall, bytes(64 << 20))

    near, far = pair()
    far.setblocking(True)
    near.send(b"one")
    threading.Timer(0.01, near.send, [b"two"]).start()
    show(far.recv, 6, socket.MSG_WAITALL)
    print(socket.if_nameindex()[0], socket.if_nametoindex("lo"), socket.if_indextoname(1))


def waiting() -> None:
    """Locks and named pipes make a thread wait for another one. So does asynchronous I/O."""
    os.mkfifo("pipe")
    for first, second in [(os.O_RDONLY, os.O_WRONLY), (os.O_WRONLY, os.O_RDONLY)]:
        opener = threading.Thread(target=lambda mode: os.close(os.open("pipe", mode)), args=[first])
        opener.start()
        show(os.close, os.open("pipe", second))
        opener.join()

    one, other = (os.open("file", os.O_CREAT | os.O_RDWR) for _ in range(2))
    fcntl.flock(one, fcntl.LOCK_EX)

    def write_and_unlock() -> None:
        os.write(one, b"before")
        os.close(one)

    threading.Timer(0.01, write_and_unlock).start()
    show(fcntl.flock, other, fcntl.LOCK_SH)
    show(os.read, other, 9)

    call, context, counter = ctypes.CDLL(None).syscall, words(0), os.eventfd(0)
    buffer, events = ctypes.create_string_buffer(b"after", 9), words(*[0] * 4)
    print(call(206, 8, context))
    # A write, a sync and a read.
    for operation, length in [(1, 5), (2, 0), (0, 9)]:
        address = ctypes.addressof(buffer) if length else 0
        request = words(77, 0, operation | other << 32, address, length, 0, 0, 1 | counter << 32)
        print(call(209, ctypes.c_uint64(context[0]), ctypes.c_long(1), words(ctypes.addressof(request))))
        print(os.eventfd_read(counter))
        got = call(208, ctypes.c_uint64(context[0]), ctypes.c_long(1), ctypes.c_long(1), events, None)
        print(got, events[0], events[2], buffer.raw)
    print(call(207, ctypes.c_uint64(context[0])))


def child(body: Callable[[], Any]) -> int:
    """Starts a process that exits with the result of its body."""
    sys.stdout.flush()
    process = os.fork()
    if process == 0:
        os._exit(body() or 0)
    return process


def status(process: int, options: int = 0) -> int:
    return os.waitpid(process, options)[1]


def processes() -> None:
    """What a child inherits, what it shares, and how its parent hears of it."""
    show(status, -1)
    show(status, child(lambda: 7))
    for words in [["/bin/sh", "-c", "exit 3"], ["/bin/sh", "-c", "kill -TERM $$"]]:
        show(status, os.posix_spawn(words[0], words, {}))
    with open("script", "w") as script:
        script.write("#!/bin/sh -e\nexit $#\n")
    show(os.posix_spawn, "none", ["none"], {})
    show(os.posix_spawn, "script", ["script"], {})
    os.chmod("script", 0o755)
    show(status, os.posix_spawn("./script", ["script", "a", "b"], {}))

    for flags in [mmap.MAP_SHARED, mmap.MAP_PRIVATE]:
        memory = mmap.mmap(-1, 1, flags)
        status(child(partial(memory.write_byte, 1)))
        print(memory[0])
    file = os.open("file", os.O_CREAT | os.O_RDWR)
    status(child(lambda: os.write(file, b"abc")))
    show(os.lseek, file, 0, os.SEEK_CUR)
    for is_inherited in [True, False]:
        os.set_inheritable(file, is_inherited)
        show(status, os.posix_spawn("/bin/sh", ["sh", "-c", f"test -e /proc/self/fd/{file}"], {}))

    reader, writer = os.pipe()

    def lock_and_wait() -> None:
        os.setsid()
        fcntl.lockf(file, fcntl.LOCK_EX)
        os.write(writer, b".")
        signal.pause()

    holder = child(lock_and_wait)
    os.read(reader, 1)
    print(os.getpgid(holder) == holder, os.getsid(holder) == holder)
    show(fcntl.lockf, file, fcntl.LOCK_EX | fcntl.LOCK_NB)
    show(os.waitpid, holder, os.WNOHANG)
    for sent, awaited in [(signal.SIGSTOP, os.WUNTRACED), (signal.SIGCONT, os.WCONTINUED), (signal.SIGKILL, 0)]:
        os.killpg(holder, sent)
        show(status, holder, awaited)
    show(fcntl.lockf, file, fcntl.LOCK_EX | fcntl.LOCK_NB)


def signals() -> None:
    """Handlers, masks, timers, and the calls that a signal interrupts."""
    caught: list[int] = []
    for number in [signal.SIGUSR1, signal.SIGPIPE, signal.SIGALRM]:
        signal.signal(number, lambda number, _: caught.append(number))
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1, signal.SIGRTMIN, signal.SIGCHLD])
    for sent in [signal.SIGUSR1, signal.SIGRTMIN] * 2:
        os.kill(os.getpid(), sent)
    print(caught, sorted(signal.sigpending()))
    for _ in range(3):
        print(signal.sigtimedwait([signal.SIGRTMIN], 0.01) is None)
    signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGUSR1])
    print(caught)
    process = child(lambda: 5)
    info = signal.sigwaitinfo([signal.SIGCHLD])
    print(info.si_pid == process, info.si_code, info.si_status, status(process))

    reader, writer = os.pipe()
    library = ctypes.CDLL(None, use_errno=True)
    for interrupts in [True, False]:
        signal.siginterrupt(signal.SIGALRM, interrupts)
        # It repeats, in case the first signal comes before the call.
        signal.setitimer(signal.ITIMER_REAL, 0.01, 0.01)
        print(library.poll(None, 0, -1), ctypes.get_errno())
        if not interrupts:
            threading.Timer(0.05, os.write, [writer, b"."]).start()
        print(library.read(reader, ctypes.create_string_buffer(1), 1))
        print(signal.setitimer(signal.ITIMER_REAL, 0)[1])
    caught.clear()
    os.close(reader)
    show(os.write, writer, b".")
    print(caught.count(signal.SIGPIPE))


def in_c(name: str, *arguments: Any) -> Any:
    """The result of a function of the C library, or the name of its error."""
    result = getattr(ctypes.CDLL(None, use_errno=True), name)(*arguments)
    return errno.errorcode[ctypes.get_errno()] if result == -1 else result


def message_flags() -> None:
    for kind in "tcp", socket.SOCK_STREAM, socket.SOCK_DGRAM:
        near, far = socket.socketpair(type=kind) if isinstance(kind, int) else pair()
        for flag in (1 << bit for bit in range(31) if bit != 29):
            print(kind, hex(flag))
            show(near.send, b"ab", flag & ~socket.MSG_OOB & ~socket.MSG_MORE)
            select.select([far], [], [], 1)
            show(far.recv_into, bytearray(2), 2, flag)
            show(far.recv, 9, socket.MSG_DONTWAIT)
    near, far = pair()
    far.setblocking(True)
    near.send(b"a")
    threading.Timer(0.05, near.send, [b"bc"]).start()
    show(far.recv, 3, socket.MSG_WAITALL | socket.MSG_PEEK)
    near.close()
    show(far.recv, 9, socket.MSG_WAITALL | socket.MSG_PEEK)
    show(socket.socket().recv, 1, socket.MSG_ERRQUEUE)

    own = socket.socket(type=socket.SOCK_DGRAM)
    own.bind(("127.0.0.1", 0))
    own.connect(own.getsockname())
    for flag in socket.MSG_OOB, socket.MSG_MORE, 0:
        show(own.send, b"ab", flag)
    show(own.recv, 9)
    own.send(b"first")
    threading.Timer(0.05, own.send, [b"second"]).start()
    headers = (ctypes.c_long * 16)()
    print(in_c("recvmmsg", own.fileno(), headers, 2, socket.MSG_TRUNC, None), headers[7], headers[15])
    error_queue(socket.AF_INET, "127.0.0.1", (socket.IPPROTO_IP, 11))


def error_queue(family: int, host: str, option: tuple[int, int]) -> None:
    sender, deaf = (socket.socket(family, socket.SOCK_DGRAM) for _ in range(2))
    deaf.bind((host, 0))
    deaf.connect(deaf.getsockname())
    sender.setsockopt(*option, 1)
    sender.sendto(b"lost", deaf.getsockname())
    ready(sender)
    show(sender.recv, 9)
    ready(sender)
    *message, target = sender.recvmsg(3, 99, socket.MSG_ERRQUEUE)
    print(message, target == deaf.getsockname())
    ready(sender)
    show(sender.recv, 9, socket.MSG_ERRQUEUE)


def ipv6() -> None:
    def new(host: str, only: int = 0, kind: int = socket.SOCK_STREAM) -> socket.socket:
        made = socket.socket(socket.AF_INET6 if ":" in host else socket.AF_INET, kind)
        if only:
            made.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 1)
        return made

    def unused_port() -> int:
        """Port 0 is free only for one family, and other tests take such ports at any time."""
        for port in range(20_000, 21_000):
            with new("::") as both, contextlib.suppress(OSError):
                both.bind(("::", port))
                return port
        raise RuntimeError("no port is free")

    loopbacks = ["127.0.0.1", "::1", "::ffff:127.0.0.1"]
    bindings = [(host, 0) for host in [*loopbacks, "0.0.0.0", "::"]] + [("::", 1)]
    for host, only in bindings:
        first = new(host, only)
        first.bind((host, unused_port()))
        print(first.getsockname()[0], first.getsockopt(socket.SOL_SOCKET, socket.SO_DOMAIN))
        show(first.setsockopt, socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 1)
        for other in [*bindings, (loopbacks[2], 1), ("2001:db8::1", 0)]:
            show(new(*other).bind, (other[0], first.getsockname()[1]))
    for host, target in zip(loopbacks, reversed(loopbacks), strict=True):
        server, client = new(host), new(target)
        server.bind((host, 0))
        server.listen()
        client.connect((target, server.getsockname()[1]))
        print(server.accept()[1][0], client.getsockname()[0], client.getpeername()[0])
        show(new("::", 1).connect, (target if ":" in target else host, server.getsockname()[1]))
        server, client = (new(it, 0, socket.SOCK_DGRAM) for it in (host, target))
        server.bind((host, 0))
        for option in socket.IPV6_RECVPKTINFO, socket.IPV6_RECVHOPLIMIT, socket.IPV6_RECVTCLASS:
            show(server.setsockopt, socket.IPPROTO_IPV6, option, 1)
        client.connect((target, server.getsockname()[1]))
        client.send(b"a")
        *message, source = server.recvmsg(9, 200)
        print(message, source[0], in_c("connect", client.fileno(), bytes(28), 28), client.getsockname()[0])
    print(sorted(str(it[4][0]) for it in socket.getaddrinfo(None, 0, type=socket.SOCK_STREAM)))
    error_queue(socket.AF_INET6, "::1", (socket.IPPROTO_IPV6, 25))


def orphans() -> None:
    """A subreaper adopts a grandchild that runs and one that has ended. Its children are no subreapers."""
    setting, reaper = ctypes.c_int(), os.getpid()
    print(in_c("prctl", 36, 1, 0, 0, 0), in_c("prctl", 37, ctypes.byref(setting)), setting.value)
    reader, writer = os.pipe()

    def parent() -> int:
        os.waitid(os.P_PID, child(lambda: 7), os.WEXITED | os.WNOWAIT)
        child(lambda: len(os.read(reader, 1)) + (os.getppid() == reaper))
        in_c("prctl", 37, ctypes.byref(setting))
        return setting.value

    print(status(child(parent)), os.wait()[1], os.write(writer, b"."), os.wait()[1])
    show(os.wait)


def rare() -> None:
    orphans()
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGIO, signal.SIGALRM])
    near, far = socket.socketpair()
    fcntl.fcntl(near, fcntl.F_SETOWN, os.getpid())
    for is_on in 0, 1, 0:
        fcntl.ioctl(near, termios.FIOASYNC, struct.pack("i", is_on))
        far.send(b".")
        print(signal.sigtimedwait([signal.SIGIO], 0.02) is None, fcntl.fcntl(near, fcntl.F_GETOWN) == os.getpid())

    timer = ctypes.c_long()
    print(in_c("syscall", 222, time.CLOCK_THREAD_CPUTIME_ID, None, ctypes.byref(timer)))
    print(in_c("syscall", 223, timer, 0, struct.pack("4q", 0, 0, 0, 1_000_000), None))
    while signal.SIGALRM not in signal.sigpending():
        pass

    epolls = [select.epoll() for _ in range(7)]
    for outer, inner in (1, 0), (2, 1), (0, 2), (3, 2), (4, 3), (5, 4):
        show(epolls[outer].register, epolls[inner], select.EPOLLIN)
    one, other, text = os.pipe(), os.pipe(), ctypes.create_string_buffer(b"abc", 200)
    epolls[0].register(one[0], select.EPOLLIN)
    print(in_c("vmsplice", one[1], struct.pack("2q", ctypes.addressof(text), 3), 1, 0), len(epolls[4].poll(0)))
    print(in_c("tee", one[0], other[1], 2, 0), in_c("tee", *one, 2, 0), os.read(one[0], 9), os.read(other[0], 9))
    print(in_c("tee", one[0], other[1], 2, os.SPLICE_F_NONBLOCK))
    print(in_c("syscall", 78, os.open(".", 0), text, 200), text.raw[16:19], text.raw[23])
    print(in_c("adjtimex", ctypes.create_string_buffer(208)) in range(6))
    print([len(mmap.mmap(-1, 9, mmap.MAP_PRIVATE | flag)) for flag in (0x100, 0x400_0000)])

    netlink = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW)
    links = [(18, struct.pack("4i", 0, index, 0, 0)) for index in (1, 99_999)]
    for kind, body in [*links, (26, struct.pack("2B10x2H4B", socket.AF_INET, 32, 8, 1, 127, 0, 0, 1))]:
        netlink.send(struct.pack("i2H2i", 16 + len(body), kind, 1, 7, 0) + body)
        print(struct.unpack_from("4x2Hi4xh", netlink.recv(9999)))


groups = [files, tcp, udp, polling, mapped, local, timers, batches, options, waiting, processes, signals]
groups += [message_flags, ipv6, rare]
{group.__name__: group for group in groups}[sys.argv[1]]()
