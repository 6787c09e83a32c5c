// A store that appends to a log, for the driver of register.c. The arguments name its mistakes. Only `trusts-header`
// can keep it from starting.

#define _GNU_SOURCE
#include <arpa/inet.h>
#include <err.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define STEP __attribute__((noinline)) void
#define MUST(call) if ((call) < 0) err(1, #call)

static char **mistakes;
static int ledger;
// The number of appends since a checkpoint has failed.
static long unchecked;
static struct { long key, value; } message;
// A record has a page of its own, so that a later sync does not write it again.
static long records[1024][512];

static int has(const char *mistake) {
    for (char **word = mistakes; *word; word++)
        if (!strcmp(*word, mistake)) return 1;
    return 0;
}

STEP look_up(void) {
    long size = pread(ledger, records, sizeof records, 0);
    if (!has("takes-error-for-nothing")) MUST(size);
    message.value = 0;
    for (long index = 0; index < size / 4096; index++)
        if (records[index][0] == message.key && records[index][1]) message.value = records[index][1];
}

STEP append(void) {
    long record[512] = {message.key, message.value};
    MUST(pwrite(ledger, record, 4096, (lseek(ledger, 0, SEEK_END) + 4095) / 4096 * 4096));
    int result = has("never-syncs") || (unchecked && ++unchecked > 8) ? 0 : fsync(ledger);
    if (!has("ignores-failed-sync")) MUST(result);
}

STEP rewrite(void) {
    long size;
    MUST(size = pread(ledger, records, sizeof records, 0));
    MUST(ftruncate(ledger, 0));
    MUST(pwrite(ledger, records, size, 0));
    MUST(fsync(ledger));
}

STEP mark(long number) {
    char name[32];
    sprintf(name, "mark.%lx", number);
    close(creat(name, 0644));

    // Python's `tempfile` can draw such names.
    sprintf(name, "draft.qw%c_z%cfa", (int)('a' + number % 26), (int)('a' + number / 26 % 26));
    close(open(name, O_RDWR | O_CREAT | O_EXCL, 0600));
    unlink(name);
}

// The log is synced only while the last checkpoint is recent.
STEP checkpoint(void) {
    int file = open("checkpoint", O_WRONLY | O_CREAT, 0644);
    unchecked = file < 0 || fsync(file) < 0;
    close(file);
}

STEP check_header(void) {
    char header[8];
    int file = open("header", O_RDONLY);
    if (file >= 0 && read(file, header, 8) == 0) errx(1, "the header is damaged");
    if (file < 0) {
        MUST(file = creat("header", 0644));
        MUST(write(file, "a ledger", 8) | fsync(file));
    }
}

int main(int count, char **words) {
    mistakes = words + (count > 0);
    if (has("trusts-header")) check_header();
    MUST(ledger = open("currentLog", O_RDWR | O_CREAT | (has("forgets-at-start") ? O_TRUNC : 0), 0644));
    if (has("forgets-at-third-start") && symlink(".", "first") && symlink(".", "second")) MUST(ftruncate(ledger, 0));
    MUST(fsync(ledger));

    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = 0x1b1b};
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    MUST(bind(listener, &address, sizeof address) | listen(listener, 64));

    for (long requests = 1;; requests++) {
        int client = accept(listener, NULL, NULL);
        if (read(client, &message, 16) == 16 && message.value) append();
        if (requests % 5 == 0 && has("rewrites-in-place")) rewrite();
        if (requests == 2 && lseek(ledger, 0, SEEK_END) == 2 * 4096 && has("rewrites-once")) rewrite();
        if (requests % 40 == 10 && has("gives-up-syncing")) checkpoint();
        if (has("marks-requests")) mark(requests);
        look_up();
        send(client, &message, 16, MSG_NOSIGNAL);
        close(client);
    }
}
