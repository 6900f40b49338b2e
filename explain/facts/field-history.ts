import type { TraceValue } from "../../host/trace.ts";
import type { CoreInspection } from "../../topologies/raft/core/inspection.ts";
import type { RaftFields } from "../../topologies/raft/events.ts";
import type { NodeState } from "../../topologies/definition/topology.ts";
import type { WalStreamFields } from "../../topologies/wal-stream/events.ts";

/** A path that code names. Most paths are only shown, and may lead to anything that a user's design reports. */
export type StatePath =
  | keyof NodeState
  | `fields.${keyof (RaftFields & WalStreamFields)}`
  | `core.${keyof CoreInspection}${"" | `.${string}`}`;

/** One field of a node's state has changed. */
export interface FieldChange {
  /** The number of the kernel event that changed it. */
  readonly event: number;
  /** The true time of that event, which may have left no record in the trace. */
  readonly time: number;
  readonly host: string;
  /** The path to the field, such as "role", "fields.term" or "groups.2.core.vote". */
  readonly path: string;
  readonly before: TraceValue;
  /** Undefined also if the field is gone, as all are when the node stops. */
  readonly after: TraceValue;
}

/** Invariants read more than `fields`, but nothing deeper than this. */
const MAX_DEPTH = 6;

/** The last known state of a field. Once it has held an object, only changes of its members are recorded. */
interface Field {
  readonly path: string;
  /** The value as it was last found, which may be an object. */
  found: unknown;
  value: TraceValue;
  members: Map<string, Field> | undefined;
}

/**
 * Records every change of the plain data in the nodes' states, including what a design adds for its own invariants. Instances
 * of classes are left out: they lead into the whole program.
 */
export class FieldHistory {
  readonly changes: FieldChange[] = [];
  private readonly known = new Map<string, Field>();
  private running = new Set<string>();
  private event = 0;
  private time = 0;
  readonly only: "roles" | undefined;

  constructor(only?: "roles") {
    this.only = only;
  }

  /**
   * Call this between two steps.
   *
   * @param event the number of the last step
   * @param ran the host whose code ran in it
   */
  sample(event: number, time: number, ran: string | undefined, states: ReadonlyMap<string, NodeState>): void {
    this.event = event;
    this.time = time;
    for (const host of new Set([...this.running, ...states.keys()])) {
      const state = states.get(host);
      if (host !== ran && (state !== undefined) === this.running.has(host)) continue;
      const field = this.known.get(host) ?? newField(this.only === "roles" ? "role" : "");
      this.known.set(host, field);
      this.update(field, this.only === "roles" ? state?.role : state, host, 0);
    }
    this.running = new Set(states.keys());
  }

  private update(field: Field, found: unknown, host: string, depth: number): void {
    // This runs for every field after every step, and nearly all of them are unchanged.
    if (typeof found !== "object" && Object.is(found, field.found)) return;
    field.found = found;
    const { path, value: before } = field;
    const members = depth < MAX_DEPTH ? membersOf(found) : undefined;
    if (members === undefined && field.members === undefined) {
      const after = (field.value = leafOf(found));
      if (!Object.is(before, after))
        this.changes.push({ event: this.event, time: this.time, host, path, before, after });
      return;
    }
    const known = (field.members ??= new Map<string, Field>());
    const isMap = members instanceof Map;
    for (const name of isMap ? members.keys() : Object.keys(members ?? {})) {
      if (!known.has(name)) known.set(name, newField(path === "" ? name : `${path}.${name}`));
    }
    for (const [name, each] of known) this.update(each, isMap ? members.get(name) : members?.[name], host, depth + 1);
  }
}

function newField(path: string): Field {
  return { path, found: undefined, value: undefined, members: undefined };
}

function membersOf(value: unknown): Map<string, unknown> | Record<string, unknown> | undefined {
  if (typeof value !== "object" || value === null) return undefined;
  if (value instanceof Map) return new Map([...value].map(([name, member]) => [String(name), member]));
  if (Array.isArray(value)) {
    const items = value as readonly ({ readonly id?: unknown } | null)[];
    if (items.every((item) => typeof item !== "object")) return undefined;
    return new Map(items.map((item, at) => [typeof item?.id === "string" ? item.id : String(at), item]));
  }
  return Object.getPrototypeOf(value) === Object.prototype ? (value as Record<string, unknown>) : undefined;
}

function leafOf(value: unknown): TraceValue {
  if (typeof value === "string" || typeof value === "number" || typeof value === "boolean") return value;
  if (!(Array.isArray(value) || value instanceof Set)) return undefined;
  const items = [...(value as Iterable<unknown>)];
  return items.length === 0 || items.some((item) => typeof item === "object") ? undefined : items.join(" ");
}

/** Returns the field in which a replica reports the last entry that it has applied. */
export function appliedPath(group: number | undefined): string {
  return `${group === undefined ? "" : `groups.${group}.`}${"fields.applied" satisfies StatePath}`;
}
