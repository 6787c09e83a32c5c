"""Passes the workloads `list-append`, `rw-register` and `bank` to PostgreSQL, at the isolation level in LEVEL."""

import json
import os
import sys
from typing import Any

import psycopg

Json = dict[str, Any]

UPSERT = "insert into lists values (%s, array[%s]) on conflict (key) do update set value = "
WRITES = {"w": UPSERT + "excluded.value", "append": UPSERT + "lists.value || excluded.value"}


def connect() -> psycopg.Connection:
    database = psycopg.connect("host=database user=postgres connect_timeout=2 tcp_user_timeout=2000")
    database.isolation_level = psycopg.IsolationLevel[os.environ["LEVEL"].upper().replace(" ", "_").replace("-", "_")]
    return database


def select(database: psycopg.Connection, query: str, key: object) -> Any:
    row = database.execute(query, [key]).fetchone()
    return row[0] if row else None


def execute(database: psycopg.Connection, operation: Json) -> object:
    match operation["f"]:
        case "txn":
            for step in operation["value"]:
                if step[0] == "r":
                    step[2] = select(database, "select value from lists where key = %s", step[1])
                else:
                    database.execute(WRITES[step[0]], step[1:])
            return operation["value"]
        case "read":
            return [select(database, "select balance from accounts where id = %s", account) for account in range(8)]
        case "transfer":
            database.execute("update accounts set balance = balance - %(amount)s where id = %(from)s", operation)
            database.execute("update accounts set balance = balance + %(amount)s where id = %(to)s", operation)
            return None
        case other:
            sys.exit(f"unknown operation {other}")


def main() -> None:
    database = None
    for line in sys.stdin:
        is_committing = False
        try:
            if database is None or database.closed:
                database = connect()
            with database.transaction():
                answer: Json = {"type": "ok", "value": execute(database, json.loads(line))}
                is_committing = True
        except psycopg.Error as error:
            # Only a commit without a clear answer may have had an effect.
            is_open = is_committing and not isinstance(error, psycopg.errors.SerializationFailure)
            answer = {"type": "unknown" if is_open else "fail", "error": str(error)}
        print(json.dumps(answer), flush=True)


main()
