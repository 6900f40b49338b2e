/* The store appends to the highest numbered log with fdatasync. Compaction
 * fills an O_TMPFILE file, syncs it, links it under the next number and removes
 * older logs once that link is durable. */
#include "../store.h"

/* The including store defines this step. */
static void resume_log(void);

static long generation;

static void store_append(struct buffer record) {
    write_at(log_fd, record, log_end);
    MUST(fdatasync(log_fd));
}

static void store_compact(void) {
    switch_log(MUST(openat(directory, ".", O_TMPFILE | O_RDWR, 0600)));
    log_end = write_snapshot(log_fd, 0);
    MUST(fsync(log_fd));
    char source[32];
    snprintf(source, sizeof source, "/proc/self/fd/%d", log_fd);
    generation++;
    MUST(linkat(AT_FDCWD, source, directory, log_name(generation), AT_SYMLINK_FOLLOW));
    /* The link count belongs to the file and the name to the directory. */
    MUST(fsync(log_fd));
    MUST(fsync(directory));
    scan_logs(generation);
}

static void store_recover(void) {
    generation = scan_logs(0);
    if (generation == 0) {
        store_compact();
        return;
    }
    log_end = load(log_name(generation));
    resume_log();
}
