import { defineScenario, drawCluster, drawFaultOf, hold, MILLISECOND, SECOND, holdEverywhere } from "../kit.ts";
import type { ClientPlan, Duration, RandomStream, ReadTarget } from "../kit.ts";
import { anyOf, PRIMARY, SPREAD_KEYS, inject } from "../schedules/schedule.ts";

const STOPS = SECOND;
/** Long enough for every lease to run out, and for every design to replace its primary. */
const WAKES = STOPS + 9 * SECOND;
/** The readers ask within this time before and after the machine wakes. */
const AROUND = 20 * MILLISECOND;
const WRITES = 24;

/**
 * The machine of a node is suspended for longer than its lease, while clients go on writing elsewhere. When it wakes,
 * clients that knew it before read from it. The fault hits even if it is beyond the fault model, so what matters is
 * the outcome for the data: a mode that relies on a lease is not held to its promises here.
 */
export const stoppedClock = defineScenario({
  name: "stopped-clock",
  summary: "a machine is suspended for longer than every lease, and wakes with a clock that has not advanced",
  expectations: [...hold("raft:lease"), ...holdEverywhere()],

  plan(random) {
    const [limits, faults] = [random("limits"), random("faults")];
    const drawn = drawCluster(limits);
    const isPrimary = limits.chance(1, 2);
    const on = isPrimary ? PRIMARY : anyOf(faults, "replica");
    // In half of the plans, clients reach the machine a moment before the other nodes do.
    const late = inject(STOPS, WAKES - STOPS + 2 * AROUND, on, { kind: "partition", shape: "from-nodes" });
    return {
      ...drawn,
      cluster: {
        ...drawn.cluster,
        settings: { leaseTerm: 3 * SECOND, leaseInterval: SECOND, leasePatience: SECOND },
      },
      clients: SPREAD_KEYS.flatMap((key, place) => [
        writer(key),
        reader(
          key,
          random("readers"),
          isPrimary ? { role: "primary", choice: 0 } : { role: "replica", choice: place, fresh: SECOND },
        ),
      ]),
      faults: [
        ...(faults.chance(1, 2) ? [late] : []),
        inject(STOPS, WAKES - STOPS, on, drawFaultOf(random("clock"), "suspend")),
      ],
      unbounded: true,
      onCall: { reaction: 500 * MILLISECOND },
      healing: { after: WAKES + 5 * SECOND, core: faults.choice() },
    };
  },
});

/** Creates a writer with a short timeout, which therefore finds the next primary. */
function writer(key: string): ClientPlan {
  return {
    name: `writer-${key}`,
    workload: "register",
    patience: SECOND,
    steps: Array.from({ length: WRITES }, (_, step) => ({
      wait: 0,
      at: Math.floor((step * WAKES) / WRITES),
      operation: { op: "write", key, value: `${key}-${step}`, bytes: 20 },
    })),
  };
}

/**
 * Creates a reader that finds the primary with one write. It then stays idle until the machine is about to wake, so it
 * does not switch to another node.
 */
function reader(key: string, random: RandomStream, target: ReadTarget): ClientPlan {
  const times: Duration[] = [STOPS / 2, WAKES - random.below(AROUND), WAKES + random.below(AROUND)];
  return {
    name: `reader-${key}`,
    workload: "register",
    steps: [
      { wait: 0, at: STOPS / 2, operation: { op: "write", key, value: `${key}-of-reader`, bytes: 20 } },
      ...times.map((at) => ({ wait: 0, at, operation: { op: "read", key } as const, target })),
    ],
  };
}
