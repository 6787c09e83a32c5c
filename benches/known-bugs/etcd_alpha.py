"""Runs the driver of examples/projects/etcd-watch with the older JSON gateway of etcd 3.2."""

import contextlib
import importlib
import json
import os
import socket
import sys

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../../examples/projects/etcd-watch"))

import gateway  # type: ignore[import-not-found]


class Lines(socket.socket):
    """Ends each message of a stream with a line break, as later gateways do."""

    unread = ""

    def recv(self, size: int, flags: int = 0, /) -> bytes:
        data = super().recv(size, flags)
        self.unread += data.decode()
        lines = []
        with contextlib.suppress(ValueError):
            while True:
                message, end = json.JSONDecoder().raw_decode(self.unread, self.unread.index("{"))
                lines.append(json.dumps(message))
                self.unread = self.unread[end:]
        return data and "\n".join(lines).encode() + b"\n"


def post(host: str, path: str, request: object, timeout: float) -> socket.socket:
    body = json.dumps(request)
    connection = Lines(fileno=socket.create_connection((host, gateway.PORT), timeout).detach())
    connection.settimeout(timeout)
    connection.sendall(f"POST /v3alpha/{path} HTTP/1.0\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
    return connection


gateway.post = post
importlib.import_module("driver")
