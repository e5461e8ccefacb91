"""Checks the script's names of sites. Prints a valid and an invalid history of each workload, with their exit codes."""

import json

import sites
from clients import completion

assert sites.of_path("/vopr/data/snap/00000a-17.db") == "`snap/N-N.db`"
assert sites.of_path("/vopr/database") == "`/vopr/database`"
assert sites.of_line("00:00:01.5 I | raft: 8e9e05c5 became leader at term 2")[0] == "the line `raft became leader at term`"
assert sites.of_line('{"level":"info","msg":"saved snapshot","n":3}') == ["the line `saved snapshot`"]
assert sites.undated(sites.of_line("1:M 07 Oct 2026 * Ready")[0]) == sites.undated("the line `Jan Ready`")

# An operation and its reply; then one with a field of its reply, and a right and a wrong value of that.
SAMPLES = {
    "register": ("write", [0, 7], {}, "read", [0, None], "value", "7", ""),
    "set": ("add", 7, {}, "read", None, "value", ["7"], []),
    "broadcast": ("add", 7, {}, "read", None, "messages", [7], []),
    "counter": ("add", 7, {}, "read", None, "value", 7, 8),
    "log": ("send", [["send", "1", 7]], {"offset": 0}, "poll", [["poll", {"1": 0}]], "msgs", {"1": [[0, 7]]}, {"1": [[0, 8]]}),
    "rw-register": ("txn", [["w", 1, 7]], {"txn": [["w", 1, 7]]}, "txn", [["r", 1, None]], "txn", [["r", 1, 7]], [["r", 1, 8]]),
    "ids": ("generate", None, {"id": "a"}, "generate", None, "id", "b", "a"),
    "echo": ("echo", "a", {"echo": "a"}, "echo", "7", "echo", "7", "8"),
    "watch": ("put", {"keys": [0], "value": 7}, {"revision": "2"}, "watch", {"after": 0}, "events", [[2, 0, 7]], [[2, 0, 8]]),
    "bank": ("transfer", {"from": 0, "to": 1, "amount": 1}, {}, "read", None, "balances", {"0": 4, "1": 6}, {"0": 4, "1": 5}),
    "queue": ("enqueue", 7, {}, "dequeue", None, "element", 7, 8),
}

histories = []
for workload, (*first, second, invoked, field, right, wrong) in SAMPLES.items():
    for code, result in enumerate((right, wrong)):
        history = []
        # The first read of a bank only gives its total.
        opening = [("read", None, {"balances": {"0": 5, "1": 5}})] if workload == "bank" else []
        for function, value, fields in (*opening, first, (second, invoked, {field: result})):
            end = completion(workload, function, value, {"type": f"{function}_ok", **fields})
            history += [{"type": kind, "process": 0, "f": function, "value": it} for kind, it in (("invoke", value), end)]
        histories.append((workload, code, history))
print(json.dumps(histories))
