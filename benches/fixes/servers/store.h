// What the held-out servers in C share: the table of keys, records in numbered logs, and the line protocol.

#define _GNU_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
#include <glob.h>
#include <poll.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { PORT = 7000, KEYS = 1024, WORD_SIZE = 32, LIST_SIZE = 4064, LINE_SIZE = 8192 };

// A key and its whole list, in which a space precedes each number. On disk, it is the line "KEY:LIST".
struct record {
    char key[WORD_SIZE], list[LIST_SIZE];
    // The log in which `read_logs` has found it, and the offset of its end.
    long log, end;
};

struct request {
    char operation[WORD_SIZE], key[WORD_SIZE], value[LIST_SIZE];
};

static char keys[KEYS][WORD_SIZE];
static int key_count;

static inline _Noreturn void die(const char *what) {
    perror(what);
    _exit(1);
}

static inline int slot_of(const char *key) {
    for (int slot = 0; slot < key_count; slot++) {
        if (!strcmp(keys[slot], key)) return slot;
    }
    if (key_count == KEYS) die("add a key");
    strcpy(keys[key_count], key);
    return key_count++;
}

static inline bool is_write(const struct request *request) {
    return !strcmp(request->operation, "put") || !strcmp(request->operation, "append");
}

// Carries out a put or an append, unless the list is full.
static inline bool apply(const struct request *request, char *list) {
    size_t kept = strcmp(request->operation, "put") ? strlen(list) : 0;
    if (kept + strlen(request->value) + 2 * WORD_SIZE > LIST_SIZE) return false;
    list[kept] = ' ';
    strcpy(list + kept + 1, request->value);
    return true;
}

static inline void write_record(int file, const char *key, const char *list) {
    if (dprintf(file, "%s:%s\n", key, list) < 0) die("write");
}

// Returns false at the end of the file, and at a torn record.
static inline bool read_record(FILE *file, struct record *record) {
    char line[LINE_SIZE];
    bool is_whole = fgets(line, sizeof line, file) && strchr(line, '\n');
    if (ferror(file)) die("read");
    record->list[0] = 0;
    return is_whole && sscanf(line, "%31[^:]:%4063[^\n]", record->key, record->list) > 0;
}

static inline void sync_folder(void) {
    int folder = open(".", O_RDONLY);
    if (folder < 0 || fsync(folder)) die("sync the folder");
    close(folder);
}

static inline int open_log(long number, int flags) {
    char name[WORD_SIZE];
    snprintf(name, sizeof name, "%08ld.log", number);
    int file = open(name, flags, 0644);
    if (file < 0) die("open a log");
    if (flags & O_CREAT) sync_folder();
    return file;
}

static inline glob_t list_logs(void) {
    glob_t logs = {0};
    int error = glob("*.log", GLOB_ERR, NULL, &logs);
    if (error && error != GLOB_NOMATCH) die("list the logs");
    return logs;
}

// Visits all records from the oldest on. Returns the number of the last log.
static inline long read_logs(void (*visit)(const struct record *)) {
    glob_t logs = list_logs();
    long number = 0;
    for (size_t i = 0; i < logs.gl_pathc; i++) {
        number = atol(logs.gl_pathv[i]);
        FILE *file = fdopen(open_log(number, O_RDONLY), "r");
        for (struct record record = {.log = number}; read_record(file, &record);) {
            record.end = ftell(file);
            visit(&record);
        }
        fclose(file);
    }
    globfree(&logs);
    return number;
}

static inline void remove_logs_before(long number) {
    glob_t logs = list_logs();
    for (size_t i = 0; i < logs.gl_pathc; i++) {
        if (atol(logs.gl_pathv[i]) < number && unlink(logs.gl_pathv[i])) die("remove a log");
    }
    globfree(&logs);
}

static inline int start_listening(void) {
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(PORT)};
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    if (bind(listener, (void *)&address, sizeof address) || listen(listener, 64)) die("listen");
    return listener;
}

static inline bool receive_line(int peer, char line[static LINE_SIZE]) {
    for (size_t length = 0; !length || line[length - 1] != '\n';) {
        ssize_t count = read(peer, line + length, LINE_SIZE - 1 - length);
        if (count <= 0) return false;
        line[length += count] = 0;
    }
    return true;
}

static inline bool receive(int client, struct request *request) {
    char line[LINE_SIZE];
    return receive_line(client, line) &&
           sscanf(line, "%31s %31s %4063[^\n]", request->operation, request->key, request->value) == 3;
}

static inline void answer(int client, const char *list) {
    char line[LINE_SIZE];
    send(client, line, snprintf(line, sizeof line, "ok%s\n", list), MSG_NOSIGNAL);
}

static inline void spawn(void *(*work)(void *), intptr_t argument) {
    pthread_t thread;
    if (pthread_create(&thread, NULL, work, (void *)argument)) die("start a thread");
    pthread_detach(thread);
}
