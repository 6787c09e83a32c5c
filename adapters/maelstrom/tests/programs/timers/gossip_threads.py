#!/usr/bin/env python3
"""A broadcast with a pool of threads, and a thread that gossips. With `gives-up`, that one ends after two seconds."""

import json
import random
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

known, lock = set(), threading.Lock()


def send(me, to, body):
    print(json.dumps({"src": me, "dest": to, "body": body}), flush=True)


def gossip(me, nodes):
    start = time.time()
    while len(sys.argv) == 1 or time.time() < start + 2:
        time.sleep(random.uniform(0.1, 0.3))
        with lock:
            send(me, random.choice(nodes), {"type": "gossip", "all": list(known)})


def handle(message):
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body.get("msg_id")}
    if body["type"] == "init":
        threading.Thread(target=gossip, args=(body["node_id"], body["node_ids"])).start()
    elif body["type"] == "broadcast":
        known.add(body["message"])
    elif body["type"] == "read":
        reply["messages"] = list(known)
    elif body["type"] == "gossip":
        known.update(body["all"])
        return
    send(message["dest"], message["src"], reply)


def handle_locked(line):
    with lock:
        handle(json.loads(line))


pool = ThreadPoolExecutor(3)
for line in sys.stdin:
    pool.submit(handle_locked, line)
