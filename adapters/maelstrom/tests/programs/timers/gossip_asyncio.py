#!/usr/bin/env python3
"""A broadcast on asyncio, with a task that gossips. With `gives-up`, that task ends after two seconds."""

import asyncio
import json
import random
import sys
import time

known, tasks = set(), []


def send(me, to, body):
    print(json.dumps({"src": me, "dest": to, "body": body}), flush=True)


async def gossip(me, nodes):
    start = time.monotonic()
    while len(sys.argv) == 1 or time.monotonic() < start + 2:
        await asyncio.sleep(random.uniform(0.1, 0.3))
        send(me, random.choice(nodes), {"type": "gossip", "all": list(known)})


def handle(message):
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body.get("msg_id")}
    if body["type"] == "init":
        tasks.append(asyncio.create_task(gossip(body["node_id"], body["node_ids"])))
    elif body["type"] == "broadcast":
        known.add(body["message"])
    elif body["type"] == "read":
        reply["messages"] = list(known)
    elif body["type"] == "gossip":
        known.update(body["all"])
        return
    send(message["dest"], message["src"], reply)


async def main():
    reader = asyncio.StreamReader()
    await asyncio.get_running_loop().connect_read_pipe(lambda: asyncio.StreamReaderProtocol(reader), sys.stdin)
    async for line in reader:
        handle(json.loads(line))


asyncio.run(main())
