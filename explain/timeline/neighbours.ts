import type { TraceRecord } from "../../sim/trace.ts";
import { causalFuture, causalPast } from "../facts/causality.ts";
import type { IndexedRun } from "./indexed-run.ts";
import { filesIn } from "./mentions.ts";
import { isRoutineMessage } from "../facts/traffic.ts";

/** The maximum number of causes, and of effects, to list. */
const MAX_LISTED = 5;

/** Returns the nearest records in the causal past or future of a record, beginning with the nearest. */
export function findNeighbours(run: IndexedRun, record: number, side: "causes" | "effects"): number[] {
  const own = run.messages.byRecord[record];
  // The effects of a message are those of its arrival, and not whatever else its sender went on to do.
  const origin = run.at((side === "causes" ? undefined : run.packetAt(record)?.ended) ?? record);
  const events = (side === "causes" ? causalPast : causalFuture)(run.source.causes, origin.event);
  const step = side === "causes" ? -1 : 1;
  const direct = side === "causes" ? run.triggerOf(own?.sent ?? record) : own && run.replyTo(own);
  const isAboutFiles = filesIn(run, origin).length > 0 || run.harms.has(record);
  const explains = (other: TraceRecord): boolean => {
    const message = run.packetAt(other.index);
    if (run.isBookkeeping(other)) return false;
    // An election is explained by the votes that a node received, and not by the file calls that made them durable.
    if (message === undefined)
      return !("path" in other.data) || isAboutFiles || run.contents.of(other.index)?.writes !== undefined;
    // A message that was sent in the same step as a cause is no cause itself, unless its arrival is one.
    const counts = other.index === (side === "causes" ? message.ended : message.sent);
    return counts && (message === direct || !isRoutineMessage(other));
  };
  const found = side === "causes" && own?.ended === record ? [own.sent] : [];
  for (let at = origin.index + step; at in run.records && found.length < MAX_LISTED; at += step) {
    const other = run.at(at);
    if (events[other.event] === 1 && explains(other)) found.push(run.packetAt(at)?.sent ?? at);
  }
  return found;
}
