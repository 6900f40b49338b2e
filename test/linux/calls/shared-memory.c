#include "calls.h"

#include <sys/shm.h>

static void try_segment(void) {
  struct shmid_ds status;
  int id = shmget(IPC_PRIVATE, 100, 0600);
  SHOW(IN_CHILD(strcpy(shmat(id, NULL, 0), "kept")));
  char *view = shmat(id, NULL, SHM_RDONLY);
  TEXT(view), SHOW(IN_CHILD(*(volatile char *)view = 1)), SHOW(mprotect(view, 100, PROT_WRITE));
  SHOW(shmctl(id, IPC_RMID, NULL)), SHOW(shmctl(id, IPC_STAT, &status));
  SHOW(status.shm_nattch), SHOW(status.shm_segsz), SHOW(status.shm_perm.mode), SHOW(status.shm_cpid == getpid());
  SHOW(shmdt(view + 1)), SHOW(shmdt(view)), SHOW(shmdt(view)), SHOW(shmctl(id, IPC_STAT, &status));
  SHOW(shmget(IPC_PRIVATE, 0, 0600));
}

static void try_file_in_memory(int fd) {
  SHOW(fcntl(fd, F_GETFD)), SHOW(ftruncate(fd, 4096));
  char *map = mmap(NULL, 8192, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  strcpy(map, "stored");
  SHOW(pwrite(fd, "W", 1, 1)), SHOW(IN_CHILD(map[2] = 'C')), TEXT(map), TEXT(take(fd));
  map[3] = 'L';
  SHOW(IN_CHILD(*(volatile char *)(map + 4096) = 1)), SHOW(msync(map, 4096, MS_SYNC)), SHOW(munmap(map, 8192));
  TEXT((char *)mmap(NULL, 4096, PROT_READ, MAP_SHARED, fd, 0));
}

void try_shared_memory(void) {
  char name[40];
  sprintf(name, "/faultline-calls-%d", getpid());
  int fd = shm_open(name, O_RDWR | O_CREAT | O_EXCL, 0600);
  SHOW(shm_unlink(name));
  try_file_in_memory(fd), try_file_in_memory(memfd_create("table", MFD_CLOEXEC)), try_segment();
}
