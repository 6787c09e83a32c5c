"""Calls etcd through its JSON gateway, which needs no client library."""

import base64
import http.client
import json
import select
import socket
from typing import Any

Json = dict[str, Any]
PORT = 2379


def encode(value: object) -> str:
    return base64.b64encode(str(value).encode()).decode()


def decode(text: str) -> str:
    return base64.b64decode(text).decode()


def result(line: bytes) -> Json:
    reply: Json = json.loads(line)
    if "error" in reply or "code" in reply:
        raise OSError(str(reply.get("error") or reply))
    reply = reply.get("result", reply)
    return reply


class Member:
    """A connection to one member, which opens again after an error."""

    def __init__(self, host: str, timeout: float = 0.8) -> None:
        self.connection = http.client.HTTPConnection(host, PORT, timeout=timeout)

    def call(self, path: str, **request: object) -> Json:
        try:
            self.connection.request("POST", f"/v3/{path}", json.dumps(request))
            return result(self.connection.getresponse().read())
        except (OSError, http.client.HTTPException, ValueError) as error:
            self.connection.close()
            raise error if isinstance(error, OSError) else OSError(repr(error))


class Watch:
    """A stream of the changes of all keys."""

    def __init__(self, host: str, start: int) -> None:
        everything = encode("\0")
        body = json.dumps({"create_request": {"key": everything, "range_end": everything, "start_revision": start}})
        self.socket = socket.create_connection((host, PORT), 0.5)
        self.socket.sendall(f"POST /v3/watch HTTP/1.0\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
        self.unread = b""

    def poll(self, seconds: float) -> list[Json]:
        """Returns the responses that have arrived. Waits a moment if they contain no news."""
        responses: list[Json] = []
        while select.select([self.socket], [], [], seconds)[0]:
            data = self.socket.recv(1 << 20)
            if not data:
                raise OSError("the stream has ended")
            *lines, self.unread = (self.unread + data).split(b"\n")
            responses += [result(line) for line in lines if line.startswith(b"{")]
            if any("events" in response or "canceled" in response for response in responses):
                break
        return responses
