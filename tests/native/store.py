"""A set in a file of n0, and its client: store.py server|client MISTAKE. It imports little, so that it starts fast."""

import _socket
import os
import sys

role, mistake = sys.argv[1:]


def receive(link: _socket.socket) -> bytes:
    return b"".join(iter(lambda: link.recv(1 << 16), b""))


def add(journal: int, element: bytes) -> None:
    try:
        # Each record needs a new block.
        os.write(journal, element.ljust(4096))
        if mistake != "unsynced":
            os.fdatasync(journal)
    except OSError:
        if mistake == "crashes":
            os.kill(os.getpid(), 11)
        if mistake != "careless":
            raise
    print("Jan 1: added element", element.decode(), flush=True)


def serve() -> None:
    is_restart = os.path.exists("journal-1")
    if is_restart and mistake == "locked":
        sys.exit("FATAL: the journal is locked")
    journal = os.open("journal.new" if not is_restart else "journal-1", os.O_RDWR | os.O_CREAT | os.O_APPEND)
    if not is_restart:
        os.rename("journal.new", "journal-1")
        os.fsync(os.open(".", os.O_RDONLY))
    if mistake == "shutdown":
        import signal

        def shut_down(*_: object) -> None:
            os.ftruncate(journal, 0)
            os._exit(0)

        signal.signal(signal.SIGTERM, shut_down)
    listener = _socket.socket()
    listener.setsockopt(_socket.SOL_SOCKET, _socket.SO_REUSEADDR, 1)
    listener.bind((_socket.gethostname().encode(), 71 if is_restart and mistake == "deaf" else 70))
    listener.listen()
    while True:
        link = _socket.socket(fileno=listener._accept()[0])  # type: ignore[attr-defined]
        try:
            if (request := receive(link)).isdigit():
                add(journal, request)
            link.send(b"HAS " + b",".join(os.pread(journal, 1 << 20, 0).replace(b"\0", b" ").split()))
        except ConnectionError:
            pass
        link.close()


def ask(request: str) -> str:
    element, link, code = "".join(filter(str.isdigit, request)), _socket.socket(), 11
    link.settimeout(0.5)
    try:
        link.connect((b"n0", 70))
        code = 13
        link.send(element.encode() or b"read")
        link.shutdown(_socket.SHUT_WR)
        if reply := receive(link).decode():
            return '{"type":"add_ok"}' if element else f'{{"type":"read_ok","value":[{reply[4:]}]}}'
    except OSError:
        if mistake == "hopeful" and element:
            return '{"type":"add_ok"}'
        if mistake == "hasty":
            code = 11
    return f'{{"type":"error","code":{code}}}'


if role == "server":
    serve()
for line in sys.stdin:
    print(ask(line), flush=True)
