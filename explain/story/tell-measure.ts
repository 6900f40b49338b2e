/**
 * Tells the story behind a metric of one run. Example: for "write-outage", the story shows the fault, a write that the fault stopped, the
 * node that took over, and the successful write that ended the outage.
 */

import { longestOutageOf } from "../../checkers/availability.ts";
import type { RecordedOperation } from "../../runs/clients/operation-log.ts";
import { registerHistory } from "../../runs/judge/consistency/registers.ts";
import { traceOfCall } from "../../runs/judge/operation-trace.ts";
import { isAnswered } from "../../runs/metrics/answers.ts";
import { metricOf } from "../../runs/metrics/catalogue.ts";
import type { RunMetrics } from "../../runs/metrics/measure-run.ts";
import { listChangesInReads, listReadsBeforeFlush } from "../../runs/metrics/shared-files.ts";
import { listTracedKinds } from "../../runs/metrics/traced.ts";
import { is, recordsIn } from "../facts/events.ts";
import { isTakeover } from "../facts/leaders.ts";
import { clueAt, faultClues, Weight, type Clue } from "./clues.ts";
import { compose } from "./compose.ts";
import { operationClue } from "./steps/value-clues.ts";
import { MAX_STEPS, type Story } from "./story.ts";
import type { ToldRun } from "./told-run.ts";
import { RETURN_OF_WRITES, valuesOf } from "./topic.ts";
import type { Fact } from "./fact.ts";
import { titleOfMeasure } from "./words/title.ts";

type Filter = (operation: RecordedOperation) => boolean;

const isRead: Filter = ({ readOnly }) => readOnly;
const isWrite: Filter = ({ readOnly }) => !readOnly;

/** The metrics that are about an outage, with the operations that it stops. A family ends in "/". */
const OUTAGES: ReadonlyMap<string, Filter> = new Map([
  [RETURN_OF_WRITES, isWrite],
  ["write-outage", isWrite],
  ["write-availability-in-faults", isWrite],
  ["writes-refused/", isWrite],
  ["failovers-missed", isWrite],
  ["operator-steps", isWrite],
  ["read-outage", isRead],
  ["read-availability-in-faults", isRead],
  ["reads-refused/", isRead],
  ["reads-failed", isRead],
]);

/** The metrics that are about how long some operations take. */
const LATENCIES: ReadonlyMap<string, Filter> = new Map([
  ["write-latency", isWrite],
  ["read-latency", isRead],
  ["primary-read-latency", (each) => isRead(each) && each.role === "primary"],
  ["replica-read-latency", (each) => isRead(each) && each.role === "replica"],
]);

/** True times in nanoseconds. */
interface Period {
  readonly from: number;
  readonly to: number;
}

interface Account {
  readonly clues: readonly Clue[];
  readonly seen: Fact;
}

/** @param name that of a metric or a ratio */
export function tellMeasure(run: ToldRun, metrics: RunMetrics, name: string): Story {
  const family = metricOf(name)?.name ?? name;
  const [stopped, timed] = [OUTAGES.get(family), LATENCIES.get(family)];
  const ofClients = run.operations.filter(({ by }) => by === "client");
  const affected = ofClients.filter(stopped ?? timed ?? (() => true));
  const { clues, seen } =
    (stopped && followOutage(run, affected, findPeriod(run, affected, metrics, name))) ??
    (timed && followSlowest(run, affected, ofClients)) ??
    followExample(run, name) ??
    outlineRun(run, affected);
  const body = compose(run, { clues, why: undefined, seen }, MAX_STEPS);
  return { ...body, measure: name, title: titleOfMeasure(metrics, name) };
}

/** Returns the outage that a metric has measured. If the metric names no period, it is about the time of the faults. */
function findPeriod(run: ToldRun, affected: readonly RecordedOperation[], metrics: RunMetrics, name: string): Period {
  const longest = name === "write-outage" || name === "read-outage" ? longestOutageOf(affected) : undefined;
  if (longest !== undefined) return longest;
  // Operations can also fail long after a fault, or without one.
  const countsFailures = name === "reads-failed" || name.includes("-refused/");
  const failed = countsFailures ? affected.filter((each) => !isAnswered(each)) : [];
  const [first, last] = [failed[0], failed.at(-1)];
  if (first !== undefined && last !== undefined) return { from: first.invoked, to: last.invoked + 1 };
  const injections = run.faults.flatMap(({ injection }) => injection ?? []);
  if (injections.length === 0) return { from: 0, to: Infinity };
  const from = Math.min(...injections.map((injection) => injection.from));
  if (name === RETURN_OF_WRITES) return { from, to: from + (valuesOf(metrics, name)?.sum ?? Infinity) };
  return { from, to: Math.max(...injections.map(({ to }) => to)) };
}

/** Shows the faults, an operation that they stopped, who took over, and the success that ended the outage. */
function followOutage(run: ToldRun, affected: readonly RecordedOperation[], period: Period): Account | undefined {
  const { from, to } = period;
  const within = affected.filter(({ invoked, returned }) => invoked < to && (returned?.time ?? Infinity) > from);
  const unanswered = within.filter((each) => !isAnswered(each));
  const shown = unanswered.find(({ invoked }) => invoked >= from) ?? unanswered[0] ?? findSlowest(within);
  if (shown === undefined) return undefined;
  const later = affected.filter(({ outcome, completed }) => outcome === "ok" && completed >= to);
  const [resumed] = later.sort((a, b) => a.completed - b.completed);
  return {
    clues: [
      ...listSteps(run, shown, !isAnswered(shown)),
      ...listChanges(run, { from, to: resumed?.completed ?? to }),
      ...(resumed === undefined ? [] : operationClue(run, resumed, Weight.FIRST)),
    ],
    seen: { kind: "outage", isOfReads: shown.readOnly, all: within.length, unanswered: unanswered.length },
  };
}

/** Shows the slowest operation, and says what else the cluster had to do meanwhile. */
function followSlowest(
  run: ToldRun,
  timed: readonly RecordedOperation[],
  all: readonly RecordedOperation[],
): Account | undefined {
  const slowest = findSlowest(timed);
  if (slowest === undefined) return undefined;
  const { invoked: from, completed: to } = slowest;
  const others = all.filter(
    (each) => each !== slowest && each.invoked < to && (each.returned?.time ?? Infinity) > from,
  );
  const ofReplicas = others.filter(({ readOnly, role }) => readOnly && role === "replica");
  const examples = (ofReplicas.length > 0 ? ofReplicas : others).filter(({ completed }) => completed < to).slice(0, 2);
  return {
    clues: [
      ...listSteps(run, slowest, false),
      ...listChanges(run, { from, to }),
      ...examples.flatMap((each) => operationClue(run, each, Weight.HELPFUL)),
    ],
    seen: { kind: "slowest", lasted: to - from, others: others.length, reads: ofReplicas.length },
  };
}

/** Shows the first of the events or reads that a metric counts. */
function followExample(run: ToldRun, name: string): Account | undefined {
  const clues = listExampleClues(run, name);
  return clues.length === 0 ? undefined : { clues, seen: { kind: "first-counted" } };
}

function listExampleClues(run: ToldRun, name: string): Clue[] {
  const { operations, trace } = run;
  if (name === "file-changes-in-reads") {
    const [first] = listChangesInReads(trace.records, operations);
    const change = trace.records[first?.change.index ?? -1];
    return first === undefined ? [] : [...listSteps(run, first.read, false), ...clueAt(change, Weight.FIRST)];
  }
  if (name === "reads-before-flush") {
    const registers = registerHistory(operations);
    const [first] = listReadsBeforeFlush({ registers, observed: trace.records, all: operations });
    const pair = operations.filter(
      ({ key, value }) => first !== undefined && key === first.key && value === first.value,
    );
    const shown = pair.filter(({ index, readOnly }) => !readOnly || index === first?.index);
    return shown.flatMap((each) => operationClue(run, each, Weight.FIRST));
  }
  const kinds = listTracedKinds(name);
  const event = trace.records.find(({ data }) => kinds.some((kind) => kind === data.kind));
  // The events of shared files follow from what another node has just written.
  const cause = trace.records.findLast(
    (each) => event !== undefined && each.index < event.index && each.host !== event.host && is(each, "file-written"),
  );
  return [...clueAt(run.machines.disks.length > 0 ? cause : undefined, Weight.FIRST), ...clueAt(event, Weight.FIRST)];
}

/** No single operation shows any other metric, so this only outlines the run. */
function outlineRun(run: ToldRun, all: readonly RecordedOperation[]): Account {
  const ends = [...all.slice(0, 1), ...all.slice(-1)];
  return {
    clues: [
      ...ends.flatMap((each) => operationClue(run, each, Weight.FIRST)),
      ...listChanges(run, { from: all[0]?.invoked ?? 0, to: all.at(-1)?.invoked ?? 0 }),
    ],
    seen: { kind: "whole-run", all: all.length },
  };
}

function findSlowest(operations: readonly RecordedOperation[]): RecordedOperation | undefined {
  const lengthOf = ({ invoked, completed }: RecordedOperation): number => completed - invoked;
  return operations.filter(({ outcome }) => outcome === "ok").sort((a, b) => lengthOf(b) - lengthOf(a))[0];
}

/** Returns the call of an operation and its end. */
function listSteps(run: ToldRun, operation: RecordedOperation, wrong: boolean): Clue[] {
  const call = traceOfCall(operation, recordsIn(run, operation.invoked, operation.invoked));
  const ends = operationClue(run, operation, Weight.FIRST).map((clue) => ({ ...clue, wrong }));
  return [...(ends.some(({ record }) => record === call) ? [] : clueAt(call, Weight.FIRST)), ...ends];
}

/** Returns the faults of a period, and what the nodes and the operator did about them. */
function listChanges(run: ToldRun, { from, to }: Period): Clue[] {
  const records = recordsIn(run, from, to);
  const repairs = records.filter((each) => is(each, "operator-done") || is(each, "host-started"));
  return [
    ...faultClues(run, [...run.machines.nodes, ...run.machines.disks], from, to, Weight.ESSENTIAL),
    ...[...records.filter(isTakeover).slice(0, 2), ...repairs.slice(0, 2)].flatMap((each) =>
      clueAt(each, Weight.IMPORTANT),
    ),
  ];
}
