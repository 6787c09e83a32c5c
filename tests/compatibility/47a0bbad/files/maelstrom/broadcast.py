#!/usr/bin/env python3
"""Reliable broadcast: each node passes every message to its neighbours until they confirm it.

The first argument plants a mistake:
  no-retry                 gossip is sent only once
  gossip-lost-on-restart   a restarted node has its messages, but does not pass them on
  gossip-not-saved         a node saves only the messages that it gets from clients
"""
import json
import sys

bug = sys.argv[1] if len(sys.argv) > 1 else None
journal = open("messages", "a+", buffering=1)
journal.seek(0)
messages = {int(line) for line in journal}
unconfirmed = {}
is_sleeping = False


def send(dest, **body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def learn(new, source):
    for message in sorted(set(new) - messages):
        if source not in unconfirmed or bug != "gossip-not-saved":
            print(message, file=journal)
        messages.add(message)
        for neighbour, missing in unconfirmed.items():
            if neighbour != source:
                missing.add(message)


def gossip():
    for neighbour, missing in unconfirmed.items():
        if missing:
            send(neighbour, type="gossip", messages=sorted(missing))
        if bug == "no-retry":
            missing.clear()


for line in sys.stdin:
    request = json.loads(line)
    me, source, body = request["dest"], request["src"], request["body"]
    kind, reply = body["type"], {}
    if kind == "topology":
        print(f"starting with {len(messages)} messages", file=sys.stderr)
        known = () if bug == "gossip-lost-on-restart" else messages
        unconfirmed = {neighbour: set(known) for neighbour in body["topology"][me]}
    elif kind == "broadcast":
        learn([body["message"]], source)
    elif kind == "read":
        reply = {"messages": sorted(messages)}
    elif kind == "gossip":
        learn(body["messages"], source)
        send(source, type="confirm", messages=body["messages"])
    elif kind == "confirm":
        unconfirmed[source] -= set(body["messages"])
    elif kind == "sleep_ok":
        is_sleeping = False
        gossip()
    if "msg_id" in body:
        send(source, type=kind + "_ok", in_reply_to=body["msg_id"], **reply)
    if not is_sleeping and any(unconfirmed.values()):
        is_sleeping = True
        send("sim-clock", type="sleep", ms=300)
