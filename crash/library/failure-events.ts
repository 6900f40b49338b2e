import { readFileSync } from "node:fs";
import { relative } from "node:path";
import { msg, type Translatable } from "../../checkers/translatable.ts";
import type { Line } from "./crash-test-error.ts";
import { describeCall, type Strike } from "./disk/disk-call.ts";
import type { Failure } from "./explorer.ts";
import { nameOf } from "./folder-content.ts";
import { describeValue } from "./outcome.ts";

/** Longer lists of calls are cut at their beginning. */
const MAX_CALLS = 24;
const MAX_SOURCE = 90;

/** One thing that happened on the way to a failure. */
export interface FailureEvent {
  /** "place": the line of the library that makes the next calls. "crash": the end of the process or a power loss. */
  readonly kind: "omitted" | "place" | "call" | "saved" | "crash";
  readonly text: Line;
  /** The number of the call, from 1. */
  readonly call?: number;
}

/** Lists what happened up to a failure. */
export function eventsOf({ where, recording, acknowledged, powerLost }: Failure): FailureEvent[] {
  const { calls, saved } = recording;
  const [first, second] = where.crashes;
  // After a fault, what the library still did tells most.
  const end = first?.calls ?? calls.length;
  const start = Math.max(0, end - MAX_CALLS);
  const events: FailureEvent[] = [];
  const add = (kind: FailureEvent["kind"], ...text: Line): void => void events.push({ kind, text });
  if (start > 0) add("omitted", msg`… ${start} earlier calls`);
  let told = calls[start]?.saved ?? 0;
  const explainSaves = (count: number): void => {
    for (; told < count; told++) add("saved", msg`saved ${describeValue(saved[told])}`);
  };
  let place: string | undefined;
  calls.slice(start, end).forEach(({ call, caller, strike, saved: count }, index) => {
    explainSaves(count);
    if (caller !== undefined && caller !== place) add("place", sourceLine(caller));
    place = caller;
    const struck = strike === undefined ? [] : [" ← ", describeStrike(strike)];
    events.push({ kind: "call", text: [describeCall(call, nameOf), ...struck], call: start + index + 1 });
  });
  explainSaves(acknowledged);
  if (powerLost === true) add("crash", msg`the power fails`);
  if (first !== undefined) add("crash", first.state === undefined ? msg`the process is killed` : msg`the power fails`);
  if (second !== undefined) add("crash", msg`and fails again after call ${second.calls} of the recovery`);
  return events;
}

function describeStrike(strike: Strike): Translatable {
  if ("most" in strike) return msg`only ${strike.most} bytes fit on the disk`;
  return strike.error === "EIO" ? msg`fails with an I/O error` : msg`fails: the disk is full`;
}

/** Returns the place of a call with the text of its line. */
function sourceLine(caller: string): string {
  const [, file = caller, line = ""] = /^(.*):(\d+)$/.exec(caller) ?? [];
  const short = file.includes("/node_modules/")
    ? file.replace(/^.*\/node_modules\//, "")
    : relative(process.cwd(), file);
  let source = "";
  try {
    source = readFileSync(file, "utf8").split("\n")[Number(line) - 1]?.trim() ?? "";
  } catch {
    // The file is gone or exists only in a bundle, so show only its name.
  }
  // The line of a minified file tells nothing.
  if (source.length > MAX_SOURCE * 5) source = "";
  return `${short}:${line}  ${source.length > MAX_SOURCE ? `${source.slice(0, MAX_SOURCE)}…` : source}`.trimEnd();
}
