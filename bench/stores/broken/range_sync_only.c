/* The store appends to a log with fdatasync. Compaction copies live records to
 * a new log with copy_file_range and sendfile in turn, and renames it into
 * place. Recovery writes a new log from memory. The mistake is to flush the
 * copy only with sync_file_range, which neither writes metadata nor waits when
 * given SYNC_FILE_RANGE_WRITE alone (sync_file_range(2)). A power loss between
 * the rename and the next append can lose the whole table. */
#include "../designs/copy_range.h"

static void flush_copy(int fd) {
    MUST(sync_file_range(fd, 0, 0, SYNC_FILE_RANGE_WRITE));
}
