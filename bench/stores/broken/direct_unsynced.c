/* The store writes aligned records with O_DIRECT into space reserved by
 * fallocate. Compaction and recovery rename a new, synced log into place. The
 * mistake is to treat a direct append as durable. O_DIRECT does not give the
 * guarantees of O_SYNC (open(2)), so a power loss can leave acknowledged
 * extents marked as unwritten. */
#include "../designs/direct_prealloc.h"

static void commit(struct buffer record) {
    write_direct(record, log_end);
}
