import type { SetUpOutcome } from "../topologies/definition/compiled-program.ts";
import type { Topology } from "../topologies/definition/topology.ts";
import { CachedRuns } from "./cached-runs.ts";

/** The disks of one set-up may take hundreds of megabytes. */
const MAX_IN_MEMORY = 4;

/** Keeps the set-ups of one design in this thread's memory, and in the cache folder for other threads and commands. */
export class KeptSetUps {
  /** By their variants. The most recently used one is last. */
  private readonly kept = new Map<string, Promise<SetUpOutcome>>();
  private readonly design: Topology;
  private readonly isFromFile: boolean;

  /** @param isFromFile whether the design was loaded from its path. Otherwise nobody knows what its adapter depends on */
  constructor(design: Topology, isFromFile: boolean) {
    this.design = design;
    this.isFromFile = isFromFile;
  }

  async find<Outcome extends SetUpOutcome>(variant: string, make: () => Promise<Outcome>): Promise<Outcome> {
    const { kept } = this;
    const outcome = kept.get(variant) ?? this.recallOrMake(variant, make);
    kept.delete(variant);
    kept.set(variant, outcome);
    for (const old of [...kept.keys()].slice(0, -MAX_IN_MEMORY)) kept.delete(old);
    try {
      return (await outcome) as Outcome;
    } catch (error) {
      kept.delete(variant);
      throw error;
    }
  }

  private async recallOrMake(variant: string, make: () => Promise<SetUpOutcome>): Promise<SetUpOutcome> {
    const cached = this.isFromFile ? CachedRuns.find<SetUpOutcome>(this.design, "set-up", variant, "disks") : undefined;
    return cached?.recall() ?? (await (cached?.record(make, ({ hasFailed }) => hasFailed === true) ?? make()));
  }
}
