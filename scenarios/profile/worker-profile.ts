/**
 * Observes which changes leave work to a background worker. It knows no protocol: a worker shows as requests that
 * applications send while no client waits, and a job shows as more such requests than an idle worker sends.
 */

import { isAwaited, REQUEST_SENT } from "../../runs/faults/trigger.ts";
import type { RunPlanOptions, RunReport } from "../../runs/run.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { ChangeSource, type ProfiledChange } from "../checklist/change-kinds.ts";
import { MILLISECOND, SECOND, type ClientPlan, type Duration, type Plan } from "../kit.ts";

/** What applications have sent after the answer to a change. */
export interface ProfiledJob {
  readonly change: ProfiledChange;
  /** How many of the first requests after the answer may belong to its job. */
  readonly requests: number;
  /** How many more requests were sent than by idle applications. */
  readonly surplus: number;
}

/** Runs these parts of a plan in the design that is profiled. */
export type RunChanges = (
  parts: Pick<Plan, "clients" | "limit" | "healing">,
  observers: Pick<RunPlanOptions, "onStep" | "onStepTaken">,
) => Promise<RunReport>;

/** A worker that looks for jobs less often than this is not seen. */
export const JOB_WINDOW: Duration = 6 * SECOND;
/** The requests with which a worker looks for a job follow each other within this time. */
const MAX_GAP: Duration = 20 * MILLISECOND;

/** Returns nothing for applications that are silent between the requests of their clients. */
export async function profileJobs(
  design: Topology,
  changes: readonly ProfiledChange[],
  run: RunChanges,
): Promise<ProfiledJob[]> {
  let serial = 0;
  // The first window is for the jobs of the adapter check, and the second is idle. Each change has one of the others.
  const findStart = (window: number): Duration => window * JOB_WINDOW;
  const clients = changes.map((change, place): ClientPlan => {
    const source = new ChangeSource(design, change, () => ++serial);
    const key = `survey${place}`;
    const operations = [...source.fill(key), source.createChange(key)];
    const steps = operations.map((operation) => ({ at: findStart(place + 2), wait: 0, operation }));
    return { name: `survey-${place + 1}`, workload: source.workload, steps };
  });
  const sent: Duration[] = [];
  let isOpen = false;
  const end = findStart(changes.length + 2);
  await run(
    { clients, healing: { notBefore: end, after: end, core: 0 }, limit: end + 300 * SECOND },
    {
      onStepTaken(step, _host, at) {
        if (!isOpen && isAwaited(step, REQUEST_SENT)) sent.push(at);
        if (!("event" in step)) return;
        if (step.event === "client-invoked") isOpen = true;
        if (step.event === "client-answered" || step.event === "client-refused") isOpen = false;
      },
    },
  );
  const listSent = (window: number): Duration[] => sent.filter((at) => Math.floor(at / JOB_WINDOW) === window);
  const idle = listSent(1);
  return changes.flatMap((change, place) => {
    const { length } = listSent(place + 2);
    const surplus = Math.max(0, length - idle.length);
    return length === 0 ? [] : { change, surplus, requests: Math.min(length, surplus + measureLongestBurst(idle)) };
  });
}

/** A job begins with as many requests as a look that finds none. */
function measureLongestBurst(times: readonly Duration[]): number {
  let [longest, current] = [0, 0];
  for (const [place, at] of times.entries()) {
    current = at - (times[place - 1] ?? -Infinity) <= MAX_GAP ? current + 1 : 1;
    longest = Math.max(longest, current);
  }
  return longest;
}
