"""Published bugs on which the hunt is not tuned. Whoever works on the search must not read `witnesses`."""

from bugs import ETCD_3_5_16, ETCD_3_5_30, LOST_WRITE, MINORITY, NATS, Bug, openraft
from releases import Conda, Crate, Debian, PyPI, ZooKeeper

NATS_2_10_27 = Debian("nats-server", "2.10.27", "trixie")
ZOOKEEPER_3_8_0 = ZooKeeper("libzookeeper-java", "3.8.0", "bookworm")
ZOOKEEPER_3_9_3 = ZooKeeper("libzookeeper-java", "3.9.3", "trixie")
ZOOKEEPER_3_9_6 = ZooKeeper("libzookeeper-java", "3.9.6", "sid")


def fjall(version: str) -> Crate:
    return Crate("fjall", version, "benches/known-bugs/store", is_feature=True)


UNDELIVERED = "^queue.*never came out|^stalled.*`drain [^`]*` never succeeds"

TEST_SET = [
    # https://github.com/etcd-io/etcd/issues/20271
    Bug("etcd-20271", "etcd-defragment.json", ETCD_3_5_16, ETCD_3_5_30, "^keeps-running.*failed to recover v3 backend"),
    # https://github.com/etcd-io/etcd/issues/20221
    Bug("etcd-20221", "etcd-roaming.json", ETCD_3_5_16, ETCD_3_5_30, "^watch-(ordered|unique|resumable)"),
    # https://github.com/databendlabs/openraft/issues/1236, and commit 94b1e843 in the change log of 0.9.15
    Bug("openraft-1236", "openraft.json nodes=3", openraft("0.9.14"), openraft("0.9.15"), MINORITY),
    # https://github.com/bakwc/PySyncObj/pull/202
    Bug("pysyncobj-202", "syncobj.json", PyPI("pysyncobj", "0.3.15"), PyPI("pysyncobj", "0.3.16"), LOST_WRITE),
    # https://github.com/apache/zookeeper/pull/2111
    Bug("zookeeper-4785", "zookeeper.json", ZOOKEEPER_3_8_0, ZOOKEEPER_3_9_3, "^(counter|replicas-agree)"),
    # https://github.com/apache/zookeeper/pull/2141
    Bug("zookeeper-2332", "zookeeper-alone.json", ZOOKEEPER_3_8_0, ZOOKEEPER_3_9_3, "^keeps-running.*EOFException"),
    # https://github.com/nats-io/nats-server/issues/6600
    Bug("nats-6600", "nats-work-queue.json", NATS_2_10_27, NATS, UNDELIVERED),
    # https://github.com/fjall-rs/fjall/issues/304
    Bug("fjall-304", "store.json", fjall("3.1.6"), fjall("3.1.7"), LOST_WRITE),
]

REPLICATED_SET = [
    # https://github.com/etcd-io/etcd/issues/18055, with the cause in issue 20657
    Bug("etcd-18055", "etcd.json", ETCD_3_5_30, None, "^keeps-running.*failed to open snapshot backend"),
    # https://github.com/apache/zookeeper/pull/2254
    Bug(
        "zookeeper-4925",
        "zookeeper.json workload.keys=30",
        ZOOKEEPER_3_9_3,
        ZOOKEEPER_3_9_6,
        "^(counter|replicas-agree)",
    ),
    # https://github.com/redis/redis/pull/13468, and https://github.com/valkey-io/valkey/issues/774
    Bug(
        "redis-13468",
        "redis-cluster.json",
        Conda("redis-server", "7.2.5"),
        Conda("redis-server", "7.2.7"),
        "^keeps-running.*corrupted cluster config file.*shard-id",
    ),
    # https://github.com/bakwc/PySyncObj/pull/161
    Bug(
        "pysyncobj-161",
        "syncobj.json",
        PyPI("pysyncobj", "0.3.10"),
        PyPI("pysyncobj", "0.3.11"),
        "^keeps-running.*'NoneType' object has no attribute 'send'",
    ),
    # https://github.com/nats-io/nats-server/pull/7040. With power failures, 7564 would have the same sign.
    Bug("nats-7040", "nats.json config.durable=false", NATS_2_10_27, NATS, "^queue.*never came out"),
    # https://github.com/etcd-io/etcd/pull/9775
    Bug(
        "etcd-9775",
        "etcd-alpha.json",
        Conda("etcd", "3.2.20"),
        Conda("etcd", "3.2.21"),
        "^keeps-running.*watcher current revision should not exceed",
    ),
]
