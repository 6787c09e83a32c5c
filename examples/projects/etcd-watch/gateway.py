"""Calls etcd through its JSON gateway, which needs no client library."""

import base64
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


def post(host: str, path: str, request: Json, timeout: float) -> socket.socket:
    """Importing `http.client` would take longer than all the work of a driver, which starts again after each fault."""
    body = json.dumps(request)
    connection = socket.create_connection((host, PORT), timeout)
    connection.sendall(f"POST /v3/{path} HTTP/1.0\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
    return connection


class Member:
    def __init__(self, host: str, timeout: float = 0.8) -> None:
        self.host, self.timeout = host, timeout

    def call(self, path: str, **request: object) -> Json:
        with post(self.host, path, request, self.timeout) as connection:
            response = connection.makefile("rb").read()
        try:
            return result(response.partition(b"\r\n\r\n")[2])
        except ValueError as error:
            raise OSError(f"an incomplete response: {error}") from error


class Watch:
    """A stream of the changes of all keys."""

    def __init__(self, host: str, start: int) -> None:
        everything = encode("\0")
        request = {"key": everything, "range_end": everything, "start_revision": start}
        self.socket = post(host, "watch", {"create_request": request}, 0.5)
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
