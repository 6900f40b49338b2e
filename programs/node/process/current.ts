/**
 * Which simulated process is running. One job runs at a time, and all that it causes ends before the next one begins
 * (drain.ts), so a variable is enough.
 */
import { executionAsyncResource } from "node:async_hooks";
import http from "node:http";
import type { NodeProcess } from "./node-process.ts";

/** Marks a promise with the process that has made it. */
export const OWNER = Symbol("process");

export interface Owned {
  [OWNER]?: NodeProcess;
}

let entered: NodeProcess | undefined;
/** Whether a run is under way, but has left the event loop to the real world. */
let isYielding = false;
let realAgent = http.globalAgent;

/** Returns the process whose code is running; undefined for the simulator and for the real world. */
export function currentProcess(): NodeProcess | undefined {
  if (entered !== undefined || !isYielding) return entered;
  // A program that awaited something real resumes outside any job. Report that, and keep its calls simulated.
  const stray = (executionAsyncResource() as Owned)[OWNER];
  if (stray !== undefined) outside(() => stray.wokeByItself());
  return stray;
}

/** Makes a process the current one. */
export function enter(next: NodeProcess | undefined): void {
  if (next === entered) return;
  // Node reads this agent through a variable of its own, and would share its connections among the processes.
  if (entered === undefined) realAgent = http.globalAgent;
  else entered.agent = http.globalAgent;
  http.globalAgent = next?.agent ?? realAgent;
  entered = next;
}

export function setYielding(yields: boolean): void {
  isYielding = yields;
}

/** Runs an action with Node's own functions. What it starts must not call back later. */
export function outside<T>(action: () => T): T {
  const before = { entered, isYielding };
  entered = undefined;
  isYielding = false;
  try {
    return action();
  } finally {
    ({ entered, isYielding } = before);
  }
}
