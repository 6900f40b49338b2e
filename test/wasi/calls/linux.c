// Prints the results of calls in which node:wasi is no reference. They must be the same as in a native build on Linux.
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#define SHOW(call) show(#call, call)
#define NAME(code) if (number == code) return #code

// WASI has other numbers and texts for errors than Linux.
static const char *name_error(int number) {
  NAME(0); NAME(EBADF); NAME(EEXIST); NAME(EINVAL); NAME(EISDIR); NAME(ENOENT); NAME(ENOTDIR); NAME(ENOTEMPTY);
  return "another";
}

static void show(const char *call, long result) {
  fprintf(stderr, "%s = %ld, error %s\n", call, result, name_error(result < 0 ? errno : 0));
}

static struct stat found;

static long size_of(int file) { return fstat(file, &found) < 0 ? -1 : found.st_size; }

static int try_open(const char *path, int flags) {
  int file = open(path, flags, 0644);
  return file < 0 ? -1 : close(file);
}

int main(void) {
  int file = open("a", O_CREAT | O_WRONLY | O_APPEND, 0644);
  SHOW(write(file, "12345", 5));
  SHOW((pwrite(file, "x", 1, 0), size_of(file)));
  SHOW((fcntl(file, F_SETFL, 0), pwrite(file, "x", 1, 0), size_of(file)));
  SHOW((write(file, "yy", 2), size_of(file)));
  SHOW((fcntl(file, F_SETFL, O_APPEND), pwrite(file, "x", 1, 0), size_of(file)));
  SHOW(posix_fallocate(file, 0, 0) == EINVAL);
  SHOW(posix_fallocate(open("a", O_RDONLY), 0, 1) == EBADF);
  SHOW((posix_fallocate(file, 100, 9000), size_of(file)));

  SHOW(mkdir("data", 0755));
  SHOW(mkdir("data", 0755));
  SHOW(access("data/a", F_OK));
  SHOW(mkdir("d/", 0755));
  const char *paths[] = {"a/", "a/.", "a/../a", "missing/../a", "missing/.", "d/", "d/.", "d//../a", "d/../d/./"};
  for (int at = 0; at < sizeof paths / sizeof *paths; at++) {
    show(paths[at], try_open(paths[at], O_RDONLY));
    show(paths[at], stat(paths[at], &found));
  }
  SHOW(try_open("new/", O_CREAT | O_WRONLY));
  SHOW(unlink("a/"));
  SHOW(rename("a", "b/"));
  int folder = open("d/", O_RDONLY | O_DIRECTORY);
  SHOW(rename("d/", "e/"));
  SHOW(mkdirat(folder, "inner", 0755));

  struct dirent **entries;
  int count = scandir("e", &entries, NULL, alphasort);
  for (int at = 0; at < count; at++) show(entries[at]->d_name, entries[at]->d_type == DT_DIR);

  struct pollfd polled[] = {{99, POLLIN}, {file, POLLOUT}};
  SHOW(poll(polled, 2, 1));
  SHOW(polled[0].revents == POLLNVAL);
  SHOW(polled[1].revents == POLLOUT);
  fputs("done\n", stderr);
}
