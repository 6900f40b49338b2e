/* The store appends with pwrite and flushes those pages through a read-only
 * shared mapping. Compaction and recovery rename a new, synced log into place.
 * The mistake is to use MS_ASYNC, which does nothing on Linux (msync(2),
 * NOTES). A power loss drops acknowledged appends. */
#include "../designs/msync_readonly.h"

static void flush_mapping(void *address, size_t size) {
    MUST(msync(address, size, MS_ASYNC));
}
