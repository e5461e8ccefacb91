"""A payment service: `POST /payments/ID` books a payment, and `GET /payments/ID` says how often it was booked."""

import json
import socket
import sys
from http.server import BaseHTTPRequestHandler
from socketserver import ThreadingTCPServer

BOOK = "INSERT INTO payments VALUES (?)"
BOOK_ONCE = "INSERT INTO payments SELECT ? EXCEPT SELECT id FROM payments"


class Handler(BaseHTTPRequestHandler):
    wbufsize = -1  # One packet for each reply.

    def do_POST(self) -> None:
        self.answer(BOOK_ONCE if "--idempotent" in sys.argv else BOOK)

    def do_GET(self) -> None:
        self.answer("SELECT count(*) FROM payments WHERE id = ?")

    def answer(self, statement: str) -> None:
        try:
            with socket.create_connection((sys.argv[1], 5000), timeout=1) as database:
                database.sendall(json.dumps([statement, self.path.split("/")[-1]]).encode() + b"\n")
                status, body = 200, json.dumps(json.loads(database.makefile().readline())["rows"])
        except (OSError, ValueError) as error:
            print(f"ERROR: no answer from the database: {error}", flush=True)
            status, body = 503, "try again"
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body.encode())


ThreadingTCPServer.allow_reuse_address = True
ThreadingTCPServer(("", 8000), Handler).serve_forever()
