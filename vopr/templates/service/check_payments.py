"""An ordinary integration test. It repeats each request until that succeeds, since any request may meet a fault."""

import json
import sys
import time
from contextlib import closing, suppress
from http.client import HTTPConnection, HTTPException


def request(method: str, path: str) -> bytes:
    while True:
        with suppress(OSError, HTTPException), closing(HTTPConnection(sys.argv[1], 8000, timeout=2)) as service:
            service.request(method, path)
            reply = service.getresponse()
            if reply.status == 200:
                return reply.read()
            assert reply.status == 503, f"{method} {path} got the status {reply.status}"
        time.sleep(0.5)


for number in range(10):
    payment = f"pay-{number}"
    request("POST", f"/payments/{payment}")
    [[count]] = json.loads(request("GET", f"/payments/{payment}"))
    assert count == 1, f"{payment} was booked {count} times"
