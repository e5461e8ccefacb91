"""Injects the faults of the plan, each at its time or at its step of a server. Every error comes from Linux."""

import asyncio
import contextlib
import random
import signal

import sites
from linux import Json, SetupError
from machines import drop_packets, pass_packets
from nodes import Node, Record
from processes import Call, Process, send

STOPS = ("cut power", "kill all", "kill", "terminate")
# These count as injected only if a call fails.
ERRORS = ("fail device", "fail syncs", "fill disk for a call")


class Fault:
    def __init__(self, keys: Json) -> None:
        self.keys, self.kind, self.number = keys, keys["do"], keys["fault"]
        self.nodes: list[Node] = []
        self.visits = 0
        self.begun: asyncio.Future[None] = asyncio.Future()
        self.has_hit = self.is_active = self.is_late = False


class Faults:
    def __init__(self, record: Record, nodes: list[Node], faults: list[Json]) -> None:
        # `nodes` is in the order of the plan, which `follow_leader` changes.
        self.record, self.nodes = record, nodes
        self.all = {keys["fault"]: Fault(keys) for keys in faults}
        self.waiting: list[tuple[Fault, Node]] = []
        self.last_lines: dict[int, list[str]] = {}
        self.are_over = False
        # A control is traced too, so that it differs only in the fault.
        if any(keys.get("site") or keys["do"] in ERRORS for keys in record.plan["faults"]):
            for node in nodes:
                node.on_call = self.on_call

    def follow_leader(self, planned: int | None) -> None:
        """If another node leads than under vopr, the two change their parts, provided that they are alike."""
        real = self.record.leader
        if planned is None or real is None or real is (other := self.nodes[planned]):
            return
        if real.keys["role"] == other.keys["role"]:
            self.nodes[self.nodes.index(real)] = other
            self.nodes[planned] = real
            self.record.log("script", f"{real.name} leads, so it changes its part with {other.name}")

    def arm(self, fault: Fault) -> None:
        node = self.nodes[fault.keys["site"]["node"]]
        node.new_lines = node.new_lines or []
        self.waiting.append((fault, node))

    async def inject_later(self, fault: Fault, node: Node) -> None:
        # Under vopr, a call that fails takes no time.
        while node.machine.failing_calls:
            await asyncio.sleep(0.001)
        await asyncio.sleep(fault.keys["site"]["delay"])
        await self.inject(fault)

    async def inject(self, fault: Fault) -> None:
        if self.are_over:
            return
        fault.nodes = [self.nodes[it] for it in fault.keys["nodes"]]
        self.record.log("script", f"fault {fault.number}: {fault.kind} {' '.join(it.name for it in fault.nodes)}")
        fault.has_hit = fault.kind not in ERRORS
        match fault.kind:
            case "terminate":
                # The thread at the site has to go on, or the server could not end.
                self.record.spawn(fault.nodes[0].stop(fault.kind))
                await asyncio.sleep(0)
            case kind if kind in STOPS:
                send([it for node in fault.nodes for it in node.all_servers], signal.SIGSTOP)
                spared = [self.nodes[it] for it in fault.keys.get("keep_power", [])]
                await asyncio.gather(*(node.stop("kill all" if node in spared else kind) for node in fault.nodes))
            case "drop packets":
                real = [node.machine.number for node in self.nodes]
                links = [(real[one], real[other]) for one, other in fault.keys["links"]]
                await drop_packets(fault.number, links, fault.keys["per_mille"])
            case "pause":
                fault.nodes[0].pause(1)
            case "fill disk":
                fault.nodes[0].fill(1)
            case "run":
                fault.has_hit = not fault.nodes[0].is_down
                if fault.has_hit:
                    fault.nodes[0].command(fault.nodes[0].keys["admin"][fault.keys["name"]])
            case kind if kind not in (*ERRORS, "hold thread"):
                raise SetupError(f"the plan has the unknown fault `{kind}`")
        fault.is_active = True
        fault.begun.set_result(None)
        if fault.is_late or self.are_over:
            self.record.spawn(self.end_late(fault))

    async def end_late(self, fault: Fault) -> None:
        """The plan may have passed the steps that would end this fault."""
        await asyncio.sleep(0 if self.are_over else fault.keys.get("seconds") or self.record.plan["restart_after"])
        await self.end(fault)
        if fault.kind in STOPS:
            await asyncio.gather(*(node.start() for node in fault.nodes))

    async def end(self, fault: Fault) -> None:
        was_active, fault.is_active = fault.is_active, False
        match fault.kind if was_active else None:
            case "drop packets":
                await pass_packets(fault.number)
            case "pause":
                fault.nodes[0].pause(-1)
            case "fill disk":
                fault.nodes[0].fill(-1)

    async def end_all(self) -> None:
        if self.are_over:
            return
        self.are_over = True
        self.waiting.clear()
        self.record.log("script", "the faults end")
        for fault in self.all.values():
            await self.end(fault)
        for node in self.nodes:
            node.is_given_up, node.new_lines = False, None
        await asyncio.gather(*(node.start() for node in self.nodes))

    def on_call(self, node: Node, server: Process, call: Call) -> None:
        flaky = [it for it in self.all.values() if it.kind == "fail syncs" and it.is_active and node in it.nodes]
        if flaky or any(node is watched for _, watched in self.waiting):
            self.record.spawn(self.watch(node, server, call, flaky))
        else:
            node.new_lines = None
            call.resume()

    async def watch(self, node: Node, server: Process, call: Call, flaky: list[Fault]) -> None:
        names = sites.of_call(call, str(node.machine.root))
        names += [f"{name} that follows {line}" for name in names for line in self.last_lines.get(call.thread, [])]
        errors = [it for it in await self.visit(node, "before", names) if it.kind in ERRORS and it.kind != "fail syncs"]
        if names and names[0].startswith("the sync of"):
            errors += [it for it in flaky if random.randrange(1000) < it.keys["per_mille"]]
        with contextlib.ExitStack() as stack:
            for fault in errors:
                if fault.kind == "fill disk for a call":
                    node.fill(1)
                    stack.callback(node.fill, -1)
                else:
                    node.may_exit = node.has_device_failed = True
                    stack.enter_context(node.machine.failing_device())
            result = await call.carry_out()
        if result is None:
            return
        for fault in errors:
            self.record.log("script", f"fault {fault.number}: {names[0]} returns {result}")
            fault.has_hit |= result < 0
        if result >= 0:
            await self.visit(node, "after", names)
        if not names and call.number in sites.OUTPUTS:
            server.read()
            while node.new_lines:
                self.last_lines[call.thread] = sites.of_line(node.new_lines.pop(0))
                await self.visit(node, "after", self.last_lines[call.thread])
        call.resume()

    async def visit(self, node: Node, side: str, names: list[str]) -> list[Fault]:
        """Returns the faults that were injected while the thread stood there."""
        names, due = [sites.undated(f"{side} {name}"[: sites.NAME_MAX]) for name in names], []
        for fault, watched in list(self.waiting):
            site = fault.keys["site"]
            fault.visits += watched is node and sites.is_among(site["name"], names)
            if fault.visits == site["visit"]:
                self.waiting.remove((fault, watched))
                self.record.log("script", f"{node.name} is {site['name']}")
                if site["delay"]:
                    self.record.spawn(self.inject_later(fault, node))
                else:
                    due.append(fault)
        for fault in due:
            await self.inject(fault)
        # A held thread stands until the plan ends its fault.
        while any(fault.kind == "hold thread" and fault.is_active for fault in due):
            await asyncio.sleep(0.005)
        return due
