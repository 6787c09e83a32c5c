// A generator of IDs that first does what its argument says: it tests the host, or it misbehaves.
// It compiles to WASI and to a native program.
#include <assert.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

static long long milliseconds(clockid_t clock) {
    struct timespec now;
    clock_gettime(clock, &now);
    return now.tv_sec * 1000LL + now.tv_nsec / 1000000;
}

// Linux passes the same assertions.
static void files(void) {
    char text[8] = "";
    struct stat status;
    assert(mkdir("d", 0755) == 0 && mkdir("d", 0755) < 0 && errno == EEXIST);
    assert(open("d/missing", O_RDONLY) < 0 && errno == ENOENT);
    assert(open("d", O_WRONLY) < 0 && errno == EISDIR);
    int file = open("d/a", O_RDWR | O_CREAT | O_EXCL | O_SYNC, 0644);
    assert(open("d/a", O_RDWR | O_CREAT | O_EXCL, 0644) < 0 && errno == EEXIST);
    assert(open("d/a/b", O_RDONLY) < 0 && errno == ENOTDIR);
    assert(write(file, "ab", 2) == 2 && pwrite(file, "d", 1, 3) == 1 && lseek(file, 0, SEEK_CUR) == 2);
    assert(write(open("d/../d/a", O_WRONLY | O_APPEND), "e", 1) == 1);
    assert(write(open("d/a", O_RDONLY), "x", 1) < 0 && errno == EBADF);
    assert(pread(file, text, 8, 0) == 5 && memcmp(text, "ab\0de", 5) == 0);
    assert(link("d/a", "b") == 0 && stat("b", &status) == 0 && status.st_size == 5 && status.st_nlink == 2);
    assert(rmdir("d") < 0 && errno == ENOTEMPTY && rename("d", "d/e") < 0 && errno == EINVAL);
    assert(rename("d/a", "c") == 0 && rmdir("d") == 0 && unlink("b") == 0);
    int entries = 0;
    for (DIR *directory = opendir("."); readdir(directory);) entries++;
    assert(open("c/", O_RDONLY) < 0 && errno == ENOTDIR && pread(0, text, 1, 0) < 0 && errno == ESPIPE);
    assert(write(open("/tmp/log", O_WRONLY | O_CREAT, 0644), "x", 1) == 1);
    assert(entries == 3 && unlink("c") == 0 && ftruncate(file, 1) == 0 && pread(file, text, 8, 0) == 1);
}

static void syncs(void) {
    int file = open("a", O_WRONLY | O_CREAT, 0644);
    for (int i = 0; i < 3000; i++) assert(fsync(file) == 0);
}

static void clocks(void) {
    long long start = milliseconds(CLOCK_MONOTONIC), real = milliseconds(CLOCK_REALTIME);
    usleep(250000);
    while (milliseconds(CLOCK_MONOTONIC) < start + 260) {}
    for (volatile int i = 0; i < 1000000; i++) {}
    fprintf(stderr, "%s took %lld ms\n", getenv("NAME"), milliseconds(CLOCK_REALTIME) - real);
}

static void assertion(const char *type, const char *hit, const char *must_hit, const char *condition) {
    printf("{\"antithesis_assert\":{\"assert_type\":\"%s\",\"message\":\"the probe\",\"hit\":%s,", type, hit);
    printf("\"must_hit\":%s,\"condition\":%s,\"details\":{\"x\":1}}}\n", must_hit, condition);
}

// It has no variables, so it fills the call stack and not the stack in the module's memory.
static void act_again(void) {
    void act_forever(void);
    act_forever();
}
void act_forever(void) { act_again(); }

static void act(char **arguments) {
    const char *what = arguments[0];
    if (!strcmp(what, "files")) files();
    if (!strcmp(what, "syncs")) syncs();
    if (!strcmp(what, "clocks")) clocks();
    if (!strcmp(what, "assert")) assertion(arguments[1], arguments[2], arguments[3], arguments[4]);
    if (!strcmp(what, "sdk")) {
        FILE *file = fopen(getenv("ANTITHESIS_SDK_LOCAL_OUTPUT"), "w");
        assert(ftruncate(fileno(file), 0) == 0 && fprintf(file, "%s\n", arguments[1]) > 0 && fclose(file) == 0);
    }
    if (!strcmp(what, "print")) puts(arguments[1]);
    if (!strcmp(what, "trap")) __builtin_trap();
    if (!strcmp(what, "exit")) fputs("giving up", stderr), exit(3);
    if (!strcmp(what, "recurse")) act_forever();
    while (!strcmp(what, "loop")) {}
    while (!strcmp(what, "flood")) fprintf(stderr, "%999s\n", "flood");
    while (!strcmp(what, "silent")) getchar();
}

int main(int count, char **arguments) {
    if (count > 1) act(arguments + 1);
    char line[4096];
    for (unsigned long long next = 0; fgets(line, sizeof line, stdin); next++) {
        if (count == 1) getentropy(&next, 6);
        const char *type = strstr(line, "\"init\"") ? "init_ok" : "generate_ok";
        int client = atoi(strstr(line, "\"src\":\"c") + 8), id = atoi(strstr(line, "\"msg_id\":") + 9);
        printf("{\"dest\":\"c%d\",\"body\":{\"type\":\"%s\",\"in_reply_to\":%d,\"id\":%llu}}\n", client, type, id, next);
        fflush(stdout);
    }
}
