"""Starts and ends processes, and stops their threads at system calls.

The stops use ptrace and seccomp, as `strace --seccomp-bpf` does. strace itself cannot hold a thread until a fault is
injected. No argument or result of a call is ever changed.
"""

import asyncio
import contextlib
import ctypes
import os
import re
import signal
import struct
from collections import deque
from collections.abc import Callable, Collection
from pathlib import Path

from linux import SetupError, libc

PTRACE_CONT, PTRACE_GETREGS, PTRACE_SYSCALL, PTRACE_SEIZE, PTRACE_LISTEN = 7, 12, 24, 0x4206, 0x4208
# TRACESYSGOOD, TRACEFORK, TRACEVFORK, TRACECLONE and TRACESECCOMP.
PTRACE_OPTIONS = 0x8F
EVENT_SECCOMP, EVENT_STOP, END_OF_CALL, WAIT_ALL = 7, 128, signal.SIGTRAP | 0x80, 0x40000000
PR_SET_SECCOMP, SECCOMP_MODE_FILTER, SECCOMP_RET_TRACE, SECCOMP_RET_ALLOW = 22, 2, 0x7FF00000, 0x7FFF0000
BPF_LOAD, BPF_JUMP_IF_EQUAL, BPF_RETURN = 0x20, 0x15, 0x06
# A process gets this number plus its id as a further group. Its descendants inherit the group, and are found by it.
MARKS = 1 << 30
LINE_BYTES_MAX = 16 << 20
TOOLS_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

started: dict[int, "Process"] = {}
in_call: dict[int, asyncio.Future[None]] = {}


def ptrace(request: int, thread: int, data: object = 0) -> None:
    # A stopped thread can still be killed.
    with contextlib.suppress(ProcessLookupError):
        libc("ptrace", request, thread, 0, data)


class Call:
    """A system call before which its thread stands."""

    def __init__(self, thread: int) -> None:
        self.thread = thread
        registers = self.registers()
        self.number, self.arguments = registers[15], [registers[14], registers[13], registers[12]]

    def registers(self) -> list[int]:
        """In the order of `struct user_regs_struct`."""
        registers = (ctypes.c_long * 27)()
        ptrace(PTRACE_GETREGS, self.thread, registers)
        return list(registers)

    async def carry_out(self) -> int | None:
        """Returns the result, which the thread gets at `resume`; None if the thread has died."""
        try:
            libc("ptrace", PTRACE_SYSCALL, self.thread, 0, 0)
        except ProcessLookupError:
            return None
        in_call[self.thread] = asyncio.Future()
        await in_call[self.thread]
        registers = self.registers()
        return registers[10] if any(registers) else None

    def resume(self) -> None:
        ptrace(PTRACE_CONT, self.thread)


class Process:
    """A command. `enter` runs in the new process, and its threads stop at the calls with the numbers `traced`."""

    def __init__(
        self,
        words: list[str],
        environment: dict[str, str],
        enter: Callable[[], None] = lambda: None,
        traced: Collection[int] = (),
    ) -> None:
        self.on_line: Callable[[int, str], None] = lambda stream, line: None
        self.on_call: Callable[[Call], None] = Call.resume
        self.status: asyncio.Future[int] = asyncio.Future()
        self.last_lines: deque[str] = deque(maxlen=200)
        self.is_stopped_on_purpose = False
        (own_input, self.input), (output, own_output), (errors, own_errors) = os.pipe(), os.pipe(), os.pipe()
        self.id = os.fork()
        if not self.id:
            try:
                for number, pipe in enumerate((own_input, own_output, own_errors)):
                    os.dup2(pipe, number)
                os.setsid()
                os.setgroups([MARKS + os.getpid()])
                signal.signal(signal.SIGPIPE, signal.SIG_DFL)
                enter()
                os.closerange(3, os.sysconf("SC_OPEN_MAX"))
                os.read(0, 1)  # Waits for the tracer.
                if traced:
                    stop_at(traced)
                os.execvpe(words[0], words, environment)
            except OSError as error:
                os.write(2, f"cannot start {words[0]}: {error}\n".encode())
            finally:
                os._exit(127)
        started[self.id] = self
        if traced:
            libc("ptrace", PTRACE_SEIZE, self.id, 0, PTRACE_OPTIONS)
        self.tell("")
        for pipe in (own_input, own_output, own_errors):
            os.close(pipe)
        self.streams = {1: (output, b""), 2: (errors, b"")}
        for pipe in (output, errors):
            os.set_blocking(pipe, False)
            asyncio.get_running_loop().add_reader(pipe, self.read)

    def tell(self, line: str) -> None:
        if not self.status.done():
            with contextlib.suppress(BrokenPipeError):
                os.write(self.input, line.encode() + b"\n")

    def read(self) -> None:
        """Passes on the lines that it has printed by now."""
        for stream, (pipe, rest) in list(self.streams.items()):
            try:
                more = os.read(pipe, 1 << 16)
            except BlockingIOError:
                continue
            *lines, rest = (rest + (more or b"\n")).split(b"\n")
            self.streams[stream] = pipe, rest[:LINE_BYTES_MAX]
            if not more:
                asyncio.get_running_loop().remove_reader(pipe)
                os.close(self.streams.pop(stream)[0])
            for line in (line.decode(errors="replace") for line in lines if line):
                self.last_lines.append(line[:2000])
                self.on_line(stream, line)

    def ended(self, status: int) -> None:
        self.read()
        self.read()  # The end of a stream completes its last line.
        os.close(self.input)
        self.status.set_result(os.waitstatus_to_exitcode(status))

    async def succeeds(self, seconds: float) -> bool:
        if not (await asyncio.wait([self.status], timeout=seconds))[0]:
            await kill([self])
        return await self.status == 0


def stop_at(numbers: Collection[int]) -> None:
    code = [(BPF_LOAD, 0, 0, 0)]
    for number in numbers:
        code += [(BPF_JUMP_IF_EQUAL, 0, 1, number), (BPF_RETURN, 0, 0, SECCOMP_RET_TRACE)]
    code.append((BPF_RETURN, 0, 0, SECCOMP_RET_ALLOW))
    program = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *it) for it in code))
    libc("prctl", PR_SET_SECCOMP, SECCOMP_MODE_FILTER, struct.pack("HP", len(code), ctypes.addressof(program)))


def status_of(thread: int, field: str) -> int:
    with contextlib.suppress(OSError):
        if found := re.search(rf"\n{field}:\t(\d+)", Path(f"/proc/{thread}/status").read_text(errors="replace")):
            return int(found[1])
    return 0


def origin_of(thread: int) -> Process | None:
    return started.get(thread) or started.get(status_of(thread, "Groups") - MARKS)


def send(processes: Collection[Process], number: int) -> bool:
    """Signals these processes and their descendants. Returns whether there are any."""
    found = [it for it in map(int, filter(str.isdigit, os.listdir("/proc"))) if origin_of(it) in processes]
    for process in found:
        with contextlib.suppress(ProcessLookupError):
            os.kill(process, number)
    return bool(found)


async def kill(processes: Collection[Process]) -> None:
    for process in processes:
        process.is_stopped_on_purpose = True
    while send(processes, signal.SIGKILL):
        await asyncio.sleep(0.005)


async def tool(*words: object) -> None:
    """Runs a program of the host, without a shell."""
    process = Process([str(word) for word in words], {"PATH": TOOLS_PATH})
    if await process.status:
        raise SetupError(f"`{' '.join(map(str, words))}` has failed: {' '.join(process.last_lines)}")


def attend() -> None:
    """The handler of SIGCHLD."""
    try:
        thread, status = os.waitpid(-1, os.WNOHANG | WAIT_ALL)
    except ChildProcessError:
        return
    if not thread:
        return
    asyncio.get_running_loop().call_soon(attend)
    event, number = status >> 16, os.WSTOPSIG(status)
    if not os.WIFSTOPPED(status):
        if thread in in_call:
            in_call.pop(thread).set_result(None)
        if thread in started and not started[thread].status.done():
            started[thread].ended(status)
    elif number == END_OF_CALL:
        in_call.pop(thread).set_result(None)
    elif event == EVENT_SECCOMP and (origin := origin_of(thread)):
        origin.on_call(Call(thread))
    elif event == EVENT_STOP and number != signal.SIGTRAP:
        ptrace(PTRACE_LISTEN, thread)
    else:
        ptrace(PTRACE_CONT, thread, 0 if event else number)
