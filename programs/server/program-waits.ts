/** Puts into events and words where a program waits that makes no progress, and which of its calls have failed last. */

import type { CommonEvent } from "../../topologies/definition/events.ts";
import type { FailedCall, ProgramWait } from "../program.ts";
import { excerpt } from "./maelstrom/protocol.ts";

const SHOWN_FRAMES = 3;
const SHOWN_FAILURES = 2;
const SHOWN_IN_MESSAGE = 3;

type WaitEvent = Extract<CommonEvent, { kind: "program-waits" }>;

/** Returns one event for all threads that wait at the same place. */
export function listWaitEvents(waits: readonly ProgramWait[]): WaitEvent[] {
  const events = new Map<string, WaitEvent>();
  for (const wait of waits) {
    const event = createWaitEvent(wait);
    const key = JSON.stringify(event);
    const earlier = events.get(key);
    events.set(key, earlier === undefined ? event : { ...event, threads: (earlier.threads ?? 1) + 1 });
  }
  return [...events.values()];
}

/** Returns the events of the last failures, in their order. A call that was repeated counts once. */
export function listFailureEvents(calls: readonly FailedCall[]): CommonEvent[] {
  const texts = calls.map(({ name, code, text }) => excerpt(text ?? `${name}(…) = -1 ${code}`));
  return texts
    .filter((text, at) => texts.lastIndexOf(text) === at)
    .slice(-SHOWN_FAILURES)
    .map((call, at, all) => ({ kind: at === all.length - 1 ? "last-failed-call" : "earlier-failed-call", call }));
}

/** Returns the calls that a program keeps trying. One that has failed only once seldom explains why it hangs. */
export function keepRepeated(calls: readonly FailedCall[]): FailedCall[] {
  return calls.filter((call) => calls.some((other) => other !== call && other.text === call.text));
}

/**
 * Returns the words for a first start, which has no story. They are part of a report, so they leave out what only a
 * recorded run knows.
 */
export function describeWaits(waits: readonly ProgramWait[]): string {
  const places = listWaitEvents(waits).flatMap(({ call, frames }) =>
    call === undefined ? [] : [call, frames ?? []].flat().join(" ← "),
  );
  return places.length === 0 ? "" : `; it waits in ${places.slice(0, SHOWN_IN_MESSAGE).join(", and in ")}`;
}

/** Like {@link describeWaits}, for the last failed call. */
export function describeLastFailure(calls: readonly FailedCall[]): string {
  const last = calls.at(-1);
  return last === undefined ? "" : `; its last failed system call was ${last.name}, with ${last.code}`;
}

function createWaitEvent(wait: ProgramWait): WaitEvent {
  if (!("call" in wait)) return { kind: "program-waits", ...wait };
  const frames = wait.frames.slice(0, SHOWN_FRAMES).map((name) => excerpt(name, 100));
  return { kind: "program-waits", call: excerpt(wait.call), ...(frames.length > 0 && { frames: frames.join(" ← ") }) };
}
