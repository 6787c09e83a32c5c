// A replica for the driver of quorum.c. It appends to a log, which a second thread replaces with a snapshot. With the
// argument `races`, that thread also drops the records that have come since it has copied the state.

#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define MUST(call) if ((call) < 0) err(1, #call)

typedef struct { long count, value; } Version;
typedef struct { long id, replica, key; Version version; } Message;

static Version versions[256];
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static sem_t is_full;
static long appends;
static int journal, folder;

static int is_newer(Version one, Version other) {
    return one.count > other.count || (one.count == other.count && one.value > other.value);
}

static void *compact(void *races) {
    for (;;) {
        Version copy[256];
        sem_wait(&is_full);
        pthread_mutex_lock(&lock);
        long copied = appends;
        memcpy(copy, versions, sizeof copy);
        pthread_mutex_unlock(&lock);

        int file;
        MUST(file = creat("draft", 0644));
        MUST(write(file, copy, sizeof copy));
        MUST(fsync(file) | close(file));
        MUST(rename("draft", "snapshot"));
        MUST(fsync(folder));

        pthread_mutex_lock(&lock);
        if (races || copied == appends) {
            MUST(ftruncate(journal, 0));
            MUST(fsync(journal));
        }
        pthread_mutex_unlock(&lock);
    }
    return NULL;
}

static void recover(void) {
    MUST(folder = open(".", O_RDONLY));
    int snapshot = open("snapshot", O_RDONLY);
    if (snapshot >= 0) MUST(read(snapshot, versions, sizeof versions));

    MUST(journal = open("journal", O_RDWR | O_CREAT | O_APPEND, 0644));
    long size, whole = 0;
    for (Message record; (size = read(journal, &record, sizeof record)) == sizeof record; whole += size)
        if (is_newer(record.version, versions[record.key])) versions[record.key] = record.version;
    MUST(size);
    if (size) MUST(ftruncate(journal, whole));
    MUST(fsync(journal) | fsync(folder));
}

int main(int count, char **words) {
    recover();
    sem_init(&is_full, 0, 0);
    pthread_create(&(pthread_t){0}, NULL, compact, count > 1 && !strcmp(words[1], "races") ? words : NULL);

    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = 0x1b1b};
    int link = socket(AF_INET, SOCK_DGRAM, 0);
    MUST(bind(link, &address, sizeof address));
    setlinebuf(stdout);
    puts("ready");

    for (Message message;;) {
        MUST(recvfrom(link, &message, sizeof message, 0, &address, &(socklen_t){sizeof address}));
        pthread_mutex_lock(&lock);
        if (is_newer(message.version, versions[message.key])) {
            MUST(write(journal, &message, sizeof message));
            MUST(fsync(journal));
            versions[message.key] = message.version;
            if (++appends % 12 == 0) sem_post(&is_full);
        }
        message.version = versions[message.key];
        pthread_mutex_unlock(&lock);
        sendto(link, &message, sizeof message, 0, &address, sizeof address);
    }
}
