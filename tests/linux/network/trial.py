"""Measures one condition once, and prints the latencies in seconds as JSON. `compare.py` starts it."""

import asyncio
import json
import random
import socket
import subprocess
import sys
import tempfile
import time

from lab import Lab, address
from systems import SYSTEMS

DEADLINE = 1.0
ERRORS = (OSError, asyncio.IncompleteReadError)


class Clients:
    """The open load of charts: requests go to the member that has served last, and are never sent twice."""

    def __init__(self, system, members, first, timeout):
        self.system, self.members, self.timeout = system, members, timeout
        self.member, self.served_at = first, 0.0
        self.idle = [[] for _ in range(members)]

    async def connect(self, member):
        while self.idle[member]:
            reader, writer = connection = self.idle[member].pop()
            if not reader.at_eof() and not reader.exception():
                return connection
            writer.close()

        connection = await asyncio.open_connection(address(member), self.system.port)
        await self.system.greet(connection)
        return connection

    async def use(self, member, action):
        """Returns the result of an action on a connection. One that has failed is not used again."""
        connection = await self.connect(member)
        try:
            result = await action(connection)
        except asyncio.CancelledError:
            # NATS announces each new connection to the other servers, so failures would feed themselves.
            if self.system.keeps_connections:
                self.idle[member].append(connection)
            else:
                connection[1].close()
            raise
        except BaseException:
            connection[1].close()
            raise
        self.idle[member].append(connection)
        return result

    def leave_if_silent(self, member, since):
        if self.member == member and self.served_at <= since:
            self.member = (member + 1) % self.members

    async def write(self):
        member, loop = self.member, asyncio.get_running_loop()
        while True:
            silence = loop.call_later(self.timeout, self.leave_if_silent, member, time.monotonic())
            try:
                await self.use(member, self.system.write)
            except ConnectionRefusedError:
                silence.cancel()
                await asyncio.sleep(random.uniform(0.01, 0.05))
                member = (member + 1) % self.members
            else:
                self.member, self.served_at = member, time.monotonic()
                return

    async def load(self, rate, seconds):
        """Returns the arrival of each request, and its latency if it has succeeded in time."""

        async def request(arrival):
            await asyncio.sleep(start + arrival - time.monotonic())
            began = time.monotonic()
            try:
                await asyncio.wait_for(self.write(), DEADLINE)
            except ERRORS:
                return arrival, None
            return arrival, time.monotonic() - began

        start = time.monotonic()
        return await asyncio.gather(*(request((turn + random.random()) / rate) for turn in range(rate * seconds)))


async def until_it_works(clients, member, action):
    for _ in range(40):
        try:
            return await asyncio.wait_for(clients.use(member, action), 3)
        except ERRORS:
            await asyncio.sleep(0.5)
    raise SystemExit("the cluster does not start")


async def of_cluster(lab, condition, turn, folder):
    system, members, rate = SYSTEMS[condition["system"]](), condition["members"], condition["rate"]
    quiet = {"stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL}
    servers = [lab.start(it, system.command(it, members, f"{folder}/{it}"), **quiet) for it in range(members)]

    clients = Clients(system, members, turn % members, condition["timeout"])
    await until_it_works(clients, 0, lambda connection: system.prepare(connection, members))
    for member in range(members):
        await until_it_works(clients, member, system.write)
        if system.keeps_connections:
            pool = [await clients.connect(member) for _ in range(rate + 5)]
            clients.idle[member] += pool
    calm = [latency for _, latency in await clients.load(rate, 2)]

    if not condition["fault"]:
        lab.lose(condition["loss"])
        requests = await clients.load(rate, 30)
        return {"calm": calm, "latencies": [latency for arrival, latency in requests if arrival >= 5]}

    leads = [await clients.use(it, lambda connection, it=it: system.leads(connection, it)) for it in range(members)]
    load = asyncio.create_task(clients.load(rate, 12))
    await asyncio.sleep(2 + random.random())
    if condition["fault"] == "kill":
        lab.kill(servers[leads.index(True)])
    else:
        await asyncio.to_thread(lab.isolate, leads.index(True))

    successes = sorted(arrival + latency for arrival, latency in await load if latency is not None)
    return {"calm": calm, "outage": max(later - one for one, later in zip(successes, [*successes[1:], 12]))}


async def of_stream(lab, condition):
    receiver = lab.start(1, [sys.executable, __file__, "receive"], stdout=subprocess.PIPE, text=True)
    await asyncio.to_thread(receiver.stdout.readline)
    sender = lab.start(0, [sys.executable, __file__, "send", str(condition["rate"])])

    await asyncio.sleep(3)
    lab.lose(condition["loss"])
    lossy_from = time.monotonic()
    await asyncio.sleep(30 + DEADLINE)
    # A sender without its receiver would print an error.
    lab.kill(sender)
    lab.kill(receiver)

    # The kill can cut off the last line.
    messages = [[float(word) for word in line.split()] for line in receiver.stdout if line.endswith("\n")]
    latencies = [latency for sent, latency in messages if 5 <= sent - lossy_from < 30 and latency <= DEADLINE]
    late = [None] * (25 * condition["rate"] - len(latencies))
    return {"calm": [latency for sent, latency in messages if sent < lossy_from - 0.5], "latencies": latencies + late}


def send(rate):
    with socket.create_connection((address(1), 9000)) as connection:
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        start = time.monotonic()
        for turn in range(40 * rate):
            time.sleep(max(0, start + turn / rate - time.monotonic()))
            connection.sendall(f"{time.monotonic():23.6f}\n".encode())


def receive():
    with socket.create_server((address(1), 9000)) as listener:
        print("ready", flush=True)
        for line in listener.accept()[0].makefile():
            print(float(line), time.monotonic() - float(line), flush=True)


async def measure(condition, turn):
    lab = Lab(condition["members"], condition["congestion"])
    try:
        if condition["round_trip_ms"]:
            lab.delay(condition["round_trip_ms"] / 2000)
        if condition["system"] == "stream":
            return await of_stream(lab, condition)

        # The data stays in memory, so that the disk of this host adds no noise.
        with tempfile.TemporaryDirectory(dir="/dev/shm", ignore_cleanup_errors=True) as folder:
            try:
                return await of_cluster(lab, condition, turn, folder)
            finally:
                lab.close()
    finally:
        lab.close()


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["send", rate]:
            send(int(rate))
        case ["receive"]:
            receive()
        case [condition, turn]:
            print(json.dumps(asyncio.run(measure(json.loads(condition), int(turn)))))
