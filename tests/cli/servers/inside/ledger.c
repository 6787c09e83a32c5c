// Stores the numbers 1 to 3 in the file `n`, and prints each one when it takes it for durable. HOW selects the way:
// 0 is right, 1 prints while another thread still syncs, 2 writes through memory, and 3 also leaves out `msync`.

#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <sys/mman.h>
#include <unistd.h>

static int file;

static void *flush(void *unused) { return HOW < 2 && fsync(file) ? NULL : unused; }

int main(void) {
    file = open("n", O_RDWR);
    char *mapped = HOW >= 2 ? mmap(NULL, 1, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0) : NULL;

    for (char digit = '1'; digit <= '3'; digit++) {
        if (mapped) *mapped = digit;
        else if (pwrite(file, &digit, 1, 0) < 0) return 1;
        if (HOW == 2) msync(mapped, 1, MS_SYNC);

        pthread_t other;
        pthread_create(&other, NULL, flush, NULL);
        if (HOW == 1) usleep(500);
        else pthread_join(other, NULL);

        if (dprintf(1, "%c\n", digit) < 0) return 1;
        if (HOW == 1) pthread_join(other, NULL);
    }
}
