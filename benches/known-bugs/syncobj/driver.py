"""Passes each operation to the server on this machine, which answers in the form that splitbrain needs."""

import json
import socket
import sys

for line in sys.stdin:
    try:
        with socket.create_connection(("127.0.0.1", 7000)) as server:
            server.sendall(line.encode())
            answer = json.loads(server.makefile().readline())
    except (OSError, ValueError) as error:
        answer = {"type": "unknown", "error": str(error)}
    print(json.dumps(answer), flush=True)
