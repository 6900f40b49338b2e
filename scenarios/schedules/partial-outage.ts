import { FOR_GOOD, MILLISECOND, SECOND, type ClientPlan, type Duration, type RandomStream } from "../kit.ts";
import type { MomentKind } from "../../runs/faults/moment.ts";
import { anyOf, begin, drawOutage, SPREAD_KEYS, inject, type Schedule } from "./schedule.ts";

/** These outages outlast the designs' timeouts: 10 s for procedures, copies and locks, and 20 s for replicas. */
const OUTAGES: readonly Duration[] = [13 * SECOND, 13 * SECOND, 23 * SECOND];
/** Moments of a repair that only some nodes need after they have returned. */
const REPAIRS: readonly MomentKind[] = ["copy-ends", "log-cut", "rename-begins", "membership-change"];
const LEAVERS = 3;

/**
 * Two of five nodes are away for longer than every timeout, so some groups have no majority while others work. A procedure
 * has just begun, and clients vanish in the middle of transactions. When the nodes return, their repair fails halfway.
 */
export const partialOutage: Schedule = (random, { procedures }) => {
  const at = random.between(400, 700) * MILLISECOND;
  const lasts = random.pick(OUTAGES) + random.below(SECOND);
  const back = at + lasts;
  const away = { ...anyOf(random, "node"), count: 2 };
  const leaves = Array.from({ length: LEAVERS }, () => at - random.below(random.pick([5, 100]) * MILLISECOND));
  const brief = (): Duration => random.between(10, 700) * MILLISECOND;
  const outage = drawOutage(random);
  // This moment is sure to occur: a node that crashed runs recovery, and any other writes the entries it missed.
  const certain = outage.kind === "kill" || outage.kind === "power-loss" ? "recovery" : "write-ends";
  const kind = random.chance(1, 2) ? certain : random.pick(REPAIRS);
  return {
    span: back + 1_500 * MILLISECOND,
    replicas: 4,
    rest: true,
    clients: leaves.map((time, place) => leaver(random, place, time)),
    faults: [
      ...begin(random, at - random.below(random.pick([20, 100]) * MILLISECOND), random.pick(procedures)),
      ...leaves.map((time, choice) =>
        inject(time + random.below(8 * MILLISECOND), FOR_GOOD, { role: "client", choice }, ISOLATED),
      ),
      inject(at, lasts, away, outage),
      { ...inject(back, brief(), away, drawOutage(random)), moment: { kind, nth: 1 } },
      // One more outage may hit the node that sends a copy, or one that could not clean up while the others were away.
      inject(back + brief(), brief(), anyOf(random, "node"), drawOutage(random)),
    ],
  };
};

const ISOLATED = { kind: "partition", shape: "isolate" } as const;

/**
 * Returns a client whose last transaction begins at `at`. No other client uses its lists, so the cluster must clean up
 * the transaction by itself if the client vanishes.
 */
function leaver(random: RandomStream, place: number, at: Duration): ClientPlan {
  const name = `leaver-${place + 1}`;
  const lists = random.shuffle(SPREAD_KEYS).slice(0, random.between(2, 4));
  return {
    name,
    workload: "list-append",
    patience: SECOND,
    // The first transaction opens connections and sessions, so that the second gets far within a few milliseconds.
    steps: [0, at].map((time, element) => ({
      wait: 0,
      at: time,
      operation: { op: "txn", steps: lists.map((list) => ["append", `${list}-${name}`, element + 1]) },
    })),
  };
}
