"""The web service: `POST /orders/ID` queues an order, and `GET /charges` lists those that are paid."""

import json
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from services import ERRORS, connect, queue


def charges() -> list[str]:
    with connect() as database:
        return [order for (order,) in database.execute("select order_id from charges")]


class Shop(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        self.answer(lambda: queue.lpush("orders", self.path.removeprefix("/orders/")))

    def do_GET(self) -> None:
        self.answer(charges)

    def answer(self, work: Callable[[], object]) -> None:
        try:
            status, body = 200, json.dumps(work())
        except ERRORS as error:
            status, body = 503, json.dumps(str(error))
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body.encode())


ThreadingHTTPServer(("", 8000), Shop).serve_forever()
