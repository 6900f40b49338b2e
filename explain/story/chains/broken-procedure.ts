/**
 * Finds the procedure, such as the transfer of a snapshot, that was interrupted by a fault without which the finding disappears. A
 * procedure is recognised only by its messages: a burst of message types that a fault-free cluster does not send.
 */
import { isOfKind, messageKind } from "../../../host/message-name.ts";
import { MILLISECOND, type Duration } from "../../../host/time.ts";
import { definitionOf } from "../../../runs/faults/fault-table.ts";
import { timingOf } from "../../../runs/faults/timing.ts";
import { isAwaited } from "../../../runs/faults/trigger.ts";
import { findBeginning, is, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { isTakeover } from "../../facts/leaders.ts";
import { clueAt, eventAt, Weight, type Clue } from "../clues.ts";
import { evidenceOf } from "../fact.ts";
import type { Injected } from "../reruns/needed-faults.ts";
import type { ToldRun } from "../told-run.ts";
import type { Interrupted, ProcedureFact } from "./facts.ts";

/** The steps of a procedure follow each other within this time, unless it waits for a timeout. */
const MAX_GAP: Duration = 120 * MILLISECOND;
/** A fault that waits for no step has interrupted a procedure only if a step came this shortly before it. */
const MAX_DISTANCE: Duration = 5 * MILLISECOND;
const MIN_RECURRENCES = 3;

/** A message between two hosts that are no clients. */
interface Sent {
  readonly record: StoryRecord;
  readonly kind: string;
  readonly from: string;
  readonly to: string;
}

/**
 * Returns what became of the first procedure that one of the faults has interrupted, and the steps that show it.
 *
 * @param needed the faults that a finding needs
 * @param end the time of the finding
 */
export function findInterrupted(
  run: ToldRun,
  needed: readonly Injected[],
  end: number,
): { readonly fact: Interrupted; readonly clues: readonly Clue[] } | undefined {
  const byTime = needed.toSorted((a, b) => a.injection.from - b.injection.from);
  const messages = listUnusual(run, end);
  // A fault that was aimed at a step says more than one that only came near it.
  for (const fault of [...byTime.filter(isAimed), ...byTime].filter(
    ({ planned }) => planned.fault.kind !== "operator",
  )) {
    const last = findLastMessage(fault, messages);
    const event = findAwaitedEvent(run, fault);
    // A takeover is the end of an election, and no step within it.
    if (last === undefined || (event !== undefined && isTakeover(event))) continue;
    const first = findFirstMessage(last, messages);
    if (first === last && !isAimed(fault)) continue;
    const since = Math.max(fault.injection.from, last.record.time);
    const action = byTime.findLast((each) => isActionAt(each, first.record.time));
    const later = listReliances(run, byTime, [last.from, last.to], { since, end });
    const again = messages.find((each) => each.record.time > since && isAlike(each, first));
    const fact: Interrupted = {
      kind: "interrupted",
      procedure: { ...toFact("procedure", first), action: nameAction(action) },
      step: event === undefined ? toFact("procedure-step", last) : { kind: "procedure-event", event: eventAt(event) },
      fault: fault.planned.fault.kind,
      hosts: "message" in fault.planned.fault ? [] : fault.injection.hosts,
      isBegunAgain: again !== undefined || later.some(({ kind }) => kind === "later-action"),
      later,
      evidence: [first.record.index, (event ?? last.record).index],
    };
    return { fact, clues: evidenceOf(fact).flatMap((index) => clueAt(run.trace.records[index], Weight.ESSENTIAL)) };
  }
  return undefined;
}

export function isAimed({ planned }: Injected): boolean {
  return timingOf(planned).trigger !== undefined || "message" in planned.fault;
}

/**
 * Leaves out heartbeats, the replication of single changes, and all kinds that were sent between the first operation and
 * the first fault. A shrunk plan may have no such time, so a kind that has recurred ever since the start is left out too.
 */
function listUnusual(run: ToldRun, end: number): Sent[] {
  const faultFreeUntil = Math.min(...run.faults.map(({ injection }) => injection?.from ?? Infinity));
  const beginning = findBeginning(run);
  const usual = new Set<string>();
  const sent = recordsIn(run, 0, end).flatMap((record): Sent | [] => {
    if (!is(record, "message-sent")) return [];
    const { name, outcome, routine, aboutEntries, from, to } = record.data;
    if (name === undefined || [from, to].some((host) => run.machines.clients.includes(host))) return [];
    const kind = messageKind({ name, ...(outcome && { outcome }) });
    if (routine === true || aboutEntries !== undefined || (record.index >= beginning && record.time < faultFreeUntil))
      usual.add(kind);
    return { record, kind, from, to };
  });
  for (const kind of new Set(sent.flatMap((each) => (each.record.index < beginning ? each.kind : [])))) {
    const times = sent.flatMap((each) => (each.kind === kind ? each.record.time : []));
    if (times.filter((time, place) => time - (times[place - 1] ?? time) > MAX_GAP).length >= MIN_RECURRENCES)
      usual.add(kind);
  }
  return sent.filter(({ kind }) => !usual.has(kind));
}

/** Returns the first message that a fault has held or lost, or else the last one of its hosts before it. */
function findLastMessage({ planned, injection }: Injected, messages: readonly Sent[]): Sent | undefined {
  const { fault } = planned;
  if ("message" in fault)
    return messages.find(({ record, kind }) => record.time >= injection.from && isOfKind(kind, fault.message ?? kind));
  const { trigger } = timingOf(planned);
  const { causesOutage, injections } = definitionOf(fault.kind);
  if (causesOutage !== true && injections !== "network") return undefined;
  const distance = trigger === undefined ? MAX_DISTANCE : MAX_GAP + (trigger.delay ?? 0);
  const recent = messages.filter(
    ({ record }) => record.time <= injection.from && record.time >= injection.from - distance,
  );
  const awaited = trigger?.after ?? trigger?.step;
  return (
    recent.findLast(({ kind }) => awaited !== undefined && "message" in awaited && isOfKind(kind, awaited.message)) ??
    recent.findLast(({ from, to }) => injection.hosts.includes(from) || injection.hosts.includes(to))
  );
}

function findAwaitedEvent(run: ToldRun, { planned, injection }: Injected): StoryRecord | undefined {
  const { step, after = step } = timingOf(planned).trigger ?? {};
  if (after === undefined || !("event" in after)) return undefined;
  return recordsIn(run, injection.from - MAX_GAP, injection.from).findLast(({ data }) =>
    isAwaited({ event: data.kind, with: data }, after),
  );
}

/** Goes back along the messages between the same two hosts. */
function findFirstMessage(last: Sent, messages: readonly Sent[]): Sent {
  const pair = [last.from, last.to];
  const earlier = messages
    .slice(0, messages.indexOf(last))
    .filter(({ from, to }) => pair.includes(from) && pair.includes(to));
  return earlier.reduceRight((first, each) => (first.record.time - each.record.time <= MAX_GAP ? each : first), last);
}

/** An action may report success while its procedure goes on. */
function isActionAt({ planned, injection }: Injected, time: number): boolean {
  return planned.fault.kind === "operator" && injection.from <= time && time <= injection.to + MAX_GAP;
}

/** Returns the next needed action, and the last takeover by a host of the procedure. */
function listReliances(
  run: ToldRun,
  needed: readonly Injected[],
  hosts: readonly string[],
  { since, end }: Readonly<Record<"since" | "end", number>>,
): ProcedureFact[] {
  const next = needed.find(({ planned, injection }) => planned.fault.kind === "operator" && injection.from > since);
  const action = nameAction(next);
  const takeover = recordsIn(run, since, end).findLast((each) => isTakeover(each) && hosts.includes(each.host));
  return [
    ...(action === undefined ? [] : [{ kind: "later-action", action, hosts: next?.injection.hosts ?? [] } as const]),
    ...(takeover === undefined
      ? []
      : [{ kind: "later-takeover", host: takeover.host, evidence: [takeover.index] } as const]),
  ];
}

function nameAction(injected: Injected | undefined): string | undefined {
  return injected?.planned.fault.kind === "operator" ? injected.planned.fault.action : undefined;
}

function toFact<Kind extends string>(kind: Kind, { kind: name, from, to }: Sent) {
  return { kind, name, from, to };
}

function isAlike(one: Sent, other: Sent): boolean {
  return one.kind === other.kind && one.to === other.to;
}
