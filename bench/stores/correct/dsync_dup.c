/* The store appends to a log through a duplicated descriptor, under flock.
 * Compaction and recovery rename a new, synced log into place. It is correct
 * because O_DSYNC makes each write durable (open(2)), duplicates share the flag
 * (dup(2)), and F_SETFL cannot clear it (fcntl(2)). */
#include "../designs/dsync_dup.h"

static int open_synchronous(const char *name) {
    int fd = MUST(open(name, O_WRONLY | O_DSYNC));
    MUST(fcntl(fd, F_SETFL, O_APPEND));
    return fd;
}
