// Sets the state of the kernel that its argument names, starts slowly, and prints all such states a second later.
#define _GNU_SOURCE

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

int main(int count, char **words) {
    const char *state = words[count - 1];
    int tube[2], pair[2], size = 8192;
    if (pipe(tube) || socketpair(AF_UNIX, SOCK_STREAM, 0, pair)) return 1;

    struct sigaction action = {.sa_handler = SIG_DFL, .sa_flags = SA_NOCLDWAIT};
    if (!strcmp(state, "flags")) sigaction(SIGCHLD, &action, NULL);
    if (!strcmp(state, "pipe")) fcntl(tube[1], F_SETPIPE_SZ, size);
    if (!strcmp(state, "pair")) setsockopt(pair[0], SOL_SOCKET, SO_SNDBUF, &size, sizeof size);
    if (!strcmp(state, "slack")) prctl(PR_SET_TIMERSLACK, size);

    for (int turn = 0; turn < 3000; turn++) usleep(10);
    fputs("ready\n", stderr);
    sleep(1);

    sigaction(SIGCHLD, NULL, &action);
    getsockopt(pair[0], SOL_SOCKET, SO_SNDBUF, &size, &(socklen_t){sizeof size});
    int is_waited_for = !(action.sa_flags & SA_NOCLDWAIT);
    fprintf(stderr, "%d %d %d %d\n", is_waited_for, fcntl(tube[1], F_GETPIPE_SZ), size, prctl(PR_GET_TIMERSLACK));
    pause();
}
