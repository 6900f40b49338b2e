import { defaultEngineParts, type EngineParts } from "../../../engine/index.ts";
import type { Message } from "../../../host/text/message.ts";
import type { Drain } from "../../../host/drain.ts";
import { applyCrash } from "../../../sim/fs/power-loss/crash.ts";
import { crashChoices } from "../../../sim/fs/power-loss/crash-choice.ts";
import { copyVolume } from "../../../sim/fs/copy-volume.ts";
import { SlabPool } from "../../../sim/fs/slab.ts";
import type { Volume } from "../../../sim/fs/volume.ts";
import { describeOutcome } from "../states/describe-outcome.ts";
import type { ExploredModel, CrashSite } from "./explore.ts";
import { problemOf, type EngineProblem } from "./problem.ts";
import { recordWorkload, type CrashPoint } from "./record-workload.ts";
import type { RecordedCall } from "./recording-disk.ts";
import { judge, RecoveryCheck, type Recovered } from "./recovery.ts";
import { RecoveryLine, type SimulatedProcess } from "./recovery-line.ts";
import type { CrashWorkload } from "./workload.ts";

export interface ReplayOptions {
  readonly drain: Drain;
  readonly parts?: EngineParts;
  readonly model: ExploredModel;
  readonly seed: number;
  /** The crashes to repeat: the first one in the workload, each further one in the recovery from the previous crash. */
  readonly crashes: readonly Pick<CrashSite, "call" | "outcome">[];
}

/** A repeated crash with its details. */
export interface ReplayedCrash {
  readonly call: number;
  readonly calls: number;
  readonly text: string;
  /** One line for each unsynced change and whether it survived; undefined for a process crash. */
  readonly survived: readonly Message[] | undefined;
}

export interface CrashReplay {
  readonly crashes: readonly ReplayedCrash[];
  readonly promised: { readonly begun: number; readonly least: number };
  /** What is wrong; undefined if the engine recovered as promised. */
  readonly problem: EngineProblem | undefined;
}

/** Thrown if the workload makes no such call, or the disk has no such state after it. */
export class ReplayError extends Error {
  override readonly name = "ReplayError";
  readonly said: Message;

  constructor(id: string, params: Message["params"] = {}) {
    super(`${id} ${JSON.stringify(params)}`);
    this.said = { id, params };
  }
}

/** Repeats one case of an exploration. @throws ReplayError if there is no such case */
export async function replayCrash(workload: CrashWorkload, options: ReplayOptions): Promise<CrashReplay> {
  const { drain, model, seed } = options;
  const parts = options.parts ?? defaultEngineParts;
  const slabs = new SlabPool();
  const recording = await recordWorkload(workload, { drain, parts, model, seed, slabs });
  const line = new RecoveryLine(drain, model, slabs);
  const check = new RecoveryCheck(line, workload, parts);
  const [first, ...further] = options.crashes;
  if (first === undefined) throw new TypeError("a replay needs at least one crash");
  const point = pointAt(recording.points, first.call, recording.calls.length);
  const { promised } = point;
  const crashes = [summarizeCrash(point, first.outcome, recording.calls.length)];
  let volume = afterCrash(point.volume, first.outcome, line);
  for (const crash of further) {
    const inner: CrashPoint[] = [];
    let calls = 0;
    const listener = ({ index, text }: RecordedCall): void => {
      calls = index;
      inner.push({ call: index, text, volume: copyVolume(line.volume, line.kernel), promised });
    };
    await line.run(only(check.incarnation(volume, () => undefined, listener)));
    const at = pointAt(inner, crash.call, calls);
    crashes.push(summarizeCrash(at, crash.outcome, calls));
    volume = afterCrash(at.volume, crash.outcome, line);
  }
  const found: Recovered[] = [];
  await line.run(only(check.incarnation(volume, (recovered) => found.push(recovered))));
  const min = first.outcome === undefined && further.length === 0 ? promised.acknowledged : promised.durable;
  const problem = found[0] === undefined ? problemOf("no-end") : judge(found[0], recording.ledger, promised, min);
  return { crashes, promised: { begun: promised.begun, least: min }, problem };
}

function only(incarnation: SimulatedProcess): Iterator<SimulatedProcess> {
  return [incarnation][Symbol.iterator]();
}

function pointAt(points: readonly CrashPoint[], call: number, calls: number): CrashPoint {
  const point = points.findLast((each) => each.call <= call);
  if (point === undefined || call > calls) throw new ReplayError("error-crash-calls", { calls, call });
  return point;
}

function summarizeCrash(point: CrashPoint, outcome: readonly number[] | undefined, calls: number): ReplayedCrash {
  const { call, text, volume } = point;
  const survived = outcome === undefined ? undefined : describeOutcome(volume, crashChoices(volume), outcome);
  return { call, calls, text, survived };
}

function afterCrash(volume: Volume, outcome: readonly number[] | undefined, line: RecoveryLine): Volume {
  const copy = copyVolume(volume, line.kernel);
  if (outcome === undefined) return copy;
  const choices = crashChoices(copy);
  if (outcome.length !== choices.length || outcome.some((option, at) => option >= (choices[at]?.options ?? 0))) {
    if (choices.length === 0) throw new ReplayError("error-crash-one-state");
    const limits = choices.map(({ options }) => options).join(", ");
    throw new ReplayError("error-crash-numbers", { count: choices.length, limits });
  }
  applyCrash(copy, choices, outcome);
  return copy;
}
