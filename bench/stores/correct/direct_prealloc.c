/* The store writes aligned records with O_DIRECT into space reserved by
 * fallocate. Compaction and recovery rename a new, synced log into place. It is
 * correct because fdatasync flushes the extent metadata and the disk cache
 * before each reply (fsync(2)). */
#include "../designs/direct_prealloc.h"

static void commit(struct buffer record) {
    write_direct(record, log_end);
    MUST(fdatasync(log_fd));
}
