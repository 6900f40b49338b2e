/* The store keeps a read-only snapshot and a log flushed by fdatasync.
 * Compaction publishes a snapshot of the next epoch and then clears the log
 * with fallocate. It holds an open file description lock and offers a Unix
 * control socket. The mistake is to remove the socket only on an orderly exit.
 * Its file outlives a crash (unix(7), NOTES), so every later bind fails with
 * EADDRINUSE. */
#include "../designs/recycled_wal.h"
#include <signal.h>

static void remove_control(void) {
    unlink("control");
}

static void stop(int number) {
    (void)number;
    remove_control();
    _exit(0);
}

static void bind_control(const struct sockaddr_un *address) {
    MUST(bind(control_fd, (const struct sockaddr *)address, sizeof *address));
    atexit(remove_control);
    signal(SIGTERM, stop);
    signal(SIGINT, stop);
}
