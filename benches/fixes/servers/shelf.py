"""A store with a file per list, a cache for reads, and a thread per request."""

import _thread
import os
import socket
import time

BACKLOG = 64
CACHE_SECONDS = 5.0
DRAFT = "draft"

lock = _thread.allocate_lock()
# The list of each key, and when it was read.
cache: dict[str, tuple[bytes, float]] = {}
folder = os.open(".", os.O_RDONLY)


def load(key: str) -> bytes:
    try:
        file = os.open(key, os.O_RDONLY)
    except FileNotFoundError:
        return b""
    content = b""
    while chunk := os.read(file, 4096):
        content += chunk
    os.close(file)
    return content


def save(key: str, content: bytes) -> None:
    file = os.open(DRAFT, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o644)
    while content:
        content = content[os.write(file, content) :]
    os.fsync(file)
    os.close(file)
    os.rename(DRAFT, key)
    os.fsync(folder)


def get(key: str) -> bytes:
    with lock:
        if key in cache and time.monotonic() - cache[key][1] < CACHE_SECONDS:
            return cache[key][0]
        content = load(key)
        cache[key] = content, time.monotonic()
        return content


def change(key: str, element: bytes, keeps_list: bool) -> None:
    with lock:
        try:
            save(key, (load(key) if keeps_list else b"") + b" " + element)
        except OSError as error:
            # No other thread may see what the failed change has left.
            give_up(error)
        cache.pop(key, None)


def give_up(error: OSError) -> None:
    print("the disk has failed:", error, flush=True)
    os._exit(1)


def serve(client: socket.socket) -> None:
    with client:
        try:
            operation, key, value = client.recv(128).decode().split()
            if operation == "get":
                client.sendall(b"ok" + get(key) + b"\n")
            else:
                change(key, value.encode(), operation == "append")
                client.sendall(b"ok\n")
        except (OSError, ValueError) as error:
            print("a request has failed:", error, flush=True)


def main() -> None:
    # After a kill, the last rename may not be durable yet.
    os.fsync(folder)
    listener = socket.create_server(("", 7000), backlog=BACKLOG)
    while True:
        _thread.start_new_thread(serve, (listener.accept()[0],))


main()
