/** Observes which disk calls a real program makes in each phase of its life, so that the checklist can aim at each. */

import { MINUTE } from "../../host/time.ts";
import { findStopTimeout } from "../../runs/faults/graceful-stop.ts";
import { chooseSmallestSettings, type ChosenSettings } from "../../runs/plans/drawn-settings.ts";
import type { RunPlanOptions, RunReport } from "../../runs/run.ts";
import type { DrawnPlan } from "../../runs/scenario.ts";
import type { StepListener } from "../../runs/world.ts";
import { NamedStream } from "../../sim/random.ts";
import { toleratesKind } from "../../topologies/definition/fault-model.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { SECOND, type Duration } from "../kit.ts";
import { isApplication } from "../profile/node-roles.ts";
import { listSafeActions } from "../operator-actions/scenario.ts";
import { PROFILED_KEYS, type StorageProfile } from "../storage-faults/profile.ts";
import { listActionPhases, planActionProfile } from "./action-profile.ts";
import { crashInWrite, fill, listChanges, prepareChange, type Change, type Filling } from "./activities.ts";
import { isChanging, isSameFile } from "./call-points.ts";
import { ItemPlan, type Speeds } from "./item-plan.ts";
import { listPhases, type ChangeSpan, type Phase, type SeenCall, type Span, type Timetable } from "./phases.ts";

export interface PhaseProfile {
  readonly phases: readonly Phase[];
  /** The place of the node whose calls the phases have. No other store changed its disk more often. */
  readonly node: number;
  /** The largest size of a value that the server has stored. */
  readonly valueBytes: number;
  /** For how long the idle server was watched, and whether that took all of {@link MAX_IDLE_EVENTS}. */
  readonly idle: { readonly time: Duration; readonly isBusy: boolean };
}

type Observers = Pick<RunPlanOptions, "onStepTaken" | "observe" | "reportsFirstStart">;

interface ProfiledRun {
  readonly filling: Filling;
  readonly settings: ChosenSettings | undefined;
  /** Whether the server crashes in a write, so that its recovery can be observed. */
  readonly crashes: boolean;
}

/** @param brief the plan without its idle time, which only the observers can cut short */
export type RunPhases = (plan: DrawnPlan, observers: Observers, brief: DrawnPlan) => Promise<RunReport>;

/** Daily timers fire within this time. */
export const MAX_IDLE: Duration = 25 * 60 * MINUTE;
/** Waiting costs nothing but the events of the server's short timers. */
const MAX_IDLE_EVENTS = 1_500;
/** A longer wait would be costly in a cluster, whose other nodes go on working. */
const MAX_STOP: Duration = 3 * SECOND;
/** The storage profile has already used the first size. The second crosses a sector, and the third a page. */
const VALUE_SIZES = [300, 1_500, 5_000] as const;
/** A server that compacts within this many writes needs no smaller limits. */
const FEW_WRITES = 60;
const WRITES_TO_NEW_KEYS = 150;
/** A cleanup within the first writes is part of every write, as in a store with a file for each key. */
const FIRST_WRITES = 3;

export async function profilePhases(design: Topology, speeds: Speeds, run: RunPhases): Promise<PhaseProfile> {
  const settings = chooseSmallestSettings(design);
  const { writesUntilCleanup = Infinity, valueBytes: bytes } = speeds.storage;
  const brief = { writes: FEW_WRITES, keys: PROFILED_KEYS, bytes };
  const isWanted = settings.drawn.length > 0 && writesUntilCleanup > FEW_WRITES;
  const small = isWanted ? (await observePhases(design, speeds, run, brief, settings)).phases : [];
  const compacts = small.some(({ kind }) => kind === "compaction");
  const filling = compacts ? { ...brief, writes: PROFILED_KEYS } : chooseFilling(speeds);
  const usual = await observePhases(design, speeds, run, filling);
  // Frequent compactions would repair what the fault of an item has damaged, so only the phases that need them get them.
  const added = small.filter((phase) => addsCalls(phase, usual.phases)).map((phase) => ({ ...phase, settings }));
  return { ...usual, phases: [...usual.phases, ...added, ...(await observeActions(design, speeds, run))] };
}

/** Actions get a run of their own, because one that removes a node or moves the leader would change the other phases. */
async function observeActions(design: Topology, speeds: Speeds, run: RunPhases): Promise<Phase[]> {
  if (listSafeActions(design).length === 0) return [];
  const builder = new ItemPlan(design, speeds, new NamedStream("survey/actions"));
  const spans = planActionProfile(builder);
  const { healing: _, ...plan } = builder.finish();
  const seen: SeenCall[] = [];
  const onStepTaken: StepListener = (step, host, at) => "call" in step && seen.push({ step, host, at, operations: 0 });
  return listActionPhases(seen, spans, await run(plan, { onStepTaken }, plan));
}

/** Whether small limits have caused a compaction or a timer's work, or have given a recovery further files to read. */
function addsCalls({ kind, points }: Phase, usual: readonly Phase[]): boolean {
  if (kind !== "compaction" && kind !== "timer" && kind !== "recovery") return false;
  const known = usual.flatMap((phase) => (phase.kind === kind ? phase.points : []));
  return points.some((point) => !known.some((other) => isSameFile(other.kind, point.kind)));
}

/** Repeats the writes of the storage profile if those have caused rare work. Otherwise many keys may cause it. */
function chooseFilling({ nodes, storage }: Speeds): Filling {
  const { writesUntilCleanup = 0, writes, valueBytes: bytes } = storage;
  const keys = PROFILED_KEYS;
  if (writesUntilCleanup > FIRST_WRITES) {
    // The next cleanups may be of another kind, but each costs as much as the first.
    const cleanups = writesUntilCleanup > FEW_WRITES ? 1 : 2;
    return { writes: Math.max(FEW_WRITES, cleanups * writesUntilCleanup + keys), keys, bytes };
  }
  if (hasRareChanges(storage)) return { writes, keys, bytes };
  const count = nodes === 1 ? WRITES_TO_NEW_KEYS : keys;
  return { writes: count, keys: count, bytes };
}

function hasRareChanges({ working, writes }: StorageProfile): boolean {
  return working.some((kind) => 2 * kind.count < writes && isChanging({ ...kind, edge: "ends" }));
}

/**
 * A server that does not recover from the crash in a write makes no further calls, and seems to have no timers. Its other
 * phases are then observed without that crash, so that this flaw does not hide the others.
 */
async function observePhases(
  design: Topology,
  speeds: Speeds,
  run: RunPhases,
  filling: Filling,
  settings?: ChosenSettings,
): Promise<PhaseProfile> {
  const { staysDown, ...first } = await observeRun(design, speeds, run, { filling, settings, crashes: true });
  if (!staysDown) return first;
  const { staysDown: _, ...faultFree } = await observeRun(design, speeds, run, { filling, settings, crashes: false });
  return { ...faultFree, phases: [...faultFree.phases, ...first.phases.filter(({ kind }) => kind === "recovery")] };
}

async function observeRun(
  design: Topology,
  speeds: Speeds,
  run: RunPhases,
  { filling, settings, crashes }: ProfiledRun,
): Promise<PhaseProfile & { readonly staysDown: boolean }> {
  const builder = new ItemPlan(design, speeds, new NamedStream("survey/phases"));
  builder.settings = settings;
  const timetable = planProfile(builder, filling, crashes);
  const { healing: _healing, ...brief } = builder.finish();
  builder.now = timetable.idle.to;
  builder.perform(builder.createRead(builder.lastKey));
  const { healing: _lateHealing, ...plan } = builder.finish();
  const idleFrom = timetable.idle.from;
  const seen: SeenCall[] = [];
  const progress = { operations: 0, begunAt: Infinity, idleEvents: 0, isOver: false, now: 0 };
  const observers: Observers = {
    reportsFirstStart: true,
    onStepTaken(step, host, at) {
      if ("call" in step) seen.push({ step, host, at, operations: progress.operations });
      if (!("event" in step) || step.event !== "client-invoked") return;
      // The time of the event before is close enough to tell when the idle time begins.
      if (++progress.operations === 1) progress.begunAt = progress.now - at;
    },
    observe: (kernel) => () => {
      progress.now = kernel.now;
      progress.isOver = kernel.now > progress.begunAt + idleFrom && ++progress.idleEvents > MAX_IDLE_EVENTS;
      return progress.isOver;
    },
  };
  const report = await run(plan, observers, brief);
  const hosts = design.place(plan.cluster).nodes.map(({ name }) => name);
  const countChanges = (name: string): number =>
    seen.filter(({ host, step }) => host === name && isChanging(step)).length;
  const changes = hosts.map((name) => (isApplication(speeds, name) ? -1 : countChanges(name)));
  const node = changes.indexOf(Math.max(...changes));
  const calls = seen.filter(({ host }) => host === hosts[node]);
  const stored = timetable.changes.filter((span) => hasSucceeded(report, span));
  const staysDown = report.verdict !== "failed" && !hasSucceeded(report, { from: timetable.recovery.to, to: Infinity });
  const time = staysDown ? 0 : Math.min(MAX_IDLE, Math.max(0, report.time - (report.faultsFrom ?? 0) - idleFrom));
  return {
    staysDown,
    phases: listPhases(calls, { ...timetable, changes: stored }, report),
    node,
    valueBytes: Math.max(...stored.map(({ bytes }) => bytes), Math.min(...VALUE_SIZES)),
    // If a timer needs what we do not simulate, an item that waited for it would end the hunt without a verdict.
    idle:
      report.verdict === "failed" ? { time: Math.floor(time / 2), isBusy: false } : { time, isBusy: progress.isOver },
  };
}

function planProfile(builder: ItemPlan, filling: Filling, crashes: boolean): Timetable {
  const span = (plan: () => void): Span => {
    const from = builder.now;
    plan();
    return { from, to: builder.now };
  };
  builder.writeOldData();
  const filled = span(() => fill(builder, filling));
  const recovery = span(() => {
    if (crashes) crashInWrite(builder);
    builder.awaitRecovery();
  });
  const planChanges = (change: Change): ChangeSpan[] => {
    builder.write();
    return VALUE_SIZES.map((bytes) => {
      const perform = prepareChange(builder, change, bytes);
      builder.now += builder.period;
      const planned = span(() => {
        perform();
        builder.now += builder.period;
      });
      return { ...planned, change, bytes };
    });
  };
  // The second attempt shows an ordinary write if the first has met a compaction.
  const changes = listChanges(builder.design).flatMap((change) => [...planChanges(change), ...planChanges(change)]);
  const stop = planStop(builder);
  builder.writeOldData();
  builder.writeOldData();
  const idle = { from: builder.now, to: builder.now + MAX_IDLE };
  return { filling: { ...filled, ...filling }, recovery, changes, stop, idle };
}

function planStop(builder: ItemPlan): Span | undefined {
  const timeout = findStopTimeout(builder.design);
  if (timeout === undefined || !toleratesKind(builder.design.faultModel, "graceful-stop")) return undefined;
  const from = builder.now;
  builder.crash({ kind: "graceful-stop" });
  builder.now += Math.min(timeout, MAX_STOP);
  const to = builder.now;
  builder.awaitRecovery();
  return { from, to };
}

function hasSucceeded({ operations, faultsFrom = 0 }: RunReport, { from, to }: Span): boolean {
  return operations.some(
    ({ invoked, completed, outcome }) =>
      outcome === "ok" && invoked >= faultsFrom + from && completed < faultsFrom + to,
  );
}
