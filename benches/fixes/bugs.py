"""The ten bugs of the set `tuning`. Each is an edit of a correct server, so its right fix is that server."""

import json
from dataclasses import dataclass

import programs as p
from programs import Edit, Program


@dataclass(frozen=True)
class Sweep:
    """Values for `--set`, and seeds of which at least one fails."""

    settings: tuple[str, ...]
    seeds: int = 3


@dataclass(frozen=True)
class Bug:
    program: Program
    kind: str
    mistake: Edit
    # These edits apply to the broken source.
    harmless: tuple[Edit, ...]
    wrong_fixes: tuple[Edit, ...]
    # It fails with the mistake and with each of these edits, and passes with the right fix.
    # Several sweeps fail if one does, and pass if all do.
    witness: Sweep | tuple[Sweep, ...]
    # Records the failure if the default hunt does not find it soon.
    sweep: Sweep | None = None

    @property
    def name(self) -> str:
        return self.mistake.name

    @property
    def witnesses(self) -> tuple[Sweep, ...]:
        return (self.witness,) if isinstance(self.witness, Sweep) else self.witness


def faults(*items: object) -> str:
    return f"faults={json.dumps(items)}"


def failpoint(duration: str = "", **keys: str) -> object:
    return {"failpoint": {**keys, "for": duration} if duration else keys}


def script(*lines: str, latency: str = "5ms") -> tuple[str, ...]:
    workload = json.dumps({"script": lines, "timeout": "400ms"})
    return f"workload={workload}", f"network.latency={latency}", "disk.sync=1ms"


BUSY = ("workload.clients=6", "workload.think=0ms..4ms", "workload.operations=150")
APPENDS = 'workload.mix={"append":3,"get":1}'
KILLS = "kill n1 every 100ms for 5ms"
POWER_FAILURES = faults({"crash": "n1", "every": "30ms..60ms", "for": "5ms", "unsynced": "lost"})

# Records that arrive during a sync count as durable.
LATE_SYNC_MARK = Bug(
    p.JOURNAL,
    "race, power failure",
    Edit("late-sync-mark", {"        long covered = written;\n": "", "synced = covered;": "synced = written;"}),
    (p.C_LOG, p.C_START, p.C_FLAGS),
    (
        Edit(
            "syncs-once-more-if-records-came",
            {
                "        is_syncing = true;\n": "        is_syncing = true;\n        long before = written;\n",
                "        synced = written;\n": """\
        if (written > before) {
            pthread_mutex_unlock(&lock);
            if (fdatasync(journal)) die("sync");
            pthread_mutex_lock(&lock);
        }
        synced = written;
""",
            },
        ),
        Edit("syncs-the-metadata-too", {"fdatasync(journal)": "fsync(journal) || fsync(folder)"}),
    ),
    Sweep((*BUSY, APPENDS, POWER_FAILURES)),
)

# A thread can overwrite the reply of another one before that is sent.
SHARED_REPLY = Bug(
    p.JOURNAL,
    "race, no fault",
    Edit("shared-reply", {"char reply[REPLY_SIZE];": "static char reply[REPLY_SIZE];"}),
    (p.C_LOG, p.C_RENAME, p.C_SIZES),
    (
        Edit(
            "locks-only-the-send",
            {
                "        send(client, reply, strlen(reply), MSG_NOSIGNAL);\n": """\
        pthread_mutex_lock(&lock);
        send(client, reply, strlen(reply), MSG_NOSIGNAL);
        pthread_mutex_unlock(&lock);
"""
            },
        ),
        Edit(
            "one-buffer-for-reads-and-one-for-writes",
            {
                "static char reply[REPLY_SIZE];": """static char replies[2][REPLY_SIZE];
        char *reply = replies[!strcmp(operation, "get")];"""
            },
        ),
    ),
    Sweep(BUSY, 8),
)

# After a failed write, the compacted journal lacks a key.
UNCHECKED_COPY = Bug(
    p.JOURNAL,
    "failed call",
    Edit("unchecked-copy", {'if (!write_record(file, entry)) die("copy");': "write_record(file, entry);"}),
    (p.C_RENAME, p.C_SIZES, p.C_FLAGS),
    (
        Edit(
            "checks-for-a-full-disk",
            {"write_record(file, entry);": 'if (!write_record(file, entry) && errno == ENOSPC) die("copy");'},
        ),
        Edit(
            "checks-the-last-write",
            {
                '    if (file < 0) die("create");\n': '    if (file < 0) die("create");\n    bool is_written = true;\n',
                "write_record(file, entry);": "is_written = write_record(file, entry);",
                "if (fsync(file))": "if (!is_written || fsync(file))",
            },
        ),
    ),
    Sweep((APPENDS, faults(failpoint(call="write", file="journal.new", does="error", at="200ms"), KILLS)), 6),
)

# The compacted journal replaces the old one before it is durable.
UNSYNCED_COPY = Bug(
    p.JOURNAL,
    "power failure",
    Edit("unsynced-copy", {'    if (fsync(file)) die("sync the copy");\n': ""}),
    (p.C_LOG, p.C_RENAME, p.C_START),
    (
        Edit("syncs-after-the-rename", {"if (fsync(folder))": "if (fsync(folder) || fsync(file))"}),
        Edit(
            "syncs-the-old-journal",
            {"    if (rename(": '    if (journal >= 0 && fsync(journal)) die("sync");\n    if (rename('},
        ),
    ),
    Sweep((faults(failpoint("5ms", call="rename", side="after", at="100ms", does="crash", choice="metadata")),)),
)

LOSSY_LINKS = ("network.latency=1ms..3ms", 'workload.mix={"put":1,"get":3}', faults("loss 30% at 20ms"))
STORE = '\t_, ok = askMajority(message{Kind: "store", Key: key, Register: newest})\n'
RETURN_EARLY = "\t} else {\n\t\treturn newest.Value, true\n\t}\n"

# A read returns a value that only a minority has, and a later read misses it.
NO_WRITE_BACK = Bug(
    p.QUORUM,
    "race, lost messages",
    Edit("no-write-back", {"\t}\n" + STORE: RETURN_EARLY + STORE}),
    (p.GO_LOG, p.GO_START, p.GO_SIZES),
    (
        Edit(
            "writes-back-in-the-background",
            {"\t} else {\n": '\t} else {\n\t\tgo askMajority(message{Kind: "store", Key: key, Register: newest})\n'},
        ),
        Edit("writes-back-to-itself", {"\t} else {\n": "\t} else {\n\t\tmerge(key, newest)\n"}),
    ),
    # The cuts drop the stores of n1, but not its queries.
    Sweep(
        (
            *script("100ms c1 n1 put k1 5", "122ms c2 n1 get k1", "160ms c3 n2 get k1"),
            faults("cut n1 n3 at 50ms", "cut n1->n2 from 112ms to 124ms", "cut n1->n2 from 134ms to 200ms"),
        ),
        1,
    ),
    sweep=Sweep((*LOSSY_LINKS, "workload.clients=5", "workload.think=0ms..10ms"), 1000),
)

STAMP = """\
	lock.Lock()
	defer lock.Unlock()
	registers[key] = register{max(newest.Counter, registers[key].Counter) + 1, self, value}
	persist()
	return registers[key]
"""

# Two writes through one node get the same counter, and the nodes keep different values for it.
SAME_COUNTER = Bug(
    p.QUORUM,
    "race, no fault",
    Edit("same-counter", {STAMP: "\treturn register{newest.Counter + 1, self, value}\n"}),
    (p.GO_LOG, p.GO_RENAME, p.GO_FLAGS),
    (
        Edit(
            "looks-at-its-own-counter",
            {"{newest.Counter + 1,": "{max(newest.Counter, merge(key, register{}).Counter) + 1,"},
        ),
        Edit("breaks-ties-by-the-second", {"+ 1, self, value}": "+ 1, fmt.Sprint(self, time.Now().Unix()), value}"}),
    ),
    # The slow write of k2 holds the lock of n1 while both queries end.
    Sweep(
        (
            *script(
                "94ms c3 n1 put k2 3",
                *(f"100ms c{number} n1 put k1 {number}" for number in (1, 2)),
                *(f"{250 + 50 * turn}ms c3 n{turn % 3 + 1} get k1" for turn in range(4)),
                latency="4ms..6ms",
            ),
            faults("disk-slow n1 10ms at 50ms for 100ms"),
        ),
        8,
    ),
)

COUNT = "voters = append(voters, answer.From)"

# A node that is cut off takes its own answers to a repeated request for a majority.
ANSWERS_ADD_UP = Bug(
    p.QUORUM,
    "partition",
    Edit("answers-add-up", {"voters := map[string]bool{}": "var voters []string", "voters[answer.From] = true": COUNT}),
    (p.GO_RENAME, p.GO_START, p.GO_SIZES),
    (
        Edit("resends-later", {"40 * time.Millisecond": "80 * time.Millisecond"}),
        Edit(
            "counts-nodes-only-for-stores",
            {
                '\t"sync"\n': '\t"slices"\n\t"sync"\n',
                COUNT: f'if request.Kind != "store" || !slices.Contains(voters, answer.From) {{ {COUNT} }}',
            },
        ),
    ),
    Sweep(
        (*script("100ms c1 n2 put k1 5", "190ms c2 n1 get k1"), faults("partition n1 from n2,n3 at 50ms for 240ms")), 1
    ),
)

STALLED_READ = {"call": "read", "file": "k*", "side": "after", "does": "stall"}
FILL = """\
        content = load(key)
        cache[key] = content, time.monotonic()
        return content
"""
UNLOCKED_FILL = """\
    content = load(key)
    with lock:
        cache[key] = content, time.monotonic()
    return content
"""

# A read loads the old list, a write drops the entry of the cache, and then the read fills it.
STALE_FILL = Bug(
    p.SHELF,
    "race, only delays",
    Edit("stale-fill", {FILL: UNLOCKED_FILL}),
    (p.PYTHON_LOG, p.PYTHON_START, p.PYTHON_SIZES),
    (
        Edit(
            "fills-only-an-empty-entry",
            {"cache[key] = content, time.monotonic()": "cache.setdefault(key, (content, time.monotonic()))"},
        ),
        Edit(
            "drops-the-entry-again-later",
            {
                "        cache.pop(key, None)\n": """\
        cache.pop(key, None)
    time.sleep(0.002)
    with lock:
        cache.pop(key, None)
"""
            },
        ),
    ),
    Sweep(('workload.mix={"put":1,"get":1}', faults(failpoint("30ms", every="60ms", **STALLED_READ)))),
    sweep=Sweep((faults(failpoint("20ms", at="50ms..300ms", **STALLED_READ)),), 1000),
)

# If a kill leaves a draft behind and the next list is shorter, the end of the draft stays in it.
LEFTOVER_DRAFT = Bug(
    p.SHELF,
    "rare, kill",
    Edit("leftover-draft", {" | os.O_TRUNC": ""}),
    (p.PYTHON_LOG, p.PYTHON_SPLIT, p.PYTHON_START),
    (
        Edit(
            "removes-the-draft-after-an-error",
            {
                "            give_up(error)\n": """\
            if os.path.exists(DRAFT):
                os.remove(DRAFT)
            give_up(error)
"""
            },
        ),
        Edit(
            "removes-an-old-draft-at-the-start",
            {
                "def main() -> None:\n": """\
def main() -> None:
    if os.path.exists(DRAFT) and time.time() - os.path.getmtime(DRAFT) > 60:
        os.remove(DRAFT)
"""
            },
        ),
    ),
    Sweep((faults(failpoint("5ms", call="rename", every="80ms", does="kill")),)),
)

READ_ALL = '    content = b""\n    while chunk := os.read(file, 4096):\n        content += chunk\n'

# A list of more than 48 bytes is cut off.
LONG_LIST = Bug(
    p.SHELF,
    "rare, no fault",
    Edit("long-list", {READ_ALL: "    content = os.read(file, 48)\n"}),
    (p.PYTHON_LOG, p.PYTHON_SPLIT, p.PYTHON_SIZES),
    (
        Edit("doubles-the-buffer", {"os.read(file, 48)": "os.read(file, 96)"}),
        Edit(
            "reads-all-only-for-get",
            {
                "def load(key: str)": "def load(key: str, is_whole: bool = False)",
                "os.read(file, 48)": "os.read(file, os.fstat(file).st_size if is_whole else 48)",
                "content = load(key)\n": "content = load(key, is_whole=True)\n",
            },
        ),
    ),
    Sweep((APPENDS, "workload.keys=1", "duration=2s"), 1),
)

BUGS = [
    LATE_SYNC_MARK,
    SHARED_REPLY,
    UNCHECKED_COPY,
    UNSYNCED_COPY,
    NO_WRITE_BACK,
    SAME_COUNTER,
    ANSWERS_ADD_UP,
    STALE_FILL,
    LEFTOVER_DRAFT,
    LONG_LIST,
]
