#!/usr/bin/env python3
"""Times hunts for planted bugs, from fresh blocks of seeds. Needs Linux."""

import argparse
import json
import math
import os
import resource
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import TypeVar

PROTOCOLS = ["raft", "multi-paxos", "paxos", "two-phase-commit", "hash-table", "hash-ring"]
BLOCK = 1_000_000
FAILURES = (1, 3)  # The exit codes of a violation and of a stall.


@dataclass(frozen=True)
class Bug:
    protocol: str
    name: str


# The slowest bugs, each with the named plan that finds it best.
PLANS = {
    Bug("hash-table", "earlier-transfer-counted"): "duplicate-everything",
    Bug("multi-paxos", "stale-acceptances-counted"): "returning-leaders",
    Bug("paxos", "ballot-used-again"): "crash-loop",
    Bug("raft", "change-before-own-commit"): "cut-off-leaders",
    Bug("raft", "joint-election-by-new-majority"): "old-against-new",
    Bug("raft", "lease-kept-while-handing-over"): "deaf-leader",
    Bug("raft", "pre-vote-answer-resets-timer"): "deaf-candidate",
    Bug("raft", "pre-vote-ignores-leader"): "one-link",
    Bug("raft", "restart-forgets-leader"): "bridge-restarts",
    Bug("raft", "timer-reset-on-denied-vote"): "deaf-candidate",
}


@dataclass(frozen=True)
class Hunted:
    seconds: float
    is_found: bool


def hunt(binary: Path, bug: Bug, block: int, options: list[str], limit: int) -> Hunted:
    """Runs one hunt on one worker, for at most `limit` CPU seconds."""
    seeds = f"{block * BLOCK}..{(block + 1) * BLOCK}"
    command = [str(binary), "hunt", bug.protocol, "--bug", bug.name, "--seeds", seeds, "-j1", "-q", "--json", *options]
    with tempfile.TemporaryDirectory() as folder:
        process = subprocess.Popen(command, cwd=folder, stdout=subprocess.DEVNULL)

        # At the hard limit, Linux sends SIGKILL, which leaves no core file.
        resource.prlimit(process.pid, resource.RLIMIT_CPU, (limit, limit))
        _, status, usage = os.wait4(process.pid, 0)

    code = process.returncode = os.waitstatus_to_exitcode(status)
    seconds = usage.ru_utime + usage.ru_stime
    if code not in FAILURES and seconds < 0.9 * limit:
        sys.exit(f"{' '.join(command)} ended with code {code} after {seconds:.2f} s")
    return Hunted(seconds, code in FAILURES)


Item = TypeVar("Item")


def in_parallel(jobs: int, work: Callable[[Item], Hunted], items: Iterable[Item]) -> list[Hunted]:
    with ThreadPoolExecutor(jobs) as pool:
        return list(pool.map(work, items))


def bugs_of(binary: Path) -> list[Bug]:
    listed = json.loads(subprocess.check_output([binary, "list", "bugs", "--json"]))["bugs"]
    return [Bug(bug["protocol"], bug["name"]) for bug in listed if bug["protocol"] in PROTOCOLS]


def shrunk(binary: Path, other: Path, blocks: range, jobs: int) -> None:
    """Both programs hunt for each bug in turn, so that a change of the machine's speed affects both."""
    bugs = bugs_of(other)
    totals = [0.0, 0.0]
    print(f"CPU seconds for {len(bugs)} bugs, and lost bugs\n{'block':>6} {'this':>12} {'other':>12} {'ratio':>6}")
    for block in blocks:
        turns = [(program, bug, block) for bug in bugs for program in (binary, other)]
        results = in_parallel(jobs, lambda turn: hunt(*turn, [], 300), turns)

        sums = [sum(one.seconds for one in results[side::2]) for side in (0, 1)]
        lost = [sum(not one.is_found for one in results[side::2]) for side in (0, 1)]
        totals = [total + more for total, more in zip(totals, sums)]
        print(f"{block:6} {sums[0]:8.1f} {lost[0]:3} {sums[1]:8.1f} {lost[1]:3} {sums[0] / sums[1]:6.2f}", flush=True)
    print(f"{'all':>6} {totals[0]:8.1f} {'':3} {totals[1]:8.1f} {'':3} {totals[0] / totals[1]:6.2f}")


def unplanned(binary: Path, blocks: range, jobs: int, limit: int) -> None:
    def without_plan(turn: tuple[Bug, int]) -> Hunted:
        return hunt(binary, *turn, ["--no-shrink", "--skip-plan", PLANS[turn[0]]], limit)

    print(f"{'':34} {'found':>7} {'median':>7}")
    found = 0
    for bug in PLANS:
        results = in_parallel(jobs, without_plan, [(bug, block) for block in blocks])
        count = sum(one.is_found for one in results)
        median = statistics.median(one.seconds if one.is_found else math.inf for one in results)
        found += count
        print(f"{bug.name:34} {f'{count}/{len(blocks)}':>7} {median:7.1f}", flush=True)
    print(f"{found / len(blocks):.1f} of {len(PLANS)} bugs within {limit} CPU seconds, on average")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    commands = parser.add_subparsers(dest="command", required=True)
    compared = commands.add_parser("shrunk", help="find and shrink each bug of six protocols with two programs")
    without_plans = commands.add_parser("unplanned", help="find ten slow bugs, each without its plan")
    for command in (compared, without_plans):
        command.add_argument("binary", type=Path)
        command.add_argument("--starts", type=int, default=20, help="hunts for each bug (default: 20)")
        command.add_argument("--first", type=int, default=101, help="the first block of seeds (default: 101)")
        command.add_argument("--jobs", type=int, default=1, help="hunts at the same time (default: 1)")
    compared.add_argument("other", type=Path)
    without_plans.add_argument("--seconds", type=int, default=20, help="CPU seconds for each hunt (default: 20)")

    options = parser.parse_args()
    blocks = range(options.first, options.first + options.starts)
    if not blocks:
        sys.exit("no hunt is selected")
    if options.command == "shrunk":
        shrunk(options.binary.resolve(), options.other.resolve(), blocks, options.jobs)
    else:
        unplanned(options.binary.resolve(), blocks, options.jobs, options.seconds)


if __name__ == "__main__":
    main()
