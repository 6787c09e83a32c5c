"""Hosts in network namespaces of their own, around a router that loses and delays the packets between them.

The calling process becomes the router, and its own traffic is never lost. No namespace has a name or a route to
anywhere else, so all of them end with the process.
"""

import asyncio
import fcntl
import os
import struct
import subprocess
import time

TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x0001, 0x1000
# No process outlives this many seconds, even if its parent is killed.
LIFETIME = "300"


def run(line, text=None):
    subprocess.run(line.split(), input=text, text=True, check=True, stdout=subprocess.DEVNULL)


def address(host):
    return f"10.96.{host}.2"


class Lab:
    def __init__(self, hosts, congestion):
        interfaces = subprocess.check_output(["ip", "-oneline", "address"], text=True)
        assert not interfaces, "start this with `unshare --net`"
        run("sysctl net.ipv4.ip_forward=1")
        run("ip link set lo up")

        self.hosts = [subprocess.Popen(["unshare", "--net", "sleep", LIFETIME]) for _ in range(hosts)]
        self.programs = []
        for number, host in enumerate(self.hosts):
            while os.readlink(f"/proc/{host.pid}/ns/net") == os.readlink("/proc/self/ns/net"):
                time.sleep(0.01)

            run(f"ip link add name host{number} type veth peer name eth0 netns {host.pid}")
            run(f"ip address add 10.96.{number}.1/24 dev host{number}")
            run(f"ip link set host{number} up")
            for line in [
                f"address add {address(number)}/24 dev eth0",
                "link set eth0 up",
                "link set lo up",
                f"route add 10.96.0.0/16 via 10.96.{number}.1 congctl {congestion}",
            ]:
                run(f"nsenter --target {host.pid} --net ip {line}")

    def start(self, host, command, **options):
        inside = ["nsenter", "--target", str(self.hosts[host].pid), "--net", "timeout", "--signal=KILL", LIFETIME]
        program = subprocess.Popen(inside + command, start_new_session=True, **options)
        self.programs.append(program)
        return program

    def kill(self, program):
        if program.poll() is None:
            os.killpg(program.pid, 9)
            program.wait()

    def close(self):
        for program in self.programs:
            self.kill(program)
        for host in self.hosts:
            host.kill()
            host.wait()

    def lose(self, percent):
        self._drop([f'iifname "host*" numgen random mod 100 < {percent}'] if percent else [])

    def isolate(self, host):
        self._drop([f"ip saddr {address(host)}", f"ip daddr {address(host)}"])

    def _drop(self, matches):
        rules = "".join(f"{match} drop; " for match in matches)
        chain = f"chain between {{ type filter hook forward priority 0; {rules}}}"
        run("nft --file -", f"flush ruleset\ntable ip lab {{ {chain}; }}\n")

    def delay(self, seconds):
        """Sends the packets between hosts through this process. Not every kernel has netem."""
        device = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
        fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH", b"detour", IFF_TUN | IFF_NO_PI))
        run("sysctl net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.detour.rp_filter=0")
        run("ip link set detour up")
        run("ip route add default dev detour table 1")
        for number in range(len(self.hosts)):
            run(f"ip rule add iif host{number} table 1")

        loop = asyncio.get_running_loop()
        loop.add_reader(device, lambda: loop.call_later(seconds, os.write, device, os.read(device, 1 << 16)))
