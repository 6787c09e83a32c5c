"""A replicated dictionary on PySyncObj. The arguments are the host of this node, and those of its peers."""

import json
import os
import socketserver
import sys
import threading

from pysyncobj import SyncObj, SyncObjConf, SyncObjException  # type: ignore[import-untyped]
from pysyncobj.batteries import ReplDict  # type: ignore[import-untyped]

RAFT_PORT, CLIENT_PORT = 7001, 7000
ROLES = ["follower", "candidate", "leader"]

values = ReplDict()


class Client(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        for line in self.rfile:
            operation = json.loads(line)
            try:
                if operation["f"] == "put":
                    value = values.set(operation["key"], operation["value"], sync=True, timeout=1)
                else:
                    # `get` would read the local copy. This call goes through the log.
                    value = values.setdefault(operation["key"], None, sync=True, timeout=1)
                answer = {"type": "ok", "value": value}
            except SyncObjException as error:
                answer = {"type": "unknown", "error": str(error.errorCode)}
            self.wfile.write(json.dumps(answer).encode() + b"\n")


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = True


def report_role(_: int, new: int) -> None:
    print("becomes", ROLES[new], flush=True)


def end_process(failure: threading.ExceptHookArgs) -> None:
    """Without the thread of the library, this node would stay up and never serve again."""
    print(f"{failure.exc_type.__name__}: {failure.exc_value}", flush=True)
    os._exit(1)


threading.excepthook = end_process
own, *peers = [f"{host}:{RAFT_PORT}" for host in sys.argv[1:]]
settings = SyncObjConf(journalFile="journal", fullDumpFile="dump", connectionRetryTime=1, onStateChanged=report_role)
# The library stops when nothing refers to this object.
node = SyncObj(own, peers, settings, consumers=[values])
Server(("127.0.0.1", CLIENT_PORT), Client).serve_forever()
