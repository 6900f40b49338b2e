/** Notes the long-lived programs of the nodes, such as a supervisor and its server. */

import type { RunningProgram } from "../../topologies/definition/compiled-program.ts";

export interface ProfiledProgram extends RunningProgram {
  /** The nodes that run it. */
  readonly nodes: readonly string[];
  /** Whether those nodes run no other. */
  readonly isAlone: boolean;
}

/** Counts in how many samples of a run each node had each program. */
export class ProgramProfile {
  private readonly seen = new Map<string, { readonly node: string; readonly program: RunningProgram; count: number }>();
  private samples = 0;

  /** @param running the programs by their nodes */
  addSample(running: ReadonlyMap<string, readonly RunningProgram[]>): void {
    this.samples++;
    for (const [node, programs] of running) {
      for (const program of programs) {
        const key = JSON.stringify([node, program.name]);
        const entry = this.seen.get(key) ?? { node, program, count: 0 };
        entry.count++;
        this.seen.set(key, entry);
      }
    }
  }

  /** Lists those that ran most of the time. */
  listLongLived(): ProfiledProgram[] {
    const lasting = [...this.seen.values()].filter(({ count }) => 2 * count > this.samples);
    const listed = new Map<string, ProfiledProgram>();
    for (const { node, program } of lasting) {
      const isAlone = lasting.filter((each) => each.node === node).length === 1;
      const key = JSON.stringify([program.name, isAlone]);
      const known = listed.get(key) ?? { ...program, nodes: [], isAlone };
      listed.set(key, { ...known, nodes: [...known.nodes, node] });
    }
    return [...listed.values()];
  }
}
