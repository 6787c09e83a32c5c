"""The real servers: how to start a cluster with its defaults, write once, and find its leader."""

import asyncio
import json

from lab import address


class Etcd:
    port = 2379
    # After a timeout, the next answer on a connection of HTTP would be that of the old request.
    keeps_connections = False

    @staticmethod
    def command(member, members, folder):
        def url(host, port):
            return f"http://{address(host)}:{port}"

        cluster = ",".join(f"m{other}={url(other, 2380)}" for other in range(members))
        options = {"name": f"m{member}", "data-dir": folder, "initial-cluster": cluster}
        options |= dict.fromkeys(["listen-peer-urls", "initial-advertise-peer-urls"], url(member, 2380))
        options |= dict.fromkeys(["listen-client-urls", "advertise-client-urls"], url(member, 2379))
        return ["etcd"] + [f"--{key}={value}" for key, value in options.items()]

    @staticmethod
    async def post(connection, path, body):
        reader, writer = connection
        writer.write(f"POST /v3/{path} HTTP/1.1\r\nHost: etcd\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
        status, *headers = (await reader.readuntil(b"\r\n\r\n")).decode().lower().split("\r\n")
        if status.split()[1] != "200":
            raise ConnectionError(status)
        length = next(header for header in headers if header.startswith("content-length:"))
        return json.loads(await reader.readexactly(int(length.split(":")[1])))

    async def greet(self, connection):
        pass

    async def prepare(self, connection, members):
        pass

    async def write(self, connection):
        await self.post(connection, "kv/put", '{"key": "a2V5", "value": "dmFsdWU="}')

    async def leads(self, connection, member):
        status = await self.post(connection, "maintenance/status", "{}")
        return status["leader"] == status["header"]["member_id"]


class Nats:
    port = 4222
    keeps_connections = True

    def __init__(self):
        self.inboxes, self.requests = {}, 0

    @staticmethod
    def command(member, members, folder):
        routes = ",".join(f"nats://{address(other)}:6222" for other in range(members))
        options = {"server_name": f"m{member}", "store_dir": folder, "cluster_name": "lab", "routes": routes}
        options["cluster"] = f"nats://{address(member)}:6222"
        return ["nats-server", "--jetstream"] + [f"--{key}={value}" for key, value in options.items()]

    async def greet(self, connection):
        # The other servers must know of an inbox before a reply can reach it, so one wildcard covers all of a server.
        reader, writer = connection
        server = json.loads((await reader.readline()).removeprefix(b"INFO "))["server_name"]
        self.inboxes[writer] = f"inbox.{server}"
        writer.write(f'CONNECT {{"verbose": false}}\r\nSUB inbox.{server}.* 1\r\n'.encode())

    async def request(self, connection, subject, body):
        reader, writer = connection
        self.requests += 1
        inbox = f"{self.inboxes[writer]}.{self.requests}"
        writer.write(f"PUB {subject} {inbox} {len(body)}\r\n{body}\r\n".encode())
        while True:
            words = (await reader.readuntil(b"\r\n")).decode().split()
            if words == ["PING"]:
                writer.write(b"PONG\r\n")
            elif words[0] == "MSG":
                reply = await reader.readexactly(int(words[-1]) + 2)
                if words[1] == inbox:
                    break

        if "error" in (reply := json.loads(reply)):
            raise ConnectionError(reply["error"])
        return reply

    async def prepare(self, connection, members):
        stream = {"name": "log", "subjects": ["log"], "num_replicas": members}
        await asyncio.wait_for(self.request(connection, "$JS.API.STREAM.CREATE.log", json.dumps(stream)), 3)

    async def write(self, connection):
        await self.request(connection, "log", "value")

    async def leads(self, connection, member):
        info = await self.request(connection, "$JS.API.STREAM.INFO.log", "")
        return info["cluster"]["leader"] == f"m{member}"


SYSTEMS = {"etcd": Etcd, "nats": Nats}
