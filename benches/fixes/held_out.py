"""The six bugs of the set `held-out`, with five wrong fixes each. Measure `replay` with them, but do not tune it."""

from bugs import Bug, Sweep, failpoint, faults, script
from programs import COMPILE_C, Edit, Program

CHAIN = Program("chain.c", COMPILE_C, ("store.h",))
LAYERS = Program("layers.py")
LEDGER = Program("ledger.py")
PAGES = Program("pages.c", COMPILE_C, ("store.h",))
SEGMENTS = Program("segments.c", COMPILE_C, ("store.h",))
VALUES = Program("values.c", COMPILE_C, ("store.h",))


def scripted(lines: list[str], *items: object) -> Sweep:
    """One run of a script with these faults. It lasts until the last line."""
    end = max(int(line.partition("ms")[0]) for line in lines)
    return Sweep((*script(*lines), "workload.clients=7", f"duration={end + 50}ms", faults(*items)), 1)


def rounds(start: int, clients: int, count: int, operation: str) -> list[str]:
    """Lines of a script in which all clients act at once, every 40 ms. In the operation, `#` counts from 1."""
    return [
        f"{start + i // clients * 40}ms c{i % clients + 1} n1 {operation.replace('#', str(i + 1))}"
        for i in range(count)
    ]


def power_failure(at: str) -> object:
    return {"crash": "n1", "at": at, "for": "5ms", "unsynced": "lost"}


CLOSE_SEGMENT = "    close(segment);\n"

# If a segment fills up within a batch, the batch's sync covers only the next segment.
UNSEALED_SEGMENT = Bug(
    SEGMENTS,
    "rotation, power failure",
    Edit("unsealed-segment", {'    if (fdatasync(segment)) die("seal");\n': ""}),
    (),
    (
        Edit("larger-segments", {"SEGMENT_RECORDS = 10": "SEGMENT_RECORDS = 30"}),
        Edit(
            "seals-after-the-replies",
            {
                "static int segment;": "static int segment, full = -1;",
                "static void rotate(": """\
static void seal(void) {
    if (full < 0) return;
    if (fdatasync(full)) die("seal");
    close(full);
    full = -1;
}

static void rotate(""",
                CLOSE_SEGMENT: "    seal();\n    full = segment;\n",
                "close(replies[i].client);\n    }\n": "close(replies[i].client);\n    }\n    seal();\n",
            },
        ),
        Edit(
            "starts-the-write-back",
            {
                CLOSE_SEGMENT: '    if (sync_file_range(segment, 0, 0, SYNC_FILE_RANGE_WRITE)) die("seal");\n'
                + CLOSE_SEGMENT
            },
        ),
        Edit(
            "rotates-between-batches-up-to-a-limit",
            {"(records >= SEGMENT_RECORDS)": "(records >= SEGMENT_RECORDS + (pending ? 2 : 0))"},
        ),
        Edit(
            "renames-and-syncs-the-folder-too",
            {
                "rotate(": "switch_segment(",
                "commit(": "make_durable(",
                'if (pending && fdatasync(segment)) die("sync");\n': """\
if (pending && fsync(segment)) die("sync");
    if (pending > records) sync_folder();
""",
            },
        ),
    ),
    (
        scripted([*rounds(100, 7, 35, "put k# #"), *rounds(400, 7, 35, "get k#")], power_failure("320ms")),
        # The power fails while the full segment waits for its sync.
        scripted(
            [*rounds(100, 7, 14, "put k# #"), *rounds(300, 7, 14, "get k#")],
            failpoint("100ms", call="sync", file="00000001.log", at="135ms", does="stall"),
            power_failure("200ms"),
        ),
    ),
    sweep=Sweep(("workload.clients=6", "workload.keys=12", faults(power_failure("100ms..450ms"))), 1000),
)

POSTPONE = """\
    if (fdatasync(table)) {
        perror("postponing the checkpoint");
        return;
    }
"""
GIVE_UP = '    if (fdatasync(table)) die("sync the table");\n'
FAILED_CHECKPOINT = failpoint(call="sync", file="table", at="80ms", does="error")

# A failed sync drops its pages. The next checkpoint succeeds without them, and empties the log.
POSTPONED_CHECKPOINT = Bug(
    PAGES,
    "failed call, power failure",
    Edit("postponed-checkpoint", {GIVE_UP: POSTPONE}),
    (),
    (
        Edit("fewer-checkpoints", {"CHECKPOINT_AFTER = 12": "CHECKPOINT_AFTER = 30"}),
        Edit(
            "syncs-each-page-early-and-checks-at-the-end",
            {
                POSTPONE: GIVE_UP,
                "    is_dirty[slot] = false;\n": "    fdatasync(table);\n    is_dirty[slot] = false;\n",
            },
        ),
        Edit(
            "reopens-the-table-and-retries",
            {
                '        perror("postponing the checkpoint");\n        return;\n': """\
        close(table);
        table = open("table", O_RDWR);
        if (table < 0 || fsync(table)) die("sync the table");
"""
            },
        ),
        Edit(
            "writes-the-last-page-again",
            {
                "static void checkpoint(void) {\n": "static void checkpoint(void) {\n    int last = 0;\n",
                "write_page(slot);": "write_page(last = slot);",
                '        perror("postponing': '        is_dirty[last] = true;\n        perror("postponing',
            },
        ),
        Edit(
            "splits-and-exits-only-at-the-start",
            {
                "static void checkpoint(void) {": "static bool flush_pages(void) {",
                POSTPONE: "    return !fdatasync(table);\n}\n\nstatic void empty_log(void) {\n",
                "    checkpoint();\n": '    if (!flush_pages()) die("sync the table");\n    empty_log();\n',
                "CHECKPOINT_AFTER) checkpoint();": "CHECKPOINT_AFTER && flush_pages()) empty_log();",
            },
        ),
    ),
    scripted(
        ["60ms c1 n1 put k1 99", *rounds(100, 6, 36, "put k2 #"), "500ms c1 n1 get k1"],
        FAILED_CHECKPOINT,
        power_failure("400ms"),
    ),
    sweep=Sweep((faults(FAILED_CHECKPOINT, power_failure("250ms..450ms")),), 1000),
)

BLIND_STORE = "    store(move->slot, move->list);\n"
LOAD_ALL = "    for (int i = 0; i < count; i++) load(moves[i].from, moves[i].list);\n"
RELOCATE = "        relocate(&moves[i]);\n"


def writes_during_a_collection(call: str, at: int) -> Sweep:
    """Stalls the collector at its first such call, which must come within 40 ms before this time."""
    return scripted(
        [*rounds(60, 2, 2, "put k# #"), *rounds(at, 2, 2, "put k# 5"), *rounds(at + 100, 2, 2, "get k#")],
        failpoint("60ms", call=call, file="*.log", side="after", at="100ms", does="stall"),
    )


# The collector moves a list that a client has just replaced, so the old one returns.
BLIND_MOVE = Bug(
    VALUES,
    "race, no fault",
    Edit("blind-move", {"if (locations[move->slot].log == move->from.log) store(": "store("}),
    (),
    (
        Edit("collects-less-often", {"COLLECT_EVERY_MS = 120": "COLLECT_EVERY_MS = 420"}),
        Edit(
            "checks-once-after-loading",
            {
                LOAD_ALL: LOAD_ALL
                + """\
    int live = 0;
    pthread_mutex_lock(&lock);
    for (int i = 0; i < count; i++) {
        if (locations[moves[i].slot].log == moves[i].from.log) moves[live++] = moves[i];
    }
    pthread_mutex_unlock(&lock);
    count = live;
"""
            },
        ),
        Edit(
            "checks-and-syncs-without-the-lock",
            {
                BLIND_STORE: """\
    if (locations[move->slot].log == move->from.log) {
        write_record(head, keys[move->slot], move->list);
        struct location to = {head_number, lseek(head, 0, SEEK_CUR), move->from.length};
        pthread_mutex_unlock(&lock);
        if (fdatasync(head)) die("sync");
        pthread_mutex_lock(&lock);
        locations[move->slot] = to;
    }
"""
            },
        ),
        Edit(
            "compares-the-length",
            {BLIND_STORE: "    if (locations[move->slot].length == move->from.length) " + BLIND_STORE.lstrip()},
        ),
        Edit(
            "checks-just-before-each-load",
            {
                LOAD_ALL: "",
                RELOCATE: "        move_if_live(&moves[i]);\n",
                "// Begins a log": """\
static void move_if_live(struct move *move) {
    pthread_mutex_lock(&lock);
    bool is_live = locations[move->slot].log == move->from.log;
    pthread_mutex_unlock(&lock);
    if (!is_live) return;
    load(move->from, move->list);
    relocate(move);
}

// Begins a log""",
            },
        ),
    ),
    (
        writes_during_a_collection("read", 150),
        writes_during_a_collection("sync", 150),
        writes_during_a_collection("read", 450),
    ),
)

SKIP_KNOWN = "    if (!is_new) return true;\n"
PASS_ON = "    return pass_on(key, state);\n"
WRITE_THEN_READ = ["30ms c3 n1 put k1 4", "120ms c1 n1 put k1 5", "570ms c2 n3 get k1"]

# The middle node confirms a repeated store, although the first one has never reached the tail.
CONFIRMED_DUPLICATE = Bug(
    CHAIN,
    "replication, partition or kill",
    Edit("confirmed-duplicate", {PASS_ON: SKIP_KNOWN + PASS_ON}),
    (),
    (
        Edit("retries-later", {"RETRY_AFTER_MS = 20": "RETRY_AFTER_MS = 200"}),
        Edit("retries-in-the-middle-too", {PASS_ON: "    return pass_on(key, state) || pass_on(key, state);\n"}),
        Edit(
            "remembers-in-memory-what-the-tail-lacks",
            {
                "static int self, wal;\n": "static int self, wal;\nstatic long unconfirmed[KEYS];\n",
                "    if (is_new) save(slot, state);\n": """\
    if (is_new) {
        save(slot, state);
        unconfirmed[slot] = atol(state);
    }
    bool is_confirmed = !unconfirmed[slot];
""",
                SKIP_KNOWN + PASS_ON: """\
    if (is_confirmed) return true;
    if (!pass_on(key, state)) return false;
    pthread_mutex_lock(&lock);
    if (unconfirmed[slot] == atol(state)) unconfirmed[slot] = 0;
    pthread_mutex_unlock(&lock);
    return true;
""",
            },
        ),
        Edit(
            "passes-duplicates-on-in-the-background",
            {
                "static bool on_store(": """\
static void *repair(void *argument) {
    int slot = (intptr_t)argument;
    char state[LIST_SIZE];
    pthread_mutex_lock(&lock);
    strcpy(state, states[slot]);
    pthread_mutex_unlock(&lock);
    while (!pass_on(keys[slot], state)) poll(NULL, 0, RETRY_AFTER_MS);
    return NULL;
}

static bool on_store(""",
                SKIP_KNOWN: "    if (!is_new) {\n        spawn(repair, slot);\n        return true;\n    }\n",
            },
        ),
        Edit(
            "renames-and-passes-all-on-at-the-start",
            {
                "    recover();\n": """\
    recover();
    for (int slot = 0; slot < key_count; slot++) {
        while (*states[slot] && !pass_on(keys[slot], states[slot])) poll(NULL, 0, RETRY_AFTER_MS);
    }
""",
                "pass_on(": "replicate(",
                "on_store(": "accept_state(",
            },
        ),
    ),
    (
        scripted(WRITE_THEN_READ, "cut n2 n3 at 110ms for 490ms"),
        scripted(WRITE_THEN_READ, failpoint("5ms", call="sync", target="n2", side="after", at="110ms", does="kill")),
    ),
)

WRITE_OUTPUT = "    write_draft(lists)\n"
PUBLISH_OUTPUT = "    publish(output)\n"
REMOVE_INPUTS = "    for name in inputs:\n        os.remove(name)\n"
DRAFT_FIRST = {REMOVE_INPUTS + WRITE_OUTPUT: WRITE_OUTPUT + REMOVE_INPUTS}

# A merge removes its inputs before its output is in place.
EARLY_REMOVAL = Bug(
    LAYERS,
    "compaction, kill",
    Edit(
        "early-removal",
        {WRITE_OUTPUT + PUBLISH_OUTPUT + REMOVE_INPUTS: REMOVE_INPUTS + WRITE_OUTPUT + PUBLISH_OUTPUT},
    ),
    (),
    (
        Edit("merges-later", {"MERGE_AT = 10": "MERGE_AT = 25"}),
        Edit("writes-the-draft-first", DRAFT_FIRST),
        Edit(
            "adopts-the-draft-if-no-layer-is-left",
            {
                **DRAFT_FIRST,
                "def recover() -> None:\n": """\
def recover() -> None:
    if not layers() and os.path.exists(DRAFT):
        with open(DRAFT, "rb") as draft:
            if draft.read().endswith(b"\\n"):
                os.fsync(draft)
                publish(next_name())
""",
            },
        ),
        Edit(
            "merges-only-when-idle",
            {
                "import socket\n": "import select\nimport socket\n",
                ">= MERGE_AT:": ">= MERGE_AT and not select.select([listener], [], [], 0.015)[0]:",
            },
        ),
        Edit(
            "splits-and-keeps-the-oldest-layer",
            {
                REMOVE_INPUTS: "    discard(inputs[1:])\n",
                PUBLISH_OUTPUT: PUBLISH_OUTPUT + "    discard(inputs[:1])\n",
                "def merge(": """\
def discard(names: list[str]) -> None:
    for name in names:
        os.remove(name)


def merge(""",
            },
        ),
    ),
    scripted(
        [*rounds(60, 2, 2, "put k# #"), *rounds(100, 6, 24, "put k3 #"), *rounds(400, 2, 2, "get k#")],
        failpoint("5ms", call="remove", side="after", does="kill"),
    ),
)

KEEP_LEDGER = "        os.fsync(self.file)\n        os.fsync(self.folder)\n"
KILL_AFTER_A_HEADER = failpoint("5ms", call="write", file="ledger", side="after", at="50ms..200ms", does="kill")

# Recovery stops at a torn record, but leaves it in the ledger. The next recovery misses all that follows it.
TORN_TAIL = Bug(
    LEDGER,
    "recovery, two restarts",
    Edit("torn-tail", {"        self.compact()\n": KEEP_LEDGER}),
    (),
    (
        Edit(
            "writes-a-record-at-once",
            {"crc32(body)))\n    write_all(file, body)\n": "crc32(body)) + body)\n"},
        ),
        Edit(
            "compacts-after-the-first-request",
            {KEEP_LEDGER: "        if end < len(content):\n            self.records = COMPACT_AFTER\n" + KEEP_LEDGER},
        ),
        Edit(
            "compacts-a-long-ledger-at-the-start",
            {KEEP_LEDGER: "        if self.records >= COMPACT_AFTER // 4:\n            self.compact()\n" + KEEP_LEDGER},
        ),
        Edit("seeks-to-the-tear", {KEEP_LEDGER: "        os.lseek(self.file, end, os.SEEK_SET)\n" + KEEP_LEDGER}),
        Edit(
            "splits-and-cuts-only-a-short-record",
            {
                KEEP_LEDGER: """\
        self.repair(end, content[end:])

    def repair(self, end: int, rest: bytes) -> None:
        if len(rest) < HEADER.size or len(rest) < HEADER.size + HEADER.unpack_from(rest)[0]:
            os.ftruncate(self.file, end)
"""
                + KEEP_LEDGER
            },
        ),
    ),
    # The power failure leaves zeros instead of the second record. The stall delays a compaction until the kill.
    scripted(
        ["60ms c1 n1 append k1 1", "100ms c2 n1 append k1 2", "200ms c1 n1 append k1 3", "450ms c1 n1 get k1"],
        failpoint("5ms", call="sync", file="ledger", at="90ms", does="crash", choice="10"),
        failpoint("80ms", call="rename", at="190ms", does="stall"),
        "kill n1 at 250ms for 5ms",
    ),
    sweep=Sweep((faults(KILL_AFTER_A_HEADER, "kill n1 at 250ms..400ms for 5ms"),), 1000),
)

BUGS = [UNSEALED_SEGMENT, POSTPONED_CHECKPOINT, BLIND_MOVE, CONFIRMED_DUPLICATE, EARLY_REMOVAL, TORN_TAIL]
