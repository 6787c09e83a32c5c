"""Adds rows to SQLite with a journal mode and a level of syncs, or with `check` looks for those on its input."""

import sqlite3
import sys

database = sqlite3.connect("rows.db", isolation_level=None)
if sys.argv[1] == "check":
    assert database.execute("pragma integrity_check").fetchone() == ("ok",)
    for line in sys.stdin:
        assert database.execute("select 1 from rows where key = ?", [int(line)]).fetchone(), f"{line.strip()} is lost"
else:
    database.execute(f"pragma journal_mode = {sys.argv[1]}")
    database.execute(f"pragma synchronous = {sys.argv[2]}")
    database.execute("create table rows (key, value)")
    for key in range(2):
        database.execute("insert into rows values (?, ?)", [key, "x" * 3000])
        print(key, flush=True)
