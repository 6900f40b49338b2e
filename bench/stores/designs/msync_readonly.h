/* The store appends with pwrite and flushes those pages through a read-only
 * shared mapping. Compaction and recovery rename a new, synced log into
 * place. */
#include "../store.h"

/* The including store defines this step. */
static void flush_mapping(void *address, size_t size);

static void store_append(struct buffer record) {
    write_at(log_fd, record, log_end);
    off_t start = log_end - log_end % sysconf(_SC_PAGESIZE);
    size_t size = log_end + record.size - start;
    void *address = mmap(NULL, size, PROT_READ, MAP_SHARED, log_fd, start);
    require(address != MAP_FAILED, "cannot map the log");
    flush_mapping(address, size);
    MUST(munmap(address, size));
}

static void store_compact(void) {
    switch_log(create_fresh("next", 0));
    log_end = write_snapshot(log_fd, 0);
    /* The file is sized so that no append has to extend it. */
    MUST(ftruncate(log_fd, log_end + COMPACT_AFTER * (MAX_LINE + sizeof(struct header))));
    MUST(fsync(log_fd));
    publish("next", "log");
}

static void store_recover(void) {
    load("log");
    store_compact();
}
