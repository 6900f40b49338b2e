/* The store appends to a log with fdatasync. Compaction copies live records to
 * a new log with copy_file_range and sendfile in turn, and renames it into
 * place. Recovery writes a new log from memory. */
#include "../store.h"

/* The including store defines this step. */
static void flush_copy(int fd);

static void store_append(struct buffer record) {
    write_at(log_fd, record, log_end);
    MUST(fdatasync(log_fd));
}

static void copy_record(int fd, off_t from, size_t left, bool use_sendfile) {
    while (left > 0) {
        ssize_t count;
        if (use_sendfile)
            count = MUST(sendfile(fd, log_fd, &from, left));
        else
            count = MUST(copy_file_range(log_fd, &from, fd, NULL, left, 0));
        require(count > 0, "the log ends early");
        left -= count;
    }
}

static void store_compact(void) {
    static bool use_sendfile;
    int fd = create_fresh("next", 0);
    allocate(fd, FALLOC_FL_KEEP_SIZE, 0, log_end);
    log_end = 0;
    for (int i = 0; i < key_count; i++) {
        copy_record(fd, table[i].offset, table[i].size, use_sendfile);
        table[i].offset = log_end;
        log_end += table[i].size;
    }
    use_sendfile = !use_sendfile;
    flush_copy(fd);
    publish("next", "log");
    switch_log(fd);
}

static void store_recover(void) {
    load("log");
    /* A kernel copy might share disk blocks that a failed sync never wrote. */
    switch_log(create_fresh("next", 0));
    log_end = write_snapshot(log_fd, 0);
    MUST(fsync(log_fd));
    publish("next", "log");
}
