"""Makes a replica set of the nodes in the arguments, and waits for its first primary."""

import sys
from typing import Any

import pymongo

members = [{"_id": number, "host": name} for number, name in enumerate(sys.argv[1:])]
settings = {"electionTimeoutMillis": 2000, "heartbeatIntervalMillis": 500}
first: pymongo.MongoClient[dict[str, Any]] = pymongo.MongoClient("localhost", directConnection=True)
first.admin.command("replSetInitiate", {"_id": "rs", "members": members, "settings": settings})

cluster: pymongo.MongoClient[dict[str, Any]] = pymongo.MongoClient(sys.argv[1:], replicaSet="rs", w=len(members))
cluster.test.create_collection("kv")
