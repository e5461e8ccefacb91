"""Workers count up under a lock that expires. With --fixed, the store refuses a holder once it has seen a later one."""

import sys
import time

from lines import ask, serve

LEASE = 0.5
part, *peers = sys.argv[1:]
token, expiry, count = 0, 0.0, 0


def locks(words: list[str]) -> str:
    global token, expiry
    if words[0] == "UNLOCK":
        expiry = 0 if words[1] == f"lease-{token}" else expiry
        return "ok"
    if time.monotonic() < expiry:
        return "busy"
    if expiry:
        print(f"lease-{token} has expired", flush=True)
    token, expiry = token + 1, time.monotonic() + LEASE
    return f"lease-{token}"


def store(words: list[str]) -> str:
    global token, count
    own = int(words[1].removeprefix("lease-"))
    if own < token and "--fixed" in peers:
        return "stale"
    token = own
    if words[0] == "WRITE":
        new = int(words[2])
        print(f"vopr always {int(new >= count)} the count never falls\t{words[1]} wrote {new} over {count}", flush=True)
        count = new
    return str(count)


if part != "worker":
    serve(locks if part == "locks" else store)
while True:
    if (lease := ask(peers[0], "LOCK")) != "busy" and (value := ask(peers[1], f"READ {lease}")) != "stale":
        time.sleep(0.05)
        ask(peers[1], f"WRITE {lease} {int(value) + 1}")
        ask(peers[0], f"UNLOCK {lease}")
    time.sleep(0.1)
