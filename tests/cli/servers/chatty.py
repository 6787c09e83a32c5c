"""A driver for register.c and ledger.c that tells who it is. With an argument, it calls the server at its start."""

import json
import os
import random
import socket
import struct
import sys
import time

ADDRESS = ("127.0.0.1", 0x1B1B)

if sys.argv[1:]:
    socket.create_connection(ADDRESS).close()
NAME = random.getrandbits(32)
print("I am", NAME, file=sys.stderr)

for line in sys.stdin:
    operation = json.loads(line)
    # All that could differ after a snapshot decides the time of the request.
    time.sleep(hash((NAME, random.random(), os.urandom(4), os.getpid(), time.time(), id([]))) % 1000 / 1e6)
    try:
        with socket.create_connection(ADDRESS, timeout=2) as server:
            server.sendall(struct.pack("qq", int(operation["key"][1:]), operation.get("value", 0)))
            answer = {"type": "ok", "value": struct.unpack("qq", server.recv(16))[1] or None}
    except (OSError, struct.error):
        answer = {"type": "unknown"}
    print(json.dumps(answer), flush=True)
