"""Passes the workloads `watch` and `lock` to etcd. It checks nothing itself."""

import json
import math
import sys

from gateway import Json, Member, Watch, decode, encode


def events(watch: Watch) -> Json:
    answer: Json = {"type": "ok", "value": []}
    for response in watch.poll(0.15):
        for pair in (event["kv"] for event in response.get("events", [])):
            value = decode(pair["value"]) if "value" in pair else None
            answer["value"].append({"revision": pair["mod_revision"], "key": decode(pair["key"]), "value": value})
        if "compact_revision" in response:
            answer["compacted"] = response["compact_revision"]
        elif response.get("canceled"):
            raise OSError("etcd has cancelled the watch")
    return answer


def acquire(etcd: Member, operation: Json) -> object:
    """The lock is a key that ends with its lease. Its revision is the fencing token."""
    key, lease = encode(operation["key"]), operation["holder"]
    etcd.call("lease/grant", ID=lease, TTL=math.ceil(operation["ttl_ms"] / 1000))
    is_free = {"key": key, "target": "CREATE", "create_revision": 0}
    reply = etcd.call("kv/txn", compare=[is_free], success=[{"request_put": {"key": key, "lease": lease}}])
    return reply["header"]["revision"] if reply.get("succeeded") else False


def call(etcd: Member, operation: Json) -> object:
    key = encode(operation["key"])
    match operation["f"]:
        case "write":
            return etcd.call("kv/put", key=key, value=encode(operation["value"]))["header"]["revision"]
        case "remove":
            reply = etcd.call("kv/deleterange", key=key)
            return reply["header"]["revision"] if "deleted" in reply else None
        case "acquire":
            return acquire(etcd, operation)
        case "renew":
            return int(etcd.call("lease/keepalive", ID=operation["holder"]).get("TTL", 0)) > 0
        case "release":
            etcd.call("lease/revoke", ID=operation["holder"])
            return None
        case other:
            sys.exit(f"unknown operation {other}")


def main() -> None:
    for line in sys.stdin:
        operation = json.loads(line)
        try:
            if operation["f"] == "resume":
                watch = Watch(operation["node"], operation["from"])
            if operation["f"] in ("resume", "watch"):
                answer = events(watch)
            else:
                answer = {"type": "ok", "value": call(Member(operation["node"]), operation)}
        except OSError as error:
            answer = {"type": "unknown", "error": str(error)}
        print(json.dumps(answer), flush=True)


main()
