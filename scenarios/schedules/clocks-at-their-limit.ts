import { MILLISECOND } from "../kit.ts";
import type { ClientPlan, Duration, FaultSubject, RandomStream, ReadTarget } from "../kit.ts";
import { ALL, anyOf, PRIMARY, inject, type Schedule } from "./schedule.ts";

/** Designs allow for clocks that are wrong by this much in either direction, in parts per million. */
const MAX_DRIFT = 100_000;
/** About the times for which designs let a node rely on what it last heard: leases, and bounds on staleness. */
const TERMS: readonly Duration[] = [300, 300, 1_000, 2_500].map((term) => term * MILLISECOND);
const KEY = "k01-timed";
const READERS = 12;

/**
 * One node relies on a lease or on a bound on staleness. Its clock is as slow as it may be and the others' are as fast, or the
 * other way round. Their answers come late, and then not at all. Clients read from it while its time runs out.
 */
export const clocksAtTheirLimit: Schedule = (random, { takeover, lease }) => {
  const term = lease ?? random.pick(TERMS.filter((each) => each < takeover));
  const isPrimary = lease !== undefined || random.chance(1, 2);
  const holder = isPrimary ? PRIMARY : anyOf(random, "replica");
  const grantors: FaultSubject = isPrimary ? { role: "replica", choice: 0, count: ALL } : PRIMARY;
  const ppm = random.chance(3, 4) ? -MAX_DRIFT : MAX_DRIFT;
  const delay = Math.floor((term * random.pick([1, 30, 60, 90])) / 100);
  const late = 300 * MILLISECOND;
  // The partition begins only after a delayed answer has had time to reach the holder.
  const cut = late + delay + random.below(term);
  const span = cut + 2 * term + 500 * MILLISECOND;
  const target: ReadTarget = isPrimary
    ? { role: "primary", choice: 0 }
    : { role: "replica", choice: holder.choice, fresh: term };
  return {
    span,
    clients: [writer(cut, term), ...readers(random, target, cut, term)],
    faults: [
      inject(0, span, { role: "node", choice: 0, count: ALL }, { kind: "clock-drift", ppm: -ppm }),
      inject(0, span, holder, { kind: "clock-drift", ppm }),
      inject(late, cut - late, grantors, { kind: "late-packets", delay }),
      inject(cut, span - cut, holder, { kind: "partition", shape: "from-nodes" }),
    ],
  };
};

/** Returns a client that writes around the start of the partition, so that a slightly stale read misses a write. */
function writer(cut: Duration, term: Duration): ClientPlan {
  return {
    name: "timed-writer",
    workload: "register",
    steps: Array.from({ length: 20 }, (_, step) => ({
      wait: 0,
      at: step === 0 ? 0 : Math.max(0, cut + Math.floor(((step - 8) * term) / 8)),
      operation: { op: "write", key: KEY, value: `timed-${step}`, bytes: 0 },
    })),
  };
}

/** Returns one client per read, so that no read waits for another. They share a machine, so all know the holder. */
function readers(random: RandomStream, target: ReadTarget, cut: Duration, term: Duration): ClientPlan[] {
  return Array.from({ length: READERS }, (_, place) => ({
    name: `timed-reader-${place + 1}`,
    machine: "timed-reader-1",
    workload: "register",
    steps: [...(place === 0 ? [0] : []), cut + Math.floor((1.5 * (place * term + random.below(term))) / READERS)].map(
      (at) => ({ wait: 0, at, operation: { op: "read", key: KEY }, target }),
    ),
  }));
}
