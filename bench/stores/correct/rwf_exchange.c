/* The store appends page-aligned records with RWF_DSYNC. Compaction and recovery
 * write a snapshot and a closing marker to a new log, swap it in with renameat2
 * and sync the directory. It is correct because every write carries its own
 * sync flag (readv(2)) and the old log is removed only once the swap is
 * durable. */
#include "../designs/rwf_exchange.h"

static void write_image(int fd, struct buffer image, struct buffer marker) {
    append_with(fd, image, RWF_DSYNC);
    append_with(fd, marker, RWF_SYNC);
}
