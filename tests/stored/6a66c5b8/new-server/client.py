"""A client for vopr's register workload: client.py ADDRESS.

vopr writes one request in each line of the standard input. The client carries it out, and prints one reply.
"""

import json
import socket
import sys
from typing import Any

# Error codes: the request has certainly had no effect; it may have had one; a compare-and-set has found another value.
FAILED, UNKNOWN, MISMATCH = 11, 13, 22


def carry_out(server: socket.socket, request: dict[str, Any]) -> dict[str, Any]:
    """Replace this with calls of your server's client library."""
    forms = {"read": "GET {key}\n", "write": "SET {key} {value}\n", "cas": "CAS {key} {from} {to}\n"}
    server.sendall(forms[request["type"]].format_map(request).encode())
    answer = server.makefile().readline().strip()
    if answer in ("", "MISMATCH"):
        return {"type": "error", "code": MISMATCH if answer else UNKNOWN, "text": answer or "Connection closed"}
    if request["type"] == "read":
        return {"type": "read_ok", "value": None if answer == "NONE" else answer}
    return {"type": request["type"] + "_ok"}


for line in sys.stdin:
    reply: dict[str, Any] = {"type": "error", "code": FAILED}
    try:
        with socket.socket() as connection:
            connection.connect((sys.argv[1], 7000))
            # From here on the server may get the request. Never send it a second time.
            reply["code"] = UNKNOWN
            reply = carry_out(connection, json.loads(line))
    except OSError as error:
        reply["text"] = str(error)
    print(json.dumps(reply), flush=True)
