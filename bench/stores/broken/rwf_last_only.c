/* The store appends page-aligned records with RWF_DSYNC. Compaction and recovery
 * write a snapshot and a closing marker to a new log, swap it in with renameat2
 * and sync the directory. The mistake is to expect RWF_SYNC on the marker to
 * flush the snapshot too. It applies only to the range written by that call
 * (readv(2)), so a power loss leaves a hole in place of the snapshot. */
#include "../designs/rwf_exchange.h"

static void write_image(int fd, struct buffer image, struct buffer marker) {
    append_with(fd, image, 0);
    append_with(fd, marker, RWF_SYNC);
}
