"""Creates the stream for the driver of examples/projects/nats as a work queue, on a single server."""

import asyncio

import nats
from nats.js.api import RetentionPolicy


async def main() -> None:
    async with await nats.connect("localhost", allow_reconnect=False) as client:
        await client.jetstream().add_stream(name="jobs", subjects=["jobs.*"], retention=RetentionPolicy.WORK_QUEUE)


asyncio.run(main())
