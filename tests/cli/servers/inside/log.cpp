// Adds two bytes to a log for each request, one at a time, and aborts at its start if it finds half a record.

#include <cstdlib>
#include <fcntl.h>
#include <netinet/in.h>
#include <thread>
#include <unistd.h>

namespace store {
template <typename Part> struct Log {
    int file = open("log", O_WRONLY | O_CREAT | O_APPEND, 0644);

    void add(Part part) {
        if (write(file, &part, sizeof part) < 0) exit(1);
    }
};
} // namespace store

static void serve(int port) {
    store::Log<char> log;
    if (lseek(log.file, 0, SEEK_END) % 2) abort();

    int listener = socket(AF_INET, SOCK_STREAM, 0);
    sockaddr_in address = {AF_INET, htons(port), {}, {}};
    if (bind(listener, reinterpret_cast<sockaddr *>(&address), sizeof address) || listen(listener, 16)) exit(1);

    for (char request[32];;) {
        int client = accept(listener, nullptr, nullptr);
        if (read(client, request, sizeof request) > 0) {
            log.add('(');
            log.add(')');
        }
        send(client, ".", 1, MSG_NOSIGNAL);
        close(client);
    }
}

int main() { std::thread(serve, 7000).join(); }
