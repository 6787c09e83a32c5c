#!/usr/bin/env python3
"""Tests the time limits: no scenario of a correct protocol may fail, whatever its settings.

A hunt draws curated features, which fit the limits. This draws every option and a life cycle independently, as users do.
Scenario N of a protocol always has the same content, and the seed N. `valid` marks a rule that the program enforces, and
`assumed` an assumption that the manual states.
"""

import argparse
import json
import math
import random
import subprocess
import sys
import tempfile
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path
from typing import Any

Json = dict[str, Any]
BATCH = 100
LOGS = ("raft", "multi-paxos")
FACTS = {
    "raft": "Elected Voted Appended Committed", "multi-paxos": "Elected Accepted Decided",
    "hash-table": "Adopted Stored Transferred", "two-phase-commit": "Began Prepared Decided",
    "paxos": "Promised Accepted Learned", "hash-ring": "Ordered Noted",
}
SHAPES = ["any", "split", "swizzle", {"isolate": "random"}, {"one-way-in": "random"}, {"one-way-out": "random"}]


class Draw(random.Random):
    """Times are multiples of `base`, the shortest timeout in microseconds. Amounts are log-uniform."""
    base = 0

    def log(self, low: float, high: float) -> float: return math.exp(self.uniform(math.log(low), math.log(high)))
    def count(self, low: int, high: int) -> int: return int(self.log(low, high + 1))
    def coin(self, chance: float = 0.5) -> bool: return self.random() < chance
    def maybe(self, value: Any, otherwise: Any = None) -> Any: return value if self.coin() else otherwise
    def share(self, low: float, high: float) -> float: return round(self.log(low, high), 3)
    def us(self, factor: float) -> str: return f"{int(self.base * factor)}us"
    def time(self, low: float, high: float) -> str: return self.us(self.log(low, high))
    def span(self, low: float, high: float) -> list[str]: return [self.us(x) for x in sorted(self.log(low, high) for _ in "ab")]
    def some(self, nodes: list[str], least: int = 1) -> list[str]: return sorted(self.sample(nodes, self.randint(least, len(nodes))))


def options(d: Draw, protocol: str, nodes: list[str]) -> Json:
    n = len(nodes)
    zones = d.maybe({f"z{i}": nodes[i::k] for k in [d.randint(1, n)] for i in range(k)}, {})
    if protocol in LOGS:
        c: Json = {"batch": d.count(1, 64), "election_timeout": [d.us(1), d.time(1.3, 3)], "heartbeat": d.time(0.1, 0.5),
                   "snapshot_every": d.maybe(d.count(1, 100)), "reads": d.choice(["log", "lease", "read-index" if protocol == "raft" else "quorum"]),
                   "sometimes": {key: d.maybe(d.share(0.01, 0.5), 0) for key in ("single_entry", "snapshot_now")}}
        if protocol == "multi-paxos":
            return c | {"alpha": d.maybe(d.count(1, 64))}
        c |= {key: d.coin() for key in ("check_quorum", "fast_backtracking", "lazy_append", "pre_vote")}
        c["check_quorum"] |= c["reads"] == "lease"  # valid
        return c | {"clock_drift": d.maybe(d.count(100, 300_000), 0), "max_inflight": d.maybe(d.count(1, 16)), "transfer": d.maybe(d.span(2, 20))}
    if protocol == "hash-table":
        copies = d.randint(1, n)
        writes = d.randint(1, copies)
        return {"copies": copies, "writes": writes, "reads": d.randint(copies - writes + 1, copies),  # valid
                "anti_entropy": d.time(0.5, 5), "gossip": d.time(0.2, 2), "master": d.choice(nodes),  # assumed: anti-entropy is on
                "partitions": d.count(1, 32), "patience": d.us(1), "read_repair": d.coin(), "suspect_after": d.count(2 * n + 6, 40),  # valid
                "virtual_nodes": d.count(1, 32), "write_back": d.coin(), "zones": list(zones.values())}
    if protocol == "two-phase-commit":
        return {"cooperative": d.coin(), "vote_timeout": d.us(1), "decision_timeout": d.time(0.5, 5), "resend": d.time(0.5, 5)}
    if protocol == "paxos":  # assumed: back-off and catching up are on, and no coin chooses the leaders
        acceptors, roles = n, d.maybe("collocated") if n > 1 else "collocated"
        if not roles:
            acceptors = d.randint(1, n - 1)
            proposers = d.randint(1, n - acceptors)
            roles = {"apart": {"proposers": proposers, "acceptors": acceptors, "learners": n - acceptors - proposers}}
        first = d.randint(1, acceptors)
        quorums = d.maybe({"phase1_quorum": first, "phase2_quorum": d.randint(acceptors - first + 1, acceptors)}, {})  # valid
        return {"backoff": d.time(0.05, 2), "catch_up": d.time(0.3, 5), "patience": d.us(1), "roles": roles, **quorums}
    gossip = d.log(0.2, 1)
    return {"gossip": d.us(gossip), "evict_after": d.maybe(d.time(2.1 * n * gossip, 10 * n * gossip)),  # valid
            "hash_bits": d.randint(1, 64), "keys": d.count(1, 256), "replicas": d.randint(1, 5), "slack": d.count(1, 100),
            "placement": d.choice(["ring", "jump", "rendezvous", "bounded-load", "modulo"]), "virtual_nodes": d.count(1, 64),
            "weights": d.maybe({node: d.count(1, 4) for node in d.some(nodes)}, {}), "zones": zones}


def life_cycle(d: Draw, protocol: str, nodes: list[str], config: Json, length: float) -> list[Json]:
    """A few changes of the members, and sometimes one node that never returns."""
    faults: list[Json] = []
    sets = [nodes]
    if protocol not in ("paxos", "two-phase-commit"):
        least = config.get("copies", 1)  # valid
        sets = [d.maybe(d.some(nodes, least), nodes)]
        for at in sorted(d.uniform(0, length) for _ in range(d.randint(0, 4))):
            node = d.choice(nodes)
            wanted = sorted(set(sets[-1]) ^ {node}) if protocol == "hash-ring" or d.coin() else d.some(nodes, least)
            if len(wanted) >= least and wanted != sets[-1]:
                verb = "join" if node in wanted else "leave"
                faults.append({verb: node, "at": d.us(at)} if protocol == "hash-ring" else {"members": ",".join(wanted), "at": d.us(at)})
                sets.append(wanted)
        if faults or sets[0] != nodes:
            config["voters" if protocol in LOGS else "members"] = sets[0]
            config |= {"reads": "log"} if protocol == "multi-paxos" else {}  # valid
        if protocol == "raft" and faults and d.coin():
            config["membership"] = {"every": "100ms", "sets": [sets[0]], "single": True}
    dead = d.choice(nodes)
    # assumed: every configuration keeps a majority, and single changes pass through others than the wanted ones
    keeps_majority = all(len(members) >= 3 or dead not in members for members in sets) and "membership" not in config
    if protocol in LOGS and d.coin(0.4) and keeps_majority:
        faults.append({"crash": dead, "at": d.us(d.uniform(0, length)), "for": "forever"})
    return faults


def troubles(d: Draw, protocol: str, config: Json, length: float) -> list[Json]:
    """Faults that end. Each happens once, again and again, or after a fact."""
    drift = {"raft": config.get("clock_drift"), "multi-paxos": 40_000}[protocol] if config.get("reads") == "lease" else 100_000  # assumed
    faults: list[Json] = []
    for _ in range(d.randint(1, 6)):
        fact = {"whenever": d.choice(FACTS[protocol].split()), "after": ["0s", d.time(0.01, 1)], "cooldown": d.time(1, 10)}
        starts: list[Json] = [{"at": d.us(d.uniform(0, length))}, {"every": d.span(1, 15)}, fact]
        when = d.choice(starts) | {"for": d.span(0.1, 15)}
        who = d.choice(["random", "random", "all"] + ["leader"] * 2 * (protocol in LOGS) + ["emitter"] * 3 * ("whenever" in when))
        network = d.choice([{"loss": d.share(0.02, 0.7)}, {"duplication": d.share(0.02, 0.9)}, {"latency": ["0s", d.time(0.1, 3)]},
                            {"straggle": {"chance": d.share(0.02, 0.5), "for": d.span(0.3, 20)}},
                            {"replay": {"chance": d.share(0.02, 0.9), "after": d.span(0.3, 20)}}])
        shape = d.choice(SHAPES)
        shape = {way: "random" if who == "all" else who for way in shape} if isinstance(shape, dict) else shape
        crash = {"target": who, "unsynced": "any", **d.maybe({"inside": {"after-effects": [1, 10]}}, {})}
        clock = {"target": who, "change": {"drift": [f"-{drift}ppm", f"{drift}ppm"]}}
        kinds = [("crash", crash), ("pause", {"target": who}), ("partition", {"shape": shape}), ("hold", {"shape": shape}),
                 ("degrade", {"network": network})] + [("clock", clock)] * bool(drift)
        kind, keys = d.choices(kinds, [3, 1, 3, 1, 5, 1][:len(kinds)])[0]
        faults.append({kind: keys | when})
    return faults


def links(d: Draw, faults: list[Json]) -> Json:
    """What the network is like without faults. Half of the scenarios have only a latency."""
    is_tcp = d.coin(0.3) and not any("hold" in fault for fault in faults)
    choices: Json = {"loss": d.share(0.001, 0.05), "bandwidth": f"{d.count(1, 10_000)}MB/s", "processing": d.time(0.0001, 0.002)}
    chosen = {key: value for key, value in choices.items() if d.coin(0.4)} | ({"transport": "tcp"} if is_tcp else {})
    return chosen if d.coin(0.5) else {}


def scenario(protocol: str, number: int) -> Json:
    d = Draw(f"{protocol} {number}")
    d.base = d.count(100, 300) * 1000
    nodes = [f"n{i + 1}" for i in range(d.randint(1 + (protocol == "two-phase-commit"), 7))]  # valid
    config, length = options(d, protocol, nodes), d.log(10, 60)
    faults = life_cycle(d, protocol, nodes, config, length)
    faults += [f for f in troubles(d, protocol, config, length) if len(nodes) > 1 or not {"partition", "hold"} & f.keys()]  # valid
    timeout = d.log(2, 10)
    deadline = timeout * d.maybe(d.log(1, 10), 1)  # valid
    workload = {"clients": d.count(1, 8), "keys": d.count(1, 8), "think": d.maybe(["0s", d.time(0.05, 3)], "0s"), "mix": {},
                "roam": d.maybe(d.share(0.05, 1), 0), "timeout": d.us(timeout), "deadline": d.us(deadline)}
    return {"protocol": protocol, "nodes": len(nodes), "seeds": f"{number}..{number + 1}", "config": config, "plan": "calm",
            "network": {"latency": d.span(0.01, 0.08), "order": d.choice(["reordering", "fifo"])} | links(d, faults),  # assumed: timeouts are long enough
            "disk": {"sync": d.maybe(d.span(0.003, 0.04), "0s")}, "workload": workload, "faults": faults,
            "run": {"for": d.us(length), "events": 1_000_000}}


def sweep(program: str, protocol: str, numbers: range, kept: Path) -> int:
    """Returns the number of failures. Prints each, and keeps its scenario."""
    with tempfile.TemporaryDirectory() as batch:
        texts = {f"{protocol}-{number}": json.dumps(scenario(protocol, number)) for number in numbers}
        for name, text in texts.items():
            Path(batch, f"{name}.json").write_text(text)
        done = subprocess.run([program, "sweep", batch, "-q", "-j1", "--per-seed", "json"], capture_output=True, text=True)

    rows = [json.loads(line) for line in done.stdout.splitlines()]
    if len(rows) != len(numbers):
        raise RuntimeError(f"{len(rows)} of {len(numbers)} scenarios of {protocol} ran: {done.stderr}")
    failed = [row for row in rows if row["verdict"] not in ("pass", "vacuous")]
    for row in failed:
        name = Path(row["scenario"]).name
        kept.mkdir(parents=True, exist_ok=True)
        (kept / f"{name}.json").write_text(texts[name])
        print(kept / f"{name}.json", row["verdict"], row["cause"], sep="\t", flush=True)
    return len(failed)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("--first", type=int, default=0, help="the number of the first scenario (default: 0)")
    parser.add_argument("--count", type=int, default=2000, help="scenarios of each protocol (default: 2000)")
    parser.add_argument("--protocol", choices=FACTS, action="append", help="default: all")
    parser.add_argument("--keep", type=Path, default=Path("output/draws"), help="the folder for scenarios that fail")
    options = parser.parse_args()

    protocols = options.protocol or list(FACTS)
    numbers = range(options.first, options.first + options.count)
    batches = [numbers[at : at + BATCH] for at in range(0, len(numbers), BATCH)]
    with ProcessPoolExecutor() as pool:
        sweeps = [pool.submit(sweep, options.program, name, batch, options.keep) for name in protocols for batch in batches]
        failures = sum(one.result() for one in sweeps)
    print(f"{failures} of {len(protocols) * len(numbers)} scenarios fail")
    return int(failures > 0)


if __name__ == "__main__":
    sys.exit(main())
