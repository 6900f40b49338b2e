/** Declares the facts that a story can state about the values and states of nodes, such as "two replicas differ in key x". */
import type { TraceValue } from "../../../host/trace.ts";
import type { Holding, Replica } from "../../facts/lineage.ts";
import type { Content, EventFact, Fact, FactOf, Reply } from "../fact.ts";

/** A replica's value of a key has changed. `isUndone` says that the new value is an older version than `before`. */
export type Stored = Replica &
  Readonly<{ kind: "stored"; key: string; value: string; before: string; how: Holding["how"]; isUndone: boolean }>;

/** Two replicas have different values: at the same entry, or else at the end of the run. They may be the same node. */
export type Differ = Replica &
  Readonly<{ kind: "differ"; other: string; key: string; value: string; otherValue: string; entry?: number }>;

/** A field that a node reports, without the parts of its path that only say where a design keeps it. */
export type Field = Readonly<{ name: string; value: TraceValue }>;

/** Some fields have changed in the step `kernelEvent`. After a restart, `before` is from before the node went down. */
export type FieldsChanged = Replica &
  Readonly<{
    kind: "fields-changed";
    kernelEvent: number;
    isRestart: boolean;
    fields: readonly (Field & { readonly before: TraceValue })[];
  }>;

/** What a node reports. One that has no role need not be down: it may still recover its data. */
export type State = Readonly<{ kind: "state"; host: string; isDown: boolean; role?: string; fields: readonly Field[] }>;

/**
 * `other` has sent its peers `otherSum` for an acknowledged increment, and `host` has then sent a sum that lacks it.
 * `sender` is present if `host` did so on a message that this node had sent before the operation began.
 */
type OlderSum = Readonly<Record<"host" | "other" | "key", string>> &
  Readonly<{ kind: "older-sum"; sum: number; otherSum: number; isRead: boolean; sender: string | undefined }>;

type NamedMessage = Readonly<{ name: string; from: string; to: string }>;

/** The parts of {@link Interrupted}. A procedure is named by its first message, and by the action that began it. */
export type ProcedureFact =
  | (NamedMessage & Readonly<{ kind: "procedure"; action: string | undefined }>)
  | (NamedMessage & Readonly<{ kind: "procedure-step" }>)
  | Readonly<{ kind: "procedure-event"; event: EventFact }>
  | Readonly<{ kind: "later-action"; action: string; hosts: readonly string[] }>
  | Readonly<{ kind: "later-takeover"; host: string; evidence: readonly number[] }>;

/** A fault that the finding needs came at a step of a procedure. A fault of messages has no `hosts`. */
export type Interrupted = Readonly<{
  kind: "interrupted";
  procedure: ProcedureFact;
  step: ProcedureFact;
  fault: string;
  hosts: readonly string[];
  isBegunAgain: boolean;
  /** What has relied on the procedure since. */
  later: readonly ProcedureFact[];
  evidence: readonly number[];
}>;

export type StateFact =
  | Interrupted
  | ProcedureFact
  /** A power loss has left a log with `kept` of the entries that it `had`. */
  | Readonly<{ kind: "log-cut"; host: string; had: number; kept: number }>
  | FieldsChanged
  | State
  | Stored
  | Differ
  | Readonly<
      /** The outcome of a call is unknown. */
      | { kind: "unsure"; event: Fact; code: string; problem: Reply | undefined }
      /** `areEqual` is false if the events are only of one kind, such as the timeouts of different entries. */
      | { kind: "times"; event: EventFact; count: number; areEqual: boolean }
      /** Without an `answer`, no message from `to` has arrived since the first of the requests. */
      | { kind: "asks"; host: string; to: string; request: Content; count: number; answer: Content | undefined }
      | { kind: "with-states"; event: FactOf<"reported">; states: readonly State[] }
      | { kind: "role-taken"; host: string; role: string; isRestart: boolean }
      /** `other` still has the leading role that the node of `event` takes. */
      | { kind: "role-shared"; event: Fact; other: string }
      | { kind: "observed-leader"; host: string; epoch: number }
      | { kind: "observed-entry"; host: string; index: number; entry: string }
      | { kind: "why-threw"; host: string; task: string; error: string; place: string | undefined }
      | { kind: "why-reordered"; host: string; other: string; key: string }
      /** A read has a change of several keys at `otherKey`, and lacks it at `key`. */
      | { kind: "why-torn" | "why-half-stored"; key: string; otherKey: string }
      | OlderSum
      | { kind: "why-twice"; host: string; key: string; value: string }
      | { kind: "why-refused-but-stored"; host: string; key: string; code: string }
      | { kind: "why-refused-but-read"; key: string; shown: string; code: string }
      | { kind: "why-changed-meanwhile"; client: string; key: string; shown: string; value: string }
    >;
