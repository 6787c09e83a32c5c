"""Charges the orders in the queue. An order stays in the list `taken` until it is paid, so that none is lost."""

import os
import time
import uuid

import psycopg
from antithesis.assertions import always, sometimes  # type: ignore[import-untyped]
from services import ERRORS, connect, queue


def charge(database: psycopg.Connection, order: str) -> None:
    # The mistake: a second attempt gets a new ID, so the database cannot recognise it.
    charge_id = order if os.environ["REPAIRED"] == "yes" else str(uuid.uuid4())
    database.execute("insert into charges values (%s, %s) on conflict do nothing", [charge_id, order])

    charges = database.execute("select id from charges where order_id = %s", [order]).fetchall()
    always(len(charges) == 1, "an order is charged once", {"order": order, "charges": len(charges)})


def work(database: psycopg.Connection) -> None:
    while True:
        unfinished = queue.lindex("taken", -1)
        sometimes(unfinished is not None, "the worker resumes an unfinished order", {})
        if order := unfinished or queue.blmove("orders", "taken", 1, "RIGHT", "LEFT"):
            charge(database, str(order))
            queue.lrem("taken", 1, str(order))


print("waiting for orders")
while True:
    try:
        with connect() as connection:
            work(connection)
    except ERRORS as error:
        print("trying again after:", error)
        time.sleep(0.5)
