"""System calls whose results Linux and the model must agree on: calls.py GROUP. Each prints a line; sockets stay on loopback."""

import errno
import os
import random
import select
import socket
import sys
import threading
import time
from collections.abc import Callable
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


{"files": files, "tcp": tcp, "udp": udp, "polling": polling}[sys.argv[1]]()
