/**
 * Finds the lines at which a user's code awaits something, where no stack tells them. Following every promise is slow,
 * so that is done in a repetition of the run, and only after a stall or a crash.
 */
import { promiseHooks } from "node:v8";
import { withOrigin } from "../../host/error-origin.ts";
import { SECOND } from "../../host/time.ts";
import type { HarnessEvent } from "../../runs/events.ts";
import type { SimulatedRun, SimulatePlanOptions, SimulateWith } from "../../runs/simulate-plan.ts";
import type { Incarnation } from "../../sim/incarnation.ts";
import type { Kernel } from "../../sim/kernel.ts";
import { connectInspector } from "../inspector.ts";
import { lineOfError, thrownAt } from "../thrown-at.ts";
import { callersOf, ownerOfSite } from "../call-sites.ts";
import { repeatOptions } from "./repeat-options.ts";

/** A shorter wait is probably a pause or a timeout that had not ended yet. */
const LONG = 5 * SECOND;
/** Enough frames to get from a promise through a lock to the user's call. */
const FRAMES = 4;

interface UserAwait {
  readonly awaited: Promise<unknown>;
  readonly incarnation: Incarnation;
  readonly since: number;
  /** Created where the wait began. Unlike a call site, its stack goes through a test runner's source maps. */
  readonly site: Error;
}

interface FollowedRun {
  readonly run: SimulatedRun;
  /** The waits that had not ended, oldest first. */
  readonly open: readonly UserAwait[];
  /** The waits that ended in the last event, in order. */
  readonly ended: readonly UserAwait[];
}

/** If a traced run has stalled, adds to its trace what the clients wait for, and at which lines the nodes do. */
export async function traceStall(
  { world, failure, result }: SimulatedRun,
  simulate: SimulateWith,
  options: SimulatePlanOptions,
): Promise<void> {
  const { kernel } = world.simulation;
  const isUnrecovered = world.healedAt() !== undefined && world.verification?.recovered === undefined;
  if (!kernel.tracing || failure !== undefined || (world.clientsFinished() && !isUnrecovered)) return;
  const { cluster, operations } = world;
  const ready = [...cluster.inspect().values()].filter((state) => state.ready);
  if (operations.length === 0 && ready.length === cluster.machines.size && !cluster.ready)
    kernel.traceWorld("", { kind: "no-primary-reported" } satisfies HarnessEvent);
  const { open } = await followAwaits(simulate, options, [...cluster.machines.keys()], result.events);
  const traced = new Set<string>();
  for (const { incarnation, since, site } of open) {
    const waitedNs = result.time - since;
    const place = incarnation.alive && !incarnation.paused && waitedNs >= LONG ? lineOfError(site) : undefined;
    if (place === undefined || traced.has(`${incarnation.host} ${place}`)) continue;
    traced.add(`${incarnation.host} ${place}`);
    kernel.traceWorld(incarnation.host, { kind: "still-waiting", place, waitedNs } satisfies HarnessEvent);
  }
}

/**
 * Gives the first crash of a run the line that awaited the failed call, if its stack has no line of the user. A disk,
 * for example, creates its errors long after the call.
 */
export async function locateCrash(
  { result, failure }: SimulatedRun,
  simulate: SimulateWith,
  options: SimulatePlanOptions,
): Promise<void> {
  // A stop on a disk error is usually no finding, so its place is not worth a second run.
  const crash = result.crashes.find(({ diskErrorAt }) => diskErrorAt === undefined);
  if (crash === undefined || failure !== undefined || thrownAt(crash.error) !== undefined) return;
  const { run, ended } = await followAwaits(simulate, options, [crash.host], crash.event);
  const again = run.result.crashes.find(({ event }) => event === crash.event);
  if (again === undefined) return;
  const rejected = ended.find(
    ({ awaited }) => connectInspector()?.readHidden(awaited, /^\[\[PromiseResult/)[0]?.[1] === again.error,
  );
  withOrigin(crash.error, rejected?.site);
}

async function followAwaits(
  simulate: SimulateWith,
  options: SimulatePlanOptions,
  hosts: readonly string[],
  lastEvent: number,
): Promise<FollowedRun> {
  const open = new Map<Promise<unknown>, UserAwait>();
  const ended: UserAwait[] = [];
  let running: Kernel | undefined;
  const init = (promise: Promise<unknown>, awaited: Promise<unknown> | undefined): void => {
    const incarnation = running?.current?.incarnation;
    if (awaited === undefined || running?.guard.active !== true || incarnation === undefined) return;
    if (hosts.includes(incarnation.host) && callersOf(init, FRAMES).some((site) => ownerOfSite(site) === "user"))
      open.set(promise, { awaited, incarnation, since: running.now, site: new Error("awaited here") });
  };
  const close = (promise: Promise<unknown>): void => {
    const wait = open.get(promise);
    if (wait !== undefined && running?.event === lastEvent) ended.push(wait);
    open.delete(promise);
  };
  const stop = promiseHooks.createHook({ init, before: close, settled: close }) as () => void;
  try {
    const run = await simulate({
      ...repeatOptions(options),
      observe(kernel) {
        running = kernel;
        return () => kernel.event >= lastEvent;
      },
    });
    return { run, open: [...open.values()], ended };
  } finally {
    stop();
  }
}
