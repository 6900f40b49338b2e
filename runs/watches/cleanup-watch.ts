import type { Machine } from "../../sim/machine.ts";
import type { NodeBuilds } from "../../topologies/definition/compiled-program.ts";
import { isCleanup, type CallStep } from "../faults/trigger.ts";

/** A call with which the new build replaced or removed a file. */
export interface Cleanup {
  readonly host: string;
  /** True time, in nanoseconds. */
  readonly time: number;
}

/**
 * Notices when a node replaces or removes a file, as after a snapshot. Until then, an upgraded node may have no file in
 * the new build's format. The calls of its start do not count, because many servers then replace a lock file or a manifest.
 */
export class CleanupWatch {
  readonly cleanups: Cleanup[] = [];
  /** The true times of the cleanups of any build, on nodes that have never restarted, because a recovery is no compaction. */
  readonly times: number[] = [];
  private readonly builds: ReadonlyMap<string, NodeBuilds>;
  private readonly machines: ReadonlyMap<string, Machine>;

  constructor(builds: ReadonlyMap<string, NodeBuilds>, machines: ReadonlyMap<string, Machine>) {
    this.builds = builds;
    this.machines = machines;
  }

  /** Whether some node has the new build, and each such node has cleaned up since a true time. */
  haveAllCleanedUp(since: number): boolean {
    const upgraded = [...this.builds].filter(([, { next }]) => next === "new");
    const recent = new Set(this.cleanups.filter(({ time }) => time >= since).map(({ host }) => host));
    return upgraded.length > 0 && upgraded.every(([host]) => recent.has(host));
  }

  noteCall(step: CallStep, host: string, time: number): void {
    if (step.edge !== "ends" || !isCleanup(step)) return;
    const current = this.machines.get(host)?.incarnation;
    if (current === 1) this.times.push(time);
    const incarnation = this.builds.get(host)?.lastServed.new;
    const servesWithNewBuild = incarnation !== undefined && incarnation === current;
    if (servesWithNewBuild) this.cleanups.push({ host, time });
  }
}
