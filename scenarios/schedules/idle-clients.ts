import { MILLISECOND, SECOND } from "../kit.ts";
import type { ClientPlan, ClientStep, Duration, PlannedOperation, RandomStream, WorkloadKind } from "../kit.ts";
import type { PlannedFault } from "../../runs/faults/fault.ts";
import { begin, PRIMARY, SPREAD_KEYS, inject, type Schedule, type ScheduleContext } from "./schedule.ts";

const CHANGE: Duration = 400 * MILLISECOND;
/** The time from one client's second write to the request of the idle client that depends on that write. */
const TELLING: Duration = 400 * MILLISECOND;
const PAIRS = 4;

/** The operations of a pair of clients: one writes `first` and `second`, and then the idle one sends `late`. */
interface News {
  readonly workload: WorkloadKind;
  readonly read: PlannedOperation;
  readonly first: PlannedOperation;
  readonly second: PlannedOperation;
  readonly late: PlannedOperation;
}

/**
 * Clients use the cluster once, and are idle while the primary is replaced or ranges move. Then they act on what another
 * client has written since, but ask the nodes that they remember. These may not answer from old data, not even by refusing.
 */
export const idleClients: Schedule = (random, stage) => {
  const told = CHANGE + stage.takeover;
  const acts = told + TELLING;
  return {
    span: acts + SECOND,
    clients: Array.from({ length: PAIRS }, (_, place) => pairOf(random, place + 1, told)).flat(),
    faults: random.chance(1, stage.driver === "coordinator" ? 3 : 1)
      ? replacement(random, acts)
      : procedures(random, stage),
  };
};

/** Cuts off or pauses the primary, so that it does not know of its successor when the idle clients reach it again. */
function replacement(random: RandomStream, acts: Duration): PlannedFault[] {
  const lasts = acts - CHANGE;
  const apart = inject(CHANGE, lasts + SECOND, PRIMARY, { kind: "partition", shape: "from-nodes" });
  // A paused node finds the requests waiting when it resumes, before any of its timers.
  const paused = inject(CHANGE, lasts + 100 * MILLISECOND, PRIMARY, { kind: "pause" });
  const isolated = inject(CHANGE, lasts, PRIMARY, { kind: "partition", shape: "isolate" });
  return random.pick([[paused], [apart, paused], [apart, isolated]]);
}

/** Begins enough procedures that a range may move twice, or return to its first owner. */
function procedures(random: RandomStream, { procedures: all, takeover }: ScheduleContext): PlannedFault[] {
  return Array.from({ length: 8 }, () => begin(random, CHANGE + random.below(takeover), random.pick(all))).flat();
}

function pairOf(random: RandomStream, number: number, told: Duration): ClientPlan[] {
  const { workload, read, first, second, late } = drawNews(random, `news-${number}`);
  const step = (at: Duration, operation: PlannedOperation): ClientStep => ({ wait: 0, at, operation });
  const acts = told + TELLING + random.below(50 * MILLISECOND);
  return [
    {
      name: `teller-${number}`,
      workload,
      patience: SECOND,
      // The client finds the new primary by reading, because a write with an unknown result would excuse any refusal.
      steps: [step(0, first), step(CHANGE, read), step(Math.floor((CHANGE + told) / 2), read), step(told, second)],
    },
    { name: `idle-${number}`, workload, steps: [step(CHANGE / 2, read), step(acts, late), step(acts, read)] },
  ];
}

function drawNews(random: RandomStream, name: string): News {
  const [key, other] = random.shuffle(SPREAD_KEYS).map((start) => `${start}-${name}`) as [string, string];
  if (random.chance(1, 4)) {
    const append = (element: number): PlannedOperation => ({
      op: "txn",
      steps: [key, other].map((list) => ["append", list, element]),
    });
    const read: PlannedOperation = { op: "txn", steps: [key, other].map((list) => ["r", list]) };
    return { workload: "list-append", read, first: append(1), second: append(2), late: random.pick([read, append(3)]) };
  }
  const write = (version: number): PlannedOperation => ({ op: "write", key, value: `${name}-${version}`, bytes: 0 });
  const replace = (version: number): PlannedOperation => ({ op: "cas", key, from: `${name}-${version}`, to: name });
  const read: PlannedOperation = { op: "read", key };
  const late = random.pick([replace(2), replace(2), replace(1), read, { op: "scan", from: "", limit: 100 } as const]);
  return { workload: "register", read, first: write(1), second: write(2), late };
}
