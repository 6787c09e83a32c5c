// Chain replication on three nodes. The head gives each change of a list a version, and the tail serves the reads.
// The arguments are the number of this node, and the addresses of all nodes.

#include "store.h"

enum { HEAD = 1, TAIL = 3, HOP_MS = 100, ATTEMPTS = 4, RETRY_AFTER_MS = 20 };

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
// The state of a key is its version, followed by its list.
static char states[KEYS][LIST_SIZE];
static char **addresses;
static int self, wal;

static char *list_in(char *state) {
    return state + strcspn(state, " ");
}

// The caller holds the lock.
static void save(int slot, const char *state) {
    write_record(wal, keys[slot], state);
    if (fdatasync(wal)) die("sync");
    strcpy(states[slot], state);
}

// Sends one request, and waits as long as the given number of hops may take. `list` may be null.
static bool call(int node, int hops, const char *operation, const char *key, const char *value, char *list) {
    struct sockaddr_in address = {AF_INET, htons(PORT), {inet_addr(addresses[node - 1])}, {0}};
    struct timeval patience = {hops * HOP_MS / 1000, hops * HOP_MS % 1000 * 1000};
    int peer = socket(AF_INET, SOCK_STREAM, 0);
    setsockopt(peer, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof patience);
    setsockopt(peer, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);

    char line[LINE_SIZE];
    int length = snprintf(line, sizeof line, "%s %s %s\n", operation, key, value);
    bool is_done = !connect(peer, (void *)&address, sizeof address) &&
                   send(peer, line, length, MSG_NOSIGNAL) == length && receive_line(peer, line);
    close(peer);
    if (is_done && list) sscanf(line, "ok%4063[^\n]", list);
    return is_done;
}

// Returns true if the tail has this state, or a later one.
static bool pass_on(const char *key, const char *state) {
    return self == TAIL || call(self + 1, TAIL - self, "store", key, state, NULL);
}

static bool on_store(const char *key, const char *state) {
    pthread_mutex_lock(&lock);
    int slot = slot_of(key);
    bool is_new = atol(state) > atol(states[slot]);
    if (is_new) save(slot, state);
    pthread_mutex_unlock(&lock);
    return pass_on(key, state);
}

static bool on_write(const struct request *request) {
    char state[LIST_SIZE];
    pthread_mutex_lock(&lock);
    int slot = slot_of(request->key);
    sprintf(state, "%ld%s", atol(states[slot]) + 1, list_in(states[slot]));
    bool fits = apply(request, list_in(state));
    if (fits) save(slot, state);
    pthread_mutex_unlock(&lock);

    for (int attempt = 0; fits && attempt < ATTEMPTS; attempt++) {
        if (pass_on(request->key, state)) return true;
        poll(NULL, 0, RETRY_AFTER_MS);
    }
    return false;
}

static bool execute(const struct request *request, char *list) {
    if (!strcmp(request->operation, "store")) return on_store(request->key, request->value);
    int node = is_write(request) ? HEAD : TAIL;
    if (node != self) return call(node, 4, request->operation, request->key, request->value, list);
    if (is_write(request)) return on_write(request);
    pthread_mutex_lock(&lock);
    strcpy(list, list_in(states[slot_of(request->key)]));
    pthread_mutex_unlock(&lock);
    return true;
}

static void *serve(void *argument) {
    int client = (intptr_t)argument;
    struct request request;
    char list[LIST_SIZE] = "";
    if (receive(client, &request) && execute(&request, list)) answer(client, list);
    close(client);
    return NULL;
}

static void restore(const struct record *record) {
    strcpy(states[slot_of(record->key)], record->list);
}

// Replaces the logs with one that has a record per key.
static void recover(void) {
    long number = read_logs(restore) + 1;
    wal = open_log(number, O_WRONLY | O_CREAT | O_EXCL);
    for (int slot = 0; slot < key_count; slot++) write_record(wal, keys[slot], states[slot]);
    if (fdatasync(wal)) die("sync the copy");
    remove_logs_before(number);
}

int main(int count, char **arguments) {
    if (count != 2 + TAIL) return 2;
    self = atoi(arguments[1]);
    addresses = arguments + 2;
    recover();
    for (int listener = start_listening();;) spawn(serve, accept(listener, NULL, NULL));
}
