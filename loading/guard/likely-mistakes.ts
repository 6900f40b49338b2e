/**
 * Notices code that is legal, but probably not meant. Correct code may do the same, so that becomes an event of a
 * traced run, which the story of a failure shows. No verdict depends on it.
 */
import type { Recorder } from "../../host/host.ts";
import type { TraceEvent } from "../../host/trace.ts";
import { isEvent, type HarnessEvent } from "../../runs/events.ts";
import type { Kernel } from "../../sim/kernel.ts";
import { callersOf, ownerOfSite } from "../call-sites.ts";
import { lineOfError } from "../thrown-at.ts";
import { replaceMethod } from "./replace-method.ts";

/** Traces the first read of each field that a promise does not have. @returns the function that ends this */
export function tracePromiseReads(kernel: Kernel): () => void {
  const inherited = Object.getPrototypeOf(Promise.prototype) as object;
  const traced = new Set<string>();
  const get = (target: object, field: string | symbol, promise: unknown): unknown => {
    const isNew = kernel.guard.active && typeof field === "string" && !(field in target) && !traced.has(field);
    if (isNew && ownerOfSite(callersOf(get, 1)[0]) === "user") {
      traced.add(field);
      const event: HarnessEvent = { kind: "promise-read", field, place: lineOfCaller(kernel) };
      kernel.traceWorld(kernel.current?.incarnation.host ?? "", event);
    }
    return Reflect.get(target, field, promise);
  };
  Reflect.setPrototypeOf(Promise.prototype, new Proxy(Object.create(inherited) as object, { get }));
  return () => void Reflect.setPrototypeOf(Promise.prototype, inherited);
}

/** Adds the user's line to the events of `topologies/watch-operation.ts`, which cannot read stacks. */
export function locateUnknownFields(recorder: Recorder, kernel: Kernel): void {
  replaceMethod(recorder, "trace", (original, self, [given, ...rest]) => {
    const event = given as TraceEvent;
    if (!isEvent(event, "unknown-field-read")) return original.call(self, event, ...rest);
    // The console looks for special fields in what it prints, while no simulated code counts as running.
    return kernel.guard.active ? original.call(self, { ...event, place: lineOfCaller(kernel) }) : undefined;
  });
}

function lineOfCaller({ guard }: Kernel): string {
  // A test runner formats the stack with its own code, which may use the real machine.
  guard.active = false;
  try {
    return lineOfError(new Error("read here")) ?? "";
  } finally {
    guard.active = true;
  }
}
