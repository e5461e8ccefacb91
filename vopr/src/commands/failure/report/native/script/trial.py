"""One trial: sets the cluster up, and takes the steps of the plan in their order.

Real programs need time to start and to compute. So a step waits for the replies that came before it under vopr, and
all later steps move by that delay.
"""

import asyncio
import json
import re
import signal
import time
from pathlib import Path

from clients import UNAVAILABLE, completion, has_failed, is_served
from faults import Faults
from linux import Json, SetupError
from machines import address_of, make_bridge_and_storage
from nodes import Node, Record
from processes import attend

# The seconds for which the script waits for something that happened under vopr, and those between two attempts.
PATIENCE, RETRY = 10, 0.05
READS = ("read", "poll", "watch")


class Trial:
    def __init__(self, plan: Json, here: Path, is_control: bool) -> None:
        self.plan, self.cluster, self.record = plan, plan["cluster"], Record(plan)
        self.nodes = [Node(number, self.record, here) for number in range(len(self.cluster["nodes"]))]
        self.serving = [node for node in self.nodes if node.keys["serves"]]
        self.faults = Faults(self.record, self.nodes, plan["faults"][: -1 if is_control else None])
        self.requests: dict[int, asyncio.Task[None]] = {}
        self.history: list[Json] = []
        self.sessions: dict[object, int] = {}
        self.unanswered: list[Json] = []
        self.is_ready = False

    async def result(self) -> Json:
        loop = asyncio.get_running_loop()
        loop.add_signal_handler(signal.SIGCHLD, attend)
        loop.set_exception_handler(lambda _, it: self.record.end(it.get("exception") or SetupError(it["message"])))
        self.record.spawn(self.run())
        error = await self.record.over
        if not error and not self.is_ready:
            error = SetupError(f"a server has ended before any fault: {' '.join(self.record.exits[-1]['lines'][-1:])}")
        return {
            "error": error and (str(error) if isinstance(error, SetupError) else repr(error)),
            "missed": [number for number, fault in self.faults.all.items() if not fault.has_hit],
            "exits": self.record.exits,
            "unanswered": self.unanswered,
            "remarks": sorted(set(self.record.remarks)),
            "history": self.history,
            "log": self.record.lines,
        }

    async def run(self) -> None:
        await self.set_up()
        self.is_ready = True
        self.record.log("script", "the cluster is ready")
        self.faults.follow_leader(self.plan["leader"])
        origin = time.monotonic()
        for step in self.plan["steps"]:
            if (rest := origin + step["at"] - time.monotonic()) > 0.001:
                await asyncio.sleep(rest)
            await self.take(step)
            origin = max(origin, time.monotonic() - step["at"])
        await self.faults.end_all()
        await asyncio.gather(*self.requests.values())
        await self.await_recovery()
        self.record.end()

    async def set_up(self) -> None:
        await make_bridge_and_storage()
        for node in self.nodes:
            await node.machine.install()
            await node.machine.boot()
        await asyncio.gather(*(node.prepare() for node in self.nodes))
        warm = time.monotonic() + self.cluster["warm_up"]
        for words in self.cluster["setup"]:
            await self.repeat(words)
        await asyncio.sleep(warm - time.monotonic())
        if not await self.serves(self.serving, self.cluster["probe"], self.cluster["startup"]):
            raise SetupError("no node answers before any fault")
        await self.await_each_node()
        if self.cluster["leader"]:
            words = re.split(r"[^\w.]", await self.repeat(self.cluster["leader"]))
            named = (node for node in self.nodes if node.name in words or address_of(node.machine.number) in words)
            self.record.leader = next(named, None)
        if self.cluster["setup"]:
            for node in self.nodes:
                node.machine.sync()

    async def repeat(self, words: list[str]) -> str:
        """Runs a command of the set-up until it succeeds, and returns its last line."""
        limit = time.monotonic() + self.cluster["startup"]
        while not await (process := self.nodes[0].command(words)).succeeds(limit - time.monotonic()):
            if time.monotonic() > limit:
                raise SetupError(f"`{' '.join(words)}` does not succeed")
            await asyncio.sleep(10 * RETRY)
        return process.last_lines[-1] if process.last_lines else ""

    async def serves(self, nodes: list[Node], request: Json, seconds: float) -> bool:
        """Whether one of the nodes answers in time. These requests come before or after the history."""
        began = time.monotonic()
        while (taken := time.monotonic() - began) < seconds:
            for node in nodes:
                if node.machine.has_power:
                    client = node.client(-1)
                    if is_served(reply := await client.ask(request, self.cluster["timeout"] + 1)):
                        return True
                    self.record.log(
                        "script", f"{node.name} does not serve: {list(client.process.last_lines)[-1:] or reply}"
                    )
            await asyncio.sleep(max(RETRY, taken / 8))
        return False

    async def await_each_node(self) -> None:
        await asyncio.gather(*(self.serves([node], self.cluster["probe"], PATIENCE) for node in self.serving))

    async def await_recovery(self) -> None:
        """Also gives a server the time to fail at its start."""
        await asyncio.sleep(self.cluster["calm"])
        for owed in self.plan["owed"] or [{"request": self.cluster["probe"], "node": None}]:
            nodes = self.serving if owed["node"] is None else [self.nodes[owed["node"]]]
            if not await self.serves(nodes, owed["request"], self.cluster["recovery"]):
                self.unanswered.append(owed["request"])
                return
        await self.await_each_node()

    async def take(self, step: Json) -> None:
        fault = self.faults.all.get(step.get("fault"))
        match step["do"]:
            case "send":
                self.requests[step["call"]] = self.record.spawn(self.send(step))
                await asyncio.sleep(0)
            case "await reply":
                await self.requests[step["call"]]
            case "start":
                await self.nodes[step["node"]].start()
            case "heal":
                await self.faults.end_all()
            case "arm" if fault:
                self.faults.arm(fault)
            case "await fault" if fault:
                # Its site may need further requests, so the fault goes on waiting.
                fault.is_late = not (await asyncio.wait([fault.begun], timeout=PATIENCE))[0]
            case "inject" if fault:
                await self.faults.inject(fault)
            case "end" if fault and not fault.is_late:
                await self.faults.end(fault)

    async def send(self, step: Json) -> None:
        node, should_succeed = self.nodes[step["node"]], step["under_vopr"] == "ok"
        # A server that has ended by itself may be back sooner than in the plan.
        if node.is_returning and step["under_vopr"] == "fail":
            return
        node.is_returning &= not should_succeed
        limit = time.monotonic() + PATIENCE
        while True:
            is_patient = should_succeed and not node.is_given_up
            reply, entries = await self.attempt(node, step, self.cluster["timeout"] + 2 * is_patient)
            if is_served(reply) or time.monotonic() > limit:
                node.is_given_up = not is_served(reply)
                return
            if not is_patient or node.is_down or not (has_failed(reply) or step["jepsen"][0] in READS):
                return
            # The attempt has had no effect, and checkers expect each written value once.
            self.history[:] = [it for it in self.history if it not in entries]
            await asyncio.sleep(RETRY)

    async def attempt(self, node: Node, step: Json, seconds: float) -> tuple[Json, list[Json]]:
        if not node.machine.has_power:
            return UNAVAILABLE, []
        client, (function, value) = node.client(step["client"]), step["jepsen"]
        # After an error, a client may have a new session.
        process = self.sessions.setdefault((client, client.errors), len(self.sessions))

        def note(kind: str, value: object) -> Json:
            now = int((time.monotonic() - self.record.began) * 1e9)
            entry = {"type": kind, "process": process, "f": function, "value": value, "time": now, "node": node.name}
            self.history.append({**entry, "final?": step.get("final", False)})
            return self.history[-1]

        invocation = note("invoke", value)
        reply = await client.ask(step["request"], seconds)
        client.errors += not is_served(reply)
        self.record.log("client", f"{node.name} {json.dumps(step['request'])} -> {json.dumps(reply)}")
        try:
            return reply, [invocation, note(*completion(self.cluster["workload"], function, value, reply))]
        except KeyError as field:
            raise SetupError(f"the reply {json.dumps(reply):.200} lacks the field {field}") from None
