"""Publishes each `put` to a stream of the local NATS, on one connection. With a number of replicas, creates it."""

import json
import os
import socket
import sys
import time

# Just above that of the workload, because only a silent node makes its clients move on.
TIMEOUT = 1.05


class Connection:
    def __init__(self):
        self.socket = socket.create_connection(("localhost", 4222))
        self.received, self.count = b"", 0
        self.inbox = f"inbox.{os.urandom(6).hex()}"
        self.socket.sendall(f'CONNECT {{"verbose": false}}\r\nSUB {self.inbox}.* 1\r\n'.encode())

    def line(self, deadline):
        while b"\r\n" not in self.received:
            self.socket.settimeout(max(deadline - time.monotonic(), 1e-6))
            more = self.socket.recv(4096)
            if not more:
                raise ConnectionResetError
            self.received += more
        line, self.received = self.received.split(b"\r\n", 1)
        return line.decode()

    def request(self, subject, body):
        """Returns whether the server has done it."""
        self.count += 1
        inbox, deadline = f"{self.inbox}.{self.count}", time.monotonic() + TIMEOUT
        self.socket.sendall(f"PUB {subject} {inbox} {len(body)}\r\n{body}\r\n".encode())
        while True:
            words = self.line(deadline).split()
            if words == ["PING"]:
                self.socket.sendall(b"PONG\r\n")
            elif words[:2] == ["MSG", inbox]:
                return "error" not in json.loads(self.line(deadline))


def create(replicas):
    connection, stream = Connection(), {"name": "log", "subjects": ["log"], "num_replicas": replicas}
    # The servers accept connections before they have elected a leader.
    while True:
        try:
            if connection.request("$JS.API.STREAM.CREATE.log", json.dumps(stream)):
                return
        except TimeoutError:
            pass
        time.sleep(0.5)


def serve():
    connection = None
    for line in sys.stdin:
        assert json.loads(line)["f"] == "put", "the mix has only writes"
        try:
            connection = connection or Connection()
            answer = "ok" if connection.request("log", "value") else "unknown"
        except TimeoutError:
            answer = "unknown"
        except OSError:
            answer, connection = "unknown" if connection else "fail", None
        print(json.dumps({"type": answer}), flush=True)


if __name__ == "__main__":
    create(int(sys.argv[1])) if sys.argv[1:] else serve()
