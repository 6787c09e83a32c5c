// Replaces a file without a sync of its content, so a power failure can leave it empty.
//
// It uses no library, so that a packed failure contains only this program:
//     cc -Os -s -static -nostdlib -fno-stack-protector -Wl,-z,noseparate-code,--build-id=none -o store store.c

enum { READ = 0, WRITE = 1, OPEN = 2, CLOSE = 3, NANOSLEEP = 35, FSYNC = 74, RENAME = 82, EXIT_GROUP = 231 };
enum { READ_ONLY = 0, CREATE_OR_REPLACE = 01101 };

static long call(long number, long first, long second, long third) {
    long result;
    __asm__ volatile("syscall" : "=a"(result) : "a"(number), "D"(first), "S"(second), "d"(third)
                     : "rcx", "r11", "memory");
    return result;
}

__attribute__((force_align_arg_pointer)) void _start(void) {
    char byte;
    long state = call(OPEN, (long)"state", READ_ONLY, 0);
    if (state >= 0 && call(READ, state, (long)&byte, 1) != 1) {
        call(WRITE, 2, (long)"fatal: the state is empty\n", 26);
        call(EXIT_GROUP, 1, 0, 0);
    }
    call(WRITE, 1, (long)"ready\n", 6);

    for (long folder = call(OPEN, (long)".", READ_ONLY, 0);;) {
        long pause[2] = {0, 300000000};
        call(NANOSLEEP, (long)pause, 0, 0);

        long file = call(OPEN, (long)"new", CREATE_OR_REPLACE, 0644);
        call(WRITE, file, (long)"1", 1);
        call(CLOSE, file, 0, 0);
        call(RENAME, (long)"new", (long)"state", 0);
        call(FSYNC, folder, 0, 0);
    }
}
