// Appends to a file without syncs, as the driver in ../fixes/store.py expects. The request with the number FATAL kills
// it, in the way that HOW selects: 0 writes to null, 1 aborts, 2 calls null, 3 has a handler first, 4 recurses,
// and 5 has a frame whose size only a further register tells.

#include <alloca.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

int requests;
int *volatile nowhere;
void (*volatile nothing)(void);
const char *mapped;

static void *idle(void *unused) {
    int marker = 4711;
    while (marker) pause();
    return unused;
}

static void report(int number) {
    signal(number, SIG_DFL);
    raise(number);
    abort();
}

static int descend(int depth) { return depth < 0 ? 0 : descend(depth + 1) + 1; }

__attribute__((noipa)) static void poke(volatile int *place) { *place = 1; }

__attribute__((noipa)) static int realigned(int size) {
    _Alignas(64) int cells[16];
    poke(cells), poke(alloca(size)), poke((int *)24);
    return cells[0];
}

__attribute__((noipa)) static int between(void) { return 1 + realigned(requests + 8); }

static void fail(const char *reason) {
    if (HOW == 5) requests = between();
    if (HOW == 1) abort();
    if (HOW == 2) nothing();
    if (HOW == 3) sigaction(SIGSEGV, &(struct sigaction){.sa_handler = report, .sa_flags = SA_NODEFER}, NULL);
    if (HOW == 4) descend(0);
    *nowhere = *reason; // The guilty line.
}

static void save(const char *key, const char *element) {
    int file = open(key, O_WRONLY | O_CREAT | O_APPEND, 0644);
    if (dprintf(file, " %s", element) < 0 || (!strcmp(element, "1") && fsync(file)) || close(file)) exit(1);
}

int main(void) {
    if (!FATAL) fail("at once");
    pthread_create(&(pthread_t){0}, NULL, idle, NULL);

#ifdef MAPS
    save("small", "text");
    mapped = mmap(NULL, 10L << 30, PROT_READ, MAP_SHARED, open("small", O_RDONLY), 0);
#endif

    int listener = socket(AF_INET, SOCK_STREAM, 0);
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(7000)};
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    if (bind(listener, (void *)&address, sizeof address) || listen(listener, 16)) exit(1);

    for (;;) {
        char request[32] = "", key[32] = "", element[32] = "", list[8192] = "";
        int client = accept(listener, NULL, NULL);
        int words = read(client, request, 31) > 0 ? sscanf(request, "%s %s", key, element) : 0;
        if (++requests == FATAL) fail("too many");
        if (words == 2) save(key, element);

        int file = open(key, O_RDONLY);
        if (file >= 0 && (read(file, list, 8000) < 0 || close(file))) exit(1);
        send(client, list, strlen(strcat(list, ".")), MSG_NOSIGNAL);
        close(client);
    }
}
