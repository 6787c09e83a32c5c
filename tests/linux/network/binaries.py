"""Compares each preset with its real binary in the simulator, under every kind of fault.

usage: binaries.py PROGRAM FOLDER [SYSTEM [WORD]]

It fails if the shares of served requests are more than ten points apart. docs/real-networks.md has the results.

FOLDER keeps the runs of the binaries, so a second call runs only the presets. WORD selects the faults that contain it.
"""

import json
import math
import os
import statistics
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from predict import PRESETS, options

POINTS = 10
SEEDS = 100
# A binary runs batches of seeds until the standard error of its mean is small, in percentage points.
BATCH, BATCHES_MAX, ERROR_MAX = 6, 8, 3

# In seconds: when the fault begins, how long it lasts, and the window that begins with it. Each outlasts an election.
TIMES = {"etcd": (5, 6, 10), "nats": (20, 15, 20)}

# The time of a binary begins when it is ready.
START_OF_BINARIES = 3

FAULTS = {
    "disks": [
        "disk-stall leader",
        "disk-stall follower",
        "disk-stall all",
        "disk-slow leader 300ms",
        "disk-slow all 300ms",
        "disk-full leader",
    ],
    "clocks": [
        "clock leader drift -50%",
        "clock follower drift 50%",
        "clock leader offset 10s",
        "clock follower offset 10s",
        "clock leader offset -10s",
    ],
    "processes": ["kill leader", "kill follower", "crash leader", "crash all", "pause leader", "slow leader 5ms"],
    "links": [
        "isolate leader",
        "cut leader from follower",
        "cut leader->others",
        "cut others->leader",
        "hold leader",
        "loss 20%",
        "delay 100ms",
        "duplication 20%",
    ],
}


def served(program, scenario, system, fault, seed):
    start, length, window = TIMES[system]
    if scenario not in PRESETS.values():
        start = START_OF_BINARIES
    settings = {"faults": json.dumps([f"{fault} at {start}s for {length}s"]), "warm_up": f"{start}s"}
    settings["duration"] = f"{start + window}s"
    command = [program, "run", scenario, "--json", "--seed", str(seed), *options(settings)]
    ran = subprocess.run(command, capture_output=True, text=True, check=False, cwd=Path(__file__).parent)
    assert ran.stdout, f"{command}: {ran.stderr}"
    return 100 * json.loads(ran.stdout)["clients"]["availability"]


def served_by_binary(program, folder, system, fault, seed):
    file = folder / f"{system} {fault} {seed}.json"
    if not file.exists():
        file.write_text(json.dumps(served(program, f"./{system}.yaml", system, fault, seed)))
    return json.loads(file.read_text())


def compare(program, folder, system, fault):
    """Prints a row of the table, and returns whether the two agree."""
    binary, error = [], math.inf
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        while error > ERROR_MAX and len(binary) < BATCH * BATCHES_MAX:
            seeds = range(len(binary), len(binary) + BATCH)
            binary += pool.map(lambda seed: served_by_binary(program, folder, system, fault, seed), seeds)
            error = statistics.stdev(binary) / math.sqrt(len(binary))
        preset = list(pool.map(lambda seed: served(program, PRESETS[system], system, fault, seed), range(SEEDS)))

    real, predicted = statistics.mean(binary), statistics.mean(preset)
    agrees = abs(real - predicted) <= POINTS
    miss = "" if agrees else "; MISSES"
    print(f"{system}, {fault}: {real:.0f} ± {error:.0f} %, preset {predicted:.0f} %{miss}", flush=True)
    return agrees


def main(program, folder, system=None, word=""):
    Path(folder).mkdir(parents=True, exist_ok=True)
    faults = [fault for of_kind in FAULTS.values() for fault in of_kind if word in fault]
    rows = [compare(program, Path(folder), it, fault) for it in TIMES if system in [None, it] for fault in faults]
    return not all(rows)


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
