import type { TraceEvent } from "../../host/trace.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { hasTrait } from "../facts/event-kinds.ts";
import type { FieldChange } from "../facts/field-history.ts";
import { isHandshake } from "../facts/traffic.ts";
import { withoutAbout } from "../wording/message-name.ts";
import { fieldText } from "../wording/record-message.ts";
import { withMountedPaths } from "../facts/mounted-path.ts";

/**
 * - `input`: something that happened to a machine, such as the arrival of a message or a fault.
 * - `effect`: something that the simulator saw it do: a message, a call on a disk, the answer to a client.
 * - `event`: something that its own code traced.
 * - `state`: a field of its state changed. `data.kind` is the field's path, with `before` and `after`.
 */
type ActType = "input" | "effect" | "event" | "state";

/** One thing that a machine did or that happened to it. It is plain data, because another build may record it. */
export interface Act {
  readonly type: ActType;
  readonly host: string;
  readonly time: number;
  /** The number of the kernel event. */
  readonly step: number;
  /** The index of its trace record; for a state, that of the last record before it. */
  readonly record: number;
  /** The index of the input or effect of the same machine from which the scheduler led to it; -1 if there is none. */
  readonly parent: number;
  readonly data: TraceEvent;
}

/** Lists the acts of a run in their order. @param causeOf returns the kernel event that scheduled one */
export function actsOf(
  records: readonly TraceRecord[],
  changes: readonly FieldChange[],
  causeOf: (event: number) => number | undefined,
): Act[] {
  const acts: Act[] = [];
  /** For each kernel event, the last act that can be a parent, in it or in the events that scheduled it. */
  const latest: number[] = [-1];
  const parentIn = (step: number, host: string, type: ActType): number => {
    while (latest.length <= step) latest.push(latest[causeOf(latest.length) ?? 0] ?? -1);
    let parent = latest[step] ?? -1;
    // Whether a node traces something before or after it sends a message in the same step makes no difference.
    while (type !== "effect" && acts[parent]?.step === step && acts[parent]?.type === "effect")
      parent = acts[parent]?.parent ?? -1;
    return type !== "input" && acts[parent]?.host === host ? parent : -1;
  };
  const states = whileRunning(changes);
  let next = 0;
  const addStates = (until: number, record: number): void => {
    for (let change; (change = states[next]) !== undefined && change.event < until; next++) {
      const { event: step, time, host, path: kind, before, after } = change;
      acts.push({
        type: "state",
        host,
        time,
        step,
        record,
        parent: parentIn(step, host, "state"),
        data: { kind, before, after },
      });
    }
  };
  for (const record of records) {
    const { index, host, time, event: step, data } = record;
    addStates(step, Math.max(0, index - 1));
    if (record.incarnation === 0 && (hasTrait(data.kind, "uncompared") || isHandshake(data))) continue;
    const type = typeOf(record);
    const parent = parentIn(step, host, type);
    if (type === "effect" || (type === "input" && hasTrait(data.kind, "trigger"))) latest[step] = acts.length;
    acts.push({ type, host, time, step, record: index, parent, data: plain(withoutAbout(withoutLayout(record))) });
  }
  addStates(Infinity, records.length - 1);
  return acts;
}

/** Gives the calls on a disk the paths by which a program knows its files, which its story uses too. */
export function withProgramPaths(acts: readonly Act[], mountPoint: string): Act[] {
  return acts.map((act) =>
    act.type === "effect" || act.type === "input" ? { ...act, data: withMountedPaths(act.data, mountPoint) } : act,
  );
}

/** One more file shifts the numbers of all later inodes, and an older build records neither those nor ranges. */
function withoutLayout({ incarnation, data }: TraceRecord): TraceEvent {
  if (incarnation > 0 || data["inode"] === undefined) return data;
  const { inode: _inode, ranges: _ranges, ...rest } = data;
  return rest;
}

function typeOf({ incarnation, data: { kind } }: TraceRecord): ActType {
  if (incarnation > 0) return /^client-(invoked|answered|refused)$/.test(kind) ? "effect" : "event";
  // Incarnation 0 marks the simulator's records, but also what a node reports to its recorder, such as a decision.
  return hasTrait(kind, "effect") ? "effect" : hasTrait(kind, "input") ? "input" : "event";
}

/** Leaves out that all fields of a node vanish when it stops. */
function whileRunning(changes: readonly FieldChange[]): FieldChange[] {
  const placeOf = ({ event, host }: FieldChange): string => `${event} ${host}`;
  const stops = new Set(changes.filter(({ path, after }) => path === "role" && after === undefined).map(placeOf));
  return changes.filter((change) => !stops.has(placeOf(change)));
}

/** Turns the values that are no primitives into text. A design in plain JavaScript can trace any value. */
function plain(data: TraceEvent): TraceEvent {
  const isPlain = (value: unknown): boolean => ["string", "number", "boolean", "undefined"].includes(typeof value);
  if (Object.values(data).every(isPlain)) return data;
  const fields = Object.entries(data).map(([name, value]) => [name, isPlain(value) ? value : fieldText(value)]);
  return Object.fromEntries(fields) as TraceEvent;
}
