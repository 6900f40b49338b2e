// Threads that spin. It prints the order and the times at which they ran, which must not depend on real time.
#include <pthread.h>
#include <sched.h>
#include <stdatomic.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

enum { THREADS = 4, TURNS = 40, ROUNDS = 2000000 };

static atomic_int turn, wakeups;

// WiredTiger's workers call a function without any PAUSE until they are told to stop. Each round writes to the stack.
__attribute__((noinline, optimize("O0"))) static int is_turn_of(int own) {
  int current = turn;
  return current == own;
}

// Those of MongoDB 8.3 also set a flag and clear an error in each round, which changes nothing after the first.
__attribute__((noinline)) static int mark_and_check(volatile int *session, long field, int own) {
  static volatile short last_error;
  __asm__ volatile("orl $0x800000,%0" : "+m"(session[0]));
  session[field] = own;
  last_error = 0;
  return turn == own;
}

static void *take_turns(void *number) {
  static volatile int sessions[THREADS][1 + THREADS];
  for (int own = (int)(long)number; own < TURNS; own += THREADS) {
    struct timespec now;
    if (own % 5 == 0) while (turn != own) __builtin_ia32_pause();
    else if (own % 5 == 1) while (turn != own) continue;
    else if (own % 5 == 2) while (!mark_and_check(sessions[(long)number], 1 + (long)number, own)) continue;
    else while (!is_turn_of(own)) continue;
    clock_gettime(CLOCK_MONOTONIC, &now);
    dprintf(1, "turn %d at %ld\n", own, now.tv_nsec);
    turn++;
  }
  return NULL;
}

static void *wake_often(void *unused) {
  for (;; wakeups++) sched_yield();
  return unused;
}

// These loops last for several ticks. If one gave way at a tick, real time would choose its count.
static void count_rounds(void) {
  static long in_memory = ROUNDS;
  long in_register = ROUNDS;
  int before = wakeups;
  __asm__ volatile("1: pause; sub $1,%0; jnz 1b" : "+r"(in_register) : : "memory");
  if (wakeups == before) dprintf(1, "no other thread ran while it counted in a register\n");
  before = wakeups;
  // The last comparison gives the flags the same value in each round.
  __asm__ volatile("1: pause; subq $1,%0; jz 2f; cmp %%rax,%%rax; jmp 1b; 2:" : "+m"(in_memory) : : "memory");
  if (wakeups == before) dprintf(1, "no other thread ran while it counted in memory\n");
  before = wakeups;
  // The registers sort first while they are the same in each round, and the count is on the stack.
  __asm__ volatile("sub $128,%%rsp; push %0; 1: pause; pop %%rax; sub $1,%%rax; jz 2f; push %%rax; xor %%eax,%%eax; jmp 1b;"
                   "2: add $128,%%rsp" : : "i"(ROUNDS) : "rax", "memory");
  if (wakeups == before) dprintf(1, "no other thread ran while it counted in its stack\n");
  before = wakeups;
  in_memory = ROUNDS;
  // Here an ordinary store writes the count, and each round ends with the same registers.
  __asm__ volatile("1: pause; mov %0,%%rax; sub $1,%%rax; jz 2f; mov %%rax,%0; xor %%eax,%%eax; jmp 1b; 2:"
                   : "+m"(in_memory) : : "rax", "memory");
  if (wakeups == before) dprintf(1, "no other thread ran while it counted in a stored variable\n");
}

int main(void) {
  pthread_t threads[THREADS], waker;
  for (long i = THREADS - 1; i >= 0; i--) pthread_create(&threads[i], NULL, take_turns, (void *)i);
  for (int i = 0; i < THREADS; i++) pthread_join(threads[i], NULL);
  dprintf(1, "the order has %d turns\n", turn);
  pthread_create(&waker, NULL, wake_often, NULL);
  while (wakeups == 0) __builtin_ia32_pause();
  count_rounds();
  return 0;
}
