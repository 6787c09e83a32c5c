// A store of lists with one thread. Changes go to a log, and a checkpoint writes them to a table with a page per key.

#include "store.h"

enum { CHECKPOINT_AFTER = 12 };

struct page {
    char key[WORD_SIZE], list[LIST_SIZE];
};

static struct page pages[KEYS];
static bool is_dirty[KEYS];
static int table, wal, records;

static void write_page(int slot) {
    strcpy(pages[slot].key, keys[slot]);
    if (pwrite(table, &pages[slot], sizeof *pages, slot * sizeof *pages) != sizeof *pages) die("write a page");
    is_dirty[slot] = false;
}

// A power failure can tear a page, but until the end the log has the whole list of each page that changes.
static void checkpoint(void) {
    for (int slot = 0; slot < key_count; slot++) {
        if (is_dirty[slot]) write_page(slot);
    }
    if (fdatasync(table)) die("sync the table");
    if (ftruncate(wal, 0) || fsync(wal)) die("empty the log");
    records = 0;
}

static void recover(void) {
    table = open("table", O_RDWR | O_CREAT, 0644);
    wal = open("wal", O_WRONLY | O_CREAT | O_APPEND, 0644);
    FILE *file = fopen("wal", "r");
    if (table < 0 || wal < 0 || !file) die("open");
    sync_folder();
    if (fdatasync(wal)) die("sync the old log");

    for (ssize_t count; (count = read(table, &pages[key_count], sizeof *pages)); key_count++) {
        if (count < 0) die("read a page");
        strcpy(keys[key_count], pages[key_count].key);
    }
    for (struct record record; read_record(file, &record);) strcpy(pages[slot_of(record.key)].list, record.list);
    fclose(file);

    // After a failed sync, a page can be only in the page cache.
    memset(is_dirty, true, key_count);
    checkpoint();
}

static void serve(int client) {
    struct request request;
    if (!receive(client, &request)) return;
    int slot = slot_of(request.key);
    if (is_write(&request)) {
        if (!apply(&request, pages[slot].list)) return;
        write_record(wal, request.key, pages[slot].list);
        if (fdatasync(wal)) die("sync the log");
        is_dirty[slot] = true;
        records++;
    }
    answer(client, pages[slot].list);
}

int main(void) {
    recover();
    for (int listener = start_listening();;) {
        int client = accept(listener, NULL, NULL);
        serve(client);
        close(client);
        if (records >= CHECKPOINT_AFTER) checkpoint();
    }
}
