/**
 * Defines facts, the typed statements of which a story consists, such as "node-2 received this message late". Only `words/` turns facts
 * into sentences, so the order of steps and the pictures depend on a fact's kind and fields, and never on its wording.
 */
import type { Message } from "../../host/text/message.ts";
import type { Harm } from "../../runs/judge/data-outcome.ts";
import type { ContentValue } from "../contents/contents.ts";
import type { StoryRecord } from "../facts/events.ts";
import type { HeldState } from "../facts/held-data.ts";
import type { CopyFact } from "./missed/facts.ts";
import type { ProgramFact } from "./on-the-way/facts.ts";
import type { ProtectionFact } from "./protection/facts.ts";
import type { StateFact } from "./chains/facts.ts";

/** A fact that adds something to another one, such as how long a fault lasted, has that one in its field `event`. */
export type Fact = (CommonFact | CopyFact | StateFact | ProtectionFact | ProgramFact) & {
  /** The indexes of the records that show it, besides the record of its step. */
  readonly evidence?: readonly number[];
};

export type FactOf<Kind extends Fact["kind"]> = Extract<Fact, { readonly kind: Kind }>;

/** The event of a record, which may have happened on several machines at once. */
export type EventFact = Readonly<{ kind: "event"; hosts: readonly string[]; data: StoryRecord["data"] }>;

/** A client's change of a key. The value of a deletion is `NOTHING`, and only a write and an element have another. */
export type Change = Readonly<{
  kind: "change";
  of: "write" | "element" | "increment" | "other";
  key: string;
  value: string;
}>;

/** What a message or a write to a file contains. */
export type Content = Readonly<{
  kind: "content";
  /** The event of a message, which has its type. */
  data?: StoryRecord["data"] | undefined;
  carries: readonly Change[];
  body: ContentValue | undefined;
}>;

export type Received = Readonly<{
  kind: "received";
  host: string;
  from: string;
  content: Content;
  /** Present if the message arrived late or for the second time, `age` after it was sent. */
  manner: "late" | "repeated" | undefined;
  age: number;
  /** What the node had before, as far as an earlier fact does not give that. */
  state?: Readonly<
    Partial<Pick<HeldState, "reported" | "values">> & { log?: Readonly<{ length: number; last: Content | undefined }> }
  >;
  /** The length of the node's log at the truncation that followed, if it had changed since the arrival. */
  lengthAtCut?: number | undefined;
  decision?: EventFact | undefined;
}>;

/** How an adapter or a client program came to the result of an operation. */
export type Reply =
  | Readonly<{ kind: "reply"; exchange: string; asked?: string }>
  | Readonly<{ kind: "client-problem"; problem: "program-reported-error" | "program-ended-early"; text: string }>;

/** A read that lacks a change: one that was acknowledged `age` before it, or one that an earlier read has returned. */
export type OldAnswer = Readonly<{ host: string; key: string; shown: string }> &
  Readonly<{ kind: "seen-stale"; age: number } | { kind: "seen-older"; value: string }>;

/** What came of running a plan on another design. */
export type Rerun = Readonly<{
  kind: "rerun";
  topology: string;
  /** With "allows" and "beyond", the run still has `harm`, and the design allows it or excuses it. */
  outcome: "holds" | "cures" | "read-primary-cures" | "allows" | "beyond";
  harm?: Harm;
  /** The harm that has taken the place of the cured one. */
  other?: Harm | undefined;
  /** A design that holds only because it promises less. */
  weaker?: Rerun | undefined;
}>;

export type CommonFact =
  | Rerun
  | EventFact
  | Change
  | Content
  | Received
  | Reply
  | OldAnswer
  | Readonly<
      /** What a checker has found, or a scenario has pointed out. */
      | { kind: "reported"; message: Message }
      | { kind: "answer"; host: string; data: StoryRecord["data"]; reply: Reply }
      | { kind: "clock-stops"; host: string }
      | { kind: "clock-goes-on"; host: string; lasted: number }
      | { kind: "why-clock-stopped"; why: Fact; host: string; lasted: number }
      | { kind: "outage"; isOfReads: boolean; all: number; unanswered: number }
      | { kind: "slowest"; lasted: number; others: number; reads: number }
      | { kind: "whole-run"; all: number }
      | { kind: "first-counted" }
      | { kind: "own-files"; hazard: "manifest" | "compaction" }
    >;

/**
 * The fields of facts, of trace events and of checkers' findings that name machines. A value does not tell that, because a
 * user's key may be named like a machine. The tests of stories fail if another field names a machine.
 */
export const MACHINE_FIELDS: ReadonlySet<string> = new Set(
  `host hosts from to node peer client other writer successor deleter sender senders server primary standby holder holders
  candidate leader rivals asked side otherSide subject processName otherProcessName`.split(/\s+/),
);

/** Returns a fact and all facts within it. */
export function listParts(fact: Fact): Fact[] {
  const inner = listValues(fact, (name) => name !== "data" && name !== "body");
  return [fact, ...inner.filter(isFact).flatMap(listParts)];
}

export function isFact(value: unknown): value is Fact {
  return typeof value === "object" && value !== null && "kind" in value;
}

/** Returns the machines that a fact is about. */
export function machinesIn(fact: Fact, machines: readonly string[]): string[] {
  const named = listParts(fact).flatMap((part) => {
    const own = "message" in part ? part.message.params : "data" in part ? part.data : {};
    return [part, own ?? {}].flatMap((fields) => listValues(fields, (name) => MACHINE_FIELDS.has(name)));
  });
  return [...new Set(named)].flatMap((each) => machines.find((machine) => machine === each) ?? []);
}

/** Returns the values of some fields, with the items of a list in its place. */
function listValues(fields: object, isWanted: (name: string) => boolean): unknown[] {
  return Object.entries<unknown>({ ...fields }).flatMap(([name, value]) => (isWanted(name) ? value : []));
}

/** Whether two facts state the same, whichever records show them. */
export function isSameFact(one: Fact, other: Fact): boolean {
  const state = (fact: Fact): string =>
    JSON.stringify(fact, (name, value: unknown) => (name === "evidence" ? undefined : value));
  return one.kind === other.kind && state(one) === state(other);
}

export function evidenceOf(fact: Fact): number[] {
  return listParts(fact).flatMap(({ evidence = [] }) => evidence);
}
