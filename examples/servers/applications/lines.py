"""What the applications in this folder share: requests and replies of one line over TCP."""

import socket
import time
from collections.abc import Callable
from contextlib import suppress

PORT = 7000


def receive(peer: socket.socket) -> str:
    """Returns the next line, or nothing if the connection ends within it."""
    with peer.makefile() as file:
        line = file.readline()
    return line.strip() if line.endswith("\n") else ""


def serve(answer: Callable[[list[str]], str]) -> None:
    listener = socket.create_server(("", PORT))
    while True:
        with suppress(OSError), listener.accept()[0] as peer:
            peer.settimeout(0.2)
            if words := receive(peer).split():
                peer.sendall(f"{answer(words)}\n".encode())


def ask(address: str, request: str) -> str:
    """Repeats the request until it gets a reply."""
    while True:
        with suppress(OSError), socket.create_connection((address, PORT), timeout=1) as peer:
            peer.sendall(f"{request}\n".encode())
            if reply := receive(peer):
                return reply
        time.sleep(0.2)
