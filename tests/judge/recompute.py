#!/usr/bin/env python3
"""recompute.py PROGRAM: draws charts, recomputes their numbers from the exported files, and compares.

It shares no code with splitbrain, and follows only the definitions in docs/charts.md. It takes the window and the
deadline from the scenario of each run, and checks the table of requests against the history.
"""

import csv
import json
import math
import re
import subprocess
import sys
import tempfile
from collections import defaultdict
from collections.abc import Callable
from dataclasses import dataclass
from fractions import Fraction
from pathlib import Path
from typing import Any

MS = 10**6
SECOND = 10**9

CRASH = '{"crash":{"at":"3s","target":"leader","for":"2s"}}'
OUTAGE = '{"crash":{"at":"4s","target":"all","for":"2500ms"}}'
ERASE = '{"crash":{"at":"1s","target":"all","disk":"empty","for":"500ms"}}'
WAITING = "availability latency-p50 latency-p99 unavailable abort-rate"
# It needs a point at which all requests succeed.
MEAN = " mean-latency"
CLOSED = "throughput success-rate all-done windows messages latency-p90 unavailable"

# The options of each chart, and its metrics.
CHARTS = [
    (f"raft multi-paxos --compare --set faults=[{CRASH},{OUTAGE}] --vary network.loss=0,0.05", WAITING),
    (
        "two-phase-commit hash-table --compare --set nodes=5 --vary crashed=0,2 --rate 33 --deadline 700ms",
        WAITING + MEAN,
    ),
    ("two-phase-commit --vary loss=0,0.1 --set workload.keys=3", WAITING + MEAN + " throughput"),
    (f'paxos --set faults=[{OUTAGE}] --set mix={{"learn":1,"propose":1}} --vary nodes=3,5 --operation learn', WAITING),
    (f"raft paxos --compare --set faults=[{OUTAGE}] --set think=50ms --vary clients=1,3", CLOSED),
    (f"raft --set faults=[{ERASE}] --set mix.append=1 --set run.for=3s --vary nodes=3,5", "data-loss any-loss"),
]


@dataclass(frozen=True)
class Request:
    arrival: int
    end: int
    outcome: str
    kind: str
    needs: str
    errors: int

    @property
    def succeeds(self) -> bool:
        return self.outcome in ("ok", "aborted")


@dataclass(frozen=True)
class Run:
    requests: list[Request]
    start: int
    until: int
    faults_end: int
    deadline: int
    messages: int
    history: list[dict[str, Any]]

    @property
    def measured(self) -> list[Request]:
        return [request for request in self.requests if self.start <= request.arrival < self.until]


def nanos(text: str) -> int:
    units = {"ns": 1, "us": 1000, "ms": MS, "s": SECOND}
    match = re.fullmatch(r"([\d.]+)(\w+)", text)
    assert match, text
    return int(Fraction(match[1]) * units[match[2]])


def lines(path: Path) -> list[dict[str, Any]]:
    return [json.loads(line) for line in path.read_text().splitlines()]


def rows(path: Path) -> list[dict[str, str]]:
    with path.open(newline="") as file:
        return list(csv.DictReader(file))


def read_run(program: str, file: Path, kind: str | None) -> Run:
    out = file.with_suffix("")
    subprocess.run([program, "run", "--quiet", file, "--out", out], stdout=subprocess.DEVNULL, check=False)
    folder = next(out.rglob("requests.csv")).parent

    scenario = json.loads(file.read_text())
    workload = scenario.get("workload", {})
    start = nanos(workload.get("warm_up", "0s"))
    until = nanos(scenario.get("run", {}).get("for", "10s"))
    deadline = nanos(workload.get("deadline", "5s"))

    requests = [
        Request(int(row["arrival_ns"]), int(row["end_ns"]), row["outcome"], row["kind"], row["needs"], int(row["errors"]))
        for row in rows(folder / "requests.csv")
    ]
    history = lines(folder / "history.jsonl")
    continued = folder / "history-continued.jsonl"
    if continued.exists():
        history = lines(continued)
    else:
        check_table(requests, history, until, workload.get("rate"))

    return Run(
        requests=[request for request in requests if request.needs != "client" and kind in (None, request.kind)],
        start=start,
        until=until,
        faults_end=until + deadline if "rate" in workload else until,
        deadline=deadline,
        messages=json.loads((folder / "verdict.json").read_text())["messages"]["sent"],
        history=history,
    )


def check_table(requests: list[Request], history: list[dict[str, Any]], until: int, rate: int | None) -> None:
    """Requires that the table has the answers of the history and no others, and that no arrival is missing."""
    begun = {event["request"]: event["time_ns"] for event in history if event["type"] == "invoke"}
    answered = [(begun[event["request"]], event["time_ns"]) for event in history if event["type"] == "ok"]
    early = [request for request in requests if request.arrival < until]
    assert sorted(times for times in answered if times[0] < until) == sorted(
        (request.arrival, request.end) for request in early if request.succeeds
    )
    if rate:
        assert len(early) == rate * until // SECOND, len(early)


def latencies(runs: list[Run]) -> list[int]:
    """Returns the latencies in ascending order. Those without success come last, and are at least the deadline."""
    measured = [request for run in runs for request in run.measured]
    served = sorted(request.end - request.arrival for request in measured if request.succeeds)
    return served + [max([runs[0].deadline, *served])] * (len(measured) - len(served))


def percentile(percent: int) -> Callable[[list[Run]], float]:
    def of(runs: list[Run]) -> float:
        found = latencies(runs)
        return found[math.ceil(Fraction(percent * len(found), 100)) - 1] / MS

    return of


def outages(run: Run) -> list[tuple[int, int]]:
    found = []
    for requests in (run.requests, [request for request in run.requests if request.needs == "cluster"]):
        successes = sorted(request.end for request in requests if request.succeeds)
        for last, following in zip([-1, *successes], [*successes, run.until], strict=True):
            latest = max((one.arrival for one in requests if one.succeeds and one.end <= last), default=0)
            first = min((one.arrival for one in requests if one.end > last and one.arrival >= latest), default=run.until)
            found.append((max(last, first, run.start), min(following, run.until)))
    return [(start, end) for start, end in found if start < end]


def windows(run: Run) -> tuple[int, int]:
    length, gaps = 100 * MS, outages(run)
    served = silent = 0
    for start in range(run.start, run.until, length):
        if any(first <= start and start + length <= last for first, last in gaps):
            silent += 1
        elif any(request.succeeds and start <= request.end < start + length for request in run.requests):
            served += 1
    return served, served + silent


def in_time(run: Run) -> tuple[int, int]:
    good = [request.succeeds and request.end - request.arrival <= run.deadline for request in run.measured]
    return sum(good), len(good)


def aborts(run: Run) -> tuple[int, int]:
    errors = sum(request.errors for request in run.measured)
    outcomes = [request.outcome for request in run.measured if request.succeeds]
    return errors + outcomes.count("aborted"), errors + len(outcomes)


def done(run: Run) -> tuple[int, int]:
    early = [request for request in run.requests if request.arrival < run.faults_end]
    return sum(request.succeeds and request.end < run.faults_end for request in early), len(early)


def completed(run: Run) -> list[Request]:
    return [request for request in run.requests if request.outcome == "ok"]


def lost_appends(run: Run) -> int:
    final: dict[str, list[int]] = {}
    appended = []
    for event in run.history:
        words = event["op"].split()
        if event["type"] == "ok" and words[0] == "get":
            final[words[1]] = event["value"] or []
        elif event["type"] == "ok" and words[0] == "append":
            appended.append((words[1], int(words[2])))
    return sum(element not in final[key] for key, element in appended)


def total(parts: Callable[[Run], tuple[int, int]]) -> Callable[[list[Run]], float | None]:
    def of(runs: list[Run]) -> float | None:
        part, whole = map(sum, zip(*map(parts, runs), strict=True))
        return part / whole if whole else None

    return of


def mean_latency(runs: list[Run]) -> float | None:
    if not all(request.succeeds for run in runs for request in run.measured):
        return None
    return total(lambda run: (sum(latencies([run])) // len(run.measured), MS))(runs)


METRICS: dict[str, Callable[[list[Run]], float | None]] = {
    "availability": total(in_time),
    "latency-p50": percentile(50),
    "latency-p90": percentile(90),
    "latency-p99": percentile(99),
    "mean-latency": mean_latency,
    "unavailable": total(lambda run: (max(end - start for start, end in outages(run)), MS)),
    "abort-rate": total(aborts),
    "throughput": total(
        lambda run: (SECOND * sum(run.start <= ok.end < run.until for ok in completed(run)), run.until - run.start)
    ),
    "success-rate": total(done),
    "all-done": total(lambda run: (done(run)[0] == done(run)[1], 1)),
    "windows": total(windows),
    "messages": total(lambda run: (run.messages, len(completed(run)))),
    "data-loss": lambda runs: max(map(lost_appends, runs)),
    "any-loss": total(lambda run: (lost_appends(run) > 0, 1)),
}


def points_in(program: str, folder: Path, kind: str | None) -> dict[tuple[str, str], list[Run]]:
    points: dict[tuple[str, str], list[Run]] = defaultdict(list)
    for row in rows(folder / "runs.csv"):
        points[row["name"], row["x"]].append(read_run(program, folder / row["file"], kind))
    return points


def differences(program: str, folder: Path, options: list[str], metrics: list[str]) -> list[str]:
    measures = [word for metric in metrics for word in ("--measure", metric)]
    folders = ["--out", str(folder), "--runs", str(folder / "runs")]
    common = ["--quiet", "--seeds", "0..4", "--scale", "1", "--name", "it", *folders]
    subprocess.run([program, "chart", *options, *measures, *common], stdout=subprocess.DEVNULL, check=True)

    kind = options[options.index("--operation") + 1] if "--operation" in options else None
    first = points_in(program, folder / "runs", kind)
    expected = []
    for number, metric in enumerate(metrics, start=1):
        own = folder / "runs" / f"plot-{number}"
        points = points_in(program, own, kind) if own.exists() else first
        expected += [(metric, place, runs) for place, runs in points.items()]

    wrong = []
    for (metric, place, runs), row in zip(expected, rows(folder / "it.csv"), strict=True):
        assert (row["name"], row["x"]) == place
        value, drawn = METRICS[metric](runs), float(row["value"]) if row["value"] else None
        if value != drawn and (value is None or drawn is None or abs(value - drawn) > 1e-8):
            wrong.append(f"{metric} of {place}: the chart has {drawn}, the exported files give {value}")
    print(f"{len(expected) - len(wrong)} of {len(expected)} values agree: chart {' '.join(options)}")
    return wrong


def main() -> int:
    wrong = []
    for options, metrics in CHARTS:
        with tempfile.TemporaryDirectory() as folder:
            wrong += differences(sys.argv[1], Path(folder), options.split(), metrics.split())
    print(*wrong, sep="\n")
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main())
