/**
 * Notices code that is legal, but probably not meant. Correct code may do the same, so that becomes a warning, or an
 * event of a traced run, which the story of a failure shows. No verdict depends on it.
 */
import type { Host, Recorder } from "../../host/host.ts";
import { shortLived } from "../../host/short-lived.ts";
import { MICROSECOND, type Duration } from "../../host/time.ts";
import type { TraceEvent } from "../../host/trace.ts";
import { warnings } from "../../host/warnings.ts";
import { isEvent, type HarnessEvent } from "../../runs/events.ts";
import type { Kernel } from "../../sim/kernel.ts";
import type { Task } from "../../sim/task.ts";
import { callersOf, ownerOfSite } from "../call-sites.ts";
import { lineOfError } from "../thrown-at.ts";
import { replaceMethod } from "./replace-method.ts";

/** As a number of milliseconds, this would be ten seconds. */
const SHORT_SLEEP = 10 * MICROSECOND;
const SHORT_SLEEPS_IN_A_ROW = 10_000;

/** Traces the first read of each field that a promise does not have. @returns the function that ends this */
export function tracePromiseReads(kernel: Kernel): () => void {
  const inherited = Object.getPrototypeOf(Promise.prototype) as object;
  const traced = new Set<string>();
  const get = (target: object, field: string | symbol, promise: unknown): unknown => {
    const isNew = kernel.guard.active && typeof field === "string" && !(field in target) && !traced.has(field);
    if (isNew && ownerOfSite(callersOf(get, 1)[0]) === "user") {
      traced.add(field);
      const event: HarnessEvent = { kind: "promise-read", field, place: lineOfCaller(kernel) ?? "" };
      kernel.traceWorld(kernel.current?.incarnation.host ?? "", event);
    }
    return Reflect.get(target, field, promise);
  };
  Reflect.setPrototypeOf(Promise.prototype, new Proxy(Object.create(inherited) as object, { get }));
  return () => void Reflect.setPrototypeOf(Promise.prototype, inherited);
}

/** Adds the user's line to the events of `topologies/operations/watch-operation.ts`, which cannot read stacks. */
export function locateUnknownFields(recorder: Recorder, kernel: Kernel): void {
  replaceMethod(recorder, "trace", (original, self, [given, ...rest]) => {
    const event = given as TraceEvent;
    if (!isEvent(event, "unknown-field-read")) return original.call(self, event, ...rest);
    // The console looks for special fields in what it prints, while no simulated code counts as running.
    return kernel.guard.active ? original.call(self, { ...event, place: lineOfCaller(kernel) ?? "" }) : undefined;
  });
}

/**
 * Warns if a task keeps sleeping for what may have been meant as milliseconds. Such a run can take hours, so the
 * warning cannot wait for its verdict.
 *
 * @param spawnsByName gets the place of the first start of each task, because the stack of a task that `every` has started
 *   does not lead back to the user's code
 */
export function warnOfShortSleeps(host: Host, kernel: Kernel, spawnsByName: Map<string, Error>): void {
  const { clock } = host;
  const spawn = host.spawn.bind(host);
  const sleep = clock.sleep.bind(clock);
  const counts = new WeakMap<Task, number>();
  const countShortSleep = (task: Task, duration: Duration): void => {
    const count = (counts.get(task) ?? 0) + 1;
    counts.set(task, count);
    if (count !== SHORT_SLEEPS_IN_A_ROW) return;
    outsideSimulation(kernel, () => {
      const where = lineOfCaller(kernel) ?? lineOfError(spawnsByName.get(task.name)) ?? task.name;
      warnings.add({ kind: "short-sleeps", where, key: String(duration) });
    });
  };
  // Nodes call these two all the time, so they do without the proxy of `replaceMethod`.
  host.spawn = shortLived((name, run) => {
    if (!spawnsByName.has(name)) spawnsByName.set(name, new Error("spawned here"));
    return spawn(name, run);
  });
  clock.sleep = shortLived((duration) => {
    const task = kernel.current;
    if (task === undefined) return sleep(duration);
    if (duration > 0 && duration <= SHORT_SLEEP) countShortSleep(task, duration);
    else counts.delete(task);
    return sleep(duration);
  });
}

function lineOfCaller(kernel: Kernel): string | undefined {
  return outsideSimulation(kernel, () => lineOfError(new Error("called here")));
}

/** A test runner formats stacks and prints warnings with its own code, which may use the real machine. */
function outsideSimulation<Result>({ guard }: Kernel, step: () => Result): Result {
  const wasActive = guard.active;
  guard.active = false;
  try {
    return step();
  } finally {
    guard.active = wasActive;
  }
}
