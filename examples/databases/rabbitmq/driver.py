"""Keeps each key in a quorum queue. A read takes all its messages without acknowledging them."""

import json
import sys
from typing import Any

import pika
import pika.exceptions

QUEUE = {"x-queue-type": "quorum", "x-delivery-limit": -1}


def perform(operation: dict[str, Any]) -> list[int]:
    # Closing the connection returns the messages to their queue.
    with pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1")) as connection:
        channel, key = connection.channel(), operation["key"]
        channel.queue_declare(key, durable=True, arguments=QUEUE)

        if operation["f"] == "append":
            channel.confirm_delivery()
            persistent = pika.BasicProperties(delivery_mode=2)
            channel.basic_publish("", key, str(operation["value"]), persistent, mandatory=True)
            return []

        values = []
        while body := channel.basic_get(key)[2]:
            values.append(int(body))
        return values


def main() -> None:
    for line in sys.stdin:
        answer: dict[str, Any]
        try:
            answer = {"type": "ok", "value": perform(json.loads(line))}
        except (pika.exceptions.AMQPError, OSError) as error:
            answer = {"type": "unknown", "error": repr(error)}
        print(json.dumps(answer), flush=True)


main()
