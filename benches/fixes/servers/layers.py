"""A store with one thread. Each change is a new file, a layer, which hides the older ones until they are merged."""

import os
import socket

MERGE_AT = 10
DRAFT = "draft"

lists: dict[str, str] = {}
folder = os.open(".", os.O_RDONLY)


def layers() -> list[str]:
    """The names of the layers, from the oldest on."""
    return sorted(name for name in os.listdir() if name.isdigit())


def next_name() -> str:
    return f"{max(map(int, layers()), default=0) + 1:08}"


def write_draft(content: dict[str, str]) -> None:
    with open(DRAFT, "wb") as file:
        file.write("".join(f"{key}:{numbers}\n" for key, numbers in content.items()).encode())
        file.flush()
        os.fsync(file)


def publish(name: str) -> None:
    os.rename(DRAFT, name)
    os.fsync(folder)


def merge() -> None:
    inputs, output = layers(), next_name()
    write_draft(lists)
    publish(output)
    for name in inputs:
        os.remove(name)


def recover() -> None:
    # After a kill, the last rename may not be durable yet.
    os.fsync(folder)
    for name in layers():
        with open(name, "rb") as file:
            lists.update(dict(line.split(":") for line in file.read().decode().splitlines()))


def execute(operation: str, key: str, value: str) -> str:
    if operation != "get":
        lists[key] = f"{lists.get(key, '') if operation == 'append' else ''} {value}"
        write_draft({key: lists[key]})
        publish(next_name())
    return lists.get(key, "")


def serve(client: socket.socket) -> None:
    """An error of the disk ends the server."""
    try:
        operation, key, value = client.recv(128).decode().split()
    except (OSError, ValueError):
        return
    reply = f"ok{execute(operation, key, value)}\n"
    try:
        client.sendall(reply.encode())
    except OSError as error:
        print("a reply has failed:", error, flush=True)


def main() -> None:
    recover()
    listener = socket.create_server(("", 7000), backlog=64)
    while True:
        with listener.accept()[0] as client:
            serve(client)
        if len(layers()) >= MERGE_AT:
            merge()


main()
