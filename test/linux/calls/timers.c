#include "calls.h"

#include <semaphore.h>
#include <sys/timerfd.h>

static sem_t fired;
static void post(union sigval value) { sem_post(value.sival_ptr); }

void try_timers(void) {
  uint64_t count;
  struct itimerspec setting;
  struct timespec now;
  long start = milliseconds();
  SHOW(usleep(20000)), SHOW(milliseconds() - start >= 20), SHOW(nanosleep(&(struct timespec){0, 2000000000}, NULL));
  SHOW(clock_gettime(100, &now)), SHOW(clock_gettime(CLOCK_BOOTTIME, &now)), SHOW(clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now));
  SHOW(clock_gettime(CLOCK_REALTIME, &now)), SHOW(labs(now.tv_sec - time(NULL)) < 100);
  SHOW(clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &now, NULL));
  SHOW(alarm(1000)), SHOW(alarm(0) > 900), SHOW(IN_CHILD(ualarm(1000, 0), pause()));

  int fd = timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK);
  SHOW(read(fd, &count, 8)), SHOW(timerfd_settime(fd, 0, &(struct itimerspec){{0, 2000000}, {0, 2000000}}, NULL));
  SHOW(usleep(10000)), SHOW(events(fd, POLLIN, -1)), SHOW(read(fd, &count, 8)), SHOW(count >= 4);
  SHOW(timerfd_settime(fd, 0, &(struct itimerspec){{0, 0}, {1000, 0}}, &setting)), SHOW(setting.it_interval.tv_nsec);
  SHOW(timerfd_gettime(fd, &setting)), SHOW(setting.it_value.tv_sec > 900), SHOW(events(fd, POLLIN, 0));
  SHOW(timerfd_settime(fd, TFD_TIMER_ABSTIME, &(struct itimerspec){{0, 0}, {1, 0}}, NULL)), SHOW(events(fd, POLLIN, -1));

  timer_t timer;
  sem_init(&fired, 0, 0);
  struct sigevent event = {.sigev_notify = SIGEV_THREAD, .sigev_notify_function = post, .sigev_value = {.sival_ptr = &fired}};
  SHOW(timer_create(CLOCK_MONOTONIC, &event, &timer)), SHOW(timer_settime(timer, 0, &(struct itimerspec){{0, 0}, {0, 1000000}}, NULL));
  SHOW(sem_wait(&fired)), SHOW(timer_delete(timer));

  clock_t used = clock();
  SHOW(usleep(200000)), SHOW(clock() - used < CLOCKS_PER_SEC / 10);
  SHOW(clock_gettime(99, &(struct timespec){0})), SHOW(timerfd_create(CLOCK_THREAD_CPUTIME_ID, 0));
}
