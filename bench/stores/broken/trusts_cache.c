/* The store appends to the highest numbered log with fdatasync. Compaction
 * fills an O_TMPFILE file, syncs it, links it under the next number and removes
 * older logs once that link is durable. The mistake is that recovery syncs the
 * old log and continues it. A write-back error is reported to descriptors open
 * at the time (fsync(2), EIO), and the new fsync skips the pages since marked
 * clean. After a later power loss, that gap hides the acknowledged records
 * behind it. */
#include "../designs/tmpfile_link.h"

static void resume_log(void) {
    switch_log(MUST(open(log_name(generation), O_RDWR)));
    MUST(ftruncate(log_fd, log_end));
    MUST(fsync(log_fd));
}
