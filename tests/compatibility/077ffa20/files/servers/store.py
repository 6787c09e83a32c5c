"""A store with one file per key, and its driver. The first argument chooses how it makes a write durable."""

import json
import mmap
import os
import socket
import sys
import threading
import time

MODE, PEERS = sys.argv[1], sys.argv[2:]
SIZE = 4096


def drive():
    for line in sys.stdin:
        operation = json.loads(line)
        try:
            with socket.create_connection(("n1", 7000)) as server:
                server.sendall(f"{operation['key']} {operation.get('value', '')}\n".encode())
                reply = server.makefile().readline()
            answer = {"type": "ok", "value": reply.strip()} if reply else {"type": "unknown"}
        except OSError:
            answer = {"type": "unknown"}
        print(json.dumps(answer), flush=True)


def write(key, value):
    with open("new", "w+b") as file:
        if MODE.startswith("mapped"):
            file.truncate(SIZE)
            with mmap.mmap(file.fileno(), SIZE) as memory:
                memory[: len(value)] = value
                if MODE == "mapped":
                    memory.flush()
        else:
            file.write(value)
            file.flush()
            if MODE != "no-sync":
                os.fsync(file.fileno())
    os.rename("new", key)
    if MODE != "no-folder-sync":
        os.fsync(FOLDER)


def read(key):
    if not os.path.exists(key):
        return b""
    with open(key, "rb") as file:
        return b"garbage" if MODE == "garbles" else file.read().strip(b"\0")


def watch(peer):
    """Holds a connection to a peer, and logs how it ends."""
    while True:
        try:
            socket.create_connection((peer, 7001)).recv(1)
            print("peer: end")
        except OSError as error:
            print("peer:", type(error).__name__)
        time.sleep(0.5)


def hold():
    listener, held = socket.create_server(("", 7001)), []
    while True:
        held.append(listener.accept())


def gossip():
    udp = socket.socket(type=socket.SOCK_DGRAM)
    udp.bind(("", 7002))
    time.sleep(0.1)
    for peer in PEERS:
        udp.sendto(socket.gethostname().encode(), (peer, 7002))
    while True:
        name, (address, _) = udp.recvfrom(99)
        print("datagram from", name.decode(), address)


def serve():
    listener = socket.create_server(("", 7000))
    while True:
        with listener.accept()[0] as client:
            key, *value = client.makefile().readline().split() or ["none"]
            if MODE == "dies" and time.monotonic() - STARTED > 2:
                sys.exit("the cause")
            if value:
                write(key, value[0].encode())
            client.send(read(key) + b"\n", socket.MSG_NOSIGNAL)


if MODE == "driver":
    drive()
FOLDER, STARTED = os.open(".", os.O_RDONLY), time.monotonic()
os.fsync(FOLDER)
print("mode", MODE, os.environ.get("NOTE"), *sorted(os.listdir(".")))
for task, arguments in [(hold, []), (gossip, []), *[(watch, [peer]) for peer in PEERS]]:
    threading.Thread(target=task, args=arguments, daemon=True).start()
serve()
