// The clocks of a sealed process. They lie at a fixed address, so that hooks.c can read them without a trap.
#include <sys/syscall.h>

// ../kernel/clocks.ts has the same numbers.
#define UPTIME 86400000000000L
#define READING_TIME 100
enum { WALL, MONOTONIC, WALL_COARSE = 5, MONOTONIC_COARSE };

#define SECOND 1000000000L
// A thread that only reads the clock must let the other threads and machines run after so many readings.
#define READINGS_PER_SPIN 256

// The simulator sends the first two with each order. The page lies between the first stack and anonymous memory.
struct clocks { long now, wall_offset, readings; };
#define CLOCKS ((struct clocks *)0x41ff80000000L)

// Programs rely on two readings being different.
static inline long read_monotonic_clock(void) {
  CLOCKS->readings++;
  return (CLOCKS->now += READING_TIME) + UPTIME;
}

static inline long read_wall_clock(void) { return read_monotonic_clock() - UPTIME + CLOCKS->wall_offset; }

static inline long put_time(long address, long nanoseconds, long unit) {
  long *to = (long *)address;
  if (to) to[0] = nanoseconds / SECOND, to[1] = nanoseconds % SECOND / unit;
  return 0;
}

// Returns 0 unless the system call reads one of the usual clocks.
static inline int answer_clock(long number, const long *a, long *result) {
  int clock = (int)a[0];
  int is_wall = clock == WALL || clock == WALL_COARSE;
  int is_monotonic = clock == MONOTONIC || clock == MONOTONIC_COARSE;
  if (number == SYS_clock_gettime && a[1] && is_wall) *result = put_time(a[1], read_wall_clock(), 1);
  else if (number == SYS_clock_gettime && a[1] && is_monotonic) *result = put_time(a[1], read_monotonic_clock(), 1);
  else if (number == SYS_gettimeofday) {
    if (a[1]) *(long *)a[1] = 0;
    *result = put_time(a[0], read_wall_clock(), 1000);
  } else if (number == SYS_time) {
    *result = read_wall_clock() / SECOND;
    if (a[0]) *(long *)a[0] = *result;
  } else return 0;
  return 1;
}
