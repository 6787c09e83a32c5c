#!/usr/bin/env python3
"""Waits until every accepted order is charged."""

import glob
import http.client
import json
import time
import urllib.request

from antithesis.assertions import always  # type: ignore[import-untyped]

unpaid, deadline = set(glob.glob("order-*")), time.monotonic() + 45
while unpaid and time.monotonic() < deadline:
    time.sleep(1)
    try:
        unpaid -= set(json.load(urllib.request.urlopen("http://web:8000/charges", timeout=5)))
    except (OSError, http.client.HTTPException) as error:
        print("the shop is not back yet:", error)

always(not unpaid, "every accepted order is charged in the end", {"unpaid": sorted(unpaid)[:5]})
