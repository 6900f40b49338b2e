/** Observes a real program while it is idle, and while several clients ask it at once. */

import { keyedOperations } from "../../runs/plans/workload-table.ts";
import type { RunPlanOptions, RunReport } from "../../runs/run.ts";
import { RetainedTrace } from "../../sim/trace.ts";
import { ALL_NODES, FOR_GOOD, MILLISECOND, SECOND } from "../kit.ts";
import type { ClientPlan, Duration, Plan, WorkloadKind } from "../kit.ts";
import { DISK_SLOWDOWN, OverlapWatch } from "./request-overlap.ts";
import { inject } from "../schedules/schedule.ts";
import type { StorageProfile } from "../storage-faults/profile.ts";

/** The events are those of the simulation, on all machines together. */
export interface TrafficProfile {
  /**
   * Whether a node worked on a request while it was busy with another, or with work in the background. Undefined if the
   * run could neither show that nor rule it out.
   */
  readonly requestsOverlap: boolean | undefined;
  /** The events until the cluster was ready. */
  readonly eventsOfStart: number;
  readonly eventsPerIdleSecond: number;
  readonly eventsPerOperation: number;
}

type TrafficParts = Pick<Plan, "clients" | "faults" | "unbounded" | "limit">;
type Observers = Pick<RunPlanOptions, "trace" | "onStep" | "onStepTaken" | "observe">;

const CLIENTS = 6;
/** Clients begin this far apart, so that the order of their first requests is certain. */
const STAGGER = 3 * MILLISECOND;
const IDLE = SECOND;
const FEW_WRITES = 3 * CLIENTS;
const MAX_WRITES = 100;
/** No scenario uses such keys; `survey-plan.ts` says why. */
const KEY_PREFIX = "survey";

export async function profileTraffic(
  workload: WorkloadKind,
  { nodes, storage }: { readonly nodes: number; readonly storage: StorageProfile },
  run: (parts: TrafficParts, observers: Observers) => Promise<RunReport>,
): Promise<TrafficProfile> {
  // A cluster that is ready may still have to elect its leader, as after a restart.
  const idleFrom = storage.restartTime + 100 * MILLISECOND;
  const busyFrom = idleFrom + IDLE;
  const watch = new OverlapWatch();
  const eventTimes: number[] = [];
  const report = await run(
    {
      clients: planClients(workload, countWrites(nodes, storage), storage.valueBytes, busyFrom),
      faults: [inject(busyFrom, FOR_GOOD, ALL_NODES, { kind: "disk-slow", factor: DISK_SLOWDOWN })],
      unbounded: true,
      // The clients end within this time even if every operation times out.
      limit: busyFrom + 300 * SECOND,
    },
    {
      // Only a run with a whole trace logs system calls.
      trace: new RetainedTrace(),
      onStep: (_inspect, now) => eventTimes.push(now),
      onStepTaken: watch.noteStep.bind(watch),
      observe(kernel) {
        kernel.onSystemCall = watch.noteSystemCall.bind(watch);
        return () => false;
      },
    },
  );
  const { operations, faultsFrom = 0, time: end } = report;
  const countEvents = (from: number, to: number): number =>
    eventTimes.filter((time) => time >= from && time < to).length;
  const eventsPerIdleSecond = countEvents(faultsFrom + idleFrom, faultsFrom + busyFrom) / (IDLE / SECOND);
  // The slow disk leaves time for heartbeats, which are no part of an operation.
  const idleEvents = (eventsPerIdleSecond * (end - faultsFrom - busyFrom)) / SECOND;
  const busyEvents = countEvents(faultsFrom + busyFrom, Infinity) - idleEvents;
  return {
    requestsOverlap: watch.judge(operations),
    eventsOfStart: countEvents(0, faultsFrom),
    eventsPerIdleSecond,
    eventsPerOperation: Math.max(1, Math.round(busyEvents / Math.max(1, operations.length))),
  };
}

/** Some servers let go of their lock only while they compact, so the writes reach a compaction if that is cheap. */
function countWrites(nodes: number, { writesUntilCleanup = Infinity }: StorageProfile): number {
  return nodes === 1 && writesUntilCleanup <= MAX_WRITES ? writesUntilCleanup + FEW_WRITES : FEW_WRITES;
}

function planClients(workload: WorkloadKind, writes: number, valueBytes: number, from: Duration): ClientPlan[] {
  const { change, read } = keyedOperations(workload, valueBytes);
  return Array.from({ length: CLIENTS }, (_, place) => {
    const key = `${KEY_PREFIX}${place}`;
    const operations = Array.from({ length: Math.ceil(writes / CLIENTS) }, () => [change(key), read(key)]).flat();
    const steps = operations.map((operation) => ({ at: from + (place + 1) * STAGGER, wait: 0, operation }));
    return { name: `survey-${place + 1}`, workload, steps };
  });
}
