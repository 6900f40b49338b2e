/** Observes how a design uses its disks while it takes many writes, and while it recovers from a crash. */

import { isCleanup, type CallStep } from "../../runs/faults/trigger.ts";
import type { RunReport } from "../../runs/run.ts";
import type { StepListener } from "../../runs/world.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { ALL_NODES, MILLISECOND, SECOND } from "../kit.ts";
import type { ClientStep, Duration, Plan, WorkloadKind } from "../kit.ts";
import { inject } from "../schedules/schedule.ts";
import { keyedOperations } from "../../runs/plans/workload-table.ts";

/** A kind of disk call on a kind of file, and how often all nodes together made it. */
export interface CountedCall extends Omit<CallStep, "edge"> {
  readonly count: number;
}

interface StorageProfileSettings {
  readonly writes: number;
  readonly valueBytes: number;
  /** The shortest time for which a node stays down after a crash. */
  readonly downtime: Duration;
  /** Whether the nodes of a cluster have a shared disk. Default false. */
  readonly isShared?: boolean;
}

export interface StorageProfile extends StorageProfileSettings {
  /** The median time of a write. */
  readonly writeTime: Duration;
  /** The time from a crash of all nodes until a read succeeded. */
  readonly restartTime: Duration;
  /** The calls during the writes. */
  readonly working: readonly CountedCall[];
  /** The calls between the crash and the first successful read. */
  readonly recovering: readonly CountedCall[];
  /** The number of writes until a node renamed or removed a file, as compactions do; undefined if none did. */
  readonly writesUntilCleanup: number | undefined;
}

/** Carries out a run, and ends it early once `isOver` returns true. */
type RunProfile = (
  parts: Pick<Plan, "clients" | "faults">,
  onStepTaken: StepListener,
  isOver?: () => boolean,
) => Promise<RunReport>;

const FOR_CLUSTER = { writes: 60, valueBytes: 300 };
const FOR_ONE_NODE = { writes: 120, valueBytes: 300 };
/** A cluster never gets this much data, because its writes cost several times as much as those of one node. */
export const FOR_LARGE_LIMITS = { writes: 600, valueBytes: 2000 };
/**
 * A call of a crashed node may still be on its way to a shared disk. No real machine restarts fast enough to overtake
 * it, so a node that did would raise false alarms.
 */
const DOWNTIME_WITH_SHARED_DISK = 100 * MILLISECOND;
export const PROFILED_KEYS = 16;
/** No scenario uses such keys; `survey-plan.ts` says why. */
const KEY_PREFIX = "survey";
const READ_PAUSES = [0, 5, 10, 20, 40, 80, 160, 320, 640, 1280].map((pause) => pause * MILLISECOND);
const SLOWEST_RESTART = 3 * SECOND;
const INVOKED = { event: "client-invoked" };

/** @param isSlow whether the design is a slow program, for which it pays to save a run */
export async function profileStorage(
  workload: WorkloadKind,
  { nodes, sharedDisk }: ReturnType<Topology["place"]>,
  isSlow: boolean,
  run: RunProfile,
): Promise<StorageProfile> {
  const isShared = sharedDisk !== undefined;
  const downtime = isShared ? DOWNTIME_WITH_SHARED_DISK : MILLISECOND;
  if (nodes.length > 1) return observeCalls(workload, { ...FOR_CLUSTER, downtime, isShared }, run);
  const long = isSlow ? await observeUnlessBriefSuffices(workload, downtime, run) : undefined;
  if (long !== undefined) return long;
  const brief = await observeCalls(workload, { ...FOR_ONE_NODE, downtime }, run);
  return isNeverCleanedUp(brief) ? observeCalls(workload, { ...FOR_LARGE_LIMITS, downtime }, run) : brief;
}

/** Whether the design wrote files, but never renamed or removed one. */
function isNeverCleanedUp({ working, writesUntilCleanup }: StorageProfile): boolean {
  return writesUntilCleanup === undefined && working.some(({ call }) => call === "pwrite");
}

/**
 * Most real servers have large limits, so this begins with the long run, whose first writes show whether it is needed.
 * If they cause a cleanup, or reach no file, it gives up and returns undefined.
 */
async function observeUnlessBriefSuffices(
  workload: WorkloadKind,
  downtime: Duration,
  run: RunProfile,
): Promise<StorageProfile | undefined> {
  const seen = { invocations: 0, hasWritten: false, hasCleanedUpEarly: false };
  const isEarly = (): boolean => seen.invocations <= FOR_ONE_NODE.writes;
  const isNeedless = (): boolean => seen.hasCleanedUpEarly || (!isEarly() && !seen.hasWritten);
  const profile = await observeCalls(workload, { ...FOR_LARGE_LIMITS, downtime }, (parts, onStepTaken) => {
    const watch: StepListener = (step, host, at) => {
      onStepTaken(step, host, at);
      if ("event" in step && step.event === INVOKED.event) seen.invocations++;
      if (!("call" in step)) return;
      seen.hasWritten ||= step.call === "pwrite";
      seen.hasCleanedUpEarly ||= isEarly() && isCleanup(step);
    };
    return run(parts, watch, isNeedless);
  });
  return isNeedless() ? undefined : profile;
}

async function observeCalls(
  workload: WorkloadKind,
  settings: StorageProfileSettings,
  run: RunProfile,
): Promise<StorageProfile> {
  const calls: (CallStep & { readonly at: Duration })[] = [];
  const report = await run(planWrites(workload, settings), (step, _host, at) => {
    if ("call" in step && step.edge === "ends") calls.push({ ...step, at });
  });
  const { operations, faultsFrom = 0 } = report;
  const answered = operations.filter(({ outcome }) => outcome === "ok");
  const written = answered.filter(({ readOnly }) => !readOnly);
  const times = written.map(({ invoked, completed }) => completed - invoked).sort((a, b) => a - b);
  const crashed = report.faults[0]?.injection?.from ?? report.time;
  const recovered = answered.find(({ invoked }) => invoked > crashed)?.completed ?? crashed + SLOWEST_RESTART;
  const working = calls.filter(({ at }) => faultsFrom + at <= crashed);
  const cleanup = working.find(isCleanup);
  return {
    ...settings,
    writes: written.length,
    writeTime: times[Math.floor(times.length / 2)] ?? MILLISECOND,
    restartTime: recovered - crashed,
    working: countCalls(working),
    recovering: countCalls(calls.slice(working.length).filter(({ at }) => faultsFrom + at <= recovered)),
    writesUntilCleanup: cleanup && written.filter(({ invoked }) => invoked <= faultsFrom + cleanup.at).length,
  };
}

function planWrites(
  workload: WorkloadKind,
  { writes, valueBytes, downtime }: StorageProfileSettings,
): Pick<Plan, "clients" | "faults"> {
  const { change, read } = keyedOperations(workload, valueBytes);
  const steps: ClientStep[] = [
    ...Array.from({ length: writes }, (_, step) => ({
      at: 0,
      wait: 0,
      operation: change(`${KEY_PREFIX}${step % PROFILED_KEYS}`),
    })),
    ...READ_PAUSES.map((wait) => ({ wait, operation: read(`${KEY_PREFIX}0`) })),
  ];
  // The first read triggers the crash, because the time that the writes take is unknown.
  const trigger = { step: INVOKED, nth: writes + 1, by: { role: "client", choice: 0 } } as const;
  return {
    clients: [{ name: "survey", workload, patience: SECOND, keepAlive: true, steps }],
    faults: [{ ...inject(0, downtime, ALL_NODES, { kind: "kill" }), trigger }],
  };
}

function countCalls(calls: readonly CallStep[]): CountedCall[] {
  const counted = new Map<string, CountedCall>();
  for (const { call, file: path = "" } of calls) {
    const kind = { call, ...selectSimilarFiles(path) };
    const key = JSON.stringify(kind);
    counted.set(key, { ...kind, count: (counted.get(key)?.count ?? 0) + 1 });
  }
  return [...counted.values()];
}

/** Returns what other runs will have of a path too. Its other parts may come from a counter, a hash or a key. */
export function selectSimilarFiles(path: string): Pick<CallStep, "file" | "path"> {
  const [extension] = /\.[a-z]+$/i.exec(path) ?? [];
  if (extension !== undefined) return { file: extension };
  if (!/\d/.test(path)) return { path };
  const [prefix = ""] = /^[a-z]+/i.exec(path.slice(path.lastIndexOf("/") + 1)) ?? [];
  return /^[a-f]*$/i.test(prefix) || prefix.includes(KEY_PREFIX) ? {} : { file: prefix };
}
