"""SQLite behind a port. A request is a line of JSON with a statement and its parameters, and the reply has the rows."""

import json
import socketserver
import sqlite3
import threading

# EXTRA also syncs the removal of the journal, without which a power failure can undo a commit.
database = sqlite3.connect("shop.db", isolation_level=None, check_same_thread=False)
database.execute("PRAGMA synchronous = EXTRA")
database.execute("CREATE TABLE IF NOT EXISTS payments (id TEXT)")
lock = threading.Lock()


class Handler(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        for line in self.rfile:
            statement, *parameters = json.loads(line)
            with lock:
                try:
                    rows = database.execute(statement, parameters).fetchall()
                except sqlite3.Error as error:
                    print(f"ERROR: {error}", flush=True)
                    return
            self.wfile.write(json.dumps({"rows": rows}).encode() + b"\n")


socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer(("", 5000), Handler).serve_forever()
