"""Compares the predictions of the simulator with Linux and real servers. docs/real-networks.md has the results.

usage, as root: compare.py PROGRAM FOLDER [known | tuning-set | test-set | predictions]

It fails for a new miss, and for a known one that has grown.

FOLDER keeps every trial, so a second call measures only what is missing. `predictions` prints those for the test set.
"""

import json
import math
import statistics
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from itertools import groupby
from pathlib import Path

import predict
from conditions import KNOWN, KNOWN_MISSES, TEST_SET, TUNING_SET, name

# A trial mostly waits, so several can share the processors. The calm time before each shows what that costs.
TRIALS_AT_ONCE, STREAMS_AT_ONCE = 4, 16
SEEDS, SEEDS_OF_SERVERS = 60, 9
# With 60 seeds, the median of an outage varies by a tenth.
SEEDS_OF_OUTAGES = 240


def trials_of(condition):
    # A single stream under heavy loss serves anything from nothing to nearly all.
    if condition["system"] == "stream" and condition["loss"] >= 20:
        return 63
    return 18 if condition["fault"] else 9


def trial(condition, turn, folder):
    file = folder / f"{name(condition)} {turn}.json"
    if not file.exists():
        script = Path(__file__).with_name("trial.py")
        command = ["unshare", "--net", sys.executable, "-B", script, json.dumps(condition), str(turn)]
        file.write_bytes(subprocess.check_output(command, timeout=290))
    return json.loads(file.read_text())


def percentile(latencies, share):
    ordered = sorted(math.inf if latency is None else latency for latency in latencies)
    return ordered[math.ceil(share * len(ordered)) - 1]


def figures(trials):
    if "outage" in trials[0]:
        return {"outage": statistics.median(trial["outage"] for trial in trials)}
    latencies = [latency for trial in trials for latency in trial["latencies"]]
    served = sum(latency is not None for latency in latencies) / len(latencies)
    return {"served": served, "p50": percentile(latencies, 0.5), "p90": percentile(latencies, 0.9)}


def predictions(program, condition, as_server):
    if condition["system"] == "stream":
        return {"model": figures([predict.of_stream(program, condition, seed) for seed in range(SEEDS)])}

    seeds = range(SEEDS_OF_OUTAGES if condition["fault"] else SEEDS)
    found = {"preset": figures([predict.of_cluster(program, condition, seed) for seed in seeds])}
    if as_server:
        seeds = range(SEEDS_OF_SERVERS)
        found["server"] = figures([predict.of_cluster(program, condition, seed, predict.AS_SERVER) for seed in seeds])
    return found


def misses(real, predicted, noise, points):
    """Returns the figures that are too far apart, each with its distance. A latency can only be known to lie between
    the noise and 1 s."""
    if "outage" in real:
        distance = abs(predicted["outage"] / real["outage"] - 1)
        return {"outage": distance} if distance > 0.25 else {}

    def ratio(key):
        low, high = sorted(min(max(side[key], noise), 1) for side in [real, predicted])
        return high / low

    distance = 100 * abs(real["served"] - predicted["served"])
    far = {"served": distance} if distance > points else {}
    return far | {key: ratio(key) for key in ["p50", "p90"] if points <= 10 and ratio(key) > 2}


def standard_error(values):
    return statistics.stdev(values) / math.sqrt(len(values))


def is_clearly_apart(trials, share, predicted, noise):
    """Returns whether a real percentile is off by more than a factor of two, even with two standard errors in its rank.

    Timeouts double, so a few more late messages can double a percentile."""

    def excess(limit):
        served = [[it is not None and it <= limit for it in trial["latencies"]] for trial in trials]
        shares = [statistics.mean(each) for each in served]
        return statistics.mean(shares) - share, 2 * standard_error(shares)

    predicted = min(max(predicted, noise), 1)
    (below_half, half_error), (below_twice, twice_error) = excess(predicted / 2), excess(predicted * 2)
    is_faster = predicted / 2 > noise and below_half > half_error
    is_slower = predicted * 2 < 1 and -below_twice > twice_error
    return is_faster or is_slower


def is_worse(key, distance, recorded, points, trials, predicted, noise):
    """Returns whether a miss is new or has grown. The real figures vary, so a share or a rank gets two of its standard
    errors, and the factor of a known latency a quarter."""
    if key == "served":
        error = 100 * standard_error([figures([trial])["served"] for trial in trials])
        return distance > (recorded or points) + 2 * error
    if recorded is not None:
        return distance > 1.25 * recorded
    return key == "outage" or is_clearly_apart(trials, {"p50": 0.5, "p90": 0.9}[key], predicted[key], noise)


def in_words(figures):
    def time(seconds):
        return "over 1 s" if seconds == math.inf else f"{1000 * seconds:.0f} ms"

    if "outage" in figures:
        return f"outage {time(figures['outage'])}"
    return f"{100 * figures['served']:.1f} %, p50 {time(figures['p50'])}, p90 {time(figures['p90'])}"


def compare(program, folder, conditions, points):
    """Prints a line for each prediction, and returns the number of figures that have become worse."""
    pending = []
    for is_stream, alike in groupby(conditions, lambda it: it["system"] == "stream"):
        with ThreadPoolExecutor(STREAMS_AT_ONCE if is_stream else TRIALS_AT_ONCE) as pool:
            pending += [[pool.submit(trial, it, turn, folder) for turn in range(trials_of(it))] for it in alike]

    worse = 0
    for condition, trials in zip(conditions, ([one.result() for one in some] for some in pending)):
        real, noise = figures(trials), percentile([latency for trial in trials for latency in trial["calm"]], 0.99)
        spread = [figures([trial]).get("served", trial.get("outage")) for trial in trials]
        print(f"{name(condition)}: real {in_words(real)}; trials {min(spread):.2f} to {max(spread):.2f}", end="")
        print(f"; calm p99 {1000 * noise:.0f} ms", flush=True)

        for model, predicted in predictions(program, condition, as_server=conditions is KNOWN).items():
            far = misses(real, predicted, noise, points)
            print(f"    {model} {in_words(predicted)}{'; MISSES ' if far else ''}{', '.join(far)}", flush=True)
            for key, distance in far.items():
                recorded = KNOWN_MISSES.get((name(condition), model, key))
                if is_worse(key, distance, recorded, points, trials, predicted, noise):
                    print(f"    WORSE: {key} is at {distance:.2f}; the record is {recorded or 'no miss'}", flush=True)
                    worse += 1
    return worse


def main(program, folder, which):
    Path(folder).mkdir(parents=True, exist_ok=True)
    if which == "known":
        return compare(program, Path(folder), KNOWN, points=10) > 0
    if which == "tuning-set":
        return compare(program, Path(folder), TUNING_SET, points=15) > 0
    if which == "test-set":
        return compare(program, Path(folder), TEST_SET, points=15) > 0

    for condition in TEST_SET:
        print(f"{name(condition)}: {in_words(predictions(program, condition, as_server=False)['preset'])}")
    return False


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
