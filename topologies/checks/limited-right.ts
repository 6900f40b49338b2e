/**
 * The one rule for leases, fences and ownership. A design declares what its nodes believe, promise and have checked.
 * The rule compares that at one moment of true time, so it finds a margin that is too small, or a check that comes too
 * early, even in a run in which no client is harmed.
 */
import { checkKeys } from "../../host/check-keys.ts";
import type { Duration, MonotonicTime } from "../../host/time.ts";
import type { TraceEvent } from "../../host/trace.ts";
import { compareKeys } from "../operations/key-order.ts";
import type { ClockReadings, Coverage, StepInvariant } from "../definition/step-invariant.ts";
import type { NodeState } from "../definition/topology.ts";

/** A node's belief that it has a right. */
export interface Holding {
  /** When the belief ends, by the node's own monotonic clock. Default: only when the node gives it up. */
  readonly until?: MonotonicTime;
  /** What the right is for, such as an epoch. Rights for different things do not exclude each other. */
  readonly what?: string | number;
  /** The keys that the right covers, from `from` up to but excluding `to`. Default: all keys. */
  readonly range?: { readonly from: string; readonly to: string | undefined };
  /** Names the holder if several nodes act as one, or one node acts under several names. Default: the host. */
  readonly holder?: string;
}

/** A holding, and the host that reports it. */
export interface Held<Of extends Holding = Holding> {
  readonly host: string;
  readonly holding: Of;
}

/** A right that can end without its holder's knowledge, or that must never have two holders. */
export interface Right<State = NodeState, Of extends Holding = Holding> {
  /** The name of its invariant. */
  readonly name: string;
  /** Returns the rights that a node believes it has. Those whose time is over may be among them. */
  held?(state: State): readonly Of[] | undefined;
  /** Whether it has only one holder at a time, or only one in the whole run. Default: any number. */
  readonly exclusive?: "at-a-time" | "for-good";
  /**
   * Returns until when a node respects another one's right, by its own monotonic clock: -Infinity if it no longer does,
   * and undefined if the right does not depend on this node.
   */
  promised?(state: State, holding: Of): MonotonicTime | undefined;
  /** How much too fast or too slow each clock may be, in parts per million. Default 100,000, as in drawn faults. */
  readonly driftPpm?: number;
  /** For a right that its holder must verify: returns how far the node has used it, and how far it has verified it. */
  checked?(state: State): Coverage | undefined;
  /** Describes two holders in the design's own words. */
  describeOverlap?(earlier: Held<Of>, later: Held<Of>): TraceEvent;
  /** Describes an effect that no check covers. */
  describeUnchecked?(host: string, state: State, coverage: Coverage): TraceEvent;
}

/**
 * Returns the invariant of a right, such as a lease. It requires the following:
 *
 * 1. A holder's belief ends before each grantor's promise, even if from now on the holder's clock is as slow and the
 *    grantor's as fast as they may be.
 * 2. No two holders of an exclusive right overlap.
 * 3. A check begins after the effect that it covers.
 */
export function limitedRight<Of extends Holding, State extends NodeState = NodeState>(
  right: Right<State, Of>,
): StepInvariant {
  checkKeys("limitedRight", right, {
    name: 0,
    held: 0,
    exclusive: 0,
    promised: 0,
    driftPpm: 0,
    checked: 0,
    describeOverlap: 0,
    describeUnchecked: 0,
  });
  return {
    name: right.name,
    watch() {
      const watch = new RightWatch(right);
      return { check: (nodes, _before, clocks) => watch.check(nodes as ReadonlyMap<string, State>, clocks) };
    },
  };
}

const MILLION = 1_000_000;
const DRIFT_PPM = 100_000;

/** Checks a right during one run. Its holders need not be nodes: they can be groups, or parts of nodes. */
export class RightWatch<State, Of extends Holding> {
  private readonly right: Right<State, Of>;
  /** The holdings of an exclusive right that a new holding must not overlap, keyed by their `what`. */
  private readonly taken = new Map<Holding["what"], Held<Of>[]>();

  constructor(right: Right<State, Of>) {
    this.right = right;
  }

  /** @param states by host; they may be read several times */
  check(states: Iterable<readonly [string, State]>, clocks: ClockReadings = noClocks): TraceEvent | undefined {
    const { right, taken } = this;
    if (right.exclusive === "at-a-time" && taken.size > 0) taken.clear();
    for (const [host, state] of states) {
      const unchecked = this.unchecked(host, state);
      if (unchecked !== undefined) return unchecked;
      for (const holding of right.held?.(state) ?? []) {
        const left = holding.until === undefined ? Infinity : holding.until - clocks(host);
        if (left <= 0) continue;
        const held = { host, holding };
        const broken = this.overlap(held) ?? this.outlasted(held, left, states, clocks);
        if (broken !== undefined) return broken;
      }
    }
    return undefined;
  }

  private unchecked(host: string, state: State): TraceEvent | undefined {
    const { right } = this;
    const coverage = right.checked?.(state);
    if (coverage === undefined || coverage.used <= coverage.covered) return undefined;
    const { used, covered } = coverage;
    return (
      right.describeUnchecked?.(host, state, coverage) ?? { kind: "invariant-right-unchecked", host, used, covered }
    );
  }

  private overlap(held: Held<Of>): TraceEvent | undefined {
    const { right, taken } = this;
    if (right.exclusive === undefined) return undefined;
    const { what, range } = held.holding;
    let earlier = taken.get(what);
    if (earlier === undefined) taken.set(what, (earlier = []));
    let isKnown = false;
    for (const other of earlier) {
      const { range: its } = other.holding;
      if (holderOf(other) === holderOf(held)) isKnown ||= its?.from === range?.from && its?.to === range?.to;
      else if (beginsBeforeEnd(range, its) && beginsBeforeEnd(its, range)) {
        const shared = { kind: "invariant-right-shared", host: held.host, other: other.host };
        return right.describeOverlap?.(other, held) ?? shared;
      }
    }
    if (!isKnown) earlier.push(held);
    return undefined;
  }

  /** @param left how long the belief lasts, by the holder's clock */
  private outlasted(
    { host, holding }: Held<Of>,
    left: Duration,
    states: Iterable<readonly [string, State]>,
    clocks: ClockReadings,
  ): TraceEvent | undefined {
    const { right } = this;
    if (right.promised === undefined) return undefined;
    const { driftPpm = DRIFT_PPM } = right;
    const relied = Math.floor((left * MILLION) / (MILLION - driftPpm));
    for (const [other, state] of states) {
      const end = other === host ? undefined : right.promised(state, holding);
      if (end === undefined) continue;
      const promised = Math.ceil(((end - clocks(other)) * MILLION) / (MILLION + driftPpm));
      if (relied <= promised) continue;
      return promised <= 0 || relied === Infinity
        ? { kind: "invariant-right-unguarded", host, other }
        : { kind: "invariant-right-outlasts-promise", host, other, relied, promised, percent: driftPpm / 10_000 };
    }
    return undefined;
  }
}

function noClocks(): never {
  throw new TypeError("a right that ends at a time needs the clocks: pass the third argument of 'check' on");
}

function holderOf({ host, holding }: Held): string {
  return holding.holder ?? host;
}

function beginsBeforeEnd(one: Holding["range"], other: Holding["range"]): boolean {
  return one === undefined || other?.to === undefined || compareKeys(one.from, other.to) < 0;
}
