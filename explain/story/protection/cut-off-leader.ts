/** Tells an unacknowledged write from the trace alone, for a compiled program, which has no record of copies. */
import { clueAt, endOf, faultClues, storyMessage, Weight } from "../clues.ts";
import type { StoryRecord } from "../../facts/events.ts";
import { findStoppedMessages } from "../steps/stopped-messages.ts";
import type { Protection, SafeRun } from "./protection.ts";
import { findOvertakenWrites } from "./requests.ts";

/** Finds a write that reached a leader whose messages no longer got to its successor, and that it did not acknowledge. */
export function findCutOffLeader(run: SafeRun, outages: readonly StoryRecord[]): Protection | undefined {
  const isStruck = ({ host, index }: StoryRecord): boolean =>
    outages.some((outage) => outage.host === host && outage.index < index);
  for (const { operation, arrival, reply, takeover } of findOvertakenWrites(run, isStruck)) {
    const { host, time } = arrival;
    const [lost] = findStoppedMessages(run, arrival, takeover.host, takeover.time);
    if (lost === undefined) continue;
    const key = operation.key ?? "";
    const params = { host, key, successor: takeover.host, operation: operation.index, requestRecord: arrival.index };
    return {
      titles: ["leader-cut-off"],
      clues: [
        ...faultClues(run, [host], time, time, Weight.ESSENTIAL).slice(0, 1),
        ...clueAt(arrival, Weight.ESSENTIAL),
        // This step shows that the leader was cut off, whatever the message carried.
        { record: lost, weight: Weight.IMPORTANT, protects: reply === undefined },
        ...clueAt(takeover, Weight.ESSENTIAL),
        ...clueAt(reply, Weight.IMPORTANT).map((clue) => ({ ...clue, protects: true })),
        ...clueAt(endOf(run, operation), Weight.ESSENTIAL),
      ],
      why: storyMessage("held-back-write", params),
      keys: [key],
    };
  }
  return undefined;
}
