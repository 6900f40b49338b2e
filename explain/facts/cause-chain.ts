/** The one walk from a step of the simulator back through the steps that scheduled it. */
import { partitionPoint } from "../../host/partition-point.ts";
import { MILLISECOND } from "../../host/time.ts";
import { is, isHeard, type StoryRecord } from "./events.ts";
import { isSync } from "./file-calls.ts";

export interface CausalTrace {
  readonly records: readonly StoryRecord[];
  /** Returns the steps on which a step depends. The first one has scheduled it. */
  causesOf(event: number): ArrayLike<number>;
}

/** A step of a node, which may have left no record. With an `index`, the step's later records do not count. */
export type Moment = Pick<StoryRecord, "host" | "event" | "time"> & { readonly index?: number };

/**
 * A node reacts to a message within this time, not counting its waits for the disk. The chain also leads from a message
 * to the timers that were set while it was handled, and so to all later rounds of a loop.
 */
const MAX_REACTION = 50 * MILLISECOND;

/** The chain of an idle loop has no record at which to end. */
const MAX_HOPS = 200;

/** Yields the records of a step and of the steps that scheduled it, also across machines, the nearest first. */
function* walkBack(trace: CausalTrace, { event }: Moment): Generator<StoryRecord> {
  const { records } = trace;
  let step: number | undefined = event;
  for (let hops = 0; step !== undefined && hops < MAX_HOPS; hops++) {
    const current: number = step;
    const end = partitionPoint(records, (record) => record.event <= current);
    for (let at = end - 1; records[at]?.event === current; at--) yield records[at] as StoryRecord;
    step = trace.causesOf(current)[0];
  }
}

/** Returns the records that led to a moment without a pause, back to a client's request or a start. The nearest is first. */
export function chainBehind(trace: CausalTrace, moment: Moment, endsWith?: (record: StoryRecord) => boolean) {
  const chain: StoryRecord[] = [];
  let waited = 0;
  for (const record of walkBack(trace, moment)) {
    if (record.index > (moment.index ?? Infinity)) continue;
    const later = chain.at(-1);
    const isAfterDisk = later !== undefined && isSync(later);
    const isAfterNetwork = later !== undefined && is(later, "message-delivered");
    if (!isAfterDisk && !isAfterNetwork) waited += (later ?? moment).time - record.time;
    if (waited >= MAX_REACTION) break;
    chain.push(record);
    if (is(record, "client-invoked", "host-started") || endsWith?.(record) === true) break;
  }
  return chain;
}

/** Finds the arrival of the message to which a node was reacting; undefined if it acted by itself. */
export function arrivalBehind(trace: CausalTrace, moment: Moment): StoryRecord | undefined {
  const arrivalAt = (record: StoryRecord | undefined): StoryRecord | undefined => {
    if (record === undefined || record.index === moment.index) return undefined;
    return isHeard(record) ? record : findFirstMessage(trace, record, moment);
  };
  const last = chainBehind(trace, moment, (record) => arrivalAt(record) !== undefined).at(-1);
  const arrival = arrivalAt(last);
  return arrival?.host === moment.host ? arrival : undefined;
}

/**
 * The task that a connection has started reads a message that is already there: one that arrived together with the
 * connection, or one that was sent together with it and arrived while the task was still starting.
 */
function findFirstMessage(trace: CausalTrace, opening: StoryRecord, { index = Infinity, time }: Moment) {
  if (!is(opening, "message-delivered") || opening.data.packet !== "ack") return undefined;
  const { records } = trace;
  const sending = trace.causesOf(opening.event)[0];
  const end = partitionPoint(records, (record) => record.time <= time);
  return records
    .slice(opening.index, Math.min(end, index))
    .filter((record) => isHeard(record) && record.host === opening.host && record.data.from === opening.data.from)
    .find((record) => record.time === opening.time || trace.causesOf(record.event)[0] === sending);
}
