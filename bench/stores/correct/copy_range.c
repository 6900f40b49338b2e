/* The store appends to a log with fdatasync. Compaction copies live records to
 * a new log with copy_file_range and sendfile in turn, and renames it into
 * place. Recovery writes a new log from memory. It is correct because short
 * copies are continued, and sync_file_range only starts the write-back that
 * fsync completes before the rename. */
#include "../designs/copy_range.h"

static void flush_copy(int fd) {
    MUST(sync_file_range(fd, 0, 0, SYNC_FILE_RANGE_WRITE));
    MUST(fsync(fd));
}
