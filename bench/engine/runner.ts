import { mkdirSync, readdirSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import type { Contender } from "./contender.ts";
import { ClassicLevelContender } from "./classic-level-contender.ts";
import { FaultlineContender } from "./faultline-contender.ts";
import { DELETIONS, durableWrites, WORKLOADS, type WorkloadTiming, type Scale, type Workload } from "./workloads.ts";

/** Creates each engine by name. Ratios are relative to `BASELINE`. */
export const CONTENDERS: Readonly<Record<string, (benchFolder: string) => Contender>> = {
  faultline: () => new FaultlineContender(),
  "classic-level": (folder) => new ClassicLevelContender(folder),
};
export const BASELINE = "classic-level";

/** All rows, in the order in which they run. */
export const ROWS: readonly Workload[] = [...WORKLOADS, ...DELETIONS];

/**
 * The warm-up makes more durable writes than the measured row. They mostly wait for the disk, so V8 optimizes their
 * code late.
 */
const WARM_UP: Scale = { keys: 20_000, reads: 20_000, durableWrites: 3_000 };

/** Runs the rows of one engine, in the engine's process. */
export class Runner {
  private readonly contender: Contender;
  private readonly directory: string;
  private readonly scale: Scale;
  private isOpen = false;

  constructor(contender: Contender, directory: string, scale: Scale) {
    this.contender = contender;
    this.directory = directory;
    this.scale = scale;
  }

  /** Runs every row at a small scale, so that the measured code is already compiled. */
  async warmUp(): Promise<void> {
    for (const row of ROWS) await this.runRow(row, WARM_UP);
  }

  async row(index: number): Promise<WorkloadTiming | undefined> {
    const row = ROWS[index] as Workload;
    const outcome = await this.runRow(row, this.scale);
    await quiet();
    return outcome;
  }

  async durableWrites(count: number): Promise<void> {
    await this.renew();
    await durableWrites(this.contender, count);
    await this.close();
  }

  async close(): Promise<void> {
    if (!this.isOpen) return;
    this.isOpen = false;
    await this.contender.close();
  }

  private async runRow(row: Workload, scale: Scale): Promise<WorkloadTiming | undefined> {
    if (row.on === "new") await this.renew();
    return row.run(this.contender, scale);
  }

  private async renew(): Promise<void> {
    await this.close();
    rmSync(this.directory, { recursive: true, force: true });
    mkdirSync(this.directory, { recursive: true });
    await this.contender.open(this.directory);
    this.isOpen = true;
  }
}

/**
 * Waits for background work to end, that is, until this process uses hardly any CPU time. LevelDB does not report
 * when its compactions are done, and those must not slow down the next engine's row.
 */
export async function quiet(): Promise<void> {
  for (let faultFree = 0; faultFree < 3;) {
    const before = process.cpuUsage();
    await new Promise((resolve) => setTimeout(resolve, 30));
    const { user, system } = process.cpuUsage(before);
    faultFree = user + system < 3_000 ? faultFree + 1 : 0;
  }
}

/** Returns the disk space that a directory's files occupy, in bytes. */
export function diskUsage(directory: string): number {
  return readdirSync(directory).reduce((bytes, name) => bytes + statSync(join(directory, name)).blocks * 512, 0);
}
