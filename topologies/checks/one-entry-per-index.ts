import { compareBytes } from "../../engine/base/bytes.ts";
import { Codec } from "../../host/codec.ts";
import type { TraceEvent } from "../../host/trace.ts";
import { decodeKeyEntry } from "../blocks/log.ts";
import { misuseError } from "../blocks/misuse.ts";
import type { LogStatement } from "../definition/events.ts";
import { previewValue } from "../operations/preview-value.ts";
import type { Speaker, StepInvariant } from "../definition/step-invariant.ts";
import { ReportWatch, type NodeReport, type ReportCheck } from "./report-invariant.ts";

const USAGE = "oneEntryPerIndex";

/**
 * All nodes commit the same entry at an index, also after a restart. It compares all fields of the entries of `openLog`
 * up to the index in `report({ commit })`. A design that keeps its entries in another way reports each one as it
 * applies it: `report({ applied: index, appliedEntry: text })`.
 */
export const oneEntryPerIndex: StepInvariant = {
  name: "one-entry-per-index",
  watch: () => new ReportWatch(new CommittedEntries()),
};

/** A node has committed an entry. The entry is its encoding in the log, or what the node has reported for it. */
interface Observation {
  readonly host: string;
  readonly time: number | undefined;
  readonly entry: Uint8Array | string | number;
}

/** What is known about a running node. */
interface NodeLog {
  /** The entries by their index. Those of a dropped prefix stay, because a node may report their commit afterwards. */
  entries: (Uint8Array | undefined)[];
  commit: number;
  /** The entries up to this index have been compared, or are only in a snapshot. */
  compared: number;
}

class CommittedEntries implements ReportCheck {
  private readonly first = new Map<number, Observation>();
  private readonly logs = new Map<string, NodeLog>();
  /** If nodes report their entries, a position in their logs need not be an index, so the logs are ignored. */
  private areEntriesReported = false;

  get hasObserved(): boolean {
    return this.first.size > 0;
  }

  reported({ host, fields, changes, time }: NodeReport): TraceEvent | undefined {
    const { applied, appliedEntry } = changes;
    if (appliedEntry !== undefined) return this.applied(applied, appliedEntry, host, time);
    if (this.areEntriesReported) return undefined;
    const { commit = 0 } = fields;
    if (!Number.isSafeInteger(commit)) throw misuseError(USAGE, "a whole number in report({ commit })", commit);
    const log = this.logOf(host);
    log.commit = Number(commit);
    return this.compareCommitted(log, host, time);
  }

  logChanged({ kept, added, isNew }: LogStatement, { host, time }: Speaker): TraceEvent | undefined {
    if (this.areEntriesReported) return undefined;
    const log = this.logOf(host);
    if (isNew) log.entries = [];
    log.entries.length = kept + 1;
    for (const { payload } of added) log.entries.push(payload);
    log.compared = isNew ? kept : Math.min(log.compared, kept);
    // An entry that replaces a committed one is committed at once.
    return this.compareCommitted(log, host, time);
  }

  private applied(index: unknown, entry: unknown, host: string, time: number | undefined): TraceEvent | undefined {
    if (typeof index !== "number") throw misuseError(USAGE, "an index in report({ applied, appliedEntry })", index);
    if (typeof entry !== "string" && typeof entry !== "number")
      throw misuseError(USAGE, "a string or a number as the reported appliedEntry", entry);
    if (!this.areEntriesReported) this.first.clear();
    this.areEntriesReported = true;
    return this.compare(index, { host, time, entry });
  }

  private logOf(host: string): NodeLog {
    const log = this.logs.get(host) ?? { entries: [], commit: 0, compared: 0 };
    this.logs.set(host, log);
    return log;
  }

  private compareCommitted(log: NodeLog, host: string, time: number | undefined): TraceEvent | undefined {
    while (log.compared < Math.min(log.commit, log.entries.length - 1)) {
      const index = ++log.compared;
      const violation = this.compare(index, { host, time, entry: log.entries[index] as Uint8Array });
      if (violation !== undefined) return violation;
    }
    return undefined;
  }

  private compare(index: number, second: Observation): TraceEvent | undefined {
    const first = this.first.get(index);
    if (first === undefined) this.first.set(index, second);
    const texts = first && describeDifference(first.entry, second.entry);
    if (first === undefined || texts === undefined) return undefined;
    const [otherEntry, entry] = texts;
    const since = first.time !== undefined && { otherTime: first.time };
    const kind = first.host === second.host ? "invariant-entry-changed" : "invariant-two-entries";
    return { kind, host: second.host, other: first.host, index, entry, otherEntry, ...since };
  }
}

/** Returns a short text for each of two entries; undefined if they are equal. */
function describeDifference(one: Observation["entry"], other: Observation["entry"]): string[] | undefined {
  if (typeof one !== "object" || typeof other !== "object")
    return one === other ? undefined : [String(one), String(other)];
  if (compareBytes(one, other) === 0) return undefined;
  // Equal entries have different bytes if their fields were set in another order.
  const codec = new Codec();
  const entries = [one, other].map((payload): Record<string, unknown> => ({ ...decodeKeyEntry(codec, payload) }));
  const names = [...new Set(entries.flatMap((entry) => Object.keys(entry)))];
  const differing = names.filter((name) => new Set(entries.map((entry) => canonicalText(entry[name]))).size > 1);
  if (differing.length === 0) return undefined;
  const previews = entries.map((entry) => previewValue(entry));
  if (new Set(previews).size > 1) return previews;
  // The previews have cut off the difference.
  return entries.map((entry) => differing.map((name) => `${name}: ${canonicalText(entry[name])}`).join(", "));
}

/** Returns a text that is the same for equal plain values, whatever the order of their fields. */
function canonicalText(value: unknown): string {
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value !== "object" || value === null) return String(value);
  if (Array.isArray(value)) return `[${value.map(canonicalText).join(", ")}]`;
  const fields = Object.entries(value).map(([name, field]) => `${name}: ${canonicalText(field)}`);
  return `{ ${fields.sort().join(", ")} }`;
}
