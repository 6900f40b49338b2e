import { isEvent, eventField } from "../../runs/events.ts";
import type { Act } from "./acts.ts";

/**
 * One act can influence another if the later steps of machines and the messages between them lead from it to the other.
 */

/** Returns for each machine the last time at which it could still influence what some machines were at a moment. */
export function pastOf(acts: readonly Act[], hosts: readonly string[], time: number): Map<string, number> {
  const until = new Map(hosts.map((host) => [host, time]));
  const received = new Set<unknown>();
  for (const { host, time: at, data } of acts.toReversed()) {
    if (at > time) continue;
    if (isEvent(data, "message-delivered") && until.has(host)) received.add(data.number);
    if (isEvent(data, "message-sent") && received.has(data.number) && !until.has(host)) until.set(host, at);
  }
  return until;
}

/**
 * Returns for each machine the first time at which it could have been influenced by what one machine did at a moment.
 */
export function futureOf(acts: readonly Act[], origin: string, time: number): Map<string, number> {
  const from = new Map([[origin, time]]);
  const sent = new Set<unknown>();
  for (const { host, time: at, data } of acts) {
    if (at < time) continue;
    if (isEvent(data, "message-sent") && from.has(host)) sent.add(data.number);
    if (isEvent(data, "message-delivered") && sent.has(data.number) && !from.has(host)) from.set(host, at);
  }
  return from;
}

/** A step is followed back through at most this many acts, across machines. */
const MAX_HOPS = 16;

/** Returns the acts of some trace records, and those that lead directly to them, by their indexes. */
export function leadingTo(acts: readonly Act[], records: readonly number[]): Set<number> {
  const steps = new Set<number>();
  for (const record of records) {
    let act = acts.find((each) => each.record === record && each.type !== "state");
    for (let hops = 0; act !== undefined && hops < MAX_HOPS; hops++) {
      const { step, parent, data } = act;
      steps.add(step);
      const isItsSending = (each: Act): boolean =>
        isEvent(each.data, "message-sent") && each.data.number === eventField(data, "number");
      act = isEvent(data, "message-delivered") ? acts.find(isItsSending) : acts[parent];
    }
  }
  return new Set(acts.flatMap(({ step }, at) => (steps.has(step) ? at : [])));
}
