"""Keeps each key in a document of `test.kv`, with majority writes and linearizable reads."""

import json
import sys
from typing import Any

import pymongo

Document = dict[str, Any]


def perform(client: pymongo.MongoClient[Document], operation: Document) -> Document:
    hello = client.admin.command("hello")
    if not hello["isWritablePrimary"]:
        return {"type": "fail", "redirect": hello.get("primary")}

    key = {"_id": operation["key"]}
    if operation["f"] == "get":
        return {"type": "ok", "value": (client.test.kv.find_one(key) or {}).get("v")}

    value = operation["value"]
    change = {"$set": {"v": [value]}} if operation["f"] == "put" else {"$push": {"v": value}}
    client.test.kv.update_one(key, change, upsert=True)
    return {"type": "ok"}


def main() -> None:
    client: pymongo.MongoClient[Document] = pymongo.MongoClient(
        "localhost", directConnection=True, retryWrites=False, w="majority", readConcernLevel="linearizable"
    )
    for line in sys.stdin:
        try:
            answer = perform(client, json.loads(line))
        except pymongo.errors.PyMongoError as error:
            answer = {"type": "unknown", "error": str(error)}
        print(json.dumps(answer), flush=True)


main()
