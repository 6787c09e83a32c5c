"""The driver of store.c."""

import json
import socket
import sys

for line in sys.stdin:
    op = json.loads(line)
    try:
        with socket.create_connection(("127.0.0.1", 7000)) as server:
            server.sendall(f"{op['key']} {op.get('value', '')}".encode())
            answer = {"type": "ok", "value": int(server.recv(32)) or None}
    except (OSError, ValueError):
        answer = {"type": "unknown"}
    print(json.dumps(answer), flush=True)
