// Opens the named pipe `pipe` in the folder of its argument in many ways, and prints those that work.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/openat2.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static int refused, opened;

static const char *text(const char *format, ...) {
    static char buffer[4096];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(buffer, sizeof buffer, format, arguments);
    va_end(arguments);
    return buffer;
}

static void note(const char *way, long result) {
    if (result >= 0) {
        opened++;
        close(result);
    } else if (errno == EACCES) {
        refused++;
    } else {
        printf("%s: %s\n", way, strerror(errno));
    }
}

static long with_rules(int folder, const char *path, int flags, int rules) {
    struct open_how how = {.flags = flags, .resolve = rules};
    return syscall(SYS_openat2, folder, path, &how, sizeof how);
}

int main(int count, char **arguments) {
    if (count != 2 || chdir(arguments[1])) return 1;
    const char *path = strdup(text("%s/pipe", arguments[1]));
    int folder = open(".", O_PATH), handle = open(path, O_PATH);
    if (symlink(path, "/tmp/link") || symlink(text("/proc/self/fd/%d", handle), "/tmp/to-handle")) return 2;
    if (dup2(handle, 0)) return 3;

    // This also keeps the other calls from waiting, if the pipe is its own.
    open(path, O_RDWR);

    note("creat", syscall(SYS_creat, path, 0600));
    int modes[] = {O_RDONLY, O_WRONLY, O_RDWR, O_WRONLY | O_CREAT, O_RDONLY | O_NONBLOCK | O_EXCL};
    for (int *mode = modes; mode < modes + 5; mode++) {
        int flags = *mode;
        note("open", syscall(SYS_open, path, flags, 0600));
        note("relative", open("pipe", flags, 0600));
        note("no link", open(path, flags | O_NOFOLLOW, 0600));
        note("openat", openat(folder, "pipe", flags, 0600));
        note("openat2", with_rules(folder, "pipe", flags, 0));
        note("other root", with_rules(folder, "/pipe", flags, RESOLVE_IN_ROOT));
        note("link", open("/tmp/link", flags, 0600));
        note("handle", open(text("/proc/self/fd/%d", handle), flags, 0600));
        note("handle by ID", open(text("/proc/%d/fd/%d", getpid(), handle), flags, 0600));
        note("link to handle", open("/tmp/to-handle", flags, 0600));
        note("stdin", open("/dev/stdin", flags, 0600));
        note("folder", open(text("/dev/fd/%d/pipe", folder), flags, 0600));
        note("cwd", open("/proc/thread-self/cwd/pipe", flags, 0600));
        note("root", open(text("/proc/self/root%s", path), flags, 0600));
    }
    printf("%d opened, %d refused\n", opened, refused);
}
