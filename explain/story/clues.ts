/** Defines clues, the trace records that may become steps of a story, and the causal chain that collects the clues of a finding. */
import { NOTHING } from "../../runs/describe-stored.ts";
import { traceOfAnswer, traceOfCall } from "../../runs/judge/operation-trace.ts";
import type { RecordedOperation } from "../../runs/clients/operation-log.ts";
import type { Finding } from "../../runs/scenario.ts";
import type { Moment } from "../facts/cause-chain.ts";
import type { CopyRecord } from "../facts/copy-record.ts";
import type { Pair } from "../contents/stored-pairs.ts";
import { recordsIn, type StoryRecord } from "../facts/events.ts";
import { endsOfFaults } from "../facts/outages.ts";
import type { ToldRun } from "./told-run.ts";
import type { Change, EventFact, Fact } from "./fact.ts";
import type { StoryCause } from "./story.ts";

/**
 * The priority of a clue. If a story has more clues than it has room for, it drops those with the lowest weight. Even
 * essential clues may not all fit, so `FIRST` ranks a clue ahead of them.
 */
export const Weight = { BACKGROUND: 1, HELPFUL: 2, IMPORTANT: 3, ESSENTIAL: 4, FIRST: 5 } as const;

/** A clue is a trace record that may become a step of the story. */
export interface Clue {
  readonly record: StoryRecord;
  readonly weight: number;
  /** Overrides the record's machine, for a step that has no trace record of its own. */
  readonly host?: string;
  /** Overrides the record's time, for a step that has no trace record of its own. */
  readonly time?: number;
  /** By default, the step states the record's event. */
  readonly fact?: Fact | undefined;
  /** When the step happened. It is set for the steps that are read from the copies of a change. */
  readonly observed?: Pick<StoryRecord, "event" | "time">;
  /** The act of a node whose causes the step lists. A takeover and a client's answer are known by their records. */
  readonly act?: Moment | undefined;
  /** See `StoryStep.log`. */
  readonly log?: readonly string[];
  /** Whether this is the step in which the finding becomes visible. */
  readonly wrong?: boolean;
  /** Whether this is the step in which the design protects the data. */
  readonly protects?: boolean;
}

/** The result of tracing a finding back through the run: the candidate steps and, if known, the cause. */
export interface CausalChain {
  readonly clues: readonly Clue[];
  /** Whether the story shows all these clues, however many they are, because they prove the finding only together. */
  readonly needsAllClues?: boolean;
  /** The cause; undefined if the run does not show it. */
  readonly why: Fact | undefined;
  readonly cause?: StoryCause | undefined;
  /** The symptom, which is printed if no cause is known. By default, it is the checker's finding. */
  readonly seen?: Fact | undefined;
  /** Present if the marked step lacks a change. `witness` is the answer of an earlier read that has returned it. */
  readonly missed?: { readonly change: RecordedOperation; readonly witness?: StoryRecord | undefined } | undefined;
  readonly keys?: readonly string[];
  /** The record of copies from which `why` and `facts` were derived. */
  readonly copies?: CopyRecord;
  /** Whether the steps are read from the recording of a cluster. Only those with an `act` then list their messages. */
  readonly isRecorded?: boolean;
  readonly facts?: readonly Fact[];
  /** The steps of the simulator that decided the finding, if the record of copies shows them. */
  readonly turns?: readonly number[];
  /** The id of the claim that the story concerns, if it differs from the finding's claim. */
  readonly claim?: string | undefined;
}

/** Returns a step whose fact is read from the copies of a change, at the record that shows it. */
export function stepAt(record: StoryRecord, weight: number, fact: Fact): Clue {
  return { record, weight, fact, observed: record };
}

/** Ranks the essential steps on which a sentence of "Why" relies ahead of all others, which a terminal leaves out first. */
export function rankFirst(clues: readonly Clue[]): Clue[] {
  return clues.map((clue) => (clue.weight === Weight.ESSENTIAL ? { ...clue, weight: Weight.FIRST } : clue));
}

/** Returns a clue for a record, or none if there is no record. */
export function clueAt(record: StoryRecord | undefined, weight: number, fact?: Fact): Clue[] {
  return record === undefined ? [] : [{ record, weight, fact }];
}

export function eventAt({ host, data }: StoryRecord, hosts: readonly string[] = [host]): EventFact {
  return { kind: "event", hosts, data };
}

export function factOf(clue: Clue): Fact {
  return clue.fact ?? eventAt(clue.record);
}

export function reportedBy({ message }: Pick<Finding, "message">): Fact {
  return { kind: "reported", message };
}

export function toChange({ key, value }: Pair): Change {
  return { kind: "change", of: "write", key, value: value ?? NOTHING };
}

/** The fields of an event in which its repetitions differ. */
const COUNTERS: ReadonlySet<string> = new Set(["number", "bytes", "callId", "connection", "process", "fd"]);

/** Whether two records have the same event on the same machine, apart from serial numbers and sizes. */
export function isSameEvent(one: StoryRecord, other: StoryRecord): boolean {
  const list = ({ host, data }: StoryRecord): string =>
    JSON.stringify([host, Object.entries(data).filter(([name]) => !COUNTERS.has(name))]);
  return one.data.kind === other.data.kind && list(one) === list(other);
}

/** Finds the record in which the client learned an operation's outcome, or else the record of the invocation. */
export function endOf(run: Pick<ToldRun, "trace">, operation: RecordedOperation): StoryRecord | undefined {
  const { invoked, returned } = operation;
  const records = recordsIn(run, invoked, returned?.time ?? invoked);
  return (
    traceOfAnswer({ ...operation, completed: returned?.time ?? Infinity }, records) ?? traceOfCall(operation, records)
  );
}

/**
 * Returns the faults that were active on any of `hosts` between two times, the latest first. A fault that hit several
 * hosts at once yields one clue.
 */
export function faultClues(run: ToldRun, hosts: readonly string[], from: number, to: number, weight: number): Clue[] {
  const ends = endsOfFaults(recordsIn(run, 0, to));
  const injected = [...ends.keys()];
  const clues = new Map<number, Clue>();
  for (const record of injected) {
    if (!hosts.includes(record.host) || (ends.get(record) ?? Infinity) < from) continue;
    // Of the records with the same time, the last one is kept. A host's own event, such as "loses power", thus replaces
    // the less specific "fault-began" that is traced just before it.
    const { kind, fault } = record.data;
    const alike = injected.filter(
      ({ time, data }) => time === record.time && data.kind === kind && data.fault === fault,
    );
    const fact = eventAt(record, [...new Set(alike.map((each) => each.host))]);
    clues.set(record.time, { record, weight, fact });
  }
  return [...clues.values()].reverse();
}
