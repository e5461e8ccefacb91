"""A client of etcd for the workload watch: events.py ADDRESS [progress].

The stream of a watcher stays open between requests. With `progress`, it also asks for progress notifications.
"""

import json
import select
import socket
import sys
from typing import Any

from gateway import Body, decode, encode, post

# Maelstrom's codes: the request has certainly failed, or its outcome is unknown.
UNAVAILABLE, UNKNOWN = 11, 13
ADDRESS, PROGRESS = sys.argv[1], "progress" in sys.argv
# Less than vopr's timeout, which would end this process and its stream.
PATIENCE_SECONDS = 0.8
POLL_SECONDS = 0.02
# The key and the end of a range that holds all keys.
ALL_KEYS = {"key": "AA==", "range_end": "AA=="}


class Stream:
    """A watch of all keys. `position` is the revision that it has reached."""

    def __init__(self, watcher: int, after: int, has_progress: bool) -> None:
        self.watcher, self.position, self.unread = watcher, after, b""
        text = json.dumps({"create_request": {**ALL_KEYS, "start_revision": after + 1, "progress_notify": has_progress}})
        text += '{"progress_request": {}}' if has_progress else ""
        self.server = socket.socket()
        self.server.connect((ADDRESS, 2379))
        self.server.sendall(f"POST /v3/watch HTTP/1.0\r\nContent-Length: {len(text)}\r\n\r\n{text}".encode())
        # The gateway sends its header with the first result.
        while b"\r\n\r\n" not in self.unread:
            self.receive()
        self.unread = self.unread.split(b"\r\n\r\n", 1)[1]

    def receive(self) -> None:
        if not (more := self.server.recv(1 << 16)):
            raise ValueError("the stream has ended")
        self.unread += more

    def next_result(self, seconds: float) -> Body | None:
        while b"\n" not in self.unread:
            if not select.select([self.server], [], [], seconds)[0]:
                return None
            self.receive()
        line, self.unread = self.unread.split(b"\n", 1)
        return dict(json.loads(line)["result"])

    def read(self, after: int, seconds: float) -> Body:
        """Waits for one event, and takes what else has arrived. An end or a progress notification comes last."""
        events: list[list[Any]] = []
        while (result := self.next_result(0 if events else seconds)) is not None:
            if result.get("canceled"):
                return {"events": events, "compacted": int(result["compact_revision"])}
            if result.get("created"):
                continue
            if "events" not in result:
                self.position = max(self.position, int(result["header"]["revision"]))
                return {"events": events, "progress": int(result["header"]["revision"])}
            new = [event(entry) for entry in result["events"]]
            # The watcher may have got further at another node. Events that go back are passed on for the checker.
            events += [it for it in new if not self.position < it[0] <= after]
            self.position = max(self.position, *(it[0] for it in new))
        return {"events": events}


def event(entry: Body) -> list[Any]:
    pair = entry["kv"]
    return [int(pair["mod_revision"]), decode(pair["key"]), None if entry.get("type") == "DELETE" else decode(pair["value"])]


class Client:
    def __init__(self) -> None:
        self.stream: Stream | None = None

    def watch(self, watcher: int, after: int) -> Body:
        # After an error, the next request opens a new stream.
        stream, self.stream = self.stream, None
        if stream is None or stream.watcher != watcher or stream.position > after:
            stream = Stream(watcher, after, PROGRESS)
        reply = stream.read(after, POLL_SECONDS)
        if "compacted" not in reply:
            self.stream = stream
        elif stream.position < after:
            # The stream has ended at a revision that the watcher no longer needs.
            del reply["compacted"]
        return reply

    def carry_out(self, request: Body) -> Body:
        match request:
            case {"type": "put", "keys": keys, "value": value}:
                puts = [{"requestPut": {"key": encode(key), "value": encode(value)}} for key in keys]
                return {"revision": post(ADDRESS, "kv/txn", {"success": puts})["header"]["revision"]}
            case {"type": "delete", "key": key}:
                answer = post(ADDRESS, "kv/deleterange", {"key": encode(key)})
                return {"revision": answer["header"]["revision"] if "deleted" in answer else None}
            case {"type": "compact", "revision": revision}:
                try:
                    post(ADDRESS, "kv/compaction", {"revision": revision})
                except ValueError as error:
                    if "has been compacted" not in str(error):
                        raise
                return {}
            case {"catch_up": True, "watcher": watcher, "after": after}:
                # A linearizable read says whether there is an event to wait for. Revision 1 is the empty store.
                if int(post(ADDRESS, "kv/range", {"key": encode(0)})["header"]["revision"]) <= max(after, 1):
                    return {"events": []}
                return Stream(watcher, after, has_progress=False).read(after, PATIENCE_SECONDS)
        return self.watch(request["watcher"], request["after"])


socket.setdefaulttimeout(PATIENCE_SECONDS)
client = Client()
for request in map(json.loads, sys.stdin):
    try:
        reply = {"type": request["type"] + "_ok", **client.carry_out(request)}
    except (OSError, ValueError, KeyError, IndexError) as error:
        has_failed = request["type"] == "watch" or isinstance(error, ConnectionRefusedError)
        reply = {"type": "error", "code": UNAVAILABLE if has_failed else UNKNOWN, "text": str(error)}
    print(json.dumps(reply), flush=True)
