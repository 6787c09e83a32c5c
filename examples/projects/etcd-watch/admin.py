"""The actions of an administrator on the local member. Further arguments name the other members."""

import os
import random
import shutil
import socket
import sys

from gateway import Member, encode

action, *peers = sys.argv[1:]
local = Member("localhost", timeout=5)
url = f"http://{socket.gethostname()}:2380"


def remove(peer: Member) -> None:
    for member in peer.call("cluster/member/list")["members"]:
        if member["peerURLs"] == [url]:
            peer.call("cluster/member/remove", ID=member["ID"])


match action:
    case "compact":
        local.call("kv/compaction", revision=local.call("kv/range", key=encode("any"))["header"]["revision"])
    case "defragment":
        local.call("maintenance/defragment")
    case "remove":
        remove(Member(random.choice(peers), timeout=5))
    case "add":
        # An earlier attempt may have got halfway, so each one starts from the beginning.
        peer = Member(random.choice(peers), timeout=5)
        remove(peer)
        shutil.rmtree("etcd", ignore_errors=True)
        os.sync()
        peer.call("cluster/member/add", peerURLs=[url])
    case _:
        sys.exit(f"unknown action {action}")
