"""Passes the workloads `queue` and `set` to JetStream. Each key is a subject of one stream."""

import asyncio
import contextlib
import json
import sys
from typing import Any

import nats
from nats.aio.client import Client
from nats.aio.msg import Msg
from nats.js import JetStreamContext
from nats.js.api import ConsumerConfig

Json = dict[str, Any]

ERRORS = (nats.errors.Error, OSError, asyncio.TimeoutError)


async def take(stream: JetStreamContext, key: str, name: str | None, everything: bool) -> list[Msg]:
    """Returns messages without acknowledging them. A consumer without a name is new, and starts at the beginning."""
    consumer = await stream.pull_subscribe(f"jobs.{key}", name, "jobs", ConsumerConfig(ack_wait=2, max_ack_pending=-1))
    messages: dict[tuple[int, bytes], Msg] = {}
    while True:
        with contextlib.suppress(asyncio.TimeoutError):
            for message in await consumer.fetch(1000 if everything else 1, 0.3):
                messages[message.metadata.sequence.stream, message.data] = message
        # Silence does not prove that the queue is empty: a lost delivery is repeated only after `ack_wait`.
        state = await consumer.consumer_info()
        if not everything or (not state.num_pending and (state.num_ack_pending or 0) <= len(messages)):
            return list(messages.values())


async def execute(stream: JetStreamContext, operation: Json) -> tuple[object, list[Msg]]:
    """Returns the value of the answer, and the messages to acknowledge."""
    key = operation["key"]
    match operation["f"]:
        case "enqueue" | "add":
            await stream.publish(f"jobs.{key}", str(operation["value"]).encode())
            return None, []
        case "dequeue":
            messages = await take(stream, key, name=key, everything=False)
            return messages[0].data.decode() if messages else None, messages
        case "drain":
            messages = await take(stream, key, name=key, everything=True)
            return [message.data.decode() for message in messages], messages
        case "read":
            return [message.data.decode() for message in await take(stream, key, name=None, everything=True)], []
        case other:
            sys.exit(f"unknown operation {other}")


async def serve(operation: Json) -> None:
    # A connection lasts for one operation, so the library never sends a buffered message later.
    client = Client()
    try:
        await asyncio.wait_for(client.connect(operation["node"], allow_reconnect=False), 1)
        value, messages = await asyncio.wait_for(execute(client.jetstream(timeout=1), operation), 3.5)
        answer = {"type": "ok", "value": value}
    except ERRORS as error:
        # A message stays in the queue until it is acknowledged, so only a write may have had an effect.
        answer, messages = {"type": "unknown" if "value" in operation else "fail", "error": repr(error)}, []
    print(json.dumps(answer), flush=True)
    with contextlib.suppress(*ERRORS):
        for message in messages:
            await message.ack()
        await client.close()


for line in sys.stdin:
    asyncio.run(serve(json.loads(line)))
