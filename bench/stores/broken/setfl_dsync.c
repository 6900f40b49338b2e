/* The store appends to a log through a duplicated descriptor, under flock.
 * Compaction and recovery rename a new, synced log into place. The mistake is
 * to request O_DSYNC with F_SETFL, which silently ignores it (fcntl(2), BUGS).
 * A power loss drops acknowledged appends. */
#include "../designs/dsync_dup.h"

static int open_synchronous(const char *name) {
    int fd = MUST(open(name, O_WRONLY));
    MUST(fcntl(fd, F_SETFL, O_APPEND | O_DSYNC));
    return fd;
}
