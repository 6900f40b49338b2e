/**
 * Defines `Holdings`, which says how far a change had got on each node at each moment, and so explains a missing or stale value.
 * Example: when x = 1 was acknowledged, node-1 had synced it, node-2 had only received it, and node-3 had nothing.
 */
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import type { StoryRecord } from "../../facts/events.ts";
import type { CrashKind } from "../../facts/outages.ts";
import type { Leadership } from "../../facts/leaderships.ts";
import type { ToldRun } from "../told-run.ts";
import type { Change } from "../fact.ts";

/** "received" and "applied" say nothing about a store's files, whereas "unwritten" says that they lack the change. */
const HELD = ["synced", "unsynced", "unwritten", "received", "applied"] as const;

/**
 * Each of these states an absence, so a source may give it only from a complete record.
 *
 * - "ignored": only replaced leaders have sent the change, and the store has never written it.
 * - "passed": the store has never written the change, but has written what another store sent after it.
 * - "seen": the store has got it only while it served a client or looked the key up, and has not written it.
 * - "pending": the store applies it later, so it may have it in a log already.
 */
const LACKED = ["replaced", "lost", "ignored", "passed", "seen", "pending", "unapplied", "unstored", "none"] as const;

/** "overtaken" means that the store has a later change of the key in its place, and so lacks nothing. */
export const HOLDING_STATES = [...HELD, "overtaken", ...LACKED, "unknown"] as const;

export type HoldingState = (typeof HOLDING_STATES)[number];

export interface CopyLoss {
  /** The record that shows the loss, or one next to it if it has left none. */
  readonly record: StoryRecord;
  readonly time: number;
  /** "file-call" means that the record is the call which has destroyed the last copy. */
  readonly how: CrashKind | "restart" | "truncation" | "new-data" | "removal" | "file-call";
  /** What the store had just before. */
  readonly stage?: HoldingState | undefined;
}

export interface Holding {
  readonly host: string;
  readonly state: HoldingState;
  /** Present in the state "lost". */
  readonly loss?: CopyLoss;
  /** Present if the change is in the store's log, but not in the data that reads see. */
  readonly isOnlyLogged?: true;
  /** The older value that the store has put in the place of the change. */
  readonly instead?: string;
}

/** A source of facts: the samples of a model, the versions that its trace shows, or the bytes of real servers. */
export interface Holdings {
  readonly change: RecordedOperation;
  /** What facts call the change. */
  readonly name: Change;
  readonly stores: readonly string[];
  readonly leaderships: readonly Leadership[];
  at(host: string, record: StoryRecord): Holding;
}

/** How a store has answered an operation. */
export interface Answer {
  /** The asked node, or the leader to which that has passed the operation on. */
  readonly host: string;
  /** The arrival of the operation there, and the sending of the answer. */
  readonly request: StoryRecord;
  readonly answer: StoryRecord;
  /** The sending of the answer to the client. */
  readonly reply: StoryRecord;
}

/** A store shows a state that lacks a change. */
export interface Miss {
  readonly run: ToldRun;
  readonly holdings: Holdings;
  /** Since when the change must not be missing: its acknowledgement, a read that returned it, or its first use. */
  readonly promise: Answer;
  readonly promisedBy: "acknowledged" | "returned" | "applied";
  readonly answer: Answer;
  /** The record at which it counts what the answering store had. */
  readonly shownAt: StoryRecord;
  /** Present if a comparison of replicas shows the state, and not a read. */
  readonly isCompared?: boolean;
  /** Whether the change is still missing at the end of the run. */
  readonly isLasting: boolean;
}

export function isLasting({ by, laterValues }: RecordedOperation): boolean {
  return by === "verifier" && !laterValues?.length;
}

export function isHeld({ state }: Holding): boolean {
  return HELD.some((each) => each === state);
}

export function isLacked({ state }: Holding): boolean {
  return LACKED.some((each) => each === state);
}

export function listHoldings(holdings: Holdings, at: StoryRecord): Holding[] {
  return holdings.stores.map((host) => holdings.at(host, at));
}
