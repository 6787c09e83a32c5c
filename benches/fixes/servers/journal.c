// A store of lists with a thread per request. Changes go to a journal with group commit, which is compacted often.

#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { COMPACT_AFTER = 12, REQUEST_SIZE = 128, REPLY_SIZE = 16384 };

struct entry {
    char *key, *list;
    struct entry *next;
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t sync_ended = PTHREAD_COND_INITIALIZER;
static struct entry *entries;
static int journal = -1, folder;
// These count records since the start.
static long written, synced, compacted;
static bool is_syncing;

static void die(const char *what) {
    perror(what);
    _exit(1);
}

static struct entry *find(const char *key) {
    for (struct entry *entry = entries; entry; entry = entry->next) {
        if (!strcmp(entry->key, key)) return entry;
    }
    struct entry *entry = malloc(sizeof *entry);
    *entry = (struct entry){strdup(key), strdup(""), entries};
    return entries = entry;
}

static void replace(struct entry *entry, char *list) {
    free(entry->list);
    entry->list = list;
}

// A record is a line with the key and its whole list.
static bool write_record(int file, const struct entry *entry) {
    return dprintf(file, "%s:%s\n", entry->key, entry->list) > 0;
}

// Replaces the journal with one record per key.
static void compact(void) {
    int file = open("journal.new", O_WRONLY | O_CREAT | O_TRUNC, 0644);
    if (file < 0) die("create");
    for (struct entry *entry = entries; entry; entry = entry->next) {
        if (!write_record(file, entry)) die("copy");
    }
    if (fsync(file)) die("sync the copy");
    if (rename("journal.new", "journal")) die("rename");
    if (fsync(folder)) die("sync the folder");
    if (journal >= 0) close(journal);
    journal = file;
    synced = compacted = written;
}

// Reads the journal up to the first torn record.
static void recover(void) {
    FILE *file = fopen("journal", "r");
    if (!file && errno == ENOENT) return;
    if (!file) die("open");
    char *line = NULL;
    for (size_t size = 0; getline(&line, &size, file) > 0;) {
        char *colon = strchr(line, ':'), *end = strchr(line, '\n');
        if (!colon || !end) break;
        *colon = *end = 0;
        replace(find(line), strdup(colon + 1));
    }
    if (ferror(file)) die("read");
    free(line);
    fclose(file);
}

// Waits until all records so far are durable. One thread syncs for all, and releases the lock meanwhile.
static void commit(void) {
    for (long needed = written; synced < needed;) {
        if (is_syncing) {
            pthread_cond_wait(&sync_ended, &lock);
            continue;
        }
        is_syncing = true;
        long covered = written;
        pthread_mutex_unlock(&lock);
        if (fdatasync(journal)) die("sync");
        pthread_mutex_lock(&lock);
        synced = covered;
        if (written - compacted >= COMPACT_AFTER) compact();
        is_syncing = false;
        pthread_cond_broadcast(&sync_ended);
    }
}

// Returns a copy of the resulting list, once that is durable.
static char *execute(const char *operation, const char *key, const char *value) {
    struct entry *entry = find(key);
    if (strcmp(operation, "get")) {
        char *list;
        if (asprintf(&list, "%s %s", strcmp(operation, "put") ? entry->list : "", value) < 0) die("allocate");
        replace(entry, list);
        if (!write_record(journal, entry)) die("write");
        written++;
    }
    char *result = strdup(entry->list);
    commit();
    return result;
}

static void *serve(void *argument) {
    int client = (intptr_t)argument;
    char request[REQUEST_SIZE] = "", operation[32], key[32], value[32];
    ssize_t length = read(client, request, sizeof request - 1);
    if (length > 0 && sscanf(request, "%31s %31s %31s", operation, key, value) == 3) {
        char reply[REPLY_SIZE];
        pthread_mutex_lock(&lock);
        char *list = execute(operation, key, value);
        snprintf(reply, REPLY_SIZE, "ok%s\n", list);
        pthread_mutex_unlock(&lock);
        send(client, reply, strlen(reply), MSG_NOSIGNAL);
        free(list);
    }
    close(client);
    return NULL;
}

int main(void) {
    folder = open(".", O_RDONLY);
    recover();
    compact();

    int listener = socket(AF_INET, SOCK_STREAM, 0);
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(7000)};
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    if (bind(listener, (void *)&address, sizeof address) || listen(listener, 64)) die("listen");

    for (;;) {
        pthread_t thread;
        intptr_t client = accept(listener, NULL, NULL);
        if (client < 0) continue;
        if (pthread_create(&thread, NULL, serve, (void *)client)) die("start a thread");
        pthread_detach(thread);
    }
}
