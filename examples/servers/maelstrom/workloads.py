"""A node for each of Maelstrom's ten workloads, and for watch, bank, lock and queue: workloads.py WORKLOAD [--bug].

The sets and counters gossip. The other workloads rely on Maelstrom's services. Each comment on `BUG` describes a planted bug.
"""

import itertools
import json
import os
import select
import sys
import time
from collections.abc import Callable
from typing import Any

Body = dict[str, Any]
WORKLOAD, BUG = sys.argv[1], "--bug" in sys.argv
GOSSIP_SECONDS = 0.3
LEASE_SECONDS = 0.02
REFUSED = {"type": "error", "code": 22}


class Node:
    def __init__(self) -> None:
        self.name = ""
        self.neighbours: list[str] = []
        self.numbers = itertools.count(1)
        self.inbox: list[Body] = []
        self.unread = b""
        # The additions to a set or a counter, by a unique name.
        self.facts: dict[str, int] = {}

    def send(self, target: str, body: Body) -> None:
        print(json.dumps({"src": self.name, "dest": target, "body": body}), flush=True)

    def listen(self, seconds: float | None) -> None:
        if select.select([0], [], [], seconds)[0]:
            *lines, self.unread = (self.unread + (os.read(0, 1 << 16) or sys.exit())).split(b"\n")
            self.inbox += map(json.loads, lines)

    def call(self, service: str, **body: Any) -> Body:
        """Waits for the reply of a service. Other messages stay in the inbox."""
        self.send(service, {**body, "msg_id": next(self.numbers)})
        while not (replies := [message for message in self.inbox if message["src"] == service]):
            self.listen(None)
        self.inbox.remove(replies[0])
        return dict(replies[0]["body"])

    def update(self, change: Callable[[Body], Body]) -> Body:
        """Changes the whole state, which is one value of lin-kv. BUG: a concurrent change is overwritten."""
        while True:
            old = self.call("lin-kv", type="read", key="state").get("value", "{}")
            state = json.loads(old)
            reply, new = change(state), json.dumps(state)
            kind = "write" if BUG and WORKLOAD != "lock" else "cas"
            swap = {"type": kind, "value": new, "from": old, "to": new, "create_if_not_exists": True}
            if new == old or self.call("lin-kv", key="state", **swap)["type"] != "error":
                return reply

    def gossip(self, facts: dict[str, int]) -> None:
        for neighbour in self.neighbours:
            self.send(neighbour, {"type": "gossip", "facts": facts})

    def learn(self, facts: dict[str, int]) -> Body:
        """BUG: news is passed on once, and never again, so a partition loses it."""
        is_news = not facts.keys() <= self.facts.keys()
        self.facts.update(facts)
        if BUG and is_news:
            self.gossip(facts)
        return {}

    def answer(self, request: Body) -> Body:
        match request:
            case {"type": "init", "node_id": name, "node_ids": nodes}:
                self.name, self.neighbours = name, [node for node in nodes if node != name]
            case {"type": "topology", "topology": topology}:
                self.neighbours = topology[self.name]
            case _ if WORKLOAD in SERVICES:
                return self.update(lambda state: SERVICES[WORKLOAD](state, request))
            case {"type": "echo", "echo": text}:
                # BUG: a buffer is too short.
                return {"echo": text[:7] if BUG else text}
            case {"type": "generate"}:
                # BUG: each node counts by itself.
                return {"id": next(self.numbers) if BUG else self.call("lin-tso", type="ts")["ts"]}
            case {"type": "broadcast", "message": value} | {"type": "add", "element": value} | {"type": "add", "delta": value}:
                return self.learn({f"{self.name}-{next(self.numbers)}": value})
            case {"type": "read" | "write" | "cas", "key": _}:
                # BUG: seq-kv may return old values.
                return self.call("seq-kv" if BUG else "lin-kv", **request)
            case {"type": "read"}:
                values = list(self.facts.values())
                return {"messages": values} if WORKLOAD == "broadcast" else {"value": values if WORKLOAD == "g-set" else sum(values)}
            case {"type": "txn", "txn": steps}:
                return self.update(lambda state: {"txn": [transact(state, *step) for step in steps]})
            case _:
                return self.update(lambda state: kafka(state, request))
        return {}

    def serve(self) -> None:
        gossip_at = 0.0
        while True:
            gossips = bool(self.facts) and not BUG
            if gossips and time.monotonic() >= gossip_at:
                gossip_at = time.monotonic() + GOSSIP_SECONDS
                self.gossip(self.facts)
            if not self.inbox:
                self.listen(max(0.0, gossip_at - time.monotonic()) if gossips else None)
                continue
            message = self.inbox.pop(0)
            request = message["body"]
            if request["type"] == "gossip":
                self.learn(request["facts"])
            else:
                self.send(message["src"], {"type": request["type"] + "_ok", **self.answer(request), "in_reply_to": request["msg_id"]})


def transact(state: Body, function: str, key: int, value: Any) -> list[Any]:
    if function == "r":
        return [function, key, state.get(str(key))]
    state[str(key)] = [*state.get(str(key), []), value] if function == "append" else value
    return [function, key, value]


def kafka(state: Body, request: Body) -> Body:
    logs, committed = state.get("logs", {}), state.get("committed", {})
    match request:
        case {"type": "send", "key": key, "msg": message}:
            state["logs"] = {**logs, key: [*logs.get(key, []), message]}
            return {"offset": len(logs.get(key, []))}
        case {"type": "poll", "offsets": offsets}:
            return {"msgs": {key: list(enumerate(logs.get(key, [])))[start:] for key, start in offsets.items()}}
        case {"type": "commit_offsets", "offsets": offsets}:
            state["committed"] = {**committed, **{key: max(offset, committed.get(key, 0)) for key, offset in offsets.items()}}
            return {}
    return {"offsets": {key: committed[key] for key in request["keys"] if key in committed}}


def watch(state: Body, request: Body) -> Body:
    events, compacted = state.get("events", []), state.get("compacted", 0)
    revision = events[-1][0] + 1 if events else 1
    match request:
        case {"type": "put", "keys": keys, "value": value}:
            state["events"] = events + [[revision, key, value] for key in keys]
            return {"revision": revision}
        case {"type": "delete", "key": key}:
            if {at: value for _, at, value in events}.get(key) is None:
                return {"revision": None}
            state["events"] = [*events, [revision, key, None]]
            return {"revision": revision}
        case {"type": "compact", "revision": at}:
            state["compacted"] = max(compacted, at)
            return {}
    if request["after"] + 1 < compacted:
        return {"events": [], "compacted": compacted}
    return {"events": [event for event in events if event[0] > request["after"]], "progress": revision - 1}


def bank(state: Body, request: Body) -> Body:
    balances = {str(account): 10 for account in range(5)} | state
    if request["type"] == "read":
        return {"balances": balances}
    source, target, amount = str(request["from"]), str(request["to"]), request["amount"]
    if balances[source] < amount:
        return REFUSED
    state.update({source: balances[source] - amount, target: balances[target] + amount})
    return {}


def lock(state: Body, request: Body) -> Body:
    match request:
        case {"type": "acquire", "owner": owner} if time.time() >= state.get("expires", 0):
            state.update(owner=owner, expires=time.time() + LEASE_SECONDS, token=state.get("token", 0) + 1)
            return {"token": state["token"]}
        case {"type": "release", "owner": owner} if owner == state.get("owner"):
            state.update(owner=None, expires=0)
            return {}
        # BUG: the resource trusts the lease, and ignores the token.
        case {"type": "write", "token": token, "value": value} if BUG or token >= state.get("fence", 0):
            state.update(fence=token, values=[*state.get("values", []), value])
            return {}
        case {"type": "read"}:
            return {"values": state.get("values", [])}
    return REFUSED


def queue(state: Body, request: Body) -> Body:
    if request["type"] == "enqueue":
        state.setdefault("elements", []).append(request["element"])
        return {}
    return {"element": state["elements"].pop(0) if state.get("elements") else None}


SERVICES = {"watch": watch, "bank": bank, "lock": lock, "queue": queue}

if __name__ == "__main__":
    Node().serve()
