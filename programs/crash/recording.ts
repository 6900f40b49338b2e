import type { Volume } from "../../sim/fs/volume.ts";
import type { Position } from "./case-code.ts";
import { isNumbered, onlyReads, type DiskCall, type InjectedFault } from "./disk/disk-call.ts";
import { settled } from "./disk/power-loss.ts";
import type { CallObserver } from "./disk/system-calls.ts";
import { thinned } from "./long-writes.ts";
import type { Callers } from "./node-fs/call-site.ts";
import type { SimulatedProcess } from "./node-fs/scope.ts";
import { keep, type ProgramOutcome } from "./outcome.ts";

export interface RecordedCall extends Position {
  readonly call: DiskCall;
  readonly callers: Callers;
  /** The fault that hit the call, if any. */
  readonly injection: InjectedFault | undefined;
  /** The number of saves that had been acknowledged before the call. */
  readonly saved: number;
}

/** A moment at which a crash is tried. Its position is that of the last call, or of the write that it tears. */
export interface CrashPoint extends Position {
  readonly torn: number | undefined;
  /** Whether a power loss here can be skipped, because one at the end of this write can leave the same states. */
  readonly isCovered: boolean;
  readonly volume: Volume;
  /** The number of recorded calls that had begun. */
  readonly begun: number;
  /** The disk's count of changes, which orders points and saves. */
  readonly changes: number;
  /** The number of saves that had been acknowledged before the next change. */
  acknowledged: number;
}

/** The disk after a number of recorded calls. */
type Moment = Pick<CrashPoint, "begun" | "volume">;

/** A call of `saved()`. */
export interface Save {
  readonly value: unknown;
  readonly changes: number;
  /** The disk at that moment, if the run keeps it. */
  readonly point: CrashPoint | undefined;
  /** Whether other calls of the program were under way. */
  readonly busy: boolean;
}

/** One run of a program. */
export interface ProgramRecording {
  readonly calls: readonly RecordedCall[];
  readonly points: readonly CrashPoint[];
  readonly saves: readonly Save[];
  readonly outcome: ProgramOutcome;
  readonly simulatedProcess: SimulatedProcess;
  /** Copies of the disk just before the fault, and before earlier concurrent calls. Empty if no fault was injected. */
  readonly beforeFault: readonly Moment[];
  /** Whether calls were under way when the program returned or threw. */
  readonly busy: boolean;
  /** The disk's count of changes at the end. */
  readonly changes: number;
}

/** How a fault hits a run. */
export interface FaultPlan {
  readonly affects: (call: DiskCall) => InjectedFault | undefined;
  /** The approximate number of calls before the fault. */
  readonly after: number;
  /** Whether saves before the fault are made durable, even if the library does not sync them. */
  readonly settles: boolean;
}

/** When a run copies the disk as a crash point. A run with a `FaultPlan` has crash points only from the fault on. */
export type Plan = FaultPlan | "every point" | "no points";

/** Crashes are tried at up to this many points between a fault and the next save, and after the next few saves. */
const POINTS_AFTER_FAULT = 100;
const SAVES_AFTER_FAULT = 3;
const MIN_POINTS_A_SERIES = 6;
/** Stacks are captured for this many calls before and after a fault, because a failure message may show them. */
const TRACED_AROUND_FAULT = 64;

/** Records a program's file calls and acknowledged saves, and copies the disk at each point at which a crash will be tried. */
export class DiskCallRecorder implements CallObserver {
  readonly calls: RecordedCall[] = [];
  private readonly points: CrashPoint[] = [];
  private readonly saves: Save[] = [];
  private readonly simulatedProcess: SimulatedProcess;
  private readonly plan: Plan;
  private position: Position = { calls: 0, extra: 0 };
  private readonly moments: Moment[] = [];
  private wasInjected = false;
  private savesBeforeFault = 0;
  private isOver = false;

  constructor(simulatedProcess: SimulatedProcess, plan: Plan) {
    this.simulatedProcess = simulatedProcess;
    this.plan = plan;
    simulatedProcess.disk.observer = this;
    if (plan === "every point") this.pointNow();
    this.decideTracing();
  }

  before(call: DiskCall): InjectedFault | undefined {
    const injection = typeof this.plan === "object" ? this.plan.affects(call) : undefined;
    if (typeof this.plan !== "object" || this.wasInjected) return injection;
    const { disk, pending, traced } = this.simulatedProcess;
    if (injection !== undefined || (pending > 1 && traced)) {
      this.moments.push({ begun: this.calls.length, volume: disk.snapshot() });
    }
    this.wasInjected = injection !== undefined;
    this.savesBeforeFault = this.saves.length;
    return injection;
  }

  during(torn: number, syncs: boolean): void {
    if (!this.wantsPoint()) return;
    const { disk } = this.simulatedProcess;
    const place = { calls: this.position.calls + 1, extra: 0, torn, isCovered: !syncs, begun: this.calls.length + 1 };
    this.points.push({
      ...place,
      volume: disk.snapshot(),
      changes: disk.changes + 0.5,
      acknowledged: this.saves.length,
    });
  }

  after(call: DiskCall, injection: InjectedFault | undefined): void {
    const { calls, extra } = this.position;
    this.position = isNumbered(call) ? { calls: calls + 1, extra: 0 } : { calls, extra: extra + 1 };
    this.calls.push({
      ...this.position,
      call,
      callers: this.simulatedProcess.callers,
      injection,
      saved: this.saves.length,
    });
    if (!onlyReads(call) && call.kind !== "close" && this.wantsPoint()) this.pointNow();
    this.decideTracing();
  }

  /** Notes that the library has acknowledged a save. */
  saved(value: unknown): void {
    if (this.isOver) return;
    const { plan, saves, simulatedProcess } = this;
    const { disk } = simulatedProcess;
    if (typeof plan === "object" && plan.settles && !this.wasInjected) settled(disk.volume);
    const isKept =
      plan === "every point" || (this.wasInjected && saves.length < this.savesBeforeFault + SAVES_AFTER_FAULT);
    const point = isKept || this.points.at(-1)?.changes === disk.changes ? this.pointNow() : undefined;
    saves.push({ value: keep(value), changes: disk.changes, point, busy: simulatedProcess.pending > 0 });
    if (point !== undefined) point.acknowledged = saves.length;
  }

  end(outcome: ProgramOutcome, busy = false): ProgramRecording {
    const { calls, saves, simulatedProcess, wasInjected } = this;
    if (this.plan !== "no points") this.pointNow();
    const { world } = simulatedProcess.disk;
    const points = wasInjected
      ? thinned(this.points, calls, 0, 0)
      : thinned(this.points, calls, world.cutBudget, MIN_POINTS_A_SERIES);
    world.hasSampledCuts ||= !wasInjected && points.length < this.points.length;
    const beforeFault = wasInjected ? this.moments : [];
    this.isOver = true;
    simulatedProcess.disk.observer = undefined;
    simulatedProcess.traced = false;
    const { changes } = simulatedProcess.disk;
    return { calls, points, saves, outcome, simulatedProcess, beforeFault, busy, changes };
  }

  private wantsPoint(): boolean {
    if (typeof this.plan !== "object") return this.plan === "every point";
    return this.wasInjected && this.saves.length === this.savesBeforeFault && this.points.length < POINTS_AFTER_FAULT;
  }

  private pointNow(): CrashPoint {
    const { disk } = this.simulatedProcess;
    const last = this.points.at(-1);
    if (last?.changes === disk.changes) return last;
    const point = {
      ...this.position,
      torn: undefined,
      isCovered: false,
      begun: this.calls.length,
      volume: disk.snapshot(),
      changes: disk.changes,
      acknowledged: this.saves.length,
    };
    this.points.push(point);
    return point;
  }

  private decideTracing(): void {
    const { plan, simulatedProcess } = this;
    if (typeof plan !== "object") simulatedProcess.traced = plan === "every point";
    else simulatedProcess.traced = Math.abs(this.calls.length - plan.after) <= TRACED_AROUND_FAULT;
  }
}

/** Returns the disk as a recorded program has left it. */
export function endOf({ points }: ProgramRecording): CrashPoint {
  return points.at(-1) as CrashPoint;
}

/** Counts the calls that changed or synced contents or names. */
export function numberedCalls({ calls }: ProgramRecording): number {
  return calls.at(-1)?.calls ?? 0;
}
