/** What follows the busy start of the columns A, B and F in some seeds: one replica is away while clients go on. */
import { keyName, MILLISECOND, SECOND, TO_PRIMARY } from "../kit.ts";
import type { ClientPlan, ClientStep, DrawnPlan, Duration, Fault, PlannedFault } from "../kit.ts";
import { ALL, inject } from "../schedules/schedule.ts";
import { lastingUntil, onLogScale, outlast, TIMERS, type DesignTraits } from "./column.ts";
import { clientOf, REPLICA, withShortTimeout, writeAt } from "./schedule.ts";

/** By then, the clients of the busy start are done. */
const FIRST_OUTAGE: Duration = 2 * SECOND;
/** The time between two outages, in which the replica catches up. */
const REST: Duration = 600 * MILLISECOND;
/** For how long before a pause reads begin that it may interrupt. */
const LEAD: Duration = 120 * MILLISECOND;
const LATENCY: Duration = 3 * MILLISECOND;
/** It lies between the keys of the busy start, so that its writes replace their tables too. */
const KEY = `${keyName(0)}-late`;
/** It lies outside every table, so reading it opens none. */
const UNUSED_KEY = "a";
/** The choices of a read. A client cannot tell which of them is the replica that is away. */
const REPLICAS = [0, 1] as const;

export interface Outages {
  readonly fault: Fault;
  /** The size of the values that clients write meanwhile, which decides whether files are replaced. */
  readonly bytes: number;
}

interface Span {
  readonly from: Duration;
  readonly lasts: Duration;
}

/**
 * Returns the lengths of the outages of a seed. Of five seeds, one has outages of growing lengths, which end between the
 * timers of a design, and one has a single outage that outlasts them all. The next five seeds have other lengths.
 *
 * @param longestStep limits the growing outages of the first five seeds. Reads during the single outage meet the time
 *   between longer timers too, unless the replica is paused
 */
export function chooseOutages(seed: number, traits: DesignTraits, longestStep: Duration = 3 * SECOND): Duration[] {
  if (traits.replicas === 0) return [];
  if (seed % 5 === 0) return [outlast(traits)];
  if (seed % 5 !== 4) return [];
  return seed % 10 === 4
    ? onLogScale(150 * MILLISECOND, longestStep, 4)
    : onLogScale(300 * MILLISECOND, TIMERS.longest, 4);
}

export function withOutages(plan: DrawnPlan, lengths: readonly Duration[], { fault, bytes }: Outages): DrawnPlan {
  if (lengths.length === 0) return plan;
  let end = FIRST_OUTAGE;
  const spans = lengths.map((lasts): Span => {
    const from = end;
    end += lasts + REST;
    return { from, lasts };
  });
  const patience = Math.max(...lengths) + 2 * SECOND;
  // Only a pause lets a read go on afterwards.
  const pauses = fault.kind === "pause" ? spans : [];
  const readers = pauses.length > 0 ? interruptedReaders(pauses) : [];
  const patient = [...REPLICAS.map((replica) => waitingWriter(spans, replica)), ...readers];
  const restarts = fault.kind === "kill" ? spans.map(restartOther) : [];
  const outages = spans.map(({ from, lasts }) => inject(from, lasts, REPLICA, fault));
  return lastingUntil(end, {
    ...plan,
    clients: [
      ...plan.clients,
      withShortTimeout(prober(spans, bytes, restarts.length > 0 ? UNUSED_KEY : KEY)),
      ...patient.map((client) => ({ ...client, patience })),
    ],
    faults: [...(plan.faults ?? []), ...pauses.flatMap(interruptReads), ...restarts, ...outages],
  });
}

/**
 * Slows the replicas' links before a pause, so that reads last long enough to be interrupted. A replica that loads a
 * manifest for its reads is paused a little earlier, between the manifest and the tables that it names.
 */
function interruptReads({ from, lasts }: Span): PlannedFault[] {
  const early = inject(from - LEAD, lasts + LEAD, REPLICA, { kind: "pause" });
  return [
    inject(from - LEAD, LEAD, { role: "replica", choice: 0, count: ALL }, { kind: "slow-link", latency: LATENCY }),
    { ...early, until: from + lasts, trigger: { step: { event: "manifest-read" }, nth: 1 } },
  ];
}

/** Restarts the other replica before an outage, so that it has loaded a manifest but has not opened its tables. */
function restartOther({ from }: Span): PlannedFault {
  return inject(from - 3 * LEAD, LATENCY, { role: "replica", choice: 1 }, { kind: "kill" });
}

/**
 * Writes before, during and right after each outage, and asks every replica. A replica can go on reading a deleted table
 * that it has open, so the first writes replace the tables, and nobody reads those of the old keys until the end.
 */
function prober(spans: readonly Span[], bytes: number, probed: string): ClientPlan {
  const ratio = spans.length === 1 ? 1.6 : 4;
  const steps = spans.flatMap(({ from, lasts }, outage) => {
    const write = (at: Duration, key: string, step: number) => writeAt(at, key, `prober-${outage + 1}-${step}`, bytes);
    const read = (at: Duration, key: string) => REPLICAS.map((choice) => readAt(at, key, choice));
    const waits = [0, ...onLogScale(TIMERS.shortest, lasts, ratio), lasts + MILLISECOND];
    return [
      ...[1, 2, 3].map((step) => write(from - 4 * LEAD, KEY, step)),
      ...waits.flatMap((wait, step) => [write(from + wait, KEY, step + 4), ...read(from + wait, probed)]),
      ...read(from + lasts, keyName(0)),
    ];
  });
  return clientOf("prober", steps);
}

/**
 * Waits for its write however long the primary waits for the replica, and then asks a replica at once. It asks again when
 * the replica is back, and has not caught up yet.
 */
function waitingWriter(spans: readonly Span[], choice: number): ClientPlan {
  const name = `waiting-${choice + 1}`;
  const steps = spans.flatMap(({ from, lasts }, step) => [
    writeAt(from + MILLISECOND, name, `${name}-${step + 1}`),
    readAt(from, name, choice),
    ...[MILLISECOND, TIMERS.shortest].map((wait) => readAt(from + lasts + wait, KEY, choice)),
  ]);
  return clientOf(name, steps);
}

/** Each client begins a read at another time before each pause, so that reads stop in each of their steps. */
function interruptedReaders(spans: readonly Span[]): ClientPlan[] {
  return onLogScale(3 * LATENCY, LEAD, 1.6).map((lead, place) => {
    const name = `interrupted-${place + 1}`;
    // The first read tells the client which nodes are replicas.
    const first: ClientStep = { ...readAt(FIRST_OUTAGE - REST, KEY, 0), target: TO_PRIMARY };
    return clientOf(name, [first, ...spans.map(({ from }) => readAt(from - lead, keyName(0), 0))]);
  });
}

function readAt(at: Duration, key: string, choice: number): ClientStep {
  return { at, wait: 0, operation: { op: "read", key }, target: { role: "replica", choice } };
}
