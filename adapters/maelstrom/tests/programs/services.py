#!/usr/bin/env python3
"""Serves Maelstrom's workloads with its services: the whole state is one value, which compare-and-set replaces.

The first argument names the store. Only lin-kv is strong enough.
"""
import copy
import json
import sys

store, waiting, calls = sys.argv[1], {}, 0


def execute(state, body):
    kind = body["type"]
    if kind == "generate":
        state["id"] = state.get("id", 0) + 1
        return {"id": state["id"]}
    if kind == "add":
        state["value"] = state.get("value") or ([] if "element" in body else 0)
        state["value"] += [body["element"]] if "element" in body else body["delta"]
    if kind == "read":
        return {"value": state.get("value")}
    if kind == "send":
        state.setdefault(body["key"], []).append(body["msg"])
        return {"offset": len(state[body["key"]]) - 1}
    if kind == "poll":
        return {"msgs": {key: list(enumerate(state.get(key, [])))[first:] for key, first in body["offsets"].items()}}
    if kind == "commit_offsets":
        state.setdefault("committed", {}).update(body["offsets"])
    if kind == "list_committed_offsets":
        return {"offsets": {key: offset for key, offset in state.get("committed", {}).items() if key in body["keys"]}}
    for step in body.get("txn", []):
        f, key, value = step[0], str(step[1]), step[2]
        if f == "r":
            step[2] = state.get(key)
        else:
            state[key] = value if f == "w" else state.get(key, []) + [value]
    return {"txn": body["txn"]} if kind == "txn" else {}


def serve(client, body):
    """Yields messages to send. After a message to a service, it continues with the answer."""
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "echo":
        first = yield "lin-tso", {"type": "ts"}
        second = yield "lin-tso", {"type": "ts"}
        assert first["ts"] < second["ts"]
        reply["echo"] = body["echo"] if store == "lin-kv" else "something else"
    elif body["type"] != "init":
        old = (yield store, {"type": "read", "key": "state"}).get("value", {})
        new = copy.deepcopy(old)
        reply.update(execute(new, body))
        swap = {"type": "cas", "key": "state", "from": old, "to": new, "create_if_not_exists": True}
        if new != old and (yield store, swap)["type"] == "error":
            reply = {"type": "error", "code": 30, "in_reply_to": body["msg_id"]}
    yield client, reply


for line in sys.stdin:
    message = json.loads(line)
    answer = message["body"] if "in_reply_to" in message["body"] else None
    task = waiting.pop(answer["in_reply_to"]) if answer else serve(message["src"], message["body"])
    dest, body = task.send(answer)
    if "in_reply_to" not in body:
        body["msg_id"] = calls = calls + 1
        waiting[calls] = task
    print(json.dumps({"src": message["dest"], "dest": dest, "body": body}), flush=True)
