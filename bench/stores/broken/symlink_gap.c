/* The store appends to a numbered log that the symbolic link CURRENT names, and
 * flushes with syncfs. Compaction and recovery write a new log, repoint the
 * link and then remove the other logs. The mistake is to remove the link and
 * create it again, since symlink(2) does not overwrite; only rename(2) replaces
 * a name atomically. After a crash or an error between the two calls, the store
 * starts empty. */
#include "../designs/symlink_syncfs.h"

static void point_at(const char *name) {
    discard("CURRENT");
    MUST(symlinkat(name, directory, "CURRENT"));
}
