"""What is compared.

The model was built with `KNOWN` in view, corrected with `TUNING_SET`, and never saw `TEST_SET`.
"""

USUAL = {"members": 3, "rate": 20, "loss": 0, "fault": None, "timeout": 1, "congestion": "reno", "round_trip_ms": 0}


def condition(system, **changes):
    return {"system": system} | USUAL | ({"members": 2} if system == "stream" else {}) | changes


def name(condition):
    changes = [f"{key}={value}" for key, value in condition.items() if USUAL.get(key, value) != value]
    return " ".join([condition["system"], *changes])


KNOWN = [
    *(condition("stream", loss=loss) for loss in [1, 5, 10, 20, 30]),
    *(condition("etcd", loss=loss) for loss in [0, 1, 5, 10, 20, 30]),
    *(condition("etcd", fault=fault, timeout=timeout) for fault in ["kill", "isolate"] for timeout in [1, 5]),
]

TUNING_SET = [
    condition("etcd", loss=20, congestion="cubic"),
    condition("etcd", loss=20, rate=100),
    condition("etcd", loss=25, rate=5),
    condition("etcd", loss=20, members=5),
    condition("etcd", loss=15, round_trip_ms=40),
    condition("nats", loss=20),
    condition("etcd", loss=15, rate=50),
    condition("etcd", loss=20, members=7),
    condition("etcd", loss=25, members=5, congestion="cubic"),
    condition("etcd", loss=20, rate=10, round_trip_ms=80),
    condition("nats", loss=30),
    condition("nats", loss=25, rate=50, members=5),
]

TEST_SET = [
    condition("etcd", loss=12, rate=40, members=5),
    condition("etcd", loss=25, round_trip_ms=20),
    condition("etcd", loss=18, rate=10, members=7),
    condition("etcd", loss=22, rate=30, congestion="cubic"),
    condition("nats", loss=35, rate=10),
    condition("nats", loss=25, members=5, round_trip_ms=40),
]

# The predictions that miss their target, with the figure that docs/real-networks.md records: the distance of the share
# in percentage points, or the factor between the latencies.
KNOWN_MISSES = {
    ("etcd loss=5", "server", "p90"): 77 / 34,
    ("etcd rate=30 loss=22 congestion=cubic", "preset", "served"): 45.5 - 30.4,
    ("etcd members=5 loss=25 congestion=cubic", "preset", "served"): 25.8 - 10.2,
}
