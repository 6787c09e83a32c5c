// A key-value store on one node with a write-ahead log, for Maelstrom's lin-kv workload.
//
// The first argument plants a mistake:
//   no-checksum                recovery trusts every complete record
//   acknowledged-before-fsync  the reply leaves before the record is durable
//   never-synced               no record becomes durable
//   torn-tail-kept             new records follow a torn one, where recovery never finds them
//   fsync-retried              a failed fsync is repeated; this shows only with `config.sync_failures`
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { KEYS = 4096 };

struct record {
    uint32_t checksum, key, value;
};

static const char *bug = "";
static char line[4096];
static int wal;
static uint32_t values[KEYS];
static char exists[KEYS];

static int planted(const char *name) { return strcmp(bug, name) == 0; }

// Exits after any error of the disk: nobody knows what a failed write or sync has left behind.
static void must(int succeeded, const char *call) {
    if (!succeeded) {
        perror(call);
        exit(1);
    }
}

static uint32_t checksum(struct record record) { return ((2166136261u ^ record.key) * 16777619u ^ record.value) * 31; }

static void apply(struct record record) {
    values[record.key % KEYS] = record.value;
    exists[record.key % KEYS] = 1;
}

static void recover(void) {
    must((wal = open("wal", O_RDWR | O_CREAT, 0644)) >= 0, "open");
    struct record record, last;
    off_t end = 0;
    while (read(wal, &record, sizeof record) == sizeof record) {
        if (record.checksum != checksum(record) && !planted("no-checksum")) break;
        apply(last = record);
        end += sizeof record;
    }
    fprintf(stderr, "recovered %d records\n", (int)(end / sizeof record));
    // After a failed fsync, the last record is only in the page cache.
    if (end > 0) must(pwrite(wal, &last, sizeof last, end - sizeof last) == sizeof last, "pwrite");
    if (!planted("torn-tail-kept")) must(ftruncate(wal, end) == 0, "ftruncate");
    must(lseek(wal, 0, SEEK_END) >= 0 && fsync(wal) == 0, "fsync");
    int directory = open(".", O_RDONLY | O_DIRECTORY);
    must(directory >= 0 && fsync(directory) == 0 && close(directory) == 0, "fsync of the directory");
}

// Returns the number that follows `prefix` in the current line.
static uint32_t number(const char *prefix) {
    const char *found = strstr(line, prefix);
    return found ? strtoul(found + strlen(prefix), NULL, 10) : 0;
}

static void reply(const char *type, const char *field, uint32_t value) {
    printf("{\"src\":\"n1\",\"dest\":\"c%u\",", number("\"src\":\"c"));
    printf("\"body\":{\"type\":\"%s\",\"in_reply_to\":%u", type, number("\"msg_id\":"));
    if (field) printf(",\"%s\":%u", field, value);
    puts("}}");
    fflush(stdout);
}

static void store(uint32_t key, uint32_t value, const char *type) {
    struct record record = {0, key, value};
    record.checksum = checksum(record);
    must(write(wal, &record, sizeof record) == sizeof record, "write");
    apply(record);
    if (planted("acknowledged-before-fsync")) reply(type, NULL, 0);
    must(planted("never-synced") || fsync(wal) == 0 || (planted("fsync-retried") && fsync(wal) == 0), "fsync");
    if (!planted("acknowledged-before-fsync")) reply(type, NULL, 0);
}

int main(int count, char **arguments) {
    if (count > 1) bug = arguments[1];
    recover();
    while (fgets(line, sizeof line, stdin)) {
        uint32_t key = number("\"key\":");
        if (strstr(line, "\"init\"")) reply("init_ok", NULL, 0);
        else if (key >= KEYS) reply("error", "code", 12);
        else if (strstr(line, "\"write\"")) store(key, number("\"value\":"), "write_ok");
        else if (!exists[key]) reply("error", "code", 20);
        else if (strstr(line, "\"read\"")) reply("read_ok", "value", values[key]);
        else if (values[key] != number("\"from\":")) reply("error", "code", 22);
        else store(key, number("\"to\":"), "cas_ok");
    }
}
