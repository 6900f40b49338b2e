// Prints the results of chosen and of random system calls. They must be the same in the simulator and on real files.
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>
#include <wasi/api.h>

#define SHOW(call) show(#call, call)
#define PICK(list) list[rand() % (sizeof list / sizeof *list)]

static long long show(const char *call, long long result) {
  fprintf(stderr, "%s = %lld, error %d\n", call, result, result < 0 ? errno : 0);
  return result;
}

static char bytes[9000];

static void show_bytes(long long count) {
  unsigned hash = 0;
  for (int at = 0; at < count; at++) hash = hash * 31 + bytes[at];
  SHOW(hash);
}

static void show_stat(int result, struct stat *found) {
  if (result == 0 && SHOW(S_ISREG(found->st_mode))) SHOW(found->st_size * 100 + found->st_nlink);
}

// node:wasi lists neither "." nor "..". linux.c tests those.
static int is_named(const struct dirent *entry) { return entry->d_name[0] != '.'; }

static void list(const char *path) {
  struct dirent **entries;
  int count = scandir(path, &entries, is_named, alphasort);
  for (int at = 0; at < count; at++) show(entries[at]->d_name, entries[at]->d_type);
  SHOW(count);
}

static void call_at_random(void) {
  static const char *paths[] = {"/data/a", "/data/b", "/data/./é", "/data/d", "/data/d/a", "/data/d/b", "/data/e"};
  static const int modes[] = {0, O_CREAT, O_CREAT, O_CREAT | O_EXCL, O_CREAT | O_TRUNC, O_CREAT | O_APPEND, O_DSYNC};
  static int files[] = {-1, -1, -1};
  const char *path = PICK(paths), *other = PICK(paths);
  int *file = &PICK(files), length = 1 + rand() % 8000, offset = rand() % 9000;
  struct iovec halves[] = {{bytes, length / 2}, {bytes + length / 2, length - length / 2}};
  struct stat found;
  for (int at = 0; at < length; at++) bytes[at] = rand();
  switch (*file < 0 ? rand() % 8 : rand() % 19) {
    case 0: case 1:
      SHOW(close(*file));
      SHOW((*file = open(path, O_RDWR | PICK(modes), 0644)) < 0 ? -1 : 0);
      break;
    case 2: SHOW(mkdir(path, 0755)); break;
    case 3: SHOW(rmdir(path)); break;
    case 4: SHOW(unlink(path)); break;
    case 5: SHOW(rename(path, other)); break;
    case 6: SHOW(link(path, other)); break;
    case 7: show_stat(SHOW(stat(path, &found)), &found); break;
    case 8: list(rand() % 2 ? path : "/data"); break;
    case 9: case 10: SHOW(writev(*file, halves, 2)); break;
    case 11: SHOW(pwrite(*file, bytes, length, offset)); break;
    case 12: show_bytes(SHOW(readv(*file, halves, 2))); break;
    case 13: show_bytes(SHOW(pread(*file, bytes, length, offset))); break;
    case 14: SHOW(lseek(*file, offset - 2000, rand() % 3)); break;
    case 15: SHOW(ftruncate(*file, offset)); break;
    case 16: SHOW(posix_fallocate(*file, offset, length)); break;
    case 17: SHOW(rand() % 2 ? fsync(*file) : fdatasync(*file)); break;
    default: show_stat(SHOW(fstat(*file, &found)), &found);
  }
}

int main(int count, char **arguments) {
  show(arguments[1], count);
  show(getenv("GREETING"), 0);
  struct timespec before, after;
  SHOW(clock_gettime(CLOCK_MONOTONIC, &before) + usleep(20000) + clock_gettime(CLOCK_MONOTONIC, &after));
  SHOW((after.tv_sec - before.tv_sec) * 1000000000LL + after.tv_nsec - before.tv_nsec > 10000000);
  SHOW(getentropy(bytes, 16));
  SHOW(open("/data/../outside", O_CREAT | O_WRONLY, 0644));
  int folder = open("/data", O_RDONLY | O_DIRECTORY), writer = openat(folder, "a", O_CREAT | O_WRONLY, 0644);
  int reader = open("/data/a", O_RDONLY);
  SHOW(fsync(folder));
  SHOW(read(writer, bytes, 1));
  SHOW(write(reader, bytes, 1));
  SHOW(fcntl(reader, F_GETFL) & O_ACCMODE);
  SHOW(readlink("/data/a", bytes, 10));
  SHOW(posix_fadvise(reader, 0, 0, POSIX_FADV_RANDOM));
  SHOW(__wasi_fd_renumber(writer, reader));
  SHOW(write(reader, "moved", 5));
  SHOW(lseek(reader, 0, SEEK_CUR));
  SHOW(close(writer));
  for (int step = 0; step < 4000; step++) call_at_random();
  fputs("done\n", stderr);
}
