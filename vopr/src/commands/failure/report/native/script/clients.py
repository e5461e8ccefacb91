"""Passes requests to client programs, and writes their replies down as a Jepsen history."""

import asyncio
import json
import re
from collections.abc import Callable
from typing import Any

from linux import Json
from processes import Process, kill

# Maelstrom's codes of the errors after which a request has certainly had no effect, and those that are about the data.
DEFINITE, NO_KEY, MISMATCH = (1, 10, 11, 12, 14, 20, 21, 22, 30), 20, 22
UNAVAILABLE: Json = {"type": "error", "code": 11, "text": "the machine is down"}
UNKNOWN: Json = {"type": "error", "code": 13, "text": "the client has not replied"}


class Client:
    """A process that reads a request in each line, and prints a reply."""

    def __init__(self, process: Process, log: Callable[[str], None]) -> None:
        self.process, self.log, self.unfinished = process, log, ""
        self.reply: asyncio.Future[Json] | None = None
        self.errors = 0
        process.on_line = self.hear

    def is_free(self) -> bool:
        return not self.process.status.done() and (self.reply is None or self.reply.done())

    def hear(self, stream: int, line: str) -> None:
        if stream != 1:
            self.log(line)
            return
        text, self.unfinished = (self.unfinished + line.lstrip("\ufeff")).strip(), ""
        try:
            reply = json.loads(text) if text.startswith("{") else {}
        except json.JSONDecodeError as error:
            self.unfinished = text if error.pos == len(text) < 1 << 20 else ""
            return
        if re.fullmatch("error|.*_ok", str(reply.get("type"))) and self.reply and not self.reply.done():
            self.reply.set_result(reply)

    async def ask(self, request: Json, seconds: float) -> Json:
        reply = self.reply = asyncio.Future()
        self.process.tell(json.dumps(request, separators=(",", ":")))
        ends: list[asyncio.Future[Any]] = [reply, self.process.status]
        await asyncio.wait(ends, timeout=seconds, return_when=asyncio.FIRST_COMPLETED)
        if reply.done():
            return reply.result()
        await kill([self.process])
        return UNKNOWN


def is_served(reply: Json) -> bool:
    return reply["type"] != "error" or normal(reply.get("code")) in (NO_KEY, MISMATCH)


def has_failed(reply: Json) -> bool:
    return reply["type"] == "error" and normal(reply.get("code")) in DEFINITE


def normal(value: Any) -> Any:
    """Servers store numbers as text, and an empty text stands for no value."""
    if isinstance(value, list):
        return [normal(it) for it in value]
    if isinstance(value, dict):
        return {name: normal(it) for name, it in value.items()}
    if isinstance(value, str):
        return int(value) if re.fullmatch("0|-?[1-9][0-9]{0,17}", value) else value or None
    return value


def completion(workload: str, function: str, invoked: Any, reply: Json) -> tuple[str, Any]:
    """The `type` and the `value` of the entry that ends an operation."""
    fields = {name: normal(it) for name, it in reply.items() if name != "type"}
    if reply["type"] == "error":
        if (workload, function, fields.get("code")) == ("register", "read", NO_KEY):
            return "ok", invoked
        return "fail" if has_failed(reply) else "info", invoked
    match workload, function:
        case "watch", _:
            return "ok", fields
        case "register", "read":
            return "ok", [invoked[0], fields["value"]]
        case "bank", "read":
            return "ok", fields["balances"]
        case _, "read":
            return "ok", fields["messages" if "messages" in fields else "value"]
        case _, "send":
            return "ok", [["send", invoked[0][1], [fields["offset"], invoked[0][2]]]]
        case _, "poll":
            return "ok", [["poll", fields["msgs"]]]
        case _, "txn":
            return "ok", fields["txn"]
        case _, "echo":
            return "ok", reply["echo"]
        case _, "generate":
            return "ok", fields["id"]
        case _, "dequeue":
            return "ok", fields["element"]
    return "ok", invoked
