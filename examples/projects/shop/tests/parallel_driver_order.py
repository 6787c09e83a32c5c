#!/usr/bin/env python3
"""Places a few orders, and leaves a file for each one that the shop has accepted."""

import http.client
import pathlib
import random

for _ in range(random.randint(1, 8)):
    order = f"order-{random.getrandbits(48):012x}"
    try:
        web = http.client.HTTPConnection("web", 8000, timeout=2)
        web.request("POST", f"/orders/{order}")
        if web.getresponse().status == 200:
            pathlib.Path(order).touch()
    except (OSError, http.client.HTTPException) as error:
        print(order, "may have failed:", error)
        break
