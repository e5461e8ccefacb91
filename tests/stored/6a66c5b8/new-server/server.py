"""A key-value server to begin with: server.py ADDRESS [--sync]. It knows nothing of vopr.

It takes one command in each connection (GET key, SET key value, or CAS key old new), and appends each write to a log.
"""

import os
import socket
import sys

log = open("log", "a+b", buffering=0)  # noqa: SIM115
log.seek(0)
stored = log.read()
# A power failure may have torn the last record.
records = stored[: stored.rfind(b"\n") + 1]
log.truncate(len(records))
values = dict(record.split() for record in records.decode().splitlines())
if "--sync" in sys.argv:
    # An earlier process may have been killed between a write and its sync.
    os.fsync(log.fileno())
    os.fsync(os.open(".", os.O_RDONLY))


def store(key: str, value: str) -> str:
    record = f"{key} {value}\n".encode()
    # A write may take only a part of its bytes.
    while record:
        record = record[log.write(record) :]
    if "--sync" in sys.argv:
        os.fsync(log.fileno())
    values[key] = value
    return "OK"


def execute(words: list[str]) -> str:
    match words:
        case ["GET", key]:
            return values.get(key, "NONE")
        case ["SET", key, value]:
            return store(key, value)
        case ["CAS", key, old, new]:
            return store(key, new) if values.get(key) == old else "MISMATCH"
    return "ERROR"


listener = socket.create_server((sys.argv[1], 7000))
print(f"listening, with {len(values)} keys", flush=True)
while True:
    connection, _ = listener.accept()
    try:
        with connection, connection.makefile() as lines:
            connection.sendall(f"{execute(lines.readline().split())}\n".encode())
    except ConnectionError as error:
        print(error)
