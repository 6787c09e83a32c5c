// The driver of all the servers. It sends "OPERATION KEY VALUE", and expects "ok" and the numbers of the list.

#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

// Copies a string or a number from a line of JSON. `name` includes its quotes and the colon.
static void field(const char *line, const char *name, char word[static 32]) {
    const char *start = strstr(line, name);
    if (!start) return;
    start += strlen(name);
    sscanf(start + (*start == '"'), "%31[^\",}]", word);
}

static void ask(int server, const char *request) {
    static char reply[65536];
    size_t length = 0;
    ssize_t count = send(server, request, strlen(request), MSG_NOSIGNAL);
    while (count > 0 && !memchr(reply, '\n', length)) {
        count = read(server, reply + length, sizeof reply - length);
        if (count > 0) length += count;
    }
    if (count > 0 && !strncmp(reply, "ok", 2)) {
        printf("{\"type\":\"ok\",\"value\":\"%.*s\"}\n", (int)strcspn(reply + 2, "\n"), reply + 2);
    } else {
        puts("{\"type\":\"unknown\"}");
    }
}

int main(void) {
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(7000)};
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);

    for (char line[256]; fgets(line, sizeof line, stdin); fflush(stdout)) {
        char operation[32] = "", key[32] = "", value[32] = "0", request[128];
        field(line, "\"f\":", operation);
        field(line, "\"key\":", key);
        field(line, "\"value\":", value);
        snprintf(request, sizeof request, "%s %s %s\n", operation, key, value);

        int server = socket(AF_INET, SOCK_STREAM, 0);
        if (connect(server, (void *)&address, sizeof address)) {
            puts("{\"type\":\"fail\"}");
        } else {
            ask(server, request);
        }
        close(server);
    }
}
