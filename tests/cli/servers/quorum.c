// Registers on three nodes, after Attiya, Bar-Noy and Dolev. The driver does the work, and needs two replicas. With the
// mistake in its argument, a replica can lack a value that it has confirmed. A third replica hides that.

#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <netdb.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <unistd.h>

#define MUST(call) if ((call) < 0) err(1, #call)

typedef struct { long count, value; } Version;
typedef struct { long id, replica, key; Version version; } Message;

static Version versions[256];

static int is_newer(Version one, Version other) {
    return one.count > other.count || (one.count == other.count && one.value > other.value);
}

// Offers a version to all replicas. Returns the newest one that a majority has afterwards.
static Version offer(int link, long key, Version version) {
    Message request = {.key = key, .version = version}, reply;
    MUST(getrandom(&request.id, sizeof request.id, 0));
    for (int heard = 0; __builtin_popcount(heard) < 2;) {
        for (request.replica = 0; request.replica < 3; request.replica++) {
            struct addrinfo *found, hints = {.ai_family = AF_INET};
            if (getaddrinfo((char[]){'n', '1' + request.replica, 0}, "6939", &hints, &found)) errx(1, "no address");
            sendto(link, &request, sizeof request, 0, found->ai_addr, found->ai_addrlen);
            freeaddrinfo(found);
        }
        while (__builtin_popcount(heard) < 2 && poll(&(struct pollfd){link, POLLIN, 0}, 1, 300) == 1) {
            if (read(link, &reply, sizeof reply) < 0 || reply.id != request.id) continue;
            heard |= 1 << reply.replica;
            if (is_newer(reply.version, version)) version = reply.version;
        }
    }
    return version;
}

static void drive(int link) {
    for (char line[200]; fgets(line, sizeof line, stdin);) {
        char *given = strstr(line, "\"value\":");
        long key = atol(strstr(line, "\"key\":") + 8);
        Version version = offer(link, key, (Version){0});
        if (given) version = (Version){version.count + 1, atol(given + 8)};
        offer(link, key, version);
        printf("{\"type\":\"ok\",\"value\":[%.0ld]}\n", version.value);
    }
    exit(0);
}

int main(int count, char **words) {
    const char *mode = count > 1 ? words[1] : "";
    int link = socket(AF_INET, SOCK_DGRAM, 0), file;
    setlinebuf(stdout);
    if (!strcmp(mode, "driver")) drive(link);

    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = 0x1b1b};
    MUST(file = open("versions", O_RDWR | O_CREAT, 0644));
    MUST(fsync(file) | fsync(open(".", O_RDONLY)) | bind(link, &address, sizeof address));
    long size = read(file, versions, sizeof versions);
    if (strcmp(mode, "ignores-failed-read")) MUST(size);
    puts("ready");

    for (Message message;;) {
        MUST(recvfrom(link, &message, sizeof message, 0, &address, &(socklen_t){sizeof address}));
        Version *own = &versions[message.key];
        if (is_newer(message.version, *own)) {
            *own = message.version;
            long result = pwrite(file, own, sizeof *own, message.key * sizeof *own);
            if (strcmp(mode, "ignores-failed-write")) MUST(result);
            MUST(fsync(file));
        }
        message.version = *own;
        sendto(link, &message, sizeof message, 0, &address, sizeof address);
    }
}
