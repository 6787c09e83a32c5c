// A log with checkpoints. The bug: a checkpoint is not synced before it replaces the log.
// -DLOG adds a line; -DEVERY=N changes the interval; -DWRONG syncs only the folder;
// -DLATE syncs the checkpoint after its rename; -DRIGHT repairs it.
// -DOMITS=N with -DRIGHT omits the sync of every Nth checkpoint since the start.
// -DSKIPS_SYNCS adds another bug: every sixteenth write to the log is not synced.
#include "net.h"
#ifndef EVERY
#define EVERY 8
#endif
static int state[KEYS], wal, folder, records;

static void checkpoint(void) {
    int f = open("state.tmp", O_WRONLY | O_CREAT | O_TRUNC, 0644);
    MUST(f >= 0 && write(f, state, sizeof state) == sizeof state);
#ifdef RIGHT
#ifdef OMITS
    static int count;
    if (++count % OMITS)
#endif
        MUST(!fsync(f));
#endif
    MUST(!rename("state.tmp", "state"));
#ifdef LATE
    MUST(!fsync(f));
#endif
    MUST(!close(f));
#if defined WRONG || defined RIGHT || defined LATE
    MUST(!fsync(folder));
#endif
    MUST(!ftruncate(wal, 0) && !fsync(wal));
    records = 0;
}

int main(int count, char **words) {
    if (count > 1) return drive();
    struct request r;
    int n, f = open("state", O_RDONLY);
    if (f >= 0) MUST(read(f, state, sizeof state) >= 0);
    MUST((folder = open(".", O_RDONLY)) >= 0 && (wal = open("wal", O_RDWR | O_CREAT, 0644)) >= 0);
    while ((n = read(wal, &r, sizeof r)) == sizeof r && r.value) state[r.key] = r.value, records++;
    MUST(n >= 0 && !fsync(wal) && !fsync(folder));
    for (int listener = open_socket(1), s;; close(s)) {
        if (read(s = accept(listener, 0, 0), &r, sizeof r) != sizeof r) continue;
#ifdef LOG
        fprintf(stderr, "request for key %d\n", r.key);
#endif
        if (r.value) {
            MUST(pwrite(wal, &r, sizeof r, records++ * sizeof r) == sizeof r);
#ifdef SKIPS_SYNCS
            if (r.value % 16)
#endif
                MUST(!fsync(wal));
            state[r.key] = r.value;
        }
        (void)!write(s, &state[r.key], 4);
        if (records >= EVERY) checkpoint();
    }
}
