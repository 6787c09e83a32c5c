// A program with every kind of state that a snapshot holds. After a byte of input, it prints all that it can see of
// that state. An argument adds one state that no snapshot can hold.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <assert.h>
#include <dirent.h>
#include <fcntl.h>
#include <linux/membarrier.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/inotify.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/sem.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

static int ends[2], pair[2], orphan[2], counter, watch, listener, client, served, data, copy, locked, rewritten;
static char *mapped, *heap, *guarded;
static __thread int own;

static void on_signal(int number) {
    stack_t stack;
    sigaltstack(NULL, &stack);
    printf("signal=%d,%d ", number, stack.ss_flags);
}

static void *ends_at_once(void *argument) { return argument; }

static void *waits(void *argument) {
    char name[16] = "waiter", byte;
    prctl(PR_SET_NAME, name);
    own = 41;
    assert(read(ends[0], &byte, 1) == 1);

    prctl(PR_GET_NAME, name);
    printf("%s=%d,%d,%c ", name, gettid(), own, byte);
    return argument;
}

static void *ticks(void *argument) {
    for (int count = 0; count < 3; count++) {
        sleep(1);
        printf("tick=%ld ", time(NULL));
    }
    return argument;
}

static void prepare_files(void) {
    assert(!mkdir("folder", 0750) && !mkdir("gone", 0700) && !rmdir("gone"));
    data = open("folder/b", O_RDWR | O_CREAT, 0640);
    assert(pwrite(data, "far", 3, 1 << 20) == 3 && write(data, "abcdef", 6) == 6 && lseek(data, 1, SEEK_SET) == 1);
    copy = fcntl(data, F_DUPFD_CLOEXEC, 40);
    mapped = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, data, 0);
    mapped[5] = 'F';

    rewritten = creat("log", 0600);
    assert(write(rewritten, "old", 3) == 3 && !ftruncate(rewritten, 0) && write(rewritten, "new", 3) == 3);

    locked = open("/tmp/lock", O_RDWR | O_CREAT, 0600);
    struct flock range = {.l_type = F_WRLCK, .l_start = 3, .l_len = 4};
    assert(!flock(locked, LOCK_EX) && !fcntl(locked, F_SETLK, &range));

    assert(!close(creat("folder/c", 0400)) && !symlink("b", "folder/a") && !link("folder/b", "folder/d"));
    assert(!rename("folder/c", "folder/e") && !close(creat("last", 0600)) && !unlink("last") && !chdir("folder"));
}

static void prepare_descriptors(void) {
    assert(!pipe(ends) && !socketpair(AF_UNIX, SOCK_DGRAM, 0, pair) && !socketpair(AF_UNIX, SOCK_STREAM, 0, orphan));
    close(orphan[0]);
    counter = eventfd(2, EFD_SEMAPHORE | EFD_NONBLOCK);

    struct sockaddr_in address = {AF_INET, htons(80), {htonl(INADDR_LOOPBACK)}, {0}};
    listener = socket(AF_INET, SOCK_STREAM, 0);
    client = socket(AF_INET, SOCK_STREAM, 0);
    assert(!bind(listener, (void *)&address, sizeof address) && !listen(listener, 1));
    assert(!connect(client, (void *)&address, sizeof address) && write(client, "tcp", 3) == 3);
    served = accept(listener, NULL, NULL);

    // The program has had the edges of the two that are ready.
    watch = epoll_create1(0);
    int watched[] = {counter, served, pair[1]};
    for (int index = 0; index < 3; index++) {
        assert(!epoll_ctl(watch, EPOLL_CTL_ADD, watched[index], &(struct epoll_event){EPOLLIN | EPOLLET, {.fd = index}}));
    }
    struct epoll_event events[3];
    assert(epoll_wait(watch, events, 3, 0) == 2);
}

static void prepare_process(void) {
    static char stack[1 << 16];
    sigaltstack(&(stack_t){.ss_sp = stack, .ss_size = sizeof stack}, NULL);
    sigaction(SIGUSR1, &(struct sigaction){.sa_handler = on_signal, .sa_flags = SA_ONSTACK}, NULL);
    setrlimit(RLIMIT_NOFILE, &(struct rlimit){100, 200});
    syscall(SYS_membarrier, MEMBARRIER_CMD_REGISTER_PRIVATE_EXPEDITED, 0);
    umask(027);

    heap = strdup("heap");
    guarded = mmap(NULL, 1l << 33, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    strcpy(guarded + (1l << 32), "guarded");
    mprotect(guarded, 1l << 33, PROT_NONE);
}

static void spoil(const char *how) {
    if (!strcmp(how, "child") && !fork()) pause();
    if (!strcmp(how, "zombie") && !fork()) _exit(0);
    if (!strcmp(how, "timer")) alarm(100);
    if (!strcmp(how, "unread")) assert(write(pair[1], "x", 1) == 1);
    if (!strcmp(how, "edge")) eventfd_write(counter, 1);
    if (!strcmp(how, "inotify")) inotify_init();
    if (!strcmp(how, "nameless")) unlink("/tmp/lock");
    if (!strcmp(how, "shared")) mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (!strcmp(how, "semaphore")) semget(IPC_PRIVATE, 1, 0600);
    if (!strcmp(how, "fifo")) mkfifo("fifo", 0600);
    if (!strcmp(how, "nice")) assert(nice(1) != -1);
}

static void print_files(void) {
    struct stat status;
    close(rewritten);
    assert(!close(creat("new", 0666)) && !close(creat("/tmp/new", 0666)) && !stat("/tmp/new", &status));
    printf("private=%ld ", status.st_ino);

    DIR *folder = opendir(".");
    for (struct dirent *entry; (entry = readdir(folder));) {
        lstat(entry->d_name, &status);
        printf("%s=%ld,%o,%ld,%ld,", entry->d_name, status.st_ino, status.st_mode, status.st_size, status.st_blocks);
        printf("%ld,%ld ", status.st_nlink, status.st_mtim.tv_nsec);
    }

    char bytes[8] = "";
    assert(read(data, bytes, 2) == 2 && read(copy, bytes + 2, 3) == 3 && write(data, "G", 1) == 1);
    printf("read=%s mapped=%s flags=%d,%d ", bytes, mapped, fcntl(data, F_GETFD), fcntl(copy, F_GETFD));

    int again = open("/tmp/lock", O_RDWR);
    struct flock range = {.l_type = F_RDLCK};
    fcntl(again, F_OFD_GETLK, &range);
    printf("locks=%d,%ld,%ld ", flock(again, LOCK_SH | LOCK_NB), range.l_start, range.l_len);
}

static void print_descriptors(void) {
    struct epoll_event events[3];
    printf("edges=%d ", epoll_wait(watch, events, 3, 0));
    assert(write(pair[0], "one", 3) == 3 && write(pair[0], "two", 3) == 3 && write(client, "!", 1) == 1);
    for (int index = 0, count = epoll_wait(watch, events, 3, 0); index < count; index++) {
        printf("edge=%d ", events[index].data.fd);
    }

    char bytes[16] = "";
    eventfd_t count;
    eventfd_read(counter, &count);
    assert(read(pair[1], bytes, 8) == 3 && read(served, bytes + 3, 8) == 4);
    printf("count=%ld got=%s end=%ld next=%d ", count, bytes, read(orphan[1], bytes, 1), dup(0));
}

static void print_process(void) {
    char line[200] = "";
    int length = read(open("/proc/self/cmdline", O_RDONLY), line, sizeof line);
    struct rlimit limit;
    getrlimit(RLIMIT_NOFILE, &limit);
    printf("arguments=%d limit=%ld umask=%o ", length, limit.rlim_max, umask(0));
    printf("barrier=%ld ", syscall(SYS_membarrier, MEMBARRIER_CMD_PRIVATE_EXPEDITED, 0));

    unsigned random;
    assert(getrandom(&random, sizeof random, 0) > 0 && !mprotect(guarded, 1l << 33, PROT_READ));
    printf("%s %s %p %p random=%u ", heap, guarded + (1l << 32), sbrk(1 << 20), malloc(1 << 24), random);
    raise(SIGUSR1);

    pid_t child = fork();
    if (!child) _exit(0);
    printf("child=%d ", waitpid(child, NULL, 0));
}

int main(int count, char **arguments) {
    prepare_files();
    prepare_descriptors();
    prepare_process();

    pthread_t brief, waiter, ticker;
    assert(!pthread_create(&brief, NULL, ends_at_once, NULL) && !pthread_join(brief, NULL));
    assert(!pthread_create(&waiter, NULL, waits, NULL) && !pthread_create(&ticker, NULL, ticks, NULL));
    assert(!pthread_create(&brief, NULL, ends_at_once, NULL) && !pthread_join(brief, NULL));
    spoil(count > 1 ? arguments[1] : "");

    char byte;
    assert(read(0, &byte, 1) == 1 && write(ends[1], &byte, 1) == 1 && !pthread_join(waiter, NULL));
    print_files();
    print_descriptors();
    print_process();
    return pthread_join(ticker, NULL);
}
