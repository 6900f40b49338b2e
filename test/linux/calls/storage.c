// The calls with which stores reserve space, copy, bypass the cache and sync.
#include "calls.h"

#include <sys/file.h>
#include <sys/sendfile.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/vfs.h>

// musl lacks some of these names.
enum { KEEP_SIZE = 1, PUNCH_HOLE = 2, ZERO_RANGE = 16, WRITE_DSYNC = 2, WRITE_APPEND = 16, EXT4 = 0xef53 };

static int create(const char *path, int flags) { return open(path, O_RDWR | O_CREAT | flags, 0600); }

static long size_of(int fd) {
  struct stat status;
  return fstat(fd, &status) < 0 ? -1 : status.st_size;
}

static int byte_at(int fd, off_t position) {
  char byte;
  return pread(fd, &byte, 1, position) == 1 ? byte : -2;
}

static long write_with(int fd, long position, int flags) {
  return syscall(SYS_pwritev2, fd, &(struct iovec){"xyz", 3}, 1, position, 0L, flags);
}

static void try_appends(void) {
  int both = create("appended", O_APPEND), writer = open("appended", O_WRONLY | O_APPEND), plain = create("appended", 0);
  SHOW(write(writer, "12", 2)), SHOW(write(both, "345", 3)), SHOW(lseek(writer, 0, SEEK_CUR));
  SHOW(write(writer, "", 0)), SHOW(lseek(writer, 0, SEEK_CUR));
  SHOW(write_with(plain, 0, WRITE_APPEND)), SHOW(lseek(plain, 0, SEEK_CUR));
  SHOW(write_with(plain, -1, WRITE_APPEND)), SHOW(lseek(plain, 0, SEEK_CUR));
  SHOW(write_with(plain, 0, WRITE_DSYNC)), SHOW(size_of(plain));
  SHOW(close(open("appended", O_RDONLY | O_TRUNC))), SHOW(size_of(plain));
}

static void try_path_descriptors(void) {
  int folder = open(".", O_PATH | O_DIRECTORY), file = openat(folder, "appended", O_PATH | O_RDWR);
  SHOW(fsync(folder)), SHOW(fdatasync(file)), SHOW(syncfs(file)), SHOW(flock(file, LOCK_SH)), TEXT(take(file));
  SHOW(size_of(dup(file))), SHOW(fcntl(file, F_GETFL)), SHOW(fcntl(file, F_SETFL, 0)), SHOW(fchdir(folder));
  SHOW(open("missing", O_PATH | O_CREAT, 0600)), SHOW(open(".", O_RDWR | O_DIRECTORY));
}

static void try_copies(void) {
  int from = create("original", 0), to = create("copy", 0), appending = create("copy", O_APPEND);
  off_t offset = 1;
  SHOW(pwrite(from, "abcdef", 6, 0));
  SHOW(copy_file_range(from, &offset, to, NULL, 2, 0)), SHOW(offset), SHOW(lseek(from, 0, SEEK_CUR));
  SHOW(copy_file_range(from, NULL, to, NULL, 99, 0)), SHOW(copy_file_range(from, NULL, to, NULL, 99, 0));
  TEXT(take(appending));
  SHOW(copy_file_range(from, &offset, from, &(off_t){4}, 3, 0)), SHOW(copy_file_range(from, NULL, to, NULL, 1, 1));
  SHOW(copy_file_range(from, &offset, appending, NULL, 1, 0)), SHOW(sendfile(appending, from, &offset, 1));
  SHOW(ftruncate(from, 200000)), SHOW(sendfile(to, from, &offset, 1 << 30));
}

static void try_allocations(void) {
  int fd = create("allocated", 0);
  SHOW(write(fd, "abcdef", 6)), SHOW(fallocate(fd, KEEP_SIZE, 0, 9000)), SHOW(size_of(fd));
  SHOW(fallocate(fd, PUNCH_HOLE, 0, 1)), SHOW(fallocate(fd, PUNCH_HOLE | KEEP_SIZE, 4, 9000));
  SHOW(size_of(fd)), SHOW(byte_at(fd, 3)), SHOW(byte_at(fd, 4)), SHOW(syncfs(fd));
}

// Other file systems lack these features, or have other rules. There, the result that ext4 gives is printed instead.
#define ON_EXT4(call, result) SHOW(is_ext4 ? (call) : (errno = EINVAL, (result)))

static void try_ext4(void) {
  static _Alignas(4096) char block[8192];
  struct statfs disk;
  int fd = create("allocated", 0), is_ext4 = fstatfs(fd, &disk) == 0 && disk.f_type == EXT4;
  ON_EXT4(fallocate(fd, ZERO_RANGE, 1, 99), 0), ON_EXT4(size_of(fd), 100), ON_EXT4(byte_at(fd, 1), 0);
  ON_EXT4(fcntl(fd, F_SETFL, O_DIRECT), 0), ON_EXT4(read(fd, block, 4096), 100), ON_EXT4(read(fd, block + 100, 3996), 0);
  ON_EXT4(pwrite(fd, block, 100, 0), -1), ON_EXT4(pwrite(fd, block + 1, 4096, 0), -1), ON_EXT4(pread(fd, block, 4096, 1), -1);
  SHOW(pwrite(fd, block, 4096, 0)), SHOW(fcntl(fd, F_SETFL, 0)), SHOW(pwrite(fd, block, 100, 1));
}

void try_storage(void) {
  try_appends();
  try_path_descriptors();
  try_copies();
  try_allocations();
  try_ext4();
}
