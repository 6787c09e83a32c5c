"""Creates the stream, or makes its leader step down."""

import asyncio
import json
import sys

import nats


async def call(subject: str, **request: object) -> bool:
    async with await nats.connect("localhost", allow_reconnect=False) as client:
        try:
            reply = json.loads((await client.request(f"$JS.API.{subject}", json.dumps(request).encode(), 2)).data)
        except nats.errors.Error as error:
            reply = {"error": str(error)}
    print(reply.get("error", "done"))
    return "error" not in reply


async def main() -> int:
    match sys.argv[1]:
        case "create":
            # The servers accept connections before they have elected a leader.
            while not await call("STREAM.CREATE.jobs", name="jobs", subjects=["jobs.*"], num_replicas=3):
                await asyncio.sleep(1)
            return 0
        case "step-down":
            return 0 if await call("STREAM.LEADER.STEPDOWN.jobs") else 1
        case other:
            sys.exit(f"unknown action {other}")


sys.exit(asyncio.run(main()))
