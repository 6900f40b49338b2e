/* The store keeps a read-only snapshot and a log flushed by fdatasync.
 * Compaction publishes a snapshot of the next epoch and then clears the log
 * with fallocate. It holds an open file description lock and offers a Unix
 * control socket. It is correct because records of older epochs are ignored,
 * recovery writes a new snapshot and log, and a stale socket is removed under
 * the lock. */
#include "../designs/recycled_wal.h"

static void bind_control(const struct sockaddr_un *address) {
    discard(address->sun_path);
    MUST(bind(control_fd, (const struct sockaddr *)address, sizeof *address));
}
