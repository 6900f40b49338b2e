import { ConfigurationCache } from "./configuration-cache.ts";
import { ILLEGAL, NEVER, type Machine } from "./machine.ts";
import type { Subject } from "./model.ts";
import { Timeline } from "./timeline.ts";

export interface SearchLimits {
  /** The maximum number of configurations to visit. */
  readonly steps: number;
  /** The maximum memory of the search, in bytes. */
  readonly bytes: number;
}

export interface SearchResult {
  /** Whether a linearization exists, or the limit that ended the search before this was known. */
  readonly answer: "linearizable" | "nonlinearizable" | "steps" | "memory";
  /** The number of configurations visited. */
  readonly steps: number;
  /** The linearization found, or the longest partial one. Operations are numbered as in the subject. */
  readonly order: readonly number[];
  /** The number of operations, in order of completion, that are known to fit into a partial linearization. */
  readonly completed: number;
}

/**
 * Searches for a linearization of a subject: an order in which each operation takes effect between its invocation and
 * its completion, and returns what the machine returns. This is the depth-first search of Wing and Gong ("Testing and
 * Verifying Concurrent Objects", 1993) with Lowe's cache of failed configurations ("Testing for Linearizability",
 * 2017).
 *
 * The search skips branches that cannot matter:
 *
 * - Operations that are eager or that settle are linearized at once, without alternatives. Lazy ones are postponed
 *   until they must complete (see Machine).
 * - If several operations of the same kind can be linearized, only the one that completes first is tried. An order that
 *   takes another one first stays legal if the two are swapped, because the other was already invoked and completes
 *   later.
 * - Optional operations are tried after the required ones, and only if they make a difference. If the next operation is
 *   also legal without the optional one and leads to the same state, the order without it is as good, and the search
 *   tries that order too. No linearization is lost, because the one with the fewest optional operations is never
 *   skipped.
 *
 * Arrays are reused between searches, so that many small subjects are cheap.
 */
export class Search {
  private readonly calls = new Timeline();
  private readonly optionalCalls = new Timeline();
  private readonly ends = new Timeline();
  private readonly secondEnds = new Timeline();
  private readonly cache = new ConfigurationCache();

  // For each operation.
  private start = new Int32Array(0);
  private end = new Int32Array(16);
  private rank = new Int32Array(16);
  private hashes = new Int32Array(0);
  /**
   * The set of linearized operations: bits of the required operations, then, starting at a new word, those of the
   * optional ones.
   */
  private bits = new Uint32Array(16);

  // The current order and the best order so far.
  private moves = new Int32Array(16);
  private best = new Int32Array(16);

  // For each level: a configuration with a choice, and the alternatives that remain.
  private levelMoves = new Int32Array(16);
  private levelState = new Int32Array(16);
  private levelLast = new Int32Array(16);
  private levelCursor = new Int32Array(16);
  private levelEnd = new Int32Array(16);
  private choices = new Int32Array(64);
  private urgency = new Float64Array(64);

  // For each kind: the configuration that last considered it, and its place among the alternatives.
  private seen = new Int32Array(16);
  private seenAt = new Int32Array(16);
  private stamp = 0;

  // oxlint-disable-next-line complexity
  run({ operations, required }: Subject, machine: Machine, limits: SearchLimits): SearchResult {
    this.load({ operations, required }, machine);
    if (machine.impossible()) return { answer: "nonlinearizable", steps: 0, order: [], completed: 0 };
    const { calls, optionalCalls, ends, secondEnds, cache, start, end, rank, hashes, bits, moves, seen, seenAt } = this;
    const { kindOf, eager, lazy, secondOrder } = machine;
    const restWord = (required + 31) >>> 5;
    const endWord = restWord + ((operations.length - required + 31) >>> 5);
    let hash = 0;
    let state = machine.initial;
    let moved = 0;
    let level = 0;
    let steps = 0;
    let bestMoved = 0;
    /** The length of the common prefix of the best order and the current order. */
    let shared = 0;
    let completed = 0;
    /** The state before the last operation if that operation is optional, otherwise ILLEGAL. */
    let stateWithout = ILLEGAL;

    const take = (operation: number): void => {
      hash ^= hashes[operation] as number;
      if (operation < required) {
        bits[operation >>> 5] = (bits[operation >>> 5] as number) | (1 << (operation & 31));
        calls.take(operation);
        ends.take(operation);
      } else {
        const bit = operation - required;
        const word = restWord + (bit >>> 5);
        bits[word] = (bits[word] as number) | (1 << (bit & 31));
        optionalCalls.take(operation);
      }
      if (secondOrder !== undefined && (secondOrder.until[operation] as number) < NEVER) secondEnds.take(operation);
      machine.taken(operation);
      moves[moved++] = operation;
    };
    const putBack = (): void => {
      const operation = moves[--moved] as number;
      hash ^= hashes[operation] as number;
      if (operation < required) {
        bits[operation >>> 5] = (bits[operation >>> 5] as number) & ~(1 << (operation & 31));
        calls.putBack(operation);
        ends.putBack(operation);
      } else {
        const bit = operation - required;
        const word = restWord + (bit >>> 5);
        bits[word] = (bits[word] as number) & ~(1 << (bit & 31));
        optionalCalls.putBack(operation);
      }
      if (secondOrder !== undefined && (secondOrder.until[operation] as number) < NEVER) secondEnds.putBack(operation);
      machine.returned(operation);
    };
    const tooEarly = (operation: number): boolean => {
      if (secondOrder === undefined) return false;
      const first = secondEnds.first;
      return first >= 0 && (secondOrder.until[first] as number) < (secondOrder.from[operation] as number);
    };
    const keepBest = (): void => {
      const returns = rank[ends.first] as number;
      if (returns <= completed && bestMoved > 0) return;
      completed = returns;
      this.best.set(moves.subarray(shared, moved), shared);
      bestMoved = moved;
      shared = moved;
    };
    const finish = (answer: SearchResult["answer"]): SearchResult => {
      if (ends.first >= 0) keepBest();
      const order = answer === "linearizable" ? moves.subarray(0, moved) : this.best.subarray(0, bestMoved);
      return { answer, steps, order: Array.from(order), completed };
    };

    for (;;) {
      if (++steps > limits.steps) return finish("steps");
      if ((steps & 1023) === 0 && cache.bytes + machine.bytes > limits.bytes) return finish("memory");

      // First linearize everything that needs no choice, then collect the alternatives.
      const from = level === 0 ? 0 : (this.levelEnd[level - 1] as number);
      let count = 0;
      let last = 0;
      let known = false;
      settling: for (;;) {
        let bound = 0;
        let beyond = -1;
        let changed = false;
        do {
          changed = false;
          const urgent = ends.first;
          if (urgent < 0) return finish("linearizable");
          bound = end[urgent] as number;
          let operation = calls.first;
          while (operation >= 0 && (start[operation] as number) <= bound) {
            const kind = kindOf[operation] as number;
            if (eager[kind] === 1 && !tooEarly(operation)) {
              const next = machine.step(state, kind);
              if (next !== ILLEGAL) {
                const wasUrgent = operation === ends.first;
                take(operation);
                state = next;
                stateWithout = ILLEGAL;
                changed = true;
                if (wasUrgent) {
                  if (ends.first < 0) return finish("linearizable");
                  bound = end[ends.first] as number;
                }
              }
            }
            operation = calls.next[operation] as number;
          }
          beyond = operation;
          // Without a second order, operations skipped in this pass stay illegal. With one, they may only have been
          // waiting for another operation.
        } while (changed && secondOrder !== undefined);

        last = ((beyond < 0 ? required : beyond) + 31) >>> 5;
        if (cache.size > 0) {
          const first = calls.first >>> 5;
          known = cache.has(mix(hash, state), state, bits, first, last, restWord, endWord);
          if (known) break;
        }

        const stamp = ++this.stamp;
        const urgent = ends.first;
        const urgentKind = kindOf[urgent] as number;
        count = 0;
        if (from + operations.length - moved + 1 > this.choices.length)
          this.growChoices(from + operations.length - moved + 1);
        const { choices, urgency } = this;
        for (
          let operation = calls.first;
          operation >= 0 && (start[operation] as number) <= bound;
          operation = calls.next[operation] as number
        ) {
          const kind = kindOf[operation] as number;
          if (eager[kind] === 1 || (lazy[kind] === 1 && operation !== urgent)) continue;
          if (seen[kind] === stamp) {
            const at = seenAt[kind] as number;
            if (at >= 0 && (end[operation] as number) < (end[choices[at] as number] as number)) choices[at] = operation;
            continue;
          }
          seen[kind] = stamp;
          seenAt[kind] = -1;
          const next = machine.step(state, kind);
          if (next === ILLEGAL || tooEarly(operation)) continue;
          if (stateWithout === ILLEGAL) {
            if (machine.canLinearizeNow(state, operation, bound)) {
              take(operation);
              state = next;
              continue settling;
            }
          } else if (machine.step(stateWithout, kind) === next) continue;
          if (machine.isDeadEnd(state, next, operation)) continue;
          seenAt[kind] = from + count;
          choices[from + count++] = operation;
        }
        for (
          let operation = optionalCalls.first;
          operation >= 0 && (start[operation] as number) <= bound;
          operation = optionalCalls.next[operation] as number
        ) {
          const kind = kindOf[operation] as number;
          if (seen[kind] === stamp) continue;
          seen[kind] = stamp;
          const next = machine.step(state, kind);
          if (next === ILLEGAL || next === state || tooEarly(operation)) continue;
          if (machine.canLinearizeNow(state, operation, bound)) {
            take(operation);
            state = next;
            stateWithout = ILLEGAL;
            continue settling;
          }
          if (stateWithout !== ILLEGAL && machine.step(stateWithout, kind) === next) continue;
          if (machine.isDeadEnd(state, next, operation)) continue;
          choices[from + count++] = operation;
        }
        // Try the most urgent operation first, then those that make it legal, then the others by completion.
        if (count > 1) {
          for (let at = from; at < from + count; at++) {
            const operation = choices[at] as number;
            const due = operation < required ? (end[operation] as number) : NEVER;
            let key = due;
            if (operation !== urgent) {
              const enables = machine.step(machine.step(state, kindOf[operation] as number), urgentKind) !== ILLEGAL;
              key += enables ? 2 ** 32 : 2 ** 33;
            }
            let place = at;
            while (place > from && (urgency[place - 1] as number) > key) {
              urgency[place] = urgency[place - 1] as number;
              choices[place] = choices[place - 1] as number;
              place--;
            }
            urgency[place] = key;
            choices[place] = operation;
          }
        }
        break;
      }

      if (count > 0 && !known) {
        if (level === this.levelMoves.length) this.growLevels();
        this.levelMoves[level] = moved;
        this.levelState[level] = state;
        this.levelLast[level] = last;
        this.levelCursor[level] = from;
        this.levelEnd[level] = from + count;
        level++;
      } else {
        // This configuration is a dead end.
        keepBest();
      }

      // Backtrack to the last configuration with an alternative left.
      for (;;) {
        if (level === 0) return finish("nonlinearizable");
        const top = level - 1;
        const height = this.levelMoves[top] as number;
        while (moved > height) putBack();
        if (moved < shared) shared = moved;
        state = this.levelState[top] as number;
        const cursor = this.levelCursor[top] as number;
        if (cursor < (this.levelEnd[top] as number)) {
          this.levelCursor[top] = cursor + 1;
          const operation = this.choices[cursor] as number;
          stateWithout = operation < required ? ILLEGAL : state;
          const next = machine.step(state, kindOf[operation] as number);
          take(operation);
          state = next;
          break;
        }
        if (cache.bytes + cache.nextBytes + machine.bytes > limits.bytes) return finish("memory");
        cache.add(mix(hash, state), state, bits, calls.first >>> 5, this.levelLast[top] as number, restWord, endWord);
        level--;
      }
    }
  }

  private load({ operations, required }: Subject, machine: Machine): void {
    const size = operations.length;
    this.reserve(size);
    const { start, end } = this;
    for (let at = 0; at < size; at++) {
      const operation = operations[at] as Subject["operations"][number];
      start[at] = operation.start;
      end[at] = Math.min(operation.end, NEVER);
    }
    const inOrder = Array.from({ length: required }, (_, at) => at);
    this.calls.load(size, inOrder);
    this.optionalCalls.load(
      size,
      Array.from({ length: size - required }, (_, at) => required + at),
    );
    inOrder.sort((a, b) => (end[a] as number) - (end[b] as number));
    this.ends.load(size, inOrder);
    for (let at = 0; at < required; at++) this.rank[inOrder[at] as number] = at;
    const { secondOrder } = machine;
    if (secondOrder !== undefined) {
      const { until } = secondOrder;
      const placed = operations.map((_, at) => at).filter((at) => (until[at] as number) < NEVER);
      placed.sort((a, b) => (until[a] as number) - (until[b] as number));
      this.secondEnds.load(size, placed);
    }
    this.bits.fill(0, 0, ((required + 31) >>> 5) + ((size - required + 31) >>> 5));
    this.cache.clear();
  }

  private reserve(size: number): void {
    if (this.start.length >= size) return;
    const room = 2 * size;
    this.start = new Int32Array(room);
    this.end = new Int32Array(room);
    this.rank = new Int32Array(room);
    this.moves = new Int32Array(room);
    this.best = new Int32Array(room);
    this.seen = new Int32Array(room);
    this.seenAt = new Int32Array(room);
    this.bits = new Uint32Array((room >>> 5) + 2);
    this.stamp = 0;
    this.hashes = new Int32Array(room);
    for (let at = 0; at < room; at++) this.hashes[at] = mix(at + 1, 0x51ed270b);
  }

  private growLevels(): void {
    this.levelMoves = doubled(this.levelMoves);
    this.levelState = doubled(this.levelState);
    this.levelLast = doubled(this.levelLast);
    this.levelCursor = doubled(this.levelCursor);
    this.levelEnd = doubled(this.levelEnd);
  }

  private growChoices(size: number): void {
    const choices = new Int32Array(2 * size);
    choices.set(this.choices);
    this.choices = choices;
    this.urgency = new Float64Array(2 * size);
  }
}

function doubled(array: Int32Array): Int32Array<ArrayBuffer> {
  const larger = new Int32Array(2 * array.length);
  larger.set(array);
  return larger;
}

/** Combines two numbers into a 32-bit hash. */
function mix(a: number, b: number): number {
  let h = a ^ Math.imul(b, 0x9e3779b1);
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return h ^ (h >>> 16);
}
