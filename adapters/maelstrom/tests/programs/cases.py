#!/usr/bin/env python3
"""Small nodes that show whether splitbrain treats a program as Maelstrom does. The argument selects one."""

import collections
import itertools
import json
import os
import sys
import threading
import time
import uuid

CASE = sys.argv[1]
me, nodes, neighbours, waiting, lock = None, [], [], {}, threading.Lock()
known, logs, counter = set(), collections.defaultdict(list), itertools.count()


def send(to, body):
    envelope = {"src": None if CASE == "no-source" else me, "dest": to, "body": body}
    with lock:
        print(json.dumps(envelope), flush=True)


def call(to, body, then):
    number = len(waiting) + 1
    waiting[number] = then
    send(to, {**body, "msg_id": number})


def init(body, reply):
    global me, nodes
    me, nodes = body["node_id"], body["node_ids"]
    print(f"I am {me} of {' '.join(nodes)}", file=sys.stderr)
    if CASE == "greets" and me == nodes[0]:
        call(nodes[1], {"type": "echo", "echo": 1}, lambda _: reply())
        return
    # Even `sleep(0)` is a real timer, which only the supervisor simulates.
    if CASE in ("slow-start", "never-ready"):
        time.sleep(0.5 * nodes.index(me) if CASE == "slow-start" else 11)
    reply()


def topology(body, reply):
    neighbours.extend(body["topology"][me])
    reply()


def spread(value, rounds):
    for node in neighbours:
        if CASE == "needs-order":
            send(node, {"type": "offer", "message": value})
        send(node, {"type": "one", "message": value, "offered": CASE == "needs-order"})
    if rounds > 1:
        threading.Timer(0.5, spread, (value, rounds - 1)).start()


def one(body, _):
    value = body["message"]
    if body.get("offered") and value not in logs["offers"]:
        return
    if (value not in known or CASE == "storm") and (value or CASE != "drops-zero"):
        known.add(value)
        spread(value, 8 if CASE == "short-retry" else 1)


def broadcast(body, reply):
    one(body, None)
    reply(**({"message": 1} if CASE == "extra-field" else {}))


def read(_, reply):
    if CASE == "refuses-reads":
        reply(type="error", code=11)
    else:
        reply(**{"value" if CASE == "wrong-field" else "messages": sorted(known)})


def echo(body, reply):
    if CASE == "asserts":
        failed = {"assert_type": "always", "message": "1 is 2", "hit": True, "must_hit": True, "condition": False}
        with open(os.environ["ANTITHESIS_SDK_LOCAL_OUTPUT"], "a") as file:
            print(json.dumps({"antithesis_assert": failed}), file=file)
    elif CASE == "late-service" and next(counter) == 20:
        call("lin-kv", {"type": "write", "key": me, "value": 1}, lambda _: None)
    elif CASE == "refuses-some" and next(counter) % 4 == 1:
        return reply(type="error", code=11)
    elif CASE == "writes-home":
        open("/etc/splitbrain-test", "w")
    elif CASE == "traces":
        __import__("ctypes").CDLL(None).ptrace(0, 0, 0, 0)
    elif CASE == "escapes":
        with open("/proc/self/sched") as file:
            return reply(echo=file.read())
    while CASE == "loops":
        pass
    if CASE == "slow-reply":
        time.sleep(0.7)
    reply(echo=body["echo"])


def race(reply):
    count = len(known)
    os.write(2, b"counts\n")
    known.add(count)
    reply(id=count)


def generate(body, reply):
    if CASE == "races":
        threading.Thread(target=race, args=(reply,)).start()
    elif CASE == "service":
        call("lin-tso", {"type": "ts"}, lambda answer: reply(id=answer["ts"]))
    elif CASE == "node-zero" and me != "n0":
        call("n0", {"type": "generate"}, lambda answer: reply(id=answer["id"]))
    else:
        # The last three are unique only among real processes, or if each client stays with its node.
        ids = {"random": str(uuid.uuid4()), "process": [os.getpid(), next(counter)], "start": [START, next(counter)]}
        reply(id=ids.get(CASE, next(counter) if CASE == "node-zero" else [body["client"], next(counter)]))


def append(body, reply):
    log = logs[body["key"]]
    log.append([len(log), body["msg"]])
    reply(offset=len(log) - 1)


def poll(body, reply):
    asked, end = body["offsets"], {"loses-tail": 3, "empty-polls": 0}.get(CASE)
    reply(msgs={key: logs[min(asked) if CASE == "mixes-keys" else key][at:end][:5] for key, at in asked.items()})


def txn(body, reply):
    """Writes at once and reads 20 ms later, without any isolation."""
    written = {key: value for kind, key, value in body["txn"] if kind == "w"}
    logs["writes"].append(written)

    def finish():
        state = {key: value for other in logs["writes"] if other is not written for key, value in other.items()}
        for step in body["txn"]:
            if step[0] == "w":
                state[step[1]] = step[2]
            step[2] = state.get(step[1], 0 if CASE == "reads-zero" else None)
        reply(txn=body["txn"])

    threading.Timer(0.02, finish).start()


START = time.time_ns()
HANDLERS = {
    **{handler.__name__: handler for handler in (init, topology, one, broadcast, read, echo, generate, poll)},
    "txn": txn,
    "offer": lambda body, _: logs["offers"].append(body["message"]),
    "send": append,
    "write": lambda _, reply: reply(),
    "cas": lambda _, reply: reply(type="error", code=13),
    "commit_offsets": lambda _, reply: reply(),
    "list_committed_offsets": lambda _, reply: reply(offsets={}),
}

for line in sys.stdin:
    message = json.loads(line)
    request = {**message["body"], "client": message["src"]}

    def answer(request=request, **fields):
        send(request["client"], {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"], **fields})

    if "in_reply_to" in request:
        waiting[request["in_reply_to"]](request)
    else:
        HANDLERS[request["type"]](request, answer)
