/** Sorts the disk calls that a profile has seen into the phases of a server's life. */

import type { CallStep } from "../../runs/faults/trigger.ts";
import type { ChosenSettings } from "../../runs/plans/drawn-settings.ts";
import type { RunReport } from "../../runs/run.ts";
import { MILLISECOND, type Duration, type FaultSubject } from "../kit.ts";
import type { Change, Filling } from "./activities.ts";
import { listFolders, listPoints, type CallPoint } from "./call-points.ts";
import type { ChangeKind } from "./change-kinds.ts";
import { listRareWork, listUsualKinds } from "./rare-work.ts";

/** A time in which a server uses its disk for one purpose. `last` is the call with which that work is done. */
export type Phase = {
  readonly points: readonly CallPoint[];
  /** The settings under which it was seen, if those are not the usual ones. */
  readonly settings?: ChosenSettings;
} & (
  | { readonly kind: "first-start" | "recovery" }
  | { readonly kind: "write"; readonly change: Change }
  | { readonly kind: "compaction"; readonly filling: Filling; readonly last: CallStep }
  | {
      readonly kind: "action";
      readonly action: string;
      /** All actions that this node has accepted, in their order. */
      readonly actions: readonly string[];
      readonly on: FaultSubject;
      readonly changes: readonly ChangeKind[];
    }
  | { readonly kind: "stop"; readonly lasts: Duration }
  | { readonly kind: "timer"; readonly wait: Duration; readonly last: CallStep }
);

export interface Span {
  readonly from: Duration;
  readonly to: Duration;
}

export interface ChangeSpan extends Span {
  readonly change: Change;
  readonly bytes: number;
}

/** When the plan of the profile does what. */
export interface Timetable {
  readonly filling: Span & Filling;
  readonly recovery: Span;
  readonly changes: readonly ChangeSpan[];
  /** It ends early enough for the nodes to be back when they are left idle. */
  readonly stop: Span | undefined;
  readonly idle: Span;
}

export interface SeenCall {
  readonly step: CallStep;
  readonly host: string;
  readonly at: Duration;
  /** The number of operations that clients had begun. */
  readonly operations: number;
}

/** A timer's work is over once the disk was quiet for this long. */
const QUIET: Duration = 100 * MILLISECOND;

/** @param calls those of one node, in their order */
export function listPhases(calls: readonly SeenCall[], timetable: Timetable, report: RunReport): Phase[] {
  const { faults, faultsFrom = 0 } = report;
  const { filling, recovery, stop, idle } = timetable;
  const folders = listFolders(listSteps(calls));
  const during = ({ from, to }: Span): SeenCall[] => calls.filter(({ at }) => at >= from && at < to);
  const pointsOf = (span: Span): CallPoint[] => listPoints(listSteps(during(span)), folders);
  const phases: Phase[] = [
    { kind: "first-start", points: pointsOf({ from: -Infinity, to: 0 }) },
    ...listWrites(timetable.changes, pointsOf),
    ...listCompactions(during(filling), filling, folders),
  ];
  const crash = faults.find(
    ({ planned: { fault } }) => fault.kind === "kill" || fault.kind === "power-loss",
  )?.injection;
  if (crash !== undefined)
    phases.push({ kind: "recovery", points: pointsOf({ ...recovery, from: crash.to - faultsFrom }) });
  const stoppedAt = faults.find(({ planned }) => planned.fault.kind === "graceful-stop")?.injection?.stoppedAt;
  if (stop !== undefined && stoppedAt !== undefined) {
    const to = Math.min(stoppedAt - faultsFrom, stop.to);
    phases.push({ kind: "stop", points: pointsOf({ ...stop, to }), lasts: to - stop.from });
    // The calls of a late restart would look like the work of a timer.
    if (to === stop.to) return phases;
  }
  return [...phases, ...listTimers(during(idle), (stop ?? recovery).from, folders)];
}

function listCompactions(
  calls: readonly SeenCall[],
  { writes, keys, bytes }: Filling,
  folders: ReadonlySet<string>,
): Phase[] {
  const groups = group(calls, (call, before) => call.operations !== before.operations);
  const steps = groups.map(listSteps);
  return listRareWork(steps, listUsualKinds(steps, writes), folders).map(({ points, last, group: index }) => {
    const needed = (groups[index]?.[0] as SeenCall).operations + 1;
    return { kind: "compaction", points, last, filling: { writes: needed, keys, bytes } };
  });
}

/** @param startedAt no earlier than this, the process has set its timers */
function listTimers(calls: readonly SeenCall[], startedAt: Duration, folders: ReadonlySet<string>): Phase[] {
  const groups = group(calls, (call, before) => call.at - before.at > QUIET);
  return listRareWork(groups.map(listSteps), new Set(), folders).map(({ points, last, group: index }) => {
    const wait = (groups[index]?.at(-1) as SeenCall).at - startedAt;
    return { kind: "timer", points, last, wait };
  });
}

/** Lists a phase for each change that makes other calls than those before it. A batch can be torn in its own way. */
function listWrites(spans: readonly ChangeSpan[], pointsOf: (span: Span) => CallPoint[]): Phase[] {
  const phases = new Map<string, Phase>();
  for (const change of new Set(spans.map((span) => span.change))) {
    const own = spans.filter((span) => span.change === change);
    const largest = own.filter(({ bytes }) => bytes === Math.max(...own.map((span) => span.bytes)));
    const [points = []] = largest.map(pointsOf).sort((a, b) => a.length - b.length);
    const name = change === "list-append" ? change : JSON.stringify(points.map(({ kind }) => kind));
    if (!phases.has(name)) phases.set(name, { kind: "write", change, points });
  }
  return [...phases.values()];
}

function group(calls: readonly SeenCall[], beginsGroup: (call: SeenCall, before: SeenCall) => boolean): SeenCall[][] {
  const groups: SeenCall[][] = [];
  calls.forEach((call, place) => {
    if (place === 0 || beginsGroup(call, calls[place - 1] as SeenCall)) groups.push([]);
    groups.at(-1)?.push(call);
  });
  return groups;
}

function listSteps(calls: readonly SeenCall[]): CallStep[] {
  return calls.map(({ step }) => step);
}
