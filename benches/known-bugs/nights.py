#!/usr/bin/env python3
"""Compares what five short hunts of three members of etcd cover with what one hunt of their whole time does.

The target: they try at least 0.9 times as many pairs of a place and a fault.
"""

import argparse
import json
import os
import signal
import subprocess
import tempfile
import time

from bugs import ETCD_3_5_30
from run import HERE, cpu_seconds, environment_of

NIGHTS = 5
KEYS = ["seeds", "places", "pairs", "pairs_tried"]


def hunt(program: str, coverage: str, budget: int) -> list[int]:
    """Returns the figures of all hunts with this coverage so far."""
    command = [program, "hunt", "etcd.json", "--all", "--jobs=1", "--json", "--quiet", f"--coverage={coverage}"]
    environment = environment_of(ETCD_3_5_30)
    with tempfile.TemporaryFile() as report:
        process = subprocess.Popen([*command, "--time=10h"], cwd=HERE, env=environment, stdout=report)
        while process.poll() is None and cpu_seconds(process.pid) < budget:
            time.sleep(0.2)
        process.send_signal(signal.SIGINT)
        process.wait()

        report.seek(0)
        in_all = json.load(report)["in_all"]
    return [in_all[key] for key in KEYS]


def print_row(*cells: object) -> None:
    print("|", " | ".join(map(str, cells)), "|", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=os.path.abspath, help="the splitbrain to use")
    parser.add_argument("--budget", type=int, default=200, help="CPU seconds for each short hunt (default: 200)")
    options = parser.parse_args()

    print_row("hunts", "CPU seconds", *KEYS)
    print("|" + "---|" * (2 + len(KEYS)))
    with tempfile.TemporaryDirectory() as folder:
        for night in range(1, NIGHTS + 1):
            short = hunt(options.program, f"{folder}/short", options.budget)
            print_row(night, night * options.budget, *short)
        long = hunt(options.program, f"{folder}/long", NIGHTS * options.budget)
    print_row(1, NIGHTS * options.budget, *long)
    print_row("ratio", "", *(f"{own / other:.2f}" for own, other in zip(short, long)))


if __name__ == "__main__":
    main()
