"""The servers and the clients of a machine: starts and stops them, and notices when a server ends by itself."""

import asyncio
import re
import signal
import time
from collections.abc import Callable, Coroutine
from functools import partial
from pathlib import Path
from typing import Any

import sites
from clients import Client
from linux import Json, SetupError
from machines import Machine
from processes import Call, Process, kill, send

# The seconds from SIGTERM to SIGKILL.
GRACE = 10
LOG_LINES_MAX = 200_000


class Record:
    """What the nodes of a trial share."""

    def __init__(self, plan: Json) -> None:
        self.plan, self.began = plan, time.monotonic()
        self.lines: list[str] = []
        self.exits: list[Json] = []
        self.remarks: list[str] = []
        self.leader: Node | None = None
        self.tasks: set[asyncio.Task[None]] = set()
        self.over: asyncio.Future[BaseException | None] = asyncio.Future()

    def log(self, source: str, line: str) -> None:
        if len(self.lines) < LOG_LINES_MAX:
            self.lines.append(f"{time.monotonic() - self.began:9.3f}  {source:7} {line[:2000]}")
        else:
            self.lines[-1] = "all further lines are left out"

    def end(self, error: BaseException | None = None) -> None:
        if not self.over.done():
            self.over.set_result(error)

    def spawn(self, work: Coroutine[Any, Any, None]) -> asyncio.Task[None]:
        """An error in the task ends the trial."""

        def done(task: asyncio.Task[None]) -> None:
            self.tasks.remove(task)
            if error := task.exception():
                self.end(error)

        self.tasks.add(task := asyncio.create_task(work))
        task.add_done_callback(done)
        return task


class Node:
    def __init__(self, number: int, record: Record, here: Path) -> None:
        self.record, self.cluster = record, record.plan["cluster"]
        self.machine = Machine(number, self.cluster["nodes"], here)
        self.keys, self.name = self.machine.node, self.machine.name
        self.on_call: Callable[[Node, Process, Call], None] | None = None
        # The current process of each command, and all since the last kill, whose children may still run.
        self.servers: dict[int, Process] = {}
        self.all_servers: list[Process] = []
        self.clients: dict[int, Client] = {}
        self.new_lines: list[str] | None = None
        self.changing = asyncio.Lock()
        self.is_down = self.is_returning = self.is_given_up = False
        # Whether the disk has failed since the servers started, and the device since the machine did.
        self.may_exit = self.has_device_failed = False
        self.fillings = self.pauses = 0
        self.has_filler = False

    def command(self, words: list[str]) -> Process:
        process = self.machine.run(words)
        process.on_line = lambda _, line: self.record.log(self.name, line)
        return process

    def client(self, number: int) -> Client:
        if number not in self.clients or not self.clients[number].is_free():
            self.clients[number] = Client(self.machine.run(self.keys["client"]), partial(self.record.log, "client"))
        return self.clients[number]

    async def prepare(self) -> None:
        for words in self.keys["prepare"]:
            if not await self.command(words).succeeds(self.cluster["startup"]):
                raise SetupError(f"a command of `prepare` has failed on {self.name}")
        self.machine.sync()
        await self.start()

    async def start(self, unless_down: bool = False) -> None:
        """Starts whatever does not run."""
        async with self.changing:
            if unless_down and self.is_down:
                return
            # No server could recover on such a disk, and that would not be its bug.
            if self.has_device_failed and self.machine.has_power and self.machine.is_read_only():
                self.record.remarks.append("ext4 turned read-only, so its machine was restarted")
                self.record.log("script", f"{self.name}: {self.record.remarks[-1]}")
                await self.machine.cut_power()
            if not self.machine.has_power:
                await self.machine.boot()
                self.has_device_failed = False
                self.fill(0)
            for place, words in enumerate(self.keys["servers"]):
                if place not in self.servers or self.servers[place].status.done():
                    self.record.log("script", f"{self.name} starts {words[0]}")
                    server = self.servers[place] = self.machine.run(words, sites.CALLS if self.on_call else ())
                    server.on_line = self.hear
                    if self.on_call:
                        server.on_call = partial(self.on_call, self, server)
                    self.all_servers.append(server)
                    self.record.spawn(self.supervise(server))
                    self.may_exit, self.is_given_up = self.fillings > 0, False
            self.is_down = False

    def hear(self, _: int, line: str) -> None:
        self.record.log(self.name, line)
        if self.new_lines is not None:
            self.new_lines.append(line)
        pattern = self.cluster["leads"]
        if pattern and re.search(r"\w+".join(map(re.escape, pattern.split("{term}"))), line):
            self.record.leader = self

    async def supervise(self, server: Process) -> None:
        status = await server.status
        if server.is_stopped_on_purpose or self.is_down:
            return
        self.record.log("script", f"a server of {self.name} has ended with status {status}")
        may_exit = self.may_exit or self.cluster["restarts"]
        lines = list(server.last_lines)
        self.record.exits.append({"node": self.name, "status": status, "lines": lines, "has_excuse": may_exit})
        if may_exit:
            self.is_returning = True
            await asyncio.sleep(self.record.plan["restart_after"])
            await self.start(unless_down=True)
        else:
            self.record.end()

    async def stop(self, how: str) -> None:
        async with self.changing:
            self.is_down = True
            for server in self.all_servers:
                server.is_stopped_on_purpose = True
            if how == "terminate":
                send(self.all_servers, signal.SIGTERM)
                limit = time.monotonic() + GRACE
                while send(self.all_servers, 0) and time.monotonic() < limit:
                    await asyncio.sleep(0.02)
            if how == "cut power" and self.machine.has_power:
                await self.machine.cut_power()
            await kill(self.machine.processes if how == "kill all" else self.all_servers)
            self.all_servers.clear()

    def fill(self, change: int) -> None:
        """One more or one fewer fault keeps the disk full."""
        self.fillings += change
        if change > 0:
            self.may_exit = self.has_filler = True
        if self.has_filler and self.machine.has_power:
            self.machine.set_full(self.fillings > 0)

    def pause(self, change: int) -> None:
        self.pauses += change
        if self.machine.has_power:
            send(self.machine.processes, signal.SIGSTOP if self.pauses else signal.SIGCONT)
