"""Keeps each key in a row of the table `kv`, on the primary."""

import json
import sys
from typing import Any

import psycopg

INSERT = "insert into kv values (%(key)s, array[%(value)s]) on conflict (k) do update set v = "
STATEMENTS = {
    "get": "select v from kv where k = %(key)s",
    "put": INSERT + "excluded.v",
    "append": INSERT + "kv.v || excluded.v",
}


def main() -> None:
    connection = None
    for line in sys.stdin:
        operation = json.loads(line)
        answer: dict[str, Any]
        try:
            connection = connection or psycopg.connect("host=n1 user=postgres", autocommit=True)
            cursor = connection.execute(STATEMENTS[operation["f"]], operation)
            row = cursor.fetchone() if operation["f"] == "get" else None
            answer = {"type": "ok", "value": row[0] if row else None}
        except psycopg.Error as error:
            # Without a connection, nothing was sent.
            answer = {"type": "unknown" if connection else "fail", "error": str(error)}
            connection = None
        print(json.dumps(answer), flush=True)


main()
