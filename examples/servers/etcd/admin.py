"""Administrative operations of etcd: admin.py OPERATION ADDRESS [TARGET]. vopr repeats `add` and `remove` until they succeed."""

import sys

from gateway import encode, post

operation, address, *target = sys.argv[1:]
if operation == "compact":
    revision = post(address, "kv/range", {"key": encode(0)})["header"]["revision"]
    post(address, "kv/compaction", {"revision": revision, "physical": True})
    sys.exit()
if operation == "defragment":
    post(address, "maintenance/defragment", {})
    sys.exit()

# A linearizable read first, since each node lists the members from its own state.
post(address, "kv/range", {"key": encode(0)})
url = f"http://{target[0]}:2380"
ids = [member["ID"] for member in post(address, "cluster/member/list", {})["members"] if url in member["peerURLs"]]
if operation == "transfer":
    post(address, "maintenance/transfer-leadership", {"targetID": ids[0]})
elif operation == "remove" and ids:
    post(address, "cluster/member/remove", {"ID": ids[0]})
elif operation == "add" and not ids:
    post(address, "cluster/member/add", {"peerURLs": [url]})
