// A store with its lists in logs, an index in memory, and a thread per request. Another thread collects the garbage.

#include "store.h"

enum { COLLECT_EVERY_MS = 120, PAUSE_MS = 1 };

struct location {
    long log, end, length;
};

// A list that the collector takes out of an old log.
struct move {
    int slot;
    struct location from;
    char list[LIST_SIZE];
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct location locations[KEYS];
// The newest log and its number. Only the collector changes them.
static int head = -1;
static long head_number;

static void load(struct location from, char *list) {
    list[from.length] = 0;
    if (!from.length) return;
    int file = open_log(from.log, O_RDONLY);
    if (pread(file, list, from.length, from.end - 1 - from.length) != from.length) die("read a list");
    close(file);
}

// The caller holds the lock.
static void store(int slot, const char *list) {
    write_record(head, keys[slot], list);
    if (fdatasync(head)) die("sync");
    locations[slot] = (struct location){head_number, lseek(head, 0, SEEK_CUR), strlen(list)};
}

static void relocate(const struct move *move) {
    pthread_mutex_lock(&lock);
    if (locations[move->slot].log == move->from.log) store(move->slot, move->list);
    pthread_mutex_unlock(&lock);
}

// Begins a log, moves all lists there, and removes the older logs. Requests go on meanwhile.
static void collect(void) {
    static struct move moves[KEYS];
    int count = 0, file = open_log(head_number + 1, O_WRONLY | O_CREAT | O_EXCL);
    pthread_mutex_lock(&lock);
    if (head >= 0) close(head);
    head = file;
    head_number++;
    for (int slot = 0; slot < key_count; slot++) {
        if (locations[slot].length) moves[count++] = (struct move){.slot = slot, .from = locations[slot]};
    }
    pthread_mutex_unlock(&lock);

    for (int i = 0; i < count; i++) load(moves[i].from, moves[i].list);
    for (int i = 0; i < count; i++) {
        relocate(&moves[i]);
        poll(NULL, 0, PAUSE_MS);
    }
    remove_logs_before(head_number);
}

static void *keep_collecting(void *unused) {
    for (;;) {
        poll(NULL, 0, COLLECT_EVERY_MS);
        collect();
    }
    return unused;
}

static bool execute(const struct request *request, char *list) {
    int slot = slot_of(request->key);
    load(locations[slot], list);
    if (!is_write(request)) return true;
    if (!apply(request, list)) return false;
    store(slot, list);
    return true;
}

static void *serve(void *argument) {
    int client = (intptr_t)argument;
    struct request request;
    if (receive(client, &request)) {
        char list[LIST_SIZE];
        pthread_mutex_lock(&lock);
        bool is_done = execute(&request, list);
        pthread_mutex_unlock(&lock);
        if (is_done) answer(client, list);
    }
    close(client);
    return NULL;
}

static void restore(const struct record *record) {
    locations[slot_of(record->key)] = (struct location){record->log, record->end, strlen(record->list)};
}

int main(void) {
    head_number = read_logs(restore);
    // This also makes durable what a kill has left in the page cache.
    collect();
    spawn(keep_collecting, 0);
    for (int listener = start_listening();;) spawn(serve, accept(listener, NULL, NULL));
}
