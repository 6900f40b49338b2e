import type { LocalHost } from "../../host/host.ts";
import type { TraceEvent, TraceValue, Events, NoFields } from "../../host/trace.ts";
import type { Role } from "./topology.ts";

/** The events of the single node and of the building blocks, and those that mean the same in several designs. */
export type CommonEvent = Events<{
  "node-ready": { role?: string; member?: string; term?: number; applied?: number };
  "node-failed": { reason: string };
  /**
   * `after` is the last entry before the epoch. `follows` is the epoch before it, in designs whose epochs number their
   * entries in common. A user's design may report any value as its epoch.
   */
  "epoch-began": { epoch: TraceValue; after?: number; follows?: number | undefined };
  "role-changed": { role: string; term: number; leader: string | undefined; reason: string | undefined; last: number };
  /** `nodes` lists those whose replies formed the quorum. */
  "quorum-answered": { call: string; nodes: string };
  "disk-full": { reason: string };
  "disk-failed": { reason: string };
  "database-opened": { database: string; sequence: number };
  "database-close-failed": { code?: string; reason: string };
  "get-failed": { key: string; file: string | undefined; version: number | undefined; code: string };
  "control-refused": { reason: string };
  "message-dropped": { from: string; reason: string; detail: string | undefined };
  /** A line that a program printed, on standard error unless `stream` is given, or a design on its console. Only recorded runs have it. */
  "program-logged": { line: string; level?: "warn" | "error" | undefined; stream?: "stdout" };
  /** In a run with several programs, each start of a node or of a client program names its file by one of these three. */
  "program-started": { program: string };
  "old-build-started": { program: string };
  "new-build-started": { program: string };
  /** A user's handler has read a field that no operation has, at this FILE:LINE. Only recorded runs have it. */
  "unknown-field-read": { field: string; known: string; place: string };
  /** A WASI program has answered with an error that has a text. Only recorded runs have it. */
  "program-erred": { op: string; key: string; text: string };
  /** A client program has printed a note, such as its SQL, about the operation that is open. Only recorded runs have it. */
  "client-note": { text: string };
  /**
   * A client program has printed an error or a refusal for the operation on `key`, or has ended before its result. Only
   * recorded runs have these two.
   */
  "program-reported-error": { key: string; text: string };
  "program-ended-early": { key: string; text: string };
  /**
   * An adapter has sent a request to a server, or has got a reply. An error of PostgreSQL has its SQLSTATE and the
   * server's own message. Only recorded runs have these two.
   */
  "server-asked": { callId: number; request: string; text: string };
  "server-replied": { callId: number; request: string; text: string; sqlState?: string; sqlError?: string };
  /** An adapter has its result from the server of another node, as after a redirect. Only recorded runs have it. */
  "answer-relayed": { node: string; callId: number };
  /**
   * What an adapter has made of the last reply for a client's operation: a result, or none. Only recorded runs have
   * these two.
   */
  "adapter-returned": { client: string; callId: number; exchange: string; returned: string };
  "adapter-undecided": { client: string; callId: number; exchange: string };
  /** A program did not get a feature. This is traced at most once while a process starts, and once while it serves. */
  "feature-refused": { feature: string; isServing: boolean };
  /**
   * A server has survived the failure of a `part`: a "handler", a "thread" or a "process". `frames` shows the innermost of its
   * functions, and `stack` has a line for each that is known. Older traces lack the part.
   */
  "handler-panicked": { part?: string; error: string; frames: string; stack?: string };
  /**
   * A program has reported for the first time in a run that one of its assertions is broken. `assertion` is the id,
   * `statement` the message, and `details` is JSON or "".
   */
  "program-assertion-broken": {
    assertion: string;
    statement: string;
    type: string;
    file: string;
    lineNumber: number;
    function: string;
    details: string;
  };
  /** The functions in which a compiled program has just crashed or panicked, innermost first. Only recorded runs have it. */
  "program-stack": { frames: string };
  /** A program ended by itself. `status` is missing after a trap or a signal; `panic` is the first line of its panic. */
  "program-ended": { status: number | undefined; panic: string | undefined; signal?: string; fatal?: string };
  /** The system calls that had failed last when a program ended or hung. Only recorded runs have these two. */
  "last-failed-call": { call: string };
  "earlier-failed-call": { call: string };
  /**
   * At the end of a recorded run, a program has long failed to listen on its `port`. Without a port, it listens, but has
   * answered no request for that long.
   */
  "program-hangs": { waitedNs: number; port?: number };
  /**
   * Where such a program waits: a thread in a system `call`, or several `threads`; JavaScript at a `place`; or an event loop
   * for its `timers` and `sockets`.
   */
  "program-waits": {
    call?: string;
    frames?: string;
    threads?: number;
    place?: string;
    timers?: number;
    sockets?: number;
  };
  /** A graceful stop has sent its signal to a program. */
  "program-signalled": { signal: string };
  /** A graceful stop ends the standard input of a program instead, after the operations that have arrived. */
  "input-closing": NoFields;
  "client-hung-up": NoFields;
  /** A program has ended without a crash after either. `status` is missing if a signal has ended it. */
  "program-exited": { signal: string | undefined; status: number | undefined };
  /** The operator of an adapter has sent a request, or has got a reply. Only recorded runs have these two. */
  "operator-asked": { node: string; text: string };
  "operator-answered": { node: string; text: string };
  "operator-unanswered": { node: string; exchange: string };
  /** That operator tells a step in its own words. */
  "operator-reported": { text: string };
  "operator-stops": { node: string };
  "operator-restarts": { node: string };
  /** It restarts a node with the arguments, variables and files that `text` lists. */
  "operator-reconfigures": { node: string; text: string };
  /** The machine of a node is up, but the operator has stopped its server. */
  "start-withheld": NoFields;
  /** An operator names either a `step` of a procedure, or a whole `action` with its `outcome`. */
  "operator-step": {
    step?: string;
    action?: string;
    subject: string;
    outcome?: string;
    code?: string;
    reason?: string;
  };
}>;

/** What a user's design asks of the building blocks. Only recorded runs have these events, most with a content. */
export type BlockEvent = Events<{
  /** `after` is the length of the dropped prefix, if there is one. */
  "log-opened": { entries: number; after?: number };
  /** `first` counts from 1. */
  "log-appended": { first: number; entries: number; sync: boolean };
  "log-shortened": { length: number; dropped: number };
  "log-prefix-dropped": { length: number };
  "values-opened": NoFields;
  "values-saving": NoFields;
  "values-saved": NoFields;
  "call-unanswered": { call: string; to: string; code: string };
  "state-reported": NoFields;
}>;

/** What the building blocks tell invariants through `Host.witness`. */
export type BlockStatement = ReportStatement | LogStatement;

/** A node has called `report`, or has started. */
export interface ReportStatement {
  readonly kind: "block-report";
  readonly role: Role;
  readonly fields: Readonly<Record<string, TraceValue>>;
  readonly changes: Readonly<Record<string, TraceValue>>;
}

/** The log of `openLog` now consists of its first `kept` entries, and then the added ones. */
export interface LogStatement {
  readonly kind: "block-log";
  readonly kept: number;
  readonly added: readonly { readonly payload: Uint8Array }[];
  /** Whether the log was opened or reset. The first `kept` entries are then only in a snapshot. */
  readonly isNew: boolean;
}

/** Tells a recorder which numbers a WASI program gets in place of a client's key and values. */
export interface NumberingExhibit {
  readonly kind: "numbering";
  readonly operation: object;
  /** The request that the program gets. Its fields have the same names as those of the operation. */
  readonly request: object;
}

/** Traces an event that a design has declared. `host.trace` accepts any event, because users' designs call it too. */
export type Tracer<Event extends TraceEvent> = (host: Pick<LocalHost, "trace">, event: Event | CommonEvent) => void;

/** Returns the function through which a built-in design traces its events. */
export function createTracer<Event extends TraceEvent>(): Tracer<Event> {
  return (host, event) => host.trace(event);
}

export const trace = createTracer<CommonEvent>();
