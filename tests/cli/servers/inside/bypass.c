// Changes the file `a` in the way that its argument names, and then commits the journal through another file.
#define _GNU_SOURCE

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static _Alignas(4096) char page[8192];

static int opened(const char *name, int flags) { return open(name, O_RDWR | O_CREAT | flags, 0644); }
static int is_refused(ssize_t result) { return result < 0 && errno == EINVAL; }

static void try_alignments(void) {
    int file = opened("a", O_DIRECT);
    assert(is_refused(write(file, page, 3)) && is_refused(pwrite(file, page, 512, 3)));
    assert(is_refused(write(file, page + 1, 512)) && pwrite(file, page, 1024, 0) == 1024);
    assert(is_refused(read(file, page, 3)) && is_refused(pread(file, page, 512, 3)));
    assert(pread(file, page, 512, 512) == 512 && pread(file, page, 3, 1024) == 0);
    assert(fcntl(file, F_SETFL, 0) == 0 && write(file, page, 3) == 3);
}

int main(int count, char **words) {
    const char *how = words[count - 1];
    memset(page, 'N', sizeof page);

    if (!strcmp(how, "unaligned")) try_alignments();
    if (!strcmp(how, "punch")) assert(!fallocate(opened("a", 0), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0, 4096));
    if (!strcmp(how, "direct")) assert(pwrite(opened("a", O_DIRECT), page, 4096, 0) == 4096);
    if (!strcmp(how, "append")) assert(pwrite(opened("a", O_DIRECT), page, 4096, 8192) == 4096);
    if (!strcmp(how, "buffered")) assert(pwrite(opened("a", 0), page, 4096, 0) == 4096);
    if (!strcmp(how, "copy")) assert(copy_file_range(opened("a", 0), NULL, opened("t", 0), NULL, 8192, 0) == 8192);

    // This write is its own commit.
    if (!strcmp(how, "sync")) {
        int file = opened("a", O_SYNC);
        return rename("a", "t") || write(file, page, 1) != 1;
    }
    int mark = opened("mark", 0);
    return write(mark, page, 1) != 1 || fsync(mark);
}
