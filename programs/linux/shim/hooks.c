// A library that is preloaded into dynamic programs, for what is no system call. The seal does not depend on it.
// Of the C library it uses only errno, so it fits glibc and musl alike.
#include "clocks.h"

// ../calls/hook-calls.ts answers these.
enum { FIND_FUNCTION = 5000, BEFORE_LOCK, BEFORE_PANIC };

#define PLACES 509

// Without optimisation, C++ locks every std::mutex through the same few small functions of its headers.
enum { MAX_WRAPPERS = 4, MAX_WRAPPER_FRAME = 64 };

struct frame {
  const struct frame *caller;
  unsigned long return_address;
};

static long call(long number, long first, long second) {
  __asm__ volatile("xor %%edx,%%edx; syscall" : "+a"(number) : "D"(first), "S"(second) : "rdx", "rcx", "r11", "memory");
  return number;
}

// Returns a number for the place that takes a lock. It includes the callers of small functions with a frame pointer, because
// all locks of a program would otherwise be one place. In other code, `caller` can be anything, so only a near one is read.
static unsigned long find_place(const struct frame *frame) {
  unsigned long place = frame->return_address;
  for (int wrappers = 0; wrappers < MAX_WRAPPERS; wrappers++) {
    unsigned long size = (unsigned long)frame->caller - (unsigned long)frame;
    if (size == 0 || size > MAX_WRAPPER_FRAME || size % sizeof *frame != 0) break;
    frame = frame->caller;
    place = (unsigned)(place * 31 + frame->return_address);
  }
  return place;
}

// Lets the simulator pause the thread. The simulator says how many visits of this place to skip, which saves time.
static void before_lock(unsigned long place) {
  static int skipped[PLACES];
  if (skipped[place % PLACES]-- <= 0) skipped[place % PLACES] = (int)call(BEFORE_LOCK, (long)place, 0);
}

#define HOOK(name)                                                                                                     \
  int name(void *lock) {                                                                                               \
    static int (*original)(void *);                                                                                    \
    if (!original) original = (int (*)(void *))call(FIND_FUNCTION, (long)#name, 0);                                    \
    before_lock(find_place(__builtin_frame_address(0)));                                                               \
    return original(lock);                                                                                             \
  }

HOOK(pthread_mutex_lock)
HOOK(pthread_rwlock_rdlock)
HOOK(pthread_rwlock_wrlock)

// A dynamic program may lack a C library, and then calls none of the functions that set errno.
__attribute__((weak)) int *__errno_location(void);

// Does the work of a vDSO. The reading that ends a spin must trap, so that other threads get their turn.
static long read_clock(long number, long first, long second) {
  long result;
  if (CLOCKS->readings + 1 < READINGS_PER_SPIN && answer_clock(number, (long[]){first, second}, &result)) return result;
  result = call(number, first, second);
  if (result >= 0) return result;
  *__errno_location() = (int)-result;
  return -1;
}

int clock_gettime(int clock, void *time) { return (int)read_clock(SYS_clock_gettime, clock, (long)time); }
int gettimeofday(void *time, void *zone) { return (int)read_clock(SYS_gettimeofday, (long)time, (long)zone); }

// Rust unwinds a panic with this function. The exception begins with its class, "MOZ\0RUST" in either order of bytes.
int _Unwind_RaiseException(unsigned long *exception) {
  static int (*original)(unsigned long *);
  const unsigned long rust = 0x4d4f5a0052555354;
  if (!original) original = (int (*)(unsigned long *))call(FIND_FUNCTION, (long)"_Unwind_RaiseException", 0);
  if (*exception == rust || *exception == __builtin_bswap64(rust)) call(BEFORE_PANIC, 0, 0);
  return original(exception);
}

// This is std::random_device of libstdc++. It would use rdseed, which cannot be hidden where cpuid does not trap.
unsigned _ZNSt13random_device9_M_getvalEv(void) {
  unsigned value = 0;
  call(SYS_getrandom, (long)&value, sizeof value);
  return value;
}
