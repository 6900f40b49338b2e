/* The store appends to a numbered log that the symbolic link CURRENT names, and
 * flushes with syncfs. Compaction and recovery write a new log, repoint the
 * link and then remove the other logs. */
#include "../store.h"

/* The including store defines this step. */
static void point_at(const char *name);

static void store_append(struct buffer record) {
    write_at(log_fd, record, log_end);
    MUST(syncfs(log_fd));
}

static void store_compact(void) {
    long generation = scan_logs(0) + 1;
    /* An unfinished snapshot keeps one name, so crashes cannot pile them up. */
    switch_log(create_fresh("next", 0));
    log_end = write_snapshot(log_fd, 0);
    MUST(syncfs(log_fd));
    MUST(link("next", log_name(generation)));
    discard("next");
    MUST(syncfs(log_fd));
    point_at(log_name(generation));
    MUST(syncfs(log_fd));
    scan_logs(generation);
}

static void store_recover(void) {
    load("CURRENT");
    store_compact();
}
