/** The value of a field in a trace event. Only immutable types that print the same on every platform are allowed. */
export type TraceValue = string | number | boolean | undefined;

/** An event that a node or a machine reports about itself. Each layer declares its own union of events. */
export interface TraceEvent {
  /** What happened, in kebab-case: "flush-finished", "became-leader". */
  readonly kind: string;
  readonly [field: string]: TraceValue;
}

/** Makes a union of events from a table that gives the fields of each kind. */
export type Events<Table> = { [Kind in keyof Table]: Readonly<{ kind: Kind } & Table[Kind]> }[keyof Table];

/** In a table of {@link Events}: the event has nothing but its kind. */
export type NoFields = unknown;

/** The values on which a decision rests, by name. A name that ends in "Ns" is that of a duration in nanoseconds. */
export type Reasons = Readonly<Record<string, TraceValue>>;

/** What a node has decided. The other fields are its reasons. */
export interface Decision extends TraceEvent {
  readonly kind: "decided";
  /** The question, in kebab-case: "vote". */
  readonly decision: string;
  /** The answer, in kebab-case: "refused". */
  readonly outcome: string;
}

export function isDecision(event: TraceEvent): event is Decision {
  return event.kind === "decided" && typeof event["decision"] === "string" && typeof event["outcome"] === "string";
}
