"""An HTTP server with one long page, and with the argument `fetch` a client that checks it."""

import http.server
import sys
import urllib.request

PAGE = "".join(f"line {number}\n" for number in range(6000)).encode()


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.send_header("Content-Length", str(len(PAGE)))
        self.end_headers()
        self.wfile.write(PAGE)


if sys.argv[1:] == ["fetch"]:
    assert urllib.request.urlopen("http://n1/page").read() == PAGE
else:
    http.server.ThreadingHTTPServer(("", 80), Handler).serve_forever()
