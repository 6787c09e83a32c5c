"""A store in memory, and a driver that passes on every operation. A changed field ends the server."""

import json
import socket
import sys

lists = {}


def apply(operation):
    key = operation["key"]
    current = lists.get(key, [])
    if operation["f"] == "get":
        return {"type": "ok", "value": current}

    if operation["f"] == "cas":
        matches = current == [operation["expected"]]
        if matches:
            lists[key] = [operation["value"]]
        return {"type": "ok", "value": matches}

    kept = {"put": [], "append": current, "delete": None}[operation["f"]]
    lists[key] = [] if kept is None else kept + [operation["value"]]
    return {"type": "ok"}


if sys.argv[1] == "server":
    listener = socket.create_server(("", 7000))
    while True:
        with listener.accept()[0] as client:
            if line := client.makefile().readline():
                operation = json.loads(line)
                print("served", operation["f"], flush=True)
                client.sendall(json.dumps(apply(operation)).encode() + b"\n")

for line in sys.stdin:
    if sys.argv[2] != "n1":
        print(json.dumps({"type": "fail", "redirect": "n1"}), flush=True)
        continue
    with socket.create_connection(("n1", 7000)) as server:
        server.sendall(line.encode())
        print(server.makefile().readline(), end="", flush=True)
