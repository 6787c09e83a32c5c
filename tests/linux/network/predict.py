"""Asks the simulator for the figures of a condition. Times are in seconds."""

import csv
import json
import subprocess
import tempfile
from pathlib import Path

PRESETS = {"etcd": "raft/like-etcd", "nats": "raft/like-nats"}
AS_SERVER = str(Path(__file__).with_name("etcd.yaml"))


def options(settings):
    return [word for key, value in settings.items() for word in ["--set", f"{key}={value}"]]


def network(condition):
    # Clients stay next to the cluster, as in the lab.
    links = {"loss": f"{condition['loss']}%", "latency": f"{100 + 500 * condition['round_trip_ms']}us"}
    return {"network.overrides": json.dumps([{"between": ["all", "all"], "network": links}])}


def of_stream(program, condition, seed):
    """Two nodes of a ring send each other a message now and then, and never answer one."""
    settings = {"nodes": 2, "transport": "tcp", "duration": "31s", "operations": 1} | network(condition)
    command = [program, "trace", "hash-ring", "--json", "--until", "31s", "--seed", str(seed), *options(settings)]
    lines = subprocess.run(command, capture_output=True, text=True, check=False).stdout.splitlines()
    events = [json.loads(line) for line in lines]

    def times(kind, node):
        return {it["name"]: it["time_ns"] / 1e9 for it in events if (it.get("event"), it.get("node")) == (kind, node)}

    arrivals = times("delivered", "n2")
    delays = [arrivals.get(name, 99) - sent for name, sent in times("sent", "n1").items() if 5 <= sent < 30]
    assert abs(len(delays) - 25 * condition["rate"]) <= 1, "the ring sends at another rate"
    return {"latencies": [delay if delay <= 1 else None for delay in delays]}


def of_cluster(program, condition, seed, scenario=None, settings=()):
    settings = {"nodes": condition["members"], "rate": condition["rate"]} | network(condition) | dict(settings)
    settings["workload.timeout"] = f"{condition['timeout']}s"
    if condition["fault"]:
        settings |= {"faults": json.dumps([f"{condition['fault']} leader at 7s..8s"]), "duration": "17s"}

    with tempfile.TemporaryDirectory() as folder:
        scenario = scenario or PRESETS[condition["system"]]
        command = [program, "run", scenario, "--json", "--seed", str(seed), "--out", folder, *options(settings)]
        report = json.loads(subprocess.run(command, capture_output=True, text=True, check=False).stdout)
        requests = list(csv.DictReader(next(Path(folder).rglob("requests.csv")).open()))

    if condition["fault"]:
        return {"outage": report["clients"]["longest_gap_ns"] / 1e9}
    window = range(report["clients"]["window_ns"]["from"], report["clients"]["window_ns"]["until"])
    return {"latencies": [latency_of(request) for request in requests if int(request["arrival_ns"]) in window]}


def latency_of(request):
    latency = (int(request["end_ns"]) - int(request["arrival_ns"])) / 1e9
    return latency if request["outcome"] == "ok" and latency <= 1 else None
