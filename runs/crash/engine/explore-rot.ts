import { defaultEngineParts, type EngineParts } from "../../../engine/index.ts";
import type { Drain } from "../../../host/drain.ts";
import type { RandomStream } from "../../../host/random.ts";
import { SlabPool } from "../../../sim/fs/slab.ts";
import { NamedStream } from "../../../sim/random.ts";
import { filesOf, hasTable, judgeRot, flipBit, type BitFlip } from "./bit-rot.ts";
import type { CrashFailure } from "./explore.ts";
import { recordWorkload, type CrashPoint, type WorkloadRecording } from "./record-workload.ts";
import { RecoveryCheck } from "./recovery.ts";
import { RecoveryLine, type SimulatedProcess } from "./recovery-line.ts";
import type { CrashWorkload } from "./workload.ts";

export interface RotOptions {
  readonly drain: Drain;
  readonly parts?: EngineParts;
  readonly seed: number;
  /** The number of crash points of the workload at which to flip bits. */
  readonly moments: number;
  /** The number of bits to flip in each file, one per run. */
  readonly bits: number;
  readonly maxFailures?: number;
  /** Called after each bit. Return true to stop. */
  readonly onProgress?: (report: RotReport) => boolean;
}

export interface RotReport {
  /** The number of bits flipped. */
  bits: number;
  /** Runs in which the engine reported corruption. */
  noticed: number;
  /** Runs in which the engine returned correct data. */
  right: number;
  readonly failures: CrashFailure[];
}

/**
 * Flips bits in each database file, one per run, and checks that the engine returns correct data or reports corruption.
 */
export class RotExplorer {
  private readonly workload: CrashWorkload;
  private readonly options: RotOptions;
  private readonly parts: EngineParts;
  private readonly slabs = new SlabPool();
  private readonly random: RandomStream;
  private readonly line: RecoveryLine;
  private readonly check: RecoveryCheck;
  private readonly report: RotReport = { bits: 0, noticed: 0, right: 0, failures: [] };

  constructor(workload: CrashWorkload, options: RotOptions) {
    this.workload = workload;
    this.options = options;
    this.parts = options.parts ?? defaultEngineParts;
    this.random = new NamedStream(`${workload.name}/${options.seed}/rot`);
    this.line = new RecoveryLine(options.drain, "strict", this.slabs);
    this.check = new RecoveryCheck(this.line, workload, this.parts);
  }

  async explore(): Promise<RotReport> {
    const recording = await this.run();
    const { options, report } = this;
    const incarnations = function* (self: RotExplorer): Generator<SimulatedProcess> {
      for (const point of self.momentsOf(recording.points)) {
        for (const bitFlip of self.bitFlipsOf(point)) {
          yield* self.incarnationOf(bitFlip, point, recording);
          if (report.failures.length >= (options.maxFailures ?? 1)) return;
          if (options.onProgress?.(report) === true) return;
        }
      }
    };
    await this.line.run(incarnations(this));
    return report;
  }

  /** Flips one bit in the state after a given call. */
  async tryOne(call: number, bitFlip: BitFlip): Promise<RotReport> {
    const recording = await this.run();
    const point = recording.points.findLast((each) => each.call <= call);
    if (point !== undefined) await this.line.run(this.incarnationOf(bitFlip, point, recording));
    return this.report;
  }

  private run(): Promise<WorkloadRecording> {
    const { workload, parts, slabs } = this;
    const { drain, seed } = this.options;
    return recordWorkload(workload, { drain, seed, model: "strict", parts, slabs });
  }

  /** Selects the last crash point, one with the most log files, and random others. */
  private momentsOf(points: readonly CrashPoint[]): CrashPoint[] {
    const { random, options } = this;
    const logs = (point: CrashPoint): number =>
      filesOf(point.volume).filter(({ path }) => path.endsWith(".log")).length;
    const max = Math.max(0, ...points.map(logs));
    const crowded = points.filter((point) => logs(point) === max);
    const chosen = new Set<CrashPoint>([points.at(-1), crowded.at(-1)].filter((point) => point !== undefined));
    while (chosen.size < Math.min(options.moments, points.length)) {
      chosen.add(random.pick(random.chance(1, 2) && crowded.some((point) => !chosen.has(point)) ? crowded : points));
    }
    return [...chosen];
  }

  private *bitFlipsOf(point: CrashPoint): Generator<BitFlip> {
    const { random, options } = this;
    for (const { path, size } of filesOf(point.volume)) {
      if (size === 0) continue;
      const step = Math.max(1, Math.floor(size / options.bits));
      for (let position = random.below(Math.min(step, size)); position < size; position += step) {
        yield { path, position, bit: random.below(8) };
      }
    }
  }

  private *incarnationOf(
    bitFlip: BitFlip,
    point: CrashPoint,
    recording: WorkloadRecording,
  ): Generator<SimulatedProcess> {
    const { report, workload, options } = this;
    const volume = flipBit(point.volume, bitFlip, this.line.kernel);
    if (volume === undefined) return;
    report.bits++;
    yield this.check.incarnation(volume, (recovered) => {
      const verdict = judgeRot(recovered, point, recording, hasTable(this.line.volume, bitFlip.path));
      if (verdict.kind !== "wrong") {
        report[verdict.kind]++;
        return;
      }
      const { problem } = verdict;
      const crash = { call: point.call, text: point.text, outcome: undefined };
      const { seed } = options;
      report.failures.push({ workload: workload.name, seed, model: "strict", crashes: [crash], bitFlip, problem });
    });
  }
}
