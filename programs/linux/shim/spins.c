// Proves that a thread spins: that it is in a loop which only another thread can end.
//
// A tick of real time starts the proof, so its result must not depend on the moment of that tick. The thread is therefore
// stepped through its loop. If it changes only its stack, and has the same registers and the same stack again, it would
// repeat that round forever, because nothing else runs meanwhile. It is left in the state of the round whose registers sort
// first, so every tick leads to this one state. A loop that counts its rounds has no such state, and simply runs on.
#include "shim.h"

#include <stdlib.h>
#include <string.h>
#include <ucontext.h>

// With this flag, the processor traps after each instruction.
#define TRAP_FLAG 0x100
// A round that calls a few functions has about a hundred instructions. The proof needs up to four rounds.
#define MAX_STEPS 512
// A range of this size lies in at most two pages, so it can be read if both its ends were written.
#define MAX_STACK_BYTES 4096
#define MAX_SHARED_STORES 8

static int steps_left;
// The part of the stack that the thread has written during the proof.
static long written_start, written_end;
// The state whose registers sort first so far, at its last visit.
static struct {
  long registers[REG_EFL + 1];
  char stack[MAX_STACK_BYTES];
  int has_stack, has_paused_since;
} first;

struct store {
  long address, value;
  int size;
  // Whether the address is a fixed distance from rsp or rbp.
  int is_local;
};

// The places beyond the stack that the thread has written during the proof, with their values. A round may write them
// again, as WiredTiger's workers do when they set a flag, but it must not change them.
static struct store shared_stores[MAX_SHARED_STORES];
static int shared_store_count;
// Whether the instruction of the current step writes the last of these places for the first time.
static int is_last_store_new;

static int is_pause(const unsigned char *code) { return code[0] == 0xf3 && code[1] == 0x90; }

static int is_prefix(int byte) {
  return (byte & 0xf0) == 0x40 || (byte & 0xfc) == 0x64 || byte == 0xf3 || byte == 0x2e || byte == 0x3e;
}

static int has_register_operand(const unsigned char *code) { return code[1] >> 6 == 3; }

// Some opcodes stand for a group of instructions, and the next byte chooses one of them.
static int member_of_group(const unsigned char *code) { return code[1] >> 3 & 7; }

// Knows the usual instructions that change only general registers and flags.
static int changes_only_registers(const unsigned char *code) {
  while (is_prefix(code[0])) code++;
  switch (code[0]) {
  case 0x0f: // cmov, jcc, setcc, endbr64, a long nop, movzx and movsx
    if ((code[1] & 0xf0) == 0x90) return has_register_operand(code + 1);
    return (code[1] & 0xf0) == 0x40 || (code[1] & 0xf0) == 0x80 || (code[1] & 0xfe) == 0x1e || (code[1] & 0xf6) == 0xb6;
  case 0x00 ... 0x0e: case 0x10 ... 0x37: // add, or, adc, sbb, and, sub and xor
    return (code[0] & 7) < 2 ? has_register_operand(code) : (code[0] & 7) < 6;
  case 0x80: case 0x81: case 0x83: // the same with a constant, or cmp
    return has_register_operand(code) || member_of_group(code) == 7;
  case 0x88: case 0x89: case 0xc0: case 0xc1: case 0xd0 ... 0xd3: // mov and shifts
    return has_register_operand(code);
  case 0xf6: case 0xf7: // test with a constant
    return member_of_group(code) == 0;
  case 0xff: // jmp through a pointer
    return member_of_group(code) == 4;
  case 0x58 ... 0x5f: case 0xc3: case 0xc9: // pop, ret and leave
  case 0x38 ... 0x3d: case 0x84: case 0x85: case 0xa8: case 0xa9: // cmp and test
  case 0x63: case 0x8a: case 0x8b: case 0x8d: case 0x98: case 0xb0 ... 0xbf: // mov and lea into a register
  case 0x70 ... 0x7f: case 0xe9: case 0xeb: // jcc and jmp
  case 0x90: // nop and pause
    return 1;
  default:
    return 0;
  }
}

static int is_push_or_call(const unsigned char *code) {
  // Linkers pad a call with the prefix 0x67.
  if (code[0] == 0x67 || (code[0] & 0xf0) == 0x40) code++;
  return (code[0] & 0xf8) == 0x50 || code[0] == 0xe8 || (code[0] == 0xff && member_of_group(code) == 2);
}

static long read_register(const long *r, int number) {
  static const char ORDER[] = {REG_RAX, REG_RCX, REG_RDX, REG_RBX, REG_RSP, REG_RBP, REG_RSI, REG_RDI,
                               REG_R8,  REG_R9,  REG_R10, REG_R11, REG_R12, REG_R13, REG_R14, REG_R15};
  return r[(int)ORDER[number]];
}

static int is_or_or_and(const unsigned char *code) { return member_of_group(code) == 1 || member_of_group(code) == 4; }

// Returns the size of the constant that ends a mov, an or or an and which writes its first operand, and otherwise -1.
static int size_of_constant(const unsigned char *code, int size) {
  switch (code[0]) {
  case 0x88: case 0x89: return 0;
  case 0xc6: case 0xc7: return size > 4 ? 4 : size;
  case 0x80: case 0x81: return !is_or_or_and(code) ? -1 : size > 4 ? 4 : size;
  case 0x83: return is_or_or_and(code) ? 1 : -1;
  default: return -1;
  }
}

// Returns what the next instruction will write. The size is 0 if it is none of the usual stores.
static struct store find_store(const long *r) {
  enum { RSP = 4, RBP = 5, HAS_INDEX_BYTE = 4, NO_INDEX = 4, NO_BASE = 5 };
  const unsigned char *code = (unsigned char *)r[REG_RIP];
  if (is_push_or_call(code)) return (struct store){.address = r[REG_RSP] - 8, .size = 8, .is_local = 1};
  int size = 4, rex = 0;
  if (code[0] == 0x66) size = 2, code++;
  if ((code[0] & 0xf0) == 0x40) rex = *code++;
  size = (code[0] & 1) == 0 ? 1 : rex & 8 ? 8 : size;
  int constant = size_of_constant(code, size);
  if (constant < 0 || has_register_operand(code)) return (struct store){0};

  int mode = code[1] >> 6, has_index_byte = (code[1] & 7) == HAS_INDEX_BYTE;
  int base = code[1 + has_index_byte] & 7, has_base = mode != 0 || base != NO_BASE;
  int index = has_index_byte ? (code[2] >> 3 & 7) | (rex & 2) << 2 : NO_INDEX;
  const unsigned char *rest = code + 2 + has_index_byte;
  int distance = mode == 1 ? (signed char)*rest : 0;
  if (mode == 2 || !has_base) memcpy(&distance, rest, sizeof distance);
  base |= (rex & 1) << 3;

  long address = distance;
  if (has_base) address += read_register(r, base);
  else if (!has_index_byte) address += (long)(rest + sizeof distance + constant);
  if (index != NO_INDEX) address += (unsigned long)read_register(r, index) << (code[2] >> 6);
  int is_local = has_base && index == NO_INDEX && (base == RSP || base == RBP);
  return (struct store){.address = address, .size = size, .is_local = is_local};
}

static int admit_local_store(struct store store) {
  if (store.address < written_start) written_start = store.address, first.has_stack = 0;
  if (store.address + store.size > written_end) written_end = store.address + store.size, first.has_stack = 0;
  return written_end - written_start <= MAX_STACK_BYTES;
}

// The first store to a place may change it, so the round that proves the spin begins after that store.
static int admit_shared_store(struct store store) {
  for (int i = 0; i < shared_store_count; i++)
    if (shared_stores[i].address == store.address && shared_stores[i].size == store.size) return 1;
  if (shared_store_count == MAX_SHARED_STORES) return 0;
  shared_stores[shared_store_count++] = store;
  is_last_store_new = 1;
  first.has_stack = 0;
  return 1;
}

// Returns whether the next instruction fits a spin, and notes what it will write.
static int admit_instruction(const long *r) {
  if (changes_only_registers((unsigned char *)r[REG_RIP])) return 1;
  struct store store = find_store(r);
  if (store.size == 0) return 0;
  if (!store.is_local || labs(store.address - r[REG_RSP]) > MAX_STACK_BYTES) return admit_shared_store(store);
  if (written_start == written_end) written_start = written_end = store.address;
  return admit_local_store(store);
}

// A loop that changes memory beyond its stack may take and release a lock, and would then keep that lock from the others
// if it always gave way in the same state. A place is read only after a store to it, which has shown that it is mapped.
static int has_changed_shared_memory(void) {
  if (is_last_store_new) {
    struct store *last = &shared_stores[shared_store_count - 1];
    memcpy(&last->value, (char *)last->address, last->size);
    is_last_store_new = 0;
  }
  for (struct store *store = shared_stores; store < shared_stores + shared_store_count; store++)
    if (memcmp(&store->value, (char *)store->address, store->size) != 0) return 1;
  return 0;
}

// Returns whether the thread is in the first state again, and otherwise remembers its state if that sorts first.
static int has_returned(const long *r) {
  int order = memcmp(r, first.registers, sizeof first.registers);
  size_t size = written_end - written_start;
  if (order > 0) return 0;
  if (order == 0 && first.has_stack && memcmp(first.stack, (char *)written_start, size) == 0) return 1;
  memcpy(first.registers, r, sizeof first.registers);
  memcpy(first.stack, (char *)written_start, size);
  first.has_stack = 1;
  first.has_paused_since = 0;
  return 0;
}

// A PAUSE is so slow that a tick almost always finds a spinning thread behind it. The page before may be unmapped.
int is_behind_pause(const long *r) { return (r[REG_RIP] & 4095) >= 2 && is_pause((unsigned char *)r[REG_RIP] - 2); }

int is_proving_spin(void) { return steps_left > 0; }

void end_spin_proof(long *r) {
  if (is_proving_spin()) r[REG_EFL] &= ~TRAP_FLAG;
  steps_left = 0;
}

// A thread that has set the flag itself must get its own traps.
void begin_spin_proof(long *r) {
  if (r[REG_EFL] & TRAP_FLAG) return;
  written_start = written_end = r[REG_RSP];
  shared_store_count = is_last_store_new = 0;
  memset(first.registers, 0xff, sizeof first.registers);
  if (!admit_instruction(r)) return;
  r[REG_EFL] |= TRAP_FLAG;
  steps_left = MAX_STEPS;
}

// Call this after each step.
enum spin continue_spin_proof(long *r) {
  if (has_changed_shared_memory()) {
    end_spin_proof(r);
    return NOT_PROVED;
  }
  if (has_returned(r)) {
    end_spin_proof(r);
    return first.has_paused_since ? SPIN_WITH_PAUSE : SPIN_WITHOUT_PAUSE;
  }
  first.has_paused_since |= is_pause((unsigned char *)r[REG_RIP]);
  if (steps_left == 1 || !admit_instruction(r)) end_spin_proof(r);
  else steps_left--;
  return NOT_PROVED;
}
