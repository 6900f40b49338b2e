import type { EngineEvent } from "../engine/base/events.ts";
import type { TraceEvent, TraceValue, Events, NoFields } from "../host/trace.ts";
import type { DiskEvent } from "../sim/fs/disk-events.ts";
import type { MachineEvent } from "../sim/machine.ts";
import type { NetworkTraceEvent } from "../sim/network/network-events.ts";
import type { BlockEvent, CommonEvent } from "../topologies/definition/events.ts";
import type { ReplicationEvent } from "../topologies/replication/events.ts";
import type { ScopeLabel } from "../topologies/serving/scoped-host.ts";
import type { StoredKind } from "../topologies/operations/stored-values.ts";
import type { FamilyEvent } from "../topologies/families.ts";

/** If `op` is "custom", `call` has the name, the key and the arguments of an operation of a user's workload. */
type Call = Readonly<{ process: number; op: string; key: string | undefined; call?: string | undefined }>;
type Stored = Readonly<{ space: StoredKind; key: string; value: string; sequence: number; synced?: boolean }>;

/** The events of what a run puts around a design: clients, faults, operators, services and the recorder. */
export type HarnessEvent = Events<{
  "client-invoked": Call & { value: TraceValue };
  "client-answered": Call & { value: TraceValue; node: string | undefined };
  "client-refused": Call & { outcome: string; code: string; node: string | undefined };
  "fault-began": { fault: string; clockStepNs?: number; ppm?: number; program?: string };
  /** A process is about to be killed, because it has not ended in time after the signal of a graceful stop. */
  "stop-overdue": { waited: number };
  "fault-ended": { fault: string; program?: string };
  /** A node is about to be restarted, because nothing has started this program again since a fault killed it. */
  "program-not-restarted": { program: string };
  "operator-done": { subject: string };
  "operator-refused": { subject: string; code: string; reason: string };
  /** The verifier has given up waiting for a healed node that is not ready, or that answers no read. */
  "node-still-starting": { node: string };
  "node-still-silent": { node: string; code: string };
  "node-session-expired": { node: string };
  /** At the end of a stalled run, a node of a user's design has been waiting at this FILE:LINE for a long time. */
  "still-waiting": { place: string; waitedNs: number };
  /** At the end of a stalled run, the clients of a user's design have not begun, for lack of a primary. */
  "no-primary-reported": NoFields;
  /** A user's code has read a field that a promise does not have, at this FILE:LINE. */
  "promise-read": { field: string; place: string };
  "mark-reached": { mark: string };
  "key-stored": Stored & { caller?: string | undefined };
  "key-replayed": Stored;
  /** A decision may have any reasons. These are the ones that stories and pictures read. */
  decided: { decision: string; outcome: string; command?: string; index?: number; keys?: string; grants?: string };
}>;

type DesignEvent = CommonEvent | BlockEvent | ReplicationEvent | FamilyEvent;

/** A node adds to its events which of its databases, groups or parts they come from. */
type WithOrigin<Event> = Event extends unknown
  ? Event & Omit<ScopeLabel & { readonly database?: string }, keyof Event>
  : never;

/**
 * Every declared event. A user's design may trace other kinds, or these kinds with other fields, so a judge still
 * checks the type of a value before it computes with it.
 */
export type RunEvent = WithOrigin<
  DesignEvent | EngineEvent | MachineEvent | DiskEvent | NetworkTraceEvent | HarnessEvent
>;

/** A failed disk call has any kind that ends in "-failed", which would make a misspelt kind with that ending valid. */
type NamedEvent = Exclude<RunEvent, { readonly injected: boolean }>;
type FieldOf<Event> = Event extends unknown ? keyof Event : never;
type OfKind<Event extends TraceEvent, Kind> = Event extends unknown
  ? Kind extends Event["kind"]
    ? Event & { readonly kind: Kind }
    : never
  : never;

/** Gives each event of a union the fields of the others as undefined, so that they can be read without a check. */
export type Padded<Event, All = Event> = Event extends unknown
  ? Event & Partial<Record<Exclude<FieldOf<All>, keyof Event>, undefined>>
  : never;

export type TraceKind = NamedEvent["kind"];
export type EventField = FieldOf<RunEvent>;
export type EventOf<Kind extends TraceKind> = Padded<OfKind<NamedEvent, Kind>>;

/** Whether an event has one of these kinds. After the check, only the fields of these kinds can be read. */
export function isEvent<Kind extends TraceKind>(event: TraceEvent, ...kinds: readonly Kind[]): event is EventOf<Kind> {
  return kinds.includes(event.kind as Kind);
}

/** Returns an event as the union of the declared ones, for a `switch` over its kind. Allow for other kinds there. */
export function asDeclared(event: TraceEvent): NamedEvent {
  return event as NamedEvent;
}

/** Reads a field that events of many kinds have, such as `key`. If the kind is known, prefer {@link isEvent}. */
export function eventField(event: TraceEvent | undefined, field: EventField): TraceValue {
  return event?.[field];
}
