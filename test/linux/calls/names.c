// What belongs to an inode and not to a path: modes, times, symbolic links, sockets, locks and open directories.
#include "calls.h"

#include <dirent.h>
#include <sys/syscall.h>
#include <sys/un.h>

static struct stat status;

static int create(const char *path) { return open(path, O_RDWR | O_CREAT | O_EXCL, 0600); }
static long mode_of(const char *path) { return lstat(path, &status) < 0 ? -1 : (long)(status.st_mode & ~S_ISGID); }
static int lock(int fd) { return fcntl(fd, F_SETLK, &(struct flock){.l_type = F_WRLCK}); }

static int listed_type(const char *folder, const char *name) {
  DIR *listing = opendir(folder);
  for (struct dirent *entry; (entry = readdir(listing));)
    if (strcmp(entry->d_name, name) == 0) return entry->d_type;
  return -2;
}

static void try_hard_links(void) {
  int fd = create("first");
  SHOW(link("first", "second")), SHOW(mode_of("second")), SHOW(chmod("second", 0640)), SHOW(mode_of("first"));
  SHOW(lock(fd)), SHOW(close(open("second", O_PATH))), SHOW(IN_CHILD(SHOW(lock(fd))));
  SHOW(close(open("second", O_RDONLY))), SHOW(IN_CHILD(SHOW(lock(fd))));
  SHOW(futimens(fd, (struct timespec[]){{5, 0}, {7, 8000}})), SHOW(futimens(fd, (struct timespec[]){{0, -1}, {0, 0}}));
  SHOW(stat("second", &status)), SHOW(status.st_atime), SHOW(status.st_mtime), SHOW(status.st_mtim.tv_nsec);
  SHOW(utimensat(AT_FDCWD, "first", (struct timespec[]){{0, UTIME_OMIT}, {0, UTIME_NOW}}, 0));
  SHOW(fstat(fd, &status)), SHOW(status.st_atime), SHOW(labs(status.st_mtime - time(NULL)) < 600);
  SHOW(utimes("missing", NULL));
  SHOW(create("k\xfe") > 0), SHOW(create("k\xff") > 0), SHOW(listed_type(".", "k\xff"));
}

static void try_symbolic_links(void) {
  char text[20] = "";
  SHOW(mkdir("a", 0700)), SHOW(mkdir("a/b", 0700)), SHOW(symlink("a/b", "link")), SHOW(symlink("a", "link"));
  SHOW(mode_of("link")), SHOW(status.st_size), SHOW(mode_of("link/")), SHOW(listed_type(".", "link"));
  SHOW(readlink("link", text, sizeof text)), TEXT(text), SHOW(mode_of("link/../b")), SHOW(rmdir("link"));
  SHOW(mode_of("missing/../first")), SHOW(mode_of("first/.")), SHOW(mode_of("first/x")), SHOW(mode_of("/proc/self/../../dev/null"));
  SHOW(symlink("later", "dangling")), SHOW(access("dangling", F_OK)), SHOW(create("dangling"));
  SHOW(open("dangling", O_NOFOLLOW)), SHOW(close(creat("dangling", 0640))), SHOW(unlink("dangling")), SHOW(mode_of("later"));
  SHOW(symlink("loop", "loop")), SHOW(open("loop", O_RDONLY)), SHOW(symlink("", "empty"));
  SHOW(symlink("/dev/zero", "zeros")), SHOW(read(open("zeros", O_RDONLY), text, 4));
}

static void try_socket_files(void) {
  struct sockaddr_un bound = {AF_UNIX, "a/b/socket"}, renamed = {AF_UNIX, "socket"};
  int listener = socket(AF_UNIX, SOCK_STREAM, 0), other = socket(AF_UNIX, SOCK_STREAM, 0);
  SHOW(bind(listener, (void *)&bound, sizeof bound)), SHOW(listen(listener, 1));
  SHOW(listed_type("a/b", "socket")), SHOW(rmdir("a/b")), SHOW(rename("a/b/socket", "socket"));
  SHOW(mode_of("socket")), SHOW(open("socket", O_RDONLY)), SHOW(connect(other, (void *)&bound, sizeof bound));
  SHOW(connect(socket(AF_UNIX, SOCK_STREAM, 0), (void *)&renamed, sizeof renamed)), SHOW(close(listener));
  SHOW(connect(other, (void *)&renamed, sizeof renamed)), SHOW(bind(other, (void *)&renamed, sizeof renamed));
}

enum { NO_REPLACE = 1, EXCHANGE = 2 };

static long rename_with(const char *from, const char *to, int flags) {
  return syscall(SYS_renameat2, AT_FDCWD, from, AT_FDCWD, to, flags);
}

static void try_rename_flags(void) {
  SHOW(close(create("one"))), SHOW(mkdir("two", 0700)), SHOW(close(creat("two/inner", 0640)));
  SHOW(rename_with("one", "two", NO_REPLACE)), SHOW(rename_with("one", "one", NO_REPLACE));
  SHOW(rename_with("one", "missing", EXCHANGE)), SHOW(rename_with("one", "two", NO_REPLACE | EXCHANGE));
  SHOW(rename_with("two", "two/inner", EXCHANGE)), SHOW(rename_with("two/inner", "two", EXCHANGE));
  SHOW(rename_with("one", "one", EXCHANGE)), SHOW(rename_with("two", "one/", EXCHANGE));
  SHOW(rename_with("one", "two/", EXCHANGE)), SHOW(mode_of("one/inner")), SHOW(mode_of("two"));
  SHOW(rename_with("two", "one/inner", EXCHANGE)), SHOW(rename_with("two", "three", NO_REPLACE)), SHOW(mode_of("three"));
}

static int link_open(int fd, const char *name) {
  char path[32];
  snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
  return linkat(AT_FDCWD, path, AT_FDCWD, name, AT_SYMLINK_FOLLOW);
}

static void try_unnamed_files(void) {
  int fd = open(".", O_TMPFILE | O_RDWR, 0640);
  SHOW(write(fd, "data", 4)), SHOW(fstat(fd, &status)), SHOW(status.st_nlink), SHOW(link_open(fd, "first"));
  SHOW(link_open(fd, "named")), SHOW(link_open(fd, "again")), SHOW(mode_of("again")), SHOW(status.st_size), SHOW(status.st_nlink);
  SHOW(unlink("named")), SHOW(unlink("again")), SHOW(link_open(fd, "named"));
  SHOW(link_open(open(".", O_TMPFILE | O_WRONLY | O_EXCL, 0600), "named"));
  SHOW(open(".", O_TMPFILE | O_RDONLY, 0600)), SHOW(open("first", O_TMPFILE | O_RDWR, 0600));
  SHOW(open("missing", O_TMPFILE | O_RDWR, 0600)), SHOW(write(open("/tmp", O_TMPFILE | O_RDWR, 0600), "data", 4));
}

static void try_open_directories(void) {
  char text[4096];
  int folder = open("link", O_RDONLY);
  SHOW(chdir("a")), SHOW(rename("../a", "../c")), TEXT(strrchr(getcwd(text, sizeof text), '/'));
  SHOW(rmdir("b")), SHOW(mkdir("b", 0700)), SHOW(fsync(folder)), SHOW(fstat(folder, &status)), SHOW(status.st_nlink);
  SHOW(openat(folder, "new", O_CREAT | O_WRONLY, 0600));
}

static void try_descriptor_links(void) {
  char path[32];
  struct stat status;
  int fd = open("reopened", O_WRONLY | O_CREAT, 0600);
  snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
  SHOW(write(fd, "again", 5)), SHOW(rename("reopened", "moved away")), TEXT(take(open(path, O_RDONLY)));
  SHOW(stat(path, &status)), SHOW(status.st_size);
  SHOW(unlink("moved away")), SHOW(stat(path, &status)), SHOW(status.st_nlink), SHOW(close(fd)), SHOW(stat(path, &status));
}

void try_names(void) {
  try_descriptor_links();
  SHOW(mkdir("names", 0700)), SHOW(chdir("names"));
  try_hard_links();
  try_symbolic_links();
  try_socket_files();
  try_rename_flags();
  try_unnamed_files();
  try_open_directories();
}
