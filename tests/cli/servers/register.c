// A store, and its driver. The arguments name its mistakes. Each needs a fault between two calls.

#define _GNU_SOURCE
#include <arpa/inet.h>
#include <err.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define STEP __attribute__((noinline)) void
#define MUST(call) if ((call) < 0) err(1, #call)

static char **mistakes;
static struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = 0x1b1b};
static int folder, table;
static long values[1024];
static struct { long key, value; } message;

static int has(const char *mistake) {
    for (char **word = mistakes; *word; word++)
        if (!strcmp(*word, mistake)) return 1;
    return 0;
}

STEP save(int removes_first) {
    int file = open("new", O_WRONLY | O_CREAT | O_TRUNC, 0644);
    MUST(write(file, values, sizeof values));
    MUST(fsync(file));
    close(file);
    if (removes_first) MUST(unlink("value"));
    MUST(rename("new", "value"));
    MUST(fsync(folder));
}

// The table begins with its own length.
STEP grow(long length) {
    MUST(ftruncate(table, length));
    if (!has("growth")) MUST(fsync(table));
    MUST(pwrite(table, &length, sizeof length, 0));
    MUST(fsync(table));
}

// Only a fault between two calls of a checkpoint leaves the stamp behind.
STEP repair(void) {
    if (access("stamp", F_OK)) return;
    puts("repairing");
    MUST(unlink("stamp"));
    save(has("repair"));
    puts("repaired");
}

STEP checkpoint(void) {
    close(creat("stamp", 0644));
    MUST(unlink("stamp"));
    save(has("gap"));
    grow(lseek(table, 0, SEEK_END) + 4096);
    puts("checkpoint done");
}

static void recover(void) {
    long length = 0;
    folder = open(".", O_RDONLY);
    if (access("table", F_OK)) save(0);
    MUST(table = open("table", O_RDWR | O_CREAT, 0644));
    MUST(fsync(folder));

    if (read(open("value", O_RDONLY), values, sizeof values) < 0) errx(1, "fatal: the value is gone");
    MUST(read(table, &length, sizeof length));
    if (length > lseek(table, 0, SEEK_END)) errx(1, "fatal: the table is too short");
    repair();
    printf("recovered %ld\n", values[1]);
}

static void *tick(void *nothing) {
    while (!sleep(1)) puts("tick");
    return nothing;
}

static void drive(void) {
    for (char line[200]; fgets(line, sizeof line, stdin);) {
        char *given = strstr(line, "\"value\":");
        message.key = atol(strstr(line, "\"key\":") + 8);
        message.value = given ? atol(given + 8) : 0;
        int server = socket(AF_INET, SOCK_STREAM, 0);
        if (connect(server, &address, sizeof address) || send(server, &message, 16, MSG_NOSIGNAL) < 16 ||
            read(server, &message, 16) < 16)
            puts("{\"type\":\"unknown\"}");
        else
            printf("{\"type\":\"ok\",\"value\":[%.0ld]}\n", message.value);
        close(server);
    }
}

int main(int count, char **words) {
    mistakes = words + (count > 0);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    setlinebuf(stdout);
    if (has("driver")) drive();

    recover();
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    MUST(bind(listener, &address, sizeof address) | listen(listener, 64));
    pthread_create(&(pthread_t){0}, NULL, tick, NULL);

    for (long writes = 0;;) {
        int client = accept(listener, NULL, NULL);
        if (read(client, &message, 16) == 16 && message.value) {
            values[message.key] = message.value;
            save(0);
            if (++writes % 8 == 0) checkpoint();
        }
        message.value = values[message.key];
        send(client, &message, 16, MSG_NOSIGNAL);
        close(client);
    }
}
