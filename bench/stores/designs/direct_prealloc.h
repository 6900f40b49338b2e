/* The store writes aligned records with O_DIRECT into space reserved by
 * fallocate. Compaction and recovery rename a new, synced log into place. */
#include "../store.h"

/* The including store defines this step. */
static void commit(struct buffer record);

static void write_direct(struct buffer bytes, off_t offset) {
    if (bytes.size == 0)
        return;
    char *aligned = aligned_alloc(BLOCK, bytes.size);
    require(aligned != NULL, "out of memory");
    memcpy(aligned, bytes.data, bytes.size);
    size_t done = 0;
    while (done < bytes.size) {
        done += MUST(pwrite(log_fd, aligned + done, bytes.size - done, offset + done));
        /* A short write resumes at the start of its unfinished block. */
        done -= done % BLOCK;
    }
    free(aligned);
}

static void store_append(struct buffer record) {
    commit(record);
}

static void store_compact(void) {
    switch_log(create_fresh("next", O_DIRECT));
    struct buffer image = snapshot();
    allocate(log_fd, 0, 0, image.size + COMPACT_AFTER * BLOCK);
    write_direct(image, 0);
    log_end = image.size;
    free(image.data);
    MUST(fsync(log_fd));
    publish("next", "log");
}

static void store_recover(void) {
    alignment = BLOCK;
    load("log");
    store_compact();
}
