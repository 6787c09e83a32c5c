"""A service in memory for every workload, and its driver. The variable FLAW chooses a mistake.

All drivers call n1 over one connection each, and say which node they pretend to ask.
"""

import collections
import json
import os
import socket
import socketserver
import sys
import threading
import time

FLAW = os.environ.get("FLAW")
READS = ("get", "txn", "read", "dequeue", "drain", "acquire", "watch", "resume")

lists = collections.defaultdict(list)
balances = [100] * 8
leases = {}
changes = []
calls = collections.Counter()
mutex = threading.Lock()


def strikes(flaw):
    calls[flaw] += 1
    return FLAW == flaw and calls[flaw] % 4 == 0


def sabotaged(op, value):
    """Applies the flaws that fit every workload."""
    if FLAW == "keep-nothing":
        for state in lists, leases, changes:
            state.clear()
        balances[:] = [100] * 8
    if FLAW == "always-fail":
        return "fail"
    if FLAW not in ("invent", "deliver-nothing") or op["f"] not in READS:
        return value
    if op["f"] == "txn":
        return [[f, key, changed(seen) if f == "r" else seen] for f, key, seen in value]
    if op["f"] in ("watch", "resume"):
        return [{**event, "value": 987654} for event in value if FLAW == "invent"]
    return (FLAW == "invent" and 987654) if op["f"] == "acquire" else changed(value)


def changed(value):
    if isinstance(value, list):
        return [*value[1:], 987654] if FLAW == "invent" else []
    return 987654 if FLAW == "invent" else None


class Session(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            op = json.loads(line)
            with mutex:
                value = sabotaged(op, getattr(self, op["f"])(op))
            if value == "hang":
                continue
            answer = {"type": "fail"} if value == "fail" else {"type": "ok", "value": value}
            self.wfile.write(json.dumps(answer).encode() + b"\n")

    def get(self, op):
        if op["node"] == "n2" and FLAW in ("refuse", "hang"):
            return "fail" if FLAW == "refuse" else "hang"
        return lists[op["key"]][:]

    def put(self, op):
        lists[op["key"]] = [op["value"]]

    def append(self, op):
        lists[op["key"]].append(op["value"])

    def delete(self, op):
        lists[op["key"]] = []

    def cas(self, op):
        is_expected = lists[op["key"]] == [op["expected"]]
        if is_expected:
            self.put(op)
        return is_expected

    def txn(self, op):
        for step in op["value"]:
            if step[0] == "r":
                # Final reads have one step.
                is_stale = strikes("stale") if len(op["value"]) > 1 else FLAW == "diverge" and op["node"] == "n2"
                seen = lists[step[1]][:-1] if is_stale else lists[step[1]][:]
                step[2] = seen if os.environ["WORKLOAD"] == "list-append" else (seen or [None])[-1]
            else:
                lists[step[1]].append(step[2])
        return op["value"]

    def add(self, op):
        if not strikes("lose"):
            lists[op["key"]].append((op["value"], time.monotonic()))

    def read(self, op):
        if "key" not in op:
            return balances[:]
        if FLAW == "refuse" and op["node"] == "n2":
            return "fail"
        lag = {"lag": 12, "diverge": 1e9}.get(FLAW, 0) if op["node"] == "n2" else 0
        values = [value for value, at in lists[op["key"]] if at + lag <= time.monotonic()]
        return values if os.environ["WORKLOAD"] == "set" else sum(values)

    enqueue = add

    def dequeue(self, op):
        return lists[op["key"]].pop(0)[0] if lists[op["key"]] else None

    def drain(self, op):
        return [value for value, _ in lists.pop(op["key"], [])]

    def transfer(self, op):
        if FLAW == "ignore":
            return None
        if balances[op["from"]] < op["amount"]:
            return "fail"
        balances[op["from"]] -= op["amount"]
        if not strikes("lose"):
            balances[op["to"]] += op["amount"]

    def holder(self, op):
        holder, end = leases.get(op["key"], (None, 0))
        return holder if time.monotonic() < end else None

    def grant(self, op):
        leases[op["key"]] = op["holder"], time.monotonic() + op["ttl_ms"] / 1000

    def acquire(self, op):
        if self.holder(op) is not None and not strikes("steal"):
            return False
        self.grant(op)
        calls["tokens"] += 1
        return 1 if FLAW == "token" else calls["tokens"]

    def renew(self, op):
        if self.holder(op) != op["holder"] or strikes("expire"):
            return FLAW == "steal"
        self.grant(op)
        return True

    def release(self, op):
        if self.holder(op) == op["holder"]:
            del leases[op["key"]]

    def write(self, op):
        changes.append({"revision": len(changes) + 1, "key": op["key"], "value": op.get("value")})
        return len(changes)

    remove = write

    def resume(self, op):
        self.next = max(op["from"], 1) + strikes("skip")
        return self.events()

    def watch(self, op):
        events = self.events()
        if strikes("lose"):
            return events[1:]
        return events + events[-1:] if strikes("repeat") else events

    def events(self):
        events = changes[self.next - 1 :]
        self.next += len(events)
        return events


def drive():
    print("a driver starts", file=sys.stderr)
    server = socket.create_connection((os.environ.get("SERVICE", "n1"), 7000)).makefile("rw")
    for line in sys.stdin:
        print(json.dumps({"node": socket.gethostname(), **json.loads(line)}), file=server, flush=True)
        print(server.readline(), end="", flush=True)


if sys.argv[1:] == ["driver"]:
    drive()
else:
    socketserver.ThreadingTCPServer.allow_reuse_address = True
    socketserver.ThreadingTCPServer(("", 7000), Session).serve_forever()
