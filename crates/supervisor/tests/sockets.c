// Uses TCP, UDP and Unix sockets on the loopback interface, and prints each result. Linux must print the same.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/uio.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

static char bytes[1 << 24];
static struct sockaddr_in place;
static volatile sig_atomic_t signals;

#define SAY(call) say(#call, (call))
static void say(const char *call, long result) { printf("%s = %ld\n", call, result < 0 ? -errno : result); }

static void count(int signal) { signals += signal != 0; }

// Returns the events after the other end has had time to act.
static int events(int socket) {
    struct pollfd polled = {socket, POLLIN | POLLOUT | POLLRDHUP, 0};
    usleep(50000);
    poll(&polled, 1, 0);
    return polled.revents;
}

static int option(int socket, int name) {
    int value = -1;
    getsockopt(socket, SOL_SOCKET, name, &value, &(socklen_t){sizeof value});
    return value;
}

static int bound(int type) {
    int own = socket(AF_INET, type, 0);
    place = (struct sockaddr_in){AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {0}};
    bind(own, (void *)&place, sizeof place);
    getsockname(own, (void *)&place, &(socklen_t){sizeof place});
    return own;
}

static int dial(int socket) { return connect(socket, (void *)&place, sizeof place); }

static void pair(int *client, int *server) {
    int listener = bound(SOCK_STREAM);
    listen(listener, 1);
    dial(*client = socket(AF_INET, SOCK_STREAM, 0));
    *server = accept(listener, 0, 0);
    close(listener);
}

static void handshakes(void) {
    int listener = bound(SOCK_STREAM | SOCK_NONBLOCK), client = socket(AF_INET, SOCK_STREAM, 0);
    SAY(dial(socket(AF_INET, SOCK_STREAM, 0)));
    SAY(read(client, bytes, 1));
    SAY(listen(listener, 4));
    SAY(bind(client, (void *)&place, sizeof place));
    SAY(accept(listener, 0, 0));
    SAY(events(listener));
    SAY(dial(client));
    SAY(dial(client));
    SAY(events(listener));

    struct sockaddr_in own, peer;
    int server = accept4(listener, (void *)&peer, &(socklen_t){sizeof peer}, SOCK_NONBLOCK);
    getsockname(client, (void *)&own, &(socklen_t){sizeof own});
    SAY(memcmp(&own, &peer, sizeof own));
    SAY(read(server, bytes, 1));
    SAY(option(server, SO_TYPE) + 10 * option(server, SO_DOMAIN) + 100 * option(listener, SO_ACCEPTCONN));
    SAY(setsockopt(server, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int)));
}

static void streams(void) {
    int client, server, available, poller = epoll_create1(0);
    struct epoll_event event = {EPOLLIN | EPOLLET, {0}};
    pair(&client, &server);
    epoll_ctl(poller, EPOLL_CTL_ADD, server, &event);
    for (int round = 0; round < 2; round++) {
        SAY(writev(client, (struct iovec[]){{"ab", 2}, {"c", 1}}, 2));
        SAY(epoll_wait(poller, &event, 1, 1000));
        SAY(epoll_wait(poller, &event, 1, 0));
    }
    SAY(ioctl(server, FIONREAD, &available) + available);
    SAY(recv(server, bytes, 4, MSG_PEEK));
    SAY(readv(server, (struct iovec[]){{bytes, 1}, {bytes + 1, 9}}, 2));
    SAY(memcmp(bytes, "abcabc", 6));

    // Only the last descriptor closes a socket.
    int copy = dup(client);
    close(client);
    SAY(events(server));
    SAY(shutdown(copy, SHUT_WR));
    SAY(events(server));
    SAY(read(server, bytes, 1));
    SAY(write(server, "x", 1));
    SAY(read(copy, bytes, 9));
    SAY(send(copy, "x", 1, MSG_NOSIGNAL));
    SAY(write(copy, "x", 1));
    SAY(signals);
}

static void resets(void) {
    int client, server;
    pair(&client, &server);
    SAY(write(client, "x", 1));
    SAY(events(server));
    close(server);
    SAY(events(client));
    SAY(read(client, bytes, 1));
    SAY(events(client));
    SAY(read(client, bytes, 1));

    pair(&client, &server);
    setsockopt(server, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, sizeof(struct linger));
    close(server);
    SAY(events(client));
    SAY(option(client, SO_ERROR));
}

static void waits(void) {
    int client, server;
    pair(&client, &server);
    if (!fork()) {
        usleep(200000);
        kill(getppid(), SIGPIPE);
        usleep(100000);
        memset(bytes, 7, sizeof bytes);
        _exit(write(client, bytes, sizeof bytes) != sizeof bytes);
    }
    // The handler lets this call restart.
    SAY(recv(server, bytes, sizeof bytes, MSG_WAITALL));
    SAY(bytes[0] + bytes[sizeof bytes - 1] + signals);
    wait(0);

    setsockopt(server, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){0, 10000}, sizeof(struct timeval));
    SAY(read(server, bytes, 1));

    while (events(client) & POLLOUT) {
        while (send(client, bytes, 100000, MSG_DONTWAIT) > 0) {}
    }
    for (int round = 0; round < 5; round++, usleep(50000)) {
        while (read(server, bytes, sizeof bytes) > 0) {}
    }
    SAY(events(client));
}

static void datagrams(void) {
    int server = bound(SOCK_DGRAM), client = socket(AF_INET, SOCK_DGRAM, 0);
    struct sockaddr_in from;
    struct msghdr message = {&from, sizeof from, &(struct iovec){bytes, 2}, 1, 0, 0, 0};
    SAY(write(client, "x", 1));
    SAY(sendto(client, "hello", 5, 0, (void *)&place, sizeof place));
    SAY(sendto(client, "", 0, 0, (void *)&place, sizeof place));
    SAY(sendto(client, bytes, 70000, 0, (void *)&place, sizeof place));
    SAY(recvmsg(server, &message, 0));
    SAY(message.msg_flags);
    SAY(read(server, bytes, 9));
    SAY(sendto(server, "back", 4, 0, (void *)&from, message.msg_namelen));
    SAY(read(client, bytes, 9));

    close(server);
    SAY(dial(client));
    SAY(write(client, "x", 1));
    SAY(read(client, bytes, 1));
}

static void paths(void) {
    struct sockaddr_un path = {AF_UNIX, "socket"};
    int listener = socket(AF_UNIX, SOCK_STREAM, 0), client = socket(AF_UNIX, SOCK_STREAM, 0);
    SAY(bind(listener, (void *)&path, sizeof path) + listen(listener, 1));
    SAY(connect(client, (void *)&path, sizeof path));
    SAY(write(client, "x", 1));
    SAY(read(accept(listener, 0, 0), bytes, 9));
}

int main(void) {
    sigaction(SIGPIPE, &(struct sigaction){.sa_handler = count, .sa_flags = SA_RESTART}, 0);
    handshakes();
    streams();
    resets();
    waits();
    datagrams();
    paths();
    return 0;
}
