/* The store appends to a log through a duplicated descriptor, under flock.
 * Compaction and recovery rename a new, synced log into place. */
#include "../store.h"

/* The including store defines this step. */
static int open_synchronous(const char *name);

static void store_append(struct buffer record) {
    size_t done = 0;
    while (done < record.size)
        done += MUST(write(log_fd, record.data + done, record.size - done));
}

static void store_compact(void) {
    int fd = create_fresh("next", 0);
    log_end = write_snapshot(fd, 0);
    MUST(fsync(fd));
    MUST(close(fd));
    publish("next", "log");
    fd = open_synchronous("log");
    if (log_fd < 0)
        log_fd = MUST(fcntl(fd, F_DUPFD_CLOEXEC, 0));
    else
        MUST(dup3(fd, log_fd, O_CLOEXEC));
    MUST(close(fd));
}

static void store_recover(void) {
    MUST(flock(directory, LOCK_EX));
    load("log");
    store_compact();
}
