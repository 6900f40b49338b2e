import { fieldsOf } from "../../host/message-name.ts";
import type { EventOf } from "../../runs/events.ts";
import { valueLabel } from "../../runs/plans/plan.ts";
import type { NumberingExhibit } from "../../topologies/definition/events.ts";
import type { Pair } from "./stored-pairs.ts";
import { shownOperation } from "./shown-operations.ts";

/** The keys and values that clients have used so far. They tell a client's data from a design's own. */
export class ClientDataFinder {
  /** Whether each key is a register, whose values have labels, rather than a counter, set, account or list. */
  readonly isRegister = new Map<string, boolean>();
  readonly deleted = new Set<string>();
  /** The keys to which each label was written. Most labels have one. */
  readonly keysOfLabel = new Map<string, string[]>();
  /** What the numbers stand for that a WASI program gets. */
  readonly numberedKeys = new Map<unknown, string>();
  readonly numberedLabels = new Map<unknown, string>();
  /** Whether the operations are those of a user's workload, so that an "add" in a message is not the built-in one. */
  hasCustomOperations = false;
  private longestLabel = 0;

  noteInvoked(event: EventOf<"client-invoked">): void {
    this.hasCustomOperations ||= event.op === "custom";
    for (const key of keysOfCall(event)) this.isRegister.set(key, shownOperation(event.op).label !== undefined);
    for (const { key, value } of writesOfCall(event)) {
      if (value === null) this.deleted.add(key);
      else this.noteLabel(key, value);
    }
  }

  noteNumbering({ operation, request }: NumberingExhibit): void {
    for (const [field, number] of Object.entries(request)) {
      const text = fieldsOf(operation)[field];
      if (typeof number !== "number" || typeof text !== "string") continue;
      if (field === "key") this.numberedKeys.set(number, text);
      else this.numberedLabels.set(number, valueLabel(text));
    }
  }

  /** Returns the longest known label that ends at this position of a text. */
  labelBefore(text: string, end: number): string | undefined {
    for (let start = Math.max(0, end - this.longestLabel); start < end; start++) {
      if (this.keysOfLabel.has(text.slice(start, end))) return text.slice(start, end);
    }
    return undefined;
  }

  private noteLabel(key: string, label: string): void {
    const keys = this.keysOfLabel.get(label) ?? [];
    if (!keys.includes(key)) this.keysOfLabel.set(label, [...keys, key]);
    this.longestLabel = Math.max(this.longestLabel, label.length);
  }
}

type ClientCall = EventOf<"client-invoked" | "client-answered" | "client-refused">;

export function keysOfCall({ op, key }: ClientCall): string[] {
  if (typeof key !== "string" || key === "") return [];
  return shownOperation(op).compact === undefined ? [key] : key.split(" ");
}

/** Returns the value of a register that a client writes or has read. */
export function writesOfCall({ op, key, value }: ClientCall): Pair[] {
  const label = shownOperation(op).label?.(typeof value === "string" ? value : undefined);
  return typeof key === "string" && label !== undefined ? [{ key, value: label }] : [];
}
