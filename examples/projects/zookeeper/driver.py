"""Passes the workloads `lock` and `counter` to ZooKeeper. The argument lists all servers."""

import functools
import json
import sys
import time
from dataclasses import dataclass
from typing import Any

from kazoo.client import KazooClient  # type: ignore[import-untyped]
from kazoo.exceptions import (  # type: ignore[import-untyped]
    BadVersionError,
    KazooException,
    NodeExistsError,
    NoNodeError,
)
from kazoo.handlers.threading import KazooTimeoutError  # type: ignore[import-untyped]

Json = dict[str, Any]


class NoSession(Exception):
    """The znode still exists, but this driver cannot keep it alive."""


@dataclass
class Lease:
    session: KazooClient
    end: float
    token: int | None = None


leases: dict[int, Lease] = {}


def connect(hosts: str, timeout: float = 4) -> KazooClient:
    session = KazooClient(hosts, timeout, randomize_hosts=False, connection_retry={"max_tries": -1, "max_delay": 0.5})
    session.start(timeout=2)
    return session


server = functools.cache(connect)


def read(node: str, path: str) -> int:
    # A server answers reads from its own copy. Unlike `sync`, a write proves that it still has a quorum.
    server(node).set("/", b"")
    try:
        return int(server(node).get(path)[0] or 0)
    except NoNodeError:
        return 0


def acquire(node: str, path: str, holder: int, ttl: float) -> int | bool:
    # The leader expires sessions, and a follower reports their activity only with its next ping. A renewal can thus
    # rely only on the one before it, so the session must last for two leases and a few ticks.
    end = time.monotonic() + ttl
    lease = leases[holder] = Lease(connect(f"{node},{sys.argv[1]}", 2 * ttl + 1), end)
    try:
        _, stat = lease.session.create(path, str(holder).encode(), ephemeral=True, include_data=True)
    except NodeExistsError:
        release(holder)
        return False
    lease.token = int(stat.czxid)
    return lease.token


def renew(node: str, path: str, holder: int, ttl: float) -> bool:
    end = time.monotonic() + ttl
    lease = leases.get(holder)
    if lease is None or lease.end < time.monotonic():
        if read(node, path) == holder:
            raise NoSession
        return False
    # Without this write, a server that is cut off could show a znode that has expired.
    lease.session.set("/", b"")
    stat = lease.session.exists(path)
    lease.end = end
    return stat is not None and stat.czxid == lease.token


def release(holder: int) -> None:
    """Ends the holder's session. A `delete` could hit the znode of the next holder."""
    if lease := leases.pop(holder, None):
        lease.session.stop()
        lease.session.close()


def execute(operation: Json) -> object:
    node, path = operation["node"], f"/{operation['key']}"
    match operation["f"]:
        case "acquire":
            return acquire(node, path, operation["holder"], operation["ttl_ms"] / 1000)
        case "renew":
            return renew(node, path, operation["holder"], operation["ttl_ms"] / 1000)
        case "release":
            release(operation["holder"])
        case "read":
            return read(node, path)
        case "add":
            server(node).ensure_path(path)
            value, stat = server(node).get(path)
            server(node).set(path, str(int(value or 0) + operation["value"]).encode(), stat.version)
        case other:
            sys.exit(f"unknown operation {other}")
    return None


def main() -> None:
    for line in sys.stdin:
        # Kazoo sends heartbeats in the background, which would keep an abandoned lock forever.
        for holder in [holder for holder, lease in leases.items() if lease.end < time.monotonic()]:
            release(holder)
        try:
            answer = {"type": "ok", "value": execute(json.loads(line))}
        except (BadVersionError, NoSession) as error:
            answer = {"type": "fail", "error": repr(error)}
        except (KazooException, KazooTimeoutError) as error:
            answer = {"type": "unknown", "error": repr(error)}
        print(json.dumps(answer), flush=True)


main()
