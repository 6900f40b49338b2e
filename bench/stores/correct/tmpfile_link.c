/* The store appends to the highest numbered log with fdatasync. Compaction
 * fills an O_TMPFILE file, syncs it, links it under the next number and removes
 * older logs once that link is durable. It is correct because only complete
 * logs get a name, and recovery rewrites everything it read instead of trusting
 * the cache. */
#include "../designs/tmpfile_link.h"

static void resume_log(void) {
    store_compact();
}
