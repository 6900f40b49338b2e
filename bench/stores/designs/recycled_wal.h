/* The store keeps a read-only snapshot and a log flushed by fdatasync.
 * Compaction publishes a snapshot of the next epoch and then clears the log
 * with fallocate. It holds an open file description lock and offers a Unix
 * control socket. */
#include "../store.h"

/* The including store defines this step. */
static void bind_control(const struct sockaddr_un *address);

static void store_append(struct buffer record) {
    write_at(log_fd, record, log_end);
    MUST(fdatasync(log_fd));
}

static void checkpoint(void) {
    int fd = create_fresh("next", 0);
    epoch++;
    write_at(fd, (struct buffer){(char *)&epoch, sizeof epoch}, 0);
    write_snapshot(fd, sizeof epoch);
    MUST(fchmod(fd, 0400));
    MUST(futimens(fd, NULL));
    MUST(fsync(fd));
    MUST(close(fd));
    publish("next", "snapshot");
}

static void store_compact(void) {
    checkpoint();
    int mode = epoch % 2 ? FALLOC_FL_ZERO_RANGE : FALLOC_FL_PUNCH_HOLE;
    if (!allocate(log_fd, mode | FALLOC_FL_KEEP_SIZE, 0, log_end))
        MUST(ftruncate(log_fd, 0));
    MUST(fsync(log_fd));
    log_end = 0;
}

static void store_recover(void) {
    int lock_fd = MUST(open("lock", O_RDWR | O_CREAT, 0600));
    struct flock lock = {.l_type = F_WRLCK, .l_whence = SEEK_SET};
    MUST(fcntl(lock_fd, F_OFD_SETLKW, &lock));

    struct sockaddr_un address = {.sun_family = AF_UNIX, .sun_path = "control"};
    control_fd = MUST(socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0));
    bind_control(&address);
    MUST(listen(control_fd, 8));

    struct buffer image = read_file("snapshot");
    if (image.size > 0) {
        require(image.size >= sizeof epoch, "the snapshot has no epoch");
        memcpy(&epoch, image.data, sizeof epoch);
        require(replay(image, sizeof epoch) == image.size, "the snapshot is damaged");
    }
    free(image.data);
    load("log");
    checkpoint();
    switch_log(create_fresh("log", 0));
    MUST(fsync(log_fd));
    MUST(fsync(directory));
}
