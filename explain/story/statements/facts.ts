/** Declares the facts about the statements that programs sent to a database, such as a statement that failed or whose reply was lost. */
import type { Fact } from "../fact.ts";
import type { Selection } from "./select-transactions.ts";

export type Connection = Readonly<{ server: string; client: string; number: number }>;

type Sent = Partial<Connection> & Readonly<{ statement: string; returned: string | undefined; isReplyLost: boolean }>;

/** What a row of an interleaving shows besides a statement and its result. */
export type RowFact = Readonly<
  | { kind: "statement-fate"; fate: "unanswered" | "undelivered-request" | "undelivered-reply" }
  | { kind: "statement-fate"; fate: "waits"; lasted: number }
  | { kind: "statement-fate"; fate: "closed" | "broken"; host: string }
  | { kind: "transaction-step"; step: "append" | "read" | "read-unknown"; key: string; value: string }
>;

export type StatementFact =
  | RowFact
  | (Sent & Readonly<{ kind: "statement"; how: "alone" | "committed" | "uncommitted" | "to-standby" }>)
  /** `count` of `all` connections end in such a statement. */
  | (Sent & Readonly<{ kind: "connections-stuck"; how: "unanswered" | "open"; count: number; all: number }>)
  | Readonly<
      | { kind: "connections-silent"; client: string | undefined; lasted: number }
      | { kind: "statement-failed"; host: string; to: string; statement: string; code: string; error: string }
      /** Without `delay`, the reply was lost. */
      | { kind: "reply-disturbed"; host: string; to: string; statement: string; delay: number | undefined }
      /** A read that a standby has answered, `age` after the primary had committed a change of its key. */
      | { kind: "standby-asked" | "why-standby-lagged"; standby: string; primary: string; key: string; age: number }
      /** `one` and `other` are the labels of the first two transactions. */
      | { kind: "transactions"; pattern: Selection["pattern"]; one: string; other: string }
      /** Who has sent a transaction. */
      | ({ kind: "transaction-source" } & Partial<Connection>)
      | { kind: "labelled"; event: Fact; transaction: number }
      /** `needsOrder` is true if the cycle has an edge of real time, or of the order of a client. */
      | { kind: "seen-cycle"; transactions: readonly number[]; needsOrder: boolean }
    >;
