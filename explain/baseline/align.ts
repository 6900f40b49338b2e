import type { TraceEvent, TraceValue } from "../../host/trace.ts";
import type { Act } from "./acts.ts";
import { MILLISECOND } from "../../host/time.ts";
import type { CoreInspection, PeerInspection } from "../../topologies/raft/core/inspection.ts";
import type { ReplicaState } from "../../topologies/sharded/inspection.ts";
import type { WalStreamNodeState } from "../../topologies/wal-stream/node.ts";
import type { LeaseState } from "../../topologies/wal-stream/supervised/supervisor.ts";

/** The acts of one run, each with its counterpart in the other. */
export interface AlignedRun {
  readonly acts: readonly Act[];
  /** The label of each act, with clock readings and sizes; undefined if the other run never has its event or field. */
  readonly exact: readonly (string | undefined)[];
  /** Whether an act is compared as a decision. Settings, clocks and what only one run can trace are not. */
  readonly counts: readonly boolean[];
  /** The index of the same act in the other run: the same thing, on the same machine, for the same parent. Else -1. */
  readonly match: readonly number[];
}

/** Finds for each act of two runs the same one in the other, whatever its time and its order among unrelated acts. */
export function align(one: readonly Act[], other: readonly Act[]): [AlignedRun, AlignedRun] {
  const [ours, theirs] = [vocabularyOf(one), vocabularyOf(other)];
  const changing = new Set([...changingFields(one), ...changingFields(other)]);
  const clocks = findClockFields([...one, ...other]);
  const numbers = new Map<string, number>();
  const identify = (acts: readonly Act[], known: ReadonlySet<string>) => {
    const exact = acts.map((act) => labelOf(act, known));
    const counts = acts.map(
      ({ type, data: { kind } }, at) =>
        exact[at] !== undefined && (type !== "state" || (changing.has(kind) && !clocks.has(kind))),
    );
    const repeats = new Map<string, number>();
    const ids: number[] = [];
    for (const [at, { host, parent }] of acts.entries()) {
      const name = `${host} ${ids[parent]} ${exact[at]?.replaceAll(INCIDENTAL, "~")}`;
      repeats.set(name, (repeats.get(name) ?? 0) + 1);
      const nth = `${name} ${repeats.get(name)}`;
      if (!numbers.has(nth)) numbers.set(nth, numbers.size);
      ids.push(numbers.get(nth) as number);
    }
    return { acts, exact, counts, ids, places: new Map(ids.map((id, at) => [id, at])) };
  };
  const [left, right] = [identify(one, theirs), identify(other, ours)];
  const matched = ({ acts, exact, counts, ids }: typeof left, { places }: typeof left): AlignedRun => {
    const match = ids.map((id, at) => (exact[at] === undefined ? -1 : (places.get(id) ?? -1)));
    return { acts, exact, counts, match };
  };
  return [matched(left, right), matched(right, left)];
}

/** Durations and clock readings in nanoseconds, random names, and the size of a packet. */
const INCIDENTAL = /(?<=Ns=)[\d.-]+|\d{7,}(\.\d+)?|(?<=\|bytes=)\d+(?=\|.*packet=)/g;
/** These fields are not compared: packets and ports are numbered in order of time, so any delay changes them. */
const COUNTED: ReadonlySet<string> = new Set(["number", "local", "peer"]);

/** Removes the numbers from a text, and leaves its wording. */
export function wordingOf(text: string): string {
  return text.replaceAll(/\d+/g, "#");
}

/** Names an event. Decisions share one kind and a build may trace only some, so the decision's name is added. */
export function eventOf({ kind, decision }: TraceEvent): string {
  return decision === undefined ? kind : `${kind} ${String(decision)}`;
}

/** Returns the kinds, fields and texts that occur in a run. */
function vocabularyOf(acts: readonly Act[]): Set<string> {
  const words = new Set<string>();
  for (const { type, data } of acts) {
    if (type === "state") words.add(`state ${wordingOf(data.kind)}`);
    for (const [name, value] of Object.entries(data)) {
      if (type === "event") words.add(`event ${eventOf(data)} ${name}`);
      if (typeof value === "string") words.add(`text ${wordingOf(value)}`);
    }
  }
  return words;
}

/** Returns the fields that take more than one value on some node. The others are settings. */
function changingFields(acts: readonly Act[]): string[] {
  return acts.flatMap(({ type, data }) => (type === "state" && data["before"] !== undefined ? data.kind : []));
}

/**
 * Returns the label by which an act is compared. It uses only the events, fields and texts that the other run has too
 * (`known`), so that added tracing or new wording does not count as a difference.
 */
function labelOf({ type, data }: Act, known: ReadonlySet<string>): string | undefined {
  const { kind } = data;
  const isData = type === "effect" && /^(client|key)-/.test(kind);
  const worded = (value: TraceValue): string =>
    typeof value !== "string" || isData || known.has(`text ${wordingOf(value)}`)
      ? String(value)
      : `?${value.match(/\d+/g)?.join(" ") ?? ""}`;
  if (type === "state") return known.has(`state ${wordingOf(kind)}`) ? `${kind}=${worded(data["after"])}` : undefined;
  if (type === "event" && !known.has(`event ${eventOf(data)} kind`)) return undefined;
  const isCompared = (name: string): boolean =>
    name !== "kind" &&
    data[name] !== undefined &&
    (type === "event" ? known.has(`event ${eventOf(data)} ${name}`) : !COUNTED.has(name));
  const fields = Object.keys(data).filter(isCompared).sort();
  return [kind, ...fields.map((name) => `${name}=${worded(data[name])}`)].join("|");
}

/** The members of the built-in designs' states that only measure how time passes. */
const DECLARED: ReadonlySet<string | undefined> = new Set([
  ...(["now", "longestSilence"] satisfies (keyof CoreInspection)[]),
  ...(["heardAt", "freshAt"] satisfies (keyof PeerInspection)[]),
  "now" satisfies keyof LeaseState,
  "ticked" satisfies keyof WalStreamNodeState,
  "traced" satisfies keyof ReplicaState,
]);

/**
 * Returns the paths of the fields that hold a time, and so differ between two runs that decide alike. A user's design
 * declares no types, so one of its `fields` counts as a clock if it advances like a reading in nanoseconds.
 */
function findClockFields(acts: readonly Act[]): Set<string> {
  const clocks = new Set<string>();
  for (const { type, data } of acts) {
    if (type !== "state") continue;
    const { kind: path, before, after } = data;
    const advances =
      typeof before === "number" && typeof after === "number" && before > 0 && after - before >= MILLISECOND;
    if (DECLARED.has(path.split(".").at(-1)) || (path.startsWith("fields.") && advances)) clocks.add(path);
  }
  return clocks;
}
