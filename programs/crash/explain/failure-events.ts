import { readFileSync } from "node:fs";
import { msg, type Translatable } from "../../../host/text/translatable.ts";
import type { Line } from "../crash-test-error.ts";
import { describeCall, isNumbered, type InjectedFault } from "../disk/disk-call.ts";
import type { Failure } from "../failure.ts";
import { nameOf } from "../folder-content.ts";
import { describeValue } from "../outcome.ts";
import { shortenSourcePath } from "../short-paths.ts";

/** A longer list of calls is shortened by omitting its earliest calls. */
const MAX_CALLS = 24;
const CALLS_BEFORE_FAULT = 8;
const MAX_SOURCE = 90;

/** One thing that happened on the way to a failure. */
export interface FailureEvent {
  /** "place": the line of the library that makes the next calls. "crash": the end of the process or a power loss. */
  readonly kind: "omitted" | "place" | "call" | "saved" | "crash";
  readonly text: Line;
  /** The number of the call, from 1. Reads, closes and changes of modes have none. */
  readonly call?: number;
}

/** Lists the events that led to a failure: the library's file calls with their source lines, the acknowledged saves, and the crash. */
export function eventsOf({ where, recording, point, afterFault }: Failure): FailureEvent[] {
  const [first] = where.crashes;
  // After a fault, list the calls up to the end of the run: even calls that changed nothing show how the library
  // reacted.
  const isEnd = where.fault !== undefined && afterFault !== "kill" && point === recording.points.at(-1);
  const calls = recording.calls
    .slice(0, isEnd ? undefined : point.begun)
    .filter(({ call, injection }) => isNumbered(call) || call.kind === "chmod" || injection !== undefined);
  const injected = calls.findIndex(({ injection }) => injection !== undefined);
  const start = Math.max(
    0,
    Math.min(calls.length - MAX_CALLS, injected === -1 ? Infinity : injected - CALLS_BEFORE_FAULT),
  );
  const events: FailureEvent[] = [];
  const add = (kind: FailureEvent["kind"], ...text: Line): void => void events.push({ kind, text });
  if (where.fault?.run === "restart") add("omitted", msg`After the workload, the library is opened again:`);
  if (where.fault?.run === "again")
    add("omitted", msg`The workload runs a second time, on the files that it has left:`);
  if (start > 0) add("omitted", msg`… ${start} earlier calls`);
  let told = calls[start]?.saved ?? 0;
  const settled =
    first?.settled === true ? recording.saves.findLastIndex(({ changes }) => changes < point.changes) : -1;
  const explainSaves = (count: number): void => {
    for (; told < count; told++) {
      add("saved", msg`saved ${describeValue(recording.saves[told]?.value)}`);
      if (told === settled) add("saved", msg`a while later, all of this has reached the disk`);
    }
  };
  let place: string | undefined;
  for (const recorded of calls.slice(start, start + MAX_CALLS)) {
    const { call, callers, injection, saved } = recorded;
    explainSaves(saved);
    const [caller] = callers();
    if (caller !== undefined && caller !== place) add("place", sourceLine(caller));
    place = caller;
    const torn =
      recorded === calls.at(-1) && point.torn !== undefined && point.isCovered
        ? msg`cut off after ${point.torn} bytes`
        : undefined;
    const remark = torn ?? (injection && describeInjection(injection));
    const text = [describeCall(call, nameOf), ...(remark === undefined ? [] : [" ← ", remark])];
    events.push({ kind: "call", text, ...(isNumbered(call) ? { call: recorded.calls } : {}) });
  }
  const later = calls.length - start - MAX_CALLS;
  if (later > 0) add("omitted", msg`… and ${later} more`);
  else explainSaves(point.acknowledged);
  for (const crash of describeCrashes(where, afterFault)) add("crash", crash);
  return events;
}

function* describeCrashes(where: Failure["where"], afterFault: Failure["afterFault"]): Generator<Translatable> {
  const [first, second] = where.crashes;
  const name = (isKill: boolean): Translatable => (isKill ? msg`the process is killed` : msg`the power fails`);
  if (first !== undefined || afterFault !== undefined)
    yield name(first?.state === undefined && afterFault !== "power loss");
  if (second !== undefined)
    yield msg`check begins to recover, and at its call ${second.calls}, ${name(second.state === undefined)}`;
  if (where.resumed === true) yield msg`check recovers, and the workload runs again`;
}

function describeInjection(injection: InjectedFault): Translatable {
  if ("most" in injection) return msg`only ${injection.most} bytes fit on the disk`;
  return injection.error === "EIO" ? msg`fails with an I/O error` : msg`fails: the disk is full`;
}

/** Returns the place of a call with the text of its line. */
function sourceLine(caller: string): string {
  const [, file = caller, line = ""] = /^(.*):(\d+)$/.exec(caller) ?? [];
  const short = shortenSourcePath(file);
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
