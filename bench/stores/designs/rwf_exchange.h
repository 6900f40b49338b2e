/* The store appends page-aligned records with RWF_DSYNC. Compaction and recovery
 * write a snapshot and a closing marker to a new log, swap it in with renameat2
 * and sync the directory. */
#include "../store.h"

/* The including store defines this step. */
static void write_image(int fd, struct buffer image, struct buffer marker);

static void append_with(int fd, struct buffer bytes, int flags) {
    size_t done = 0;
    while (done < bytes.size) {
        struct iovec part = {bytes.data + done, bytes.size - done};
        done += MUST(pwritev2(fd, &part, 1, 0, RWF_APPEND | flags));
    }
}

static void store_append(struct buffer record) {
    append_with(log_fd, record, RWF_DSYNC);
}

static void store_compact(void) {
    switch_log(create_fresh("next", 0));
    struct buffer image = snapshot();
    struct buffer marker = {0};
    /* The marker deletes the empty key, which no client can set. */
    encode(&marker, "", NULL);
    write_image(log_fd, image, marker);
    log_end = image.size + marker.size;
    free(image.data);
    free(marker.data);
    if (renameat2(directory, "next", directory, "log", RENAME_NOREPLACE) < 0) {
        if (errno != EEXIST)
            must(-1, "renameat2");
        MUST(renameat2(directory, "next", directory, "log", RENAME_EXCHANGE));
    }
    MUST(fsync(directory));
    discard("next");
}

static void store_recover(void) {
    alignment = BLOCK;
    load("log");
    store_compact();
}
