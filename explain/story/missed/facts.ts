/** Declares the facts about the copies of a change and why an answer lacks the change, for simulated designs and real servers alike. */
import type { CopyChange } from "../../facts/copy-record.ts";
import type { Change, Content, EventFact, Received } from "../fact.ts";
import type { Bearing } from "../steps/stopped-messages.ts";
import type { CopyLoss, HoldingState } from "./holdings.ts";

export type Lead = Readonly<{ kind: "lead"; epoch: number | undefined; isTerm: boolean; isPrimary: boolean }>;

export type TookOver = Readonly<{
  kind: "took-over";
  host: string;
  leader: Lead;
  /** Whether the node had led just before, or had led this epoch before. */
  isAgain: boolean;
  lacks: Change | undefined;
  /** The nodes that still regard themselves as leaders. */
  rivals: readonly string[];
}>;

/** A real server writes to a file. `fields` quotes what it writes. */
export type Wrote = Readonly<{ kind: "wrote"; host: string; path: string; fields: string; isSynced: boolean }>;

/** The servers whose messages reached a node during a read. If all were sent before the read arrived, `age` is positive. */
export type Heard = Readonly<{ kind: "heard"; host: string; senders: readonly string[]; age?: number }>;

type StepFact =
  | Lead
  | TookOver
  | Wrote
  | Heard
  | Readonly<
      /** A node of a model has a change in the entry of its log, or under a key of its database, or in both. */
      | ({ kind: "has-copy"; host: string; change: Change } & Pick<CopyChange, "copy" | "entry" | "storedAs">)
      /** `syncedAfter` is undefined if no sync has made the change durable. */
      | { kind: "wrote-copy"; host: string; change: Change; path: string; position: number; syncedAfter?: number }
      | { kind: "with-fields"; event: CopyFact; fields: string }
      | { kind: "has-other"; host: string; key: string; old: string }
      | { kind: "lost"; host: string; change: Change; how: NonNullable<CopyChange["lostBy"]> }
      | { kind: "removes-copy"; event: EventFact; change: Change }
      /** A store answers the arrival of a change, perhaps while that is still unwritten or unsynced. */
      | {
          kind: "replied";
          host: string;
          to: string;
          content: Content;
          change: Change;
          early?: "unwritten" | "unsynced";
        }
      | { kind: "earlier-reply"; event: Received }
      | { kind: "stopped"; event: EventFact; bearing: Exclude<Bearing, "no-payload">; change: Change }
      | { kind: "steps-down"; host: string; leader: Lead }
      | { kind: "sends-answer" | "read-arrives"; host: string; client: string }
      | { kind: "checks-file"; host: string; file: string }
      | { kind: "in-table"; host: string; change: Change }
    >;

export type Had = Readonly<{ kind: "had"; hosts: readonly string[]; state: HoldingState; isDown: boolean }>;

/** What the stores had of a change when `host` answered for it. Its evidence is that answer. */
export type Holders = Readonly<{
  kind: "holders";
  host: string;
  change: Change;
  when: "acknowledged" | "returned" | "shown-early" | "applied" | "refused";
  groups: readonly Had[];
  evidence: readonly number[];
}>;

/** A node has answered although its lead had ended: `age` after it stepped down, or after `successor` took over. */
export type Deposed = Readonly<{
  kind: "deposed";
  host: string;
  act: "acknowledged" | "returned" | "answered";
  how: "as-replaced" | "after-stepping-down" | "in-later-lead";
  leader: Lead;
  next?: Lead;
  successor?: string;
  age?: number;
}>;

/** A node has taken over upon the answer to `asked`, although it had since sent `latest`. */
type OutdatedAnswer = Readonly<{
  kind: "outdated-answer";
  host: string;
  from: string;
  asked: Content;
  latest: Content;
}>;

/** Why a node lacks a change that was promised. */
export type Cause =
  | Deposed
  | OutdatedAnswer
  | Readonly<
      /** `when` is relative to the promise, and "got-later" means that the stores did not have the change then. */
      | ({
          kind: "copies-lost";
          hosts: readonly string[];
          when: "earlier" | "later" | "got-later";
          path: string;
        } & Pick<CopyLoss, "how" | "stage">)
      /** Stores with the change have granted the request after which `host` took over without it. */
      | { kind: "voted"; host: string; senders: readonly string[]; request: Content }
      /** A store has written what came after the change. Without `later`, it had got the change too. */
      | { kind: "skipped"; host: string; from: string; later?: Change }
      | { kind: "not-kept"; event: Received; state: "unstored" | "unapplied" }
      /** A new leader has the change, but answers without it `age` after its takeover. */
      | { kind: "new-leader"; host: string; age: number }
      /** A store has heard from none that had the change. `from` sent the last message that it got, `age` before its answer. */
      | { kind: "out-of-touch"; host: string; from?: string; age?: number; isPaused?: boolean }
      /** A store that was away has heard from one with the change, `age` before its answer. Only it has the change `own`. */
      | { kind: "not-caught-up"; host: string; from: string; age: number; own: Change | undefined }
      /** A node has acknowledged a change upon a message that was sent `age` before the request arrived. */
      | { kind: "early-confirmation"; host: string; from: string; age: number }
      | { kind: "shared-epoch"; host: string; other: string; epoch: number; vote?: OutdatedAnswer }
      | { kind: "sent-nothing"; writer: string; host: string }
      | { kind: "overwritten"; host: string; old: string }
      /** `purge` is a write about the key that no client had asked for. */
      | { kind: "older-came"; host: string; from: string; older: Change; isWritten: boolean; purge?: Wrote | undefined }
    >;

/** How the miss came to light. */
export type Outcome =
  | Heard
  | Readonly<
      | { kind: "led-without"; host: string; leader: Lead; isBeforePromise: boolean }
      /** `asked` is present if the client has asked another node, which has passed the read on. */
      | {
          kind: "shown-without";
          host: string;
          state: HoldingState | "only-logged";
          isCompared: boolean;
          asked?: string;
        }
    >;

/** A node has answered two leaders of one epoch. `write` is its last one before a restart in between. */
export type AnsweredBoth = Readonly<{ kind: "answered-both"; host: string; isRestarted: boolean; write?: Wrote }>;

export type OldFiles =
  | "table-skipped"
  | "not-looked"
  | "old-epoch"
  | "cached"
  | "log-behind"
  | "only-in-log"
  | "older-files";

type WhyFact = Readonly<
  /** Its evidence is the takeover or the answer that lacks the change. */
  | { kind: "missed"; promise: Holders; cause: Cause | undefined; outcome: readonly (Outcome | Deposed)[] }
  | { kind: "why-never-stored"; key: string }
  | { kind: "old-files"; how: OldFiles; host: string; writer: string; change: Change; file: string; age: number }
  | {
      kind: "wrong-group";
      how: "copy-missing" | "other-group" | "old-owner";
      host: string;
      change: Change;
      group: string;
      otherGroup: string;
    }
  | { kind: "two-leaders"; host: string; other: string; epoch: number; support: readonly CopyFact[] }
  | { kind: "supported"; host: string; senders: readonly string[] }
  /** A store has handled a change twice. `between` is what may have made it forget the first time. */
  | { kind: "repeated"; twice: readonly CopyFact[]; between: CopyFact | undefined }
  | { kind: "got-twice"; host: string; change: Change; from: string; other: string; age: number }
  | { kind: "wrote-twice"; host: string; change: Change; path: string; isAnew: boolean }
  | { kind: "took-over-between"; host: string; leader: Lead }
  | { kind: "restarted-between"; host: string }
  | { kind: "kept-summary"; host: string; key: string; path: string }
>;

export type CopyFact = StepFact | Had | Holders | Cause | Outcome | AnsweredBoth | WhyFact;
