"""A store with one thread, and a ledger of its changes. A record has a header with its length and its checksum."""

import os
import socket
import struct
from binascii import crc32

COMPACT_AFTER = 40
HEADER = struct.Struct("<II")
LEDGER = "ledger"


def write_all(file: int, content: bytes) -> None:
    while content:
        content = content[os.write(file, content) :]


def write_record(file: int, body: bytes) -> None:
    write_all(file, HEADER.pack(len(body), crc32(body)))
    write_all(file, body)


class Store:
    def __init__(self) -> None:
        self.lists: dict[bytes, bytes] = {}
        self.records = 0
        self.folder = os.open(".", os.O_RDONLY)
        self.file = os.open(LEDGER, os.O_RDWR | os.O_CREAT | os.O_APPEND, 0o644)
        self.recover()

    def apply(self, body: bytes) -> None:
        operation, key, value = body.split(b" ", 2)
        self.lists[key] = (self.lists.get(key, b"") if operation == b"append" else b"") + b" " + value
        self.records += 1

    def recover(self) -> None:
        """Applies the records up to the first torn one."""
        content = b""
        while chunk := os.read(self.file, 65536):
            content += chunk
        end = 0
        while end + HEADER.size <= len(content):
            length, checksum = HEADER.unpack_from(content, end)
            body = content[end + HEADER.size :][:length]
            if not body or crc32(body) != checksum:
                break
            self.apply(body)
            end += HEADER.size + length
        self.compact()

    def compact(self) -> None:
        """Replaces the ledger with one record per key."""
        file = os.open("ledger.new", os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o644)
        for key, numbers in self.lists.items():
            write_record(file, b"put " + key + numbers)
        os.fsync(file)
        os.rename("ledger.new", LEDGER)
        os.fsync(self.folder)
        os.close(self.file)
        self.file, self.records = file, 0

    def execute(self, operation: bytes, key: bytes, value: bytes) -> bytes:
        if operation != b"get":
            body = b" ".join((operation, key, value))
            write_record(self.file, body)
            os.fdatasync(self.file)
            self.apply(body)
        return self.lists.get(key, b"")


def serve(store: Store, client: socket.socket) -> None:
    """An error of the disk ends the server."""
    try:
        operation, key, value = client.recv(128).split()
    except (OSError, ValueError):
        return
    reply = b"ok" + store.execute(operation, key, value) + b"\n"
    try:
        client.sendall(reply)
    except OSError as error:
        print("a reply has failed:", error, flush=True)


def main() -> None:
    store = Store()
    listener = socket.create_server(("", 7000), backlog=64)
    while True:
        with listener.accept()[0] as client:
            serve(store, client)
        if store.records >= COMPACT_AFTER:
            store.compact()


main()
