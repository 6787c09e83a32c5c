// Tries one part of Linux, which the argument names, and prints what it has seen. Times are in milliseconds.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <sched.h>
#include <semaphore.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/select.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>
#include <x86intrin.h>

static char **arguments;

static long reading(clockid_t clock) {
    struct timespec now;
    clock_gettime(clock, &now);
    return now.tv_sec * 1000000000L + now.tv_nsec;
}

// Prints a result, and the time since the last one.
static void say(const char *what, long result) {
    static long before;
    long now = reading(CLOCK_MONOTONIC);
    if (what) printf("%s=%ld@%ld ", what, result < 0 ? -errno : result, (now - before + 500000) / 1000000);
    before = now;
}

static struct timespec in(long milliseconds, clockid_t clock) {
    long then = reading(clock) + milliseconds * 1000000;
    return (struct timespec){then / 1000000000, then % 1000000000};
}

static pthread_t start(void *(*work)(void *), void *argument) {
    pthread_t thread;
    pthread_create(&thread, 0, work, argument);
    return thread;
}

static void ignore(int signal) { (void)signal; }

static void handle(int signal, int flags) {
    sigaction(signal, &(struct sigaction){.sa_handler = ignore, .sa_flags = flags}, 0);
}

static void clocks(void) {
    printf("%ld ", (long)time(0));
    say("sleep", usleep(3600000000u));
    struct timespec deadline = in(50, CLOCK_REALTIME);
    say("until", clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &deadline, 0));
    struct timeval now;
    gettimeofday(&now, 0);
    // The vDSO has a function for each of these, and they must agree with the call.
    struct timeval called;
    time_t seconds;
    syscall(SYS_gettimeofday, &called, 0);
    if (time(&seconds) != seconds || seconds != called.tv_sec || labs(called.tv_usec - now.tv_usec) > 100) abort();
    printf("%ld ", (long)now.tv_sec);

    unsigned processor;
    uint64_t cycles = __rdtsc();
    usleep(7000);
    say("cycles", (long)(__rdtscp(&processor) - cycles) / 1000000);
}

static void jumps(void) {
    long real = reading(CLOCK_REALTIME);
    getchar();
    say("real", labs(reading(CLOCK_REALTIME) - real + 4000000000) / 1000000);
}

static void spins(void) {
    for (long end = reading(CLOCK_MONOTONIC) + 2000000000; reading(CLOCK_MONOTONIC) < end;) {}
    printf("clock ");
    fcntl(0, F_SETFL, O_NONBLOCK);
    for (char byte; read(0, &byte, 1) < 0;) sched_yield();
    printf("input");
}

static void polls(void) {
    int ends[2], epoll = epoll_create1(0);
    if (pipe(ends)) return;
    struct epoll_event event = {EPOLLIN, {0}};
    epoll_ctl(epoll, EPOLL_CTL_ADD, ends[0], &event);
    struct pollfd polled[] = {{ends[0], POLLIN, 0}, {-1, POLLIN, 0}};
    for (int round = 0; round < 2; round++) {
        fd_set set;
        FD_ZERO(&set);
        FD_SET(ends[0], &set);
        say("poll", poll(polled, 2, 10));
        say("ppoll", ppoll(polled, 2, &(struct timespec){0, 20000000}, 0));
        say("select", select(ends[0] + 1, &set, 0, 0, &(struct timeval){0, 30000}) + 10 * FD_ISSET(ends[0], &set));
        say("epoll", epoll_wait(epoll, &event, 1, 40));
        if (write(ends[1], "x", 1) != 1) return;
    }
}

static void timers(void) {
    int first = timerfd_create(CLOCK_MONOTONIC, 0);
    timerfd_settime(first, 0, &(struct itimerspec){{0, 10000000}, {1, 0}}, 0);
    int timer = dup(first);
    close(first);
    uint64_t count;
    say("first", read(timer, &count, 8) + (long)count);
    usleep(55000);
    say("later", read(timer, &count, 8) + (long)count);
    close(timer);

    handle(SIGALRM, 0);
    alarm(2);
    say("pause", pause());
    setitimer(ITIMER_REAL, &(struct itimerval){{0, 0}, {0, 300000}}, 0);
    say("left", sleep(5));

    sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, SIGRTMIN);
    sigprocmask(SIG_BLOCK, &set, 0);
    timer_t posix;
    timer_create(CLOCK_MONOTONIC, &(struct sigevent){.sigev_signo = SIGRTMIN, .sigev_value = {77}}, &posix);
    timer_settime(posix, 0, &(struct itimerspec){{0, 0}, {0, 70000000}}, 0);
    siginfo_t info;
    say("early", sigtimedwait(&set, &info, &(struct timespec){0, 30000000}));
    sigwaitinfo(&set, &info);
    say("value", info.si_value.sival_int);
}

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static void *take_turns(void *name) {
    for (int turn = 0; turn < 5; turn++) {
        pthread_mutex_lock(&lock);
        if (write(1, name, 1) + write(1, name, 1) != 2) abort();
        pthread_mutex_unlock(&lock);
        sched_yield();
    }
    return 0;
}

static void threads(void) {
    pthread_t all[] = {start(take_turns, "a"), start(take_turns, "b"), start(take_turns, "c")};
    for (int place = 0; place < 3; place++) pthread_join(all[place], 0);
    pthread_cond_t never = PTHREAD_COND_INITIALIZER;
    struct timespec deadline = in(900, CLOCK_REALTIME);
    pthread_mutex_lock(&lock);
    say(0, 0);
    say(" wait", pthread_cond_timedwait(&never, &lock, &deadline));
}

static pthread_t main_thread;
static int ends[2];

static void *interrupt_twice(void *unused) {
    for (int round = 0; round < 2; round++) {
        usleep(100000);
        pthread_kill(main_thread, SIGURG);
        usleep(100000);
        pthread_kill(main_thread, SIGUSR1);
    }
    usleep(100000);
    return write(ends[1], "x", 1) == 1 ? unused : 0;
}

static void signals(void) {
    char byte;
    main_thread = pthread_self();
    if (pipe(ends)) return;
    start(interrupt_twice, 0);
    handle(SIGUSR1, 0);
    say("interrupted", read(ends[0], &byte, 1));
    handle(SIGUSR1, SA_RESTART);
    say("restarted", read(ends[0], &byte, 1));

    sigset_t set, none;
    sigemptyset(&none);
    sigfillset(&set);
    sigprocmask(SIG_BLOCK, &set, 0);
    kill(getpid(), SIGUSR1);
    say("blocked", poll(0, 0, 10));
    say("unblocked", ppoll(0, 0, 0, &none));
}

static void children(void) {
    static char bytes[1 << 20];
    sem_t *shared = mmap(0, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    sem_init(shared, 1, 0);
    if (pipe(ends)) return;
    if (!fork()) {
        usleep(20000);
        sem_post(shared);
        _exit(write(ends[1], bytes, sizeof bytes) == sizeof bytes ? 7 : 1);
    }
    close(ends[1]);
    say("posted", sem_wait(shared));
    long sum = 0;
    for (long count; (count = read(ends[0], bytes, sizeof bytes)) > 0;) sum += count;
    int status;
    wait(&status);
    printf("%ld %d ", sum, WEXITSTATUS(status));

    pid_t sleeper = fork();
    if (!sleeper) pause();
    usleep(10000);
    kill(sleeper, SIGKILL);
    waitpid(sleeper, &status, 0);
    printf("%d %d", WTERMSIG(status), WEXITSTATUS(system("sleep 60 | cat; exit 3")));
}

static void *execute(void *unused) {
    execl("/bin/sh", "sh", "-c", "sleep 5; date -u +%FT%T", (char *)0);
    return unused;
}

static void *outlive(void *unused) {
    sleep(1);
    start(execute, 0);
    pause();
    return unused;
}

static void executes(void) {
    start(outlive, 0);
    pthread_exit(0);
}

static void chance(void) {
    uint64_t drawn[2] = {0};
    if (getrandom(drawn, 8, 0) + read(open("/dev/urandom", O_RDONLY), drawn + 1, 8) != 16) return;
    char uuid[64] = {0};
    if (read(open("/proc/sys/kernel/random/uuid", O_RDONLY), uuid, 63) != 37) return;
    printf("%lx %lx %lx %.36s", drawn[0], drawn[1], *(uint64_t *)getauxval(AT_RANDOM), uuid);
}

static void identity(void) {
    char name[64];
    gethostname(name, sizeof name);
    cpu_set_t set;
    sched_getaffinity(0, sizeof set, &set);
    printf("%s %d %d %ld %d; ", name, getpid(), CPU_COUNT(&set), sysconf(_SC_NPROCESSORS_ONLN), sched_getcpu());

    struct stat file, input;
    fstat(open("new", O_CREAT | O_WRONLY, 0600), &file);
    fstat(0, &input);
    printf("%lu %lu %ld %ld %lu %p %p", file.st_dev, file.st_ino, file.st_mtime, file.st_ctim.tv_nsec, input.st_ino,
           (void *)&file, malloc(1));
}

static void reaches(void) {
    struct sockaddr_in port = {AF_INET, htons((uint16_t)atoi(arguments[2])), {htonl(INADDR_LOOPBACK)}, {0}};
    struct sockaddr_un path = {AF_UNIX, {0}};
    snprintf(path.sun_path, sizeof path.sun_path, "%s/socket", arguments[3]);
    say("tcp", connect(socket(AF_INET, SOCK_STREAM, 0), (void *)&port, sizeof port));
    say("unix", connect(socket(AF_UNIX, SOCK_STREAM, 0), (void *)&path, sizeof path));
    snprintf(path.sun_path, sizeof path.sun_path, "%s/new", arguments[3]);
    say("file", open(path.sun_path, O_CREAT | O_WRONLY, 0600));
}

static void descriptor(void) {
    sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, SIGCHLD);
    sigprocmask(SIG_BLOCK, &set, 0);
    int signals = signalfd(-1, &set, SFD_NONBLOCK), poller = epoll_create1(0);
    struct epoll_event event = {EPOLLIN, {0}};
    struct signalfd_siginfo info;
    epoll_ctl(poller, EPOLL_CTL_ADD, signals, &event);
    say("empty", read(signals, &info, sizeof info));

    pid_t child = fork();
    if (!child) _exit(usleep(50000) + 7);
    say("epoll", epoll_wait(poller, &event, 1, 1000));
    say("read", read(signals, &info, sizeof info));
    say("signal", (pid_t)info.ssi_pid == child ? info.ssi_signo : 0);
    say("status", info.ssi_status);
    say("epoll", epoll_wait(poller, &event, 1, 10));
}

static void unsupported(void) { syscall(SYS_msgget, 0, 0); }

static void *loop(void *unused) {
    for (volatile int forever = 1; forever;) {}
    return unused;
}

static void loops(void) { pthread_join(start(loop, 0), 0); }

static void blocks(void) {
    // The second open waits for the holder of the lease.
    signal(SIGIO, SIG_IGN);
    fcntl(open("leased", O_RDONLY | O_CREAT, 0600), F_SETLEASE, F_RDLCK);
    open("leased", O_WRONLY);
}

static void crashes(void) {
    start(outlive, 0);
    *(volatile int *)8 = 1;
}

int main(int count, char **given) {
#define CASE(name) if (!strcmp(given[1], #name)) name();
    arguments = given;
    say(0, count);
    CASE(clocks) CASE(jumps) CASE(spins) CASE(polls) CASE(timers) CASE(threads) CASE(signals) CASE(children)
    CASE(executes) CASE(chance) CASE(identity) CASE(reaches) CASE(unsupported) CASE(loops) CASE(blocks) CASE(crashes)
    CASE(descriptor)
    return 0;
}
