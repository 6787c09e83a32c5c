// A store of lists with one thread. It serves requests in batches with one sync each, and splits its log into segments.

#include "store.h"

enum { SEGMENT_RECORDS = 10, BATCH_SIZE = 16 };

struct reply {
    int client;
    char list[LIST_SIZE];
};

static char lists[KEYS][LIST_SIZE];
static int segment;
// The number of the open segment, its records, and the records of this batch.
static long number, records, pending;

static void begin_segment(void) {
    segment = open_log(++number, O_WRONLY | O_CREAT | O_EXCL);
    records = 0;
}

static void rotate(void) {
    if (fdatasync(segment)) die("seal");
    close(segment);
    begin_segment();
}

static void add_record(int slot) {
    if (records >= SEGMENT_RECORDS) rotate();
    write_record(segment, keys[slot], lists[slot]);
    records++;
    pending++;
}

static void commit(void) {
    if (pending && fdatasync(segment)) die("sync");
    pending = 0;
}

static void restore(const struct record *record) {
    strcpy(lists[slot_of(record->key)], record->list);
}

// Replaces the segments with one that has a record per key.
static void recover(void) {
    number = read_logs(restore);
    begin_segment();
    for (int slot = 0; slot < key_count; slot++) write_record(segment, keys[slot], lists[slot]);
    if (fdatasync(segment)) die("sync the copy");
    remove_logs_before(number);
}

static bool execute(int client, struct reply *reply) {
    struct request request;
    if (!receive(client, &request)) return false;
    int slot = slot_of(request.key);
    if (is_write(&request)) {
        if (!apply(&request, lists[slot])) return false;
        add_record(slot);
    }
    reply->client = client;
    strcpy(reply->list, lists[slot]);
    return true;
}

static void serve_batch(int listener) {
    static struct reply replies[BATCH_SIZE];
    int count = 0;
    do {
        int client = accept(listener, NULL, NULL);
        if (execute(client, &replies[count])) {
            count++;
        } else {
            close(client);
        }
    } while (count < BATCH_SIZE && poll(&(struct pollfd){listener, POLLIN, 0}, 1, 1) > 0);

    commit();
    for (int i = 0; i < count; i++) {
        answer(replies[i].client, replies[i].list);
        close(replies[i].client);
    }
}

int main(void) {
    recover();
    for (int listener = start_listening();;) serve_batch(listener);
}
