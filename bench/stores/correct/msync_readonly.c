/* The store appends with pwrite and flushes those pages through a read-only
 * shared mapping. Compaction and recovery rename a new, synced log into place.
 * It is correct because MS_SYNC writes the mapped part of the file and waits
 * (msync(2)). The descriptor is open for writing, without which Linux would
 * skip the flush. */
#include "../designs/msync_readonly.h"

static void flush_mapping(void *address, size_t size) {
    MUST(msync(address, size, MS_SYNC));
}
