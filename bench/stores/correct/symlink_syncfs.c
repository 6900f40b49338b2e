/* The store appends to a numbered log that the symbolic link CURRENT names, and
 * flushes with syncfs. Compaction and recovery write a new log, repoint the
 * link and then remove the other logs. It is correct because the new link and
 * its target are durable before one atomic rename, and syncfs equals an fsync
 * of every file and reports errors since Linux 5.8 (sync(2)). */
#include "../designs/symlink_syncfs.h"

static void point_at(const char *name) {
    discard("CURRENT.new");
    MUST(symlinkat(name, directory, "CURRENT.new"));
    MUST(syncfs(log_fd));
    MUST(rename("CURRENT.new", "CURRENT"));
}
