"""A shop commits an order, and then enqueues its shipment. With --fixed, it also enqueues an order that it has seen before."""

import sys

from lines import ask, serve

part, *peers = sys.argv[1:]
kept: set[str] = set()


def store(words: list[str]) -> str:
    verb, order = words
    if verb == "FIND":
        return "found" if order in kept else "missing"
    if order in kept:
        return "exists"
    kept.add(order)
    return "done"


def shop(words: list[str]) -> str:
    if ask(peers[0], f"COMMIT {words[1]}") == "done" or "--fixed" in peers:
        ask(peers[1], f"ENQUEUE {words[1]}")
    return "accepted"


if part == "test":
    for number in range(30):
        ask(peers[0], f"BUY order-{number}")
        assert ask(peers[1], f"FIND order-{number}") == "found", f"order-{number} is never shipped"
else:
    serve(shop if part == "shop" else store)
